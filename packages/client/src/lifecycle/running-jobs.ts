/**
 * Lets a job await the `close` of its own schedule or worker. Async context tells which job has
 * started a `close`, but only the async stack trace proves that the job awaits it.
 */
import type { Clock } from "@conclave/base";
import { lasts } from "../host/async-stack.ts";
import { ownersOnStack, wrapperFor } from "../host/named-wrappers.ts";
import { type WarningCode, warn } from "../support/errors/warn.ts";
import type { Runtime } from "../support/runtime/runtime.ts";
import type { Section } from "./section.ts";
import { enclosingSections, isStartedBy } from "./work-context.ts";

/** A job can begin to await a `close` at any time. The intervals double between these bounds. ms */
const INSPECT_MS = { min: 10, max: 1_000 } as const;
/** A job that has started a `close` and still runs after this time may be waiting for it. ms */
const WARN_AFTER_MS = 3_000;

/** Passes no argument. */
const call = <Result>(callback: () => Result): Result => callback();

/** One attempt of a job. Dispose of it when its result has been recorded. */
export class RunningJob implements Disposable {
  /** Null unless the user's callback is running. */
  callback: { readonly section: Section | undefined } | null = null;
  /** Never reset, so that all jobs that await a `close` continue together. */
  hasAwaitedClose = false;
  readonly #all: Set<RunningJob>;

  constructor(all: Set<RunningJob>) {
    this.#all = all.add(this);
  }

  /** Calls `callback` synchronously. Requires: the caller runs in the job's section. */
  async run<Result>(callback: () => Result | Promise<Result>): Promise<Result> {
    this.callback = { section: enclosingSections().at(-1) };
    try {
      return await wrapperFor(this)(call, callback);
    } finally {
      this.callback = null;
    }
  }

  [Symbol.dispose](): void {
    this.#all.delete(this);
  }
}

/** The jobs that one schedule or worker is running. */
export class RunningJobs {
  readonly #clock: Clock;
  /** For repeated inspections. A job may never end, so it keeps no process or fake timer going. */
  readonly #idleClock: Clock;
  readonly #subject: string;
  readonly #code: WarningCode;
  readonly #jobs = new Set<RunningJob>();
  /** Requests in flight that may yield further jobs. Count. */
  #claims = 0;
  /** Whether a `close` has resolved for a job that is still running. No job may start then. */
  isClosed = false;

  /** @param subject names the schedule or the worker in a warning */
  constructor(runtime: Runtime, subject: string, code: WarningCode) {
    this.#clock = runtime.clock;
    const clock = runtime.backgroundClock ?? runtime.clock;
    this.#idleClock = {
      nowMs: () => clock.nowMs(),
      setTimer: (delayMs, callback) => clock.setTimer(delayMs, callback),
    };
    this.#subject = subject;
    this.#code = code;
  }

  /** The attempts whose results have not been recorded. */
  get all(): readonly RunningJob[] {
    return [...this.#jobs];
  }

  open(): RunningJob {
    return new RunningJob(this.#jobs);
  }

  /** Makes a `close` wait for `claim`, so that it also waits for the jobs that start at once. */
  async whileClaiming<Result>(claim: () => Promise<Result>): Promise<Result> {
    this.#claims += 1;
    try {
      return await claim();
    } finally {
      this.#claims -= 1;
    }
  }

  /**
   * Waits for `ended`. If a job has made the call and awaits it, it waits only for jobs that await
   * no `close`.
   * @param ended resolves when the schedule or the worker has ended, with all its jobs
   */
  async untilClosed(ended: Promise<void>): Promise<void> {
    // The newest, because a job that another has triggered can inherit its async context.
    const starter = [...this.#jobs].findLast(
      ({ callback }) => callback?.section !== undefined && isStartedBy(callback.section),
    );
    const warnAtMs = this.#clock.nowMs() + WARN_AFTER_MS;
    let delayMs: number = INSPECT_MS.min;
    let clock = this.#clock;
    while (this.#jobs.size > 0 && (await lasts(clock, ended, delayMs))) {
      const owners = ownersOnStack();
      const awaiting = [...this.#jobs].findLast((job) => owners.includes(job));
      // A job may race its work against a `close` from elsewhere, which must wait for that work.
      if (awaiting !== undefined && awaiting === starter) {
        awaiting.hasAwaitedClose = true;
        const isIdle = this.#claims === 0 && [...this.#jobs].every((job) => job.hasAwaitedClose);
        this.isClosed ||= isIdle;
        if (isIdle) return;
      } else if ((awaiting ?? starter)?.callback && this.#clock.nowMs() >= warnAtMs) this.#warn();
      delayMs = Math.min(INSPECT_MS.max, 2 * delayMs);
      clock = this.#idleClock;
    }
    await ended;
  }

  #warn(): void {
    const message = `close() of ${this.#subject} is waiting for a job that has called or awaited it. If that job waits for close(), neither will end: make the call in the job and await it directly, or do not wait for it`;
    warn(this.#code, message, { owner: this });
  }
}
