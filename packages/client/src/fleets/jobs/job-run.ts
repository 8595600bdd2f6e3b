import { assert } from "@conclave/base";
import { DEFAULT_TXN_OPS_MAX } from "@conclave/wire";
import type { Op } from "../../etcd/kv/op.ts";
import type { Fence } from "../../ownership/fence.ts";
import type { GuardedKv } from "../../ownership/guarded-writes/guarded-kv.ts";
import type { Lock } from "../../recipes/locks/options.ts";
import { mustCount } from "../../support/arguments/arguments.ts";

/** Operations that can be committed with a result. Count. A transaction has 128, and the record needs some. */
const OPS_MAX = 100;
assert(OPS_MAX < DEFAULT_TXN_OPS_MAX, "the record must fit the transaction too");

/**
 * One attempt of a job, passed to the job's function.
 *
 * @example
 * ```ts
 * import { op } from "conclave/client";
 *
 * const sent = await client.once("invoices/2026-12", async (run) => {
 *   if (run.attempt > 1) console.log("an earlier attempt may have done part of the work");
 *   await client.transact(async (tx) => {
 *     tx.require(run.lock); // commits only while this attempt is the current one
 *     tx.put("state/invoices", "started");
 *   });
 *   for (let invoice = 1; invoice <= 3; invoice += 1) {
 *     run.signal.throwIfAborted();
 *     await run.kv.put("state/last-invoice", `${invoice}`); // refused once another process has taken over
 *   }
 *   run.lost.throwIfAborted(); // before an irreversible step
 *   run.commitWith(op.put("state/invoices", "sent")); // exactly once, together with the result
 *   return 3;
 * });
 * console.log(sent); // 3
 * ```
 */
export interface JobRun {
  /** The name of the job. */
  readonly name: string;
  /** 1 for the first attempt. Higher after a failure or a crash, which may have left work half done. */
  readonly attempt: number;
  /**
   * Increases with every attempt. Pass it to the systems that the job writes to, so that they can
   * reject lower ones. With `overlap`, each run has its own lock: compare fences only within a run.
   */
  readonly fence: Fence;
  /**
   * Aborts when the job should stop: its lock is lost, it timed out, its caller cancelled it, the
   * client has closed, or the first period of a shutdown is over. It also aborts when the attempt
   * ends. Like a lock's signal, it checks the lease deadline whenever it is read.
   *
   * A job that has read this property, and returns after the signal has aborted, is not done. The
   * same holds for {@link lost} and for the signals of {@link lock}.
   */
  readonly signal: AbortSignal;
  /**
   * Aborts only when the attempt's lock is lost or released. Use it for calls that should finish
   * although {@link signal} has aborted. The lock is released ten seconds after a `timeout`.
   */
  readonly lost: AbortSignal;
  /** Writes that commit only while this attempt is the current one. */
  readonly kv: GuardedKv;
  /** The lock that is held during the attempt, for `tx.require` and your own conditions. */
  readonly lock: Lock;
  /**
   * Adds writes to the transaction that records the result, so that they are applied exactly once.
   * @throws RangeError for more than 100 in total
   */
  commitWith(...ops: readonly Op<unknown>[]): void;
}

/** A {@link JobRun} of a schedule. */
export interface ScheduledRun extends JobRun {
  /** The scheduled time, even if the run starts later; for a manual run, the time of the request. */
  readonly moment: Date;
}

/**
 * @param takeSignal called whenever the job reads `signal`
 * @param ops collects the operations given to `commitWith`
 */
export function jobRun(
  run: Omit<ScheduledRun, "fence" | "signal" | "lost" | "kv" | "commitWith">,
  takeSignal: () => AbortSignal,
  ops: Op<unknown>[],
): ScheduledRun {
  const commitWith = (...added: readonly Op<unknown>[]): void => {
    const count = ops.length + added.length;
    mustCount(count <= OPS_MAX, "ops", `at most ${OPS_MAX} in all`, count);
    ops.push(...added);
  };
  const { lock } = run;
  const current = { ...run, fence: lock.fence, kv: lock.kv, commitWith };
  for (const [name, take] of Object.entries({ signal: takeSignal, lost: () => lock.lost })) {
    let replacement: AbortSignal | undefined;
    const get = (): AbortSignal => replacement ?? take();
    const set = (other: AbortSignal): void => {
      replacement = other;
    };
    Object.defineProperty(current, name, { get, set, enumerable: true, configurable: true });
  }
  return current as ScheduledRun;
}
