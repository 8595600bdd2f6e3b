import type { KeyCodec } from "../../etcd/kv/typed-key.ts";
import { checkOptions, must, mustCount, type Rules } from "../../support/arguments/arguments.ts";
import { type Duration, timeoutMsOf } from "../../support/arguments/limits.ts";
import { type JobRetries, jobRetries } from "./attempt.ts";
import { CronTimes } from "./cron-times.ts";
import { type ScheduleKeys, scheduleKeys } from "./format.ts";
import type { ScheduledRun } from "./job-run.ts";
import { ResultCodec } from "./result-codec.ts";
import {
  refuseAmbiguousTimezone,
  refuseAwsPattern,
  warnOfDefaultTimezone,
} from "./schedule-checks.ts";

/** Which missed runs are executed late. A run is missed if no process was available, or an earlier run was still in progress. */
export type Missed = "none" | "latest" | "all";

/**
 * Options of {@link Client.schedule}. All processes that share a schedule should pass the same options.
 *
 * @example
 * ```ts
 * const stop = new AbortController();
 * await using invoices = client.schedule("invoices", "0 3 1 * *", async () => 12, {
 *   signal: stop.signal,
 *   timezone: "Europe/Berlin",
 *   missed: "all", // a missed month is made up for
 *   overlap: false,
 *   retries: 3,
 *   backoff: "1m",
 *   timeout: "1h", // for each attempt
 *   crashed: "rerun",
 *   history: 24, // two years
 *   codec: { encode: (count: number) => `${count}`, decode: (bytes) => Number(`${bytes}`) },
 *   onError: (error, run) => console.error(`${run.name} of ${run.moment.toISOString()}`, error),
 * });
 * console.log(await invoices.next());
 * ```
 */
export interface ScheduleOptions<Result = unknown> {
  /** The IANA time zone of the pattern. Default `"UTC"`, on every machine. */
  readonly timezone?: string | undefined;
  /**
   * What happens to runs that were missed during a deploy or an outage or, without `overlap`, during another run.
   * - `"none"`: they are skipped, at once during another run, and otherwise when a minute late
   * - `"latest"` (the default): the most recent one runs as soon as possible
   * - `"all"`: all of them run, in order unless `overlap` is set
   */
  readonly missed?: Missed | undefined;
  /**
   * Whether a run may start while another is in progress in any process. Default false. Even then,
   * a job that continues after losing its lock or exceeding its `timeout` can overlap the next.
   */
  readonly overlap?: boolean | undefined;
  /**
   * Attempts after the first, if the job throws or times out. Default: 4, and up to 6 more while
   * the run is less than five minutes old, as long as the next run is not due. None for a manual
   * run, for an attempt that still runs after its `timeout`, or with `crashed: "leave"`.
   */
  readonly retries?: number | undefined;
  /**
   * The delay before the first retry. It doubles up to a minute, and each delay is shortened at
   * random by up to half. Default `"1s"`.
   */
  readonly backoff?: Duration | undefined;
  /**
   * The time limit for one attempt. Its signal then aborts, and ten seconds later it counts as failed even if the job continues. Default:
   * none.
   */
  readonly timeout?: Duration | undefined;
  /**
   * What happens to a run whose process crashed, lost its lock or was told to stop. `"rerun"` (the default) starts it again,
   * until it has crashed five times. `"leave"` records it as failed, for jobs that must not start twice.
   */
  readonly crashed?: "rerun" | "leave" | undefined;
  /** The number of run records that are kept. 10 to 10,000; default 100. */
  readonly history?: number | undefined;
  /** Converts results to text. Default: JSON. */
  readonly codec?: KeyCodec<Result> | undefined;
  /**
   * Called for each failed attempt, in the process that ran it. Also called for errors that the schedule retries in the
   * background, such as a wrong password; `run.moment` is then the current time.
   * Default: a process warning.
   */
  readonly onError?:
    | ((error: unknown, run: Pick<ScheduledRun, "name" | "moment">) => void)
    | undefined;
  /** Closes the schedule in this process, and tells a run in progress here to stop. See `crashed` for what follows. */
  readonly signal?: AbortSignal | undefined;
}

const RULES: Rules<ScheduleOptions> = {
  timezone: 0,
  missed: ["none", "latest", "all"],
  overlap: 0,
  retries: 0,
  backoff: 0,
  timeout: 0,
  crashed: ["rerun", "leave"],
  history: 0,
  codec: 0,
  onError: "function",
  signal: "signal",
};

/** With fewer records, a clock that is briefly wrong would raise the floor into the future. Count. */
const HISTORY_MIN = 10;
const HISTORY_MAX = 10_000;
/** The largest stored result of one run. */
const RESULT_BYTES_MAX = 16 * 1024;

export type Job<Result> = (run: ScheduledRun) => Result | Promise<Result>;

/** The validated arguments of {@link Client.schedule}. */
export interface ResolvedSchedule<Result> extends Pick<JobRetries, "backoffMs"> {
  /** Null: the default, which depends on the run. */
  readonly retries: number | null;
  readonly name: string;
  readonly keys: ScheduleKeys;
  readonly times: CronTimes;
  readonly job: Job<Result>;
  readonly codec: ResultCodec<Result>;
  readonly missed: Missed;
  readonly overlap: boolean;
  readonly timeoutMs: number | undefined;
  readonly isRestartable: boolean;
  readonly history: number;
  readonly onError: ScheduleOptions["onError"];
  readonly cancel: AbortSignal | undefined;
}

/** @throws TypeError, RangeError */
export function resolveSchedule<Result>(
  name: string,
  cron: string,
  job: Job<Result>,
  options: ScheduleOptions<Result>,
): ResolvedSchedule<Result> {
  const afterName = 'a pattern such as "0 3 * * *" (the first argument is the schedule\'s name)';
  must(typeof cron !== "function", "cron", afterName, cron);
  must(typeof job === "function", "job", "a function (the argument after the cron pattern)", job);
  checkOptions(options, RULES);
  const { missed = "latest", overlap = false, history = 100, timeout, onError } = options;
  must(typeof overlap === "boolean", "overlap", "a boolean", overlap);
  const isCount = Number.isSafeInteger(history) && history >= HISTORY_MIN && history <= HISTORY_MAX;
  mustCount(isCount, "history", `an integer from ${HISTORY_MIN} to ${HISTORY_MAX}`, history);
  const times = new CronTimes(cron, options.timezone);
  if (options.timezone === undefined) warnOfDefaultTimezone(name, times);
  refuseAmbiguousTimezone(name, times);
  refuseAwsPattern(name, times);
  return {
    ...{ name, job, times, missed, overlap, history, ...jobRetries(options) },
    retries: options.retries ?? null,
    timeoutMs: timeout === undefined ? undefined : timeoutMsOf(timeout),
    codec: new ResultCodec(options.codec, RESULT_BYTES_MAX),
    keys: scheduleKeys(name),
    isRestartable: options.crashed !== "leave",
    onError: onError ?? undefined,
    cancel: options.signal,
  };
}
