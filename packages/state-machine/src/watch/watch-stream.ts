import { assert, type ByteString } from "@conclave/base";
import { FilterType, type WatchCreateRequest } from "@conclave/wire";
import * as EtcdErrors from "@conclave/wire/etcd-errors";
import { type KeyRange, keyRangeOf } from "../mvcc/range.ts";
import {
  NO_WATCH_ID,
  type WatchId,
  type WatchNotice,
  type WatchResponseEncoder,
} from "./event-codec.ts";

/** What the hub needs of the stream that a watcher belongs to. */
export interface WatcherStream {
  /** False while the stream's buffer is full: its watchers fall behind instead of being sent more. */
  readonly isWritable: boolean;
  readonly isClosed: boolean;
  /** See {@link WatchSink}. */
  readonly convertsMessages: boolean;
  /** Watchers that have something to catch up with, first come first served. The hub's. */
  readonly lagging: Set<Watcher>;
  /** Whether the hub has the stream in its queue. The hub's. */
  isQueued: boolean;
  watchers(): IterableIterator<Watcher>;
  /** Sends a response, its events last; what comes before them is free again when this returns. */
  send(head: Uint8Array, events: Uint8Array): void;
  notifyProgress(): void;
  /** A watcher was overtaken by compaction: ends it. */
  cancelCompacted(watcher: Watcher, compactRevision: number): void;
  /** Ends a watcher and tells the client why. */
  cancelWithReason(watcher: Watcher, cancelReason: string): void;
  /** A watcher is in step again. */
  onCaughtUp(): void;
}

/** History of a range, looked up in key order in one or more steps, then sent in revision order. */
export interface CatchUpPlan {
  /** The plan holds everything from the watcher's cursor to this revision. */
  lastRevision: number;
  /** Where the lookup goes on; null once it is complete and `slots` is sorted. */
  nextKey: ByteString | null;
  slots: number[];
  /** Beyond it the newer half is forgotten, to be looked up again later. */
  slotsMax: number;
  /** How many of `slots` were sent. */
  sent: number;
}

/** Bits of a watcher: one number for all, as there may be very many watchers. */
const BITS = {
  puts: 1,
  deletes: 2,
  prevKv: 4,
  fragments: 8,
  progress: 16,
  single: 32,
  lagging: 64,
  busy: 128,
} as const;

/** Values that {@link Watcher.eventForm} takes. Count. */
export const EVENT_FORMS = 8;

/**
 * One subscription, and the range that it is to. It is either in step, and gets every event as it is published; or it
 * lags, and then it is no more than a cursor: what it has not been sent is read again later.
 *
 * There may be a million that never hear anything: what each costs is in docs/inside/architecture.md.
 */
export class Watcher implements KeyRange {
  readonly stream: WatcherStream;
  readonly id: WatchId;
  readonly key: ByteString;
  readonly end: ByteString | null;
  /** Events below this revision are never sent. */
  readonly startRevision: number;
  /** Of {@link BITS}. */
  #bits: number;

  /** Everything below this revision was sent. It moves only while the watcher lags. */
  cursor = 0;
  /** Valid only while lagging: history that was looked up and not sent yet. */
  plan: CatchUpPlan | null = null;

  /** Neighbours in the list of watchers of the same range, which the index keeps. */
  nextOfRange: Watcher | null = null;
  previousOfRange: Watcher | null = null;

  constructor(
    stream: WatcherStream,
    id: WatchId,
    range: KeyRange,
    startRevision: number,
    request: WatchCreateRequest,
  ) {
    this.stream = stream;
    this.id = id;
    this.key = range.key;
    this.end = range.end;
    this.startRevision = startRevision;
    let bits = range.isSingle ? BITS.single : 0;
    if (!request.filters.includes(FilterType.NOPUT)) bits |= BITS.puts;
    if (!request.filters.includes(FilterType.NODELETE)) bits |= BITS.deletes;
    if (request.prevKv) bits |= BITS.prevKv;
    if (request.fragment) bits |= BITS.fragments;
    if (request.progressNotify) bits |= BITS.progress;
    this.#bits = bits;
  }

  get isSingle(): boolean {
    return (this.#bits & BITS.single) !== 0;
  }

  get wantsPrevKv(): boolean {
    return (this.#bits & BITS.prevKv) !== 0;
  }

  get wantsFragments(): boolean {
    return (this.#bits & BITS.fragments) !== 0;
  }

  get wantsProgress(): boolean {
    return (this.#bits & BITS.progress) !== 0;
  }

  get isLagging(): boolean {
    return (this.#bits & BITS.lagging) !== 0;
  }

  set isLagging(isLagging: boolean) {
    this.#bits = isLagging ? this.#bits | BITS.lagging : this.#bits & ~BITS.lagging;
  }

  /** Whether a response went out since progress was last due. */
  get wasBusy(): boolean {
    return (this.#bits & BITS.busy) !== 0;
  }

  set wasBusy(wasBusy: boolean) {
    this.#bits = wasBusy ? this.#bits | BITS.busy : this.#bits & ~BITS.busy;
  }

  /** What decides how events are encoded for the watcher: those with the same form share the bytes. */
  get eventForm(): number {
    return this.#bits & (BITS.puts | BITS.deletes | BITS.prevKv);
  }

  wants(isDelete: boolean): boolean {
    return (this.#bits & (isDelete ? BITS.deletes : BITS.puts)) !== 0;
  }
}

/** Where a stream's responses go. */
export interface WatchSink {
  /** True if it makes its own copy of events that other watchers share, for example as JSON. */
  readonly convertsMessages?: boolean | undefined;
  /**
   * Takes one encoded WatchResponse, always: its events, of which there may be none, are the end of it, and the same bytes for many
   * watchers. Nobody may change them; a head before events is the hub's again when this returns. @returns false if its buffer is
   * full now: nothing but answers to requests comes until {@link WatchStream.onDrain}. Must not call back into the hub.
   */
  send(head: Uint8Array, events: Uint8Array): boolean;
}

/** What a stream needs of the hub that it belongs to. */
export interface WatchRegistry {
  readonly revision: number;
  readonly encoder: WatchResponseEncoder;
  /** Sends the watchers in step all changes up to `revision`. */
  flush(): void;
  add(watcher: Watcher): void;
  remove(watcher: Watcher): void;
  onStreamReady(stream: WatcherStream): void;
  onStreamClosed(stream: WatcherStream): void;
}

/** Watchers of one stream. Count. */
export const WATCHERS_PER_STREAM_MAX = 65_536;

const REASON_RANGE_EMPTY = "mvcc: watcher range is empty";
const REASON_DUPLICATE_ID = "mvcc: duplicate watch ID provided on the WatchStream";

/**
 * The watchers of one client stream, which share a buffer. Requests are answered at once, in order: the caller reads no
 * further requests while the buffer is full.
 */
export class WatchStream implements WatcherStream {
  readonly #hub: WatchRegistry;
  readonly #sink: WatchSink;
  readonly #watchers = new Map<WatchId, Watcher>();
  #nextId = 0;
  #isWritable = true;
  #isClosed = false;
  #isProgressPending = false;

  readonly lagging = new Set<Watcher>();
  isQueued = false;

  constructor(hub: WatchRegistry, sink: WatchSink) {
    this.#hub = hub;
    this.#sink = sink;
  }

  /** False while the sink's buffer is full: read no more requests from the client. */
  get isWritable(): boolean {
    return this.#isWritable;
  }

  get convertsMessages(): boolean {
    return this.#sink.convertsMessages === true;
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }

  get watcherCount(): number {
    return this.#watchers.size;
  }

  /** Begins a watch, or says in its answer why not. Events come after that answer. */
  create(request: WatchCreateRequest, wishedId: WatchId = request.watchId): void {
    assert(!this.#isClosed, "a create on a closed stream");
    const range = keyRangeOfWatch(request);
    if (!range.isSingle && range.end !== null && range.end <= range.key) {
      this.refuse(REASON_RANGE_EMPTY);
    } else if (request.startRevision < 0) {
      this.refuse(EtcdErrors.compacted.message);
    } else if (wishedId !== 0 && this.#watchers.has(wishedId)) {
      this.refuse(REASON_DUPLICATE_ID);
    } else if (this.#watchers.size >= WATCHERS_PER_STREAM_MAX) {
      this.refuse(EtcdErrors.tooManyRequests.message);
    } else {
      const current = this.#hub.revision;
      const startRevision = request.startRevision === 0 ? current + 1 : request.startRevision;
      const id = wishedId === 0 ? this.#takeId() : wishedId;
      const watcher = new Watcher(this, id, range, startRevision, request);
      this.#watchers.set(id, watcher);
      this.#notify({ watchId: id, revision: current, created: true });
      this.#hub.add(watcher);
    }
  }

  /** Answers a create that is refused: by one of the rules here, or by the caller's (permission). */
  refuse(cancelReason: string): void {
    const { revision } = this.#hub;
    const watchId = NO_WATCH_ID;
    this.#notify({ watchId, revision, created: true, canceled: true, cancelReason });
  }

  /** Ends the watches for whose keys `reasonOf` has a reason. */
  endForbidden(reasonOf: (range: KeyRange) => string | null): void {
    for (const watcher of [...this.#watchers.values()]) {
      const cancelReason = reasonOf(watcher);
      if (cancelReason !== null) this.cancelWithReason(watcher, cancelReason);
    }
    this.#maybeSendProgress();
  }

  cancelWithReason(watcher: Watcher, cancelReason: string): void {
    const { revision } = this.#hub;
    this.#remove(watcher);
    this.#notify({ watchId: watcher.id, revision, canceled: true, cancelReason });
  }

  /** Ends a watch at the client's wish. An unknown id is met with silence, as in etcd. */
  cancel(id: WatchId): void {
    const watcher = this.#watchers.get(id);
    if (watcher === undefined) return;
    this.#remove(watcher);
    this.#notify({ watchId: id, revision: this.#hub.revision, canceled: true });
    this.#maybeSendProgress();
  }

  /** Ends a watch whose cursor was overtaken by compaction: the second message of etcd's two. */
  cancelCompacted(watcher: Watcher, compactRevision: number): void {
    this.#remove(watcher);
    this.#notify({ watchId: watcher.id, revision: 0, canceled: true, compactRevision });
  }

  /**
   * Answers once everything up to the answer's revision was sent to all watchers of the stream: at once, or when those
   * that lag have caught up. Requests that come meanwhile share that answer. A stream without watchers gets none, nor
   * one with a watcher that waits for a revision still to come.
   */
  requestProgress(): void {
    this.#isProgressPending = true;
    this.#maybeSendProgress();
  }

  /** Tells watchers that asked for it, and heard nothing since the last call, how far they are. */
  notifyProgress(): void {
    if (!this.#isWritable) return;
    const { revision } = this.#hub;
    for (const watcher of this.#watchers.values()) {
      if (!watcher.wantsProgress) continue;
      const isDue = !watcher.wasBusy && isInStep(watcher, revision);
      watcher.wasBusy = false;
      if (isDue && this.#isWritable) this.#notify({ watchId: watcher.id, revision });
    }
  }

  /** The sink has room again. What was missed meanwhile is read from the store, not remembered. */
  onDrain(): void {
    if (this.#isClosed || this.#isWritable) return;
    this.#isWritable = true;
    this.#hub.onStreamReady(this);
    this.#maybeSendProgress();
  }

  /** Ends the stream with all its watchers. Nothing is sent any more. */
  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    for (const watcher of this.#watchers.values()) this.#hub.remove(watcher);
    this.#watchers.clear();
    this.lagging.clear();
    this.#hub.onStreamClosed(this);
  }

  watchers(): IterableIterator<Watcher> {
    return this.#watchers.values();
  }

  send(head: Uint8Array, events: Uint8Array): void {
    assert(!this.#isClosed, "a response on a closed stream");
    if (!this.#sink.send(head, events)) this.#isWritable = false;
  }

  onCaughtUp(): void {
    this.#maybeSendProgress();
  }

  #notify(notice: WatchNotice): void {
    this.send(this.#hub.encoder.notice(notice), NO_EVENTS);
  }

  #remove(watcher: Watcher): void {
    this.#watchers.delete(watcher.id);
    this.lagging.delete(watcher);
    this.#hub.remove(watcher);
  }

  get #isProgressDue(): boolean {
    return this.#isProgressPending && this.#isWritable && this.lagging.size === 0;
  }

  #maybeSendProgress(): void {
    if (!this.#isProgressDue) return;
    this.#hub.flush();
    if (!this.#isProgressDue) return; // those events filled the stream
    this.#isProgressPending = false;
    const { revision } = this.#hub;
    for (const watcher of this.#watchers.values()) {
      if (!isInStep(watcher, revision)) return;
    }
    if (this.#watchers.size > 0) this.#notify({ watchId: NO_WATCH_ID, revision });
  }

  /** The next id that is not taken. Ids of ended watches are not given out again. */
  #takeId(): number {
    while (this.#watchers.has(this.#nextId)) this.#nextId += 1;
    const id = this.#nextId;
    this.#nextId += 1;
    return id;
  }
}

const NO_EVENTS = new Uint8Array(0);

/** A watch without a key watches from the smallest key there is. */
const SMALLEST_KEY = new Uint8Array(1);

/** The keys that a watch is to be of. */
export function keyRangeOfWatch({ key, rangeEnd }: WatchCreateRequest): KeyRange {
  return keyRangeOf(key.length === 0 ? SMALLEST_KEY : key, rangeEnd);
}

/** Whether a watcher was sent all it wants up to `revision`, and `revision` is not before what it waits for. */
function isInStep(watcher: Watcher, revision: number): boolean {
  return !watcher.isLagging && revision >= watcher.startRevision - 1;
}
