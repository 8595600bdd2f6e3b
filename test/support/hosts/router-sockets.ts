import { spawn } from "node:child_process";
import type { Socket as UdpSocket } from "node:dgram";
import { once } from "node:events";
import { connect, createServer, type Server, type Socket } from "node:net";
import { pipeline } from "node:stream";
import { freePorts } from "../free-ports.ts";
import type { Namespace } from "./namespace.ts";

/** Each relayed connection starts with `address port`, padded to this size. */
const TARGET_BYTES = 32;

/** Runs on the router. The UDP socket stays in that namespace when it is passed to this process. */
const PROGRAM = `
const net = require("node:net"), names = require("node:dgram").createSocket("udp4");
const relay = net.createServer((near) => near.on("error", () => {}).once("readable", () => {
  const [host, port] = String(near.read(${TARGET_BYTES})).split(" ");
  if (port === undefined) return near.destroy();
  const far = net.connect({ host, port, noDelay: true });
  require("node:stream").pipeline(near, far, near, () => far.destroy());
}));
relay.listen(process.argv[1], () => names.bind(53, () => process.send(0, names, () => names.close())));`;

/** Gives this process sockets on the router, without a link between the namespaces and the machine's network. */
export class RouterSockets implements Disposable {
  /** Receives the DNS queries of all hosts. */
  readonly names: UdpSocket;
  /** The Unix socket of the relay. */
  readonly #path: string;
  readonly #servers: Server[] = [];
  /** The relayed connections, with the address that each leads to. */
  readonly #relayed = new Map<Socket, string>();

  private constructor(path: string, names: UdpSocket) {
    this.#path = path;
    this.names = names;
  }

  static async open(router: Namespace, path: string): Promise<RouterSockets> {
    const [file, ...args] = [...router.prefix, process.execPath, "-e", PROGRAM, path];
    const child = spawn(file, args, { stdio: ["ignore", "ignore", "inherit", "ipc"] });
    const [, names] = await once(child, "message", { signal: AbortSignal.timeout(60_000) });
    return new RouterSockets(path, names);
  }

  /** @returns a loopback port whose connections are relayed to `port` at the current `address()` */
  async forward(address: () => string, port: number): Promise<number> {
    const [local = 0] = await freePorts(1);
    const server = createServer({ noDelay: true }, (near) => {
      this.#relayed.set(near, address());
      near.on("close", () => this.#relayed.delete(near));
      const far = connect(this.#path);
      far.write(`${address()} ${port}`.padEnd(TARGET_BYTES));
      pipeline(near, far, near, () => far.destroy());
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
