import { type ChildProcess, spawn } from "node:child_process";
import type { Socket as UdpSocket } from "node:dgram";
import { once } from "node:events";
import { createServer, type Server, type Socket } from "node:net";
import { pipeline } from "node:stream";
import { freePorts } from "../free-ports.ts";
import type { Namespace } from "./namespace.ts";

/** A socket stays in the namespace that created it, even when it is passed to another process. */
const PROGRAM = `
const names = require("node:dgram").createSocket("udp4");
names.bind(53, () => process.send(0, names, () => names.close()));
process.on("message", ({ id, host, port }) => {
  const socket = require("node:net").connect(port, host).pause();
  socket.on("connect", () => process.send(id, socket)).on("error", () => process.send(id));
});`;

/** Gives this process sockets on the router, without a link between the namespaces and the machine's network. */
export class RouterSockets implements Disposable {
  /** Receives the DNS queries of all hosts. */
  readonly names: UdpSocket;
  readonly #child: ChildProcess;
  readonly #waiting = new Map<number, (socket: Socket | undefined) => void>();
  readonly #servers: Server[] = [];
  /** The relayed connections, with the address that each leads to. */
  readonly #relayed = new Map<Socket, string>();
  #lastId = 0;

  private constructor(child: ChildProcess, names: UdpSocket) {
    this.#child = child;
    this.names = names;
    child.on("message", (id: number, socket: Socket | undefined) => {
      this.#waiting.get(id)?.(socket);
      this.#waiting.delete(id);
    });
  }

  static async open(router: Namespace): Promise<RouterSockets> {
    const [file, ...args] = [...router.prefix, process.execPath, "-e", PROGRAM];
    const child = spawn(file, args, { stdio: ["ignore", "ignore", "inherit", "ipc"] });
    const [, names] = await once(child, "message", { signal: AbortSignal.timeout(60_000) });
    return new RouterSockets(child, names);
  }

  /** @returns a loopback port whose connections are relayed to `port` at the current `address()` */
  async forward(address: () => string, port: number): Promise<number> {
    const [local = 0] = await freePorts(1);
    const server = createServer({ pauseOnConnect: true, noDelay: true }, (near) => {
      near.on("error", () => {}); // the relay ends with either side
      this.#relayed.set(near, address());
      near.on("close", () => this.#relayed.delete(near));
      this.#lastId += 1;
      this.#waiting.set(this.#lastId, (far) => {
        if (far === undefined) near.destroy();
        else pipeline(near, far.setNoDelay(), near, () => far.destroy());
      });
      this.#child.send({ id: this.#lastId, host: address(), port }, (error) => {
        if (error !== null) near.destroy();
      });
    });
    this.#servers.push(server);
    await once(server.listen(local, "127.0.0.1"), "listening");
    return local;
  }

  /** Closes the relayed connections to an address, which would otherwise hang when it disappears. */
  disconnect(address: string): void {
    for (const [socket, target] of this.#relayed) if (target === address) socket.destroy();
  }

  [Symbol.dispose](): void {
    for (const socket of this.#relayed.keys()) socket.destroy();
    for (const server of this.#servers) server.close();
  }
}
