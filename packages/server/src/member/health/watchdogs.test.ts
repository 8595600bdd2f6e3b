// @module-tag storage
// @module-tag needs/node

import { VirtualClock } from "@conclave/base";
import { expect, test } from "vitest";
import { createLogger, silentLogger } from "../../observe/logger.ts";
import { DiskWatchdog, LeaderWatch, LoopWatchdog, TermWatch } from "./watchdogs.ts";

const PATIENCE_MS = 1_000;

function watchedDisk() {
  const state = { stalledMs: 0, areOthersFast: true, handOvers: [] as (() => void)[] };
  const lines: string[] = [];
  const write = (message: string) => void lines.push(message);
  const watchdog = new DiskWatchdog({
    wal: state,
    patienceMs: PATIENCE_MS,
    isOutpaced: () => state.areOthersFast && state.stalledMs > PATIENCE_MS,
    handOver: () => {
      const { promise, resolve } = Promise.withResolvers<void>();
      state.handOvers.push(resolve);
      return promise;
    },
    logger: { ...silentLogger, info: write, warn: write },
  });
  const tick = (stalledMs: number): void => {
    state.stalledMs = stalledMs;
    watchdog.onTick();
  };
  return { state, lines, watchdog, tick };
}

const HANGS =
  "disk stalled: a write to the write-ahead log has not returned; this member cannot commit until it does";

test("a write within an election timeout is not a stall", () => {
  const { state, lines, watchdog, tick } = watchedDisk();
  tick(PATIENCE_MS);
  expect(lines).toEqual([]);
  expect(watchdog.stalls).toBe(0);
  expect(state.handOvers).toEqual([]);
});

// It still sends heartbeats, so its followers would not replace it.
test("a leader with a stalled disk transfers leadership, and logs the stall once", () => {
  const { state, lines, watchdog, tick } = watchedDisk();
  for (const stalledMs of [1_001, 1_101, 9_000]) tick(stalledMs);
  expect(lines).toEqual([HANGS]);
  expect(watchdog.stalls).toBe(1);
  expect(state.handOvers).toHaveLength(1);
});

test("a leader that found no successor retries while its disk is stalled", async () => {
  const { state, tick } = watchedDisk();
  tick(1_001);
  state.handOvers[0]?.();
  await new Promise(process.nextTick);
  tick(1_101);
  expect(state.handOvers).toHaveLength(2);
});

test("a stall is only logged unless another member would do better", () => {
  const { state, lines, tick } = watchedDisk();
  state.areOthersFast = false;
  tick(1_001);
  expect(lines).toEqual([HANGS]);
  expect(state.handOvers).toEqual([]);
});

test("a disk that recovers and stalls again counts as a second stall", () => {
  const { lines, watchdog, tick } = watchedDisk();
  for (const stalledMs of [1_001, 0, 2_000]) tick(stalledMs);
  expect(lines).toEqual([
    HANGS,
    "disk recovered: the write to the write-ahead log has returned",
    HANGS,
  ]);
  expect(watchdog.stalls).toBe(2);
});

const EVERY_MS = 100;

/** A watchdog whose timer fires with a given delay. */
function watchedLoop() {
  const clock = new VirtualClock();
  const lines: string[] = [];
  const watchdog = new LoopWatchdog(
    createLogger({
      level: "warn",
      format: "json",
      write: (line) => lines.push(line),
      now: () => new Date(0),
    }),
  );
  const run = (lateMs: number): void => {
    clock.advance(EVERY_MS + lateMs);
    watchdog.onTick(clock.nowMs(), EVERY_MS);
  };
  run(0);
  return { watchdog, lines, run };
}

test("a timer that is on time or slightly late is not logged", () => {
  const { watchdog, lines, run } = watchedLoop();
  for (const lateMs of [0, 5, 150, 200, 0]) run(lateMs);
  expect(watchdog).toMatchObject({ lateCount: 0, lateMsMax: 200 });
  expect(lines).toEqual([]);
});

test("a timer that is more than 200 ms late is counted and logged", () => {
  const { watchdog, lines, run } = watchedLoop();
  run(900);
  run(0);
  expect(watchdog).toMatchObject({ lateCount: 1, lateMsMax: 900 });
  expect(lines.map((line) => JSON.parse(line))).toMatchObject([{ lateMs: 900, times: 1 }]);
});

test("a timer that is always late is logged once in ten seconds", () => {
  const { watchdog, lines, run } = watchedLoop();
  for (let times = 0; times < 100; times += 1) run(300);
  expect(watchdog.lateCount).toBe(100);
  expect(lines).toHaveLength(4); // 40 s
});

function watching(term: number) {
  const lines: string[] = [];
  const watch = new TermWatch(
    term,
    createLogger({
      level: "warn",
      format: "json",
      write: (line) => lines.push(line),
      now: () => new Date(0),
    }),
  );
  return { watch, lines };
}

test("consecutive elections, or a thousand missed ones, are not a term jump", () => {
  const { watch, lines } = watching(7);
  for (const term of [7, 8, 9, 1_009, 2_009]) watch.onTerm(term);
  expect(watch.jumps).toBe(0);
  expect(lines).toEqual([]);
});

test("a term that rises more than elections can explain is logged and counted", () => {
  const { watch, lines } = watching(7);
  watch.onTerm(1_008);
  watch.onTerm(2 ** 50);
  watch.onTerm(2 ** 50 + 1);
  expect(watch.jumps).toBe(2);
  expect(lines.map((line) => JSON.parse(line))).toMatchObject([
    { from: 7, to: 1_008 },
    { from: 1_008, to: 2 ** 50 },
  ]);
});

test("a member that lost its leader logs that once elections should have ended, then once a minute", () => {
  const lines: string[] = [];
  const write = (message: string) => void lines.push(message);
  const watch = new LeaderWatch(
    3_000,
    { ...silentLogger, info: write, error: write },
    { isFounding: false, missingVoters: () => [] },
  );
  watch.onTick(200_000, true);
  watch.onTick(202_999, false);
  expect(lines).toEqual([]);
  for (let nowMs = 203_000; nowMs <= 263_000; nowMs += 100) watch.onTick(nowMs, false);
  watch.onTick(263_100, true);
  watch.onTick(263_200, true);
  expect(lines).toEqual([
    expect.stringContaining("writes through this member have stopped"),
    expect.stringContaining("writes through this member have stopped"),
    "there is a leader again; writes continue",
  ]);
});

test.each([
  { isFounding: false, awaited: "a majority" },
  { isFounding: true, awaited: "all initial members" },
])(
  "a member that waits for $awaited logs the missing members after five seconds, then once a minute",
  ({ isFounding, awaited }) => {
    const lines: string[] = [];
    const write = (line: string): number => lines.push(line.slice(13).trim());
    const logger = createLogger({
      level: "info",
      format: "console",
      write,
      now: () => new Date(0),
    });
    const watch = new LeaderWatch(3_000, logger, {
      isFounding,
      missingVoters: () => ["m2 at http://10.0.0.2:2380: refused"],
    });
    for (let nowMs = 100; nowMs < 70_000; nowMs += 100) watch.onTick(nowMs, false);
    watch.onTick(70_000, true);
    expect(lines).toEqual([
      expect.stringMatching(
        new RegExp(
          `^warn {2}waiting for ${awaited}.* {2}forSeconds=5 {2}missing="m2 at http:.*: refused"$`,
        ),
      ),
      expect.stringMatching(new RegExp(`^warn {2}waiting for ${awaited}.* {2}forSeconds=65 `)),
      "info  there is a leader",
    ]);
  },
);
