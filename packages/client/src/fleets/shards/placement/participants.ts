/** Decides which workers take part in a plan, how far each is trusted, and which are pinged. */
import {
  AGE,
  SHARDS_MAX,
  shardOf,
  type Turnover,
  type WorkerRegistration,
} from "../group/format.ts";
import type { GroupState } from "../group/group.ts";
import type { BalancedWorker, Standing } from "./load.ts";
import type { Contact } from "./pings.ts";
import { isSuspect, limitOf, reasonToWait, requiredAge } from "./trust.ts";

/** What the planner knows beyond the keys of the group. */
export interface Observations {
  /** False while workers are joining in quick succession. */
  readonly includesNew: boolean;
  readonly contacts: ReadonlyMap<string, Contact>;
  /** The shards of each session in other small groups. Count. */
  readonly elsewhere: ReadonlyMap<bigint, number>;
}

export interface Participant extends BalancedWorker {
  readonly registration: WorkerRegistration;
  /** Whether this plan asks it for a sign of life. */
  readonly needsPing: boolean;
}

export function participantsIn(
  group: GroupState,
  observed: Observations,
  turnover: Turnover,
): Participant[] {
  const required = requiredAge(group, turnover);
  const shardsOf = currentShardsIn(group);
  const participants: Participant[] = [];
  for (const [name, worker] of group.active()) {
    if (!observed.includesNew && hasJustJoined(group, name, worker)) continue;
    const contact = observed.contacts.get(name);
    participants.push({
      name,
      registration: worker,
      weight: worker.weight,
      capacity: worker.capacity ?? Number.POSITIVE_INFINITY,
      shards: shardsOf(name),
      failing: new Set(worker.failing.map(([id]) => id)),
      limit: contact === "silent" ? 0 : limitOf(worker, required),
      standing: contact === "silent" ? "silent" : standingOf(worker, turnover, required),
      elsewhere: observed.elsewhere.get(worker.leaseId) ?? 0,
      needsPing: contact === "needs-ping",
    });
  }
  return inOrderOfHash(group, participants);
}

function hasJustJoined(group: GroupState, name: string, worker: WorkerRegistration): boolean {
  return !group.assignments.has(name) && worker.modRevision === worker.createRevision;
}

/** A shard that no assignment lists counts as its owner's, so that it is not moved needlessly. */
function currentShardsIn(group: GroupState): (name: string) => string[] {
  const assigned = new Set([...group.assignments.values()].flatMap(({ shards }) => shards));
  const { owned } = group.ownership();
  return (name) => {
    const unlisted = (owned.get(name) ?? []).filter((id) => !assigned.has(id));
    return [...unlisted, ...(group.assignments.get(name)?.shards ?? [])];
  };
}

function standingOf(worker: WorkerRegistration, turnover: Turnover, required: number): Standing {
  const reason = reasonToWait(worker, required);
  if (reason === "failing" || reason === "stalled") return reason;
  if (!isSuspect(worker, turnover, required)) return "trusted";
  // In a fleet that is itself new, every worker is a suspect, and the older ones are safer.
  if (worker.age >= AGE.settled) return "older";
  return worker.age > 0 ? "young" : "unknown";
}

/** The order decides ties. It differs between groups, so that they do not all favor one worker. */
function inOrderOfHash(group: GroupState, participants: readonly Participant[]): Participant[] {
  const hashOf = ({ name }: Participant) =>
    Number(shardOf(`${group.keys.name}/${name}`, SHARDS_MAX));
  const hashes = new Map(participants.map((each) => [each, hashOf(each)]));
  return participants.toSorted((a, b) => hashes.get(a)! - hashes.get(b)!);
}
