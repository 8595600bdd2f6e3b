// @module-tag rate-limits
// @module-tag needs/node

import { expect, test } from "vitest";
import { type CountedPermits, countOf, merged } from "./taken-permits.ts";

const LIMIT = { rate: 10_000, perMs: 1_000 };

const used = (revision: number, useMs: number, endMs: number): CountedPermits => ({
  count: 1,
  revision,
  useMs,
  nonce: "",
  endMs,
});

test("merged permits count from the last revision among them", () => {
  // A process that has just started learns of both revisions at the same time.
  const entries = [used(50, 50, 1_040), used(200, 50, 1_050), used(100, 50, 1_060)];
  expect(merged(entries, LIMIT)).toEqual([entries[0], { ...used(200, 50, 1_060), count: 2 }]);
});

test("permits with a different useMs, or that a process may still use, are not merged", () => {
  const open = { ...used(150, 0, 1_055), nonce: "a" };
  const entries = [used(50, 0, 1_040), used(100, 0, 1_050), open, used(200, 50, 1_060)];
  expect(merged(entries, LIMIT)).toHaveLength(4);
});

test("merging at every write keeps the value small and delays no permit by more than per/32", () => {
  let entries: CountedPermits[] = [];
  for (let nowMs = 1; nowMs < 4_000; nowMs += 1) {
    const counted = entries.filter(({ endMs }) => endMs > nowMs);
    entries = merged([...counted, used(nowMs, 0, nowMs + 1_000)], LIMIT);
  }
  expect(entries.length).toBeLessThanOrEqual(35);
  expect(countOf(entries)).toBeGreaterThanOrEqual(1_000);
  expect(countOf(entries)).toBeLessThanOrEqual(1_000 + 32);
});

test("a process that treats all permits as equally old merges at most rate/32 of them", () => {
  const entries = Array.from({ length: 5_000 }, (_, at) => used(at + 1, 0, 1_000));
  const counts = merged(entries, LIMIT).map(({ count }) => count);
  expect(Math.max(...counts)).toBe(312);
  expect(counts.length).toBeLessThanOrEqual(33);
});
