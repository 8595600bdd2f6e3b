// @module-tag limits
// @module-tag needs/cores
// @module-tag repeat/overload

/** A client without a queue of its own, like etcd's Go client, sends a burst on one connection. */
import { DeleteRangeRequest, KV, Lease, Lock, LockRequest, PutRequest } from "@conclave/wire";
import { expect, test } from "vitest";
import { ChannelCaller, callAll } from "./channel-caller.ts";
import { OverloadRun } from "./overload-run.ts";
import { type RawAnswer, RawCaller } from "./raw-caller.ts";
import { grant, put } from "./requests.ts";
import { isFull } from "./sizes.ts";

/** More than the 30,000 writes and 64 MiB that may be in progress. */
const CALLS = isFull ? 200_000 : 40_000;
const LARGE_CALLS = isFull ? 600 : 100;
const LEASE = 7n;
const OPTIONS = { timeout: 900_000 };

const failuresOf = (answers: readonly RawAnswer[]): string[] => [
  ...new Set(answers.filter(({ status }) => status !== 0).map(({ text }) => text)),
];

test(
  "every write of a burst succeeds, and the member reports that it held some",
  OPTIONS,
  async () => {
    await using run = await OverloadRun.begin();
    using caller = await RawCaller.open(run.port);
    const small = put("small", 10);
    const calls = Array.from({ length: CALLS }, () => caller.call(KV.Put.path, small));
    expect(failuresOf(await Promise.all(calls))).toEqual([]);
    // Large messages need a client that respects flow control.
    using channel = new ChannelCaller(run.port);
    const large = new Array<Uint8Array>(LARGE_CALLS).fill(put("large", 1_000_000));
    await callAll(channel, KV.Put.path, large, LARGE_CALLS);
    expect(await run.metric("conclave_requests_held_total")).toBeGreaterThan(0);
    expect(await run.metric("conclave_requests_held")).toBe(0);
  },
);

test(
  "a burst of waiting lock requests leaves room for the release that they need",
  OPTIONS,
  async () => {
    await using run = await OverloadRun.begin();
    using caller = await RawCaller.open(run.port);
    const leases = Array.from({ length: 3_000 }, (_, at) => 100 + at);
    await Promise.all(leases.map((id) => caller.call(Lease.LeaseGrant.path, grant(600, id))));
    await caller.call(Lease.LeaseGrant.path, grant(600, Number(LEASE)));
    const key = Buffer.from("lock/holder");
    await caller.call(KV.Put.path, PutRequest.encode({ key, lease: LEASE }));
    const name = Buffer.from("lock");
    const waiters = leases.map((id) =>
      caller.call(Lock.Lock.path, LockRequest.encode({ name, lease: BigInt(id) })),
    );
    const released = await caller.call(KV.DeleteRange.path, DeleteRangeRequest.encode({ key }));
    expect(failuresOf([released, await waiters[0]!])).toEqual([]);
  },
);

test("a deletion in a burst follows the earlier put of its key", OPTIONS, async () => {
  await using run = await OverloadRun.begin();
  using caller = await RawCaller.open(run.port);
  await caller.call(Lease.LeaseGrant.path, grant(600, Number(LEASE)));
  const key = Buffer.from("instance");
  const register = () => caller.call(KV.Put.path, PutRequest.encode({ key, lease: LEASE }));
  const remove = () => caller.call(KV.DeleteRange.path, DeleteRangeRequest.encode({ key }));
  await register();
  const small = put("small", 10);
  const burst = Array.from({ length: 20_000 }, () => caller.call(KV.Put.path, small));
  expect(failuresOf(await Promise.all([...burst, register(), remove()]))).toEqual([]);
  // This put requires that the key exists.
  const touched = await caller.call(KV.Put.path, PutRequest.encode({ key, ignoreValue: true }));
  expect(touched.text).toMatch(/key not found/);
});
