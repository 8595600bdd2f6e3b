// @module-tag watch
// @module-tag needs/node

import { Status } from "@conclave/base";
import { KV, Maintenance, Watch as WatchService } from "@conclave/wire";
import { expect, test } from "vitest";
import { settle } from "../../testing/scripted-caller.ts";
import { take, WatchRig } from "../../testing/watch-rig.ts";
import { answersInOrder } from "./progress-poller.ts";

const PROGRESS_EVERY_MS = 60_000;

test("watch IDs assigned by a proxy, starting at 0, are adopted", async () => {
  const rig = new WatchRig();
  const watches = [rig.watch(), rig.watch(), rig.watch()];
  for (const watchId of watches.keys()) {
    expect(rig.created()).toHaveLength(1); // It may answer several out of order.
    rig.push({ created: true, watchId, header: { revision: 9 } });
  }
  for (const [watchId, watch] of watches.entries()) {
    rig.events(watchId, 20, 10 + watchId);
    expect(await take(watch, 1)).toEqual([10 + watchId]);
  }
  await watches[1]!.return();
  const [cancel] = rig.caller.lastStream.takeSent(WatchService.Watch);
  expect(cancel?.cancelRequest?.watchId).toBe(1);
});

test("a watch closed before the proxy assigned its ID is cancelled with that ID", async () => {
  const rig = new WatchRig();
  await rig.watch().return();
  rig.created();
  rig.push({ created: true, watchId: 0, header: { revision: 9 } });
  const [cancel] = rig.caller.lastStream.takeSent(WatchService.Watch);
  expect(cancel?.cancelRequest?.watchId).toBe(0);
});

// A cursor may move past a revision only when all of its events have arrived.
test("a fragmented response is reassembled", async () => {
  const rig = new WatchRig();
  const watch = rig.watch({ from: 5 });
  const { watchId, fragment } = rig.answerCreate(9);
  expect(fragment).toBe(true);
  const part = (revision: number) => ({ kv: { key: Uint8Array.of(1), modRevision: revision } });
  rig.push({ watchId, fragment: true, events: [part(5), part(6)], header: { revision: 9 } });
  rig.push({ watchId, events: [part(6)], header: { revision: 9 } });
  expect(await take(watch, 3)).toEqual([5, 6, 6]);
});

test("an event that is too large for the client fails only its own watch", async () => {
  const rig = new WatchRig();
  const failed: unknown[] = [];
  const starts = [5, 6, 7, 8, 9];
  for (const from of starts) {
    rig
      .watch({ from })
      .next()
      .catch(({ code }) => failed.push(from, code));
  }
  const living = new Set<number>();
  for (let looked = 0; looked < rig.caller.streams.length && looked < 20; looked += 1) {
    const stream = rig.caller.streams[looked]!;
    const carried: number[] = [];
    const requests = stream.takeSent(WatchService.Watch);
    for (const { createRequest } of requests) {
      const { watchId, startRevision } = createRequest!;
      carried.push(startRevision);
      stream.push(WatchService.Watch, { created: true, watchId, header: { revision: 9 } });
      requests.push(...stream.takeSent(WatchService.Watch));
    }
    if (carried.includes(7)) stream.end(Status.RESOURCE_EXHAUSTED, "message larger than max");
    else for (const start of carried) living.add(start);
  }
  await settle();
  expect(failed).toEqual([7, "TOO_LARGE"]);
  expect([...living].sort()).toEqual([5, 6, 8, 9]);
});

test("watches survive when an overloaded proxy rejects the stream", async () => {
  const rig = new WatchRig();
  const watch = rig.watch({ from: 5 });
  rig.caller.lastStream.end(Status.RESOURCE_EXHAUSTED, "rate limited");
  await rig.advance(5_000);
  const { watchId } = rig.answerCreate(9);
  rig.events(watchId, 9, 5);
  expect(await take(watch, 1)).toEqual([5]);
});

test("an interrupted idle watch resumes at the revision that the server last confirmed", async () => {
  const rig = new WatchRig();
  rig.watch();
  rig.answerCreate(10);
  await rig.advance(PROGRESS_EVERY_MS);
  rig.caller.takeUnary().reply(Maintenance.Status, { version: "3.5.21" });
  await settle();
  const late = rig.watch({ from: 5 });
  const [progress, create] = rig.caller.lastStream.takeSent(WatchService.Watch);
  expect(progress?.progressRequest).not.toBeNull();
  const { watchId } = create!.createRequest!;
  rig.push({ created: true, watchId, header: { revision: 500 } });
  rig.push({ watchId: -1, header: { revision: 500 } });
  rig.breakStream();
  // The response does not cover watches created after the request.
  expect(rig.created()[0]?.startRevision).toBe(501);
  rig.push({ created: true, watchId: 1, header: { revision: 500 } });
  expect(rig.created()[0]?.startRevision).toBe(5);
  await late.return();
});

/** A rig whose stream has one idle watch, and has sent its first progress request. */
async function rigAwaitingProgress(): Promise<WatchRig> {
  const rig = new WatchRig();
  rig.watch();
  rig.answerCreate(10);
  await rig.advance(PROGRESS_EVERY_MS);
  rig.caller.takeUnary().reply(Maintenance.Status, { version: "3.5.21" });
  await settle();
  rig.caller.lastStream.takeSent(WatchService.Watch);
  return rig;
}

test("a late progress response does not advance a watch that only a later request covers", async () => {
  const rig = await rigAwaitingProgress();
  const late = rig.watch({ from: 5 });
  rig.answerCreate(500);
  await rig.advance(PROGRESS_EVERY_MS);
  rig.push({ watchId: -1, header: { revision: 500 } });
  expect(late.cursor).toBe(5);
  rig.push({ watchId: -1, header: { revision: 600 } });
  expect(late.cursor).toBe(601);
});

// etcd holds back the events of a watch until it has sent its confirmation, but not the progress.
test("a progress response does not advance a watch that was unconfirmed at its request", async () => {
  const rig = await rigAwaitingProgress();
  rig.push({ watchId: -1, header: { revision: 10 } });
  const late = rig.watch({ from: 11 });
  const [{ watchId } = { watchId: 0 }] = rig.created();
  await rig.advance(PROGRESS_EVERY_MS);
  rig.push({ watchId: -1, header: { revision: 12 } });
  rig.push({ created: true, watchId, header: { revision: 10 } });
  rig.events(watchId, 12, 11);
  expect(await take(late, 1)).toEqual([11]);
});

test("new watches get another stream once many progress requests are unanswered", async () => {
  const rig = await rigAwaitingProgress();
  for (let count = 0; count < 3; count += 1) await rig.advance(PROGRESS_EVERY_MS);
  const late = rig.watch({ from: 5 });
  expect(rig.caller.streams).toHaveLength(2);
  rig.answerCreate(500);
  await rig.advance(PROGRESS_EVERY_MS);
  rig.caller.takeUnary().reply(Maintenance.Status, { version: "3.5.21" });
  await settle();
  rig.push({ watchId: -1, header: { revision: 500 } });
  expect(late.cursor).toBe(501);
});

test("a heartbeat names an empty range beside a watched key, which the user may read", () => {
  const rig = new WatchRig();
  rig.watch();
  rig.answerCreate(10);
  rig.caller.lastStream.options.failover?.heartbeat?.();
  const ranges = rig.created().map(({ key, rangeEnd }) => [...key, ...rangeEnd]);
  expect(ranges).toEqual([[97, 1, 97, 1]]);
});

test("a user who may not call Status gets progress requests", async () => {
  const rig = new WatchRig();
  rig.watch();
  rig.answerCreate(10);
  await rig.advance(PROGRESS_EVERY_MS);
  rig.caller.takeUnary().fail(Status.PERMISSION_DENIED, "etcdserver: permission denied");
  await settle();
  const [request] = rig.caller.lastStream.takeSent(WatchService.Watch);
  expect(request?.progressRequest).toEqual({});
});

// etcd#15220
test.each([
  { what: "is older than the watch proves that nothing came", modRevision: 9, next: 501 },
  { what: "is newer proves nothing", modRevision: 11, next: 11 },
])(
  "keys are read instead if progress responses may overtake events: a key that $what",
  async ({ modRevision, next }) => {
    const rig = new WatchRig();
    rig.watch();
    rig.answerCreate(10);
    await rig.advance(PROGRESS_EVERY_MS);
    rig.caller.takeUnary().reply(Maintenance.Status, { version: "3.4.23" });
    await settle();
    const read = rig.caller.takeUnary();
    expect(read.options.endpoint).toBe(rig.caller.lastStream.endpoint);
    read.reply(KV.Range, { header: { revision: 500 }, kvs: [{ modRevision }] });
    await settle();
    rig.breakStream();
    expect(rig.created()[0]?.startRevision).toBe(next);
  },
);

test.each([
  ["3.4.24", false],
  ["3.4.25", true],
  ["3.5.7", false],
  ["3.5.8", true],
  ["3.6.0-rc.1", true],
  ["4.0.0", true],
  ["", false],
])("progress of %j is in order: %s", (version, expected) => {
  expect(answersInOrder(version)).toBe(expected);
});

test("a stalled reader pauses its watch at the byte limit, even within a response, and misses nothing", async () => {
  const rig = new WatchRig();
  const watch = rig.watch({ from: 5, bufferedBytesMax: 1_500 });
  const { watchId } = rig.answerCreate(99);
  const kv = { key: Uint8Array.of(1), value: new Uint8Array(1_000) };
  for (const modRevision of [5, 6, 7, 7, 8, 9]) {
    rig.push({ watchId, fragment: true, events: [{ kv: { ...kv, modRevision } }] });
  }
  expect(rig.caller.lastStream.takeSent(WatchService.Watch)).toMatchObject([
    { cancelRequest: { watchId } },
  ]);
  expect(await take(watch, 1)).toEqual([5]);
  expect(rig.created()).toEqual([]);
  expect(await take(watch, 1)).toEqual([6]);
  expect(rig.created()).toMatchObject([{ startRevision: 7 }]);
});
