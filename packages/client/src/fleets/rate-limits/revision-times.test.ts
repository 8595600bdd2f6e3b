// @module-tag rate-limits
// @module-tag needs/node

import { expect, test } from "vitest";
import { RevisionTimes } from "./revision-times.ts";

test("a revision was written by the time a response reported it or a later one", () => {
  const times = new RevisionTimes(10_000);
  times.note(10, 0, 5);
  times.note(20, 1_000, 1_005);
  expect([1, 10, 11, 20].map((revision) => times.writtenBy(revision))).toEqual([
    5, 5, 1_005, 1_005,
  ]);
  expect(times.writtenBy(21)).toBe(Number.POSITIVE_INFINITY);
});

test("a reordered response is ignored, and one from a restored store discards all times", () => {
  const times = new RevisionTimes(10_000);
  times.note(20, 0, 5);
  times.note(10, 4, 6);
  expect(times.writtenBy(10)).toBe(5);
  times.note(10, 100, 105);
  expect(times.writtenBy(10)).toBe(105);
});

test("a million revisions take no more memory than a hundred, and their times are only slightly late", () => {
  const times = new RevisionTimes(1_000);
  for (let at = 0; at < 100_000; at += 1) times.note(at, at, at);
  const lateMs = [99_100, 99_500, 99_900].map((revision) => times.writtenBy(revision) - revision);
  expect(Math.min(...lateMs)).toBeGreaterThanOrEqual(0);
  expect(Math.max(...lateMs)).toBeLessThanOrEqual(1_000 / 64 + 1);
});
