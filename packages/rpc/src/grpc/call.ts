import type { ByteString, StatusCode } from "@conclave/base";
import type { Metadata } from "../http2/header-field.ts";
import type { PeerAddress } from "../http2/link.ts";

/**
 * One unary call at the server. The record is pooled: valid from the handler's start until the handler calls
 * `reply` or `fail`, exactly one of which it must call, once, now or in a later turn. If the client is gone by
 * then, the answer is dropped silently.
 */
export interface UnaryCall {
  readonly path: string;
  readonly metadata: Metadata;
  readonly peer: PeerAddress;
  /** Who calls: for the service to write down. Empty at first. */
  user: ByteString;
  /** Monotonic ms after which nobody waits for the answer; Infinity without `grpc-timeout`. */
  readonly deadlineMs: number;
  /** True once the client cancelled, its deadline passed or its connection ended. */
  readonly cancelled: boolean;
  /** Called once, when `cancelled` becomes true before an answer was given. The call must still be answered. */
  onCancel: (() => void) | null;
  /** Sends the answer with status OK. The bytes must not be changed afterwards: they may have to wait. */
  reply(message: Uint8Array): void;
  fail(code: StatusCode, message: string): void;
  /**
   * False while the client has so many answers to read that one more would only lie in memory. What can be made as well a little later
   * then waits with {@link whenRoom}.
   */
  readonly hasRoom: boolean;
  /**
   * Calls back once: when there is room, or when the call is cancelled. It must still be answered then. What the client asks meanwhile
   * is read from it up to a limit.
   */
  whenRoom(callback: () => void): void;
  /**
   * Begins a good answer of `length` octets that is made as the client reads it: {@link sendPiece} brings the octets, and the last of them
   * ends the call. `fail` may still end it before. Requires: not cancelled.
   */
  replyInPieces(length: number): void;
  /** The bytes must not be changed afterwards. False: enough waits, go on when `onDrain` is called. Requires: not cancelled. */
  sendPiece(piece: Uint8Array): boolean;
  /** Called each time that the client has taken in what waited of an answer in pieces. */
  onDrain: (() => void) | null;
  /** Adds metadata to the answer: before the message (initial), or after it (trailing). Call before `reply` or `fail`. */
  addInitialMetadata(name: string, value: string): void;
  addTrailingMetadata(name: string, value: string): void;
  /**
   * Ends the connection that the call came on, and every call on it: what comes there cannot be believed. The call must
   * still be answered; nobody hears it.
   */
  dropConnection(reason: string): void;
}

/** `message` is a view into the connection's receive buffer: valid only until the handler returns. */
export type UnaryHandler = (call: UnaryCall, message: Uint8Array) => void;

/** One streaming call (server-streaming, client-streaming or bidirectional) at the server. */
export interface ServerStream {
  readonly path: string;
  readonly metadata: Metadata;
  readonly peer: PeerAddress;
  /** As for {@link UnaryCall}. */
  user: ByteString;
  readonly deadlineMs: number;
  /**
   * Sends one message, whose bytes must not be changed afterwards: they may have to wait. False: more is buffered than the
   * stream's high-water mark, so stop until `onDrain`. A sender that goes on anyway is cut at the connection's limit.
   *
   * @param rest the end of the message, where many messages end alike. What comes before is free again when this returns.
   */
  send(message: Uint8Array, rest?: Uint8Array): boolean;
  /** Whether `send` would still be within the high-water mark. */
  readonly writable: boolean;
  /** Octets of what was sent last that still wait in their own bytes. All before them may be changed again. */
  readonly queuedBytes: number;
  /** True if messages are converted, for example to JSON: sending the same bytes on many streams then takes memory for each. */
  readonly convertsMessages?: boolean | undefined;
  /** Ends the stream with a status. Later calls of `send` and `end` do nothing. */
  end(code: StatusCode, message?: string): void;
  /** Stops granting receive window until `resume`; at most one window of messages still arrives. */
  pause(): void;
  resume(): void;
  /** As for {@link UnaryCall}. Initial metadata leaves when the opener returns or the first message is sent. */
  addInitialMetadata(name: string, value: string): void;
  addTrailingMetadata(name: string, value: string): void;
  /** As for {@link UnaryCall}; the handler is told by `onCancel`. */
  dropConnection(reason: string): void;
}

/** What the service does with a stream. All are called in order, never re-entrantly. */
export interface ServerStreamHandler {
  /** `message` is valid only until this returns, unless `isOwned`: then it is the handler's for good. */
  onMessage(message: Uint8Array, isOwned: boolean): void;
  /** The client will send no more. Server-streaming handlers see one onMessage, then this. */
  onHalfClose(): void;
  /** The client went away (cancel, deadline, connection). `end` need not be called any more. */
  onCancel(): void;
  onDrain(): void;
}

export type StreamOpener = (stream: ServerStream) => ServerStreamHandler;

/** How a client call ended. */
export interface CallStatus {
  readonly code: StatusCode;
  readonly message: string;
  readonly trailers: Metadata;
  /**
   * Whether any byte of the request may have reached the server. False means certainly not applied: refused
   * before sending, or the server said so (GOAWAY beyond the stream's id, RST_STREAM REFUSED_STREAM).
   */
  readonly mayHaveReachedServer: boolean;
  /** The endpoint that the call was sent to, null if it was not sent. */
  readonly endpoint: string | null;
}

export interface CallOptions {
  /** Names in lower case, not those of gRPC itself; values in printable ASCII. TypeError otherwise. */
  readonly metadata?: Readonly<Record<string, string>>;
  /** Per-call limit in ms, sent as `grpc-timeout` and enforced here. Default: none. */
  readonly timeoutMs?: number;
  readonly signal?: AbortSignal;
  /**
   * Wait for a connection while none is up (until the deadline) instead of failing with UNAVAILABLE. Default false:
   * the call still waits while an endpoint is being tried for the first time, and fails once all were tried in vain.
   */
  readonly waitForReady?: boolean;
  /**
   * If no endpoint is connected, those that are waiting for their backoff are dialled now. The call itself still fails: its
   * next attempt finds the connection. For a call with a hard deadline, such as the renewal of a lease. Default false.
   */
  readonly isUrgent?: boolean;
  /** Only this endpoint, as the channel lists it, may serve the call. */
  readonly endpoint?: string;
  /** This endpoint may serve the call only if no other one is connected. */
  readonly avoidEndpoint?: string;
  /** Lets the channel end the call when its endpoint stops responding while another one responds. Default: it never does. */
  readonly failover?: Failover;
  /** The call is made by a {@link Prober}: a refusal is a result, and not a reason to sign in again. Default false. */
  readonly isProbe?: boolean;
}

/** How a call takes part in the detection of endpoints that have stopped responding. It ends there with UNAVAILABLE. */
export interface Failover {
  /**
   * - `repeatable`: ends as soon as the endpoint is suspect
   * - `write`: ends somewhat later, because its outcome is then unknown
   * - `patient`: does not end, but its delay has the endpoint probed
   */
  readonly kind: "repeatable" | "write" | "patient";
  readonly probe: Prober;
  /** For a stream: whether the server may send at any time. Silence proves nothing then, so the endpoint is probed regularly. */
  readonly isSubscribed?: (() => boolean) | undefined;
}

/** Makes a cheap call that only a working endpoint answers. Calls back exactly once, in a later turn. */
export type Prober = (endpoint: string, onResult: (result: ProbeResult) => void) => void;

export interface ProbeResult {
  readonly isHealthy: boolean;
  /** The time between probes that a healthy server asks for; 0 for no preference. ms */
  readonly intervalMs: number;
}

/** End of the status message of a call that was ended by {@link Failover}. */
export const NOT_RESPONDING = "is not responding, while other endpoints are";

/** Start of the status message of a call that was ended by GOAWAY. */
export const SENT_GOAWAY = "server sent GOAWAY";

/**
 * `response` is owned by the callee (a copy of its own), null unless the status is OK. Called exactly once, and never
 * from inside `unary`.
 */
export type UnaryCallback = (status: CallStatus, response: Uint8Array | null) => void;

/** The client's end of a streaming call. */
export interface ClientStream {
  /** The endpoint that the stream was opened on, null until it was. */
  readonly endpoint: string | null;
  /** As for {@link ServerStream.send}. */
  send(message: Uint8Array): boolean;
  readonly writable: boolean;
  halfClose(): void;
  /** Resets the stream; `onEnd` follows with CANCELLED. */
  cancel(): void;
  pause(): void;
  resume(): void;
}

export interface ClientStreamHandler {
  /** Response headers arrived: the server has accepted the stream. */
  onOpen?(metadata: Metadata): void;
  /** `message` is valid only until this returns. */
  onMessage(message: Uint8Array): void;
  /** Exactly once, last. */
  onEnd(status: CallStatus): void;
  onDrain?(): void;
}

/** Anything calls can be made on: a balanced {@link Channel}, one connection, an in-memory pair. */
export interface Caller {
  unary(path: string, request: Uint8Array, options: CallOptions, callback: UnaryCallback): void;
  stream(path: string, options: CallOptions, handler: ClientStreamHandler): ClientStream;
}
