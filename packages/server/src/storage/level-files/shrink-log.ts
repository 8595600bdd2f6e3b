/**
 * Releases up to 1.0.0 stored a whole role for each of its changes, so one batch could hold
 * hundreds of megabytes of outdated versions. LevelDB needs three times the size of a batch to
 * replay it, so a member that ran out of memory while it wrote one could never start again.
 */
import { collectGarbage } from "../disk/collect-garbage.ts";
import type { Disk } from "../disk/disk.ts";
import { errorCode } from "../disk/errors.ts";
import { fileName, readWhole } from "./find-damage.ts";
import { encodeLog, readLogInPlace } from "./formats.ts";
import { dropReplacedValues } from "./write-batch.ts";

/** A log is rewritten only if that saves this much, and half of its size. Bytes. */
export const SAVED_BYTES_MIN = 16 * 1024 * 1024;

/** Whether this is a new log whose writing was interrupted. */
export const isUnfinishedLog = (name: string): boolean => /^\d+\.log\.tmp$/.test(name);

/**
 * Rewrites a log without the values that their own batch replaces, and without a torn last write.
 * LevelDB reads the same records from it. It takes at most twice the size of the log in memory.
 * If the disk has no room for the new log, the old one stays.
 *
 * Requires: the database is closed, its files are undamaged, and none is an unfinished log.
 */
export async function shrinkLog(disk: Disk, directory: string, number: number): Promise<void> {
  const name = fileName(number, "log");
  if ((await sizeOf(disk, `${directory}/${name}`)) < SAVED_BYTES_MIN) return;
  // The check for damage has read the log too, and LevelDB will need all the memory there is.
  await collectGarbage();
  await maybeRewrite(disk, directory, name);
  await collectGarbage();
}

async function maybeRewrite(disk: Disk, directory: string, name: string): Promise<void> {
  const bytes = await readWhole(disk, directory, name);
  const { records, damage } = readLogInPlace(bytes);
  if (damage !== null) return;
  const batches = records.map(dropReplacedValues);
  const keptBytes = batches.reduce((sum, { length }) => sum + length, 0);
  if (bytes.length - keptBytes < Math.max(SAVED_BYTES_MIN, keptBytes)) return;
  const temporary = `${name}.tmp`;
  try {
    await writeWhole(disk, `${directory}/${temporary}`, encodeLog(batches));
  } catch (error) {
    await disk.remove(`${directory}/${temporary}`).catch(() => {});
    if (errorCode(error) === "ENOSPC" || errorCode(error) === "EDQUOT") return;
    throw error;
  }
  await disk.rename(`${directory}/${temporary}`, `${directory}/${name}`);
  await disk.syncDirectory(directory);
}

async function writeWhole(disk: Disk, path: string, bytes: Buffer): Promise<void> {
  const file = await disk.open(path, { create: true });
  try {
    await file.writeDurably(0, bytes);
  } finally {
    await file.close();
  }
}

async function sizeOf(disk: Disk, path: string): Promise<number> {
  const file = await disk.open(path, { create: false });
  try {
    return await file.size();
  } finally {
    await file.close();
  }
}
