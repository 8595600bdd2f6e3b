import { KV, PutRequest } from "@conclave/wire";
import { RawConnection } from "./raw-connection.ts";

/** The results of all calls. */
export interface FloodOutcome {
  readonly ok: number;
  /** Counts by error message. */
  readonly refused: Readonly<Record<string, number>>;
}

/** Connections that each keep a fixed number of puts in flight, and replace each as soon as it completes. This saturates the server. */
export class PutFlood implements Disposable {
  readonly connections: RawConnection[] = [];
  #ok = 0;
  readonly #refused: Record<string, number> = {};
  #isOver = false;

  static async start(
    port: number,
    size: number,
    each: number,
    valueBytes: number,
  ): Promise<PutFlood> {
    const flood = new PutFlood();
    const value = Buffer.alloc(valueBytes, "v");
    for (let at = 0; at < size; at++) {
      const body = PutRequest.encode({ key: Buffer.from(`flood/${at}`), value });
      let waiting = 0;
      const ask = (): void => {
        if (flood.#isOver || connection.closed) return;
        const calls: Buffer[] = [];
        for (; waiting < each; waiting++) calls.push(connection.call(KV.Put.path, body).bytes);
        if (calls.length > 0) connection.send(...calls);
      };
      let isAsking = false;
      const connection = await RawConnection.open(port, {
        onEnd: (_id, status, text) => {
          waiting -= 1;
          if (status === 0) flood.#ok += 1;
          else flood.#refused[text] = (flood.#refused[text] ?? 0) + 1;
          if (isAsking) return;
          isAsking = true;
          setImmediate(() => {
            isAsking = false;
            ask();
          });
        },
      });
      flood.connections.push(connection);
      ask();
    }
    return flood;
  }

  get outcome(): FloodOutcome {
    return { ok: this.#ok, refused: this.#refused };
  }

  [Symbol.dispose](): void {
    this.#isOver = true;
    for (const connection of this.connections) connection[Symbol.dispose]();
  }
}
