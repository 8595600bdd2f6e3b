/** Less than this per connection is not counted. Bytes. */
const COUNTED_BYTES_MIN = 64 * 1024;

/** A response or a socket. */
interface Output {
  readonly writableLength: number;
}

interface Connection {
  readonly destroyed: boolean;
  destroy(): void;
}

/** Closes the connections whose output has waited longest when too much waits in total. */
export class UnreadOutput {
  readonly #bytesMax: number;
  /** In the order of their last writes. `bytes` is an upper bound: the client may have read since. */
  readonly #waiting = new Map<Output, { readonly connection: Connection; bytes: number }>();
  #bytes = 0;

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
  }

  /** The connection that was written to is never closed, so one response may exceed the limit. */
  afterWrite(output: Output, connection: Connection): void {
    const bytes = output.writableLength;
    if (bytes < COUNTED_BYTES_MIN) return;
    this.#forget(output);
    this.#bytes += bytes;
    if (this.#bytes > this.#bytesMax) this.#shed();
    this.#waiting.set(output, { connection, bytes });
  }

  #shed(): void {
    for (const [output, entry] of this.#waiting) {
      const bytes = entry.connection.destroyed ? 0 : output.writableLength;
      this.#bytes += bytes - entry.bytes;
      entry.bytes = bytes;
      if (bytes < COUNTED_BYTES_MIN) this.#forget(output);
    }
    for (const [output, { connection }] of this.#waiting) {
      if (this.#bytes <= this.#bytesMax) return;
      connection.destroy();
      this.#forget(output);
    }
  }

  #forget(output: Output): void {
    this.#bytes -= this.#waiting.get(output)?.bytes ?? 0;
    this.#waiting.delete(output);
  }
}
