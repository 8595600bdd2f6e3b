import { constants } from "node:fs";
import { lstat, open, stat } from "node:fs/promises";
import { setTimeout as sleep } from "node:timers/promises";
import type { Clock } from "@conclave/base";
import type { LogRotation } from "../config/options.ts";
import { ConfigError } from "../config/values.ts";
import { trackLogCall } from "../observe/log-calls.ts";
import { createLike, renameFull, retire } from "../observe/log-outputs.ts";
import type { Logger } from "../observe/logger.ts";
import { errorCode } from "../storage/disk/errors.ts";

/** Maximum size of the buffered lines, beyond which entries are dropped. Characters. */
const WAITING_MAX = 64 * 1024 * 1024;
/** Pause between attempts while the file cannot be written. */
const RETRY_MS = 1_000;
/** Pause between attempts while a pipe or a terminal has no room, or no reader. */
const READER_POLL_MS = 5;
/** A reader that takes nothing for this long counts as a failure, and is polled less often. */
const READER_PATIENCE_MS = 1_000;
/** How long a stopping member waits for the buffered lines to be written. */
const CLOSE_MS_MAX = 3_000;
const NEWLINE = 0x0a;

/**
 * A blocked write would occupy a thread of Node's pool, and a process cannot exit until it ends.
 */
const { O_APPEND, O_CREAT, O_NOCTTY, O_NONBLOCK, O_WRONLY } = constants;
const OPEN_FLAGS = O_WRONLY | O_APPEND | O_CREAT | O_NONBLOCK | O_NOCTTY;

/** A write or a denied request. Never contains a value, a password or a token. */
export interface AuditEntry {
  /** Null if the caller is anonymous or its credentials were rejected. */
  readonly user: string | null;
  /** The name that came with a wrong password. */
  readonly claimed?: string;
  /** Address and port. */
  readonly from: string;
  /** Such as "KV.Put". */
  readonly method: string;
  /** The subjects of the request: keys, ranges as [from, to), or names. */
  readonly about: readonly (string | readonly [string, string])[];
  /** The store's revision after a write. */
  readonly revision?: number;
  /** The reason for a denial. */
  readonly refused?: string;
}

/**
 * Appends one line of JSON per entry to a file. The file is reopened for each batch, so it may be moved or removed at any time. Lines are
 * buffered while it cannot be written.
 */
export class AuditLog {
  readonly #path: string;
  readonly #clock: Clock;
  readonly #logger: Logger;
  readonly #rotation: LogRotation | null;
  #isRotationFailing = false;
  #lines = "";
  /** Lines that are being written. */
  #batch: Uint8Array = new Uint8Array(0);
  #leftOut = 0;
  #writing: Promise<void> | null = null;
  #isFailing = false;
  /** A full disk may have truncated a line, in this process or in an earlier one. */
  #mayEndInCutLine = true;
  #isClosed = false;
  /** {@link close} no longer waits, so nothing more is written. */
  #isAbandoned = false;
  #retry: () => void = () => {};

  private constructor(path: string, clock: Clock, logger: Logger, rotation: LogRotation | null) {
    this.#rotation = rotation;
    this.#path = path;
    this.#clock = clock;
    this.#logger = logger;
  }

  /** @throws ConfigError if the file cannot be written */
  static async open(
    path: string,
    clock: Clock,
    logger: Logger,
    rotation: LogRotation | null = null,
  ): Promise<AuditLog> {
    const log = new AuditLog(path, clock, logger, rotation);
    try {
      await (await open(path, OPEN_FLAGS, 0o600)).close();
    } catch (error) {
      if (await isWaitingForReader(error, path)) return log;
      throw new ConfigError("auditLog", `cannot be written: ${(error as Error).message}`);
    }
    if (rotation !== null && !(await lstat(path)).isFile()) {
      logger.warn(`log rotation is ignored: ${path} is not a regular file`);
    }
    return log;
  }

  /** Whether the last attempt to write failed. */
  get isFailing(): boolean {
    return this.#isFailing;
  }

  write(entry: AuditEntry): void {
    if (this.#lines.length + this.#batch.length > WAITING_MAX) {
      this.#leftOut += 1;
      return;
    }
    const time = new Date().toISOString();
    if (this.#leftOut > 0) this.#lines += `${JSON.stringify({ time, leftOut: this.#leftOut })}\n`;
    this.#leftOut = 0;
    this.#lines += `${JSON.stringify({ time, ...entry })}\n`;
    this.#writing ??= this.#writeAll();
  }

  /** Resolves when the buffered lines are written, a last attempt has failed, or time is up. */
  async close(): Promise<void> {
    this.#isClosed = true;
    this.#retry();
    const done = new AbortController();
    const late = sleep(CLOSE_MS_MAX, undefined, { signal: done.signal }).catch(() => {});
    await Promise.race([this.#writing, late]);
    done.abort();
    this.#isAbandoned = true;
    const lostBytes = this.#batch.length + Buffer.byteLength(this.#lines);
    if (lostBytes === 0) return;
    this.#logger.error("the last lines of the audit log are lost", { path: this.#path, lostBytes });
  }

  async #writeAll(): Promise<void> {
    while (this.#batch.length > 0 || this.#lines !== "") {
      if (this.#batch.length === 0) {
        this.#batch = Buffer.from(this.#lines);
        this.#lines = "";
      }
      const isLast = this.#isClosed;
      try {
        if (this.#rotation !== null) await trackLogCall(this.#maybeRotate(this.#rotation));
        await this.#append();
        if (this.#isFailing) this.#logger.info("the audit log is writable again");
        this.#isFailing = false;
      } catch (error) {
        this.#onFailure(error as Error);
        if (isLast || this.#isAbandoned) break;
        await this.#pause();
      }
    }
    this.#writing = null;
  }

  /** Starts a new file if the batch does not fit. After a failure, the lines go to the full file. */
  async #maybeRotate(rotation: LogRotation): Promise<void> {
    const path = this.#path;
    // Not `stat`: a link such as /dev/stdout must not be renamed.
    const file = await lstat(path).catch(() => null);
    if (!file?.isFile() || file.size === 0) return;
    if (file.size + this.#batch.length <= rotation.sizeBytesMax) return;
    try {
      const renamed = await renameFull(path, rotation, new Date());
      await createLike(file, path).catch((error: Error) => {
        this.#logger.warn("the new audit log cannot get the previous one's group", { path, error });
      });
      await retire(renamed, path, rotation, () => new Date());
      this.#isRotationFailing = false;
    } catch (error) {
      if (!this.#isRotationFailing) {
        this.#logger.error("the audit log cannot be rotated", { path, error: error as Error });
      }
      this.#isRotationFailing = true;
    }
  }

  #onFailure(error: Error): void {
    const fields = { path: this.#path, error };
    if (!this.#isFailing) {
      this.#logger.error("the audit log cannot be written; its lines are buffered", fields);
    }
    this.#isFailing = true;
  }

  /** Repeats `attempt` while it waits for the reader of a pipe or a terminal. */
  async #withReader<Result>(attempt: () => Promise<Result>): Promise<Result> {
    const startedMs = this.#clock.nowMs();
    for (;;) {
      if (this.#isAbandoned) throw new Error("the member has stopped");
      try {
        return await trackLogCall(attempt());
      } catch (error) {
        if (!(await isWaitingForReader(error, this.#path))) throw error;
        const isStalled = this.#clock.nowMs() - startedMs > READER_PATIENCE_MS;
        if (isStalled) this.#onFailure(new Error("nothing is reading it"));
        await sleep(isStalled ? RETRY_MS : READER_POLL_MS);
      }
    }
  }

  /** Writes the batch. After a failure, the batch begins with the first line that was not written completely. */
  async #append(): Promise<void> {
    const file = await this.#withReader(() => open(this.#path, OPEN_FLAGS, 0o600));
    const batch = this.#batch;
    try {
      const isCut = this.#mayEndInCutLine && (await trackLogCall(endsInCutLine(this.#path)));
      if (isCut) await trackLogCall(file.write("\n"));
      this.#mayEndInCutLine = true;
      for (let done = 0; done < batch.length;) {
        done += (await this.#withReader(() => file.write(batch, done))).bytesWritten;
        this.#batch = batch.subarray(batch.subarray(0, done).lastIndexOf(NEWLINE) + 1);
      }
      this.#mayEndInCutLine = false;
    } finally {
      await trackLogCall(file.close());
    }
  }

  async #pause(): Promise<void> {
    if (this.#isClosed) return;
    await new Promise<void>((resolve) => {
      const timer = this.#clock.setTimer(RETRY_MS, resolve);
      this.#retry = () => {
        timer.cancel();
        resolve();
      };
    });
  }
}

/** ENXIO is also the error for a socket, which can never be opened. */
async function isWaitingForReader(error: unknown, path: string): Promise<boolean> {
  if (errorCode(error) !== "ENXIO") return errorCode(error) === "EAGAIN";
  return (await stat(path).catch(() => null))?.isFIFO() === true;
}

/** False for a pipe or a device, and for a file that this process may only write. */
async function endsInCutLine(path: string): Promise<boolean> {
  const { size } = await stat(path);
  const file = size === 0 ? null : await open(path, "r").catch(() => null);
  if (file === null) return false;
  try {
    const { buffer, bytesRead } = await file.read(Buffer.alloc(1), 0, 1, size - 1);
    return bytesRead === 1 && buffer[0] !== NEWLINE;
  } finally {
    await file.close();
  }
}
