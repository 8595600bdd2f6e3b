/**
 * Keeps the session of a lock or a job alive while the event loop is blocked (failure mode 19).
 * The main thread renews it, and notes in shared memory when it will next try. The standby thread
 * connects only if that time passes, so a lock costs neither a message nor a connection.
 */
import type { Runtime } from "../../support/runtime/runtime.ts";
import type { Transport } from "../transport/transport.ts";
import { usesDefaultCas } from "./default-cas.ts";
import type { KeepAlive, KeepAliveListener, LeaseToKeep, Renewal } from "./keep-alive.ts";
import { Renewer } from "./renewer.ts";
import type { ResolvedSessionOptions } from "./session-options.ts";
import { SharedLease, type WorkerConnection } from "./shared-cells.ts";
import { StandbyThread } from "./standby-thread.ts";

/** One client's use of the standby thread, which begins with its first lock or job. */
export class StandbyClient {
  readonly transport: Transport;
  readonly runtime: Runtime;
  readonly connection: WorkerConnection;
  readonly #needsCas: boolean;
  #thread: StandbyThread | null = null;
  #id: number | null = null;

  constructor(transport: Transport, runtime: Runtime, connection: WorkerConnection) {
    this.transport = transport;
    this.runtime = runtime;
    this.connection = connection;
    this.#needsCas = usesDefaultCas(connection);
  }

  get thread(): StandbyThread {
    this.#thread ??= StandbyThread.join();
    return this.#thread;
  }

  /** Unique among the clients of the thread. */
  get id(): number {
    this.#id ??= this.thread.newClientId();
    return this.#id;
  }

  /** Tells the thread that the main thread is running. */
  beat(): void {
    this.thread.heartbeat.beat(this.thread.nowMs());
    if (this.#needsCas) this.thread.sendCas();
  }

  /** Requires: its leases have stopped. */
  close(): void {
    this.#thread?.leave();
    this.#thread = null;
    this.#id = null;
  }
}

interface Watched {
  readonly shared: SharedLease;
  /** The session's clock minus the shared one, ms. */
  readonly aheadMs: number;
  readonly stopFollowing: (() => void) | undefined;
  renewalsSeen: number;
}

/**
 * A lease that the main thread renews, and the standby thread during a block. Only the thread's
 * successes count: without them, the session lasts as it would without the thread.
 */
export class StandbyKeepAlive implements KeepAlive {
  readonly #client: StandbyClient;
  readonly #lease: LeaseToKeep;
  readonly #blockLimitMs: number;
  readonly #here: Renewer;
  readonly #companions = new Set<bigint>();
  /** Null until it is first protected. */
  #watched: Watched | null = null;
  #isWithheld = false;

  constructor(
    client: StandbyClient,
    lease: LeaseToKeep,
    listener: KeepAliveListener,
    { blockLimitMs, renewWhile }: ResolvedSessionOptions,
  ) {
    this.#client = client;
    this.#lease = lease;
    this.#blockLimitMs = blockLimitMs;
    const onUpdate = (): void => {
      this.#publish();
      this.#watched?.shared.onMainRenewed();
      listener.onUpdate();
    };
    const mayRenew = (): boolean => {
      this.#isWithheld = !renewWhile();
      this.#publish();
      return !this.#isWithheld;
    };
    const { transport, runtime } = client;
    this.#here = new Renewer(transport, runtime, lease, { ...listener, onUpdate }, mayRenew);
  }

  protect(untilMs: number): void {
    const { shared, aheadMs } = this.#watched ?? this.#watch();
    shared.protectedUntilMs = untilMs - aheadMs;
  }

  takeUpdate(): Renewal | null {
    const own = this.#here.takeUpdate();
    const watched = this.#watched;
    if (watched === null || watched.shared.recentRenewals === watched.renewalsSeen) return own;
    watched.renewalsSeen = watched.shared.renewals;
    const other = watched.shared.lastRenewal();
    const sentAtMs = other.sentAtMs + watched.aheadMs;
    return own !== null && own.sentAtMs > sentAtMs ? own : { ...other, sentAtMs };
  }

  stalledAfterMs(): number {
    return this.#here.stalledAfterMs();
  }

  renewNow(): void {
    this.#here.renewNow();
  }

  setCompanion(companionId: bigint, isRenewed: boolean): void {
    if (isRenewed) this.#companions.add(companionId);
    else this.#companions.delete(companionId);
    if (this.#watched === null) return;
    const { leaseId } = this.#lease;
    this.#client.thread.post({ kind: "companion", leaseId, companionId, isRenewed });
  }

  stop(): void {
    this.#here.stop();
    this.#watched?.shared.stop();
    this.#watched?.stopFollowing?.();
  }

  #watch(): Watched {
    const { id: clientId, thread, transport, runtime, connection } = this.#client;
    const { endpoints, tls, tokens } = connection;
    const lease = this.#lease;
    const { leaseId } = lease;
    const shared = new SharedLease();
    const aheadMs = runtime.clock.nowMs() - thread.nowMs();
    const stopFollowing = tokens?.follow(() =>
      thread.post({ kind: "token", leaseId, token: tokens.token }),
    );
    this.#watched = { shared, aheadMs, stopFollowing, renewalsSeen: 0 };
    this.#publish();
    thread.post({
      kind: "watch",
      lease,
      cells: shared.buffer,
      blockLimitMs: this.#blockLimitMs,
      companions: this.#companions,
      clientId,
      connection: { endpoints, tls, token: tokens?.token ?? "" },
      cluster: transport.restores.mark,
    });
    return this.#watched;
  }

  #publish(): void {
    if (this.#watched === null) return;
    const { shared, aheadMs } = this.#watched;
    shared.mainDueMs = this.#here.nextAttemptMs - aheadMs;
    shared.withhold(this.#isWithheld);
    this.#client.beat();
  }
}
