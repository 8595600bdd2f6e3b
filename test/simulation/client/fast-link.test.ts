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

test("renewals return from their second connection once the first is free", () =>
  simulate({ seed: 1 }, async (sim) => {
    await sim.ready();
    const leader = sim.leader!;
    const follower = (leader + 1) % 3;
    let dials = 0;
    const client = sim.clientBehind({ choose: () => (dials++ === 0 ? leader : follower) });
    const lock = await client.locks.acquire("lock");
    // The first renewal is due in this pause.
    await sim.sleep("3200ms");
    sim.member(leader).pause(700);
    await client.kv.put("large", VALUE);
    expect(dials).toBe(2);
    await sim.sleep("10s");
    const delivered = vi.spyOn(sim.network, "delivered");
    await sim.sleep("10s");
    const receivers = delivered.mock.calls.flatMap(([from, to]) => (from === "client 1" ? to : []));
    expect(new Set(receivers)).toEqual(new Set([sim.member(leader).name]));
    expect(lock.lost.aborted).toBe(false);
  }));
