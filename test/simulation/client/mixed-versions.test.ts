// @module-tag shutdown
// @module-tag compatibility
// @module-tag needs/cpu

/** A process has two versions of the SDK, and passes the client of one to the adapter of the other. */
import { Client } from "@conclave/client";
import { Redlock } from "@conclave/client/redlock";
import { simulate } from "@conclave/testing";
import { describe, expect, test } from "vitest";
import { loadSdk } from "../../compat/golden/released-sdk.ts";
import { recordingOf, releasedClient } from "./deploy-outcomes.ts";

type Mixture = [title: string, adapter: typeof Redlock, client: typeof Client];

const mixtures = ["0.7.0", "0.8.0"].flatMap((version): Mixture[] => {
  const released = Reflect.get(loadSdk(recordingOf(version, "redlock.cjs.gz")), "Redlock");
  return [
    [`the Redlock of ${version} with the current client`, released, Client],
    [`the current Redlock with a client of ${version}`, Redlock, releasedClient(version)],
  ];
});

describe.each(mixtures)("%s", (_, adapterType, clientType) => {
  test("acquires, extends and releases, and a shutdown waits for that", () =>
    simulate({ members: 1 }, async (sim) => {
      const client = sim.clientOfType(clientType);
      const redlock = new adapterType([client]);
      const lock = await (await redlock.acquire(["a"], 60_000)).extend(60_000);
      const startedMs = sim.nowMs;
      const closing = client.close({ grace: "20s" });
      await expect(redlock.acquire(["b"], 60_000)).rejects.toThrow();
      await sim.sleep("3s");
      await lock.release();
      await closing;
      expect(sim.nowMs - startedMs).toBeLessThan(4_000);
    }));

  test("finishes a section that began late in the grace period, and starts no other", () =>
    simulate({ members: 1 }, async (sim) => {
      const client = sim.clientOfType(clientType);
      const redlock = new adapterType([client]);
      const events: string[] = [];
      const section = async () => {
        await client.sleep("3s");
        await redlock.using(["ledger"], 5_000, async () => events.push("recorded"));
      };
      const running = redlock.using(["outer"], 5_000, async (signal) => {
        await client.sleep("10s");
        events.push(`aborted: ${signal.aborted}`);
        await redlock.using(["account"], 5_000, section);
        await redlock.using(["next"], 5_000, section).catch(() => events.push("refused"));
      });
      await sim.sleep("1s");
      await Promise.all([running, client.close({ grace: "10s" })]);
      expect(events).toEqual(["aborted: true", "recorded", "refused"]);
    }));
});
