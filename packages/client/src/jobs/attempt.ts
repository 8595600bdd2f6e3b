import type { Timer } from "@conclave/base";
import { JointSignal } from "../abort.ts";
import type { ClientContext } from "../context.ts";
import { type ObservedJob, runObserved } from "../diagnostics.ts";
import { ConclaveError } from "../errors.ts";
import type { Op } from "../kv/op.ts";
import type { Lock } from "../locks/options.ts";
import { wallNowMs } from "../runtime.ts";
import { RunUnderLock } from "./job-run.ts";
import { DUE, errorText, RUNNER, type RunKey, type RunRecord } from "./run-record.ts";

/** How long a job may take to end after its time was over, ms. Then it is given up, and others go on beside it. */
const OVERRUN_MS = 10_000;

/** What an attempt is made under. */
export interface AttemptTerms<Result> {
  readonly kind: ObservedJob["kind"];
  readonly name: string;
  readonly moment: Date;
  /** Of this attempt. Null: as long as it takes. */
  readonly timeoutMs: number | null;
  /** Tells the job to end, as its caller wishes. */
  readonly stop: AbortSignal;
  /** Until it aborts, what is to be recorded waits for a cluster that is away. */
  readonly patience: AbortSignal;
  /** Failures after which it is not repeated. Count. */
  readonly failuresMax: number;
  /** What is stored of a result. */
  readonly stored: (value: Result) => Pick<RunRecord, "result" | "error">;
  /** Done in the step that ends the run for good. */
  readonly lastOps: readonly Op<unknown>[];
  /** Of the final record. Default: it stays. */
  readonly lease?: () => Promise<bigint | undefined>;
}

/**
 * How an attempt ended.
 * - `done`: it returned, and that is recorded
 * - `failed`: it threw; `isFinal` if it is not to be repeated
 * - `cut-off`: it ended because it was told to, or because it lost its lock; the run goes on elsewhere
 * - `overtaken`: somebody else has changed the record meanwhile
 */
export type Ended =
  | { readonly kind: "done" }
  | { readonly kind: "failed"; readonly error: unknown; readonly isFinal: boolean }
  | { readonly kind: "cut-off"; readonly error: unknown }
  | { readonly kind: "overtaken" };

const OVERTAKEN: Ended = { kind: "overtaken" };

/**
 * One attempt at a run, by who holds its lock and has seen its record: says in the record that it begins, calls `body`, and
 * records how that ended. The record is replaced only as the attempt left it, so a runner that comes back after another took
 * over changes nothing; and a job that ended while the cluster was away is recorded when that is back, unless somebody did take over.
 * @throws ConclaveError if the record cannot be written; with outcome `"unknown"` if the job may have been done
 */
export async function attemptRun<Result>(
  context: ClientContext,
  lock: Lock,
  run: RunKey,
  terms: AttemptTerms<Result>,
  body: (run: RunUnderLock) => Result | Promise<Result>,
): Promise<Ended> {
  const { runtime } = context;
  const { patience } = terms;
  const now = () => new Date(wallNowMs(runtime)).toISOString();
  const before = run.record ?? DUE;
  const begun: RunRecord = {
    state: "running",
    attempt: before.attempt + 1,
    failures: before.state === "failed" ? 0 : before.failures,
    crashes: before.crashes + (before.state === "running" ? 1 : 0),
    ...(before.isManual && { isManual: true }),
    ...RUNNER,
    fence: lock.fence.revision,
    startedAt: now(),
  };
  if (!(await run.replace({ record: begun, guards: lock.guards, patience }))) {
    return OVERTAKEN;
  }
  const late = new AbortController();
  using ending = new JointSignal(lock.signal, terms.stop, late.signal);
  const { signal } = ending;
  const current = new RunUnderLock(terms.name, begun.attempt, terms.moment, lock, signal);
  const observed = { kind: terms.kind, name: terms.name, attempt: begun.attempt };
  const result = await resultOf(context, late, terms, () =>
    runObserved(observed, () => body(current)),
  );
  const ended = { ...begun, endedAt: now() };
  if (result.kind === "returned") {
    const record: RunRecord = { ...ended, state: "done", ...terms.stored(result.value) };
    const ops = [...terms.lastOps, ...current.ops];
    const leaseId = await terms.lease?.();
    return (await run.replace({ record, ops, leaseId, patience })) ? { kind: "done" } : OVERTAKEN;
  }
  const { error } = result;
  const wasToldToEnd = signal.aborted || lock.loss() !== null;
  if (result.kind === "threw" && wasToldToEnd) {
    await run.replace({ record: { ...ended, state: "due" }, patience }).catch(() => {}); // Else it counts as crashed.
    return { kind: "cut-off", error };
  }
  const failures = begun.failures + 1;
  const isFinal = failures > terms.failuresMax;
  const state = isFinal ? "failed" : "due";
  const record: RunRecord = { ...ended, state, failures, error: errorText(error) };
  const ops = isFinal ? terms.lastOps : [];
  return (await run.replace({ record, ops, patience }))
    ? { kind: "failed", error, isFinal }
    : OVERTAKEN;
}

type BodyResult<Result> =
  | { readonly kind: "returned"; readonly value: Result }
  | { readonly kind: "threw"; readonly error: unknown }
  | { readonly kind: "timed-out"; readonly error: unknown };

/** Settles when the body has, or gives it up a while after its time was over. Never rejects. */
function resultOf<Result>(
  { runtime: { clock } }: ClientContext,
  late: AbortController,
  { name, timeoutMs }: AttemptTerms<Result>,
  body: () => Promise<Result>,
): Promise<BodyResult<Result>> {
  return new Promise((resolve) => {
    let timer: Timer | null = null;
    const settle = (result: BodyResult<Result>) => {
      timer?.cancel();
      resolve(result);
    };
    const endLate = (): BodyResult<Result> => ({ kind: "timed-out", error: late.signal.reason });
    if (timeoutMs !== null) {
      const message = `${JSON.stringify(name)} ran for longer than its timeout of ${Math.round(timeoutMs)} ms`;
      timer = clock.setTimer(timeoutMs, () => {
        late.abort(new ConclaveError("TIMEOUT", "unknown", message));
        timer = clock.setTimer(OVERRUN_MS, () => {
          const grace = `${OVERRUN_MS / 1_000} s after it was told to end`;
          process.emitWarning(`${message}; ${grace} it is given up, though it may still work`, {
            code: "CONCLAVE_JOB",
          });
          resolve(endLate());
        });
      });
    }
    body().then(
      (value) => settle({ kind: "returned", value }),
      (error: unknown) => settle(late.signal.aborted ? endLate() : { kind: "threw", error }),
    );
  });
}
