// @module-tag kv
// @module-tag needs/node

import assert from "node:assert/strict"; // in loops, where expect() would take most of the time
import { nextBelow, seededPrng } from "@conclave/base";
import { testSeed } from "@conclave/base/testing";
import { KeyValue } from "@conclave/wire";
import { expect, test } from "vitest";
import { RUN_BYTES, ValueSort } from "./value-sort.ts";

const pairOf = (value: Uint8Array): Uint8Array => KeyValue.encode({ key: Buffer.from("k"), value });

test("the order is that of a stable sort, for any run, step and limit", () => {
  const prng = seededPrng(testSeed());
  for (let round = 0; round < 500; round += 1) {
    const size = 1 + nextBelow(prng, 100);
    const values = Array.from({ length: size }, () =>
      Buffer.alloc(nextBelow(prng, 4), nextBelow(prng, 4)),
    );
    const isDescending = round % 2 === 0;
    const wanted = [1, size, 1 + nextBelow(prng, size)][round % 3]!;
    const runBytes = 1 + nextBelow(prng, 5_000);
    const pairAt = (at: number): Uint8Array => pairOf(values[at]!);
    const sort = new ValueSort({ size, wanted, isDescending, pairAt, runBytes });
    while (!sort.step(1 + nextBelow(prng, 100)).isDone);
    const compare = (a: number, b: number): number => Buffer.compare(values[a]!, values[b]!);
    const expected = values
      .map((_, at) => at)
      .sort((a, b) => (isDescending ? compare(b, a) : compare(a, b)));
    assert.deepEqual(Array.from(sort.order), expected.slice(0, wanted));
    assert.deepEqual([sort.heldBytes, sort.readBytes], [0, 0]);
  }
});

test.each([
  { what: "one run", size: 150, wanted: 150, readsMax: 150 },
  { what: "400 MB", size: 4_000, wanted: 4_000, readsMax: 8_000 },
  { what: "400 MB with a limit", size: 4_000, wanted: 10, readsMax: 4_040 },
])("a sort of $what holds one run, and reads $readsMax values", ({ size, wanted, readsMax }) => {
  const pairs = [2, 0, 1].map((byte) => pairOf(Buffer.alloc(100_000, byte)));
  let [reads, heldBytes, readBytes] = [0, 0, 0];
  const pairAt = (at: number): Uint8Array => {
    reads += 1;
    return pairs[at % 3]!;
  };
  const sort = new ValueSort({ size, wanted, isDescending: false, pairAt });
  while (!sort.step(1).isDone) {
    heldBytes = Math.max(heldBytes, sort.heldBytes);
    readBytes = Math.max(readBytes, sort.readBytes);
  }
  expect(reads).toBeLessThanOrEqual(readsMax);
  expect(heldBytes).toBeLessThan(RUN_BYTES + 101_000);
  expect(readBytes).toBe(size * pairs[0]!.length);
  expect(Array.from(sort.order).slice(0, 3)).toEqual([1, 4, 7]);
});
