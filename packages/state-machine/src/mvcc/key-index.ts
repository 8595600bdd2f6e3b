import type { ByteString } from "@conclave/base";
import { KeyTree } from "../store/key-tree.ts";
import { type Created, CreationOrders, type CreationQuery } from "./creation-order.ts";
import { NO_SLOT, RevisionTable, ROW_BYTES } from "./revision.ts";

/** See `PackedKeys`: each key has a row and a length, and buffers have spare capacity. */
const KEY_OVERHEAD_BYTES = 13;
const SPARE_FACTOR = 1.5;

export function memoryBytesOf(revisionCount: number, keyCount: number, keyBytes: number): number {
  const packedBytes = keyBytes + keyCount * KEY_OVERHEAD_BYTES;
  return revisionCount * ROW_BYTES + Math.ceil(packedBytes * SPARE_FACTOR);
}

/**
 * The in-memory index of each key's revisions, in key order. The values are in the store. A deleted key stays in the index until its
 * tombstone is compacted.
 */
export class KeyIndex {
  readonly revisions = new RevisionTable();
  /** The counted entries are the live keys. */
  readonly #newest = new KeyTree();
  readonly #creationOrders = new CreationOrders();
  #latest = 0;
  #keyBytes = 0;
  #liveKeyBytes = 0;

  /** Number of live keys. */
  get liveCount(): number {
    return this.#newest.counted;
  }

  /** Number of keys, including deleted ones. */
  get size(): number {
    return this.#newest.size;
  }

  /** An estimate of the memory that the index uses. */
  get memoryBytes(): number {
    return memoryBytesOf(this.revisions.count, this.size, this.#keyBytes);
  }

  /** The part of {@link memoryBytes} for earlier revisions and deleted keys. */
  get historyMemoryBytes(): number {
    return this.memoryBytes - memoryBytesOf(this.liveCount, this.liveCount, this.#liveKeyBytes);
  }

  /** Newest revision of a key, tombstones included, or {@link NO_SLOT}. */
  newest(key: ByteString): number {
    return this.#newest.find(key) ? this.#newest.foundNumber() : NO_SLOT;
  }

  /** Like {@link newest}, but faster for keys in roughly sorted order. */
  newestNear(key: ByteString): number {
    return this.#newest.findNear(key) ? this.#newest.foundNumber() : NO_SLOT;
  }

  /** The key's newest revision at or before `at` if the key existed then, or {@link NO_SLOT}. */
  liveAt(key: ByteString, at: number): number {
    return this.live(this.newest(key), at);
  }

  /**
   * Adds a revision to the key last looked up with {@link newest} or {@link newestNear}. `create` and `version` are both 0 for a tombstone.
   * Revisions must be added in order.
   */
  add(
    key: ByteString,
    newest: number,
    main: number,
    sub: number,
    create: number,
    version: number,
    bytes: number,
  ): number {
    if (!this.#creationOrders.isEmpty) this.#updateCreationOrders(key, newest, create);
    const slot = this.revisions.add(main, sub, create, version, bytes, newest);
    const liveCount = this.#newest.counted;
    if (newest === NO_SLOT) this.#newest.insertFound(key, slot, version !== 0);
    else this.#newest.setFound(slot, version !== 0);
    if (newest === NO_SLOT) this.#keyBytes += key.length;
    this.#liveKeyBytes += (this.#newest.counted - liveCount) * key.length;
    if (main > this.#latest) this.#latest = main;
    return slot;
  }

  #updateCreationOrders(key: ByteString, newest: number, create: number): void {
    const existed = newest !== NO_SLOT && !this.revisions.isTombstone(newest);
    if (existed && create === 0) this.#creationOrders.onDeleted(key, this.revisions.create(newest));
    if (!existed && create !== 0) this.#creationOrders.onCreated(key, create);
  }

  /**
   * Selects live keys; see {@link CreationOrders.select}.
   * @param keyCount the result of {@link countLive}
   * @param mayOrder whether that many keys may be sorted now
   */
  selectByCreation(
    start: ByteString,
    end: ByteString,
    keyCount: number,
    query: CreationQuery,
    mayOrder: () => boolean,
  ): readonly ByteString[] | null {
    return this.#creationOrders.select(start, end, keyCount, query, () => {
      if (!mayOrder()) return null;
      const entries: Created[] = [];
      this.visitLive(start, end, this.#latest, (key, slot) => {
        entries.push({ key, createRevision: this.revisions.create(slot) });
        return true;
      });
      return entries;
    });
  }

  /** Removes a key whose last revision was compacted. Requires: the key is deleted. */
  forget(key: ByteString): void {
    if (this.#newest.delete(key)) this.#keyBytes -= key.length;
  }

  /** Visits the keys of [start, end) that existed at `at`, in order, until `visit` returns false. */
  visitLive(
    start: ByteString,
    end: ByteString | null,
    at: number,
    visit: (key: ByteString, slot: number) => boolean,
  ): void {
    this.visitAt(start, end, at, (key, newest) => {
      const slot = this.live(newest, at);
      return slot === NO_SLOT || visit(key, slot);
    });
  }

  /**
   * Visits keys of [start, end) in order, with their newest revision, until `visit` returns false. This includes all keys that existed at
   * `at`, and possibly others. At the latest revision it skips deleted keys, which accumulate in the queues of locks and elections.
   */
  visitAt(
    start: ByteString,
    end: ByteString | null,
    at: number,
    visit: (key: ByteString, newest: number) => boolean,
  ): void {
    if (!this.isLatest(at)) this.visitAll(start, end, visit);
    else
      this.#newest.visitCounted(start, end, visit as (key: ByteString, newest: number) => boolean);
  }

  /** Whether nothing has changed since `at`. */
  isLatest(at: number): boolean {
    return at >= this.#latest;
  }

  /** Counts the live keys of [start, end) in logarithmic time. */
  countLive(start: ByteString, end: ByteString | null): number {
    return this.#newest.countRange(start, end);
  }

  /** Visits the keys of [start, end) with their newest revision, deleted keys included, until `visit` returns false. */
  visitAll(
    start: ByteString,
    end: ByteString | null,
    visit: (key: ByteString, newest: number) => boolean,
  ): void {
    this.#newest.visitRange(start, end, visit as (key: ByteString, newest: number) => boolean);
  }

  clear(): void {
    this.#newest.clear();
    this.#creationOrders.clear();
    this.revisions.clear();
    this.#latest = 0;
    this.#keyBytes = 0;
    this.#liveKeyBytes = 0;
  }

  /** The newest revision in a key's chain at or before `at` if the key existed then, or {@link NO_SLOT}. */
  live(newest: number, at: number): number {
    const { revisions } = this;
    if (newest === NO_SLOT) return NO_SLOT;
    const slot = revisions.main(newest) <= at ? newest : revisions.atRevision(newest, at);
    return slot === NO_SLOT || revisions.isTombstone(slot) ? NO_SLOT : slot;
  }
}
