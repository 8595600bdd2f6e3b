// @module-tag locks
// @module-tag needs/cpu

import type { Client } from "@conclave/client";
import { monotonicFences, mutualExclusion, type Simulation, simulate } from "@conclave/testing";
import { afterEach, expect, test, vi } from "vitest";

const LOST = { code: "LOCK_LOST" };

afterEach(() => vi.restoreAllMocks());

/** Returns a function that lists the messages of the warnings with this code so far. */
function collectWarnings(code: string): () => readonly string[] {
  const { mock } = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
  const hasCode = (options: unknown) => (options as { code?: string } | undefined)?.code === code;
  return () => mock.calls.filter(([, options]) => hasCode(options)).map(([text]) => String(text));
}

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

test("the remaining time never exceeds the true one, after an acquisition, extension or resume", () =>
  simulate({ members: 3, networkDelay: "100ms" }, async (sim) => {
    const [one, two, waiter] = [sim.client(), sim.client(), sim.client()];
    const first = await one.locks.acquireFor("job", "1h");
    expect(first.remaining()).toBeLessThan(3_600_000);
    await first.extend("20s");
    const resumed = (await two.locks.resume("job", first.token))!;
    const promisedMs = [first, resumed].map((lock) => sim.nowMs + lock.remaining());
    await waiter.locks.acquire("job");
    for (const untilMs of promisedMs) {
      expect(untilMs).toBeLessThan(sim.nowMs);
      expect(untilMs).toBeGreaterThan(sim.nowMs - 4_000);
    }
    expect([first.remaining(), await two.locks.resume("job", first.token)]).toEqual([0, null]);
  }));

test.each(["free", "contended"])("a %s lock whose response is late is acquired again", (kind) =>
  simulate({ members: 1 }, async (sim) => {
    const [slow, other] = [sim.client({ session: { ttl: "1m" } }), sim.client()];
    const first = kind === "contended" ? await other.locks.acquire("job") : null;
    const acquiring = slow.locks.acquireFor("job", "2s");
    await sim.advance(first === null ? 0 : "1s");
    const writes = () => sim.history.changes.filter(({ key }) => key.startsWith("job/")).length;
    const granted = first === null ? 1 : writes() + 2;
    void first?.release();
    while (writes() < granted) await sim.advance(0.05);
    await sim.pause(slow);
    const rival = await other.locks.acquire("job");
    sim.resume(slow);
    await sim.advance("1s");
    await rival.release();
    const lock = await acquiring;
    expect(lock.remaining()).toBeGreaterThan(0);
    expect(lock.fence > rival.fence).toBe(true);
    sim.history.check(mutualExclusion("job"), monotonicFences());
  }),
);

test("a time that is shorter than the round trips is refused, and leaves the lock free", () =>
  simulate({ members: 1 }, async (sim) => {
    const far = sim.client({ timeout: "1m" });
    await far.kv.get("warm-up");
    sim.delay(far, 600);
    const message = expect.stringContaining("Use a longer ttl");
    await expect(far.locks.tryFor("job", "2s")).rejects.toMatchObject({ ...LOST, message });
    await sim.advance("5s");
    expect(await sim.client().locks.tryFor("job", "2s")).not.toBeNull();
  }));

test("the history has every timed lock, until any client releases it or its time runs out", () =>
  simulate({ members: 1 }, async (sim) => {
    const [one, two] = [sim.client(), sim.client()];
    const { token } = await one.locks.acquireFor("job", "10s");
    await two.locks.fromToken("job", token).extend("1m");
    await sim.advance("30s");
    expect(sim.history.holds).toMatchObject([{ client: "client 1", end: null, toMs: Infinity }]);
    await two.locks.fromToken("job", token).release();
    await two.locks.acquireFor("job", "10s");
    await one.locks.acquireFor("job", "1h");
    expect(sim.history.holds.map(({ end }) => end)).toEqual(["released", "expired", null]);
    sim.history.check(mutualExclusion("job"), monotonicFences());

    // The lock outlives its process, and its token is not told of the deletion.
    sim.crash(one);
    await two.kv.deleteAll("job/");
    await two.locks.request("job", () => sim.sleep("1s"));
    expect(() => sim.history.check(mutualExclusion("job"))).toThrow("two holders at once");
  }));

test("a check of a name that was never held warns", () =>
  simulate({ members: 1 }, async (sim) => {
    const warnings = collectWarnings("CONCLAVE_CHECK");
    await sim.client().locks.acquireFor("seat/1", "1m");
    sim.history.check(mutualExclusion("seat/1"), mutualExclusion("seat"));
    expect(warnings()).toEqual([expect.stringContaining('("seat") has checked nothing')]);
  }));

test("the fence of a token cannot be read until the server has confirmed it", () =>
  simulate({ members: 1 }, async (sim) => {
    const { locks } = sim.client();
    const { token, fence } = await locks.acquireFor("job", "1m");
    const verified = locks.fromToken("job", token);
    await verified.verify();
    expect({ ...verified }).toEqual({ name: "job", fence });
    expect(() => locks.fromToken("job", token).fence).toThrow("locks.resume(name, token)");
  }));

test("a release that races an extension leaves no time", () =>
  simulate({ members: 1 }, async (sim) => {
    const client = sim.client();
    sim.delay(client, "10ms");
    for (let afterMs = 0; afterMs < 100; afterMs += 2) {
      const lock = await client.locks.acquireFor("a", "5m");
      const extending = lock.extend("5m").catch(() => {});
      await sim.sleep(afterMs);
      await Promise.all([lock.release(), extending]);
      expect(lock.remaining(), `after ${afterMs} ms`).toBe(0);
    }
  }));

/** Starts `request`, and cuts its client off when the write of the lock has been applied. */
async function loseResponse<Result>(
  sim: Simulation,
  client: Client,
  request: () => Promise<Result>,
) {
  const observer = sim.client();
  await client.kv.get("seat");
  sim.delay(client, "100ms");
  const result = request().catch((error: unknown) => error);
  const isWritten = async () =>
    (await observer.kv.getAll("seat/")).items.some(
      ({ keyText, leaseId }) => !keyText.includes(leaseId.toString(16)),
    );
  while (!(await isWritten())) await sim.sleep("10ms");
  sim.partition(client, "all");
  return { result };
}

test.each(["fails", "is cancelled"])(
  "a lock that its owner has resumed stays, although the request that wrote it %s",
  (how) =>
    simulate({ members: 1 }, async (sim) => {
      const [first, second] = [sim.client(), sim.client()];
      const cancel = new AbortController();
      const options = { owner: "cart-7", signal: cancel.signal };
      const { result } = await loseResponse(sim, first, () =>
        first.locks.tryFor("seat", "10m", options),
      );
      if (how === "is cancelled") cancel.abort();
      expect(await result).toMatchObject({ outcome: "unknown" });
      const resumed = await second.locks.resume("seat", { owner: "cart-7" });
      sim.heal();
      await sim.advance("30s");
      expect(await first.locks.tryFor("seat", "10m", { owner: "cart-8" })).toBeNull();
      await first.close();
      await resumed!.verify();
    }),
);

test.each([
  { method: "tryFor", waits: false },
  { method: "acquireFor", waits: false },
  { method: "acquireFor", waits: true },
] as const)(
  "$method with an owner obtains the lock whose response an outage has cost; it waited: $waits",
  ({ method, waits }) =>
    simulate({ members: 1 }, async (sim) => {
      const [first, second] = [sim.client(), sim.client()];
      if (waits) {
        const lock = await second.locks.acquire("seat");
        void sim.sleep("3s").then(() => lock.release());
      }
      const request = () => first.locks[method]("seat", "10m", { owner: "cart-7", timeout: "2m" });
      const { result } = await loseResponse(sim, first, request);
      const resumed = await second.locks.resume("seat", { owner: "cart-7" });
      await sim.advance("30s");
      sim.heal();
      expect(await result).toMatchObject({ token: resumed!.token });
      await sim.advance("30s");
      await resumed!.verify();
    }),
);
