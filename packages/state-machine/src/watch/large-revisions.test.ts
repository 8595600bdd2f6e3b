import { WatchCreateRequest } from "@conclave/wire";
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
  expect(streams.filter(({ received }) => received.length > 0)).toHaveLength(2);
  for (const stream of streams) expect(eventCounts(stream)).toEqual([100]);
});

test("streams that convert shared events are each charged to the budget", () => {
  const member = new Member({ watch: { budget: new TurnBudget(250_000, () => {}) } });
  const hub = member.machine.watchHub;
  let delivered = 0;
  const send = (_head: Uint8Array, events: Uint8Array): boolean => {
    if (events.length > 0) delivered += 1;
    return true;
  };
  for (let count = 0; count < 5; count += 1) {
    hub
      .openStream({ convertsMessages: true, send })
      .create(WatchCreateRequest.create({ key: bytes("k") }));
  }
  member.put("k", "v".repeat(100_000));
  expect(delivered).toBe(2);
  hub.catchUp(10);
  expect(delivered).toBe(3);
  while (hub.catchUp(10));
  expect(delivered).toBe(5);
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
