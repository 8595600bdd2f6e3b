import type { CopiedRecord } from "./copied-record.ts";

/**
 * Records that are not yet on disk, consulted before the database. Most are revision records, which are written once and in ascending key
 * order. They are kept in sorted arrays, which avoids hashing and the growth of a map.
 */
export class Overlay {
  readonly #keys: string[] = [];
  readonly #values: Uint8Array[] = [];
  /** All other records; null marks a deletion. They are newer than those in the arrays, and take precedence. */
  readonly #others = new Map<string, Uint8Array | null>();
  /** Records that {@link get} does not find. Their keys are written only once. */
  #copies: Map<string, CopiedRecord> | null = null;
  #lastKey = "";
  #lastOther = "";
  /** The greatest deleted key, or empty. */
  lastDeletedKey = "";

  /** The greatest key, or empty. */
  get lastKey(): string {
    if (this.#lastOther > this.#lastKey) return this.#lastOther;
    return this.#lastKey;
  }

  get isEmpty(): boolean {
    return this.#keys.length === 0 && this.#others.size === 0 && this.#copies === null;
  }

  /** The value written last; null: deleted, undefined: not here. */
  get(key: string): Uint8Array | null | undefined {
    const other = this.#others.get(key);
    if (other !== undefined || key > this.#lastKey) return other;
    const at = this.#placeOf(key);
    return this.#keys[at] === key ? this.#values[at] : undefined;
  }

  put(key: string, value: Uint8Array): void {
    if (key <= this.#lastKey || key <= this.#lastOther) this.#setOther(key, value);
    else {
      this.#keys.push(key);
      this.#values.push(value);
      this.#lastKey = key;
    }
  }

  copyAt(key: string): CopiedRecord | undefined {
    return this.#copies?.get(key);
  }

  putCopy(key: string, copy: CopiedRecord): void {
    this.#copies ??= new Map();
    this.#copies.set(key, copy);
    if (key > this.#lastOther) this.#lastOther = key;
  }

  get hasCopies(): boolean {
    return this.#copies !== null;
  }

  /** All changes. Of two for the same key, the later one is newer. */
  *changes(
    readCopy: (copy: CopiedRecord) => Uint8Array,
  ): Generator<readonly [string, Uint8Array | null]> {
    for (const [at, key] of this.#keys.entries()) yield [key, this.#values[at]!];
    for (const [key, copy] of this.#copies ?? []) yield [key, readCopy(copy)];
    yield* this.#others;
  }

  delete(key: string): void {
    this.#setOther(key, null);
    if (key > this.lastDeletedKey) this.lastDeletedKey = key;
  }

  #setOther(key: string, value: Uint8Array | null): void {
    this.#others.set(key, value);
    if (key > this.#lastOther) this.#lastOther = key;
  }

  /** Index of the first key that is at or after `key`. */
  #placeOf(key: string): number {
    let low = 0;
    let high = this.#keys.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.#keys[middle]! < key) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}
