import type { KeyCodec } from "../../etcd/kv/typed-key.ts";
import { checkOptions, must, mustCount, type Rules } from "../../support/arguments/arguments.ts";
import { type Duration, durationMs, timeoutMsOf } from "../../support/arguments/limits.ts";

/** Options of {@link Client.queue}. Producers and workers should pass the same ones. */
export interface QueueOptions<T> {
  /** A Standard Schema (zod, valibot, arktype and others) or two functions, as for {@link Client.key}. Default: unchecked JSON. */
  readonly codec?: KeyCodec<T> | undefined;
  /** The minimum time for which the id of a finished job stays reserved. 0 frees it at once. Default `"1h"`. */
  readonly keep?: Duration | undefined;
}

/** Options of {@link Queue.work}. */
export interface WorkOptions {
  /** The maximum number of jobs that this worker runs concurrently. Default 1. */
  readonly concurrency?: number | undefined;
  /**
   * Attempts after the first, before a job becomes a dead letter. An attempt that a shutdown or an outage ended does not count,
   * and one whose worker died counts only if the job ran in isolation. With 0, a job starts again only if its handler threw in a
   * shutdown. Default 4.
   */
  readonly retries?: number | undefined;
  /**
   * The delay before the first retry, which doubles with each retry up to an hour; or a function that returns each delay. Its
   * `attempt` counts only the attempts that count against `retries`. Default `"1s"`.
   */
  readonly backoff?: Duration | ((attempt: number, error: unknown) => Duration) | undefined;
  /**
   * How long a handler may run. After that, `job.signal` and `job.lost` abort, the attempt fails with TIMEOUT, and the worker takes
   * the next job even if the handler ignores the signal. Default: no limit.
   */
  readonly timeout?: Duration | undefined;
  /**
   * Receives the worker's own errors, such as a denied permission or a full store; the worker keeps
   * retrying. Outages are not reported, and a handler's errors are stored with its job. Default: a
   * process warning for each kind of error, including those of the handler.
   */
  readonly onError?: ((error: unknown) => unknown) | undefined;
}

export interface ResolvedWorkOptions {
  readonly concurrency: number;
  readonly retries: number;
  /** The delay after the attempt with this number. Throws if the user's function does. */
  readonly backoffMs: (attempt: number, error: unknown) => number;
  readonly timeoutMs: number | null;
  readonly onError: WorkOptions["onError"];
}

const QUEUE_RULES: Rules<QueueOptions<unknown>> = { codec: 0, keep: 0 };
const WORK_RULES: Rules<WorkOptions> = {
  concurrency: "number",
  retries: "number",
  backoff: 0,
  timeout: 0,
  onError: "function",
};
const BACKOFF_MAX_MS = 3_600_000;

/** @throws TypeError, RangeError */
export function keepMsOf<T>(options: QueueOptions<T>): number {
  checkOptions(options, QUEUE_RULES);
  return durationMs(options.keep ?? "1h", "keep");
}

/** @throws TypeError, RangeError */
export function resolveWorkOptions(options: WorkOptions): ResolvedWorkOptions {
  checkOptions(options, WORK_RULES);
  const { concurrency = 1, retries = 4, backoff = "1s" } = options;
  mustCount(concurrency >= 1, "concurrency", "at least 1", concurrency);
  mustCount(retries >= 0, "retries", "at least 0", retries);
  const timeoutMs = options.timeout === undefined ? null : timeoutMsOf(options.timeout);
  mustCount(timeoutMs !== 0, "timeout", "greater than 0", options.timeout);
  const onError = options.onError ?? undefined;
  return { concurrency, retries, backoffMs: backoffOf(backoff), timeoutMs, onError };
}

function backoffOf(backoff: NonNullable<WorkOptions["backoff"]>): ResolvedWorkOptions["backoffMs"] {
  if (typeof backoff === "function") {
    return (attempt, error) => durationMs(backoff(attempt, error), "backoff");
  }
  const isDuration = typeof backoff === "string" || typeof backoff === "number";
  must(isDuration, "backoff", "a duration or a function", backoff);
  const firstMs = durationMs(backoff, "backoff");
  // The exponent is capped because 0 * Infinity is NaN.
  return (attempt) =>
    Math.max(firstMs, Math.min(BACKOFF_MAX_MS, firstMs * 2 ** Math.min(attempt - 1, 64)));
}
