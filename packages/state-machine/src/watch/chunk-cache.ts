/** The most recent chunks of all batches. Readers that are close together share their encoding. */
export class ChunkCache {
  readonly #bytesMax: number;
  /** Oldest first, each with a function that makes its batch forget it. */
  readonly #chunks = new Map<Uint8Array, () => void>();
  #bytes = 0;

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
  }

  /** The newest chunk stays, whatever its size. @param evict must call {@link delete} */
  add(chunk: Uint8Array, evict: () => void): void {
    for (const evictOlder of this.#chunks.values()) {
      if (this.#bytes + chunk.length <= this.#bytesMax) break;
      evictOlder();
    }
    this.#chunks.set(chunk, evict);
    this.#bytes += chunk.length;
  }

  delete(chunk: Uint8Array): void {
    if (this.#chunks.delete(chunk)) this.#bytes -= chunk.length;
  }
}
