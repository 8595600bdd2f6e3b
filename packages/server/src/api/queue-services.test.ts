// @module-tag jobs
// @module-tag needs/node
// @module-tag slow

import { Status, utf8ByteString, VirtualClock } from "@conclave/base";
import { Election, KV, Lease, Lock } from "@conclave/wire";
import * as EtcdErrors from "@conclave/wire/etcd-errors";
import { describe, expect, test } from "vitest";
import { EtcdFailure } from "../errors/etcd-failure.ts";
import { bytes, runningMember, text } from "../testing/running-member.ts";
import { REROUTED } from "./abortable.ts";
import type { LocalClient } from "./member-client.ts";
import { joinQueue, waitInQueue } from "./queue.ts";
import { DEFERRED_MAX, PLACE_KEPT_MS, QueueCleanup } from "./queue-cleanup.ts";

const UNDER_QUEUE = { key: bytes("q/"), rangeEnd: bytes("q0"), countOnly: true };

async function queue() {
  const member = await runningMember();
  const { call } = member;
  const lease = async (): Promise<bigint> => (await call(Lease.LeaseGrant, { TTL: 60 })).ID;
  const length = async (): Promise<number> => (await call(KV.Range, UNDER_QUEUE)).count;
  return { ...member, lease, length };
}

/** The keys that a cancelled call leaves behind. */
const CANCELLED = { name: "CallFailure", code: Status.CANCELLED };

describe("Lock", () => {
  test("leaves the queue when it is cancelled, so that the next waiter is not blocked", async () => {
    const { call, lease, length } = await queue();
    const held = await call(Lock.Lock, { name: bytes("q"), lease: await lease() });
    const leaver = new AbortController();
    const left = call(
      Lock.Lock,
      { name: bytes("q"), lease: await lease() },
      { signal: leaver.signal },
    );
    await expect.poll(length).toBe(2);
    const waits = call(Lock.Lock, { name: bytes("q"), lease: await lease() });
    await expect.poll(length).toBe(3);
    leaver.abort();
    await expect(left).rejects.toMatchObject(CANCELLED);
    await expect.poll(length).toBe(2);
    await call(Lock.Unlock, { key: held.key });
    expect(text((await waits).key)).toMatch(/^q\//);
  });

  // etcd 11456: a lock was handed to a session that had died while it waited.
  test("fails if its lease expires in the queue", async () => {
    const { call, lease, length } = await queue();
    const held = await call(Lock.Lock, { name: bytes("q"), lease: await lease() });
    const dying = await lease();
    const waits = call(Lock.Lock, { name: bytes("q"), lease: dying });
    waits.catch(() => {});
    await expect.poll(length).toBe(2);
    await call(Lease.LeaseRevoke, { ID: dying });
    await call(Lock.Unlock, { key: held.key });
    await expect(waits).rejects.toMatchObject({
      code: Status.UNKNOWN,
      message: "mutex: session is expired",
    });
  });

  test("fails as in etcd if the lease does not exist", async () => {
    const { call } = await queue();
    await expect(call(Lock.Lock, { name: bytes("q"), lease: 77n })).rejects.toMatchObject({
      code: Status.UNKNOWN,
      message: "etcdserver: requested lease not found",
    });
  });

  test("is not released by an Unlock without a key", async () => {
    const { call } = await queue();
    await expect(call(Lock.Unlock, {})).rejects.toMatchObject({
      code: Status.UNKNOWN,
      message: "etcdserver: key is not provided",
    });
  });
});

/** The queue's view of a member, over the wire. No predecessor is ever watched here. */
async function localClient() {
  const { call, lease, length } = await queue();
  const client: LocalClient = {
    as: () => client,
    header: () => ({ clusterId: 0n, memberId: 0n, revision: 0, raftTerm: 0, clusterIdentity: 0n }),
    range: (request) => call(KV.Range, request),
    txn: (request) => call(KV.Txn, request),
    deleteRange: (request) => call(KV.DeleteRange, request),
    grantLease: lease,
    watch: () => {
      throw new Error("nobody is ahead");
    },
  };
  const place = { prefix: utf8ByteString("q/"), lease: await lease() };
  const cleanup = new QueueCleanup(new VirtualClock());
  const join = () => joinQueue(client, cleanup, place);
  const wait = (entry: Awaited<ReturnType<typeof join>>, signal: AbortSignal) =>
    waitInQueue(client, cleanup, entry, EtcdErrors.sessionExpired, signal);
  const leave = ({ key }: { readonly key: Uint8Array }) => call(KV.DeleteRange, { key });
  return { client, cleanup, place, join, wait, leave, length };
}

// Simulation seed 850: the response had a revision at which the entry was already gone, and another was first.
test("the response has the revision at which the entry was verified to be first", async () => {
  const { client, cleanup, join, leave } = await localClient();
  const entry = await join();
  const range: LocalClient["range"] = async (request) => {
    const answer = await client.range(request);
    if (request.rangeEnd === undefined) await leave(entry);
    return answer;
  };
  const signal = new AbortController().signal;
  const lost = EtcdErrors.sessionExpired;
  const header = await waitInQueue({ ...client, range }, cleanup, entry, lost, signal);
  expect(header.revision).toBe(entry.createRevision);
});

describe("a caller that cancels after its turn has come, but before the response", () => {
  test("does not keep its entry until the lease expires", async () => {
    const { join, wait, length } = await localClient();
    await expect(wait(await join(), AbortSignal.abort())).rejects.toThrow();
    expect(await length()).toBe(0);
  });

  test("does not remove an entry that another call holds", async () => {
    const { join, wait, length } = await localClient();
    await wait(await join(), new AbortController().signal);
    await expect(wait(await join(), AbortSignal.abort())).rejects.toThrow();
    expect(await length()).toBe(1);
  });
});

describe("the cleanup of a failed call", () => {
  test.each(["before", "after"])(
    "spares a granted retry, %s which it had joined",
    async (order) => {
      const { client, cleanup, join, wait, length } = await localClient();
      const [first, second] = [await join(), await join()];
      const [failed, retry] = order === "before" ? [first, second] : [second, first];
      await wait(retry, new AbortController().signal);
      await cleanup.remove(client, failed);
      expect(await length()).toBe(1);
    },
  );

  test.each([
    { what: "keeps its place at first", atMs: PLACE_KEPT_MS - 1, left: 1 },
    { what: "then removes its entry", left: 0 },
    { what: "leaves the entry to a retry", isRetried: true, left: 1 },
  ])("after a hand-over $what", async ({ atMs, isRetried, left }) => {
    const { client, cleanup, join, wait, length } = await localClient();
    await expect(wait(await join(), AbortSignal.abort(REROUTED))).rejects.toThrow();
    if (isRetried) await join();
    cleanup.onTick(atMs ?? PLACE_KEPT_MS);
    await client.grantLease(60); // Follows any deletion in the log.
    expect(await length()).toBe(left);
  });

  test.each([
    { error: EtcdErrors.noLeader, expected: 2 },
    { error: EtcdErrors.permissionDenied, expected: 1 },
  ])("makes $expected attempts after $error.message", async ({ error, expected }) => {
    const { client, cleanup, join } = await localClient();
    let attempts = 0;
    const txn = () => {
      attempts += 1;
      return Promise.reject(new EtcdFailure(error));
    };
    await cleanup.remove({ ...client, txn }, await join());
    cleanup.onTick(PLACE_KEPT_MS);
    expect(attempts).toBe(expected);
  });

  test.each([
    { what: "removes the key that it created", granted: "never", left: 0 },
    { what: "spares a holder that joined before it", granted: "before", left: 1 },
    { what: "spares a holder that joined after it", granted: "after", left: 1 },
  ])("whose write is applied after its timeout $what", async ({ granted, left }) => {
    const { client, cleanup, place, join, wait, length } = await localClient();
    let apply = async (): Promise<void> => {};
    const txn: LocalClient["txn"] = (request, onLate) => {
      if (onLate === undefined) return client.txn(request);
      apply = async () => onLate(await client.txn(request));
      return Promise.reject(new EtcdFailure(EtcdErrors.timeoutDueToLeaderFail));
    };
    await expect(joinQueue({ ...client, txn }, cleanup, place)).rejects.toThrow("timed out");
    if (granted === "before") await wait(await join(), new AbortController().signal);
    await apply();
    if (granted === "after") await wait(await join(), new AbortController().signal);
    cleanup.onTick(PLACE_KEPT_MS);
    await client.grantLease(60); // Follows any deletion in the log.
    expect(await length()).toBe(left);
  });

  test("is dropped if too many are waiting", async () => {
    const { client, cleanup, join } = await localClient();
    const entry = await join();
    let attempts = 0;
    const txn = () => {
      attempts += 1;
      return new Promise<never>(() => {});
    };
    const stuck = { ...client, txn };
    for (let at = 0; at <= DEFERRED_MAX; at += 1) cleanup.removeUnlessRetried(stuck, entry);
    cleanup.onTick(PLACE_KEPT_MS);
    expect(attempts).toBe(DEFERRED_MAX);
  });
});

/** The cancellation is handled late: by then the entry is gone, and the lease has joined the queue again. */
test("a repeated join replaces the value, unless its write is applied after its call has failed", async () => {
  const { client, cleanup, place } = await localClient();
  const join = (value: string, through = client) =>
    joinQueue(through, cleanup, { ...place, value: bytes(value) });
  let apply = async (): Promise<unknown> => null;
  const txn: LocalClient["txn"] = (request) => {
    apply = () => client.txn(request);
    return Promise.reject(new EtcdFailure(EtcdErrors.timeoutDueToLeaderFail));
  };
  await expect(join("late", { ...client, txn })).rejects.toThrow("timed out");
  await join("first");
  const { key, modRevision } = await join("second");
  expect((await client.range({ key })).kvs).toMatchObject([{ modRevision }]);
  await apply();
  expect((await client.range({ key })).kvs.map(({ value }) => text(value))).toEqual(["second"]);
});

test("a caller that cancels does not remove a later entry of its lease", async () => {
  const { join, wait, leave, length } = await localClient();
  const before = await join();
  await leave(before);
  await wait(await join(), new AbortController().signal);
  await expect(wait(before, AbortSignal.abort())).rejects.toThrow();
  expect(await length()).toBe(1);
});

test("an entry's key ends with its lease ID as Go prints it, including a minus sign", async () => {
  const { call } = await runningMember();
  const ID = -0x7fn;
  await call(Lease.LeaseGrant, { TTL: 60, ID });
  const { key } = await call(Lock.Lock, { name: bytes("l"), lease: ID });
  expect(text(key)).toBe("l/-7f");
});

describe("Campaign", () => {
  // etcd gives each such campaign a session of its own; the queue's keys are named by lease.
  test("without a lease gets its own, so that two candidates never both lead", async () => {
    const { call, length } = await queue();
    const name = bytes("q");
    const { leader } = await call(Election.Campaign, { name, value: bytes("a") });
    expect(leader?.lease).not.toBe(0n);
    expect(text(leader!.key)).toBe(`q/${leader!.lease.toString(16)}`);
    const second = call(Election.Campaign, { name, value: bytes("b") });
    await expect.poll(length).toBe(2);
    expect(text((await call(Election.Leader, { name })).kv!.value)).toBe("a");
    await call(Election.Resign, { leader });
    expect((await second).leader?.key).not.toEqual(leader?.key);
    expect(text((await call(Election.Leader, { name })).kv!.value)).toBe("b");
  });

  test("leaves the queue when it is cancelled", async () => {
    const { call, lease, length } = await queue();
    const name = bytes("q");
    await call(Election.Campaign, { name, lease: await lease(), value: bytes("a") });
    const leaver = new AbortController();
    const left = call(
      Election.Campaign,
      { name, lease: await lease(), value: bytes("b") },
      { signal: leaver.signal },
    );
    await expect.poll(length).toBe(2);
    leaver.abort();
    await expect(left).rejects.toMatchObject(CANCELLED);
    await expect.poll(length).toBe(1);
  });
});

// etcd's services stand behind the same guards as its KV service.
describe("a full store rejects growth through", () => {
  const NO_SPACE = { message: "etcdserver: mvcc: database space exceeded" };

  test.each([
    { what: "a lock", method: Lock.Lock, request: { name: bytes("q"), lease: 1n } },
    {
      what: "a campaign",
      method: Election.Campaign,
      request: { name: bytes("q"), lease: 1n, value: new Uint8Array(5_000) },
    },
  ])("$what", async ({ method, request }) => {
    const { call } = await runningMember({ quotaBackendBytes: 200 });
    await expect(call(method as typeof Lock.Lock, request)).rejects.toMatchObject(NO_SPACE);
  });

  test("the lease that a lock would be granted", async () => {
    const { call } = await runningMember({ quotaBackendBytes: 50 });
    await expect(call(Lock.Lock, { name: bytes("q") })).rejects.toMatchObject(NO_SPACE);
  });
});

test("a proclaimed value has the same size limit as a put", async () => {
  const { call, lease } = await queue();
  const request = { name: bytes("q"), lease: await lease(), value: new Uint8Array(1_600_000) };
  await expect(call(Election.Campaign, request)).rejects.toMatchObject({
    message: "etcdserver: request is too large",
  });
});
