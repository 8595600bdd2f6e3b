// @module-tag network
// @module-tag needs/cpu

import { nextBelow, seededPrng } from "@conclave/base";
import { printReplayOnFailure, testSeeds } from "@conclave/base/testing";
import { simulate } from "@conclave/testing";
import { expect, test } from "vitest";
import { repair } from "../../support/schedule-support.ts";
import { type Calls, checkOnce } from "../checks/once.ts";
import { type OrderPlan, placeOrders, reactToOrders, WAYS } from "../workload/orders.ts";

test.each(testSeeds(1, 1))(
  "seed %i: no call takes effect twice when requests are delayed and responses are lost",
  async (seed) => {
    printReplayOnFailure(seed);
    const prng = seededPrng(seed);
    await simulate({ members: 3, seed }, async (sim) => {
      const [writer, reactor] = [sim.client(), sim.client()];
      const stop = new AbortController();
      const calls: Calls = new Map();
      const plan: OrderPlan = {
        calls,
        stop: stop.signal,
        pause: () => sim.sleep(nextBelow(prng, 300)),
      };
      // At a random time, the first response that is lost rarely belongs to a given kind of call.
      const loseResponseTo = (way: string): Promise<void> => {
        const lost = Promise.withResolvers<void>();
        plan.onCall = (next) => {
          if (next !== way) return;
          delete plan.onCall;
          sim.dropAcks(writer);
          lost.resolve();
        };
        return lost.promise;
      };
      const working = Promise.all([placeOrders(writer, plan), reactToOrders(reactor, plan)]);
      const faults: readonly (() => unknown)[] = [
        ...WAYS.map((way) => () => loseResponseTo(way)),
        () => sim.cut(sim.leader ?? 0, writer),
        () => sim.cut(writer, sim.leader ?? 0), // Its requests arrive after the repair.
        () => sim.kill(sim.leader ?? 0),
        () => sim.pause(writer, 1_000),
      ];
      for (const fault of faults) {
        await sim.sleep(1_000 + nextBelow(prng, 500));
        await fault();
        await sim.sleep(300 + nextBelow(prng, 2_000));
        await repair(sim);
      }
      const placed = calls.size;
      await sim.sleep("5s");
      stop.abort();
      await working;

      checkOnce(calls, sim.history.changes);
      const applied = [...calls].slice(placed).filter(([, outcome]) => outcome === "applied");
      expect(new Set(applied.map(([value]) => value.split(" ")[0]))).toEqual(new Set(WAYS));
    });
  },
  120_000,
);
