import { type Clock, Fifo, type Timer } from "@conclave/base";
import type { MvccStore } from "../mvcc/store.ts";
import { type BudgetShare, type ResponseBudget, STALLED_MS } from "../response-budget.ts";
import { ChunkCache } from "./chunk-cache.ts";
import { type ChunkContext, EventChunks } from "./event-chunks.ts";
import type { EventBatch } from "./event-codec.ts";
import {
  EventTransfer,
  type TransferOwner,
  type TransferPlan,
  type TransferSource,
} from "./event-transfer.ts";
import type { WatcherStream } from "./watch-stream.ts";

/** The chunk cache takes this part of the response budget, in addition to it, up to a maximum. */
const CACHE_PART = 1 / 4;
const CACHE_BYTES_MAX = 64 * 1024 * 1024;
/** A conversion to JSON leaves a copy of the events, their base64 text twice, and its bytes. */
const CONVERSION_GARBAGE_FACTOR = 5;
/** What the caches and buffers of a busy member may grow by while a client reads. Bytes. */
const GROWTH_BYTES_MAX = 128 * 1024 * 1024;
/** Interval between checks of the transfers. Milliseconds. */
export const CHECK_MS = 1_000;
/** How long a client that keeps reading may delay the compaction sweep. Milliseconds. */
export const SWEEP_DELAY_MS_MAX = 60_000;
/**
 * Responses that wait behind all transfers. Beyond it, a stream that has many of them ends. Count.
 */
export const HELD_RESPONSES_MAX = 100_000;
const FEW_HELD_RESPONSES = 100;

export interface StreamingOptions {
  readonly budget: ResponseBudget;
  readonly clock: Clock;
  /** Keeps the records that a reader of `revision` needs until the returned function is called. */
  readonly holdHistory: (revision: number) => () => void;
}

/** A batch that is being sent. As an item of work, it reads ahead. */
export class StreamedBatch implements TransferSource {
  readonly chunks: EventChunks;
  readonly transfers = new Set<EventTransfer>();
  /** It is released early if all its clients stall while other responses wait. */
  readonly share: BudgetShare;
  isQueued = false;
  isRevocable = false;
  /** How long it has delayed the sweep, unable to keep its chunks. Milliseconds. */
  sweepDelayMs = 0;

  constructor(chunks: EventChunks, share: BudgetShare) {
    this.chunks = chunks;
    this.share = share;
  }

  get hasWork(): boolean {
    return this.chunks.isKept && this.chunks.needsStore;
  }
}

/** What a transfer's client had yet to read at the last check, and since when. */
interface Reading {
  readonly batch: StreamedBatch;
  queuedBytes: number;
  stalledMs: number;
}

/**
 * Sends batches that are too large to encode in one step, in slices that take turns with other
 * work. If there is room, a batch is encoded once and kept until all its clients have it. Otherwise
 * its pairs are read from the store as each client receives them.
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
  /** Oldest first. */
  readonly #batches = new Set<StreamedBatch>();
  /** At most one for each stream. */
  readonly #transfers = new Map<EventTransfer, Reading>();
  readonly #ready = new Fifo<EventTransfer | StreamedBatch>();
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

  /**
   * Requires: the events were collected in this turn, and {@link start} follows.
   * @param share it grows if the chunks are kept. The caller releases it
   */
  open(events: EventBatch, share: BudgetShare): StreamedBatch {
    const batch = new StreamedBatch(new EventChunks(events.forStreaming(), this.#context), share);
    this.#batches.add(batch);
    this.#timer ??= this.#clock.setTimer(CHECK_MS, this.#onTimer);
    this.#budget.releaseRead();
    this.#maybeKeep(batch, (bytes) => this.#budget.maybeMakeRoom(this.#withMargins(bytes)));
    if (!batch.chunks.isKept) batch.chunks.dropChanges();
    return batch;
  }

  /**
   * Requires: the batch was opened in this turn, and the stream has a piece sink and no transfer.
   */
  start(stream: WatcherStream, batch: StreamedBatch, plan: TransferPlan): void {
    const transfer = new EventTransfer(stream, batch, plan, this);
    batch.transfers.add(transfer);
    this.#transfers.set(transfer, { batch, queuedBytes: 0, stalledMs: 0 });
    stream.beginTransfer(transfer);
    this.onReady(transfer);
  }

  /** Does about `workMax` of catch-up work. The streams take turns, so they stay close together. */
  run(workMax: number): void {
    for (let left = workMax; left > 0 && this.hasWork; ) {
      const next = this.#ready.shift()!;
      if (next.hasWork) left -= next instanceof EventTransfer ? next.step() : this.#readAhead(next);
      if (next.hasWork) this.#ready.push(next);
      else next.isQueued = false;
    }
  }

  /** Called before a snapshot replaces the state. */
  beforeReset(): void {
    for (const batch of this.#batches) {
      if (batch.chunks.needsStore) this.#abortAll(batch, "the member's state was replaced");
    }
  }

  onReady(next: EventTransfer | StreamedBatch): void {
    if (next.isQueued || !next.hasWork) return;
    next.isQueued = true;
    this.#ready.push(next);
    this.#onWork();
  }

  onCopied(bytes: number): void {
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
    const { batch } = this.#transfers.get(transfer)!;
    this.#heldResponses -= transfer.later.length;
    this.#transfers.delete(transfer);
    batch.transfers.delete(transfer);
    if (batch.transfers.size > 0) return;
    batch.chunks.close();
    this.#batches.delete(batch);
    if (this.#batches.size > 0) return;
    this.#timer?.cancel();
    this.#timer = null;
  }

  #readAhead({ chunks, transfers }: StreamedBatch): number {
    const work = chunks.readAhead();
    for (const transfer of transfers) this.onReady(transfer);
    return work;
  }

  /** @param hasMemory whether the process can afford to keep this many bytes */
  #maybeKeep(batch: StreamedBatch, hasMemory: (bytes: number) => boolean): void {
    const { chunks, share, transfers } = batch;
    if (chunks.isKept || share.bytes === 0) return;
    let index = transfers.size === 0 ? 0 : Number.POSITIVE_INFINITY;
    for (const { chunkIndex } of transfers) index = Math.min(index, chunkIndex);
    const bytes = chunks.sizeBytes - chunks.offsetOf(index);
    if (!hasMemory(bytes) || !share.maybeResize(share.bytes + bytes)) return;
    chunks.keepFrom(index);
    this.onReady(batch);
  }

  /** Adds room for other responses, and for the member to grow while the clients read. */
  #withMargins(bytes: number): number {
    return bytes + this.#budget.bytesMax + Math.min(bytes, GROWTH_BYTES_MAX);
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

  #abortAll({ transfers }: StreamedBatch, cause: string): void {
    for (const transfer of transfers) this.#abort(transfer, cause);
  }

  /** A client may pause for any time, as long as that harms nobody else. */
  readonly #onTimer = (): void => {
    this.#timer = this.#clock.setTimer(CHECK_MS, this.#onTimer);
    for (const [{ stream, awaitsClient }, reading] of this.#transfers) {
      const isStalled = awaitsClient && stream.queuedBytes === reading.queuedBytes;
      reading.stalledMs = isStalled ? reading.stalledMs + CHECK_MS : 0;
      reading.queuedBytes = stream.queuedBytes;
    }
    this.#budget.releaseRead();
    for (const batch of this.#batches) {
      this.#maybeKeep(batch, (bytes) => this.#budget.hasFree(this.#withMargins(bytes)));
      const { isKept, oldestRevision } = batch.chunks;
      if (!isKept && oldestRevision < this.#mvcc.compactRevision) this.#onSweepDelayed(batch);
    }
    this.#limitUncounted();
    this.#maybeRevoke();
  };

  /** The store cannot free any history meanwhile, and could reach its quota. */
  #onSweepDelayed(batch: StreamedBatch): void {
    batch.sweepDelayMs += CHECK_MS;
    const late = [...batch.transfers].filter((transfer) => {
      const stalledMs = Math.min(this.#transfers.get(transfer)!.stalledMs, batch.sweepDelayMs);
      return stalledMs >= STALLED_MS || batch.sweepDelayMs >= SWEEP_DELAY_MS_MAX;
    });
    if (late.length === 0) return;
    this.#maybeKeep(batch, (bytes) => this.#budget.maybeMakeRoom(bytes + this.#budget.bytesMax));
    if (batch.chunks.isKept) batch.isRevocable = true;
    else for (const transfer of late) this.#abort(transfer, "the revision was compacted");
  }

  /**
   * Gives up one revocable batch if memory is short, because one may be enough. It does not try a
   * garbage collection first, which needs memory itself.
   */
  #maybeRevoke(): void {
    const batch = [...this.#batches].find(({ isRevocable }) => isRevocable);
    if (batch === undefined || this.#budget.hasFree(this.#budget.bytesMax / 2)) return;
    this.#abortAll(batch, "the member needs their memory");
    this.#budget.collectGarbageSoon();
  }

  /** Batches that have lost their shares may together take as much again as the budget. */
  #limitUncounted(): void {
    let bytes = 0;
    for (const batch of [...this.#batches].reverse()) {
      if (batch.share.bytes > 0) continue;
      const { memoryBytes } = batch.chunks;
      if (bytes + memoryBytes <= this.#budget.bytesMax) bytes += memoryBytes;
      else this.#abortAll(batch, "the client has stopped reading");
    }
  }
}
