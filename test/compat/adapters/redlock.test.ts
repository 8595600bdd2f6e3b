// @module-tag locks
// @module-tag adapters
// @module-tag needs/processes

import { inspect } from "node:util";
import { ExecutionError, Lock, Redlock, RedlockV4 } from "@conclave/client/redlock";
import { simulate } from "@conclave/testing";
import { Redis } from "ioredis";
import RedisRedlock from "redlock";
import RedisRedlockV4 from "redlock-4";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { clientsOf } from "../../support/client-support.ts";
import { describeEachServer } from "../../support/each-server.ts";
import { startRedis } from "../../support/redis-process.ts";
import { missingOf, redisServer } from "../../support/tools.ts";
import { releasedSdks } from "../golden/releases.ts";
import {
  type AnyRedlock,
  type AnyRedlockV4,
  REDLOCK_4_EXAMPLES,
  REDLOCK_EXAMPLES,
} from "./redlock-examples.ts";

type Print = (...values: readonly unknown[]) => void;

async function printedBy(example: (print: Print) => Promise<void>): Promise<string[]> {
  const printed: string[] = [];
  await example((...values) => {
    printed.push(values.map((value) => inspect(value)).join(" "));
  });
  return printed;
}

describe("redlock in a simulated cluster", () => {
  test("retryCount -1 waits through an outage that outlasts the session", () =>
    simulate({ members: 1, seed: 1 }, async (sim) => {
      const [holder, standby] = [sim.client(), sim.client()];
      const held = await new Redlock(holder).acquire(["a"], 60_000);
      const redlock = new Redlock(standby, { retryCount: -1 });
      const before = redlock.acquire(["a"], 5_000);
      await sim.advance("1s");
      sim.partition(standby, "all");
      const during = redlock.using(["b"], 5_000, async () => "ran");
      await sim.advance("20s");
      sim.heal();
      await held.release();
      expect([(await before).resources, await during]).toEqual([["a"], "ran"]);
    }));

  test("concurrent extensions of one lock never end it, in whatever order their responses arrive", () =>
    simulate({ members: 3, seed: 1, networkDelay: "20ms" }, async (sim) => {
      const client = sim.client();
      const redlock = new Redlock(client);
      let lock = await redlock.acquire(["a"], 60_000);
      for (let round = 0; round < 20; round += 1) {
        const extend = () => redlock.extend(lock, 60_000);
        [lock] = await Promise.all([extend(), extend(), extend()]);
        await sim.sleep("200ms");
        expect(await client.kv.count("redlock/")).toBe(1);
      }
    }));

  test("the lock of a blocked process ends after its duration", () =>
    simulate({ members: 1, seed: 1 }, async (sim) => {
      const blocked = sim.client();
      await new Redlock(blocked).acquire(["a"], 1_000);
      const acquiredAtMs = sim.nowMs;
      await sim.pause(blocked);
      await new Redlock(sim.client(), { retryCount: -1 }).acquire(["a"], 1_000);
      expect(sim.nowMs - acquiredAtMs).toBeGreaterThan(950);
      expect(sim.nowMs - acquiredAtMs).toBeLessThan(3_000);
    }));

  test("waiters are granted in order, and leave no key or lease behind", () =>
    simulate({ members: 1, seed: 1 }, async (sim) => {
      const client = sim.client();
      const held = await new Redlock(client).acquire(["a"], 60_000);
      const order: number[] = [];
      const waiters = [0, 1, 2, 3].map(() => sim.client());
      const waits: Promise<unknown>[] = [];
      for (const [at, waiter] of waiters.entries()) {
        waits.push(new Redlock(waiter).using(["a"], 5_000, async () => order.push(at)));
        await sim.advance(100);
      }
      await (await held.extend(60_000)).release();
      await Promise.all(waits);
      await Promise.all(waiters.map((waiter) => waiter.close()));
      expect(order).toEqual([0, 1, 2, 3]);
      expect([await client.kv.count("redlock/"), await client.leases.list()]).toEqual([0, []]);
    }));
});

describeEachServer(
  "the Redlock class",
  (server) => {
    const clients = clientsOf(server);

    describe.skipIf(!redisServer.present)(
      `compared with redlock on Redis${missingOf([redisServer])}`,
      () => {
        let redisProcess: Awaited<ReturnType<typeof startRedis>>;
        let redis: Redis;
        beforeAll(async () => {
          redisProcess = await startRedis();
          redis = new Redis(redisProcess.port);
        });
        afterAll(async () => {
          redis.disconnect();
          await redisProcess[Symbol.asyncDispose]();
        });

        test.each(Object.entries(REDLOCK_EXAMPLES))("prints the same: %s", async (_, example) => {
          const second = new Redis(redisProcess.port);
          onTestFinished(() => second.disconnect());
          const onRedis = (each: Redis) => new RedisRedlock([each]) as unknown as AnyRedlock;
          const here = async () => new Redlock([await clients.connect()]) as AnyRedlock;
          const [theirs, ours] = await Promise.all([
            printedBy((print) => example(onRedis(redis), print, onRedis(second))),
            printedBy(async (print) => example(await here(), print, await here())),
          ]);
          expect(theirs.length).toBeGreaterThan(0);
          expect(ours).toEqual(theirs);
        });

        test.each(Object.entries(REDLOCK_4_EXAMPLES))(
          "prints as redlock 4 does: %s",
          async (_, example) => {
            const redlock = new RedlockV4([await clients.connect()]) as unknown as AnyRedlockV4;
            const [theirs, ours] = await Promise.all([
              printedBy((print) =>
                example(new RedisRedlockV4([redis]) as unknown as AnyRedlockV4, print),
              ),
              printedBy((print) => example(redlock, print)),
            ]);
            expect(theirs.length).toBeGreaterThan(0);
            expect(ours).toEqual(theirs);
          },
        );
      },
    );

    test("a routine is notified that its lock was lost, and using rejects even though it returned", async () => {
      const [client, other] = [await clients.connect(), await clients.connect()];
      const redlock = new Redlock(client);
      const using = redlock.using(["a"], 5_000, async (signal) => {
        const aborted = new Promise((resolve) => signal.addEventListener("abort", resolve));
        await other.kv.deleteAll("redlock/"); // an administrator
        await aborted;
        return signal.error;
      });
      await expect(using).rejects.toMatchObject({
        name: "ExecutionError",
        cause: { code: "LOCK_LOST" },
      });
    });

    test.each(releasedSdks())(
      "an extended lock and a lock of release $version exclude each other",
      async ({ sdk }) => {
        const { namespace } = clients;
        await using earlier = await sdk.connect(server.deployment.endpoints, { namespace });
        const redlock = new Redlock(await clients.connect(), { retryCount: 0 });
        const held = await earlier.locks.acquire("redlock/=a"); // As its Redlock does.
        await expect(redlock.acquire(["a"], 60_000)).rejects.toThrow(ExecutionError);
        await held.release();
        const lock = await (await redlock.acquire(["a"], 60_000)).extend(60_000);
        expect(await earlier.locks.try("redlock/=a")).toBeNull();
        await expect(earlier.locks.acquire("redlock/=a", { timeout: 300 })).rejects.toMatchObject({
          code: "TIMEOUT",
        });
        await lock.release();
        await earlier.locks.acquire("redlock/=a");
      },
    );

    test.each(releasedSdks())("release $version waits for a timed lock", async ({ sdk }) => {
      const { namespace } = clients;
      await using earlier = await sdk.connect(server.deployment.endpoints, { namespace });
      const lock = await (await clients.connect()).locks.acquireFor("job", "10m");
      const waiting = earlier.locks.acquire("job");
      await lock.extend("10m");
      await expect.poll(() => earlier.kv.count("job/"), { timeout: 30_000 }).toBe(2);
      expect(await earlier.locks.try("job")).toBeNull();
      const { revision } = await earlier.kv.getAll("job/");
      const granted = waiting.then(() => earlier.kv.getAll("job/"));
      await lock.release();
      expect((await granted).revision).toBeGreaterThan(revision);
    });

    test("a lost response to the grant of a lease is a failed attempt, so the duration starts again", async () => {
      const { client, faults } = await clients.connectFaulty();
      faults.failNext("/etcdserverpb.Lease/LeaseGrant", "drop-answer");
      const { attempts } = await new Redlock(client).acquire(["a"], 60_000);
      expect(attempts).toHaveLength(2);
    });

    test("the value of a lock is the text of its fence, and identifies it to another instance", async () => {
      const lock = await new Redlock([await clients.connect()]).acquire(["a"], 60_000);
      expect(lock.value).toMatch(/^0\d{15}$/);
      const other = new Redlock([await clients.connect()], { retryCount: 0 });
      const extended = await new Lock(other, ["a"], lock.value, [], lock.expiration).extend(60_000);
      expect(extended.value).toBe(lock.value);
      await extended.release();
      expect((await other.acquire(["a"], 60_000)).value > lock.value).toBe(true);
    });

    test("a duration beyond the longest lease is accepted, and the lock excludes others", async () => {
      const client = await clients.connect();
      const redlock = new Redlock(client, { retryCount: 0 });
      const duration = 2 ** 50;
      const lock = await (await redlock.acquire(["a"], duration)).extend(2 * duration);
      expect(lock.expiration).toBeGreaterThan(2 * duration);
      await expect(redlock.acquire(["a"], 1_000)).rejects.toThrow(ExecutionError);
      await lock.release();
      expect(await redlock.using(["a"], duration, async ({ aborted }) => aborted)).toBe(false);
    });

    test("a setting of one call that is undefined is that of the instance", async () => {
      const redlock = new Redlock(await clients.connect(), { retryCount: 1, retryDelay: 1 });
      await redlock.acquire(["a"], 60_000);
      const failing = redlock.acquire(["a"], 60_000, {
        retryCount: undefined,
        retryDelay: undefined,
      });
      await expect(failing).rejects.toMatchObject({ attempts: { length: 2 } });
    });

    test("redlock 4 has its class of locks, its servers, and a reply to quit for each", async () => {
      const [client, other] = [await clients.connect(), await clients.connect()];
      const redlock = new RedlockV4([client]);
      expect(redlock.servers).toHaveLength(1);
      expect(redlock.servers[0]).toBe(client);
      const lock = await redlock.lock("a", 60_000);
      expect(lock).toBeInstanceOf(RedlockV4.Lock);
      expect(JSON.stringify([lock, new Redlock([client])])).not.toMatch(/"(servers|clients)"/);
      const { extend } = lock;
      expect(await extend(60_000)).toBe(lock);
      await new RedlockV4.Lock(new RedlockV4([other]), "a", lock.value, lock.expiration).unlock();
      await expect(lock.unlock()).rejects.toThrow(RedlockV4.LockError);
      expect(await redlock.quit()).toEqual(["OK"]);
    });

    test("a subclass keeps its own getter for clients", async () => {
      class Own extends Redlock {}
      Object.defineProperty(Own.prototype, "clients", { get: () => "own" });
      expect(new Own([await clients.connect()]).clients).toBe("own");
    });

    test("a lock that was lost can neither be extended nor released", async () => {
      const [client, other] = [await clients.connect(), await clients.connect()];
      const lock = await new Redlock([client]).acquire(["a"], 5_000);
      await other.kv.deleteAll("redlock/");
      await expect(lock.extend(5_000)).rejects.toThrow(ExecutionError);
      await expect(lock.release()).rejects.toThrow(ExecutionError);
    });

    test("resources whose names look like parents of others do not block each other", async () => {
      const redlock = new Redlock([await clients.connect()], { retryCount: 0 });
      const locks = await Promise.all(
        ["a", "a/b", "", "ä"].map((name) => redlock.acquire([name], 5_000)),
      );
      const fences = locks.map(({ value }) => value);
      expect(new Set(fences).size).toBe(4);
      await Promise.all(locks.map((lock) => lock.release()));
    });

    test("a resource may be named twice, and the error for too many resources states the limit", async () => {
      const redlock = new Redlock([await clients.connect()], { retryCount: 0 });
      await (await redlock.acquire(["a", "b", "a"], 5_000)).release();
      const many = redlock.acquire(
        Array.from({ length: 200 }, (_, at) => `${at}`),
        5_000,
      );
      await expect(many).rejects.toThrow(RangeError);
      await expect(many).rejects.toThrow(/32/);
    });

    test("an attempt fails with an ExecutionError while the server is unavailable", async () => {
      const { client, faults } = await clients.connectFaulty({
        retry: { retries: 0 },
      });
      const redlock = new Redlock([client], { retryCount: 0 });
      const errors: unknown[] = [];
      redlock.on("error", (error) => errors.push(error));
      faults.faultOf = () => "drop-request";
      await expect(redlock.acquire(["a"], 1_000)).rejects.toThrow(ExecutionError);
      expect(errors).toMatchObject([{ name: "ConclaveError" }]);
    });

    test("an argument that is not a client is rejected", () => {
      expect(() => new Redlock([] as never)).toThrow("returned by connect()");
      expect(() => new Redlock([{ evalsha() {} }] as never)).toThrow("returned by connect()");
    });
  },
  { sizes: [1] },
);
