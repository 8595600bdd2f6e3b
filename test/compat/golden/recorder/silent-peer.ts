import { once } from "node:events";
import { type AddressInfo, createServer, type Server } from "node:net";

/** Stands in for a member that was added but never starts. Closes every connection. */
export class SilentPeer implements AsyncDisposable {
  readonly url: string;
  readonly #server: Server;

  private constructor(server: Server) {
    this.#server = server;
    this.url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  }

  static async listening(): Promise<SilentPeer> {
    const server = createServer((socket) => socket.destroy()).listen(0, "127.0.0.1");
    await once(server, "listening");
    return new SilentPeer(server);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await once(this.#server.close(), "close");
  }
}
