import type { ByteString, Clock, StatusCode } from "@conclave/base";
import type { Metadata } from "../http2/header-field.ts";
import type { PeerAddress } from "../http2/link.ts";

/** The identity of the caller. The service sets these fields. */
export interface CallIdentity {
  /** The authenticated user. Initially empty. */
  user: ByteString;
  /** The revision of the service's users at which the credentials were valid. Initially 0. */
  authRevision: number;
}

/**
 * A unary call on the server. The handler must call either `reply` or `fail`, once, synchronously
 * or later. If the client has disconnected by then, the response is discarded.
 */
export interface UnaryCall extends CallIdentity {
  readonly path: string;
  readonly metadata: Metadata;
  readonly peer: PeerAddress;
  /** The deadline in monotonic ms, or Infinity without `grpc-timeout`. */
  readonly deadlineMs: number;
  /** True once the client cancelled, its deadline passed or its connection ended. */
  readonly cancelled: boolean;
  /** Called once if the call is cancelled before it is answered. The handler must still answer it. */
  onCancel: (() => void) | null;
  /** Sends the response with status OK. The bytes may be queued, so they must not be modified afterwards. */
  reply(message: Uint8Array): void;
  fail(code: StatusCode, message: string): void;
  /**
   * False while so many responses are queued for the client that another would only occupy memory. A handler that can defer its work should
   * then use {@link whenRoom}.
   */
  readonly hasRoom: boolean;
  /**
   * Calls back once, when there is room or the call is cancelled. The handler must answer it in either case. Meanwhile, further requests
   * are read from the client up to a limit.
   */
  whenRoom(callback: () => void): void;
  /**
   * Starts a successful response of `length` bytes that is produced as the client reads it. {@link sendPiece} supplies the bytes, and the
   * last piece ends the call. `fail` may still end it earlier. Requires: not cancelled.
   */
  replyInPieces(length: number): void;
  /** The bytes must not be modified afterwards. If it returns false, wait for `onDrain`. Requires: not cancelled. */
  sendPiece(piece: Uint8Array): boolean;
  /** The bytes of its pieces that are still queued. Absent if they cannot be counted. */
  readonly queuedBytes?: number;
  /** Called whenever the queued pieces of a response have drained. */
  onDrain: (() => void) | null;
  /** Adds initial or trailing metadata to the response. Call before `reply` or `fail`. */
  addInitialMetadata(name: string, value: string): void;
  addTrailingMetadata(name: string, value: string): void;
  /**
   * Closes the call's connection and cancels all its calls, for a peer whose input cannot be trusted. The handler must still answer this
   * call, although the response is discarded.
   */
  dropConnection(reason: string): void;
}

/** `message` is valid only until the handler returns, unless `isOwned` is true. */
export type UnaryHandler = (call: UnaryCall, message: Uint8Array, isOwned?: boolean) => void;

/** One streaming call (server-streaming, client-streaming or bidirectional) at the server. */
export interface ServerStream extends CallIdentity {
  readonly path: string;
  readonly metadata: Metadata;
  readonly peer: PeerAddress;
  readonly deadlineMs: number;
  /**
   * Sends one message. The bytes may be queued, so they must not be modified afterwards. Returns false above the stream's high-water mark:
   * wait for `onDrain`. If the sender continues, the connection is closed at the output limit.
   *
   * @param rest a suffix that many messages share. If it is not empty, `message` may be reused once this returns.
   */
  send(message: Uint8Array, rest?: Uint8Array): boolean;
  /** Whether `send` would still be within the high-water mark. */
  readonly writable: boolean;
  /** Bytes at the end of the output that are still queued. The buffers of all earlier messages may be reused. */
  readonly queuedBytes: number;
  /** When the call's connection last received any bytes; absent if it has no connection. Monotonic ms. */
  readonly heardAtMs?: number | undefined;
  /** Ends the stream with a status. Later calls to `send` and `end` have no effect. */
  end(code: StatusCode, message?: string): void;
  /** Stops granting receive window until `resume`; at most one window of messages still arrives. */
  pause(): void;
  resume(): void;
  /** As for {@link UnaryCall}. Initial metadata is sent when the opener returns, or with the first message. */
  addInitialMetadata(name: string, value: string): void;
  addTrailingMetadata(name: string, value: string): void;
  /** As for {@link UnaryCall}. The handler's `onCancel` is called. */
  dropConnection(reason: string): void;
}

/** The service's callbacks for a stream. They are called in order, and never reentrantly. */
export interface ServerStreamHandler {
  /** `message` is valid only until this returns, unless `isOwned` is true, in which case the handler may keep it. */
  onMessage(message: Uint8Array, isOwned: boolean): void;
  /** The client will send no more. Server-streaming handlers see one onMessage, then this. */
  onHalfClose(): void;
  /** The call was cancelled, its deadline passed or its connection closed. There is no need to call `end`. */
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
   * Whether any part of the request may have reached the server. If false, it was certainly not
   * applied: either it was never sent, or a GOAWAY with a lower stream id excluded it.
   * REFUSED_STREAM is no proof, because HAProxy also sends it for requests that it has forwarded.
   */
  readonly mayHaveReachedServer: boolean;
  /**
   * @internal Set if the code was inferred from an HTTP status or a reset of the stream. It may
   * then come from a proxy, and says nothing about the effect of the request.
   */
  readonly isInferred?: boolean;
  /** The endpoint that the call was sent to, null if it was not sent. */
  readonly endpoint: string | null;
  /** @internal Set if a {@link Channel} ended the call, rather than the server, its deadline or its caller. */
  readonly cause?: Cause;
}

/**
 * - `connection`: it was lost, or none could be made
 * - `certificate`: none could be made, because either side rejected a certificate
 * - `goaway`: the server closed the connection before it accepted the call
 * - `unresponsive`: the call left a member that did not respond, and can be repeated on another
 * - `rerouted`: the call can be repeated, but may reach the same member again
 */
export type Cause = "connection" | "certificate" | "goaway" | "unresponsive" | "rerouted";

export interface CallOptions {
  /** Names must be lowercase and not reserved by gRPC, and values must be printable ASCII. Otherwise a TypeError is thrown. */
  readonly metadata?: Readonly<Record<string, string>>;
  /** Per-call limit in ms, sent as `grpc-timeout` and enforced here. Default: none. */
  readonly timeoutMs?: number;
  /** @internal Measures `timeoutMs` without the blocks of the event loop, which it adds up. */
  readonly activeClock?: (Clock & { readonly blockedMs: number }) | undefined;
  /**
   * @internal Lets the call outlast `timeoutMs` on a slow link, so the server gets no deadline.
   * Called at the deadline if part of its response has arrived, or others have kept the link busy.
   * @returns the next timeout, which counts from the last arrival
   */
  readonly renewTimeoutMs?: () => number;
  readonly signal?: AbortSignal;
  /**
   * Waits for a connection until the deadline, instead of failing with UNAVAILABLE. Default false: the call waits only during the first
   * connection attempts, and fails once all endpoints have failed.
   */
  readonly waitForReady?: boolean;
  /**
   * For a call whose deadline is near after earlier attempts have failed, such as a lease renewal: dials immediately, so that its retry
   * finds a new connection. This applies to `avoidEndpoint`, and to all endpoints if none is connected. Default false.
   */
  readonly isUrgent?: boolean;
  /**
   * @internal The stream gets a second connection if large messages are in transit on the first.
   * Requires: it has no timeout and no signal.
   */
  readonly avoidsBacklog?: boolean;
  /** @internal Its upload is expected to be slow, so it stays on a silent connection. */
  readonly isSlowUpload?: boolean;
  /** @internal The call's `endpoint` stays null. */
  readonly hidesEndpoint?: boolean;
  /** Only this endpoint, as the channel lists it, may serve the call. */
  readonly endpoint?: string;
  /** This endpoint may serve the call only if no other one is connected. */
  readonly avoidEndpoint?: string;
  /** This endpoint serves the call if it can take it now, and is responding. Otherwise any other does. */
  readonly preferredEndpoint?: string | undefined;
  /** @internal The kind of member that the call prefers. With any of them, a stream joins the latest subscription. */
  readonly destination?: "leader" | "near" | "any";
  /** @internal The call waits for the members' disks, which probes do not. */
  readonly isWrite?: boolean;
  /** @internal Earlier attempts that were rerouted. Count. */
  readonly reroutes?: number;
  /** @internal Called, possibly again, if the call has to stay on a hung member. */
  readonly onStranded?: () => void;
  /** @internal Checking a password is slow, and a member logs each probe that has no token yet as a refusal. */
  readonly isSignIn?: boolean;
  /** Lets the channel end the call when its endpoint stops responding while another one responds. Default: it never does. */
  readonly failover?: Failover;
  /** The call only examines its endpoint, so it is no reason to reconnect sooner, or to sign in again. Default false. */
  readonly isProbe?: boolean;
}

/** How a call takes part in the detection of endpoints that have stopped responding. It ends there with UNAVAILABLE. */
export interface Failover {
  /** A `repeatable` call is ended, so that its caller can repeat it elsewhere. For the others, a slow response only triggers a probe. */
  readonly kind: "repeatable" | "write" | "patient";
  readonly probe: Prober;
  /** For a stream: whether the server may send at any time. Silence proves nothing then, so the endpoint is probed regularly. */
  readonly isSubscribed?: (() => boolean) | undefined;
  /** @internal For a subscription: sends a message that the member always answers on the same stream. */
  readonly heartbeat?: () => void;
  /** @internal Asks a member about itself. Calls back exactly once, in a later turn; with null if there was no answer. */
  readonly survey?: (endpoint: string, onResult: (survey: Survey | null) => void) => void;
}

/** Makes a cheap call that only a working endpoint answers. Calls back exactly once, in a later turn. */
export type Prober = (endpoint: string, onResult: (result: ProbeResult) => void) => void;

export interface ProbeResult {
  readonly isHealthy: boolean;
  /** The probe interval in ms that a healthy server requests, or 0 for no preference. */
  readonly intervalMs: number;
  /** @internal */
  readonly answer?: Answer | null;
  /** @internal Why the member did not answer, unless the connection is the reason. */
  readonly failure?: Failure;
}

/** The sender of a response. */
export interface Answer {
  readonly memberId: bigint;
  readonly raftTerm: number;
}

export interface Survey extends Answer {
  readonly isLeader: boolean;
}

export interface Failure {
  readonly message: string;
  readonly isCertificate?: boolean;
  /** For a timeout: how long the endpoint had already been silent. ms */
  readonly waitedMs?: number;
}

/** What a response says about its endpoint. The channel does not decode messages, so its caller reports this. */
export type Report =
  /** `options`: those of a unary call. */
  | (Answer & {
      readonly kind: "answered";
      readonly hasLeader: boolean;
      readonly options?: CallOptions | undefined;
    })
  | { readonly kind: "leaderless"; readonly failure: Failure }
  /** The member, or a proxy in front of it, could not serve a call. */
  | { readonly kind: "unavailable" };

/** `connected`: some endpoint serves, as far as is known. `disconnected`: all have failed. In between, it stays as it was. */
export type Reachability = "idle" | "connecting" | "connected" | "disconnected";

/** Called exactly once, and never synchronously. The callback owns `response`, which is null unless the status is OK. */
export type UnaryCallback = (status: CallStatus, response: Uint8Array | null) => void;

/** The client's end of a streaming call. */
export interface ClientStream {
  /** The endpoint of the stream, or null until it is opened. */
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
  /** Called exactly once, after all other callbacks. */
  onEnd(status: CallStatus): void;
  onDrain?(): void;
}

/** The servers behind a channel. */
export interface Members {
  readonly table: {
    /** A name with several addresses counts once for each. */
    readonly paths: readonly {
      readonly endpoint: string;
      readonly isProxied: boolean;
      readonly link: {
        readonly connection: {
          readonly peerStreamsMax: number;
          /** How long it has waited for the rest of frames and messages, in total. ms */
          readonly transferMs: number;
        } | null;
      };
    }[];
    readonly leader: { readonly path: { readonly endpoint: string } } | null;
    readonly subscription: { readonly endpoint: string } | null;
    readonly fleetMs: number;
    readonly reachability: Reachability;
  };
  /** Called when the reachability changes. It must not make calls. */
  onReachability?: () => void;
  /** Calls back at the end of this turn. The calls that it makes are still written in that turn. */
  atTurnEnd(callback: () => void): void;
  /** Whether a call that cannot be repeated waits for a connection, or for room on one. */
  hasUnsentWrites(): boolean;
  /** Whether large messages are in transit on the connection of an endpoint. */
  hasBacklog(endpoint: string | null): boolean;
  /** Whether responses are arriving slowly on any connection, so that others wait behind them. */
  isDownloading(): boolean;
  /** The endpoints that have failed, each with its cause. */
  failure(): Failure;
  report(endpoint: string | null, report: Report): void;
}

/** Anything that can make calls, such as a {@link Channel}. */
export interface Caller {
  /** @internal Present if the caller is a {@link Channel}, or wraps one. */
  readonly members?: Members | undefined;
  unary(path: string, request: Uint8Array, options: CallOptions, callback: UnaryCallback): void;
  stream(path: string, options: CallOptions, handler: ClientStreamHandler): ClientStream;
}
