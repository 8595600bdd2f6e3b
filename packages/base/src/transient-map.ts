/** The map is copied after this many deletions for each remaining entry, so copying is cheap. */
const DELETIONS_PER_ENTRY = 8;
const DELETIONS_MIN = 16;

/**
 * A long-lived map of short-lived entries, in the order of their insertion.
 *
 * V8 replaces the table of a `Map` after a few deletions, in the old generation once the table is
 * there. A discarded table keeps its entries, and all that they refer to, alive until the next full
 * collection. A copy starts in the young generation again.
 */
export class TransientMap<Key, Value> {
  #entries = new Map<Key, Value>();
  /** Since the last copy. */
  #deletions = 0;

  get size(): number {
    return this.#entries.size;
  }

  get(key: Key): Value | undefined {
    return this.#entries.get(key);
  }

  set(key: Key, value: Value): void {
    this.#entries.set(key, value);
  }

  delete(key: Key): boolean {
    if (!this.#entries.delete(key)) return false;
    this.#deletions += 1;
    if (this.#deletions >= DELETIONS_MIN + DELETIONS_PER_ENTRY * this.size) {
      this.#entries = new Map(this.#entries);
      this.#deletions = 0;
    }
    return true;
  }

  /** The current keys, in a new array. */
  keys(): Key[] {
    return [...this.#entries.keys()];
  }
}
