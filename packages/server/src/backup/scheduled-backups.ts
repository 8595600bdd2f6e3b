import { rm } from "node:fs/promises";
import { join, resolve } from "node:path";
import type { Clock, Timer } from "@conclave/base";
import type { BackupSchedule } from "../config/options.ts";
import { ConfigError } from "../config/values.ts";
import type { CatchUp } from "../member/catch-up.ts";
import type { Logger } from "../observe/logger.ts";
import { makeDirectories } from "../storage/data-directory.ts";
import { nodeDisk } from "../storage/disk/node-disk.ts";
import {
  BackupDirectory,
  exists,
  FULL,
  finishFile,
  INCREMENT,
  timeOf,
} from "./backup-directory.ts";
import { checkOnThread, type SaveOptions } from "./backup-thread.ts";
import type { BackupWriter } from "./backup-writer.ts";
import type { SavedBackup } from "./member-backup.ts";
import type { BackupEnd } from "./snapshot-survey.ts";

/** Maximum delay before a failed backup is retried. Milliseconds. */
const RETRY_MS_MAX = 10 * 60_000;

/** How long after startup a member with data waits to catch up. Without a majority it then backs up its local state. Milliseconds. */
const CATCH_UP_WAIT_MS = 30_000;
const CATCH_UP_POLL_MS = 100;

/** If the wall clock has moved this far against the monotonic clock, it was set. Milliseconds. */
const CLOCK_STEP_MS = 60_000;

export interface ScheduledBackupsOptions {
  readonly schedule: BackupSchedule;
  /** The member's name. Other members may write to the same directory. */
  readonly name: string;
  readonly writer: BackupWriter;
  /** Writes and verifies a backup. `since` is the end of the previous backup for an increment, and null for a full backup. */
  readonly save: (
    since: BackupEnd | null,
    path: string,
    options: SaveOptions,
  ) => Promise<SavedBackup>;
  readonly catchUp: Pick<CatchUp, "isDone" | "hasState">;
  readonly clock: Clock;
  readonly logger: Logger;
  /** The wall clock, used for file names. Default: the system clock. */
  readonly now?: () => Date;
}

/** A verified backup in the directory. */
interface MadeBackup {
  readonly path: string;
  /** Monotonic, like all times that are not in a file name. */
  readonly madeMs: number;
  /** Null until the file has been read. */
  readonly end: BackupEnd | null;
}

/** Writes backups on a schedule that persists across restarts, and verifies each before it deletes older ones. */
export class ScheduledBackups {
  readonly #o: ScheduledBackupsOptions;
  readonly #now: () => Date;
  readonly #backups: BackupDirectory;
  readonly #startedMs: number;
  #lastFullMs: number;
  #last: MadeBackup | null;
  #hasWarned = false;
  #timer: Timer | null = null;
  #running: Promise<unknown> = Promise.resolve();
  readonly #stop = new AbortController();

  private constructor(
    options: ScheduledBackupsOptions,
    backups: BackupDirectory,
    own: readonly string[],
  ) {
    this.#o = options;
    this.#now = options.now ?? (() => new Date());
    this.#backups = backups;
    this.#startedMs = options.clock.nowMs();
    const wallMs = this.#now().getTime();
    const madeMsOf = (name: string): number => this.#startedMs - (wallMs - timeOf(name));
    // The age of a backup that is dated in the future is unknown.
    const made = own.filter((name) => timeOf(name) <= wallMs);
    const full = made.findLast((name) => name.endsWith(FULL));
    const last = full === undefined ? undefined : made.at(-1);
    this.#lastFullMs = full === undefined ? Number.NEGATIVE_INFINITY : madeMsOf(full);
    const path = join(options.schedule.directory, last ?? "");
    this.#last = last === undefined ? null : { path, madeMs: madeMsOf(last), end: null };
    this.#waitForNext();
  }

  /** @throws ConfigError if the directory cannot be used */
  static async start(options: ScheduledBackupsOptions): Promise<ScheduledBackups> {
    const { schedule, logger } = options;
    const directory = resolve(schedule.directory);
    try {
      if (!(await exists(directory))) {
        await makeDirectories(nodeDisk, directory);
        logger.warn("created the missing directory for backups", { path: directory });
      }
      const backups = new BackupDirectory(directory, options.name, options.writer);
      await backups.clear();
      return new ScheduledBackups(options, backups, await backups.own());
    } catch (error) {
      const reason = error instanceof Error ? error.message : String(error);
      throw new ConfigError("snapshotDirectory", `cannot be used: ${reason}`);
    }
  }

  /** Time since the last successful backup, or since startup if there is none. */
  get ageSeconds(): number {
    const lastMs = this.#last?.madeMs ?? this.#startedMs;
    return (this.#o.clock.nowMs() - lastMs) / 1_000;
  }

  /** Resolves when the member's state is no longer being read. */
  async close(): Promise<void> {
    this.#stop.abort(new Error("the member is stopping"));
    this.#timer?.cancel();
    await this.#running;
  }

  #waitForNext(): void {
    const { everyMs, incrementsEveryMs } = this.#o.schedule;
    const lastMs = this.#last?.madeMs ?? Number.NEGATIVE_INFINITY;
    const dueMs = Math.min(this.#lastFullMs + everyMs, lastMs + incrementsEveryMs);
    this.#wait(Math.max(0, dueMs - this.#o.clock.nowMs()));
  }

  #wait(delayMs: number): void {
    if (this.#stop.signal.aborted) return;
    this.#timer = this.#o.clock.setTimer(delayMs, () => {
      if (this.#isCatchingUp) this.#wait(CATCH_UP_POLL_MS);
      else this.#running = this.#run();
    });
  }

  /** An empty or stale backup would count as the newest one, and rotation would delete a good one for it. */
  get #isCatchingUp(): boolean {
    const { isDone, hasState } = this.#o.catchUp;
    if (isDone) return false;
    return !hasState || this.#o.clock.nowMs() - this.#startedMs < CATCH_UP_WAIT_MS;
  }

  async #run(): Promise<void> {
    const { schedule, logger, save } = this.#o;
    const { directory, everyMs, incrementsEveryMs } = schedule;
    const madeAt = this.#now();
    const madeMs = this.#o.clock.nowMs();
    const path = this.#backups.pathFor(madeAt);
    const unfinishedPath = path + this.#backups.unfinished;
    const options: SaveOptions = {
      signal: this.#stop.signal,
      onProgress: (progress) => logger.info("writing a backup", { path, ...progress }),
    };
    try {
      const isFullDue = madeMs >= this.#lastFullMs + everyMs || this.#wasClockSet(madeAt, madeMs);
      const since = isFullDue ? null : await this.#endOfLast(options);
      const { end, isIncrement, whyFull } = await save(since, unfinishedPath, options);
      const madePath = path + (isIncrement ? INCREMENT : FULL);
      await finishFile(unfinishedPath, madePath);
      await nodeDisk.syncDirectory(directory);
      this.#last = { path: madePath, madeMs, end };
      if (!isIncrement) this.#lastFullMs = madeMs;
      const why = whyFull === null ? {} : { fullBecause: whyFull };
      logger.info("backup written and checked", {
        path: madePath,
        revision: end.revision,
        ...why,
      });
      if (!isIncrement) {
        await this.#warnOfOthers(end.revision);
        await this.#backups.keepNewest(schedule.keep, madeAt);
      }
      this.#waitForNext();
    } catch (error) {
      await rm(unfinishedPath, { force: true }).catch(() => {});
      if (this.#stop.signal.aborted) return;
      const reason = error instanceof Error ? error.message : String(error);
      logger.warn("backup failed; trying again later", { path: path + FULL, reason });
      this.#wait(Math.min(everyMs, incrementsEveryMs, RETRY_MS_MAX));
    }
  }

  /** Rotation goes by names, so the names of a full backup and its increments must be in order, without other backups between them. */
  #wasClockSet(now: Date, nowMs: number): boolean {
    const { path, madeMs } = this.#last!;
    const byNamesMs = now.getTime() - timeOf(path);
    return byNamesMs <= 0 || Math.abs(byNamesMs - (nowMs - madeMs)) > CLOCK_STEP_MS;
  }

  /** @returns null if there is no usable previous backup */
  async #endOfLast(options: SaveOptions): Promise<BackupEnd | null> {
    const { path, end } = this.#last!;
    if (!(await exists(path))) return null;
    if (end !== null) return end;
    return checkOnThread(path, options).catch((error: unknown) => {
      options.signal.throwIfAborted();
      const reason = error instanceof Error ? error.message : String(error);
      this.#o.logger.warn("the last backup is damaged; making a full backup", { path, reason });
      return null;
    });
  }

  /** A member that lost its data restarts at revision 1, and would otherwise look healthy. */
  async #warnOfOthers(revision: number): Promise<void> {
    if (this.#hasWarned) return;
    const path = await this.#backups.foreignAfter(revision);
    if (path === null) return;
    this.#hasWarned = true;
    this.#o.logger.warn(
      "the directory contains backups of another cluster, or of earlier data of this one, with later revisions; they will not be deleted: if this member should have that data, check that its data directory is mounted",
      { path, revision },
    );
  }
}
