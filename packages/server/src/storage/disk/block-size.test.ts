// @module-tag storage
// @module-tag needs/node

import { statfs } from "node:fs/promises";
import { expect, test } from "vitest";
import { blockBytesOf, FUSE_TYPE } from "./block-size.ts";

const VIRTIOFS = { type: FUSE_TYPE, bsize: 1024 ** 2 };

test("blocks are counted in the fragment size, not in the transfer size", async () => {
  expect(await blockBytesOf("/", { ...VIRTIOFS, frsize: 4_096 })).toBe(4_096);
  expect(await blockBytesOf("/", { type: 0xef53, bsize: 1_024 })).toBe(1_024);
});

test.runIf(process.platform === "linux")(
  "stat provides the size where Node does not (needs Linux)",
  async () => {
    expect(await blockBytesOf("/proc", VIRTIOFS)).toBe((await statfs("/proc")).bsize);
    expect(await blockBytesOf("/proc/missing", VIRTIOFS)).toBe(VIRTIOFS.bsize);
  },
);
