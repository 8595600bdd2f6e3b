import { assert, type Clock, type Timer } from "@conclave/base";
import { Backpressure } from "./backpressure.ts";
import { Inflow, Outflow } from "./flow.ts";
import { ConnectionFault, ErrorCode } from "./frame.ts";
import { FrameReader } from "./frame-reader.ts";
import { FrameWriter, Output } from "./frame-writer.ts";
import { HpackDecoder, HpackEncoder } from "./hpack.ts";
import { Keepalive, type KeepaliveTarget } from "./keepalive.ts";
import type { ConnectionLimits } from "./limits.ts";
import { ResetLedger, TokenBucket } from "./limits.ts";
import type { ByteLink, LinkReceiver } from "./link.ts";
import type { OutputBudget } from "./output-budget.ts";
import { applySettings } from "./settings.ts";
import type { Stream, StreamLoss } from "./stream.ts";
import { StreamTable } from "./stream-table.ts";
import type { AtTurnEnd } from "./turn.ts";

const KEEPALIVE_PING = Buffer.from("alive?\0\0", "latin1");
/** Time allowed for the peer to close its side after GOAWAY. */
const LINGER_MS = 1_000;
/** Output above this size is flushed without waiting for the end of the turn. */
const EARLY_FLUSH_BYTES = 128 * 1024;
/** Queued bytes sent per control frame allowed: two windows, each updated in steps of 4 KiB. */
const CONTROLLED_BYTES = 2 * 1024;

/**
 * The peer does not read its responses, the turn has had enough input, or a service asked for it.
 */
type PauseReason = "output" | "input" | "service";

export interface ConnectionContext {
  readonly clock: Clock;
  readonly atTurnEnd: AtTurnEnd;
  /** Shared by all connections whose output is limited together. */
  readonly outputBudget: OutputBudget;
}

/**
 * The parts of an HTTP/2 connection that client and server share: framing, flow control, control frames and streams. A protocol error of
 * the peer becomes GOAWAY or RST_STREAM and is never thrown to the caller. Exceptions from handlers do propagate.
 *
 * Phases: "open"; "closing" after a final GOAWAY, when input is ignored; "closed".
 */
export abstract class Connection implements LinkReceiver {
  readonly link: ByteLink;
  readonly output: Output;
  readonly writer: FrameWriter;
  readonly outflow: Outflow;
  readonly encoder = new HpackEncoder();
  phase: "open" | "closing" | "closed" = "open";
  /** The peer's SETTINGS_MAX_CONCURRENT_STREAMS. */
  peerStreamsMax = Number.POSITIVE_INFINITY;
  /** When data was last received, in monotonic ms. */
  heardAtMs: number;

  protected readonly frames: FrameReader;
  protected readonly clock: Clock;
  protected readonly limits: ConnectionLimits;
  protected readonly decoder: HpackDecoder;
  protected readonly streams = new StreamTable<Stream>();
  protected readonly resets: ResetLedger;
  readonly controlBudget: TokenBucket;
  /** Highest stream id that the peer opened. */
  protected lastPeerStreamId = 0;
  /** Number of chunks read so far. */
  protected reads = 0;
  protected settingsReceived = false;
  /** Whether it was closed because the peer did not answer a PING. */
  wasSilent = false;

  readonly #atTurnEnd: AtTurnEnd;
  readonly #keepalive: Keepalive;
  readonly #backpressure: Backpressure;
  readonly #pauses = new Set<PauseReason>();
  #turnEndAsked = false;
  /** Number of streams that ended normally. The peer may still reset each of them once without penalty. */
  #finishedStreams = 0;
  /** The part of `writtenLateBytes` that has already earned control frames. */
  #earnedBytes = 0;
  readonly #inflow: Inflow;
  /** Streams answered while the peer was still sending. They are reset at the end of the turn if still open. */
  readonly #answeredEarly: number[] = [];
  #handshakeTimer: Timer | null;
  #closeTimer: Timer | null = null;

  constructor(link: ByteLink, limits: ConnectionLimits, context: ConnectionContext) {
    this.link = link;
    this.limits = limits;
    this.clock = context.clock;
    this.#atTurnEnd = context.atTurnEnd;
    this.output = new Output(link);
    this.writer = new FrameWriter(this.output);
    this.outflow = new Outflow({
      output: this.output,
      limits,
      budget: context.outputBudget,
      clock: context.clock,
      cut: () => this.destroy("output buffer limit exceeded: the peer is reading too slowly"),
    });
    this.decoder = new HpackDecoder(limits);
    this.resets = new ResetLedger(limits, context.clock);
    this.controlBudget = new TokenBucket(limits.controlFrames, context.clock);
    this.frames = new FrameReader(this, limits);
    this.#inflow = new Inflow(this.writer, limits);
    this.heardAtMs = context.clock.nowMs();
    this.#backpressure = new Backpressure(this, limits, context.clock, () =>
      this.destroy("write timed out: the peer has stopped reading"),
    );
    this.#keepalive = new Keepalive(this.#keepaliveTarget(), limits, context.clock);
    this.#handshakeTimer = context.clock.setTimer(limits.handshakeTimeoutMs, () => {
      this.#handshakeTimer = null;
      this.fail(ErrorCode.SETTINGS_TIMEOUT, "timed out waiting for SETTINGS");
    });
  }

  /** Sends a PING, and closes the connection if the peer does not respond. */
  protected checkLiveness(): void {
    this.#keepalive.pingNow();
  }

  #keepaliveTarget(): KeepaliveTarget {
    const connection = this;
    return {
      get heardAtMs() {
        connection.pollInput();
        return connection.heardAtMs;
      },
      get mayPing() {
        return connection.mayPing() && !connection.#backpressure.paused;
      },
      sendPing() {
        connection.writer.ping(false, KEEPALIVE_PING);
        connection.askFlush();
      },
      onSilence() {
        connection.wasSilent = true;
        connection.destroy("keepalive: no response to PING");
      },
    };
  }

  get streamCount(): number {
    return this.streams.size;
  }

  // ---- bytes in -------------------------------------------------------------------------------------------------

  onBytes(chunk: Buffer): void {
    if (this.phase !== "open") return;
    this.heardAtMs = this.clock.nowMs();
    this.read(chunk);
  }

  /** Updates `heardAtMs` for input that the link has received, but cannot deliver yet. */
  pollInput(): void {}

  read(chunk: Buffer): void {
    if (this.phase !== "open") return;
    this.reads += 1;
    try {
      this.frames.read(chunk);
      if (this.outflow.hasSenders) this.askFlush();
      this.wakeWaiting();
    } catch (error) {
      if (!(error instanceof ConnectionFault)) throw error;
      this.fail(error.code, error.message);
    }
  }

  /** Input is buffered by the kernel until every reason for pausing is cleared. */
  pauseReading(reason: PauseReason): void {
    if (this.#pauses.size === 0) this.link.pause();
    this.#pauses.add(reason);
  }

  resumeReading(reason: PauseReason): void {
    if (this.#pauses.delete(reason) && this.#pauses.size === 0) this.link.resume();
  }

  onData(
    id: number,
    endStream: boolean,
    flowBytes: number,
    bytes: Buffer,
    start: number,
    end: number,
  ): void {
    if (this.#inflow.consume(flowBytes)) this.askFlush();
    const stream = this.streams.get(id);
    if (stream === undefined) {
      this.onStrayFrame(id, "DATA");
    } else if (stream.remoteClosed) {
      this.faultStream(stream, ErrorCode.STREAM_CLOSED, "DATA after END_STREAM");
    } else if (stream.receiveWindow < flowBytes) {
      this.faultStream(stream, ErrorCode.FLOW_CONTROL_ERROR, "DATA exceeds the stream window");
    } else {
      stream.receiveWindow -= flowBytes;
      stream.consumedBytes += flowBytes;
      if (end > start) this.controlBudget.earn(2);
      else if (!endStream) this.countControlFrame();
      this.#onBody(stream, id, endStream, bytes, start, end);
    }
  }

  #onBody(
    stream: Stream,
    id: number,
    endStream: boolean,
    bytes: Buffer,
    start: number,
    end: number,
  ): void {
    if (stream.bodyBytesLeft >= 0) {
      stream.bodyBytesLeft -= end - start;
      if (stream.bodyBytesLeft < 0 || (endStream && stream.bodyBytesLeft > 0)) {
        const message = "body length differs from content-length";
        this.faultStream(stream, ErrorCode.PROTOCOL_ERROR, message);
        return;
      }
    }
    if (endStream) stream.remoteClosed = true;
    if (end > start) stream.onBody(bytes, start, end);
    // The call may have ended.
    if (stream.id !== id) return;
    if (endStream) this.endRemote(stream);
    else if (!stream.paused) this.giveBackWindow(stream);
  }

  /** The peer has closed its side of a stream that is still in the table. */
  protected endRemote(stream: Stream): void {
    const { id } = stream;
    stream.remoteClosed = true;
    stream.onRemoteEnd();
    if (stream.id === id && stream.localClosed) this.#finish(stream);
  }

  giveBackWindow(stream: Stream): void {
    if (this.#inflow.giveBack(stream)) this.askFlush();
  }

  /**
   * Handles a frame for a stream that is not in the table (RFC 9113 5.1). An idle stream is a connection error. A stream that we reset
   * recently is ignored, because the frame was in flight. Any other stream is closed, which is a stream error.
   */
  protected onStrayFrame(id: number, what: string): void {
    if (this.isIdle(id)) {
      throw new ConnectionFault(ErrorCode.PROTOCOL_ERROR, `${what} on an idle stream`);
    }
    if (this.resets.has(id)) return;
    this.resets.chargeFault();
    this.#writeReset(id, ErrorCode.STREAM_CLOSED);
  }

  // ---- control frames -------------------------------------------------------------------------------------------

  countControlFrame(): void {
    if (this.controlBudget.take()) return;
    this.#earnByLateData();
    if (this.controlBudget.take()) return;
    throw new ConnectionFault(ErrorCode.ENHANCE_YOUR_CALM, "too many control frames");
  }

  /** A peer may update both windows for each chunk that it reads, but not for each byte (CVE-2019-9511). */
  #earnByLateData(): void {
    const earned = Math.floor(
      (this.outflow.writtenLateBytes - this.#earnedBytes) / CONTROLLED_BYTES,
    );
    this.#earnedBytes += earned * CONTROLLED_BYTES;
    this.controlBudget.earn(earned);
  }

  onReset(id: number, code: number): void {
    const stream = this.streams.get(id);
    if (stream === undefined) {
      if (this.isIdle(id)) {
        throw new ConnectionFault(ErrorCode.PROTOCOL_ERROR, "RST_STREAM on an idle stream");
      }
      // When many calls time out together, both sides end them at the same time.
      if (this.#finishedStreams > 0) this.#finishedStreams -= 1;
      else this.countControlFrame();
      return;
    }
    // A client may cancel any number of pending calls. Only a reset in the same chunk as its request counts as a rapid reset.
    if (this.reads === stream.openedAtRead) this.resets.chargeReset();
    this.#lose(stream, { kind: "reset", code });
  }

  onWindowUpdate(id: number, increment: number): void {
    this.countControlFrame();
    if (id === 0) {
      if (increment === 0) {
        throw new ConnectionFault(ErrorCode.PROTOCOL_ERROR, "WINDOW_UPDATE with an increment of 0");
      }
      this.outflow.widen(increment);
      return;
    }
    const stream = this.streams.get(id);
    if (stream === undefined) {
      if (!this.isIdle(id)) return;
      throw new ConnectionFault(ErrorCode.PROTOCOL_ERROR, "WINDOW_UPDATE on an idle stream");
    }
    if (increment === 0) {
      this.faultStream(stream, ErrorCode.PROTOCOL_ERROR, "WINDOW_UPDATE with an increment of 0");
    } else if (!this.outflow.widenStream(stream, increment)) {
      this.faultStream(stream, ErrorCode.FLOW_CONTROL_ERROR, "stream window exceeds 2^31-1");
    }
  }

  onSettings(bytes: Buffer, start: number, end: number): void {
    this.countControlFrame();
    applySettings(this, this.streams.values(), bytes, start, end);
    if (!this.settingsReceived) {
      this.settingsReceived = true;
      this.#handshakeTimer?.cancel();
      this.#handshakeTimer = null;
      this.#keepalive.start();
    }
    this.writer.settingsAck();
    this.askFlush();
    this.onPeerSettings();
  }

  onPing(ack: boolean, bytes: Buffer, start: number): void {
    if (ack) {
      this.onPingAck(bytes, start);
      return;
    }
    this.countControlFrame();
    this.onPeerPing(bytes.subarray(start, start + 8));
  }

  protected answerPing(payload: Uint8Array): void {
    if (this.phase !== "open") return;
    this.writer.ping(true, payload);
    this.askFlush();
  }

  // ---- what differs between the two ends ------------------------------------------------------------------------

  /** A complete header block. It must be decoded even if its stream is refused, to keep the HPACK table in sync. */
  abstract onHeaderBlock(
    id: number,
    endStream: boolean,
    block: Buffer,
    start: number,
    end: number,
  ): void;
  abstract onGoAway(lastStreamId: number, code: number, debugText: string): void;
  protected abstract isIdle(id: number): boolean;
  protected abstract onPeerSettings(): void;
  /** Must respond with {@link answerPing}. */
  protected abstract onPeerPing(payload: Uint8Array): void;
  protected abstract onPingAck(bytes: Buffer, start: number): void;
  /** Whether a keepalive PING may be sent now. */
  protected abstract mayPing(): boolean;
  /** The link is closed and all streams have ended. No further callbacks follow. */
  protected abstract onConnectionClosed(reason: string): void;

  // ---- frames out -----------------------------------------------------------------------------------------------

  writeHeaders(id: number, endStream: boolean, block: Buffer): void {
    this.writer.headers(id, endStream, block);
    this.askFlush();
  }

  /** Closes our side after END_STREAM was written. */
  endLocal(stream: Stream): void {
    assert(!stream.localClosed, "the local side of the stream is already closed");
    stream.localClosed = true;
    if (stream.remoteClosed) this.#finish(stream);
    else this.onLocalEnd(stream);
  }

  protected onLocalEnd(_stream: Stream): void {}

  /** The response is complete, so a peer that is still sending is asked to stop (RFC 9113 8.1). */
  protected resetIfStillOpen(stream: Stream): void {
    this.#answeredEarly.push(stream.id);
  }

  /** Resets a stream locally, without reporting a loss to its call. */
  abandon(stream: Stream, code: ErrorCode): void {
    if (stream.id === 0 || this.streams.get(stream.id) !== stream) return;
    this.#resetNow(stream, code);
    stream.localClosed = true;
    stream.remoteClosed = true;
    this.#finish(stream);
  }

  /** Handles a stream error (RFC 9113 5.4.2). */
  faultStream(stream: Stream, code: ErrorCode, message: string): void {
    this.resets.chargeFault();
    this.#resetNow(stream, code);
    this.#lose(stream, { kind: "fault", code, message });
  }

  /** Resets a stream that has no Stream object. */
  protected refuse(id: number, code: ErrorCode): void {
    this.resets.remember(id);
    this.#writeReset(id, code);
  }

  /** Resets a stream that was answered without a Stream object, and whose request is incomplete. */
  protected resetUnseen(id: number): void {
    this.resets.remember(id);
    this.#writeReset(id, ErrorCode.NO_ERROR);
  }

  /** Part of the connection preface. */
  protected openInflow(): void {
    this.#inflow.open();
    this.askFlush();
  }

  #resetNow(stream: Stream, code: ErrorCode): void {
    this.resets.remember(stream.id);
    this.#writeReset(stream.id, code);
  }

  #writeReset(id: number, code: ErrorCode): void {
    this.writer.reset(id, code);
    this.askFlush();
  }

  // ---- the end of a turn ----------------------------------------------------------------------------------------

  /** Schedules a single write, at the end of the turn, for all of this turn's output. */
  askFlush(): void {
    if (this.output.bufferedBytes > EARLY_FLUSH_BYTES) this.output.flush();
    if (this.#turnEndAsked) return;
    this.#turnEndAsked = true;
    this.#atTurnEnd(this.#onTurnEnd);
  }

  readonly #onTurnEnd = (): void => {
    this.#turnEndAsked = false;
    if (this.phase !== "open") return;
    if (this.#answeredEarly.length > 0) this.#resetAnsweredEarly();
    this.beforeFlush();
    this.#pumpAndFlush();
    this.wakeWaiting();
    this.#updateBackpressure();
  };

  /** Flushes the output now. The rest of the end-of-turn work still runs later. */
  flushEarly(): void {
    if (this.phase !== "open") return;
    this.beforeFlush();
    this.output.flush();
  }

  /** The last chance to add to this turn's output. */
  protected beforeFlush(): void {}

  #resetAnsweredEarly(): void {
    for (const id of this.#answeredEarly) {
      const stream = this.streams.get(id);
      if (stream !== undefined) this.abandon(stream, ErrorCode.NO_ERROR);
    }
    this.#answeredEarly.length = 0;
  }

  #pumpAndFlush(): void {
    do {
      this.outflow.pump();
      this.output.flush();
    } while (!this.output.writing && this.outflow.hasSenders);
  }

  #updateBackpressure(): void {
    if (this.phase !== "open") return;
    this.#backpressure.update(this.output.bufferedBytes, this.hasEnoughToDo());
  }

  /** Resumes the senders that were waiting for room. Must not be called from inside a handler. */
  protected wakeWaiting(): void {
    this.outflow.wakeDrained();
  }

  /** Whether reading should pause until the peer has read its responses. */
  protected hasEnoughToDo(): boolean {
    return false;
  }

  onWritten(): void {
    if (this.phase === "closed") return;
    this.output.onWritten();
    this.#backpressure.stop();
    if (this.phase === "closing") {
      this.#endLink();
      return;
    }
    this.#pumpAndFlush();
    this.wakeWaiting();
    this.#updateBackpressure();
  }

  // ---- streams and the end --------------------------------------------------------------------------------------

  #finish(stream: Stream): void {
    this.streams.delete(stream.id);
    this.#finishedStreams += 1;
    this.outflow.drop(stream);
    stream.onFinished();
    this.onStreamGone();
  }

  #lose(stream: Stream, loss: StreamLoss): void {
    this.streams.delete(stream.id);
    this.outflow.drop(stream);
    stream.localClosed = true;
    stream.remoteClosed = true;
    stream.onLost(loss);
    this.onStreamGone();
  }

  protected loseStream(stream: Stream, loss: StreamLoss): void {
    this.#lose(stream, loss);
  }

  protected onStreamGone(): void {}

  /** Handles a connection error: sends GOAWAY and ignores further input (RFC 9113 5.4.1). */
  fail(code: ErrorCode, message: string): void {
    if (this.phase !== "open") return;
    this.writer.goAway(this.lastPeerStreamId, code, message);
    this.shutDown(message);
  }

  /** Flushes the output, and ends the link and all streams. The socket is destroyed after LINGER_MS at the latest. */
  protected shutDown(reason: string): void {
    if (this.phase !== "open") return;
    this.phase = "closing";
    this.#endLink();
    this.#closeTimer = this.clock.setTimer(LINGER_MS, () => this.link.destroy());
    this.#loseAll(reason);
  }

  #endLink(): void {
    this.output.flush();
    if (!this.output.writing) this.link.end();
  }

  /** Closes the connection immediately, without GOAWAY. */
  destroy(reason: string): void {
    if (this.phase === "closed") return;
    this.link.destroy();
    this.#close(reason);
  }

  onClosed(cause: Error | null): void {
    this.#close(cause === null ? "connection closed" : cause.message);
  }

  #close(reason: string): void {
    if (this.phase === "closed") return;
    this.phase = "closed";
    this.output.close();
    this.#handshakeTimer?.cancel();
    this.#keepalive.stop();
    this.#closeTimer?.cancel();
    this.#backpressure.stop();
    this.#loseAll(reason);
    this.onConnectionClosed(reason);
  }

  #loseAll(reason: string): void {
    for (const stream of this.streams.values()) {
      if (this.streams.get(stream.id) !== stream) continue;
      this.#lose(stream, { kind: "disconnected", message: reason });
    }
  }
}
