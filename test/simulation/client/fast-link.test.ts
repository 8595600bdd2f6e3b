// @module-tag network
// @module-tag needs/cpu

/** The allowances for slow links must not delay a failover on a fast one. */
import type { Client } from "@conclave/client";
import { type Simulation, simulate } from "@conclave/testing";
import { expect, test, vi } from "vitest";

vi.setConfig({ testTimeout: 120_000 });

const VALUE = "x".repeat(50_000);

/** A client whose first connection reaches a follower, and whose later ones reach the leader. */
async function behindBalancer(sim: Simulation): Promise<{ client: Client; follower: number }> {
  await sim.ready();
  const follower = (sim.leader! + 1) % 3;
  let dials = 0;
  const client = sim.clientBehind({ choose: () => (dials++ === 0 ? follower : sim.leader!) });
  await client.kv.put("key", "x");
  return { client, follower };
}

test("after a large write has timed out, another keeps no call on a hung member", () =>
  simulate({ seed: 1 }, async (sim) => {
    const { client, follower } = await behindBalancer(sim);
    await client.kv.put("large", VALUE, { timeout: 1 }).catch(() => {});
    await sim.sleep("2s");
    sim.partition(client, follower);
    const sinceMs = sim.nowMs;
    const write = client.kv.put("large", VALUE, { timeout: "60s" }).catch(() => {});
    await client.kv.get("key");
    expect(sim.nowMs - sinceMs).toBeLessThan(2_000);
    await write;
    expect(sim.nowMs - sinceMs).toBeLessThan(11_000);
  }));
