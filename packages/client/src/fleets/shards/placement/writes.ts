/** The changes of the assignment keys that a plan calls for. */
import type { Assignment } from "../group/format.ts";
import type { GroupState } from "../group/group.ts";

export interface Write {
  readonly worker: string;
  /** Null deletes the assignment. */
  readonly assignment: Assignment | null;
  /**
   * `"new"`: a lease that ends the reservation after the worker's rejoin delay, whichever worker
   * is the planner by then.
   */
  readonly lease: bigint | "new";
}

const PLAIN_FIELDS = ["count", "rejoinDelayMs", "ping", "registration", "age"] as const;

/**
 * The writes that change a stored assignment. Those that grow come first, so that new owners are
 * waiting before the previous ones stop.
 */
export function changesInOrder(group: GroupState, writes: readonly Write[]): Write[] {
  const growthOf = ({ worker, assignment }: Write) =>
    (assignment?.shards.length ?? 0) - (group.assignments.get(worker)?.shards.length ?? 0);
  const changes = writes.filter((write) => isChange(group, write));
  return changes.sort((a, b) => growthOf(b) - growthOf(a));
}

function isChange(group: GroupState, { worker, assignment, lease }: Write): boolean {
  const stored = group.assignments.get(worker);
  if (assignment === null) return stored !== undefined;
  if (stored === undefined || stored.leaseId !== lease) return true;
  if (PLAIN_FIELDS.some((field) => stored[field] !== assignment[field])) return true;
  return !haveSameIds(stored.shards, assignment.shards);
}

function haveSameIds(stored: readonly string[], planned: readonly string[]): boolean {
  const ids = new Set(stored);
  return stored.length === planned.length && planned.every((id) => ids.has(id));
}
