// @module-tag locks
// @module-tag needs/node
// @module-tag needs/servers
// @module-tag repeat/no-shortcuts

/** A waiter whose timeout ends before it has learned of a release, on each kind of server. */
import type { Client, LockName, LockOptions } from "@conclave/client";
import { KeyValue } from "@conclave/wire";
import { expect, test } from "vitest";
import { ETCD_QUEUE_KEYS_MAX } from "../../../packages/client/src/ownership/acquisition/last-attempt.ts";
import { scopeOf } from "../../../packages/server/src/api/releases.ts";
import { clientsOf } from "../../support/client-support.ts";
import { describeEachServer } from "../../support/each-server.ts";
import { eventually } from "../../support/eventually.ts";
import { HeldCaller } from "./failure-modes/held-caller.ts";
import { TappedCaller } from "./failure-modes/tapped-caller.ts";

const TIMEOUT_MS = 100;
const TXN = "/etcdserverpb.KV/Txn";
const PERMIT = { permits: 1, of: 2 };
const NAMES = Array.from({ length: 32 }, (_, at) => (at === 0 ? "job" : `item-${at}`));

describeEachServer("the last attempt of a waiter", (server) => {
  const clients = clientsOf(server);

  /** Queues a waiter that receives no watch events, and whose time passes only in `timeOut`. */
  async function queue(other: Client, name: LockName = "job", options: LockOptions = {}) {
    const { client, caller, clock } = await clients.connectTimelessThrough(
      (channel) =>
        new HeldCaller(
          new TappedCaller(channel, ({ path, deliver }) => path.endsWith("/Watch") || deliver()),
        ),
      { session: { ttl: "1h" } },
    );
    const isWatching = Promise.withResolvers<void>();
    const stream = caller.stream.bind(caller);
    caller.stream = (...call) => {
      if (call[0].endsWith("/Watch")) isWatching.resolve();
      return stream(...call);
    };
    const result = client.locks.acquire(name, { ...options, timeout: TIMEOUT_MS });
    result.catch(() => {});
    await isWatching.promise;
    const timeOut = () => {
      clock.advance(TIMEOUT_MS);
      return result;
    };
    return { client, caller, clock, timeOut, keyCount: () => other.kv.count({ prefix: "" }) };
  }

  /** As Go's `concurrency.Mutex` and `etcdctl lock` write it. */
  async function putGoEntry(client: Client, name = "job"): Promise<string> {
    const { leaseId } = await client.leases.grant("1m");
    const key = `${name}/${leaseId.toString(16)}`;
    await client.kv.put(key, "", { leaseId });
    return key;
  }

  test.for([
    { title: "one name", name: "job", options: {} },
    { title: "32 names with a delay", name: NAMES, options: { delay: "1s" } },
  ] as const)("grants $title if the holder has left", async ({ name, options }) => {
    const other = await clients.connect();
    const goKey = await putGoEntry(other);
    const { timeOut, keyCount } = await queue(other, name, options);
    await other.kv.delete(goKey);
    const lock = await timeOut();
    await lock.kv.put("state", "written");
    expect(await lock.release()).toBe("released");
    expect(await keyCount()).toBe(1);
  });

  test.for([
    { title: "one name", name: "job", options: {} },
    { title: "32 names with a delay", name: NAMES, options: { delay: "1s" } },
  ] as const)("deletes $title behind a Go mutex, and names it", async ({ name, options }) => {
    const other = await clients.connect();
    const key = await putGoEntry(other);
    const { timeOut, keyCount } = await queue(other, name, options);
    await expect(timeOut()).rejects.toMatchObject({ code: "TIMEOUT", holder: { key } });
    expect(await keyCount()).toBe(1);
  });

  test("does not grant it behind an entry that was too far ahead for it to see", async () => {
    const other = await clients.connect();
    const key = await putGoEntry(other, "job/nested");
    const between: string[] = [];
    for (let count = 0; count < 5; count += 1) between.push(await putGoEntry(other));
    const { timeOut, keyCount } = await queue(other);
    for (const each of between) await other.kv.delete(each);
    await expect(timeOut()).rejects.toMatchObject({ code: "TIMEOUT", holder: { key } });
    expect(await keyCount()).toBe(1);
  });

  test.for([
    { title: "a reader", options: { mode: "shared" }, later: {} },
    { title: "a permit", options: { permits: 1, of: 2 }, later: { permits: 1, of: 2 } },
  ] as const)("grants $title beside a holder only if the 8 waiters ahead have left", async (it) => {
    const other = await clients.connect();
    await other.locks.acquire("job", it.options);
    const leaseId = await other.session.open();
    const keys = Array.from({ length: 8 }, (_, at) => `job/${at + 1}`);
    const timeOutAfter = async (deleted: readonly string[]) => {
      for (const key of keys) await other.kv.put(key, JSON.stringify(it.later), { leaseId });
      const { timeOut } = await queue(other, "job", it.options);
      for (const key of deleted) await other.kv.delete(key);
      return await timeOut();
    };
    await expect(timeOutAfter(keys.toSpliced(3, 1))).rejects.toMatchObject({ code: "TIMEOUT" });
    expect(await other.kv.count("job/")).toBe(2);
    expect(await (await timeOutAfter(keys)).release()).toBe("released");
  });

  test.for([
    { title: "one name", name: "job", options: {}, ahead: {} },
    { title: "32 names with a delay", name: NAMES, options: { delay: "1s" }, ahead: {} },
    { title: "a shared lock", name: "job", options: { mode: "shared" }, ahead: {} },
    { title: "a permit", name: "job", options: PERMIT, ahead: PERMIT },
  ] as const)("for $title has the form that passes a member's backlog", async (it) => {
    const other = await clients.connect();
    const leaseId = await other.session.open();
    for (const key of ["job/1", "job/2", "job/3"]) {
      await other.kv.put(key, JSON.stringify(it.ahead), { leaseId });
    }
    const { caller, timeOut } = await queue(other, it.name, it.options);
    const sent: Uint8Array[] = [];
    const unary = caller.unary.bind(caller);
    caller.unary = (...call) => {
      if (call[0] === TXN) sent.push(Uint8Array.from(call[1]));
      unary(...call);
    };
    await expect(timeOut()).rejects.toMatchObject({ code: "TIMEOUT" });
    const leased = { isLoaded: true, pairOf: () => KeyValue.encode({ lease: leaseId }) };
    expect(scopeOf(TXN, sent[0]!, leased).releases).not.toEqual([]);
  });

  test("does not grant it if its own key was deleted", async () => {
    const other = await clients.connect();
    await putGoEntry(other);
    const { timeOut } = await queue(other);
    await other.kv.deleteAll("job/");
    await expect(timeOut()).rejects.toMatchObject({ code: "TIMEOUT" });
  });

  test("does not grant it after a response that is more than 0.5 s late", async () => {
    const other = await clients.connect();
    const goKey = await putGoEntry(other);
    const { caller, clock, timeOut, keyCount } = await queue(other);
    await other.kv.delete(goKey);
    caller.hold("answers", TXN);
    const result = timeOut();
    await eventually(() => expect(caller.heldCount).toBe(1));
    clock.advance(500);
    caller.letGo();
    clock.advance(500);
    const ticker = setInterval(() => clock.advance(5), 5);
    await expect(result.finally(() => clearInterval(ticker))).rejects.toMatchObject({
      code: "TIMEOUT",
    });
    await eventually(async () => expect(await keyCount()).toBe(0));
  });

  test("is made in a long queue on Conclave, but not on etcd", async () => {
    const other = await clients.connect();
    const leaseId = await other.session.open();
    const keys = Array.from({ length: ETCD_QUEUE_KEYS_MAX + 1 }, (_, at) => `job/${at + 1}`);
    await Promise.all(keys.map((key) => other.kv.put(key, "", { leaseId })));
    const { client, timeOut } = await queue(other);
    await Promise.all(keys.map((key) => other.kv.delete(key)));
    const result = await timeOut().then(
      () => "granted",
      ({ code }) => code,
    );
    expect(result).toBe(client.context.transport.server.isConclave ? "granted" : "TIMEOUT");
  });
});
