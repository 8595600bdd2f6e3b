// @module-tag network
// @module-tag needs/node

import { nextBelow, seededPrng } from "@conclave/base";
import { testSeed } from "@conclave/base/testing";
import { expect, test } from "vitest";
import { StreamTable } from "./stream-table.ts";

test.each([3, 40, 3_000])("a table agrees with a Map while up to %i streams are open", (most) => {
  const prng = seededPrng(testSeed(most));
  const table = new StreamTable<string>();
  const open: number[] = [];
  for (let id = 1; id < 20_000; id += 2 * (1 + nextBelow(prng, 2))) {
    table.add(id, `stream ${id}`);
    open.push(id);
    if (open.length <= nextBelow(prng, 2) + most) continue;
    const [ended] = open.splice(nextBelow(prng, open.length), 1) as [number];
    expect(table.get(ended)).toBe(`stream ${ended}`);
    table.delete(ended);
    expect(table.get(ended)).toBeUndefined();
  }
  expect(table.size).toBe(open.length);
  expect(table.values()).toEqual(open.map((id) => `stream ${id}`));
});

test("an unknown id is not found or deleted, even if it shares a slot with an open stream", () => {
  const table = new StreamTable<string>();
  const last = 2 ** 31 - 1;
  table.add(1, "first");
  table.add(last, "last");
  for (const id of [0, 2, 1 + 2 * 1_024, last - 1]) {
    expect(table.get(id)).toBeUndefined();
    table.delete(id);
  }
  table.delete(1);
  table.delete(1);
  table.delete(0);
  expect([table.size, table.values()]).toEqual([1, ["last"]]);
});
