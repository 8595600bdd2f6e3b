// @module-tag limits
// @module-tag needs/node

import { expect, test } from "vitest";
import { StorageBudget } from "./storage-budget.ts";
import { TokenBucket } from "./token-bucket.ts";

test("a token bucket allows its rate, and no more than one second's worth after a pause", () => {
  const bucket = new TokenBucket();
  const allowedAt = (nowMs: number) =>
    Array.from({ length: 100 }).filter(() => bucket.maybeTake(10, nowMs)).length;
  expect([0, 50, 500, 60_000].map(allowedAt)).toEqual([10, 0, 5, 10]);
});

const LIMIT = 1_000_000;
const PLAIN = {
  putBytes: 1,
  growthBytes: 1,
  creditedKeys: [],
  hasDelete: false,
  usesLease: false,
  purpose: null,
};
const LEASED = { ...PLAIN, usesLease: true };

test("writes in flight count against a storage limit", () => {
  const budget = new StorageBudget();
  expect(budget.fits(LIMIT, 0, LIMIT, PLAIN)).toBe(true);
  budget.pendingBytes = 1;
  expect(budget.fits(LIMIT, 0, LIMIT, PLAIN)).toBe(false);
});

test.each([LIMIT + 1, 5 * LIMIT])(
  "a user that stores %i bytes has a reserve, which is finite",
  (start) => {
    const budget = new StorageBudget();
    expect(budget.fits(LIMIT, start, 1, PLAIN)).toBe(false);
    let stored = start;
    while (budget.fits(LIMIT, stored, 1_000, LEASED)) stored += 1_000;
    expect(stored - start).toBe(LIMIT / 10);
    expect(budget.fits(LIMIT, stored, 0, PLAIN)).toBe(true);
    expect(budget.fits(LIMIT, stored + LIMIT, 0, PLAIN)).toBe(false);
  },
);

const FINISHING = { ...PLAIN, purpose: "finishing" } as const;

test("an optional write gets no reserve, even if it uses a lease", () => {
  const budget = new StorageBudget();
  expect(budget.fits(LIMIT, LIMIT, 1, { ...LEASED, purpose: "optional" })).toBe(false);
  expect(budget.fits(LIMIT, LIMIT, 1, LEASED)).toBe(true);
});

test("finishing writes have a finite reserve that other writes cannot use up", () => {
  const budget = new StorageBudget();
  let stored = LIMIT + 1;
  while (budget.fits(LIMIT, stored, 1_000, LEASED)) stored += 1_000;
  const full = stored;
  while (budget.fits(LIMIT, stored, 1_000, FINISHING)) stored += 1_000;
  expect(stored - full).toBeGreaterThan(2e6);
  expect(stored - full).toBeLessThan(2.3e6);
});

test("finishing writes do not use up the reserve of locks", () => {
  const budget = new StorageBudget();
  expect(budget.fits(LIMIT, LIMIT + 1, 500_000, FINISHING)).toBe(true);
  budget.onFinishing(500_000);
  expect(budget.fits(LIMIT, LIMIT + 500_001, LIMIT / 10, LEASED)).toBe(true);
  expect(budget.fits(LIMIT, LIMIT + 500_001, LIMIT / 10 + 1, LEASED)).toBe(false);
});
