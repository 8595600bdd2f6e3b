/** One attempt of a job under its lock: the part that `once` and schedules share. */

import type { ClientContext } from "../../etcd/context.ts";
import { withPurpose } from "../../etcd/kv/compare.ts";
import type { Op } from "../../etcd/kv/op.ts";
import { AgreedClock } from "../../etcd/session/agreed-clock.ts";
import { refuseLazy, unfinishedWorkError } from "../../lifecycle/lazy-results.ts";
import { OwnershipSignal } from "../../lifecycle/ownership-signal.ts";
import { runCallback, startTimeout } from "../../lifecycle/run-callback.ts";
import { endWithShutdown, failIfRefused } from "../../lifecycle/work-context.ts";
import { Locks } from "../../recipes/locks/locks.ts";
import type { Lock } from "../../recipes/locks/options.ts";
import { runHeld } from "../../recipes/locks/task-holds.ts";
import { mustCount } from "../../support/arguments/arguments.ts";
import { type Duration, durationMs, FOREVER } from "../../support/arguments/limits.ts";
import { JointSignal, pause } from "../../support/async/abort.ts";
import { ConclaveError, hasCode, LockLostError } from "../../support/errors/errors.ts";
import { warn } from "../../support/errors/warn.ts";
import { type ObservedJob, runObserved } from "../../support/observe/diagnostics.ts";
import { Backoff, retry } from "../../support/runtime/retry.ts";
import { originOf } from "../../support/runtime/runtime.ts";
import { DUE, type RunRecord } from "./format.ts";
import { jobRun, type ScheduledRun } from "./job-run.ts";
import { isDueToOutage } from "./outage-errors.ts";
import type { ResultCodec } from "./result-codec.ts";
import type { StoredRun, WriteOptions } from "./stored-run.ts";

/** How long a job may take to stop after its timeout, ms. Then it is abandoned, and other runs proceed. */
const OVERRUN_MS = 10_000;
/** The longest delay between retries, unless `backoff` is longer, ms. */
const RETRY_DELAY_MAX_MS = 60_000;
/** Crashes after which a run is not started again, because it is probably their cause. Count. */
export const CRASHES_MAX = 5;
/** The maximum length of a stored error message. Characters. */
const ERROR_TEXT_MAX = 2_000;

/**
 * The crashes of a run, for a process that has its lock. A record that still says `running` was left
 * by one more, unless an outage has cost this client a session since that attempt started.
 */
export function crashesOf(context: ClientContext, record: RunRecord): number {
  if (record.state !== "running") return record.crashes;
  const ageMs = context.singleton(AgreedClock).nowMs() - Date.parse(record.startedAt ?? "");
  return record.crashes + (context.sessions.sinceOutageMs < ageMs ? 0 : 1);
}

export interface JobRetries {
  readonly retries: number;
  readonly backoffMs: number;
}

/** @throws TypeError, RangeError */
export function jobRetries(options: {
  retries?: number | undefined;
  backoff?: Duration | undefined;
}): JobRetries {
  const { retries = 0, backoff = "1s" } = options;
  mustCount(Number.isSafeInteger(retries) && retries >= 0, "retries", "at least 0", retries);
  return { retries, backoffMs: durationMs(backoff, "backoff") };
}

export function retryDelayMaxMs(backoffMs: number, failures: number): number {
  return Math.min(backoffMs * 2 ** (failures - 1), Math.max(RETRY_DELAY_MAX_MS, backoffMs));
}

/** Waits before the retry of a failed run. The delay follows from the record, because any process may make the retry. */
export async function waitBeforeRetry(
  { runtime: { clock, prng }, lifecycle }: ClientContext,
  { record }: StoredRun,
  { backoffMs }: Pick<JobRetries, "backoffMs">,
  signal: AbortSignal,
): Promise<void> {
  const delayMs = retryDelayMaxMs(backoffMs, record?.failures || 1);
  using stop = new JointSignal(signal);
  endWithShutdown(lifecycle, stop);
  await pause(clock, new Backoff(prng, delayMs, delayMs).nextDelayMs(), stop.signal);
}

/**
 * Waits for the lock of a run, through any outage, so that this process takes over if the current one crashes.
 * @returns null if `finished` aborts first
 * @throws the reason of `signal`; DeadlockError; ConclaveError if the request is refused
 */
export async function acquireRunLock(
  context: ClientContext,
  { lock, label }: { readonly lock: string; readonly label: string },
  finished: AbortSignal,
  signal: AbortSignal,
): Promise<Lock | null> {
  using stop = new JointSignal(signal, finished);
  try {
    const options = { signal: stop.signal, timeout: FOREVER, label };
    return forRuns(await new Locks(context).acquire(lock, options));
  } catch (error) {
    if (signal.aborted && hasCode(error, "TIMEOUT")) throw error; // It also names the holder.
    signal.throwIfAborted();
    if (finished.aborted) return null;
    throw error;
  }
}

export interface Attempt<Result> {
  /** Whether the job starts again after it has failed this often. `isRunning`: it has ignored its timeout. */
  readonly mayRetry: (failures: number, isRunning: boolean) => boolean;
  readonly kind: ObservedJob["kind"];
  readonly name: string;
  readonly moment: Date;
  readonly job: (run: ScheduledRun) => Result | Promise<Result>;
  readonly codec: ResultCodec<Result>;
  readonly timeoutMs: number | undefined;
  /** The user's signal, which tells the job to stop. */
  readonly cancel: AbortSignal | undefined;
  /** Whether a job that was told to stop may start again. If not, it has failed. */
  readonly isRestartable: boolean;
  /** For the write that makes the record final. Its `signal` applies to all writes. */
  readonly finalWrite: WriteOptions;
}

/**
 * - `done`: the job returned, and its result is recorded
 * - `failed`: it threw or timed out, and is not retried
 * - `retry`: it threw or timed out, and has retries left
 * - `interrupted`: it lost its lock or was told to stop; any process may start it again
 * - `superseded`: another process has changed the record
 */
type AttemptOutcome =
  | { readonly kind: "done" | "superseded" }
  | { readonly kind: "failed" | "retry" | "interrupted"; readonly error: unknown };

/** The run deals with the loss of its lock, so the release is quiet. */
export function forRuns<Held extends Lock | null>(lock: Held): Held {
  if (lock !== null) lock.isLossSeen = true;
  return lock;
}

const SUPERSEDED: AttemptOutcome = { kind: "superseded" };

/**
 * Records the start of an attempt, runs the job and records the outcome. The outcome needs no lock, only an unchanged record:
 * a job that ends during an outage is recorded afterwards, unless another process has taken over.
 * Requires: `lock` is held, and `run` has been read.
 * @throws ConclaveError if the record cannot be written
 */
export async function runAttempt<Result>(
  context: ClientContext,
  lock: Lock,
  run: StoredRun,
  attempt: Attempt<Result>,
): Promise<AttemptOutcome> {
  const { kind, name, moment, finalWrite } = attempt;
  const { signal } = finalWrite;
  const now = () => new Date(context.singleton(AgreedClock).nowMs()).toISOString();
  const previous = run.record ?? DUE;
  const started: RunRecord = {
    state: "running",
    attempt: previous.attempt + 1,
    failures: previous.state === "failed" ? 0 : previous.failures,
    crashes: crashesOf(context, previous),
    ...(previous.isManual && { isManual: true }),
    ...originOf(context.runtime),
    fence: lock.fence.revision,
    startedAt: now(),
  };
  // A record without `keep` is permanent, so it must not take the reserve that the guards would give it.
  const purpose = kind === "once" && finalWrite.keepMs === undefined ? "optional" : undefined;
  if (!(await run.replace(started, { guards: lock.guards, signal, purpose }))) return SUPERSEDED;
  const finish = async (changes: Partial<RunRecord>, write: WriteOptions, end: AttemptOutcome) => {
    const record = { ...started, endedAt: now(), ...changes };
    return (await run.replace(record, { ...write, purpose: "finishing" })) ? end : SUPERSEDED;
  };
  const handBack = async (error: unknown, keepMs?: number): Promise<AttemptOutcome> => {
    const due = { ...started, state: "due", endedAt: now() } as const;
    // As a guard, so that a full index accepts it, and a full store does not make it wait.
    const guards = [withPurpose(lock.key, "finishing")];
    await run.replace(due, { signal, keepMs, guards }).catch(() => {});
    return { kind: "interrupted", error };
  };

  const { clock } = context.upkeep.runtime;
  const { timeoutMs = Number.POSITIVE_INFINITY } = attempt;
  const late = () =>
    `${JSON.stringify(name)} ran for longer than its timeout of ${Math.round(timeoutMs)} ms`;
  const timeout = attempt.timeoutMs === undefined ? null : startTimeout(clock, timeoutMs, late);
  const cancel = attempt.cancel ?? context.closed;
  using stop = OwnershipSignal.following(lock.ending, cancel, timeout?.signal ?? cancel);
  const committed: Op<unknown>[] = [];
  const facts = { name, attempt: started.attempt };
  let hasTakenSignal = false;
  const takeSignal = (): AbortSignal => {
    hasTakenSignal = true;
    return stop.signal;
  };
  stop.startGuard();
  const current = jobRun({ ...facts, moment, lock }, takeSignal, committed);
  let unfinished: TypeError | null = null;
  const call = () =>
    failIfRefused(async () => {
      const value = refuseLazy(await attempt.job(current), "job", name);
      unfinished = unfinishedWorkError(value, "job", name);
      if (unfinished !== null) throw unfinished;
      // It may have returned only because it was told to stop.
      const wasTold = (hasTakenSignal && stop.hasAborted) || lock.wasToldToStop;
      if (wasTold) throw stop.internalSignal.reason;
      return value;
    });
  const job = () => runObserved({ ...facts, kind }, call);
  const held = () => {
    lock.assert(); // The response to the write may have been late.
    return runHeld(lock, job);
  };
  const endLimit = lock.limitBlocks(timeoutMs);
  const end = await runCallback(clock, held, timeout?.signal ?? null, OVERRUN_MS);
  endLimit();
  timeout?.cancel();
  const wasAskedToStop = stop.internalSignal.aborted || lock.section.stages.hasReached("grace");
  // Tasks that the job has left running must not work beside the next attempt.
  stop.abort(() => endOfAttempt(name));
  if (end.kind === "overran") {
    const warning = `${late()} and did not stop within ${OVERRUN_MS / 1_000} s; it may still be running`;
    warn("CONCLAVE_JOB", warning);
  }
  if (end.kind !== "returned") {
    const isLate = timeout?.signal.aborted ?? false;
    const error: unknown = isLate || end.kind === "overran" ? timeout?.signal.reason : end.error;
    const loss = isLate ? null : lock.loss();
    if (loss !== null) {
      const hasExpired = loss instanceof LockLostError && loss.reason === "expired";
      const isOutage = hasExpired && context.connection.outage !== null;
      if (isOutage && attempt.isRestartable) return await handBack(error);
      // The record stays "running", so that the next process counts a crash.
      return { kind: "interrupted", error };
    }
    const wasStopped = !isLate && wasAskedToStop;
    if (wasStopped && attempt.isRestartable && unfinished === null) {
      // A caller that has cancelled may never use the name again.
      const keepMs = attempt.cancel?.aborted ? finalWrite.keepMs : undefined;
      return await handBack(error, keepMs);
    }
    const text = error instanceof Error ? `${error.name}: ${error.message}` : String(error);
    const failures = started.failures + (isDueToOutage(context, error) ? 0 : 1);
    const failure = { failures, error: text.slice(0, ERROR_TEXT_MAX) };
    // A job without retries is not started again after an outage either.
    const mayRetry = attempt.mayRetry(Math.max(1, failures), end.kind === "overran");
    return await (wasStopped || unfinished !== null || !mayRetry
      ? finish({ ...failure, state: "failed" }, finalWrite, { kind: "failed", error })
      : finish({ ...failure, state: "due" }, { signal }, { kind: "retry", error }));
  }
  // The job's last writes must not be undone by an earlier one. The result is recorded even if this is refused.
  const cancelAbandoned = () => lock.kv.writes.cancelAbandoned({ signal });
  if (committed.length > 0)
    await retry(context.runtime, { signal }, cancelAbandoned).catch(() => {});
  const write = { ...finalWrite, ops: [...(finalWrite.ops ?? []), ...committed] };
  const result = attempt.codec.encode(end.value);
  return await finish({ state: "done", ...result }, write, { kind: "done" });
}

const endOfAttempt = (name: string): ConclaveError =>
  new ConclaveError("CLOSED", "not-applied", `the attempt of ${JSON.stringify(name)} has ended`);
