import { assert, type ByteString, byteStringOf } from "@conclave/base";
import { type SearchKey, searchKeyOf } from "./search-key.ts";

const WORD_BYTES = 4;
/** A row contains the key's offset (4 bytes), its number (4) and its counted flag (1). */
const NUMBER_AT = 4;
const COUNTED_AT = 8;
const ROW_BYTES = 9;
/** Minimum spare capacity of a new buffer. */
const SPARE_BYTES_MIN = 128;
const NO_BYTES = new Uint8Array(0);
const NO_VIEW = new DataView(NO_BYTES.buffer);

/**
 * A sorted list of byte strings in one buffer, each with a 32-bit number and a counted flag. As separate objects, ten million keys would
 * make a full garbage collection block requests for half a second.
 *
 * Rows grow from the start of the buffer, in key order. Length-prefixed keys grow from the end, in insertion order. A removed key leaves a
 * gap until the buffer is repacked.
 */
export class PackedKeys {
  count = 0;
  /** Number of counted keys. */
  counted = 0;
  /** The size of the rows and keys, excluding gaps. */
  sizeBytes = 0;
  #bytes: Uint8Array = NO_BYTES;
  /** The same buffer, for whole words. */
  #view: DataView = NO_VIEW;
  /** The offset of the most recently inserted key. */
  #keysStart = 0;

  keyAt(at: number): ByteString {
    const place = wordAt(this.#view, at * ROW_BYTES);
    const start = place + WORD_BYTES;
    return byteStringOf(this.#bytes, start, start + wordAt(this.#view, place));
  }

  numberAt(at: number): number {
    return wordAt(this.#view, at * ROW_BYTES + NUMBER_AT) >>> 0;
  }

  isCountedAt(at: number): boolean {
    return this.#bytes[at * ROW_BYTES + COUNTED_AT] === 1;
  }

  /** The number of counted keys in `[from, to)`. */
  countedBetween(from: number, to: number): number {
    const bytes = this.#bytes;
    let counted = 0;
    for (let at = from; at < to; at += 1) counted += bytes[at * ROW_BYTES + COUNTED_AT]!;
    return counted;
  }

  /** The first position in `[from, to)` with a counted key, or `to`. */
  nextCounted(from: number, to: number): number {
    const bytes = this.#bytes;
    for (let at = from; at < to; at += 1) if (bytes[at * ROW_BYTES + COUNTED_AT] === 1) return at;
    return to;
  }

  hasAt(at: number, key: ByteString): boolean {
    return at < this.count && this.#compare(at, searchKeyOf(key), 0) === 0;
  }

  /** First position at or after `from` whose key is `key` or after it. */
  lowerBound(key: ByteString, from = 0): number {
    const sought = searchKeyOf(key);
    let low = from;
    let high = this.count;
    // A prefix that `key` shares with both bounds is shared with every key between them.
    let sharedBelow = 0;
    let sharedAbove = 0;
    while (low < high) {
      const middle = (low + high) >>> 1;
      const order = this.#compare(middle, sought, Math.min(sharedBelow, sharedAbove));
      if (order === 0) return middle;
      if (order < 0) {
        low = middle + 1;
        sharedBelow = -order - 1;
      } else {
        high = middle;
        sharedAbove = order - 1;
      }
    }
    return low;
  }

  /** @returns the change in {@link counted} */
  setAt(at: number, number: number, isCounted: boolean): number {
    const bytes = this.#bytes;
    const row = at * ROW_BYTES;
    const mark = isCounted ? 1 : 0;
    const difference = mark - bytes[row + COUNTED_AT]!;
    setWord(this.#view, row + NUMBER_AT, number);
    bytes[row + COUNTED_AT] = mark;
    this.counted += difference;
    return difference;
  }

  /** Inserts an uncounted key. {@link setAt} sets its number. Requires: the list stays sorted. */
  insertKey(at: number, key: ByteString): void {
    const { view, length, isByteString } = searchKeyOf(key);
    assert(isByteString, "a key must be a byte string");
    const size = ROW_BYTES + WORD_BYTES + length;
    if (this.count * ROW_BYTES + size > this.#keysStart) this.#repack(size);
    const bytes = this.#bytes;
    const row = at * ROW_BYTES;
    const place = this.#keysStart - WORD_BYTES - length;
    if (at < this.count) bytes.copyWithin(row + ROW_BYTES, row, this.count * ROW_BYTES);
    setWord(this.#view, row, place);
    bytes[row + COUNTED_AT] = 0;
    setWord(this.#view, place, length);
    copy(view, 0, length, this.#view, place + WORD_BYTES);
    this.#keysStart = place;
    this.count += 1;
    this.sizeBytes += size;
  }

  /** Removes the keys at `[from, to)`. */
  removeKeys(from: number, to: number): void {
    this.sizeBytes -= this.#sizeOf(from, to);
    this.counted -= this.countedBetween(from, to);
    this.#bytes.copyWithin(from * ROW_BYTES, to * ROW_BYTES, this.count * ROW_BYTES);
    this.count -= to - from;
    if (this.#bytes.length > 2 * capacityFor(this.sizeBytes)) this.#repack(0);
  }

  /** Moves the keys starting at `from` to the end of another list. Requires: that list stays sorted. */
  moveKeys(from: number, target: PackedKeys): void {
    target.#repack(this.#sizeOf(from, this.count));
    target.#append(this.#view, from, this.count);
    this.removeKeys(from, this.count);
  }

  /**
   * Compares the key at `at` with `key`. Requires: their first `shared` bytes are equal.
   * @returns 0 if they are equal; otherwise the length of a common prefix plus one, negated if the
   * key at `at` sorts first
   */
  #compare(at: number, key: Readonly<SearchKey>, shared: number): number {
    const view = this.#view;
    const place = wordAt(view, at * ROW_BYTES);
    const start = place + WORD_BYTES;
    const length = wordAt(view, place);
    const shorter = Math.min(length, key.length);
    let i = shared;
    // Big-endian words sort like their bytes.
    for (; i + WORD_BYTES <= shorter; i += WORD_BYTES) {
      const stored = view.getUint32(start + i);
      const sought = key.view.getUint32(i);
      if (stored !== sought) return stored < sought ? -i - 1 : i + 1;
    }
    for (; i < shorter; i += 1) {
      const difference = view.getUint8(start + i) - key.view.getUint8(i);
      if (difference !== 0) return difference < 0 ? -i - 1 : i + 1;
    }
    if (length < key.length || !key.isByteString) return -shorter - 1;
    return length === key.length ? 0 : shorter + 1;
  }

  #sizeOf(from: number, to: number): number {
    const view = this.#view;
    let size = (to - from) * (ROW_BYTES + WORD_BYTES);
    for (let at = from; at < to; at += 1) size += wordAt(view, wordAt(view, at * ROW_BYTES));
    return size;
  }

  /** Copies the keys into a new buffer without gaps, with room for `moreBytes` at least. */
  #repack(moreBytes: number): void {
    const { count } = this;
    const before = this.#view;
    this.#bytes = new Uint8Array(capacityFor(this.sizeBytes + moreBytes));
    this.#view = new DataView(this.#bytes.buffer);
    this.#keysStart = this.#bytes.length;
    this.count = 0;
    this.counted = 0;
    this.sizeBytes = 0;
    this.#append(before, 0, count);
  }

  /** Copies the rows `[from, to)` of another buffer, and their keys. Requires: there is room for them. */
  #append(source: DataView, from: number, to: number): void {
    const view = this.#view;
    const end = this.count + to - from;
    copy(source, from * ROW_BYTES, (to - from) * ROW_BYTES, view, this.count * ROW_BYTES);
    let place = this.#keysStart;
    for (let row = this.count * ROW_BYTES; row < end * ROW_BYTES; row += ROW_BYTES) {
      const sourcePlace = wordAt(view, row);
      const size = WORD_BYTES + wordAt(source, sourcePlace);
      place -= size;
      copy(source, sourcePlace, size, view, place);
      setWord(view, row, place);
    }
    assert(place >= end * ROW_BYTES, "rows and keys must not overlap");
    this.sizeBytes += (to - from) * ROW_BYTES + this.#keysStart - place;
    this.counted += this.countedBetween(this.count, end);
    this.#keysStart = place;
    this.count = end;
  }
}

function capacityFor(sizeBytes: number): number {
  return sizeBytes + Math.max(SPARE_BYTES_MIN, Math.floor(sizeBytes / 2));
}

/** Most keys are short: the arrays for `set` would cost more than the loops. */
function copy(source: DataView, from: number, size: number, target: DataView, at: number): void {
  if (size > 128) {
    new Uint8Array(target.buffer).set(new Uint8Array(source.buffer, from, size), at);
    return;
  }
  let i = 0;
  for (; i + WORD_BYTES <= size; i += WORD_BYTES) setWord(target, at + i, wordAt(source, from + i));
  for (; i < size; i += 1) target.setUint8(at + i, source.getUint8(from + i));
}

function wordAt(view: DataView, at: number): number {
  return view.getInt32(at, true);
}

function setWord(view: DataView, at: number, word: number): void {
  view.setInt32(at, word, true);
}
