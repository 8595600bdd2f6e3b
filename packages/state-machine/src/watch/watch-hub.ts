import { assert } from "@conclave/base";
import type { HeaderFacts } from "../header-encoder.ts";
import type { Change, MvccStore } from "../mvcc/store.ts";
import type { TurnBudget } from "../turn-budget.ts";
import { HistoryReader } from "./catch-up.ts";
import { type EventBatch, WatchResponseEncoder } from "./event-codec.ts";
import { eventBytesOf, HeldChanges } from "./held-changes.ts";
import { IntervalIndex } from "./interval-index.ts";
import { RangeDeliveries } from "./range-deliveries.ts";
import { CHANGES_MAX, RecentChanges } from "./recent-changes.ts";
import type { Watcher, WatcherStream } from "./watch-stream.ts";
import { type WatchRegistry, type WatchSink, WatchStream } from "./watch-stream.ts";

/** Size from which a response to a watcher that takes fragments is split: what a gRPC client receives by default. */
export const FRAGMENT_BYTES_MAX = 2 * 1024 * 1024;
/**
 * Revisions that follow each other at once go to a watcher in one response, up to here: as much as leaves in one frame of
 * HTTP/2. One revision that is larger goes whole. Bytes.
 */
const RESPONSE_BYTES_MAX = 15 * 1024;
/** Watchers of one range that are a crowd: changes may gather for them. Count. */
export const CROWD_WATCHERS_MIN = 128;
/** Lagging watchers whose looked-up history is kept at a time; others look theirs up again. Count. */
const PLANS_MAX = 64;
/** A response up to this size is sent even when the budget of the turn is used up. Bytes. */
const SMALL_RESPONSE_BYTES = 16 * 1024;
/** Pairs of a change and a watched range that are collected at once. Beyond it, all watchers catch up in steps. Count. */
const MATCHES_MAX = 1_000_000;
/** Bytes of events that count as one unit of catch-up work. */
const BYTES_PER_WORK = 1024;
/** Converting events to JSON takes about this many times their size in memory. */
const CONVERSION_FACTOR = 4;

export interface WatchHubOptions {
  /** What the member knows for the headers of responses. Default: zeros. */
  readonly header?: () => HeaderFacts;
  /** Called when there is something to catch up with and there was not before: call `catchUp` soon. */
  readonly onCatchUpNeeded?: () => void;
  /** Called when a crowd of so many watchers was told of changes. True: the next ones gather until `releaseCrowds`. Default: never. */
  readonly onCrowdServed?: (watchers: number) => boolean;
  /** Default {@link FRAGMENT_BYTES_MAX}. */
  readonly fragmentBytesMax?: number;
  /** Bytes of events that are encoded in one turn. Watchers whose events do not fit catch up later. Default: no limit. */
  readonly budget?: TurnBudget;
  /** A watcher whose events of one revision are larger is cancelled. Bytes. Default: no limit. */
  readonly responseBytesMax?: number;
}

const NO_HEADER: HeaderFacts = { clusterId: 0n, memberId: 0n, raftTerm: 0 };

/**
 * Brings changes to watchers. A watcher in step gets each revision with the end of the entry that made it; one whose stream is
 * full, or that began in the past, is a cursor in a queue, and reads what it missed as soon as its stream takes more. There is no
 * timer, which would make a watcher wait though its stream has room.
 *
 * Only a crowd may wait. While its range is busy, changes are held and go out together.
 */
export class WatchHub implements WatchRegistry {
  readonly encoder: WatchResponseEncoder;
  readonly #mvcc: MvccStore;
  readonly #index = new IntervalIndex();
  readonly #recent = new RecentChanges();
  readonly #history: HistoryReader;
  readonly #streams = new Set<WatcherStream>();
  /** Streams that take more and have watchers that lag. */
  #ready: WatcherStream[] = [];
  /** Watchers with a plan, the oldest plan first. */
  readonly #planned = new Set<Watcher>();
  readonly #onCatchUpNeeded: () => void;
  readonly #onCrowdServed: (watchers: number) => boolean;
  readonly #fragmentBytesMax: number;
  readonly #responseBytesMax: number;
  readonly #budget: TurnBudget | null;
  /** Published and not yet sent: the first watcher of each range with changes in it, and those changes. */
  readonly #touched = new Map<Watcher, Change[]>();
  /** About how many bytes those changes are. */
  #pendingBytes = 0;
  /** Their number, summed over the ranges. */
  #matches = 0;
  /** Older than what is published. */
  readonly #held: HeldChanges;
  #isHolding = false;
  #watcherCount = 0;
  /** Since the start. */
  eventsSent = 0;
  /** Changes since anybody watched. */
  #unwatchedChanges = 0;
  /** The revision there was when the state went, until the next state is loaded; null: there is one. */
  #revisionBeforeReset: number | null = null;

  constructor(mvcc: MvccStore, options: WatchHubOptions = {}) {
    this.#mvcc = mvcc;
    this.encoder = new WatchResponseEncoder(options.header ?? (() => NO_HEADER));
    this.#held = new HeldChanges(mvcc);
    this.#history = new HistoryReader(mvcc, this.#recent);
    this.#onCatchUpNeeded = options.onCatchUpNeeded ?? (() => {});
    this.#onCrowdServed = options.onCrowdServed ?? (() => false);
    this.#fragmentBytesMax = options.fragmentBytesMax ?? FRAGMENT_BYTES_MAX;
    this.#responseBytesMax = options.responseBytesMax ?? Number.POSITIVE_INFINITY;
    this.#budget = options.budget ?? null;
  }

  get revision(): number {
    return this.#revisionBeforeReset ?? this.#mvcc.revision;
  }

  get watcherCount(): number {
    return this.#watcherCount;
  }

  /** Watchers that have not been sent everything yet. */
  get laggingCount(): number {
    let count = 0;
    for (const { lagging } of this.#streams) count += lagging.size;
    return count;
  }

  get streamCount(): number {
    return this.#streams.size;
  }

  /** Whether {@link catchUp} has something to do now. */
  get needsCatchUp(): boolean {
    return this.#ready.length > 0;
  }

  openStream(sink: WatchSink): WatchStream {
    const stream = new WatchStream(this, sink);
    this.#streams.add(stream);
    return stream;
  }

  /** Progress for all streams' watchers that asked for it; the caller decides how often. */
  notifyProgress(): void {
    this.flush();
    for (const stream of this.#streams) stream.notifyProgress();
  }

  /** Takes the changes of one revision for the watchers in step: {@link sendPublished} sends them. */
  publish(changes: readonly Change[]): void {
    if (this.#watcherCount === 0) {
      this.#publishToNobody(changes);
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
    if (this.#matches > MATCHES_MAX) this.#postpone(changes[0]!.revision);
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

  /** Who was cut off may come back in a moment; when nobody has watched for long, nothing is kept. */
  #publishToNobody(changes: readonly Change[]): void {
    this.#unwatchedChanges += changes.length;
    if (this.#unwatchedChanges <= CHANGES_MAX) {
      for (const change of changes) this.#recent.add(change);
    } else if (changes.length > 0) this.#recent.pass(changes[0]!.revision);
  }

  /**
   * Sends what was published, or holds it for a crowd. The state machine calls it at the end of each entry: what was written
   * together, watchers are told together.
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

  /** Sends all that is published or held: before rights are taken away, and before a watcher is told how far it is. */
  flush(): void {
    this.sendPublished();
    this.#deliverHeld();
  }

  /** As {@link flush}, but held changes may overfill a stream that has room: a watcher that fell behind by them now would be compacted. */
  beforeCompaction(): void {
    this.sendPublished();
    this.#deliverHeld(new Set());
  }

  /** Ends the wait that `onCrowdServed` asked for. */
  releaseCrowds(): void {
    this.#isHolding = false;
    this.flush();
  }

  /**
   * Does about `budget` keys' and events' worth of catching up.
   * @returns whether there is more to do now
   */
  catchUp(budget: number): boolean {
    if (this.#revisionBeforeReset !== null) return false;
    assert(this.#touched.size === 0, "what was published is sent before anybody catches up");
    let left = budget;
    while (left > 0) {
      const stream = this.#ready.shift();
      if (stream === undefined) return false;
      stream.isQueued = false;
      const [watcher] = stream.lagging;
      if (watcher === undefined || !stream.isWritable) continue;
      left -= this.#advance(watcher, left);
      this.#enqueue(stream);
    }
    return this.#ready.length > 0;
  }

  /** The streams': a watcher begins. */
  add(watcher: Watcher): void {
    this.#index.add(watcher);
    this.#watcherCount += 1;
    const { startRevision } = watcher;
    if (this.#revisionBeforeReset !== null) {
      this.#fallBehind(watcher, startRevision);
      return;
    }
    if (startRevision > this.revision) return;
    const isInStep =
      startRevision >= this.#mvcc.compactRevision &&
      watcher.isSingle &&
      this.#history.isUnchangedSince(watcher.key, startRevision);
    if (!isInStep) this.#fallBehind(watcher, startRevision);
  }

  /** The streams': a watcher ends. */
  remove(watcher: Watcher): void {
    // An answer may cost a client its connection: others of its range are told of what was published all the same.
    if (this.#touched.has(watcher)) this.sendPublished();
    this.#index.remove(watcher);
    this.#planned.delete(watcher);
    this.#watcherCount -= 1;
  }

  onStreamReady(stream: WatcherStream): void {
    this.#enqueue(stream);
  }

  onStreamClosed(stream: WatcherStream): void {
    this.#streams.delete(stream);
  }

  /** The state is about to be replaced by a snapshot: every watcher becomes a cursor at what it has seen (etcd #15271). */
  beforeReset(): void {
    this.flush();
    const { revision } = this;
    this.#allFallBehind(revision + 1);
    for (const watcher of this.#planned) watcher.plan = null;
    this.#planned.clear();
    this.#revisionBeforeReset = revision;
  }

  /** The state was loaded. Watchers go on from their cursors. */
  afterLoad(): void {
    this.#revisionBeforeReset = null;
    this.#recent.clear(this.revision);
    this.#history.reset();
    for (const stream of this.#streams) this.#enqueue(stream);
    // Some may have been queued before there was a state: nobody was called for them then.
    if (this.#ready.length > 0) this.#onCatchUpNeeded();
  }

  /** @returns whether the changes wait for more of their range */
  #maybeHold(first: Watcher, changes: readonly Change[]): boolean {
    const isBehindHeld = this.#held.has(first);
    if (!isBehindHeld && !(this.#isHolding && isCrowd(first))) return false;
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
   * To all watchers of one range, whose first is given.
   * @param hadRoom collects the streams that had room at their first response: they get all others, too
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
      if ((stream.isWritable || hadRoom?.has(stream)) && this.#maybeAfford(stream, events)) {
        hadRoom?.add(stream);
        this.#send(watcher, deliveries.lastRevision, events);
      } else this.#fallBehind(watcher, deliveries.firstRevisionFor(watcher));
    }
    if (watchers >= CROWD_WATCHERS_MIN) this.#isHolding = this.#onCrowdServed(watchers);
  }

  /** Charges the encoding of events to the budget. @returns false if they have to wait for a later turn */
  #maybeAfford(stream: WatcherStream, events: EventBatch): boolean {
    const { sizeBytes } = events;
    if (sizeBytes <= SMALL_RESPONSE_BYTES || isFree(stream, events)) return true;
    if (sizeBytes > Math.min(this.#bytesMaxFor(stream), this.#budget?.left ?? sizeBytes))
      return false;
    this.#budget?.spend(sizeBytes);
    return true;
  }

  #bytesMaxFor({ convertsMessages }: WatcherStream): number {
    return this.#responseBytesMax / (convertsMessages ? CONVERSION_FACTOR : 1);
  }

  /** Everything goes out at once: fragments do not wait for each other, however full the stream gets. */
  #send(watcher: Watcher, revision: number, events: EventBatch): void {
    watcher.wasBusy = true;
    this.eventsSent += events.count;
    const { encoder } = this;
    if (!watcher.wantsFragments) {
      watcher.stream.send(encoder.head(watcher.id, revision), events.bytes);
      return;
    }
    const headBytes = encoder.head(watcher.id, revision, true).length;
    const pieces = events.split(this.#fragmentBytesMax - headBytes);
    const last = pieces.length - 1;
    pieces.forEach((piece, at) => {
      watcher.stream.send(encoder.head(watcher.id, revision, at < last), piece);
    });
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

  /** One step for one lagging watcher. @returns the work it took */
  #advance(watcher: Watcher, workMax: number): number {
    const { stream } = watcher;
    const { revision, compactRevision } = this.#mvcc;
    if (watcher.cursor <= revision && watcher.cursor < compactRevision) {
      stream.cancelCompacted(watcher, compactRevision);
      stream.onCaughtUp();
      return 1;
    }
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
   * Sends the next piece of what a watcher missed and moves its cursor. The header's revision is the last one of which
   * everything was sent: a client may resume after it. @returns false if the lookup is still under way, or
   * the watcher was cancelled
   */
  #sendHistory(watcher: Watcher, workMax: number): boolean {
    const batch = this.#history.read(watcher, workMax);
    this.#limitPlans(watcher);
    if (batch === null) return false;
    const { events, throughRevision } = batch;
    assert(throughRevision >= watcher.cursor, "catching up makes progress");
    if (!isFree(watcher.stream, events))
      this.#history.work += Math.floor(events.sizeBytes / BYTES_PER_WORK);
    const bytesMax = this.#bytesMaxFor(watcher.stream);
    if (events.sizeBytes > bytesMax) {
      const reason = tooLargeReason(events.sizeBytes, bytesMax);
      watcher.stream.cancelWithReason(watcher, reason);
      watcher.stream.onCaughtUp();
      return false;
    }
    watcher.cursor = throughRevision + 1;
    if (events.count === 0) return true;
    this.#send(watcher, throughRevision, events);
    return true;
  }

  #limitPlans(watcher: Watcher): void {
    if (watcher.plan === null) {
      this.#planned.delete(watcher);
      return;
    }
    this.#planned.add(watcher);
    if (this.#planned.size <= PLANS_MAX) return;
    const [oldest] = this.#planned;
    oldest!.plan = null;
    this.#planned.delete(oldest!);
  }
}

/** Whether sending the events takes no further memory. */
function isFree(stream: WatcherStream, events: EventBatch): boolean {
  return events.isEncoded && !stream.convertsMessages;
}

function tooLargeReason(bytes: number, bytesMax: number): string {
  const sizes = `(${bytes} vs. ${bytesMax})`;
  // The SDK, like etcd, prints the code in the words of grpc-go.
  return `rpc error: code = InvalidArgument desc = etcdserver: the events of one revision are larger than --max-buffer-bytes allows ${sizes}; watch without prev_kv, or read the keys again`;
}

function isCrowd(first: Watcher): boolean {
  let watcher: Watcher | null = first;
  for (let count = 1; count < CROWD_WATCHERS_MIN && watcher !== null; count += 1) {
    watcher = watcher.nextOfRange;
  }
  return watcher !== null;
}
