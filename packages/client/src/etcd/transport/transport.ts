import type { Clock } from "@conclave/base";
import {
  type Caller,
  type CallOptions,
  type CallStatus,
  type Failover,
  type Members,
  type TlsClientOptions as TlsOptions,
  type UnaryCallback,
  withoutCredentials,
} from "@conclave/rpc";
import {
  KV,
  Lease,
  type MethodDescriptor,
  PROCESS_HEADER,
  type RangeRequestInit,
  type ResponseHeader,
  type TxnRequestInit,
  Watch,
} from "@conclave/wire";
import { outsideBody } from "../../lifecycle/transaction-body.ts";
import type { CallBounds } from "../../support/arguments/limits.ts";
import { endedBy, orAborted } from "../../support/async/abort.ts";
import { ConclaveError, type Outcome } from "../../support/errors/errors.ts";
import { SDK_WORDING, type Wording } from "../../support/errors/wording.ts";
import { ActiveClock } from "../../support/runtime/active-clock.ts";
import { isKind, isOutage, retryAfter } from "../../support/runtime/retry.ts";
import type { Runtime } from "../../support/runtime/runtime.ts";
import { Admission, creditsFor } from "./admission.ts";
import type { AdmissionQueue, WaitLimits } from "./admission-queue.ts";
import { explained } from "./explain.ts";
import { memberProbes } from "./member-probe.ts";
import {
  type MessageHandler,
  type MessageStream,
  openMessageStream,
  refusedStream,
  type StreamObserver,
} from "./message-stream.ts";
import { RestoreDetector } from "./restore-detector.ts";
import { ServerState } from "./server-state.ts";
import {
  type Effect,
  errorOfStatus,
  methodOf,
  protocolError,
  remoteCancelAsOutage,
} from "./status-errors.ts";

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
 * import { createClient, type OpenTransport } from "conclave/client";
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
 * await using client = createClient("http://127.0.0.1:2379", { transport: logging });
 * ```
 */
export interface ClosableCaller extends Caller {
  /** Ends the calls in progress and closes the connections. */
  close(): void;
}

/** Per-call options that override the client's defaults. */
export interface CallLimits extends CallBounds {
  /** Measures a `timeoutMs` that is no deadline of the caller. Default: blocks count too. */
  readonly activeClock?: ActiveClock | undefined;
  /**
   * Whether the timeout of a read starts again while large responses are arriving. A custom
   * transport cannot see that. Default false.
   */
  readonly waitsWhileReceiving?: boolean;
  /**
   * Whether the SDK repeats the request with more time after a timeout. A large one then stays on a
   * connection that is silent during its upload. Default false.
   */
  readonly isRepeated?: boolean | undefined;
  /** Only this endpoint may serve it. Default: any. */
  readonly endpoint?: string | undefined;
  /**
   * Lets a `once` call leave a slow member early, by failing with an unknown outcome. Requires: the caller repeats it, and is
   * not harmed if the abandoned request is applied later. Default false: it waits for its timeout.
   */
  readonly isReroutable?: boolean;
  /**
   * The method path that errors name, if the call only prepares for that method. Default: its own.
   */
  readonly reportedAs?: string;
  /**
   * Lets the call pass those that wait in a burst. It is for calls that keep a session or a hold
   * alive, or that free a hold for others. Default false.
   */
  readonly hasPriority?: boolean;
  /**
   * Whether the conditions of a transaction may include the guard of a hold. The release of that
   * hold then does not pass it. Default false.
   */
  readonly mayBeGuarded?: boolean;
  readonly metadata?: Readonly<Record<string, string>>;
  readonly onTrailers?: (trailers: CallStatus["trailers"]) => void;
  /**
   * Called before the request is repeated after an unknown outcome. A false condition in the
   * response then does not prove that the transaction had no effect.
   */
  readonly onUncertainRetry?: (() => void) | undefined;
}

/** The limits of a call that needs only {@link CallLimits.hasPriority}. */
export const PRIORITY: CallLimits = { hasPriority: true };

export interface StreamOptions {
  /** Only this endpoint may serve it. Default: any. */
  readonly endpoint?: string;
  /** Whether a stream with an `endpoint` waits for a connection. Default true. */
  readonly waitForReady?: boolean;
  /** Used while it is healthy. Default: a near member for a watch, and any member for other streams. */
  readonly preferredEndpoint?: string | undefined;
  /** The stream is opened on another endpoint, if there is one. */
  readonly avoidEndpoint?: string | null;
  /** Whether a member without a leader rejects or ends the stream. Default true. */
  readonly needsLeader?: boolean;
  /** The headers of a stream that needs no leader. */
  readonly metadata?: Readonly<Record<string, string>>;
  /** Whether to dial again, without waiting for the connection backoff. Default false. */
  readonly isUrgent?: boolean;
  /** Whether to use a second connection if large messages occupy the first. Default false. */
  readonly avoidsBacklog?: boolean;
  /** Ends the stream when its member stops responding, so that its owner can reopen it. Default: it stays open. */
  readonly failover?: Omit<Failover, "kind" | "probe" | "survey">;
}

type Headed = { readonly header?: ResponseHeader | null };
type MutableOptions = { -readonly [Name in keyof CallOptions]: CallOptions[Name] };

/** A unary call, across its attempts. */
interface Call {
  readonly method: MethodDescriptor<unknown, unknown, never, never>;
  readonly request: unknown;
  readonly bytes: Uint8Array;
  readonly effect: Effect;
  readonly timeoutMs: number;
  /** Undefined if its timeout is a deadline. */
  readonly activeClock: ActiveClock | undefined;
  /** `activeClock`, or else that of the runtime. */
  readonly clock: Clock;
  /** On `clock`. Valid only once it has its credits. */
  deadlineMs: number;
  readonly limits: CallLimits;
  readonly queue: AdmissionQueue;
  /** The credits that it needs in `queue`. */
  readonly credits: number;
  /** A stranded call stays on a hung member, and has returned its credits early. */
  phase: "running" | "stranded" | "ended";
  /** How the last attempt ended. The next one avoids its endpoint. */
  status: CallStatus | null;
  /**
   * Attempts that were rerouted. Infinite once it has left a member that did not respond: the
   * request itself may be what blocks members.
   */
  reroutes: number;
}

const reportedMethodPathOf = ({ method, limits }: Call): string => limits.reportedAs ?? method.path;

const destinationOf = ({ serializable }: RangeRequestInit): "near" | "leader" =>
  serializable ? "near" : "leader";

const isSlowUpload = ({ bytes, limits }: Call): boolean =>
  limits.isRepeated === true && bytes.length >= SLOW_UPLOAD_BYTES_MIN;

function strand(call: Call): void {
  if (call.phase !== "running") return;
  call.phase = "stranded";
  call.queue.strand(call.credits);
}

const renewalOf = (call: Call) => (): number => {
  call.deadlineMs = call.clock.nowMs() + call.timeoutMs;
  return call.timeoutMs;
};

function leaveQueue(call: Call): void {
  if (call.phase === "stranded") call.queue.leaveStranded(call.credits);
  else call.queue.leave(call.credits);
  call.phase = "ended";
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
export const ATTEMPT_PART = 1 / 2;
/**
 * A request of this size that the SDK repeats with more time is probably on a slow link. Leaving
 * its connection for being silent would restart the upload for ever.
 */
const SLOW_UPLOAD_BYTES_MIN = 16 * 1024;
const UNLIMITED = Number.POSITIVE_INFINITY;

/** Spelled out, so that the standby thread's script needs no codec of the Auth service. */
const SIGN_IN_PATH = "/etcdserverpb.Auth/Authenticate";

/** Services whose calls a member without a leader can only hold until they time out. */
const NEEDS_LEADER = /^\/etcdserverpb\.(KV|Lease)\//;

/** Typed calls on a {@link Caller}: encodes, decodes, limits, retries, and turns statuses into errors. */
export class Transport {
  /** Its probe is a nested transaction: that goes through the log, changes nothing and needs no permission. */
  readonly restores: RestoreDetector = new RestoreDetector(
    async () =>
      (await this.call(KV.Txn, { success: [{ requestTxn: {} }] }, "idempotent", PRIORITY)).header,
  );
  readonly server: ServerState;
  readonly admission: Admission;
  /** Measures the default timeout. */
  readonly activeClock: ActiveClock;
  /** Called with null when a member serves a call, or with the reason why none does. */
  onReachability: (failure: ConclaveError | null) => void = () => {};
  readonly #caller: Caller;
  readonly #runtime: Runtime;
  readonly #defaults: TransportDefaults;
  /** The options of calls that leave an unresponsive member, and of those that wait for it. */
  readonly #reroutable: Failover;
  readonly #patient: Failover;
  #closed = false;

  constructor(caller: Caller, runtime: Runtime, defaults: TransportDefaults) {
    this.#caller = caller;
    this.#runtime = runtime;
    this.#defaults = defaults;
    this.server = new ServerState(runtime.clock, this.restores);
    this.activeClock = new ActiveClock(runtime.clock, defaults.timeoutMs);
    this.admission = new Admission(runtime, () => this.#isProxyFull, this.activeClock);
    const probes = memberProbes(caller, runtime.clock);
    this.#reroutable = { ...probes, kind: "repeatable" };
    this.#patient = { ...probes, kind: "patient" };
  }

  /** The default timeout of a call, ms. */
  get timeoutMs(): number {
    return this.#defaults.timeoutMs;
  }

  /** Gives an operation of several steps the default timeout, unless it has its own. */
  withTimeout(limits: CallLimits): CallLimits & { readonly timeoutMs: number } {
    const { timeoutMs = this.timeoutMs } = limits;
    return { ...limits, timeoutMs, activeClock: this.#activeClockOf(limits) };
  }

  #activeClockOf({ timeoutMs, activeClock }: CallLimits): ActiveClock | undefined {
    return timeoutMs === undefined ? this.activeClock : activeClock;
  }

  /** How error messages name options and methods. */
  get wording(): Wording {
    return this.#runtime.wording ?? SDK_WORDING;
  }

  /** The endpoints, for error messages. */
  get where(): string {
    return this.#defaults.endpoints?.join(", ") || "the cluster";
  }

  /** The endpoints to which a call can be directed. */
  get endpoints(): readonly string[] {
    const paths = this.members?.table.paths;
    return paths?.map(({ endpoint }) => endpoint) ?? this.#defaults.endpoints ?? [];
  }

  /** The table of members; undefined for a custom transport. */
  get members(): Members | undefined {
    return this.#caller.members;
  }

  /** Calls back just before the requests of this turn are written, and in time to add to them. */
  atTurnEnd(callback: () => void): void {
    const { members } = this;
    if (members === undefined) queueMicrotask(callback);
    else outsideBody(() => members.atTurnEnd(callback));
  }

  /** Whether it is known that no member serves. Never true for a custom transport. */
  get isDisconnected(): boolean {
    return this.members?.table.reachability === "disconnected";
  }

  /** The endpoint of the Raft leader, if known, and the path of the latest subscription. */
  get routes(): { leader: string | undefined; subscription: Members["table"]["subscription"] } {
    const { leader, subscription = null } = this.members?.table ?? {};
    return { leader: leader?.path.endpoint, subscription };
  }

  /** If the members have many clients, the time over which those spread work that can wait; otherwise 0. ms */
  get fleetSpreadMs(): number {
    return this.members?.table.fleetMs ?? 0;
  }

  /** The leader's endpoint, if it is known and the members do not have so many clients that all must share the watches. */
  get leaderForWatches(): string | undefined {
    return this.fleetSpreadMs > 0 ? undefined : this.routes.leader;
  }

  get isSignedIn(): boolean {
    return this.#defaults.isSignedIn === true;
  }

  /** Whether a proxy is known to choose the member for each call. */
  get #isProxied(): boolean {
    return this.members?.table.paths.some(({ isProxied }) => isProxied) === true;
  }

  /** The calls that the connections allow together; unlimited while there is none. Count. */
  get #streamsMax(): number {
    const { paths = [] } = this.members?.table ?? {};
    const sum = paths.reduce((sum, { link }) => sum + (link.connection?.peerStreamsMax ?? 0), 0);
    return sum || UNLIMITED;
  }

  /** Whether writes wait in the channel, although it is connected to a proxy. */
  get #isProxyFull(): boolean {
    return (
      this.#isProxied && this.#streamsMax < UNLIMITED && this.members?.hasUnsentWrites() === true
    );
  }

  get #hasSinglePath(): boolean {
    const { endpoints } = this.#defaults;
    return endpoints?.length === 1 && (this.members?.table.paths ?? endpoints).length === 1;
  }

  /** A channel can reach another member even through a single endpoint, by dialling again. */
  get #canReroute(): boolean {
    const hasChoice = this.members !== undefined || !this.#hasSinglePath;
    return hasChoice && this.#defaults.retry.retriesMax > 0;
  }

  /** Later calls fail with CLOSED. Calls in progress continue. */
  close(): void {
    this.#closed = true;
    this.activeClock.rest();
  }

  /**
   * Makes a unary call, and retries it if that is safe. In a burst, it first waits for a credit.
   * @throws ConclaveError
   */
  async call<Request, Response, RequestInit, ResponseInit>(
    method: MethodDescriptor<Request, Response, RequestInit, ResponseInit>,
    request: RequestInit,
    effect: Effect,
    limits: CallLimits = {},
  ): Promise<Response> {
    const call = this.#newCall(method, request, effect, limits);
    const admitted = this.#admit(call);
    // A call that need not wait is sent before this function returns.
    call.deadlineMs = typeof admitted === "number" ? admitted : await admitted;
    // The requests that wait for its credits need the clock, even if this call does not.
    const activeClock = call.activeClock ?? this.activeClock;
    activeClock.retain();
    try {
      return (await this.#attempt(call)) as Response;
    } catch (error) {
      return (await this.#retry(call, error)) as Response;
    } finally {
      leaveQueue(call);
      activeClock.release();
      if (this.#closed || activeClock !== this.activeClock) activeClock.rest();
    }
  }

  /** Encodes the request before any wait, because the caller may then reuse its buffers. */
  #newCall<Request, Response, RequestInit, ResponseInit>(
    method: MethodDescriptor<Request, Response, RequestInit, ResponseInit>,
    request: RequestInit,
    effect: Effect,
    limits: CallLimits,
  ): Call {
    const { timeoutMs = this.#defaults.timeoutMs, hasPriority = false } = limits;
    const bytes = method.request.encode(request);
    const credits = creditsFor(bytes.length);
    const isRepeatable = effect !== "once" || limits.isReroutable === true;
    const isProxied = this.#isProxied;
    if (isProxied) this.admission.fitToProxy(this.#streamsMax);
    const queue = this.admission.queueFor(
      credits,
      hasPriority,
      isProxied ? { isRepeatable } : null,
    );
    const activeClock = this.#activeClockOf(limits);
    return {
      method,
      request,
      bytes,
      effect,
      timeoutMs,
      activeClock,
      clock: activeClock ?? this.#runtime.clock,
      deadlineMs: UNLIMITED,
      limits,
      queue,
      credits,
      phase: "running",
      status: null,
      reroutes: 0,
    };
  }

  /** A release first waits for the transactions that its hold guards. @returns the deadline */
  #admit(call: Call): number | Promise<number> {
    const { method, request, limits } = call;
    const mayRelease = limits.hasPriority && method.path === KV.Txn.path;
    const guarded =
      mayRelease && this.admission.guardedTxns.untilEndedFor(request as TxnRequestInit);
    if (!guarded) return this.#takeCredits(call);
    return untilEndedOrAborted(guarded, limits.signal).then(() => this.#takeCredits(call));
  }

  /** @returns the deadline */
  #takeCredits({ queue, credits, timeoutMs, clock, limits }: Call): number | Promise<number> {
    if (queue.maybeEnter(credits)) return clock.nowMs() + timeoutMs;
    return queue.wait(credits, this.waitLimitsOf(limits));
  }

  /** How long a call may wait for a credit. Only a timeout of the call itself is absolute. */
  waitLimitsOf({ signal, timeoutMs, activeClock }: CallLimits): WaitLimits {
    const isExtended = timeoutMs === undefined;
    return { signal, timeoutMs: timeoutMs ?? this.#defaults.timeoutMs, isExtended, activeClock };
  }

  /** @throws the last error, with the cause and the outcome of the earlier attempts: one of them may have taken effect */
  async #retry(call: Call, first: unknown): Promise<unknown> {
    if (!(first instanceof ConclaveError)) throw first;
    const { effect, clock, limits } = call;
    const { signal } = limits;
    const { retriesMax, delayMinMs, delayMaxMs, isUntilTimeout } = this.#defaults.retry;
    let [last, cause, outcome] = [first, first, first.outcome];
    const onError = (error: ConclaveError): never => {
      last = error;
      // The channel leaves a member without a leader, which must not hide that reason.
      const isConsequence = cause.code === "NO_LEADER" && wasRerouted(call);
      if (error.code !== "TIMEOUT" && !isConsequence) cause = error;
      if (error.outcome === "unknown") outcome = "unknown";
      throw error;
    };
    const plan = {
      signal,
      get deadlineMs() {
        return call.deadlineMs;
      },
      retryIf: (error: unknown) => mayRetry(error, effect),
      retries: isUntilTimeout && limits.timeoutMs !== undefined ? UNLIMITED : retriesMax,
      delay: { minMs: delayMinMs * 2, maxMs: delayMaxMs },
    };
    const attempt = (): Promise<unknown> => {
      if (outcome === "unknown") limits.onUncertainRetry?.();
      return this.#attempt(call).catch(onError);
    };
    try {
      return await retryAfter(first, { ...this.#runtime, clock }, plan, attempt);
    } catch (thrown) {
      // The signal aborted before or during a delay.
      if (signal?.aborted && (thrown !== last || mayRetry(last, effect)))
        last = endedBy(signal, outcome);
      throw this.#finalError(call, last, cause, outcome);
    }
  }

  /** @param cause the latest error that was not a timeout, if there was one */
  #finalError(
    call: Call,
    last: ConclaveError,
    cause: ConclaveError,
    outcome: Outcome,
  ): ConclaveError {
    const { timeoutMs, request, status } = call;
    const [method, endpoint] = [methodOf(reportedMethodPathOf(call)), status?.endpoint ?? null];
    // A timeout alone explains little, so the error of an earlier attempt is added.
    const before = last.code === "TIMEOUT" && cause.code !== "TIMEOUT" ? cause : null;
    const failed = { ...this.#defaults, method, timeoutMs, endpoint, request };
    const error = explained(last, before, { ...failed, wording: this.wording });
    if (error.outcome === outcome) return error;
    return new ConclaveError(error.code, outcome, error.message, { cause: error.cause ?? last });
  }

  /** Adds the cause and a remedy to an error that was received on a stream. */
  explained(error: ConclaveError, method: string, request: unknown): ConclaveError {
    const { wording } = this;
    return explained(error, null, { ...this.#defaults, method, endpoint: null, request, wording });
  }

  /** What an attempt declares to the channel: its deadline, its destination, and whether it can be repeated. */
  #optionsOf(call: Call): CallOptions {
    const { method, request, effect, limits, status, reroutes, activeClock } = call;
    const timeoutMs = this.#attemptTimeoutMsOf(call);
    // Not `options.onStranded = () => …`: V8 allocates such a function in the old generation, where
    // it would keep the request in memory until the next full collection.
    const onStranded = () => strand(call);
    const isWrite = effect !== "read";
    const options: MutableOptions = { timeoutMs, activeClock, reroutes, isWrite, onStranded };
    const isRouted = !limits.endpoint && NEEDS_LEADER.test(method.path);
    if (isRouted) options.destination = destinationOf(request as RangeRequestInit);
    this.#addMetadata(options, call, isRouted);
    if (method.path === SIGN_IN_PATH) options.isSignIn = true;
    if (limits.waitsWhileReceiving && !isWrite) options.renewTimeoutMs = renewalOf(call);
    if (isSlowUpload(call)) options.isSlowUpload = true;
    if (limits.signal) options.signal = limits.signal;
    if (status?.endpoint) options.avoidEndpoint = status.endpoint;
    if (limits.endpoint) options.endpoint = withoutCredentials(limits.endpoint);
    else options.failover = this.#failoverOf(call, isRouted);
    return options;
  }

  #attemptTimeoutMsOf({ effect, clock, deadlineMs }: Call): number {
    const part = effect === "once" || this.#hasSinglePath || !this.#canReroute ? 1 : ATTEMPT_PART;
    return Math.max(1, deadlineMs - clock.nowMs()) * part;
  }

  #addMetadata(options: MutableOptions, { method, limits, status }: Call, isRouted: boolean): void {
    // A member that is cut off from its peers refuses the first attempt, so the second goes to
    // another member. That one does not ask for a leader, unless a proxy chooses the member: during
    // an election it waits at the server, and is served as soon as there is one.
    const mayWait = status?.endpoint && !this.#isProxied;
    // A sign-in also needs a leader, and would otherwise time out without a cause.
    const isFirstSignIn = method.path === SIGN_IN_PATH && status === null;
    const needsLeader = isFirstSignIn || (isRouted && !mayWait);
    if (this.#canReroute && needsLeader) options.metadata = REQUIRE_LEADER;
    if (limits.metadata) options.metadata = { ...options.metadata, ...limits.metadata };
    if (method.path === Lease.LeaseGrant.path) this.#nameProcess(options);
  }

  #failoverOf({ effect, limits, reroutes }: Call, isRouted: boolean): Failover {
    // An administrative change stays on a slow member: applied late, it would undo a later one.
    const isRepeatable = effect === "once" ? limits.isReroutable : effect === "read" || isRouted;
    const hasRetries = reroutes < this.#defaults.retry.retriesMax;
    return this.#canReroute && isRepeatable && hasRetries ? this.#reroutable : this.#patient;
  }

  #attempt(call: Call): Promise<unknown> {
    const { method, bytes, effect, limits } = call;
    const { signal } = limits;
    if (this.#closed) return Promise.reject(closedError());
    if (signal?.aborted) return Promise.reject(endedBy(signal, "not-applied"));
    return new Promise((resolve, reject) => {
      const options = this.#optionsOf(call);
      const { clock } = this.#runtime;
      const startedMs = clock.nowMs();
      const onEnd: UnaryCallback = (received, response) => {
        const status = remoteCancelAsOutage(received, options, clock.nowMs() - startedMs);
        if (this.#isResent(call, status)) return resolve(this.#attempt(call));
        call.status = status;
        if (response === null) return reject(this.#onAttemptFailed(call, status));
        try {
          resolve(this.#onResponse(call, options, status, response));
        } catch (cause) {
          reject(protocolError(method.path, effect, cause));
        }
      };
      outsideBody(() => this.#caller.unary(method.path, bytes, options, onEnd));
    });
  }

  /** A proxy can recycle many connections before a call is served, so that is not a retry. */
  #isResent({ clock, deadlineMs }: Call, { cause }: CallStatus): boolean {
    const hasRetries = this.#defaults.retry.retriesMax > 0;
    return cause === "goaway" && hasRetries && clock.nowMs() < deadlineMs;
  }

  /** @returns the error of the attempt */
  #onAttemptFailed(call: Call, status: CallStatus): ConclaveError {
    const { bytes, effect, limits } = call;
    if (status.cause === "rerouted") call.reroutes += 1;
    if (status.cause === "unresponsive") call.reroutes = UNLIMITED;
    const methodPath = reportedMethodPathOf(call);
    const error = errorOfStatus(status, effect, methodPath, bytes.length, this.wording);
    if (!limits.endpoint) this.#onFailed(error, status);
    if (!isKind(error, "outage", "stopped")) this.admission.onAnswered();
    return limits.signal?.aborted ? endedBy(limits.signal, error.outcome) : error;
  }

  /** @returns the decoded response @throws if it is malformed */
  #onResponse(call: Call, options: CallOptions, status: CallStatus, response: Uint8Array): unknown {
    const { method, request, effect, limits } = call;
    this.admission.onAnswered();
    const message = method.response.decode(response);
    this.server.onResponse(method.path, status.trailers, (message as Headed).header);
    limits.onTrailers?.(status.trailers);
    const { destination, metadata, isSignIn = false } = options;
    const hasLeader = destination === "leader" || isSignIn || !!metadata?.hasleader;
    this.#onAnswered(status.endpoint, message as Headed, hasLeader, options);
    if (effect !== "read") this.restores.observe(message);
    else this.restores.observeRead(message, method.path, request);
    return message;
  }

  #onAnswered(from: string | null, { header }: Headed, hasLeader: boolean, options?: CallOptions) {
    const { memberId = 0n, raftTerm = 0 } = header ?? {};
    this.members?.report(from, { kind: "answered", memberId, raftTerm, hasLeader, options });
    if (hasLeader) this.onReachability(null);
  }

  #onFailed(error: ConclaveError, { endpoint, message, cause, mayHaveReachedServer }: CallStatus) {
    const [isLeaderless, isUnavailable] = [
      error.code === "NO_LEADER",
      error.code === "UNAVAILABLE",
    ];
    if (isLeaderless) this.members?.report(endpoint, { kind: "leaderless", failure: { message } });
    if (isUnavailable && !cause) this.members?.report(endpoint, { kind: "unavailable" });
    const isUnsent = !mayHaveReachedServer && (isUnavailable || error.code === "TIMEOUT");
    if (isLeaderless || isUnsent) this.onReachability(error);
  }

  stream<Request, Response, RequestInit, ResponseInit>(
    method: MethodDescriptor<Request, Response, RequestInit, ResponseInit>,
    handler: MessageHandler<Response>,
    { endpoint, preferredEndpoint, avoidEndpoint, failover, ...more }: StreamOptions = {},
  ): MessageStream<RequestInit> {
    const { needsLeader = true, waitForReady = true, isUrgent, avoidsBacklog, metadata } = more;
    if (this.#closed) return refusedStream(handler, closedError());
    const options: MutableOptions = {
      preferredEndpoint,
      destination: method.path === Watch.Watch.path ? "near" : "any",
      ...(endpoint && { endpoint: withoutCredentials(endpoint), waitForReady }),
      ...(metadata && { metadata }),
      ...(needsLeader && { metadata: REQUIRE_LEADER }),
      ...(avoidEndpoint && { avoidEndpoint }),
      ...(isUrgent && { isUrgent }),
      ...(avoidsBacklog && { avoidsBacklog }),
      ...(failover && { failover: { ...this.#reroutable, ...failover } }),
    };
    if (method.path === Lease.LeaseKeepAlive.path) this.#nameProcess(options);
    const observer: StreamObserver<Response> = {
      onMessage: (message, from) => {
        this.#onAnswered(from, message as Headed, needsLeader);
        this.restores.observe(message);
      },
      onFailed: (error, status) => failover && this.#onFailed(error, status),
    };
    return outsideBody(() =>
      openMessageStream(this.#caller, method, options, handler, observer, this.wording),
    );
  }

  /** Lets the console show the process behind a lease. etcd ignores the header. */
  #nameProcess(options: MutableOptions): void {
    const { process: name } = this.#runtime;
    if (name !== undefined) options.metadata = { ...options.metadata, [PROCESS_HEADER]: name };
  }
}

/** Never rejects: the call reports an aborted signal itself. */
function untilEndedOrAborted(ended: Promise<unknown>, signal?: AbortSignal): Promise<unknown> {
  return signal === undefined ? ended : orAborted(ended, signal).catch(() => {});
}

export function closedError(): ConclaveError {
  return new ConclaveError("CLOSED", "not-applied", "the client was closed");
}

/** Whether the channel ended the last attempt, so that it can be repeated elsewhere. */
function wasRerouted({ status }: Call): boolean {
  return status?.cause === "rerouted" || status?.cause === "unresponsive";
}
