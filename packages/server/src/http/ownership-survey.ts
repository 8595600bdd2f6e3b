import { setImmediate as nextTurn } from "node:timers/promises";
import type { ByteString } from "@conclave/base";
import { KeyValueView } from "@conclave/state-machine";
import { claimOf, isDelayValue, queueOf, whichWait } from "@conclave/wire";
import type { Member } from "../member/member.ts";
import type { MetricsRegistry } from "../observe/metrics.ts";

/** How long the survey keeps the event loop at a time. Milliseconds. */
const SLICE_MS = 2;
/** Between two surveys lies at least so many times what the last one took. Count. */
const REST_RATIO = 20;
/** Entries of queues that are looked at. Count. Those behind them are left out, as memory is held for each. */
const ENTRIES_MAX = 200_000;
/** Holders renew when a third of the time is over, and again at two thirds. */
const NEAR_END_PART = 1 / 3;

interface Ownership {
  readonly held: number;
  readonly waiting: number;
  /** In the longest queue. */
  readonly waitingMax: number;
  /** Null: this member does not lead, so it does not know. */
  readonly leasesNearEnd: number | null;
}

const ALONE = { held: 1, waiting: 0 };
const NOTHING: Ownership = { held: 0, waiting: 0, waitingMax: 0, leasesNearEnd: null };

/**
 * Counts locks, elections and leases near their end by going over all leases. Nothing is kept of them otherwise: that would cost each put,
 * and this costs only those who ask. Works in slices, and gives up what others may need more: one core, for long.
 */
export class OwnershipSurvey {
  readonly #member: Member;
  readonly #view = new KeyValueView();
  #ownership = NOTHING;
  #nextMs = Number.NEGATIVE_INFINITY;
  #workedMs = 0;
  #sliceEndMs = 0;

  constructor(member: Member) {
    this.#member = member;
  }

  get ownership(): Ownership {
    return this.#ownership;
  }

  /** Looks again, unless it did so a moment ago. */
  async refresh(): Promise<void> {
    if (performance.now() < this.#nextMs) return;
    this.#workedMs = 0;
    this.#checkState();
    this.#beginSlice();
    this.#ownership = await this.#survey();
    this.#endSlice();
    this.#nextMs = performance.now() + REST_RATIO * this.#workedMs;
  }

  async #survey(): Promise<Ownership> {
    const { leases, state } = this.#member;
    const queues = new Map<string, ByteString[]>();
    let entries = 0;
    let leasesNearEnd: number | null = null;
    for (const id of state.machine.eachLease()) {
      const part = leases.partLeft(id);
      if (part !== null) leasesNearEnd = (leasesNearEnd ?? 0) + Number(part < NEAR_END_PART);
      for (const key of state.machine.keysOnLease(id)) {
        if (performance.now() > this.#sliceEndMs) await this.#pause();
        const queue = entries < ENTRIES_MAX ? queueOf(key, id) : null;
        if (queue === null) continue;
        entries += 1;
        const known = queues.get(queue);
        if (known === undefined) queues.set(queue, [key]);
        else known.push(key);
      }
      if (performance.now() > this.#sliceEndMs) await this.#pause();
    }
    const isLeading = leases.isTimekeeper;
    const found = { held: 0, waiting: 0, waitingMax: 0 };
    for (const keys of queues.values()) {
      const { held, waiting } = keys.length === 1 ? ALONE : await this.#standing(keys);
      found.held += held;
      found.waiting += waiting;
      found.waitingMax = Math.max(found.waitingMax, waiting);
    }
    return { ...found, leasesNearEnd: isLeading ? (leasesNearEnd ?? 0) : null };
  }

  /** How many entries of a queue hold, and how many wait: what each asks for stands in its value. */
  async #standing(keys: readonly ByteString[]): Promise<typeof ALONE> {
    const places: { readonly createRevision: number; readonly value: string }[] = [];
    for (const key of keys) {
      const pair = this.#member.state.machine.pairOf(key);
      if (pair !== null) {
        const view = this.#view.read(pair);
        const value = Buffer.from(view.value()).toString();
        places.push({ createRevision: view.createRevision, value });
      }
      if (performance.now() > this.#sliceEndMs) await this.#pause();
    }
    // A lock-delay stands beside its holder, at the same revision, and counts for itself only when the holder is gone.
    const holders = new Set(
      places.filter(({ value }) => !isDelayValue(value)).map((place) => place.createRevision),
    );
    const claims = places
      .filter(({ value, createRevision }) => !isDelayValue(value) || !holders.has(createRevision))
      .sort((a, b) => a.createRevision - b.createRevision)
      .map(({ value }) => claimOf(value));
    const waiting = whichWait(claims).filter((waits) => waits).length;
    return { held: claims.length - waiting, waiting };
  }

  async #pause(): Promise<void> {
    this.#endSlice();
    await nextTurn();
    this.#checkState();
    this.#beginSlice();
  }

  /** @throws Error while a snapshot takes the place of the state: what was found before is told again */
  #checkState(): void {
    if (!this.#member.state.machine.isLoaded) throw new Error("the state is being replaced");
  }

  #beginSlice(): void {
    this.#sliceEndMs = performance.now() + SLICE_MS;
  }

  #endSlice(): void {
    this.#workedMs += performance.now() - (this.#sliceEndMs - SLICE_MS);
  }
}

/** What `/metrics` says of locks and leases. */
export function registerOwnershipMetrics(registry: MetricsRegistry, member: Member): void {
  const survey = new OwnershipSurvey(member);
  registry.beforeScrape(() => survey.refresh());
  const gauge = (name: string, help: string, read: (found: Ownership) => number | null): void => {
    registry.add({ name, type: "gauge", help }, () => read(survey.ownership));
  };
  gauge("conclave_locks_held", "Holders of locks and elections.", ({ held }) => held);
  gauge("conclave_locks_waiting", "Waiters for locks and elections.", ({ waiting }) => waiting);
  gauge(
    "conclave_lock_queue_waiting_max",
    "Waiters in the longest queue of a lock or an election.",
    ({ waitingMax }) => waitingMax,
  );
  gauge(
    "conclave_leases_near_end",
    "Leases that have missed a renewal: less than a third of their TTL is left. Reported by the leader.",
    ({ leasesNearEnd }) => leasesNearEnd,
  );
}
