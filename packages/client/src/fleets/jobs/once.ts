import type { ClientContext } from "../../etcd/context.ts";
import type { KeyCodec } from "../../etcd/kv/typed-key.ts";
import { AgreedClock } from "../../etcd/session/agreed-clock.ts";
import { revokeKeptLease } from "../../etcd/session/kept-lease.ts";
import { isFromCallback } from "../../lifecycle/callback-errors.ts";
import { FailureLog } from "../../lifecycle/failure-log.ts";
import { runAsSection } from "../../lifecycle/work-context.ts";
import { isSessionExpiry } from "../../ownership/acquisition/acquisition.ts";
import { Locks } from "../../recipes/locks/locks.ts";
import type { Lock } from "../../recipes/locks/options.ts";
import { must, type Rules } from "../../support/arguments/arguments.ts";
import {
  CALL_RULES,
  type CallOptions,
  type Duration,
  leaseTtlMs,
  limitsOf,
} from "../../support/arguments/limits.ts";
import { inDoubt } from "../../support/async/abort.ts";
import { ConclaveError } from "../../support/errors/errors.ts";
import { warn } from "../../support/errors/warn.ts";
import { isOutage, retry } from "../../support/runtime/retry.ts";
import {
  acquireRunLock,
  CRASHES_MAX,
  forRuns,
  jobRetries,
  runAttempt,
  waitBeforeRetry,
} from "./attempt.ts";
import { maybeExpire, sweepIfDue } from "./expiry.ts";
import { onceKeys } from "./format.ts";
import type { JobRun } from "./job-run.ts";
import { ResultCodec } from "./result-codec.ts";
import { StoredRun } from "./stored-run.ts";

/**
 * Options of {@link Client.once}.
 *
 * @example
 * ```ts
 * const stop = new AbortController();
 * const total = await client.once("import/2026-12", async () => 42, {
 *   signal: stop.signal,
 *   timeout: "10m", // for the wait and the import together
 *   retries: 3,
 *   backoff: "5s",
 *   keep: "30d", // then it may run again
 *   codec: {
 *     encode: (count: number) => String(count),
 *     decode: (bytes) => Number(new TextDecoder().decode(bytes)),
 *   },
 * });
 * console.log(total); // 42
 * ```
 */
export interface OnceOptions<Result = unknown> {
  /** Converts the result to and from text. Default: JSON, with exact bigints. */
  readonly codec?: KeyCodec<Result> | undefined;
  /** Attempts after the first, if the function throws. Default 0. */
  readonly retries?: number | undefined;
  /**
   * The delay before the first retry. It doubles up to a minute, and each delay is shortened at
   * random by up to half. Default `"1s"`.
   */
  readonly backoff?: Duration | undefined;
  /** How long the record of the result or the failure is kept. Default: until {@link Client.forgetOnce}. */
  readonly keep?: Duration | undefined;
  /** The time limit for the whole call: waiting for another process, and running the function. Default: none. */
  readonly timeout?: Duration | undefined;
  /** Ends the wait, and tells a run in this process to stop. Another caller then starts it again. */
  readonly signal?: AbortSignal | undefined;
}

const RULES: Rules<OnceOptions> = { ...CALL_RULES, codec: 0, retries: 0, backoff: 0, keep: 0 };

/** The largest stored result. Escaping can double it, and etcd accepts 1.5 MiB in one request. */
const RESULT_BYTES_MAX = 512 * 1024;

/** See {@link Client.once}. Deadlock detection needs an `await` at every step from here to the lock request. */
export async function once<Result>(
  context: ClientContext,
  name: string,
  job: (run: JobRun) => Result | Promise<Result>,
  options: OnceOptions<Result>,
): Promise<Result> {
  must(typeof job === "function", "body", "a function (the options come after it)", job);
  let hasRun = false;
  const start = (run: JobRun): Result | Promise<Result> => {
    hasRun = true;
    return job(run);
  };
  try {
    return await runOrWait(context, name, start, options);
  } catch (error) {
    throw hasRun && !isFromCallback(error) ? inDoubt(error, "the function has run") : error;
  }
}

async function runOrWait<Result>(
  context: ClientContext,
  name: string,
  job: (run: JobRun) => Result | Promise<Result>,
  options: OnceOptions<Result>,
): Promise<Result> {
  const limits = limitsOf(options, RULES);
  const { runtime } = context;
  const { clock } = runtime;
  const retries = jobRetries(options);
  const codec = new ResultCodec(options.codec, RESULT_BYTES_MAX);
  const keepMs = options.keep === undefined ? undefined : leaseTtlMs(options.keep, "keep");
  const keys = onceKeys(name);
  const deadlineMs = limits.timeoutMs === undefined ? null : clock.nowMs() + limits.timeoutMs;
  using limit = context.limit(`once ${JSON.stringify(name)}`, limits);
  const { signal } = limit;
  const run = new StoredRun(context, keys.record);
  await run.read(signal);
  const expire = () => maybeExpire(context, run.pair, { keepMs: keepMs ?? 0, signal });
  if (await retry(runtime, { signal }, expire)) await run.read(signal);
  if (keepMs !== undefined && run.record?.state !== "done") {
    // Other callers judge the record's age by the time that this one writes.
    await retry(runtime, { signal }, () =>
      context.singleton(AgreedClock).check(keys.record, signal),
    );
  }
  const calledAt = run.revision;
  // A failure counts only for the callers that waited for it. A later call tries again.
  const isSettled = ({ record, modRevision } = run) =>
    record?.state === "done" || (record?.state === "failed" && modRevision > calledAt);

  while (!isSettled()) {
    // If the record has changed since it was read, the attempt's first write finds that out.
    const tryLock = () => new Locks(context).try(keys.lock, { signal, label: name });
    const retryIf = (error: unknown) => isOutage(error) || isSessionExpiry(error);
    const free = forRuns(await retry(runtime, { signal, retryIf }, tryLock));
    await using lock = free ?? (await waitForRunner(context, name, run, signal));
    if (free === null) await run.read(signal);
    if (lock === null || isSettled()) continue;
    if (keepMs !== undefined) sweepIfDue(context, keepMs).catch(() => {});
    const outcome = await runAttempt(context, lock, run, {
      ...{ kind: "once", name, moment: new Date(0), job, codec },
      mayRetry: (failures: number) => failures <= retries.retries,
      timeoutMs: deadlineMs === null ? undefined : Math.max(0, deadlineMs - clock.nowMs()),
      cancel: limits.signal,
      isRestartable: true,
      finalWrite: { signal, keepMs },
    });
    if (outcome.kind === "retry") {
      context.singleton(RetryWarnings).report(name, outcome.error);
      await waitBeforeRetry(context, run, retries, signal);
    }
    if (outcome.kind === "failed") throw outcome.error;
    const isCancelled = signal.aborted || lock.section.stages.hasReached("grace");
    const isLastCrash = (run.record?.crashes ?? 0) + 1 >= CRASHES_MAX;
    if (outcome.kind === "interrupted" && (isCancelled || isLastCrash)) throw outcome.error;
    // A function that returns after its loss finds that another process has taken over.
    const loss = outcome.kind === "superseded" && !isSettled() ? lock.loss() : null;
    if (loss !== null && isLastCrash) throw loss;
  }
  const record = run.record!;
  // Likewise for a result that could not be stored. The work is done, so later callers proceed.
  if (record.error !== undefined && run.modRevision <= calledAt) return undefined as Result;
  if (record.state === "done") return codec.decode(name, record);
  const where = `attempt ${record.attempt}, by process ${record.pid} on ${record.host}`;
  const message = `${JSON.stringify(name)} failed in ${where}: ${record.error}`;
  throw new ConclaveError("ABORTED", "unknown", message);
}

/** The caller gets only the last error. All calls share one log, as their names are unbounded. */
class RetryWarnings {
  readonly #failures = new FailureLog();

  report(name: string, error: unknown): void {
    const description = this.#failures.maybeDescribe(error);
    const event = `the job ${JSON.stringify(name)} failed and will be retried`;
    if (description !== null) warn("CONCLAVE_JOB", `${event}: ${description}`);
  }
}

/** Waits for the lock. @returns null if the run finishes first */
async function waitForRunner(
  context: ClientContext,
  label: string,
  run: StoredRun,
  signal: AbortSignal,
): Promise<Lock | null> {
  const finished = new AbortController();
  const finish = () => finished.abort();
  run.untilFinal(finished.signal).then(finish, finish);
  try {
    const { lock } = onceKeys(label);
    return await acquireRunLock(context, { lock, label }, finished.signal, signal);
  } finally {
    finish();
  }
}

/** See {@link Client.forgetOnce}. */
export async function forgetOnce(
  context: ClientContext,
  name: string,
  options: CallOptions,
): Promise<boolean> {
  const section = context.lifecycle.openCall();
  const run = () => forgetUnderLock(context, name, options);
  // Its lock request belongs to the call, and so continues during a grace period.
  return await (section === null ? run() : runAsSection(section, run));
}

async function forgetUnderLock(
  context: ClientContext,
  name: string,
  options: CallOptions,
): Promise<boolean> {
  using limit = context.limit(`forgetting ${JSON.stringify(name)}`, limitsOf(options));
  const { signal } = limit;
  const keys = onceKeys(name);
  await using lock = forRuns(await new Locks(context).try(keys.lock, { signal, label: name }));
  if (lock === null) {
    const message = `${JSON.stringify(name)} is running; wait for it to finish, then forget it`;
    throw new ConclaveError("FAILED_PRECONDITION", "not-applied", message);
  }
  const { leaseId = 0n } = (await context.kv.get(keys.record, { signal })) ?? {};
  const { deleted } = await lock.kv.delete(keys.record, { signal });
  if (leaseId !== 0n) await revokeKeptLease(context, leaseId, signal).catch(() => {});
  return deleted > 0;
}
