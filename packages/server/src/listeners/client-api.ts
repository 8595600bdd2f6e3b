import type { Timer } from "@conclave/base";
import {
  createRpcServer,
  type RpcServer,
  type RpcServerOptions,
  SERVER_LIMITS,
} from "@conclave/rpc";
import * as EtcdErrors from "@conclave/wire/etcd-errors";
import { registerServices, type ServiceHost, type Services } from "../api/services.ts";
import type { ServerConfig } from "../config/options.ts";
import type { Member } from "../member/member.ts";
import type { CatchUp } from "../member/readiness/catch-up.ts";
import { dismissGradually, FEW_CONNECTIONS_MAX } from "./dismiss-clients.ts";

/** How long calls in progress may take to finish when the server stops. */
const DRAIN_TIMEOUT_MS = 2_000;
/** How long a stopping server waits for a client without calls to close its connection. */
const IDLE_TIMEOUT_MS = 250;
/** An election that needs a second round ends within this many election timeouts. */
const ELECTION_TIMEOUTS_MAX = 3;
/** etcd receives this much beyond its request limit, and responds "request is too large". */
const RECEIVE_OVERHEAD_BYTES = 512 * 1024;

export interface ClientApiOptions {
  readonly config: ServerConfig;
  readonly member: Member;
  readonly catchUp: CatchUp;
  readonly host: ServiceHost;
  /** Overrides the limits of connections. */
  readonly limits: RpcServerOptions["limits"];
}

export interface DrainOptions {
  /** Resolves if the member has failed or was removed, so that it cannot serve the clients. */
  readonly failed: Promise<unknown>;
  /** Stops accepting connections of clients. */
  readonly closePorts: () => void;
  /** Ends the requests that did not arrive through gRPC. */
  readonly drainHttp?: () => Promise<void>;
}

/** A member's gRPC server for clients, on any kind of network. */
export class ClientApi {
  readonly server: RpcServer;
  readonly services: Services;
  readonly #member: Member;
  readonly #electionMsMax: number;
  #isDismissing = false;

  constructor({ config, member, catchUp, host, limits }: ClientApiOptions) {
    this.#member = member;
    this.#electionMsMax = ELECTION_TIMEOUTS_MAX * config.electionTimeoutMs;
    this.server = createClientServer(member, {
      messageBytesMax: config.maxRequestBytes + RECEIVE_OVERHEAD_BYTES,
      concurrentStreamsMax: config.maxConcurrentStreams,
      pingIntervalMinMs: config.grpcKeepaliveMinTimeMs,
      keepaliveTimeMs: config.grpcKeepaliveIntervalMs,
      keepaliveTimeoutMs: config.grpcKeepaliveTimeoutMs,
      ...limits,
    });
    this.services = registerServices(this.server, member, catchUp, config, host);
  }

  /** Whether the member is stopping, and closes its connections gradually. */
  get isDismissing(): boolean {
    return this.#isDismissing;
  }

  /**
   * The first step of a stop. Transfers the leadership, ends all streams, so that their clients
   * move to another member, and lets unary calls in progress finish.
   */
  async drain({ failed, closePorts, drainHttp }: DrainOptions): Promise<void> {
    const { clock, consensus } = this.#member;
    const startedMs = clock.nowMs();
    await consensus.handOver();
    if (this.server.connectionCount > FEW_CONNECTIONS_MAX) {
      await this.#dismiss(startedMs, { failed, closePorts });
    }
    // As late as possible: a client with no other endpoint is refused until the next start.
    closePorts();
    this.services.gate.expire(Number.POSITIVE_INFINITY);
    this.services.admission.refuseHeld();
    this.services.guard.endStreams(EtcdErrors.stopped);
    await this.#closeIdleUntil(Promise.all([drainHttp?.(), this.server.drain()]));
  }

  /** A fleet is not asked to close its connections, because the round trips would take seconds. */
  #dismiss(startedMs: number, { failed, closePorts }: DrainOptions): Promise<void> {
    this.#isDismissing = true;
    const { clock, consensus } = this.#member;
    const { raft } = consensus;
    return dismissGradually({
      startedMs,
      failed,
      closePorts,
      server: this.server,
      clock,
      leader: () => {
        if (raft.leader === 0n) return "none";
        return raft.role === "leader" ? "self" : "other";
      },
      electionMsMax: this.#electionMsMax,
      handOver: () => consensus.handOver(),
    });
  }

  async #closeIdleUntil(drained: Promise<unknown>): Promise<void> {
    const { clock } = this.#member;
    const timedOut = Promise.withResolvers<void>();
    const timers: Timer[] = [clock.setTimer(DRAIN_TIMEOUT_MS, () => timedOut.resolve())];
    for (let atMs = IDLE_TIMEOUT_MS; atMs < DRAIN_TIMEOUT_MS; atMs += IDLE_TIMEOUT_MS) {
      timers.push(clock.setTimer(atMs, () => this.server.closeIdleConnections()));
    }
    await Promise.race([drained, timedOut.promise]);
    for (const timer of timers) timer.cancel();
  }
}

/** An HTTP/2 server without methods, whose calls and buffers count toward the member's memory. */
export function createClientServer(
  { clock, capacity, state }: Member,
  limits: RpcServerOptions["limits"] = {},
): RpcServer {
  return createRpcServer({
    clock,
    atTurnEnd: state.defer,
    limits: { ...limits, outputBytesMax: capacity.bufferBytes(SERVER_LIMITS.outputBytesMax) },
    overload: {
      text: EtcdErrors.tooManyRequests.message,
      allowsCalls: (total, own, client) => capacity.allows("calls", total, client, own),
      allowsInput: (totalBytes, client) => capacity.allows("request_bytes", totalBytes, client),
    },
  });
}
