// @module-tag tooling
// @module-tag needs/cpu

import { expect, test } from "vitest";
import { LeaderClocks } from "./leader-clocks.ts";

test("a member's fast clock counts only while it leads", () => {
  let nowMs = 0;
  const clocks = new LeaderClocks(() => nowMs);
  const exact = { clockRate: 1, jumpClock(_byMs: number) {} };
  const fast = { ...exact, clockRate: 2 };
  for (const leader of [exact, fast, exact]) {
    for (const member of [exact, fast]) clocks.onRole(member, member === leader);
    nowMs += 500;
    fast.jumpClock(30);
    nowMs += 500;
  }
  expect(clocks.longestMs(100, 900)).toBe(800);
  expect(clocks.longestMs(100, 1_100)).toBe(1_100);
  expect(clocks.longestMs(1_100, 1_900)).toBe(1_630);
  expect(clocks.longestMs(2_100, 2_900)).toBe(800);
});

test("a slow leader counts less than the interval", () => {
  const clocks = new LeaderClocks(() => 0);
  clocks.onRole({ clockRate: 0.5, jumpClock() {} }, true);
  expect(clocks.longestMs(0, 1_000)).toBe(500);
});
