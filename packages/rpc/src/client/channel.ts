import { isIP } from "node:net";
import {
  type Clock,
  Fifo,
  lenientClock,
  type Prng,
  Status,
  type StatusCode,
  seededPrng,
  systemClock,
  type Timer,
} from "@conclave/base";
import { AbortRegistry } from "../grpc/abort-registry.ts";
import type {
  Caller,
  CallOptions,
  Cause,
  ClientStream,
  ClientStreamHandler,
  Members,
  UnaryCallback,
} from "../grpc/call.ts";
import { DeadlineWheel } from "../grpc/deadlines.ts";
import { NO_METADATA } from "../http2/header-field.ts";
import { CLIENT_LIMITS, type ConnectionLimits } from "../http2/limits.ts";
import { OutputBudget } from "../http2/output-budget.ts";
import { type AtTurnEnd, eventLoopTurn } from "../http2/turn.ts";
import { Bypasses } from "./bypass.ts";
import {
  type CallOwner,
  type ClientCall,
  StreamClientCall,
  UnaryClientCall,
} from "./client-call.ts";
import type { ClientConnection } from "./client-connection.ts";
import { type Dial, parseTarget, socketDial, type TlsClientOptions } from "./dial.ts";
import { FollowedName, type Resolve } from "./names.ts";
import { hasBacklog, isDownloading } from "./routing/backlog.ts";
import type { BackoffOptions } from "./routing/backoff.ts";
import type { Action, Event, PathEvent } from "./routing/events.ts";
import { MemberTable } from "./routing/member-table.ts";
import { failureOf, isConnected, type Path, type PathStatus } from "./routing/path.ts";
import { pick } from "./routing/pick.ts";
import { step } from "./routing/step.ts";
import { isPatient } from "./routing/watched-call.ts";
import { Subchannel, type SubchannelContext } from "./subchannel.ts";

export const CONNECT_BACKOFF: BackoffOptions = {
  initialMs: 100,
  maxMs: 5_000,
  factor: 1.6,
  jitter: 0.2,
};

export interface ChannelOptions {
  /** `host:port`, `http(s)://host:port`, `unix:path`; at least one. */
  readonly endpoints: readonly string[];
  /** TLS options for `https` endpoints. They also enable TLS for endpoints without a scheme. */
  readonly tls?: TlsClientOptions;
  /** Limits that differ from CLIENT_LIMITS. */
  readonly limits?: Partial<ConnectionLimits>;
  /** The maximum number of calls waiting for a connection or a stream slot. Further calls fail with RESOURCE_EXHAUSTED. Default 10,000. */
  readonly pendingCallsMax?: number;
  /** ms. Default 5,000. */
  readonly connectTimeoutMs?: number;
  readonly backoff?: Partial<BackoffOptions>;
  readonly clock?: Clock;
  /** The source of backoff jitter. Default: randomly seeded. */
  readonly prng?: Prng;
  readonly atTurnEnd?: AtTurnEnd;
  /** How to connect. Default: TCP, TLS and unix sockets. */
  readonly dial?: Dial;
  /** Makes each address of a host name an endpoint of its own, and follows changes. Default: a name is one endpoint. */
  readonly resolve?: Resolve;
}

export interface EndpointState {
  readonly endpoint: string;
  readonly state: PathStatus;
  /** Why the endpoint does not serve; null if it does, or if nothing has failed yet. */
  readonly failure: string | null;
}

/**
 * Carries calls to a set of endpoints. It connects to all of them on its first call and keeps them connected. A call is sent only
 * once; `mayHaveReachedServer` tells its caller whether a retry is safe.
 *
 * The channel is the loop around a {@link MemberTable}: it reports events to {@link step}, and performs the resulting actions.
 */
export class Channel implements Caller, CallOwner {
  readonly clock: Clock;
  readonly deadlines: DeadlineWheel;
  readonly aborts = new AbortRegistry();
  readonly members: Members;
  readonly #names = new Map<string, FollowedName>();
  readonly #context: SubchannelContext;
  readonly #table: MemberTable;
  readonly #bypasses: Bypasses;
  /** Actions that have not been performed yet. An action can call back into the channel, and so cause more. */
  readonly #actions = new Fifo<Action>();
  #isActing = false;
  #tick: Timer | null = null;
  readonly #pendingCallsMax: number;
  /** Calls waiting for a connection or a stream slot, in order. Invariant: at most `#pendingCallsMax`. */
  readonly #pending = new Set<ClientCall>();
  #pinnedPending = 0;
  #closed = false;

  constructor(options: ChannelOptions) {
    const exactClock = options.clock ?? systemClock();
    const clock = lenientClock(exactClock);
    const atTurnEnd = options.atTurnEnd ?? eventLoopTurn();
    const limits = { ...CLIENT_LIMITS, ...options.limits };
    this.#context = {
      clock,
      atTurnEnd,
      outputBudget: new OutputBudget(limits.outputBytesMax, clock, atTurnEnd),
      dial: options.dial ?? socketDial(options.tls),
      limits,
      connectTimeoutMs: options.connectTimeoutMs ?? 5_000,
      onEvent: (path, event) => this.#onPathEvent(path, event),
      onRoom: () => this.#dispatch(),
    };
    this.clock = exactClock;
    this.deadlines = new DeadlineWheel(exactClock);
    const prng = options.prng ?? seededPrng(crypto.getRandomValues(new Uint32Array(1))[0]!);
    const table = new MemberTable(prng, { ...CONNECT_BACKOFF, ...options.backoff });
    this.#table = table;
    this.members = {
      table,
      atTurnEnd,
      hasUnsentWrites: () => {
        for (const call of this.#pending) if (isPatient(call)) return true;
        return false;
      },
      hasBacklog: (endpoint) => {
        const path = table.find(endpoint);
        return path !== undefined && hasBacklog(table, path, clock.nowMs());
      },
      isDownloading: () => table.paths.some((path) => isDownloading(path, clock.nowMs())),
      failure: () => failureOf(table.paths),
      report: (endpoint, report) => {
        const path = table.find(endpoint);
        if (path !== undefined) this.#onPathEvent(path, report);
      },
    };
    const { resolve, ...shared } = options;
    this.#bypasses = new Bypasses((endpoint) => new Channel({ ...shared, endpoints: [endpoint] }));
    this.#pendingCallsMax = options.pendingCallsMax ?? 10_000;
    this.setEndpoints(options.endpoints);
    if (resolve) this.#followNames(resolve);
  }

  #followNames(resolve: Resolve): void {
    const { clock } = this.#context;
    const endpoints = this.#table.paths.map(({ endpoint }) => endpoint);
    const update = () =>
      this.setEndpoints(endpoints.flatMap((each) => this.#names.get(each)?.endpoints ?? each));
    for (const { endpoint, address } of endpoints.map(parseTarget)) {
      if (address.kind !== "tcp" || isIP(address.host)) continue;
      const lookUp = () => resolve(address.host);
      this.#names.set(endpoint, new FollowedName(endpoint, lookUp, clock, update));
    }
  }

  // ---- endpoints ------------------------------------------------------------------------------------------------

  get endpoints(): readonly EndpointState[] {
    return this.#table.paths.map(({ endpoint, status, failure }) => ({
      endpoint,
      state: status,
      failure: failure?.message ?? null,
    }));
  }

  /** Replaces the endpoints. Connections to remaining endpoints are kept, and the others are drained. */
  setEndpoints(endpoints: readonly string[]): void {
    if (endpoints.length === 0) throw new TypeError("a channel requires at least one endpoint");
    const targets = new Map(endpoints.map(parseTarget).map((each) => [each.endpoint, each]));
    const paths = [...targets.values()].map(
      (each) => this.#table.find(each.endpoint) ?? new Subchannel(each, this.#context).path,
    );
    this.#step({ kind: "paths", paths });
    this.#failWaiting();
  }

  /** Starts to connect to every endpoint; the first call does so too. */
  connect(): void {
    for (const name of this.#names.values()) name.refresh();
    this.#step({ kind: "start" });
  }

  // ---- the loop -------------------------------------------------------------------------------------------------

  #onPathEvent(path: Path, event: PathEvent): void {
    const { status } = path;
    // Every response passes here, and a spread costs several times as much.
    this.#step(Object.assign(event, { path }));
    const isDisconnected = event.kind === "lost" || event.kind === "dialFailed";
    if (isDisconnected && !isConnected(path)) this.#refreshNameOf(path);
    if (event.kind !== "answered" || path.status !== status) this.#dispatch();
    if (isDisconnected) this.#failWaiting();
  }

  /** A failed connection may mean that the member has another address now. */
  #refreshNameOf({ endpoint }: Path): void {
    for (const name of this.#names.values()) {
      if (name.endpoints.includes(endpoint)) name.refresh();
    }
  }

  #step(event: Event): void {
    if (this.#closed) return;
    const { reachability } = this.#table;
    const actions = step(this.#table, event, this.#context.clock.nowMs());
    if (this.#table.reachability !== reachability) this.members.onReachability?.();
    for (const action of actions) this.#actions.push(action);
    if (this.#isActing || this.#actions.length === 0) return;
    this.#isActing = true;
    try {
      while (this.#actions.length > 0 && !this.#closed) this.#perform(this.#actions.shift()!);
    } finally {
      this.#isActing = false;
    }
  }

  #perform(action: Action): void {
    if (action.kind === "tickAfter") {
      this.#tick?.cancel();
      this.#tick = this.#context.clock.setTimer(action.delayMs, () => {
        for (const { link } of this.#table.paths) (link as Subchannel).connection?.pollInput();
        this.#step({ kind: "tick", waiting: [...this.#pending] });
        this.#dispatch();
      });
    } else if (action.kind === "reroute") {
      (action.call as ClientCall).abort(Status.UNAVAILABLE, action.why, action.cause);
    } else if (action.kind === "heartbeat") action.call.options.failover?.heartbeat?.();
    else if (action.kind === "strand") action.call.options.onStranded?.();
    else this.#performOn(action.path, action.path.link as Subchannel, action);
  }

  #performOn(path: Path, subchannel: Subchannel, action: Action): void {
    const report = (event: PathEvent): void => this.#onPathEvent(path, event);
    if (action.kind === "dial") subchannel.dial(action.dial);
    else if (action.kind === "adopt") subchannel.replace(action.dial);
    else if (action.kind === "abandon") subchannel.abandon(action.dial);
    else if (action.kind === "retire") subchannel.replace();
    else if (action.kind === "wait") subchannel.wait(action.delayMs);
    else if (action.kind === "ping") subchannel.connection?.ping();
    else if (action.kind === "survey")
      this.#table.failover?.survey?.(path.endpoint, (survey) =>
        report({ kind: "surveyed", survey }),
      );
    else if (action.kind === "probe") {
      const { probe } = action;
      this.#table.failover?.probe(path.endpoint, (result) =>
        report({ kind: "probed", probe, result }),
      );
    }
  }

  // ---- calls ----------------------------------------------------------------------------------------------------

  unary(method: string, request: Uint8Array, options: CallOptions, callback: UnaryCallback): void {
    const call = new UnaryClientCall(method, request, options, callback, this);
    if (!this.#accept(call)) return;
    const connection = this.#pick(call);
    if (connection !== null) connection.openUnary(call);
    else if (this.#wait(call)) call.request = Buffer.from(request);
  }

  stream(method: string, options: CallOptions, handler: ClientStreamHandler): ClientStream {
    const highWaterBytes = this.#context.limits.streamHighWaterBytes;
    const call = new StreamClientCall(method, options, handler, this, highWaterBytes);
    if (!this.#accept(call)) return call;
    const connection = this.#pick(call);
    if (connection === null) this.#wait(call);
    else if (options.avoidsBacklog && this.members.hasBacklog(connection.endpoint)) {
      return this.#bypasses.stream(connection.endpoint, method, options, handler);
    } else connection.openStream(call);
    return call;
  }

  /** @returns whether the call may proceed: the channel is open, and the call is neither cancelled nor expired. */
  #accept(call: ClientCall): boolean {
    const { signal, timeoutMs } = call.options;
    if (this.#closed) return this.#refuse(call, Status.CANCELLED, "channel closed");
    if (signal?.aborted === true) {
      return this.#refuse(call, Status.CANCELLED, "cancelled by the caller");
    }
    if (timeoutMs !== undefined && timeoutMs !== Number.POSITIVE_INFINITY) {
      if (!(timeoutMs > 0)) {
        return this.#refuse(call, Status.DEADLINE_EXCEEDED, "context deadline exceeded");
      }
      call.deadlineMs = this.#context.clock.nowMs() + timeoutMs;
      this.deadlines.add(call);
    }
    if (signal !== undefined) this.aborts.add(signal, call);
    if (this.#table.reachability === "idle") this.connect();
    this.#step({ kind: "called", call });
    return true;
  }

  #refuse(call: ClientCall, code: StatusCode, message: string, cause?: Cause): false {
    this.defer(() => call.finish(code, message, NO_METADATA, false, cause));
    return false;
  }

  /** @returns null if no connection that may serve the call can take it now. */
  #pick(call: ClientCall): ClientConnection | null {
    const path = pick(this.#table, call, this.#context.clock.nowMs());
    if (path === null) this.#step({ kind: "waiting", call });
    return path && (path.link as Subchannel).connection;
  }

  #wait(call: ClientCall): boolean {
    const failure = this.#failureOf(call);
    if (failure !== null) return this.#refuse(call, Status.UNAVAILABLE, ...failure);
    if (this.#pending.size >= this.#pendingCallsMax) {
      const message = "too many calls are waiting for a connection";
      return this.#refuse(call, Status.RESOURCE_EXHAUSTED, message);
    }
    this.#pending.add(call);
    if (hasEndpointPreference(call)) this.#pinnedPending += 1;
    return true;
  }

  /**
   * Why a call cannot wait any longer. Null while one of its endpoints is connected, or is being
   * dialed for the first time.
   */
  #failureOf({ options }: ClientCall): [message: string, cause: Cause] | null {
    const paths = this.#table.eligible(options);
    if (options.waitForReady || paths.some((path) => isConnected(path) || path.failedDials === 0))
      return null;
    const { message, isCertificate } = failureOf(paths);
    return [
      message || `no endpoint ${options.endpoint}`,
      isCertificate ? "certificate" : "connection",
    ];
  }

  forget(call: ClientCall): void {
    if (this.#pending.delete(call) && hasEndpointPreference(call)) this.#pinnedPending -= 1;
  }

  onRequest(call: ClientCall): void {
    this.#step({ kind: "sent", call });
  }

  defer(callback: () => void): void {
    this.#context.atTurnEnd(callback);
  }

  /** Sends as many pending calls as the connections can take. */
  #dispatch(): void {
    if (this.#pending.size === 0 || this.#closed) return;
    this.#sendInOrder(this.#pending);
    if (this.#table.paths.every(({ patientCallsMax }) => patientCallsMax === null)) return;
    this.#sendInOrder(withoutPatient(this.#pending));
  }

  #sendInOrder(calls: Iterable<ClientCall>): void {
    let isFull = false;
    for (const call of calls) {
      // One call without a preference that finds no room speaks for all of them.
      if (hasEndpointPreference(call)) this.#maybeSendPending(call);
      else if (!isFull) isFull = !this.#maybeSendPending(call);
      else if (this.#pinnedPending === 0) return;
    }
  }

  #maybeSendPending(call: ClientCall): boolean {
    const connection = this.#pick(call);
    if (connection === null) return false;
    this.forget(call);
    call.maybeExtendDeadline(); // The request includes the remaining time.
    if (call instanceof UnaryClientCall) connection.openUnary(call);
    else connection.openStream(call);
    this.onRequest(call);
    return true;
  }

  /** Fails the pending calls whose endpoints have all failed. */
  #failWaiting(): void {
    if (this.#pending.size === 0 || this.#closed) return;
    for (const call of [...this.#pending]) {
      const [message, cause] = this.#failureOf(call) ?? [];
      if (message) call.finish(Status.UNAVAILABLE, message, NO_METADATA, false, cause);
    }
  }

  /** Closes all connections. Calls in progress fail with UNAVAILABLE, and pending calls with CANCELLED. */
  close(): void {
    if (this.#closed) return;
    this.#closed = true;
    this.#tick?.cancel();
    this.#bypasses.close();
    for (const name of this.#names.values()) name.stop();
    for (const call of this.#pending) this.#refuse(call, Status.CANCELLED, "channel closed");
    this.defer(() => {
      for (const { link } of this.#table.paths) (link as Subchannel).close("channel closed");
      this.deadlines.rest();
    });
  }

  [Symbol.dispose](): void {
    this.close();
  }
}

/** Whether a call requires or avoids a particular endpoint. */
function hasEndpointPreference(call: ClientCall): boolean {
  return call.options.endpoint !== undefined || call.options.avoidEndpoint !== undefined;
}

/** Lazy, because sending one call can send or end others. */
function* withoutPatient(calls: Iterable<ClientCall>): Generator<ClientCall> {
  for (const call of calls) if (!isPatient(call)) yield call;
}

export function createChannel(options: ChannelOptions): Channel {
  return new Channel(options);
}
