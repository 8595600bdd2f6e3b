import { type Clock, Status, type StatusCode } from "@conclave/base";
import type { Abortable, AbortRegistry } from "../grpc/abort-registry.ts";
import type {
  CallOptions,
  CallStatus,
  Cause,
  ClientStream,
  ClientStreamHandler,
  UnaryCallback,
} from "../grpc/call.ts";
import { DEADLINE_TICK_MS, type DeadlineWheel, type Expiring } from "../grpc/deadlines.ts";
import { codeOfHttpStatus, type ResponseHead } from "../grpc/heads.ts";
import { ErrorCode, errorCodeName } from "../http2/frame.ts";
import type { Metadata } from "../http2/header-field.ts";
import { NO_METADATA, requireValidField } from "../http2/header-field.ts";
import { Stream, type StreamLoss } from "../http2/stream.ts";
import type { WatchedCall } from "./routing/watched-call.ts";
import { bufferToKeep } from "./small-buffers.ts";

/** A deadline that is noticed this late is put off by as much, once: with rounding, by 50 ms. */
const GRACE_MS = 50 - DEADLINE_TICK_MS;

/** Other responses renew a timeout only if they have occupied the link for this part of it. */
const OCCUPIED_PART = 1 / 4;

/** A connection, as seen by its calls. */
export interface CallConnection {
  readonly endpoint: string;
  /** When it last received a part of a frame or a message. Monotonic ms. */
  readonly receivingAtMs: number;
  /** How long it has waited for the rest of frames and messages that had begun, in total. ms */
  readonly transferMs: number;
  /** Sends or queues a message. Returns false if the caller should wait for `onSendable`. */
  sendOn(call: ClientCall, message: Uint8Array): boolean;
  isWritable(call: ClientCall): boolean;
  /** Writes END_STREAM. */
  writeEnd(call: ClientCall): void;
  abandon(call: ClientCall, code: ErrorCode): void;
  giveBackWindow(call: ClientCall): void;
}

/** A channel, as seen by its calls. */
export interface CallOwner {
  readonly clock: Clock;
  readonly deadlines: DeadlineWheel;
  readonly aborts: AbortRegistry;
  /** Runs `callback` soon, outside the current call stack. */
  defer(callback: () => void): void;
  /** Removes the call from the queue of pending calls. */
  forget(call: ClientCall): void;
  /** A stream has sent a message. */
  onRequest(call: ClientCall): void;
}

/**
 * The client side of a call. It may first wait for a connection, and then becomes an HTTP/2 stream.
 * It ends exactly once, by {@link finish}.
 */
export abstract class ClientCall extends Stream implements Expiring, Abortable, WatchedCall {
  /** The gRPC method, such as `/etcdserverpb.KV/Range`. */
  readonly method: string;
  readonly options: CallOptions;
  deadlineMs = Number.POSITIVE_INFINITY;
  nextExpiring: Expiring | null = null;
  previousExpiring: Expiring | null = null;
  expirySlot = -1;

  connection: CallConnection | null = null;
  /** The endpoint it was sent to. Remains set after the connection is lost. */
  endpoint: string | null = null;
  ended = false;
  abstract readonly isUnary: boolean;
  abstract readonly requestBytes: number;
  isAwaited = true;
  seenAtMs: number | null = null;
  checkedAtMs: number | null = null;
  isStranded = false;
  /** Whether a part of its response has arrived since `deadlineMs` was last renewed. */
  hasProgressed = false;
  protected readonly owner: CallOwner;
  #sent = false;
  #headSeen = false;
  #isInferred = false;
  /** The total of `options.activeClock` that `deadlineMs` allows for. */
  #blockedMs: number;
  #hadGrace = false;
  /** The connection's `transferMs` that `deadlineMs` allows for. */
  #transferMs = 0;

  constructor(method: string, options: CallOptions, owner: CallOwner) {
    super();
    this.method = method;
    this.options = options;
    this.owner = owner;
    this.#blockedMs = options.activeClock?.blockedMs ?? 0;
    for (const name in options.metadata) requireValidField(name, options.metadata[name]!);
  }

  get isReceiving(): boolean {
    return this.reader.insideMessage;
  }

  /** The connection has assigned it a stream. */
  onSent(connection: CallConnection): void {
    this.connection = connection;
    if (!this.options.hidesEndpoint) this.endpoint = connection.endpoint;
    this.#sent = true;
    this.#transferMs = connection.transferMs;
    this.seenAtMs = null;
  }

  /** Puts off the deadline by the blocks that its timeout does not count. */
  maybeExtendDeadline(): boolean {
    const blockedMs = this.options.activeClock?.blockedMs ?? 0;
    if (blockedMs === this.#blockedMs) return false;
    this.#moveDeadline(this.deadlineMs + blockedMs - this.#blockedMs);
    this.#blockedMs = blockedMs;
    return true;
  }

  /** Node runs overdue timers before it reads its sockets, where the response may be waiting. */
  onDeadline(): void {
    const nowMs = this.owner.clock.nowMs();
    if (this.maybeExtendDeadline() && this.deadlineMs > nowMs) return;
    if (this.#maybeRenewDeadline() && this.deadlineMs > nowMs) return;
    const expire = () => this.abort(Status.DEADLINE_EXCEEDED, "context deadline exceeded");
    if (!this.#sent || this.#hadGrace) expire();
    else if (nowMs - this.deadlineMs <= GRACE_MS) this.owner.defer(expire);
    else {
      // What has arrived during a block can take several turns to read.
      this.#hadGrace = true;
      this.#moveDeadline(nowMs + GRACE_MS);
    }
  }

  /** On a slow link, the response may be queued behind others. On a fast one, they prove nothing. */
  #maybeRenewDeadline(): boolean {
    const { renewTimeoutMs, timeoutMs = 0 } = this.options;
    if (renewTimeoutMs === undefined || this.connection === null) return false;
    const { receivingAtMs, transferMs } = this.connection;
    const isOccupied = transferMs - this.#transferMs > timeoutMs * OCCUPIED_PART;
    if (!this.hasProgressed && !isOccupied) return false;
    this.hasProgressed = false;
    this.#transferMs = transferMs;
    this.#hadGrace = false;
    this.#moveDeadline(Math.max(this.deadlineMs, receivingAtMs + renewTimeoutMs()));
    return true;
  }

  #moveDeadline(deadlineMs: number): void {
    this.owner.deadlines.remove(this);
    this.deadlineMs = deadlineMs;
    this.owner.deadlines.add(this);
  }

  onAborted(): void {
    this.abort(Status.CANCELLED, "cancelled by the caller");
  }

  /** Ends the call locally, and resets its stream. */
  abort(code: StatusCode, message: string, cause?: Cause): void {
    if (this.ended) return;
    this.connection?.abandon(this, ErrorCode.CANCEL);
    this.finish(code, message, NO_METADATA, this.#sent, cause);
  }

  /** Resets the stream immediately, but defers the callback to avoid re-entering the caller. */
  protected cancelSoon(): void {
    if (this.ended || this.reader.isStopped) return;
    this.reader.isStopped = true;
    if (this.#sent) this.connection?.abandon(this, ErrorCode.CANCEL);
    else this.owner.forget(this);
    this.owner.defer(() =>
      this.finish(Status.CANCELLED, "cancelled by the caller", NO_METADATA, this.#sent),
    );
  }

  /** Handles a HEADERS frame: response headers, trailers, or both. */
  onHead(head: ResponseHead, endStream: boolean): void {
    if (this.ended) return;
    if (head.httpStatus >= 100 && head.httpStatus < 200 && !endStream) return; // informational
    if (head.malformed || (this.#headSeen && !endStream)) {
      this.abort(Status.INTERNAL, "malformed response headers");
      return;
    }
    if (!this.#headSeen && !this.#acceptHead(head, endStream)) return;
    if (endStream) this.#onTrailers(head);
  }

  #onTrailers(head: ResponseHead): void {
    if (head.code === null) {
      const text = "server closed the stream without sending grpc-status";
      this.#end(Status.INTERNAL, text, head.metadata);
    } else {
      this.#end(head.code, head.message, head.metadata);
    }
  }

  #acceptHead(head: ResponseHead, endStream: boolean): boolean {
    this.#headSeen = true;
    if (head.httpStatus !== 200 || !head.isGrpc) {
      const text = `not a gRPC response: HTTP status ${head.httpStatus}`;
      const code = head.code ?? codeOfHttpStatus(head.httpStatus);
      this.#isInferred = true;
      this.#end(code, head.message || text, head.metadata);
      return false;
    }
    this.reader.encoding = head.encoding;
    this.bodyBytesLeft = head.contentLength;
    if (!endStream) this.onResponse(head.metadata);
    return !this.ended;
  }

  /** The server ended the call. Unsent request data is discarded. */
  #end(code: StatusCode, message: string, trailers: Metadata): void {
    if (code === Status.OK && this.reader.insideMessage) {
      this.abort(Status.INTERNAL, "the response ended inside a message");
      return;
    }
    this.reader.isStopped = true;
    if (!this.remoteClosed || !this.localClosed) {
      this.connection?.abandon(this, ErrorCode.NO_ERROR);
    }
    this.finish(code, message, trailers, true);
  }

  /** A response that cannot be decompressed is INTERNAL (grpc/doc/compression.md): only servers use UNIMPLEMENTED for that. */
  onBadMessage(code: StatusCode, text: string): void {
    this.abort(code === Status.UNIMPLEMENTED ? Status.INTERNAL : code, text);
  }

  onRemoteEnd(): void {
    if (this.ended) return;
    this.#end(Status.INTERNAL, "server closed the stream without sending trailers", NO_METADATA);
  }

  onLost(loss: StreamLoss): void {
    this.id = 0;
    this.connection = null;
    if (this.ended) return;
    switch (loss.kind) {
      case "unseen":
        this.finish(Status.UNAVAILABLE, loss.message, NO_METADATA, false, "goaway");
        return;
      case "disconnected": {
        const text = `connection to ${this.endpoint} lost: ${loss.message}`;
        this.finish(Status.UNAVAILABLE, text, NO_METADATA, true, "connection");
        return;
      }
      case "fault":
        this.finish(Status.INTERNAL, loss.message, NO_METADATA, true);
        return;
      case "reset": {
        // RFC 9113 8.7 reserves REFUSED_STREAM for unprocessed requests, but HAProxy sends it
        // whenever it loses its server before the response.
        const text = `stream reset by the server: ${errorCodeName(loss.code)}`;
        this.#isInferred = true;
        this.finish(codeOfReset(loss.code), text, NO_METADATA, true);
        return;
      }
    }
  }

  onFinished(): void {
    this.id = 0;
    this.connection = null;
  }

  writeEnd(): void {
    this.connection!.writeEnd(this);
  }

  /** Ends the call, and reports its status to the caller. */
  finish(
    code: StatusCode,
    message: string,
    trailers: Metadata,
    mayHaveReached: boolean,
    cause?: Cause,
  ): void {
    if (this.ended) return;
    this.ended = true;
    this.reader.isStopped = true;
    if (this.expirySlot >= 0) this.owner.deadlines.remove(this);
    const { signal } = this.options;
    if (signal !== undefined) this.owner.aborts.remove(signal, this);
    if (!this.#sent) this.owner.forget(this);
    this.onEnd({
      code,
      message,
      trailers,
      mayHaveReachedServer: mayHaveReached,
      endpoint: this.endpoint,
      ...(cause && { cause }),
      ...(this.#isInferred && { isInferred: true }),
    });
  }

  /** Response headers arrived, and the call continues. */
  protected abstract onResponse(metadata: Metadata): void;
  protected abstract onEnd(status: CallStatus): void;
}

/** The status of a call whose stream was reset (gRPC over HTTP/2, "Errors"). */
function codeOfReset(code: number): StatusCode {
  switch (code) {
    case ErrorCode.REFUSED_STREAM:
      return Status.UNAVAILABLE;
    case ErrorCode.CANCEL:
      return Status.CANCELLED;
    case ErrorCode.ENHANCE_YOUR_CALM:
      return Status.RESOURCE_EXHAUSTED;
    case ErrorCode.INADEQUATE_SECURITY:
      return Status.PERMISSION_DENIED;
    default:
      return Status.INTERNAL;
  }
}

export class UnaryClientCall extends ClientCall {
  /** A copy if the call has to wait for a connection; the caller's buffer if it is sent immediately. */
  request: Uint8Array;
  readonly isUnary = true;
  readonly requestBytes: number;
  readonly #callback: UnaryCallback;
  #response: Buffer | null = null;

  constructor(
    method: string,
    request: Uint8Array,
    options: CallOptions,
    callback: UnaryCallback,
    owner: CallOwner,
  ) {
    super(method, options, owner);
    this.request = request;
    this.requestBytes = request.length;
    this.#callback = callback;
  }

  onMessage(message: Buffer, owned: boolean): void {
    if (this.#response !== null) {
      this.abort(Status.INTERNAL, "the response to a unary call has more than one message");
      return;
    }
    this.#response = owned ? message : bufferToKeep(message);
  }

  onSendable(): void {}

  protected onResponse(): void {}

  protected onEnd(status: CallStatus): void {
    if (status.code !== Status.OK) this.#callback(status, null);
    else if (this.#response !== null) this.#callback(status, this.#response);
    else {
      const message = "the response to a unary call has no message";
      this.#callback({ ...status, code: Status.INTERNAL, message }, null);
    }
  }
}

export class StreamClientCall extends ClientCall implements ClientStream {
  readonly isUnary = false;
  readonly requestBytes = 0;
  readonly #handler: ClientStreamHandler;
  readonly #highWaterBytes: number;

  constructor(
    method: string,
    options: CallOptions,
    handler: ClientStreamHandler,
    owner: CallOwner,
    highWaterBytes: number,
  ) {
    super(method, options, owner);
    this.#handler = handler;
    this.#highWaterBytes = highWaterBytes;
    this.isAwaited = false;
  }

  send(message: Uint8Array): boolean {
    if (this.ended || this.endQueued) return false;
    this.isAwaited = true;
    this.owner.onRequest(this);
    if (this.connection !== null) return this.connection.sendOn(this, message);
    this.queueMessage(message);
    if (this.queuedBytes <= this.#highWaterBytes) return true;
    this.wantsDrain = true;
    return false;
  }

  get writable(): boolean {
    if (this.ended || this.endQueued) return false;
    if (this.connection !== null) return this.connection.isWritable(this);
    return this.queuedBytes <= this.#highWaterBytes;
  }

  halfClose(): void {
    if (this.ended || this.endQueued) return;
    this.endQueued = true;
    if (this.connection !== null && this.queuedBytes === 0) this.writeEnd();
  }

  cancel(): void {
    this.cancelSoon();
  }

  pause(): void {
    this.paused = true;
  }

  resume(): void {
    this.paused = false;
    this.connection?.giveBackWindow(this);
  }

  onMessage(message: Buffer): void {
    this.isAwaited = false;
    this.seenAtMs = null;
    if (!this.ended) this.#handler.onMessage(message);
  }

  onSendable(): void {
    if (!this.ended) this.#handler.onDrain?.();
  }

  protected onResponse(metadata: Metadata): void {
    this.#handler.onOpen?.(metadata);
  }

  protected onEnd(status: CallStatus): void {
    this.#handler.onEnd(status);
  }
}
