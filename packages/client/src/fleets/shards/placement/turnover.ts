/** What a group remembers of the workers that have left. It is stored in the plan key. */
import { AGE, type Turnover, type WorkerRegistration } from "../group/format.ts";
import type { GroupState } from "../group/group.ts";

/** Longer than the delay after which Kubernetes restarts a pod that keeps crashing. */
const CRASH_MEMORY_MS = 600_000;
/** Longer than one step of most rolling deploys. */
const DEPLOY_MEMORY_MS = 30_000;

const CALM: Turnover = { settleFactor: 1 };

/** The end of a registration. */
export interface Departure {
  readonly age: number;
  readonly isCrash: boolean;
}

/**
 * The departures that no plan has dealt with. An assignment names its registration until a plan
 * rewrites or deletes it, so each departure counts once, even if the planner changes.
 */
export function departuresIn(group: GroupState): Departure[] {
  const departures: Departure[] = [];
  for (const [name, { registration, age = 0 }] of group.assignments) {
    if (registration === undefined) continue;
    const fate = fateOf(group, name, registration);
    if (fate === "present") continue;
    departures.push({ age, isCrash: fate === "crashed" });
  }
  return departures;
}

function fateOf(group: GroupState, name: string, registration: number) {
  const worker = group.worker(name);
  if (worker?.createRevision !== registration) {
    return group.stops.has(registration) ? "stopped" : "crashed";
  }
  // A leaving worker with reserved shards keeps its assignment, so it counts when it is gone.
  return worker.isLeaving && !group.isReserved(name) ? "stopped" : "present";
}

/**
 * What the group remembers after these departures.
 * @param workers the active workers
 * @param wallMs decides only when the memory ends
 */
export function turnoverAfter(
  stored: Turnover,
  departures: readonly Departure[],
  workers: readonly WorkerRegistration[],
  wallMs: number,
): Turnover {
  let turnover = unlessExpired(stored, wallMs);
  // A deploy also ends the memory of crashes, because it may be their fix.
  if (departures.some((each) => !each.isCrash && isReplaced(each, workers))) {
    turnover = { ...CALM, cause: "deploy", until: timeAfter(wallMs, DEPLOY_MEMORY_MS) };
  }
  const outageStarts = reportedOutageStarts(workers);
  if (outageStarts.length > 0) {
    // The first registrations may end before any worker is back to explain why, so a memory that
    // began during the outage is withdrawn. An older one is that of real crashes.
    const sinceMs = Date.parse(turnover.since ?? "");
    return outageStarts.some((startMs) => startMs <= sinceMs) ? CALM : turnover;
  }
  if (!departures.some((each) => mayBeCrashLoop(each, workers))) return turnover;
  const until = timeAfter(wallMs, CRASH_MEMORY_MS);
  const since = turnover.since ?? timeAfter(wallMs, 0);
  return { settleFactor: AGE.steady, cause: "crash", until, since };
}

/**
 * When the cluster became unreachable, for each worker that has just returned from an outage, which
 * ends sessions without any crash. Only the oldest workers count as witnesses. A younger one has
 * lost its sessions repeatedly while they kept theirs, so the fault is in its own network.
 */
function reportedOutageStarts(workers: readonly WorkerRegistration[]): number[] {
  const oldest = oldestOf(workers);
  return workers.flatMap(({ age, outageSince }) =>
    outageSince !== undefined && age >= oldest ? [Date.parse(outageSince)] : [],
  );
}

/** A memory that ends far in the future was written by a planner with a wrong clock. */
export function unlessExpired(stored: Turnover, wallMs: number): Turnover {
  const leftMs = Date.parse(stored.until ?? "") - wallMs;
  return leftMs > 0 && leftMs < 2 * CRASH_MEMORY_MS ? stored : CALM;
}

/**
 * A process that dies young, or whose successor is already there, may be in a crash loop. The
 * loss of an old worker without a successor looks like the loss of a machine.
 */
function mayBeCrashLoop(departure: Departure, workers: readonly WorkerRegistration[]): boolean {
  return departure.isCrash && (departure.age < AGE.steady || isReplaced(departure, workers));
}

/** Whether a new worker that is younger than the departed one has registered. */
function isReplaced(departure: Departure, workers: readonly WorkerRegistration[]): boolean {
  return workers.some(({ age }) => age < Math.min(departure.age, AGE.steady));
}

/** The greatest age of a worker. That of a stalled worker is no evidence of health. */
export function oldestOf(workers: readonly WorkerRegistration[]): number {
  const healthy = workers.filter(({ stage }) => stage !== "stalled");
  return healthy.reduce((oldest, { age }) => Math.max(oldest, age), 0);
}

function timeAfter(wallMs: number, durationMs: number): string {
  return new Date(wallMs + durationMs).toISOString();
}
