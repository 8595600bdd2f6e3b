import { type ByteString, byteStringOf, keyAfter } from "@conclave/base";

/** Greater than every key, because keys are byte strings. */
const AFTER_ALL_KEYS = "\u0100" as ByteString;

/**
 * The union of the key ranges of a set of permissions. Adjacent and overlapping ranges are merged, as in etcd, so permissions for `[a, b)`
 * and `[b, c)` cover `[a, c)`.
 */
export class KeyRanges {
  /** Sorted, disjoint and not adjacent. */
  readonly #starts: ByteString[] = [];
  readonly #ends: ByteString[] = [];

  /** @param ranges in etcd's notation: an empty end means a single key, and one zero byte means no upper bound */
  constructor(ranges: Iterable<readonly [key: Uint8Array, rangeEnd: Uint8Array]>) {
    const sorted = [...ranges]
      .map(([key, rangeEnd]) => [byteStringOf(key), endOf(byteStringOf(key), rangeEnd)] as const)
      .filter(([start, end]) => start < end)
      .sort(([a], [b]) => (a < b ? -1 : 1));
    for (const [start, end] of sorted) {
      const last = this.#ends.length - 1;
      if (last < 0 || start > this.#ends[last]!) {
        this.#starts.push(start);
        this.#ends.push(end);
      } else if (end > this.#ends[last]!) this.#ends[last] = end;
    }
  }

  /** In order. The end of an open range is greater than every key. */
  intervals(): (readonly [start: ByteString, end: ByteString])[] {
    return this.#starts.map((start, at) => [start, this.#ends[at]!]);
  }

  /** Whether the set contains the whole range. */
  covers(key: Uint8Array, rangeEnd: Uint8Array): boolean {
    if (rangeEnd.length === 0) return this.#coversBytes(key);
    const start = byteStringOf(key);
    return this.coversBetween(start, endOf(start, rangeEnd));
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

function endOf(key: ByteString, rangeEnd: Uint8Array): ByteString {
  if (rangeEnd.length === 0) return keyAfter(key);
  return isOpenEnd(rangeEnd) ? AFTER_ALL_KEYS : byteStringOf(rangeEnd);
}

/** Whether a range end is one zero byte, which means no upper bound. */
export function isOpenEnd(rangeEnd: Uint8Array): boolean {
  return rangeEnd.length === 1 && rangeEnd[0] === 0;
}
