import { BYTES_PER_WORK, type ChunkReader, type EventChunks } from "./event-chunks.ts";
import type { EncodedResponse, PieceSink, Transfer, WatcherStream } from "./watch-stream.ts";

/** The responses that carry a batch to one watcher: several if it accepts fragments. */
export interface TransferPlan {
  /** See {@link EventChunks.fragmentSizes}. Infinity for a single response. */
  readonly bytesMax: number;
  /** What precedes the events in the last response, and in the earlier ones. */
  readonly lastHead: Uint8Array;
  readonly fragmentHead: Uint8Array;
}

export interface TransferOwner {
  /** Called when {@link EventTransfer.hasWork} may have become true. */
  onReady(transfer: EventTransfer): void;
  /** Called after a stream that converts messages has received this much. */
  onConverted(bytes: number): void;
  /** Called after a response was added to {@link EventTransfer.later}. */
  onResponseHeld(transfer: EventTransfer): void;
  /** Called once, when nothing more will be sent. */
  onEnd(transfer: EventTransfer): void;
}

/** Sends one batch to one stream, piece by piece, no faster than the client reads. */
export class EventTransfer implements Transfer, ChunkReader {
  readonly stream: WatcherStream;
  readonly chunks: EventChunks;
  /** The stream's other responses, which must not interrupt the events. */
  readonly later: EncodedResponse[] = [];
  chunkIndex = 0;
  unsentBytes: number;
  /** Whether it is in the queue of work. Maintained by its owner. */
  isQueued = false;
  readonly #sink: PieceSink;
  readonly #plan: TransferPlan;
  /** The size of the events in each response. */
  readonly #sizes: readonly number[];
  readonly #owner: TransferOwner;
  #state: "ready" | "blocked" | "ended" = "ready";
  /** What has been sent of the current chunk. Bytes. */
  #offset = 0;
  #begunResponses = 0;
  /** What the current response still lacks. Bytes. */
  #leftBytes = 0;

  /** Requires: the stream has a piece sink. */
  constructor(
    stream: WatcherStream,
    chunks: EventChunks,
    plan: TransferPlan,
    owner: TransferOwner,
  ) {
    this.stream = stream;
    this.chunks = chunks;
    this.unsentBytes = chunks.events.sizeBytes;
    this.#sink = stream.pieceSink!;
    this.#plan = plan;
    this.#sizes = chunks.fragmentSizes(plan.bytesMax);
    this.#owner = owner;
  }

  get hasWork(): boolean {
    return this.#state === "ready";
  }

  /** Sends what the sink accepts of one chunk. Requires: {@link hasWork}. @returns the work done */
  step(): number {
    const { chunks, chunkIndex, unsentBytes } = this;
    const wasEncoded = chunks.has(chunkIndex);
    const chunk = chunks.at(chunkIndex);
    if (this.#leftBytes === 0) this.#beginResponse();
    const end = Math.min(chunk.sizeBytes, this.#offset + this.#leftBytes);
    // A conversion needs whole events.
    const isWhole = this.stream.convertsMessages;
    // Sending can close the connection, which ends the transfer.
    while (this.hasWork && this.#offset < end) {
      this.#send(isWhole ? chunk.slice(this.#offset, end) : chunk.pieceAt(this.#offset, end));
    }
    if (this.#offset === chunk.sizeBytes) {
      chunks.onSent(chunkIndex);
      this.chunkIndex += 1;
      this.#offset = 0;
    }
    if (this.unsentBytes === 0 && this.#state !== "ended") this.#complete();
    const sentBytes = unsentBytes - this.unsentBytes;
    if (isWhole) this.#owner.onConverted(sentBytes);
    return 1 + (wasEncoded && !isWhole ? sentBytes / BYTES_PER_WORK : chunk.work);
  }

  #beginResponse(): void {
    const { lastHead, fragmentHead } = this.#plan;
    this.#leftBytes = this.#sizes[this.#begunResponses]!;
    this.#begunResponses += 1;
    const head = this.#begunResponses === this.#sizes.length ? lastHead : fragmentHead;
    this.#sink.beginMessage(head, this.#leftBytes);
  }

  #send(piece: Uint8Array): void {
    this.#offset += piece.length;
    this.#leftBytes -= piece.length;
    this.unsentBytes -= piece.length;
    if (!this.#sink.sendPiece(piece) && this.hasWork) this.#state = "blocked";
  }

  #complete(): void {
    const isSinkWritable = this.hasWork;
    const later = [...this.later];
    this.end();
    this.stream.endTransfer(isSinkWritable, later);
  }

  sendLater(head: Uint8Array, events: Uint8Array): void {
    if (this.#state === "ended") return;
    this.later.push([events.length > 0 ? Buffer.from(head) : head, events]);
    this.#owner.onResponseHeld(this);
  }

  onDrain(): void {
    if (this.#state !== "blocked") return;
    this.#state = "ready";
    this.#owner.onReady(this);
  }

  end(): void {
    if (this.#state === "ended") return;
    this.#state = "ended";
    this.#owner.onEnd(this);
    this.later.length = 0;
  }
}
