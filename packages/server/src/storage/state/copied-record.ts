import { type ByteString, byteStringOf } from "@conclave/base";
import type { CopiedPart } from "@conclave/state-machine";

/** A record that is kept as its difference from another one. */
export class CopiedRecord {
  /** Never a record that was itself a copy when this one was made, so reading does not recurse. */
  readonly sourceKey: ByteString;
  readonly #sourceStart: number;
  readonly #copiedBytes: number;
  /** Strings, because a small buffer would keep the whole pool that it shares with the value. */
  readonly #head: ByteString;
  readonly #tail: ByteString;

  /** @param source the record that `part` names, if it is a copy. It must share the same part. */
  constructor(value: Uint8Array, part: CopiedPart, source: CopiedRecord | undefined) {
    this.sourceKey = source === undefined ? part.sourceKey : source.sourceKey;
    this.#sourceStart = source === undefined ? part.sourceStart : source.#sourceStart;
    this.#copiedBytes = part.end - part.start;
    this.#head = byteStringOf(value, 0, part.start);
    this.#tail = byteStringOf(value, part.end, value.length);
  }

  /** @param source the value of {@link sourceKey} */
  valueFrom(source: Uint8Array): Uint8Array {
    const tailStart = this.#head.length + this.#copiedBytes;
    const value = Buffer.allocUnsafe(tailStart + this.#tail.length);
    value.write(this.#head, "latin1");
    const copied = source.subarray(this.#sourceStart, this.#sourceStart + this.#copiedBytes);
    value.set(copied, this.#head.length);
    value.write(this.#tail, tailStart, "latin1");
    return value;
  }
}
