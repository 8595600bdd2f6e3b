// @module-tag locks
// @module-tag needs/cpu

/**
 * Tasks of several clients request every kind of lock, while the network and the members fail. The
 * simulation checks the invariants of the SDK after each step.
 */
import { nextBelow, type Prng, seededPrng } from "@conclave/base";
import { testSeeds } from "@conclave/base/testing";
import { type Client, ConclaveError, type Lock, type RequestOptions } from "@conclave/client";
import { monotonicFences, mutualExclusion, type Simulation, simulate } from "@conclave/testing";
import { expect, test } from "vitest";

const CLIENTS = 3;
const TASKS_PER_CLIENT = 4;
const REQUESTS_PER_TASK = 15;

/** The locks `a` and `b` are always exclusive, and are never stolen. */
const REQUESTS: readonly (readonly [string | readonly string[], RequestOptions])[] = [
  ["a", {}],
  ["a", {}],
  ["a", { retain: "200ms" }],
  ["a", { releaseInBackground: true }],
  ["a", { session: "own" }],
  ["b", { retain: "1s" }],
  ["b", { delay: "1s" }],
  [["a", "b"], {}],
  ["file", { mode: "shared" }],
  ["file", { maxHold: 20 }],
  ["file", { steal: true }],
  ["file/part", { retain: "1s" }],
  ["pool", { permits: 2, of: 3 }],
  ["wide", { permits: 4, of: 12 }],
];

const pick = <Item>(prng: Prng, items: readonly Item[]): Item =>
  items[nextBelow(prng, items.length)]!;

async function requestOnce(client: Client, prng: Prng): Promise<void> {
  const [name, kind] = pick(prng, REQUESTS);
  const options = { ...kind, timeout: pick(prng, [30, 4_000, 4_000]) };
  const body = async (lock: Lock): Promise<void> => {
    if (nextBelow(prng, 2) === 0) await lock.kv.put("state", `${lock.fence}`);
    await client.sleep(pick(prng, [0, 5, 80]));
    // Nested requests in either order can deadlock.
    if (nextBelow(prng, 8) > 0) return;
    await client.locks.request(pick(prng, ["a", "b"]), { timeout: "4s" }, () => {});
  };
  if (nextBelow(prng, 4) > 0) return await client.locks.request(name, options, body);
  const { reentrant: _, releaseInBackground: __, ...withoutCallback } = options;
  await using lock = await client.locks.try(name, withoutCallback);
  if (lock !== null) await body(lock);
}

async function runTask(client: Client, prng: Prng): Promise<void> {
  for (let count = 0; count < REQUESTS_PER_TASK; count += 1) {
    await requestOnce(client, prng).catch((error: unknown) => {
      if (!(error instanceof ConclaveError)) throw error;
    });
  }
}

async function injectFaults(sim: Simulation, clients: Client[], prng: Prng): Promise<void> {
  for (let count = 0; count < 3; count += 1) {
    await sim.sleep(nextBelow(prng, 1_500));
    const [client, member] = [pick(prng, clients), nextBelow(prng, 3)];
    const faults = [
      () => sim.dropAcks(client),
      () => sim.partition(client, "all"),
      () => sim.partition(member, "all"),
      () => sim.cut(member, client),
    ];
    pick(prng, faults)();
    await sim.sleep(pick(prng, [200, 2_000, 12_000]));
    sim.heal();
  }
}

test.each(testSeeds(1, 2))(
  "locks of all kinds exclude each other and leave no entry: seed %i",
  (seed) =>
    simulate({ seed }, async (sim) => {
      const prng = seededPrng(seed);
      const clients = Array.from({ length: CLIENTS }, () => sim.client());
      const tasks = clients.flatMap((client) =>
        Array.from({ length: TASKS_PER_CLIENT }, () => runTask(client, prng)),
      );
      await Promise.all([...tasks, injectFaults(sim, clients, prng)]);
      await sim.advance("30s");

      sim.history.check(mutualExclusion("a"), mutualExclusion("b"), (history) => {
        const holds = history.holds.filter(({ names }) => names.includes("a"));
        return monotonicFences()({
          ...history,
          holds: holds.map((it) => ({ ...it, names: ["a"] })),
        });
      });
      expect(await sim.client().locks.query()).toMatchObject({ held: [], pending: [] });
    }),
);
