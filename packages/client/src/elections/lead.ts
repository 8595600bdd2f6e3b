import type { Timer } from "@conclave/base";
import { onAbort, pause } from "../abort.ts";
import { checkOptions, type Rules } from "../arguments.ts";
import { ConclaveError, type ErrorCode, LockLostError } from "../errors.ts";
import { type Duration, durationMs } from "../limits.ts";
import { Backoff, isOutage } from "../retry.ts";
import type { Runtime } from "../runtime.ts";
import type { Term } from "./term.ts";

/**
 * What {@link Election.lead} takes besides the body.
 *
 * @example
 * ```ts
 * const shutdown = new AbortController();
 * await client.election("billing").lead(
 *   async (term) => {
 *     for (let bill = 1; !term.signal.aborted; bill += 1) {
 *       await term.kv.put("state/last-bill", `${bill}`);
 *       if (bill === 3) shutdown.abort(); // here: three are enough
 *     }
 *   },
 *   {
 *     signal: shutdown.signal,
 *     grace: "5s",
 *     onOverrun: "exit", // who does not stop in time is stopped: a second leader must not overlap it
 *     onError: (error) => console.error("the term failed", error), // and the default decides what follows
 *   },
 * );
 * ```
 */
export interface LeadOptions {
  /** Ends it all: the term's signal aborts, and once `body` has ended, the lead is given up. */
  readonly signal?: AbortSignal;
  /** How long `body` may take to end after its term's signal aborted. Default: the session's margin is all there is. */
  readonly grace?: Duration;
  /**
   * What to do when `body` overruns the grace: go on waiting, since a second term must not overlap it (`"wait"`, the
   * default); end the process with code 70 (`"exit"`), which is what makes sure; or a function of your own.
   */
  readonly onOverrun?: "wait" | "exit" | ((term: Term) => void);
  /**
   * What follows when `body` throws while it leads. The term ends in any case.
   * - `"stand-again"`: this client campaigns again, after a pause that grows while terms keep failing
   * - `"throw"`: `lead` rejects with the error
   * - a function: is told of the error, and returns one of both; for anything else, the default holds
   *
   * Default: stand again after an error that a short outage of the cluster causes (UNAVAILABLE, NO_LEADER, TIMEOUT,
   * TOO_MANY_REQUESTS), and throw any other.
   */
  readonly onError?: AfterError | ((error: unknown) => AfterError) | ((error: unknown) => void);
}

const RULES: Rules<LeadOptions> = { signal: "signal", grace: 0, onOverrun: 0, onError: 0 };

/** What {@link Election.lead} does after its body threw. */
export type AfterError = "stand-again" | "throw";

/** Pauses between campaigns, or terms, that failed, ms. */
const RETRY_MIN_MS = 100;
const RETRY_MAX_MS = 10_000;
const EXIT_CODE_OVERRUN = 70;

/** Errors that campaigning again cannot mend. */
const FINAL: ReadonlySet<ErrorCode> = new Set([
  "INVALID_ARGUMENT",
  "PERMISSION_DENIED",
  "UNAUTHENTICATED",
  "UNIMPLEMENTED",
]);

/** What the loop needs of an election. */
export interface Campaigner {
  /** Waits to be elected. `ending` aborts the term's signal without giving up the lead yet. */
  campaign(signal: AbortSignal, ending: AbortSignal): Promise<Term>;
}

type Body = (term: Term) => void | Promise<void>;

/**
 * Campaigns, runs `body` while leading, and campaigns again when the term is over, for ever. A term starts only after
 * the body of the one before has ended, however late, so one process never leads twice at once (failure mode 6).
 */
export async function lead(
  campaigner: Campaigner,
  runtime: Runtime,
  body: Body,
  options: LeadOptions,
): Promise<void> {
  checkOptions(options, RULES);
  if (options.grace !== undefined) durationMs(options.grace, "grace"); // Now, and not when a term is over.
  const { clock, prng } = runtime;
  const stop = options.signal ?? new AbortController().signal;
  const backoff = new Backoff(prng, RETRY_MIN_MS, RETRY_MAX_MS);
  while (!stop.aborted) {
    const term = await campaignUntilElected(campaigner, runtime, stop);
    if (term === null) return;
    const beganMs = clock.nowMs();
    const hasFailed = await runTerm(term, runtime, body, options);
    if (clock.nowMs() - beganMs > RETRY_MAX_MS) backoff.reset();
    if (hasFailed) await pause(clock, backoff.nextDelayMs(), stop).catch(() => {});
  }
}

/** @returns null if there is nothing to be won any more: `stop` aborted, or the client is closed */
async function campaignUntilElected(
  campaigner: Campaigner,
  { clock, prng }: Runtime,
  stop: AbortSignal,
): Promise<Term | null> {
  const backoff = new Backoff(prng, RETRY_MIN_MS, RETRY_MAX_MS);
  while (!stop.aborted) {
    try {
      return await campaigner.campaign(stop, stop);
    } catch (error) {
      if (stop.aborted || isClosed(error)) return null;
      if (!(error instanceof ConclaveError) || FINAL.has(error.code)) throw error;
    }
    await pause(clock, backoff.nextDelayMs(), stop).catch(() => {});
  }
  return null;
}

/**
 * Ends when `body` has ended and the lead is given up. Of a term that is over when it is won, the body is not run.
 * @returns whether the body failed, and this client shall stand again
 * @throws what the body failed with, if not
 */
async function runTerm(
  term: Term,
  runtime: Runtime,
  body: Body,
  options: LeadOptions,
): Promise<boolean> {
  let overrun: Timer | null = null;
  const guardOverrun = () => {
    if (options.grace === undefined) return;
    const graceMs = durationMs(options.grace, "grace");
    overrun = runtime.clock.setTimer(graceMs, () => onOverrun(term, options));
  };
  let stopWatching = () => {};
  try {
    if (term.ending.aborted) return false;
    stopWatching = onAbort(term.ending, guardOverrun);
    await body(term);
    return false;
  } catch (error) {
    if (isEchoOf(term.ending, error)) return false;
    if (afterError(error, options) === "throw") throw error;
    return true;
  } finally {
    stopWatching();
    (overrun as Timer | null)?.cancel();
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
  return isOutage(error) ? "stand-again" : "throw";
}

/** Whether a body ended with an error only because its term did. */
function isEchoOf(signal: AbortSignal, error: unknown): boolean {
  if (!signal.aborted) return false;
  if (error === signal.reason || error instanceof LockLostError || isClosed(error)) return true;
  if (error instanceof ConclaveError && error.code === "CANCELLED") return true;
  return error instanceof Error && error.name === "AbortError";
}

function isClosed(error: unknown): boolean {
  return error instanceof ConclaveError && error.code === "CLOSED";
}
