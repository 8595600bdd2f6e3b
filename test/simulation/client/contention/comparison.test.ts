// @module-tag kv
// @module-tag compatibility
// @module-tag needs/cpu
// @module-tag repeat/full

/**
 * Compares conflicting transactions with those of the last SDK without turns, and of the first with
 * them. CI runs a sample, and `CONCLAVE_FULL=1` all workloads. A failure prints the figures.
 */
import { Client } from "@conclave/client";
import { beforeEach, expect, test } from "vitest";
import { isFullSuite } from "../../../support/full.ts";
import { releasedClient } from "../deploy-outcomes.ts";
import { silenceWarnings } from "../transact-support.ts";
import { type Figures, runWorkload } from "./run.ts";
import { shortcomingsOf, totalOf } from "./verdict.ts";
import { titleOf, WORKLOADS, type Workload } from "./workloads.ts";

const SDKS = [releasedClient("0.8.0"), releasedClient("0.9.0"), Client];

/** Each with a respect in which 0.9.0 is worse than 0.8.0, which the comparison must find. */
const SAMPLE: Readonly<Record<string, string>> = {
  "clients=32 keys=10 load=loops limit=none body=0 neighbor=none": "rate",
  "clients=1 keys=10 load=half limit=none body=100 neighbor=stalls": "other keys",
  "clients=1 keys=1 load=twice limit=signal body=100 neighbor=none": "commits",
  "clients=4 keys=1 load=half limit=signal body=100 neighbor=plain": "failures",
};

/** @returns the figures of each SDK */
async function measure(workload: Workload, seeds: readonly number[]) {
  const totals: Figures[] = [];
  for (const sdk of SDKS) {
    const runs: Figures[] = [];
    for (const seed of seeds) runs.push(await runWorkload(sdk, workload, seed));
    totals.push(totalOf(runs));
  }
  const [withoutTurns, withTurns, current] = totals as [Figures, Figures, Figures];
  // A dead process looks like a slow one, and a signal does not say how long its caller can wait.
  // Only an SDK in which slow transactions starve can ignore that turn.
  const releases = workload.neighbor === "dies" ? [withTurns] : [withoutTurns, withTurns];
  return { withoutTurns, withTurns, current, shortcomings: shortcomingsOf(current, releases) };
}

/** Near a limit, chance decides which SDK is better, so a difference needs a larger sample. */
async function compare(workload: Workload): ReturnType<typeof measure> {
  const found = await measure(workload, [1]);
  return found.shortcomings.length === 0 ? found : await measure(workload, [1, 2, 3, 4, 5, 6]);
}

beforeEach(silenceWarnings);

test.for(Object.keys(SAMPLE))("0.9.0 alone is worse: %s", { timeout: 600_000 }, async (title) => {
  const found = await compare(WORKLOADS.find((each) => titleOf(each) === title)!);
  expect(shortcomingsOf(found.withTurns, [found.withoutTurns])).toContain(SAMPLE[title]);
  expect(found.shortcomings, JSON.stringify(found)).toEqual([]);
});

for (const workload of isFullSuite ? WORKLOADS : []) {
  test(`no release is better: ${titleOf(workload)}`, { timeout: 600_000 }, async () => {
    const found = await compare(workload);
    expect(found.shortcomings, JSON.stringify(found)).toEqual([]);
  });
}
