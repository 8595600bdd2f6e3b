// @module-tag kv
// @module-tag needs/node
// @module-tag needs/servers

import { type Client, createClient, type Lock, op } from "@conclave/client";
import { expect, expectTypeOf, test } from "vitest";
import { clientsOf } from "../../support/client-support.ts";
import { describeEachServer } from "../../support/each-server.ts";
import { asOtherTask } from "../../support/other-task.ts";

const PAST_TX: Readonly<Record<string, (client: Client, lock: Lock) => unknown>> = {
  "kv.get": ({ kv }) => kv.get("data/a"),
  "kv.getAll": ({ kv }) => kv.getAll("data/"),
  "kv.put": ({ kv }) => kv.put("data/a", "1"),
  "kv.delete": ({ kv }) => kv.delete("data/a"),
  "a guarded put": (_, lock) => lock.kv.put("data/a", "1"),
  txn: (client) => client.txn().then(op.put("data/a", "1")).commit(),
  transact: (client) => client.transact((tx) => tx.put("data/a", "1")),
  "counter.add": (client) => client.counter("data/count").add(),
  "latch.countDown": (client) => client.latch("data/latch", { count: 2 }).countDown(),
  "queue.add": (client) => client.queue("mails").add("hello"),
  "barrier.hold": (client) => client.barrier("gate").hold(),
  "shards.setIds": (client) => client.shards("feeds", { ids: [] }).setIds(["a"]),
  once: (client) => client.once("job", () => 1),
};

describeEachServer("the body of a transaction", (server) => {
  const clients = clientsOf(server);

  test("gives its value to the caller", async () => {
    const client = await clients.connect();
    const result = await client.transact(() => false);
    expectTypeOf(result).toEqualTypeOf<boolean>();
    expect(result).toBe(false);
  });

  test.each(Object.entries(PAST_TX))("cannot call %s, and nothing is written", async (_, call) => {
    const client = await clients.connect();
    await using lock = await client.locks.acquire("guard");
    const before = await client.kv.count({ prefix: "" });
    const running = client.transact(async (tx) => {
      tx.put("data/b", "1");
      await call(client, lock);
    });
    await expect(running).rejects.toThrow(/would not be part of the transaction/);
    expect(await client.kv.count({ prefix: "" })).toBe(before);
  });

  test("does not affect other tasks, other clients, locks, mirrors or its callbacks", async () => {
    const [client, other] = [await clients.connect(), await clients.connect()];
    await client.kv.put("config/a", "1");
    await using mirror = await client.mirror("config/");
    let afterCommit: Promise<unknown> | undefined;
    await client.transact(async (tx) => {
      await asOtherTask(() => client.kv.put("data/task", "1"));
      await other.kv.put("data/client", "1");
      await client.locks.request("guard", () => tx.put("data/locked", "1"));
      expect(mirror.size).toBe(1);
      tx.onCommit(() => {
        afterCommit = client.kv.put("data/callback", "1");
      });
    });
    await afterCommit;
    expect(await client.kv.count("data/")).toBe(4);
  });

  test("does not affect the listeners of a connection or a session that it has opened", async () => {
    await using client = createClient(server.deployment.endpoints, {
      namespace: clients.namespace,
    });
    const other = await clients.connect();
    const [opened, written] = [Promise.withResolvers<void>(), Promise.withResolvers<unknown>()];
    const transaction = client.transact(async () => {
      await client.locks.request("guard", () => opened.resolve());
      await written.promise;
    });
    await opened.promise;
    const lock = await client.locks.acquire("import");
    lock.signal.addEventListener("abort", () => written.resolve(client.kv.put("data/a", "1")));
    await other.kv.delete(lock.key);
    await transaction;
    expect((await other.kv.get("data/a"))?.text).toBe("1");
  });

  test("commits nothing while one of its reads is open", async () => {
    const client = await clients.connect();
    const running = client.transact((tx) => {
      tx.put("data/from", "0");
      void tx.get("data/to").catch(() => {});
    });
    await expect(running).rejects.toThrow(TypeError);
    expect(await client.kv.count("data/")).toBe(0);
  });

  test("cannot read bytes as text that would not be written back as they were", async () => {
    const client = await clients.connect();
    await client.kv.put("data/image", new Uint8Array([0xff, 0xd8]));
    await expect(client.transact((tx) => tx.get("data/image"))).rejects.toThrow(/UTF-8/);
  });
});
