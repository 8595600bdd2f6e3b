// @module-tag basics
// @module-tag needs/node

import { type Client, compare, createClient, op } from "@conclave/client";
import { expressFence, fenceGate, memoryFenceStore, sqlFence } from "@conclave/client/fencing";
import { grpcTransport, registerGrpcResolver } from "@conclave/client/grpc-js";
import { nodeCronCoordinator } from "@conclave/client/node-cron";
import { traceConclave, traceJobs } from "@conclave/client/opentelemetry";
import { meterConclave } from "@conclave/client/prometheus";
import * as stores from "@conclave/client/rate-limit";
import { Redlock } from "@conclave/client/redlock";
import { closeOnSignals, runUntilShutdown } from "@conclave/client/shutdown";
import { webLocks } from "@conclave/client/web-locks";
import { startServer } from "@conclave/server";
import { type Simulation, simulate, startTestServer } from "@conclave/testing";
import { expect, test } from "vitest";

/** An object, the name of its method, and the arguments before the options. */
type Call = readonly [owner: object, method: string, ...args: unknown[]];

/** A value that an untyped program may pass. */
const wrong = <T>(value: unknown) => value as T;
const nothing = () => {};
const text = { encode: String, decode: String };
/** A lazy client does not connect, and each use of this endpoint is refused first. */
const ENDPOINT = "http://127.0.0.1:1";
const EMBEDDED = {
  dataDirectory: { inMemory: true },
  listenClientUrls: ["http://127.0.0.1:0"],
  listenPeerUrls: ["http://127.0.0.1:0"],
};

const withClient = (body: (client: Client, sim: Simulation) => Promise<void>) =>
  simulate({ members: 1 }, (sim) => body(sim.client(), sim));

async function failureOf([owner, method, ...args]: Call, ...more: unknown[]): Promise<string> {
  try {
    const result = await Reflect.apply(Reflect.get(owner, method), owner, [...args, ...more]);
    if (method === "observe") await (result as AsyncIterator<unknown>).next();
    return "accepted";
  } catch (error) {
    return String(error);
  }
}

const each = (owner: object, methods: string, ...args: unknown[]): Call[] =>
  methods.split(" ").map((method) => [owner, method, ...args]);

/** The public calls whose last parameter is their options. */
async function callsOf(client: Client, sim: Simulation): Promise<Call[]> {
  const { kv, leases, locks, admin, users, services } = client;
  const lock = await locks.acquire("held");
  const timed = await locks.acquireFor("timed", "1h");
  const election = client.election("election");
  const term = await election.campaign();
  const queue = client.queue("queue");
  const shards = client.shards("shards", { count: 1 });
  const schedule = client.schedule("schedule", "0 0 1 1 *", nothing, { timezone: "UTC" });
  const registration = await services.register("service", { addr: "a:1" }, { drain: 0 });
  const service = await services.use("without-instances");
  const functions = {
    ...{ createClient, simulate, startTestServer, closeOnSignals, runUntilShutdown, webLocks },
    ...{ nodeCronCoordinator, grpcTransport, registerGrpcResolver, traceConclave, traceJobs },
    ...{ meterConclave, ...stores },
  };
  return [
    ...each(client, "election queue shards watch forgetOnce removeSchedule", "a"),
    [client, "transact", nothing],
    [client, "once", "a", nothing],
    ...each(client, "mirror live", "a/", String),
    [client, "sleep", 1],
    [client, "close"],
    ...each(kv, "get getAll count delete deleteAll", "a/"),
    ...each(op, "get getAll delete deleteAll", "a/"),
    ...each(lock.kv, "delete deleteAll", "data/"),
    ...[kv, op, lock.kv].map((owner): Call => [owner, "put", "a", "1"]),
    [kv, "compact", 1],
    [lock.kv, "commit", []],
    [client.txn().then(op.get("a")), "commit"],
    [leases, "grant", "1m"],
    ...each(leases, "revoke timeToLive keepAliveOnce", 1n),
    [leases, "list"],
    ...each(client.session, "open fork"),
    [await client.mirror("a/"), "atLeast", 1],
    [await client.live("a", String, { fallback: "" }), "atLeast", 1],
    ...each(locks, "acquire try query", "a"),
    ...each(locks, "acquireFor tryFor", "a", "1m"),
    [locks, "resume", "timed", timed.token],
    [lock, "verify"],
    ...each(timed, "verify release"),
    [timed, "extend", "1m"],
    ...each(election, "campaign leader candidates observe"),
    [election, "lead", nothing],
    [election, "resume", term.token],
    ...each(term, "proclaim transfer", "a"),
    ...each(client.barrier("a"), "hold release wait isHeld"),
    ...each(client.barrier("a", { parties: 1 }), "arriveAndWait enter waiting remove"),
    ...each(client.latch("a", { count: 1 }), "countDown wait left remove"),
    ...each(client.counter("a"), "add block", 1),
    [client.counter("a"), "get"],
    ...each(client.limiter("a", { rate: 1, per: "1s" }), "take giveBack", "a"),
    ...each(queue, "add op remove", "a"),
    ...each(queue, "delete counts running pause resume"),
    [queue, "work", nothing],
    [queue.dead, "list"],
    ...each(schedule, "runs runNow"),
    [shards, "run", nothing],
    ...each(shards, "joined owners status"),
    ...each(shards, "drain undrain", "a"),
    ...each(shards, "setIds addIds removeIds", ["a"]),
    [shards, "resize", 2],
    [await shards.owners(), "waitFor", "0"],
    [await client.shards("entities", { count: 1 }).entities({ open: Object }), "find", "a"],
    [services, "register", "a", { addr: "a:1" }],
    [services, "use", "a"],
    [registration, "update", { weight: 2 }],
    ...each(service, "pick ready"),
    [service, "call", nothing],
    [service, "fetch", "/"],
    ...each(admin, "members status alarms defragment hash snapshot"),
    ...each(admin, "removeMember promoteMember moveLeader", 1n),
    [admin, "addMember", [ENDPOINT]],
    [admin, "updateMember", 1n, [ENDPOINT]],
    [admin, "disarm", { memberId: 1n, kind: "NOSPACE" }],
    [admin, "hashKv", 1],
    [admin, "downgrade", "validate", "3.5.0"],
    [admin, "saveSnapshot", "never-written.db"],
    ...each(users, "enableAuth disableAuth authState list listRoles"),
    ...each(users, "remove rolesOf usageOf addRole removeRole permissionsOf", "a"),
    ...each(users, "add changePassword grantRole revokeRole revokePermission", "a", "b"),
    [users, "setLimits", "a", {}],
    [users, "grantPermission", "a", "read", "b"],
    [functions, "createClient", ENDPOINT],
    ...each(functions, "startTestServer grpcTransport traceConclave"),
    ...each(functions, "closeOnSignals webLocks nodeCronCoordinator registerGrpcResolver", client),
    ...each(functions, "expressRateLimitStore fastifyRateLimitStore nestThrottlerStorage", client),
    [functions, "runUntilShutdown", nothing],
    [functions, "traceJobs", "a", nothing],
    [functions, "meterConclave", {}],
    ...each(sim, "client wipe"),
  ];
}

test.each([
  ["an unknown option", [{ unlike: 1 }], /^TypeError: unknown option "unlike"/],
  ["a number in place of the options", [5_000], /^TypeError: options must be/],
  ["a callback in place of the options", [nothing], /^TypeError: options must be/],
  ["a callback after the options", [{}, nothing], /^TypeError: argument \d has no effect/],
])("every call refuses %s, and writes nothing", (_, more, message) =>
  withClient(async (client, sim) => {
    const calls = await callsOf(client, sim);
    await sim.sleep("5s");
    const before = await client.kv.getAll({ prefix: "" });
    const results: string[] = [];
    for (const call of calls) {
      const failure = await failureOf(call, ...more);
      if (!message.test(failure))
        results.push(`${call[0].constructor.name}.${call[1]}: ${failure}`);
    }
    expect(results).toEqual([]);
    expect((await client.kv.getAll({ prefix: "" })).revision).toBe(before.revision);
  }),
);

test("a call refuses the options of a related call, and names the option to use", () =>
  withClient(async (client, sim) => {
    const { kv, locks, leases } = client;
    const queue = client.queue("a");
    const inTransaction = (method: string, ...args: unknown[]): Call => [
      client,
      "transact",
      (tx: object) => Reflect.apply(Reflect.get(tx, method), tx, args),
    ];
    const gate = fenceGate(memoryFenceStore());
    const functions = { createClient, startServer, startTestServer, expressFence, sqlFence };
    const refused: readonly [Call, string][] = [
      [[kv, "put", "a", "1", { ttl: "2s" }], 'pass the "leaseId" from leases.grant()'],
      [[kv, "deleteAll", { from: "a", end: "b" }], 'did you mean "range.to"?'],
      [[kv, "deleteAll", { prefix: "a", to: "b" }], '"range.to"'],
      [[kv, "deleteAll", { key: "a", prefix: true }], '"range.key"'],
      [[client, "watch", { key: "a", rangeEnd: "b" }], '"range.rangeEnd"'],
      [[kv, "delete", "a", { leaseId: 1n }], '"leaseId"'],
      [[kv, "get", "a", { countOnly: true }], '"countOnly"'],
      [[kv, "count", "a", { limit: 1 }], '"limit"'],
      [[op, "put", "a", "1", { timeout: 1 }], '"timeout"'],
      [[client.txn().then(op.get("a")), "commit", { leaseId: 1n }], '"leaseId"'],
      [[leases, "grant", "1m", { keys: true }], '"keys"'],
      [[client, "mirror", "a/", String, { fallback: "" }], '"fallback"'],
      [[locks, "acquire", "a", { reentrant: true }], '"reentrant"'],
      [[locks, "try", "a", { releaseInBackground: true }], '"releaseInBackground"'],
      [[locks, "tryFor", "a", "1m", nothing], "use request()"],
      [[locks, "try", "a", {}, nothing], "use request()"],
      [[locks, "request", "a", nothing, { timeout: 1 }], "the body must be the last argument"],
      [[client.election("a"), "campaign", { priority: 1 }], '"priority"'],
      [[client.latch("a", { count: 1 }), "wait", { by: "me" }], '"by"'],
      [[client.services, "register", "a", { addr: "a", port: 80 }], 'write it in "addr"'],
      [[client.services, "register", "a", { addr: "a:1", metadata: {} }], 'mean "meta"?'],
      [[queue, "add", "a", { jobId: "7" }], 'did you mean "id"?'],
      [[queue, "op", "a", { timeout: 1 }], '"timeout"'],
      [[queue, "work", nothing, { attempts: 1 }], 'pass "retries"'],
      [[queue.work(nothing), "close", { grace: "1s" }], "argument 1 has no effect"],
      [[await locks.acquire("b"), "release", nothing], "does not run a callback"],
      [[client, "queue", "a", { remember: 0 }], 'did you mean "keep"?'],
      [[client, "transact", nothing, { retry: { attempts: 1 } }], 'pass "retries"'],
      [[client, "txn", nothing], "does not run a callback"],
      [[client.schedule("a", "0 0 1 1 *", nothing, { timezone: "UTC" }), "stop"], "call close()"],
      [[client, "key", "a/:id", text, {}], "argument 3 has no effect"],
      [[{ key: client.key("a/:id", text) }, "key", "1", "2"], "argument 2 has no effect"],
      [inTransaction("get", "a", "b"), "pass an array"],
      [inTransaction("getOrThrow", "a", "b"), "pass an array"],
      [inTransaction("getAll", { prefix: "a", limit: 1 }), '"range.limit"'],
      [inTransaction("put", "a", "1", { ttl: 1 }), "leases.grant()"],
      [inTransaction("delete", "a", { prefix: true }), "argument 2 has no effect"],
      [[functions, "createClient", ENDPOINT, { namepace: "a/" }], 'did you mean "namespace"?'],
      [[functions, "createClient", ENDPOINT, { tls: { cafile: "a" } }], '"tls.caFile"?'],
      [[functions, "createClient", ENDPOINT, { session: { tll: "5s" } }], '"session.ttl"?'],
      [[functions, "createClient", ENDPOINT, { auth: { token: String, user: "a" } }], "auth.user"],
      [[functions, "startServer", { ...EMBEDDED, dataDir: "a" }], 'did you mean "dataDirectory"?'],
      [[functions, "startServer", EMBEDDED, { loger: console }], 'did you mean "logger"?'],
      [[functions, "startTestServer", { dataDirectory: "a" }], "use startServer()"],
      [[sim, "client", { auth: { token: String } }], "auth has no effect"],
      [[functions, "expressFence", { gate, resource: String, require: false }], "required"],
      [[functions, "sqlFence", { dialect: "sqlite", table: "a", colum: "b" }, 1], "column"],
    ];
    for (const [call, message] of refused) {
      const failure = await failureOf(call);
      expect.soft(failure, call[1]).toMatch(/^TypeError: /);
      expect.soft(failure, call[1]).toContain(message);
    }
  }));

test("a lease's TTL or a lock's delay below 1000 needs its unit", () =>
  withClient(async ({ leases, locks }) => {
    await expect(leases.grant(60)).rejects.toThrow(RangeError);
    await expect(locks.acquire("a", { delay: 15 })).rejects.toThrow(RangeError);
    expect((await leases.grant("700ms")).ttl).toBeGreaterThanOrEqual(1_000);
    expect(await locks.request("a", { delay: "15ms" }, () => "held")).toBe("held");
  }));

test("a function can be the callback of an iteration, a listener or a promise", () =>
  withClient(async (client) => {
    const item = client.key("items/:id", text);
    const keys = ["1", "2"].map(item as (id: string) => ReturnType<typeof item>);
    expect(Array.from(["1"], item as (id: string) => unknown)).toHaveLength(1);
    expect(["a", "b"].map(compare)).toHaveLength(2);
    await client.transact((tx) => {
      for (const key of keys) tx.put(key, "1");
    });
    await client.transact((tx) => new Set(keys).forEach(tx.delete, tx));
    expect(await client.kv.count(item.all)).toBe(0);

    for (const given of ["SIGTERM", new Event("abort"), new Error("failed"), { rows: [] }]) {
      const lock = await client.locks.acquire("a");
      expect(await Promise.resolve(given).then(lock.release.bind(lock))).toBe("released");
      await Promise.resolve(given).then(client.queue("a").work(nothing).close);
    }
  }));

test("a pair is a target, and an argument or an option may be undefined", () =>
  withClient(async ({ kv, services }) => {
    await Reflect.apply(kv.put, kv, ["a", "1", { leaseId: undefined }, undefined]);
    expect(await kv.count({ from: "a", to: undefined })).toBe(1);
    expect((await kv.deleteAll((await kv.get("a"))!)).deleted).toBe(1);

    const instance = { addr: "a:1", weight: 1 };
    const registration = await services.register("a", instance, { drain: 0 });
    await registration.update({ ...instance, weight: 2 });
    await expect(registration.update(wrong({ addr: "b:1" }))).rejects.toThrow(TypeError);
  }));

test("the adapters accept the unknown settings that redlock and Web Locks accept", () =>
  withClient(async (client) => {
    const redlock = new Redlock([client], wrong({ driftFactor: 0.01, lockScript: "return 1" }));
    await (await redlock.acquire(["a"], 5_000, wrong({ unlike: 1 }))).release();
    expect(await webLocks(client).request("a", wrong({ unlike: 1 }), () => "held")).toBe("held");
  }));
