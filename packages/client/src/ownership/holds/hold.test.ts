// @module-tag locks
// @module-tag shutdown
// @module-tag needs/node

import { Status, seededPrng } from "@conclave/base";
import {
  CompareTarget,
  EventType,
  KV,
  Lease,
  type TxnResponseInit,
  Watch as WatchService,
} from "@conclave/wire";
import { expect, test } from "vitest";
import type { Client } from "../../client.ts";
import { connectOver } from "../../connect.ts";
import { SessionLostError } from "../../support/errors/errors.ts";
import {
  ScriptedCaller,
  StoppableClock,
  settle,
  untilCalled,
} from "../../testing/scripted-caller.ts";
import type { Hold } from "./hold.ts";

const FENCE = 7;

interface Rig {
  readonly clock: StoppableClock;
  readonly caller: ScriptedCaller;
  readonly client: Client;
}

/** A client on a virtual clock with a session of 9 s and a margin of 3 s: lost 6 s after the last proof. */
async function newRig(): Promise<Rig> {
  const clock = new StoppableClock();
  const caller = new ScriptedCaller();
  const options = { session: { ttl: "9s", margin: "3s" }, retry: { retries: 0 } } as const;
  const connecting = connectOver(() => caller, options, { clock, prng: seededPrng(1) });
  caller.takeUnary().reply(KV.Range, { header: { revision: 1 } });
  return { clock, caller, client: await connecting };
}

async function grantLease({ caller }: Rig): Promise<void> {
  const grant = caller.takeUnary();
  grant.reply(Lease.LeaseGrant, { ID: grant.request(Lease.LeaseGrant).ID, TTL: 9 });
  await settle();
}

/** Responds to the transaction that enters the queue: the entry is the oldest, at revision FENCE. */
async function answerEntered({ caller }: Rig): Promise<void> {
  const txn = caller.takeUnary();
  const response: TxnResponseInit = {
    succeeded: true,
    header: { revision: FENCE },
    responses: [{ responseRange: {} }, { responsePut: {} }],
  };
  txn.reply(KV.Txn, response);
  await settle();
}

async function acquire(rig: Rig): Promise<Hold> {
  const acquiring = rig.client.locks.acquire("l");
  await untilCalled(rig.caller);
  await grantLease(rig);
  await answerEntered(rig);
  return acquiring;
}

// Failure modes 1 and 2.
test("a hold is valid as long as its session, and its signal aborts at the deadline", async () => {
  const rig = await newRig();
  const lock = await acquire(rig);
  expect(lock.fence.revision).toBe(FENCE);
  rig.clock.advance(5_999);
  expect(lock.remaining()).toBe(1);
  lock.assert();
  rig.clock.advance(1);
  expect(lock.remaining()).toBe(0);
  expect(lock.signal.reason).toMatchObject({ code: "LOCK_LOST", reason: "expired" });
  expect(lock.signal.reason.cause).toBeInstanceOf(SessionLostError);
  expect(() => lock.assert()).toThrow("lost: expired");
});

// Jepsen on etcd 3.4.3; etcd#11456: a lock that is granted to a lease that has died in the queue.
test("a lock that is granted after the session's deadline is not returned to the caller", async () => {
  const rig = await newRig();
  const acquiring = rig.client.locks.acquire("l", { session: rig.client.session });
  const refused = expect(acquiring).rejects.toMatchObject({ code: "SESSION_LOST" });
  await untilCalled(rig.caller);
  await grantLease(rig);
  rig.clock.advance(6_000);
  await answerEntered(rig);
  await refused;
});

/** Waits until the hold's key is watched. Returns a function that reports its deletion to the watch. */
function watchOwnKey({ clock, caller }: Rig): () => void {
  expect(caller.streams).toEqual([]);
  clock.advance(50);
  const [create] = caller.lastStream.takeSent(WatchService.Watch);
  expect(create?.createRequest?.startRevision).toBe(FENCE + 1);
  const watchId = create!.createRequest!.watchId;
  const header = { revision: FENCE };
  caller.lastStream.push(WatchService.Watch, { created: true, watchId, header });
  return () =>
    caller.lastStream.push(WatchService.Watch, {
      watchId,
      header: { revision: 9 },
      events: [{ type: EventType.DELETE, kv: { key: new Uint8Array([1]), modRevision: 9 } }],
    });
}

test("after a short delay, a hold watches its key from the revision after the acquisition", async () => {
  const rig = await newRig();
  const lock = await acquire(rig);
  watchOwnKey(rig)();
  expect(lock.signal.reason).toMatchObject({ reason: "deleted" });
});

test("a key that expired during a pause is reported as a stall, not as a deletion", async () => {
  const rig = await newRig();
  const lock = await acquire(rig);
  const deleteKey = watchOwnKey(rig);
  rig.clock.stopFor(20_000);
  const reasons: unknown[] = [];
  lock.signal.addEventListener("abort", () => reasons.push(lock.signal.reason.reason));
  deleteKey();
  expect(reasons).toEqual(["stalled"]);
});

// Failure mode 25: a deleted key may mean that the lease under it is gone.
test("the lease is renewed immediately when the hold's key is deleted", async () => {
  const rig = await newRig();
  const lock = await acquire(rig);
  const verifying = lock.verify();
  const refused = expect(verifying).rejects.toMatchObject({ code: "LOCK_LOST" });
  rig.caller.takeUnary().reply(KV.Txn, {
    succeeded: true,
    header: { revision: 9 },
    responses: [{ responseRange: {} }],
  });
  await refused;
  const keepAlive = rig.caller.lastStream;
  const [renewal] = keepAlive.takeSent(Lease.LeaseKeepAlive);
  keepAlive.push(Lease.LeaseKeepAlive, { ID: renewal!.ID, TTL: 0 });
  expect(rig.client.session.state).toBe("lost");
});

// Failure mode 13: the fences of a restored store go back, so every hold must end.
test("a hold fails closed when the store goes back in time", async () => {
  const rig = await newRig();
  const lock = await acquire(rig);
  rig.clock.advance(50);
  rig.caller.lastStream.end(Status.UNAVAILABLE, "restarted from a backup");
  rig.clock.advance(2_000);
  const watch = rig.caller.lastStream;
  const [create] = watch.takeSent(WatchService.Watch);
  const header = { revision: FENCE - 4 };
  watch.push(WatchService.Watch, {
    created: true,
    watchId: create!.createRequest!.watchId,
    header,
  });
  rig.caller.takeUnary().reply(KV.Range, { header });
  await settle();
  expect(lock.signal.aborted).toBe(true);
});

// Failure mode 1: a busy loop never lets the timer run.
test("a hold's signal is already aborted when it is read after a long pause", async () => {
  const rig = await newRig();
  const { signal } = await acquire(rig);
  expect(signal.aborted).toBe(false);
  rig.clock.stopFor(20_000);
  expect(() => signal.throwIfAborted()).toThrow(expect.objectContaining({ reason: "stalled" }));
});

test("a released hold is no longer valid, and its signal reports the release", async () => {
  const rig = await newRig();
  const lock = await acquire(rig);
  const releasing = lock.release();
  expect(lock.remaining()).toBe(0);
  expect(lock.signal.reason).toMatchObject({ code: "CLOSED" });
  await expect(lock.kv.put("late", "")).rejects.toThrow("is every call that uses it awaited?");
  rig.caller.takeUnary().reply(KV.Txn, {
    succeeded: true,
    header: { revision: 8 },
    responses: [{ responseDeleteRange: { deleted: 1 } }],
  });
  expect(await releasing).toBe("released");
});

test("a request to stop aborts signal, but lost aborts only when the hold ends", async () => {
  const rig = await newRig();
  const lock = await acquire(rig);
  const { lost } = lock;
  const closing = rig.client.close({ grace: "10s" });
  expect(lock.signal.reason).toMatchObject({ code: "CLOSED" });
  expect(lost.aborted).toBe(false);
  lock.assert();
  rig.clock.advance(6_000);
  expect(lost.reason).toMatchObject({ code: "LOCK_LOST", reason: "expired" });
  rig.clock.advance(4_000);
  await closing;
});

test("lost aborts on release, even if it is first read afterwards", async () => {
  const rig = await newRig();
  const lock = await acquire(rig);
  const { lost } = lock;
  void lock.release();
  expect(lost.reason).toMatchObject({ code: "CLOSED" });
  const other = await newRig();
  const late = await acquire(other);
  void late.release();
  expect(late.lost.reason).toMatchObject({ code: "CLOSED" });
});

test("a scope bound to lost keeps its resources during a request to stop", async () => {
  const rig = await newRig();
  const lock = await acquire(rig);
  const [untilAsked, untilLost] = [await lock.scope(), await lock.scope(lock.lost)];
  void rig.client.close({ grace: "10s" });
  expect([untilAsked.disposed, untilLost.disposed]).toEqual([true, false]);
  rig.clock.advance(6_000);
  expect(untilLost.disposed).toBe(true);
});

test("the entry of a lost session is deleted after its work ends, and only if it is still on the lost lease", async () => {
  const rig = await newRig();
  const lock = await acquire(rig);
  rig.clock.advance(6_000);
  expect(lock.signal.reason).toMatchObject({ reason: "expired" });
  await settle();
  expect(rig.caller.unaryCalls).toEqual([]);
  expect(await lock.release()).toBe("already-lost");
  await settle();
  const { compare, success } = rig.caller.takeUnary().request(KV.Txn);
  expect(compare).toMatchObject([{ target: CompareTarget.LEASE }]);
  expect(compare[0]!.lease).not.toBe(0n);
  expect(String(Buffer.from(success[0]!.requestDeleteRange!.key))).toBe(lock.key);
});
