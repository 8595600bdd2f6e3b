// @module-tag storage
// @module-tag needs/node

import { expect, test } from "vitest";
import { joined, type Piece, rewriteBytesOf } from "./store-pieces.ts";

const MIB = 1024 * 1024;

const piecesKeeping = (keptMiB: readonly number[]): Piece[] =>
  keptMiB.map((kept, at) => ({ from: at, to: at + 1, diskBytes: 64 * MIB, keptBytes: kept * MIB }));

test("only adjacent pieces are joined, up to both limits", () => {
  const pieces = piecesKeeping([0, 0, 0, 40, 0, 0, 0]).filter(({ from }) => from !== 5);
  const runs = joined(pieces, 128 * MIB, 16 * MIB);
  expect(runs.map(({ from, to }) => `${from}-${to}`)).toEqual(["0-2", "2-3", "3-4", "4-5", "6-7"]);
});

test.each([
  { what: "in a small store", kept: [0, 0, 1, 0, 0, 0], storeMiB: 3, neededMiB: 3 },
  { what: "amid garbage", kept: [0, 0, 0, 0, 0, 0], storeMiB: 900, neededMiB: 96 },
  { what: "amid kept records", kept: [40, 40, 40, 40, 40, 40], storeMiB: 900, neededMiB: 200 },
  { what: "before the history", kept: [0, 10, 20], storeMiB: 900, neededMiB: 126 },
])("the rewrite of a piece $what needs $neededMiB MiB", ({ kept, storeMiB, neededMiB }) => {
  const all = piecesKeeping(kept);
  expect(rewriteBytesOf(all[2]!, all, storeMiB * MIB, 128 * MIB) / MIB).toBe(neededMiB);
});

test("the ballast of a 500 MiB disk is enough to rewrite a piece amid garbage", () => {
  const all = piecesKeeping([60, 60, 0, 0, 0]);
  expect(rewriteBytesOf(all[4]!, all, 120 * MIB, 50 * MIB)).toBe(50 * MIB);
});
