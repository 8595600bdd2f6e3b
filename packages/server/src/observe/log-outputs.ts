import {
  close,
  createReadStream,
  createWriteStream,
  fstatSync,
  open,
  openSync,
  type Stats,
} from "node:fs";
import { open as openFile, readdir, rename, rm, stat, unlink } from "node:fs/promises";
import { basename, dirname, extname, join } from "node:path";
import { pipeline } from "node:stream/promises";
import { promisify } from "node:util";
import { createGzip } from "node:zlib";
import { assert } from "@conclave/base";
import type { WrittenFile } from "./background-writer.ts";

/** Outputs that are not files. */
export const JOURNAL_OUTPUT = "systemd/journal";
const STREAMS = ["stderr", "stdout", JOURNAL_OUTPUT];

export const isFileOutput = (output: string): boolean => !STREAMS.includes(output);

/** As in etcd, a file may be given as a URL. */
export const pathOfOutput = (output: string): string => output.replace(/^file:\/\//, "");

/** See `LogRotation` of the configuration. */
interface Rotation {
  readonly sizeBytesMax: number;
  readonly ageMsMax: number;
  readonly filesMax: number;
  readonly isLocalTime: boolean;
  readonly isCompressed: boolean;
}

/** Writable by the owner, and readable by the group for log shippers. */
const MODE = 0o640;
/** The timestamp in `member-2026-12-22T11-45-14.000.log.gz`, as etcd's library names rotated files. */
const TIME = /^-(\d{4}-\d\d-\d\dT\d\d-\d\d-\d\d\.\d{3})$/;

/** A log file and its rotation. A `BackgroundWriter` writes to it. */
export class LogFile implements WrittenFile {
  readonly #path: string;
  readonly #rotation: Rotation | null;
  readonly #now: () => Date;
  #descriptor: number;
  #sizeBytes: number;

  /** @throws the file system's error */
  constructor(path: string, rotation: Rotation | null, now: () => Date) {
    this.#path = pathOfOutput(path);
    this.#rotation = rotation;
    this.#now = now;
    this.#descriptor = openSync(this.#path, "a", MODE);
    this.#sizeBytes = fstatSync(this.#descriptor).size;
  }

  get descriptor(): number {
    return this.#descriptor;
  }

  maybeReserve(sizeBytes: number): boolean {
    const { sizeBytesMax = Infinity } = this.#rotation ?? {};
    if (this.#sizeBytes > 0 && this.#sizeBytes + sizeBytes > sizeBytesMax) return false;
    this.#sizeBytes += sizeBytes;
    return true;
  }

  /** Renames the file with the current time, and opens a new one. If that fails, the old file is used until it has grown by the limit again. */
  async rotate(): Promise<void> {
    const rotation = this.#rotation;
    assert(rotation !== null, "a file without rotation is never full");
    this.#sizeBytes = 0;
    try {
      const renamed = await renameFull(this.#path, rotation, this.#now());
      const previous = this.#descriptor;
      this.#descriptor = await promisify(open)(this.#path, "a", MODE);
      await promisify(close)(previous);
      await retire(renamed, this.#path, rotation, this.#now);
    } catch {
      // There is nowhere to report it.
    }
  }
}

/** Gives a full file the name of the current time. @returns that name */
export async function renameFull(path: string, rotation: Rotation, now: Date): Promise<string> {
  const renamed = nameAt(path, rotation, now);
  await rename(path, renamed);
  return renamed;
}

/**
 * Creates a file with the group and mode of another, so that a log shipper keeps its access. The
 * group comes first, so that no other one gets any.
 * @throws EPERM if the member's user is not in that group; only the owner can then read the file
 */
export async function createLike({ gid, mode }: Stats, path: string): Promise<void> {
  await using file = await openFile(path, "a", 0o600);
  if ((mode & 0o077) === 0) return;
  // The call is avoided if possible, because a filter of system calls may forbid it.
  if ((await file.stat()).gid !== gid) await file.chown(-1, gid);
  await file.chmod(0o600 | (mode & 0o077));
}

/** Starts to compress a file that is no longer written, and deletes the oldest ones of `path`. */
export async function retire(
  renamed: string,
  path: string,
  rotation: Rotation,
  now: () => Date,
): Promise<void> {
  if (rotation.isCompressed) void compress(renamed);
  await deleteOld(path, rotation, now);
}

function nameAt(path: string, { isLocalTime }: Rotation, now: Date): string {
  const offsetMs = isLocalTime ? now.getTimezoneOffset() * 60_000 : 0;
  const time = new Date(now.getTime() - offsetMs).toISOString().slice(0, -1).replaceAll(":", "-");
  const extension = extname(path);
  return `${path.slice(0, path.length - extension.length)}-${time}${extension}`;
}

async function deleteOld(current: string, rotation: Rotation, now: () => Date): Promise<void> {
  const { filesMax, ageMsMax } = rotation;
  const directory = dirname(current);
  const extension = extname(current);
  const stem = basename(current, extension);
  // A file that is being compressed has both names.
  const names = new Set((await readdir(directory)).map((name) => name.replace(/\.gz$/, "")));
  const old = [...names]
    .filter((name) => name.startsWith(stem) && name.endsWith(extension))
    .filter((name) => TIME.test(name.slice(stem.length, name.length - extension.length)))
    .sort()
    .reverse();
  // Names that are further ahead than daylight saving time explains come from a wrong clock, and count as the oldest.
  const horizon = basename(nameAt(current, rotation, new Date(now().getTime() + 2 * 3_600_000)));
  old.sort((a, b) => Number(a > horizon) - Number(b > horizon));
  for (const [nth, name] of old.entries()) {
    for (const path of [join(directory, name), join(directory, `${name}.gz`)]) {
      const file = await stat(path).catch(() => null);
      const isExpired = file !== null && now().getTime() - file.mtimeMs > ageMsMax;
      if (nth >= filesMax || isExpired) await rm(path, { force: true });
    }
  }
}

/** Keeps the group and the mode. A file that cannot be compressed stays as it is. */
async function compress(path: string): Promise<void> {
  const source = await stat(path).catch(() => null);
  if (source === null) return;
  await createLike(source, `${path}.gz`).catch(() => {}); // Saving the space matters more.
  const target = createWriteStream(`${path}.gz`, { mode: 0o600 });
  const redundant = await pipeline(createReadStream(path), createGzip(), target).then(
    () => path,
    () => `${path}.gz`,
  );
  await unlink(redundant).catch(() => {}); // A later rotation or an operator may have deleted it.
}
