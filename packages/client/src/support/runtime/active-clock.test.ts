// @module-tag network
// @module-tag needs/node

import { type Clock, VirtualClock } from "@conclave/base";
import { expect, test } from "vitest";
import { ActiveClock } from "./active-clock.ts";

/** A block passes time without running the timers. */
function blockable() {
  const timers = new VirtualClock();
  let blockedMs = 0;
  const clock: Clock = {
    nowMs: () => timers.nowMs() + blockedMs,
    setTimer: (delayMs, callback) => timers.setTimer(delayMs, callback),
  };
  return {
    timers,
    active: new ActiveClock(clock, 1_000),
    block: (ms: number) => (blockedMs += ms),
  };
}

test("it stops during a block, before any timer has run, and never goes back", async () => {
  const { timers, active, block } = blockable();
  active.retain();
  block(5_000);
  expect(active.nowMs()).toBe(120);
  block(5_000);
  expect(active.nowMs()).toBe(120);
  await timers.advance(1_100);
  expect(active.nowMs()).toBe(1_120);
});

test("it keeps no timer once it is unused, so idle time is not taken for a block", () => {
  const { active, block } = blockable();
  active.setTimer(1_000, () => {}).cancel();
  block(5_000);
  expect(active.blockedMs).toBe(0);
});

test("a timer also fires in a process that is always busy", async () => {
  const { timers, active, block } = blockable();
  let fired = 0;
  active.setTimer(1_000, () => (fired += 1));
  for (let turn = 0; turn < 11; turn += 1) {
    block(5_000);
    await timers.advance(100);
  }
  expect(fired).toBe(1);
});
