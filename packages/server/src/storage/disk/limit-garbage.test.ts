// @module-tag storage
// @module-tag needs/node

import { expect, test } from "vitest";
import { garbageLimiter } from "./limit-garbage.ts";

test.each([
  { why: "there is room", live: 100, isKept: false, collections: 0, peak: 260 },
  { why: "garbage would fill the memory", live: 456, isKept: false, collections: 8, peak: 476 },
  { why: "the process keeps freed memory", live: 456, isKept: true, collections: 8, peak: 476 },
  { why: "the memory is full", live: 496, isKept: false, collections: 20, peak: 504 },
])("160 units of garbage in a memory of 512, if $why", ({ live, isKept, collections, peak }) => {
  const seen = { collections: 0, peak: 0 };
  let garbage = 0;
  const collect = (): void => {
    garbage = 0;
    seen.collections += 1;
  };
  const onGarbage = garbageLimiter(512, () => (isKept ? seen.peak : live + garbage), collect);
  for (let step = 0; step < 160; step += 1) {
    garbage += 1;
    seen.peak = Math.max(seen.peak, live + garbage);
    onGarbage(1);
  }
  expect(seen).toEqual({ collections, peak });
});
