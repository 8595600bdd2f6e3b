// @module-tag storage
// @module-tag needs/cpu

import { testSeeds } from "@conclave/base/testing";
import { type Simulation, simulate } from "@conclave/testing";
import { describe, expect, test, vi } from "vitest";

// The bounds are in virtual time. Simulating them can take long on a busy machine.
vi.setConfig({ testTimeout: 120_000 });

const HOLDERS = 6;

const termOf = (sim: Simulation): number => sim.member(sim.leader!).node!.consensus.raft.term;

/** A simulated write to the log waits for the disk twice. */
function slowDown(sim: Simulation, members: readonly number[], writeMs: number): void {
  for (const member of members) sim.member(member).disk.troubles.slowMs = writeMs / 2;
}

/** Runs `fault` while default sessions hold locks and a client writes. */
async function outcomeOf(sim: Simulation, writeEveryMs: number, fault: () => Promise<unknown>) {
  const losses: AbortSignal[] = [];
  for (let at = 0; at < HOLDERS; at += 1) {
    losses.push((await sim.client().locks.acquire(`held/${at}`)).lost);
    await sim.sleep(3_300 / HOLDERS);
  }
  const writer = sim.client();
  await writer.kv.put("data", "x");
  const term = termOf(sim);
  let isOver = false;
  const writing = (async () => {
    const writes: Promise<unknown>[] = [];
    for (; !isOver; await sim.sleep(writeEveryMs))
      writes.push(writer.kv.put("data", "x").catch(() => {}));
    await Promise.all(writes);
  })();
  await fault();
  for (const member of [0, 1, 2]) sim.member(member).disk.troubles.end();
  isOver = true;
  await writing;
  await sim.sleep(5_000);
  return { lost: losses.filter(({ aborted }) => aborted).length, elections: termOf(sim) - term };
}

async function msUntil(sim: Simulation, isDone: () => boolean, msMax: number): Promise<number> {
  const startMs = sim.nowMs;
  while (!isDone() && sim.nowMs - startMs < msMax) await sim.sleep(20);
  return sim.nowMs - startMs;
}

describe.each(testSeeds(1, 1))("slow disks (seed %i)", (seed) => {
  test.each([
    { writeMs: 1_500, writeEveryMs: 200, leaderFirstMs: 0 },
    { writeMs: 1_500, writeEveryMs: 200, leaderFirstMs: 700 },
    { writeMs: 1_500, writeEveryMs: 2_900, leaderFirstMs: 0 },
    { writeMs: 2_500, writeEveryMs: 200, leaderFirstMs: 0 },
  ])("cost no lock and no election if all are slow: %o", (row) =>
    simulate({ seed, members: 3 }, async (sim) => {
      const outcome = await outcomeOf(sim, row.writeEveryMs, async () => {
        slowDown(sim, [sim.leader!], row.writeMs);
        await sim.sleep(row.leaderFirstMs);
        slowDown(sim, [0, 1, 2], row.writeMs);
        await sim.sleep(20_000);
      });
      expect(outcome).toEqual({ lost: 0, elections: 0 });
    }),
  );

  test("cost no lock and no election if every quorum includes one", () =>
    simulate({ seed, members: 3 }, async (sim) => {
      const outcome = await outcomeOf(sim, 200, () => {
        slowDown(sim, [sim.leader!, (sim.leader! + 1) % 3], 1_500);
        return sim.sleep(15_000);
      });
      expect(outcome).toEqual({ lost: 0, elections: 0 });
    }));

  test.each([1_200, 3_000, 60_000])(
    "a leader that alone takes %i ms per write is replaced within 1.5 s, and no lock is lost",
    (writeMs) =>
      simulate({ seed, members: 3 }, async (sim) => {
        const outcome = await outcomeOf(sim, 200, async () => {
          const slow = sim.leader!;
          slowDown(sim, [slow], writeMs);
          const isReplaced = () => sim.leader !== null && sim.leader !== slow;
          expect(await msUntil(sim, isReplaced, 5_000)).toBeLessThan(1_500);
          await sim.sleep(10_000);
        });
        expect(outcome).toEqual({ lost: 0, elections: 1 });
      }),
  );

  test("a stalled leader renews leases until it is replaced, if its successor needs a slow disk", () =>
    simulate({ seed, members: 3 }, async (sim) => {
      const outcome = await outcomeOf(sim, 200, async () => {
        const stalled = sim.leader!;
        slowDown(sim, [stalled], 60_000);
        slowDown(sim, [(stalled + 1) % 3], 700);
        await sim.sleep(12_000);
        expect([null, stalled]).not.toContain(sim.leader);
      });
      expect(outcome.lost).toBe(0);
    }));

  test.each([0, 390, 520, 780])(
    "slow followers replace a stuck leader in one election, %i ms after a write",
    (afterMs) =>
      simulate({ seed, members: 3 }, async (sim) => {
        const client = sim.client();
        await client.kv.put("data", "x");
        await sim.sleep(afterMs);
        const [stuck, term] = [sim.leader!, termOf(sim)];
        slowDown(sim, [0, 1, 2], 700);
        sim.member(stuck).disk.troubles.isHanging = true;
        const write = client.kv.put("data", "y").catch(() => {});
        const isReplaced = () => sim.leader !== null && sim.leader !== stuck;
        expect(await msUntil(sim, isReplaced, 30_000)).toBeLessThan(6_000);
        expect(termOf(sim)).toBe(term + 1);
        for (const member of [0, 1, 2]) sim.member(member).disk.troubles.end();
        await write;
      }),
  );

  test.each([0, 1])(
    "a stalled leader is replaced soon after the return of a member that its successor needs (%i failed starts)",
    (failedStarts) =>
      simulate({ seed, members: 3 }, async (sim) => {
        const client = sim.client();
        await client.kv.put("data", "x");
        const slow = sim.leader!;
        sim.kill((slow + 1) % 3);
        // The put must reach the leader, so the client has to notice first that the member is gone.
        await client.kv.get("data");
        slowDown(sim, [slow], 200_000);
        await client.kv.put("data", "y").catch(() => {});
        await sim.sleep(10_000);
        if (failedStarts > 0) {
          await sim.restart((slow + 1) % 3);
          await sim.sleep(50);
          sim.kill((slow + 1) % 3);
          await sim.sleep(3_000);
        }
        await sim.restart((slow + 1) % 3);
        const isReplaced = () => sim.leader !== null && sim.leader !== slow;
        expect(await msUntil(sim, isReplaced, 60_000)).toBeLessThan(4_000);
        slowDown(sim, [slow], 0);
      }),
  );

  test("a member with a fast disk waits for the vote of one with a slow disk", () =>
    simulate({ seed, members: 3 }, async (sim) => {
      await sim.client().kv.put("data", "x");
      const killed = sim.leader!;
      const [fast, slow] = [(killed + 1) % 3, (killed + 2) % 3];
      slowDown(sim, [slow], 2_500);
      sim.kill(killed);
      const isLeading = () => [fast, slow].some((at) => sim.member(at).node?.consensus.isLeading);
      expect(await msUntil(sim, isLeading, 60_000)).toBeLessThan(20_000);
      slowDown(sim, [slow], 0);
    }));

  test.each([
    { members: 3, writeMs: 1_500, msMax: 20_000 },
    { members: 3, writeMs: 2_500, msMax: 30_000 },
    { members: 5, writeMs: 1_500, msMax: 60_000 },
  ])("do not prevent an election: %o", ({ members, writeMs, msMax }) =>
    simulate({ seed, members }, async (sim) => {
      await sim.client().kv.put("data", "x");
      const killed = sim.leader!;
      const all = Array.from({ length: members }, (_, at) => at);
      slowDown(sim, all, writeMs);
      sim.kill(killed);
      const isLeading = () => all.some((at) => sim.member(at).node?.consensus.isLeading);
      expect(await msUntil(sim, isLeading, msMax)).toBeLessThan(msMax);
      slowDown(sim, all, 0);
    }),
  );
});
