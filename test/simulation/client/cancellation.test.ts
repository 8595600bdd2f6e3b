// @module-tag locks
// @module-tag needs/cpu

/** What a cancelled call reports, how soon it does, and what it leaves behind. */
import type { CallOptions, Client } from "@conclave/client";
import { simulate } from "@conclave/testing";
import { expect, test } from "vitest";

type Write = (limits: CallOptions) => Promise<unknown>;

/** Writes that the SDK repeats after a lost response. */
const WRITES: Readonly<Record<string, (client: Client) => Promise<Write>>> = {
  "a lock's put": async ({ locks }) => {
    const lock = await locks.acquire("l");
    return (limits) => lock.kv.put("key", "value", limits);
  },
  "a timed lock's delete": async ({ locks }) => {
    const lock = await locks.acquireFor("l", "1m");
    return (limits) => lock.kv.delete("key", limits);
  },
  proclaim: async (client) => {
    const term = await client.election("e").campaign();
    return (limits) => term.proclaim("value", limits);
  },
};

test.for(Object.keys(WRITES))(
  "%s is in doubt whenever it is cancelled after its member has crashed",
  async (name) => {
    for (let cancelAfterMs = 1; cancelAfterMs < 1_000; cancelAfterMs *= 2) {
      await simulate({ members: 1, networkDelay: "10ms" }, async (sim) => {
        const client = sim.client();
        const write = await WRITES[name]!(client);
        sim.dropAcks(client); // With some seeds, the response would be sent before the crash.
        const cancel = new AbortController();
        const failure = write({ signal: cancel.signal }).catch((error: unknown) => error);
        await sim.sleep(5);
        sim.member(0).crash();
        sim.heal();
        await sim.sleep(cancelAfterMs);
        cancel.abort("no longer needed");
        expect(await failure, `after ${cancelAfterMs} ms`).toMatchObject({
          code: "CANCELLED",
          outcome: "unknown",
          cause: "no longer needed",
        });
      });
    }
  },
);

test("the cleanup of a cancelled theft spares a later hold that has the victim's key", async () => {
  let reusedKeys = 0;
  for (let cancelAfterMs = 5; cancelAfterMs < 120; cancelAfterMs += 5) {
    await simulate({ members: 1, networkDelay: "10ms" }, async (sim) => {
      const [victim, thief] = [sim.client(), sim.client()];
      const first = await victim.locks.acquire("l");
      await thief.locks.request("another", () => {});
      const cancel = new AbortController();
      const options = { steal: true, signal: cancel.signal };
      const theft = thief.locks.request("l", options, () => {}).catch(() => {});
      await sim.sleep(cancelAfterMs);
      sim.cut(thief, 0);
      await sim.sleep(40);
      cancel.abort();
      await theft;
      await first.release().catch((error) => expect(error.code).toBe("LOCK_LOST"));
      // An operator removes the thief's own entry.
      await victim.kv.deleteAll({ prefix: "l/" });
      const second = await victim.locks.acquire("l");
      reusedKeys += Number(second.key === first.key);
      sim.heal();
      await thief.locks.try("l").catch(() => {});
      await sim.sleep("5s");
      await second.verify();
    });
  }
  expect(reusedKeys).toBeGreaterThan(0);
});

test.for([{}, { delay: "5s" }, { session: "own" }] as const)(
  "a lock request with %j rejects soon after it is cancelled in an outage",
  async (options) => {
    await simulate({ members: 1 }, async (sim) => {
      await sim.client().locks.acquire("l");
      const [waiter, cancel] = [sim.client(), new AbortController()];
      const request = waiter.locks.request("l", { ...options, signal: cancel.signal }, () => {});
      await sim.sleep("1s");
      sim.partition(waiter, 0);
      const cancelledAtMs = sim.nowMs;
      cancel.abort();
      await expect(request).rejects.toMatchObject({ code: "CANCELLED" });
      expect(sim.nowMs - cancelledAtMs).toBeLessThan(600);
    });
  },
);
