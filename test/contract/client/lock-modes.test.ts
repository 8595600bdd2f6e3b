// @module-tag locks
// @module-tag needs/node
// @module-tag slow
// @module-tag needs/servers

import { setTimeout as sleep } from "node:timers/promises";
import { type Client, type Lock, type LockOptions, op } from "@conclave/client";
import { describe, expect, test } from "vitest";
import { aborted, clientsOf, SHORTEST_SESSION } from "../../support/client-support.ts";
import { describeEachServer } from "../../support/each-server.ts";
import { eventually } from "../../support/eventually.ts";
import { addEntries } from "./queue-entries.ts";

describeEachServer(
  "SDK lock modes",
  (server) => {
    const clients = clientsOf(server);
    const two = async () => [await clients.connect(), await clients.connect()] as const;
    const three = async () => [...(await two()), await clients.connect()] as const;

    /** Starts waiting, and resolves once the entry is in the queue. */
    async function queued(
      client: Client,
      name: string,
      options: LockOptions,
    ): Promise<{ lock: Promise<Lock> }> {
      const before = await client.kv.count(`${name}/`);
      const lock = client.locks.acquire(name, options);
      lock.catch(() => {});
      await eventually(
        async () => expect(await client.kv.count(`${name}/`)).toBeGreaterThan(before),
        undefined,
        5,
      );
      return { lock };
    }

    const isPending = async (promise: Promise<unknown>) =>
      (await Promise.race([promise.then(() => "settled"), sleep(60, "pending")])) === "pending";

    describe("shared", () => {
      const shared = { mode: "shared" } as const;

      test("readers share it, in one client or several, and a writer holds it alone", async () => {
        const [a, b] = await two();
        const readers = [
          await a.locks.acquire("doc", shared),
          await b.locks.acquire("doc", shared),
          await a.locks.acquire("doc", shared),
        ];
        expect(new Set(readers.map(({ fence }) => fence.revision)).size).toBe(3);
        const { lock: writing } = await queued(b, "doc", {});
        for (const reader of readers) {
          expect(await isPending(writing)).toBe(true);
          await reader.release();
        }
        const writer = await writing;
        expect(writer.fence.revision).toBeGreaterThan(readers[2]!.fence.revision);
        await writer.release();
        expect(await a.kv.count("doc/")).toBe(0);
      });

      test("a reader that arrives after a waiting writer waits for it, so writers are not starved", async () => {
        const [a, b, c] = await three();
        const first = await a.locks.acquire("doc", shared);
        const { lock: writing } = await queued(b, "doc", {});
        const { lock: reading } = await queued(c, "doc", shared);
        expect(await isPending(reading)).toBe(true);
        await first.release();
        const writer = await writing;
        expect(await isPending(reading)).toBe(true);
        await writer.release();
        await (await reading).release();
      });

      test("try succeeds among readers, and writes nothing behind a writer", async () => {
        const [a, b] = await two();
        const first = await a.locks.acquire("doc", shared);
        const second = await b.locks.try("doc", shared);
        expect(second).not.toBeNull();
        expect(await b.locks.try("doc")).toBeNull();
        await second!.release();
        const { lock: writing } = await queued(b, "doc", {});
        const before = await a.kv.count("doc/");
        const [c] = await two();
        expect(await c.locks.try("doc", shared)).toBeNull();
        expect(await a.kv.count("doc/")).toBe(before);
        await first.release();
        await (await writing).release();
      });
    });

    describe("a name that has data keys below it", () => {
      const dataOf = async (client: Client) => (await client.kv.get("order/42/state"))?.text;

      test("is locked only by its entries: a key without a lease is not a contender", async () => {
        const [a, b] = await two();
        for (const client of [a, b, a]) {
          await client.locks.request("order/42", { timeout: "30s" }, (lock) =>
            lock.kv.put("order/42/state", "paid"),
          );
        }
        const first = await a.locks.try("order/42");
        expect(first).not.toBeNull();
        expect(await b.locks.try("order/42")).toBeNull();
        const { lock: next } = await queued(b, "order/42", {});
        expect(await isPending(next)).toBe(true);
        await first!.release();
        await (await next).release();
        for (const options of [{ mode: "shared" }, { permits: 2, of: 2 }] as const) {
          await (await a.locks.acquire("order/42", { ...options, timeout: "30s" })).release();
          const tried = await a.locks.try("order/42", options);
          expect(tried).not.toBeNull();
          await tried!.release();
        }
        expect(await dataOf(a)).toBe("paid");
      });

      test("keeps the data when the lock is stolen", async () => {
        const [a, b] = await two();
        await a.kv.put("order/42/state", "paid");
        const victim = await a.locks.acquire("order/42", { timeout: "30s" });
        await (await b.locks.acquire("order/42", { steal: true, timeout: "30s" })).release();
        await aborted(victim.signal);
        expect(await dataOf(a)).toBe("paid");
      });

      test("does not mistake the data for a leader or a candidate", async () => {
        const [a] = await two();
        await a.kv.put("order/42/state", "paid");
        const election = a.election("order/42", { value: "a" });
        expect(await election.leader()).toBeNull();
        await using _term = await election.campaign({ timeout: "30s" });
        expect((await election.leader())?.text).toBe("a");
        expect((await election.candidates()).map(({ text }) => text)).toEqual(["a"]);
        for await (const leader of election.observe()) {
          expect(leader?.text).toBe("a");
          break;
        }
      });
    });

    describe("permits", () => {
      const take = (permits: number, of = 3) => ({ permits, of });

      test("are granted up to their limit, in request order", async () => {
        const [a, b, c] = await three();
        const one = await a.locks.acquire("pool", take(1));
        const other = await b.locks.acquire("pool", take(1));
        const { lock: large } = await queued(c, "pool", take(3));
        const { lock: small } = await queued(a, "pool", take(1));
        expect(await isPending(small)).toBe(true); // One is free, but the large one asked first.
        await one.release();
        expect(await isPending(large)).toBe(true);
        await other.release();
        const held = await large;
        expect(await isPending(small)).toBe(true);
        await held.release();
        await (await small).release();
      });

      test("are shared by the tasks of one client, through one waiting entry", async () => {
        const [a] = await two();
        let holders = 0;
        let most = 0;
        let entriesMost = 0;
        await Promise.all(
          Array.from({ length: 12 }, () =>
            a.locks.request("pool", take(1), async () => {
              holders += 1;
              most = Math.max(most, holders);
              entriesMost = Math.max(entriesMost, await a.kv.count("pool/"));
              await sleep(10);
              holders -= 1;
            }),
          ),
        );
        expect(most).toBeGreaterThan(1);
        expect(most).toBeLessThanOrEqual(3);
        expect(entriesMost).toBeLessThanOrEqual(4);
      });

      // A waiter far back in the queue watches one of the waiters ahead of it instead of the whole queue.
      test("of a large pool never exceed the limit, and reach every waiter that does not give up", async () => {
        const of = 10;
        const observer = await clients.connect();
        const first = await observer.locks.acquire("pool", take(of, of));
        const giveUp = new AbortController();
        const held: number[] = [];
        let most = 0;
        const work = async ({ locks }: Client, at: number) => {
          const permits = 1 + (at % 3);
          const limit = at % 9 === 4 ? { signal: giveUp.signal } : {};
          await locks.request("pool", { ...take(permits, of), ...limit }, async () => {
            held.push(permits);
            most = Math.max(
              most,
              held.reduce((sum, each) => sum + each, 0),
            );
            await sleep(at % 4);
            held.splice(held.indexOf(permits), 1);
          });
        };
        const connect = () => clients.connect({ timeout: "1m", session: { ttl: "5m" } });
        const all = await Promise.all(Array.from({ length: 45 }, connect));
        const working = Promise.allSettled(all.map(work));
        await eventually(async () => expect(await observer.kv.count("pool/")).toBe(46));
        giveUp.abort();
        await first.release();
        const refused = (await working).filter(({ status }) => status === "rejected");
        expect(refused).toHaveLength(5);
        expect(most).toBeGreaterThan(3);
        expect(most).toBeLessThanOrEqual(of);
        await eventually(async () => expect(await observer.kv.count("pool/")).toBe(0));
      });

      test("with a different limit than the other holders' are rejected, and leave nothing behind", async () => {
        const [a, b] = await two();
        await using _held = await a.locks.acquire("pool", take(1, 3));
        const refusal = { code: "FAILED_PRECONDITION", outcome: "not-applied" };
        await expect(b.locks.acquire("pool", take(1, 5))).rejects.toMatchObject(refusal);
        await expect(b.locks.try("pool", take(1, 5))).rejects.toMatchObject(refusal);
        await expect(b.locks.acquire("pool", { mode: "shared" })).rejects.toMatchObject(refusal);
        await eventually(async () => expect(await a.kv.count("pool/")).toBe(1));
      });

      test("that are rejected do not affect requests that agree with the oldest entry", async () => {
        const [a, b] = await two();
        await using _held = await a.locks.acquire("pool", take(1, 3));
        // Simulates a rejected request, whose entry stays in the queue until it is deleted.
        const leaseId = await b.session.open();
        await b.kv.put("pool/misfit", JSON.stringify({ permits: 1, of: 5 }), { leaseId });
        await using _other = await b.locks.acquire("pool", { ...take(1, 3), timeout: "30s" });
      });

      test("and shared locks are granted to all tasks that try concurrently", async () => {
        const [a, b] = await two();
        const tries = (options: LockOptions) =>
          Promise.all(
            Array.from({ length: 8 }, (_, n) => (n % 2 === 0 ? a : b).locks.try("s", options)),
          );
        for (const options of [{ mode: "shared" }, take(1, 8)] as const) {
          const held = await tries(options);
          expect(held.filter((lock) => lock === null)).toEqual([]);
          await Promise.all(held.map((lock) => lock!.release()));
        }
        const some = await tries(take(1, 5));
        expect(some.filter((lock) => lock !== null)).toHaveLength(5);
        expect(await a.kv.count("s/")).toBe(5);
      });

      test("try takes the remaining permits, or nothing if there are too few", async () => {
        const [a, b] = await two();
        await using _held = await a.locks.acquire("pool", take(2));
        expect(await b.locks.try("pool", take(2))).toBeNull();
        await using rest = await b.locks.try("pool", take(1));
        expect(rest).not.toBeNull();
        expect(await a.kv.count("pool/")).toBe(2);
      });
    });

    describe("several names", () => {
      test("are held together at one fence, and freed together", async () => {
        const [a, b] = await two();
        const both = await a.locks.acquire(["acct/b", "acct/a"]);
        expect(both.names).toEqual(["acct/a", "acct/b"]);
        for (const key of both.keys) {
          expect((await a.kv.get(key))?.createRevision).toBe(both.fence.revision);
        }
        expect(await b.locks.try("acct/a")).toBeNull();
        expect(await b.locks.try(["acct/b", "acct/c"])).toBeNull();
        expect(await b.kv.count("acct/c/")).toBe(0);
        await both.verify();
        await both.kv.put("sum", "1");
        await both.release();
        expect(await a.kv.count("acct/")).toBe(0);
      });

      test("acquired in opposite orders by many tasks never deadlock", async () => {
        const all = await three();
        let holders = 0;
        const transfers = all.flatMap((client, at) =>
          Array.from({ length: 4 }, (_, n) => {
            const names = (at + n) % 2 === 0 ? ["x", "y"] : ["y", "x"];
            return client.locks.request(names, async () => {
              holders += 1;
              expect(holders).toBe(1);
              await sleep(2);
              holders -= 1;
            });
          }),
        );
        await Promise.all(transfers);
      });

      test("are all lost when one of them is, and the others are freed", async () => {
        const [a, b] = await two();
        const both = await a.locks.acquire(["x", "y"]);
        await b.kv.delete(both.keys[0]!);
        await aborted(both.signal);
        expect(both.signal.reason).toMatchObject({ code: "LOCK_LOST", reason: "deleted" });
        await (await b.locks.acquire("y", { timeout: "30s" })).release();
        await expect(both.kv.put("k", "v")).rejects.toMatchObject({ outcome: "not-applied" });
      });

      test("have one guard each, and no combined guard", async () => {
        const [a] = await two();
        await using both = await a.locks.acquire(["x", "y"]);
        expect(() => both.guard).toThrow(TypeError);
        const done = await a
          .txn()
          .if(...both.guards)
          .then(op.put("k", "v"))
          .commit();
        expect(done.succeeded).toBe(true);
      });

      test("leave nothing in any queue if the wait for one is cancelled", async () => {
        const [a, b] = await two();
        await using _held = await a.locks.acquire("y");
        const waiting = b.locks.acquire(["x", "y"], { timeout: 100 });
        await expect(waiting).rejects.toMatchObject({ code: "TIMEOUT" });
        await eventually(async () => expect(await a.kv.count("x/")).toBe(0));
        await eventually(async () => expect(await a.kv.count("y/")).toBe(1));
      });
    });

    describe("limits", () => {
      // Failure mode 18: a hung holder whose session is still renewed would keep the lock forever.
      test("a lock is lost after its maxHold, and the next waiter gets it", async () => {
        const { client: a, clock } = await clients.connectTimeless();
        const b = await clients.connect();
        const lock = await a.locks.acquire("l", { maxHold: "1s" });
        const { lock: next } = await queued(b, "l", {});
        clock.advance(1_000);
        expect(lock.signal.reason).toMatchObject({ reason: "max-hold" });
        await (await next).release();
        expect(await lock.release()).toBe("already-lost");
        expect(a.session.state).toBe("held");
      });

      test("contended resolves when another client or another task waits, and not before", async () => {
        const [a, b] = await two();
        const lock = await a.locks.acquire("l");
        expect(await isPending(lock.contended)).toBe(true);
        const { lock: next } = await queued(b, "l", {});
        await lock.contended;
        await lock.release();
        await (await next).release();
        const again = await a.locks.acquire("l");
        const local = a.locks.acquire("l");
        await again.contended;
        await again.release();
        await (await local).release();
      });

      test("a shared lock is not contended by its other shared holders", async () => {
        const [a, b] = await two();
        const lock = await a.locks.acquire("l", { mode: "shared" });
        const other = await b.locks.acquire("l", { mode: "shared" });
        expect(await isPending(lock.contended)).toBe(true);
        const { lock: writing } = await queued(b, "l", {});
        await lock.contended;
        await lock.release();
        await other.release();
        await (await writing).release();
      });
    });

    describe("contended", () => {
      /** A lock that was granted after `count` other entries had joined the queue behind it. */
      async function grantedBefore(name: string, count: number, value: string, options = {}) {
        const others = await clients.connect();
        const { client, faults } = await clients.connectFaulty({ session: { ttl: "10m" } });
        const first = await others.locks.acquire(name);
        const { lock: waiting } = await queued(client, name, options);
        await addEntries(others, name, value, count);
        for (let write = 0; write < 20; write++) await others.kv.put("unrelated", "");
        await first.release();
        return { lock: await waiting, others, faults };
      }

      test("receives about as many bytes before 300 waiters as before three", async () => {
        const bytesBefore = async (count: number) => {
          const { lock, faults } = await grantedBefore(`l${count}`, count, "{}");
          const bytes = faults.bytesReceived;
          await lock.contended;
          return faults.bytesReceived - bytes;
        };
        expect(await bytesBefore(300)).toBeLessThan(1_000 + (await bytesBefore(3)));
      });

      test.each([0, 3])(
        "after a long wait before %i readers, reports only a writer",
        async (count) => {
          const shared = { mode: "shared" };
          const { lock, others } = await grantedBefore(
            "l",
            count,
            '{"mode":"shared","pid":7}',
            shared,
          );
          expect(await isPending(lock.contended)).toBe(true);
          await addEntries(others, "l", "{}");
          await lock.contended;
        },
      );

      test("reports a waiter for permits, but not a request that takes the remaining ones", async () => {
        const [a, b] = await two();
        const lock = await a.locks.acquire("pool", { permits: 1, of: 2 });
        const { contended } = lock;
        await using _rest = await b.locks.acquire("pool", { permits: 1, of: 2 });
        expect(await isPending(contended)).toBe(true);
        const { lock: waiting } = await queued(b, "pool", { permits: 1, of: 2 });
        await contended;
        await lock.release();
        await (await waiting).release();
      });
    });

    describe("a name and one below it", () => {
      test("are not locked together while another client holds the upper one", async () => {
        const [a, b] = await two();
        const held = await a.locks.acquire("l");
        const both = b.locks.acquire(["l", "l/x"], { timeout: 200 });
        await expect(both).rejects.toMatchObject({ code: "TIMEOUT" });
        const delayed = b.locks.acquire(["l", "l/x"], { timeout: 200, delay: "2s" });
        await expect(delayed).rejects.toMatchObject({ code: "TIMEOUT" });
        await held.release();
        await eventually(async () => expect(await a.kv.count("l/")).toBe(0));
        const lock = await b.locks.acquire(["l", "l/x"], { timeout: "10s" });
        expect(await lock.release()).toBe("released");
      });
    });

    describe("steal", () => {
      test("takes the lock immediately: the holder is notified, a waiter loses its place, and the fence increases", async () => {
        const [a, b, c] = await three();
        const victim = await a.locks.acquire("l");
        const { lock: waiting } = await queued(b, "l", {});
        const thief = await c.locks.acquire("l", { steal: true, timeout: "30s" });
        expect(thief.fence.revision).toBeGreaterThan(victim.fence.revision);
        await aborted(victim.signal);
        expect(victim.signal.reason).toMatchObject({ code: "LOCK_LOST", reason: "stolen" });
        await expect(waiting).rejects.toMatchObject({ code: "LOCK_LOST" });
        await expect(victim.kv.put("k", "late")).rejects.toMatchObject({ outcome: "not-applied" });
        await thief.kv.put("k", "thief");
        expect(await thief.release()).toBe("released");
        expect(await a.kv.count("l/")).toBe(0);
      });

      test.each([2, 3])(
        "a steal that is interrupted at its transaction %i leaves nothing in the queue",
        async (last) => {
          const holder = await clients.connect();
          const held = await holder.locks.acquire("l");
          const { client, faults } = await clients.connectFaulty();
          await client.session.open();
          let txns = 0;
          const interrupt = new AbortController();
          // The third transaction deletes what the second attached to the stealer's lease.
          faults.faultOf = (path) => {
            if (path.endsWith("/Txn")) txns += 1;
            if (txns < last) return undefined;
            if (txns === 2) return "drop-answer";
            interrupt.abort();
            return "drop-request";
          };
          const stealing = client.locks.acquire("l", { steal: true, signal: interrupt.signal });
          await expect(stealing).rejects.toThrow();
          faults.faultOf = () => undefined;
          await eventually(async () => expect(await holder.kv.count("l/")).toBe(0));
          await expect(held.release()).rejects.toMatchObject({ code: "LOCK_LOST" });
        },
      );

      test("a steal that is cancelled midway leaves nothing in the queue", async () => {
        const holder = await clients.connect();
        const held = await holder.locks.acquire("l");
        const { client, faults } = await clients.connectFaulty();
        await client.session.open();
        faults.faultOf = (path) => (path.endsWith("/Range") ? "drop-request" : undefined);
        const stealing = client.locks.acquire("l", { steal: true, timeout: 200 });
        await expect(stealing).rejects.toMatchObject({ outcome: "not-applied" });
        await eventually(async () => expect(await holder.kv.count("l/")).toBe(1));
        await held.verify();
        await held.release();
      });

      test("takes it from a task of the same client too", async () => {
        const [a] = await two();
        const victim = await a.locks.acquire("l");
        const thief = await a.locks.acquire("l", { steal: true, timeout: "30s" });
        await aborted(victim.signal);
        expect(victim.signal.reason).toMatchObject({ reason: "stolen" });
        await thief.verify();
        await thief.release();
      });
    });

    describe("lock-delay", () => {
      test("a clean release is immediate, and leaves neither key nor lease", async () => {
        const [a, b] = await two();
        const leasesBefore = (await a.leases.list()).length;
        const lock = await a.locks.acquire("l", { delay: "1m" });
        expect(await a.kv.count("l/")).toBe(2);
        expect(await lock.release()).toBe("released");
        await (await b.locks.acquire("l", { timeout: "10s" })).release();
        expect(await a.kv.count("l/")).toBe(0);
        await eventually(async () =>
          expect((await a.leases.list()).length).toBeLessThanOrEqual(leasesBefore + 2),
        );
      });

      test("also applies after maxHold, because the holder still has work in progress", async () => {
        const a = await clients.connect({ session: SHORTEST_SESSION });
        const [b] = await two();
        const startedMs = performance.now();
        const lock = await a.locks.acquire("l", { delay: "1s", maxHold: 100 });
        await aborted(lock.signal);
        await (await b.locks.acquire("l", { timeout: "30s" })).release();
        expect(performance.now() - startedMs).toBeGreaterThan(1_100);
      });

      test("after a loss nobody gets the lock before the delay is over", async () => {
        const a = await clients.connect({ session: SHORTEST_SESSION });
        const b = await clients.connect();
        const lock = await a.locks.acquire("l", { delay: "1s", session: "own" });
        const { lock: next } = await queued(b, "l", {});
        const key = await b.kv.get(lock.key);
        const lostMs = performance.now();
        await b.leases.revoke(key!.leaseId);
        await aborted(lock.signal);
        await (await next).release();
        expect(performance.now() - lostMs).toBeGreaterThan(1_000);
      });
    });

    describe("reentrant", () => {
      test("a nested request of the same mode runs under the same lock, and does not release it", async () => {
        const { locks, kv } = await clients.connect();
        const reentrant = { reentrant: true };
        const fences = await locks.request("l", reentrant, async (outer) => {
          const inner = await locks.request("l", reentrant, (lock) => lock.fence.revision);
          expect(await kv.count("l/")).toBe(1);
          await outer.verify();
          return [outer.fence.revision, inner];
        });
        expect(fences[0]).toBe(fences[1]);
        expect(await kv.count("l/")).toBe(0);
      });

      test("an upgrade from shared to exclusive, which would wait for itself, is rejected", async () => {
        const { locks } = await clients.connect();
        const upgrading = locks.request("l", { reentrant: true, mode: "shared" }, () =>
          locks.request("l", { reentrant: true }, () => {}),
        );
        await expect(upgrading).rejects.toMatchObject({ code: "FAILED_PRECONDITION" });
      });

      test("another client's lock of the same name is not re-entered", async () => {
        const a = await clients.connect({ namespace: `${clients.namespace}a/` });
        const b = await clients.connect({ namespace: `${clients.namespace}b/` });
        const reentrant = { reentrant: true };
        const entries = await a.locks.request("l", reentrant, () =>
          b.locks.request("l", reentrant, () => b.kv.count("l/")),
        );
        expect(entries).toBe(1);
      });

      test("it is held until the last nested request has ended, awaited or not", async () => {
        const { locks } = await clients.connect();
        const reentrant = { reentrant: true };
        let inner: Promise<boolean> | undefined;
        await locks.request("l", reentrant, () => {
          inner = locks.request("l", reentrant, async (lock) => {
            await sleep(30);
            await lock.verify();
            return true;
          });
          return locks.request("l", reentrant, () => {}); // Ends first.
        });
        expect(await inner).toBe(true);
      });

      test("another task is not mistaken for the holder", async () => {
        const { locks } = await clients.connect();
        const order: string[] = [];
        const first = locks.request("l", { reentrant: true }, async () => {
          order.push("first in");
          await sleep(30);
          order.push("first out");
        });
        const second = locks.request("l", { reentrant: true }, () => order.push("second in"));
        await Promise.all([first, second]);
        expect(order).toEqual(["first in", "first out", "second in"]);
      });
    });

    test.each<{ why: string; name: string | string[]; options: object }>([
      { why: "no name", name: "", options: {} },
      { why: "an empty list of names", name: [], options: {} },
      { why: "too many names", name: Array.from({ length: 33 }, (_, n) => `n${n}`), options: {} },
      { why: "an unknown mode", name: "a", options: { mode: "read" } },
      { why: "permits without their number", name: "a", options: { permits: 1 } },
      { why: "more permits than there are", name: "a", options: { permits: 4, of: 3 } },
      { why: "half a permit", name: "a", options: { permits: 0.5, of: 3 } },
      { why: "permits of several names", name: ["a", "b"], options: { permits: 1, of: 3 } },
      { why: "permits and a mode", name: "a", options: { permits: 1, of: 3, mode: "shared" } },
      { why: "stolen permits", name: "a", options: { permits: 1, of: 3, steal: true } },
      { why: "a maxHold of zero", name: "a", options: { maxHold: 0 } },
      { why: "a delay without unit", name: "a", options: { delay: "soon" } },
    ])("$why: rejected immediately", async ({ name, options }) => {
      const { locks } = await clients.connect();
      const refused = await locks.acquire(name, options as LockOptions).catch((error) => error);
      expect(refused instanceof TypeError || refused instanceof RangeError).toBe(true);
    });
  },
  { sizes: [1] },
);
