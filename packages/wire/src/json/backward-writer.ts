const FIRST_BYTES = 4 * 1024;
/** A larger buffer is not kept for the next message. */
const KEPT_BYTES_MAX = 64 * 1024;

/** Writes protobuf from the end to the start: the length of a message is known once its fields are written. */
export class BackwardWriter {
  #bytes = Buffer.allocUnsafe(FIRST_BYTES);
  /** Offset of the first written byte. */
  #position = FIRST_BYTES;

  reset(): void {
    if (this.#bytes.length > KEPT_BYTES_MAX) this.#bytes = Buffer.allocUnsafe(FIRST_BYTES);
    this.#position = this.#bytes.length;
  }

  /** Number of bytes written. */
  get length(): number {
    return this.#bytes.length - this.#position;
  }

  /** Discards the most recent writes, keeping `length` bytes. */
  truncate(length: number): void {
    this.#position = this.#bytes.length - length;
  }

  /** Returns a copy of the output. */
  take(): Buffer {
    return Buffer.from(this.#bytes.subarray(this.#position));
  }

  /** Requires: a safe integer, not negative. */
  varint(value: number): void {
    if (value < 0x80) {
      this.#reserve(1);
      this.#bytes[this.#position] = value;
      return;
    }
    const size = sizeOf(value);
    this.#reserve(size);
    let rest = value;
    for (let at = this.#position; at < this.#position + size - 1; at += 1) {
      this.#bytes[at] = (rest % 0x80) + 0x80;
      rest = Math.floor(rest / 0x80);
    }
    this.#bytes[this.#position + size - 1] = rest;
  }

  /** Negative numbers take ten bytes, as protobuf specifies. */
  varint64(value: bigint): void {
    let rest = BigInt.asUintN(64, value);
    const octets: number[] = [];
    while (rest >= 0x80n) {
      octets.push(Number(rest & 0x7fn) + 0x80);
      rest >>= 7n;
    }
    octets.push(Number(rest));
    this.#reserve(octets.length);
    this.#bytes.set(octets, this.#position);
  }

  utf8(text: string): void {
    this.#reserve(Buffer.byteLength(text));
    this.#bytes.write(text, this.#position, "utf8");
  }

  /** @returns false if the text is not base64. Line breaks are ignored, as in Go. */
  base64(text: string): boolean {
    const packed = /[\r\n]/.test(text) ? text.replace(/[\r\n]+/g, "") : text;
    if (!/^[A-Za-z0-9+/_-]*={0,2}$/.test(packed)) return false;
    const digits = packed.endsWith("=") ? packed.indexOf("=") : packed.length;
    if (digits % 4 === 1 || (digits < packed.length && packed.length % 4 !== 0)) return false;
    this.#reserve(Math.floor((digits * 3) / 4));
    this.#bytes.write(packed, this.#position, "base64");
    return true;
  }

  #reserve(count: number): void {
    if (count > this.#position) this.#grow(count);
    this.#position -= count;
  }

  #grow(count: number): void {
    const written = this.length;
    const grown = Buffer.allocUnsafe(Math.max(this.#bytes.length * 2, written + count));
    this.#bytes.copy(grown, grown.length - written, this.#position);
    this.#bytes = grown;
    this.#position = grown.length - written;
  }
}

function sizeOf(value: number): number {
  let size = 1;
  for (let rest = value; rest >= 0x80; rest = Math.floor(rest / 0x80)) size += 1;
  return size;
}
