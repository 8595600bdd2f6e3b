// @module-tag locks
// @module-tag shutdown
// @module-tag needs/node
// @module-tag needs/servers
// @module-tag repeat/no-shortcuts

import { setTimeout as sleep } from "node:timers/promises";
import { seededPrng } from "@conclave/base";
import { testSeed } from "@conclave/base/testing";
import {
  type Client,
  compare,
  type Lock,
  LockLostError,
  type LockOptions,
  op,
} from "@conclave/client";
import { simulate } from "@conclave/testing";
import { describe, expect, test } from "vitest";
import type { UnaryFault } from "../../../packages/client/src/testing/faulty-caller.ts";
import { aborted, clientsOf, HAS_SHORTCUTS, idle } from "../../support/client-support.ts";
import { describeEachServer } from "../../support/each-server.ts";
import { eventually } from "../../support/eventually.ts";

const TXN = "/etcdserverpb.KV/Txn";
const LEASE_REVOKE = "/etcdserverpb.Lease/LeaseRevoke";

describeEachServer(
  "SDK locks",
  (server) => {
    const clients = clientsOf(server);

    test("one holder at a time, in request order, with increasing fences", async () => {
      const [a, b, c] = [await clients.connect(), await clients.connect(), await clients.connect()];
      const order: string[] = [];
      const fences: string[] = [];
      let holders = 0;
      const allAsked = Promise.withResolvers<void>();
      const hold = (name: string) => async (lock: { fence: { toString(): string } }) => {
        holders += 1;
        expect(holders).toBe(1);
        order.push(name);
        fences.push(String(lock.fence));
        await allAsked.promise;
        holders -= 1;
      };
      const requests: Promise<void>[] = [];
      for (const [name, client] of Object.entries({ a, b, c })) {
        requests.push(client.locks.request("l", hold(name)));
        await eventually(async () => expect(await a.kv.count("l/")).toBe(requests.length));
      }
      allAsked.resolve();
      await Promise.all(requests);
      expect(order).toEqual(["a", "b", "c"]);
      expect([...fences].sort()).toEqual(fences);
      expect(await a.kv.count("l/")).toBe(0);
    });

    test("request returns what the body returned, and frees the lock when the body throws", async () => {
      const { locks, kv } = await clients.connect();
      expect(await locks.request("l", () => 42)).toBe(42);
      const failing = locks.request("l", () => {
        throw new Error("the body's own");
      });
      await expect(failing).rejects.toThrow("the body's own");
      expect(await kv.count("l/")).toBe(0);
    });

    test("an uncontended lock costs one round trip to acquire and one to release", async () => {
      const { client, faults } = await clients.connectFaulty();
      await client.session.open();
      const before = [...faults.calls.values()].reduce((sum, count) => sum + count, 0);
      await client.locks.request("l", () => {});
      const after = [...faults.calls.values()].reduce((sum, count) => sum + count, 0);
      expect(after - before).toBe(2);
    });

    // Failure mode 16.
    test("many tasks of one client put a few entries into the queue, and take turns", async () => {
      const { locks, kv } = await clients.connect();
      const order: number[] = [];
      let entriesMax = 0;
      await Promise.all(
        Array.from({ length: 20 }, (_, task) =>
          locks.request("l", async () => {
            order.push(task);
            entriesMax = Math.max(entriesMax, await kv.count("l/"));
          }),
        ),
      );
      expect(order).toEqual([...Array(20).keys()]);
      // etcd can apply a release after the creation that was sent along with it.
      expect(entriesMax).toBeLessThanOrEqual(server.kind === "etcd" ? 9 : 8);
    });

    test("try acquires a free lock, and returns null for a held one without leaving anything behind", async () => {
      const [a, b] = [await clients.connect(), await clients.connect()];
      const lock = await a.locks.try("l");
      expect(lock).not.toBeNull();
      const { revision } = await b.kv.getAll("l/");
      expect(await b.locks.try("l")).toBeNull();
      expect(await a.locks.try("l")).toBeNull();
      expect((await b.kv.getAll("l/")).revision).toBe(revision);
      expect(await lock?.release()).toBe("released");
      await using again = await b.locks.try("l");
      expect(again).not.toBeNull();
    });

    test.each([
      { how: "its timeout", code: "TIMEOUT", options: () => ({ timeout: 80 }) },
      {
        how: "its signal",
        code: "CANCELLED",
        options: () => ({ signal: AbortSignal.timeout(80) }),
      },
    ])("a wait that $how ends leaves nothing in the queue", async ({ code, options }) => {
      const [a, b] = [await clients.connect(), await clients.connect()];
      await using held = await a.locks.acquire("l");
      await expect(b.locks.acquire("l", options())).rejects.toMatchObject({
        code,
        outcome: "not-applied",
      });
      await eventually(async () => expect(await a.kv.count("l/")).toBe(1));
      held.assert();
    });

    // Failure mode 8: a create that succeeded but whose response was lost must not block everyone.
    test("an acquisition whose response is lost finds its entry and holds the lock", async () => {
      const { client, faults } = await clients.connectFaulty();
      await client.session.open();
      faults.failNext(TXN, "drop-answer");
      await client.locks.request("l", async (lock) => {
        expect(await client.kv.count("l/")).toBe(1);
        await lock.verify();
      });
      expect(await client.kv.count("l/")).toBe(0);
    });

    test("an acquisition whose request is lost is retried", async () => {
      const { client, faults } = await clients.connectFaulty();
      await client.session.open();
      faults.failNext(TXN, "drop-request");
      await client.locks.request("l", async () => {
        expect(await client.kv.count("l/")).toBe(1);
      });
    });

    test("a try whose response is lost is resolved by reading its key", async () => {
      const { client, faults } = await clients.connectFaulty();
      await client.session.open();
      faults.failNext(TXN, "drop-answer");
      await using lock = await client.locks.try("l");
      expect(lock).not.toBeNull();
    });

    // Failure mode 21.
    test("a release whose response is lost is retried, and still counts as a release", async () => {
      const { client, faults } = await clients.connectFaulty();
      const lock = await client.locks.acquire("l");
      faults.failNext(TXN, "drop-answer");
      expect(await lock.release()).toBe("released");
      expect(await lock.release()).toBe("released");
      expect(await client.kv.count("l/")).toBe(0);
    });

    test("a failed release is retried in the background, and masks no error", async () => {
      const { client, faults } = await clients.connectFaulty();
      await client.session.open();
      const failing = client.locks.request("l", () => {
        faults.faultOf = () => "drop-request";
        throw new Error("the body's own");
      });
      await expect(failing).rejects.toThrow("the body's own");
      faults.faultOf = () => undefined;
      await eventually(async () => expect(await client.kv.count("l/")).toBe(0));
    });

    test("a signal that is first read after the lock has ended carries the reason", async () => {
      const { locks, kv } = await clients.connect();
      const released = await locks.acquire("l");
      await released.release();
      expect(released.signal.aborted).toBe(true);
      expect(released.signal.reason).toMatchObject({ code: "CLOSED" });
      const lost = await locks.acquire("l");
      await kv.delete(lost.key);
      await expect(lost.verify()).rejects.toThrow(LockLostError);
      expect(lost.signal.reason).toMatchObject({ code: "LOCK_LOST", reason: "deleted" });
      expect(await lost.release()).toBe("already-lost");
      expect(lost.signal.reason).toBeInstanceOf(LockLostError);
    });

    describe("tasks of one client", () => {
      /** Tasks that request the lock one after another. `entered` resolves when all of them are queued. */
      async function asking(client: Client, count: number, options: LockOptions = {}) {
        const before = await client.kv.count("l/");
        const waiting = Array.from({ length: count }, () => client.locks.acquire("l", options));
        for (const each of waiting) each.catch(() => {}); // The test that awaits it sees the error.
        const allStand = async () => expect(await client.kv.count("l/")).toBe(before + count);
        await eventually(allStand, 10_000, 1);
        return waiting;
      }

      test.runIf(HAS_SHORTCUTS)(
        "hand the lock over on release, before any response, with increasing fences",
        async () => {
          const { client, faults } = await clients.connectTimeless();
          const warmUp = await asking(client, 2); // The first waiter loads the waiting code.
          for (const each of warmUp) await (await each).release();
          const first = await client.locks.acquire("l");
          const [waiting] = await asking(client, 1);
          await idle(client, faults); // A read can show the entry before its creation has a response.
          const releasing = first.release();
          let second: Lock | null = null;
          void waiting!.then((lock) => {
            second = lock;
          });
          for (let turn = 0; turn < 50; turn += 1) await Promise.resolve(); // No response arrives in the meantime.
          expect(second).not.toBeNull();
          expect(second!.fence > first.fence).toBe(true);
          await second!.verify();
          expect(await releasing).toBe("released");
          expect(await second!.release()).toBe("released");
          expect(await client.kv.count("l/")).toBe(0);
        },
      );

      test("hold the lock one at a time, in request order, even if requests and responses are lost", async () => {
        const { client, faults } = await clients.connectFaulty();
        await client.session.open();
        const prng = seededPrng(testSeed());
        const faultOfOne = (): UnaryFault | undefined => {
          const drawn = prng.nextUint32() % 10;
          if (drawn === 0) return "drop-request";
          return drawn === 1 ? "drop-answer" : undefined;
        };
        faults.faultOf = (path) => (path === TXN ? faultOfOne() : undefined);
        const order: number[] = [];
        const fences: number[] = [];
        let holders = 0;
        await Promise.all(
          Array.from({ length: 40 }, (_, task) =>
            client.locks.request("l", async (lock) => {
              holders += 1;
              expect(holders).toBe(1);
              order.push(task);
              fences.push(lock.fence.revision);
              if (task % 3 === 0) await client.kv.get("l");
              holders -= 1;
            }),
          ),
        );
        expect(order).toEqual([...Array(40).keys()]);
        expect(fences).toEqual([...fences].sort((a, b) => a - b));
      });

      test.runIf(HAS_SHORTCUTS)(
        "that request concurrently cost one round trip each to acquire and to release, if requests stay in order",
        async () => {
          const { client, faults } = await clients.connectTimeless();
          await client.session.open();
          const tasks = Array.from({ length: 8 }, () => client.locks.request("l", () => {}));
          await Promise.all(tasks);
          const requests = faults.calls.get(TXN)!;
          if (server.kind === "conclave") expect(requests).toBe(16);
          else expect(requests).toBeLessThanOrEqual(32); // A retry, or one more read.
        },
      );

      test("do not overtake another client's waiter that arrived between them", async () => {
        const [a, b] = [await clients.connect(), await clients.connect()];
        const first = await a.locks.acquire("l");
        const [between] = await asking(b, 1);
        const [second] = await asking(a, 1);
        await first.release();
        const other = await between!;
        expect(await Promise.race([second, other.verify()])).toBe(undefined);
        await other.release();
        await using lock = await second!;
        expect(lock.fence > other.fence).toBe(true);
      });

      test("do not take over from a task that releases a lock whose name is below theirs", async () => {
        const { client: a, clock } = await clients.connectTimeless();
        const b = await clients.connect();
        const held = await b.locks.acquire("l");
        const below = await a.locks.acquire("l/x");
        const [waiting] = await asking(a, 1);
        await below.release();
        const isOurs = waiting!.then(() => "ours");
        expect(await Promise.race([isOurs, held.verify().then(() => "theirs")])).toBe("theirs");
        clock.advance(60); // Longer than an entry is trusted without a check.
        expect(await Promise.race([isOurs, held.verify().then(() => "theirs")])).toBe("theirs");
        await held.release();
        await (await waiting!).release();
      });

      test.each<[string, (lock: Lock) => void]>([
        [
          "a guarded write has no response yet",
          // It may arrive too late and be rejected.
          (lock) => void lock.kv.put("state", "first").catch(() => {}),
        ],
        ["conditions on the hold were handed out", (lock) => void lock.guard],
      ])(
        "wait for the response to the release while %s, because a write of the former holder may still arrive",
        async (_what, use) => {
          const { client, faults } = await clients.connectFaulty();
          const warmUp = await asking(client, 2);
          for (const each of warmUp) await (await each).release();
          const first = await client.locks.acquire("l");
          const [waiting] = await asking(client, 1);
          let isHeld = false;
          const second = waiting!.then((lock) => {
            isHeld = true;
            return lock;
          });
          use(first);
          const before = faults.calls.get(TXN)!;
          const releasing = first.release();
          for (let turn = 0; turn < 50; turn += 1) await Promise.resolve(); // No response arrives in the meantime.
          expect(isHeld).toBe(false);
          expect(await releasing).toBe("released");
          await (await second).kv.put("state", "second");
          expect(faults.calls.get(TXN)! - before).toBeLessThanOrEqual(4); // At most one read in addition to the writes.
          expect((await client.kv.get("state"))?.text).toBe("second");
          await (await second).release();
        },
      );

      test("queue behind an earlier task whose session is not open yet", async () => {
        const client = await clients.connect();
        await client.session.open();
        const order: string[] = [];
        const first = client.locks.request("l", { session: "own" }, () => void order.push("own"));
        const second = client.locks.request("l", () => void order.push("shared"));
        await Promise.all([first, second]);
        expect(order).toEqual(["own", "shared"]);
      });

      test("continue behind a task that stopped waiting", async () => {
        const client = await clients.connect();
        const first = await client.locks.acquire("l");
        const giveUp = new AbortController();
        const [impatient] = await asking(client, 1, { signal: giveUp.signal });
        const [patient] = await asking(client, 1);
        giveUp.abort();
        await expect(impatient).rejects.toMatchObject({ code: "CANCELLED" });
        expect(await first.release()).toBe("released");
        await using lock = await patient!;
        await lock.verify();
      });

      test("do not take over from a task that lost the lock, but wait until it is free", async () => {
        const { client, clock } = await clients.connectTimeless();
        const first = await client.locks.acquire("l", { maxHold: "1s" });
        const [waiting] = await asking(client, 1);
        clock.advance(1_000);
        expect(first.signal.reason).toMatchObject({ reason: "max-hold" });
        await using second = await waiting!;
        await second.verify();
        expect(await client.kv.get(first.key)).toBeNull();
      });

      // Failure mode 4.
      test("whose own entry was deleted while they waited for each other do not take over", async () => {
        const { client: a, clock } = await clients.connectTimeless();
        const b = await clients.connect();
        const first = await a.locks.acquire("l");
        const [waiting] = await asking(a, 1);
        const { items } = await b.kv.getAll("l/");
        for (const { key, keyText } of items) if (keyText !== first.key) await b.kv.delete(key);
        clock.advance(60); // Longer than an entry is trusted without a check.
        expect(await first.release()).toBe("released");
        await expect(waiting).rejects.toMatchObject({ code: "LOCK_LOST", reason: "deleted" });
        expect(await a.kv.count("l/")).toBe(0);
      });

      test("take over even if the preceding release was lost, and leave nothing of it behind", async () => {
        const { client, faults } = await clients.connectFaulty();
        const first = await client.locks.acquire("l");
        const [waiting] = await asking(client, 1);
        faults.failNext(TXN, "drop-request");
        expect(await first.release()).toBe("released");
        await using lock = await waiting!;
        await lock.verify();
        await eventually(async () => expect(await client.kv.count("l/")).toBe(1));
      });

      test("take over from a task that acquired the lock with try", async () => {
        const client = await clients.connect();
        const first = await client.locks.try("l");
        const [waiting] = await asking(client, 1);
        expect(await first!.release()).toBe("released");
        await using lock = await waiting!;
        expect(lock.fence > first!.fence).toBe(true);
      });

      test("still send requests concurrently after a try failed during another task's request", async () => {
        const { client, faults } = await clients.connectFaulty();
        const other = await clients.connect();
        const held = await other.locks.acquire("l");
        const trying = client.locks.try("l");
        const waiting = client.locks.acquire("l");
        expect(await trying).toBeNull();
        await held.release();
        await (await waiting).release();
        const before = faults.calls.get(TXN)!;
        const tasks = Array.from({ length: 8 }, () => client.locks.request("l", () => {}));
        for (let turn = 0; turn < 50; turn += 1) await Promise.resolve(); // No response arrives in the meantime.
        expect(faults.calls.get(TXN)! - before).toBe(server.kind === "etcd" ? 1 : 8);
        await Promise.all(tasks);
      });

      test("that wait for more than their predecessor wait for all tasks ahead, and later tasks wait for them", async () => {
        const client = await clients.connect();
        const first = await client.locks.acquire("l");
        const order: string[] = [];
        const hold = (what: string) => () => void order.push(what);
        const all = [
          client.locks.request("l", hold("exclusive")),
          client.locks.request("l", { mode: "shared" }, hold("shared")),
          client.locks.request(["l", "m"], hold("two names")),
          client.locks.request("l", hold("exclusive again")),
        ];
        await first.release();
        await Promise.all(all);
        expect(order).toEqual(["exclusive", "shared", "two names", "exclusive again"]);
      });
    });

    test("consecutive locks reuse one key, because every deleted key stays in the server's index", async () => {
      const { locks } = await clients.connect();
      const keys = new Set<string>();
      const fences = new Set<string>();
      for (let time = 0; time < 5; time += 1) {
        await locks.request("l", (lock) => {
          keys.add(lock.key);
          fences.add(`${lock.fence}`);
        });
        await using tried = await locks.try("l");
        keys.add(tried!.key);
        expect(await locks.try("l")).toBeNull();
      }
      expect(keys.size).toBe(1);
      expect(fences.size).toBe(5);
      await using one = await locks.acquire(["l", "m"], { mode: "shared" });
      await using other = await locks.acquire(["l", "m"], { mode: "shared" });
      expect(new Set([...one.keys, ...other.keys]).size).toBe(4);
    });

    // Requests in flight still act on the old key.
    test.each<[string, UnaryFault, "acquire" | "release"]>([
      ["an acquisition whose response was lost", "drop-answer", "acquire"],
      ["an acquisition that was lost", "drop-request", "acquire"],
      ["a release whose response was lost", "drop-answer", "release"],
      ["a release that was lost", "drop-request", "release"],
    ])("after %s the next lock uses a new key", async (_what, fault, lost) => {
      const { client, faults } = await clients.connectFaulty();
      await client.session.open();
      if (lost === "acquire") faults.failNext(TXN, fault);
      const first = await client.locks.acquire("l");
      if (lost === "release") faults.failNext(TXN, fault);
      await first.release();
      await using second = await client.locks.acquire("l");
      expect(second.key).not.toBe(first.key);
      expect(second.fence > first.fence).toBe(true);
    });

    test("after a lost lock the next one uses a new key", async () => {
      const { client } = await clients.connectFaulty();
      const lost = await client.locks.acquire("l");
      await client.kv.delete(lost.key);
      await expect(lost.release()).rejects.toMatchObject({ code: "LOCK_LOST" });
      await using next = await client.locks.acquire("l");
      expect(next.key).not.toBe(lost.key);
    });

    // Failure mode 25.
    test("a holder whose key an administrator deletes is notified immediately, and request rejects", async () => {
      const [a, b] = [await clients.connect(), await clients.connect()];
      const outcome = a.locks.request("l", async (lock) => {
        await sleep(80);
        await b.kv.delete(lock.key);
        await aborted(lock.signal);
        expect(lock.signal.reason).toMatchObject({ code: "LOCK_LOST", reason: "deleted" });
        expect(lock.remaining()).toBe(0);
        expect(() => lock.assert()).toThrow(LockLostError);
        return "done";
      });
      await expect(outcome).rejects.toMatchObject({ code: "LOCK_LOST", reason: "deleted" });
    });

    test("a holder whose key is overwritten learns that the lock was stolen", async () => {
      const [a, b] = [await clients.connect(), await clients.connect()];
      const lock = await a.locks.acquire("l");
      await b.kv.put(lock.key, "mine now");
      await aborted(lock.signal);
      expect(lock.signal.reason).toMatchObject({ reason: "stolen" });
      expect(await lock.release()).toBe("already-lost");
    });

    test("request rejects if the key was briefly gone, even though the body returned", async () => {
      const [a, b] = [await clients.connect(), await clients.connect()];
      const outcome = a.locks.request("l", (lock) => b.kv.delete(lock.key));
      await expect(outcome).rejects.toMatchObject({ code: "LOCK_LOST", outcome: "unknown" });
    });

    // Failure mode 4: a waiter whose own key was deleted must not acquire the lock when its predecessor leaves.
    test("a waiter whose own key is deleted stops waiting with LOCK_LOST", async () => {
      const [a, b] = [await clients.connect(), await clients.connect()];
      await using held = await a.locks.acquire("l");
      const waiting = b.locks.acquire("l");
      const refused = expect(waiting).rejects.toMatchObject({ code: "LOCK_LOST" });
      const own = await eventually(async () => {
        const { items } = await a.kv.getAll("l/");
        const other = items.find(({ keyText }) => keyText !== held.key);
        if (other === undefined) throw new Error("not queued yet");
        return other;
      });
      await a.kv.delete(own.key);
      await refused;
    });

    test("when an entry in the middle of the queue is deleted, its successor waits for the next one ahead", async () => {
      const [a, b, c] = [await clients.connect(), await clients.connect(), await clients.connect()];
      const queued = async (count: number) =>
        eventually(async () => expect(await a.kv.count("l/")).toBe(count));
      const held = await a.locks.acquire("l");
      const giveUp = new AbortController();
      const middle = b.locks.acquire("l", { signal: giveUp.signal });
      await queued(2);
      const last = c.locks.acquire("l");
      await queued(3);
      giveUp.abort();
      await expect(middle).rejects.toMatchObject({ code: "CANCELLED" });
      await queued(2);
      expect(held.remaining()).toBeGreaterThan(0);
      await held.release();
      expect(await (await last).release()).toBe("released");
    });

    // Failure mode 1.
    test("lock.kv writes while the lock is held, and is rejected by the server afterwards", async () => {
      const [a, b] = [await clients.connect(), await clients.connect()];
      const lock = await a.locks.acquire("l");
      await lock.kv.put("state", "1");
      const [put, read] = await lock.kv.commit([op.put("state", "2"), op.get("state")]);
      expect([read?.text, read?.modRevision]).toEqual(["2", put.revision]);
      await b.kv.delete(lock.key);
      await expect(lock.kv.put("state", "3")).rejects.toMatchObject({
        code: "LOCK_LOST",
        outcome: "not-applied",
      });
      expect((await b.kv.get("state"))?.text).toBe("2");
    });

    test("the guard of a lock can be used as a condition in any transaction", async () => {
      const client = await clients.connect();
      const lock = await client.locks.acquire("l");
      const write = client.txn().if(lock.guard, compare("x").absent()).then(op.put("x", "1"));
      expect((await write.commit()).succeeded).toBe(true);
      await lock.release();
      expect((await client.txn().if(lock.guard).commit()).succeeded).toBe(false);
    });

    test("verify asks the server, and detects a lost lock", async () => {
      const [a, b] = [await clients.connect(), await clients.connect()];
      const lock = await a.locks.acquire("l");
      await lock.verify();
      await b.kv.delete(lock.key);
      await expect(lock.verify()).rejects.toMatchObject({ code: "LOCK_LOST", reason: "deleted" });
    });

    test("a lock on its own session survives the loss of the shared one", async () => {
      const client = await clients.connect();
      const shared = await client.locks.acquire("shared");
      const own = await client.locks.acquire("own", { session: "own" });
      await client.leases.revoke(await client.session.open());
      await aborted(shared.signal);
      own.assert();
      await own.verify();
      expect(await own.release()).toBe("released");
    });

    test("a client whose shared session was lost opens a new one on its next use", async () => {
      const client = await clients.connect();
      const first = client.session;
      await client.locks.request("l", () => {});
      await first.close();
      expect(client.session.state).toBe("lost");
      await client.locks.request("l", (lock) => lock.verify());
      expect(client.session).not.toBe(first);
      expect(client.session.state).toBe("held");
    });

    // Failure mode 20.
    test("closing a client releases its locks immediately, in one call, after their signals have aborted", async () => {
      const { client, faults } = await clients.connectFaulty({ session: { ttl: "1h" } });
      const other = await clients.connect();
      const lock = await client.locks.acquire("l");
      const next = other.locks.acquire("l");
      await client.close();
      expect(lock.signal.reason).toMatchObject({ code: "LOCK_LOST", reason: "shutdown" });
      expect(faults.calls.get(LEASE_REVOKE)).toBe(1);
      await (await next).release();
    });

    test("a retained lock is used again without a request, and released for a waiter", async () => {
      const { client, faults } = await clients.connectFaulty();
      const use = () => client.locks.request("l", { retain: "1h" }, ({ fence }) => fence.revision);
      const fence = await use();
      expect(await use()).toBe(fence);
      expect(faults.calls.get(TXN)).toBe(1);
      // Like a Go client, which only puts its key and waits.
      const other = await clients.connect();
      const leaseId = await other.session.open();
      const key = `l/${leaseId.toString(16)}`;
      const taken = other.kv.put(key, "", { leaseId }).then(async () => {
        await eventually(async () => {
          const { items } = await other.kv.getAll("l/", { sort: { by: "create" } });
          expect(items[0]!.keyText).toBe(key);
        });
        await other.kv.delete(key);
      });
      while ((await use()) === fence); // The loop awaits no I/O.
      await taken;
    });

    test("a queue entry identifies its waiter", async () => {
      const { locks, kv } = await clients.connect();
      await using lock = await locks.acquire("l", { label: "nightly run" });
      expect((await kv.get(lock.key))?.json()).toMatchObject({
        pid: process.pid,
        label: "nightly run",
      });
    });
  },
  { sizes: [1] },
);

// Simulated, because the read that explains a timeout has a short timeout of its own.
test("a timeout of a client that holds another lock names the option that finds deadlocks", () =>
  simulate({ members: 1, seed: 1 }, async (sim) => {
    const [a, b] = [sim.client(), sim.client()];
    await using _first = await a.locks.acquire("first");
    await using _second = await b.locks.acquire("second");
    const waiting = a.locks.acquire("second", { timeout: 100 });
    await expect(waiting).rejects.toThrow("pass that lock as { within: lock }");
  }));
