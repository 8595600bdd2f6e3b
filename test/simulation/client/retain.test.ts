// @module-tag locks
// @module-tag needs/cpu
// @module-tag repeat/full

/** Locks that a client keeps at the server between uses. */
import { testSeeds } from "@conclave/base/testing";
import { type Client, ConclaveError, type Lock, op, type RequestOptions } from "@conclave/client";
import { monotonicFences, mutualExclusion, type Simulation, simulate } from "@conclave/testing";
import { describe, expect, test } from "vitest";
import { SAVED_EVENTS_MAX } from "../../../packages/client/src/ownership/waiting/queue-watch.ts";
import { RETAINED_MAX } from "../../../packages/client/src/recipes/locks/retain.ts";
import { isFullSuite } from "../../support/full.ts";

const RETAIN = { retain: "10s" } as const;

const inSimulation = (body: (sim: Simulation, client: Client, other: Client) => Promise<void>) =>
  simulate({ members: 1, limit: "1h" }, async (sim) => {
    await body(sim, sim.client(), sim.client());
    sim.history.check(monotonicFences());
  });

/** Uses the lock once, and returns its fence. */
const use = ({ locks }: Client, options: RequestOptions = RETAIN, name = "a"): Promise<number> =>
  locks.request(name, options, ({ fence }) => fence.revision);

const entries = ({ kv }: Client): Promise<number> => kv.count("a/");

describe("a retained lock", () => {
  test("is used again without a round trip, and stays for its duration after the last use", () =>
    inSimulation(async (sim, client, other) => {
      sim.delay(client, 50);
      const fence = await use(client);
      for (let count = 0; count < 3; count += 1) {
        await sim.sleep("8s");
        const sinceMs = sim.nowMs;
        expect(await use(client)).toBe(fence);
        expect(sim.nowMs - sinceMs).toBeLessThan(5);
      }
      await sim.sleep("9s");
      expect(await other.locks.try("a")).toBeNull();
      await sim.sleep("2s");
      expect(await entries(other)).toBe(0);
    }));

  test("is kept for the duration of its last use, even if that is shorter", () =>
    inSimulation(async (sim, client) => {
      await use(client);
      await use(client, { retain: "1s" });
      await sim.sleep("2s");
      expect(await entries(client)).toBe(0);
    }));

  test("serves concurrent tasks one at a time, in order", () =>
    inSimulation(async (sim, client) => {
      const order: number[] = [];
      const task = (at: number) =>
        client.locks.request("a", RETAIN, async ({ fence }) => {
          order.push(at);
          await sim.sleep(5);
          return fence.revision;
        });
      const all = [...Array(20).keys()];
      expect(new Set(await Promise.all(all.map(task))).size).toBe(1);
      expect(order).toEqual(all);
      sim.history.check(mutualExclusion("a"));
    }));

  test("is released at once for a waiter, and after the current use if there is one", () =>
    inSimulation(async (sim, client, other) => {
      await use(client);
      await use(other, { timeout: 100 });
      const lock = await client.locks.acquire("a", RETAIN);
      const local = use(client);
      const waiter = use(other, {});
      await sim.sleep("1s");
      lock.assert();
      await lock.release();
      expect(await local).toBeGreaterThan(await waiter);
    }));

  test("is not used again ahead of a waiter that came before its grant", () =>
    inSimulation(async (sim, client, other) => {
      const first = await sim.client().locks.acquire("a");
      const twice = use(client).then(() => use(client));
      await sim.sleep(100);
      const waiter = use(other, {});
      await sim.sleep(100);
      await first.release();
      expect(await twice).toBeGreaterThan(await waiter);
    }));

  test("that had to wait is released without another round trip, and is then free for a try", () =>
    inSimulation(async (sim, client, other) => {
      const first = await other.locks.acquire("a");
      sim.delay(client, 50);
      const endedAt = client.locks.request("a", RETAIN, () => sim.nowMs);
      await sim.sleep("1s");
      await first.release();
      expect(await endedAt).toBe(sim.nowMs);
      expect(await client.locks.try("a")).not.toBeNull();
    }));

  test("reaches a waiter although a loop uses it without any I/O", () =>
    inSimulation(async (_sim, client, other) => {
      await other.session.open();
      const fence = await use(client);
      const waiter = use(other, {});
      while ((await use(client)) === fence);
      expect(await waiter).toBeGreaterThan(fence);
    }));

  test.each(["a", "a/b", "/a"])(
    "is released at once for a waiter for the parent name %s",
    (parent) =>
      inSimulation(async (sim, client, other) => {
        const names = [`${parent}/7/x`, `${parent}/y`];
        const retain = () => Promise.all(names.map((name) => use(client, RETAIN, name)));
        for (const waiter of [other, client]) {
          await retain();
          await sim.sleep("1s");
          await use(waiter, { timeout: 100 }, parent);
        }
        await use(client, RETAIN, `${parent}/z`);
        expect(await client.locks.try(parent)).not.toBeNull();
      }),
  );

  test("is not used again ahead of a Go client that waits for a parent name", () =>
    inSimulation(async (sim, client, other) => {
      const fence = await use(client, RETAIN, "a/b");
      const leaseId = await other.session.open();
      const { revision } = await other.kv.put(`a/${leaseId.toString(16)}`, "", { leaseId });
      await sim.sleep(20);
      expect(await entries(other)).toBe(1);
      expect(fence).toBeLessThan(revision);
      expect(await use(client, RETAIN, "a/b")).toBeGreaterThan(revision);
    }));

  test("is released for a nested name, and kept for a sibling or data beside it", () =>
    inSimulation(async (sim, client, other) => {
      const fence = await use(client, RETAIN, "a/1");
      await use(other, {}, "a/2");
      await other.kv.put("a/3", "data");
      await sim.sleep(20);
      expect(await use(client, RETAIN, "a/1")).toBe(fence);
      await use(other, { timeout: 100 }, "a/1/b");
      await sim.sleep(20);
      expect(await other.kv.count("a/1/")).toBe(0);
    }));

  test("is kept beside busy siblings only while it is in use", () =>
    inSimulation(async (sim, client, other) => {
      const write = async (count: number) => {
        await Promise.all(Array.from({ length: count }, (_, at) => other.kv.put(`a/2/${at}`, "")));
        await sim.sleep(20);
      };
      const fence = await use(client, RETAIN, "a/1");
      for (let count = 0; count <= SAVED_EVENTS_MAX; count += 50) {
        await write(50);
        for (const _ of [1, 2]) expect(await use(client, RETAIN, "a/1")).toBe(fence);
      }
      await write(SAVED_EVENTS_MAX - 1);
      expect(await other.kv.count("a/1/")).toBe(1);
      await write(1);
      expect(await other.kv.count("a/1/")).toBe(0);
      // The next request retains it again, and still sees a waiter.
      const next = await use(client, RETAIN, "a/1");
      await write(10);
      expect(await use(client, RETAIN, "a/1")).toBe(next);
      await use(other, { timeout: 100 }, "a");
    }));

  test("in constant use is acquired again after a minute", () =>
    inSimulation(async (sim, client) => {
      const fence = await use(client);
      const sinceMs = sim.nowMs;
      while ((await use(client)) === fence) await sim.sleep("7s");
      expect((sim.nowMs - sinceMs) / 1_000).toBeCloseTo(70, 0); // The use at 63 s has released it.
    }));

  test("is released for the client's own requests without the option, which get a new fence", () =>
    inSimulation(async (_sim, client) => {
      const fence = await use(client);
      expect(await use(client, { timeout: 100 })).toBeGreaterThan(fence);
      await use(client);
      await use(client, { mode: "shared", timeout: 100 });
      await use(client);
      expect(await (await client.locks.try("a"))?.release()).toBe("released");
      await use(client);
      expect(await client.locks.tryFor("a", "5s")).not.toBeNull();
    }));

  test("is taken by a try with the option, unless it is in use", () =>
    inSimulation(async (_sim, client) => {
      const first = await client.locks.try("a", RETAIN);
      expect(await client.locks.try("a", RETAIN)).toBeNull();
      await first!.release();
      expect((await client.locks.try("a", RETAIN))?.fence).toEqual(first!.fence);
    }));

  test("is not shared with a request that bypasses the client's queue, or has another session", () =>
    inSimulation(async (sim, client) => {
      const within = await client.locks.acquire("b");
      const lock = await client.locks.acquire("a", RETAIN);
      const nested = use(client, { ...RETAIN, within });
      await sim.sleep(200);
      await lock.release();
      expect(await nested).toBeGreaterThan(lock.fence.revision);
      const fence = await use(client);
      expect(await use(client, { ...RETAIN, session: client.session.fork() })).toBeGreaterThan(
        fence,
      );
      sim.history.check(mutualExclusion("a"));
    }));

  test.each([{}, { grace: "1m" }] as const)(
    "is released by close(%o), which does not wait for it",
    (options) =>
      inSimulation(async (sim, client, other) => {
        await use(client);
        const sinceMs = sim.nowMs;
        await client.close(options);
        expect(sim.nowMs - sinceMs).toBeLessThan(1_000);
        expect(await entries(other)).toBe(0);
        await expect(use(client)).rejects.toMatchObject({ code: "CLOSED" });
      }),
  );

  test("is not given to a request whose signal has aborted", () =>
    inSimulation(async (_sim, client) => {
      await use(client);
      const cancelled = use(client, { ...RETAIN, signal: AbortSignal.abort() });
      await expect(cancelled).rejects.toMatchObject({ code: "CANCELLED" });
    }));

  test("is not used once its session has ended by the clock", () =>
    inSimulation(async (sim, client, other) => {
      await use(client, { retain: "10m" });
      sim.partition(client, "all");
      const taken = await other.locks.acquire("a");
      await expect(use(client, { ...RETAIN, timeout: "5s" })).rejects.toMatchObject({
        code: "TIMEOUT",
      });
      taken.assert();
    }));

  test.each<[string, (other: Client, lock: Lock) => Promise<unknown>]>([
    ["deleted", (other, { key }) => other.kv.delete(key)],
    ["stolen", (other) => use(other, { steal: true })],
  ])("that is %s ends its current use, or is not used again", (reason, remove) =>
    inSimulation(async (sim, client, other) => {
      await use(client);
      const lock = await client.locks.acquire("a", RETAIN);
      await remove(other, lock);
      await sim.sleep(100);
      expect(lock.lost.reason).toMatchObject({ reason });
      const idle = await client.locks.request("a", RETAIN, (each) => each);
      await remove(other, idle);
      await sim.sleep(100);
      expect(await use(client)).toBeGreaterThan(idle.fence.revision);
    }),
  );

  test("limits each use by its maxHold, and is released after one that exceeds it", () =>
    inSimulation(async (sim, client) => {
      const options = { ...RETAIN, maxHold: "1s" } as const;
      const fence = await use(client, options);
      await sim.sleep("2s");
      expect(await use(client, options)).toBe(fence);
      const hung = client.locks.request("a", options, () => sim.sleep("2s"));
      await expect(hung).rejects.toMatchObject({ reason: "max-hold" });
      expect(await entries(client)).toBe(0);
    }));

  test("is one of a limited number", () =>
    inSimulation(async (sim, client) => {
      const names = Array.from({ length: RETAINED_MAX + 5 }, (_, at) => `a/${at}`);
      await Promise.all(names.map((name) => use(client, RETAIN, name)));
      await sim.sleep(20);
      expect(await entries(client)).toBe(RETAINED_MAX);
    }));
});

describe("a guarded write of one use cannot land during the next", () => {
  test("if it has no response yet", () =>
    simulate({ seed: 1 }, async (sim) => {
      const client = sim.client();
      const fence = await client.locks.request("a", RETAIN, (lock) => {
        lock.kv.put("state", "first").catch(() => {});
        return lock.fence.revision;
      });
      expect(await use(client)).toBeGreaterThan(fence);
    }));

  test("if its guard was read before or after the release, or it starts after it", () =>
    inSimulation(async (_sim, client) => {
      const write = async (guard: Lock["guard"]) =>
        (await client.txn().if(guard).then(op.put("state", "late")).commit()).succeeded;
      const early = await client.locks.request("a", RETAIN, ({ guard }) => guard);
      const old = await client.locks.request("a", RETAIN, (lock) => lock);
      await client.locks.request("a", RETAIN, async (lock) => {
        expect(lock.fence).toEqual(old.fence);
        expect([await write(early), await write(old.guard)]).toEqual([false, false]);
        await expect(old.kv.put("state", "late")).rejects.toMatchObject({ code: "CLOSED" });
        await lock.kv.put("state", "current");
      });
      expect(await use(client)).toBe(old.fence.revision); // A write that was awaited does not end it.
    }));
});

test("a name that keeps moving stops being retained, and is retained again when it stays", () =>
  inSimulation(async (sim, client, other) => {
    let retainedCount = 0;
    for (let round = 0; round < 100; round += 1) {
      await use(round % 2 === 0 ? client : other);
      await sim.sleep(20); // A lock that is not retained is released in the background.
      if (round >= 20) retainedCount += await entries(client);
    }
    expect(retainedCount).toBeLessThanOrEqual(6);
    for (let round = 0; round < 70; round += 1) await use(client);
    expect(await use(client)).toBe(await use(client));
  }));

test.each<[string | string[], RequestOptions]>([
  [["a", "b"], {}],
  ["a", { mode: "shared" }],
  ["a", { permits: 1, of: 2 }],
  ["a", { delay: "2s" }],
  ["a", { steal: true }],
  ["a", { session: "own" }],
])("retain is refused for %j with %j", (name, options) =>
  inSimulation(async (_sim, { locks }) => {
    await expect(locks.acquire(name, { ...options, ...RETAIN })).rejects.toThrow(
      /^retain requires/,
    );
  }),
);

const seeds = testSeeds(1, isFullSuite ? 40 : 2);

test.each(seeds)(
  "retained locks exclude each other and lose no update under faults (seed %i)",
  (seed) =>
    simulate({ seed, limit: "1h" }, async (sim) => {
      const clients = [0, 1, 2].map(() => sim.client({ session: { ttl: "3s" } }));
      let state = seed;
      const below = (limit: number): number => {
        state = (state * 48_271) % 0x7fff_ffff;
        return state % limit;
      };
      let [confirmed, attempted, isOver] = [0, 0, false];
      const increment = async (client: Client, lock: Lock) => {
        const value = Number((await client.kv.get("count"))?.text ?? 0);
        attempted += 1;
        await lock.kv.put("count", `${value + 1}`, { timeout: "1s" });
        confirmed += 1;
      };
      const work = async (client: Client, pauseMs: number) => {
        while (!isOver) {
          const options = { timeout: "5s", retain: below(10) === 0 ? 0 : 500 } as const;
          await client.locks
            .request("a", options, (lock) => increment(client, lock))
            .catch((error: unknown) => {
              expect(error).toBeInstanceOf(ConclaveError);
            });
          await sim.sleep(below(pauseMs), client);
        }
      };
      const working = [
        work(clients[0]!, 200),
        ...clients.map((each, at) => work(each, at === 0 ? 200 : 3_000)),
      ];
      for (let fault = 0; fault < 5; fault += 1) {
        await sim.sleep("1s");
        const client = clients[below(3)]!;
        const faults = [
          () => sim.pause(client, 500 + below(4_000)),
          () => sim.changeLeader(),
          () => sim.partition(client, "all"),
          () => sim.dropAcks(client),
        ];
        await faults[below(faults.length)]!();
        await sim.sleep(below(3_000));
        sim.heal();
      }
      isOver = true;
      await Promise.all(working);
      const count = Number((await clients[0]!.kv.get("count"))?.text);
      expect(count).toBeGreaterThanOrEqual(confirmed);
      expect(count).toBeLessThanOrEqual(attempted);
      const { holds } = sim.history;
      expect(new Set(holds.map(({ fence }) => fence)).size).toBeLessThan(holds.length);
      sim.history.check(mutualExclusion("a"), monotonicFences());
    }),
);
