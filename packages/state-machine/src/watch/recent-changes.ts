import type { ByteString } from "@conclave/base";
import type { Change } from "../mvcc/changes.ts";

/** Number of changes kept for watchers that fall slightly behind. A power of two. */
export const CHANGES_MAX = 1 << 14;
const MASK = CHANGES_MAX - 1;
/** Total size of the keys kept. */
const KEY_BYTES_MAX = 4 * 1024 * 1024;
const NO_KEY = "" as ByteString;

/**
 * The most recently changed keys, in order. The pairs stay in the store's cache, because every young-generation collection would copy
 * thousands of short-lived objects while requests wait.
 */
export class RecentChanges {
  readonly #keys = new Array<ByteString>(CHANGES_MAX).fill(NO_KEY);
  readonly #revisions = new Float64Array(CHANGES_MAX);
  readonly #slots = new Uint32Array(CHANGES_MAX);
  /** Total numbers of changes dropped and added. Modulo the size, they are positions in the ring. */
  #dropped = 0;
  #added = 0;
  #keyBytes = 0;
  #completeFrom = 0;

  /** All changes from this revision onward are present. */
  get completeFrom(): number {
    return this.#completeFrom;
  }

  add({ key, revision, slot }: Change): void {
    if (this.#added - this.#dropped === CHANGES_MAX) this.#dropOldest();
    const place = this.#added & MASK;
    this.#keys[place] = key;
    this.#revisions[place] = revision;
    this.#slots[place] = slot;
    this.#added += 1;
    this.#keyBytes += key.length;
    while (this.#keyBytes > KEY_BYTES_MAX) this.#dropOldest();
  }

  /**
   * Visits the changes from `revision` on, in order, until `visit` returns false. Requires: `revision` is neither below
   * {@link completeFrom} nor compacted.
   */
  visitFrom(
    revision: number,
    visit: (key: ByteString, revision: number, slot: number) => boolean,
  ): void {
    let low = this.#dropped;
    let high = this.#added;
    while (low < high) {
      const middle = Math.floor((low + high) / 2);
      if (this.#revisions[middle & MASK]! < revision) low = middle + 1;
      else high = middle;
    }
    for (; low < this.#added; low += 1) {
      const place = low & MASK;
      if (!visit(this.#keys[place]!, this.#revisions[place]!, this.#slots[place]!)) return;
    }
  }

  /** Skips `revision`, the latest one, and discards all earlier changes. */
  pass(revision: number): void {
    if (this.#added > this.#dropped) this.clear(revision);
    this.#completeFrom = revision + 1;
  }

  /** Discards everything. The next change comes after `revision`. */
  clear(revision: number): void {
    this.#keys.fill(NO_KEY);
    this.#dropped = 0;
    this.#added = 0;
    this.#keyBytes = 0;
    this.#completeFrom = revision + 1;
  }

  #dropOldest(): void {
    const place = this.#dropped & MASK;
    this.#keyBytes -= this.#keys[place]!.length;
    this.#completeFrom = this.#revisions[place]! + 1;
    this.#keys[place] = NO_KEY;
    this.#dropped += 1;
  }
}
