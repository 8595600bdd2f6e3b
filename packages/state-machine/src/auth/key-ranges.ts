import { type ByteString, byteStringOf } from "@conclave/base";

/** Greater than every key: keys are texts of characters up to 0xff. */
const AFTER_ALL_KEYS = "\u0100";

/**
 * A set of keys, as ranges of them: what permissions add up to. Ranges that touch or overlap count as one, as in etcd, so whoever may read
 * `[a, b)` and `[b, c)` may read `[a, c)`.
 */
export class KeyRanges {
  /** In order, none touching the next. */
  readonly #starts: string[] = [];
  readonly #ends: string[] = [];

  /** @param ranges keys from a first one on; an empty end stands for one key, one zero byte for all that follow */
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
  intervals(): (readonly [start: string, end: string])[] {
    return this.#starts.map((start, at) => [start, this.#ends[at]!]);
  }

  /** Whether all keys from `key` to `rangeEnd` are in it. */
  covers(key: Uint8Array, rangeEnd: Uint8Array): boolean {
    if (rangeEnd.length === 0) return this.#coversBytes(key);
    const start = byteStringOf(key);
    return this.coversBetween(start, endOf(start, rangeEnd));
  }

  /** As {@link coversKey}, without a text made of the key: every get asks. */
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
  coversBetween(start: string, rangeEnd: string | null): boolean {
    const end = rangeEnd ?? AFTER_ALL_KEYS;
    const at = this.#lastFrom(start);
    // A range that ends before it begins has no keys. Its end still has to lie within, as in etcd: nothing is learned by asking.
    return at >= 0 && end <= this.#ends[at]! && start < this.#ends[at]! && end > this.#starts[at]!;
  }

  /** The last range that begins at `key` or before it; -1 if there is none. */
  #lastFrom(key: string): number {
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

/** Below 0 if the key comes before `text`, 0 if it is the same. */
function compare(key: Uint8Array, text: string): number {
  const length = Math.min(key.length, text.length);
  for (let at = 0; at < length; at += 1) {
    const difference = key[at]! - text.charCodeAt(at);
    if (difference !== 0) return difference;
  }
  return key.length - text.length;
}

function endOf(key: string, rangeEnd: Uint8Array): string {
  if (rangeEnd.length === 0) return `${key}\0`;
  return isOpenEnd(rangeEnd) ? AFTER_ALL_KEYS : byteStringOf(rangeEnd);
}

/** Whether a range goes on to the last key: its end is one zero byte. */
export function isOpenEnd(rangeEnd: Uint8Array): boolean {
  return rangeEnd.length === 1 && rangeEnd[0] === 0;
}
