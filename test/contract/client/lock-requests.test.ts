// @module-tag locks
// @module-tag needs/node
// @module-tag needs/servers
// @module-tag repeat/no-shortcuts

import { promiseHooks } from "node:v8";
import { connect } from "@conclave/client";
import { expect, test } from "vitest";
import { systemRuntime } from "../../../packages/client/src/host/system-runtime.ts";
import { clientsOf, HAS_SHORTCUTS } from "../../support/client-support.ts";
import { describeEachServer } from "../../support/each-server.ts";
import { eventually } from "../../support/eventually.ts";
import { ProcessCluster } from "../../support/process-cluster.ts";

const TXN = "/etcdserverpb.KV/Txn";

describeEachServer(
  "the requests of a lock",
  (server) => {
    const clients = clientsOf(server);

    test("concurrent tasks share one request to acquire and one to release, except on etcd", async () => {
      const { client, faults } = await clients.connectFaulty();
      const names = Array.from({ length: 10 }, (_, at) => `name-${at}`);
      await Promise.all(names.map((name) => client.locks.request(name, () => {})));
      expect(faults.calls.get(TXN)).toBe(server.kind === "etcd" ? 20 : 2);
      expect(await client.kv.count({ prefix: "name-" })).toBe(0);
    });

    test("a try does not overtake a release of the same turn", async () => {
      const client = await clients.connect();
      const lock = await client.locks.acquire("a");
      const other = client.locks.acquire("b");
      const releasing = lock.release();
      const next = await client.locks.try("a");
      // etcd may reorder the requests of one connection.
      if (server.kind !== "etcd") expect(next).not.toBeNull();
      await Promise.all([releasing, next?.release(), (await other).release()]);
    });

    test("only the reason of an ordinary release has no stack", async () => {
      const client = await clients.connect();
      const { stackTraceLimit } = Error;
      const released = await client.locks.request("a", ({ signal }) => signal);
      const lost = await client.locks.acquire("a");
      await client.kv.delete(lost.key);
      await lost.until();
      const hasStack = ({ reason }: AbortSignal) => /\n +at /.test(reason.stack);
      expect([hasStack(released), hasStack(lost.signal)]).toEqual([false, true]);
      expect(Error.stackTraceLimit).toBe(stackTraceLimit);
    });

    test("a free lock creates at most 31 promises", async () => {
      const { client } = await clients.connectTimeless();
      const body = async () => {};
      const counts: number[] = [];
      for (let round = 0; round < 10; round += 1) {
        let count = 0;
        const stop = promiseHooks.onInit(() => {
          count += 1;
        });
        await client.locks.request("job", body);
        stop();
        counts.push(count);
      }
      // The first opens the session, and the test runner creates promises too.
      expect(Math.min(...counts)).toBeLessThanOrEqual(31);
    });

    test("a name and one below it get different fences, and the upper one waits if it is the later", async () => {
      const client = await clients.connect();
      const [child, parent] = [client.locks.acquire("order/1"), client.locks.acquire("order")];
      const order: string[] = [];
      void parent.then(() => order.push("parent"));
      const held = await child;
      await eventually(async () => expect(await client.kv.count("order/")).toBe(2));
      order.push("released");
      await held.release();
      const { revision } = (await parent).fence;
      expect(revision).not.toBe(held.fence.revision);
      // The two requests are concurrent, and etcd applies them in either order.
      if (revision > held.fence.revision) expect(order).toEqual(["released", "parent"]);
    });

    test("a shared release reports the one lock that was lost", async () => {
      const client = await clients.connect();
      const locks = await Promise.all(["a", "b", "c"].map((name) => client.locks.acquire(name)));
      await client.kv.delete(locks[1]!.key);
      const results = await Promise.all(
        locks.map((lock) => lock.release().catch(({ code }) => code)),
      );
      expect(results).toEqual(["released", "LOCK_LOST", "released"]);
    });

    test("a lock is retained again after one wait, although its release ran in the background", async () => {
      const [client, other] = [await clients.connect(), await clients.connect()];
      const use = () =>
        client.locks.request("job", { retain: "1h" }, ({ fence }) => fence.revision);
      for (let round = 1; round <= 10; round++) {
        const held = await other.locks.acquire("job");
        const waiting = use();
        await eventually(async () => expect(await other.kv.count("job/")).toBe(2));
        await held.release();
        await waiting;
        expect(await use()).toBe(await use());
      }
    });

    test("a try follows the client's own release in the background, also of a nested name", async () => {
      const { locks } = await clients.connect();
      for (let round = 1; round <= 5; round++) {
        for (const name of ["job", "job/1"]) {
          for (const take of [() => locks.try("job"), () => locks.tryFor("job", "1m")]) {
            await locks.request(name, { releaseInBackground: true }, () => {});
            const lock = await take();
            expect(lock).not.toBeNull();
            await lock!.release();
          }
        }
      }
    });

    test("the watch of a waiter leaves no timer that delays the exit after close", async () => {
      const holder = await clients.connect();
      const system = systemRuntime();
      const pending = new Set<{ readonly delayMs: number }>();
      const setTimer = (delayMs: number, callback: () => void) => {
        const own = { delayMs };
        pending.add(own);
        const timer = system.clock.setTimer(delayMs, () => pending.delete(own) && callback());
        return { cancel: () => pending.delete(own) && timer.cancel() };
      };
      const runtime = { ...system, clock: { ...system.clock, setTimer } };
      const { client } = await clients.connectThrough((channel) => channel, {}, runtime);
      await holder.locks.acquire("job");
      const waiting = expect(client.locks.acquire("job")).rejects.toMatchObject({ code: "CLOSED" });
      await eventually(async () => expect(await holder.kv.count("job/")).toBe(2));
      await client.locks.request("other", { retain: "1h" }, () => {});
      await Promise.all([client.close(), waiting]);
      expect([...pending]).toEqual([]);
    });

    test("a waiter near the front sends one request to acquire, and reads only on etcd", async () => {
      const holder = await clients.connect();
      const { client, faults } = await clients.connectFaulty();
      for (let round = 1; round <= 3; round++) {
        const held = await holder.locks.acquire("job");
        const waiting = client.locks.acquire("job");
        await eventually(async () => expect(await holder.kv.count("job/")).toBe(2));
        await held.release();
        await (await waiting).release();
        expect(faults.calls.get(TXN)).toBe(
          (server.kind === "etcd" || !HAS_SHORTCUTS ? 3 : 2) * round,
        );
      }
    });
  },
  { sizes: [1] },
);

test("a lock is retained without permission for its parent name", async () => {
  await using cluster = await ProcessCluster.start({ kind: "conclave" });
  await using anonymous = await connect(cluster.endpoints, { timeout: "1m" });
  const { users } = anonymous;
  for (const name of ["root", "clerk"]) {
    await users.add(name, "secret");
    await users.addRole(name);
    await users.grantRole(name, name);
  }
  await users.grantPermission("clerk", "readwrite", { prefix: "app/job/" });
  await users.enableAuth();
  const auth = { username: "clerk", password: "secret" };
  await using clerk = await connect(cluster.endpoints, { auth, timeout: "1m" });
  const use = () => clerk.locks.request("app/job", { retain: "1h" }, ({ fence }) => fence.revision);
  const fence = await use();
  // This refusal follows that of the lock's own watch on the parent.
  await expect(clerk.watch("app/").next()).rejects.toMatchObject({ code: "PERMISSION_DENIED" });
  expect(await use()).toBe(fence);
}, 60_000);
