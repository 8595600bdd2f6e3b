/** What the checkers have looked at. A check that had nothing to look at proves nothing. */

/** Each guarantee, and the unit in which it is counted. README.md explains the rows. */
export const GUARANTEES = {
  raft: "R1–R15: Raft's invariants (steps)",
  durability: "R18: a restart keeps the durable log (entries)",
  equalStates: "R19: members have equal states (comparisons)",
  members: "R13: members list exactly the running members (members)",
  secondCluster: "R21: a survivor takes nothing from a second cluster (survivors)",
  model: "M1, M2: revisions and keys follow the model (revisions)",
  responses: "R16, M3: a response matches the log (responses)",
  realTime: "R17: operations are linearizable (operations)",
  registers: "M6: the same, by a search (operations)",
  events: "W1–W5: a watch delivers once and in order (events)",
  cancellations: "W6: a member does not cancel a watch (watches)",
  previousValues: "W8: an event has the previous value (events)",
  expiries: "L1, L2: a lease expires, and not early (expiries)",
  renewals: "L4: an ended lease is not renewed (renewals)",
  grants: "K1: the services grant to the first in the queue (grants)",
  fences: "K2: fences increase (holds)",
  observers: "K5: observers see the leaders in order (leaders)",
  overlap: "K6: holders never overlap (holds)",
  keptKeys: "K5, K7: a granted key stays until its release (grants)",
  failedCalls: "K8: a failed call leaves no key (calls)",
  generations: "B1: a barrier trips with all parties (generations)",
  agreement: "B2: parties agree on the outcome (parties)",
  phases: "B3: parties leave a phase together (parties)",
  heldBarriers: "B4: a held barrier blocks (waits)",
  latches: "B5: a latch counts each name once (calls)",
  entities: "E1, E2: an id is open once, and has its last write (copies)",
  totals: "T1: transfers preserve the total (commits)",
  commitCallbacks: "T2: `onCommit` runs once for a commit (calls)",
  requiredLocks: "T3: no commit after a required lock's release (calls)",
  atMostOnce: "O1: a call takes effect at most once (calls)",
  outcomes: "O2: a reported outcome is true (calls)",
  permissions: "U1: a user stays within its prefix (requests)",
  waits: "V1: a wait survives the faults (waits)",
  endedCalls: "V1: calls end after the faults (clients)",
  recovery: "V1: a majority serves its clients (clients)",
  gracePeriods: "a holder keeps its lock during the grace period (shutdowns)",
  restores: "a restore keeps the keys, and raises the fences (keys)",
} as const;

export type Guarantee = keyof typeof GUARANTEES;

export type Coverage = Partial<Record<Guarantee, { checked: number; excused: number }>>;

/** The share of holds that must be checked for overlap. */
const OVERLAP_SHARE_MIN = 0.9;

/** A process performs one run at a time. */
let current: Coverage = {};

function countsOf(coverage: Coverage, guarantee: Guarantee) {
  coverage[guarantee] ??= { checked: 0, excused: 0 };
  return coverage[guarantee];
}

export function countChecked(guarantee: Guarantee, count = 1): void {
  countsOf(current, guarantee).checked += count;
}

export function countExcused(guarantee: Guarantee, count: number): void {
  countsOf(current, guarantee).excused += count;
}

/** Counts one case as excused or as checked. @returns `isExcused` */
export function maybeExcuse(guarantee: Guarantee, isExcused: boolean): boolean {
  countsOf(current, guarantee)[isExcused ? "excused" : "checked"] += 1;
  return isExcused;
}

/** The counts since the last call. */
export function takeCoverage(): Coverage {
  const taken = current;
  current = {};
  return taken;
}

export function sumOfCoverage(all: readonly Coverage[]): Coverage {
  const sum: Coverage = {};
  for (const [guarantee, { checked, excused }] of all.flatMap((each) => Object.entries(each))) {
    const counts = countsOf(sum, guarantee as Guarantee);
    counts.checked += checked;
    counts.excused += excused;
  }
  return sum;
}

/** Describes the `required` guarantees that were not checked, or too often excused. */
export function gapsIn(coverage: Coverage, required: readonly Guarantee[]): string[] {
  return required.flatMap((guarantee) => {
    const { checked = 0, excused = 0 } = coverage[guarantee] ?? {};
    const checkedMin = guarantee === "overlap" ? OVERLAP_SHARE_MIN * (checked + excused) : 0;
    if (checked > 0 && checked >= checkedMin) return [];
    return `${GUARANTEES[guarantee]}: ${checked} checked, ${excused} excused`;
  });
}

/** The lines of a Markdown table. */
export function coverageTable(coverage: Coverage): string[] {
  const rows = Object.entries(GUARANTEES).flatMap(([guarantee, text]) => {
    const counts = coverage[guarantee as Guarantee];
    if (counts === undefined) return [];
    return `| ${text} | ${counts.checked.toLocaleString("en")} | ${counts.excused.toLocaleString("en")} |`;
  });
  return ["| guarantee | checked | excused |", "| --- | --: | --: |", ...rows];
}
