/** Computes the assignments of a group from its keys and from the planner's observations. A pure function. */
import { type BalancedWorker, balance, type Standing } from "./balance.ts";
import { type Assignment, SHARDS_MAX, type Stage, shardOf } from "./format.ts";
import type { GroupState, Registration } from "./group.ts";

/** A worker of an earlier release reports no stage. It counts as broken if this many shards fail on it. Count. */
const SUSPECT_FAILURES = 3;

/** What the keys do not show. */
export interface Circumstances {
  /** The name of the group. */
  readonly name: string;
  /** False while workers are joining in quick succession. */
  readonly admitsNew: boolean;
  /** Whether a worker has crashed recently, so that a new registration may belong to a process that is already dead. */
  readonly hasCrashes: boolean;
  /** The workers that have to show that they are alive, each with its {@link Assignment.ping}. */
  readonly pings: ReadonlyMap<string, number>;
  /** The workers that have not done so in time. */
  readonly silent: ReadonlySet<string>;
  /** The shards of each session in other small groups. Count. */
  readonly elsewhere: ReadonlyMap<bigint, number>;
}

export interface Write {
  readonly worker: string;
  /** Null deletes the assignment. */
  readonly assignment: Assignment | null;
  /** `"new"`: a lease that ends the reservation after the worker's rejoin delay, whichever worker is the planner by then. */
  readonly lease: bigint | "new";
}

export interface Plan {
  /** The assignments that differ from the stored ones. Those that grow come first, so new owners wait before old ones stop. */
  readonly writes: readonly Write[];
  /** In a group with fewer shards than workers, the session of the worker of each shard. Otherwise empty. */
  readonly sessions: readonly bigint[];
}

export function planFor(group: GroupState, given: Circumstances): Plan {
  const { count, assignments } = group;
  // A key belongs to another shard under another count, so the workers of the previous count must finish first.
  const registrations = [...group.registrations.values()].flatMap((each) => [...each.values()]);
  if (count === undefined || registrations.some((each) => each.count !== count)) {
    return { writes: [], sessions: [] };
  }
  const free = new Set(group.ids());
  const isSmall = free.size < group.registrations.size;
  const writes: Write[] = [];
  const active: string[] = [];
  for (const name of new Set([...assignments.keys(), ...group.registrations.keys()])) {
    const worker = group.worker(name);
    const stored = assignments.get(name);
    if (stored !== undefined && group.isReserved(name)) {
      const shards = stored.shards.filter((id) => free.delete(id));
      const lease = worker === undefined && stored.leaseId === 0n ? "new" : stored.leaseId;
      const assignment = { count, rejoinDelayMs: stored.rejoinDelayMs, shards };
      writes.push({ worker: name, assignment, lease });
    } else if (worker === undefined || worker.isLeaving || group.drained.has(name)) {
      writes.push({ worker: name, assignment: null, lease: 0n });
    } else if (stored !== undefined || given.admitsNew) active.push(name);
  }
  const workers = describe(group, active, isSmall ? given : { ...given, elsewhere: new Map() });
  const sessions: bigint[] = [];
  const isRunning = (id: string) => group.ownerName(id) !== undefined;
  for (const [name, shards] of balance([...free], workers, isRunning)) {
    const { rejoinDelayMs, leaseId } = group.worker(name)!;
    const ping = given.pings.get(name) ?? assignments.get(name)?.ping;
    const assignment = { count, rejoinDelayMs, shards, ...(ping !== undefined && { ping }) };
    writes.push({ worker: name, assignment, lease: 0n });
    if (isSmall) sessions.push(...shards.map(() => leaseId));
  }
  const growthOf = ({ worker, assignment }: Write) =>
    (assignment?.shards.length ?? 0) - (assignments.get(worker)?.shards.length ?? 0);
  writes.sort((a, b) => growthOf(b) - growthOf(a));
  return { writes: writes.filter((write) => isChange(group, write)), sessions };
}

/** The workers as `balance` sees them, in an order that differs between groups, so that ties do not favor one worker. */
function describe(group: GroupState, names: string[], given: Circumstances): BalancedWorker[] {
  const assigned = new Set([...group.assignments.values()].flatMap(({ shards }) => shards));
  const owned = new Map(group.status().workers.map(({ name, shards }) => [name, shards]));
  const order = new Map(names.map((name) => [name, +shardOf(`${given.name}/${name}`, SHARDS_MAX)]));
  return names
    .toSorted((a, b) => order.get(a)! - order.get(b)!)
    .map((name) => {
      const worker = group.worker(name)!;
      const running = owned.get(name) ?? [];
      const stage = stageOf(worker);
      const isSilent = given.silent.has(name);
      const isTrusted = !given.hasCrashes || running.length > 0 || worker.rejoinDelayMs > 0;
      const limit = stage === "proven" ? Number.POSITIVE_INFINITY : (worker.trialSize ?? 0);
      const stored = group.assignments.get(name)?.shards ?? [];
      return {
        name,
        weight: worker.weight,
        capacity: worker.capacity ?? Number.POSITIVE_INFINITY,
        shards: [...running.filter((id) => !assigned.has(id)), ...stored],
        failing: new Set(worker.failing.map(([id]) => id)),
        limit: isSilent ? 0 : limit,
        standing: isSilent ? "silent" : standingOf(stage, isTrusted),
        isShedding: stage === "stalled",
        elsewhere: given.elsewhere.get(worker.leaseId) ?? 0,
      };
    });
}

function stageOf({ stage, failing }: Registration): Stage {
  return stage ?? (failing.length >= SUSPECT_FAILURES ? "failing" : "proven");
}

function standingOf(stage: Stage, isTrusted: boolean): Standing {
  if (stage === "failing" || stage === "retrial") return "failing";
  return stage === "proven" || (isTrusted && stage !== "stalled") ? "good" : "doubtful";
}

function isChange(group: GroupState, { worker, assignment, lease }: Write): boolean {
  const stored = group.assignments.get(worker);
  if (stored === undefined || assignment === null) return (stored ?? null) !== assignment;
  const shards = new Set(stored.shards);
  return (
    stored.leaseId !== lease ||
    stored.count !== assignment.count ||
    stored.rejoinDelayMs !== assignment.rejoinDelayMs ||
    stored.ping !== assignment.ping ||
    stored.shards.length !== assignment.shards.length ||
    assignment.shards.some((id) => !shards.has(id))
  );
}
