import { dirname, resolve } from "node:path";
import type { Disk } from "./disk/disk.ts";
import { DataDirectoryError, errorCode, textOf } from "./disk/errors.ts";
import {
  checkIdentity,
  IDENTITY_NAME,
  type Identity,
  readIdentity,
  writeIdentity,
} from "./identity.ts";
import { VoteFile } from "./log/vote-file.ts";
import { type DatabaseHost, isCorruption, type LevelDatabase } from "./state/level-database.ts";

/** The part of the directory that is ours. */
export const MEMBER = "member";
export const LOCK = "lock";
/** Where a restore makes a member before it takes its place. No server starts on a directory that holds this. */
export const UNFINISHED_RESTORE = "restoring";

/** What may stand in `member/` before the identity was written: a first start that was cut short. */
const BEFORE_IDENTITY = [LOCK, `${IDENTITY_NAME}.tmp`];

/**
 * A data directory that is ours alone: `<path>/member/{identity, lock/, wal/, state/}`.
 *
 * The lock is an empty LevelDB, held open as long as the directory is used: its lock is the system's (fcntl), so it ends with
 * the process however that dies, and works between containers. Node has no other way to it without a native addon.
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
   * Takes possession of a directory, making it if need be. `placeLog` is given where the log is looked for, and sees to it that it is there.
   * @throws DataDirectoryError if it is not ours to use; then nothing in it was changed.
   */
  static async claim(
    disk: Disk,
    databases: DatabaseHost,
    path: string,
    identity: Identity,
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
      const found = await readIdentity(disk, memberPath).catch((damage: unknown) =>
        restoreIdentity(disk, memberPath, identity, damage),
      );
      if (found === null) await writeIdentity(disk, memberPath, identity);
      else checkIdentity(path, found, identity);
      await placeLog?.(`${memberPath}/wal`);
      await ensureDirectory(disk, memberPath, "wal");
      await ensureDirectory(disk, memberPath, "state");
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
 * What a damaged identity said is what we were told to be, if the vote file names the same cluster and member; its checksums were
 * not made for anybody else. Rejects with the damage if it does not.
 */
async function restoreIdentity(
  disk: Disk,
  memberPath: string,
  wanted: Identity,
  damage: unknown,
): Promise<Identity> {
  if (!(damage instanceof DataDirectoryError) || damage.code !== "DAMAGED") throw damage;
  const votes = await VoteFile.open(disk, `${memberPath}/wal`, wanted).catch(() => null);
  if (votes === null) throw damage;
  await votes.close();
  if (votes.reading.record === null) throw damage;
  await writeIdentity(disk, memberPath, wanted);
  return wanted;
}

/** Whose data is in a directory, before anything else is known of it. Null: nobody's, or it does not exist. */
export async function identityOf(disk: Disk, path: string): Promise<Identity | null> {
  try {
    const names = await disk.list(path);
    if (!names.includes(MEMBER)) return null;
    return await readIdentity(disk, `${path}/${MEMBER}`);
  } catch (cause) {
    if (errorCode(cause) === "ENOENT") return null;
    throw unusable(path, cause);
  }
}

/**
 * Makes a directory and those above it, durably. Not `mkdir` with `recursive`: where a file system refuses with ENOENT (/proc),
 * Node tries for ever.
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

/**
 * Why {@link DataDirectory.claim} would refuse a directory, as far as can be seen from outside and without changing anything. Null: nothing
 * speaks against it.
 */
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

/** What etcd and Bitnami's scripts that start it keep beside its data: certificates and notes. */
const NOTES = ["fixtures", "member_id", "new_member_envs"];

/** Volumes come with marks of their own, too: `lost+found`, `.volume`, `.snapshot`. */
export const isNoData = (name: string): boolean =>
  name === "lost+found" || name.startsWith(".") || NOTES.includes(name);

async function checkOurs(disk: Disk, path: string): Promise<void> {
  const names = (await disk.list(path)).filter((name) => !isNoData(name));
  if (names.length === 0) return;
  const inMember = names.includes(MEMBER) ? await disk.list(`${path}/${MEMBER}`) : [];
  if (inMember.includes(IDENTITY_NAME)) return;
  if (inMember.includes("snap")) {
    const message = `${path} contains etcd data, which Conclave cannot read; use another data directory, and restore an etcd snapshot into it with conclave snapshot restore`;
    throw new DataDirectoryError("ETCD_DATA", message);
  }
  const isHalfMade = names.length === 1 && inMember.every((name) => BEFORE_IDENTITY.includes(name));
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

/** What LevelDB keeps beside its lock is worth nothing here. LOCK itself stays: another process may be waiting for that very file. */
async function clearLock(disk: Disk, lockPath: string): Promise<void> {
  for (const name of await disk.list(lockPath)) {
    if (name !== "LOCK") await disk.remove(`${lockPath}/${name}`);
  }
}

/** Opens the empty LevelDB at `lockPath`. @throws DataDirectoryError about `path`: it is in use, or cannot be locked */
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
    // LevelDB's errors name what they came of; the disk's are it.
    const cause = error instanceof Error && error.cause !== undefined ? error.cause : error;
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
