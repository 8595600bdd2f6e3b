// @module-tag basics
// @module-tag needs/node
import { expect, test } from "vitest";
import { TransientMap } from "./transient-map.ts";

test("a transient map keeps its lasting entries in order while others come and go", () => {
  const map = new TransientMap<number, string>();
  for (let key = 0; key < 500; key += 1) {
    map.set(key, `value ${key}`);
    if (key % 200 !== 0) expect([map.delete(key), map.delete(key)]).toEqual([true, false]);
  }
  expect(map.keys()).toEqual([0, 200, 400]);
  expect([map.size, map.get(200), map.get(201)]).toEqual([3, "value 200", undefined]);
});
