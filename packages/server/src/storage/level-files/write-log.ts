import type { Disk } from "../disk/disk.ts";
import { encodeLog } from "./formats.ts";

/** Whether this is a new log whose writing was interrupted. */
export const isUnfinishedLog = (name: string): boolean => /^\d+\.log\.tmp$/.test(name);

/** Creates or replaces a log atomically and durably, with one record in memory at a time. */
export async function writeLog(
  disk: Disk,
  directory: string,
  name: string,
  records: Iterable<Buffer>,
): Promise<void> {
  const temporary = `${directory}/${name}.tmp`;
  try {
    await writeRecords(disk, temporary, records);
  } catch (error) {
    await disk.remove(temporary).catch(() => {});
    throw error;
  }
  await disk.rename(temporary, `${directory}/${name}`);
  await disk.syncDirectory(directory);
}

async function writeRecords(disk: Disk, path: string, records: Iterable<Buffer>): Promise<void> {
  const file = await disk.open(path, { create: true });
  try {
    let offset = 0;
    for (const record of records) {
      const bytes = encodeLog([record], offset);
      // Syncing everything at the end would delay the writes of the Raft log.
      await file.writeDurably(offset, bytes);
      offset += bytes.length;
    }
  } finally {
    await file.close();
  }
}
