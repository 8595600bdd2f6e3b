import { assert, type ByteString } from "@conclave/base";
import { FilterType, type WatchCreateRequest } from "@conclave/wire";
import * as EtcdErrors from "@conclave/wire/etcd-errors";
import { type KeyRange, keyRangeOf } from "../mvcc/key-range.ts";
import {
  type EventBatch,
  NO_WATCH_ID,
  type WatchId,
  type WatchNotice,
  type WatchResponseEncoder,
} from "./event-codec.ts";

/** The hub's view of a watcher's stream. */
export interface WatcherStream {
  /** False while the stream's buffer is full. Its watchers then fall behind. */
  readonly isWritable: boolean;
  readonly isClosed: boolean;
  /** Bytes that the client has yet to read. */
  readonly queuedBytes: number;
  /** The lagging watchers, in FIFO order. Maintained by the hub. */
  readonly lagging: Set<Watcher>;
  /** Whether it is in the hub's queue, or waits for memory. Maintained by the hub. */
  isQueued: boolean;
  watchers(): IterableIterator<Watcher>;
  /** Sends a response. `head` may be reused once this returns. */
  send(head: Uint8Array, events: Uint8Array): void;
  notifyProgress(): void;
  /** Cancels a watcher whose position was compacted. */
  cancelCompacted(watcher: Watcher, compactRevision: number): void;
  /** Cancels a watcher, and sends the reason to the client. */
  cancelWithReason(watcher: Watcher, cancelReason: string): void;
  /** Called when a watcher has caught up. */
  onCaughtUp(): void;
}

/** The history of a range, collected in key order over one or more steps, and then sent in revision order. */
export interface CatchUpPlan {
  /** The plan covers the revisions from the watcher's cursor to this one. */
  lastRevision: number;
  /** That of the store when the lookup began. */
  readonly compactRevision: number;
  /** Where the lookup resumes. Null once it is complete and `slots` is sorted. */
  nextKey: ByteString | null;
  readonly slots: number[];
  /** Above this size, the newer half is dropped and looked up again later. */
  slotsMax: number;
  /** Counts the size of the first revision. If that exceeds the limit, `slots` is incomplete. */
  readonly atCursor: EventBatch;
  /** How many of `slots` were sent. */
  sent: number;
}

/** A watcher's flags, packed into one number because there may be very many watchers. */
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

/** The number of possible values of {@link Watcher.eventForm}. */
export const EVENT_FORMS = 8;

/**
 * A subscription to a key range. A synced watcher receives each event as it is published. A lagging watcher has only a cursor, and its
 * missed events are read from the store later.
 *
 * There may be a million idle watchers, so every field adds to a member's memory.
 */
export class Watcher implements KeyRange {
  readonly stream: WatcherStream;
  readonly id: WatchId;
  readonly key: ByteString;
  readonly end: ByteString | null;
  /** Events below this revision are never sent. */
  readonly startRevision: number;
  /** See {@link BITS}. */
  #bits: number;

  /** All events below this revision were sent. Only updated while the watcher lags. */
  cursor = 0;
  /** Valid only while lagging: history that was looked up and not sent yet. */
  plan: CatchUpPlan | null = null;

  /** Links in the index's list of watchers of the same range. */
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

  /** Whether a response was sent since the last progress interval. */
  get wasBusy(): boolean {
    return (this.#bits & BITS.busy) !== 0;
  }

  set wasBusy(wasBusy: boolean) {
    this.#bits = wasBusy ? this.#bits | BITS.busy : this.#bits & ~BITS.busy;
  }

  /** The options that affect the encoding of events. Watchers with the same form share the encoded bytes. */
  get eventForm(): number {
    return this.#bits & (BITS.puts | BITS.deletes | BITS.prevKv);
  }

  wants(isDelete: boolean): boolean {
    return (this.#bits & (isDelete ? BITS.deletes : BITS.puts)) !== 0;
  }
}

/** The destination of a stream's responses. */
export interface WatchSink {
  /**
   * Sends one encoded WatchResponse, and must always accept it. `events` may be empty, is shared between watchers and must not be modified.
   * If there are events, the hub reuses `head` once this returns. Must not call back into the hub.
   * @returns false if the buffer is now full. Until {@link WatchStream.onDrain}, only responses to requests are sent.
   */
  send(head: Uint8Array, events: Uint8Array): boolean;
  /** Bytes that the client has yet to read, if that is known. */
  readonly queuedBytes?: number;
}

/** A stream's view of its hub. */
export interface WatchRegistry {
  readonly revision: number;
  readonly encoder: WatchResponseEncoder;
  /** Sends all changes up to `revision` to the synced watchers. */
  flush(): void;
  startOf(revision: number): number;
  add(watcher: Watcher): void;
  remove(watcher: Watcher): void;
  onStreamReady(stream: WatcherStream): void;
  onStreamClosed(stream: WatcherStream): void;
}

export const WATCHERS_PER_STREAM_MAX = 65_536;

const REASON_RANGE_EMPTY = "mvcc: watcher range is empty";
const REASON_DUPLICATE_ID = "mvcc: duplicate watch ID provided on the WatchStream";

/**
 * The watchers of one client stream, which share a buffer. Requests are answered immediately and in order, so the caller must stop reading
 * requests while the buffer is full.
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

  /** False while the sink's buffer is full. The caller must then stop reading requests. */
  get isWritable(): boolean {
    return this.#isWritable;
  }

  get queuedBytes(): number {
    return this.#sink.queuedBytes ?? 0;
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }

  get watcherCount(): number {
    return this.#watchers.size;
  }

  /** Starts a watch, or responds with the reason for refusing it. The response precedes any events. */
  create(request: WatchCreateRequest, requestedId: WatchId = request.watchId): void {
    assert(!this.#isClosed, "a create on a closed stream");
    const range = keyRangeOfWatch(request);
    if (!range.isSingle && range.end !== null && range.end <= range.key) {
      this.refuse(REASON_RANGE_EMPTY);
    } else if (request.startRevision < 0) {
      this.refuse(EtcdErrors.compacted.message);
    } else if (requestedId !== 0 && this.#watchers.has(requestedId)) {
      this.refuse(REASON_DUPLICATE_ID);
    } else if (this.#watchers.size >= WATCHERS_PER_STREAM_MAX) {
      this.refuse(EtcdErrors.tooManyRequests.message);
    } else {
      const current = this.#hub.revision;
      const startRevision = this.#hub.startOf(request.startRevision);
      const id = requestedId === 0 ? this.#takeId() : requestedId;
      const watcher = new Watcher(this, id, range, startRevision, request);
      this.#watchers.set(id, watcher);
      this.#notify({ watchId: id, revision: current, created: true });
      this.#hub.add(watcher);
    }
  }

  /** Refuses a create request. The caller also uses this, for permission errors. */
  refuse(cancelReason: string): void {
    const { revision } = this.#hub;
    const watchId = NO_WATCH_ID;
    this.#notify({ watchId, revision, created: true, canceled: true, cancelReason });
  }

  /** Cancels the watches for whose range `reasonOf` returns a reason. */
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

  /** Cancels a watch at the client's request. An unknown id gets no response, as in etcd. */
  cancel(id: WatchId): void {
    const watcher = this.#watchers.get(id);
    if (watcher === undefined) return;
    this.#remove(watcher);
    this.#notify({ watchId: id, revision: this.#hub.revision, canceled: true });
    this.#maybeSendProgress();
  }

  /** Cancels a watch whose position was compacted. As in etcd, this is a separate response after `created`. */
  cancelCompacted(watcher: Watcher, compactRevision: number): void {
    this.#remove(watcher);
    this.#notify({ watchId: watcher.id, revision: 0, canceled: true, compactRevision });
  }

  /**
   * Responds once all watchers of the stream have received everything up to the response's revision. Requests that arrive meanwhile share
   * that response. There is no response if the stream has no watchers, or has one that starts at a future revision.
   */
  requestProgress(): void {
    this.#isProgressPending = true;
    this.#maybeSendProgress();
  }

  /** Sends a progress notification to each watcher that requested them and has received nothing since the last call. */
  notifyProgress(): void {
    if (!this.#isWritable) return;
    const { revision } = this.#hub;
    for (const watcher of this.#watchers.values()) {
      if (!watcher.wantsProgress) continue;
      const isDue = !watcher.wasBusy && isSynced(watcher, revision);
      watcher.wasBusy = false;
      if (isDue && this.#isWritable) this.#notify({ watchId: watcher.id, revision });
    }
  }

  /** Called when the sink is writable again. Missed events are then read from the store. */
  onDrain(): void {
    if (this.#isClosed || this.#isWritable) return;
    this.#isWritable = true;
    this.#hub.onStreamReady(this);
    this.#maybeSendProgress();
  }

  /** Closes the stream and removes its watchers, without sending responses. */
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
      if (!isSynced(watcher, revision)) return;
    }
    if (this.#watchers.size > 0) this.#notify({ watchId: NO_WATCH_ID, revision });
  }

  /** The next unused id. The ids of cancelled watches are not assigned again. */
  #takeId(): number {
    while (this.#watchers.has(this.#nextId)) this.#nextId += 1;
    const id = this.#nextId;
    this.#nextId += 1;
    return id;
  }
}

const NO_EVENTS = new Uint8Array(0);

/** A watch without a key starts at the smallest key. */
const SMALLEST_KEY = new Uint8Array(1);

/** The key range of a watch request. */
export function keyRangeOfWatch({ key, rangeEnd }: WatchCreateRequest): KeyRange {
  return keyRangeOf(key.length === 0 ? SMALLEST_KEY : key, rangeEnd);
}

/** Whether a watcher has received all its events up to `revision`, and does not start at a later revision. */
function isSynced(watcher: Watcher, revision: number): boolean {
  return !watcher.isLagging && revision >= watcher.startRevision - 1;
}
