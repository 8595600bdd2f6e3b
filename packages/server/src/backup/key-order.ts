import { SnapshotDamage } from "./snapshot-damage.ts";

/** Checks that the keys of a bucket are strictly ascending. */
export class KeyOrder {
  readonly #bucket: string;
  #last = Buffer.alloc(64);
  #lastLength = 0;

  constructor(bucket: string) {
    this.#bucket = bucket;
  }

  /** Checks the key `bytes[from, to)`. For keys of this size, a loop is faster than `Buffer.compare`. @throws SnapshotDamage */
  check(bytes: Uint8Array, from: number, to: number): void {
    const length = to - from;
    const last = this.#last;
    const shared = Math.min(length, this.#lastLength);
    let at = 0;
    while (at < shared && last[at] === bytes[from + at]) at += 1;
    const isNext = at < shared ? last[at]! < bytes[from + at]! : this.#lastLength < length;
    if (!isNext) throw new SnapshotDamage(`keys of bucket ${this.#bucket} are out of order`);
    if (length > last.length) this.#last = Buffer.concat([last], 2 * length);
    for (; at < length; at += 1) this.#last[at] = bytes[from + at]!;
    this.#lastLength = length;
  }
}
