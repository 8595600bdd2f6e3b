import { simulate } from "@conclave/testing";
import { expect, test } from "vitest";

test("a lock's until() resolves when its holder is asked to stop, while it is still held", () =>
  simulate({ members: 1 }, async (sim) => {
    const client = sim.client();
    const lock = await client.locks.acquire("a");
    const closing = client.close({ grace: "5s" });
    await lock.until();
    expect(lock.lost.aborted).toBe(false);
    await lock.release();
    await closing;
  }));

test("a job run's lost signal aborts with its lock, and not with its timeout", () =>
  simulate({ members: 1 }, async (sim) => {
    const client = sim.client();
    const seen: boolean[][] = [];
    const running = client.once(
      "job",
      async ({ signal, lost }) => {
        await sim.sleep("2s");
        seen.push([signal.aborted, lost.aborted]);
        await sim.expire(client);
        await sim.sleep("1s");
        seen.push([signal.aborted, lost.aborted]);
      },
      { timeout: "1s" },
    );
    await Promise.allSettled([running, sim.advance("5s")]);
    expect(seen).toEqual([
      [true, false],
      [true, true],
    ]);
  }));
