/**
 * Keeps a session alive while the event loop is blocked (failure mode 19): one that has a lock, a
 * job or a phase, and any with `keepalive: "worker"`. The main thread renews it, and notes in shared
 * memory when it will next try. The standby thread takes over only if that time passes, so a lock
 * costs neither a message nor a connection.
 */
import { assert, type Timer } from "@conclave/base";
import { ConclaveError } from "../../support/errors/errors.ts";
import type { Runtime } from "../../support/runtime/runtime.ts";
import type { Transport } from "../transport/transport.ts";
import { usesDefaultCas } from "./default-cas.ts";
import type { KeepAlive, KeepAliveListener, LeaseToKeep, Renewal } from "./keep-alive.ts";
import { Renewer } from "./renewer.ts";
import { type ResolvedSessionOptions, STALL_LIMIT_MIN_MS } from "./session-options.ts";
import { SharedLease, type WorkerConnection } from "./shared-cells.ts";
import type { Obstacle } from "./stall-cause.ts";
import { StandbyThread } from "./standby-thread.ts";

/** The interval of the main thread's heartbeats with `keepalive: "worker"`. ms */
export const BEAT_EVERY_MS = 100;
assert(5 * BEAT_EVERY_MS <= STALL_LIMIT_MIN_MS, "a stall must span several heartbeats");

/** Why a thread cannot connect with these options, or null if it can. */
export function whyUnusable(connection: WorkerConnection | null): string | null {
  if (connection === null) return "a thread requires the default transport";
  try {
    if (connection.tls !== undefined) structuredClone(connection.tls);
    return null;
  } catch {
    return "TLS options with functions or contexts cannot be passed to a worker thread";
  }
}

/** One client's use of the standby thread, which begins with the first session that needs it. */
export class StandbyClient {
  readonly transport: Transport;
  readonly runtime: Runtime;
  readonly connection: WorkerConnection;
  readonly #needsCas: boolean;
  #thread: StandbyThread | null = null;
  #id: number | null = null;
  /** The sessions with `keepalive: "worker"`. Count. */
  #beatUsers = 0;
  #nextBeat: Timer | null = null;

  constructor(transport: Transport, runtime: Runtime, connection: WorkerConnection) {
    this.transport = transport;
    this.runtime = runtime;
    this.connection = connection;
    this.#needsCas = usesDefaultCas(connection);
  }

  get thread(): StandbyThread {
    this.#thread ??= StandbyThread.join(false);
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

  /**
   * Beats until the result is called, so that a block is counted from its start, and not from the
   * renewal before it.
   */
  beatOften(): () => void {
    const beat = (): void => {
      this.beat();
      this.#nextBeat = this.runtime.clock.setTimer(BEAT_EVERY_MS, beat);
    };
    if (++this.#beatUsers === 1) beat();
    return () => {
      if (--this.#beatUsers === 0) this.#nextBeat?.cancel();
    };
  }

  /** Why no thread can renew this client's leases; null if one can, as far as is known. */
  whyUnavailable(): string | null {
    const isDenied = process.permission?.has("worker") === false;
    if (isDenied) return "the process was started without --allow-worker";
    const failure = this.#thread?.failure;
    return failure ? `the standby thread has failed (${failure})` : whyUnusable(this.connection);
  }

  /**
   * Starts the thread, again if it has failed, and prepares it for a block. A computation may use
   * up the process's CPU quota, and leave too little for loading code.
   * @throws ConclaveError INTERNAL if it cannot serve
   */
  async require(): Promise<void> {
    if (this.#thread?.failure) this.close();
    this.#thread ??= StandbyThread.join(true);
    await this.#thread.load();
    const why = this.whyUnavailable();
    if (why !== null) throw noThreadError(why);
  }

  /** Requires: its leases have stopped, or its thread has failed. */
  close(): void {
    this.#thread?.leave();
    this.#thread = null;
    this.#id = null;
  }
}

export function noThreadError(why: string): ConclaveError {
  const message = `session.keepalive: "worker" cannot be used, because ${why}`;
  return new ConclaveError("INTERNAL", "not-applied", message);
}

interface Watched {
  readonly thread: StandbyThread;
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
  readonly #options: ResolvedSessionOptions;
  readonly #here: Renewer;
  readonly #companions = new Set<bigint>();
  #stopBeating: (() => void) | null = null;
  /** Null until it first needs the thread. */
  #watched: Watched | null = null;
  #isWithheld = false;

  constructor(
    client: StandbyClient,
    lease: LeaseToKeep,
    listener: KeepAliveListener,
    options: ResolvedSessionOptions,
  ) {
    this.#client = client;
    this.#lease = lease;
    this.#options = options;
    const onUpdate = (): void => {
      this.#publish();
      this.#watched?.shared.onMainRenewed();
      listener.onUpdate();
    };
    const mayRenew = (): boolean => {
      this.#isWithheld = !options.renewWhile();
      this.#publish();
      return !this.#isWithheld;
    };
    const { transport, runtime } = client;
    this.#here = new Renewer(transport, runtime, lease, { ...listener, onUpdate }, mayRenew);
    if (options.stallLimitMs === 0) return;
    this.#stopBeating = client.beatOften();
    this.#watch();
  }

  protect(untilMs: number): void {
    const { shared, aheadMs } = this.#watched ?? this.#watch();
    // A block that was within the old limit must not count against the new one.
    if (this.#stopBeating !== null) this.#client.beat();
    shared.protectedUntilMs = untilMs - aheadMs;
  }

  obstacle(): Obstacle | null {
    return this.#watched === null ? "unprotected" : this.#watched.shared.obstacle;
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
    this.#watched.thread.post({ kind: "companion", leaseId, companionId, isRenewed });
  }

  stop(): void {
    this.#here.stop();
    this.#stopBeating?.();
    this.#stopBeating = null;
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
    this.#watched = { thread, shared, aheadMs, stopFollowing, renewalsSeen: 0 };
    this.#publish();
    thread.post({
      kind: "watch",
      lease,
      cells: shared.buffer,
      stallLimitMs: this.#options.stallLimitMs,
      blockLimitMs: this.#options.blockLimitMs,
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
