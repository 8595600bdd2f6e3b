import { readlink, symlink, unlink } from "node:fs/promises";
import { dirname, resolve } from "node:path";
import { isIgnoredEntry, makeDirectories } from "./data-directory.ts";
import { DataDirectoryError, errorCode } from "./disk/errors.ts";
import { checkDirectoryAccess, nodeDisk } from "./disk/node-disk.ts";
import { parseSegmentName } from "./log/wal-format.ts";

/**
 * Places the log in a separate directory, for example on a faster disk. `path` becomes a symbolic link to it, so later commands find the
 * log without the setting.
 * @throws DataDirectoryError if the log is elsewhere, or `directory` contains other files
 */
export async function placeLog(path: string, directory: string): Promise<void> {
  const wanted = resolve(directory);
  const held = await placeOf(path);
  if (held === wanted) return;
  await makeDirectories(nodeDisk, wanted);
  await checkDirectoryAccess(wanted);
  const names = (await nodeDisk.list(wanted)).filter((name) => !isIgnoredEntry(name));
  const hasLog = names.some((name) => parseSegmentName(name) !== null);
  if (held !== null && (!hasLog || (await exists(held)))) {
    const message = `the log is in ${held}: stop the member and move that directory to ${wanted} first`;
    throw new DataDirectoryError("FOREIGN", message);
  }
  if (names.length > 0 && !hasLog) {
    throw new DataDirectoryError(
      "FOREIGN",
      `${wanted} is not empty and contains no Conclave log; use an empty directory`,
    );
  }
  if (held !== null) await unlink(path);
  await symlink(wanted, path);
  await nodeDisk.syncDirectory(dirname(path));
}

/** The current location of the log, or null if there is none yet. */
async function placeOf(path: string): Promise<string | null> {
  try {
    return resolve(dirname(path), await readlink(path));
  } catch (error) {
    if (errorCode(error) === "ENOENT") return null;
    if (errorCode(error) === "EINVAL") return resolve(path); // a directory, not a link
    throw error;
  }
}

async function exists(directory: string): Promise<boolean> {
  return nodeDisk.list(directory).then(
    () => true,
    (error: unknown) => {
      if (errorCode(error) === "ENOENT") return false;
      throw error;
    },
  );
}
