import { assert } from "@conclave/base";
import type { BudgetShare, ResponseBudget } from "../response-budget.ts";
import type { EventBatch } from "./event-codec.ts";

/** A buffer of this size counts once as unread output, however many streams have queued it. */
export const PIECE_BYTES_MIN = 64 * 1024;
/** Bytes of events that count as one unit of catch-up work. */
export const BYTES_PER_WORK = 1024;
/** Encoding copies the pairs this many times: in the store, from it, into a chunk and into pieces. */
const GARBAGE_FACTOR = 4;

/** Whole, encoded events. */
export class Chunk {
  readonly sizeBytes: number;
  /** The catch-up work of encoding it. */
  readonly work: number;
  /** The readers that may still need it. */
  readersLeft = 0;
  readonly #pieces: Uint8Array[] = [];
  readonly #pieceBytes: number;

  /** @param isSplit whether to copy it into pieces, so that a queued one retains no others */
  constructor(bytes: Uint8Array, eventCount: number, isSplit: boolean) {
    this.sizeBytes = bytes.length;
    this.work = eventCount + bytes.length / BYTES_PER_WORK;
    const count = isSplit ? Math.max(1, Math.floor(bytes.length / PIECE_BYTES_MIN)) : 1;
    this.#pieceBytes = Math.ceil(bytes.length / count);
    for (let at = 0; at < bytes.length; at += this.#pieceBytes) {
      this.#pieces.push(count > 1 ? Buffer.from(bytes.subarray(at, at + this.#pieceBytes)) : bytes);
    }
  }

  /** The first part of `[start, end)` that needs no copy. */
  pieceAt(start: number, end: number): Uint8Array {
    const offset = start % this.#pieceBytes;
    const piece = this.#pieces[Math.floor(start / this.#pieceBytes)]!;
    return piece.subarray(offset, offset + end - start);
  }

  slice(start: number, end: number): Uint8Array {
    const bytes = this.#pieces.length > 1 ? Buffer.concat(this.#pieces) : this.#pieces[0]!;
    return bytes.subarray(start, end);
  }
}

/** The most recent chunks of all batches. Readers that are close together share their encoding. */
export class ChunkCache {
  readonly #bytesMax: number;
  /** Oldest first, each with a function that makes its batch forget it. */
  readonly #chunks = new Map<Chunk, () => void>();
  #bytes = 0;

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
  }

  /** The newest chunk stays, whatever its size. */
  add(chunk: Chunk, evict: () => void): void {
    for (const evictOlder of this.#chunks.values()) {
      if (this.#bytes + chunk.sizeBytes <= this.#bytesMax) break;
      evictOlder();
    }
    this.#chunks.set(chunk, evict);
    this.#bytes += chunk.sizeBytes;
  }

  delete(chunk: Chunk): void {
    if (this.#chunks.delete(chunk)) this.#bytes -= chunk.sizeBytes;
  }
}

/** A stream's position in a batch. */
export interface ChunkReader {
  readonly chunkIndex: number;
  readonly stream: { readonly convertsMessages: boolean };
}

/** What all batches share. */
export interface ChunkContext {
  readonly cache: ChunkCache;
  readonly budget: ResponseBudget;
  readonly holdHistory: (revision: number) => () => void;
}

/**
 * Encodes a batch chunk by chunk, as its readers ask for it. A chunk that has left the cache is
 * read from the store again, so the batch protects its revisions from the compaction sweep. To end
 * that early, it can keep all remaining chunks in memory instead.
 */
export class EventChunks {
  readonly events: EventBatch;
  readonly oldestRevision: number;
  readonly readers = new Set<ChunkReader>();
  /** Whether it is in the queue of work. Maintained by `StreamedEvents`. */
  isQueued = false;
  readonly #cache: ChunkCache;
  readonly #budget: ResponseBudget;
  readonly #chunks = new Map<number, Chunk>();
  /** For each chunk that has been reached: its first event, and its offset in the batch. */
  readonly #starts = [{ event: 0, offset: 0 }];
  /** By the limit, which depends on the watch ID. */
  readonly #fragmentSizes = new Map<number, readonly number[]>();
  /** Null once the store is not needed any more. */
  #releaseHistory: (() => void) | null;
  /** Set if all remaining chunks stay in memory. Those from `nextIndex` on are not encoded yet. */
  #kept: { readonly share: BudgetShare; nextIndex: number } | null = null;

  constructor(events: EventBatch, { cache, budget, holdHistory }: ChunkContext) {
    events.beginStreaming();
    this.events = events;
    this.oldestRevision = events.oldestRevision;
    this.#cache = cache;
    this.#budget = budget;
    this.#releaseHistory = holdHistory(this.oldestRevision);
  }

  get needsStore(): boolean {
    return this.#releaseHistory !== null;
  }

  /** Whether {@link step} has chunks to encode. */
  get hasWork(): boolean {
    return this.#kept !== null && this.needsStore;
  }

  /** See {@link EventBatch.fragmentSizes}. Requires: {@link needsStore}. */
  fragmentSizes(bytesMax: number): readonly number[] {
    const sizes = this.#fragmentSizes.get(bytesMax) ?? this.events.fragmentSizes(bytesMax);
    this.#fragmentSizes.set(bytesMax, sizes);
    return sizes;
  }

  has(index: number): boolean {
    return this.#chunks.has(index);
  }

  /** Requires: the previous chunk has been read at least once. */
  at(index: number): Chunk {
    return this.#chunks.get(index) ?? this.#encode(index);
  }

  /** A reader has sent all of a chunk. */
  onSent(index: number): void {
    const chunk = this.#chunks.get(index);
    if (chunk === undefined || this.#kept !== null) return;
    chunk.readersLeft -= 1;
    if (chunk.readersLeft === 0) this.#forget(index);
  }

  /** Starts to keep the remaining chunks, if the budget and the process have room for them. */
  maybeKeep(): void {
    if (this.#kept !== null) return;
    const budget = this.#budget;
    let nextIndex = this.#starts.length - 1;
    for (const { chunkIndex } of this.readers) nextIndex = Math.min(nextIndex, chunkIndex);
    const bytes = this.events.sizeBytes - this.#starts[nextIndex]!.offset;
    if (budget.isOversized({ bytes }) || !budget.hasFree(bytes)) return;
    const share = budget.maybeTake(bytes);
    if (share === null) return;
    for (const chunk of this.#chunks.values()) this.#cache.delete(chunk);
    this.#kept = { share, nextIndex };
  }

  /** Encodes the next chunk to keep. Requires: {@link hasWork}. @returns the work done */
  step(): number {
    const kept = this.#kept!;
    const { work } = this.at(kept.nextIndex);
    kept.nextIndex += 1;
    if (this.#starts[kept.nextIndex]!.event === this.events.count) this.#release();
    return work;
  }

  close(): void {
    for (const index of this.#chunks.keys()) this.#forget(index);
    this.#kept?.share.release();
    this.#release();
  }

  #release(): void {
    this.#releaseHistory?.();
    this.#releaseHistory = null;
  }

  #encode(index: number): Chunk {
    assert(this.needsStore, "events must not be read after their history was released");
    const { event, offset } = this.#starts[index]!;
    const { bytes, next } = this.events.encodeFrom(event, PIECE_BYTES_MIN);
    this.#starts[index + 1] = { event: next, offset: offset + bytes.length };
    const isSplit = [...this.readers].some(({ stream }) => !stream.convertsMessages);
    const chunk = new Chunk(bytes, next - event, isSplit);
    this.#budget.onGarbage(GARBAGE_FACTOR * bytes.length);
    chunk.readersLeft = this.readers.size;
    if (this.#kept === null) this.#cache.add(chunk, () => this.#forget(index));
    this.#chunks.set(index, chunk);
    return chunk;
  }

  #forget(index: number): void {
    this.#cache.delete(this.#chunks.get(index)!);
    this.#chunks.delete(index);
  }
}
