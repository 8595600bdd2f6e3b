// @module-tag locks
// @module-tag limits
// @module-tag needs/cpu
// @module-tag repeat/full

/**
 * A lock serves few busy processes as well as many. CI runs a sample, and `CONCLAVE_FULL=1` all
 * workloads. `CONCLAVE_REPORT=1` prints the figures.
 */
import { Client } from "@conclave/client";
import { Redlock } from "@conclave/client/redlock";
import { expect, test } from "vitest";
import { isFullSuite } from "../../../support/full.ts";
import { releasedClient } from "../released-sdks.ts";
import { runWorkload, type Sdk } from "./run.ts";
import type { Fleet } from "./workloads.ts";

const CURRENT: Sdk = { client: Client, adapter: Redlock };
const RELEASED: Sdk = { client: releasedClient(), adapter: Redlock };

const RUN = isFullSuite ? { forMs: 2_000, seed: 1 } : { forMs: 500, seed: 1 };
/** Single runs of one SDK differ by up to five sections, so a comparison takes their mean. */
const COMPARED_SEEDS = [1, 2, 3];
const KINDS = ["semaphore", "semaphore-of-ten", "two-names", "delay"] as const;

type Case = readonly [kind: Fleet["kind"], processes: number, load: number];

const casesOf = (kinds: readonly Fleet["kind"][]): Case[] =>
  kinds.flatMap((kind) =>
    [1, 2, 4, 100].flatMap((processes) => [10, 20].map((load): Case => [kind, processes, load])),
  );

const SAMPLE: readonly Case[] = [
  ["semaphore", 4, 10],
  ["two-names", 1, 10],
  ["delay", 1, 20],
];

/** Sections per second, for patient callers and then for each fleet of SDKs under overload. */
async function ratesOf([kind, processes, load]: Case, ...fleets: (readonly Sdk[])[]) {
  const sectionMs = kind === "semaphore-of-ten" ? 100 : 10;
  const fleet = { kind, processes, distanceMs: 2, sectionMs };
  const patient = await runWorkload([CURRENT], fleet, { ...RUN, perSecond: 260, timeouts: "none" });
  const arrivals = { ...RUN, perSecond: load * patient, timeouts: "equal" } as const;
  const seeds = fleets.length > 1 ? COMPARED_SEEDS : [RUN.seed];
  const rates: number[] = [];
  for (const sdks of fleets) {
    let sum = 0;
    for (const seed of seeds) sum += await runWorkload(sdks, fleet, { ...arrivals, seed });
    rates.push(sum / seeds.length);
  }
  if (process.env.CONCLAVE_REPORT) console.log(kind, processes, load, patient, ...rates);
  return { patient, rates };
}

test.for(isFullSuite ? casesOf(KINDS) : SAMPLE)(
  "%s in %i processes keeps 0.8 of its patient rate at %i times that load",
  { timeout: 600_000 },
  async (workload) => {
    const { patient, rates } = await ratesOf(workload, [CURRENT]);
    expect(rates[0]).toBeGreaterThanOrEqual(0.8 * patient);
  },
);

test.for(isFullSuite ? casesOf(["exclusive"]) : ([["exclusive", 1, 10]] satisfies Case[]))(
  "%s in %i processes is no slower than in the last release at %i times its patient rate",
  { timeout: 600_000 },
  async (workload) => {
    const { rates } = await ratesOf(workload, [CURRENT], [RELEASED]);
    // By chance, the means of two equal SDKs differ by up to three sections.
    expect(rates[0]).toBeGreaterThanOrEqual(rates[1]! - 3_000 / RUN.forMs);
  },
);

test("a semaphore keeps serving while half of its processes run the last release", async () => {
  const { patient, rates } = await ratesOf(["semaphore", 4, 10], [CURRENT, RELEASED]);
  expect(rates[0]).toBeGreaterThanOrEqual(0.8 * patient);
});

test.for([
  // Last attempts alone find the lock free only once per round trip.
  ["delay", 2, 10],
  ["delay", 3, 10],
  // Every process has a waiter at all times, more than a last attempt checks one by one.
  ["semaphore", 12, 20],
] as const)(
  "%s in %i processes keeps 0.8 of its patient rate at %i times that load, 8 ms from the member",
  { timeout: 600_000 },
  async ([kind, processes, load]) => {
    const fleet = { kind, processes, distanceMs: 8, sectionMs: 10 };
    const run = { forMs: 2_000, seed: 1 };
    const patient = await runWorkload([CURRENT], fleet, {
      ...run,
      perSecond: 260,
      timeouts: "none",
    });
    const arrivals = { ...run, perSecond: load * patient, timeouts: "equal" } as const;
    expect(await runWorkload([CURRENT], fleet, arrivals)).toBeGreaterThanOrEqual(0.8 * patient);
  },
);
