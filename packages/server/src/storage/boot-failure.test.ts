// @module-tag storage
// @module-tag needs/node
// @module-tag slow

import { describe, expect, test } from "vitest";
import { DiskImage } from "./disk/disk-image.ts";
import { systemError } from "./disk/memory-disk.ts";
import type { MemberStorage } from "./recovery.ts";
import { DirectoryRun, openDirectory, printCounts } from "./testing/directory-run.ts";

/** The root cause of an error. */
function rootOf(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  return error.cause === undefined ? error.message : rootOf(error.cause);
}

/** Opens a directory on a disk that fails permanently after some operations. @returns the error, or the operations needed */
async function openFailing(image: DiskImage, operationsLeft: number): Promise<string | number> {
  let done = 0;
  try {
    await openDirectory(image, {
      beforeOperation: () => {
        if (done >= operationsLeft) throw systemError("EIO", "the disk is gone");
        done += 1;
        return undefined;
      },
    });
    return done;
  } catch (error) {
    return rootOf(error);
  }
}

function contentOf({ recovered }: MemberStorage) {
  const { entries, floor, hardState, appliedIndex } = recovered;
  return { entries, floor, hardState, appliedIndex };
}

async function madeBy(seed: number): Promise<DiskImage> {
  const { operations } = await new DirectoryRun(seed).record(60);
  const image = new DiskImage({ tracksDurability: true });
  for (const operation of operations) image.apply(operation);
  return image;
}

// A start must not hang on a write that is never reported as durable.
describe("a disk failure at any point of a start is reported with the disk's error, and the next start on a working disk finds all data", () => {
  test.each([
    { what: "an empty directory", make: async () => new DiskImage({ tracksDurability: true }) },
    ...[1, 2, 3].map((seed) => ({ what: `one with data (${seed})`, make: () => madeBy(seed) })),
  ])("$what", async ({ make }) => {
    const undisturbed = await openDirectory(await make());
    const needed = await openFailing(await make(), Number.POSITIVE_INFINITY);
    expect(needed).toBeGreaterThan(0);
    for (let operations = 0; operations < Number(needed); operations += 1) {
      const image = await make();
      const where = `after ${operations} of ${needed} operations`;
      expect(await openFailing(image, operations), where).toContain("EIO");
      expect(contentOf(await openDirectory(image)), where).toEqual(contentOf(undisturbed));
    }
    printCounts("failures", "a start, at every operation", { "told at once": Number(needed) });
  });
});
