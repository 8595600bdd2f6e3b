import { OperationLimit, pause } from "../abort.ts";
import { must, mustCount, type Rules } from "../arguments.ts";
import type { ClientContext } from "../context.ts";
import { ConclaveError } from "../errors.ts";
import type { KeyCodec } from "../kv/typed-key.ts";
import {
  CALL_RULES,
  type CallOptions,
  type Duration,
  durationMs,
  leaseTtlMs,
  limitsOf,
} from "../limits.ts";
import { Locks } from "../locks/locks.ts";
import type { Lock } from "../locks/options.ts";
import { Backoff, retry } from "../retry.ts";
import { type AttemptTerms, attemptRun, type Ended } from "./attempt.ts";
import type { JobRun } from "./job-run.ts";
import { type OnceKeys, onceKeys } from "./keys.ts";
import { ResultStore } from "./result.ts";
import { RunKey } from "./run-record.ts";
import { FinalRecord, takeTurn } from "./turn.ts";

/**
 * How {@link Client.once} runs and remembers. All of it is optional.
 *
 * @example
 * ```ts
 * const stop = new AbortController();
 * const total = await client.once("import/2026-12", async () => 42, {
 *   signal: stop.signal,
 *   timeout: "10m", // for the waiting and the import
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
  /** How the result is written, as text, and read. Default: JSON, with bigints kept exact. */
  readonly codec?: KeyCodec<Result>;
  /** How often it is begun anew after the function threw. Default 0. */
  readonly retries?: number;
  /** Before the first of these; doubles from there, up to a minute. Default `"1s"`. */
  readonly backoff?: Duration;
  /** How long the result is remembered, by the server's clock. Default: until it is forgotten. */
  readonly keep?: Duration;
  /** For the whole call: the waiting for another's run, and the run here. Default: as long as it takes. */
  readonly timeout?: Duration;
  /** Gives the waiting up, and tells a run that is under way here to end: others go on with it. */
  readonly signal?: AbortSignal;
}

const RULES: Rules<OnceOptions> = { ...CALL_RULES, codec: 0, retries: 0, backoff: 0, keep: 0 };

/** Longest stored result. As a text within JSON it may take twice that, of the 1.5 MiB that etcd takes in one request. */
const RESULT_BYTES_MAX = 512 * 1024;

/** The longest pause between attempts at a job that fails, unless the first is longer. */
const PAUSE_MAX_MS = 60_000;

/** How often a job is repeated after failures, and when. */
export interface RetryTerms {
  readonly retries: number;
  readonly backoffMs: number;
}

/** @throws TypeError, RangeError */
export function retryTerms({ retries = 0, backoff = "1s" }: OnceOptions): RetryTerms {
  mustCount(Number.isSafeInteger(retries) && retries >= 0, "retries", "0 or more", retries);
  return { retries, backoffMs: durationMs(backoff, "backoff") };
}

/** Waits after the given failure, the first being 1. */
export async function pauseAfter(
  failures: number,
  { backoffMs }: RetryTerms,
  { runtime: { clock, prng } }: ClientContext,
  signal: AbortSignal,
): Promise<void> {
  const fullMs = Math.min(backoffMs * 2 ** (failures - 1), Math.max(PAUSE_MAX_MS, backoffMs));
  await pause(clock, new Backoff(prng, fullMs, fullMs).nextDelayMs(), signal);
}

/** See {@link Client.once}. */
export async function once<Result>(
  context: ClientContext,
  name: string,
  body: (run: JobRun) => Result | Promise<Result>,
  options: OnceOptions<Result>,
): Promise<Result> {
  const limits = limitsOf(options, RULES);
  must(typeof body === "function", "body", "a function, before the options", body);
  const { clock } = context.runtime;
  const retrying = retryTerms(options);
  const results = new ResultStore(options.codec, RESULT_BYTES_MAX);
  const keepMs = options.keep === undefined ? null : leaseTtlMs(options.keep, "keep");
  const keys = onceKeys(name);
  const endMs = limits.timeoutMs === undefined ? null : clock.nowMs() + limits.timeoutMs;
  using limit = new OperationLimit(clock, `once ${JSON.stringify(name)}`, limits);
  const { signal } = limit;
  const run = new RunKey(context, keys.record);
  await run.read(signal);
  const askedAt = run.seenAt;
  const terms = (): AttemptTerms<Result> => ({
    kind: "once",
    name,
    moment: new Date(0),
    timeoutMs: endMs === null ? null : Math.max(0, endMs - clock.nowMs()),
    stop: limits.signal ?? context.closed,
    patience: signal,
    failuresMax: retrying.retries,
    stored: (value) => results.write(value),
    lastOps: [],
    lease: async () => (keepMs === null ? undefined : grantFor(context, keepMs, signal)),
  });

  for (;;) {
    const { record } = run;
    if (record !== null && isDecided(run, askedAt)) {
      if (record.state === "done") return results.read(name, record);
      const who = `attempt ${record.attempt}, by process ${record.pid} on ${record.host}`;
      const message = `${JSON.stringify(name)} failed in ${who}: ${record.error}`;
      throw new ConclaveError("ABORTED", "unknown", message);
    }
    await using lock = await turnOf(context, name, keys, run, askedAt, signal);
    if (lock === null) continue;
    const ended = await attemptRun(context, lock, run, terms(), body);
    if (ended.kind === "failed" && !ended.isFinal) {
      await pauseAfter(run.record?.failures ?? 1, retrying, context, signal);
    } else if (isToBeThrown(ended, signal, context)) throw ended.error;
  }
}

/** Whether its result is there. A failure is one for those who waited for it; who asks later tries anew. */
function isDecided({ record, modRevision }: RunKey, askedAt: number): boolean {
  return record?.state === "done" || (record?.state === "failed" && modRevision > askedAt);
}

/** What a run was cut off from by the loss of its lock is gone on with, here or elsewhere. */
function isToBeThrown(
  ended: Ended,
  signal: AbortSignal,
  { closed, lifecycle }: ClientContext,
): ended is Extract<Ended, { readonly error: unknown }> {
  if (ended.kind === "failed") return true;
  const isGivenUp = signal.aborted || closed.aborted || lifecycle.signal.aborted;
  return ended.kind === "cut-off" && isGivenUp;
}

/** The lock, with the record as it is under it; or null, with the record as somebody else has left it. */
async function turnOf(
  context: ClientContext,
  name: string,
  keys: OnceKeys,
  run: RunKey,
  askedAt: number,
  signal: AbortSignal,
): Promise<Lock | null> {
  const free = await retry(context.runtime, { signal }, () =>
    new Locks(context).try(keys.lock, { signal, label: name }),
  );
  if (free !== null) return free; // If the record has changed, the attempt finds it so.
  using final = new FinalRecord(context, keys.record, run.seenAt);
  const lock = await takeTurn(context, keys.lock, name, final.signal, signal);
  let isMine = false;
  try {
    await run.read(signal);
    isMine = !isDecided(run, askedAt);
  } finally {
    if (!isMine) await lock?.release();
  }
  return isMine ? lock : null;
}

async function grantFor(
  { leases, runtime }: ClientContext,
  ttlMs: number,
  signal: AbortSignal,
): Promise<bigint> {
  const { leaseId } = await retry(runtime, { signal }, () => leases.grant(ttlMs));
  return leaseId;
}

/** See {@link Client.forgetOnce}. */
export async function forgetOnce(
  context: ClientContext,
  name: string,
  options: CallOptions,
): Promise<boolean> {
  const { clock } = context.runtime;
  using limit = new OperationLimit(clock, `forgetting ${JSON.stringify(name)}`, limitsOf(options));
  const { signal } = limit;
  const keys = onceKeys(name);
  await using lock = await new Locks(context).try(keys.lock, { signal, label: name });
  if (lock === null) {
    const message = `${JSON.stringify(name)} is under way; wait for its end before it is forgotten`;
    throw new ConclaveError("FAILED_PRECONDITION", "not-applied", message);
  }
  const { deleted } = await lock.kv.delete(keys.record, { signal });
  return deleted > 0;
}
