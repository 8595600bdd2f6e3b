import { rm, stat } from "node:fs/promises";
import { resolve } from "node:path";
import { type Clock, isError, type Timer } from "@conclave/base";
import type { BackupSchedule } from "../config/options.ts";
import { ConfigError } from "../config/values.ts";
import type { CatchUp } from "../member/readiness/catch-up.ts";
import type { Logger } from "../observe/logger.ts";
import { makeDirectories } from "../storage/data-directory.ts";
import { textOf } from "../storage/disk/errors.ts";
import { creatingFor, type Owner } from "../storage/disk/file-owner.ts";
import { nodeDisk } from "../storage/disk/node-disk.ts";
import { AbandonedBackups } from "./abandoned-backups.ts";
import { BackupCopier } from "./backup-copier.ts";
import { BackupDirectory, exists, finishFile, type StoredBackup } from "./backup-directory.ts";
import { FULL, INCREMENT, memberInName } from "./backup-names.ts";
import { BackupRoom } from "./backup-room.ts";
import { mibOf } from "./backup-space.ts";
import { type CheckOptions, checkOnThread, type SaveOptions } from "./backup-thread.ts";
import type { BackupWriter } from "./backup-writer.ts";
import type { SavedBackup } from "./member-backup.ts";
import { Remote } from "./rclone.ts";
import type { BackupEnd } from "./snapshot-survey.ts";

/** Maximum delay before a failed backup is retried. Milliseconds. */
const RETRY_MS_MAX = 10 * 60_000;

/** How long after startup a member with data waits to catch up. Without a majority it then backs up its local state. Milliseconds. */
const CATCH_UP_WAIT_MS = 30_000;
const CATCH_UP_POLL_MS = 100;

/** If the wall clock has moved this far against the monotonic clock, it was set. Milliseconds. */
const CLOCK_STEP_MS = 60_000;

/** Interval of free space checks. Milliseconds. */
const WATCH_INTERVAL_MS = 1_000;
/** A shorter shortage of space deletes no backup. Milliseconds. */
const LASTING_MS = 60_000;
/** Allows for the growth of the state until the next backup. */
const GROWTH_FACTOR = 1.25;

export interface ScheduledBackupsOptions {
  readonly schedule: BackupSchedule;
  /** The member's name. Other members may write to the same directory. */
  readonly name: string;
  /** The name in its data directory, which differs after a rename. */
  readonly storedName: string;
  readonly writer: BackupWriter;
  /** The directories of the state and the log, whose space the backups must not take. */
  readonly dataPaths: readonly string[];
  /** The user who gets the files, if the member runs under `sudo`. */
  readonly owner: Owner | null;
  /** @throws Error if the state must not be backed up */
  readonly state: () => {
    /** The names of the cluster's members. */
    readonly members: readonly string[];
    /** The estimated size of a full backup. */
    readonly fullBytes: number;
  };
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
  /** The time in its name. */
  readonly timeMs: number;
  /** Monotonic, like all times that are not in a file name. */
  readonly madeMs: number;
  /** Null until the file has been read. */
  readonly end: BackupEnd | null;
}

/** Writes backups on a schedule that persists across restarts, and verifies each before it deletes older ones. */
export class ScheduledBackups {
  /** Null if backups are not copied. */
  readonly copier: BackupCopier | null;
  readonly room: BackupRoom;
  readonly #abandoned: AbandonedBackups;
  readonly #o: ScheduledBackupsOptions;
  readonly #now: () => Date;
  readonly #backups: BackupDirectory;
  readonly #startedMs: number;
  #lastFullMs: number;
  #last: MadeBackup | null;
  /** A full backup is due but does not fit, and is tried again when the next increment is due. */
  #isFullPostponed = false;
  #isDirectoryChanged = true;
  #watchTimer: Timer | null = null;
  #timer: Timer | null = null;
  #running: Promise<unknown> = Promise.resolve();
  readonly #stop = new AbortController();

  private constructor(
    options: ScheduledBackupsOptions,
    backups: BackupDirectory,
    own: readonly StoredBackup[],
  ) {
    this.#o = options;
    this.#now = options.now ?? (() => new Date());
    this.#backups = backups;
    this.#startedMs = options.clock.nowMs();
    const wallMs = this.#now().getTime();
    const madeMsOf = ({ timeMs }: StoredBackup): number => this.#startedMs - (wallMs - timeMs);
    // The age of a backup that is dated in the future is unknown.
    const past = own.filter(({ timeMs }) => timeMs <= wallMs);
    // A renamed member starts a new chain, because the copies of a chain are found by their names.
    const made = past.slice(
      past.findLastIndex(({ member }) => member !== memberInName(options.name)) + 1,
    );
    const full = made.findLast(({ ending }) => ending === FULL);
    const last = full === undefined ? undefined : made.at(-1);
    this.#lastFullMs = full === undefined ? Number.NEGATIVE_INFINITY : madeMsOf(full);
    this.#last = last === undefined ? null : { ...last, madeMs: madeMsOf(last), end: null };
    const { schedule, dataPaths, owner, clock, logger } = options;
    this.room = new BackupRoom({
      directory: backups,
      dataPaths,
      // A frequent schedule would otherwise miss many backups before it gets room.
      lastingMs: Math.min(LASTING_MS, schedule.everyMs / 2),
      clock,
      now: this.#now,
      signal: this.#stop.signal,
      logger,
    });
    this.#abandoned = new AbandonedBackups(backups, logger);
    this.copier =
      schedule.copyTo === null
        ? null
        : new BackupCopier({
            directory: backups,
            remote: new Remote(schedule.copyTo, process.env, owner),
            clock,
            logger,
          });
    this.copier?.request();
    void this.#watchDirectory();
    this.#waitForNext();
  }

  /** @throws ConfigError if the directory cannot be used */
  static async start(options: ScheduledBackupsOptions): Promise<ScheduledBackups> {
    const { schedule, owner, logger } = options;
    const directory = resolve(schedule.directory);
    try {
      if (!(await exists(directory))) {
        await creatingFor(owner, directory, () => makeDirectories(nodeDisk, directory));
        logger.warn("created the missing directory for backups", { path: directory });
      }
      const backups = new BackupDirectory(directory, options);
      await backups.clear();
      return new ScheduledBackups(options, backups, await backups.own());
    } catch (error) {
      throw new ConfigError("snapshotDirectory", `cannot be used: ${textOf(error)}`);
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
    this.#watchTimer?.cancel();
    await Promise.all([this.#running, this.copier?.close()]);
  }

  #waitForNext(): void {
    const { everyMs, incrementsEveryMs } = this.#o.schedule;
    const fullMs = this.#isFullPostponed ? Number.POSITIVE_INFINITY : this.#lastFullMs + everyMs;
    const dueMs =
      this.#last === null
        ? Number.NEGATIVE_INFINITY
        : Math.min(fullMs, this.#last.madeMs + incrementsEveryMs);
    this.#wait(Math.max(0, dueMs - this.#o.clock.nowMs()));
  }

  #wait(delayMs: number): void {
    if (this.#stop.signal.aborted) return;
    const { clock } = this.#o;
    const dueMs = clock.nowMs() + delayMs;
    this.#timer = clock.setTimer(delayMs, () => {
      // Node's timers can fire a millisecond early. A full backup would then not be due yet.
      const leftMs = dueMs - clock.nowMs();
      if (leftMs > 0) this.#wait(leftMs);
      else if (this.#isCatchingUp) this.#wait(CATCH_UP_POLL_MS);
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
    const { schedule, logger } = this.#o;
    const { everyMs, incrementsEveryMs } = schedule;
    try {
      await this.#checkAbandoned().catch(() => {});
      await this.#backUp();
      this.#waitForNext();
    } catch (error) {
      if (this.#stop.signal.aborted) return;
      logger.warn("backup failed; trying again later", {
        path: this.#backups.path,
        reason: textOf(error),
      });
      this.#wait(Math.min(everyMs, incrementsEveryMs, RETRY_MS_MAX));
    }
    this.#isDirectoryChanged = true;
  }

  async #backUp(): Promise<void> {
    const { schedule, logger, state, clock } = this.#o;
    const { fullBytes } = state();
    const hasIncrements = Number.isFinite(schedule.incrementsEveryMs);
    // Either kind fits into the room for a full backup.
    const fitsFull = await this.room.make(fullBytes);
    const isFullDue = clock.nowMs() >= this.#lastFullMs + schedule.everyMs;
    this.#isFullPostponed = isFullDue && hasIncrements && !fitsFull && this.#last !== null;
    if (this.#isFullPostponed) {
      logger.warn(
        "a full backup is due, but does not fit; making increments while they fit: enlarge the volume",
        { path: this.#backups.path, sizeMiB: mibOf(fullBytes) },
      );
    }
    const isFull = this.#last === null || (isFullDue && !this.#isFullPostponed);
    await this.#write(isFull, async () => {
      // A chain can be deleted only after a later full backup, so it must not take the room for that.
      return !fitsFull || (await this.room.canMake(fullBytes * GROWTH_FACTOR));
    });
  }

  /** @param mayKeepIncrement called when an increment has been written; if it returns false, a full backup is made instead */
  async #write(isFull: boolean, mayKeepIncrement: () => Promise<boolean>): Promise<void> {
    const { schedule, owner, logger, save } = this.#o;
    const madeAt = this.#now();
    const madeMs = this.#o.clock.nowMs();
    const path = this.#backups.pathFor(madeAt);
    const unfinishedPath = path + this.#backups.unfinished;
    const options: SaveOptions = {
      signal: this.#stop.signal,
      floorBytes: await this.room.floorBytes(),
      onProgress: (progress) => logger.info("writing a backup", { path, ...progress }),
    };
    try {
      const since =
        isFull || this.#wasClockSet(madeAt, madeMs) ? null : await this.#endOfLast(options);
      let saved = await save(since, unfinishedPath, options);
      if (saved.isIncrement && !(await mayKeepIncrement())) {
        await rm(unfinishedPath);
        saved = {
          ...(await save(null, unfinishedPath, options)),
          whyFull: "the volume is almost full",
        };
      }
      const { end, isIncrement, whyFull } = saved;
      const madePath = path + (isIncrement ? INCREMENT : FULL);
      this.room.onWritten((await stat(unfinishedPath)).size);
      await creatingFor(owner, madePath, () => finishFile(unfinishedPath, madePath));
      await nodeDisk.syncDirectory(this.#backups.path);
      this.#backups.onVerified(madePath, end.revision);
      this.#last = { path: madePath, timeMs: madeAt.getTime(), madeMs, end };
      if (!isIncrement) this.#lastFullMs = madeMs;
      const why = whyFull === null ? {} : { fullBecause: whyFull };
      logger.info("backup written and checked", { path: madePath, revision: end.revision, ...why });
      this.copier?.request();
      if (!isIncrement) await this.#backups.keepNewest(schedule.keep, madeAt);
    } finally {
      await rm(unfinishedPath, { force: true }).catch(() => {});
    }
  }

  /** The data also grows between backups. Errors are ignored, because the next backup reports them. */
  async #watchDirectory(): Promise<void> {
    const { signal } = this.#stop;
    await this.room.makeForData().catch(() => {});
    if (signal.aborted) return;
    await this.#checkAbandoned().catch(() => {});
    if (signal.aborted) return;
    this.#watchTimer = this.#o.clock.setTimer(WATCH_INTERVAL_MS, () => void this.#watchDirectory());
  }

  async #checkAbandoned(): Promise<void> {
    if (!this.#isDirectoryChanged || this.#isCatchingUp) return;
    const { members } = this.#o.state();
    this.#isDirectoryChanged = false;
    await this.#abandoned.check(members);
  }

  /** Rotation goes by names, so the names of a full backup and its increments must be in order, without other backups between them. */
  #wasClockSet(now: Date, nowMs: number): boolean {
    const { timeMs, madeMs } = this.#last!;
    const byNamesMs = now.getTime() - timeMs;
    return byNamesMs <= 0 || Math.abs(byNamesMs - (nowMs - madeMs)) > CLOCK_STEP_MS;
  }

  /** @returns null if there is no usable previous backup */
  async #endOfLast(options: CheckOptions): Promise<BackupEnd | null> {
    const { path, end } = this.#last!;
    if (!(await exists(path))) return null;
    if (end !== null) return end;
    return checkOnThread(path, options).catch((error: unknown) => {
      options.signal.throwIfAborted();
      const reason = isError(error) ? error.message : String(error);
      this.#o.logger.warn("the last backup is damaged; making a full backup", { path, reason });
      return null;
    });
  }
}
