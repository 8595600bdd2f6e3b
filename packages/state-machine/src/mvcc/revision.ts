/**
 * All uncompacted revisions of all keys, as rows of numbers: 48 bytes per revision, and no objects for the garbage collector to trace. A
 * revision is identified by its slot. The revisions of a key are linked from newest to oldest.
 */

/** No revision. Slots count from 1. */
export const NO_SLOT = 0;

const CHUNK_BITS = 14;
const CHUNK_SLOTS = 1 << CHUNK_BITS;
const CHUNK_MASK = CHUNK_SLOTS - 1;

/** The initial size of the first chunk, so that a small state needs only a few kilobytes. */
const FIRST_SLOTS = 1 << 8;

/** The size of a row in 8-byte numbers and in 4-byte words. The words follow the first three numbers. */
const ROW_NUMBERS = 6;
const ROW_WORDS = 2 * ROW_NUMBERS;
/** What each revision of a key, including a deletion, takes in the index until it is compacted. */
export const ROW_BYTES = 8 * ROW_NUMBERS;
/** The revision stored in a free slot. */
const FREE = 0;

/** Offsets in a row, in 8-byte numbers. */
const MAIN = 0;
const CREATE = 1;
const VERSION = 2;
/** Offsets in a row, in 4-byte words. */
const SUB = 6;
const BYTES = 7;
const HASH = 8;
const OLDER = 9;
const JUMP = 10;
const DEPTH = 11;

/**
 * Stored by row, because a revision's fields are read together. The table grows by chunks, because doubling an array would stall the event
 * loop at a million keys.
 */
class Chunk {
  readonly numbers: Float64Array;
  readonly words: Uint32Array;

  constructor(slots: number) {
    this.numbers = new Float64Array(slots * ROW_NUMBERS);
    this.words = new Uint32Array(this.numbers.buffer);
  }

  get slots(): number {
    return this.numbers.length / ROW_NUMBERS;
  }

  /** Returns a full-size copy. */
  whole(): Chunk {
    const chunk = new Chunk(CHUNK_SLOTS);
    chunk.words.set(this.words);
    return chunk;
  }
}

/** The position of the first number above `value`, or the length. */
function firstAbove(ascending: readonly number[], value: number): number {
  let low = 0;
  let high = ascending.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (ascending[middle]! > value) high = middle;
    else low = middle + 1;
  }
  return low;
}

export class RevisionTable {
  readonly #chunks: Chunk[] = [new Chunk(FIRST_SLOTS)];
  #nextSlot = 1;
  /** The first slot beyond the allocated capacity. */
  #endSlot = FIRST_SLOTS;
  #freeSlot = NO_SLOT;
  #count = 0;
  #historyBytes = 0;
  #lowestMain = Number.POSITIVE_INFINITY;

  /** Number of revisions. */
  get count(): number {
    return this.#count;
  }

  /** The total size of superseded pairs and tombstones. */
  get historyBytes(): number {
    return this.#historyBytes;
  }

  /** The lowest revision that was added, even if it has been removed. */
  get lowestMain(): number {
    return this.#lowestMain;
  }

  /** Revision of the change. */
  main(slot: number): number {
    return this.#number(slot, MAIN);
  }

  /** Order of the change inside its revision. */
  sub(slot: number): number {
    return this.#word(slot, SUB);
  }

  /** Revision that created this generation of the key; 0 for a tombstone. */
  create(slot: number): number {
    return this.#number(slot, CREATE);
  }

  /** Puts since the key was created; 0 for a tombstone. */
  version(slot: number): number {
    return this.#number(slot, VERSION);
  }

  /** Size of the stored record, key included. */
  bytes(slot: number): number {
    return this.#word(slot, BYTES);
  }

  /** The signed 32-bit hash of the stored record, used to verify reads from disk. */
  hash(slot: number): number {
    return this.#word(slot, HASH) | 0;
  }

  setHash(slot: number, hash: number): void {
    this.#chunks[slot >>> CHUNK_BITS]!.words[(slot & CHUNK_MASK) * ROW_WORDS + HASH] = hash;
  }

  /** The revision of the same key before this one, or {@link NO_SLOT}. */
  older(slot: number): number {
    return this.#word(slot, OLDER);
  }

  isTombstone(slot: number): boolean {
    return this.version(slot) === 0;
  }

  add(
    main: number,
    sub: number,
    create: number,
    version: number,
    bytes: number,
    older: number,
  ): number {
    const slot = this.#takeSlot();
    const { numbers, words } = this.#chunks[slot >>> CHUNK_BITS]!;
    const row = slot & CHUNK_MASK;
    numbers[row * ROW_NUMBERS + MAIN] = main;
    numbers[row * ROW_NUMBERS + CREATE] = create;
    numbers[row * ROW_NUMBERS + VERSION] = version;
    words[row * ROW_WORDS + SUB] = sub;
    words[row * ROW_WORDS + BYTES] = bytes;
    this.#link(slot, older);
    this.#count += 1;
    if (main < this.#lowestMain) this.#lowestMain = main;
    if (older !== NO_SLOT && !this.isTombstone(older)) this.#historyBytes += this.bytes(older);
    if (version === 0) this.#historyBytes += bytes;
    return slot;
  }

  /** Sums the hashes of all revisions in (after, upTo]. Yields periodically so that the caller can pause. Nothing may be removed meanwhile. */
  *sumOfHashes(after: number, upTo: number): Generator<void, number> {
    let sum = 0;
    for (let first = 0; first < this.#nextSlot; first += CHUNK_SLOTS) {
      const { numbers, words } = this.#chunks[first >>> CHUNK_BITS]!;
      const rows = Math.min(CHUNK_SLOTS, this.#nextSlot - first);
      for (let row = 0; row < rows; row += 1) {
        const main = numbers[row * ROW_NUMBERS + MAIN]!;
        if (main > after && main <= upTo) sum = (sum + words[row * ROW_WORDS + HASH]!) | 0;
      }
      yield;
    }
    return sum;
  }

  /**
   * Sums the sizes of the revisions in [0, ends[0]), [ends[0], ends[1]) and so on. Yields periodically so that the caller can pause.
   * Revisions that are added or removed meanwhile may or may not be counted. Requires: `ends` is ascending.
   */
  *bytesByRange(ends: readonly number[]): Generator<void, number[]> {
    const sums = ends.map(() => 0);
    for (let slot = 1; slot < this.#nextSlot; slot += 1) {
      const main = this.main(slot);
      const range = main === FREE ? ends.length : firstAbove(ends, main);
      if (range < ends.length) sums[range]! += this.bytes(slot);
      if ((slot & CHUNK_MASK) === 0) yield;
    }
    return sums;
  }

  /** Requires: the slot is not a key's current pair. */
  remove(slot: number): void {
    this.#historyBytes -= this.bytes(slot);
    const { numbers, words } = this.#chunks[slot >>> CHUNK_BITS]!;
    const row = slot & CHUNK_MASK;
    numbers[row * ROW_NUMBERS + MAIN] = FREE;
    words[row * ROW_WORDS + OLDER] = this.#freeSlot;
    this.#freeSlot = slot;
    this.#count -= 1;
  }

  /** The newest revision in the chain at or before `at`, found in logarithmic time. */
  atRevision(newest: number, at: number): number {
    let slot = newest;
    while (slot !== NO_SLOT && this.main(slot) > at) {
      const jump = this.#jump(slot);
      slot = jump !== slot && this.main(jump) > at ? jump : this.older(slot);
    }
    return slot;
  }

  /**
   * The oldest revision in a chain that a compaction at `at` keeps: the one current at that time. If a transaction changed the key several
   * times at `at` itself, all those changes are kept, because a watch may start there.
   */
  oldestKept(newest: number, at: number): number {
    let kept = this.atRevision(newest, at);
    while (kept !== NO_SLOT && this.main(kept) === at) {
      const older = this.older(kept);
      if (older === NO_SLOT || this.main(older) !== at) break;
      kept = older;
    }
    return kept;
  }

  /** The first `countMax` revisions after `revision`, oldest first. */
  oldestAfter(newest: number, revision: number, countMax: number): number[] {
    const before = this.atRevision(newest, revision);
    const firstDepth = before === NO_SLOT ? 0 : this.#depth(before) + 1;
    const lastDepth = firstDepth + countMax - 1;
    let slot = newest;
    while (slot !== NO_SLOT && this.#depth(slot) > lastDepth) {
      const jump = this.#jump(slot);
      slot = jump !== slot && this.#depth(jump) > lastDepth ? jump : this.older(slot);
    }
    const slots: number[] = [];
    for (; slot !== before; slot = this.older(slot)) slots.push(slot);
    return slots.reverse();
  }

  /** Unlinks everything older than `oldest` from the chain. The caller must still remove those slots. */
  cutBelow(newest: number, oldest: number): void {
    const kept: number[] = [];
    for (let slot = newest; slot !== oldest; slot = this.older(slot)) kept.push(slot);
    this.#link(oldest, NO_SLOT);
    let older = oldest;
    for (let i = kept.length - 1; i >= 0; i -= 1) {
      const slot = kept[i]!;
      this.#link(slot, older);
      older = slot;
    }
  }

  clear(): void {
    this.#chunks.length = 1;
    this.#endSlot = this.#chunks[0]!.slots;
    this.#nextSlot = 1;
    this.#freeSlot = NO_SLOT;
    this.#count = 0;
    this.#historyBytes = 0;
    this.#lowestMain = Number.POSITIVE_INFINITY;
  }

  #number(slot: number, place: number): number {
    const { numbers } = this.#chunks[slot >>> CHUNK_BITS]!;
    return numbers[(slot & CHUNK_MASK) * ROW_NUMBERS + place]!;
  }

  #word(slot: number, place: number): number {
    const { words } = this.#chunks[slot >>> CHUNK_BITS]!;
    return words[(slot & CHUNK_MASK) * ROW_WORDS + place]!;
  }

  #jump(slot: number): number {
    return this.#word(slot, JUMP);
  }

  #depth(slot: number): number {
    return this.#word(slot, DEPTH);
  }

  /**
   * Links `slot` to `older`, and adds a jump pointer with which any ancestor can be reached in logarithmic time (E. Myers, "An applicative
   * random-access stack", 1983).
   */
  #link(slot: number, older: number): void {
    const { words } = this.#chunks[slot >>> CHUNK_BITS]!;
    const at = (slot & CHUNK_MASK) * ROW_WORDS;
    words[at + OLDER] = older;
    if (older === NO_SLOT) {
      words[at + DEPTH] = 0;
      words[at + JUMP] = slot;
      return;
    }
    const depth = this.#depth(older);
    const length = jumpLength(depth);
    const isEven = length === jumpLength(depth - length);
    words[at + DEPTH] = depth + 1;
    words[at + JUMP] = isEven ? this.#jump(this.#jump(older)) : older;
  }

  #takeSlot(): number {
    const free = this.#freeSlot;
    if (free !== NO_SLOT) {
      this.#freeSlot = this.older(free);
      return free;
    }
    const slot = this.#nextSlot;
    this.#nextSlot += 1;
    if (slot === this.#endSlot) this.#grow();
    return slot;
  }

  #grow(): void {
    if (this.#endSlot === FIRST_SLOTS) {
      this.#chunks[0] = this.#chunks[0]!.whole();
      this.#endSlot = CHUNK_SLOTS;
      return;
    }
    this.#chunks.push(new Chunk(CHUNK_SLOTS));
    this.#endSlot += CHUNK_SLOTS;
  }
}

/**
 * The length of the jump from a depth: the last digit of its skew-binary representation. Computing it avoids reading other rows of the
 * chain, which are rarely in the CPU cache.
 */
function jumpLength(depth: number): number {
  let left = depth;
  let digit = 0;
  while (left > 0) {
    // The largest 2^n - 1 that fits.
    digit = (1 << (31 - Math.clz32(left + 1))) - 1;
    left -= digit;
  }
  return digit;
}
