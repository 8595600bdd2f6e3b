import { mustCount } from "../arguments.ts";
import type { Op } from "../kv/op.ts";
import type { Lock } from "../locks/options.ts";
import type { Fence } from "../ownership/fence.ts";
import type { GuardedKv } from "../ownership/guarded-kv.ts";

/** Operations that can go with a result: the transaction has 128, and needs some itself. Count. */
const OPS_MAX = 100;

/**
 * One attempt at a job, as the job's function sees it.
 *
 * @example
 * ```ts
 * import { op } from "conclave/client";
 *
 * const sent = await client.once("invoices/2026-12", async (run) => {
 *   if (run.attempt > 1) console.log("an earlier attempt may have sent some");
 *   await client.transact(async (tx) => {
 *     tx.require(run.lock); // a transaction of one's own, that commits only while this attempt is the current one
 *     tx.put("state/invoices", "begun");
 *   });
 *   for (let invoice = 1; invoice <= 3; invoice += 1) {
 *     run.signal.throwIfAborted();
 *     await run.kv.put("state/last-invoice", `${invoice}`); // refused once another has taken over
 *   }
 *   run.commitWith(op.put("state/invoices", "sent")); // exactly once: in the step that records the result
 *   return 3;
 * });
 * console.log(sent); // 3
 * ```
 */
export interface JobRun {
  /** Of the job. */
  readonly name: string;
  /** 1 for the first. Larger after a failure or a crash, whose work may be half done. */
  readonly attempt: number;
  /** Grows with every attempt. Give it to what the job writes to, and have that refuse smaller ones. */
  readonly fence: Fence;
  /**
   * Tells the job to end: its lock is lost, its time is over, its caller gave up, or the client is about to be closed. The reason says which.
   */
  readonly signal: AbortSignal;
  /** Writes that commit only while this attempt is the current one. */
  readonly kv: GuardedKv;
  /** What is held meanwhile, for conditions of your own, `tx.require`, and the rest of what locks can do. */
  readonly lock: Lock;
  /**
   * Has writes done in the same step that records the result: exactly once, whatever crashes when.
   * @throws RangeError for more than 100 in all
   */
  commitWith(...ops: readonly Op<unknown>[]): void;
}

/** A {@link JobRun} of a schedule. */
export interface ScheduledRun extends JobRun {
  /** That of the timetable, whenever it runs; for a run that somebody asked for, when they did. */
  readonly moment: Date;
}

export class RunUnderLock implements ScheduledRun {
  readonly name: string;
  readonly attempt: number;
  readonly moment: Date;
  readonly signal: AbortSignal;
  readonly lock: Lock;
  /** What goes with the result. */
  readonly ops: Op<unknown>[] = [];

  constructor(name: string, attempt: number, moment: Date, lock: Lock, signal: AbortSignal) {
    this.name = name;
    this.attempt = attempt;
    this.moment = moment;
    this.lock = lock;
    this.signal = signal;
  }

  get fence(): Fence {
    return this.lock.fence;
  }

  get kv(): GuardedKv {
    return this.lock.kv;
  }

  commitWith(...ops: readonly Op<unknown>[]): void {
    const count = this.ops.length + ops.length;
    mustCount(count <= OPS_MAX, "ops", `at most ${OPS_MAX} in all`, count);
    this.ops.push(...ops);
  }
}
