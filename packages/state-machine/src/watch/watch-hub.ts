import { assert, Fifo } from "@conclave/base";
import type { HeaderFacts } from "../header-encoder.ts";
import type { Change, Changes } from "../mvcc/changes.ts";
import type { MvccStore } from "../mvcc/store.ts";
import type { TurnBudget } from "../turn-budget.ts";
import { CATCH_UP_BYTES_MAX, HistoryReader, SHARED_BYTES_MAX } from "./catch-up.ts";
import { type EventBatch, WatchResponseEncoder } from "./event-codec.ts";
import { eventBytesOf, HeldChanges } from "./held-changes.ts";
import { IntervalIndex } from "./interval-index.ts";
import { KeptPlans } from "./kept-plans.ts";
import { COUNTED_BYTES_MIN, type EventBudget, LargeEvents } from "./large-events.ts";
import { RangeDeliveries } from "./range-deliveries.ts";
import { CHANGES_MAX, RecentChanges } from "./recent-changes.ts";
import type { Watcher, WatcherStream } from "./watch-stream.ts";
import { type WatchRegistry, type WatchSink, WatchStream } from "./watch-stream.ts";

/** Responses of this size are split for a watcher that accepts fragments. */
export const FRAGMENT_BYTES_MAX = 2 * 1024 * 1024;
/** Consecutive revisions are combined into one response up to this size, which fits in one HTTP/2 frame. A larger revision is not split. */
const RESPONSE_BYTES_MAX = 15 * 1024;
assert(RESPONSE_BYTES_MAX < 16 * 1024, "a combined response must fit one HTTP/2 frame");
/** Minimum number of watchers of one range that form a watcher group, whose changes may be batched. */
export const GROUP_WATCHERS_MIN = 128;
/** The catch-up work of finding that a watcher must wait for the lookups of others. */
const WAITING_WORK = 8;
/** A response up to this size is sent even if the turn's budget is used up. */
const SMALL_RESPONSE_BYTES = 16 * 1024;
/** Maximum number of (change, watched range) matches collected at once. Beyond it, all watchers catch up in steps. */
const MATCHES_MAX = 250_000;
/** The length of a gRPC message has 32 bits, and includes other fields and earlier revisions. */
const MESSAGE_BYTES_MAX = 2 ** 32 - 2 * CATCH_UP_BYTES_MAX;
/** Bytes of events that are encoded in the time of one key visit. */
const BYTES_PER_WORK = 1024;

export interface WatchHubOptions {
  /** Supplies the fields of response headers. Default: zeros. */
  readonly header?: () => HeaderFacts;
  /** Called when catch-up work becomes available. The caller should call `catchUp` soon. */
  readonly onCatchUpNeeded?: () => void;
  /** Called after changes were sent to a watcher group. If it returns true, further changes are held until `releaseGroups`. Default: false. */
  readonly onGroupNotified?: (watchers: number) => boolean;
  /** Default {@link FRAGMENT_BYTES_MAX}. */
  readonly fragmentBytesMax?: number;
  /** Bytes of events that are encoded in one turn. Once it is used up, the remaining watchers catch up later. Default: no limit. */
  readonly budget?: TurnBudget;
  /** Watchers of large batches wait for room in it. Default: no limit. */
  readonly memory?: EventBudget;
  /** A watcher is cancelled if its events of one revision exceed this size. Default: no limit. */
  readonly responseBytesMax?: number;
}

const NO_HEADER: HeaderFacts = { clusterId: 0n, memberId: 0n, raftTerm: 0 };

/**
 * Delivers changes to watchers. A synced watcher receives each revision at the end of the entry that created it. A watcher whose stream is
 * full, or that starts in the past, is queued with a cursor, and reads the missed events as soon as its stream is writable. There is no
 * polling timer, which would delay watchers unnecessarily.
 *
 * The only exception is a range with many watchers. While it is busy, its changes are held and sent together.
 */
export class WatchHub implements WatchRegistry {
  readonly encoder: WatchResponseEncoder;
  readonly #mvcc: MvccStore;
  readonly #index = new IntervalIndex();
  readonly #recent = new RecentChanges();
  readonly #history: HistoryReader;
  readonly #streams = new Set<WatcherStream>();
  /** Writable streams that have lagging watchers. */
  readonly #ready = new Fifo<WatcherStream>();
  readonly #plans = new KeptPlans();
  readonly #onCatchUpNeeded: () => void;
  readonly #onGroupNotified: (watchers: number) => boolean;
  readonly #fragmentBytesMax: number;
  readonly #responseBytesMax: number;
  readonly #budget: TurnBudget | null;
  readonly #large: LargeEvents | null;
  /** Changes that are published but not sent yet, by the first watcher of each affected range. */
  readonly #touched = new Map<Watcher, Change[]>();
  /** The approximate size of those changes. */
  #pendingBytes = 0;
  /** Their number, summed over the ranges. */
  #matches = 0;
  /** These precede the published changes. */
  readonly #held: HeldChanges;
  #isHolding = false;
  #watcherCount = 0;
  /** Total since the process started. */
  eventsSent = 0;
  /** Changes since there was last a watcher. */
  #unwatchedChanges = 0;
  /** The revision before a reset, until the next state is loaded. Otherwise null. */
  #revisionBeforeReset: number | null = null;

  constructor(mvcc: MvccStore, options: WatchHubOptions = {}) {
    this.#mvcc = mvcc;
    this.encoder = new WatchResponseEncoder(options.header ?? (() => NO_HEADER));
    this.#held = new HeldChanges(mvcc);
    this.#history = new HistoryReader(mvcc, this.#recent);
    this.#onCatchUpNeeded = options.onCatchUpNeeded ?? (() => {});
    this.#onGroupNotified = options.onGroupNotified ?? (() => false);
    this.#fragmentBytesMax = options.fragmentBytesMax ?? FRAGMENT_BYTES_MAX;
    this.#responseBytesMax = options.responseBytesMax ?? Number.POSITIVE_INFINITY;
    this.#budget = options.budget ?? null;
    const onRoom = (stream: WatcherStream): void => {
      stream.isQueued = false;
      this.#enqueue(stream);
    };
    this.#large = options.memory ? new LargeEvents(options.memory, onRoom) : null;
  }

  get revision(): number {
    return this.#revisionBeforeReset ?? this.#mvcc.revision;
  }

  get watcherCount(): number {
    return this.#watcherCount;
  }

  /** Number of lagging watchers. */
  get laggingCount(): number {
    let count = 0;
    for (const { lagging } of this.#streams) count += lagging.size;
    return count;
  }

  get streamCount(): number {
    return this.#streams.size;
  }

  /** Whether {@link catchUp} has work to do. */
  get needsCatchUp(): boolean {
    return this.#ready.length > 0;
  }

  openStream(sink: WatchSink): WatchStream {
    const stream = new WatchStream(this, sink);
    this.#streams.add(stream);
    return stream;
  }

  /** Sends progress notifications to the watchers that requested them. The caller chooses the interval. */
  notifyProgress(): void {
    this.flush();
    for (const stream of this.#streams) stream.notifyProgress();
  }

  /** Collects the changes of one revision for the synced watchers. {@link sendPublished} sends them. */
  publish(changes: Changes): void {
    if (this.#watcherCount === 0) {
      this.#publishUnwatched(changes);
      return;
    }
    this.#unwatchedChanges = 0;
    const bytes = eventBytesOf(changes);
    const isFull = this.#pendingBytes > 0 && this.#pendingBytes + bytes > RESPONSE_BYTES_MAX;
    if (isFull) this.sendPublished();
    for (const change of changes) {
      this.#recent.add(change);
      if (this.#matches > MATCHES_MAX) continue;
      this.#index.visit(change.key, (first) => {
        this.#matches += 1;
        const touching = this.#touched.get(first);
        if (touching === undefined) this.#touched.set(first, [change]);
        else touching.push(change);
      });
    }
    if (this.#matches > MATCHES_MAX) this.#postpone(changes.at(0)!.revision);
    else if (this.#touched.size > 0) this.#pendingBytes += bytes;
  }

  /** Sends what precedes `revision`, and lets every watcher catch up from there. */
  #postpone(revision: number): void {
    for (const [first, touching] of this.#touched) {
      while (touching.at(-1)?.revision === revision) touching.pop();
      if (touching.length === 0) this.#touched.delete(first);
    }
    this.flush();
    this.#matches = 0;
    this.#pendingBytes = 0;
    this.#allFallBehind(revision);
  }

  #allFallBehind(cursor: number): void {
    for (const stream of this.#streams) {
      for (const watcher of stream.watchers()) {
        if (!watcher.isLagging) this.#fallBehind(watcher, Math.max(watcher.startRevision, cursor));
      }
    }
  }

  /** Keeps recent changes for a while, because disconnected watchers may return. After that, nothing is kept. */
  #publishUnwatched(changes: Changes): void {
    this.#unwatchedChanges += changes.length;
    if (this.#unwatchedChanges <= CHANGES_MAX) {
      for (const change of changes) this.#recent.add(change);
    } else if (changes.length > 0) this.#recent.pass(changes.at(0)!.revision);
  }

  /**
   * Sends the published changes, or holds them for a group. The state machine calls it at the end of each entry, so that the changes of one
   * entry are delivered together.
   */
  sendPublished(): void {
    if (this.#touched.size === 0) return;
    for (const [first, touching] of this.#touched) {
      if (!this.#maybeHold(first, touching)) this.#deliver(first, touching);
    }
    this.#touched.clear();
    this.#matches = 0;
    this.#pendingBytes = 0;
  }

  /** Sends all published and held changes. Called before permissions are removed and before progress notifications. */
  flush(): void {
    this.sendPublished();
    this.#deliverHeld();
  }

  /** Like {@link flush}, but may overfill a writable stream, because a watcher that fell behind now would be compacted. */
  beforeCompaction(): void {
    this.sendPublished();
    this.#deliverHeld(new Set());
    // The cached batches contain previous pairs that the compaction removes.
    this.#history.reset();
  }

  /** Ends the hold that `onGroupNotified` requested. */
  releaseGroups(): void {
    this.#isHolding = false;
    this.flush();
  }

  /**
   * Does catch-up work for about `budget` keys and events.
   * @returns whether more work is available now
   */
  catchUp(budget: number): boolean {
    if (this.#revisionBeforeReset !== null) return false;
    assert(this.#touched.size === 0, "published changes must be sent before catching up");
    let left = budget;
    while (left > 0) {
      const stream = this.#ready.shift();
      if (stream === undefined) break;
      stream.isQueued = false;
      const [watcher] = stream.lagging;
      if (watcher === undefined || !stream.isWritable) continue;
      left -= this.#advance(watcher, left);
      this.#enqueue(stream);
    }
    return this.needsCatchUp;
  }

  /** The first revision of a watch that asks for `revision`. 0 means the next one. */
  startOf(revision: number): number {
    return revision === 0 ? this.revision + 1 : this.#mvcc.watchStartOf(revision);
  }

  /** Called by a stream when a watcher starts. */
  add(watcher: Watcher): void {
    this.#index.add(watcher);
    this.#watcherCount += 1;
    const { startRevision } = watcher;
    if (this.#revisionBeforeReset !== null) {
      this.#fallBehind(watcher, startRevision);
      return;
    }
    if (startRevision > this.revision) return;
    const isSynced =
      startRevision >= this.#mvcc.compactRevision &&
      watcher.isSingle &&
      this.#history.isUnchangedSince(watcher.key, startRevision);
    if (!isSynced) this.#fallBehind(watcher, startRevision);
  }

  /** Called by a stream when a watcher ends. */
  remove(watcher: Watcher): void {
    // Sending a response can close a connection. The other watchers of the range must still receive the published changes.
    if (this.#touched.has(watcher)) this.sendPublished();
    this.#index.remove(watcher);
    this.#dropPlan(watcher);
    this.#large?.endClaim(watcher);
    this.#watcherCount -= 1;
  }

  onStreamReady(stream: WatcherStream): void {
    this.#large?.onDrained(stream);
    this.#enqueue(stream);
  }

  onStreamClosed(stream: WatcherStream): void {
    this.#large?.forget(stream);
    this.#streams.delete(stream);
  }

  /** Called before a snapshot replaces the state. Every watcher becomes lagging at its current position (etcd #15271). */
  beforeReset(): void {
    this.flush();
    const { revision } = this;
    this.#allFallBehind(revision + 1);
    for (const watcher of [...this.#plans.watchers]) this.#dropPlan(watcher);
    this.#revisionBeforeReset = revision;
  }

  /** Called after the state is loaded. Watchers resume from their cursors. */
  afterLoad(): void {
    this.#revisionBeforeReset = null;
    this.#recent.clear(this.revision);
    this.#history.reset();
    for (const stream of this.#streams) this.#enqueue(stream);
    // Streams that were queued during the load still need a catch-up.
    if (this.needsCatchUp) this.#onCatchUpNeeded();
  }

  /** @returns whether the changes were held */
  #maybeHold(first: Watcher, changes: readonly Change[]): boolean {
    const isBehindHeld = this.#held.has(first);
    if (!isBehindHeld && !(this.#isHolding && isWatcherGroup(first))) return false;
    if (this.#held.maybeAdd(first, changes)) return true;
    this.#deliverHeld();
    return this.#held.maybeAdd(first, changes);
  }

  #deliverHeld(hadRoom?: Set<WatcherStream>): void {
    for (const { range, changes } of this.#held.takeAll()) {
      const first = this.#index.firstOf(range);
      if (first !== null) this.#deliver(first, changes, hadRoom);
    }
  }

  /**
   * Delivers changes to all watchers of the range that `first` represents.
   * @param hadRoom collects the streams that were writable for their first response, which then receive all the others too
   */
  #deliver(first: Watcher, changes: readonly Change[], hadRoom?: Set<WatcherStream>): void {
    const deliveries = new RangeDeliveries(this.#mvcc, changes);
    let watchers = 0;
    for (let watcher: Watcher | null = first; watcher !== null; watcher = watcher.nextOfRange) {
      watchers += 1;
      const { stream } = watcher;
      if (watcher.isLagging || stream.isClosed) continue;
      const events = deliveries.eventsFor(watcher);
      if (events === null) continue;
      const mayBeSent =
        (stream.isWritable || hadRoom?.has(stream)) && this.#maybeAfford(watcher, events);
      if (mayBeSent && this.#maybeSend(watcher, deliveries.lastRevision, events)) {
        hadRoom?.add(stream);
      } else this.#fallBehind(watcher, deliveries.firstRevisionFor(watcher));
    }
    if (watchers >= GROUP_WATCHERS_MIN) this.#isHolding = this.#onGroupNotified(watchers);
  }

  /**
   * Charges the encoding of events to the budget. The last batch may exceed it, because a revision is encoded in one step in any turn.
   * @returns false if they have to wait for a later turn
   */
  #maybeAfford(watcher: Watcher, events: EventBatch): boolean {
    const { sizeBytes } = events;
    if (sizeBytes <= SMALL_RESPONSE_BYTES) return true;
    if (sizeBytes > this.#bytesMaxFor(watcher)) return false;
    if (events.isEncoded) return true;
    if ((this.#budget?.left ?? 1) <= 0) return false;
    this.#budget?.spend(sizeBytes);
    return true;
  }

  #bytesMaxFor({ wantsFragments }: Watcher): number {
    return Math.min(this.#responseBytesMax, wantsFragments ? Infinity : MESSAGE_BYTES_MAX);
  }

  /** @returns false if the events have to wait for memory */
  #maybeSend(watcher: Watcher, revision: number, events: EventBatch): boolean {
    const large = events.sizeBytes > COUNTED_BYTES_MIN ? this.#large : null;
    if (large !== null && !large.maybeHold(watcher, events)) return false;
    this.#send(watcher, revision, events);
    large?.onSent(watcher.stream, events);
    return true;
  }

  /** Sends all fragments immediately, even if the stream becomes full. */
  #send(watcher: Watcher, revision: number, events: EventBatch): void {
    watcher.wasBusy = true;
    this.eventsSent += events.count;
    const { encoder } = this;
    const { bytes } = events;
    const sizes = watcher.wantsFragments
      ? events.fragmentSizes(this.#fragmentBytesFor(watcher, revision))
      : null;
    let start = 0;
    for (let at = 0; sizes !== null && at < sizes.length - 1; at += 1) {
      const fragment = bytes.subarray(start, start + sizes[at]!);
      watcher.stream.send(encoder.head(watcher.id, revision, true), fragment);
      start += fragment.length;
    }
    watcher.stream.send(
      encoder.head(watcher.id, revision),
      start > 0 ? bytes.subarray(start) : bytes,
    );
  }

  /** The limit on the events of one fragment. */
  #fragmentBytesFor({ id }: Watcher, revision: number): number {
    return this.#fragmentBytesMax - this.encoder.head(id, revision, true).length;
  }

  #fallBehind(watcher: Watcher, cursor: number): void {
    watcher.isLagging = true;
    watcher.cursor = cursor;
    watcher.stream.lagging.add(watcher);
    this.#enqueue(watcher.stream);
  }

  #enqueue(stream: WatcherStream): void {
    if (stream.isQueued || !stream.isWritable || stream.isClosed) return;
    if (stream.lagging.size === 0) return;
    stream.isQueued = true;
    this.#ready.push(stream);
    if (this.#ready.length === 1) this.#onCatchUpNeeded();
  }

  /** One catch-up step for a lagging watcher. @returns the work done */
  #advance(watcher: Watcher, workMax: number): number {
    const { stream } = watcher;
    const { revision, compactRevision } = this.#mvcc;
    if (watcher.cursor <= revision && watcher.cursor < compactRevision) {
      stream.cancelCompacted(watcher, compactRevision);
      stream.onCaughtUp();
      return 1;
    }
    if (this.#plans.mustWait(watcher)) return WAITING_WORK;
    if (watcher.cursor <= revision && !this.#sendHistory(watcher, workMax)) {
      return this.#history.work;
    }
    stream.lagging.delete(watcher);
    if (watcher.cursor <= revision) stream.lagging.add(watcher);
    else {
      watcher.isLagging = false;
      stream.onCaughtUp();
    }
    return this.#history.work;
  }

  /**
   * Sends the next batch of missed events and advances the cursor. The header contains the last completely sent revision, so a client can
   * resume after it.
   * @returns false if the lookup is incomplete, or the watcher was cancelled or waits for memory
   */
  #sendHistory(watcher: Watcher, workMax: number): boolean {
    const batch = this.#history.read(watcher, workMax, this.#bytesMaxFor(watcher));
    if (watcher.plan === null) this.#dropPlan(watcher);
    else this.#plans.add(watcher);
    if (batch === null) return false;
    const { events, throughRevision } = batch;
    assert(throughRevision >= watcher.cursor, "catch-up must make progress");
    // The reader does not cache a batch of this size, so it serves every watcher that waits for it.
    const others = events.sizeBytes > SHARED_BYTES_MAX ? this.#waitingWith(watcher) : [];
    // Only the last revision of a batch can be large.
    if (events.lastRevisionBytes > this.#bytesMaxFor(watcher)) {
      for (const each of [watcher, ...others]) this.#maybeCancel(each, events);
      return false;
    }
    if (!events.isEncoded) this.#history.work += Math.floor(events.sizeBytes / BYTES_PER_WORK);
    const isSent = events.count === 0 || this.#maybeSend(watcher, throughRevision, events);
    this.#large?.endClaim(watcher);
    if (!isSent) {
      this.#waitForMemory(watcher, events);
      return false;
    }
    watcher.cursor = throughRevision + 1;
    for (const other of others) {
      if (!other.stream.isWritable || other.stream.isClosed) continue;
      if (events.lastRevisionBytes > this.#bytesMaxFor(other)) continue;
      if (!this.#maybeSend(other, throughRevision, events)) continue;
      other.cursor = watcher.cursor;
      this.#dropPlan(other);
      this.#large?.endClaim(other);
    }
    return true;
  }

  /** Cancels a watcher if the events exceed its limit. */
  #maybeCancel(watcher: Watcher, { lastRevisionBytes: sizeBytes }: EventBatch): void {
    const bytesMax = this.#bytesMaxFor(watcher);
    if (sizeBytes <= bytesMax || watcher.stream.isClosed) return;
    // The SDK, like etcd, expects the code in grpc-go's format.
    const reason = `rpc error: code = InvalidArgument desc = etcdserver: the events of one revision are larger than --max-buffer-bytes allows (${sizeBytes} vs. ${bytesMax}); watch without prev_kv, or read the keys again`;
    watcher.stream.cancelWithReason(watcher, reason);
    watcher.stream.onCaughtUp();
  }

  /** The events are read again then. The synced watchers of the stream do not wait. */
  #waitForMemory(watcher: Watcher, events: EventBatch): void {
    this.#dropPlan(watcher);
    watcher.stream.isQueued = true;
    this.#large?.claim(watcher, events);
  }

  #dropPlan(watcher: Watcher): void {
    watcher.plan = null;
    this.#plans.delete(watcher);
  }

  /** The other lagging watchers that need the same events next, and can share their encoding. */
  #waitingWith(watcher: Watcher): Watcher[] {
    const others: Watcher[] = [];
    for (let other = this.#index.firstOf(watcher); other !== null; other = other.nextOfRange) {
      if (other === watcher || !other.isLagging) continue;
      if (other.cursor === watcher.cursor && other.eventForm === watcher.eventForm)
        others.push(other);
    }
    return others;
  }
}

function isWatcherGroup(first: Watcher): boolean {
  let watcher: Watcher | null = first;
  for (let count = 1; count < GROUP_WATCHERS_MIN && watcher !== null; count += 1) {
    watcher = watcher.nextOfRange;
  }
  return watcher !== null;
}
