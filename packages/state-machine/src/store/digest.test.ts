// @module-tag storage
// @module-tag needs/node

import { expect, test } from "vitest";
import { hashOfBytes } from "./digest.ts";

const bytes = Uint8Array.from({ length: 70_000 }, (_, at) => (at * at) % 251);

// The results of 0.5.0. Members of different releases compare their digests.
test.each([
  { length: 0, hash: -823344447 },
  { length: 7, hash: -1046561729 },
  { length: 511, hash: -882246334 },
  { length: 512, hash: -1866831231 },
  { length: 519, hash: 296955811 },
  { length: 65537, hash: 1088770606 },
])("the hash of $length bytes is the same as in earlier releases", ({ length, hash }) => {
  expect(hashOfBytes(bytes, 5, 3, 3 + length)).toBe(hash);
  expect(hashOfBytes(bytes.subarray(3, 3 + length), 5)).toBe(hash);
});
