const CHUNK_BYTES = 1024 * 1024;
/** The lengths of the key and of the value. */
const HEADER_BYTES = 4;
/** A larger record takes little memory beyond its bytes anyway. */
export const PACKED_BYTES_MAX = 16 * 1024;

/**
 * Small records in ascending key order, copied into large buffers. As objects, the tombstones of a
 * million keys would exhaust the heap.
 */
export class PackedRecords {
  readonly #chunks: Buffer[] = [];
  /** Where each record starts, counted through all chunks. */
  readonly #starts: number[] = [];
  #end = 0;

  get count(): number {
    return this.#starts.length;
  }

  /** Requires: the key is the greatest so far, and has one byte per character. */
  push(key: string, value: Uint8Array): void {
    const sizeBytes = HEADER_BYTES + key.length + value.length;
    if (this.#end + sizeBytes > this.#chunks.length * CHUNK_BYTES) {
      this.#end = this.#chunks.length * CHUNK_BYTES;
      this.#chunks.push(Buffer.allocUnsafe(CHUNK_BYTES));
    }
    const [chunk, at] = [this.#chunks.at(-1)!, this.#end % CHUNK_BYTES];
    chunk.writeUInt16LE(key.length, at);
    chunk.writeUInt16LE(value.length, at + 2);
    chunk.write(key, at + HEADER_BYTES, "latin1");
    chunk.set(value, at + HEADER_BYTES + key.length);
    this.#starts.push(this.#end);
    this.#end += sizeBytes;
  }

  get(key: string): Uint8Array | undefined {
    let low = 0;
    let high = this.#starts.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      const start = this.#starts[middle]!;
      const found = this.#keyAt(start);
      if (found === key) return this.#valueAt(start);
      if (found < key) low = middle + 1;
      else high = middle;
    }
    return undefined;
  }

  *[Symbol.iterator](): Generator<readonly [string, Uint8Array]> {
    for (const start of this.#starts) yield [this.#keyAt(start), this.#valueAt(start)];
  }

  #keyAt(start: number): string {
    const [chunk, at] = [this.#chunkOf(start), start % CHUNK_BYTES];
    const from = at + HEADER_BYTES;
    return chunk.toString("latin1", from, from + chunk.readUInt16LE(at));
  }

  #valueAt(start: number): Uint8Array {
    const [chunk, at] = [this.#chunkOf(start), start % CHUNK_BYTES];
    const from = at + HEADER_BYTES + chunk.readUInt16LE(at);
    return chunk.subarray(from, from + chunk.readUInt16LE(at + 2));
  }

  #chunkOf(start: number): Buffer {
    return this.#chunks[Math.floor(start / CHUNK_BYTES)]!;
  }
}
