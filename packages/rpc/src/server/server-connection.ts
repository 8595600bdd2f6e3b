import { type ByteString, NO_BYTES, Status, type StatusCode } from "@conclave/base";
import {
  encodeGrpcMessage,
  HeaderCache,
  type RequestHead,
  readRequestHead,
} from "../grpc/heads.ts";
import { Connection, type ConnectionContext } from "../http2/connection.ts";
import {
  ConnectionFault,
  ErrorCode,
  Flag,
  FRAME_HEADER_BYTES,
  FrameType,
  Setting,
  STREAM_ID_MAX,
  settingsFrame,
  writeFrameHeader,
  writeUint32,
} from "../http2/frame.ts";
import { FieldKind } from "../http2/header-field.ts";
import type { ServerLimits } from "../http2/limits.ts";
import type { ByteLink, PeerAddress } from "../http2/link.ts";
import { ResponseBacklog } from "../http2/response-backlog.ts";
import type { Route } from "../http2/route.ts";
import type { Stream } from "../http2/stream.ts";
import { MESSAGE_PREFIX_BYTES } from "../http2/stream.ts";
import { DeferredPings, PING_MEASURED_BYTES } from "./deferred-pings.ts";
import type { InputBudget } from "./input-budget.ts";
import {
  DEADLINE_TEXT,
  ServerCall,
  type ServerCallConnection,
  StreamServerCall,
  UnaryServerCall,
} from "./server-call.ts";
import type { Method, ServerCore } from "./server-core.ts";
import { type WebConnection, type WebHead, type WebRequest, WebServerCall } from "./web-call.ts";

/** The acknowledgement of this PING shows that every request sent before our GOAWAY has arrived (RFC 9113 6.8). */
const DRAIN_PING = Buffer.from("drain\0\0\0", "latin1");

/** Tells whether a connection ended because the client's process exited: see peer-exit.ts. */
export interface ExitWatch {
  readonly route: Route;
  /** Becomes true just before the connection's calls are cancelled. Meaningful only if the client announces every close. */
  readonly hasExited: boolean;
}

/** The server's end of a connection. */
export class ServerConnection extends Connection implements ServerCallConnection, WebConnection {
  readonly backlog = new ResponseBacklog();
  readonly inputBudget: InputBudget;
  readonly overloadText: string;
  readonly #core: ServerCore;
  readonly #onGone: (connection: ServerConnection) => void;
  readonly #limits: ServerLimits;
  readonly #heads: HeaderCache<RequestHead>;
  /** The cached headers and trailers of a successful response, and the encoder generations for which they are valid. */
  #okHead: Buffer = Buffer.alloc(0);
  #okHeadGeneration = -1;
  #okTrailers: Buffer = Buffer.alloc(0);
  #okTrailersGeneration = -1;

  #draining: "no" | "announced" | "final" = "no";
  /** Responses sent in total, and as of the last PING. A PING that follows a response may be a bandwidth probe, and is allowed. */
  #answers = 0;
  #answersAtPing = -1;
  /** The values of `writtenLateBytes` and `writtenBytes` at the last PING. */
  #writtenLateBytes = 0;
  #writtenBytes = 0;
  #lastPingMs = Number.NEGATIVE_INFINITY;
  #pingStrikes = 0;
  readonly #deferredPings: DeferredPings;
  #hasGoAway = false;
  #exitWatch: ExitWatch | null = null;

  constructor(
    link: ByteLink,
    core: ServerCore,
    context: ConnectionContext,
    onGone: (connection: ServerConnection) => void,
  ) {
    super(link, core.limits, context);
    this.#deferredPings = new DeferredPings(context.clock, (payload) => this.answerPing(payload));
    this.#core = core;
    this.inputBudget = core.inputBudget;
    this.overloadText = core.overload.text;
    this.#onGone = onGone;
    this.#heads = new HeaderCache(this.decoder, readRequestHead);
    this.#limits = core.limits;
    this.frames.expectPreface();
    this.writer.raw(
      settingsFrame([
        [Setting.MAX_CONCURRENT_STREAMS, this.#limits.concurrentStreamsMax],
        [Setting.INITIAL_WINDOW_SIZE, this.#limits.streamWindowBytes],
        [Setting.MAX_HEADER_LIST_SIZE, this.#limits.headerListBytesMax],
      ]),
    );
    this.openInflow();
  }

  override onBytes(chunk: Buffer): void {
    if (this.phase !== "open") return;
    this.heardAtMs = this.clock.nowMs();
    this.#core.input.receive(this, chunk);
  }

  get peer(): PeerAddress {
    return this.link.peer;
  }

  /** See {@link ConnectedClient}. */
  get user(): ByteString {
    for (const stream of this.streams.values()) {
      if (stream instanceof ServerCall && stream.user !== "") return stream.user;
    }
    return NO_BYTES;
  }

  protected isIdle(id: number): boolean {
    return id > this.lastPeerStreamId || id % 2 === 0;
  }

  // ---- requests -------------------------------------------------------------------------------------------------

  onHeaderBlock(id: number, endStream: boolean, block: Buffer, start: number, end: number): void {
    if (id > this.lastPeerStreamId && id % 2 === 1) {
      this.lastPeerStreamId = id;
      this.#open(id, endStream, this.#heads.read(block, start, end));
      return;
    }
    this.decoder.decode(block, start, end);
    const stream = this.streams.get(id);
    if (stream !== undefined) this.#onTrailers(stream, endStream);
    else if (!this.resets.has(id)) {
      throw new ConnectionFault(ErrorCode.PROTOCOL_ERROR, `unexpected HEADERS on stream ${id}`);
    }
  }

  /** HEADERS on an open stream are trailers, which end the request (RFC 9113 8.1). gRPC does not use their content. */
  #onTrailers(stream: Stream, endStream: boolean): void {
    if (stream.remoteClosed) {
      this.faultStream(stream, ErrorCode.STREAM_CLOSED, "HEADERS after END_STREAM");
      return;
    }
    const pseudo = this.decoder.fields.some(
      ({ kind }) =>
        (kind >= FieldKind.METHOD && kind <= FieldKind.STATUS) || kind === FieldKind.MALFORMED,
    );
    if (!endStream || pseudo) {
      this.faultStream(stream, ErrorCode.PROTOCOL_ERROR, "malformed trailers");
      return;
    }
    if (stream.bodyBytesLeft > 0) {
      this.faultStream(stream, ErrorCode.PROTOCOL_ERROR, "body shorter than content-length");
      return;
    }
    this.endRemote(stream);
  }

  #open(id: number, endStream: boolean, head: RequestHead | null): void {
    this.controlBudget.earn(2);
    if (this.#draining === "final" || this.streams.size >= this.#limits.concurrentStreamsMax) {
      this.resets.chargeReset();
      this.refuse(id, ErrorCode.REFUSED_STREAM);
      return;
    }
    if (head?.verdict === "malformed") {
      this.resets.chargeFault();
      this.refuse(id, ErrorCode.PROTOCOL_ERROR);
      return;
    }
    if (endStream && head !== null && head.contentLength > 0) {
      this.resets.chargeFault();
      this.refuse(id, ErrorCode.PROTOCOL_ERROR);
      return;
    }
    if (head === null) {
      const text = `header list larger than max (${this.#limits.headerListBytesMax} bytes)`;
      this.#reject(id, endStream, "200", Status.RESOURCE_EXHAUSTED, text);
      return;
    }
    if (!this.#core.overload.allowsCalls(this.#core.callCount + 1, this.streams.size, this)) {
      const httpStatus = head.verdict === "call" ? "200" : "429";
      this.#reject(id, endStream, httpStatus, Status.RESOURCE_EXHAUSTED, this.overloadText);
      return;
    }
    const method = head.verdict === "call" ? this.#core.methods.get(head.path) : undefined;
    if (method === undefined) {
      this.#rejectHead(id, endStream, head);
      return;
    }
    // The deadline passed while the client was sending the call, so nobody waits for its result.
    if (head.timeoutMs === 0) {
      method.counts.started += 1;
      method.counts.onEnd(Status.DEADLINE_EXCEEDED, 0);
      this.#reject(id, endStream, "200", Status.DEADLINE_EXCEEDED, DEADLINE_TEXT);
      return;
    }
    if (method.kind === "unary") this.#openUnary(id, endStream, head, method);
    else this.#openStream(id, endStream, head, method);
  }

  #openUnary(
    id: number,
    endStream: boolean,
    head: RequestHead,
    method: Method & { readonly kind: "unary" },
  ): void {
    const call = new UnaryServerCall(method.handler);
    this.#register(call, id, endStream, head, method);
    if (endStream) this.endRemote(call);
  }

  #openStream(
    id: number,
    endStream: boolean,
    head: RequestHead,
    method: Method & { readonly kind: "stream" },
  ): void {
    const call = new StreamServerCall();
    this.#register(call, id, endStream, head, method);
    call.attach(method.opener(call));
    if (call.id !== id) return;
    if (!call.headSent && !call.endQueued) this.writeResponseHead(call);
    if (endStream) this.endRemote(call);
  }

  #register(
    call: ServerCall,
    id: number,
    endStream: boolean,
    head: RequestHead,
    { counts }: Method,
  ): void {
    counts.started += 1;
    call.counts = counts;
    call.startedMs = this.heardAtMs;
    call.id = id;
    call.connection = this;
    call.path = head.path;
    call.metadata = head.metadata;
    call.peer = this.link.peer;
    call.sendWindow = this.outflow.initialStreamWindow;
    call.openedAtRead = this.reads;
    call.receiveWindow = this.#limits.streamWindowBytes;
    call.bodyBytesLeft = head.contentLength;
    call.remoteClosed = endStream;
    call.reader.bytesMax = this.#limits.messageBytesMax;
    call.reader.encoding = head.encoding;
    this.streams.add(id, call);
    this.#core.callCount += 1;
    if (head.timeoutMs === null) {
      call.deadlineMs = Number.POSITIVE_INFINITY;
    } else {
      call.deadlineMs = this.clock.nowMs() + head.timeoutMs;
      this.#core.deadlines.add(call);
    }
  }

  isWritable(call: ServerCall): boolean {
    return this.outflow.writable(call);
  }

  dropQueue(call: ServerCall): void {
    this.outflow.drop(call);
  }

  countEnd(call: ServerCall, code: StatusCode): void {
    call.counts?.onEnd(code, this.clock.nowMs() - call.startedMs);
    call.counts = null;
  }

  forgetDeadline(call: ServerCall): void {
    if (call.expirySlot >= 0) this.#core.deadlines.remove(call);
  }

  #rejectHead(id: number, endStream: boolean, head: RequestHead): void {
    switch (head.verdict) {
      case "not-post":
        if (this.#core.onWebRequest !== null) {
          this.#openWeb(id, endStream, head, this.#core.onWebRequest);
          return;
        }
        this.#reject(id, endStream, "405", Status.INTERNAL, "the HTTP method must be POST");
        return;
      case "not-grpc":
        // A request for the path of a gRPC method was meant as a gRPC call.
        if (this.#core.onWebRequest !== null && !this.#core.methods.has(head.path)) {
          this.#openWeb(id, endStream, head, this.#core.onWebRequest);
          return;
        }
        this.#reject(id, endStream, "415", Status.UNKNOWN, "invalid gRPC request content-type");
        return;
      case "bad-timeout":
        this.#reject(id, endStream, "200", Status.INTERNAL, "malformed grpc-timeout");
        return;
      default: {
        const { code, message } = this.#core.fallback(head.path);
        this.#reject(id, endStream, "200", code, message);
        return;
      }
    }
  }

  #openWeb(
    id: number,
    endStream: boolean,
    head: RequestHead,
    onWebRequest: (request: WebRequest) => void,
  ): void {
    const call = new WebServerCall(this, head, this.link.peer);
    call.id = id;
    call.sendWindow = this.outflow.initialStreamWindow;
    call.receiveWindow = this.#limits.streamWindowBytes;
    call.openedAtRead = this.reads;
    call.bodyBytesLeft = head.contentLength;
    call.remoteClosed = endStream;
    this.streams.add(id, call);
    this.#core.callCount += 1;
    onWebRequest(call);
    if (endStream && call.id === id) this.endRemote(call);
  }

  writeWebHead(call: WebServerCall, { status, headers }: WebHead): void {
    const { encoder } = this;
    encoder.begin();
    encoder.field(":status", String(status));
    for (const [name, value] of headers) encoder.passingField(name, value);
    this.#answers += 1;
    this.writeHeaders(call.id, false, encoder.end());
  }

  writeWebPiece(call: WebServerCall, piece: Buffer): boolean {
    this.#answers += 1;
    this.controlBudget.earn(2);
    const writable = this.outflow.sendPiece(call, piece);
    this.askFlush();
    return writable;
  }

  resetWeb(call: WebServerCall): void {
    this.abandon(call, ErrorCode.INTERNAL_ERROR);
  }

  writeWebEnd(call: WebServerCall): void {
    this.writer.endStream(call.id);
    this.endLocal(call);
    this.askFlush();
  }

  /** Sends a trailers-only response without creating a Stream. */
  #reject(
    id: number,
    endStream: boolean,
    httpStatus: string,
    code: StatusCode,
    text: string,
  ): void {
    const { encoder } = this;
    encoder.begin();
    encoder.field(":status", httpStatus);
    encoder.field("content-type", "application/grpc");
    encoder.field("grpc-status", String(code));
    encoder.passingField("grpc-message", encodeGrpcMessage(text));
    this.writeHeaders(id, true, encoder.end());
    this.#answers += 1;
    if (!endStream) this.resetUnseen(id);
  }

  // ---- answers --------------------------------------------------------------------------------------------------

  /** Writes a complete, successful unary response, usually with a single reservation of output. */
  replyUnary(call: UnaryServerCall, message: Uint8Array): void {
    if (
      call.initialMetadata !== null ||
      call.trailingMetadata !== null ||
      !this.outflow.fits(call, message.length)
    ) {
      this.writeResponseHead(call);
      this.sendOn(call, message);
      if (call.queuedBytes > 0) this.#countWaiting(call, call.queuedBytes);
      call.endOk();
      return;
    }
    this.#core.earlyFlush.next(this);
    call.counts?.onSent(message.length);
    this.countEnd(call, Status.OK);
    this.forgetDeadline(call);
    const head = this.#okHeadBlock();
    const trailers = this.#okTrailersBlock();
    const bytes = message.length + MESSAGE_PREFIX_BYTES;
    const { output, outflow } = this;
    let at = output.reserve(3 * FRAME_HEADER_BYTES + head.length + bytes + trailers.length);
    const out = output.bytes;
    const { id } = call;
    at = writeFrameHeader(out, at, head.length, FrameType.HEADERS, Flag.END_HEADERS, id);
    at = copyBlock(head, out, at);
    at = writeFrameHeader(out, at, bytes, FrameType.DATA, 0, id);
    out[at] = 0;
    at = writeUint32(out, at + 1, message.length);
    out.set(message, at);
    at += message.length;
    at = writeFrameHeader(out, at, trailers.length, FrameType.HEADERS, ENDS_ALL, id);
    copyBlock(trailers, out, at);
    outflow.window -= bytes;
    this.#answers += 1;
    call.reader.isStopped = true;
    this.endLocal(call);
    this.askFlush();
  }

  beginAnswer(call: UnaryServerCall, length: number): void {
    this.writeResponseHead(call);
    this.#countWaiting(call, this.#limits.streamHighWaterBytes);
    call.counts?.onSent(length);
    const prefix = Buffer.alloc(MESSAGE_PREFIX_BYTES);
    writeUint32(prefix, 1, length);
    this.sendPiece(call, prefix);
  }

  sendPiece(call: UnaryServerCall, piece: Uint8Array): boolean {
    this.controlBudget.earn(2);
    const writable = this.outflow.sendPiece(call, piece);
    this.askFlush();
    return writable;
  }

  #countWaiting(call: UnaryServerCall, bytes: number): void {
    call.waitingBytes = bytes;
    this.backlog.take(bytes);
  }

  protected override hasEnoughToDo(): boolean {
    return this.backlog.isFull;
  }

  protected override wakeWaiting(): void {
    super.wakeWaiting();
    this.backlog.resumeWaiting();
  }

  #okHeadBlock(): Buffer {
    const { encoder } = this;
    if (this.#okHeadGeneration === encoder.generation) return this.#okHead;
    const before = encoder.generation;
    encoder.begin();
    encoder.field(":status", "200");
    encoder.field("content-type", "application/grpc");
    this.#okHead = encoder.endAsCopy();
    if (encoder.generation === before) this.#okHeadGeneration = before;
    return this.#okHead;
  }

  #okTrailersBlock(): Buffer {
    const { encoder } = this;
    if (this.#okTrailersGeneration === encoder.generation) return this.#okTrailers;
    const before = encoder.generation;
    encoder.begin();
    encoder.field("grpc-status", "0");
    this.#okTrailers = encoder.endAsCopy();
    if (encoder.generation === before) this.#okTrailersGeneration = before;
    return this.#okTrailers;
  }

  writeResponseHead(call: ServerCall): void {
    call.headSent = true;
    this.#answers += 1;
    if (call.initialMetadata === null) {
      this.writeHeaders(call.id, false, this.#okHeadBlock());
      return;
    }
    const { encoder } = this;
    encoder.begin();
    encoder.field(":status", "200");
    encoder.field("content-type", "application/grpc");
    for (const [name, value] of call.initialMetadata) encoder.passingField(name, value);
    this.writeHeaders(call.id, false, encoder.end());
  }

  sendOn(call: ServerCall, message: Uint8Array, rest?: Uint8Array): boolean {
    call.counts?.onSent(message.length + (rest?.length ?? 0));
    this.#answers += 1;
    this.controlBudget.earn(2);
    const writable = this.outflow.send(call, message, rest);
    this.askFlush();
    return writable;
  }

  /** Ends the stream with trailers, or with a trailers-only response if no headers were sent. */
  writeTrailers(call: ServerCall): void {
    const { encoder } = this;
    encoder.begin();
    if (!call.headSent) {
      encoder.field(":status", "200");
      encoder.field("content-type", "application/grpc");
      for (const [name, value] of call.initialMetadata ?? []) encoder.passingField(name, value);
      if (call.endCode === Status.UNIMPLEMENTED) {
        encoder.field("grpc-accept-encoding", "identity");
      }
    }
    encoder.field("grpc-status", String(call.endCode));
    if (call.endMessage !== "") {
      encoder.passingField("grpc-message", encodeGrpcMessage(call.endMessage));
    }
    for (const [name, value] of call.trailingMetadata ?? []) encoder.passingField(name, value);
    call.headSent = true;
    this.#answers += 1;
    this.writeHeaders(call.id, true, encoder.end());
    this.endLocal(call);
  }

  protected override onLocalEnd(stream: Stream): void {
    this.resetIfStillOpen(stream);
  }

  // ---- the connection -------------------------------------------------------------------------------------------

  /** Rejects frequent PINGs without traffic in between (grpc-go's enforcement policy, with etcd's settings). */
  protected onPeerPing(payload: Uint8Array): void {
    const { writtenLateBytes } = this.outflow;
    const nowMs = this.clock.nowMs();
    const isWorking =
      this.#answers > this.#answersAtPing || writtenLateBytes > this.#writtenLateBytes;
    if (isWorking) this.#pingStrikes = 0;
    else if (nowMs - this.#lastPingMs < this.#limits.pingIntervalMinMs) this.#pingStrikes += 1;
    if (this.#pingStrikes > this.#limits.pingStrikesMax) {
      throw new ConnectionFault(ErrorCode.ENHANCE_YOUR_CALM, "too_many_pings");
    }
    const { writtenBytes } = this.output;
    const mayWait =
      isWorking && this.#answers > 0 && writtenBytes - this.#writtenBytes <= PING_MEASURED_BYTES;
    this.#answersAtPing = this.#answers;
    this.#writtenLateBytes = writtenLateBytes;
    this.#writtenBytes = writtenBytes;
    this.#lastPingMs = nowMs;
    if (mayWait) this.#deferredPings.defer(payload, writtenBytes);
    else this.answerPing(payload);
  }

  protected override beforeFlush(): void {
    this.#core.earlyFlush.end(this);
    if (this.#deferredPings.hasPending) this.#deferredPings.beforeFlush(this.output.writtenBytes);
  }

  protected onPingAck(bytes: Buffer, start: number): void {
    if (this.#draining !== "announced") return;
    if (DRAIN_PING.compare(bytes, start, start + DRAIN_PING.length) !== 0) return;
    this.#draining = "final";
    this.writer.goAway(this.lastPeerStreamId, ErrorCode.NO_ERROR, "");
    this.askFlush();
    this.#closeIfDrained();
  }

  /**
   * Asks the client to send new calls elsewhere, and closes the connection after the last call. The first GOAWAY uses the maximum stream
   * id, because requests may be in flight. The second names the last stream (RFC 9113 6.8).
   */
  drain(): void {
    if (this.phase !== "open" || this.#draining !== "no") return;
    if (!this.settingsReceived) {
      this.shutDown("server stopped");
      return;
    }
    this.#draining = "announced";
    this.writer.goAway(STREAM_ID_MAX, ErrorCode.NO_ERROR, "");
    this.writer.ping(false, DRAIN_PING);
    this.askFlush();
  }

  /** Whether a unary call or a stream is in progress. */
  get hasCalls(): boolean {
    return this.streams.size > 0;
  }

  /**
   * Closes at once, unless a request waits for its response or output waits for the client. Open streams are cancelled. The one GOAWAY
   * names the last stream, so the client knows that later requests were not processed.
   * @returns whether it was idle. It then stays open only while a write is in progress
   */
  closeIfIdle(): boolean {
    for (const stream of this.streams.values()) {
      if (!(stream instanceof StreamServerCall) || stream.queuedBytes > 0) return false;
    }
    if (this.phase === "open" && this.#draining !== "final") {
      this.#draining = "final";
      this.writer.goAway(this.lastPeerStreamId, ErrorCode.NO_ERROR, "");
      this.output.flush();
    }
    if (!this.output.writing) this.destroy("server stopped");
    return true;
  }

  protected override onStreamGone(): void {
    this.#core.callCount -= 1;
    this.#closeIfDrained();
  }

  #closeIfDrained(): void {
    if (this.#draining === "final" && this.streams.size === 0) this.shutDown("server stopped");
  }

  onGoAway(): void {
    // The client opens no more streams; it will close when it is done.
    this.#hasGoAway = true;
  }

  /** Starts watching on the first call. Null if the link cannot tell. */
  exitWatch(): ExitWatch | null {
    if (this.#exitWatch !== null) return this.#exitWatch;
    const route = this.link.route?.() ?? null;
    if (route === null) return null;
    const watch = { route, hasExited: false };
    this.#exitWatch = watch;
    this.link.watchPeerExit?.(this.clock, () => {
      // Input that has not been processed may contain a GOAWAY.
      if (this.phase !== "open" || this.#hasGoAway || this.#core.input.isWaiting(this)) return;
      watch.hasExited = true;
      this.destroy("the client's process exited");
    });
    return watch;
  }

  protected onPeerSettings(): void {}

  protected mayPing(): boolean {
    return true;
  }

  protected onConnectionClosed(): void {
    this.#core.input.forget(this);
    this.#core.earlyFlush.end(this);
    this.#deferredPings.forget();
    this.#onGone(this);
  }
}

const ENDS_ALL = Flag.END_HEADERS | Flag.END_STREAM;

/** For a few bytes, a loop is faster than a call into the runtime. */
function copyBlock(block: Buffer, out: Buffer, at: number): number {
  for (let from = 0; from < block.length; from += 1) out[at + from] = block[from]!;
  return at + block.length;
}
