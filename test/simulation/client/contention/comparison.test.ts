// @module-tag kv
// @module-tag compatibility
// @module-tag needs/cpu
// @module-tag repeat/full

/**
 * Compares conflicting transactions with those of the last release. CI runs a sample, and
 * `CONCLAVE_FULL=1` all workloads. A failure prints the figures.
 */
import { Client } from "@conclave/client";
import { beforeEach, expect, test } from "vitest";
import { isFullSuite } from "../../../support/full.ts";
import { releasedClient } from "../released-sdks.ts";
import { silenceWarnings } from "../transact-support.ts";
import { type Figures, runWorkload } from "./run.ts";
import { shortcomingsOf, totalOf } from "./verdict.ts";
import { titleOf, WORKLOADS, type Workload } from "./workloads.ts";

const SDKS = [releasedClient(), Client];

const SAMPLE = [
  "clients=32 keys=10 load=loops limit=none body=0 neighbor=none",
  "clients=1 keys=10 load=half limit=none body=100 neighbor=stalls",
  "clients=1 keys=1 load=twice limit=signal body=100 neighbor=none",
  "clients=4 keys=1 load=half limit=signal body=100 neighbor=plain",
];

/** @returns the figures of each SDK */
async function measure(workload: Workload, seeds: readonly number[]) {
  const totals: Figures[] = [];
  for (const sdk of SDKS) {
    const runs: Figures[] = [];
    for (const seed of seeds) runs.push(await runWorkload(sdk, workload, seed));
    totals.push(totalOf(runs));
  }
  const [released, current] = totals as [Figures, Figures];
  return { released, current, shortcomings: shortcomingsOf(current, released) };
}

/** Near a limit, chance decides which SDK is better, so a difference needs a larger sample. */
async function compare(workload: Workload): ReturnType<typeof measure> {
  const found = await measure(workload, [1]);
  return found.shortcomings.length === 0 ? found : await measure(workload, [1, 2, 3, 4, 5, 6]);
}

beforeEach(silenceWarnings);

for (const workload of WORKLOADS.filter((each) => isFullSuite || SAMPLE.includes(titleOf(each)))) {
  test(`the last release is no better: ${titleOf(workload)}`, { timeout: 600_000 }, async () => {
    const found = await compare(workload);
    expect(found.shortcomings, JSON.stringify(found)).toEqual([]);
  });
}
