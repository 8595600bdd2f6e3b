import { mkdir, readdir } from "node:fs/promises";
import { basename, join, resolve } from "node:path";
import { textOf } from "../storage/disk/errors.ts";
import { labelOf } from "./backup-label.ts";
import {
  type BackupName,
  backupsAmong,
  chainsOf,
  FULL,
  INCREMENT,
  parseName,
} from "./backup-names.ts";
import type { Remote } from "./rclone.ts";
import { SnapshotDamage } from "./snapshot-damage.ts";
import { checkFile } from "./write-file.ts";

/** A verified full backup and its increments. */
export interface CompleteChain {
  /** The full backup comes first. */
  readonly paths: readonly string[];
  readonly revision: number;
}

type Candidate = Pick<BackupName, "name" | "timeMs" | "revision">;
type Warn = (warning: string) => void;

/** Members that back up at about the same time can differ this much in their clocks and states. Milliseconds. */
const CLOCK_DIFFERENCE_MS = 60_000;

/** Blocks. @throws SnapshotDamage if the directory has no complete chain */
export async function newestIn(directory: string, warn: Warn): Promise<CompleteChain> {
  const names = (await readdir(directory)).filter(
    (name) => name.endsWith(FULL) || name.endsWith(INCREMENT),
  );
  const finder = new ChainFinder(warn);
  const chain = finder.newest(names.map((name) => join(directory, name)));
  if (chain === null)
    throw new SnapshotDamage(
      `it contains no complete backup in files named *${FULL} and *${INCREMENT}`,
    );
  warnOfLater(chain, finder.ends, warn);
  return chain;
}

/** Downloads the newest chain, and older ones only if it is damaged or incomplete. Blocks. @throws SnapshotDamage, RcloneError */
export async function fetchNewest(
  remote: Remote,
  directory: string,
  warn: Warn,
): Promise<CompleteChain> {
  const copies = backupsAmong([...(await remote.list()).keys()]).filter(
    ({ revision }) => revision !== null,
  );
  const chains = [...new Set(copies.map(({ member }) => member))]
    .flatMap((member) => chainsOf(copies.filter((copy) => copy.member === member)))
    .map((files) => ({
      names: files.map(({ name }) => name),
      revision: files.reduce((most, { revision }) => Math.max(most, revision!), 0),
      timeMs: files.at(-1)!.timeMs,
    }))
    .sort((a, b) => b.revision - a.revision || b.timeMs - a.timeMs);
  const finder = new ChainFinder(warn);
  const paths: string[] = [];
  let newest: CompleteChain | null = null;
  for (const { names, revision } of chains) {
    if (newest !== null && newest.revision >= revision) break;
    await mkdir(directory, { recursive: true, mode: 0o700 }); // a backup contains all keys
    await remote.download(names, resolve(directory));
    paths.push(...names.map((name) => join(directory, name)));
    newest = finder.newest(paths);
  }
  if (newest === null) {
    throw new SnapshotDamage(
      "the remote contains no complete backup; give the same bucket and path as in --snapshot-copy-to",
    );
  }
  warnOfLater(newest, copies, warn);
  return newest;
}

/** The operator may expect the latest file, which another cluster or a restore to an earlier revision has written. */
function warnOfLater(
  { paths, revision }: CompleteChain,
  others: readonly Candidate[],
  warn: Warn,
): void {
  const chosen = parseName(basename(paths.at(-1)!));
  const latest = others.toSorted((a, b) => a.timeMs - b.timeMs).at(-1);
  if (chosen === null || latest === undefined || latest.revision! >= revision) return;
  if (latest.timeMs <= chosen.timeMs + CLOCK_DIFFERENCE_MS) return;
  warn(
    `skipping ${latest.name}: it is later than ${chosen.name}, but has a lower revision; if its cluster is the right one, move the backups with higher revisions away`,
  );
}

/**
 * Chooses by revision, not by time: clocks can be wrong, and a cluster that was started empty by mistake writes the latest files. The choice
 * depends only on the files, so all members that have the same files restore the same state.
 */
class ChainFinder {
  readonly #warn: Warn;
  /** The last revision of each file that was read; null if the file is unusable. */
  readonly #revisions = new Map<string, number | null>();

  /** The last file of each chain in the previous call of {@link newest}. */
  ends: readonly Candidate[] = [];

  constructor(warn: Warn) {
    this.#warn = warn;
  }

  newest(paths: readonly string[]): CompleteChain | null {
    const files = paths.toSorted().flatMap((path) => {
      const label = labelOf(path);
      if (label === null) this.#verify(path); // reports the reason
      return label === null ? [] : [{ path, ...label }];
    });
    for (;;) {
      const usable = files.filter(({ path }) => this.#revisions.get(path) !== null);
      const byDigest = new Map<string | null, (typeof files)[number]>(
        usable.map((file) => [file.digest, file]),
      );
      const followed = new Set(usable.map(({ previous }) => previous));
      const ends = usable
        .filter(({ digest }) => !followed.has(digest))
        .map((file) => ({
          ...file,
          name: basename(file.path),
          revision:
            file.previous === null
              ? file.revision
              : (this.#verify(file.path) ?? Number.POSITIVE_INFINITY),
          timeMs: parseName(basename(file.path))?.timeMs ?? 0,
        }))
        .sort((a, b) => b.revision - a.revision || b.timeMs - a.timeMs);
      this.ends = ends;
      const [last] = ends;
      if (last === undefined) return null;
      if (this.#revisions.get(last.path) === null) continue;
      const chain = [usable.find(({ path }) => path === last.path)!];
      // The length is limited because the labels are not verified yet, and may form a cycle.
      while (chain.length <= usable.length && byDigest.has(chain[0]!.previous)) {
        chain.unshift(byDigest.get(chain[0]!.previous)!);
      }
      if (chain[0]!.previous !== null) {
        this.#warn(
          `skipping ${chain[0]!.path} and the ${chain.length - 1} increments after it: the backup before it is missing or damaged`,
        );
        for (const { path } of chain) this.#revisions.set(path, null);
      } else if (chain.every(({ path }) => this.#verify(path) !== null)) {
        return { paths: chain.map(({ path }) => path), revision: this.#verify(last.path)! };
      }
    }
  }

  #verify(path: string): number | null {
    if (!this.#revisions.has(path)) {
      try {
        this.#revisions.set(path, checkFile(path).revision);
      } catch (error) {
        // An unreadable file may be the newest one, and the operator can correct that.
        if (!(error instanceof SnapshotDamage)) throw error;
        this.#revisions.set(path, null);
        this.#warn(`skipping ${path}: ${textOf(error)}`);
      }
    }
    return this.#revisions.get(path) ?? null;
  }
}
