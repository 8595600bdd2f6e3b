import type { ResponseBudget } from "../response-budget.ts";
import type { ChunkCache } from "./chunk-cache.ts";
import type { EventBatch } from "./event-codec.ts";

/**
 * A chunk holds whole events. From this size on, it counts once as unread output for all streams.
 */
export const CHUNK_BYTES_MIN = 64 * 1024;
/** Bytes of events that count as one unit of catch-up work. */
export const BYTES_PER_WORK = 1024;
/** Encoding copies the pairs this many times: in the store, from it, and into a chunk. */
const GARBAGE_FACTOR = 3;

/** What all batches share. */
export interface ChunkContext {
  readonly cache: ChunkCache;
  readonly budget: ResponseBudget;
  readonly holdHistory: (revision: number) => () => void;
}

/** The one buffer for all chunks from some offset on. The system gets it back as a whole. */
interface KeptChunks {
  readonly buffer: Buffer;
  readonly offset: number;
  /** The first chunk that is not in it yet. */
  nextIndex: number;
}

/**
 * Encodes a batch chunk by chunk. At first, it reads a chunk when a reader asks for it, and again
 * if it has left the cache. After {@link keepFrom}, it reads ahead and keeps the result. While it
 * needs the store, it protects its revisions from the compaction sweep.
 */
export class EventChunks {
  readonly sizeBytes: number;
  readonly oldestRevision: number;
  readonly #context: ChunkContext;
  /** Null once the store is not needed any more. */
  #source: { events: EventBatch; readonly releaseHistory: () => void } | null;
  readonly #cached = new Map<number, { readonly bytes: Uint8Array; readersLeft: number }>();
  /** For each chunk that has been reached: its first event, and its offset in the batch. */
  readonly #starts = [{ event: 0, offset: 0 }];
  /** By the limit, which depends on the watch ID. */
  readonly #fragmentSizes = new Map<number, readonly number[]>();
  #kept: KeptChunks | null = null;

  /** Requires: the batch was made in this turn. */
  constructor(events: EventBatch, context: ChunkContext) {
    this.sizeBytes = events.sizeBytes;
    this.oldestRevision = events.oldestRevision;
    this.#context = context;
    this.#source = { events, releaseHistory: context.holdHistory(this.oldestRevision) };
  }

  get needsStore(): boolean {
    return this.#source !== null;
  }

  get isKept(): boolean {
    return this.#kept !== null;
  }

  /** The offset up to which the kept chunks are encoded. Requires: {@link isKept}. */
  get keptEnd(): number {
    return this.offsetOf(this.#kept!.nextIndex);
  }

  /** Without the cache. */
  get memoryBytes(): number {
    return (this.#source?.events.listBytes ?? 0) + (this.#kept?.buffer.length ?? 0);
  }

  /** Requires: the previous chunk has been encoded. */
  offsetOf(index: number): number {
    return this.#starts[index]!.offset;
  }

  /** See {@link EventBatch.fragmentSizes}. Requires: {@link needsStore}. */
  fragmentSizes(bytesMax: number): readonly number[] {
    const sizes = this.#fragmentSizes.get(bytesMax) ?? this.#source!.events.fragmentSizes(bytesMax);
    this.#fragmentSizes.set(bytesMax, sizes);
    return sizes;
  }

  /** The catch-up work of encoding a chunk, or of converting it. Requires: it has been encoded. */
  workOf(index: number): number {
    const [start, end] = [this.#starts[index]!, this.#starts[index + 1]!];
    return end.event - start.event + (end.offset - start.offset) / BYTES_PER_WORK;
  }

  isCached(index: number): boolean {
    return this.#cached.has(index);
  }

  /**
   * Returns a chunk to one of `readers` readers. Requires: the previous one has been taken, and if
   * chunks are kept, this one begins before {@link keptEnd}.
   */
  take(index: number, readers: number): Uint8Array {
    if (this.#kept !== null) return this.keptBytes(this.offsetOf(index), this.offsetOf(index + 1));
    let chunk = this.#cached.get(index);
    if (chunk === undefined) {
      chunk = { bytes: this.#encode(index, null), readersLeft: readers };
      this.#context.cache.add(chunk.bytes, () => this.#forget(index));
      this.#cached.set(index, chunk);
    }
    chunk.readersLeft -= 1;
    if (chunk.readersLeft === 0) this.#forget(index);
    return chunk.bytes;
  }

  /** Requires: `[start, end)` is kept, and encoded. */
  keptBytes(start: number, end: number): Uint8Array {
    const { buffer, offset } = this.#kept!;
    return buffer.subarray(start - offset, end - offset);
  }

  /**
   * Keeps the chunks from this one on. {@link readAhead} encodes them.
   * Requires: not {@link isKept}.
   */
  keepFrom(nextIndex: number): void {
    const offset = this.offsetOf(nextIndex);
    this.#kept = { buffer: Buffer.allocUnsafeSlow(this.sizeBytes - offset), offset, nextIndex };
    this.#forgetAll();
  }

  /**
   * For a batch that may last: lets go of the write's changes, which are larger than their slots.
   */
  dropChanges(): void {
    this.#source!.events = this.#source!.events.asStored();
  }

  /**
   * Encodes one more chunk. Requires: {@link isKept} and {@link needsStore}.
   * @returns the work done
   */
  readAhead(): number {
    const kept = this.#kept!;
    this.#encode(kept.nextIndex, kept.buffer.subarray(this.keptEnd - kept.offset));
    kept.nextIndex += 1;
    if (this.keptEnd === this.sizeBytes) this.#releaseStore();
    return this.workOf(kept.nextIndex - 1);
  }

  close(): void {
    this.#forgetAll();
    this.#releaseStore();
    this.#kept = null;
  }

  #encode(index: number, target: Buffer | null): Uint8Array {
    const { event, offset } = this.#starts[index]!;
    const { bytes, next } = this.#source!.events.encodeFrom(event, CHUNK_BYTES_MIN, target);
    this.#starts[index + 1] = { event: next, offset: offset + bytes.length };
    this.#context.budget.onGarbage(GARBAGE_FACTOR * bytes.length);
    return bytes;
  }

  #releaseStore(): void {
    this.#source?.releaseHistory();
    this.#source = null;
  }

  #forgetAll(): void {
    for (const index of this.#cached.keys()) this.#forget(index);
  }

  #forget(index: number): void {
    this.#context.cache.delete(this.#cached.get(index)!.bytes);
    this.#cached.delete(index);
  }
}
