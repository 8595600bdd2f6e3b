// @module-tag locks
// @module-tag needs/node
// @module-tag slow
// @module-tag needs/servers

import { seededPrng } from "@conclave/base";
import { type Client, op } from "@conclave/client";
import { expect, test } from "vitest";
import { systemRuntime } from "../../../packages/client/src/host/system-runtime.ts";
import { clientsOf } from "../../support/client-support.ts";
import { describeEachServer } from "../../support/each-server.ts";
import { eventually } from "../../support/eventually.ts";

const TXN = "/etcdserverpb.KV/Txn";
const LOST = { name: "LockLostError", code: "LOCK_LOST", outcome: "not-applied" };

const entryOf = async ({ locks }: Client) => (await locks.query("job")).held[0]!;
const untilWaiting = ({ locks }: Client, count: number) =>
  eventually(async () => expect((await locks.query("job")).pending).toHaveLength(count));

/** Asserts that the token changes nothing, and proves nothing. */
async function expectEnded(client: Client, token: string): Promise<void> {
  const lock = client.locks.fromToken("job", token);
  const before = await entryOf(client);
  expect(await client.locks.resume("job", token)).toBeNull();
  await expect(lock.verify()).rejects.toMatchObject(LOST);
  await expect(lock.kv.put("state", "stale")).rejects.toMatchObject(LOST);
  await expect(lock.extend("1h")).rejects.toMatchObject(LOST);
  const write = client.txn().if(lock.guard).then(op.put("state", "stale"));
  expect((await write.commit()).succeeded).toBe(false);
  expect(await lock.release()).toBe("already-lost");
  const { remaining: _, ...stored } = before;
  expect(await entryOf(client)).toMatchObject(stored);
}

describeEachServer(
  "A timed lock",
  (server) => {
    const clients = clientsOf(server);

    test("outlives its client, and another client extends, verifies and releases it", async () => {
      const [first, other] = [await clients.connect(), await clients.connect()];
      const { token, fence } = await first.locks.acquireFor("job", "10m", { label: "export" });
      await first.close();
      await expect(first.locks.tryFor("job", "1m")).rejects.toMatchObject({ code: "CLOSED" });
      expect([await other.locks.try("job"), await other.locks.tryFor("job", "1m")]).toEqual([
        null,
        null,
      ]);
      const { leaseId } = await entryOf(other);

      const lock = other.locks.fromToken("job", token);
      await lock.extend("1h");
      await lock.verify();
      const entry = await entryOf(other);
      expect(entry).toMatchObject({ name: "job", fence, owner: { label: "export" } });
      expect((await other.leases.timeToLive(entry.leaseId))?.grantedTtl).toBe(3_600_000);
      expect((await other.txn().if(lock.guard).commit()).succeeded).toBe(true);
      expect([lock.token, await lock.release()]).toEqual([token, "released"]);
      for (const each of [leaseId, entry.leaseId])
        await eventually(async () => expect(await other.leases.timeToLive(each)).toBeNull());

      const next = await other.locks.tryFor("job", "10m");
      expect(next!.fence > fence).toBe(true);
      await expectEnded(other, token);
    });

    test.each([2, 32])(
      "takes %d names together or not at all, and has one token",
      async (length) => {
        const [first, other] = [await clients.connect(), await clients.connect()];
        const names = Array.from({ length }, (_, at) => `job/${at}`);
        const blocker = await other.locks.acquire("job/1");
        expect(await first.locks.tryFor(names, "10m")).toBeNull();
        expect(await first.kv.count("job/")).toBe(1);
        const waiting = first.locks.acquireFor(names, "10m");
        await untilWaiting(other, 1);
        await blocker.release();
        const { token } = await waiting;
        await first.close();
        expect(token.length).toBeLessThan(100);

        const lock = (await other.locks.resume(names.toReversed(), token))!;
        expect(lock.names).toEqual(names.toSorted());
        await lock.extend("1h");
        await lock.kv.put("state", "sold");
        const { held } = await other.locks.query("job/");
        expect(held.filter(({ remaining }) => remaining! > 600_000)).toHaveLength(length);
        expect(await lock.release()).toBe("released");
        await (await other.locks.tryFor(names, "10m"))!.verify();
        expect(await lock.release()).toBe("already-lost");
        expect(await other.kv.count("job/")).toBe(length);
      },
    );

    test.each(["job/a", "job/b"])("is lost with %s, and releases its other name", async (name) => {
      const { locks } = await clients.connect();
      const lock = await locks.acquireFor(["job/a", "job/b"], "10m");
      const thief = await locks.acquire(name, { steal: true });
      await expect(lock.kv.put("state", "stale")).rejects.toMatchObject(LOST);
      await expect(lock.extend("1h")).rejects.toMatchObject(LOST);
      expect(await lock.release()).toBe("already-lost");
      expect((await locks.query("job/")).held).toMatchObject([{ key: thief.key }]);
    });

    test("refuses a malformed token, or one for other names, with a code", async () => {
      const { locks } = await clients.connect();
      const { token } = await locks.acquireFor(["a", "b", "c"], "10m");
      const invalid = { name: "TypeError", code: "INVALID_TOKEN" };
      await expect(locks.resume("a", "%%%")).rejects.toMatchObject(invalid);
      for (const names of ["a", ["a", "b"], ["a", "b", "d"]]) {
        await expect(locks.resume(names, token)).rejects.toMatchObject(invalid);
      }
    });

    test("can be required by a transaction, beside a lock on several names", async () => {
      const client = await clients.connect();
      const { token } = await client.locks.acquireFor("job", "10m");
      const timed = client.locks.fromToken("job", token);
      const several = await client.locks.acquire(["a", "b"]);
      const write = (value: string) =>
        client.transact((tx) => {
          tx.require(timed);
          tx.require(several);
          tx.put("state", value);
        });
      await write("held");
      await timed.release();
      await expect(write("late")).rejects.toMatchObject(LOST);
      expect((await client.kv.get("state"))?.text).toBe("held");
    });

    test("has its remaining time in a query, also among many, unlike other entries", async () => {
      const client = await clients.connect();
      const { locks } = client;
      await Promise.all(Array.from({ length: 70 }, (_, at) => locks.tryFor(`seat/${at}`, "10m")));
      const times = (await locks.query("seat/")).held.map(({ remaining }) => remaining ?? 0);
      expect(times.filter((ms) => ms > 0 && ms <= 600_000)).toHaveLength(70);
      const plain = await locks.acquire("job");
      const waiting = locks.acquireFor("job", "10m");
      await untilWaiting(client, 1);
      expect(await locks.query("job")).toMatchObject({
        held: [{ isTimed: false, remaining: null }],
        pending: [{ isTimed: true, remaining: null }],
      });
      await plain.release();
      await waiting;
    });

    test("is resumed with the fence and the time of the server, and guards writes", async () => {
      const [first, other] = [await clients.connect(), await clients.connect()];
      const started = await first.locks.acquireFor("job", "10m");
      await started.kv.put("state", "reserved");
      const lock = (await other.locks.resume("job", started.token))!;
      expect(lock.fence).toEqual(started.fence);
      expect(lock.remaining()).toBeGreaterThan(0);
      expect(lock.remaining()).toBeLessThan(600_000);
      await lock.extend("1h");
      expect(lock.remaining()).toBeGreaterThan(600_000);
      await started.kv.put("state", "paid"); // The other process has rewritten the key.
      await lock.kv.put("state", "sold");
      await lock.release();
      await expect(started.kv.put("state", "stale")).rejects.toMatchObject(LOST);
      expect([lock.remaining(), started.remaining()]).toEqual([0, 0]);
      expect((await other.kv.get("state"))?.text).toBe("sold");
    });

    test("waits in order with ordinary locks, and outlives its client after a wait too", async () => {
      const [client, waiter] = [await clients.connect(), await clients.connect()];
      const first = await client.locks.acquire("job");
      const second = waiter.locks.acquireFor("job", "10m");
      await untilWaiting(client, 1);
      const third = client.locks.acquire("job");
      await untilWaiting(client, 2);
      await first.release();
      const { token, fence } = await second;
      await waiter.close();
      const lock = client.locks.fromToken("job", token);
      await lock.extend("10m");
      await untilWaiting(client, 1);
      expect(await lock.release()).toBe("released");
      expect(first.fence < fence && fence < (await third).fence).toBe(true);
      await expectEnded(client, token);
    });

    test("leaves the queue when its wait is cancelled", async () => {
      const client = await clients.connect();
      await client.locks.acquireFor("job", "10m");
      const stop = new AbortController();
      const waiting = client.locks.acquireFor("job", "10m", { signal: stop.signal });
      await untilWaiting(client, 1);
      stop.abort();
      await expect(waiting).rejects.toMatchObject({ code: "CANCELLED" });
      await untilWaiting(client, 0);
    });

    test("cannot affect a later holder that has the same key and lease ID", async () => {
      const clone = async () => {
        const runtime = { ...systemRuntime(), prng: seededPrng(1) };
        return (await clients.connectThrough((channel) => channel, {}, runtime)).client;
      };
      const [one, two] = [await clone(), await clone()];
      const { token } = await one.locks.acquireFor("job", "10m");
      const { key, leaseId } = await entryOf(one);
      await one.leases.revoke(leaseId);
      const later = await two.locks.acquireFor("job", "10m");
      expect(await entryOf(two)).toMatchObject({ key, leaseId });
      await expectEnded(one, token);
      await later.release();
      await eventually(async () => expect(await two.leases.timeToLive(leaseId)).toBeNull());
    });

    test("can be stolen, and its token then spares the session of the thief", async () => {
      const client = await clients.connect();
      const lock = await client.locks.acquireFor("job", "10m");
      // The first step of a theft.
      const leaseId = await client.session.open();
      await client.kv.put((await entryOf(client)).key, "stolen", { leaseId });
      await expectEnded(client, lock.token);
      await using thief = await client.locks.acquire("job", { steal: true });
      await expectEnded(client, lock.token);
      await thief.verify();
    });

    test("ignores data and registrations below its name", async () => {
      const client = await clients.connect();
      await client.kv.put("job/state", "new");
      await client.services.register("job", { addr: "10.0.0.1:80" }, { drain: 0 });
      expect(await (await client.locks.tryFor("job", "10m"))?.release()).toBe("released");
      expect(await (await client.locks.acquireFor("job", "10m")).release()).toBe("released");
    });

    test("is acquired, extended and released although the response to each write is lost", async () => {
      const { client, faults } = await clients.connectFaulty();
      const seen = new Map<string, number>();
      faults.faultOf = (path) => {
        seen.set(path, (seen.get(path) ?? 0) + 1);
        const isLost = path === TXN ? seen.get(path)! % 2 === 1 : seen.get(path) === 1;
        return isLost ? "drop-answer" : undefined;
      };
      const lock = await client.locks.acquireFor("job", "10m");
      await lock.extend("1h");
      const { leaseId, fence } = await entryOf(client);
      expect(fence).toEqual(lock.fence);
      expect((await client.leases.timeToLive(leaseId))?.grantedTtl).toBe(3_600_000);
      expect([await lock.release(), await client.kv.count("job/")]).toEqual(["released", 0]);
    });

    test("survives an extension that fails after it was applied, and is freed if its acquisition does", async () => {
      const { client, faults } = await clients.connectFaulty({ retry: { retries: 0 } });
      // Both calls read before they write.
      let count = 0;
      faults.faultOf = (path) => (path === TXN && ++count === 2 ? "drop-answer" : undefined);
      await expect(client.locks.tryFor("job", "1h")).rejects.toMatchObject({ outcome: "unknown" });
      const lock = await client.locks.acquireFor("job", "10m");
      count = 0;
      await expect(lock.extend("1h")).rejects.toMatchObject({ outcome: "unknown" });
      await eventually(() => expect(faults.underWay).toBe(0));
      await lock.verify();
    });

    test("is not mistaken for a holder by the next try, after its acquisition has failed", async () => {
      const { client, faults } = await clients.connectFaulty({ retry: { retries: 0 } });
      let count = 0;
      faults.faultOf = (path) => {
        if (path.endsWith("/LeaseRevoke")) return "hang";
        return path === TXN && ++count === 2 ? "drop-answer" : undefined;
      };
      await expect(client.locks.tryFor("job", "1h")).rejects.toMatchObject({ outcome: "unknown" });
      expect(await client.kv.count("job/")).toBe(1);
      expect(await client.locks.tryFor("job", "1h")).not.toBeNull();
      faults.faultOf = () => undefined;
    });

    test("is freed if its client closes before the response to the acquisition arrives", async () => {
      const [other, { client, faults }] = [
        await clients.connect(),
        await clients.connectTimeless(),
      ];
      faults.failNext(TXN, "hang-after");
      const failure = client.locks.acquireFor("job", "1h").catch((error: unknown) => error);
      await eventually(async () => expect(await other.kv.count("job/")).toBe(1));
      await client.close();
      expect(await failure).toMatchObject({ code: "CLOSED" });
      expect(await other.kv.count("job/")).toBe(0);
    });

    test("refuses the token of another lock, of a term or of any other key, and an invalid time", async () => {
      const client = await clients.connect();
      const { locks } = client;
      const { token } = await locks.acquireFor("job/1", "10m");
      expect(() => locks.fromToken("job", token)).toThrow('belongs to a lock other than "job"');
      await expect(client.election("job/1").resume(token)).rejects.toThrow("the token of a term");
      const term = await client.election("e").campaign();
      const forged = Buffer.from('["e/state",2]').toString("base64url");
      for (const each of [term.token, forged, "", undefined as never])
        expect(() => locks.fromToken("e", each)).toThrow("must be the token of a timed lock");
      for (const ttl of [30, "0s", undefined as never] as const) {
        await expect(locks.acquireFor("job", ttl)).rejects.toThrow(/^ttl must be/);
        await expect(locks.fromToken("job/1", token).extend(ttl)).rejects.toThrow(/^ttl must be/);
      }
    });
  },
  { sizes: [1] },
);
