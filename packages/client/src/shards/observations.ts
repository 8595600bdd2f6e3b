/** What a planner learns by watching its group over time. The caller passes the time, so these classes do no I/O. */
import { SETTLE_FACTOR_MAX, SETTLE_GROWTH } from "../settling.ts";
import type { GroupState, Registration } from "./group.ts";

/** New workers get shards once none has joined for this long, so that a fleet that starts together is planned once. */
const JOIN_QUIET_MS = 100;
/** The longest that further joins can delay a new worker. */
const JOIN_DELAY_MAX_MS = 1_000;
/** A stay shorter than this is short, and a crash is forgotten after this long. */
const CRASH_MEMORY_MS = 600_000;
/** How long an assigned shard may be idle before its worker is pinged. Longer than the first restart delays of a body. */
const PING_AFTER_MS = 1_500;
/** How long the worker has to respond. */
const SILENT_AFTER_MS = 2_000;

interface Stay {
  readonly worker: Registration;
  readonly sinceMs: number;
  /** The settle factor when it joined; null if it was there before this planner. */
  readonly factor: number | null;
}

/** The arrivals and departures of workers. */
export class Turnover {
  /** The current registration of each name; null before the first observation. */
  #stays: Map<string, Stay> | null = null;
  #factor = 1;
  #crashedMs = Number.NEGATIVE_INFINITY;
  #firstJoinMs = 0;
  /** When the workers that have just joined are admitted. */
  admissionMs: number = Number.NEGATIVE_INFINITY;

  /** When {@link settleFactor} returns to 1. */
  get calmMs(): number {
    return this.#crashedMs + CRASH_MEMORY_MS;
  }

  /** The multiple of the settling time that new workers have to wait. */
  settleFactor(nowMs: number): number {
    return nowMs < this.calmMs ? this.#factor : 1;
  }

  /** Call it after every change of a registration. */
  observe(group: GroupState, nowMs: number): void {
    const previous = this.#stays;
    if (previous === null) this.#inherit(group, nowMs);
    const stays = new Map<string, Stay>();
    for (const name of group.registrations.keys()) {
      const worker = group.worker(name)!;
      const known = previous?.get(name);
      if (known?.worker.createRevision === worker.createRevision) {
        stays.set(name, { ...known, worker });
        previous!.delete(name);
        continue;
      }
      stays.set(name, { worker, sinceMs: nowMs, factor: previous && this.settleFactor(nowMs) });
      if (nowMs >= this.admissionMs) this.#firstJoinMs = nowMs;
      this.admissionMs = Math.min(nowMs + JOIN_QUIET_MS, this.#firstJoinMs + JOIN_DELAY_MAX_MS);
    }
    this.#stays = stays;
    for (const stay of previous?.values() ?? []) {
      if (!stay.worker.isLeaving) this.#onCrash(stay, nowMs);
    }
  }

  /** A worker that left shards behind while there was no planner has crashed. It may have been the planner. */
  #inherit(group: GroupState, nowMs: number): void {
    const hasCrash = [...group.assignments].some(
      ([name, { shards, leaseId }]) =>
        leaseId === 0n && shards.length > 0 && shards.every((id) => group.ownerName(id) !== name),
    );
    this.#factor = Math.max(group.settleFactor, hasCrash ? SETTLE_GROWTH : 1);
    if (this.#factor > 1) this.#crashedMs = nowMs;
  }

  /** The factor grows further only if it has failed to keep a short-lived worker out. */
  #onCrash({ worker, sinceMs, factor }: Stay, nowMs: number): void {
    const current = this.settleFactor(nowMs);
    const wasAdmitted = worker.stage === "proven" && factor === current;
    const grown = wasAdmitted && nowMs - sinceMs < CRASH_MEMORY_MS ? 2 * current : current;
    this.#factor = Math.min(SETTLE_FACTOR_MAX, Math.max(SETTLE_GROWTH, grown));
    this.#crashedMs = nowMs;
  }
}

export interface Responses {
  readonly pings: ReadonlyMap<string, number>;
  readonly silent: ReadonlySet<string>;
  /** When the result changes unless the group does. */
  readonly dueMs: number;
}

/** Finds the workers that neither start their shards nor respond: they are dead, paused or computing. */
export class Responsiveness {
  /** For each worker that is expected to act: since when, and the state that it has not changed since then. */
  #waits = new Map<string, { readonly sinceMs: number; readonly state: string }>();

  /** @param revision that of `group` */
  observe(group: GroupState, revision: number, nowMs: number): Responses {
    const previous = this.#waits;
    this.#waits = new Map();
    const pings = new Map<string, number>();
    const silent = new Set<string>();
    let dueMs = Number.POSITIVE_INFINITY;
    for (const [name, { shards, ping = 0 }] of group.assignments) {
      const worker = group.worker(name);
      if (worker?.stage === undefined) continue;
      const isPinged = worker.modRevision <= ping;
      const idle = isPinged ? "pinged" : countIdle(group, worker, shards);
      if (idle === 0) continue;
      const state = `${worker.modRevision} ${idle}`;
      const known = previous.get(name);
      const sinceMs = known?.state === state ? known.sinceMs : nowMs;
      this.#waits.set(name, { sinceMs, state });
      const endMs = sinceMs + (isPinged ? SILENT_AFTER_MS : PING_AFTER_MS);
      if (nowMs < endMs) dueMs = Math.min(dueMs, endMs);
      else if (isPinged) silent.add(name);
      else pings.set(name, revision);
    }
    return { pings, silent, dueMs };
  }
}

/** The number of its shards that have no owner, for no reason that the worker has reported. */
function countIdle(group: GroupState, worker: Registration, shards: readonly string[]): number {
  if (worker.stage === "failing") return 0;
  const failing = new Set(worker.failing.map(([id]) => id));
  return shards.filter((id) => group.ownerName(id) === undefined && !failing.has(id)).length;
}
