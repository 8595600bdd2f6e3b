// @module-tag storage
// @module-tag needs/node

import { type ByteString, nextBelow, seededPrng, utf8ByteString } from "@conclave/base";
import { testSeed } from "@conclave/base/testing";
import { expect, test } from "vitest";
import { OrderedMap } from "./ordered-map.ts";

test("an ordered map agrees with a Map sorted by key through random inserts and deletes", () => {
  const prng = seededPrng(testSeed(4711));
  const map = new OrderedMap<string>();
  const model = new Map<ByteString, string>();
  for (const deletesInTen of [2, 8, 2, 10]) {
    for (let step = 0; step < 6_000; step += 1) {
      const key = utf8ByteString(`k${nextBelow(prng, 5_000)}`);
      if (nextBelow(prng, 10) < deletesInTen) expect(map.delete(key)).toBe(model.delete(key));
      else for (const each of [map, model]) each.set(key, `value ${step}`);
    }
    const sorted = [...model].sort(([a], [b]) => (a < b ? -1 : 1));
    expect(map.size).toBe(model.size);
    expect([...map.entries()]).toEqual(sorted);
    expect([...map.entries(utf8ByteString("k2"), utf8ByteString("k3"))]).toEqual(
      sorted.filter(([key]) => key.startsWith("k2")),
    );
    expect(map.values()).toEqual(sorted.map(([key]) => map.get(key)));
  }
  map.clear();
  map.set(utf8ByteString("k1"), "alone");
  expect([...map.entries()]).toEqual([["k1", "alone"]]);
});
