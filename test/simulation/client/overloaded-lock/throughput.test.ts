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
import { loadSdk } from "../../../compat/golden/released-sdk.ts";
import { isFullSuite } from "../../../support/full.ts";
import { recordingOf, releasedClient } from "../deploy-outcomes.ts";
import { CONCURRENT_KINDS } from "./kinds.ts";
import { type Arrivals, runWorkload, type Sdk } from "./run.ts";
import { type Fleet, titleOf, WORKLOADS, type Workload } from "./workloads.ts";

const CURRENT: Sdk = { client: Client, adapter: Redlock };
/** The last release whose waiters make no last attempt. */
const RELEASED: Sdk = {
  client: releasedClient("1.0.0-rc.1"),
  adapter: Reflect.get(loadSdk(recordingOf("1.0.0-rc.1", "redlock.cjs.gz")), "Redlock"),
};

/** A run lasts as long as patient callers take for this many sections. */
const SECTIONS = 50;
/** Where a run starts and ends can change its count by this many sections. */
const SECTIONS_ERROR = 2;
/** Numbers of seeds. With readers, the rates of single runs differ by up to a third. */
const LARGER_SAMPLES = [5, 40];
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
async function rateOf(sdk: Sdk, fleet: Fleet, arrivals: Arrivals): Promise<number> {
  const { kind, processes, distanceMs } = fleet;
  const id = JSON.stringify([sdk === CURRENT, kind, processes, distanceMs, arrivals]);
  if (!rates.has(id)) rates.set(id, await runWorkload([sdk], fleet, arrivals));
  return rates.get(id)!;
}

/** The mean rates of some seeds. Concurrent holders get the load of an exclusive lock. */
async function measure(workload: Workload, seeds: readonly number[]) {
  const isConcurrent = CONCURRENT_KINDS.includes(workload.kind);
  const exclusive: Fleet = isConcurrent ? { ...workload, kind: "exclusive" } : workload;
  const capacity = await rateOf(CURRENT, exclusive, PATIENT);
  const { load, timeouts } = workload;
  const meanRateOf = async (sdk: Sdk, fleet: Fleet): Promise<number> => {
    const arrivals = { perSecond: load * capacity, timeouts, forMs: (1_000 * SECTIONS) / capacity };
    let sum = 0;
    for (const seed of seeds) sum += await rateOf(sdk, fleet, { ...arrivals, seed });
    return sum / seeds.length;
  };
  const current = await meanRateOf(CURRENT, workload);
  const released = await meanRateOf(RELEASED, workload);
  const error = (capacity * SECTIONS_ERROR) / SECTIONS;
  const part = titleOf(workload) === SHORTFALL.title ? SHORTFALL.part : 1;
  const ofOverload = isConcurrent
    ? part * (await meanRateOf(CURRENT, exclusive)) - error
    : 0.8 * capacity;
  const required = Math.max(released - error, load > 1 ? ofOverload : 0);
  return { capacity, released, current, required };
}

/** Near a limit chance decides, so a rate that is too low needs a larger sample. */
async function check(workload: Workload): ReturnType<typeof measure> {
  let found = await measure(workload, [1]);
  for (const length of LARGER_SAMPLES) {
    const seeds = Array.from({ length }, (_, at) => at + 1);
    if (found.current < found.required) found = await measure(workload, seeds);
  }
  const figures = Object.entries(found).map(([name, rate]) => `${name}=${rate.toFixed(1)}`);
  if (process.env.CONCLAVE_REPORT) console.log(titleOf(workload), ...figures);
  expect(found.current, figures.join(" ")).toBeGreaterThanOrEqual(found.required);
  return found;
}

test.for(SAMPLE)(
  "a lock keeps serving where 1.0.0-rc.1 does not: %s",
  { timeout: 600_000 },
  async (title) => {
    const { capacity, released } = await check(WORKLOADS.find((each) => titleOf(each) === title)!);
    expect(released).toBeLessThan(capacity / 2);
  },
);

test("a lock keeps serving while half of its processes run 1.0.0-rc.1", async () => {
  const fleet: Fleet = { kind: "exclusive", processes: 20, distanceMs: 8 };
  const capacity = await rateOf(CURRENT, fleet, PATIENT);
  const arrivals = { ...PATIENT, perSecond: 10 * capacity, timeouts: "equal" } as const;
  const rate = await runWorkload([CURRENT, RELEASED], fleet, arrivals);
  expect(rate).toBeGreaterThanOrEqual(0.8 * capacity);
});

test("a single process finishes more than half of its patient rate", async () => {
  const fleet: Fleet = { kind: "exclusive", processes: 1, distanceMs: 1 };
  const capacity = await rateOf(CURRENT, fleet, PATIENT);
  const arrivals = { ...PATIENT, perSecond: 10 * capacity, timeouts: "equal", forMs: 500 } as const;
  expect(await rateOf(CURRENT, fleet, arrivals)).toBeGreaterThan(capacity / 2);
});

for (const workload of isFullSuite ? WORKLOADS : []) {
  test(`a lock keeps serving: ${titleOf(workload)}`, { timeout: 600_000 }, async () => {
    await check(workload);
  });
}
