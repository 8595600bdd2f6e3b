// @module-tag watch
// @module-tag limits
// @module-tag needs/node

import { VirtualClock } from "@conclave/base";
import { FilterType, WatchCreateRequest, WatchResponse } from "@conclave/wire";
import { expect, test, vi } from "vitest";
import { ResponseBudget, STALLED_MS } from "../response-budget.ts";
import { bytes, Member } from "../testing/member.ts";
import { MANY_EVENTS } from "./event-codec.ts";
import { COUNTED_BYTES_MIN } from "./large-events.ts";

/** A member with four large values below `a/b/`, whose deletion exceeds its budget. */
function fixture(budgetBytes = COUNTED_BYTES_MIN) {
  const clock = new VirtualClock();
  const memory = {
    maybeMakeRoom: () => true,
    hasFree: vi.fn(() => true),
    collectGarbage() {},
    onGarbage() {},
  };
  const budget = new ResponseBudget(budgetBytes, clock, memory);
  const member = new Member({ watch: { memory: { budget, clock, holdHistory: () => () => {} } } });
  for (const at of [1, 2, 3, 4]) member.put(`a/b/${at}`, "v".repeat(COUNTED_BYTES_MIN));
  const { watchHub } = member.machine;
  const watch = (prefix: string, convertsMessages = false) => {
    /** The number of events in each response. */
    const received: number[] = [];
    const reasons: string[] = [];
    const previous: string[] = [];
    const sink = {
      convertsMessages,
      queuedBytes: 0,
      send(head: Uint8Array, events: Uint8Array): boolean {
        const response = WatchResponse.decode(Buffer.concat([head, events]));
        const { length } = response.events;
        if (response.canceled) reasons.push(response.cancelReason);
        for (const { prevKv } of response.events) {
          if (prevKv !== null) previous.push(Buffer.from(prevKv.key).toString());
        }
        if (length > 0) received.push(length);
        if (events.length > COUNTED_BYTES_MIN) sink.queuedBytes += events.length;
        return sink.queuedBytes === 0;
      },
    };
    const stream = watchHub.openStream(sink);
    const add = (name: string): void => {
      const range = { key: bytes(`${name}/`), rangeEnd: bytes(`${name}0`) };
      stream.create(WatchCreateRequest.create({ ...range, prevKv: true }));
    };
    add(prefix);
    const read = (leftBytes = 0): void => {
      sink.queuedBytes = leftBytes;
      stream.onDrain();
    };
    return { stream, sink, received, reasons, previous, add, read };
  };
  const run = (ms = 0): void => {
    while (watchHub.catchUp(1_000));
    clock.advance(ms);
    while (watchHub.catchUp(1_000));
  };
  /** @returns the client that got the events, and the one that waits */
  const deleteWatched = (converts = false) => {
    const clients = [watch("a", converts), watch(converts ? "a" : "a/b", converts)];
    member.delete("a/b/", "a/b0");
    run();
    const [served, waiting] = clients.sort((a, b) => b.received.length - a.received.length);
    expect([served!.received, waiting!.received]).toEqual([[4], []]);
    return { served: served!, waiting: waiting! };
  };
  return { member, memory, budget, watch, run, deleteWatched };
}

test.each([
  { what: "overlapping ranges", converts: false },
  { what: "one range over HTTP", converts: true },
])("watchers of $what get large events one after the other", ({ converts }) => {
  const { member, budget, run, deleteWatched } = fixture();
  const { served, waiting } = deleteWatched(converts);
  member.put("a/b/5");
  served.read();
  run();
  waiting.read();
  run();
  expect([served.received, waiting.received, budget.bytes]).toEqual([[4, 1], [4, 1], 0]);
});

test("watchers of one range share their events, which count until the last has read them", () => {
  const { member, budget, watch } = fixture();
  const clients = [watch("a"), watch("a")];
  member.delete("a/b/", "a/b0");
  const { queuedBytes } = clients[1]!.sink;
  clients[0]!.read();
  expect([queuedBytes > 0, budget.bytes]).toEqual([true, queuedBytes]);
  clients[1]!.stream.close();
  expect(budget.bytes).toBe(0);
});

test("events count until their last bytes have left the queue", () => {
  const { run, deleteWatched } = fixture();
  const { served, waiting } = deleteWatched();
  served.read(100);
  run(1_000);
  expect(waiting.received).toEqual([]);
  served.sink.queuedBytes = 0;
  run(1_000);
  expect(waiting.received).toEqual([4]);
});

test("small events do not wait, even on a stream that has a waiting watcher", () => {
  const { member, deleteWatched } = fixture();
  const { waiting } = deleteWatched();
  waiting.add("other");
  member.put("other/key");
  expect(waiting.received).toEqual([1]);
});

test("a watcher that is cancelled while it waits takes nothing, and delays no other", () => {
  const { member, budget, run, deleteWatched } = fixture();
  const { served, waiting } = deleteWatched();
  member.put("key", "v");
  waiting.stream.create(WatchCreateRequest.create({ key: bytes("key"), startRevision: 1 }));
  waiting.stream.cancel(0);
  run();
  expect(waiting.received).toEqual([1]);
  served.read();
  run();
  expect(budget.bytes).toBe(0);
});

test("a client that pauses keeps events that fit the budget, and no longer delays others", () => {
  const { budget, run, deleteWatched } = fixture(5 * COUNTED_BYTES_MIN);
  budget.maybeTake(100 * COUNTED_BYTES_MIN);
  const { served, waiting } = deleteWatched();
  run(STALLED_MS + 1_000);
  expect([served.stream.isClosed, waiting.received]).toEqual([false, [4]]);
});

test("a watcher that always has more large events takes turns with one that waits", () => {
  const { member, run, deleteWatched } = fixture();
  const { served, waiting } = deleteWatched();
  member.put("a/b/5", "v".repeat(2 * COUNTED_BYTES_MIN));
  served.read();
  run();
  expect([served.received, waiting.received]).toEqual([[4], [4]]);
  waiting.read();
  run();
  expect(served.received).toEqual([4, 1]);
});

/** A member that has no memory for the events of deleting `many/` beside that write. */
function shortFixture() {
  const all = fixture();
  const keys = Array.from({ length: MANY_EVENTS + 1 }, (_, at) => `many/${at}`);
  keys.push("many/few/1");
  for (const key of keys) all.member.put(key);
  all.memory.hasFree.mockReturnValue(false);
  return { ...all, keys: keys.sort() };
}

test("only the watchers of very many events wait for a write that fills the memory", () => {
  const { member, watch, run, keys } = shortFixture();
  const few = watch("many/few");
  const clients = Array.from({ length: 3 }, () => watch("many"));
  member.delete("many/", "many0");
  member.put("many/few/1");
  expect([few.received, clients[0]!.received]).toEqual([[1, 1], []]);
  run();
  for (const client of clients) client.read();
  run();
  for (const { received, previous } of clients) {
    expect([received, previous]).toEqual([[keys.length, 1], keys]);
  }
});

test("events that wait for their write are sent before a compaction, with previous values", () => {
  const { member, watch, keys } = shortFixture();
  const client = watch("many");
  member.delete("many/", "many0");
  member.compact(member.machine.revision);
  expect([client.previous, client.reasons]).toEqual([keys, []]);
});

test("events that lack room before a compaction wait for it without repeated attempts", () => {
  const { member, budget, watch, run, keys } = shortFixture();
  const other = budget.maybeTake(100_000_000)!;
  const client = watch("many");
  member.delete("many/", "many0");
  member.compact(member.machine.revision);
  const { watchHub } = member.machine;
  for (let step = 0; step < 100 && watchHub.needsCatchUp; step += 1) watchHub.catchUp(1_000);
  expect([watchHub.needsCatchUp, client.received]).toEqual([false, []]);
  other.release();
  run();
  expect([client.received, client.reasons]).toEqual([[keys.length], []]);
});

test("watchers that wait for a write keep their filters and start revisions", () => {
  const { member, watch, run, keys } = shortFixture();
  const range = { key: bytes("many/"), rangeEnd: bytes("many0") };
  const startRevision = member.machine.revision + 2;
  const requests = [{ filters: [FilterType.NODELETE] }, { filters: [FilterType.NOPUT] }];
  const clients = [...requests, { startRevision }].map((request) => {
    const client = watch("unused");
    client.stream.create(WatchCreateRequest.create({ ...range, ...request }));
    return client;
  });
  member.delete("many/", "many0");
  member.put("many/1");
  run();
  for (const client of clients) client.read();
  run();
  expect(clients.map(({ received }) => received)).toEqual([[1], [keys.length], [1]]);
});

test("the unchanged keys after a very large revision are searched in steps", () => {
  const { member, watch } = fixture();
  for (let at = 0; at < 40_000; at += 1) member.put(`many/a/${at}`);
  for (let at = 0; at < 20_000; at += 1) member.put(`many/z/${at}`);
  member.delete("many/a/", "many/a0");
  const { revision: startRevision, watchHub } = member.machine;
  const client = watch("unused");
  const range = { key: bytes("many/"), rangeEnd: bytes("many0") };
  client.stream.create(WatchCreateRequest.create({ ...range, startRevision }));
  let steps = 1;
  while (watchHub.catchUp(1_000)) steps += 1;
  expect(client.received).toEqual([40_000]);
  // 33 steps show that the revision is very large, and its other keys take one more.
  expect(steps).toBeGreaterThan(50);
  expect(steps).toBeLessThan(56);
});
