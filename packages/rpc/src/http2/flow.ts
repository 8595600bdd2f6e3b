import { type Clock, Fifo } from "@conclave/base";
import {
  ConnectionFault,
  ErrorCode,
  FRAME_BYTES_DEFAULT,
  FRAME_HEADER_BYTES,
  FrameType,
  WINDOW_BYTES_DEFAULT,
  WINDOW_BYTES_MAX,
  writeFrameHeader,
  writeUint32,
} from "./frame.ts";
import type { FrameWriter, Output } from "./frame-writer.ts";
import type { ConnectionLimits } from "./limits.ts";
import type { OutputBudget, OutputHolder } from "./output-budget.ts";
import { MESSAGE_PREFIX_BYTES, type Stream } from "./stream.ts";

/** From this size, copy with `fill`. `copy` and `set` read shared memory, which backups send, byte by byte and twenty times slower. */
const FILLED_BYTES_MIN = 2_048;

const NOTHING = new Uint8Array(0);

/**
 * Outbound flow control. A message goes directly to the output if both windows (RFC 9113 5.2) and the socket have room. Otherwise it is
 * queued in its stream, and the streams are served round-robin, one frame at a time.
 */
export class Outflow implements OutputHolder {
  /** The connection's send window, in bytes. */
  window = WINDOW_BYTES_DEFAULT;
  initialStreamWindow = WINDOW_BYTES_DEFAULT;
  /** The largest frame that we send. */
  frameBytesMax = FRAME_BYTES_DEFAULT;
  /** Total bytes that were queued in streams before they were written. */
  writtenLateBytes = 0;
  heldBytes = 0;
  tookAtMs = 0;
  readonly cut: () => void;

  readonly #output: Output;
  readonly #limits: ConnectionLimits;
  readonly #budget: OutputBudget;
  readonly #clock: Clock;
  /** Streams with queued data and an open window, in round-robin order. */
  readonly #senders = new Fifo<Stream>();
  /** Streams that hit their high-water mark and have since drained. */
  #drained: Stream[] = [];

  constructor(options: {
    readonly output: Output;
    readonly limits: ConnectionLimits;
    readonly budget: OutputBudget;
    readonly clock: Clock;
    /** Closes the connection because too much output is queued. */
    readonly cut: () => void;
  }) {
    this.#output = options.output;
    this.#limits = options.limits;
    this.#budget = options.budget;
    this.#clock = options.clock;
    this.cut = options.cut;
  }

  get #congested(): boolean {
    return this.#output.bufferedBytes >= this.#limits.outputHighWaterBytes;
  }

  get hasSenders(): boolean {
    return this.#senders.length > 0 && this.window > 0;
  }

  /** Whether a message of this length can be written immediately, in one frame. */
  fits(stream: Stream, length: number): boolean {
    const bytes = length + MESSAGE_PREFIX_BYTES;
    return (
      stream.queuedBytes === 0 &&
      bytes <= this.frameBytesMax &&
      bytes <= this.window &&
      bytes <= stream.sendWindow &&
      !this.#congested
    );
  }

  /** Sends or queues one message. @returns whether the stream may continue sending. */
  send(stream: Stream, message: Uint8Array, rest: Uint8Array = NOTHING): boolean {
    if (this.fits(stream, message.length + rest.length)) {
      this.writeMessageFrame(stream, message, rest);
      return true;
    }
    const first = stream.queue?.length ?? 0;
    stream.queueMessage(message, rest);
    return this.#enqueued(stream, first);
  }

  /** Sends or queues part of a message, without a prefix. @returns like {@link send} */
  sendPiece(stream: Stream, piece: Uint8Array): boolean {
    stream.queuePiece(piece);
    return this.#enqueued(stream, stream.queue!.length - 1);
  }

  /** Accounts for the items of a stream's queue starting at `first`, and sends as much as possible. */
  #enqueued(stream: Stream, first: number): boolean {
    this.#hold(stream, first);
    this.#list(stream);
    this.pump();
    return this.writable(stream);
  }

  #hold(stream: Stream, first: number): void {
    if (this.heldBytes === 0) this.tookAtMs = this.#clock.nowMs();
    for (let at = first; at < (stream.queue?.length ?? 0); at += 1) {
      this.#budget.hold(this, stream.queue!.at(at)!);
    }
  }

  /**
   * Whether a stream may continue sending. While the socket is congested, each stream may queue one message, so that it is interleaved with
   * a large response instead of waiting for its end. A false result is followed by `onSendable`.
   */
  writable(stream: Stream): boolean {
    const queuedBytesMax = this.#congested ? 0 : this.#limits.streamHighWaterBytes;
    if (stream.queuedBytes <= queuedBytesMax) return true;
    stream.wantsDrain = true;
    return false;
  }

  /** Writes a whole message as one DATA frame. Requires: it fits. */
  writeMessageFrame(stream: Stream, message: Uint8Array, rest: Uint8Array): void {
    const length = message.length + rest.length;
    const bytes = length + MESSAGE_PREFIX_BYTES;
    const output = this.#output;
    let at = output.reserve(FRAME_HEADER_BYTES + bytes);
    const out = output.bytes;
    at = writeFrameHeader(out, at, bytes, FrameType.DATA, 0, stream.id);
    out[at] = 0;
    at = writeUint32(out, at + 1, length);
    out.set(message, at);
    if (rest.length > 0) out.set(rest, at + message.length);
    this.window -= bytes;
    stream.sendWindow -= bytes;
  }

  /** Takes over a stream that queued messages before it had a connection. */
  adopt(stream: Stream): void {
    this.#hold(stream, 0);
    this.#list(stream);
    this.pump();
  }

  #list(stream: Stream): void {
    if (stream.listedAsSender || stream.sendWindow <= 0 || stream.queuedBytes === 0) return;
    stream.listedAsSender = true;
    this.#senders.push(stream);
  }

  /** Moves queued bytes into the output as far as windows and the socket allow. */
  pump(): void {
    if (this.#senders.length === 0 || this.window <= 0 || this.#congested) return;
    this.tookAtMs = this.#clock.nowMs();
    while (this.#senders.length > 0 && this.window > 0 && !this.#congested) {
      const stream = this.#senders.shift()!;
      if (!stream.listedAsSender) continue; // dropped since
      stream.listedAsSender = false;
      if (stream.sendWindow > 0) this.#writeQueuedFrame(stream);
      if (stream.queuedBytes > 0) this.#list(stream);
      else if (stream.endQueued) stream.writeEnd();
    }
  }

  /** Writes one DATA frame from the front of the queue. A frame may contain several messages. */
  #writeQueuedFrame(stream: Stream): void {
    const room = Math.min(this.window, stream.sendWindow, this.frameBytesMax, stream.queuedBytes);
    const output = this.#output;
    let at = output.reserve(FRAME_HEADER_BYTES + room);
    const out = output.bytes;
    at = writeFrameHeader(out, at, room, FrameType.DATA, 0, stream.id);
    let left = room;
    while (left > 0) {
      const first = stream.queue!.at(0)!;
      const taken = Math.min(left, first.length - stream.queueOffset);
      const from = stream.queueOffset;
      if (taken < FILLED_BYTES_MIN) first.copy(out, at, from, from + taken);
      else out.fill(first.subarray(from, from + taken), at, at + taken);
      at += taken;
      left -= taken;
      stream.queueOffset += taken;
      if (stream.queueOffset < first.length) continue;
      stream.queue!.shift();
      stream.queueOffset = 0;
      this.#budget.release(this, first);
    }
    stream.queuedBytes -= room;
    this.writtenLateBytes += room;
    this.window -= room;
    stream.sendWindow -= room;
    if (stream.wantsDrain && this.#hasDrained(stream)) this.#drained.push(stream);
  }

  #hasDrained(stream: Stream): boolean {
    return stream.queuedBytes <= (this.#congested ? 0 : this.#limits.streamHighWaterBytes / 2);
  }

  /** Notifies the streams that have drained. Must not be called from inside one of their handlers. */
  wakeDrained(): void {
    if (this.#drained.length === 0) return;
    const drained = this.#drained;
    this.#drained = [];
    for (const stream of drained) {
      if (!stream.wantsDrain) continue; // closed since
      stream.wantsDrain = false;
      if (this.writable(stream)) stream.onSendable();
    }
  }

  /** WINDOW_UPDATE for the connection. */
  widen(increment: number): void {
    if (this.window + increment > WINDOW_BYTES_MAX) {
      throw new ConnectionFault(ErrorCode.FLOW_CONTROL_ERROR, "connection window exceeds 2^31-1");
    }
    this.window += increment;
  }

  /** WINDOW_UPDATE for a stream. @returns false if its window would overflow. */
  widenStream(stream: Stream, increment: number): boolean {
    if (stream.sendWindow + increment > WINDOW_BYTES_MAX) return false;
    stream.sendWindow += increment;
    this.#list(stream);
    return true;
  }

  /** Discards a stream's queued output. */
  drop(stream: Stream): void {
    while (stream.queue?.length) this.#budget.release(this, stream.queue.shift()!);
    stream.queueOffset = 0;
    stream.queuedBytes = 0;
    stream.listedAsSender = false;
    stream.wantsDrain = false;
  }
}

/** Inbound flow control: counts the peer's DATA against its windows (RFC 9113 5.2) and replenishes them. */
export class Inflow {
  readonly #writer: FrameWriter;
  readonly #limits: ConnectionLimits;
  #window: number;
  /** Bytes received since the last WINDOW_UPDATE. They count as consumed on arrival, because backpressure is per stream. */
  #consumedBytes = 0;

  constructor(writer: FrameWriter, limits: ConnectionLimits) {
    this.#writer = writer;
    this.#limits = limits;
    this.#window = limits.connectionWindowBytes;
  }

  /** Raises the connection window from the protocol's default to the limit, as part of the connection preface. */
  open(): void {
    const increment = this.#limits.connectionWindowBytes - WINDOW_BYTES_DEFAULT;
    if (increment > 0) this.#writer.windowUpdate(0, increment);
  }

  /** @returns whether a frame was written. */
  consume(flowBytes: number): boolean {
    this.#window -= flowBytes;
    if (this.#window < 0) {
      throw new ConnectionFault(ErrorCode.FLOW_CONTROL_ERROR, "DATA exceeds the connection window");
    }
    this.#consumedBytes += flowBytes;
    if (this.#consumedBytes * 2 < this.#limits.connectionWindowBytes) return false;
    this.#writer.windowUpdate(0, this.#consumedBytes);
    this.#window += this.#consumedBytes;
    this.#consumedBytes = 0;
    return true;
  }

  /** Replenishes a stream's window once half of it is consumed. @returns whether a frame was written. */
  giveBack(stream: Stream): boolean {
    if (stream.remoteClosed) return false;
    if (stream.consumedBytes * 2 < this.#limits.streamWindowBytes) return false;
    this.#writer.windowUpdate(stream.id, stream.consumedBytes);
    stream.receiveWindow += stream.consumedBytes;
    stream.consumedBytes = 0;
    return true;
  }
}
