import { BYTES_PER_WORK, type EventChunks } from "./event-chunks.ts";
import type { EncodedResponse, PieceSink, Transfer, WatcherStream } from "./watch-stream.ts";

/**
 * Kept events are queued in pieces of up to twice this size, because each piece takes an object.
 */
const KEPT_PIECE_BYTES = 2 * 1024 * 1024;
/** The work of queueing such a piece, of which the connection copies only the start. */
const KEPT_PIECE_WORK = 64;

/** The responses that carry a batch to one watcher: several if it accepts fragments. */
export interface TransferPlan {
  /** See {@link EventChunks.fragmentSizes}. Infinity for a single response. */
  readonly bytesMax: number;
  /** What precedes the events in the last response, and in the earlier ones. */
  readonly lastHead: Uint8Array;
  readonly fragmentHead: Uint8Array;
}

/** A batch, and the transfers that have not sent all of it yet. */
export interface TransferSource {
  readonly chunks: EventChunks;
  readonly transfers: Set<EventTransfer>;
  /** Its chunks are kept with little memory to spare, so no queue may retain their buffer. */
  readonly isRevocable: boolean;
}

export interface TransferOwner {
  /** Called when {@link EventTransfer.hasWork} may have become true. */
  onReady(transfer: EventTransfer): void;
  /** Called after this much was converted or copied for one stream. */
  onCopied(bytes: number): void;
  /** Called after a response was added to {@link EventTransfer.later}. */
  onResponseHeld(transfer: EventTransfer): void;
  /** Called once, when nothing more will be sent. */
  onEnd(transfer: EventTransfer): void;
}

/**
 * Sends one batch to one stream, a chunk at a time, and no faster than the client reads. If the
 * chunks are kept and not converted, queueing them takes no memory, so it does not wait for the
 * client.
 */
export class EventTransfer implements Transfer {
  readonly stream: WatcherStream;
  readonly source: TransferSource;
  /** The stream's other responses, which must not interrupt the events. */
  readonly later: EncodedResponse[] = [];
  /** The next chunk. Valid only while it waits for the client between chunks. */
  chunkIndex = 0;
  /** Whether it is in the queue of work. Maintained by its owner. */
  isQueued = false;
  readonly #sink: PieceSink;
  readonly #plan: TransferPlan;
  /** The size of the events in each response. */
  readonly #sizes: readonly number[];
  readonly #owner: TransferOwner;
  #isSinkWritable = true;
  #isEnded = false;
  #sentBytes = 0;
  #begunResponses = 0;
  /** What the current response still lacks. Bytes. */
  #leftBytes = 0;

  /** Requires: the stream has a piece sink. */
  constructor(
    stream: WatcherStream,
    source: TransferSource,
    plan: TransferPlan,
    owner: TransferOwner,
  ) {
    this.stream = stream;
    this.source = source;
    this.#sink = stream.pieceSink!;
    this.#plan = plan;
    this.#sizes = source.chunks.fragmentSizes(plan.bytesMax);
    this.#owner = owner;
  }

  get unsentBytes(): number {
    return this.source.chunks.sizeBytes - this.#sentBytes;
  }

  get awaitsClient(): boolean {
    return !this.#isSinkWritable && this.#isPaced;
  }

  get hasWork(): boolean {
    if (this.#isEnded || this.awaitsClient) return false;
    const { chunks } = this.source;
    if (!chunks.isKept) return true;
    return this.#sentBytes + (this.#isPaced ? 1 : this.#keptPieceBytes) <= chunks.keptEnd;
  }

  get #isPaced(): boolean {
    const { chunks, isRevocable } = this.source;
    return this.stream.convertsMessages || !chunks.isKept || isRevocable;
  }

  get #keptPieceBytes(): number {
    const leftBytes = this.#leftBytes || this.#sizes[this.#begunResponses]!;
    return leftBytes < 2 * KEPT_PIECE_BYTES ? leftBytes : KEPT_PIECE_BYTES;
  }

  /** Requires: {@link hasWork}. @returns the work done */
  step(): number {
    if (this.#isPaced) return this.#sendChunk();
    const start = this.#sentBytes;
    this.#send(this.source.chunks.keptBytes(start, start + this.#keptPieceBytes));
    return KEPT_PIECE_WORK;
  }

  #sendChunk(): number {
    const { chunks, transfers, isRevocable } = this.source;
    const { chunkIndex, stream } = this;
    const isCopy = chunks.isCached(chunkIndex) && !stream.convertsMessages;
    const chunk = chunks.take(chunkIndex, transfers.size);
    this.chunkIndex += 1;
    this.#send(isRevocable ? Buffer.from(chunk) : chunk);
    if (stream.convertsMessages || isRevocable) this.#owner.onCopied(chunk.length);
    return isCopy ? chunk.length / BYTES_PER_WORK : chunks.workOf(chunkIndex);
  }

  /** The bytes may belong to several responses. */
  #send(bytes: Uint8Array): void {
    // Sending can close the connection, which ends the transfer.
    for (let at = 0; at < bytes.length && !this.#isEnded; ) {
      if (this.#leftBytes === 0) {
        this.#beginResponse();
        continue;
      }
      const piece = bytes.subarray(at, at + this.#leftBytes);
      at += piece.length;
      this.#leftBytes -= piece.length;
      this.#sentBytes += piece.length;
      this.#isSinkWritable = this.#sink.sendPiece(piece);
    }
    if (this.#isEnded || this.unsentBytes > 0) return;
    const later = [...this.later];
    this.end();
    this.stream.endTransfer(this.#isSinkWritable, later);
  }

  #beginResponse(): void {
    const { lastHead, fragmentHead } = this.#plan;
    this.#leftBytes = this.#sizes[this.#begunResponses]!;
    this.#begunResponses += 1;
    const head = this.#begunResponses === this.#sizes.length ? lastHead : fragmentHead;
    this.#sink.beginMessage(head, this.#leftBytes);
  }

  sendLater(head: Uint8Array, events: Uint8Array): void {
    if (this.#isEnded) return;
    this.later.push([events.length > 0 ? Buffer.from(head) : head, events]);
    this.#owner.onResponseHeld(this);
  }

  onDrain(): void {
    this.#isSinkWritable = true;
    this.#owner.onReady(this);
  }

  end(): void {
    if (this.#isEnded) return;
    this.#isEnded = true;
    this.#owner.onEnd(this);
    this.later.length = 0;
  }
}
