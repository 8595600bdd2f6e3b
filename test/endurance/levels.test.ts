// @module-tag limits
// @module-tag tooling
// @module-tag needs/node

import { expect, test } from "vitest";
import { levelsOf } from "./levels.ts";

test.each([
  { shape: "a sawtooth", valueAt: (at: number) => 200 + 40 * (at % 5), isLevel: true },
  { shape: "a plateau", valueAt: (at: number) => Math.min(900, 30 * at), isLevel: true },
  { shape: "steady growth", valueAt: (at: number) => 200 + 5 * at, isLevel: false },
  { shape: "a rising sawtooth", valueAt: (at: number) => 5 * at + 40 * (at % 5), isLevel: false },
])("$shape counts as level: $isLevel", ({ valueAt, isLevel }) => {
  const points = Array.from({ length: 90 }, (_, at): [number, number] => [at, valueAt(at)]);
  expect(levelsOf({ measure: "state", source: "m1", points }).isLevel).toBe(isLevel);
});

test.each([
  { leakMiB: 0, isLevel: true },
  { leakMiB: 20, isLevel: false },
])("a member's memory with a leak of $leakMiB MiB in an hour is level: $isLevel", (each) => {
  const points = Array.from({ length: 105 }, (_, at): [number, number] => [
    at,
    90 + 2 * (at % 5) + (each.leakMiB * at) / 105,
  ]);
  for (const measure of ["memberHeap", "memberMalloc"] as const) {
    expect(levelsOf({ measure, source: "m1", points }).isLevel).toBe(each.isLevel);
  }
});

test("a measure without samples does not count as level", () => {
  expect(levelsOf({ measure: "keys", source: "cluster", points: [] }).isLevel).toBe(false);
});
