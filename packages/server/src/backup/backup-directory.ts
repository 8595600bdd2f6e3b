import { access, link, readdir, rename, rm } from "node:fs/promises";
import { join } from "node:path";
import type { BackupLabel } from "./backup-label.ts";
import { labelsOnThread } from "./backup-thread.ts";
import type { BackupWriter } from "./backup-writer.ts";

export const FULL = ".db";
export const INCREMENT = ".inc";
/** The suffix that the first release used. */
const UNFINISHED = ".db.part";

/**
 * The directory of a member's scheduled backups. It can contain backups with the same member name from other clusters, or from before this
 * member lost its data, so ownership is determined from each file's label.
 */
export class BackupDirectory {
  readonly #directory: string;
  readonly #prefix: string;
  readonly #writer: BackupWriter;
  /** Cached by file name. */
  #labels: ReadonlyMap<string, BackupLabel | null> = new Map();

  constructor(directory: string, name: string, writer: BackupWriter) {
    this.#directory = directory;
    this.#prefix = `${encodeURIComponent(name)}-`;
    this.#writer = writer;
  }

  /** Returns the path without an extension. */
  pathFor(time: Date): string {
    return join(this.#directory, `${this.#prefix}${textOf(time)}`);
  }

  /** Suffix of a file being written. It includes the writer's id, so that other members do not remove the file as a leftover. */
  get unfinished(): string {
    return `.${this.#writer.id}.part`;
  }

  /** Removes the partial files of an earlier process. */
  async clear(): Promise<void> {
    for (const name of await this.#named(UNFINISHED, this.unfinished)) {
      await rm(join(this.#directory, name));
    }
  }

  /** Names of this member's backups, the oldest first. */
  async own(): Promise<readonly string[]> {
    await this.#read();
    return [...this.#labels.keys()].filter((name) => this.#isOwn(name));
  }

  /**
   * Keeps this member's newest `count` full backups and their increments, and removes its older backups. Backups that are dated after the
   * newest one were written before the clock was set back, and count as the oldest.
   */
  async keepNewest(count: number, newest: Date): Promise<void> {
    const own = await this.own();
    const isFuture = (name: string): boolean => timeOf(name) > newest.getTime();
    const ordered = [...own.filter(isFuture), ...own.filter((name) => !isFuture(name))];
    const fulls = ordered.filter((name) => name.endsWith(FULL));
    const oldest = fulls.at(-count) ?? fulls[0];
    if (oldest === undefined) return;
    for (const name of ordered.slice(0, ordered.indexOf(oldest))) {
      await rm(join(this.#directory, name), { force: true });
    }
  }

  /** @returns the path of a backup with this member's name, other data and a later revision, or null */
  async foreignAfter(revision: number): Promise<string | null> {
    await this.#read();
    const found = [...this.#labels].findLast(
      ([name, label]) => (label?.revision ?? 0) > revision && !this.#isOwn(name),
    );
    return found === undefined ? null : join(this.#directory, found[0]);
  }

  #isOwn(name: string): boolean {
    const label = this.#labels.get(name);
    const { clusterId, id, sinceMs } = this.#writer;
    if (label?.clusterId !== clusterId) return false;
    return label.writer === null ? timeOf(name) >= sinceMs : label.writer === id;
  }

  async #read(): Promise<void> {
    const names = await this.#named(FULL, INCREMENT);
    const unread = names.filter((name) => !this.#labels.has(name));
    const paths = unread.map((name) => join(this.#directory, name));
    const read = paths.length === 0 ? [] : await labelsOnThread(paths);
    const labels = new Map(unread.map((name, at) => [name, read[at] ?? null]));
    this.#labels = new Map(
      names.map((name) => [name, labels.get(name) ?? this.#labels.get(name) ?? null]),
    );
  }

  /** File names for this member name with the given suffixes, oldest first. */
  async #named(...endings: readonly string[]): Promise<readonly string[]> {
    const isNamed = (name: string): boolean => {
      const ending = endings.find((each) => name.endsWith(each));
      const stem = name.slice(0, -(ending?.length ?? 0));
      return ending !== undefined && TIME.test(stem) && stem.replace(TIME, "") === this.#prefix;
    };
    return (await readdir(this.#directory)).filter(isNamed).sort();
  }
}

/**
 * Gives a complete file its final name. Two members can choose the same name at once, and only a hard link fails atomically then.
 * @throws Error if the name is taken
 */
export async function finishFile(unfinishedPath: string, path: string): Promise<void> {
  try {
    await link(unfinishedPath, path);
  } catch {
    if (await exists(path)) throw new Error("another member has written a file with the same name");
    // The file system has no hard links.
    await rename(unfinishedPath, path);
  }
  await rm(unfinishedPath, { force: true });
}

export const exists = (path: string): Promise<boolean> =>
  access(path).then(
    () => true,
    () => false,
  );

/** Formats a time so that file names sort chronologically. */
const textOf = (time: Date): string => time.toISOString().replaceAll(":", "-");
const TIME = /(\d{4}-\d\d-\d\dT\d\d)-(\d\d)-(\d\d\.\d{3}Z)$/;

/** The creation time of a backup, parsed from its name. */
export function timeOf(name: string): number {
  const [, hour, minute, second] = TIME.exec(name.replace(/\.(db|inc)$/, "")) ?? [];
  return Date.parse(`${hour}:${minute}:${second}`);
}
