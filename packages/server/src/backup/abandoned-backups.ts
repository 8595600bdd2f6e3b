import type { Logger } from "../observe/logger.ts";
import { type BackupDirectory, type StoredBackup, sizeOf } from "./backup-directory.ts";
import { FULL } from "./backup-names.ts";
import { mibOf } from "./backup-space.ts";

/** Reports the backups in a member's directory that it did not write with its present data, and therefore never deletes. */
export class AbandonedBackups {
  readonly #directory: BackupDirectory;
  readonly #logger: Logger;
  #hasReported = false;
  #isAhead = false;

  constructor(directory: BackupDirectory, logger: Logger) {
    this.#directory = directory;
    this.#logger = logger;
  }

  /** Whether an earlier backup has a later revision than this member's data had at first. A cluster that lost its data would otherwise look healthy. */
  get isAhead(): boolean {
    return this.#isAhead;
  }

  /** Requires: the member has caught up. @param members the names of the cluster's members */
  async check(members: readonly string[], revision: number, signal: AbortSignal): Promise<void> {
    const files = await this.#directory.abandoned(members);
    const first = (await this.#directory.own()).find(({ ending }) => ending === FULL);
    const earlier = files.filter(
      ({ timeMs }) => timeMs < (first?.timeMs ?? Number.POSITIVE_INFINITY),
    );
    const ahead = await this.#findAbove(earlier, first?.label?.revision ?? revision, signal);
    if (ahead !== null && !this.#isAhead) {
      this.#logger.warn(
        "the directory contains backups of another cluster, or of earlier data of this one, with later revisions, so data may be lost and fences may repeat: check that the data directory is mounted, or restore a backup; if they are not needed, move them away",
        { path: ahead.path, revision },
      );
    } else if (files.length > 0 && !this.#hasReported) {
      this.#logger.warn(
        "the directory contains backups from before a restore, under another name, or of a replaced member or another cluster; this member never deletes them, so delete them when they are no longer needed",
        { files: files.length, sizeMiB: mibOf(await sizeOf(files)), newest: files.at(-1)!.path },
      );
    }
    this.#isAhead = ahead !== null;
    this.#hasReported = files.length > 0;
  }

  /** The label of an increment has only its first revision, so the last file of each writer is read. */
  async #findAbove(
    files: readonly StoredBackup[],
    revision: number,
    signal: AbortSignal,
  ): Promise<StoredBackup | null> {
    const labelled = files.findLast(({ label }) => label!.revision > revision);
    if (labelled !== undefined) return labelled;
    for (const file of new Map(files.map((each) => [each.label!.writer, each])).values()) {
      if (file.ending === FULL) continue;
      if ((await this.#directory.revisionOf(file, signal).catch(() => 0)) > revision) return file;
    }
    return null;
  }
}
