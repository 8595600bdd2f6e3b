// @module-tag watch
// @module-tag limits
// @module-tag needs/node

import { nextBelow, nextChance, seededPrng, VirtualClock } from "@conclave/base";
import { WatchCreateRequest, type WatchCreateRequestInit, WatchResponse } from "@conclave/wire";
import { assert, expect, test, vi } from "vitest";
import { OVERSIZED_STALLED_MS, ResponseBudget, STALLED_MS } from "../response-budget.ts";
import { bytes, Member } from "../testing/member.ts";
import { WHOLE_PAIRS_MAX } from "./large-events.ts";
import { CHECK_MS, HELD_RESPONSES_MAX, SWEEP_DELAY_MS_MAX } from "./streamed-events.ts";
import { GROUP_WATCHERS_MIN } from "./watch-hub.ts";
import type { PieceSink, WatchSink, WatchStream } from "./watch-stream.ts";

const VALUE_BYTES = 300_000;
/** Less than ten values, and enough for the chunks of four streams beside the largest share. */
const BUDGET_BYTES = 9 * VALUE_BYTES;

/** Its buffer is full after each piece, until it reads. */
class Client implements WatchSink, PieceSink {
  readonly convertsMessages: boolean;
  readonly stream: WatchStream;
  readonly responses: Buffer[] = [];
  /** The pieces of the response that is arriving. */
  readonly pieces: Uint8Array[] = [];
  readonly onWritable = vi.fn();
  isFast = false;
  queuedBytes = 0;
  abortReason = "";
  #leftBytes = 0;

  constructor(member: Member, convertsMessages: boolean, takesPieces: boolean) {
    this.convertsMessages = convertsMessages;
    this.stream = member.machine.watchHub.openStream(this, takesPieces ? this : null);
  }

  watch(request: WatchCreateRequestInit = {}): this {
    const range = { key: bytes("a/"), rangeEnd: bytes("a0") };
    this.stream.create(WatchCreateRequest.create({ ...range, prevKv: true, ...request }));
    return this;
  }

  /** The responses, each as its number of events or its kind. */
  get story(): (number | string)[] {
    return this.responses.slice(1).map((encoded) => {
      const { created, canceled, events } = WatchResponse.decode(encoded);
      return events.length || (created ? "created" : canceled ? "canceled" : "progress");
    });
  }

  read(): void {
    this.queuedBytes = 0;
    this.stream.onDrain();
  }

  send(head: Uint8Array, events: Uint8Array): boolean {
    expect(this.#leftBytes).toBe(0);
    this.responses.push(Buffer.concat([head, events]));
    return true;
  }

  beginMessage(head: Uint8Array, eventBytes: number): void {
    expect(this.#leftBytes).toBe(0);
    this.#leftBytes = eventBytes;
    this.pieces.push(head);
  }

  sendPiece(piece: Uint8Array): boolean {
    if (this.convertsMessages) assert(WatchResponse.decode(piece).events.length > 0);
    this.pieces.push(piece);
    this.#leftBytes -= piece.length;
    if (this.#leftBytes === 0) this.responses.push(Buffer.concat(this.pieces.splice(0)));
    if (!this.isFast) this.queuedBytes += piece.length;
    return this.isFast;
  }

  dropConnection(reason: string): void {
    this.abort(reason);
  }

  abort(reason: string): void {
    this.abortReason = reason;
    this.stream.close();
  }
}

/** A member with ten large values below `a/`. It lacks the memory to keep their events. */
function fixture(budgetBytes = BUDGET_BYTES) {
  const clock = new VirtualClock();
  const hasFree = vi.fn((_bytes: number) => false);
  const memory = { maybeMakeRoom: hasFree, hasFree, collectGarbage() {}, onGarbage() {} };
  const budget = new ResponseBudget(budgetBytes, clock, memory);
  const holds = new Set<{ revision: number }>();
  const holdHistory = (revision: number) => {
    const hold = { revision };
    holds.add(hold);
    return () => assert(holds.delete(hold));
  };
  const member = new Member({
    valueCacheBytesMax: 1_024,
    watch: {
      memory: { budget, clock, holdHistory },
      fragmentBytesMax: 2.5 * VALUE_BYTES,
      onGroupNotified: () => true,
    },
  });
  for (let at = 0; at < 10; at += 1) member.put(`a/${at}`, `${at}`.repeat(VALUE_BYTES));
  const { machine } = member;
  const run = (ms = 0): void => {
    for (let left = ms; left >= 0; left -= CHECK_MS) {
      clock.advance(Math.min(left, CHECK_MS));
      while (machine.watchHub.catchUp(1_000));
      if ([...holds].every(({ revision }) => revision >= machine.compactRevision)) member.sweep();
    }
  };
  const open = (converts = false, takesPieces = true) => new Client(member, converts, takesPieces);
  const readAll = (...clients: Client[]): void => {
    for (const client of clients) {
      client.isFast = true;
      client.read();
    }
    run();
  };
  /** @returns a client that has received the first piece of the delete */
  const begin = (converts = false): Client => {
    const client = open(converts).watch();
    member.delete("a/", "a0");
    run();
    expect([client.story, client.pieces.length]).toEqual([[], 2]);
    return client;
  };
  const compact = (): void => void member.compact(machine.revision);
  const expectIdle = (): void => expect([budget.bytes, holds.size]).toEqual([0, 0]);
  return { member, memory, budget, holds, run, open, readAll, begin, compact, expectIdle };
}

/** @returns a function that counts the large values that were read from the store since */
function countValueReads({ store }: Member): () => number {
  const { mock } = vi.spyOn(store, "get");
  return () => mock.results.filter(({ value }) => value.length > VALUE_BYTES).length;
}

const BOTH = [false, true];

test.each(
  BOTH.flatMap((converts) =>
    BOTH.flatMap((fragment) => BOTH.map((keeps) => ({ converts, fragment, keeps }))),
  ),
)("streamed responses equal whole ones: %o", ({ converts, fragment, keeps }) => {
  const { member, memory, run, open, readAll, expectIdle } = fixture();
  memory.hasFree.mockReturnValue(keeps);
  for (let at = 0; at < 5_000; at += 1) member.put(`a/5/${at}`, "v".repeat(at % 200));
  const request = { fragment, watchId: 300 };
  const [whole, live] = [open(false, false).watch(request), open(converts).watch(request)];
  member.delete("a/", "a0");
  const late = open(converts).watch({ ...request, startRevision: member.machine.revision });
  readAll(live, late);
  run(CHECK_MS);
  expect(whole.story).toHaveLength(fragment ? 6 : 1);
  for (const { responses } of [live, late]) {
    expect(Buffer.concat(responses.slice(1)).equals(Buffer.concat(whole.responses.slice(1)))).toBe(
      true,
    );
    expect(responses).toHaveLength(whole.responses.length);
  }
  expectIdle();
});

test("events that fit are sent at once, and very many in bounded steps", () => {
  const { member, memory, open } = fixture(100 * BUDGET_BYTES);
  memory.hasFree.mockReturnValue(true);
  const client = open().watch();
  member.delete("a/", "a0");
  expect(client.story).toEqual([10]);
  for (let at = 0; at <= WHOLE_PAIRS_MAX / 2; at += 1) member.put(`b/${at}`);
  const many = open().watch({ key: bytes("b/"), rangeEnd: bytes("b0") });
  many.isFast = true;
  member.delete("b/", "b0");
  using get = vi.spyOn(member.store, "get");
  while (member.machine.watchHub.catchUp(1_000)) {
    expect(get.mock.calls.length).toBeLessThan(5_000);
    get.mockClear();
  }
  expect(many.story).toEqual([WHOLE_PAIRS_MAX / 2 + 1]);
});

test("values are read only as the client receives them, and once for all watchers of a range", () => {
  const { member, run, open, readAll, expectIdle } = fixture();
  const clients = Array.from({ length: 4 }, () => open().watch());
  const valueReads = countValueReads(member);
  member.delete("a/", "a0");
  run();
  expect(valueReads()).toBe(1);
  expect(new Set(clients.map(({ pieces }) => pieces[1]!.buffer)).size).toBe(1);
  readAll(...clients);
  expect(valueReads()).toBe(10);
  for (const { story } of clients) expect(story).toEqual([10]);
  expectIdle();
});

test("if there is room, all watchers share one buffer, and none waits for its client", () => {
  const { member, memory, budget, holds, run, open, readAll, expectIdle } = fixture();
  memory.hasFree.mockReturnValue(true);
  const clients = Array.from({ length: 50 }, () => open().watch());
  const sent = clients.map((client) => vi.spyOn(client, "sendPiece"));
  const valueReads = countValueReads(member);
  member.delete("a/", "a0");
  run();
  for (const { story } of clients) expect(story).toEqual([10]);
  expect(new Set(sent.flatMap(({ mock }) => mock.calls.map(([{ buffer }]) => buffer))).size).toBe(
    1,
  );
  expect([valueReads(), holds.size]).toEqual([10, 0]);
  expect(budget.bytes).toBeGreaterThan(10 * VALUE_BYTES);
  readAll(...clients);
  expectIdle();
});

test("events that a client has read leave room for the next ones to be kept", () => {
  const { member, memory, holds, run, open } = fixture();
  memory.hasFree.mockReturnValue(true);
  const first = open().watch();
  member.delete("a/", "a0");
  run();
  // The last drain comes while some bytes are still queued.
  first.stream.onDrain();
  first.queuedBytes = 0;
  const second = open().watch({ startRevision: member.machine.revision });
  run();
  expect([second.story, holds.size]).toEqual([[10], 0]);
});

test("a client that does not read kept events beyond the budget loses its connection", () => {
  const { member, memory, budget, run, open } = fixture();
  memory.hasFree.mockReturnValue(true);
  const client = open().watch();
  member.delete("a/", "a0");
  const onRoom = vi.fn();
  budget.whenRoom(2 * BUDGET_BYTES, null, onRoom);
  run(OVERSIZED_STALLED_MS - CHECK_MS);
  expect(client.stream.isClosed).toBe(false);
  run(3 * CHECK_MS);
  expect([client.abortReason, onRoom.mock.calls.length]).toEqual([
    expect.stringContaining("does not read"),
    1,
  ]);
});

test("watchers at different positions read each value at most once each", () => {
  const { member, run, open, expectIdle } = fixture();
  const clients = Array.from({ length: 4 }, () => open().watch());
  const valueReads = countValueReads(member);
  member.delete("a/", "a0");
  for (let step = 0; step < 20; step += 1) {
    run();
    for (const client of clients.slice(0, 1 + step / 2)) client.read();
  }
  for (const { story } of clients) expect(story).toEqual([10]);
  expect(valueReads()).toBeLessThanOrEqual(40);
  expectIdle();
});

test("a stream over HTTP does not retain the buffer that gRPC watchers got", () => {
  const { member, run, open, readAll } = fixture(2 * BUDGET_BYTES);
  const clients = [open(true), open(), open(true)].map((client) => client.watch());
  member.delete("a/", "a0");
  run();
  const valueReads = countValueReads(member);
  expect(clients.map(({ story }) => story)).toEqual([[], [10], []]);
  readAll(...clients);
  expect(valueReads()).toBe(9);
});

test("before a compaction, each watch of one stream gets the changes that its group has held", () => {
  const { member, open, readAll, compact, expectIdle } = fixture();
  const client = open(true).watch().watch();
  for (let at = 0; at < GROUP_WATCHERS_MIN; at += 1) open(false, false).watch({ prevKv: false });
  member.put("a/x");
  member.delete("a/0", "a/3");
  compact();
  readAll(client);
  expect(client.story).toEqual(["created", 1, 1, 3, 3]);
  expectIdle();
});

test("a paused client delays no other watcher, and may pause for any time", () => {
  const { member, run, open, readAll, expectIdle } = fixture();
  const [paused, fast] = [open().watch(), open().watch()];
  member.delete("a/", "a0");
  readAll(fast);
  expect([paused.story, fast.story]).toEqual([[], [10]]);
  run(2 * SWEEP_DELAY_MS_MAX);
  readAll(paused);
  expect(paused.responses[1]!.equals(fast.responses[1]!)).toBe(true);
  expectIdle();
});

test("the other responses of a stream follow its events, in order", () => {
  const { member, readAll, begin } = fixture();
  const client = begin().watch({ key: bytes("b"), rangeEnd: bytes("c") });
  member.put("b");
  client.stream.cancel(0);
  client.stream.requestProgress();
  expect([client.story, client.stream.isWritable]).toEqual([[], false]);
  readAll(client);
  expect(client.story).toEqual([10, "created", "canceled", 1, "progress"]);
  expect(client.onWritable).toHaveBeenCalledOnce();
});

test("a stream ends if too many responses wait behind its events", () => {
  const { member, run, open, readAll, expectIdle } = fixture();
  const [flooding, other] = [open().watch(), open().watch()];
  member.delete("a/", "a0");
  for (let at = 0; at < HELD_RESPONSES_MAX; at += 1) flooding.stream.refuse("");
  other.watch();
  run();
  expect([flooding.abortReason, other.abortReason]).toEqual(["", ""]);
  flooding.stream.refuse("");
  readAll(other);
  expect(flooding.abortReason).toContain("too many responses");
  expect(other.story).toEqual([10, "created"]);
  expectIdle();
});

test("a stream that closes within its events leaves nothing behind", () => {
  const { run, begin, expectIdle } = fixture();
  const client = begin();
  client.sendPiece = () => {
    client.stream.close();
    return true;
  };
  client.read();
  run();
  expectIdle();
});

test("a compaction does not take events that have begun", () => {
  const { member, holds, run, readAll, begin, compact } = fixture();
  const client = begin();
  compact();
  run(STALLED_MS - 2 * CHECK_MS);
  expect([holds.size, member.machine.needsCompaction]).toEqual([1, true]);
  readAll(client);
  expect([client.story, member.machine.needsCompaction]).toEqual([[10], false]);
});

test.each(BOTH)("kept events outlast a compaction and a snapshot: converted %s", (converts) => {
  const { member, memory, run, readAll, begin, compact, expectIdle } = fixture();
  const client = begin(converts);
  // They fit only barely, so they are kept only instead of ending the stream.
  memory.hasFree.mockImplementation((bytes) => bytes < 10 * VALUE_BYTES + BUDGET_BYTES);
  compact();
  run(STALLED_MS - 2 * CHECK_MS);
  expect(member.machine.needsCompaction).toBe(true);
  run(3 * CHECK_MS);
  expect(member.machine.needsCompaction).toBe(false);
  run(2 * SWEEP_DELAY_MS_MAX);
  member.machine.reset();
  member.load();
  readAll(client);
  const { events } = WatchResponse.decode(client.responses[1]!);
  expect(events.map(({ prevKv }) => prevKv!.value.length)).toEqual(Array(10).fill(VALUE_BYTES));
  expectIdle();
});

test("events that barely fit are given up if the member needs their memory", () => {
  const { memory, run, begin, compact, expectIdle } = fixture();
  const client = begin();
  memory.hasFree.mockImplementation((bytes) => bytes < 10 * VALUE_BYTES + BUDGET_BYTES);
  compact();
  run(2 * STALLED_MS);
  client.read();
  run();
  expect([client.abortReason, client.pieces.length]).toEqual(["", 3]);
  expect(client.pieces[2]!.buffer.byteLength).toBeLessThan(2 * VALUE_BYTES);
  memory.hasFree.mockReturnValue(false);
  run(2 * CHECK_MS);
  expect(client.abortReason).toContain("needs their memory");
  expectIdle();
});

test("a batch whose share ends with its last reader is not kept on that share", () => {
  const { member, memory, budget, run, open, expectIdle } = fixture();
  const [paused, reading] = [open().watch(), open().watch()];
  member.delete("a/", "a0");
  const other = budget.maybeTake(10 * BUDGET_BYTES)!;
  const endWait = budget.whenRoom(10 * BUDGET_BYTES, null, () => {});
  for (let ms = 0; ms < STALLED_MS + 2 * CHECK_MS; ms += CHECK_MS) {
    reading.queuedBytes += 1;
    run(CHECK_MS);
  }
  endWait();
  other.release();
  while (reading.story.length === 0) {
    reading.read();
    run();
  }
  reading.stream.onDrain();
  reading.queuedBytes = 0;
  memory.hasFree.mockReturnValue(true);
  run(2 * CHECK_MS);
  paused.stream.close();
  expectIdle();
});

test("a client that does not read delays the sweep for five seconds", () => {
  const { member, run, begin, compact, expectIdle } = fixture();
  const client = begin();
  compact();
  run(STALLED_MS + 2 * CHECK_MS);
  expect(client.abortReason).toContain("compacted");
  expect(member.machine.needsCompaction).toBe(false);
  expectIdle();
});

test("a slow client delays the sweep for a minute", () => {
  const { run, begin, compact, expectIdle } = fixture();
  const client = begin();
  compact();
  for (let ms = 0; ms < SWEEP_DELAY_MS_MAX; ms += CHECK_MS) {
    expect(client.abortReason).toBe("");
    client.queuedBytes -= 1;
    run(CHECK_MS);
  }
  run();
  expect(client.abortReason).toContain("compacted");
  expectIdle();
});

test("a snapshot ends a stream whose events are still in the store", () => {
  const { member, run, begin, expectIdle } = fixture();
  const client = begin();
  member.machine.reset();
  client.read();
  member.load();
  run();
  expect([client.story, client.abortReason]).toEqual([[], expect.stringContaining("replaced")]);
  expectIdle();
});

test.each(BOTH)("watchers wait for room, which paused ones give up: converted %s", (converts) => {
  const { member, run, open, readAll, expectIdle } = fixture();
  const clients = Array.from({ length: 5 }, () => open(converts).watch());
  member.delete("a/", "a0");
  run();
  const begun = () => clients.filter(({ pieces }) => pieces.length > 0).length;
  expect(begun()).toBe(4);
  run(STALLED_MS + CHECK_MS);
  expect(begun()).toBe(5);
  readAll(...clients);
  for (const { story } of clients) expect(story).toEqual([10]);
  expectIdle();
});

test("paused clients keep events outside the budget, up to its size", () => {
  const { member, memory, budget, run, open, readAll } = fixture(2 * BUDGET_BYTES);
  memory.hasFree.mockReturnValue(true);
  const clients = ["a0", "a1"].map((end) => open(true).watch({ rangeEnd: bytes(end) }));
  member.delete("a/", "a0");
  const onRoom = vi.fn();
  budget.whenRoom(100 * BUDGET_BYTES, null, () => {});
  budget.whenRoom(2 * BUDGET_BYTES, null, onRoom);
  run(STALLED_MS + 3 * CHECK_MS);
  expect(onRoom).toHaveBeenCalledOnce();
  readAll(...clients);
  expect(clients.map(({ story, abortReason }) => story[0] ?? abortReason)).toEqual([
    expect.stringContaining("stopped reading"),
    10,
  ]);
});

test.each([1, 2])("clients that read at random get every event once: seed %i", (seed) => {
  const prng = seededPrng(seed);
  const { member, memory, run, open, readAll, compact, expectIdle } = fixture(BUDGET_BYTES / 2);
  const watch = (client: Client) => client.watch({ fragment: nextChance(prng, 0.5) });
  const control = open(false, false).watch();
  const clients = Array.from({ length: 6 }, (_, at) => watch(open(at % 3 === 0)));
  for (let step = 0; step < 400; step += 1) {
    const [action, key] = [nextBelow(prng, 40), `a/${nextBelow(prng, 10)}`];
    memory.hasFree.mockReturnValue(nextChance(prng, 0.5));
    if (action < 3) member.put(key, `${action}`.repeat(nextBelow(prng, 2 * VALUE_BYTES)));
    else if (action === 3) member.delete(key, "a0");
    else if (action === 4 && member.machine.watchHub.laggingCount === 0) compact();
    for (const client of clients) {
      client.isFast = nextChance(prng, 0.2);
      if (nextChance(prng, 0.7)) client.read();
    }
    run(nextBelow(prng, 2) * CHECK_MS);
  }
  readAll(...clients);
  run(STALLED_MS);
  const eventsOf = ({ responses }: Client): Buffer => {
    const events = responses.flatMap((encoded) => WatchResponse.decode(encoded).events);
    return Buffer.from(WatchResponse.encode({ events }));
  };
  for (const client of clients) expect(eventsOf(client).equals(eventsOf(control))).toBe(true);
  expectIdle();
});
