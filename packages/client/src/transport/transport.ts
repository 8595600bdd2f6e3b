import type {
  Caller,
  CallOptions,
  CallStatus,
  Failover,
  Reachability,
  Report,
  TlsClientOptions as TlsOptions,
} from "@conclave/rpc";
import {
  Auth,
  KV,
  Lease,
  type MethodDescriptor,
  PROCESS_HEADER,
  type RangeRequestInit,
  type ResponseHeader,
  SERVER_TRAILER,
  TIME_TRAILER,
  Watch,
} from "@conclave/wire";
import { endedBy } from "../abort.ts";
import { ConclaveError } from "../errors.ts";
import { isOutage, type RetryPlan, retryAfter } from "../retry.ts";
import type { Runtime } from "../runtime.ts";
import { explained, type FailedCall } from "./explain.ts";
import { FailedAttempts } from "./failed-attempts.ts";
import { memberProbes } from "./member-probe.ts";
import {
  type MessageHandler,
  type MessageStream,
  openMessageStream,
  refusedStream,
} from "./message-stream.ts";
import { RestoreDetector } from "./restore-detector.ts";
import { type Effect, errorOfStatus, methodOf, protocolError } from "./status-errors.ts";

/** The number of retries and the delays between them. Times in ms. */
export interface RetryPolicy {
  /** Attempts after the first. 0 disables retries. */
  readonly retriesMax: number;
  readonly delayMinMs: number;
  readonly delayMaxMs: number;
  /** Whether a call with an explicit timeout is retried until that timeout, regardless of `retriesMax`. */
  readonly isUntilTimeout?: boolean;
}

/**
 * Whether to retry a failed call. A non-idempotent request is retried only if it is known not to have been applied. Retrying
 * after an unknown outcome is a common correctness bug in clients (failure mode 7; Jepsen on jetcd).
 */
export function mayRetry(error: unknown, effect: Effect): boolean {
  if (!isOutage(error)) return false;
  const { code, outcome } = error as ConclaveError;
  // A non-idempotent attempt gets the call's whole timeout, so no time is left after a timeout.
  return effect !== "once" || (outcome === "not-applied" && code !== "TIMEOUT");
}

/**
 * A `Caller` that can be closed. Its calls in progress then fail with UNAVAILABLE.
 *
 * @example
 * ```ts
 * import { connect, type OpenTransport } from "conclave/client";
 * import { grpcTransport } from "conclave/client/grpc-js";
 *
 * const open = grpcTransport();
 * const logging: OpenTransport = (endpoints, tls) => {
 *   const caller = open(endpoints, tls);
 *   const close = caller.close.bind(caller);
 *   caller.close = () => {
 *     console.log(`closing the connection to ${endpoints}`);
 *     close();
 *   };
 *   return caller;
 * };
 * await using client = await connect("http://127.0.0.1:2379", { transport: logging });
 * ```
 */
export interface ClosableCaller extends Caller {
  /** Ends the calls in progress and closes the connections. */
  close(): void;
}

/** Per-call options that override the client's defaults. */
export interface CallLimits {
  /** For all attempts together, ms. */
  readonly timeoutMs?: number | undefined;
  readonly signal?: AbortSignal | undefined;
  /** Only this endpoint may serve it. Default: any. */
  readonly endpoint?: string | undefined;
  /** Whether to wait for a connection instead of failing while no member is reachable. Default false. */
  readonly waitForReady?: boolean;
  /**
   * Lets a `once` call leave a slow member early, by failing with an unknown outcome. Requires: the caller repeats it, and is
   * not harmed if the abandoned request is applied later. Default false: it waits for its timeout.
   */
  readonly isMovable?: boolean;
  readonly metadata?: Readonly<Record<string, string>>;
  readonly onTrailers?: (trailers: CallStatus["trailers"]) => void;
}

export interface StreamOptions {
  /** Only this endpoint may serve it, and the stream waits for a connection. Default: any. */
  readonly endpoint?: string;
  /** Used while it is healthy. Default: a near member for a watch, and any member for other streams. */
  readonly preferredEndpoint?: string | undefined;
  /** The stream is opened on another endpoint, if there is one. */
  readonly avoidEndpoint?: string | null;
  /** Whether a member without a leader rejects or ends the stream. Default true. */
  readonly needsLeader?: boolean;
  /** Whether to dial again, without waiting for the connection backoff. Default false. */
  readonly isUrgent?: boolean;
  /** Ends the stream when its member stops responding, so that its owner can reopen it. Default: it stays open. */
  readonly failover?: Pick<Failover, "isSubscribed" | "heartbeat">;
}

/** The endpoint of a call's last attempt, which the next attempt avoids. */
interface Sent {
  endpoint: string | null;
  /** Whether it has left a member that did not respond. It does so only once: the request itself may be what blocks members. */
  hasMoved: boolean;
  cause?: CallStatus["cause"];
}

type MutableOptions = { -readonly [Name in keyof CallOptions]: CallOptions[Name] };

interface Attempt {
  readonly request: unknown;
  readonly effect: Effect;
  readonly deadlineMs: number;
  readonly limits: CallLimits;
  readonly sent: Sent;
}

export interface TransportDefaults {
  readonly timeoutMs: number;
  readonly retry: RetryPolicy;
  /** The configured endpoints, if known. */
  readonly endpoints?: readonly string[];
  /** Whether calls carry a token. Default false. */
  readonly isSignedIn?: boolean;
  /** Whether keys are prefixed with a namespace. Default false. */
  readonly hasNamespace?: boolean;
  /** The authenticated user, if known. */
  readonly user?: string | null;
  readonly tls?: TlsOptions | undefined;
}

/**
 * A member that has lost its leader ends a stream with this metadata instead of leaving it silent (failure mode 12: a
 * partitioned member serves a dead watch).
 */
const REQUIRE_LEADER = { hasleader: "true" } as const;

/**
 * Each attempt of a retryable call gets this fraction of the remaining time, so that a hung member leaves time to try another.
 */
const ATTEMPT_PART = 1 / 2;

/** Services whose calls a member without a leader can only hold until they time out. */
const NEEDS_LEADER = /^\/etcdserverpb\.(KV|Lease)\//;

/** Typed calls on a {@link Caller}: encodes, decodes, limits, retries, and turns statuses into errors. */
export class Transport {
  /** Its probe is a nested transaction: that goes through the log, changes nothing and needs no permission. */
  readonly restores: RestoreDetector = new RestoreDetector(
    async () => (await this.call(KV.Txn, { success: [{ requestTxn: {} }] }, "idempotent")).header,
  );
  /** When a session of this client last ended for lack of a renewal. Monotonic ms. */
  sessionExpiredAtMs: number = Number.NEGATIVE_INFINITY;
  readonly #caller: Caller;
  readonly #runtime: Runtime;
  readonly #defaults: TransportDefaults;
  /** The options of calls that leave an unresponsive member, and of those that wait for it. */
  readonly #movable: Failover;
  readonly #patient: Failover;
  #closed = false;
  #isConclave = false;
  /** A member's wall clock minus the local monotonic clock, ms. */
  #memberClockOffsetMs = Number.POSITIVE_INFINITY;
  #revision = 0;
  /** A custom transport has no table of members, so the results of its calls stand in for one. */
  #onReachability: ((reachability: Reachability) => void) | null = null;
  #lastFailure: ConclaveError | null = null;

  constructor(caller: Caller, runtime: Runtime, defaults: TransportDefaults) {
    this.#caller = caller;
    this.#runtime = runtime;
    this.#defaults = defaults;
    const probes = memberProbes(caller);
    this.#movable = { ...probes, kind: "repeatable" };
    this.#patient = { ...probes, kind: "patient" };
  }

  /** The default timeout of a call, ms. */
  get timeoutMs(): number {
    return this.#defaults.timeoutMs;
  }

  /** The endpoints, for error messages. */
  get where(): string {
    return this.#defaults.endpoints?.join(", ") || "the cluster";
  }

  /** The current endpoints, with one for each address of a name; undefined for a custom transport. */
  get members(): readonly string[] | undefined {
    return this.#caller.members?.table.paths.map(({ endpoint }) => endpoint);
  }

  /** The endpoint of the Raft leader, if known, and the path of the latest subscription. */
  get routes(): {
    readonly leader: string | undefined;
    readonly subscription: { readonly endpoint: string } | null;
  } {
    const { leader, subscription = null } = this.#caller.members?.table ?? {};
    return { leader: leader?.path.endpoint, subscription };
  }

  /** Why endpoints do not serve; null if none has failed. */
  get failure(): ConclaveError | null {
    const message = this.#caller.members?.failure().message ?? this.#lastFailure?.message;
    if (!message) return null;
    return this.explained(new ConclaveError("UNAVAILABLE", "not-applied", message), "", {});
  }

  /** How long all endpoints had been silent when their failure was noticed; undefined for a custom transport. ms */
  get silentMs(): number | undefined {
    return this.#caller.members?.failure().waitedMs;
  }

  /** Calls `listener` with each change. It must not make calls. */
  followReachability(listener: (reachability: Reachability) => void): void {
    const { members } = this.#caller;
    if (members === undefined) this.#onReachability = listener;
    else {
      members.onReachability = () => listener(members.table.reachability);
      members.onReachability();
    }
  }

  /** If the members have many clients, the time over which those spread work that can wait; otherwise 0. ms */
  get fleetSpreadMs(): number {
    return this.#caller.members?.table.fleetMs ?? 0;
  }

  /** The leader's endpoint, if it is known and the members do not have so many clients that all must share the watches. */
  get leaderForWatches(): string | undefined {
    return this.fleetSpreadMs > 0 ? undefined : this.routes.leader;
  }

  /** Whether the server is known to be Conclave. Shortcuts that are not safe on etcd require it. */
  get isConclave(): boolean {
    return this.#isConclave;
  }

  /** A revision that the store has reached: the latest that this client has seen. */
  get revision(): number {
    return Math.max(this.#revision, this.restores.mark.revision);
  }

  /** The time by the wall clock of the member that last sent it, ms. Infinity if none has. */
  get memberTimeMs(): number {
    return this.#runtime.clock.nowMs() + this.#memberClockOffsetMs;
  }

  get usesTls(): boolean {
    return this.#defaults.tls !== undefined || /(https|unixs):/.test(this.where);
  }

  get isSignedIn(): boolean {
    return this.#defaults.isSignedIn === true;
  }

  /** Later calls fail with CLOSED. Calls in progress continue. */
  close(): void {
    this.#closed = true;
  }

  /**
   * Makes a unary call, and retries it if that is safe.
   * @throws ConclaveError
   */
  async call<Request, Response, RequestInit, ResponseInit>(
    method: MethodDescriptor<Request, Response, RequestInit, ResponseInit>,
    request: RequestInit,
    effect: Effect,
    limits: CallLimits = {},
  ): Promise<Response> {
    const timeoutMs = limits.timeoutMs ?? this.#defaults.timeoutMs;
    const deadlineMs = this.#runtime.clock.nowMs() + timeoutMs;
    const bytes = method.request.encode(request);
    const sent: Sent = { endpoint: null, hasMoved: false };
    const attempt = () =>
      this.#attempt(method, bytes, { effect, deadlineMs, limits, sent, request });
    try {
      return await attempt();
    } catch (error) {
      if (!(error instanceof ConclaveError)) throw error;
      const failed = new FailedAttempts(error);
      try {
        return await retryAfter(
          error,
          this.#runtime,
          this.#plan(effect, deadlineMs, limits, sent),
          () => attempt().catch((next: ConclaveError) => Promise.reject(failed.add(next))),
        );
      } catch (last) {
        const { signal } = limits;
        // The signal aborted before or during a delay.
        if (signal?.aborted && (last !== failed.last || mayRetry(last, effect))) {
          failed.add(endedBy(signal, failed.outcome));
        }
        const call = { method: methodOf(method.path), timeoutMs, endpoint: sent.endpoint, request };
        throw failed.summary(this.#failedCall(call));
      }
    }
  }

  #plan(
    effect: Effect,
    deadlineMs: number,
    { signal, timeoutMs }: CallLimits,
    sent: Sent,
  ): RetryPlan {
    const { retriesMax, delayMinMs, delayMaxMs, isUntilTimeout } = this.#defaults.retry;
    return {
      signal,
      deadlineMs,
      retryIf: (error) => mayRetry(error, effect),
      retries: isUntilTimeout && timeoutMs !== undefined ? Number.POSITIVE_INFINITY : retriesMax,
      delay: { minMs: delayMinMs * 2, maxMs: delayMaxMs },
      // A proxy can send a call to its hung member several times, and each time the call has already waited.
      skipsDelay: () => sent.cause === "moved",
    };
  }

  /** Adds the cause and a remedy to an error that was received on a stream. */
  explained(error: ConclaveError, method: string, request: unknown): ConclaveError {
    const call = { method, timeoutMs: this.timeoutMs, endpoint: null, request };
    return explained(error, null, this.#failedCall(call));
  }

  #failedCall(call: Pick<FailedCall, "method" | "timeoutMs" | "endpoint" | "request">): FailedCall {
    const { endpoints = [], hasNamespace = false, user = null, tls } = this.#defaults;
    return { ...call, endpoints, hasNamespace, user, tls };
  }

  #attempt<Request, Response, RequestInit, ResponseInit>(
    method: MethodDescriptor<Request, Response, RequestInit, ResponseInit>,
    bytes: Uint8Array,
    attempt: Attempt,
  ): Promise<Response> {
    const { effect, deadlineMs, limits, sent } = attempt;
    const { signal, endpoint } = limits;
    return new Promise((resolve, reject) => {
      if (this.#closed) {
        reject(closedError());
        return;
      }
      if (signal?.aborted) {
        reject(endedBy(signal, "not-applied"));
        return;
      }
      const { clock } = this.#runtime;
      const nowMs = clock.nowMs();
      const remainingMs = Math.max(1, deadlineMs - nowMs);
      const { retry, endpoints } = this.#defaults;
      const paths = this.#caller.members?.table.paths;
      const isSingle = endpoints?.length === 1 && (paths ?? endpoints).length === 1;
      // A channel can reach another member even through a single endpoint, by dialling again.
      const canMove = retry.retriesMax > 0 && (!isSingle || paths !== undefined);
      const isOnly = effect === "once" || isSingle || !canMove;
      // A member that is cut off from its peers refuses the first attempt, so the second goes to another member. That one does not ask
      // for a leader, unless a proxy chooses the member: during an election it waits at the server, and is served as soon as there is one.
      const isRouted = !endpoint && NEEDS_LEADER.test(method.path);
      const mayWait = sent.endpoint !== null && !paths?.some(({ isShared }) => isShared);
      const needsLeader = canMove && isRouted && !mayWait;
      const isForLeader = isRouted && !(attempt.request as RangeRequestInit).serializable;
      const timeoutMs = isOnly ? remainingMs : remainingMs * ATTEMPT_PART;
      const options: MutableOptions = { timeoutMs };
      if (signal) options.signal = signal;
      if (limits.waitForReady) options.waitForReady = true;
      if (endpoint) options.endpoint = endpoint;
      if (sent.endpoint) options.avoidEndpoint = sent.endpoint;
      if (isRouted) options.destination = isForLeader ? "leader" : "near";
      if (effect !== "read") options.isWrite = true;
      if (method.path === Auth.Authenticate.path) options.isSignIn = true;
      if (needsLeader) options.metadata = REQUIRE_LEADER;
      if (limits.metadata) options.metadata = { ...options.metadata, ...limits.metadata };
      if (method.path === Lease.LeaseGrant.path) this.#nameProcess(options);
      const moves = canMove && isMovable(method.path, attempt);
      if (!endpoint) options.failover = moves ? this.#movable : this.#patient;
      this.#caller.unary(method.path, bytes, options, (status, response) => {
        // A proxy can recycle many connections before a call gets its turn, so this is not counted as a retry.
        if (status.cause === "goaway" && retry.retriesMax > 0 && clock.nowMs() < deadlineMs) {
          resolve(this.#attempt(method, bytes, attempt));
          return;
        }
        sent.endpoint = status.endpoint;
        if (response === null) {
          sent.cause = status.cause;
          sent.hasMoved ||= status.cause === "unresponsive";
          const error = errorOfStatus(status, effect, method.path, bytes.length);
          if (!endpoint) this.#onFailed(error, status);
          reject(signal?.aborted ? endedBy(signal, error.outcome) : error);
          return;
        }
        try {
          const message = method.response.decode(response);
          const { header = null } = message as { readonly header?: ResponseHeader | null };
          this.#learn(method.path, status, header);
          limits.onTrailers?.(status.trailers);
          this.#onAnswered(status.endpoint, header, needsLeader || isForLeader, options);
          if (effect !== "read") this.restores.observe(message);
          else this.restores.observeRead(message, method.path, attempt.request);
          resolve(message);
        } catch (cause) {
          reject(protocolError(method.path, effect, cause));
        }
      });
    });
  }

  #onAnswered(
    endpoint: string | null,
    header: ResponseHeader | null,
    hasLeader: boolean,
    options?: CallOptions,
  ): void {
    const { memberId = 0n, raftTerm = 0 } = header ?? {};
    const report: Report = { kind: "answered", memberId, raftTerm, hasLeader, options };
    this.#caller.members?.report(endpoint, report);
    if (hasLeader) this.#onReachability?.("connected");
  }

  #onFailed(error: ConclaveError, status: CallStatus): void {
    const { endpoint, message, cause, mayHaveReachedServer } = status;
    const { members } = this.#caller;
    const isUnavailable = error.code === "UNAVAILABLE" && (cause === undefined || !members);
    if (error.code === "NO_LEADER")
      members?.report(endpoint, { kind: "leaderless", failure: { message } });
    else if (isUnavailable) members?.report(endpoint, { kind: "unavailable" });
    if (error.code !== "NO_LEADER" && (!isUnavailable || mayHaveReachedServer)) return;
    this.#lastFailure = error;
    this.#onReachability?.("disconnected");
  }

  #learn(path: string, { trailers }: CallStatus, header: ResponseHeader | null): void {
    // Every session starts again, because the cluster behind an address can be replaced.
    if (path === Lease.LeaseGrant.path) [this.#isConclave, this.#revision] = [false, 0];
    this.#isConclave ||= trailers.get(SERVER_TRAILER) !== undefined;
    const timeMs = Number(trailers.get(TIME_TRAILER));
    if (timeMs > 0) this.#memberClockOffsetMs = timeMs - this.#runtime.clock.nowMs();
    this.#revision = Math.max(this.#revision, header?.revision ?? 0);
  }

  stream<Request, Response, RequestInit, ResponseInit>(
    method: MethodDescriptor<Request, Response, RequestInit, ResponseInit>,
    handler: MessageHandler<Response>,
    {
      endpoint,
      preferredEndpoint,
      avoidEndpoint = null,
      needsLeader = true,
      isUrgent = false,
      failover,
    }: StreamOptions = {},
  ): MessageStream<RequestInit> {
    if (this.#closed) return refusedStream(handler, closedError());
    const options: MutableOptions = {
      preferredEndpoint,
      destination: method.path === Watch.Watch.path ? "near" : "any",
      ...(endpoint && { endpoint, waitForReady: true }),
      ...(needsLeader && { metadata: REQUIRE_LEADER }),
      ...(avoidEndpoint !== null && { avoidEndpoint }),
      ...(isUrgent && { isUrgent }),
      ...(failover && { failover: { ...this.#movable, ...failover } }),
    };
    if (method.path === Lease.LeaseKeepAlive.path) this.#nameProcess(options);
    return openMessageStream(this.#caller, method, options, handler, {
      onMessage: (message, from) => {
        const { header = null } = message as { readonly header?: ResponseHeader | null };
        this.#onAnswered(from, header, needsLeader);
        this.restores.observe(message);
      },
      onFailed: (error, status) => failover && this.#onFailed(error, status),
    });
  }

  /** Lets the console show the process behind a lease. etcd ignores the header. */
  #nameProcess(options: MutableOptions): void {
    const { process: name } = this.#runtime;
    if (name !== undefined) options.metadata = { ...options.metadata, [PROCESS_HEADER]: name };
  }
}

/** Whether an attempt may leave a slow member. An administrative change may not: applied late, it would undo a later one. */
function isMovable(path: string, { effect, limits, sent }: Attempt): boolean {
  if (sent.hasMoved) return false;
  if (effect === "once") return limits.isMovable === true;
  return effect === "read" || NEEDS_LEADER.test(path);
}

export function closedError(): ConclaveError {
  return new ConclaveError("CLOSED", "not-applied", "the client was closed");
}
