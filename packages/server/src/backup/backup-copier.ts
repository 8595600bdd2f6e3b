import type { Clock, Timer } from "@conclave/base";
import type { Logger } from "../observe/logger.ts";
import { textOf } from "../storage/disk/errors.ts";
import type { BackupDirectory } from "./backup-directory.ts";
import { backupsAmong, copyNameOf, FULL } from "./backup-names.ts";
import type { Remote } from "./rclone.ts";

const RETRY_MS = 60_000;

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
    const listed = backupsAmong(await remote.list(signal));
    const copies = new Set(listed.map(({ member, timeMs }) => `${member} ${timeMs}`));
    let newestMs: number | null = null;
    try {
      for (const file of chain) {
        if (!copies.has(`${file.member} ${file.timeMs}`)) {
          await remote.upload(
            file.path,
            copyNameOf(file, await directory.revisionOf(file, signal)),
            signal,
          );
          logger.info("backup copied", { path: file.path });
        }
        newestMs = file.timeMs;
      }
    } finally {
      // The age of a backup that is dated in the future is unknown.
      const ageMs = newestMs === null ? -1 : Date.now() - newestMs;
      if (ageMs >= 0) this.#copiedMs = clock.nowMs() - ageMs;
    }
  }
}
