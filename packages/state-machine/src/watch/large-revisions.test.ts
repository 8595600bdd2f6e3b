// @module-tag watch
// @module-tag needs/node

import {
  FilterType,
  WatchCreateRequest,
  type WatchCreateRequestInit,
  WatchResponse,
} from "@conclave/wire";
import { expect, test, vi } from "vitest";
import { bytes, Member, type TestStream } from "../testing/member.ts";
import { TurnBudget } from "../turn-budget.ts";

function fill(member: Member, keys: number, valueBytes: number): void {
  const value = "v".repeat(valueBytes);
  member.putTogether(Array.from({ length: keys }, (_, at) => [`k${at}`, value] as const));
}

const eventCounts = (stream: TestStream): number[] =>
  stream
    .take()
    .map(({ events }) => events.length)
    .filter((count) => count > 0);

test("a watcher whose events of one revision exceed the limit is cancelled before they are read", () => {
  const member = new Member({ valueCacheBytesMax: 1_024, watch: { responseBytesMax: 50_000 } });
  fill(member, 100, 1_000);
  const stream = member.openStream();
  stream.create("k", "l", { prevKv: true });
  stream.create("k", "l");
  stream.take();
  using get = vi.spyOn(member.store, "get");
  member.delete("k", "l");
  const [served, cancelled, ...rest] = stream.take();
  expect([served?.watchId, served?.events.length, rest]).toEqual([1, 100, []]);
  expect(cancelled).toMatchObject({ watchId: 0, canceled: true, events: [] });
  expect(cancelled?.cancelReason).toMatch(/--max-buffer-bytes allows \(\d+ vs\. 50000\)/);
  expect(get.mock.results.filter(({ value }) => value.length >= 1_000)).toEqual([]);
});

test("a watcher that catches up to an oversized revision gets the earlier ones, and then its whole size", () => {
  const responsesWith = (responseBytesMax: number) => {
    const member = new Member({ watch: { responseBytesMax } });
    const put = (_: unknown, at: number) => ({ requestPut: { key: bytes(`k${at}`) } });
    member.txn({ success: Array.from({ length: 35_000 }, put) });
    const startRevision = member.machine.revision + 1;
    member.put("other", "");
    member.put("kz", "the last key of the range");
    member.delete("k", "l");
    const stream = member.openStream();
    stream.create("k", "l", { prevKv: true, startRevision });
    return stream.take().slice(1);
  };
  const [earlier, deletes] = responsesWith(Number.POSITIVE_INFINITY);
  expect([earlier?.events.length, deletes?.events.length]).toEqual([1, 35_001]);
  const { length } = WatchResponse.encode({ events: deletes!.events });
  expect(responsesWith(500_000)).toMatchObject([
    { events: earlier!.events },
    { events: [], cancelReason: expect.stringContaining(`(${length} vs. 500000)`) },
  ]);
});

/** Deletes many keys of 100 bytes in one revision. */
function memberAfterLargeDelete(responseBytesMax: number): Member {
  const member = new Member({ watch: { responseBytesMax } });
  const value = bytes("v".repeat(100));
  const put = (_: unknown, at: number) => ({ requestPut: { key: bytes(`k${at}`), value } });
  member.txn({ success: Array.from({ length: 20_000 }, put) });
  member.delete("k", "l");
  return member;
}

test("previous values that are compacted during the lookup do not count toward the limit", () => {
  const member = memberAfterLargeDelete(1_000_000);
  const { revision: startRevision, watchHub } = member.machine;
  const stream = member.openStream();
  stream.create("k", "l", { prevKv: true, startRevision });
  for (let step = 0; step < 12; step += 1) expect(watchHub.catchUp(1_000)).toBe(true);
  member.compact(startRevision);
  expect(eventCounts(stream)).toEqual([20_000]);
});

test("a watcher that catches up does not collect the events that it filters out", () => {
  const member = memberAfterLargeDelete(1_000_000);
  const stream = member.openStream();
  const startRevision = member.machine.revision;
  stream.create("k", "l", { filters: [FilterType.NODELETE], startRevision });
  using sort = vi.spyOn(Array.prototype, "sort");
  expect(eventCounts(stream)).toEqual([]);
  expect(sort.mock.contexts).toEqual([[]]);
});

test("the events that a watcher filters out count toward the work of a step", () => {
  const member = new Member();
  const put = (_: unknown, at: number) => ({ requestPut: { key: bytes(`k${at}`) } });
  const startRevision = member.machine.revision + 1;
  for (let round = 0; round < 100; round += 1) {
    member.txn({ success: Array.from({ length: 100 }, put) });
  }
  const hub = member.machine.watchHub;
  hub.afterLoad();
  member.openStream().create("k", "l", { filters: [FilterType.NOPUT], startRevision });
  let steps = 1;
  while (hub.catchUp(1_000)) steps += 1;
  expect(steps).toBeGreaterThan(5);
});

test("compacted previous values that were read for another watcher do not count toward the limit", () => {
  const member = new Member({ watch: { responseBytesMax: 50_000 } });
  fill(member, 100, 1_000);
  member.delete("k", "l");
  const startRevision = member.machine.revision;
  const before = member.openStream();
  before.create("k", "l", { prevKv: true, startRevision });
  expect(before.take().at(-1)?.canceled).toBe(true);
  member.compact(startRevision);
  const after = member.openStream();
  after.create("k", "l", { prevKv: true, startRevision });
  expect(eventCounts(after)).toEqual([100]);
});

test.each([0, 20_000])(
  "earlier revisions do not count toward the limit of a watcher that catches up (%i other changes)",
  (others) => {
    const member = new Member({ watch: { responseBytesMax: 50_000 } });
    fill(member, 40, 1_000);
    const startRevision = member.machine.revision + 1;
    member.put("k", "-".repeat(20_000));
    member.delete("k0", "l");
    for (let at = 0; at < others; at += 1) member.put("other", "");
    const stream = member.openStream();
    stream.create("k", "l", { prevKv: true, startRevision });
    expect(eventCounts(stream)).toEqual([41]);
  },
);

test("watchers whose events exceed the budget of a turn receive them in later turns", () => {
  const member = new Member({ watch: { budget: new TurnBudget(250_000, () => {}) } });
  fill(member, 100, 1_000);
  const streams = Array.from({ length: 5 }, (_, at) => {
    const stream = member.openStream();
    stream.create("k", `l${at}`, { prevKv: true });
    stream.take();
    return stream;
  });
  member.delete("k", "l");
  expect(streams.filter(({ received }) => received.length > 0)).toHaveLength(3);
  for (const stream of streams) expect(eventCounts(stream)).toEqual([100]);
});

/** Opens a stream for each watcher of `k` to `l`. @returns the encoded events that each has received */
function watchAll(member: Member, count: number, request: WatchCreateRequestInit): Uint8Array[][] {
  return Array.from({ length: count }, () => {
    const received: Uint8Array[] = [];
    const send = (_head: Uint8Array, events: Uint8Array): boolean => {
      if (events.length > 0) received.push(events);
      return true;
    };
    member.machine.watchHub
      .openStream({ send })
      .create(WatchCreateRequest.create({ key: bytes("k"), rangeEnd: bytes("l"), ...request }));
    return received;
  });
}

function expectOneEncoding(watchers: readonly Uint8Array[][], bytesMin: number): void {
  expect(watchers.map(({ length }) => length)).toEqual(watchers.map(() => 1));
  expect(new Set(watchers.flat()).size).toBe(1);
  expect(watchers[0]![0]!.length).toBeGreaterThan(bytesMin);
}

test("a revision that is larger than the budget is encoded once, and sent before it can be compacted", () => {
  const member = new Member({ watch: { budget: new TurnBudget(250_000, () => {}) } });
  fill(member, 100, 5_000);
  const watchers = watchAll(member, 12, { prevKv: true });
  member.delete("k", "l");
  expectOneEncoding(watchers, 500_000);
});

test.each([
  { how: "from the recent changes", isRestarted: false },
  { how: "from a scan of the range", isRestarted: true },
])("watchers that catch up $how share the encoding of a large revision", ({ isRestarted }) => {
  const keys = 100;
  const member = new Member();
  fill(member, keys, 5_000);
  member.delete("k", "l");
  const hub = member.machine.watchHub;
  if (isRestarted) hub.afterLoad();
  const startRevision = hub.revision;
  const withValues = watchAll(member, 12, { prevKv: true, startRevision });
  const plain = member.openStream();
  plain.create("k", "l", { startRevision });
  const earlier = member.openStream();
  earlier.create("k", "l", { prevKv: true, startRevision: startRevision - 1 });
  const full = member.openStream(1);
  full.create("k", "l", { prevKv: true, startRevision });
  while (hub.catchUp(30));
  expectOneEncoding(withValues, 500_000);
  expect(
    plain
      .take()
      .at(-1)
      ?.events.map(({ prevKv }) => prevKv),
  ).toEqual(Array(keys).fill(null));
  expect(eventCounts(earlier)).toEqual([1 + keys]);
  expect(eventCounts(full)).toEqual([]);
  full.drain();
  expect(eventCounts(full)).toEqual([keys]);
  member.put("k0", "later");
  expect(withValues.map(({ length }) => length)).toEqual(Array(12).fill(2));
});

test("a large delete in many watched ranges is delivered in steps, after earlier changes", () => {
  const member = new Member();
  fill(member, 2_100, 1);
  const idle = member.openStream();
  for (let at = 0; at < 500; at += 1) idle.create("k", `l${at}`, { filters: [0, 1] });
  const stream = member.openStream();
  stream.create("k", "l");
  stream.take();
  member.put("k0", "again");
  member.delete("k", "l");
  expect(stream.received).toHaveLength(1);
  idle.stream.close();
  expect(eventCounts(stream)).toEqual([1, 2_100]);
  member.put("k0", "later");
  expect(eventCounts(stream)).toEqual([1]);
});
