// @module-tag console
// @module-tag needs/processes

import { hostname } from "node:os";
import { type Client, op } from "@conclave/client";
import { ShardKeys } from "@conclave/client/internal";
import { Lease } from "@conclave/wire";
import { describe, expect, test } from "vitest";
import { openConsole, startConsole } from "../../../../test/support/open-console.ts";
import { clusterOf } from "../testing/restorable-cluster.ts";
import { clientOf } from "../testing/running-member.ts";

const TIMEOUT_MS = 60_000;

/** Writes the keys of a group in which each worker owns 100 shards. */
async function writeGroup(client: Client, name: string, workers: number): Promise<ShardKeys> {
  const keys = new ShardKeys(name);
  const count = workers * 100;
  await client.kv.put(keys.config, JSON.stringify({ count }));
  const writing = Array.from({ length: workers }, async (_, at) => {
    const { leaseId } = await client.leases.grant("10m");
    const worker = `w${at}`;
    const options = { count, weight: 1, capacity: null, rejoinDelayMs: 0, isNamed: true };
    const report = { stage: "proven", age: 4, trialSize: 0, failing: [] };
    const record = JSON.stringify({ ...options, ...report, host: `host-${at}`, pid: at });
    const entry = `${keys.worker(worker)}/${leaseId.toString(16)}-${"0".repeat(16)}c`;
    const owners = Array.from({ length: 100 }, (_, id) =>
      op.put(keys.owner(String(at * 100 + id)), worker, { leaseId }),
    );
    await client
      .txn()
      .then(op.put(entry, record, { leaseId }), ...owners)
      .commit({ timeout: "2m" }); // It may wait behind the writes of all other workers.
  });
  await Promise.all(writing);
  return keys;
}

describe("shards", { timeout: TIMEOUT_MS }, () => {
  test("10,000 shards on 100 workers are sent a screen at a time, with unowned shards first", async () => {
    const { client, read } = await startConsole();
    const keys = await writeGroup(client, "feeds", 100);
    const name = "feeds";
    const workers = await read("shard-workers", { name });
    expect(workers.rows.map(({ shards }) => shards)).toEqual(Array(100).fill(100));
    await client.kv.delete(keys.owner("7777"));
    const shards = await read("shards", { name }, ({ group }) => group?.owned === 9_999);
    expect([shards.total, shards.rows.length]).toEqual([10_000, 150]);
    expect(shards.rows.slice(0, 2)).toMatchObject([
      { id: "7777", worker: null },
      { id: "0", worker: "w0", process: { host: "host-0", pid: 0 } },
    ]);
    const found = await read("shards", { name, worker: "w42", q: "299" });
    expect(found.rows.map(({ id }) => id)).toEqual(["4299"]);
    expect((await read("shard-groups")).rows).toEqual([
      { name, namespace: "", total: 10_000, owned: 9_999, failing: 0, workers: 100 },
    ]);
  });

  test("malformed keys are ignored, and invalid drain requests are refused", async () => {
    const { client, read, act } = await startConsole();
    const keys = await writeGroup(client, "feeds", 1);
    await client.kv.put(`${keys.worker("broken")}/1`, "{");
    await client.kv.put(new ShardKeys("broken").config, "[]");
    expect((await read("shard-groups")).rows).toMatchObject([{ name: "feeds", workers: 1 }]);
    expect((await read("shard-workers", { name: "feeds" })).rows).toMatchObject([{ name: "w0" }]);
    expect((await read("shards", { name: "broken" })).group).toBeNull();
    const drain = { kind: "drain-worker", in: "", name: "feeds", isDrained: true } as const;
    expect((await act({ ...drain, worker: "unknown" })).status).toBe(409);
    expect((await act({ ...drain, worker: "" })).status).toBe(400);
  });

  test("a user sees only the groups that it may read, and needs write access to drain", async () => {
    const { client, read, act, signInToRead } = await startConsole();
    await writeGroup(client, "secret", 1);
    await signInToRead((await writeGroup(client, "feeds", 1)).prefix);
    expect((await read("shard-groups")).rows).toMatchObject([{ name: "feeds" }]);
    expect((await read("shards", { name: "feeds" })).total).toBe(100);
    for (const view of ["shards", "shard-workers"] as const) {
      expect(await read(view, { name: "secret" })).toMatchObject({ group: null, rows: [] });
    }
    const drain = { in: "", name: "feeds", worker: "w0", isDrained: true };
    expect((await act({ kind: "drain-worker", ...drain })).status).toBe(403);
  });
});

describe("keys and locks", { timeout: TIMEOUT_MS }, () => {
  test("the overview counts neither leaders as holders nor standby candidates as waiters", async () => {
    const { client, read } = await startConsole();
    const election = client.election("billing");
    await election.campaign();
    election.campaign().catch(() => {}); // rejects when the client closes
    await expect.poll(() => election.candidates()).toHaveLength(2);
    for (const _ of ["holder", "waiter"]) {
      const { leaseId } = await client.leases.grant("10m");
      await client.kv.put(`till/${leaseId.toString(16)}`, "", { leaseId });
    }
    const { locks } = await read("overview", {}, ({ locks }) => locks !== null);
    expect(locks).toMatchObject({ held: 1, waiting: 1, longest: [{ name: "till", waiting: 1 }] });
  });

  test("the lease of a timed lock is marked, unless the lock is still waiting", async () => {
    const { client, read } = await startConsole();
    await client.locks.acquireFor("seat", "10m");
    client.locks.acquireFor("seat", "10m").catch(() => {}); // rejects when the client closes
    const queue = await read("queue", { name: "seat" }, (view) => view?.waiting.length === 1);
    const entries = [...queue.held, ...queue.waiting];
    expect(entries.map(({ lease }) => lease.isTimed)).toEqual([true, undefined]);
  });

  test("internal keys and locks are hidden unless they are requested, in any namespace", async () => {
    const { client, read } = await startConsole();
    const { leaseId } = await client.leases.grant("10m");
    const lease = leaseId.toString(16);
    for (const name of ["conclave.jobs/lock/once/a", "shop/conclave.queue/q/turn", "shop/till"]) {
      await client.kv.put(`${name}/${lease}`, "", { leaseId });
    }
    expect(await read("queues")).toMatchObject({ hidden: 2, rows: [{ name: "shop/till" }] });
    expect(await read("queues", { internal: "true" })).toMatchObject({ hidden: 0, total: 3 });
    expect((await read("overview", {}, ({ locks }) => locks !== null)).locks?.held).toBe(1);
    expect(await read("keys")).toMatchObject({ hidden: 1, folders: [{ prefix: "shop/" }] });
    const flat = await read("keys", { flat: "true" });
    expect(flat).toMatchObject({ hidden: 2, rows: [{ key: { text: `shop/till/${lease}` } }] });
    expect((await read("keys", { internal: "true" })).folders).toHaveLength(2);
    expect((await read("keys", { prefix: "conclave.jobs/" })).folders).toHaveLength(1);
  });

  test("the pages of a tree list every key and folder once", async () => {
    const { client, read } = await startConsole();
    const names = Array.from({ length: 60 }, (_, at) => `日本/${at}`);
    const keys = names.flatMap((name) => [name, `${name}/a`, `${name}/b/c`]);
    await Promise.all(keys.map((key) => client.kv.put(key, "")));
    const first = await read("keys", { prefix: "日本/" });
    const second = await read("keys", { prefix: "日本/", from: first.next! });
    expect(second.next).toBeNull();
    expect([...first.rows, ...second.rows].map(({ key }) => key.text)).toEqual(names.toSorted());
    expect([...first.folders, ...second.folders]).toEqual(
      names
        .map((name) => `${name}/`)
        .sort()
        .map((prefix) => ({ prefix, keys: 2 })),
    );
  });

  test("a candidate's process is not taken from a lock that the user may not read", async () => {
    const { server, client, read, signInToRead } = await startConsole();
    const { ID: leaseId } = await clientOf(server).call(Lease.LeaseGrant, { TTL: 600 });
    const entry = `${leaseId.toString(16)}-${"0".repeat(16)}`;
    await client.kv.put(`shop/leader/0007${entry}c`, "a", { leaseId });
    await client.kv.put(`bank/vault/${entry}`, '{"host":"bank-1","pid":7}', { leaseId });
    const leader = async () => (await read("queue", { name: "shop/leader" })).held;
    expect(await leader()).toMatchObject([{ priority: 7, owner: { host: "bank-1", text: "a" } }]);
    await signInToRead("shop/");
    expect(await leader()).toMatchObject([{ owner: { host: null, text: "a" } }]);
  });
});

describe("the process of a candidate", { timeout: TIMEOUT_MS }, () => {
  const own = { host: hostname(), pid: process.pid };

  test("is shown by every member, whatever the value and the session, without another key", async () => {
    const cluster = await clusterOf(3);
    const consoles = await Promise.all([0, 1, 2].map((at) => openConsole(cluster.clientUrl(at))));
    const { client } = consoles[0]!;
    const election = client.election("billing");
    const session = client.session.fork({ ttl: "10m" }); // Never renewed during the test.
    const term = await election.campaign({ session });
    election.campaign({ value: "standby", session: "own" }).catch(() => {});
    for (const { read } of consoles) {
      const list = await read("queues", { kind: "election" }, ({ rows }) => !!rows[0]?.holder?.pid);
      expect(list.rows).toMatchObject([{ holder: { ...own, text: null } }]);
      const { waiting } = await read(
        "queue",
        { name: "billing" },
        (q) => !!q.waiting[0]?.owner.pid,
      );
      expect(waiting).toMatchObject([{ owner: { ...own, text: "standby" } }]);
    }
    expect((await client.kv.get(term.key))?.value).toHaveLength(0);
    expect(await client.kv.count({ prefix: "" })).toBe(2);
  });

  test("is shown for its lease, as for every lease that has keys", async () => {
    const { client, read } = await startConsole();
    await client.election("billing").campaign();
    await client.kv.put("seat/12", "", { leaseId: (await client.leases.grant("10m")).leaseId });
    await client.leases.grant("10m");
    const { rows } = await read("leases", {}, ({ state }) => state === "complete");
    const owners = rows.toSorted((a, b) => b.keys - a.keys).map(({ owner }) => owner);
    expect(owners).toMatchObject([own, own, null]);
  });

  test("is learned again from a renewal after the member restarts", async () => {
    const cluster = await clusterOf(1);
    const { client, read } = await openConsole(cluster.clientUrl(0));
    const { leaseId } = await client.leases.grant("10m");
    await client.kv.put(`billing/${leaseId.toString(16)}`, "a", { leaseId });
    await cluster.stop();
    await cluster.start();
    const leader = (isReady = (_pid: unknown) => true) =>
      read("queue", { name: "billing" }, ({ held }) => isReady(held[0]?.owner.pid));
    expect((await leader()).held).toMatchObject([{ owner: { host: null } }]);
    await (await openConsole(cluster.clientUrl(0))).client.leases.keepAliveOnce(leaseId);
    expect((await leader(Boolean)).held).toMatchObject([{ owner: own }]);
  });
});

describe("services", { timeout: TIMEOUT_MS }, () => {
  test("keys published for Traefik and CoreDNS are neither instances nor locks", async () => {
    const { client, read } = await startConsole();
    const publish = { traefik: true, coredns: { zone: "svc.internal" } };
    await client.services.register("orders", { addr: "10.0.0.5:8080" }, { publish, drain: 0 });
    expect((await read("keys")).folders.map(({ prefix }) => prefix)).toEqual([
      "/",
      "orders/",
      "traefik/",
    ]);
    expect((await read("services")).rows).toMatchObject([{ name: "orders", up: 1 }]);
    for (const kind of ["lock", "election"]) {
      expect((await read("queues", { kind, internal: "true" })).total).toBe(0);
    }
  });

  test("an instance that callers cannot see is listed with its reason", async () => {
    const { client, read } = await startConsole();
    await client.services.register("orders", { addr: "a:1" }, { health: () => false });
    const { rows } = await read("services", {}, ({ total }) => total > 0);
    expect(rows).toMatchObject([{ name: "orders", up: 0, unhealthy: 1 }]);
    expect((await read("instance", { key: btoa("orders/a:1") })).instance).toMatchObject({
      address: "a:1",
      status: "unhealthy",
      createRevision: null,
      problem: { reason: "the health check returned false", sinceMs: expect.any(Number) },
    });
  });

  test("services with unhealthy instances come first, and a user sees only what it may read", async () => {
    const { client, read, signInToRead } = await startConsole();
    const { leaseId } = await client.leases.grant("10m");
    for (const [service, Addr, status] of [
      ["catalog", "a:1", "up"],
      ["search", "b:1", "up"],
      ["search", "c:1", "unhealthy"],
    ]) {
      const value = JSON.stringify({ Op: 0, Addr, Metadata: { status } });
      await client.kv.put(`${service}/${Addr}`, value, { leaseId });
    }
    expect((await read("services")).rows).toMatchObject([
      { name: "search", up: 1, unhealthy: 1 },
      { name: "catalog", up: 1, unhealthy: 0 },
    ]);
    expect((await read("overview")).failures.instances).toBe(1);
    await signInToRead("catalog/");
    expect((await read("services")).rows).toMatchObject([{ name: "catalog" }]);
    expect((await read("instances", { name: "search" })).total).toBe(0);
    expect(await read("instance", { key: btoa("search/b:1") })).toEqual({
      instance: null,
      meta: null,
    });
    expect((await read("overview")).failures.instances).toBe(0);
  });
});
