/** The timeout and the signal of one acquisition, and what may still happen after that timeout. */

import type { ClientContext } from "../../etcd/context.ts";
import type { Comparison } from "../../etcd/kv/compare.ts";
import type { Session } from "../../etcd/session/session.ts";
import type { CallBounds } from "../../support/arguments/limits.ts";
import { JointSignal, OperationLimit } from "../../support/async/abort.ts";
import { ConclaveError } from "../../support/errors/errors.ts";
import type { Entry, Grant } from "../mutex/mutex.ts";
import type { View } from "../mutex/order.ts";
import { DIAGNOSIS_TIMEOUT_MS, isTimeout, type QueueReads, readQueues } from "./explain-timeout.ts";
import { type Expiry, LastAttempts } from "./last-attempt.ts";
import { Overtime } from "./overtime.ts";

/** A limit that the caller measures itself, and reports by aborting the signal of its request. */
export interface OwnDeadline {
  /** Whether the signal has aborted for this reason. */
  hasPassed(): boolean;
  /** The lock is of use to the caller only if these are true. */
  readonly conditions: readonly Comparison[];
}

/** The signals that stand for a timeout. The Redlock adapter counts retries instead of time. */
export const ownDeadlines: WeakMap<AbortSignal, OwnDeadline> = new WeakMap();

export class AcquisitionLimit extends OperationLimit {
  /** When the acquisition began, and when its timeout ends. Both are Infinity without a timeout. */
  readonly sinceMs: number = Infinity;
  readonly deadlineMs: number = Infinity;
  /** The reads for its error, if they began beside an overtime or a last attempt. */
  reads: QueueReads | null = null;
  readonly #context: ClientContext;
  readonly #what: string;
  readonly #bounds: CallBounds;
  readonly #shutdown: AbortSignal;
  /** Whether {@link extended} has been called. */
  #isExtended = false;

  /** @param spentMs the part of the timeout that has already passed */
  constructor(
    context: ClientContext,
    what: string,
    bounds: CallBounds,
    shutdown: AbortSignal,
    spentMs = 0,
  ) {
    super(context.runtime.clock, what, bounds, spentMs);
    this.#context = context;
    this.#what = what;
    this.#bounds = bounds;
    this.#shutdown = shutdown;
    this.alsoEndWith(shutdown);
    if (bounds.timeoutMs === undefined) return;
    this.sinceMs = context.runtime.clock.nowMs();
    this.deadlineMs = this.sinceMs + bounds.timeoutMs - spentMs;
  }

  /** Whether a request after the timeout has used the time that its error may take. */
  get isOverdue(): boolean {
    return this.reads !== null || (this.#isExtended && this.signal.aborted);
  }

  /** How long the error may still be delayed, ms. */
  get errorDelayMs(): number {
    if (this.reads === null) return DIAGNOSIS_TIMEOUT_MS;
    return Math.max(0, this.reads.deadlineMs - this.#context.runtime.clock.nowMs());
  }

  /**
   * The limit for the requests that create an entry. The reads for the error begin at the timeout,
   * so that they have their usual time, and the overtime does not add to it.
   * @param attempt aborts with this limit or with the session
   */
  overtime(attempt: AbortSignal, session: Session, names: readonly string[]): Overtime {
    return new Overtime(this.#context.runtime.clock, attempt, () => {
      if (!isTimeout(attempt.reason) || !this.#isWanted) return null;
      this.reads = readQueues(this.#context, names, this.sinceMs);
      // Nobody awaits them after a grant.
      for (const queue of this.reads.queues) queue.catch(() => {});
      const { signal } = this.#bounds;
      return [this.#shutdown, session.internalSignal, ...(signal ? [signal] : [])];
    });
  }

  /**
   * Makes the entry's last attempt if its time is up.
   * @param roundTrips those of a grant, including the attempt. It gets an equal part of their time,
   *   because a grant that is begun and not completed would delay the error
   * @returns null if it makes none. Never rejects
   */
  maybeAttempt(entry: Entry, last: View | null, roundTrips: number): Promise<Grant | null> | null {
    const expiry = this.#expiryOf(entry);
    const leaving = expiry && this.#context.singleton(LastAttempts).maybeBegin(entry, last, expiry);
    if (leaving === null) return null;
    this.reads = leaving;
    const neededMs = DIAGNOSIS_TIMEOUT_MS - DIAGNOSIS_TIMEOUT_MS / roundTrips;
    const decide = (view: View | null) =>
      this.errorDelayMs < neededMs ? null : this.#grantIfWanted(entry, view);
    return leaving.view.then(decide);
  }

  /** Null unless the wait has ended only because its time is up. */
  #expiryOf({ names, session }: Entry): Expiry | null {
    const { signal, sinceMs, reads } = this;
    if (!signal.aborted || session.internalSignal.aborted || !this.#isWanted) return null;
    if (isTimeout(signal.reason)) return { conditions: [], explained: names, sinceMs, reads };
    const deadline = this.#ownDeadline;
    return deadline ? { conditions: deadline.conditions, explained: [], sinceMs, reads } : null;
  }

  get #ownDeadline(): OwnDeadline | undefined {
    return this.#bounds.signal && ownDeadlines.get(this.#bounds.signal);
  }

  /** Whether nothing but the time speaks against a grant. */
  get #isWanted(): boolean {
    if (this.#shutdown.aborted) return false;
    return !this.#bounds.signal?.aborted || this.#ownDeadline?.hasPassed() === true;
  }

  #grantIfWanted(entry: Entry, view: View | null): Grant | null {
    try {
      const grant = this.#isWanted ? entry.grant(view) : null;
      if (grant !== null) this.reads = null;
      return grant;
    } catch (error) {
      // The timeout came first, so it remains the error.
      if (error instanceof ConclaveError) return null;
      throw error;
    }
  }

  /**
   * The limit for the requests that complete a grant. Under overload every grant comes at the end
   * of a timeout, so they also get the time that its error could have taken.
   * @param neededMs how long such requests have taken. If even that time is too short for them,
   *   the timeout stays as it is, because they would only delay the error
   */
  extended(neededMs: number): JointSignal {
    const { clock } = this.#context.runtime;
    const leftMs = this.deadlineMs + DIAGNOSIS_TIMEOUT_MS - clock.nowMs();
    if (leftMs < neededMs && !this.signal.aborted) return new JointSignal(this.signal);
    const { timeoutMs } = this.#bounds;
    const spentMs = timeoutMs === undefined ? 0 : timeoutMs - leftMs;
    const limit = new OperationLimit(clock, this.#what, this.#bounds, spentMs);
    limit.alsoEndWith(this.#shutdown);
    this.#isExtended = timeoutMs !== undefined;
    return limit;
  }
}
