import { formatTimeout, HeaderCache, type ResponseHead, readResponseHead } from "../grpc/heads.ts";
import { Connection, type ConnectionContext } from "../http2/connection.ts";
import {
  ConnectionFault,
  ErrorCode,
  errorCodeName,
  Flag,
  FRAME_HEADER_BYTES,
  FrameType,
  PREFACE,
  Setting,
  STREAM_ID_MAX,
  settingsFrame,
  writeFrameHeader,
  writeUint32,
} from "../http2/frame.ts";
import type { ConnectionLimits } from "../http2/limits.ts";
import type { ByteLink } from "../http2/link.ts";
import { MESSAGE_PREFIX_BYTES } from "../http2/stream.ts";
import type { CallConnection, ClientCall, UnaryClientCall } from "./client-call.ts";
import { isSlowUpload, type WatchedCall } from "./routing/watched-call.ts";

const USER_AGENT = "conclave-rpc/0.1";
/** The GOAWAY debug data for a client that pings too often. */
const TOO_MANY_PINGS = "too_many_pings";
const PING = new Uint8Array(8);
/** The number of methods whose encoded header prefix is cached, per connection. */
const CACHED_METHODS_MAX = 64;
/** The limit of `gapMs`, and the fraction of it that remains after a shorter wait. */
const GAP = { maxMs: 2_500, decay: 7 / 8 } as const;

/** Receives the state changes of a client connection. */
export interface ClientConnectionOwner {
  /** The peer's SETTINGS arrived, so calls may be made. */
  onReady(): void;
  /** The connection may accept another call now. */
  onRoom(): void;
  /** The connection accepts no new calls. Those in progress continue. */
  onDraining(reason: string): void;
  onGone(reason: string): void;
  /** The next connection must ping less often. */
  onTooManyPings(): void;
}

interface MethodPrefix {
  readonly block: Buffer;
  readonly generation: number;
}

/** The client side of an HTTP/2 connection. */
export class ClientConnection extends Connection implements CallConnection {
  readonly endpoint: string;
  /** Whether the peer accepted calls and then asked for a new connection, as proxies do after a number of requests. */
  wasRecycled = false;
  /** When {@link ping} sent the PING that is still unanswered. Monotonic ms. */
  pingedAtMs: number | null = null;
  receivingAtMs = Number.NEGATIVE_INFINITY;
  transferMs = 0;
  gapMs = 0;
  /** Whether the last chunk has ended with an incomplete message. */
  #isInsideMessage = false;
  /** Whether a part of a TLS record has arrived since that chunk. */
  #isInsideRecord = false;
  /** Whether a timer has run since `heardAtMs`. Otherwise this process may have been blocked. */
  #wasPolled = false;
  /** The link's `encryptedBytes` at `heardAtMs`. */
  #encryptedBytes: number | undefined;
  readonly #authority: string;
  readonly #owner: ClientConnectionOwner;
  readonly #prefixes = new Map<string, MethodPrefix>();
  readonly #heads: HeaderCache<ResponseHead>;
  #nextStreamId = 1;
  #draining = false;
  /** Servers penalize frequent PINGs unless they have responded to a call in between. Monotonic ms. */
  #mayPingFromMs = Number.NEGATIVE_INFINITY;
  /** The reason in the peer's GOAWAY, reported to the calls that fail afterwards. */
  #goAwayReason: string | null = null;

  constructor(
    link: ByteLink,
    endpoint: string,
    authority: string,
    limits: ConnectionLimits,
    context: ConnectionContext,
    owner: ClientConnectionOwner,
  ) {
    super(link, limits, context);
    this.endpoint = endpoint;
    this.#authority = authority;
    this.#owner = owner;
    this.#encryptedBytes = link.encryptedBytes;
    this.#heads = new HeaderCache(this.decoder, readResponseHead);
    this.writer.raw(PREFACE);
    this.writer.raw(
      settingsFrame([
        [Setting.ENABLE_PUSH, 0],
        [Setting.INITIAL_WINDOW_SIZE, limits.streamWindowBytes],
        [Setting.MAX_HEADER_LIST_SIZE, limits.headerListBytesMax],
      ]),
    );
    this.openInflow();
  }

  get calls(): readonly ClientCall[] {
    return this.streams.values() as ClientCall[];
  }

  /** Whether one more call may be made now. A stream that its owner reopens need not wait until a stale connection has responded. */
  hasRoomFor(call: WatchedCall): boolean {
    const isReopened = call.options.failover !== undefined && !call.isUnary;
    return (
      this.phase === "open" &&
      this.settingsReceived &&
      !this.#draining &&
      this.streams.size < this.peerStreamsMax &&
      (isReopened || !this.isStale)
    );
  }

  /** The keepalive covers a connection that has streams, unless this process was frozen for longer than that takes. */
  get isStale(): boolean {
    const { keepaliveTimeMs, keepaliveTimeoutMs } = this.limits;
    const isCovered = this.streams.size > 0 && this.pingedAtMs === null;
    const silentMs = this.clock.nowMs() - this.heardAtMs;
    return silentMs >= keepaliveTimeMs + (isCovered ? keepaliveTimeoutMs : 0);
  }

  /** Sends a PING, unless one is unanswered. The lack of a response closes only a stale connection: on another, a write may be waiting. */
  ping(): void {
    const [nowMs, isStale] = [this.clock.nowMs(), this.isStale];
    if (this.phase !== "open" || this.pingedAtMs !== null) return;
    if (!isStale && nowMs < this.#mayPingFromMs) return;
    this.pingedAtMs = nowMs;
    this.#mayPingFromMs = nowMs + this.limits.keepaliveTimeMs;
    if (isStale) this.checkLiveness();
    else this.writer.ping(false, PING);
    this.askFlush();
  }

  // ---- requests -------------------------------------------------------------------------------------------------

  /** Assigns a stream to a call. Requires: `hasRoomFor(call)`. */
  open(call: ClientCall): void {
    call.id = this.#nextStreamId;
    this.#nextStreamId += 2;
    call.sendWindow = this.outflow.initialStreamWindow;
    call.receiveWindow = this.limits.streamWindowBytes;
    call.reader.reset(this.limits.messageBytesMax);
    this.streams.add(call.id, call);
    call.onSent(this);
    if (this.#nextStreamId > STREAM_ID_MAX) this.#stopOpening("stream ids exhausted");
  }

  openUnary(call: UnaryClientCall): void {
    this.open(call);
    const block = this.#headBlock(call);
    const { request } = call;
    const bytes = request.length + MESSAGE_PREFIX_BYTES;
    if (this.outflow.fits(call, request.length) && block.length < SMALL_BLOCK_BYTES) {
      const { output } = this;
      let at = output.reserve(2 * FRAME_HEADER_BYTES + block.length + bytes);
      const out = output.bytes;
      at = writeFrameHeader(out, at, block.length, FrameType.HEADERS, Flag.END_HEADERS, call.id);
      block.copy(out, at);
      at += block.length;
      at = writeFrameHeader(out, at, bytes, FrameType.DATA, Flag.END_STREAM, call.id);
      out[at] = 0;
      at = writeUint32(out, at + 1, request.length);
      out.set(request, at);
      this.outflow.window -= bytes;
      this.endLocal(call);
      this.askFlush();
    } else {
      this.writeHeaders(call.id, false, block);
      this.sendOn(call, request);
      call.endQueued = true;
      if (call.queuedBytes === 0) this.writeEnd(call);
    }
  }

  openStream(call: ClientCall): void {
    if (this.isStale) this.ping();
    this.open(call);
    this.writeHeaders(call.id, false, this.#headBlock(call));
    // Messages queued before the connection existed are sent now, as far as flow control allows.
    this.outflow.adopt(call);
    if (call.endQueued && call.queuedBytes === 0 && !call.localClosed) this.writeEnd(call);
  }

  #headBlock(call: ClientCall): Buffer {
    const { encoder } = this;
    const { metadata, renewTimeoutMs } = call.options;
    const known = this.#prefixes.get(call.method);
    encoder.begin();
    if (known !== undefined && known.generation === encoder.generation) encoder.append(known.block);
    else this.#encodePrefix(call.method);
    for (const name in metadata) encoder.field(name, metadata[name]!);
    if (call.deadlineMs !== Number.POSITIVE_INFINITY && renewTimeoutMs === undefined) {
      encoder.passingField("grpc-timeout", formatTimeout(call.deadlineMs - this.clock.nowMs()));
    }
    return encoder.end();
  }

  #encodePrefix(method: string): void {
    const { encoder } = this;
    const before = encoder.generation;
    encoder.field(":method", "POST");
    encoder.field(":scheme", this.link.encrypted ? "https" : "http");
    encoder.field(":path", method);
    encoder.field(":authority", this.#authority);
    encoder.field("te", "trailers");
    encoder.field("content-type", "application/grpc");
    encoder.field("user-agent", USER_AGENT);
    if (encoder.generation !== before) return;
    if (this.#prefixes.size >= CACHED_METHODS_MAX) this.#prefixes.clear();
    this.#prefixes.set(method, { block: encoder.endAsCopy(), generation: before });
  }

  sendOn(call: ClientCall, message: Uint8Array): boolean {
    this.controlBudget.earn(2);
    const writable = this.outflow.send(call, message);
    this.askFlush();
    return writable;
  }

  isWritable(call: ClientCall): boolean {
    return this.outflow.writable(call);
  }

  writeEnd(call: ClientCall): void {
    this.writer.endStream(call.id);
    this.endLocal(call);
    this.askFlush();
  }

  // ---- responses ------------------------------------------------------------------------------------------------

  /** Only the client opens streams, because server push is disabled. */
  protected isIdle(id: number): boolean {
    return id % 2 === 0 || id >= this.#nextStreamId;
  }

  onHeaderBlock(id: number, endStream: boolean, block: Buffer, start: number, end: number): void {
    const head = this.#heads.read(block, start, end);
    const stream = this.streams.get(id);
    if (stream === undefined) {
      this.onStrayFrame(id, "HEADERS");
      return;
    }
    if (stream.remoteClosed) {
      this.faultStream(stream, ErrorCode.STREAM_CLOSED, "HEADERS after END_STREAM");
      return;
    }
    this.controlBudget.earn(1);
    this.#mayPingFromMs = Number.NEGATIVE_INFINITY;
    const call = stream as ClientCall;
    if (head === null) {
      const text = "response headers larger than the limit";
      this.faultStream(stream, ErrorCode.ENHANCE_YOUR_CALM, text);
      return;
    }
    if (endStream) call.remoteClosed = true;
    call.onHead(head, endStream);
    if (endStream && call.id === id) this.endRemote(call);
  }

  get isInsideFrame(): boolean {
    return this.#isInsideRecord || this.frames.isInsideFrame;
  }

  override onBytes(chunk: Buffer): void {
    if (this.phase !== "open") return;
    this.#onInput();
    this.#isInsideMessage = this.#isInsideRecord = false;
    this.read(chunk);
  }

  /** A TLS record of 16 KiB can take longer than a connection may be silent. */
  override pollInput(): void {
    this.#wasPolled = true;
    if (this.phase !== "open" || this.link.encryptedBytes === this.#encryptedBytes) return;
    this.#onInput();
    this.#isInsideRecord = true;
  }

  #onInput(): void {
    const nowMs = this.clock.nowMs();
    if (this.isInsideFrame || this.#isInsideMessage) {
      const waitedMs = nowMs - this.heardAtMs;
      this.transferMs += waitedMs;
      const gapMs = this.#wasPolled ? Math.min(GAP.maxMs, waitedMs) : 0;
      this.gapMs = Math.max(gapMs, this.gapMs * GAP.decay);
      this.receivingAtMs = nowMs;
    }
    this.heardAtMs = nowMs;
    this.#wasPolled = false;
    this.#encryptedBytes = this.link.encryptedBytes;
  }

  override onData(
    id: number,
    endStream: boolean,
    flowBytes: number,
    bytes: Buffer,
    start: number,
    end: number,
  ): void {
    super.onData(id, endStream, flowBytes, bytes, start, end);
    const call = this.streams.get(id) as ClientCall | undefined;
    this.#isInsideMessage = call?.isReceiving ?? false;
    if (!call?.isReceiving) return;
    call.hasProgressed = true;
    this.receivingAtMs = this.heardAtMs;
  }

  /** Usually a response that was in flight when its call was cancelled. */
  protected override onStrayFrame(id: number, what: string): void {
    if (this.isIdle(id)) {
      throw new ConnectionFault(ErrorCode.PROTOCOL_ERROR, `${what} on an idle stream`);
    }
    this.countControlFrame();
  }

  // ---- the connection -------------------------------------------------------------------------------------------

  onGoAway(lastStreamId: number, code: number, debugText: string): void {
    const said = debugText === "" ? errorCodeName(code) : `${errorCodeName(code)} ${debugText}`;
    this.#goAwayReason = `server sent GOAWAY ${said}`;
    this.wasRecycled = code === ErrorCode.NO_ERROR && lastStreamId > 0 && this.#nextStreamId > 1;
    if (debugText === TOO_MANY_PINGS) this.#owner.onTooManyPings();
    this.#stopOpening(this.#goAwayReason);
    for (const stream of this.streams.values()) {
      if (stream.id <= lastStreamId || this.streams.get(stream.id) !== stream) continue;
      this.loseStream(stream, { kind: "unseen", message: this.#goAwayReason });
    }
    this.#closeIfDone();
  }

  #stopOpening(reason: string): void {
    if (this.#draining) return;
    this.#draining = true;
    this.#owner.onDraining(reason);
  }

  #closeIfDone(): void {
    if (this.#draining && this.streams.size === 0) this.shutDown("drained");
  }

  protected override onStreamGone(): void {
    if (this.#draining) this.#closeIfDone();
    else this.#owner.onRoom();
  }

  /** Drains the connection: calls in progress finish, and no new ones start. */
  retire(): void {
    this.#stopOpening("endpoint removed");
    this.#closeIfDone();
  }

  protected onPeerSettings(): void {
    this.#owner.onReady();
  }

  protected onPeerPing(payload: Uint8Array): void {
    this.answerPing(payload);
  }

  protected onPingAck(): void {
    this.pingedAtMs = null;
    this.#owner.onRoom();
  }

  /** grpc-go and etcd penalize PINGs on connections without calls, so ping only if a call is open or waiting. */
  protected mayPing(): boolean {
    if (this.calls.some(isSlowUpload)) return false; // The PING would wait behind it.
    return this.streams.size > 0 || this.pingedAtMs !== null;
  }

  protected onConnectionClosed(reason: string): void {
    this.#owner.onGone(this.#goAwayReason ?? reason);
  }
}

/** Larger header blocks take the slow path, which can split them into frames. */
const SMALL_BLOCK_BYTES = 8 * 1024;
