/** Describes a group to its operators. */
import type { Json } from "../discovery/endpoint.ts";
import { AGE, type Turnover, type WorkerRegistration } from "./group/format.ts";
import type { GroupState } from "./group/group.ts";
import { SHARE_ERROR, sharesOf } from "./placement/shares.ts";
import { reasonToWait, requiredAge } from "./placement/trust.ts";

/** Why a worker has fewer shards than its share. */
export interface ShardShortfall {
  /**
   * - `settling`: it is new, or callbacks of shards that it has lost are still running
   * - `deploy`, `crash`: it is new, and waits longer because workers are being replaced or have
   *   crashed
   * - `trial`: no callback has run on it for long enough
   * - `failing`: most of its callbacks fail
   * - `stalled`: its process was paused or blocked
   */
  readonly reason: "settling" | "deploy" | "crash" | "trial" | "failing" | "stalled";
  /** The number of shards that it would have otherwise, rounded down. */
  readonly share: number;
  /** When the wait ends, by the clocks of the workers; null if that depends on its callbacks. */
  readonly until: Date | null;
}

/** A worker in a {@link ShardsStatus}. */
export interface ShardWorkerStatus {
  /** Its `name` option, or a generated name. */
  readonly name: string;
  /**
   * `leaving`: it is shutting down. `away`: it is not running, and its shards are reserved for its
   * `rejoinDelay`.
   */
  readonly state: "active" | "drained" | "leaving" | "away";
  /** The ids of the shards that it owns. */
  readonly shards: readonly string[];
  /** Null unless it is running, as are `pid`, `weight` and `meta`. */
  readonly host: string | null;
  /** Its process id. */
  readonly pid: number | null;
  /** Its `weight` option. */
  readonly weight: number | null;
  /** Its `capacity` option; null if there is no limit. */
  readonly capacity: number | null;
  /** Its `meta` option. */
  readonly meta: Json;
  /**
   * Why an active worker has fewer shards than its share, and until when; null if nothing holds it
   * back.
   */
  readonly shortfall: ShardShortfall | null;
}

/** A shard group at one revision. */
export interface ShardsStatus {
  /** The number of shards. */
  readonly total: number;
  /** Sorted by name. */
  readonly workers: readonly ShardWorkerStatus[];
  /** The ids of the shards without an owner. */
  readonly unowned: readonly string[];
  /**
   * The shards that have used up their `retries` on a worker, with the message of the last error.
   */
  readonly failing: readonly {
    readonly id: string;
    readonly worker: string;
    readonly error: string;
  }[];
}

export function statusOf(group: GroupState): ShardsStatus {
  const ids = group.ids();
  const { owned, unowned } = group.ownership();
  const shortfalls = shortfallsIn(group, ids.length, owned);
  const workers = [...owned].map(([name, shards]): ShardWorkerStatus => {
    const worker = group.worker(name);
    const { host = null, pid = null, weight = null, capacity = null, meta = null } = worker ?? {};
    const state = stateOf(group, name);
    const shortfall = shortfalls.get(name) ?? null;
    return { name, state, shards, host, pid, weight, capacity, meta, shortfall };
  });
  const reports = workers.flatMap(({ name }) =>
    (group.worker(name)?.failing ?? []).map(([id, error]) => ({ id, worker: name, error })),
  );
  // A set of all ids would block a member that shows a large group.
  const reported = new Set(reports.map(({ id }) => id));
  const known = new Set(ids.filter((id) => reported.has(id)));
  const failing = reports.filter(({ id }) => known.has(id));
  return { total: ids.length, workers, unowned, failing };
}

function stateOf(group: GroupState, name: string): ShardWorkerStatus["state"] {
  if (group.drained.has(name)) return "drained";
  const worker = group.worker(name);
  if (worker === undefined) return "away";
  return worker.isLeaving ? "leaving" : "active";
}

/** By worker name, for the active workers that own less than their share and are held back. */
function shortfallsIn(
  group: GroupState,
  total: number,
  owned: ReadonlyMap<string, readonly string[]>,
): Map<string, ShardShortfall> {
  const active = group.active();
  const shares = sharesOf(total, [...active.values()]);
  const required = requiredAge(group, group.turnover);
  const shortfalls = new Map<string, ShardShortfall>();
  for (const [name, worker] of active) {
    const share = Math.floor(shares.get(worker)! + SHARE_ERROR);
    if (owned.get(name)!.length >= share) continue;
    const wait = waitOf(worker, group.turnover, required);
    if (wait === null) continue;
    const end = new Date(wait.untilMs);
    const until = Number.isNaN(end.getTime()) ? null : end;
    shortfalls.set(name, { reason: wait.reason, share, until });
  }
  return shortfalls;
}

interface WorkerDelay {
  readonly reason: ShardShortfall["reason"];
  /** By the wall clock. NaN if it depends on the bodies, or the worker's release does not say. */
  readonly untilMs: number;
}

function waitOf(
  worker: WorkerRegistration,
  turnover: Turnover,
  required: number,
): WorkerDelay | null {
  const reason = reasonToWait(worker, required);
  if (reason === null) return null;
  if (reason === "stalled") return { reason, untilMs: timeOfAge(worker, AGE.steady) };
  if (reason !== "settling") return { reason, untilMs: Number.NaN };
  const requiredMs = timeOfAge(worker, required);
  if (required <= AGE.settled || turnover.cause === undefined) {
    return { reason, untilMs: requiredMs };
  }
  // The longer wait also ends when the group forgets its cause, but the worker still has to settle.
  const forgottenMs = Math.max(timeOfAge(worker, AGE.settled), Date.parse(turnover.until ?? ""));
  return { reason: turnover.cause, untilMs: Math.min(requiredMs, forgottenMs) };
}

function timeOfAge({ since = "", settleMs = 0 }: WorkerRegistration, age: number): number {
  return Date.parse(since) + age * settleMs;
}
