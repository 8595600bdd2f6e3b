// @module-tag barriers
// @module-tag needs/cpu

import { nextBelow, nextChance, seededPrng } from "@conclave/base";
import { printReplayOnFailure, testSeeds } from "@conclave/base/testing";
import type { Client, ConclaveError } from "@conclave/client";
import { type Simulation, simulate } from "@conclave/testing";
import { expect, test } from "vitest";
import { injectFault, repair } from "../../support/schedule-support.ts";

const SEEDS = testSeeds(1, 2);

/** Runs `body` in a cluster of three. `disturb` injects a fault into a client or the cluster, and repairs it later. */
function modelTest(
  title: string,
  body: (
    sim: Simulation,
    draw: (bound: number) => number,
    disturb: (client: Client) => Promise<boolean>,
  ) => Promise<void>,
): void {
  const run = async (seed: number) => {
    printReplayOnFailure(seed);
    const prng = seededPrng(seed);
    await simulate({ members: 3, seed }, (sim) =>
      body(
        sim,
        (bound) => nextBelow(prng, bound),
        async (client) => {
          await sim.sleep(nextBelow(prng, 40)); // While requests are in flight.
          const isOpen = await injectFault(sim, prng, client);
          await sim.sleep(nextBelow(prng, nextChance(prng, 0.5) ? 500 : 12_000));
          await repair(sim);
          return isOpen;
        },
      ),
    );
  };
  test.each(SEEDS)(`seed %i: ${title}`, run, 60_000);
}

const codeOf = (call: Promise<unknown>): Promise<string> =>
  call.then(
    () => "ok",
    (error: ConclaveError) => error.code,
  );

modelTest(
  "a barrier blocks from hold to release, and stays released",
  async (sim, draw, disturb) => {
    const operator = sim.client();
    for (let round = 0; round < 6; round += 1) {
      const [holder, waiter] = [sim.client(), sim.client()];
      await holder.kv.get("warm-up");
      const holding = codeOf(holder.barrier("gate").hold({ timeout: 1 + draw(1_000) }));
      await disturb(holder);
      if ((await holding) !== "ok") await codeOf(operator.barrier("gate").hold());
      let isReleased = false;
      const waiting = codeOf(waiter.barrier("gate").wait()).then((code) => [code, isReleased]);
      const isOpen = await disturb(waiter);
      await sim.sleep("2s");
      isReleased = true;
      expect(await operator.barrier("gate").release({ timeout: "30s" })).toBe(true);
      expect(await waiting).toEqual(isOpen ? ["ok", true] : ["CLOSED", false]);
      await Promise.all([holder.close(), waiter.close()]);
      expect(await operator.kv.count({ prefix: "" })).toBe(0);
    }
  },
);

modelTest("a latch counts each name once, and opens exactly at 0", async (sim, draw, disturb) => {
  const count = 5;
  const observer = sim.client();
  const latch = (client: Client) => client.latch("warm", { count });
  let isLastStarted = false;
  const waiting = latch(sim.client())
    .wait()
    .then(() => isLastStarted);
  for (let name = 0; name < count; name += 1) {
    isLastStarted = name === count - 1;
    const client = sim.client();
    const names = [name, draw(name + 1)].map((by) => ({ by: `${by}`, timeout: 1 + draw(3_000) }));
    const counting = Promise.all(names.map((each) => codeOf(latch(client).countDown(each))));
    await disturb(client);
    await counting;
    // The process restarts, and counts again.
    expect(await latch(observer).countDown({ by: `${name}` })).toBe(count - name - 1);
    await client.close();
  }
  expect(await waiting).toBe(true);
  await latch(observer).remove();
  expect(await observer.kv.count({ key: "warm" })).toBe(0);
});

modelTest(
  "a generation passes all its parties or none, and a retry of all succeeds",
  async (sim, draw, disturb) => {
    const parties = 2 + draw(3);
    const barrier = (client: Client) => client.barrier("step", { parties });
    const clients = Array.from({ length: parties }, () => sim.client());
    let lastGeneration = 0;
    for (let round = 0; round < 5; round += 1) {
      const arrivals = Promise.allSettled(
        clients.map((client) => barrier(client).arriveAndWait({ timeout: "20s" })),
      );
      const victim = draw(parties);
      if (!(await disturb(clients[victim]!))) clients[victim] = sim.client();
      const outcomes = await arrivals;
      const passed = outcomes.flatMap((each) => (each.status === "fulfilled" ? [each.value] : []));
      const errors = outcomes.flatMap((each) => (each.status === "rejected" ? [each.reason] : []));
      // A party that lost its session or closed its client may have been counted before that.
      const refused = errors.filter(
        ({ code, outcome }) =>
          outcome === "not-applied" && code !== "SESSION_LOST" && code !== "CLOSED",
      );
      if (passed.length > 0) expect(refused).toEqual([]);
      expect(new Set(passed.map(({ generation }) => generation)).size).toBeLessThanOrEqual(1);

      await sim.sleep("15s"); // Until the keys of lost sessions have expired.
      const phases = await Promise.all(clients.map((client) => barrier(client).enter()));
      expect(phases.filter(({ isLast }) => isLast)).toHaveLength(1);
      expect(phases[0]!.generation).toBeGreaterThan(lastGeneration);
      lastGeneration = phases[0]!.generation;
      expect(phases.every(({ generation }) => generation === lastGeneration)).toBe(true);
      await Promise.all(phases.map((phase) => phase.leave()));
      expect(await clients[0]!.kv.count({ prefix: "" })).toBe(1); // Only the rounds.
    }
  },
);

test("waits without a timeout survive an outage that has already begun", async () => {
  await simulate({ members: 1, seed: 1 }, async (sim) => {
    const client = sim.client();
    await client.latch("open", { count: 1 }).countDown();
    const late = sim.client();
    sim.kill(0);
    const waits = [
      late.barrier("gate").wait(),
      late.latch("open").wait(),
      late.barrier("alone", { parties: 1 }).arriveAndWait(),
    ].map(codeOf);
    await sim.sleep("30s");
    await sim.restart(0);
    expect(await Promise.all(waits)).toEqual(["ok", "ok", "ok"]);
  });
});
