/** What the main thread and the standby thread share. Times are shared time. */
import type { Clock } from "@conclave/base";
import type { ClusterMark } from "../transport/restore-detector.ts";
import type { LeaseToKeep } from "./keep-alive.ts";
import type { SharedLease, ThreadConnectionOptions } from "./shared-cells.ts";
import type { Obstacle } from "./stall-cause.ts";

/** The `workerData` of the standby thread. */
export interface StandbyStart {
  readonly heartbeat: SharedArrayBuffer;
  /** See {@link StandbyCounts}. */
  readonly counts: SharedArrayBuffer;
  /** Runs only when it is needed, because the network code takes megabytes. */
  readonly renewalsScript: string;
  /** Set by that script. */
  Renewals?: new (
    clock: Clock,
  ) => Renewals;
}

export interface Renewals {
  /** Replaces the thread's default CAs. */
  trust(certificates: readonly string[]): void;
  /** Renews a lease at once, and then whenever it is due. */
  start(watched: WatchedLease, shared: SharedLease, owner: TakeoverOwner): Takeover;
  /**
   * Connects as for this lease, but asks to renew one that cannot exist. The first run of this code
   * needs far more CPU time than later ones. Does nothing after the first connection of each kind.
   */
  rehearse(watched: WatchedLease): void;
}

export interface TakeoverOwner {
  mayRenew(): boolean;
  onObstacle(obstacle: Obstacle): void;
}

export interface Takeover {
  stop(): void;
}

/** A lease that the thread watches until its cells say that it has stopped. */
export interface WatchedLease {
  readonly kind: "watch";
  readonly lease: LeaseToKeep;
  /** See `SharedLease`. */
  readonly cells: SharedArrayBuffer;
  /** See `ResolvedSessionOptions`. */
  readonly stallLimitMs: number;
  readonly blockLimitMs: number;
  readonly companions: Set<bigint>;
  /** The leases of one client share a connection. */
  readonly clientId: number;
  readonly connection: ThreadConnectionOptions;
  readonly cluster: ClusterMark;
}

export type StandbyRequest =
  | WatchedLease
  | {
      readonly kind: "companion";
      readonly leaseId: bigint;
      readonly companionId: bigint;
      readonly isRenewed: boolean;
    }
  /** Answered with a message once the network code is loaded. */
  | { readonly kind: "load" }
  | { readonly kind: "token"; readonly leaseId: bigint; readonly token: string }
  | { readonly kind: "trust"; readonly certificates: readonly string[] };

const CLIENTS = 0;
const UNREAD = 1;
const HAS_STARTED = 2;
/** The number of clients of a thread that has ended. */
const ENDED = -(2 ** 30);

/** Lets the thread end without a message, which could cross the request of a new client. */
export class StandbyCounts {
  readonly buffer: SharedArrayBuffer;
  readonly #cells: Int32Array;

  constructor(buffer = new SharedArrayBuffer(12)) {
    this.buffer = buffer;
    this.#cells = new Int32Array(buffer);
  }

  /** @returns false if the thread has ended */
  maybeAddClient(): boolean {
    return Atomics.add(this.#cells, CLIENTS, 1) >= 0;
  }

  removeClient(): void {
    Atomics.sub(this.#cells, CLIENTS, 1);
  }

  /** Called by the thread. @returns whether it has no client, in which case it never gets one */
  maybeEnd(): boolean {
    return Atomics.compareExchange(this.#cells, CLIENTS, 0, ENDED) === 0;
  }

  /** Whether the thread has ended because it had no client. */
  get hasEnded(): boolean {
    return Atomics.load(this.#cells, CLIENTS) < 0;
  }

  /** @returns the number of earlier requests that the thread has not read */
  onSent(): number {
    return Atomics.add(this.#cells, UNREAD, 1);
  }

  onRead(): void {
    Atomics.sub(this.#cells, UNREAD, 1);
    Atomics.store(this.#cells, HAS_STARTED, 1);
  }

  /** Whether the thread has read a request. */
  get hasStarted(): boolean {
    return Atomics.load(this.#cells, HAS_STARTED) === 1;
  }
}
