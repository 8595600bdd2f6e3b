// @module-tag shards
// @module-tag needs/cpu

/** Random mixtures of deploys, scaling, crashes and outages, with the invariants of the planner checked after every step. */
import assert from "node:assert/strict";
import { printReplayOnFailure, testSeeds } from "@conclave/base/testing";
import { exclusiveShards, type Simulation, simulate } from "@conclave/testing";
import { describe, expect, test } from "vitest";
import { deploy, Fleet, type Pod } from "./shards-fleet.ts";

const PREFIX = "conclave.shards/feeds/";
/** The time in which a new pod has reported that it is alive. */
const KNOWN_AFTER_MS = 3_500;
/** The time in which a pod is trusted again after a fault. */
const RECOVERED_AFTER_MS = 60_000;
/** The longest wait of a new worker, and its trial. */
const LONGEST_WAIT_SECONDS = 60;
const SCALE = Number(process.env.CONCLAVE_SCALE ?? 1);

interface Step {
  readonly isGraceful?: boolean;
  run(fleet: Fleet, pods: readonly Pod[]): Promise<unknown>;
}

async function sick(fleet: Fleet, pods: readonly Pod[], fault: () => Promise<unknown>) {
  for (const pod of pods) pod.healthySinceMs = Number.POSITIVE_INFINITY;
  await fault();
  for (const pod of pods) pod.healthySinceMs = fleet.sim.nowMs + RECOVERED_AFTER_MS;
}

const STEPS: Record<string, Step> = {
  deploy: {
    isGraceful: true,
    run: (fleet, pods) =>
      deploy(fleet, pods.slice(0, 3), {
        perPodMs: fleet.between(0, 6_000),
        hasSurge: fleet.between(0, 1) === 0,
        isBusy: fleet.between(0, 2) === 0,
      }),
  },
  scale: {
    isGraceful: true,
    async run(fleet, pods) {
      for (const _ of pods) fleet.start();
      await fleet.sim.sleep(fleet.between(0, 20_000));
      await Promise.all(pods.map((pod) => fleet.stop(pod)));
    },
  },
  "crash loop": {
    async run(fleet, first) {
      const lifeMs = fleet.between(300, 12_000);
      for (let [pods, left] = [first, fleet.between(1, 3)]; left > 0; left -= 1) {
        for (const pod of pods) fleet.crash(pod);
        pods = pods.map(() => fleet.start());
        await fleet.sim.sleep(lifeMs);
      }
    },
  },
  pause: {
    run: (fleet, pods) =>
      sick(fleet, pods, () =>
        Promise.all(pods.map((pod) => fleet.pause(pod, fleet.between(1_000, 15_000)))),
      ),
  },
  "lost session": {
    run: (fleet, pods) =>
      sick(fleet, pods, () => Promise.all(pods.map(({ client }) => fleet.sim.expire(client)))),
  },
  database: {
    run: (fleet, pods) =>
      sick(fleet, pods, async () => {
        fleet.setBroken(pods, true);
        await fleet.sim.sleep(fleet.between(1_000, 15_000));
        fleet.setBroken(pods, false);
      }),
  },
};

/** The latest value of each key below a prefix. */
function stored({ history }: Simulation, prefix: string): string[] {
  const values = new Map(history.changes.map(({ key, value }) => [key, value]));
  return [...values].flatMap(([key, value]) => (key.startsWith(prefix) && value ? [value] : []));
}

/** Reports a pod that takes a shard beyond 1.5 times its share among the healthy pods, unless it relieves a fuller one. */
function checkLoads(fleet: Fleet, problems: string[]): void {
  const { sim, count } = fleet;
  fleet.onStarted = (pod, from) => {
    const healthy = fleet.pods.filter((each) => each.healthySinceMs <= sim.nowMs - KNOWN_AFTER_MS);
    const bound = Math.ceil((1.5 * count) / healthy.length);
    const isRelief =
      from !== pod && healthy.includes(from) && from.working.size >= pod.working.size - 1;
    if (healthy.length > 2 && !isRelief && pod.working.size > bound) {
      problems.push(`at ${sim.nowMs} ms, a pod has ${pod.working.size} shards: ${fleet.sizes}`);
    }
  };
}

describe.each([
  { workers: 3, count: 30, steps: 8, seeds: 2 },
  { workers: 100, count: 400, steps: 3, seeds: 1 },
])("$workers workers", ({ workers, count, steps, seeds }) => {
  test.each(testSeeds(1, seeds))("keep the invariants, seed %i", (seed) => {
    printReplayOnFailure(seed);
    return simulate({ members: 1, seed, limit: "1h" }, async (sim) => {
      const fleet = new Fleet(sim, count);
      const problems: string[] = [];
      for (let at = 0; at < workers; at += 1) fleet.start();
      await sim.sleep(fleet.between(3_000, 15_000));
      checkLoads(fleet, problems);
      let [story, faultMs] = ["", Number.NEGATIVE_INFINITY];
      for (let left = steps * SCALE; left > 0; left -= 1) {
        const [title, step] = Object.entries(STEPS)[fleet.between(0, 5)]!;
        const from = fleet.between(0, 1) * fleet.between(0, workers - 1);
        const pods = fleet.pods.slice(from, from + fleet.between(1, Math.ceil(workers / 2)));
        const [startMs, changes] = [sim.nowMs, sim.history.changes.length];
        const crashOf = (plan = "") => /"crash","until":(.*)/.exec(plan)?.[1];
        const known = crashOf(stored(sim, `${PREFIX}group/plan`)[0]);
        story += `${title} of ${pods.length} at ${startMs} ms; `;
        await step.run(fleet, pods);
        if (!step.isGraceful) faultMs = sim.nowMs;
        await sim.sleep(fleet.between(1_000, 20_000));

        sim.history.check(exclusiveShards("feeds"));
        assert.deepEqual(problems, [], story);
        const assignments = stored(sim, `${PREFIX}group/assignment/`);
        const assigned = assignments.flatMap((text): string[] => JSON.parse(text).shards);
        assert.equal(new Set(assigned).size, assigned.length, story);
        // The shards of a sick pod run again within a TTL, a replacement of the planner and a few pings.
        if (sim.nowMs - faultMs > 17_000) {
          const before = fleet.running;
          await sim.sleep(500);
          assert.equal(Math.max(before, fleet.running), count, story);
        }
        // A graceful stop is never recorded as a crash.
        if (startMs - faultMs > 15_000) {
          for (const { key, value } of sim.history.changes.slice(changes)) {
            const crash = key === `${PREFIX}group/plan` ? crashOf(value!) : undefined;
            assert.equal(crash ?? known, known, story);
          }
        }
      }
      expect(await fleet.secondsUntilEven(), story).toBeLessThanOrEqual(LONGEST_WAIT_SECONDS);
      expect(problems, story).toEqual([]);

      // A new planner reaches the same plan.
      const operator = sim.client();
      const { moves } = await fleet.measure(async () => {
        const planner = await operator.election(`${PREFIX}planner`).leader();
        await operator.kv.delete(planner!.key);
        await sim.sleep("3s");
      });
      expect([moves, await operator.kv.count(`${PREFIX}group/stop/`)], story).toEqual([0, 0]);
    });
  });
});
