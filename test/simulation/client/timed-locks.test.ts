import { simulate } from "@conclave/testing";
import { expect, test } from "vitest";

const LOST = { code: "LOCK_LOST" };

test("a timed lock ends after its time, counted from the grant or the last extension", () =>
  simulate({ members: 1 }, async (sim) => {
    const [holder, waiter, other] = [sim.client(), sim.client(), sim.client()];
    const { token } = await holder.locks.acquireFor("job", "20s");
    sim.crash(holder);
    const second = waiter.locks.acquireFor("job", "30s");
    await sim.advance("15s");
    await other.locks.fromToken("job", token).extend("40s");
    const extendedAtMs = sim.nowMs;
    await second;
    const grantedAtMs = sim.nowMs;
    sim.crash(waiter);
    await other.locks.acquire("job");
    const seconds = [grantedAtMs - extendedAtMs, sim.nowMs - grantedAtMs].map((ms) => ms / 1_000);
    expect(seconds).toEqual([expect.closeTo(40.4, 0), expect.closeTo(30.4, 0)]);
    await expect(other.locks.fromToken("job", token).extend("1m")).rejects.toMatchObject(LOST);
  }));

test("extensions by several processes at once never end a lock, and leave no lease behind", () =>
  simulate({ members: 3, networkDelay: "20ms" }, async (sim) => {
    const clients = [sim.client(), sim.client(), sim.client()];
    const { token } = await clients[0]!.locks.acquireFor("job", "1h");
    const locks = clients.map(({ locks }) => locks.fromToken("job", token));
    for (let round = 0; round < 2; round += 1) {
      await Promise.all([...locks, ...locks].map((lock) => lock.extend("1h")));
      await sim.sleep("1s");
      await locks[0]!.verify();
      expect(await clients[0]!.leases.list()).toHaveLength(1);
    }
    await locks[1]!.release();
    await clients[1]!.close();
    expect(await clients[0]!.leases.list()).toEqual([]);
  }));

test("a waiter with a timeout outlasts an outage, and its timeout names the holder", () =>
  simulate({ members: 1 }, async (sim) => {
    const [holder, waiter] = [sim.client(), sim.client()];
    const lock = await holder.locks.acquireFor("job", "1h", { label: "export" });
    await lock.extend("1h");
    await expect(waiter.locks.acquireFor("job", "1m", { timeout: "1s" })).rejects.toThrow(
      /held by export@/,
    );
    const waiting = waiter.locks.acquireFor("job", "1m", { timeout: "5m" });
    await sim.advance("1s");
    sim.partition(waiter, "all");
    await sim.advance("30s");
    await lock.release();
    sim.heal();
    await (await waiting).verify();
  }));

test("after a restore, a token does not count for an entry that was still waiting in the backup", () =>
  simulate({ members: 1 }, async (sim) => {
    const [one, two] = [sim.client(), sim.client()];
    const first = await one.locks.acquireFor("job", "1h");
    const waiting = two.locks.acquireFor("job", "1h");
    await sim.advance("1s");
    const backup = sim.backup();
    await first.release();
    const second = await waiting;
    await sim.restore(backup);
    expect((await two.locks.query("job")).pending).toMatchObject([{ fence: second.fence }]);
    await expect(second.verify()).rejects.toMatchObject(LOST);
    await expect(second.extend("1h")).rejects.toMatchObject(LOST);
    await first.verify();
  }));

test("a token does not affect a later holder with the same fence, in a cluster that lost its data", () =>
  simulate({ members: 1 }, async (sim) => {
    const earlier = await sim.client().locks.acquireFor("job", "1h");
    await sim.wipe();
    const later = await sim.client().locks.acquireFor("job", "1h");
    expect(later.fence).toEqual(earlier.fence);
    await expect(earlier.extend("1h")).rejects.toMatchObject(LOST);
    expect(await earlier.release()).toBe("already-lost");
    await later.verify();
  }));
