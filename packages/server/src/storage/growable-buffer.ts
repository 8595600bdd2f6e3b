/** Up to this length, a copy loop is faster than creating a view. Bytes. */
const SHORT_BYTES = 32;

/** A growable buffer to which byte ranges are appended. */
export class GrowableBuffer {
  length = 0;
  #bytes: Buffer;
  /** Cached, because hundreds of ranges come from one source, and reading `.buffer` calls into the runtime. */
  #source: Uint8Array | null = null;
  #memory: ArrayBufferLike = new ArrayBuffer(0);

  constructor(sizeBytes: number) {
    this.#bytes = Buffer.allocUnsafeSlow(sizeBytes);
  }

  /** Valid until more is added. */
  get bytes(): Buffer {
    return this.#bytes.subarray(0, this.length);
  }

  /** Copies `source[from, to)`. */
  add(source: Uint8Array, from = 0, to = source.length): void {
    const length = to - from;
    const at = this.length;
    this.length += length;
    if (this.length > this.#bytes.length) this.#grow(at);
    const target = this.#bytes;
    if (length > SHORT_BYTES) target.set(this.#viewOf(source, from, length), at);
    else for (let i = 0; i < length; i += 1) target[at + i] = source[from + i]!;
  }

  clear(): void {
    this.length = 0;
  }

  #viewOf(source: Uint8Array, from: number, length: number): Uint8Array {
    if (source !== this.#source) {
      this.#source = source;
      this.#memory = source.buffer;
    }
    return new Uint8Array(this.#memory, source.byteOffset + from, length);
  }

  #grow(usedBytes: number): void {
    const larger = Buffer.allocUnsafeSlow(2 * this.length);
    larger.set(this.#bytes.subarray(0, usedBytes));
    this.#bytes = larger;
  }
}
