import { type Clock, Fifo, type Timer } from "@conclave/base";
import type { MvccStore } from "../mvcc/store.ts";
import { OVERSIZED_STALLED_MS, type ResponseBudget } from "../response-budget.ts";
import { ChunkCache, type ChunkContext, EventChunks } from "./event-chunks.ts";
import type { EventBatch } from "./event-codec.ts";
import { EventTransfer, type TransferOwner, type TransferPlan } from "./event-transfer.ts";
import type { WatcherStream } from "./watch-stream.ts";

const MIB = 1024 * 1024;

/** The chunk cache takes this part of the response budget, in addition to it, up to a maximum. */
const CACHE_PART = 1 / 4;
const CACHE_BYTES_MAX = 64 * MIB;
/** A conversion to JSON leaves a copy of the events, their base64 text twice, and its bytes. */
const CONVERSION_GARBAGE_FACTOR = 5;
/** Interval between checks of the transfers. Milliseconds. */
export const CHECK_MS = 1_000;
/** How long a slow client may delay the compaction sweep. Milliseconds. */
export const SWEEP_DELAY_MS_MAX = 10 * 60_000;
/** Responses that wait behind all transfers. Beyond it, a stream that has many of them ends. Count. */
export const HELD_RESPONSES_MAX = 100_000;
const FEW_HELD_RESPONSES = 100;

export interface StreamingOptions {
  readonly budget: ResponseBudget;
  readonly clock: Clock;
  /** Keeps the records that a reader of `revision` needs until the returned function is called. */
  readonly holdHistory: (revision: number) => () => void;
}

/** How long a transfer has delayed others. */
interface Delays {
  /** What its client had yet to read at the last check. */
  queuedBytes: number;
  /** Since its client last read something. Milliseconds. */
  stalledMs: number;
  sweepMs: number;
}

/**
 * Sends batches that are too large to encode at once. Their pairs are read from the store as the
 * clients receive them, in slices that take turns with other work.
 *
 * A response that has begun cannot be withdrawn. If its events become unavailable, the stream ends,
 * and the client resumes after the last revision that it has received completely.
 */
export class StreamedEvents implements TransferOwner {
  readonly #mvcc: MvccStore;
  readonly #budget: ResponseBudget;
  readonly #clock: Clock;
  readonly #onWork: () => void;
  readonly #context: ChunkContext;
  readonly #batches = new Map<EventBatch, EventChunks>();
  /** At most one for each stream. */
  readonly #transfers = new Map<EventTransfer, Delays>();
  readonly #ready = new Fifo<EventTransfer | EventChunks>();
  #heldResponses = 0;
  #timer: Timer | null = null;

  /** @param onWork called when {@link hasWork} becomes true */
  constructor(mvcc: MvccStore, options: StreamingOptions, onWork: () => void) {
    this.#mvcc = mvcc;
    this.#budget = options.budget;
    this.#clock = options.clock;
    this.#onWork = onWork;
    const cache = new ChunkCache(Math.min(CACHE_PART * this.#budget.bytesMax, CACHE_BYTES_MAX));
    this.#context = { ...options, cache };
  }

  get hasWork(): boolean {
    return this.#ready.length > 0;
  }

  /** Requires: the batch was made in this turn, and the stream has a piece sink and no transfer. */
  start(stream: WatcherStream, events: EventBatch, plan: TransferPlan): void {
    const chunks = this.#batches.get(events) ?? new EventChunks(events, this.#context);
    this.#batches.set(events, chunks);
    const transfer = new EventTransfer(stream, chunks, plan, this);
    chunks.readers.add(transfer);
    this.#transfers.set(transfer, { queuedBytes: 0, stalledMs: 0, sweepMs: 0 });
    stream.beginTransfer(transfer);
    this.#timer ??= this.#clock.setTimer(CHECK_MS, this.#onTimer);
    this.onReady(transfer);
  }

  /** Does about `workMax` of catch-up work. The streams take turns, so they stay close together. */
  run(workMax: number): void {
    for (let left = workMax; left > 0 && this.hasWork; ) {
      const next = this.#ready.shift()!;
      if (next.hasWork) left -= next.step();
      if (next.hasWork) this.#ready.push(next);
      else next.isQueued = false;
    }
  }

  /** Called before a snapshot replaces the state. */
  beforeReset(): void {
    for (const transfer of this.#transfers.keys()) {
      if (transfer.chunks.needsStore) this.#abort(transfer, "the member's state was replaced");
    }
  }

  onReady(next: EventTransfer | EventChunks): void {
    if (next.isQueued || !next.hasWork) return;
    next.isQueued = true;
    this.#ready.push(next);
    this.#onWork();
  }

  onConverted(bytes: number): void {
    this.#budget.onGarbage(CONVERSION_GARBAGE_FACTOR * bytes);
  }

  onResponseHeld(transfer: EventTransfer): void {
    this.#heldResponses += 1;
    if (this.#heldResponses <= HELD_RESPONSES_MAX) return;
    if (transfer.later.length > FEW_HELD_RESPONSES) {
      this.#abort(transfer, "too many responses are waiting behind them");
    }
  }

  onEnd(transfer: EventTransfer): void {
    const { chunks } = transfer;
    this.#heldResponses -= transfer.later.length;
    this.#transfers.delete(transfer);
    chunks.readers.delete(transfer);
    if (chunks.readers.size > 0) return;
    chunks.close();
    this.#batches.delete(chunks.events);
    if (this.#batches.size > 0) return;
    this.#timer?.cancel();
    this.#timer = null;
  }

  /** The stream is closed in a later turn, because the caller may be using it. */
  #abort(transfer: EventTransfer, cause: string): void {
    const { stream } = transfer;
    transfer.end();
    this.#clock.setTimer(0, () => {
      if (stream.isClosed) return;
      stream.pieceSink!.abort(`the events of a large revision were interrupted: ${cause}`);
    });
  }

  #delaysSweep({ needsStore, oldestRevision }: EventChunks): boolean {
    return needsStore && oldestRevision < this.#mvcc.compactRevision;
  }

  readonly #onTimer = (): void => {
    this.#timer = this.#clock.setTimer(CHECK_MS, this.#onTimer);
    for (const chunks of this.#batches.values()) {
      if (!this.#delaysSweep(chunks)) continue;
      chunks.maybeKeep();
      this.onReady(chunks);
    }
    for (const [transfer, delays] of this.#transfers) this.#check(transfer, delays);
  };

  /** A client may pause for any time, as long as that delays nobody else. */
  #check(transfer: EventTransfer, delays: Delays): void {
    const { queuedBytes } = transfer.stream;
    const delaysSweep = this.#delaysSweep(transfer.chunks);
    const isStalled = !transfer.hasWork && queuedBytes === delays.queuedBytes;
    const delaysOthers = delaysSweep || this.#budget.hasWaiters;
    delays.queuedBytes = queuedBytes;
    delays.stalledMs = isStalled && delaysOthers ? delays.stalledMs + CHECK_MS : 0;
    if (delaysSweep) delays.sweepMs += CHECK_MS;
    if (delays.stalledMs >= OVERSIZED_STALLED_MS) {
      this.#abort(transfer, "the client has stopped reading");
    } else if (delays.sweepMs >= SWEEP_DELAY_MS_MAX) {
      this.#abort(transfer, "the revision was compacted");
    }
  }
}
