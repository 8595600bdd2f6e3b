/**
 * Releases up to 1.0.0 stored a whole role for each of its changes, so one batch could hold
 * hundreds of megabytes of outdated versions. LevelDB needs three times the size of a batch to
 * replay it, so a member that ran out of memory while it wrote one could never start again.
 */
import type { Disk } from "../disk/disk.ts";
import { fileName, readWhole } from "./find-damage.ts";
import { encodeLog, readLogInPlace } from "./formats.ts";
import { dropReplacedValues } from "./write-batch.ts";

/** A log is rewritten only if that saves this much. Bytes. */
export const SAVED_BYTES_MIN = 16 * 1024 * 1024;

/**
 * Rewrites a log without the values that their own batch replaces, and without a torn last write.
 * LevelDB reads the same records from it. It takes no more memory than the size of the log.
 *
 * Requires: the database is closed, and its files are undamaged.
 */
export async function shrinkLog(disk: Disk, directory: string, number: number): Promise<void> {
  const name = fileName(number, "log");
  if ((await sizeOf(disk, `${directory}/${name}`)) < SAVED_BYTES_MIN) return;
  const bytes = await readWhole(disk, directory, name);
  const { records, damage } = readLogInPlace(bytes);
  if (damage !== null) return;
  const batches = records.map(dropReplacedValues);
  const keptBytes = batches.reduce((sum, { length }) => sum + length, 0);
  if (bytes.length - keptBytes < SAVED_BYTES_MIN) return;
  const temporary = `${name}.tmp`;
  if ((await disk.list(directory)).includes(temporary))
    await disk.remove(`${directory}/${temporary}`);
  const file = await disk.open(`${directory}/${temporary}`, { create: true });
  try {
    await file.writeDurably(0, encodeLog(batches));
  } finally {
    await file.close();
  }
  await disk.rename(`${directory}/${temporary}`, `${directory}/${name}`);
  await disk.syncDirectory(directory);
}

async function sizeOf(disk: Disk, path: string): Promise<number> {
  const file = await disk.open(path, { create: false });
  try {
    return await file.size();
  } finally {
    await file.close();
  }
}
