import type { Disk } from "../disk/disk.ts";
import { findLiveFiles } from "./find-damage.ts";

/**
 * Removes the orphaned tables of a closed database, left by a compaction that ran out of space. LevelDB also does this, but only after it
 * has written its log to a new table.
 */
export async function removeLeftovers(disk: Disk, directory: string): Promise<void> {
  const names = await disk.list(directory).catch((): string[] => []);
  if (!names.includes("CURRENT")) return;
  const { live } = await findLiveFiles(disk, directory, names);
  if (live === null) return;
  for (const name of names) {
    const number = /^(\d{6,})\.ldb$/.exec(name)?.[1];
    if (number !== undefined && !live.tables.has(Number(number))) {
      await disk.remove(`${directory}/${name}`);
    }
  }
}
