import { assert, type ByteString, crc32c } from "@conclave/base";
import { mainOfRevisionKey, subOfRevisionKey, TABLE } from "../store/records.ts";
import { KeyValueView } from "./key-value.ts";
import { NO_SLOT } from "./revision.ts";
import type { MvccStore } from "./store.ts";

/**
 * Removes compacted revisions in bounded steps. For each key it keeps the newest revision at or before the compact revision, unless that is
 * an earlier tombstone. Changes at the compact revision itself are kept, because a watch may start there (etcd #18089). The sweep does not
 * affect reads, so members need not progress together.
 *
 * A key's records are removed oldest first. A crash therefore leaves a suffix of its history, including any final tombstone, and the sweep
 * restarts after boot.
 */
export class CompactionSweep {
  readonly #store: MvccStore;
  /** All superseded records up to this revision have been removed. */
  #sweptRevision: number;
  /** The compact revision of the current sweep. */
  #targetRevision = 0;
  /** The next key to visit, or null if no sweep is in progress. */
  #nextKey: ByteString | null = null;
  /** Slots that are unlinked from their chains but not removed yet, newest first. */
  #condemned: number[] = [];

  constructor(store: MvccStore, sweptRevision: number) {
    this.#store = store;
    this.#sweptRevision = sweptRevision;
  }

  get sweptRevision(): number {
    return this.#sweptRevision;
  }

  get isDone(): boolean {
    return this.#sweptRevision >= this.#store.compactRevision;
  }

  /**
   * Visits keys and removes records, about `budget` in total.
   * @returns whether there is more to do
   */
  step(budget: number): boolean {
    let left = budget;
    while (left > 0 && !this.isDone) {
      if (this.#condemned.length > 0) left -= this.#removeCondemned(left);
      else if (this.#nextKey === null) this.#begin();
      else left -= this.#visitKeys(left);
    }
    return !this.isDone;
  }

  #begin(): void {
    this.#targetRevision = this.#store.compactRevision;
    this.#nextKey = "" as ByteString;
  }

  #removeCondemned(budget: number): number {
    let removed = 0;
    for (; removed < budget; removed += 1) {
      const slot = this.#condemned.pop();
      if (slot === undefined) break;
      this.#store.removeRecord(slot);
    }
    this.#endIfDone();
    return removed;
  }

  /** Visits keys up to the first that has revisions to remove. @returns the number visited */
  #visitKeys(budget: number): number {
    let visited = 0;
    let victim: ByteString | null = null;
    let victimNewest = NO_SLOT;
    let nextKey: ByteString | null = null;
    this.#store.index.visitAll(this.#nextKey!, null, (key, newest) => {
      if (victim !== null || visited >= budget) {
        nextKey = key;
        return false;
      }
      visited += 1;
      if (this.#losesRevisions(newest)) {
        victim = key;
        victimNewest = newest;
      }
      return true;
    });
    this.#nextKey = nextKey;
    if (victim !== null) this.#cut(victim, victimNewest);
    this.#endIfDone();
    return visited;
  }

  #losesRevisions(newest: number): boolean {
    const { revisions } = this.#store.index;
    const kept = revisions.oldestKept(newest, this.#targetRevision);
    if (kept === NO_SLOT) return false;
    return revisions.older(kept) !== NO_SLOT || this.#isVoidTombstone(kept);
  }

  #isVoidTombstone(slot: number): boolean {
    const { revisions } = this.#store.index;
    return revisions.isTombstone(slot) && revisions.main(slot) < this.#targetRevision;
  }

  #cut(key: ByteString, newest: number): void {
    const { index } = this.#store;
    const { revisions } = index;
    const kept = revisions.oldestKept(newest, this.#targetRevision);
    let condemned = revisions.older(kept);
    if (!this.#isVoidTombstone(kept)) revisions.cutBelow(newest, kept);
    else {
      condemned = kept;
      if (kept === newest) index.forget(key);
      else revisions.cutBelow(newest, this.#oldestAfter(newest, kept));
    }
    for (let slot = condemned; slot !== NO_SLOT; slot = revisions.older(slot)) {
      this.#condemned.push(slot);
    }
    this.#store.usage.onCompacted(key, this.#condemned);
  }

  /** The revision that follows `slot` in the chain that begins at `newest`. */
  #oldestAfter(newest: number, slot: number): number {
    const { revisions } = this.#store.index;
    let at = newest;
    while (revisions.older(at) !== slot) at = revisions.older(at);
    return at;
  }

  #endIfDone(): void {
    if (this.#nextKey === null && this.#condemned.length === 0) {
      this.#sweptRevision = this.#targetRevision;
    }
  }
}

/**
 * The HashKV hash: CRC-32C over the table name and every record up to a revision, in order. At or before the compact revision, only the
 * newest live revision of each key is included, so that members agree regardless of their sweep progress. The caller supplies all records
 * of the revision table, and pauses the sweep meanwhile.
 */
export class KeyValueHash {
  readonly revision: number;
  readonly compactRevision: number;
  readonly #store: MvccStore;
  readonly #view = new KeyValueView();
  #crc = crc32c(Buffer.from("key"));

  /** @param revision the last revision to include, or 0 for the current one */
  constructor(store: MvccStore, revision: number) {
    this.#store = store;
    this.revision = revision === 0 ? store.revision : revision;
    this.compactRevision = store.compactRevision;
  }

  /** Adds one record. Records must be in key order. @returns false once the remaining records are irrelevant */
  add(key: string, pair: Uint8Array): boolean {
    assert(key.startsWith(TABLE.revision), "expected a record of the revision table");
    const main = mainOfRevisionKey(key);
    if (main > this.revision) return false;
    if (main <= this.compactRevision && !this.#isKept(main, subOfRevisionKey(key), pair))
      return true;
    this.#crc = crc32c(pair, crc32c(Buffer.from(key, "latin1"), this.#crc));
    return true;
  }

  /** Unsigned 32 bits. */
  digest(): number {
    return this.#crc;
  }

  #isKept(main: number, sub: number, pair: Uint8Array): boolean {
    const view = this.#view.read(pair);
    if (view.isTombstone) return false;
    const { index } = this.#store;
    const { revisions } = index;
    const kept = revisions.atRevision(index.newest(view.key()), this.compactRevision);
    return kept !== NO_SLOT && revisions.main(kept) === main && revisions.sub(kept) === sub;
  }
}
