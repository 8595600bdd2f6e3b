import { assert, type ByteString } from "@conclave/base";
import { hashOfBytes, type StateDigest } from "../store/digest.ts";
import { REVISION_KEY_BYTES, revisionKey } from "../store/records.ts";
import type { RecordSeries, StateStore } from "../store/state-store.ts";
import { type Change, type Changes, DeleteChange, DeletedKeys, JoinedChanges } from "./changes.ts";
import { ComparedRanges } from "./compared-ranges.ts";
import { KeyIndex } from "./key-index.ts";
import { encodeKeyValue, encodeTombstone, KeyValueView } from "./key-value.ts";
import { NO_SLOT } from "./revision.ts";
import { StorageUsage } from "./usage.ts";
import { ValueCache } from "./value-cache.ts";

/** The revision of an empty store. */
export const FIRST_REVISION = 1;
/** The compact revision before the first compaction. Negative, so that compacting at 0 succeeds once, as in etcd. */
export const NEVER_COMPACTED = -1;
/** Every revision from the clock is at least this. */
const CLOCK_REVISION_MIN = 1_000_000_000;

/**
 * A larger pair is cached only when it is read. A burst of them would otherwise be copied in vain,
 * and evict the small pairs of locks and registrations. Bytes.
 */
const WRITE_CACHED_BYTES_MAX = 16 * 1024;

/** From this many changes on, a write neither keeps nor caches its tombstones. */
export const LARGE_WRITE_CHANGES = 10_000;

/**
 * A write that has copied this much reads further copies from their sources until it is stored.
 * Release 1.1.0 logged writes whose copies would not fit into the memory a third time. Bytes.
 */
const KEPT_COPIES_BYTES_MAX = 32 * 1024 * 1024;

/** Tracks which keys are attached to which leases. */
export interface LeaseAttachments {
  /** The key's lease, or 0n. */
  leaseOf(key: ByteString): bigint;
  /** Moves a key to a lease, or detaches it for 0n. @returns whether it had or now has a lease */
  attach(key: ByteString, lease: bigint): boolean;
}

/**
 * The multi-version key-value store: an in-memory index, with cached access to the pairs in the state store. All changes between {@link
 * beginWrite} and {@link endWrite} share one revision, and are visible to reads immediately.
 */
export class MvccStore {
  readonly index = new KeyIndex();
  readonly usage = new StorageUsage(this.index);
  readonly comparedRanges = new ComparedRanges();
  readonly leases: LeaseAttachments;
  readonly #store: StateStore;
  readonly #cache: ValueCache;
  readonly #digest: StateDigest;
  readonly #view = new KeyValueView();
  #revision = FIRST_REVISION;
  #compactRevision = NEVER_COMPACTED;
  #sizeBytes = 0;
  #isWriting = false;
  /** What the current write has copied with {@link putAgain}. */
  #copiedBytes = 0;
  #epoch = 0;
  /** The changes of the current write, up to its last deletion of very many keys. */
  #earlierChanges: JoinedChanges | null = null;
  /** Its further changes. */
  #changes: Change[] = [];
  /** Totals since the process started. */
  readonly counts = { ranges: 0, puts: 0, putBytes: 0, deletes: 0, txns: 0 };

  constructor(
    store: StateStore,
    leases: LeaseAttachments,
    cacheBytesMax: number,
    digest: StateDigest,
  ) {
    this.#store = store;
    this.#digest = digest;
    this.leases = leases;
    this.#cache = new ValueCache(cacheBytesMax);
  }

  /** The revision of the last completed write. */
  get revision(): number {
    return this.#revision;
  }

  /** The revision that reads see. Inside a write that has made changes, that is the new revision. */
  get readRevision(): number {
    return this.hasChanges ? this.#revision + 1 : this.#revision;
  }

  /** Reads below it are refused. {@link NEVER_COMPACTED} until the first compaction. */
  get compactRevision(): number {
    return this.#compactRevision;
  }

  /**
   * The revision at which a watch from `revision` starts. A cluster that starts from the clock
   * begins with a compaction that removes nothing, which must not end a watch of its whole history.
   */
  watchStartOf(revision: number): number {
    if (revision > FIRST_REVISION + 1) return revision;
    const start = this.#compactRevision;
    const isWhole = start >= CLOCK_REVISION_MIN && this.index.revisions.lowestMain > start;
    return isWhole ? start + 1 : revision;
  }

  /** Incremented when the store is cleared, which invalidates reads in progress. */
  get epoch(): number {
    return this.#epoch;
  }

  /** Bytes of all stored revisions, including keys. Depends on the progress of the compaction sweep. */
  get sizeBytes(): number {
    return this.#sizeBytes;
  }

  /** Whether the current write has made changes. */
  get hasChanges(): boolean {
    return this.#changes.length > 0 || this.#earlierChanges !== null;
  }

  /** Number of changes that the current write has made. */
  get changeCount(): number {
    return this.#changes.length + (this.#earlierChanges?.length ?? 0);
  }

  beginWrite(): void {
    assert(!this.#isWriting, "writes must not be nested");
    this.#isWriting = true;
    this.#copiedBytes = 0;
  }

  /** Ends a write and returns its changes, in order. If there are any, the revision is incremented. The caller owns them. */
  endWrite(): Changes {
    assert(this.#isWriting, "endWrite without beginWrite");
    this.#earlierChanges?.add(this.#changes);
    const changes = this.#earlierChanges ?? this.#changes;
    this.#earlierChanges = null;
    this.#isWriting = false;
    if (changes.length === 0) return changes;
    this.#changes = [];
    this.#revision += 1;
    return changes;
  }

  /**
   * Writes `source[valueStart, valueEnd)` under `key`. Requires: the lease exists, or is 0n for none.
   * @param sourceKey the record that `source` is, if the store should not keep the value
   */
  put(
    key: ByteString,
    source: Uint8Array,
    valueStart: number,
    valueEnd: number,
    lease: bigint,
    sourceKey?: ByteString,
    versionStep: 0 | 1 = 1,
  ): void {
    assert(this.#isWriting, "a put outside a write");
    const { index } = this;
    const { revisions } = index;
    const main = this.#revision + 1;
    const sub = this.changeCount;
    const newest = index.newest(key);
    const isCreate = newest === NO_SLOT || revisions.isTombstone(newest);
    const create = isCreate ? main : revisions.create(newest);
    const version = isCreate ? 1 : revisions.version(newest) + versionStep;
    const pair = encodeKeyValue(key, create, main, version, source, valueStart, valueEnd, lease);
    const bytes = REVISION_KEY_BYTES + pair.length;
    const slot = index.add(key, newest, main, sub, create, version, bytes);
    if (sourceKey === undefined) this.#store.put(revisionKey(main, sub), pair);
    else this.#putCopy(key, slot, lease, sourceKey);
    this.#onWritten(key, main, sub, slot, pair, bytes, false, isCreate, lease);
    this.counts.puts += 1;
    this.counts.putBytes += key.length + valueEnd - valueStart;
  }

  /** Like {@link put}, with the value that the key has. Requires: `newest` is its live slot. */
  putAgain(key: ByteString, newest: number, lease: bigint, versionStep: 0 | 1 = 1): void {
    const source = this.peekPairAt(newest);
    const { valueStart, valueEnd } = this.#view.read(source);
    const isKept = this.#copiedBytes < KEPT_COPIES_BYTES_MAX;
    this.#copiedBytes += source.length;
    this.put(
      key,
      source,
      valueStart,
      valueEnd,
      lease,
      isKept ? undefined : this.#recordKeyOf(newest),
      versionStep,
    );
  }

  /** The store is full until this write is durable, so no compaction removes the source before. */
  #putCopy(key: ByteString, slot: number, lease: bigint, sourceKey: ByteString): void {
    const { revisions } = this.index;
    const [create, main] = [revisions.create(slot), revisions.main(slot)];
    const [version, recordKey] = [revisions.version(slot), this.#recordKeyOf(slot)];
    const valueAt = (): Uint8Array => {
      const source = this.#store.get(sourceKey);
      assert(source !== undefined, "a record was deleted before its copy was written");
      const { valueStart, valueEnd } = new KeyValueView().read(source);
      return encodeKeyValue(key, create, main, version, source, valueStart, valueEnd, lease);
    };
    this.#putSeries({
      count: 1,
      sizeBytes: revisions.bytes(slot),
      keyAt: () => recordKey,
      valueAt,
    });
  }

  #recordKeyOf(slot: number): ByteString {
    const { revisions } = this.index;
    return revisionKey(revisions.main(slot), revisions.sub(slot));
  }

  /** Deletes a key if it exists. @returns whether it did. */
  delete(key: ByteString): boolean {
    assert(this.#isWriting, "a delete outside a write");
    const { index } = this;
    const newest = index.newest(key);
    if (newest === NO_SLOT || index.revisions.isTombstone(newest)) return false;
    const main = this.#revision + 1;
    const sub = this.changeCount;
    const pair = encodeTombstone(key, main);
    const bytes = REVISION_KEY_BYTES + pair.length;
    const slot = index.add(key, newest, main, sub, 0, 0, bytes);
    this.#store.put(revisionKey(main, sub), pair);
    if (sub < LARGE_WRITE_CHANGES)
      this.#onWritten(key, main, sub, slot, pair, bytes, true, false, 0n);
    else {
      const isLeased = this.#account(key, sub, slot, pair, bytes, 0n);
      this.#changes.push(new DeleteChange(key, main, slot, isLeased));
    }
    this.counts.deletes += 1;
    return true;
  }

  /** Deletes keys in the given order. Requires: they exist, and the array is not modified later. */
  deleteAll(keys: readonly ByteString[]): void {
    if (keys.length < LARGE_WRITE_CHANGES) for (const key of keys) this.delete(key);
    else this.#deleteMany(keys);
  }

  /** Needs little memory beyond the new revisions, because the end of a lease cannot be refused. */
  #deleteMany(keys: readonly ByteString[]): void {
    assert(this.#isWriting, "a delete outside a write");
    const { index } = this;
    const [main, firstSub, sizeBefore] = [this.#revision + 1, this.changeCount, this.#sizeBytes];
    const deleted = new DeletedKeys(keys, main);
    for (let at = 0; at < keys.length; at += 1) {
      const key = keys[at]!;
      const newest = index.newest(key);
      assert(newest !== NO_SLOT && !index.revisions.isTombstone(newest), "a key must exist");
      const pair = encodeTombstone(key, main);
      const bytes = REVISION_KEY_BYTES + pair.length;
      const slot = index.add(key, newest, main, firstSub + at, 0, 0, bytes);
      deleted.set(at, slot, this.#account(key, firstSub + at, slot, pair, bytes, 0n));
    }
    this.#putSeries({
      count: keys.length,
      sizeBytes: this.#sizeBytes - sizeBefore,
      keyAt: (at) => revisionKey(main, firstSub + at),
      valueAt: (at) => encodeTombstone(keys[at]!, main),
    });
    this.#earlierChanges ??= new JoinedChanges();
    this.#earlierChanges.add(this.#changes);
    this.#earlierChanges.add(deleted);
    this.#changes = [];
    this.counts.deletes += keys.length;
  }

  #putSeries(series: RecordSeries): void {
    if (this.#store.maybePutSeries?.(series)) return;
    for (let at = 0; at < series.count; at += 1) {
      this.#store.put(series.keyAt(at), series.valueAt(at));
    }
  }

  /** The encoded pair stored at a slot. */
  pairAt(slot: number): Uint8Array {
    const { length } = this.#changes;
    if (length > 0 && this.#changes[length - 1]!.slot === slot)
      return this.#changes[length - 1]!.pair;
    const cached = this.#cache.get(slot);
    if (cached !== null) return cached;
    const pair = this.storedPairAt(slot);
    this.#cache.set(slot, pair);
    return pair;
  }

  /** Like {@link pairAt}, but adds nothing to the cache. */
  peekPairAt(slot: number): Uint8Array {
    return this.#cache.get(slot) ?? this.storedPairAt(slot);
  }

  /** Like {@link pairAt}, but bypasses the cache. */
  storedPairAt(slot: number): Uint8Array {
    const { revisions } = this.index;
    const pair = this.#store.get(this.#recordKeyOf(slot));
    assert(pair !== undefined, "an indexed revision is missing from the store");
    const isAsWritten = hashOfBytes(pair, revisions.sub(slot)) === revisions.hash(slot);
    assert(
      isAsWritten,
      "a record read from the store does not match its hash: the disk is corrupted",
    );
    return pair;
  }

  /** The size of the encoded pair at a slot, from the index. */
  pairBytesAt(slot: number): number {
    return this.index.revisions.bytes(slot) - REVISION_KEY_BYTES;
  }

  /** The pair at a slot without its value. For a key's newest pair, this needs no read. */
  keyOnlyAt(key: ByteString, slot: number): Uint8Array {
    const { revisions } = this.index;
    const isNewest = this.index.newest(key) === slot;
    const lease = isNewest ? this.leases.leaseOf(key) : this.#view.read(this.pairAt(slot)).lease;
    const create = revisions.create(slot);
    const version = revisions.version(slot);
    return encodeKeyValue(key, create, revisions.main(slot), version, NO_BYTES, 0, 0, lease);
  }

  /**
   * The slot of the pair that a change replaced. Returns {@link NO_SLOT} if the key did not exist at the previous revision, or if that
   * revision is compacted (etcd #10681). Requires: `slot` holds the change at `revision`, which is not compacted.
   */
  slotBefore(slot: number, revision: number): number {
    if (revision - 1 < this.#compactRevision) return NO_SLOT;
    const { revisions } = this.index;
    const before = revisions.atRevision(slot, revision - 1);
    return before === NO_SLOT || revisions.isTombstone(before) ? NO_SLOT : before;
  }

  /** Sets the compact revision. The sweep removes the records later. */
  compactTo(revision: number): void {
    assert(revision > this.#compactRevision, "the compact revision must increase");
    assert(revision <= this.#revision, "cannot compact a future revision");
    this.#compactRevision = revision;
  }

  /** Removes the record at a slot that was unlinked from its key's chain. */
  removeRecord(slot: number): void {
    const { revisions } = this.index;
    this.#store.delete(this.#recordKeyOf(slot));
    this.#sizeBytes -= revisions.bytes(slot);
    this.#digest.remove(revisions.hash(slot));
    this.#cache.drop(slot);
    revisions.remove(slot);
  }

  /** Loads one record of the revision table from `source[start, end)`. Records must be in revision order. */
  loadRecord(main: number, sub: number, source: Uint8Array, start: number, end: number): void {
    const view = this.#view.read(source, start, end);
    const key = view.key();
    assert(
      view.modRevision === main,
      "a record's mod revision differs from the revision in its key",
    );
    const bytes = REVISION_KEY_BYTES + (end - start);
    const newest = this.index.newestNear(key);
    const slot = this.index.add(key, newest, main, sub, view.createRevision, view.version, bytes);
    this.#addToDigest(slot, hashOfBytes(source, sub, start, end));
    this.#sizeBytes += bytes;
    this.#revision = Math.max(this.#revision, main);
    this.leases.attach(key, view.lease);
  }

  /** Restores the persisted counters, which take precedence over the remaining records (etcd #17780). */
  loadRevisions(revision: number, compactRevision: number): void {
    this.#revision = Math.max(this.#revision, revision, compactRevision);
    this.#compactRevision = compactRevision;
  }

  clear(): void {
    assert(!this.#isWriting, "cleared inside a write");
    this.#epoch += 1;
    this.index.clear();
    this.usage.track([]);
    this.#cache.clear();
    this.comparedRanges.clear();
    this.#revision = FIRST_REVISION;
    this.#compactRevision = NEVER_COMPACTED;
    this.#sizeBytes = 0;
  }

  #onWritten(
    key: ByteString,
    revision: number,
    sub: number,
    slot: number,
    pair: Uint8Array,
    bytes: number,
    isDelete: boolean,
    isCreate: boolean,
    lease: bigint,
  ): void {
    if (pair.length <= WRITE_CACHED_BYTES_MAX) this.#cache.set(slot, pair);
    const isLeased = this.#account(key, sub, slot, pair, bytes, lease);
    const pairBytes = pair.length;
    const change = { key, revision, slot, pair, pairBytes, isDelete, isCreate, isLeased };
    // Most writes change one key, and pushing to an empty array would allocate room for 17.
    if (sub === 0) this.#changes = [change];
    else this.#changes.push(change);
  }

  /** Counts a new record. @returns whether its key had or now has a lease */
  #account(
    key: ByteString,
    sub: number,
    slot: number,
    pair: Uint8Array,
    bytes: number,
    lease: bigint,
  ): boolean {
    this.#addToDigest(slot, hashOfBytes(pair, sub));
    this.#sizeBytes += bytes;
    if (this.usage.isTracking) this.usage.onWrite(key, slot);
    return this.leases.attach(key, lease);
  }

  /** The pair contains its key and revision, so only the sub-revision is needed as the hash's seed. */
  #addToDigest(slot: number, hash: number): void {
    this.index.revisions.setHash(slot, hash);
    this.#digest.add(hash);
  }
}

const NO_BYTES = new Uint8Array(0);
