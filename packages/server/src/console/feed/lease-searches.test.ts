// @module-tag console
// @module-tag needs/node

import { expect, test } from "vitest";
import { LeaseSearches, type Match, SEARCHES_MAX } from "./lease-searches.ts";

/** Testing a lease takes 0.1 ms. Odd ones are hidden, and multiples of 1,000 are found. */
function searchesOf(count: number) {
  const leases = new Set(Array.from({ length: count }, (_, at) => BigInt(at)));
  let tested = 0;
  const searches = new LeaseSearches(
    () => leases.values(),
    () => tested / 10,
  );
  const matchOf = (id: bigint): Match => {
    tested += 1;
    if (id % 2n === 1n) return "hidden";
    return id % 1_000n === 0n ? "found" : "other";
  };
  return { leases, read: (name = "page") => structuredClone(searches.continue(name, matchOf)) };
}

test("a few leases are searched at once", () => {
  expect(searchesOf(100).read()).toEqual({ shownCount: 50, ids: [0n], isComplete: true });
});

test("many leases are searched in slices, and a result is shown until the next is complete", () => {
  const { leases, read } = searchesOf(1_200);
  const first = [read(), read(), read()];
  expect(first.map(({ isComplete }) => isComplete)).toEqual([false, false, true]);
  expect(first[2]).toMatchObject({ shownCount: 600, ids: [0n, 1_000n] });
  leases.delete(0n);
  expect([read(), read(), read()].map(({ ids }) => ids.length)).toEqual([2, 2, 1]);
});

test("beyond the limit, the search that was continued longest ago starts again", () => {
  const { read } = searchesOf(5_000);
  for (let page = 0; page <= SEARCHES_MAX; page += 1) read(`${page}`);
  expect([read("1").shownCount, read("0").shownCount]).toEqual([500, 250]);
});
