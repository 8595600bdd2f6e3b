import { constants } from "node:fs";
import { access, copyFile, mkdir, mkdtemp, open, readdir, rm, symlink } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import type { ClusterIdentity, ClusterMember } from "@conclave/state-machine";
import { LOCK, MEMBER, profileOf, takeLock } from "../storage/data-directory.ts";
import { DataDirectoryError, errorCode, textOf } from "../storage/disk/errors.ts";
import { nodeDisk } from "../storage/disk/node-disk.ts";
import { isHeldTable } from "../storage/level-files/table-holds.ts";
import { levelDatabases } from "../storage/state/level-database.ts";
import { OfflineMember, type OfflineOptions } from "./offline-member.ts";

/** Windows does not let ordinary users create symbolic links. */
const isWindows = process.platform === "win32";

/** A summary of a member's data directory. */
export interface DirectoryReport {
  readonly name: string;
  readonly memberId: bigint;
  readonly clusterId: bigint;
  /** Null if the cluster has none yet. */
  readonly identity: ClusterIdentity | null;
  /** The members according to this directory, by id. */
  readonly members: ReadonlyMap<bigint, ClusterMember>;
  /** After the last entry of the log. */
  readonly revision: number;
  /** -1 if nothing was ever compacted. */
  readonly compactRevision: number;
  readonly keys: number;
  /** Total size of all stored revisions. */
  readonly sizeBytes: number;
  readonly lastIndex: number;
  /** The known commit index; the actual one may be higher. */
  readonly commitIndex: number;
  readonly term: number;
  /** The member lost acknowledged entries, and has not yet recovered them from its peers. */
  readonly isIncomplete: boolean;
}

/**
 * Reads a data directory without changing it. Any repairs are made in a temporary copy, which needs space for the log and for LevelDB's
 * unflushed data, and on Windows for all data.
 * @throws DataDirectoryError if the directory is in use or damaged
 */
export async function inspectDirectory(
  path: string,
  options: Pick<OfflineOptions, "onProgress"> = {},
): Promise<DirectoryReport> {
  if ((await profileOf(nodeDisk, path)) === null) {
    throw new DataDirectoryError("FOREIGN", `${path} contains no Conclave data`);
  }
  const copy = await makeTemporaryDirectory();
  try {
    const release = await hold(path, join(copy, ".lock"));
    try {
      await copyMember(resolve(path, MEMBER), join(copy, MEMBER));
    } catch (error) {
      throw errorCode(error) === "ENOSPC" ? copyError(error, "a directory with more space") : error;
    } finally {
      await release();
    }
    const member = await OfflineMember.open(copy, options);
    try {
      return reportOf(member);
    } finally {
      await member.close();
    }
  } finally {
    await rm(copy, { recursive: true, force: true });
  }
}

async function makeTemporaryDirectory(): Promise<string> {
  try {
    return await mkdtemp(join(tmpdir(), "conclave-inspect-"));
  } catch (cause) {
    throw copyError(cause, "a writable directory");
  }
}

function copyError(cause: unknown, needed: string): Error {
  const remedy = `set ${isWindows ? "TEMP" : "TMPDIR"} to ${needed}`;
  return new Error(`cannot create a temporary copy of the data (${textOf(cause)}); ${remedy}`);
}

export function reportOf({ profile, storage, machine }: OfflineMember): DirectoryReport {
  const { hardState, floor, entries, lostTail } = storage.recovered;
  const { name, memberId, clusterId } = profile;
  return {
    name,
    memberId,
    clusterId,
    identity: machine.identity,
    members: machine.members(),
    revision: machine.revision,
    compactRevision: machine.compactRevision,
    keys: machine.keyCount,
    sizeBytes: machine.sizeBytes,
    lastIndex: (entries.at(-1) ?? floor)?.index ?? 0,
    commitIndex: hardState?.commit ?? 0,
    term: hardState?.term ?? 0,
    isIncomplete: lostTail !== null,
  };
}

/**
 * Prevents a member from starting during the copy. Opening the directory's lock database would rewrite its files, possibly as another user,
 * so a LevelDB in `scratch` takes the lock through a symbolic link. No lock is needed if the file is missing or the medium is read-only.
 */
async function hold(path: string, scratch: string): Promise<() => Promise<void>> {
  const file = resolve(path, MEMBER, LOCK, "LOCK");
  const isLockable = await access(file, constants.W_OK).then(
    () => true,
    (error: unknown) => errorCode(error) !== "EROFS" && errorCode(error) !== "ENOENT",
  );
  if (!isLockable) return async () => {};
  if (isWindows) return holdOpen(path, file);
  await mkdir(scratch);
  await symlink(file, join(scratch, "LOCK"));
  const lock = await takeLock(nodeDisk, levelDatabases, path, scratch);
  return () => lock.close();
}

/** On Windows, LevelDB locks a file by opening it exclusively, so any open handle excludes it. */
async function holdOpen(path: string, file: string): Promise<() => Promise<void>> {
  try {
    const handle = await open(file, "r");
    return () => handle.close();
  } catch (cause) {
    if (errorCode(cause) !== "EBUSY") throw cause;
    throw new DataDirectoryError("LOCKED", `${path} is in use by another process`, { cause });
  }
}

/** Tables are immutable, so they are linked instead of copied. */
const isTable = (name: string): boolean => name.endsWith(".ldb");
/** Files that need no copy: LevelDB's lock and info log, damaged files that were set aside, and the ballast. */
const isWithoutState = (name: string): boolean =>
  /^(LOCK|LOG(\.old)?|lock|ballast)$|\.damaged$/.test(name);

async function copyMember(from: string, to: string): Promise<void> {
  await mkdir(to, { recursive: true, mode: 0o700 });
  for (const entry of await readdir(from, { withFileTypes: true })) {
    const { name } = entry;
    const source = join(from, name);
    if (isWithoutState(name) || isHeldTable(name)) continue;
    // The log may be a link to a directory elsewhere.
    if (entry.isDirectory() || entry.isSymbolicLink()) await copyMember(source, join(to, name));
    else if (isTable(name) && !isWindows) await symlink(source, join(to, name));
    else await copyFile(source, join(to, name), constants.COPYFILE_FICLONE);
  }
}
