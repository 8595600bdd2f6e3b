import { type ByteString, byteStringOf, keyAfter, ZERO_BYTE } from "@conclave/base";
import { firstReached } from "./sorted-search.ts";

/** Greater than every key, because keys are byte strings. */
export const AFTER_ALL_KEYS = "\u0100" as ByteString;

/** The keys in `[start, end)`. The end of an open range is {@link AFTER_ALL_KEYS}. */
export type KeyInterval = readonly [start: ByteString, end: ByteString];

/**
 * The union of the key ranges of a set of permissions. Adjacent and overlapping ranges are merged, as in etcd, so permissions for `[a, b)`
 * and `[b, c)` cover `[a, c)`.
 */
export class KeyRanges {
  /** Sorted, disjoint and not adjacent. */
  readonly #starts: ByteString[] = [];
  readonly #ends: ByteString[] = [];

  constructor(intervals: readonly KeyInterval[]) {
    const sorted = intervals
      .filter(([start, end]) => start < end)
      .sort((a, b) => (a[0] < b[0] ? -1 : 1));
    for (const [start, end] of sorted) {
      const last = this.#ends.length - 1;
      if (last < 0 || start > this.#ends[last]!) {
        this.#starts.push(start);
        this.#ends.push(end);
      } else if (end > this.#ends[last]!) this.#ends[last] = end;
    }
  }

  get count(): number {
    return this.#starts.length;
  }

  /** In order. */
  intervals(): KeyInterval[] {
    return this.#starts.map((start, at) => [start, this.#ends[at]!]);
  }

  /** The interval that contains `key` or ends at it, or null. */
  intervalAround(key: ByteString): KeyInterval | null {
    const at = this.#lastFrom(key);
    return at >= 0 && key <= this.#ends[at]! ? [this.#starts[at]!, this.#ends[at]!] : null;
  }

  add([start, end]: KeyInterval): void {
    if (end <= start) return;
    const first = firstReached(this.#ends, (other) => other >= start);
    const count = this.#lastFrom(end) + 1 - first;
    const from = count > 0 && this.#starts[first]! < start ? this.#starts[first]! : start;
    const last = first + count - 1;
    const to = count > 0 && this.#ends[last]! > end ? this.#ends[last]! : end;
    this.#starts.splice(first, count, from);
    this.#ends.splice(first, count, to);
  }

  /** Removes the whole interval that contains `key`. @returns it, or null if there is none */
  takeAround(key: ByteString): KeyInterval | null {
    if (!this.coversKey(key)) return null;
    const at = this.#lastFrom(key);
    return [this.#starts.splice(at, 1)[0]!, this.#ends.splice(at, 1)[0]!];
  }

  /** Whether the set contains the whole range. */
  covers(key: Uint8Array, rangeEnd: Uint8Array): boolean {
    if (rangeEnd.length === 0) return this.#coversBytes(key);
    const end = isOpenEnd(rangeEnd) ? null : byteStringOf(rangeEnd);
    return this.coversBetween(byteStringOf(key), end);
  }

  /** Like {@link coversKey}, but without allocating a string, because every get calls it. */
  #coversBytes(key: Uint8Array): boolean {
    let low = 0;
    let high = this.#starts.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (compare(key, this.#starts[middle]!) >= 0) low = middle + 1;
      else high = middle;
    }
    return low > 0 && compare(key, this.#ends[low - 1]!) < 0;
  }

  coversKey(key: ByteString): boolean {
    const at = this.#lastFrom(key);
    return at >= 0 && key < this.#ends[at]!;
  }

  /** @param rangeEnd null: no end */
  coversBetween(start: ByteString, rangeEnd: ByteString | null): boolean {
    const end = rangeEnd ?? AFTER_ALL_KEYS;
    const at = this.#lastFrom(start);
    // An inverted range is empty, but its end must still be covered, as in etcd, so that the response reveals nothing.
    return at >= 0 && end <= this.#ends[at]! && start < this.#ends[at]! && end > this.#starts[at]!;
  }

  /** The index of the last range that starts at or before `key`, or -1. */
  #lastFrom(key: ByteString): number {
    let low = 0;
    let high = this.#starts.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.#starts[middle]! <= key) low = middle + 1;
      else high = middle;
    }
    return low - 1;
  }
}

/** Negative if the key sorts before `text`, and 0 if they are equal. */
function compare(key: Uint8Array, text: ByteString): number {
  const length = Math.min(key.length, text.length);
  for (let at = 0; at < length; at += 1) {
    const difference = key[at]! - text.charCodeAt(at);
    if (difference !== 0) return difference;
  }
  return key.length - text.length;
}

/** From etcd's notation: an empty end means a single key, and a zero byte means no upper bound. */
export function intervalOf(key: ByteString, rangeEnd: ByteString): KeyInterval {
  if (rangeEnd === "") return [key, keyAfter(key)];
  return [key, rangeEnd === ZERO_BYTE ? AFTER_ALL_KEYS : rangeEnd];
}

/** Whether a range end is one zero byte, which means no upper bound. */
export function isOpenEnd(rangeEnd: Uint8Array): boolean {
  return rangeEnd.length === 1 && rangeEnd[0] === 0;
}
