// @module-tag storage
// @module-tag needs/node

import { constants, existsSync, statfsSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { nextBelow, nextChance, seededPrng } from "@conclave/base";
import { testSeeds } from "@conclave/base/testing";
import { describe, expect, test, vi } from "vitest";
import { temporaryDirectory } from "../testing/directory-run.ts";
import { BLOCK_BYTES, DIRECT_BYTES_MAX, DirectFile, FILE_SYSTEMS } from "./direct-file.ts";
import type { DiskFile } from "./disk.ts";
import { poolCalls } from "./file-calls.ts";
import { nodeDisk } from "./node-disk.ts";

const isLinux = process.platform === "linux";
const hasDirectWrites = isLinux && FILE_SYSTEMS.includes(statfsSync(tmpdir()).type);

async function newFile(): Promise<Required<DiskFile>> {
  const path = join(await temporaryDirectory(), "log");
  return (await nodeDisk.open(path, { create: true })) as Required<DiskFile>;
}

describe("a log file", () => {
  test.each(testSeeds(1, 4))(
    "contains the appended bytes followed by zeros, across restarts, CONCLAVE_SEED=%i",
    async (seed) => {
      const prng = seededPrng(seed);
      const path = join(await temporaryDirectory(), "log");
      let file = await nodeDisk.open(path, { create: true, isLog: true });
      await file.write(0, [new Uint8Array(3 * BLOCK_BYTES), new Uint8Array(100)]);
      const appended: Buffer[] = [];
      let end = 0;
      for (let nth = 0; nth < 60; nth += 1) {
        const sizes = [8, 400, BLOCK_BYTES - (end % BLOCK_BYTES), BLOCK_BYTES, 9_000];
        const size = nextChance(prng, 0.05)
          ? DIRECT_BYTES_MAX + nextBelow(prng, 2)
          : sizes[nextBelow(prng, sizes.length)]!;
        const bytes = Buffer.alloc(size, `write ${nth} `);
        if (nextChance(prng, 0.5)) await file.writeDurably(end, bytes);
        else file.writeDurablyNow!(end, bytes);
        appended.push(bytes);
        end += size;
        if (!nextChance(prng, 0.15)) continue;
        await file.close();
        file = await nodeDisk.open(path, { create: false, isLog: true });
      }
      await file.close();
      const found = await readFile(path);
      expect(found.equals(Buffer.concat(appended, Math.max(end, found.length)))).toBe(true);
    },
  );

  test.skipIf(!hasDirectWrites)(
    "bypasses the page cache once a write has reached a new block (needs ext4 or XFS)",
    async () => {
      const cached = await newFile();
      const file = await DirectFile.over(poolCalls, cached);
      const throughCache = vi.spyOn(cached, "writeDurably");
      for (let at = 1_000; at < 5 * BLOCK_BYTES; at += 1_000) {
        await file.writeDurably(at, Buffer.alloc(1_000, "x"));
      }
      expect(throughCache.mock.calls.map(([offset]) => offset)).toEqual([1000, 2000, 3000, 4000]);
      await file.close();
    },
  );

  test.skipIf(!existsSync("/proc/self"))(
    "goes through the page cache when the kernel refuses direct writes (needs Linux)",
    async () => {
      // This file fails with EINVAL unless it is given a numeric descriptor.
      const refusing = await poolCalls.open("/proc/self/oom_score_adj", constants.O_WRONLY);
      const file = new DirectFile(poolCalls, await newFile(), refusing);
      file.writeDurablyNow(0, Buffer.from("first "));
      await file.writeDurably(6, Buffer.from("second"));
      await file.close();
      expect(await readFile(file.path, "utf8")).toBe("first second");
    },
  );

  test("fails with any other error of a direct write, and does not try the page cache", async () => {
    const cached = await newFile();
    const file = new DirectFile(
      poolCalls,
      cached,
      await poolCalls.open(cached.path, constants.O_RDONLY),
    );
    expect(() => file.writeDurablyNow(0, Buffer.from("a"))).toThrow("EBADF");
    await expect(file.writeDurably(0, Buffer.from("a"))).rejects.toThrow("EBADF");
    expect(await file.size()).toBe(0);
    await file.close();
  });
});
