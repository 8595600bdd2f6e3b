import type { ClientContext } from "../../etcd/context.ts";
import { op } from "../../etcd/kv/op.ts";
import { openMirror } from "../../etcd/mirror/mirror.ts";
import { AgreedClock } from "../../etcd/session/agreed-clock.ts";
import { FailureLog } from "../../lifecycle/failure-log.ts";
import { RunningJobs } from "../../lifecycle/running-jobs.ts";
import { ErrorReporter, type NextStep, supervise } from "../../lifecycle/supervisor.ts";
import type { Lock } from "../../recipes/locks/options.ts";
import { JointSignal } from "../../support/async/abort.ts";
import { warn } from "../../support/errors/warn.ts";
import { CRASHES_MAX, crashesOf, retryDelayMaxMs, runAttempt, waitBeforeRetry } from "./attempt.ts";
import { isFinal, momentIn, type RunRecord } from "./format.ts";
import type { ScheduledRun } from "./job-run.ts";
import { Lanes } from "./lanes.ts";
import { Planner } from "./planner.ts";
import { ScheduleNames } from "./schedule-checks.ts";
import type { ResolvedSchedule } from "./schedule-options.ts";
import { requestRun, StoredRun } from "./stored-run.ts";

/** As for the jobs of a queue. Count. */
const RETRIES_DEFAULT = 4;
/** A failed run leaves no dead letter, so further retries outlast the failover of a database. Count. */
const EXTRA_RETRIES = 6;
/** They start only within this time after the run's moment, so a long job gets none. ms */
const EXTRA_RETRIES_WITHIN_MS = 300_000;
/** Runs that fail with the same error are reported at most this often. ms */
const REPEAT_AFTER_MS = 600_000;

/**
 * Runs a schedule in this process. The {@link Planner} records each run when it is due, the
 * {@link Lanes} acquire the locks of unfinished runs, and this class makes the attempts.
 */
export class Runner<Result> {
  readonly schedule: ResolvedSchedule<Result>;
  readonly #context: ClientContext;
  readonly #planner: Planner<Result>;
  readonly #reporter: ErrorReporter;
  readonly #failures = new FailureLog(REPEAT_AFTER_MS);
  readonly #close = new AbortController();
  /** Aborts when no further run may start here. */
  readonly #stopped: AbortSignal;
  readonly #lanes: Lanes;
  readonly #running: RunningJobs;
  readonly #tasks = new Set<Promise<void>>();

  constructor(context: ClientContext, schedule: ResolvedSchedule<Result>) {
    const { cancel = context.closed, onError } = schedule;
    this.schedule = schedule;
    this.#context = context;
    this.#planner = new Planner(context, schedule);
    const now = () => new Date(context.singleton(AgreedClock).nowMs());
    const { name } = schedule;
    const subject = `the schedule ${JSON.stringify(name)}`;
    const callback = onError && ((error: unknown) => onError(error, { name, moment: now() }));
    this.#reporter = new ErrorReporter(subject, "CONCLAVE_JOB", callback);
    this.#running = new RunningJobs(context.runtime, subject, "CONCLAVE_JOB");
    const stops = [
      this.#close.signal,
      context.lifecycle.stages.signalOf("grace"),
      context.closed,
      cancel,
    ];
    const names = context.singleton(ScheduleNames);
    names.checkIsFree(name);
    this.#stopped = new JointSignal(...stops).signal;
    names.add(name, this.#stopped);
    this.#lanes = new Lanes(context, {
      schedule,
      stopped: this.#stopped,
      spawn: (step, onEnd) => this.#spawn(step, onEnd),
      advance: (lock, moment) => this.#advance(lock, moment),
      afterRun: () => this.#planner.prune(this.#stopped),
    });
    this.#spawn(() => this.#followOpenRuns());
    this.#spawn(() => this.#recordDueRun());
  }

  /** Creates a manual run. @returns its moment */
  async request(signal: AbortSignal): Promise<string> {
    for (;;) {
      const nowMs = this.#context.singleton(AgreedClock).nowMs();
      const moment = await requestRun(this.#context, this.schedule.keys, { nowMs, signal });
      if (moment !== null) {
        this.#lanes.onRecorded(moment);
        return moment;
      }
      // A run can be requested only for a schedule that is stored.
      await this.#planner.register(signal);
    }
  }

  /** Starts no further run, and waits for those in progress. */
  async close(): Promise<void> {
    this.#close.abort();
    await this.#running.untilClosed(this.#untilIdle());
  }

  async #untilIdle(): Promise<void> {
    while (this.#tasks.size > 0) await Promise.all(this.#tasks);
  }

  #spawn(step: () => Promise<NextStep>, onEnd?: () => void): void {
    const supervision = { signal: this.#stopped, reporter: this.#reporter };
    const task = supervise(this.#context, supervision, step).then(() => {
      this.#tasks.delete(task);
      onEnd?.();
    });
    this.#tasks.add(task);
  }

  async #followOpenRuns(): Promise<NextStep> {
    const target = { prefix: this.schedule.keys.open };
    await using open = await openMirror(this.#context, target, () => "", { signal: this.#stopped });
    for await (const { puts, deletes } of open.changes()) {
      this.#lanes.onWatched([...puts.keys()].map(momentIn), [...deletes].map(momentIn));
    }
    return "again";
  }

  /** @returns the time until the next run is due, if none is due now */
  async #recordDueRun(): Promise<NextStep> {
    const next = await this.#planner.advance(this.#lanes.openCount, this.#stopped);
    if (next.kind === "wait") return next.delayMs;
    this.#lanes.onRecorded(next.moment);
    return 0;
  }

  /** Makes one attempt, or finishes the run without one. @returns whether the run is finished */
  async #advance(lock: Lock, moment: string): Promise<boolean> {
    const { keys } = this.schedule;
    const signal = this.#stopped;
    if (await this.#planner.maybeSkipLate(moment, signal)) return true;
    const run = new StoredRun(this.#context, keys.runs + moment);
    const record = await run.read(signal);
    if (record === null || isFinal(record)) {
      // Nothing is left to do, so the run must not stay listed as unfinished.
      await this.#context.kv.delete(keys.open + moment, { signal });
      return true;
    }
    if (this.#isGivenUp(record)) return await this.#failAfterCrash(run, record, moment);
    return await this.#attempt(lock, run, moment);
  }

  /** This process has the lock, so a record that says `running` was left by a crash or an outage. */
  #isGivenUp(record: RunRecord): boolean {
    if (record.state !== "running") return false;
    return !this.schedule.isRestartable || crashesOf(this.#context, record) >= CRASHES_MAX;
  }

  /** @returns false if the record has changed since it was read */
  async #failAfterCrash(run: StoredRun, record: RunRecord, moment: string): Promise<boolean> {
    const crashes = record.crashes + 1;
    const times = crashes === 1 ? "once" : `${crashes} times`;
    const error = `its process crashed or lost its lock, ${times}`;
    const failed = { ...record, state: "failed", crashes, error } as const;
    const isFailed = await run.replace(failed, this.#finalWriteOf(moment));
    if (isFailed) this.#reportFailure(new Error(error), moment);
    return isFailed;
  }

  /** @returns whether the run is finished */
  async #attempt(lock: Lock, run: StoredRun, moment: string): Promise<boolean> {
    const { schedule } = this;
    const finalWrite = this.#finalWriteOf(moment);
    using running = this.#running.open();
    const attempt = {
      ...schedule,
      job: (current: ScheduledRun) => running.run(() => schedule.job(current)),
      kind: "schedule",
      mayRetry: (failures: number, isRunning: boolean) =>
        this.#mayRetry(run, moment, failures, isRunning),
      moment: new Date(moment),
      finalWrite,
    } as const;
    const outcome = await runAttempt(this.#context, lock, run, attempt);
    if (outcome.kind === "retry") {
      this.#reportFailure(outcome.error, moment);
      await waitBeforeRetry(this.#context, run, schedule, this.#stopped);
      return false;
    }
    if (outcome.kind === "failed") this.#reportFailure(outcome.error, moment);
    return outcome.kind === "done" || outcome.kind === "failed";
  }

  #mayRetry({ record }: StoredRun, moment: string, failures: number, isRunning: boolean): boolean {
    const { retries, backoffMs, isRestartable, times } = this.schedule;
    if (retries !== null) return failures <= retries;
    if (!isRestartable || record?.isManual || isRunning) return false;
    const nowMs = this.#context.singleton(AgreedClock).nowMs();
    const retryAtMs = nowMs + retryDelayMaxMs(backoffMs, failures);
    const nextMs = times.after(new Date(moment))?.getTime() ?? Number.POSITIVE_INFINITY;
    const isRecent = retryAtMs < Date.parse(moment) + EXTRA_RETRIES_WITHIN_MS;
    return retryAtMs < nextMs && failures <= RETRIES_DEFAULT + (isRecent ? EXTRA_RETRIES : 0);
  }

  /** The write that finishes a run also removes it from the unfinished ones. */
  #finalWriteOf(moment: string) {
    const ops = [op.delete(this.schedule.keys.open + moment)];
    return { signal: this.#stopped, ops, reporter: this.#reporter };
  }

  #reportFailure(error: unknown, moment: string): void {
    const { name, onError } = this.schedule;
    const run = { name, moment: new Date(moment) };
    if (onError !== undefined) {
      this.#reporter.callOnError(() => onError(error, run));
      return;
    }
    const description = this.#failures.maybeDescribe(error, this.#context.runtime.clock.nowMs());
    const event = `the job ${JSON.stringify(name)} of ${run.moment.toISOString()} failed`;
    if (description !== null) warn("CONCLAVE_JOB", `${event}: ${description}`);
  }
}
