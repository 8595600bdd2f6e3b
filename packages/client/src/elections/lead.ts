import type { Timer } from "@conclave/base";
import { JointSignal, onAbort } from "../abort.ts";
import { checkOptions, type Rules } from "../arguments.ts";
import type { ClientContext } from "../context.ts";
import { ConclaveError, LockLostError } from "../errors.ts";
import { type Duration, durationMs } from "../limits.ts";
import { isKind, isOutage } from "../retry.ts";
import type { Runtime } from "../runtime.ts";
import { ErrorReporter, type Supervision, supervise } from "../supervisor.ts";
import { campaign } from "./campaign.ts";
import type { ElectionValue } from "./leader.ts";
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
 *     onOverrun: "exit", // exit if the body does not stop in time, so that two leaders never overlap
 *     onError: (error) => console.error("the term failed", error), // then the default handling applies
 *   },
 * );
 * ```
 */
export interface LeadOptions {
  /** Stops leading: the term's signal aborts, and the client resigns once `body` has ended. */
  readonly signal?: AbortSignal;
  /** How long `body` may take to end after its term's signal aborts. Default: no limit is enforced. */
  readonly grace?: Duration;
  /**
   * What to do when `body` exceeds the grace period: keep waiting, because a second term must not overlap it (`"wait"`, the
   * default); exit the process with code 70 (`"exit"`), which guarantees that it stops; or call a function.
   */
  readonly onOverrun?: "wait" | "exit" | ((term: Term) => void);
  /**
   * What to do when `body` throws while it leads. The term ends in any case.
   * - `"stand-again"`: campaign again, with backoff while terms keep failing
   * - `"throw"`: `lead` rejects with the error
   * - a function: receives the error and returns one of the above; any other result selects the default
   *
   * Default: campaign again after an outage (UNAVAILABLE, NO_LEADER, TIMEOUT, TOO_MANY_REQUESTS) or a failed sign-in
   * (UNAUTHENTICATED), and throw any other error.
   */
  readonly onError?: AfterError | ((error: unknown) => AfterError) | ((error: unknown) => void);
}

const RULES: Rules<LeadOptions> = { signal: "signal", grace: 0, onOverrun: 0, onError: 0 };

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
  if (options.grace !== undefined) durationMs(options.grace, "grace"); // Fail now, not when a term ends.
  const { signal } = options;
  using stop = new JointSignal(context.lifecycle.signal, ...(signal ? [signal] : []));
  const warnings = new ErrorReporter(`leading ${JSON.stringify(name)}`, "CONCLAVE_LEAD");
  let hasStarted = false;
  /** The body's error, and what follows it; null unless the last step failed in the body. */
  let afterBody: AfterError | null = null;
  const supervision: Supervision = {
    signal: stop.signal,
    reporter: {
      report(error) {
        if (afterBody === null || typeof options.onError !== "function") warnings.report(error);
      },
    },
    // Before the first candidacy, such an error is a mistake in the program or its configuration.
    isFatal: (error) =>
      afterBody === null
        ? !hasStarted && isKind(error, "denied", "invalid")
        : afterBody === "throw",
  };
  await supervise(context, supervision, async () => {
    afterBody = null;
    const term = await campaign(context, name, { ...candidate, ...(signal && { signal }) }, () => {
      hasStarted = true;
    });
    if (signal) term.endWith(signal);
    const preemption = new Preemption(context, term);
    await preemption.start(warnings);
    await runTerm(term, context.runtime, body, options, preemption, (error) => {
      afterBody = "throw"; // In case onError itself throws.
      afterBody = afterError(error, options);
    });
    return "again";
  });
}

/**
 * Runs the body and resigns. The body of a term that has already ended is not run.
 * @throws what the body threw, after `onFailed`, unless it threw because the term ended
 */
async function runTerm(
  term: Term,
  runtime: Runtime,
  body: Body,
  options: LeadOptions,
  preemption: Preemption,
  onFailed: (error: unknown) => void,
): Promise<void> {
  let overrun: Timer | null = null;
  const guardOverrun = () => {
    if (options.grace === undefined) return;
    const graceMs = durationMs(options.grace, "grace");
    overrun = runtime.clock.setTimer(graceMs, () => onOverrun(term, options));
  };
  let stopWatching = () => {};
  try {
    if (term.ending.aborted) return;
    stopWatching = onAbort(term.ending, guardOverrun);
    await body(term);
  } catch (error) {
    if (isCausedBy(term.ending, error)) return;
    onFailed(error);
    throw error;
  } finally {
    stopWatching();
    (overrun as Timer | null)?.cancel();
    await preemption.handOver();
    await term.resign();
  }
}

function onOverrun(term: Term, options: LeadOptions): void {
  const { onOverrun: action = "wait" } = options;
  if (action === "exit") process.exit(EXIT_CODE_OVERRUN);
  if (typeof action === "function") action(term);
}

function afterError(error: unknown, { onError }: LeadOptions): AfterError {
  const chosen = typeof onError === "function" ? onError(error) : onError;
  if (chosen === "stand-again" || chosen === "throw") return chosen;
  const isSignInPending = error instanceof ConclaveError && error.code === "UNAUTHENTICATED";
  return isOutage(error) || isSignInPending ? "stand-again" : "throw";
}

/** Whether a body ended with an error only because its term did. */
function isCausedBy(signal: AbortSignal, error: unknown): boolean {
  if (!signal.aborted) return false;
  if (error === signal.reason || error instanceof LockLostError || isKind(error, "stopped"))
    return true;
  return error instanceof Error && error.name === "AbortError";
}
