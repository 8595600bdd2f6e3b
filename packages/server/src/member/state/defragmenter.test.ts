// @module-tag storage
// @module-tag needs/node

import { VirtualClock } from "@conclave/base";
import { expect, test, vi } from "vitest";
import { silentLogger } from "../../observe/logger.ts";
import { Defragmenter } from "./defragmenter.ts";

const MIB = 1024 * 1024;
const NO_DEADLINE = Number.POSITIVE_INFINITY;

/** A store of three pieces, each of which takes a second to rewrite. */
function setUp(availableBytes = 1024 * MIB) {
  const clock = new VirtualClock();
  const sizeBytes = 48 * MIB;
  const machine = { isLoaded: true, revision: 9, compactRevision: 5, sweptRevision: 5, sizeBytes };
  const pieces = { started: 0, ended: 0 };
  const store = {
    hasOpenSnapshots: false,
    sync: async () => 0,
    sizeBytes: async () => sizeBytes,
    compactRange: vi.fn(async (_from: string, _to: string) => {
      pieces.started += 1;
      await new Promise<void>((resolve) => clock.setTimer(1_000, resolve));
      pieces.ended += 1;
    }),
  };
  const logger = { ...silentLogger, info: vi.fn(), warn: vi.fn() };
  const diskSpace = async () => ({ availableBytes, totalBytes: 2048 * MIB });
  const defragmenter = new Defragmenter({ store, machine, clock, logger, diskSpace });
  const replies: unknown[] = [];
  const call = (timeoutMs: number): void => {
    const onReply = (reply: unknown) => replies.push(reply);
    defragmenter.run(clock.nowMs() + timeoutMs).then(onReply, onReply);
  };
  const advance = async (ms: number): Promise<void> => {
    for (let passedMs = 0; passedMs < ms; passedMs += 20) {
      await new Promise(setImmediate);
      clock.advance(20);
    }
  };
  return { defragmenter, machine, store, logger, pieces, replies, call, advance };
}

test("a call that nothing delays is answered only when the rewrite has ended", async () => {
  const { pieces, replies, call, advance } = setUp();
  call(1_000);
  await advance(2_900);
  expect(replies).toEqual([]);
  await advance(300);
  expect({ replies, pieces }).toEqual({ replies: [null], pieces: { started: 3, ended: 3 } });
});

test("a call whose rewrite fits its timeout is answered in time after a delay", async () => {
  const { machine, logger, pieces, replies, call, advance } = setUp();
  machine.compactRevision = 7;
  call(5_000);
  await advance(2_400);
  machine.sweptRevision = 7;
  await advance(2_000);
  expect(replies).toEqual([null]);
  await advance(1_500);
  expect(pieces.ended).toBe(3);
  expect(logger.info).toHaveBeenLastCalledWith("postponed defragmentation finished");
});

test.each([
  { timeoutMs: NO_DEADLINE, waitMs: 2_000 },
  { timeoutMs: 600_000, waitMs: 30_000 },
])("a blocked call with timeout $timeoutMs is answered after $waitMs ms", async (row) => {
  const { store, replies, call, advance } = setUp();
  store.hasOpenSnapshots = true;
  call(row.timeoutMs);
  await advance(row.waitMs - 200);
  expect(replies).toEqual([]);
  await advance(400);
  expect(replies).toEqual([null]);
});

test("later compactions do not delay the rewrite", async () => {
  const { machine, replies, call, advance } = setUp();
  machine.compactRevision = 7;
  call(NO_DEADLINE);
  await advance(100);
  Object.assign(machine, { compactRevision: 8, sweptRevision: 7 });
  await advance(3_200);
  expect(replies).toEqual([null]);
});

test("a snapshot that opens during the rewrite pauses it, and no key range is skipped", async () => {
  const { machine, store, pieces, replies, call, advance } = setUp();
  call(NO_DEADLINE);
  await advance(500);
  store.hasOpenSnapshots = true;
  await advance(5_000);
  expect(pieces).toEqual({ started: 1, ended: 1 });
  machine.revision = 900;
  store.hasOpenSnapshots = false;
  await advance(2_200);
  const ranges = store.compactRange.mock.calls;
  expect(ranges.slice(1).map(([from]) => from)).toEqual(ranges.slice(0, -1).map(([, to]) => to));
  expect({ replies, pieces }).toEqual({ replies: [null], pieces: { started: 3, ended: 3 } });
});

test("calls during a rewrite share one more rewrite, which starts after it", async () => {
  const { pieces, replies, call, advance } = setUp();
  call(NO_DEADLINE);
  await advance(500);
  for (let nth = 0; nth < 4; nth += 1) call(NO_DEADLINE);
  await advance(200);
  expect(pieces.started).toBe(1);
  await advance(6_000);
  expect(replies).toHaveLength(5);
  expect(pieces).toEqual({ started: 6, ended: 6 });
});

test("a call behind another rewrite is answered in time", async () => {
  const { replies, call, advance } = setUp();
  call(NO_DEADLINE);
  await advance(500);
  call(5_000);
  await advance(4_500);
  expect(replies).toEqual([null, null]);
});

test("a delayed call is refused if the disk is too full", async () => {
  const { machine, replies, call, advance } = setUp(MIB);
  machine.compactRevision = 7;
  call(5_000);
  await advance(4_500);
  expect(replies).toEqual([expect.stringContaining("only 1 MiB are free")]);
});

test("a failed rewrite is reported, and does not affect the next", async () => {
  const { store, replies, call, advance } = setUp();
  const error = new Error("input/output error");
  store.compactRange.mockRejectedValueOnce(error);
  call(NO_DEADLINE);
  await advance(100);
  call(NO_DEADLINE);
  await advance(3_200);
  expect(replies).toEqual([error, null]);
});

test("a postponed rewrite does not start once the member is stopping", async () => {
  const { defragmenter, store, logger, pieces, replies, call, advance } = setUp();
  store.hasOpenSnapshots = true;
  call(1_000);
  await advance(1_000);
  call(NO_DEADLINE);
  defragmenter.stop();
  store.hasOpenSnapshots = false;
  await advance(100);
  expect(replies).toEqual([null, "the member is stopping"]);
  expect(pieces.started).toBe(0);
  expect(logger.warn).toHaveBeenCalledOnce();
});

test("a rewrite ends when a received state replaces the store", async () => {
  const { machine, store, pieces, replies, call, advance } = setUp();
  store.hasOpenSnapshots = true;
  call(NO_DEADLINE);
  await advance(100);
  machine.isLoaded = false;
  await advance(100);
  expect({ replies, pieces }).toEqual({ replies: [null], pieces: { started: 0, ended: 0 } });
});
