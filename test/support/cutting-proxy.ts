import { once } from "node:events";
import {
  type AddressInfo,
  createConnection,
  createServer,
  type Server,
  type Socket,
} from "node:net";

/** `up`: from the client to the server. */
export type Direction = "up" | "down";

/**
 * What happens to the connection once the bytes have passed.
 * - `reset`: both ends get a reset
 * - `black-hole`: further bytes in this direction are silently dropped
 * - `half-close`: the receiver sees a normal end of the stream
 */
export type CutKind = "reset" | "black-hole" | "half-close";

export interface Cut {
  readonly direction: Direction;
  /** The number of bytes to let through after the cut is armed, counted over all connections. */
  readonly afterBytes: number;
  readonly kind: CutKind;
}

interface Pair {
  readonly client: Socket;
  readonly server: Socket;
  /** Directions in which bytes are dropped. */
  readonly silent: Set<Direction>;
}

/** A TCP proxy that cuts one connection after an exact number of bytes. Later connections are unaffected, unless {@link silence} was called. */
export class CuttingProxy implements AsyncDisposable {
  readonly #listener: Server;
  readonly #pairs = new Set<Pair>();
  readonly #target: { readonly host: string; readonly port: number };
  #armed: { readonly cut: Cut; bytesLeft: number; readonly onCut: () => void } | null = null;
  #isSilent = false;
  /** The address that the proxy listens on. */
  endpoint = "";
  /** The number of connections so far, including closed ones. */
  accepted = 0;
  /** Bytes passed since the last {@link arm} or {@link count}. */
  readonly passed: Record<Direction, number> = { up: 0, down: 0 };

  private constructor(target: string) {
    const [host = "", port] = target.split(":");
    this.#target = { host, port: Number(port) };
    this.#listener = createServer({ allowHalfOpen: true }, (client) => this.#onConnection(client));
  }

  /**
   * @param target `host:port` of the server
   * @param path of a unix socket to listen on instead of a free port
   */
  static async start(target: string, path?: string): Promise<CuttingProxy> {
    const proxy = new CuttingProxy(target);
    if (path === undefined) proxy.#listener.listen(0, "127.0.0.1");
    else proxy.#listener.listen(path);
    await once(proxy.#listener, "listening");
    const address = proxy.#listener.address() as AddressInfo;
    proxy.endpoint = path === undefined ? `127.0.0.1:${address.port}` : `unix://${path}`;
    return proxy;
  }

  /** The number of open connections. */
  get open(): number {
    return this.#pairs.size;
  }

  /** `onCut` is called once the cut is made. */
  arm(cut: Cut, onCut: () => void = () => {}): void {
    this.count();
    this.#armed = { cut, bytesLeft: cut.afterBytes, onCut };
  }

  disarm(): void {
    this.#armed = null;
  }

  /** Resets {@link passed}. */
  count(): void {
    this.passed.up = 0;
    this.passed.down = 0;
  }

  /** Pauses both directions of all connections until {@link resume} is called. */
  silence(): void {
    this.#isSilent = true;
    for (const { client, server } of this.#pairs) {
      client.pause();
      server.pause();
    }
  }

  resume(): void {
    this.#isSilent = false;
    for (const { client, server } of this.#pairs) {
      client.resume();
      server.resume();
    }
  }

  /** Resets all connections. */
  resetAll(): void {
    for (const pair of [...this.#pairs]) this.#reset(pair);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#listener.close();
    for (const { client, server } of this.#pairs) {
      client.destroy();
      server.destroy();
    }
    if (this.#listener.listening) await once(this.#listener, "close");
  }

  #onConnection(client: Socket): void {
    const server = createConnection({ ...this.#target, allowHalfOpen: true });
    const pair: Pair = { client, server, silent: new Set() };
    this.#pairs.add(pair);
    this.accepted += 1;
    this.#relay(pair, "up", client, server);
    this.#relay(pair, "down", server, client);
    if (this.#isSilent) {
      client.pause();
      server.pause();
    }
  }

  #relay(pair: Pair, direction: Direction, from: Socket, to: Socket): void {
    from.setNoDelay(true);
    from.on("data", (bytes: Buffer) => this.#onBytes(pair, direction, to, bytes));
    from.on("end", () => {
      if (!pair.silent.has(direction)) to.end();
    });
    from.on("error", () => {});
    from.on("close", (hadError) => {
      this.#pairs.delete(pair);
      // Data sent before a normal close is still delivered.
      if (hadError || !to.writableEnded) to.destroy();
    });
  }

  #onBytes(pair: Pair, direction: Direction, to: Socket, bytes: Buffer): void {
    if (pair.silent.has(direction)) return;
    const armed = this.#armed?.cut.direction === direction ? this.#armed : null;
    if (armed === null || bytes.length < armed.bytesLeft) {
      if (armed !== null) armed.bytesLeft -= bytes.length;
      this.passed[direction] += bytes.length;
      to.write(bytes);
      return;
    }
    this.#armed = null;
    armed.onCut();
    this.passed[direction] += armed.bytesLeft;
    pair.silent.add(direction);
    const last = bytes.subarray(0, armed.bytesLeft);
    const cut = () => this.#cut(pair, to, armed.cut.kind);
    if (last.length === 0) cut();
    else to.write(last, cut);
  }

  #cut(pair: Pair, to: Socket, kind: CutKind): void {
    if (kind === "reset") this.#reset(pair);
    if (kind === "half-close") to.end();
  }

  #reset(pair: Pair): void {
    this.#pairs.delete(pair);
    pair.client.resetAndDestroy();
    pair.server.resetAndDestroy();
  }
}
