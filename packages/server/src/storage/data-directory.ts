import { dirname, resolve } from "node:path";
import { isError } from "@conclave/base";
import type { Disk } from "./disk/disk.ts";
import { DataDirectoryError, errorCode, textOf } from "./disk/errors.ts";
import { VoteFile } from "./log/vote-file.ts";
import {
  checkProfile,
  type MemberProfile,
  PROFILE_FILE,
  readProfile,
  writeProfile,
} from "./member-profile.ts";
import { type DatabaseHost, isCorruption, type LevelDatabase } from "./state/level-database.ts";

/** The subdirectory that Conclave manages. */
export const MEMBER = "member";
export const LOCK = "lock";
/** Where a restore builds a member before moving it into place. A server refuses a data directory that contains it. */
export const UNFINISHED_RESTORE = "restoring";

/** In `member/`. Releases up to 2.0.0 store a rejection by the peers there. It is removed unread. */
export const REJECTED = "rejected";

/**
 * Files that an interrupted or a rejected first start can leave in `member/` without a profile.
 */
const BEFORE_PROFILE = [LOCK, REJECTED, `${PROFILE_FILE}.tmp`];

/**
 * An exclusively locked data directory: `<path>/member/{identity, lock/, wal/, state/}`.
 *
 * The lock is an empty LevelDB that stays open while the directory is in use. LevelDB takes an fcntl lock, which is released however the
 * process exits and works across containers. Node cannot take such a lock without a native addon.
 */
export class DataDirectory {
  readonly memberPath: string;
  readonly #lock: LevelDatabase;

  private constructor(memberPath: string, lock: LevelDatabase) {
    this.memberPath = memberPath;
    this.#lock = lock;
  }

  get walPath(): string {
    return `${this.memberPath}/wal`;
  }

  get statePath(): string {
    return `${this.memberPath}/state`;
  }

  /**
   * Locks a directory, creating it if necessary. `placeLog` receives the log's path, and can link it to another location.
   * @throws DataDirectoryError if the directory cannot be used; its contents are then unchanged
   */
  static async claim(
    disk: Disk,
    databases: DatabaseHost,
    path: string,
    profile: MemberProfile,
    placeLog?: (path: string) => Promise<void>,
  ): Promise<DataDirectory> {
    const memberPath = `${path}/${MEMBER}`;
    try {
      await makeDirectories(disk, resolve(path));
      await checkOurs(disk, path);
      await ensureDirectory(disk, path, MEMBER);
      await databases.checkAccess(memberPath);
    } catch (cause) {
      throw unusable(path, cause);
    }
    const lock = await takeLock(disk, databases, path, `${memberPath}/${LOCK}`);
    try {
      const found = await readProfile(disk, memberPath).catch((damage: unknown) =>
        restoreProfile(disk, memberPath, profile, damage),
      );
      if (found === null) await writeProfile(disk, memberPath, profile);
      else checkProfile(path, found, profile);
      await placeLog?.(`${memberPath}/wal`);
      await ensureDirectory(disk, memberPath, "wal");
      await ensureDirectory(disk, memberPath, "state");
      if ((await disk.list(memberPath)).includes(REJECTED))
        await disk.remove(`${memberPath}/${REJECTED}`);
      return new DataDirectory(memberPath, lock);
    } catch (cause) {
      await lock.close();
      throw unusable(path, cause);
    }
  }

  release(): Promise<void> {
    return this.#lock.close();
  }
}

/**
 * Rewrites a damaged profile from the settings, if the checksummed vote file names the same cluster
 * and member. Otherwise rejects with the original error.
 */
async function restoreProfile(
  disk: Disk,
  memberPath: string,
  wanted: MemberProfile,
  damage: unknown,
): Promise<MemberProfile> {
  if (!(damage instanceof DataDirectoryError) || damage.code !== "DAMAGED") throw damage;
  const votes = await VoteFile.open(disk, `${memberPath}/wal`, wanted).catch(() => null);
  if (votes === null) throw damage;
  await votes.close();
  if (votes.reading.record === null) throw damage;
  await writeProfile(disk, memberPath, wanted);
  return wanted;
}

/**
 * Reads the profile of a data directory without locking it. Null if the directory is missing or has
 * no profile.
 */
export async function profileOf(disk: Disk, path: string): Promise<MemberProfile | null> {
  try {
    const names = await disk.list(path);
    if (!names.includes(MEMBER)) return null;
    return await readProfile(disk, `${path}/${MEMBER}`);
  } catch (cause) {
    if (errorCode(cause) === "ENOENT") return null;
    throw unusable(path, cause);
  }
}

/**
 * Creates a directory and its parents durably. A recursive `mkdir` does not sync them, and early
 * releases of Node 26 retry it forever on a file system that fails with ENOENT (/proc).
 */
export async function makeDirectories(disk: Disk, path: string): Promise<void> {
  const parent = dirname(path);
  try {
    await disk.makeDirectory(path);
  } catch (error) {
    if (errorCode(error) === "EEXIST") return;
    if (errorCode(error) !== "ENOENT" || parent === path) throw error;
    await makeDirectories(disk, parent);
    await disk.makeDirectory(path);
  }
  await disk.syncDirectory(parent);
}

/** Returns the error that {@link DataDirectory.claim} would throw, or null, as far as a check without changes can determine. */
export async function findDirectoryProblem(
  disk: Disk,
  databases: DatabaseHost,
  path: string,
): Promise<Error | null> {
  const memberPath = `${path}/${MEMBER}`;
  try {
    await checkOurs(disk, path);
    if (!(await disk.list(path)).includes(MEMBER)) return null;
    await databases.checkAccess(memberPath);
    if (!(await disk.list(memberPath)).includes(LOCK)) return null;
    const lock = await takeLock(disk, databases, path, `${memberPath}/${LOCK}`);
    await lock.close();
    return null;
  } catch (cause) {
    return errorCode(cause) === "ENOENT" ? null : unusable(path, cause);
  }
}

/** Certificates and notes that etcd and Bitnami's startup scripts keep next to the data. */
const NOTES = ["fixtures", "member_id", "new_member_envs"];

/** Also ignores entries that volumes create, such as `lost+found`, `.volume` and `.snapshot`. */
export const isIgnoredEntry = (name: string): boolean =>
  name === "lost+found" || name.startsWith(".") || NOTES.includes(name);

async function checkOurs(disk: Disk, path: string): Promise<void> {
  const names = (await disk.list(path)).filter((name) => !isIgnoredEntry(name));
  if (names.length === 0) return;
  const inMember = names.includes(MEMBER) ? await disk.list(`${path}/${MEMBER}`) : [];
  if (inMember.includes(PROFILE_FILE)) return;
  if (inMember.includes("snap")) {
    const message = `${path} contains etcd data, which Conclave cannot read; use another data directory, and restore an etcd snapshot into it with conclave snapshot restore`;
    throw new DataDirectoryError("ETCD_DATA", message);
  }
  const isHalfMade = names.length === 1 && inMember.every((name) => BEFORE_PROFILE.includes(name));
  if (names[0] === MEMBER && isHalfMade) return;
  if (names.includes(UNFINISHED_RESTORE)) {
    const message = `${path} is not empty: a restore into it was not finished; repeat the restore`;
    throw new DataDirectoryError("FOREIGN", message);
  }
  const message = `${path} is not empty and contains no Conclave data; use an empty directory`;
  throw new DataDirectoryError("FOREIGN", message);
}

async function ensureDirectory(disk: Disk, parent: string, name: string): Promise<void> {
  if ((await disk.list(parent)).includes(name)) return;
  await disk.makeDirectory(`${parent}/${name}`);
  await disk.syncDirectory(parent);
}

/** Removes the disposable files of the lock database. LOCK stays, because another process may be waiting for that file. */
async function clearLock(disk: Disk, lockPath: string): Promise<void> {
  for (const name of await disk.list(lockPath)) {
    if (name !== "LOCK") await disk.remove(`${lockPath}/${name}`);
  }
}

/** Opens the empty LevelDB at `lockPath`. @throws DataDirectoryError if `path` is in use or cannot be locked */
export async function takeLock(
  disk: Disk,
  databases: DatabaseHost,
  path: string,
  lockPath: string,
): Promise<LevelDatabase> {
  try {
    return await databases.open(lockPath).catch(async (error: unknown) => {
      if (!isCorruption(error)) throw error;
      await clearLock(disk, lockPath);
      return databases.open(lockPath);
    });
  } catch (error) {
    // LevelDB wraps the underlying error in `cause`; the disk throws it directly.
    const cause = isError(error) && error.cause !== undefined ? error.cause : error;
    if (errorCode(cause) === "LEVEL_LOCKED") {
      throw new DataDirectoryError("LOCKED", `${path} is in use by another process`, { cause });
    }
    throw new DataDirectoryError("UNWRITABLE", `${path} cannot be locked: ${textOf(cause)}`, {
      cause,
    });
  }
}

function unusable(path: string, cause: unknown): Error {
  if (cause instanceof DataDirectoryError) return cause;
  const message = `${path} cannot be used: ${textOf(cause)}`;
  return new DataDirectoryError("UNWRITABLE", message, { cause });
}
