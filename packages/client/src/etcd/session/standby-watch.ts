/** The standby thread while it sleeps: it looks for leases whose renewal the main thread misses. */
import type { MessagePort } from "node:worker_threads";
import type { Clock, Timer } from "@conclave/base";
import { Heartbeat, SharedLease, sharedClock } from "./shared-cells.ts";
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
  /** Null until the first block. */
  #renewals: Renewals | null = null;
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
    if (request.kind === "trust") this.#certificates = request.certificates;
    else if (request.kind === "watch") {
      const shared = new SharedLease(request.cells);
      const entry: Entry = { watched: request, shared, isSuspect: false, active: null };
      this.#entries.set(request.lease.leaseId, entry);
      this.#checkBy(missedAtMs(entry));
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
    const mayRenew = this.#mayRenew(entry);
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
    const isMissed = mayRenew && nowMs >= dueMs;
    // After a pause of the whole process, the main thread goes first. It may give the session up.
    if (isMissed && entry.isSuspect) this.#takeOver(entry);
    entry.isSuspect = isMissed;
    return dueMs;
  }

  #mayRenew({ shared, watched }: Entry): boolean {
    const nowMs = this.#clock.nowMs();
    if (shared.isStopped || shared.isWithheld || nowMs >= shared.protectedUntilMs) return false;
    return nowMs - this.#heartbeat.lastMs <= watched.blockLimitMs;
  }

  #takeOver(entry: Entry): void {
    this.#renewals ??= this.#load(this.#clock);
    if (this.#certificates !== null) this.#renewals.trust(this.#certificates);
    this.#certificates = null;
    const { shared, watched } = entry;
    const { mainRenewals } = shared;
    const takeover = this.#renewals.start(watched, shared, () => this.#mayRenew(entry));
    entry.active = { takeover, mainRenewals };
  }
}

/** When the main thread counts as blocked, unless it attempts a renewal before. */
function missedAtMs({ shared, watched: { lease } }: Entry): number {
  return shared.mainDueMs + (lease.ttlMs * (2 / 3) - lease.marginMs) * TOLERATED_PART;
}
