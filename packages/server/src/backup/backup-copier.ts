import type { Clock, Timer } from "@conclave/base";
import { REVISIONS_SKIPPED } from "../member/restart-revision.ts";
import type { Logger } from "../observe/logger.ts";
import { textOf } from "../storage/disk/errors.ts";
import { type BackupDirectory, sizeOf } from "./backup-directory.ts";
import { type BackupName, backupsAmong, copyNameOf, FULL } from "./backup-names.ts";
import type { Remote } from "./rclone.ts";

const RETRY_MS = 60_000;
/** No member is this far behind its peers, so a copy that is this far ahead follows a restore or recovery. Revisions. */
const AHEAD_MIN = REVISIONS_SKIPPED / 2;

export interface BackupCopierOptions {
  readonly directory: BackupDirectory;
  readonly remote: Remote;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Copies the newest chain to a remote, in order, so that the remote always has a chain that can be restored. It delays no backup. */
export class BackupCopier {
  readonly #o: BackupCopierOptions;
  readonly #stop = new AbortController();
  /** When the newest copied backup was made, or this member started. Monotonic. */
  #copiedMs: number;
  #isWanted = false;
  #running: Promise<void> | null = null;
  #retry: Timer | null = null;

  constructor(options: BackupCopierOptions) {
    this.#o = options;
    this.#copiedMs = options.clock.nowMs();
  }

  get ageSeconds(): number {
    return (this.#o.clock.nowMs() - this.#copiedMs) / 1_000;
  }

  /** Starts to copy, or repeats the copy that is running. */
  request(): void {
    if (this.#stop.signal.aborted) return;
    this.#isWanted = true;
    this.#running ??= this.#run();
  }

  async close(): Promise<void> {
    this.#stop.abort(new Error("the member is stopping"));
    this.#retry?.cancel();
    await this.#running;
  }

  async #run(): Promise<void> {
    const { clock, logger } = this.#o;
    while (this.#isWanted) {
      this.#isWanted = false;
      this.#retry?.cancel();
      try {
        await this.#copy();
      } catch (error) {
        if (this.#stop.signal.aborted) break;
        logger.warn("copying backups failed; trying again later", { reason: textOf(error) });
        this.#retry = clock.setTimer(RETRY_MS, () => this.request());
      }
    }
    this.#running = null;
  }

  async #copy(): Promise<void> {
    const { directory, remote, clock, logger } = this.#o;
    const { signal } = this.#stop;
    const chain = (await directory.chains(new Date())).at(-1);
    if (chain?.[0]?.ending !== FULL) return;
    const sizes = await remote.list(signal);
    const listed = backupsAmong([...sizes.keys()]).filter(({ revision }) => revision !== null);
    const copies = new Map(listed.map((copy) => [`${copy.member} ${copy.timeMs}`, copy]));
    let newestMs: number | null = null;
    let ahead: BackupName | undefined;
    try {
      for (const file of chain) {
        const copy = copies.get(`${file.member} ${file.timeMs}`);
        const revision = copy?.revision ?? (await directory.revisionOf(file, signal));
        // Some versions of rclone write to a file system in place, so an interrupted upload leaves a shorter file.
        if (copy === undefined || sizes.get(copy.name)! < (await sizeOf([file]))) {
          await remote.upload(file.path, copyNameOf(file, revision), signal);
          logger.info("backup copied", { path: file.path });
        }
        ahead = listed.find(
          (other) => other.timeMs < file.timeMs && other.revision! > revision + AHEAD_MIN,
        );
        // A copy that would not be restored must not keep the alert silent.
        if (ahead === undefined) newestMs = file.timeMs;
      }
    } finally {
      // The age of a backup that is dated in the future is unknown.
      const ageMs = newestMs === null ? -1 : Date.now() - newestMs;
      if (ageMs >= 0) this.#copiedMs = clock.nowMs() - ageMs;
    }
    if (ahead !== undefined) {
      logger.warn(
        "the remote contains an earlier backup with a much later revision, which conclave snapshot fetch would choose instead of this cluster's: give each cluster its own path, or move such backups away",
        { name: ahead.name },
      );
    }
  }
}
