// @module-tag shutdown
// @module-tag locks
// @module-tag needs/cpu
// @module-tag repeat/no-shortcuts

import { mutualExclusion, simulate } from "@conclave/testing";
import { describe, expect, test } from "vitest";

const IN_BACKGROUND = { releaseInBackground: true } as const;

describe("a lock that is released in the background", () => {
  test("takes one round trip, also if the same name is requested again", () =>
    simulate({ members: 1 }, async (sim) => {
      const client = sim.client();
      await client.session.open();
      sim.delay(client, 50);
      for (let count = 0; count < 4; count += 1) {
        const sinceMs = sim.nowMs;
        expect(await client.locks.request("a", IN_BACKGROUND, () => count)).toBe(count);
        expect(sim.nowMs - sinceMs).toBeLessThan(150);
      }
    }));

  test("is released when its body throws", () =>
    simulate({ members: 1 }, async (sim) => {
      const failing = sim.client().locks.request("a", IN_BACKGROUND, () => {
        throw new Error("failed");
      });
      await expect(failing).rejects.toThrow("failed");
      await sim.client().locks.acquire("a", { timeout: "1s" });
    }));

  test("is free for a try of the same client, even if the release is delayed", () =>
    simulate({ seed: 1 }, async (sim) => {
      const client = sim.client();
      await client.kv.put("key", "x");
      await sim.sleep("1s");
      await client.locks.request("a", IN_BACKGROUND, () => sim.partition(client, sim.leader!));
      await sim.sleep(500); // Later calls go to other members.
      expect(await client.locks.try("a")).not.toBeNull();
    }));

  test.each([{}, { grace: "1s" }] as const)("is free after close(%o)", (options) =>
    simulate({ members: 1 }, async (sim) => {
      const client = sim.client();
      await client.locks.request("a", IN_BACKGROUND, () => {});
      await client.close(options);
      expect(await sim.client().locks.try("a")).not.toBeNull();
    }),
  );

  test("is released after an outage that began during its body", () =>
    simulate({ members: 1 }, async (sim) => {
      const client = sim.client({ session: { ttl: "60s" } });
      await client.locks.request("a", IN_BACKGROUND, () => sim.partition(client, 0));
      await sim.sleep("12s");
      sim.heal();
      await sim.client().locks.acquire("a", { timeout: "15s" });
      expect(client.session.state).toBe("held");
    }));

  test("rejects if it was known to be lost when its body ended", () =>
    simulate({ members: 1 }, async (sim) => {
      const client = sim.client();
      const request = client.locks.request("a", IN_BACKGROUND, async (lock) => {
        await client.kv.delete(lock.key);
        await lock.until();
      });
      await expect(request).rejects.toMatchObject({ code: "LOCK_LOST" });
    }));

  test("has one holder at a time through a leader change", () =>
    simulate({ seed: 1 }, async (sim) => {
      const contend = async (client = sim.client()) => {
        for (let count = 0; count < 20; count += 1)
          await client.locks.request("a", IN_BACKGROUND, () => sim.sleep(20));
      };
      await Promise.all([contend(), contend(), sim.sleep(200).then(() => sim.changeLeader())]);
      sim.history.check(mutualExclusion("a"));
    }));

  test("cannot have a delay", () =>
    simulate({ members: 1 }, async (sim) => {
      const request = sim.client().locks.request("a", { ...IN_BACKGROUND, delay: "2s" }, () => {});
      await expect(request).rejects.toThrow("releaseInBackground cannot be combined with delay");
    }));
});
