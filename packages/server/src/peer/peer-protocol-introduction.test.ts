// @module-tag consensus
// @module-tag needs/node

import { expect, test } from "vitest";
import { decodeIntroductionAnswer, encodeIntroductionAnswer } from "./peer-protocol.ts";

test("the response to an introduction lists the removed members, for any ids", () => {
  const removed = [1n, 0x8e9e05c52164694dn, 2n ** 64n - 1n];
  expect(decodeIntroductionAnswer(encodeIntroductionAnswer(new Set(removed)))).toEqual(removed);
  expect(decodeIntroductionAnswer(encodeIntroductionAnswer(new Set()))).toEqual([]);
});

test("a partial id is ignored", () => {
  expect(
    decodeIntroductionAnswer(encodeIntroductionAnswer(new Set([5n, 6n])).subarray(0, 15)),
  ).toEqual([5n]);
});
