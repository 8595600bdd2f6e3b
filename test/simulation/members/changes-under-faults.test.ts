// @module-tag membership
// @module-tag needs/cpu

import { nextBelow, seededPrng } from "@conclave/base";
import { printReplayOnFailure, testSeeds } from "@conclave/base/testing";
import { describe, expect, test } from "vitest";
import { ChangingCluster } from "./changing-cluster.ts";

/** The number of actions in a run, and the maximum virtual time between two of them. */
const ACTS = 150;
const BETWEEN_MS_MAX = 1_500;
/** A run continues up to this many actions while its faults have prevented every change. */
const ACTS_MAX = 600;
/** Virtual time allowed for recovery after the faults end. */
const HEALED_WITHIN_MS = 60_000;

// Members are added, removed, replaced and promoted under load, crashes, pauses and partitions.
describe("membership changes under load and faults", () => {
  test.each(testSeeds(1, 3))(
    "no term has two leaders, no acknowledged write is lost, members converge, and removed members stop (seed %i)",
    async (seed) => {
      printReplayOnFailure(seed);
      const prng = seededPrng(seed);
      const changing = new ChangingCluster(seed, prng);
      await changing.pass(7_000);
      const hasChanged = () => [...changing.answers.keys()].some((key) => key.endsWith("changed"));
      for (let act = 0; act < (hasChanged() ? ACTS : ACTS_MAX); act += 1) {
        changing.act();
        await changing.pass(nextBelow(prng, BETWEEN_MS_MAX));
      }
      changing.heal();
      await changing.pass(20_000);
      changing.startAddedMembers();
      await changing.pass(HEALED_WITHIN_MS, () => changing.problem === null);
      const { trace } = changing.cluster;
      const facts = () => [...changing.answers].join("\n") + trace.lastLines.slice(-60).join("\n");
      if (changing.problem !== null) console.error(facts());
      expect(changing.problem).toBeNull();
      expect(changing.lost()).toEqual([]);
      // A run without a membership change would prove nothing.
      expect(hasChanged()).toBe(true);
    },
    120_000,
  );
});
