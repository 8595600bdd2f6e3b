import { assert, type ByteString, byteStringOf, type Histogram } from "@conclave/base";
import type {
  AlarmMember,
  AlarmType,
  PutRequest,
  RangeRequest,
  TxnRequest,
  TxnRequestView,
} from "@conclave/wire";
import * as EtcdErrors from "@conclave/wire/etcd-errors";
import type { KeysOnLease, Rights } from "./auth/rights.ts";
import type { UserDirectory } from "./auth/user-directory.ts";
import type { ClusterIdentity } from "./cluster-identity.ts";
import { COMMAND_BATCH_VERSION, CommandKind, CommandReader } from "./command.ts";
import { CommandExecutor } from "./command-executor.ts";
import { type Footprint, footprintOf } from "./footprint.ts";
import type { LeaseEnd, LeaseObserver, Lessor } from "./lessor.ts";
import type { ClusterMember, MembershipCommand } from "./member-directory.ts";
import type { Changes } from "./mvcc/changes.ts";
import { CompactionSweep, KeyValueHash } from "./mvcc/compaction.ts";
import { type IndexEffect, indexEffectOf } from "./mvcc/index-effect.ts";
import { checkReadRevision, keyRangeOf } from "./mvcc/key-range.ts";
import { type RangeAnswer, RangeReading } from "./mvcc/range-reading.ts";
import { RequestCosts } from "./mvcc/request-cost.ts";
import { REQUEST_WORK_MAX, ResponseReader } from "./mvcc/response-reader.ts";
import { NO_SLOT } from "./mvcc/revision.ts";
import { type MvccStore, NEVER_COMPACTED } from "./mvcc/store.ts";
import { TxnEvaluation } from "./mvcc/txn.ts";
import { isTxnReadOnly } from "./mvcc/txn-check.ts";
import type { StorageUsage } from "./mvcc/usage.ts";
import type { ApplyObserver, KeyObserver, WriteCause } from "./observers.ts";
import {
  clearState,
  createState,
  maybeLoadRecord,
  type ReplicatedState,
  type ReplicatedStateOptions,
  stateHash,
} from "./replicated-state.ts";
import type { RangeResult, RefusedResult, TxnResult } from "./result.ts";
import {
  CHECKPOINT_ENTRIES,
  type StateCheckpoint,
  StateCheckpoints,
  StateDigest,
} from "./store/digest.ts";
import {
  countAt,
  encodeCounts,
  META,
  mainOfRevisionKeyBytes,
  REVISION_KEY_BYTES,
  subOfRevisionKeyBytes,
  TABLE,
} from "./store/records.ts";
import type { Refusal } from "./store/refusal.ts";
import type { StateStore } from "./store/state-store.ts";
import { contradictsDigest, encodeApplied, hasDigest } from "./store/stored-digest.ts";
import type { TurnBudget } from "./turn-budget.ts";
import { WatchHub, type WatchHubOptions } from "./watch/watch-hub.ts";

/** Keys in one write of {@link StateMachine.replaceLease}, whose values are in memory. Count. */
const MOVED_KEYS_MAX = 16;

const REVISION_TABLE_BYTE = TABLE.revision.charCodeAt(0);
const NO_BYTES = new Uint8Array(0);

export interface StateMachineOptions extends ReplicatedStateOptions {
  readonly watch?: WatchHubOptions;
  /** Limits the reads that are done immediately. The rest of a response is left pending. Default: no limit. */
  readonly readBudget?: TurnBudget;
}

/** One committed entry of the log. */
export interface AppliedEntry {
  readonly index: number;
  readonly term: number;
  /** A command batch. Empty for a no-op, which only advances the index, and for a membership change. */
  readonly data: Uint8Array;
  readonly membership?: MembershipCommand;
}

/**
 * The state that every member computes from the log: keys with their history, leases, watches and alarms. It takes entries and produces
 * results and events. It is synchronous and deterministic, and has no clock.
 *
 * To boot, {@link load} every record of the store in key order, then call {@link finishLoad}. To install a snapshot, replace the records,
 * call {@link reset}, and boot again. Watchers are preserved.
 */
export class StateMachine {
  readonly watchHub: WatchHub;
  /** Users and permissions. Only the log modifies them. */
  readonly users: UserDirectory;
  readonly costs: RequestCosts;
  readonly #state: ReplicatedState;
  readonly #responses: ResponseReader;
  readonly #executor: CommandExecutor;
  readonly #reader = new CommandReader();
  readonly #store: StateStore;
  /** Covers the identity and all records outside the meta table, whether written or loaded. */
  readonly #digest = new StateDigest();
  readonly #checkpoints = new StateCheckpoints();
  #keyObservers: readonly KeyObserver[] = [];
  #sweep: CompactionSweep;
  #isLoaded = false;
  #appliedIndex = 0;
  #appliedTerm = 0;
  #batchVersion = 1;
  #revisionBeforeReset = 0;
  #skippedRevisions = 0;
  #loadedApplied: Uint8Array = NO_BYTES;
  #loadedRevision = 0;
  #loadedCompactRevision = NEVER_COMPACTED;
  #loadedSweptRevision = NEVER_COMPACTED;

  constructor(options: StateMachineOptions) {
    this.#state = createState(options, this.#digest);
    const { store, mvcc, lessor, users } = this.#state;
    this.#store = store;
    this.users = users;
    this.#sweep = new CompactionSweep(mvcc, NEVER_COMPACTED);
    this.watchHub = new WatchHub(mvcc, options.watch);
    this.costs = new RequestCosts(mvcc, lessor, () => this.#isLoaded);
    this.#responses = new ResponseReader(mvcc, options.readBudget ?? null);
    this.#executor = new CommandExecutor(this.#state, this.#responses, (changes, cause) =>
      this.#publish(changes, cause),
    );
  }

  #publish(changes: Changes, cause: WriteCause): void {
    this.watchHub.publish(changes);
    for (const observer of this.#keyObservers) {
      for (const change of changes) observer.onChange(change, cause);
    }
  }

  /** @returns a function that removes the observer */
  observeKeys(observer: KeyObserver): () => void {
    this.#keyObservers = [...this.#keyObservers, observer];
    return () => {
      this.#keyObservers = this.#keyObservers.filter((each) => each !== observer);
    };
  }

  /** False from {@link reset} until {@link finishLoad}. Reads in that period see an inconsistent state. */
  get isLoaded(): boolean {
    return this.#isLoaded;
  }

  /** Index of the last entry applied; 0 before the first. */
  get appliedIndex(): number {
    return this.#appliedIndex;
  }

  get appliedTerm(): number {
    return this.#appliedTerm;
  }

  /** The highest command batch version in the log so far. Every member must support it. */
  get batchVersion(): number {
    return this.#batchVersion;
  }

  /** While a new state is being loaded, this is the previous revision, so that it never appears to decrease. */
  get revision(): number {
    return this.#isLoaded ? this.#state.mvcc.revision : this.#revisionBeforeReset;
  }

  /** The first revision that can be read; -1 if the store was never compacted. */
  get compactRevision(): number {
    return this.#state.mvcc.compactRevision;
  }

  /** Number of live keys. */
  get keyCount(): number {
    return this.#state.mvcc.index.liveCount;
  }

  /** An estimate of the memory that keys and revisions take. Values are not kept in memory. */
  get indexBytes(): number {
    return this.#state.mvcc.index.memoryBytes;
  }

  /** An estimate of the heap that leases take, with the lists of their keys. */
  get leaseBytes(): number {
    return this.#state.lessor.memoryBytes;
  }

  /** The part of {@link indexBytes} that compactions can remove. */
  get indexHistoryBytes(): number {
    return this.#state.mvcc.index.historyMemoryBytes;
  }

  /** Number of stored revisions, including those of deleted keys. */
  get revisionCount(): number {
    return this.#state.mvcc.index.revisions.count;
  }

  /**
   * Sums {@link hashOfBytes} over the pairs of all revisions in (after, upTo], from memory. Yields periodically so that the caller can
   * pause. Do not call {@link compactStep} meanwhile.
   */
  sumOfHashes(after: number, upTo: number): Generator<void, number> {
    return this.#state.mvcc.index.revisions.sumOfHashes(after, upTo);
  }

  /** The sum of the hashes of all stored records: {@link sumOfHashes} for the revisions, and `hashOfStoredRecord` for the others. */
  get sumOfAllHashes(): number {
    return this.#digest.sum;
  }

  /** Divides {@link sizeBytes} among consecutive ranges of revisions, given by their ends. Yields periodically so that the caller can pause. */
  bytesByRange(ends: readonly number[]): Generator<void, number[]> {
    return this.#state.mvcc.index.revisions.bytesByRange(ends);
  }

  /** Bytes of all stored revisions. May differ between members while a compaction sweep is in progress. */
  get sizeBytes(): number {
    return this.#state.mvcc.sizeBytes;
  }

  /** The part of {@link sizeBytes} that a compaction at the current revision would remove. */
  get historyBytes(): number {
    return this.#state.mvcc.index.revisions.historyBytes;
  }

  /** Bytes stored by key range. {@link reset} ends all tracking. */
  get usage(): StorageUsage {
    return this.#state.mvcc.usage;
  }

  /** What a write by a user with these rights would add to the current state. */
  footprintOf(
    rights: Rights,
    request: PutRequest | TxnRequest,
    creditedElsewhere?: ReadonlySet<ByteString>,
  ): Footprint {
    return footprintOf(this.#state.mvcc, rights, request, creditedElsewhere);
  }

  /** See {@link indexEffectOf}. */
  indexEffectOf(request: PutRequest | TxnRequest): IndexEffect {
    return indexEffectOf(this.#state.mvcc, request);
  }

  /** The number of leases that were granted to a user while it had limits. */
  leaseCountOf(user: ByteString): number {
    return this.#state.lessor.countOwnedBy(user);
  }

  /** The user for whom {@link leaseCountOf} counts a lease, if any. */
  leaseOwnerOf(id: bigint): ByteString | null {
    return this.#state.lessor.ownerOf(id);
  }

  /** Loads one record at boot. */
  load(key: ByteString, value: Uint8Array): void {
    assert(!this.#isLoaded, "cannot load a record after loading has finished");
    if (!maybeLoadRecord(this.#state, key, value)) this.#loadMeta(key, value);
  }

  /**
   * Like {@link load}, for the key `key[0, keyLength)` and the value `source[start, end)`. Neither buffer is retained, and revision records
   * are not copied.
   */
  loadInPlace(
    key: Uint8Array,
    keyLength: number,
    source: Uint8Array,
    start: number,
    end: number,
  ): void {
    if (key[0] !== REVISION_TABLE_BYTE || keyLength !== REVISION_KEY_BYTES) {
      // Users and roles retain their records, so make a copy. Buffer's `slice` would not.
      this.load(byteStringOf(key, 0, keyLength), new Uint8Array(source.subarray(start, end)));
      return;
    }
    assert(!this.#isLoaded, "cannot load a record after loading has finished");
    const main = mainOfRevisionKeyBytes(key);
    this.#state.mvcc.loadRecord(main, subOfRevisionKeyBytes(key), source, start, end);
  }

  /** Whether the loaded state has a digest. That of a later format may be computed differently. */
  get hasStoredDigest(): boolean {
    return hasDigest(this.#loadedApplied) && this.#batchVersion <= COMMAND_BATCH_VERSION;
  }

  /** Whether the records have changed on disk. Requires: all are loaded, before `finishLoad`. */
  differsFromStoredDigest(): boolean {
    assert(!this.#isLoaded, "loading has already finished");
    if (!this.hasStoredDigest) return false;
    const compacted = this.#loadedCompactRevision;
    return contradictsDigest(this.#loadedApplied, this.#digest, compacted, this.revisionCount);
  }

  /** Completes the boot. Entries after {@link appliedIndex} may now be applied. */
  finishLoad(): void {
    assert(!this.#isLoaded, "loading has already finished");
    const { mvcc } = this.#state;
    mvcc.loadRevisions(this.#loadedRevision, this.#loadedCompactRevision);
    this.#sweep = new CompactionSweep(mvcc, this.#loadedSweptRevision);
    this.users.finishLoad();
    this.#state.lessor.checkpoints.onLoaded(this.#appliedIndex, this.#appliedTerm);
    this.#isLoaded = true;
    this.watchHub.afterLoad();
  }

  /** Clears everything except the watchers, because the store's records were or are about to be replaced. */
  reset(): void {
    for (const observer of this.#keyObservers) observer.onReset();
    if (this.#isLoaded) {
      this.watchHub.beforeReset();
      this.#revisionBeforeReset = this.revision;
    }
    clearState(this.#state);
    this.#digest.clear();
    this.#checkpoints.clear();
    this.#isLoaded = false;
    this.#appliedIndex = 0;
    this.#appliedTerm = 0;
    this.#batchVersion = 1;
    this.#loadedApplied = NO_BYTES;
    this.#loadedRevision = 0;
    this.#loadedCompactRevision = NEVER_COMPACTED;
    this.#loadedSweptRevision = NEVER_COMPACTED;
  }

  /**
   * Executes the commands of an entry. On return, all its writes and the applied index are in the store's open batch. The caller must seal
   * batches only between entries (etcd #13766).
   * Requires: entries are applied in order, exactly once.
   */
  apply(entry: AppliedEntry, observer: ApplyObserver): void {
    assert(this.#isLoaded, "apply before the state is loaded");
    assert(
      entry.index === this.#appliedIndex + 1,
      "entries must be applied in order, exactly once",
    );
    assert(entry.term >= this.#appliedTerm, "terms must not decrease");
    this.#state.lessor.checkpoints.onEntry(entry.index, entry.term);
    if (entry.membership !== undefined) this.#executor.changeMembership(entry.membership);
    const reader = this.#reader;
    reader.reset(entry.data);
    if (reader.version > this.#batchVersion) {
      this.#batchVersion = reader.version;
      this.#store.put(META.batchVersion, encodeCounts(reader.version));
    }
    while (reader.next()) {
      const { origin, sequence } = reader;
      const wantsResult = observer.wantsResults?.(origin) ?? true;
      // Deliver earlier events first, while their previous pairs are still readable.
      if (reader.kind === CommandKind.COMPACT) this.watchHub.beforeCompaction();
      if (reader.kind !== CommandKind.AUTH) this.users.reportLosses();
      const result = this.#executor.execute(reader, entry.term, wantsResult);
      if (wantsResult) observer.onResult(origin, sequence, result);
    }
    this.users.endEntry();
    this.watchHub.sendPublished();
    this.#appliedIndex = entry.index;
    this.#appliedTerm = entry.term;
    this.#writeApplied();
    if (entry.index % CHECKPOINT_ENTRIES === 0) this.#takeCheckpoint();
  }

  /** Every method that writes to the store ends with this, or the next start would see damage. */
  #writeApplied(): void {
    const { revision } = this;
    const digest = this.#digest.with(revision, this.compactRevision + 1);
    const unsweptCount = this.needsCompaction ? this.revisionCount : 0;
    this.#store.put(
      META.applied,
      encodeApplied(this.#appliedIndex, this.#appliedTerm, revision, digest, unsweptCount),
    );
  }

  /**
   * For a state that may lack revisions that clients have seen: skips those revision numbers so that they are not reused, and reports them
   * as compacted.
   */
  skipRevisions(count: number): void {
    const revision = this.revision + count;
    this.#skippedRevisions += count;
    this.#store.put(META.compact, encodeCounts(revision));
    this.users.skipTo(revision);
    this.watchHub.beforeReset();
    this.#state.mvcc.loadRevisions(revision, revision);
    this.watchHub.afterLoad();
    this.#writeApplied();
  }

  /** The sum of all counts passed to {@link skipRevisions}. It is not part of the state. */
  get skippedRevisions(): number {
    return this.#skippedRevisions;
  }

  #takeCheckpoint(): void {
    const digest = this.digest;
    if (digest !== null) this.#checkpoints.add(this.#appliedIndex, digest);
  }

  /** Executes a Range on the current state. The result's `revision` is the store's, not the requested one. */
  range(request: RangeRequest): RangeResult | RefusedResult {
    const result = this.readRange(request, Number.MAX_SAFE_INTEGER);
    assert(!(result instanceof RangeReading), "an unlimited read must complete");
    return result;
  }

  /**
   * Like {@link range}, but if the read needs more than `work`, returns a {@link RangeReading} for the caller to finish in steps. Its pairs
   * remain readable as long as {@link compactStep} is not called.
   * @param work default: what the read budget allows
   */
  readRange(request: RangeRequest, work?: number): RangeResult | RefusedResult | RangeReading {
    const { mvcc } = this.#state;
    const refusal = checkReadRevision(mvcc, request.revision);
    if (refusal !== null) return this.#refused(refusal);
    const reader = this.#responses.begin(work);
    const answer = reader.range(
      request,
      keyRangeOf(request.key, request.rangeEnd),
      work ?? REQUEST_WORK_MAX,
    );
    return reader.takeReading() ?? this.#ranged(answer);
  }

  #ranged({ kvs, more, count }: RangeAnswer): RangeResult {
    return { kind: "range", revision: this.#state.mvcc.revision, kvs, more, count };
  }

  /** Evaluates a transaction that only reads. Requires: `isTxnReadOnly(request)`. */
  readOnlyTxn(request: TxnRequestView): TxnResult | RefusedResult {
    assert(isTxnReadOnly(request), "a transaction that writes must go through the log");
    const { mvcc, lessor } = this.#state;
    mvcc.counts.txns += 1;
    const evaluation = new TxnEvaluation(mvcc, request);
    const refusal = evaluation.check(lessor);
    if (refusal !== null) return this.#refused(refusal);
    const { succeeded } = evaluation;
    const reader = this.#responses.begin();
    const responses = evaluation.run(reader);
    const pending = reader.pendingTxn(succeeded, responses);
    return { kind: "txn", revision: mvcc.revision, succeeded, responses, pending };
  }

  /** Returns a lease's TTL and keys, or null if it does not exist. Only the leader knows the remaining time. */
  lease(id: bigint): { readonly ttlSeconds: number; keys(): readonly ByteString[] } | null {
    const { lessor } = this.#state;
    const ttlSeconds = lessor.ttlSecondsOf(id);
    if (ttlSeconds === null) return null;
    return { ttlSeconds, keys: () => lessor.keysOf(id) };
  }

  /** The keys attached to a lease, unordered. */
  keysOnLease(id: bigint): KeysOnLease {
    return this.#state.lessor.attachedTo(id);
  }

  /** Whether the keys of every lease that has any pass the test. */
  everyLease(test: (keys: KeysOnLease) => boolean): boolean {
    return this.#state.lessor.every(test);
  }

  /** All lease ids, in grant order. */
  leaseIds(): readonly bigint[] {
    return [...this.#state.lessor.ids()];
  }

  /** Like {@link leaseIds}, as a live iterator. Leases may be granted or revoked during the iteration. */
  eachLease(): IterableIterator<bigint> {
    return this.#state.lessor.ids();
  }

  /** A key's encoded pair (see {@link KeyValueView}), or null if the key does not exist. */
  pairOf(key: ByteString): Uint8Array | null {
    const { mvcc } = this.#state;
    const slot = mvcc.index.liveAt(key, mvcc.readRevision);
    return slot === NO_SLOT ? null : mvcc.pairAt(slot);
  }

  /**
   * Visits the keys of [start, end) in order until `visit` returns false. It reads only the index,
   * which includes deleted keys until they are compacted.
   */
  visitIndexedKeys(
    start: ByteString,
    end: ByteString | null,
    visit: (key: ByteString) => boolean,
  ): void {
    this.#state.mvcc.index.visitAll(start, end, visit);
  }

  get leaseCount(): number {
    return this.#state.lessor.count;
  }

  /** Local reads and applied writes since the process started. */
  get operationCounts(): Readonly<MvccStore["counts"]> {
    return this.#state.mvcc.counts;
  }

  /** Leases granted and ended since the process started. */
  get leaseCounts(): Readonly<Lessor["counts"]> {
    return this.#state.lessor.counts;
  }

  /** The TTLs granted since the process started. */
  get grantedSeconds(): Histogram {
    return this.#state.lessor.grantedSeconds;
  }

  /** Reports all existing leases to the observer, and then each grant and revocation. */
  observeLeases(observer: LeaseObserver | null): void {
    this.#state.lessor.observe(observer);
  }

  /** The part of its TTL that a lease used under earlier leaders; 0 if unknown. Milliseconds. */
  inheritedLeaseMs(id: bigint): number {
    return this.#state.lessor.checkpoints.inheritedMs(id);
  }

  /** Calls back for each lease with keys that expires, or is revoked because its process exited. */
  observeLeaseEnds(onEnd: (end: LeaseEnd) => void): void {
    this.#state.lessor.onEnd = onEnd;
  }

  /** Active alarms, of one type if given. */
  alarms(alarm?: AlarmType): readonly AlarmMember[] {
    return this.#state.alarms.list(alarm);
  }

  /** Whether an alarm is active for any member. */
  isAlarmActive(alarm: AlarmType): boolean {
    return this.#state.alarms.isActive(alarm);
  }

  /** See {@link WHOLE_CLUSTER}. */
  isAlarmRaisedFor(alarm: AlarmType, memberId: bigint): boolean {
    return this.#state.alarms.isRaisedFor(alarm, memberId);
  }

  /** The members of the cluster, by id. */
  members(): ReadonlyMap<bigint, ClusterMember> {
    return this.#state.members.all();
  }

  /** The etcd version of the downgrade in progress, such as "3.5.0". Empty if there is none. */
  get downgradeTarget(): string {
    return this.#state.downgrade.target;
  }

  /** Null until the cluster has one, and while the state is being loaded. */
  get identity(): ClusterIdentity | null {
    return this.#state.identityRecord.identity;
  }

  /** For a recovery, which makes another cluster of this state without going through the log. */
  replaceIdentity(identity: ClusterIdentity): void {
    this.#state.identityRecord.write(identity);
    this.#writeApplied();
  }

  /**
   * For a recovery, outside the log: puts the keys of a lease on a new one with the same TTL, and
   * removes the old one. The caller may seal the store's batch after each step. Versions stay,
   * because a second version of a waiting timed lock means that it was granted.
   * Requires: there are no watchers, and no lease has the new id.
   */
  *replaceLease(id: bigint, newId: bigint): Generator<void> {
    const { lessor, mvcc } = this.#state;
    const granted = lessor.grant(newId, lessor.ttlSecondsOf(id)!, lessor.ownerOf(id) ?? undefined);
    assert(granted.ok, "the new lease must be granted");
    const keys = lessor.keysOf(id);
    for (let at = 0; at < keys.length; at += MOVED_KEYS_MAX) {
      mvcc.beginWrite();
      for (const key of keys.slice(at, at + MOVED_KEYS_MAX)) {
        mvcc.putAgain(key, mvcc.index.liveAt(key, mvcc.readRevision), newId, 0);
      }
      mvcc.endWrite();
      this.#writeApplied();
      yield;
    }
    lessor.remove(id);
    this.#writeApplied();
    yield;
  }

  /** The ids of removed members, which must not be reused. */
  removedMembers(): ReadonlySet<bigint> {
    return this.#state.members.removed();
  }

  /** The latest compact revision whose records have all been removed. */
  get sweptRevision(): number {
    return this.#sweep.sweptRevision;
  }

  /** Whether compacted records remain to be removed. */
  get needsCompaction(): boolean {
    return !this.#sweep.isDone;
  }

  /**
   * Continues the compaction sweep for about `budget` keys and records. It does not affect reads, so it is not replicated. Its deletes go
   * to the store's open batch.
   * @returns whether there is more to do
   */
  compactStep(budget: number): boolean {
    const { sweptRevision: before, revisionCount } = this;
    const hasMore = this.#sweep.step(budget);
    const swept = this.#sweep.sweptRevision;
    if (swept !== before) this.#store.put(META.swept, encodeCounts(swept));
    if (swept !== before || this.revisionCount !== revisionCount) this.#writeApplied();
    return hasMore;
  }

  /**
   * Starts a hash of all revisions up to `revision` (0 for the current one). The caller supplies the records of {@link TABLE}.revision, and
   * must not call {@link compactStep} until it is done.
   */
  hashKv(revision: number): KeyValueHash | RefusedResult {
    const refusal = checkReadRevision(this.#state.mvcc, revision);
    return refusal === null ? new KeyValueHash(this.#state.mvcc, revision) : this.#refused(refusal);
  }

  /**
   * A constant-time fingerprint of all records, identical on all members at the same applied index (R19). Null during a compaction sweep,
   * whose progress differs between members.
   */
  get digest(): number | null {
    if (!this.#isLoaded || this.needsCompaction) return null;
    return this.#digest.with(this.revision, this.compactRevision + 1);
  }

  /** The digests at the common checkpoint indexes, oldest first, followed by the current one. */
  checkpoints(): readonly StateCheckpoint[] {
    const { digest } = this;
    const past = this.#checkpoints.all();
    return digest === null ? past : [...past, { index: this.#appliedIndex, digest }];
  }

  /**
   * A hash of all client-visible state, identical on all members at the same applied index (R19). It reads the whole state, so it is only
   * for tests and simulations.
   */
  stateHash(): number {
    return stateHash(this.#state);
  }

  #loadMeta(key: string, value: Uint8Array): void {
    switch (key) {
      case META.applied:
        this.#loadedApplied = value;
        this.#appliedIndex = countAt(value, 0);
        this.#appliedTerm = countAt(value, 1);
        this.#loadedRevision = countAt(value, 2);
        break;
      case META.compact:
        this.#loadedCompactRevision = countAt(value, 0);
        break;
      case META.swept:
        this.#loadedSweptRevision = countAt(value, 0);
        break;
      case META.batchVersion:
        this.#batchVersion = countAt(value, 0);
        break;
      case META.identity:
        this.#state.identityRecord.load(value);
        break;
      default:
        assert(false, `unknown record ${JSON.stringify(key)} in the state store`);
    }
  }

  #refused(refusal: Refusal): RefusedResult {
    assert(refusal in EtcdErrors, "unknown refusal");
    return { kind: "refused", revision: this.revision, refusal };
  }
}
