// @module-tag watch
// @module-tag needs/node

import { Status } from "@conclave/base";
import { KV, Watch as WatchService } from "@conclave/wire";
import { expect, test } from "vitest";
import { settle } from "../../testing/scripted-caller.ts";
import { WatchRig as Rig, take } from "../../testing/watch-rig.ts";
import { bytesFrom } from "../kv/keys.ts";

test("a watch that starts now and is interrupted after its creation resumes at the creation revision + 1", async () => {
  const rig = new Rig();
  const watch = rig.watch();
  expect(rig.answerCreate(41).startRevision).toBe(0);
  expect(await watch.started()).toBe(41);
  rig.breakStream();
  expect(rig.created()[0]?.startRevision).toBe(42);
});

// Failure mode 9.
test("a watch from the past that is interrupted before its first event resumes at its start revision", async () => {
  const rig = new Rig();
  rig.watch({ from: 5 });
  rig.answerCreate(9_000);
  rig.breakStream();
  expect(rig.created()[0]?.startRevision).toBe(5);
});

// Failure mode 9: the header of a catch-up batch is the store's revision.
test("a watch interrupted between catch-up batches resumes after its last event", async () => {
  const rig = new Rig();
  const watch = rig.watch({ from: 5 });
  const { watchId } = rig.answerCreate(9_000);
  rig.events(watchId, 9_000, 5, 6, 7);
  rig.breakStream();
  const again = rig.answerCreate(9_001);
  expect(again.startRevision).toBe(8);
  rig.events(again.watchId, 9_001, 7, 8);
  expect(await take(watch, 4)).toEqual([5, 6, 7, 8]);
});

test("a broken stream is reopened on another endpoint", () => {
  const rig = new Rig();
  rig.watch();
  const { endpoint } = rig.caller.lastStream;
  rig.breakStream();
  expect(rig.caller.lastStream.options.avoidEndpoint).toBe(endpoint);
});

// Failure mode 12: a partitioned member must not keep a silent stream open.
test("the stream requires a leader", () => {
  const rig = new Rig();
  rig.watch();
  expect(rig.caller.lastStream.options.metadata).toEqual({ hasleader: "true" });
});

test("all watches of a client share one stream, and get their own events", async () => {
  const rig = new Rig();
  const [one, two] = [rig.watch(), rig.watch()];
  const ids = [rig.answerCreate(1), rig.answerCreate(1)].map(({ watchId }) => watchId);
  rig.events(ids[1]!, 2, 2);
  rig.events(ids[0]!, 3, 3);
  expect(await take(one, 1)).toEqual([3]);
  expect(await take(two, 1)).toEqual([2]);
  expect(rig.caller.streams).toHaveLength(1);
});

test("an event in flight is dropped when its watch ends", async () => {
  const rig = new Rig();
  const first = rig.watch();
  const { watchId } = rig.answerCreate(1);
  await first.return();
  const second = rig.watch();
  const next = rig.answerCreate(1);
  expect(next.watchId).not.toBe(watchId);
  rig.events(watchId, 2, 2);
  rig.events(next.watchId, 3, 3);
  expect(await take(second, 1)).toEqual([3]);
});

test("`next` of an event repeats a revision until its last event", async () => {
  const rig = new Rig();
  const watch = rig.watch();
  const { watchId } = rig.answerCreate(1);
  rig.events(watchId, 2, 2, 2);
  const first = (await watch.next()).value;
  const second = (await watch.next()).value;
  expect([first?.next, second?.next]).toEqual([2, 3]);
});

// Failure mode 11: compaction must not end a watch silently.
test("a compacted start revision ends the watch with COMPACTED and the revision to resume from", async () => {
  const rig = new Rig();
  const watch = rig.watch({ from: 5 });
  const { watchId } = rig.answerCreate(100);
  rig.push({ watchId, canceled: true, compactRevision: 50, header: { revision: 0 } });
  await expect(watch.next()).rejects.toMatchObject({ code: "COMPACTED", compactRevision: 50 });
  expect(await watch.next()).toEqual({ done: true, value: undefined });
});

test("an idle watch follows its progress notifications, so that it does not resume at a compacted revision", () => {
  const rig = new Rig();
  rig.watch();
  const { watchId } = rig.answerCreate(10);
  rig.push({ watchId, header: { revision: 500 } });
  rig.breakStream();
  expect(rig.created()[0]?.startRevision).toBe(501);
});

// etcd#15220: the answer to a manual progress request can overtake events.
test("a progress message that is addressed to no watch moves no cursor", () => {
  const rig = new Rig();
  rig.watch();
  rig.answerCreate(10);
  rig.push({ watchId: -1, header: { revision: 500 } });
  rig.breakStream();
  expect(rig.created()[0]?.startRevision).toBe(11);
});

// Failure mode 13; npm etcd3 issue 31: a watch from a future revision waits forever.
test("a store whose revision decreased ends the watch with REVISION_REGRESSED", async () => {
  const rig = new Rig();
  const watch = rig.watch({ from: 1_000 });
  rig.answerCreate(3);
  rig.caller.takeUnary().reply(KV.Range, { header: { revision: 3 } });
  await expect(watch.next()).rejects.toMatchObject({ code: "REVISION_REGRESSED" });
});

test("a watch ahead of its member fails if it is not permitted to check the store's revision", async () => {
  const rig = new Rig();
  const watch = rig.watch({ from: 1_000 });
  rig.answerCreate(3);
  const read = rig.caller.takeUnary();
  expect(read.request(KV.Range).key).toEqual(bytesFrom("a")); // Permission to watch a key implies permission to read it.
  read.fail(Status.PERMISSION_DENIED, "etcdserver: permission denied");
  await expect(watch.next()).rejects.toMatchObject({ code: "PERMISSION_DENIED" });
});

test("a watch ahead of its member keeps checking while the store's revision is unavailable", async () => {
  const rig = new Rig();
  const watch = rig.watch({ from: 100 });
  const next = watch.next();
  const failed = expect(next).rejects.toMatchObject({ code: "REVISION_REGRESSED" });
  rig.answerCreate(7);
  await settle();
  rig.caller.takeUnary().fail(Status.UNAVAILABLE, "no leader");
  const asksAgain = () => {
    rig.clock.advance(5_000);
    return rig.caller.unaryCalls.length === 1;
  };
  await expect.poll(asksAgain).toBe(true);
  rig.caller.takeUnary().reply(KV.Range, { header: { revision: 7 } });
  await failed;
});

test("a watch waits for a member that is only lagging", async () => {
  const rig = new Rig();
  const watch = rig.watch({ from: 1_000 });
  const { watchId } = rig.answerCreate(990);
  rig.caller.takeUnary().reply(KV.Range, { header: { revision: 1_005 } });
  await settle();
  rig.events(watchId, 1_000, 1_000);
  expect(await take(watch, 1)).toEqual([1_000]);
});

test("a rejected watch fails with the server's reason, and the others continue", async () => {
  const rig = new Rig();
  const [refused, other] = [rig.watch(), rig.watch()];
  const cancelReason = "rpc error: code = PermissionDenied desc = etcdserver: permission denied";
  rig.created();
  rig.push({ created: true, canceled: true, watchId: -1, cancelReason });
  const second = rig.answerCreate(1);
  rig.events(second.watchId, 2, 2);
  await expect(refused.next()).rejects.toMatchObject({ code: "PERMISSION_DENIED" });
  expect(await take(other, 1)).toEqual([2]);
});

const TOKEN_REFUSED = "rpc error: code = Unauthenticated desc = etcdserver: invalid auth token";

// Failure mode 23: the stream's token may expire before a busy server issues the next.
test.each([TOKEN_REFUSED, "etcdserver: invalid auth token"])(
  "watches rejected with %j resume on a new stream after a call has obtained a token",
  async (cancelReason) => {
    const rig = new Rig();
    const watches = [rig.watch({ from: 5 }), rig.watch({ from: 5 })];
    rig.created();
    for (const _ of watches) rig.push({ created: true, canceled: true, watchId: -1, cancelReason });
    rig.caller.takeUnary().reply(KV.Range, { header: { revision: 9 } });
    await settle();
    rig.clock.advance(5_000);
    expect(rig.caller.streams).toHaveLength(2);
    for (const _ of watches) rig.events(rig.answerCreate(9).watchId, 9, 5);
    for (const watch of watches) expect(await take(watch, 1)).toEqual([5]);
  },
);

test("a watch whose token is rejected on several streams in a row fails with UNAUTHENTICATED", async () => {
  const rig = new Rig();
  const watch = rig.watch();
  for (let streams = 1; streams <= 3; streams += 1) {
    expect(rig.caller.streams).toHaveLength(streams);
    rig.created();
    rig.push({ created: true, canceled: true, watchId: -1, cancelReason: TOKEN_REFUSED });
    if (streams < 3) rig.caller.takeUnary().fail(Status.UNAUTHENTICATED, "no");
    await settle();
    rig.clock.advance(5_000);
  }
  await expect(watch.next()).rejects.toMatchObject({ code: "UNAUTHENTICATED" });
});

test("a rejected token is replaced through the member that rejected it, however long that fails", async () => {
  const rig = new Rig();
  const watch = rig.watch();
  for (let attempt = 0; attempt < 5; attempt += 1) {
    const { endpoint } = rig.caller.lastStream;
    rig.push({ created: true, canceled: true, watchId: -1, cancelReason: TOKEN_REFUSED });
    const read = rig.caller.takeUnary();
    expect(read.options.endpoint).toBe(endpoint);
    read.fail(Status.UNAVAILABLE, "etcdserver: no leader");
    await settle();
    await rig.advance(2_000);
  }
  rig.answerCreate(9);
  expect(await watch.started()).toBe(9);
});

test("a watch moves to another member if its own cannot verify the token for now", async () => {
  const rig = new Rig();
  const watch = rig.watch();
  const { endpoint } = rig.caller.lastStream;
  const cancelReason = "rpc error: code = Unavailable desc = etcdserver: leader changed";
  rig.push({ created: true, canceled: true, watchId: -1, cancelReason });
  await rig.advance(2_000);
  expect(rig.caller.lastStream.options.avoidEndpoint).toBe(endpoint);
  rig.answerCreate(9);
  expect(await watch.started()).toBe(9);
});

test("a permanent stream error ends the watches", async () => {
  const rig = new Rig();
  const watch = rig.watch();
  rig.caller.lastStream.end(Status.UNAUTHENTICATED, "etcdserver: invalid auth token");
  await expect(watch.next()).rejects.toMatchObject({ code: "UNAUTHENTICATED" });
});

test.each([
  { what: "out of order", from: 1, revisions: [5, 4] },
  { what: "without a key", from: 1, revisions: [0] },
  { what: "before the watch was created", from: undefined, revisions: [5] },
])(
  "events $what end the watch with PROTOCOL, and do not throw into the connection",
  async (row) => {
    const rig = new Rig();
    const watch = rig.watch(row.from === undefined ? {} : { from: row.from });
    const [create] = rig.created();
    rig.events(create!.watchId, 9, ...row.revisions);
    await expect(watch.next()).rejects.toMatchObject({ code: "PROTOCOL" });
  },
);

test("a slow reader's watch is removed from the stream when its buffer is full, and loses nothing", async () => {
  const rig = new Rig();
  const watch = rig.watch({ from: 1, bufferedEventsMax: 4 });
  const { watchId } = rig.answerCreate(1);
  rig.events(watchId, 4, 1, 2, 3, 4);
  const [cancel] = rig.caller.lastStream.takeSent(WatchService.Watch);
  expect(cancel?.cancelRequest?.watchId).toBe(watchId);
  rig.events(watchId, 5, 5); // In flight: dropped here, and resent later.
  expect(await take(watch, 2)).toEqual([1, 2]);
  const again = rig.answerCreate(9);
  expect(again.startRevision).toBe(5);
  rig.events(again.watchId, 9, 5, 6);
  expect(await take(watch, 4)).toEqual([3, 4, 5, 6]);
});

test("aborting the signal ends the watch, drops buffered events, and notifies the server", async () => {
  const rig = new Rig();
  const controller = new AbortController();
  const watch = rig.watch({ signal: controller.signal });
  const { watchId } = rig.answerCreate(1);
  rig.events(watchId, 2, 2);
  controller.abort(new Error("enough"));
  await expect(watch.next()).rejects.toMatchObject({
    code: "CANCELLED",
    cause: { message: "enough" },
  });
  const [cancel] = rig.caller.lastStream.takeSent(WatchService.Watch);
  expect(cancel?.cancelRequest?.watchId).toBe(watchId);
});

test("a broken stream without watches is not reopened", async () => {
  const rig = new Rig();
  const watch = rig.watch();
  rig.answerCreate(1);
  await watch.return();
  rig.breakStream();
  expect(rig.caller.streams).toHaveLength(1);
});

test("an invalid start revision is rejected immediately", () => {
  const rig = new Rig();
  for (const from of [0, -1, 1.5, 2 ** 60]) expect(() => rig.watch({ from })).toThrow(RangeError);
});

// Failure mode 13: a recreated cluster may already be past the cursor, so its revision does not reveal the change.
test("a watch whose endpoint now belongs to another cluster ends with REVISION_REGRESSED", async () => {
  const rig = new Rig();
  const watch = rig.watch({ from: 5 });
  const answer = (clusterId: bigint) => {
    const watchId = rig.created()[0]!.watchId;
    rig.push({ created: true, watchId, header: { revision: 900, clusterId } });
  };
  answer(1n);
  rig.breakStream();
  answer(1n);
  rig.breakStream();
  answer(2n);
  await expect(watch.next()).rejects.toMatchObject({ code: "REVISION_REGRESSED" });
});

test.each(["its confirmation", "a later response"])(
  "a watch ends with REVISION_REGRESSED if another identity appears in %s",
  async (place) => {
    const rig = new Rig();
    const watch = rig.watch({ from: 5 });
    let watchId = 0;
    const answer = (created: boolean, clusterIdentity: bigint) => {
      if (created) watchId = rig.created()[0]!.watchId;
      rig.push({ created, watchId, header: { revision: 900, clusterId: 1n, clusterIdentity } });
    };
    // The first cluster gets its identity while the watch runs.
    answer(true, 0n);
    answer(false, 7n);
    rig.breakStream();
    answer(true, 7n);
    rig.breakStream();
    if (place === "a later response") answer(true, 0n);
    answer(place === "its confirmation", 8n);
    await expect(watch.next()).rejects.toMatchObject({ code: "REVISION_REGRESSED" });
  },
);

test("started() resolves before an event that arrives together with the confirmation", async () => {
  const rig = new Rig();
  const watch = rig.watch({ from: 5 });
  const order: string[] = [];
  const started = watch.started().then(() => order.push("started"));
  const event = watch.next().then(() => order.push("event"));
  rig.events(rig.answerCreate(9).watchId, 9, 5);
  await Promise.all([started, event]);
  expect(order).toEqual(["started", "event"]);
});

test("the cursor advances while nothing changes, and never passes an unread event", async () => {
  const rig = new Rig();
  const watch = rig.watch();
  expect(watch.cursor).toBeNull();
  const { watchId } = rig.answerCreate(10);
  expect(watch.cursor).toBe(11);
  rig.events(watchId, 900, 20, 20, 30);
  rig.push({ watchId, header: { revision: 500 } });
  const cursors = [watch.cursor];
  for (const _ of [1, 2, 3]) await watch.next().then(() => cursors.push(watch.cursor));
  expect(cursors).toEqual([20, 20, 30, 501]);
});

test.each(["return", "abort"])("the cursor stays before the events that %s drops", async (end) => {
  const [rig, stop] = [new Rig(), new AbortController()];
  const watch = rig.watch({ from: 5, signal: stop.signal });
  const { watchId } = rig.answerCreate(900);
  expect(watch.cursor).toBe(5);
  rig.events(watchId, 900, 20, 30);
  await watch.next();
  if (end === "abort") stop.abort();
  await watch.return();
  expect(watch.cursor).toBe(30);
});
