// @module-tag locks
// @module-tag limits
// @module-tag needs/cpu
// @module-tag repeat/full

/**
 * An overloaded lock keeps serving. CI runs a sample, and `CONCLAVE_FULL=1` all workloads.
 * `CONCLAVE_REPORT=1` prints the figures.
 */
import { Client } from "@conclave/client";
import { Redlock } from "@conclave/client/redlock";
import { expect, test } from "vitest";
import { expectNoWorse } from "../../../support/figures.ts";
import { isFullSuite } from "../../../support/full.ts";
import { releasedClient, releasedRedlock } from "../released-sdks.ts";
import { CONCURRENT_KINDS } from "./kinds.ts";
import { type Arrivals, runWorkload, type Sdk } from "./run.ts";
import { type Fleet, titleOf, WORKLOADS, type Workload } from "./workloads.ts";

const CURRENT: Sdk = { client: Client, adapter: Redlock };
const RELEASED: Sdk = { client: releasedClient(), adapter: releasedRedlock() };

/** A run lasts as long as patient callers take for this many sections. */
const SECTIONS = 50;
/** Where a run starts and ends can change its count by this many sections. */
const SECTIONS_ERROR = 2;
const SEEDS = [1, 2];
/** With readers, the rates of single runs differ by up to a third. */
const CONCURRENT_SEEDS = [1, 2, 3, 4, 5, 6];
/** More than sections of 10 ms allow. */
const PATIENT: Arrivals = { perSecond: 130, timeouts: "none", forMs: 1_500, seed: 1 };

const SAMPLE = [
  "exclusive processes=20 distance=8 load=10 timeouts=equal",
  "two-names processes=100 distance=8 load=10 timeouts=equal",
  "timed processes=20 distance=8 load=10 timeouts=equal",
  "campaign processes=20 distance=8 load=10 timeouts=equal",
  "redlock-using processes=20 distance=8 load=10 timeouts=equal",
  "readers-and-writers processes=100 distance=8 load=10 timeouts=equal",
];

/**
 * The one workload in which concurrent holders finish fewer sections than an exclusive lock, and
 * the part that they reach. A client queues one shared request at a time, so many still have time
 * at the front, and confirm their grant with a read. The reference states this figure.
 */
const SHORTFALL = {
  title: "readers-and-writers processes=20 distance=8 load=10 timeouts=equal",
  part: 0.94,
} as const;

const rates = new Map<string, number>();

/** Sections per second. */
async function rateOf(fleet: Fleet, arrivals: Arrivals): Promise<number> {
  const { kind, processes, distanceMs } = fleet;
  const id = JSON.stringify([kind, processes, distanceMs, arrivals]);
  if (!rates.has(id)) rates.set(id, await runWorkload([CURRENT], fleet, arrivals));
  return rates.get(id)!;
}

/** The mean rate of the seeds. */
async function meanRateOf(fleet: Fleet, workload: Workload, capacity: number): Promise<number> {
  const { kind, load, timeouts } = workload;
  const seeds = CONCURRENT_KINDS.includes(kind) ? CONCURRENT_SEEDS : SEEDS;
  const arrivals = { perSecond: load * capacity, timeouts, forMs: (1_000 * SECTIONS) / capacity };
  let sum = 0;
  for (const seed of seeds) sum += await rateOf(fleet, { ...arrivals, seed });
  return sum / seeds.length;
}

async function checkExclusive(workload: Workload): Promise<void> {
  const capacity = await rateOf(workload, PATIENT);
  const rate = await meanRateOf(workload, workload, capacity);
  await expectNoWorse("overloaded exclusive lock", titleOf(workload), rate);
  if (workload.load > 1) expect(rate).toBeGreaterThanOrEqual(0.8 * capacity);
}

/** Concurrent holders get the load of an exclusive lock, and finish at least as many sections. */
async function checkConcurrent(workload: Workload): Promise<void> {
  const exclusive: Fleet = { ...workload, kind: "exclusive" };
  const capacity = await rateOf(exclusive, PATIENT);
  const rate = await meanRateOf(workload, workload, capacity);
  await expectNoWorse("overloaded lock with concurrent holders", titleOf(workload), rate);
  if (workload.load <= 1) return;
  const part = titleOf(workload) === SHORTFALL.title ? SHORTFALL.part : 1;
  const error = (capacity * SECTIONS_ERROR) / SECTIONS;
  const exclusiveRate = await meanRateOf(exclusive, workload, capacity);
  expect(rate).toBeGreaterThanOrEqual(part * exclusiveRate - error);
}

for (const workload of WORKLOADS.filter((each) => isFullSuite || SAMPLE.includes(titleOf(each)))) {
  const check = CONCURRENT_KINDS.includes(workload.kind) ? checkConcurrent : checkExclusive;
  test(`a lock keeps serving: ${titleOf(workload)}`, { timeout: 600_000 }, () => check(workload));
}

test("a lock keeps serving while half of its processes run the last release", async () => {
  const fleet: Fleet = { kind: "exclusive", processes: 20, distanceMs: 8 };
  const capacity = await rateOf(fleet, PATIENT);
  const arrivals = { ...PATIENT, perSecond: 10 * capacity, timeouts: "equal" } as const;
  const rate = await runWorkload([CURRENT, RELEASED], fleet, arrivals);
  expect(rate).toBeGreaterThanOrEqual(0.8 * capacity);
});

test("a single process finishes more than half of its patient rate", async () => {
  const fleet: Fleet = { kind: "exclusive", processes: 1, distanceMs: 1 };
  const capacity = await rateOf(fleet, PATIENT);
  const arrivals = { ...PATIENT, perSecond: 10 * capacity, timeouts: "equal", forMs: 500 } as const;
  expect(await rateOf(fleet, arrivals)).toBeGreaterThan(capacity / 2);
});
