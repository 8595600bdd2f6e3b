/**
 * Decides which worker gets which shard, as a pure function. A shard moves for one of three
 * reasons:
 * - It has no worker, because it is new, or its worker has left or is full: `bestWorkerFor`.
 * - It is not running, and another worker is more likely to start it: `moveUnownedShards`.
 * - Its worker has more than its share, or is stalled: `evenOut`.
 */
import {
  type BalancedWorker,
  compareDonors,
  compareReceivers,
  firstOf,
  hasRoom,
  isStalled,
  type Load,
  RESPONDING,
  rankFor,
  rankForNew,
  rankOf,
  type ShardKind,
  sizeOf,
} from "./load.ts";
import { boundsOf } from "./shares.ts";

type IsRunning = (id: string) => boolean;

/** Ratios of loads that differ by less than this are equal, apart from rounding. */
const RATIO_ERROR = 1e-9;

/**
 * Assigns the shards in proportion to weight and within capacity, moving as few as possible. Shares
 * follow the Sainte-Laguë method, which never takes a shard from a worker because another worker
 * left. Takes O(shards + moves × workers) time.
 *
 * Ensures: what invariants.ts checks; applying the function to its own result changes nothing.
 * @param isRunning whether a shard has an owner
 * @returns the shards of every worker, oldest first
 */
export function balance(
  shards: readonly string[],
  workers: readonly BalancedWorker[],
  isRunning: IsRunning,
): Map<string, string[]> {
  const failed = new Set(workers.flatMap(({ failing }) => [...failing]));
  const kindOf = (id: string): ShardKind =>
    failed.has(id) && !isRunning(id) ? "troubled" : "healthy";
  const unplaced = new Set(shards);
  const loads = emptyLoads(unplaced.size, workers);
  for (const load of loads) {
    for (const id of load.worker.shards) {
      if (hasRoom(load) && unplaced.delete(id)) load[kindOf(id)].push(id);
    }
  }
  for (const id of unplaced) bestWorkerFor(id, loads)?.[kindOf(id)].push(id);
  moveUntilStable(loads, isRunning);
  return new Map(loads.map((load) => [load.worker.name, [...load.healthy, ...load.troubled]]));
}

/** Only the workers that respond have a share, because the others cannot relieve them. */
function emptyLoads(total: number, workers: readonly BalancedWorker[]): Load[] {
  const responding = workers.filter(({ standing }) => rankOf(standing) <= RESPONDING);
  const bounds = boundsOf(total, responding);
  return workers.map((worker) => ({
    worker,
    rank: rankOf(worker.standing),
    bound: bounds.get(worker) ?? Number.POSITIVE_INFINITY,
    healthy: [],
    troubled: [],
  }));
}

/** A move for one reason can give rise to a move for another. */
function moveUntilStable(loads: readonly Load[], isRunning: IsRunning): void {
  let moves: number;
  do {
    moves = 0;
    for (const from of loads) moves += moveUnownedShards(from, loads, isRunning);
    moves += evenOut("healthy", loads);
    moves += evenOut("troubled", loads);
  } while (moves > 0);
}

/** Among the workers that are most likely to start the shard, the one furthest below its share. */
function bestWorkerFor(id: string, loads: readonly Load[]): Load | undefined {
  const compare = (a: Load, b: Load) =>
    rankForNew(id, a) - rankForNew(id, b) || compareReceivers(a, b);
  return firstOf(loads.filter(hasRoom), compare);
}

/** Such a move interrupts nothing, so no limit applies. @returns the number of moves */
function moveUnownedShards(from: Load, loads: readonly Load[], isRunning: IsRunning): number {
  const before = sizeOf(from);
  for (const kind of ["healthy", "troubled"] as const) {
    for (const id of from[kind].splice(0)) {
      const to = isRunning(id) ? from : workerForUnowned(id, from, loads);
      to[kind].push(id);
    }
  }
  return before - sizeOf(from);
}

/** @param from its current worker, which does not count the shard at present */
function workerForUnowned(id: string, from: Load, loads: readonly Load[]): Load {
  const rank = rankFor(id, from);
  if (rank === rankOf("trusted")) return from;
  // A worker keeps the shards of its trial, or it could never show that it works.
  if (sizeOf(from) < from.worker.limit && !from.worker.failing.has(id)) return from;
  const best = bestWorkerFor(id, loads);
  return best !== undefined && rankForNew(id, best) < rank ? best : from;
}

/** Moves shards of one kind from the fullest workers to the emptiest. @returns the number moved */
function evenOut(kind: ShardKind, loads: readonly Load[]): number {
  const receivers = loads.filter((to) => mayReceive(kind, to));
  /** For each receiver, the donors that have no shard that it could take. */
  const unsuitable = new Map(receivers.map((to) => [to, new Set<Load>()]));
  let moves = 0;
  for (;;) {
    const to = firstOf(unsuitable.keys(), compareReceivers);
    if (to === undefined) return moves;
    const from = donorFor(kind, to, loads, unsuitable.get(to)!);
    if (from === undefined) unsuitable.delete(to);
    else if (maybeMoveOne(kind, from, to)) moves += 1;
    else unsuitable.get(to)!.add(from);
  }
}

/** The limit protects running work, and a troubled shard is not running. */
function mayReceive(kind: ShardKind, to: Load): boolean {
  if (!hasRoom(to)) return false;
  return kind === "troubled" || sizeOf(to) < to.worker.limit;
}

function donorFor(
  kind: ShardKind,
  to: Load,
  loads: readonly Load[],
  unsuitable: ReadonlySet<Load>,
): Load | undefined {
  if (!mayReceive(kind, to)) return undefined;
  const donors = loads.filter((from) => !unsuitable.has(from) && isWorthMoving(kind, from, to));
  return firstOf(donors, compareDonors);
}

/** Takes the newest shard that can move, because its worker may not have started it yet. */
function maybeMoveOne(kind: ShardKind, from: Load, to: Load): boolean {
  const at = from[kind].findLastIndex((id) => suits(kind, id, from, to));
  if (at === -1) return false;
  to[kind].push(...from[kind].splice(at, 1));
  return true;
}

/** No shard moves to a worker on which it is more likely to fail. */
function suits(kind: ShardKind, id: string, from: Load, to: Load): boolean {
  if (kind === "troubled") return rankFor(id, to) <= rankFor(id, from);
  return !to.worker.failing.has(id);
}

function isWorthMoving(kind: ShardKind, from: Load, to: Load): boolean {
  if (from[kind].length === 0 || isStalled(to)) return false;
  // A stalled worker is likely to stall again, and its shards would then stop for a whole TTL.
  if (isStalled(from) && sizeOf(to) < to.bound) return true;
  if (!bringsCloser(from, sizeOf(from), to, sizeOf(to))) return false;
  // A healthy shard is not interrupted to make up for troubled ones, which do no work.
  return kind === "troubled" || bringsCloser(from, from.healthy.length, to, to.healthy.length);
}

/** Whether moving one shard brings workers of these sizes closer to the ratio of their weights. */
function bringsCloser(from: Load, fromSize: number, to: Load, toSize: number): boolean {
  const ratio = ((fromSize - 0.5) * to.worker.weight) / ((toSize + 0.5) * from.worker.weight);
  const isTie = Math.abs(ratio - 1) < RATIO_ERROR;
  return isTie ? from.worker.elsewhere > to.worker.elsewhere : ratio > 1;
}
