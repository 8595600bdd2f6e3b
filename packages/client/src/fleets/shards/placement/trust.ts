/**
 * When a worker may take running shards. A move interrupts work, so a running shard moves only to
 * a worker that is likely to stay alive. These are pure functions of the stored keys, so every
 * planner and every reader of the status reaches the same result.
 *
 * A shard without an owner needs no age: participants.ts only ranks the workers for it.
 */
import { AGE, type Turnover, type WorkerRegistration } from "../group/format.ts";
import type { GroupState } from "../group/group.ts";
import { boundsOf } from "./shares.ts";
import { oldestOf } from "./turnover.ts";

/** The age at which a worker may take running shards, as a multiple of its own `settle`. */
export function requiredAge(group: GroupState, turnover: Turnover): number {
  const oldest = oldestOf([...group.active().values()]);
  // Until some worker has settled, the group is starting, and no worker is safer than another.
  if (oldest < AGE.settled) return AGE.started;
  if (turnover.cause === undefined) return AGE.settled;
  // An overloaded worker is a greater risk than a move that may have to be repeated.
  if (hasOverloadedWorker(group)) return AGE.settled;
  // In a deploy, new workers get the shards of those that stop. Taking others would move them
  // twice. If every worker is new, the deploy is over.
  if (turnover.cause === "deploy") return oldest;
  return Math.min(turnover.settleFactor, AGE.steady);
}

/** Only the workers that could relieve it count towards the shares. */
function hasOverloadedWorker(group: GroupState): boolean {
  const settled = [...group.active()].filter(([, worker]) => isSettledAndWell(worker));
  const newest = settled.reduce((last, [, worker]) => Math.max(last, worker.createRevision), 0);
  const workers = settled
    .filter(([, worker]) => !mayBeDeadPredecessor(worker, newest))
    .map(([name, { weight, capacity }]) => ({ name, weight, capacity }));
  const bounds = [...boundsOf(group.ids().length, workers)];
  return bounds.some(([{ name }, bound]) => sizeOfAssignment(group, name) > bound);
}

function isSettledAndWell({ age, stage }: WorkerRegistration): boolean {
  return age >= AGE.settled && stage !== "failing" && stage !== "stalled";
}

/**
 * The processes of a crash loop stay registered for a TTL after their end, and together they would
 * make the shares look small. None of them writes after its successor has registered.
 * @param newest the highest create revision of a settled worker
 */
function mayBeDeadPredecessor({ stage, modRevision }: WorkerRegistration, newest: number): boolean {
  return stage !== "proven" && modRevision < newest;
}

function sizeOfAssignment(group: GroupState, name: string): number {
  return group.assignments.get(name)?.shards.length ?? 0;
}

export type WaitReason = "settling" | "trial" | "failing" | "stalled";

/** Why a worker may not take its share of the running shards; null if it may. */
export function reasonToWait(
  { age, stage }: WorkerRegistration,
  required: number,
): WaitReason | null {
  if (stage === "failing") return "failing";
  // A starting group has no proven worker to prefer, so it skips trials and ignores stalls.
  if (required < AGE.settled) return age < required ? "settling" : null;
  if (stage === "stalled") return "stalled";
  if (age < required) return "settling";
  return stage === "proven" ? null : "trial";
}

/** The number of shards up to which a worker may take running shards from others. */
export function limitOf(worker: WorkerRegistration, required: number): number {
  if (reasonToWait(worker, required) === null) return Number.POSITIVE_INFINITY;
  if (worker.age < required) return 0;
  // It needs a shard to show that its bodies work.
  return worker.trialSize;
}

/**
 * Whether a worker may be the next process of a crash loop. One with a `rejoinDelay` is exempt,
 * because its user has asked that it gets its shards back after a restart.
 */
export function isSuspect(
  worker: WorkerRegistration,
  turnover: Turnover,
  required: number,
): boolean {
  if (turnover.cause !== "crash" || required < AGE.settled) return false;
  return worker.age < required && worker.rejoinDelayMs === 0;
}
