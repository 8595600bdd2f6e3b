/**
 * Computes the next assignments of a group, as a pure function, in four steps:
 * 1. reservations.ts sets aside the shards of workers that are restarting.
 * 2. turnover.ts records recent deploys and crashes, which make new workers wait (trust.ts).
 * 3. participants.ts says what each worker may be given.
 * 4. balance.ts places the shards within those limits.
 *
 * A new worker takes part once joins have paused (planner.ts). From then on it can get shards that
 * have no owner. It takes running shards from others only at the age that trust.ts requires: one as
 * a trial, and then its share. A starting group skips the trial.
 *
 * Ages, graceful stops and crashes are stored, so a new planner reaches the same plan.
 * docs/reference/shard-timing.md lists the rules, and invariants.ts checks every plan in tests.
 */
import { verify } from "@conclave/base";
import type { ShardCount, Turnover, WorkerRegistration } from "../group/format.ts";
import type { GroupState } from "../group/group.ts";
import { balance } from "./balance.ts";
import { checkPlacement } from "./invariants.ts";
import { type Observations, type Participant, participantsIn } from "./participants.ts";
import { reservationsIn } from "./reservations.ts";
import { departuresIn, turnoverAfter, unlessExpired } from "./turnover.ts";
import { changesInOrder, type Write } from "./writes.ts";

export interface Circumstances extends Observations {
  /** The revision of the keys. */
  readonly revision: number;
  readonly wallMs: number;
}

export interface Plan {
  readonly turnover: Turnover;
  /** The assignments that differ from the stored ones, in the order in which to write them. */
  readonly writes: readonly Write[];
  /** The records of graceful stops that are no longer needed after these writes. */
  readonly stops: readonly number[];
  /** In a small group, the session of the worker of each shard. Otherwise empty. */
  readonly sessions: readonly bigint[];
}

/** A participant with the shards that it is to own. */
interface Placed {
  readonly participant: Participant;
  readonly shards: readonly string[];
}

export function planFor(group: GroupState, given: Circumstances): Plan {
  const { count } = group;
  if (count === undefined || isResizing(group)) {
    const turnover = unlessExpired(group.turnover, given.wallMs);
    return { turnover, writes: [], stops: [], sessions: [] };
  }
  const reservations = reservationsIn(group, count);

  const departures = departuresIn(group);
  const workers = [...group.active().values()];
  const turnover = turnoverAfter(group.turnover, departures, workers, given.wallMs);

  // Only a small group leaves workers without a shard, so only small groups avoid each other.
  const isSmall = new Set(group.ids()).size < group.registrations.size;
  const observed = isSmall ? given : { ...given, elsewhere: new Map() };
  const participants = participantsIn(group, observed, turnover);

  const placed = place(group, reservations.free, participants);
  const assignments = placed.map((each) => assignmentFor(group, count, each, given.revision));
  return {
    turnover,
    writes: changesInOrder(group, [...reservations.writes, ...assignments]),
    stops: finishedStops(group),
    sessions: isSmall ? placed.flatMap(sessionsOf) : [],
  };
}

/**
 * A key belongs to another shard under another count, so nothing is assigned until the workers of
 * the previous count have finished.
 */
function isResizing(group: GroupState): boolean {
  return registrationsIn(group).some(({ count }) => count !== group.count);
}

function place(
  group: GroupState,
  free: ReadonlySet<string>,
  participants: readonly Participant[],
): Placed[] {
  const shards = [...free];
  const isRunning = (id: string) => group.ownerName(id) !== undefined;
  const placement = balance(shards, participants, isRunning);
  verify(() => checkPlacement({ shards, workers: participants, isRunning, placement }));
  return participants.map((participant) => ({
    participant,
    shards: placement.get(participant.name)!,
  }));
}

function assignmentFor(
  group: GroupState,
  count: ShardCount,
  { participant, shards }: Placed,
  revision: number,
): Write {
  const { name, needsPing } = participant;
  const { rejoinDelayMs, createRevision: registration, age } = participant.registration;
  // An earlier ping stays in the assignment, because removing it would cost a write.
  const ping = needsPing ? revision : group.assignments.get(name)?.ping;
  const assignment = { count, rejoinDelayMs, shards, registration, age, ...(ping && { ping }) };
  return { worker: name, assignment, lease: 0n };
}

function sessionsOf({ participant, shards }: Placed): bigint[] {
  return shards.map(() => participant.registration.leaseId);
}

/** The record of a stop is kept while its registration exists, because it is read after that. */
function finishedStops(group: GroupState): number[] {
  const registered = new Set(registrationsIn(group).map(({ createRevision }) => createRevision));
  return [...group.stops].filter((revision) => !registered.has(revision));
}

function registrationsIn(group: GroupState): WorkerRegistration[] {
  return [...group.registrations.values()].flatMap((each) => [...each.values()]);
}
