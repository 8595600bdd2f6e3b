import type { Disk } from "../disk/disk.ts";
import { findLiveFiles, numberOf } from "./find-damage.ts";
import { shrinkLog } from "./shrink-log.ts";
import { rewriteSplitRecords } from "./split-records.ts";
import { isHeldTable } from "./table-holds.ts";
import { isUnfinishedLog } from "./write-log.ts";

/**
 * Prepares a closed, undamaged database for opening. It removes the links that a reader held at a crash, and the orphaned tables of a
 * compaction that ran out of space. LevelDB also removes those, but only after it has written its log to a new table.
 * It also shrinks a log that could be too large to replay.
 * @returns the result of {@link rewriteSplitRecords}
 */
export async function prepareFiles(disk: Disk, directory: string): Promise<number> {
  const names = await disk.list(directory).catch((): string[] => []);
  if (!names.includes("CURRENT")) return 0;
  const { live } = await findLiveFiles(disk, directory, names);
  if (live === null) return 0;
  for (const name of names) {
    const number = numberOf(name, "ldb");
    const isOrphan = number !== null && !live.tables.has(number);
    if (isOrphan || isHeldTable(name) || isUnfinishedLog(name))
      await disk.remove(`${directory}/${name}`);
  }
  for (const name of names) {
    const log = numberOf(name, "log");
    if (log !== null && log >= live.logNumber) await shrinkLog(disk, directory, log);
  }
  return rewriteSplitRecords(disk, directory, live);
}
