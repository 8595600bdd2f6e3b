// @module-tag storage
// @module-tag needs/node

import { crc32 } from "node:zlib";
import { nextBelow, seededPrng } from "@conclave/base";
import { testSeed } from "@conclave/base/testing";
import { expect, test } from "vitest";
import { crc32WithEntries, type PlacedEntry } from "./entry-checksum.ts";

const LENGTHS = [0, 1, 8_191, 8_192, 8_193, 65_536, 100_003, 1_572_864];

test("the checksum equals zlib's for any entries, gaps and seed, also when it is repeated", () => {
  const prng = seededPrng(testSeed());
  const pattern = Buffer.from(Array.from({ length: 4_099 }, () => nextBelow(prng, 256)));
  for (let round = 0; round < 50; round += 1) {
    const from = nextBelow(prng, 50);
    const places: { at: number; length: number }[] = [];
    let to = from;
    for (let count = nextBelow(prng, 5); count > 0; count -= 1) {
      const at = to + nextBelow(prng, 3);
      const length = LENGTHS[nextBelow(prng, LENGTHS.length)]!;
      places.push({ at, length });
      to = at + length;
    }
    to += nextBelow(prng, 3);
    const bytes = Buffer.alloc(to + 10, pattern);
    const entries: PlacedEntry[] = places.map(({ at, length }) => ({
      at,
      data: new Uint8Array(bytes.subarray(at, at + length)),
    }));
    for (const seed of [0, nextBelow(prng, 2 ** 32)]) {
      const expected = crc32(bytes.subarray(from, to), seed);
      expect(crc32WithEntries(bytes, from, to, seed, entries)).toBe(expected);
    }
  }
});

test("a copy of a large entry that was damaged in memory does not match its checksum", () => {
  const data = Buffer.alloc(20_000, "v");
  const copy = Buffer.from(data);
  copy[10_000]! ^= 1;
  expect(crc32WithEntries(copy, 0, copy.length, 0, [{ at: 0, data }])).not.toBe(crc32(copy));
});
