import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { createRpcServer, type ServerStreamHandler, type UnaryHandler } from "@conclave/rpc";
import { KV } from "@conclave/wire";

/** A gRPC server on a free loopback port, whose methods a test implements. */
export class LoopbackServer implements AsyncDisposable {
  readonly rpc = createRpcServer();
  /** Handles Range calls, such as the probe that `connect` sends. */
  onRange: UnaryHandler = (call) => call.reply(KV.Range.response.encode({}));
  readonly #listener = createServer((socket) => this.rpc.acceptSocket(socket));

  constructor() {
    this.rpc.unary(KV.Range.path, (call, message) => this.onRange(call, message));
  }

  /** @returns its address */
  async start(): Promise<string> {
    this.#listener.listen(0, "127.0.0.1");
    await once(this.#listener, "listening");
    return `127.0.0.1:${(this.#listener.address() as AddressInfo).port}`;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#listener.close();
    this.rpc.close();
    await once(this.#listener, "close");
  }
}

/** A stream handler that ignores every event for which no callback is given. */
export const streamHandler = (events: Partial<ServerStreamHandler>): ServerStreamHandler => ({
  onMessage: () => {},
  onHalfClose: () => {},
  onCancel: () => {},
  onDrain: () => {},
  ...events,
});
