// @module-tag tooling
// @module-tag needs/cpu

import { expect, test } from "vitest";
import { GUARANTEES } from "./checks/coverage.ts";
import { FAILPOINT_ACTIONS, FAULT_KINDS, type FaultCounts } from "./faults.ts";
import { PROBES, type ProbeName } from "./probes.ts";
import type { RunReport } from "./run-report.ts";
import { Totals } from "./totals.ts";

const SEEDS = 1_000;
const everywhere = (names: readonly string[], count: number): Record<string, number> =>
  Object.fromEntries(names.map((name) => [name, count]));
const CHECKED = Object.fromEntries(
  Object.keys(GUARANTEES).map((name) => [name, { checked: 9, excused: 1 }]),
);

/** A thousand times the same run. */
function totalsOf(changes: Partial<RunReport>): Totals {
  const report: RunReport = {
    seed: 1,
    traceHash: 0,
    events: 0,
    operations: 1,
    revisions: 0,
    leaders: 1,
    snapshotsInstalled: 0,
    locksHeld: 0,
    recipesHeld: 0,
    leasesGranted: 0,
    watches: 0,
    eventsWatched: 0,
    faults: everywhere(FAULT_KINDS, 1) as FaultCounts,
    failpoints: everywhere(FAILPOINT_ACTIONS, 1),
    faultScript: [],
    virtualMs: 1,
    probes: Object.keys(PROBES) as ProbeName[],
    coverage: CHECKED,
    states: [1],
    ...changes,
  };
  const totals = new Totals();
  for (let seed = 0; seed < SEEDS; seed += 1) totals.add(report);
  return totals;
}

test("coverage is complete when every fault, state and failpoint was reached", () => {
  expect(totalsOf({}).missing(SEEDS)).toEqual([]);
});

test("reports a guarantee that was never checked, and too many excused holds", () => {
  expect(totalsOf({}).unchecked).toEqual([]);
  const coverage = {
    ...CHECKED,
    overlap: { checked: 8, excused: 1 },
    latches: { checked: 0, excused: 5 },
  };
  expect(totalsOf({ coverage }).unchecked.map((gap) => gap.slice(0, 2))).toEqual(["K6", "B5"]);
});

test("seeds beyond the first ones run only while coverage is incomplete", () => {
  const range = Array.from({ length: SEEDS }, (_, at) => at);
  expect([...totalsOf({}).seedsToRun(range, [3, 7, SEEDS])]).toEqual([3, 7]);
  const others = range.filter((seed) => seed !== 7);
  expect([...totalsOf({ probes: [] }).seedsToRun(range, [7])]).toEqual([7, ...others]);
  expect([...totalsOf({ coverage: {} }).seedsToRun(range, [7])]).toEqual([7, ...others]);
});

test("reports too few pairs of failpoint and action, and lists an unused pair as the rarest", () => {
  const [first = "", ...others] = FAILPOINT_ACTIONS;
  const totals = totalsOf({ failpoints: everywhere(others, 1) });
  expect(totals.missing(SEEDS)).toEqual([]);
  expect(totals.rarestFailpoints[0]).toEqual([first, 0]);
  const few = totalsOf({ failpoints: everywhere(others.slice(0, 100), 1) });
  expect(few.missing(SEEDS)).toEqual([expect.stringContaining("failpoints: 100 pairs")]);
});

test("reports a kind of fault or a probed state that never occurred", () => {
  const faults = { ...(everywhere(FAULT_KINDS, 1) as FaultCounts), bridge: 0 };
  expect(totalsOf({ faults }).missing(SEEDS)).toEqual([expect.stringContaining("bridge: 0")]);
  const [first = "", ...others] = Object.keys(PROBES) as ProbeName[];
  const missing = totalsOf({ probes: others }).missing(SEEDS);
  expect(missing).toEqual([expect.stringContaining(`${first}: in 0 seeds`)]);
});
