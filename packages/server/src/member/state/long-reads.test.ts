// @module-tag storage
// @module-tag kv
// @module-tag needs/node

import { VirtualClock } from "@conclave/base";
import type { EtcdError } from "@conclave/wire";
import { expect, test } from "vitest";
import { type LongRead, LongReads, type Progress } from "./long-reads.ts";

const CONNECTION = {};

class Read implements LongRead {
  connection = CONNECTION;
  readonly deadlineMs = Number.POSITIVE_INFINITY;
  gatheredBytes = 0;
  isWanted = true;
  isDone = false;
  isHeld = true;
  refusal: EtcdError | null = null;
  stepsLeft: number;
  /** Blocks on its client after this many steps. */
  blocksAt = -1;
  awaitsMemory = false;
  readonly #onStep: () => void;

  constructor(steps: number, onStep: () => void = () => {}) {
    this.stepsLeft = steps;
    this.#onStep = onStep;
  }

  step(): Progress {
    this.#onStep();
    this.stepsLeft -= 1;
    this.isDone = this.stepsLeft === 0;
    if (this.isDone) return "done";
    return this.stepsLeft === this.blocksAt ? "blocked" : "more";
  }

  restart(): void {
    this.gatheredBytes = 0;
  }

  releaseRevision(): void {
    this.isHeld = false;
  }

  refuse(error: EtcdError): void {
    this.refusal = error;
  }
}

const LIMITS = {
  runningMax: 2,
  pendingMax: 4,
  gatheredBytesMax: 1_000,
  sliceMs: 3,
  blockedMsMax: 60_000,
  heldMsMax: 600_000,
};

function fixture(options: { isReadable?: () => boolean } = {}) {
  const clock = new VirtualClock();
  const turns: (() => void)[] = [];
  const reads = new LongReads({
    limits: LIMITS,
    clock,
    defer: (callback) => turns.push(callback),
    isReadable: options.isReadable ?? (() => true),
  });
  const turn = (): void => {
    for (const callback of turns.splice(0)) callback();
  };
  return { clock, turns, reads, turn };
}

test("reads alternate, and use at most one slice per turn", () => {
  const { clock, reads, turn } = fixture();
  const slow = () => clock.advance(1);
  const [first, second] = [new Read(10, slow), new Read(10, slow)];
  reads.submit(first);
  reads.submit(second);
  turn();
  expect([first.stepsLeft, second.stepsLeft]).toEqual([8, 9]);
  for (let turns = 0; turns < 6; turns++) turn();
  expect([first.isDone, second.isDone]).toEqual([true, true]);
});

test("a limited number of reads runs, further ones are queued, and the rest is refused", () => {
  const { reads, turn, clock } = fixture();
  const all = Array.from({ length: 5 }, () => new Read(2, () => clock.advance(3)));
  for (const read of all) reads.submit(read);
  expect(all.map(({ refusal }) => refusal?.message)).toEqual([
    ...Array(4).fill(undefined),
    "etcdserver: too many requests",
  ]);
  turn();
  turn();
  expect(all.map(({ stepsLeft }) => stepsLeft)).toEqual([1, 1, 2, 2, 2]);
  // The first read has a slot of the idle connections, and two more have those of the busy ones.
  turn();
  turn();
  expect(all.map(({ stepsLeft }) => stepsLeft)).toEqual([0, 1, 1, 2, 2]);
  while (reads.pending > 0) turn();
  expect(all.map(({ isDone }) => isDone)).toEqual([true, true, true, true, false]);
});

test("a full queue still accepts the read of a connection that has none", () => {
  const { reads, turn } = fixture();
  for (let count = 0; count < LIMITS.pendingMax; count++) reads.submit(new Read(2));
  const quiet = new Read(2);
  quiet.connection = {};
  reads.submit(quiet);
  turn();
  expect(quiet.isDone).toBe(true);
});

test.each([false, true])("blocked reads fill the queue too (for memory: %s)", (awaitsMemory) => {
  const { reads, turn } = fixture();
  const all = Array.from({ length: LIMITS.pendingMax + 1 }, () => new Read(2));
  for (const read of all) {
    reads.submit(Object.assign(read, { blocksAt: 1, awaitsMemory }));
    turn();
  }
  expect(all.findIndex(({ refusal }) => refusal !== null)).toBe(LIMITS.pendingMax);
});

test("a connection whose read waits for memory takes no slot of the idle ones", () => {
  const { reads, turn, clock } = fixture();
  const connections = [{}, {}];
  for (const connection of connections) {
    reads.submit(Object.assign(new Read(2), { connection, blocksAt: 1, awaitsMemory: true }));
  }
  turn();
  const slow = () => clock.advance(1);
  for (const connection of connections)
    reads.submit(Object.assign(new Read(99, slow), { connection }));
  const quiet = new Read(1);
  reads.submit(quiet);
  turn();
  expect(quiet.isDone).toBe(true);
});

test("a read with a slow client does not block others, and resumes when the client has read", () => {
  const { reads, turn } = fixture();
  const slow = [new Read(4), new Read(4)];
  for (const read of slow) read.blocksAt = 2;
  const quick = [new Read(9), new Read(9)];
  for (const read of [...slow, ...quick]) reads.submit(read);
  turn();
  expect(slow.map(({ stepsLeft }) => stepsLeft)).toEqual([2, 2]);
  expect(quick.map(({ isDone }) => isDone)).toEqual([true, true]);
  reads.resume(slow[1]!);
  turn();
  expect(slow.map(({ isDone }) => isDone)).toEqual([false, true]);
  expect(reads.pending).toBe(1);
});

test("a read is refused when its client stalls for a minute", () => {
  const { reads, turn, clock } = fixture();
  const read = new Read(4);
  read.blocksAt = 2;
  reads.submit(read);
  turn();
  clock.advance(55_000);
  expect(read.refusal).toBeNull();
  clock.advance(10_000);
  expect(read.refusal?.message).toBe("etcdserver: request timed out");
  expect(reads.pending).toBe(0);
});

test("a slow client delays compactions for at most ten minutes", () => {
  const { reads, turn, clock } = fixture();
  const read = new Read(1_000);
  reads.submit(read);
  for (let seconds = 0; seconds < 590; seconds += 10) {
    read.blocksAt = read.stepsLeft - 1;
    turn();
    clock.advance(10_000);
    reads.resume(read);
  }
  expect(read.isHeld).toBe(true);
  clock.advance(15_000);
  expect(read.isHeld).toBe(false);
  expect(read.refusal).toBeNull();
});

test("above the memory limit, the newest reads restart, and then stalled ones are refused", () => {
  const { reads, turn, clock } = fixture();
  const gather = (bytes: number) => {
    const read = new Read(9, () => clock.advance(3));
    read.gatheredBytes = bytes;
    return read;
  };
  const [deaf, first, second] = [gather(400), gather(400), gather(400)];
  deaf.blocksAt = 8;
  for (const read of [deaf, first, second]) reads.submit(read);
  turn();
  expect([deaf, first, second].map(({ gatheredBytes }) => gatheredBytes)).toEqual([400, 400, 0]);
  first.gatheredBytes = 900;
  for (let turns = 0; turns < 2; turns++) turn();
  expect(deaf.refusal?.message).toBe("etcdserver: too many requests");
  while (reads.pending > 0) turn();
  expect([first.isDone, second.isDone]).toEqual([true, true]);
});

test("one read above the memory limit does not cause others to be refused", () => {
  const { reads, turn } = fixture();
  const [large, small] = [new Read(9), new Read(9)];
  large.gatheredBytes = 10 * LIMITS.gatheredBytesMax;
  for (const read of [large, small]) reads.submit(read);
  while (reads.pending > 0) turn();
  expect([large.isDone, small.isDone]).toEqual([true, true]);
});

test("an abandoned read is rejected, and so are all reads when the member stops", () => {
  const { reads, turn } = fixture();
  const [unwanted, blocked, waiting] = [new Read(9), new Read(9), new Read(9)];
  blocked.blocksAt = 8;
  unwanted.isWanted = false;
  reads.submit(unwanted);
  reads.submit(blocked);
  turn();
  expect(unwanted.refusal?.message).toBe("etcdserver: request canceled");
  reads.submit(waiting);
  reads.close();
  for (const read of [blocked, waiting]) {
    expect(read.refusal?.message).toBe("etcdserver: server stopped");
  }
});

test("reads wait without polling while a new state is loaded", () => {
  let isReadable = false;
  const { reads, turn, turns } = fixture({ isReadable: () => isReadable });
  const read = new Read(1);
  reads.submit(read);
  turn();
  expect(turns).toHaveLength(0);
  isReadable = true;
  reads.wake();
  turn();
  expect(read.isDone).toBe(true);
});
