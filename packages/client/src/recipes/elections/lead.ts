import type { TermResult } from "@conclave/wire";
import type { ClientContext } from "../../etcd/context.ts";
import { isCausedBy } from "../../lifecycle/callback-errors.ts";
import { type CallbackEnd, runCallback } from "../../lifecycle/run-callback.ts";
import { settleMsOf } from "../../lifecycle/settling.ts";
import { ErrorReporter, type Supervision, supervise } from "../../lifecycle/supervisor.ts";
import { defectOf, runProtected } from "../../ownership/holds/unprotected.ts";
import { isLongerNameError } from "../../ownership/mutex/longer-names.ts";
import { checkOptions, must, type Rules } from "../../support/arguments/arguments.ts";
import { type Duration, durationMs } from "../../support/arguments/limits.ts";
import { JointSignal } from "../../support/async/abort.ts";
import { isKind } from "../../support/runtime/retry.ts";
import { campaign } from "./campaign.ts";
import { EarlyReturns } from "./early-returns.ts";
import type { ElectionValue } from "./leader.ts";
import { hasOtherLeader } from "./observe.ts";
import { Preemption } from "./preemption.ts";
import type { Term } from "./term.ts";

/**
 * Options of {@link Election.lead}.
 *
 * @example
 * ```ts
 * const shutdown = new AbortController();
 * await client.election("billing").lead(
 *   async (term) => {
 *     for (let bill = 1; !term.signal.aborted; bill += 1) {
 *       await term.kv.put("state/last-bill", `${bill}`);
 *       if (bill === 3) shutdown.abort(); // this example stops after three
 *     }
 *   },
 *   {
 *     signal: shutdown.signal,
 *     grace: "5s",
 *     settle: "30s", // before a candidate with a higher priority takes over
 *     onOverrun: "exit", // exit if the body does not stop in time
 *     onError: (error) => console.error("the term failed", error),
 *   },
 * );
 * ```
 */
export interface LeadOptions {
  /** Stops leading: the term's signal aborts, and the client resigns once `body` has ended. */
  readonly signal?: AbortSignal | undefined;
  /** How long `body` may take to end after its term's signal aborts. Default: no limit is enforced. */
  readonly grace?: Duration | undefined;
  /**
   * How long a candidate with a higher priority must have been alive before this leader steps down for it. It grows when such
   * candidates lead only briefly. With 0, the leader steps down at once. Default: the session's TTL, or 10 seconds if that is less.
   */
  readonly settle?: Duration | undefined;
  /**
   * What to do when `body` exceeds the grace period: keep waiting, because a second term must not overlap it (`"wait"`, the
   * default); exit the process with code 70 (`"exit"`), which cannot happen while `body` blocks
   * the event loop; or call a function. If the term was stopped for a candidate with a higher
   * priority, that candidate takes over without waiting any longer.
   */
  readonly onOverrun?: "wait" | "exit" | ((term: Term) => void) | undefined;
  /**
   * What to do when `body` throws while it leads. The term ends in any case.
   * - `"stand-again"`, the default: emit a warning, and campaign again, with backoff while terms
   *   keep failing
   * - a function: the same, but it receives the error instead of the warning
   * - `"throw"`: `lead` rejects with the error
   */
  readonly onError?: AfterError | ((error: unknown) => void) | undefined;
}

const RULES: Rules<LeadOptions> = {
  signal: "signal",
  grace: 0,
  settle: 0,
  onOverrun: 0,
  onError: 0,
};

/** What {@link Election.lead} does when its body throws. */
export type AfterError = "stand-again" | "throw";

const EXIT_CODE_OVERRUN = 70;

type Body = (term: Term) => void | Promise<void>;

/**
 * Campaigns, runs `body` while leading, and campaigns again when the term is over. A term starts only after the previous
 * body has ended, however late, so one process never leads twice at once (failure mode 6).
 */
export async function lead(
  context: ClientContext,
  name: string,
  candidate: { readonly value: ElectionValue; readonly priority: number },
  body: Body,
  options: LeadOptions,
): Promise<void> {
  checkOptions(options, RULES);
  const { onError = "stand-again" } = options;
  const isKnown = typeof onError === "function" || onError === "stand-again" || onError === "throw";
  must(isKnown, "onError", 'a function, "stand-again" or "throw"', onError);
  const graceMs = options.grace === undefined ? null : durationMs(options.grace, "grace");
  const settleMs = settleMsOf(options.settle, context.sessions.shared.ttlMs);
  const { signal } = options;
  using stop = new JointSignal(
    context.lifecycle.stages.signalOf("grace"),
    ...(signal ? [signal] : []),
  );
  const warnings = new ErrorReporter(`leading ${JSON.stringify(name)}`, "CONCLAVE_LEAD");
  const earlyReturns = new EarlyReturns(name);
  const mayBeNested = context.lifecycle.hasHolds;
  let hasStarted = false;
  /** Consecutive terms whose body threw, and whose resignation reached the cluster. Count. */
  let failedTerms = 0;
  /** The body's error, and what follows it; null unless the last step failed in the body. */
  let afterBody: AfterError | null = null;
  const supervision: Supervision = {
    signal: stop.signal,
    reporter: {
      report(error) {
        if (afterBody === null || typeof onError !== "function") warnings.report(error);
      },
    },
    // Before the first candidacy, such an error is a mistake in the program or its configuration.
    isFatal: (error) =>
      afterBody === null
        ? isLongerNameError(error) || (!hasStarted && isKind(error, "denied", "invalid"))
        : afterBody === "throw",
  };
  await supervise(context, supervision, async () => {
    afterBody = null;
    const term = await campaign(context, name, { ...candidate, signal: stop.signal }, () => {
      hasStarted = true;
    });
    term.isLossSeen = true; // After a loss, it stands again.
    if (signal) term.endWith(signal);
    const preemption = new Preemption(context, term, settleMs);
    await preemption.start(warnings);
    const giveUp = () => preemption.handOver().then(() => term.resign());
    let thrown: unknown;
    try {
      if (term.ending.aborted) return "again";
      const { clock } = context.upkeep.runtime;
      const hasSuccessor = (limit: AbortSignal) => hasOtherLeader(context, name, term.key, limit);
      const protection = { held: term, kind: "election", name, hasSuccessor } as const;
      const call = () =>
        term.section.lead(() => runProtected(context, protection, () => body(term)));
      const startedMs = clock.nowMs();
      let end = await runCallback(clock, call, term.ending, graceMs);
      if (end.kind === "overran") {
        const { onOverrun = "wait" } = options;
        if (onOverrun === "exit") process.exit(EXIT_CODE_OVERRUN);
        // What the function throws is an uncaught exception.
        if (typeof onOverrun === "function") queueMicrotask(() => onOverrun(term));
        if (preemption.isPreempted) await giveUp();
        end = await end.ended;
      }
      term.callbackResult = resultOf(end, term, stop.signal);
      earlyReturns.onEnd(term.callbackResult === "returned", clock.nowMs() - startedMs);
      afterBody = "throw"; // if afterEnd throws
      afterBody = afterEnd(end, onError, warnings);
      if (afterBody === null || end.kind === "returned") return "again";
      thrown = end.error;
      throw end.error;
    } finally {
      const isReleased = (await giveUp()) === "released";
      failedTerms = isReleased && term.callbackResult === "failed" ? failedTerms + 1 : 0;
      // The supervisor takes errors such as TIMEOUT for an outage, and does not report them.
      if (failedTerms > 1 && afterBody === "stand-again") supervision.reporter.report(thrown);
    }
  }).catch(async (error: unknown) => {
    // The rejection may end the process while other holders are finishing. But an earlier holder may be awaiting this call.
    if (!mayBeNested) await context.lifecycle.graceOver;
    throw error;
  });
}

function resultOf(end: CallbackEnd<void>, term: Term, stop: AbortSignal): TermResult {
  // A shutdown refuses waits shortly before it stops the term, and that is no failure.
  if (end.kind === "threw") return isCausedBy(stop, end.error) ? "stopped" : "failed";
  return term.ending.aborted ? "stopped" : "returned";
}

/**
 * Passes the body's error to `onError`.
 * @returns null if it has not failed
 * @throws TypeError if the function asks for a rejection, which would otherwise be ignored
 */
function afterEnd(
  end: CallbackEnd<void>,
  onError: NonNullable<LeadOptions["onError"]>,
  warnings: ErrorReporter,
): AfterError | null {
  if (end.kind === "returned") return null;
  if (defectOf(end.error) !== null) return "throw";
  if (end.kind === "stopped") return null;
  if (typeof onError !== "function") return onError;
  let result: unknown;
  warnings.callOnError(() => {
    result = onError(end.error);
    return result;
  });
  if (result !== "throw") return "stand-again";
  throw new TypeError(
    'an onError function cannot return "throw"; pass onError: "throw", or abort the signal of lead',
    { cause: end.error },
  );
}
