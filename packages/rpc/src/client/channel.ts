import { isIP } from "node:net";
import {
  type Clock,
  lenientClock,
  type Prng,
  Status,
  type StatusCode,
  seededPrng,
  systemClock,
} from "@conclave/base";
import { AbortRegistry } from "../grpc/abort-registry.ts";
import type {
  Caller,
  CallOptions,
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
import {
  type CallOwner,
  type ClientCall,
  StreamClientCall,
  UnaryClientCall,
} from "./client-call.ts";
import type { ClientConnection } from "./client-connection.ts";
import { type Dial, parseTarget, socketDial, type TlsClientOptions } from "./dial.ts";
import { HealthMonitor } from "./health-monitor.ts";
import { FollowedName, type Resolve } from "./names.ts";
import {
  type BackoffOptions,
  CONNECT_BACKOFF,
  Subchannel,
  type SubchannelContext,
} from "./subchannel.ts";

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
  readonly state: "idle" | "connecting" | "ready" | "waiting" | "closed";
  /** Why the last connection attempt failed; null after a successful one. */
  readonly failure: string | null;
}

/**
 * Balances calls round-robin over the connected endpoints, unless they prefer one. It connects to all of them on its first call
 * and keeps them connected. A call is sent only once; `mayHaveReachedServer` tells its caller whether a retry is safe.
 */
export class Channel implements Caller, CallOwner {
  readonly deadlines: DeadlineWheel;
  readonly aborts = new AbortRegistry();
  readonly members: Members & { endpoints: readonly string[] } = {
    endpoints: [],
    redial: (endpoint) => this.#balancer.find(endpoint)?.redial(true),
  };
  readonly #names = new Map<string, FollowedName>();
  readonly #context: SubchannelContext;
  readonly #balancer = new Balancer();
  readonly #monitor: HealthMonitor;
  readonly #pendingCallsMax: number;
  /** Calls waiting for a connection or a stream slot, in order. Invariant: at most `#pendingCallsMax`. */
  readonly #pending = new Set<ClientCall>();
  #pinnedPending = 0;
  #closed = false;
  #connected = false;

  constructor(options: ChannelOptions) {
    const exactClock = options.clock ?? systemClock();
    const clock = lenientClock(exactClock);
    const atTurnEnd = options.atTurnEnd ?? eventLoopTurn();
    const limits = { ...CLIENT_LIMITS, ...options.limits };
    this.#context = {
      clock,
      atTurnEnd,
      outputBudget: new OutputBudget(limits.outputBytesMax, clock, atTurnEnd),
      prng: options.prng ?? seededPrng(crypto.getRandomValues(new Uint32Array(1))[0]!),
      dial: options.dial ?? socketDial(options.tls),
      limits,
      backoff: { ...CONNECT_BACKOFF, ...options.backoff },
      connectTimeoutMs: options.connectTimeoutMs ?? 5_000,
    };
    this.deadlines = new DeadlineWheel(exactClock);
    this.#monitor = new HealthMonitor(
      clock,
      () => this.#balancer.subchannels,
      () => this.#pending.size > 0,
    );
    this.#pendingCallsMax = options.pendingCallsMax ?? 10_000;
    this.setEndpoints(options.endpoints);
    if (options.resolve) this.#followNames(this.members.endpoints, options.resolve);
  }

  #followNames(endpoints: readonly string[], resolve: Resolve): void {
    const update = () =>
      this.setEndpoints(endpoints.flatMap((each) => this.#names.get(each)?.endpoints ?? each));
    for (const { endpoint, address } of endpoints.map(parseTarget)) {
      if (address.kind !== "tcp" || isIP(address.host)) continue;
      const name = new FollowedName(
        endpoint,
        () => resolve(address.host),
        this.#context.clock,
        update,
      );
      this.#names.set(endpoint, name);
    }
  }

  // ---- endpoints ------------------------------------------------------------------------------------------------

  get endpoints(): readonly EndpointState[] {
    return this.#balancer.subchannels.map(({ target, state, failure }) => ({
      endpoint: target.endpoint,
      state,
      failure,
    }));
  }

  /** Replaces the endpoints. Connections to remaining endpoints are kept, and the others are drained. */
  setEndpoints(endpoints: readonly string[]): void {
    if (endpoints.length === 0) throw new TypeError("a channel requires at least one endpoint");
    const targets = [...new Set(endpoints)].map(parseTarget);
    this.members.endpoints = targets.map(({ endpoint }) => endpoint);
    const before = new Map(this.#balancer.subchannels.map((sub) => [sub.target.endpoint, sub]));
    this.#balancer.subchannels = targets.map((target) => {
      const kept = before.get(target.endpoint);
      before.delete(target.endpoint);
      return kept ?? new Subchannel(target, this.#context, this.#subchannelOwner);
    });
    for (const dropped of before.values()) dropped.retire();
    if (this.#connected) for (const subchannel of this.#balancer.subchannels) subchannel.connect();
    this.#failWaiting();
  }

  readonly #subchannelOwner = {
    onRoom: () => this.#dispatch(),
    // All clients lose a server at the same moment. Those that have another one return to it gradually.
    postponementMs: () => (this.#balancer.isServing ? this.#monitor.busyIntervalMs : 0),
    isOnly: () => this.#balancer.subchannels.length === 1,
    onDisconnected: (endpoint: string) => {
      for (const name of this.#names.values())
        if (name.endpoints.includes(endpoint)) name.refresh();
      if (!this.#balancer.isServing) this.#balancer.hasten();
      this.#dispatch(); // a call may have waited for a better endpoint than the ones left
      this.#failWaiting();
    },
  };

  /** Starts to connect to every endpoint; the first call does so too. */
  connect(): void {
    this.#connected = true;
    for (const name of this.#names.values()) name.refresh();
    for (const subchannel of this.#balancer.subchannels) subchannel.connect();
  }

  // ---- calls ----------------------------------------------------------------------------------------------------

  unary(path: string, request: Uint8Array, options: CallOptions, callback: UnaryCallback): void {
    const call = new UnaryClientCall(path, request, options, callback, this);
    if (!this.#admit(call)) return;
    const connection = this.#balancer.pick(call);
    if (connection !== null) connection.openUnary(call);
    else if (this.#wait(call)) call.request = Buffer.from(request);
  }

  stream(path: string, options: CallOptions, handler: ClientStreamHandler): ClientStream {
    const highWaterBytes = this.#context.limits.streamHighWaterBytes;
    const call = new StreamClientCall(path, options, handler, this, highWaterBytes);
    if (!this.#admit(call)) return call;
    if (options.isUrgent) this.#monitor.onUrgent(this.#balancer.find(options.avoidEndpoint));
    const connection = this.#balancer.pick(call);
    if (connection !== null) connection.openStream(call);
    else this.#wait(call);
    return call;
  }

  /** @returns whether the call may proceed: the channel is open, and the call is neither cancelled nor expired. */
  #admit(call: ClientCall): boolean {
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
    if (!this.#connected) this.connect();
    this.#monitor.onRequest(call);
    return true;
  }

  #refuse(call: ClientCall, code: StatusCode, message: string): false {
    this.defer(() => call.finish(code, message, NO_METADATA, false));
    return false;
  }

  #wait(call: ClientCall): boolean {
    if (call.options.isUrgent === true) {
      for (const subchannel of this.#balancer.subchannels) subchannel.redial(false);
    }
    if (call.options.waitForReady !== true) {
      const failure = this.#balancer.failureOf(call.options);
      if (failure !== null) return this.#refuse(call, Status.UNAVAILABLE, failure);
    }
    if (this.#pending.size >= this.#pendingCallsMax) {
      const message = "too many calls are waiting for a connection";
      return this.#refuse(call, Status.RESOURCE_EXHAUSTED, message);
    }
    this.#pending.add(call);
    if (hasEndpointPreference(call)) this.#pinnedPending += 1;
    for (const { connection } of this.#balancer.eligible(call.options)) connection?.probeIfStale();
    return true;
  }

  forget(call: ClientCall): void {
    if (this.#pending.delete(call) && hasEndpointPreference(call)) this.#pinnedPending -= 1;
  }

  onRequest(call: ClientCall): void {
    this.#monitor.onRequest(call);
  }

  defer(callback: () => void): void {
    this.#context.atTurnEnd(callback);
  }

  /** Sends as many pending calls as the connections can take. */
  #dispatch(): void {
    if (this.#pending.size === 0) return;
    let full = false;
    for (const call of this.#pending) {
      const hasPreference = hasEndpointPreference(call);
      if (full && !hasPreference) {
        if (this.#pinnedPending === 0) return;
        continue;
      }
      const connection = this.#balancer.pick(call);
      if (connection === null) {
        if (!hasPreference) full = true;
        continue;
      }
      this.forget(call);
      this.#monitor.onRequest(call);
      if (call instanceof UnaryClientCall) connection.openUnary(call);
      else connection.openStream(call);
    }
  }

  /** Fails the pending calls whose endpoints have all failed. */
  #failWaiting(): void {
    if (this.#pending.size === 0) return;
    for (const call of [...this.#pending]) {
      if (call.options.waitForReady === true) continue;
      const failure = this.#balancer.failureOf(call.options);
      if (failure !== null) call.finish(Status.UNAVAILABLE, failure, NO_METADATA, false);
    }
  }

  /** Closes all connections. Calls in progress fail with UNAVAILABLE, and pending calls with CANCELLED. */
  close(): void {
    if (this.#closed) return;
    this.#closed = true;
    this.#monitor.stop();
    for (const name of this.#names.values()) name.stop();
    for (const call of this.#pending) this.#refuse(call, Status.CANCELLED, "channel closed");
    this.defer(() => {
      for (const subchannel of this.#balancer.subchannels) subchannel.close("channel closed");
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

export function createChannel(options: ChannelOptions): Channel {
  return new Channel(options);
}

/** Chooses where a call goes: round-robin over the endpoints that are connected, have room and are not suspect. */
class Balancer {
  subchannels: readonly Subchannel[] = [];
  #next = 0;

  /** @returns null if no endpoint that may serve the call can take it now. */
  pick(call: ClientCall): ClientConnection | null {
    const { options } = call;
    if (options.endpoint !== undefined) {
      const subchannel = this.find(options.endpoint);
      if (options.isProbe !== true) subchannel?.hasten();
      return subchannel?.connection?.hasRoomFor(call) ? subchannel.connection : null;
    }
    const preferred = this.find(options.preferredEndpoint);
    // It may have received all calls until now, so it gets no more while the others are compared with it.
    if (preferred?.health.inquiry?.isOverdue) preferred.health.inquiry.isAvoided = true;
    const rankOf = ({ target: { endpoint }, health }: Subchannel): number =>
      health.isSuspect
        ? 2
        : endpoint === options.avoidEndpoint || health.inquiry?.isAvoided
          ? 1
          : 0;
    if (preferred?.connection?.hasRoomFor(call) && rankOf(preferred) === 0)
      return preferred.connection;
    let best: ClientConnection | null = null;
    let bestRank = Number.POSITIVE_INFINITY;
    for (let tried = 0; tried < this.subchannels.length; tried += 1) {
      const at = this.#next % this.subchannels.length;
      this.#next = at + 1;
      const subchannel = this.subchannels[at]!;
      const { connection } = subchannel;
      if (connection === null) continue;
      // A call waits for room on a better endpoint rather than go to a worse one.
      const rank = rankOf(subchannel);
      if (rank > bestRank || (rank === bestRank && best !== null)) continue;
      bestRank = rank;
      best = connection.hasRoomFor(call) ? connection : null;
      if (rank === 0 && best !== null) break;
    }
    if (bestRank > 0) this.hasten();
    return best;
  }

  /** Whether an endpoint is connected and not suspect. */
  get isServing(): boolean {
    return this.subchannels.some(({ connection, health }) => connection && !health.isSuspect);
  }

  hasten(): void {
    for (const subchannel of this.subchannels) subchannel.hasten();
  }

  eligible({ endpoint }: CallOptions): readonly Subchannel[] {
    return this.subchannels.filter(
      ({ target }) => (endpoint ?? target.endpoint) === target.endpoint,
    );
  }

  find(endpoint: string | undefined): Subchannel | undefined {
    return this.subchannels.find(({ target }) => target.endpoint === endpoint);
  }

  /**
   * Lists each eligible endpoint with the cause of its connection failure. Null while one of them is connected or on its
   * first attempt.
   */
  failureOf(options: CallOptions): string | null {
    const candidates = this.eligible(options);
    if (candidates.length === 0) {
      return options.endpoint === undefined ? "no endpoints" : `no endpoint ${options.endpoint}`;
    }
    if (candidates.some(({ failure }) => failure === null)) return null;
    return candidates.map(({ target, failure }) => `${target.endpoint}: ${failure}`).join("; ");
  }
}
