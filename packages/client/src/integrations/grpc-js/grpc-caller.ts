import { type Clock, Status, type StatusCode, systemClock, withoutUndefined } from "@conclave/base";
import {
  AbortRegistry,
  type CallOptions,
  type ClientStream,
  type ClientStreamHandler,
  parseTarget,
  type UnaryCallback,
} from "@conclave/rpc";
import type { ChannelCredentials, ChannelOptions } from "@grpc/grpc-js";
import { LIMITS, type TlsOptions } from "../../etcd/transport/h2.ts";
import type { ClosableCaller } from "../../etcd/transport/transport.ts";
import type { GrpcCall } from "./grpc-call.ts";
import { GrpcEndpoint, GrpcStreamCall, GrpcUnaryCall } from "./grpc-call.ts";

/**
 * Options of {@link grpcTransport}.
 *
 * @example
 * ```ts
 * import { createClient } from "conclave/client";
 * import { grpcTransport } from "conclave/client/grpc-js";
 * import { credentials } from "@grpc/grpc-js";
 *
 * const transport = grpcTransport({
 *   credentials: credentials.createInsecure(), // or Google credentials, or your own call credentials
 *   channelOptions: { "grpc.keepalive_time_ms": 20_000 },
 *   pendingCallsMax: 1_000, // fail instead of queueing more calls while disconnected
 * });
 * await using client = createClient("http://127.0.0.1:2379", { transport });
 * await client.kv.put("greeting", "hello");
 * ```
 */
export interface GrpcTransportOptions {
  /**
   * The grpc-js options for every channel. They override the SDK's defaults. Leave
   * `grpc.enable_retries` off: behind HAProxy, the retries of grpc-js can apply a write twice.
   */
  readonly channelOptions?: ChannelOptions | undefined;
  /** The credentials for every channel. They replace those derived from the `tls` option of `createClient`. */
  readonly credentials?: ChannelCredentials | undefined;
  /**
   * The maximum number of calls that may wait for a connection. Further calls fail with
   * TOO_MANY_REQUESTS. Default 10,000.
   */
  readonly pendingCallsMax?: number | undefined;
}

const PENDING_CALLS_MAX = 10_000;

/** Matches the built-in transport. Retries are disabled, because the SDK decides what to retry. */
const CHANNEL_OPTIONS: ChannelOptions = {
  "grpc.keepalive_time_ms": LIMITS.keepaliveTimeMs,
  "grpc.keepalive_timeout_ms": LIMITS.keepaliveTimeoutMs,
  "grpc.initial_reconnect_backoff_ms": 100,
  "grpc.max_reconnect_backoff_ms": 5_000,
  "grpc.max_receive_message_length": -1,
  "grpc.max_send_message_length": -1,
  "grpc.enable_retries": 0,
  "grpc.service_config_disable_resolution": 1,
  "grpc.use_local_subchannel_pool": 1,
};

/** Sends calls over grpc-js, round-robin across the connected endpoints. Keeps all endpoints connected after the first call. */
export class GrpcCaller implements ClosableCaller {
  /** A call that waits for a connection must keep the process alive. grpc-js does that only for calls that it has started. */
  readonly #clock: Clock = systemClock({ keepsProcessAlive: true });
  readonly #endpoints: readonly GrpcEndpoint[];
  readonly #pendingCallsMax: number;
  readonly #aborts = new AbortRegistry();
  /** Calls that wait for a connection, in order. Invariant: at most `#pendingCallsMax`. */
  readonly #pending = new Set<GrpcCall>();
  readonly #started = new Set<GrpcCall>();
  #next = 0;
  #isConnecting = false;
  #isClosed = false;

  /** @throws TypeError for an invalid endpoint */
  constructor(
    endpoints: readonly string[],
    tls: TlsOptions | undefined,
    options: GrpcTransportOptions,
  ) {
    if (endpoints.length === 0) throw new TypeError("a channel requires at least one endpoint");
    const targets = [...new Set(endpoints)].map(parseTarget);
    const channelOptions = {
      ...CHANNEL_OPTIONS,
      ...withoutUndefined(options.channelOptions ?? {}),
    };
    this.#pendingCallsMax = options.pendingCallsMax ?? PENDING_CALLS_MAX;
    this.#endpoints = targets.map(
      (target) =>
        new GrpcEndpoint(target, tls, options.credentials, channelOptions, () => this.#onChange()),
    );
  }

  unary(path: string, request: Uint8Array, options: CallOptions, callback: UnaryCallback): void {
    const deadlineMs = this.#deadlineOf(options);
    this.#begin(
      // Copy the request, because the caller may reuse its buffer once this returns.
      new GrpcUnaryCall(path, Buffer.from(request), options, callback, deadlineMs, this),
    );
  }

  stream(path: string, options: CallOptions, handler: ClientStreamHandler): ClientStream {
    const call = new GrpcStreamCall(path, options, handler, this.#deadlineOf(options), this);
    this.#begin(call);
    return call.stream;
  }

  #deadlineOf({ timeoutMs }: CallOptions): number {
    return timeoutMs === undefined ? Number.POSITIVE_INFINITY : this.#clock.nowMs() + timeoutMs;
  }

  #begin(call: GrpcCall): void {
    const refusal = this.#refusalOf(call);
    if (refusal !== null) {
      queueMicrotask(() => call.abort(...refusal));
      return;
    }
    const { signal } = call.options;
    if (signal !== undefined) this.#aborts.add(signal, call);
    this.#connect();
    if (!this.#maybeStart(call)) this.#wait(call);
  }

  /** The reason why the call cannot start, or null. */
  #refusalOf({ options: { signal }, deadlineMs }: GrpcCall): readonly [StatusCode, string] | null {
    if (this.#isClosed) return [Status.CANCELLED, "channel closed"];
    if (signal?.aborted) return [Status.CANCELLED, "cancelled by the caller"];
    if (!(deadlineMs > this.#clock.nowMs())) return [Status.DEADLINE_EXCEEDED, DEADLINE_TEXT];
    return null;
  }

  #wait(call: GrpcCall): void {
    if (this.#pending.size >= this.#pendingCallsMax) {
      const text = "too many calls are waiting for a connection";
      queueMicrotask(() => call.abort(Status.RESOURCE_EXHAUSTED, text));
      return;
    }
    this.#pending.add(call);
    for (const endpoint of this.#endpoints) endpoint.probeIfIdle();
    if (call.deadlineMs === Number.POSITIVE_INFINITY) return;
    call.waitTimer = this.#clock.setTimer(call.deadlineMs - this.#clock.nowMs(), () =>
      call.abort(Status.DEADLINE_EXCEEDED, DEADLINE_TEXT),
    );
  }

  #connect(): void {
    if (this.#isConnecting) return;
    this.#isConnecting = true;
    for (const endpoint of this.#endpoints) endpoint.connect();
  }

  #onChange(): void {
    for (const call of this.#started) call.onConnectionChanged();
    for (const call of this.#pending) {
      if (this.#maybeStart(call)) this.#pending.delete(call);
    }
  }

  #maybeStart(call: GrpcCall): boolean {
    const endpoint = this.#pick(call.options);
    if (endpoint === null) return false;
    call.waitTimer?.cancel();
    this.#started.add(call);
    call.start(endpoint, Math.max(1, call.deadlineMs - this.#clock.nowMs()));
    return true;
  }

  /** Picks the next connected endpoint. If all have failed, picks one of them, so that the call fails immediately with the cause. */
  #pick({ endpoint, avoidEndpoint, waitForReady }: CallOptions): GrpcEndpoint | null {
    const allowed = this.#endpoints.filter(
      (each) => endpoint === undefined || each.endpoint === endpoint,
    );
    const ready = allowed.filter(({ isReady }) => isReady);
    const preferred = ready.filter((each) => each.endpoint !== avoidEndpoint);
    const candidates = withoutBacklogged(preferred.length > 0 ? preferred : ready);
    // Otherwise, calls that alternate with those for one endpoint would skip some endpoints.
    if (endpoint === undefined) this.#next += 1;
    if (candidates.length > 0) return candidates[this.#next % candidates.length]!;
    const isHopeless = waitForReady !== true && allowed.every(({ hasFailed }) => hasFailed);
    return isHopeless && allowed.length > 0 ? allowed[this.#next % allowed.length]! : null;
  }

  /** @internal */
  forget(call: GrpcCall): void {
    this.#pending.delete(call);
    this.#started.delete(call);
    const { signal } = call.options;
    if (signal !== undefined) this.#aborts.remove(signal, call);
  }

  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    const [pending, started] = [[...this.#pending], [...this.#started]];
    setImmediate(() => {
      for (const call of pending) call.abort(Status.CANCELLED, "channel closed");
      for (const call of started) call.abort(Status.UNAVAILABLE, "channel closed");
      for (const endpoint of this.#endpoints) endpoint.close();
    });
  }
}

/**
 * Skips an endpoint that has more unanswered calls than all the others together. In strict
 * rotation, a hung member would soon have every call that the client may have in progress.
 */
function withoutBacklogged(endpoints: readonly GrpcEndpoint[]): readonly GrpcEndpoint[] {
  if (endpoints.length <= 1) return endpoints;
  const total = endpoints.reduce((sum, { unaryCalls }) => sum + unaryCalls, 0);
  return endpoints.filter(({ unaryCalls }) => unaryCalls <= total / 2);
}

const DEADLINE_TEXT = "context deadline exceeded";
