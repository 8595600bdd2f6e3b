import { access, link, readdir, rename, rm, stat } from "node:fs/promises";
import { join } from "node:path";
import type { BackupLabel } from "./backup-label.ts";
import {
  type BackupName,
  backupsAmong,
  chainsOf,
  FULL,
  memberInName,
  stemOf,
} from "./backup-names.ts";
import { checkOnThread, labelsOnThread } from "./backup-thread.ts";
import type { BackupWriter } from "./backup-writer.ts";

/** The suffix that the first release used. */
const UNFINISHED = ".db.part";

/** A file that is named like a scheduled backup. */
export interface StoredBackup extends BackupName {
  readonly path: string;
  /** Null if the file is not a backup. */
  readonly label: BackupLabel | null;
}

/** A full backup and its increments, the oldest first. */
export type StoredChain = readonly StoredBackup[];

interface DirectoryUser {
  readonly name: string;
  readonly storedName: string;
  readonly writer: BackupWriter;
}

/**
 * The directory of a member's scheduled backups. It can contain backups with the same member name from other clusters, or from before this
 * member lost its data, and files that an operator has renamed to keep them. So ownership is determined from each file's name and label.
 */
export class BackupDirectory {
  /** Absolute. */
  readonly path: string;
  readonly #name: string;
  /** As they appear in file names. */
  readonly #ownNames: readonly string[];
  readonly #writer: BackupWriter;
  /** Cached by path. */
  #labels: ReadonlyMap<string, BackupLabel | null> = new Map();
  /** The last revisions of the files that this process has verified, by path. */
  readonly #verified = new Map<string, number>();
  /** Full backups that failed their verification, which is too slow to repeat. */
  readonly #damaged = new Set<string>();

  constructor(path: string, { name, storedName, writer }: DirectoryUser) {
    this.path = path;
    this.#name = name;
    this.#ownNames = [name, storedName].map(memberInName);
    this.#writer = writer;
  }

  /** Returns the path without an extension. */
  pathFor(time: Date): string {
    return join(this.path, stemOf(this.#name, time));
  }

  /** Suffix of a file being written. It includes the writer's id, so that other members do not remove the file as a leftover. */
  get unfinished(): string {
    return `.${this.#writer.id}.part`;
  }

  /** Removes the partial files of an earlier process. */
  async clear(): Promise<void> {
    for (const file of backupsAmong(await readdir(this.path), [UNFINISHED, this.unfinished])) {
      if (file.ending !== UNFINISHED || this.#hasOwnName(file))
        await rm(join(this.path, file.name));
    }
  }

  /** This member's backups, the oldest first. */
  async own(): Promise<readonly StoredBackup[]> {
    return (await this.#read()).filter((file) => this.#isOwn(file));
  }

  /** The backups that no member deletes. @param members the names of the cluster's members, which may share the directory */
  async abandoned(members: readonly string[]): Promise<readonly StoredBackup[]> {
    const names = members.map(memberInName);
    const isOfPeer = (file: StoredBackup): boolean =>
      !this.#hasOwnName(file) &&
      names.includes(file.member) &&
      file.label?.clusterId === this.#writer.clusterId;
    return (await this.#read()).filter(
      (file) => file.label !== null && !this.#isOwn(file) && !isOfPeer(file),
    );
  }

  /** This member's chains, the oldest first. Backups that are dated after `now` were written before the clock was set back, and count as the oldest. */
  async chains(now: Date): Promise<readonly StoredChain[]> {
    const own = await this.own();
    const isFuture = ({ timeMs }: StoredBackup): boolean => timeMs > now.getTime();
    return chainsOf([...own.filter(isFuture), ...own.filter((file) => !isFuture(file))]);
  }

  onVerified(path: string, revision: number): void {
    this.#verified.set(path, revision);
  }

  /** Verifies a file, unless this process already has. @returns its last revision. @throws the verification error */
  async revisionOf({ path }: StoredBackup, signal: AbortSignal): Promise<number> {
    const revision =
      this.#verified.get(path) ?? (await checkOnThread(path, { signal, onProgress() {} })).revision;
    this.#verified.set(path, revision);
    return revision;
  }

  /** Keeps this member's newest `count` chains, and removes its older backups. Requires: the newest chain was just verified. */
  async keepNewest(count: number, newest: Date): Promise<void> {
    const chains = await this.chains(newest);
    for (const chain of chains.slice(0, -count)) await removeChain(chain);
  }

  /** The chains before the newest one that can be restored, the oldest first. */
  async dispensable(now: Date, signal: AbortSignal): Promise<readonly StoredChain[]> {
    const chains = await this.chains(now);
    for (let at = chains.length - 1; at > 0; at -= 1) {
      if (await this.#isComplete(chains[at]!, signal)) return chains.slice(0, at);
    }
    return [];
  }

  /** Increments only add to a full backup, which is newer than all earlier chains. It is read again, because its last check may be days old. */
  async #isComplete([first]: StoredChain, signal: AbortSignal): Promise<boolean> {
    if (first?.ending !== FULL || this.#damaged.has(first.path)) return false;
    try {
      await checkOnThread(first.path, { signal, onProgress() {} });
      return true;
    } catch {
      signal.throwIfAborted();
      this.#damaged.add(first.path);
      return false;
    }
  }

  #hasOwnName({ member }: BackupName): boolean {
    return this.#ownNames.includes(member);
  }

  #isOwn(file: StoredBackup): boolean {
    const { label, timeMs } = file;
    const { clusterId, id, sinceMs } = this.#writer;
    if (label?.clusterId !== clusterId || !this.#hasOwnName(file)) return false;
    return label.writer === null ? timeMs >= sinceMs : label.writer === id;
  }

  /** Omits copies, which an operator has put here. */
  async #read(): Promise<readonly StoredBackup[]> {
    const named = backupsAmong(await readdir(this.path))
      .filter(({ revision }) => revision === null)
      .map((file) => ({ ...file, path: join(this.path, file.name) }));
    const labels = new Map(this.#labels);
    const unread = named.map(({ path }) => path).filter((path) => !labels.has(path));
    const read = unread.length === 0 ? [] : await labelsOnThread(unread);
    for (const [at, path] of unread.entries()) labels.set(path, read[at] ?? null);
    const files = named.map((file) => ({ ...file, label: labels.get(file.path) ?? null }));
    this.#labels = new Map(files.map(({ path, label }) => [path, label]));
    for (const known of [this.#verified, this.#damaged]) {
      for (const path of known.keys())
        if (labels.has(path) && !this.#labels.has(path)) known.delete(path);
    }
    return files;
  }
}

/** Starts at the end, so that an interruption leaves a chain that can be restored. */
export async function removeChain(chain: StoredChain): Promise<void> {
  for (const { path } of chain.toReversed()) await rm(path, { force: true });
}

export async function sizeOf(files: readonly StoredBackup[]): Promise<number> {
  let bytes = 0;
  for (const { path } of files) bytes += (await stat(path).catch(() => null))?.size ?? 0;
  return bytes;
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
