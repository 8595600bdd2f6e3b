/**
 * Makes several LevelDB batches atomic. They are first written to an extra log, which an open
 * database ignores. When LevelDB opens a database, it replays every log from the current one on, so
 * after a crash any release finds all the batches applied.
 */
import type { Disk } from "../disk/disk.ts";
import { fileName } from "./find-damage.ts";
import type { LiveFiles } from "./formats.ts";
import { type BatchChange, encodeBatch } from "./write-batch.ts";
import { writeLog } from "./write-log.ts";

/** More files than LevelDB can have created since its oldest log, so the extra log is the last. */
const FILES_AHEAD = 1_000_000;
/** More changes than its logs can hold, so that those in the extra log are the newest. */
const SEQUENCES_AHEAD = 2 ** 32;

/**
 * Requires: until the log is removed, only these batches are written to the database.
 * @returns a function that removes the log durably. Call it when the batches are durable.
 */
export async function writeRedoLog(
  disk: Disk,
  directory: string,
  live: LiveFiles,
  batches: Iterable<readonly BatchChange[]>,
): Promise<() => Promise<void>> {
  function* records(): Generator<Buffer> {
    let sequence = live.lastSequence + SEQUENCES_AHEAD;
    for (const changes of batches) {
      yield encodeBatch({ sequence, changes });
      sequence += changes.length;
    }
  }
  const name = fileName(live.logNumber + FILES_AHEAD, "log");
  await writeLog(disk, directory, name, records());
  return async () => {
    await disk.remove(`${directory}/${name}`);
    await disk.syncDirectory(directory);
  };
}
