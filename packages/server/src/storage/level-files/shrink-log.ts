/**
 * LevelDB needs three times the size of a batch to replay it, so a member that ran out of memory
 * while it wrote one could never start again. Releases up to 1.0.0 wrote batches of hundreds of
 * megabytes: of values that a transaction copied, and of the outdated versions of a role.
 */
import { collectGarbage } from "../disk/collect-garbage.ts";
import type { Disk } from "../disk/disk.ts";
import { errorCode } from "../disk/errors.ts";
import { fileName, LOG_WINDOW_BYTES, readLogTail, readWhole } from "./find-damage.ts";
import { readLogInPlace } from "./formats.ts";
import { dropReplacedValues, splitBatch } from "./write-batch.ts";
import { writeLog } from "./write-log.ts";

/** A log is rewritten if that saves this much, and half of its size. Bytes. */
export const SAVED_BYTES_MIN = LOG_WINDOW_BYTES;
/** It is also rewritten if a batch is larger than this. Bytes. */
export const BATCH_BYTES_MAX = 32 * 1024 * 1024;

/**
 * Rewrites a log in small batches, without the values that their own batch replaces, and without a
 * torn last write. LevelDB reads the same records from it. It takes the size of the log in memory.
 * If the disk has no room for the new log, the old one stays.
 *
 * Requires: the database is closed, its files are undamaged, and none is an unfinished log.
 */
export async function shrinkLog(disk: Disk, directory: string, number: number): Promise<void> {
  const name = fileName(number, "log");
  if ((await sizeOf(disk, `${directory}/${name}`)) < SAVED_BYTES_MIN) return;
  // The check for damage has read the log too, and LevelDB will need all the memory there is.
  await collectGarbage();
  const hasLargeBatch = await hasLargeTail(disk, `${directory}/${name}`);
  await collectGarbage();
  if (!hasLargeBatch) return;
  await maybeRewrite(disk, directory, name);
  await collectGarbage();
}

async function hasLargeTail(disk: Disk, path: string): Promise<boolean> {
  return (await readLogTail(disk, path)).bytes.length > LOG_WINDOW_BYTES;
}

async function maybeRewrite(disk: Disk, directory: string, name: string): Promise<void> {
  const bytes = await readWhole(disk, directory, name);
  const { records, damage } = readLogInPlace(bytes);
  if (damage !== null) return;
  const batches = records.map(dropReplacedValues);
  const keptBytes = batches.reduce((sum, { length }) => sum + length, 0);
  const isWasteful = bytes.length - keptBytes >= Math.max(SAVED_BYTES_MIN, keptBytes);
  if (!isWasteful && batches.every(({ length }) => length <= BATCH_BYTES_MAX)) return;
  function* pieces(): Generator<Buffer> {
    for (const batch of batches) yield* splitBatch(batch);
  }
  await writeLog(disk, directory, name, pieces()).catch((error: unknown) => {
    if (errorCode(error) !== "ENOSPC" && errorCode(error) !== "EDQUOT") throw error;
  });
}

async function sizeOf(disk: Disk, path: string): Promise<number> {
  const file = await disk.open(path, { create: false });
  try {
    return await file.size();
  } finally {
    await file.close();
  }
}
