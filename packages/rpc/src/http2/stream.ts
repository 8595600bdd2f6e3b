import { Fifo, Status, type StatusCode } from "@conclave/base";
import { type ErrorCode, writeUint32 } from "./frame.ts";

/** The message prefix: one flag byte and four length bytes (gRPC over HTTP/2, "Length-Prefixed-Message"). */
export const MESSAGE_PREFIX_BYTES = 5;
/**
 * The buffer of a message grows as data arrives, so that a prefix alone cannot allocate much
 * memory. It has this many times the size of what has arrived: one full frame makes room for 2 MiB,
 * so a request is rarely moved. The pages that have not been written take no memory.
 */
const ROOM_PER_BYTE = 128;
const ROOM_BYTES_MIN = 128 * 1024;
const NO_ROOM = Buffer.alloc(0);

/** Receives the messages of a {@link MessageReader}. */
interface MessageSink {
  /** The message is valid only until this returns, unless `owned` is true. */
  onMessage(message: Buffer, owned: boolean): void;
  /** The peer sent an unacceptable message. No further messages follow. */
  onBadMessage(code: StatusCode, text: string): void;
}

/** Splits a stream's DATA into messages. A message contained in one frame is not copied. */
export class MessageReader {
  bytesMax = 0;
  /** The peer's `grpc-encoding`, or null. Only determines the error for a compressed message. */
  encoding: string | null = null;
  /** When set, further input is discarded. */
  isStopped = false;

  #prefixBytes = 0;
  #flag = 0;
  #length = 0;
  #body: Buffer | null = null;
  #filled = 0;

  reset(bytesMax: number): void {
    this.bytesMax = bytesMax;
    this.encoding = null;
    this.isStopped = false;
    this.#prefixBytes = 0;
    this.#body = null;
  }

  /** Whether the bytes so far end inside a message. */
  get insideMessage(): boolean {
    return this.#prefixBytes > 0;
  }

  /** The announced length of the message that is being buffered, or 0. */
  get arrivingBytes(): number {
    return this.#body === null ? 0 : this.#length;
  }

  /** Discards the buffered part of a message, and all further input. */
  stop(): void {
    this.isStopped = true;
    this.#body = null;
  }

  read(bytes: Buffer, start: number, end: number, sink: MessageSink): void {
    let at = start;
    while (at < end && !this.isStopped) {
      if (this.#body !== null) {
        at = this.#fill(bytes, at, end, sink);
        continue;
      }
      at = this.#prefix(bytes, at, end);
      if (this.#prefixBytes < MESSAGE_PREFIX_BYTES) return;
      if (!this.#accept(sink)) return;
      const messageEnd = at + this.#length;
      if (messageEnd <= end) {
        this.#prefixBytes = 0;
        sink.onMessage(bytes.subarray(at, messageEnd), false);
        at = messageEnd;
      } else {
        this.#body = NO_ROOM;
        this.#filled = 0;
      }
    }
  }

  #prefix(bytes: Buffer, start: number, end: number): number {
    let at = start;
    if (this.#prefixBytes === 0) {
      this.#flag = bytes[at]!;
      this.#length = 0;
      this.#prefixBytes = 1;
      at += 1;
    }
    while (this.#prefixBytes < MESSAGE_PREFIX_BYTES && at < end) {
      this.#length = this.#length * 256 + bytes[at]!;
      this.#prefixBytes += 1;
      at += 1;
    }
    return at;
  }

  #accept(sink: MessageSink): boolean {
    if (this.#flag === 0 && this.#length <= this.bytesMax) return true;
    this.isStopped = true;
    if (this.#flag > 1) {
      sink.onBadMessage(Status.INTERNAL, `grpc: received unexpected payload format ${this.#flag}`);
    } else if (this.#flag === 0) {
      sink.onBadMessage(
        Status.RESOURCE_EXHAUSTED,
        `grpc: received message larger than max (${this.#length} vs. ${this.bytesMax})`,
      );
    } else if (this.encoding === null || this.encoding === "identity") {
      const text = "grpc: compressed flag set with identity or empty encoding";
      sink.onBadMessage(Status.INTERNAL, text);
    } else {
      const text = `grpc: Decompressor is not installed for grpc-encoding "${this.encoding}"`;
      sink.onBadMessage(Status.UNIMPLEMENTED, text);
    }
    return false;
  }

  /** Accumulates a message that spans frames, and delivers it once it is complete. */
  #fill(bytes: Buffer, at: number, end: number, sink: MessageSink): number {
    let body = this.#body!;
    const taken = Math.min(end - at, this.#length - this.#filled);
    if (this.#filled + taken > body.length) {
      const room = Math.max(ROOM_BYTES_MIN, (this.#filled + taken) * ROOM_PER_BYTE);
      const grown = Buffer.allocUnsafe(Math.min(this.#length, room));
      body.copy(grown, 0, 0, this.#filled);
      body = grown;
      this.#body = grown;
    }
    bytes.copy(body, this.#filled, at, at + taken);
    this.#filled += taken;
    if (this.#filled === this.#length) {
      this.#body = null;
      this.#prefixBytes = 0;
      sink.onMessage(body, true);
    }
    return at + taken;
  }
}

/** A queued message below this size is copied behind its prefix, which is cheaper than queueing two buffers. */
const COPIED_BYTES_MAX = 2 * 1024;

/** Why a stream ended before both sides had closed it. */
export type StreamLoss =
  /** RST_STREAM was received. `code` may be unknown. */
  | { readonly kind: "reset"; readonly code: number }
  /** The peer broke the protocol on this stream, and we reset it. */
  | { readonly kind: "fault"; readonly code: ErrorCode; readonly message: string }
  /** GOAWAY indicated that the peer did not process the stream. */
  | { readonly kind: "unseen"; readonly message: string }
  /** The connection was closed. */
  | { readonly kind: "disconnected"; readonly message: string };

/**
 * The connection's view of an HTTP/2 stream: its state, windows and send queue. Calls extend this class.
 * Invariant: a stream is in its connection's table from its first HEADERS until both sides are closed or it is lost.
 */
export abstract class Stream implements MessageSink {
  /** 0 while it belongs to no connection. */
  id = 0;
  /** We sent END_STREAM or RST_STREAM. */
  localClosed = false;
  /** The peer sent END_STREAM or RST_STREAM. */
  remoteClosed = false;

  /** The number of the connection's read that opened the stream, or 0 if we opened it. */
  openedAtRead = 0;
  /** The send window in bytes. Negative if the peer reduced its initial window (RFC 9113 6.9.2). */
  sendWindow = 0;
  /** The receive window in bytes. */
  receiveWindow = 0;
  /** Bytes received since the last WINDOW_UPDATE. */
  consumedBytes = 0;
  /** While set, the receive window is not replenished. */
  paused = false;
  /** Remaining bytes according to `content-length`, or -1 without that header. */
  bodyBytesLeft = -1;
  readonly reader = new MessageReader();

  /**
   * Queued output, oldest first. The first buffer has been sent up to `queueOffset`. Null until it
   * is needed, which it is not for most calls.
   */
  queue: Fifo<Buffer> | null = null;
  queueOffset = 0;
  queuedBytes = 0;
  /** END_STREAM (client) or trailers (server) follow the queue. */
  endQueued = false;
  /** Whether the stream is in the connection's list of senders. */
  listedAsSender = false;
  /** `send` returned false, and `onDrain` has not been called yet. */
  wantsDrain = false;

  /**
   * Queues a message with its prefix. A long message is not copied, and must not be modified afterwards. If `rest` is not empty, `message`
   * is always copied.
   * @returns the number of bytes queued
   */
  queueMessage(message: Uint8Array, rest?: Uint8Array): number {
    const restBytes = rest?.length ?? 0;
    const length = message.length + restBytes;
    const isCopied = restBytes > 0 || length < COPIED_BYTES_MAX;
    const head = Buffer.allocUnsafe(MESSAGE_PREFIX_BYTES + (isCopied ? message.length : 0));
    head[0] = 0;
    writeUint32(head, 1, length);
    this.queue ??= new Fifo();
    this.queue.push(head);
    if (isCopied) head.set(message, MESSAGE_PREFIX_BYTES);
    else this.queue.push(asBuffer(message));
    if (restBytes > 0) this.queue.push(asBuffer(rest!));
    this.queuedBytes += MESSAGE_PREFIX_BYTES + length;
    return MESSAGE_PREFIX_BYTES + length;
  }

  /** Queues part of a message, or a prefix, without copying. It must not be modified afterwards. */
  queuePiece(piece: Uint8Array): void {
    this.queue ??= new Fifo();
    this.queue.push(asBuffer(piece));
    this.queuedBytes += piece.length;
  }

  /** Handles DATA. By default it is parsed as gRPC messages. */
  onBody(bytes: Buffer, start: number, end: number): void {
    this.reader.read(bytes, start, end, this);
  }

  abstract onMessage(message: Buffer, owned: boolean): void;
  abstract onBadMessage(code: StatusCode, text: string): void;
  /** The peer will send no more. Not called after `onLost`. */
  abstract onRemoteEnd(): void;
  /** Writes the end of the stream, once the queue is empty and `endQueued` is set. */
  abstract writeEnd(): void;
  /** The stream is writable again after `send` returned false. */
  abstract onSendable(): void;
  /** The stream ended abnormally and was removed from the table. No further callbacks follow. */
  abstract onLost(loss: StreamLoss): void;
  /** Both sides are closed and the stream was removed from the table. No further callbacks follow. */
  abstract onFinished(): void;
}

function asBuffer(bytes: Uint8Array): Buffer {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
}
