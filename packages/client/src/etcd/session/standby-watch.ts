/** The standby thread while it sleeps: it looks for leases whose renewal the main thread misses. */
import type { MessagePort } from "node:worker_threads";
import type { Clock, Timer } from "@conclave/base";
import type { LeaseToKeep } from "./keep-alive.ts";
import { Heartbeat, SharedLease, sharedClock } from "./shared-cells.ts";
import type { Obstacle } from "./stall-cause.ts";
import {
  type Renewals,
  StandbyCounts,
  type StandbyRequest,
  type StandbyStart,
  type Takeover,
  type WatchedLease,
} from "./standby-protocol.ts";

/** The shortest and the longest sleep, ms. */
const SLEEP_MS = { min: 100, max: 5_000 } as const;
/** The main thread may be late by this fraction of the time that a renewal has. */
const TOLERATED_PART = 1 / 4;
/** Without a client, the thread ends after this long. Test runners load the SDK many times. ms */
const IDLE_MS = 5_000;

interface Entry {
  watched: WatchedLease;
  readonly shared: SharedLease;
  /** Whether the last check found the renewal missed. */
  isSuspect: boolean;
  /** The thread's renewals, and the number of the main thread's when they began. */
  active: { readonly takeover: Takeover; readonly mainRenewals: number } | null;
}

export class StandbyWatch {
  readonly #port: MessagePort;
  readonly #heartbeat: Heartbeat;
  readonly #counts: StandbyCounts;
  readonly #clock: Clock;
  readonly #entries = new Map<bigint, Entry>();
  readonly #load: (clock: Clock) => Renewals;
  /** Null until the first block, or the first session with `keepalive: "worker"`. */
  #renewals: Renewals | null = null;
  /** Default CAs that wait for the network code. */
  #certificates: readonly string[] | null = null;
  #next: { readonly atMs: number; readonly timer: Timer } | null = null;
  #usedAtMs = 0;

  constructor(port: MessagePort, start: StandbyStart, load: (clock: Clock) => Renewals) {
    this.#load = load;
    this.#port = port;
    this.#heartbeat = new Heartbeat(start.heartbeat);
    this.#counts = new StandbyCounts(start.counts);
    this.#clock = sharedClock(this.#heartbeat);
    this.#checkBy(Number.POSITIVE_INFINITY);
  }

  onRequest(request: StandbyRequest): void {
    this.#counts.onRead();
    this.#usedAtMs = this.#clock.nowMs();
    if (request.kind === "trust") {
      if (this.#renewals === null) this.#certificates = request.certificates;
      else this.#renewals.trust(request.certificates);
    } else if (request.kind === "load") {
      this.#loaded();
      this.#port.postMessage("loaded");
    } else if (request.kind === "watch") {
      const shared = new SharedLease(request.cells);
      const entry: Entry = { watched: request, shared, isSuspect: false, active: null };
      this.#entries.set(request.lease.leaseId, entry);
      this.#checkBy(missedAtMs(entry));
      if (request.stallLimitMs > 0 && !shared.isStopped) this.#loaded().rehearse(request);
    } else {
      const entry = this.#entries.get(request.leaseId);
      if (entry === undefined) return;
      const { companions, connection } = entry.watched;
      if (request.kind === "token") {
        entry.watched = { ...entry.watched, connection: { ...connection, token: request.token } };
      } else if (request.isRenewed) companions.add(request.companionId);
      else companions.delete(request.companionId);
    }
  }

  #checkBy(dueMs: number): void {
    const nowMs = this.#clock.nowMs();
    const delayMs = Math.min(Math.max(dueMs - nowMs, SLEEP_MS.min), SLEEP_MS.max);
    if (this.#next !== null && this.#next.atMs <= nowMs + delayMs) return;
    this.#next?.timer.cancel();
    const timer = this.#clock.setTimer(delayMs, () => this.#checkAll());
    this.#next = { atMs: nowMs + delayMs, timer };
  }

  #checkAll(): void {
    this.#next = null;
    const nowMs = this.#clock.nowMs();
    if (this.#entries.size > 0) this.#usedAtMs = nowMs;
    let dueMs = Number.POSITIVE_INFINITY;
    for (const entry of this.#entries.values()) dueMs = Math.min(dueMs, this.#check(entry, nowMs));
    if (nowMs - this.#usedAtMs >= IDLE_MS && this.#counts.maybeEnd()) this.#port.close();
    else this.#checkBy(dueMs);
  }

  /** @returns when to check it again */
  #check(entry: Entry, nowMs: number): number {
    const { shared, active } = entry;
    const obstacle = this.#obstacleOf(entry);
    const mayRenew = obstacle === null && !shared.isStopped;
    if (active !== null && (!mayRenew || shared.mainRenewals !== active.mainRenewals)) {
      active.takeover.stop();
      entry.active = null;
    }
    if (shared.isStopped) {
      this.#entries.delete(entry.watched.lease.leaseId);
      return Number.POSITIVE_INFINITY;
    }
    if (entry.active !== null) return nowMs;
    const dueMs = missedAtMs(entry);
    if (obstacle !== null && nowMs >= dueMs) this.#record(entry, obstacle);
    const isMissed = mayRenew && nowMs >= dueMs;
    // After a pause of the whole process, the main thread goes first. It may give the session up.
    if (isMissed && entry.isSuspect) this.#takeOver(entry);
    entry.isSuspect = isMissed;
    return dueMs;
  }

  /** Null if the session's settings allow a renewal now. */
  #obstacleOf({ shared, watched: { stallLimitMs, blockLimitMs } }: Entry): Obstacle | null {
    if (shared.isWithheld) return "withheld";
    const nowMs = this.#clock.nowMs();
    const silentMs = nowMs - this.#heartbeat.lastMs;
    if (stallLimitMs > 0 && silentMs <= stallLimitMs) return null;
    const { protectedUntilMs } = shared;
    if (protectedUntilMs === 0) return stallLimitMs > 0 ? "stall-limit" : "unprotected";
    if (silentMs > blockLimitMs) return "stall-limit";
    return nowMs < protectedUntilMs ? null : "work-limit";
  }

  /** What it finds after the deadline follows from a pause of the whole process, and is no cause. */
  #record(entry: Entry, obstacle: Obstacle): void {
    if (this.#clock.nowMs() < deadlineMsOf(entry)) entry.shared.obstacle = obstacle;
  }

  #loaded(): Renewals {
    this.#renewals ??= this.#load(this.#clock);
    if (this.#certificates !== null) this.#renewals.trust(this.#certificates);
    this.#certificates = null;
    return this.#renewals;
  }

  #takeOver(entry: Entry): void {
    const { shared, watched } = entry;
    const { mainRenewals } = shared;
    const takeover = this.#loaded().start(watched, shared, {
      mayRenew: () => !shared.isStopped && this.#obstacleOf(entry) === null,
      onObstacle: (obstacle) => this.#record(entry, obstacle),
    });
    entry.active = { takeover, mainRenewals };
  }
}

/** The time that a renewal has, from when it is due until the session's deadline. */
const renewalWindowMs = ({ ttlMs, marginMs }: LeaseToKeep): number => ttlMs * (2 / 3) - marginMs;

/** When the main thread counts as blocked, unless it attempts a renewal before. */
function missedAtMs({ shared, watched: { lease } }: Entry): number {
  return shared.mainDueMs + renewalWindowMs(lease) * TOLERATED_PART;
}

/** When the session is lost without a further renewal, or slightly later. */
function deadlineMsOf({ shared, watched: { lease } }: Entry): number {
  const own = shared.renewals > 0 ? shared.lastRenewal() : null;
  const ownMs = own === null ? 0 : own.sentAtMs + own.ttlMs - lease.marginMs;
  return Math.max(ownMs, shared.mainDueMs + renewalWindowMs(lease));
}
