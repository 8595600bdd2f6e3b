/** The shards of one worker while a placement is computed, and how workers compare. */

export interface BalancedWorker {
  readonly name: string;
  /** Positive. */
  readonly weight: number;
  /** Infinity for no limit. */
  readonly capacity: number;
  /**
   * Its current assignment, oldest first. It may contain shards that were removed, or that another
   * worker has too.
   */
  readonly shards: readonly string[];
  /** The shards that keep failing on it. */
  readonly failing: ReadonlySet<string>;
  /**
   * Running shards leave other workers for this one only while it has fewer than this. Infinity
   * once it has proved itself.
   */
  readonly limit: number;
  readonly standing: Standing;
  /** Its shards in other groups. Count. It decides ties; after that, the order of workers does. */
  readonly elsewhere: number;
}

/** How likely a worker is to run a shard that has no owner, from best to worst. */
export const STANDINGS = [
  /** Nothing speaks against it. */
  "trusted",
  /** It may be in a crash loop, but has lived for its `settle`. */
  "older",
  /** It may be in a crash loop, but has given a sign of life. */
  "young",
  /** It may be in a crash loop, and has written nothing since it registered. */
  "unknown",
  /** Its process was blocked. It also gives up its running shards. */
  "stalled",
  /** Most of its bodies fail. */
  "failing",
  /** It has not responded to a ping. */
  "silent",
] as const;
export type Standing = (typeof STANDINGS)[number];

/** The index of a standing, so lower is better. */
export const rankOf = (standing: Standing): number => STANDINGS.indexOf(standing);

/** The worst rank of a worker that is known to respond. */
export const RESPONDING = rankOf("young");
const FAILING = rankOf("failing");

export interface Load {
  readonly worker: BalancedWorker;
  /** The rank of its standing. */
  readonly rank: number;
  /**
   * From this size on, it is overloaded, and its standing no longer attracts shards. Unlike
   * `capacity`, it can be exceeded. Count, or Infinity.
   */
  readonly bound: number;
  /** Oldest first. */
  readonly healthy: string[];
  /** Shards without an owner that have failed somewhere. They displace no healthy shard. */
  readonly troubled: string[];
}

export type ShardKind = "healthy" | "troubled";

export const sizeOf = ({ healthy, troubled }: Load): number => healthy.length + troubled.length;
export const hasRoom = (load: Load): boolean => sizeOf(load) < load.worker.capacity;
export const isStalled = ({ worker }: Load): boolean => worker.standing === "stalled";

/** For a shard that keeps failing on it, a worker is no better than a failing worker. */
export function rankFor(id: string, { rank, worker }: Load): number {
  return worker.failing.has(id) ? Math.max(rank, FAILING) : rank;
}

/**
 * The rank for a shard that it does not have yet. At its bound, a worker is no longer preferred to
 * the others that respond, so trust alone never overloads it.
 */
export function rankForNew(id: string, load: Load): number {
  const rank = rankFor(id, load);
  return sizeOf(load) < load.bound ? rank : Math.max(rank, RESPONDING);
}

/** Negative if the next shard is due to `a` rather than to `b`, by the Sainte-Laguë method. */
export function compareReceivers(a: Load, b: Load): number {
  const difference = (sizeOf(a) + 0.5) / a.worker.weight - (sizeOf(b) + 0.5) / b.worker.weight;
  return difference || a.worker.elsewhere - b.worker.elsewhere;
}

/** Negative if `a` has to give up a shard before `b`. */
export function compareDonors(a: Load, b: Load): number {
  if (isStalled(a) !== isStalled(b)) return isStalled(a) ? -1 : 1;
  const difference = (sizeOf(b) - 0.5) / b.worker.weight - (sizeOf(a) - 0.5) / a.worker.weight;
  return difference || b.worker.elsewhere - a.worker.elsewhere;
}

/** The first of the loads that no other precedes. */
export function firstOf(
  loads: Iterable<Load>,
  compare: (a: Load, b: Load) => number,
): Load | undefined {
  let first: Load | undefined;
  for (const load of loads) if (first === undefined || compare(load, first) < 0) first = load;
  return first;
}
