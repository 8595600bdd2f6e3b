import * as fs from "node:fs";
import { constants } from "node:fs";
import { access, stat } from "node:fs/promises";
import { dirname } from "node:path";
import { promisify } from "node:util";
import { blockBytesOf } from "./block-size.ts";
import { DirectFile } from "./direct-file.ts";
import type { Disk, DiskFile, OpenOptions } from "./disk.ts";
import { DataDirectoryError, errorCode } from "./errors.ts";
import { type FileCalls, poolCalls, writeFully, writeFullyNow } from "./file-calls.ts";

const FILE_MODE = 0o600;
const DIRECTORY_MODE = 0o700;

/**
 * With O_DSYNC a write returns once it is durable, which saves one system call and one trip through the thread pool. Used only where it is
 * known to reach the medium: on macOS, libuv's fdatasync gives a stronger guarantee.
 */
const DURABLE_WRITE_FLAG = process.platform === "linux" ? fs.constants.O_DSYNC : undefined;

/**
 * On Windows, fsync of a directory fails with EPERM. A power failure there may undo the creation or
 * renaming of a file, even if its contents were synced.
 */
export const CAN_SYNC_DIRECTORIES = process.platform !== "win32";

const truncateFile = promisify(fs.ftruncate);

/** The real file system, through Node's thread pool. */
export const nodeDisk: Disk = diskOver(poolCalls);

/** The real file system, over raw descriptors. What only a start needs always uses the pool. */
export function diskOver(calls: FileCalls): Disk {
  return {
    list: (directory) => calls.readdir(directory),
    open: (path, options) => openFile(calls, path, options),
    makeDirectory: (path) => fs.promises.mkdir(path, { mode: DIRECTORY_MODE }),
    rename: (from, to) => calls.rename(from, to),
    remove: (path) => calls.unlink(path),
    syncDirectory: (path) => syncDirectory(calls, path),
  };
}

async function openFile(
  calls: FileCalls,
  path: string,
  { create, isLog = false }: OpenOptions,
): Promise<DiskFile> {
  const { O_RDWR, O_CREAT, O_EXCL } = fs.constants;
  const flags = create ? O_RDWR | O_CREAT | O_EXCL : O_RDWR;
  const descriptor = await calls.open(path, flags, FILE_MODE);
  if (DURABLE_WRITE_FLAG === undefined) return new NodeDiskFile(calls, path, descriptor, null);
  try {
    const durableDescriptor = await calls.open(path, O_RDWR | DURABLE_WRITE_FLAG);
    const file = new NodeDiskFile(calls, path, descriptor, durableDescriptor);
    return isLog ? await DirectFile.over(calls, file) : file;
  } catch (error) {
    await calls.close(descriptor);
    throw error;
  }
}

async function syncDirectory(calls: FileCalls, path: string): Promise<void> {
  if (!CAN_SYNC_DIRECTORIES) return;
  const descriptor = await calls.open(path, fs.constants.O_RDONLY);
  try {
    await calls.fsync(descriptor);
  } finally {
    await calls.close(descriptor);
  }
}

/** Free space on the file system that contains, or will contain, a path. For several paths, returns the smallest. */
export async function diskSpaceOf(...paths: readonly string[]): Promise<SpaceLeft> {
  const spaces = await Promise.all(paths.map(spaceAt));
  return spaces.reduce((least, space) =>
    space.availableBytes < least.availableBytes ? space : least,
  );
}

interface SpaceLeft {
  readonly availableBytes: number;
  readonly totalBytes: number;
}

async function spaceAt(path: string): Promise<SpaceLeft> {
  try {
    const facts = await fs.promises.statfs(path);
    const blockBytes = await blockBytesOf(path, facts);
    return { availableBytes: facts.bavail * blockBytes, totalBytes: facts.blocks * blockBytes };
  } catch (error) {
    if (errorCode(error) !== "ENOENT" || dirname(path) === path) throw error;
    return spaceAt(dirname(path));
  }
}

class NodeDiskFile implements DiskFile {
  /** The path at opening; not updated by a rename. */
  readonly path: string;
  readonly #calls: FileCalls;
  readonly #descriptor: number;
  /** A second descriptor, opened with O_DSYNC. Null on platforms that do not use it. */
  readonly #durableDescriptor: number | null;

  constructor(
    calls: FileCalls,
    path: string,
    descriptor: number,
    durableDescriptor: number | null,
  ) {
    this.#calls = calls;
    this.path = path;
    this.#descriptor = descriptor;
    this.#durableDescriptor = durableDescriptor;
  }

  async size(): Promise<number> {
    return (await promisify(fs.fstat)(this.#descriptor)).size;
  }

  async read(offset: number, length: number): Promise<Uint8Array> {
    const available = Math.max(0, Math.min(length, (await this.size()) - offset));
    const bytes = Buffer.allocUnsafeSlow(available);
    let done = 0;
    while (done < available) {
      const count = await readAt(this.#descriptor, bytes, done, offset + done);
      if (count === 0) break;
      done += count;
    }
    return bytes.subarray(0, done);
  }

  async write(offset: number, chunks: readonly Uint8Array[]): Promise<void> {
    let position = offset;
    for (const chunk of chunks) {
      await writeFully(this.#calls, this.#descriptor, chunk, position);
      position += chunk.length;
    }
  }

  sync(): Promise<void> {
    return this.#calls.fdatasync(this.#descriptor);
  }

  async writeDurably(offset: number, bytes: Uint8Array): Promise<void> {
    await writeFully(this.#calls, this.#durableDescriptor ?? this.#descriptor, bytes, offset);
    if (this.#durableDescriptor === null) await this.#calls.fdatasync(this.#descriptor);
  }

  writeDurablyNow(offset: number, bytes: Uint8Array): void {
    const descriptor = this.#durableDescriptor ?? this.#descriptor;
    writeFullyNow(descriptor, bytes, offset);
    if (this.#durableDescriptor === null) fs.fdatasyncSync(descriptor);
  }

  truncate(sizeBytes: number): Promise<void> {
    return truncateFile(this.#descriptor, sizeBytes);
  }

  async close(): Promise<void> {
    if (this.#durableDescriptor !== null) await this.#calls.close(this.#durableDescriptor);
    await this.#calls.close(this.#descriptor);
  }
}

function readAt(descriptor: number, bytes: Uint8Array, at: number, offset: number) {
  return new Promise<number>((resolve, reject) => {
    fs.read(descriptor, bytes, at, bytes.length - at, offset, (error, count) => {
      if (error) reject(error);
      else resolve(count);
    });
  });
}

/** Group write permission is allowed, because Kubernetes sets it on volumes for `fsGroup`. */
const WRITABLE_BY_ALL = 0o002;
/** Setgid and group write permission, with which `fsGroup` hands a volume to a pod whose user ID has changed. */
const SHARED_WITH_GROUP = 0o2020;

/** The owner and mode of a directory, as reported by `stat`. */
interface DirectoryAccess {
  readonly uid: number;
  readonly mode: number;
}

/**
 * Returns why other users could modify `directory`, and with it this member's votes and log; otherwise null. `ownUid` is undefined on
 * platforms without user ids.
 */
export function exposureOf(
  directory: string,
  { uid, mode }: DirectoryAccess,
  ownUid: number | undefined,
): string | null {
  if (ownUid === undefined) return null;
  const isShared = (mode & SHARED_WITH_GROUP) === SHARED_WITH_GROUP;
  if (uid !== ownUid && uid !== 0 && ownUid !== 0 && !isShared) {
    return `${directory} belongs to user ${uid}, but this process runs as user ${ownUid}: run chown -R ${ownUid} on it`;
  }
  if ((mode & WRITABLE_BY_ALL) === 0) return null;
  const octal = (mode & 0o777).toString(8).padStart(4, "0");
  return `${directory} is writable by every user (mode ${octal}): run chmod 0700 on it`;
}

/**
 * Rejects unless this user, and no other, can create databases in the directory. Parents are not checked: operators choose the modes of
 * volumes, and a substituted directory would have another owner.
 * @throws DataDirectoryError EXPOSED
 */
export async function checkDirectoryAccess(directory: string): Promise<void> {
  await access(directory, constants.R_OK | constants.W_OK | constants.X_OK);
  const exposure = exposureOf(directory, await stat(directory), process.getuid?.());
  if (exposure !== null) throw new DataDirectoryError("EXPOSED", exposure);
}
