import { OperationLimit, onAbort } from "../abort.ts";
import { must } from "../arguments.ts";
import type { ClientContext } from "../context.ts";
import { type CallOptions, limitsOf } from "../limits.ts";
import { openMirror } from "../mirror/mirror.ts";
import { scheduleKeys } from "./keys.ts";
import { Moments } from "./moments.ts";
import { type Job, OpenRuns } from "./open-runs.ts";
import { persist } from "./persist.ts";
import { lastRuns, type RunReport, type RunsOptions, reportOf } from "./reports.ts";
import { ResultStore } from "./result.ts";
import type { Scheduling } from "./schedule.ts";
import { type ScheduleOptions, scheduleTerms } from "./schedule-options.ts";
import { Timetable } from "./timetable.ts";
import { FinalRecord } from "./turn.ts";

/** Longest stored result of a run, bytes: a hundred of them are kept. */
const RESULT_BYTES_MAX = 16 * 1024;

/** A schedule at work in this process: records moments when they come, and runs what is recorded. */
class Scheduler<Result> implements Scheduling {
  readonly #context: ClientContext;
  readonly #keys: ReturnType<typeof scheduleKeys>;
  readonly #stopping = new AbortController();
  readonly #moments: Moments;
  readonly #runs: OpenRuns<Result>;
  /** Rejects with what trying again cannot mend. */
  readonly #over: Promise<void>;

  /** @throws TypeError or RangeError for a wrong argument */
  constructor(
    context: ClientContext,
    name: string,
    cron: string,
    job: Job<Result>,
    options: ScheduleOptions<Result>,
  ) {
    must(typeof job === "function", "job", "a function, after the cron pattern", job);
    const terms = scheduleTerms(options as ScheduleOptions<never>);
    const timetable = new Timetable(cron, options.timezone);
    const results = new ResultStore(options.codec, RESULT_BYTES_MAX);
    this.#context = context;
    this.#keys = scheduleKeys(name);
    const { signal: stopping } = this.#stopping;
    this.#moments = new Moments(context, name, this.#keys, timetable, terms);
    this.#runs = new OpenRuns(context, {
      ...{ name, keys: this.#keys, terms, results, job, stopping },
      onOver: () => this.#moments.clean(stopping),
    });
    const stop = () => this.#stopping.abort();
    const stops = [terms.signal, context.lifecycle.signal, context.closed].map((signal) =>
      onAbort(signal, stop),
    );
    this.#over = this.#work(name).finally(() => {
      for (const stopListening of stops) stopListening();
    });
  }

  next(): Date | null {
    return this.#moments.next();
  }

  runs(options: RunsOptions): Promise<readonly RunReport[]> {
    return lastRuns(this.#context, this.#keys, options);
  }

  /** Records a run for now, which whoever is free begins, and waits for its end. */
  async runNow(options: CallOptions): Promise<RunReport> {
    const { runtime, kv } = this.#context;
    using limit = new OperationLimit(runtime.clock, "the run", limitsOf(options));
    const { signal } = limit;
    const moment = await this.#moments.recordNow(signal);
    this.#runs.begin(moment);
    const key = `${this.#keys.runs}${moment}`;
    for (;;) {
      const { items, revision } = await kv.getAll({ key }, { signal });
      const report = items[0] && reportOf(items[0]);
      if (report !== undefined && report.state !== "due" && report.state !== "running") {
        return report;
      }
      using final = new FinalRecord(this.#context, key, revision);
      await final.until(signal);
    }
  }

  async stop(): Promise<void> {
    this.#stopping.abort();
    await this.#over;
  }

  async #work(name: string): Promise<void> {
    const { signal: stopping } = this.#stopping;
    const following = persist(this.#context, name, stopping, async () => {
      await using open = await openMirror(this.#context, { prefix: this.#keys.open }, () => "", {
        signal: stopping,
      });
      await this.#runs.follow(open);
      return 0;
    });
    let isIntroduced = false;
    const recording = persist(this.#context, name, stopping, async () => {
      if (!isIntroduced) await this.#moments.introduce(stopping);
      isIntroduced = true;
      const done = await this.#moments.advance(this.#runs.count, stopping);
      if (typeof done === "number") return done;
      this.#runs.begin(done);
      return 0;
    });
    await Promise.all([following, recording]).finally(() => this.#stopping.abort());
    await this.#runs.untilIdle();
  }
}

/**
 * @param call made where the user has called for the schedule: by now that call is over, and an error would tell of this file alone
 * @throws TypeError or RangeError for a wrong argument
 */
export function openScheduler<Result>(
  context: ClientContext,
  name: string,
  cron: string,
  job: Job<Result>,
  options: ScheduleOptions<Result>,
  call: Error,
): Scheduler<Result> {
  try {
    return new Scheduler(context, name, cron, job, options);
  } catch (error) {
    const [, , ...callers] = (call.stack ?? "").split("\n"); // without its message and the SDK's own method
    if (error instanceof Error) error.stack = [String(error), ...callers].join("\n");
    throw error;
  }
}
