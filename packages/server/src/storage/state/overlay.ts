import type { RecordSeries } from "@conclave/state-machine";
import type { CopiedRecord } from "./copied-record.ts";
import { PACKED_BYTES_MAX, PackedRecords } from "./packed-records.ts";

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
  /** No key is both here and in the arrays. */
  #packed: PackedRecords | null = null;
  /** Nor here and in those. Ascending. Few, because each has thousands of records. */
  readonly #series: RecordSeries[] = [];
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
    return this.#keys.length === 0 && this.#others.size === 0 && !this.isCondensed;
  }

  /** The value written last; null: deleted, undefined: not here. */
  get(key: string): Uint8Array | null | undefined {
    const other = this.#others.get(key);
    if (other !== undefined) return other;
    if (key > this.#lastKey) return this.#getCondensed(key);
    const at = this.#placeOf(key);
    return this.#keys[at] === key ? this.#values[at] : this.#getCondensed(key);
  }

  #getCondensed(key: string): Uint8Array | undefined {
    if (this.#series.length === 0) return this.#packed?.get(key);
    const series = this.#series.findLast((each) => each.keyAt(0) <= key);
    return (series && valueIn(series, key)) ?? this.#packed?.get(key);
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

  /** Like {@link put}, with less memory and slower reads. It declines most but revision records. */
  maybePack(key: string, value: Uint8Array): boolean {
    if (key <= this.lastKey || key.length + value.length > PACKED_BYTES_MAX) return false;
    this.#packed ??= new PackedRecords();
    this.#packed.push(key, value);
    this.#lastOther = key;
    return true;
  }

  /** Like {@link maybePack}, for records that take no memory. */
  maybePutSeries(series: RecordSeries): boolean {
    if (series.keyAt(0) <= this.lastKey) return false;
    this.#series.push(series);
    this.#lastOther = series.keyAt(series.count - 1);
    return true;
  }

  /** Whether it has copies, series or packed records. */
  get isCondensed(): boolean {
    return this.#copies !== null || this.#packed !== null || this.#series.length > 0;
  }

  /** The number of records, including deletions. */
  get count(): number {
    let condensed = (this.#copies?.size ?? 0) + (this.#packed?.count ?? 0);
    for (const { count } of this.#series) condensed += count;
    return this.#keys.length + this.#others.size + condensed;
  }

  /** The copies, series and packed records that no later change has replaced. */
  *condensed(
    readCopy: (copy: CopiedRecord) => Uint8Array,
  ): Generator<readonly [string, Uint8Array]> {
    for (const [key, copy] of this.#copies ?? []) {
      if (!this.#others.has(key)) yield [key, readCopy(copy)];
    }
    for (const record of this.#packed ?? []) if (!this.#others.has(record[0])) yield record;
    for (const series of this.#series) {
      for (let at = 0; at < series.count; at += 1) {
        const key = series.keyAt(at);
        if (!this.#others.has(key)) yield [key, series.valueAt(at)];
      }
    }
  }

  /** All changes. Of two for the same key, the later one is newer. */
  *changes(
    readCopy: (copy: CopiedRecord) => Uint8Array,
  ): Generator<readonly [string, Uint8Array | null]> {
    for (const [at, key] of this.#keys.entries()) yield [key, this.#values[at]!];
    yield* this.condensed(readCopy);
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

function valueIn(series: RecordSeries, key: string): Uint8Array | undefined {
  let low = 0;
  let high = series.count;
  while (low < high) {
    const middle = (low + high) >>> 1;
    const found = series.keyAt(middle);
    if (found === key) return series.valueAt(middle);
    if (found < key) low = middle + 1;
    else high = middle;
  }
  return undefined;
}
