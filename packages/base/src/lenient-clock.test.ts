// @module-tag basics
// @module-tag needs/node

import { expect, test } from "vitest";
import { lenientClock } from "./lenient-clock.ts";
import { VirtualClock } from "./virtual-clock.ts";

/** Sets a timer of 100 ms on a clock whose timers all fire `lateMs` late. */
function timerLateBy(lateMs: number) {
  const clock = new VirtualClock();
  const firedAtMs: number[] = [];
  const timer = lenientClock({
    nowMs: () => clock.nowMs(),
    setTimer: (delayMs, callback) => clock.setTimer(delayMs + lateMs, callback),
  }).setTimer(100, () => firedAtMs.push(clock.nowMs()));
  return { clock, timer, firedAtMs };
}

test.each([
  { lateMs: 0, atMs: 100 },
  { lateMs: 50, atMs: 150 },
  { lateMs: 1_000, atMs: 2_150 },
])("a timer fires once, at $atMs ms, if every timer is $lateMs ms late", ({ lateMs, atMs }) => {
  const { clock, firedAtMs } = timerLateBy(lateMs);
  clock.advance(10_000);
  expect(firedAtMs).toEqual([atMs]);
});

test("a late timer can be cancelled while it waits again", () => {
  const { clock, timer, firedAtMs } = timerLateBy(1_000);
  clock.advance(1_100);
  timer.cancel();
  clock.advance(10_000);
  expect(firedAtMs).toEqual([]);
});
