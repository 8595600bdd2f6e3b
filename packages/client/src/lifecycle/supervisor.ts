/** Runs the SDK's background work: leaders, schedules, workers, registrations and mirrors. */
import { JointSignal, pause } from "../support/async/abort.ts";
import { ConclaveError } from "../support/errors/errors.ts";
import { type WarningCode, warn } from "../support/errors/warn.ts";
import {
  BACKGROUND_DELAY,
  Backoff,
  type DelayRange,
  isCertificateFailure,
  isKind,
} from "../support/runtime/retry.ts";
import type { Runtime } from "../support/runtime/runtime.ts";
import { isFromCallback } from "./callback-errors.ts";
import { FailureLog } from "./failure-log.ts";

/** Reports the errors of one piece of background work to the user's callback, or else as process warnings. Never throws. */
export class ErrorReporter {
  readonly #subject: string;
  readonly #warningCode: WarningCode;
  readonly #onError: ((error: unknown) => unknown) | undefined;
  #log: FailureLog | undefined;

  /** @param subject names the work in a warning, such as `the schedule "nightly"` */
  constructor(subject: string, warningCode: WarningCode, onError?: (error: unknown) => unknown) {
    this.#subject = subject;
    this.#warningCode = warningCode;
    this.#onError = onError;
  }

  /**
   * @param subject names the part of the work that has failed. Default: all of it
   * @param isStopped whether that part had been told to stop, and so is not retried
   */
  report(error: unknown, subject: string = this.#subject, isStopped = false): void {
    const onError = this.#onError;
    const event = isStopped ? "failed after it was told to stop" : "failed and will be retried";
    if (onError === undefined) this.#warn(`${subject} ${event}`, error);
    else this.callOnError(() => onError(error), subject);
  }

  /** For an `onError` that takes more than the error. Warns if it throws. */
  callOnError(call: () => unknown, subject: string = this.#subject): void {
    (async () => call())().catch((thrown) => this.describe(`${subject} failed in onError`, thrown));
  }

  /** The SDK's own failures are reported once for each code. Their stack would not help. */
  #warn(event: string, error: unknown): void {
    if (error instanceof ConclaveError && !isFromCallback(error)) {
      warn(this.#warningCode, `${event}: ${error.message}`, { owner: this, key: error.code });
    } else this.describe(event, error);
  }

  /** Warns of an error with its stack, unless it has been reported. */
  describe(event: string, error: unknown): void {
    this.#log ??= new FailureLog();
    const description = this.#log.maybeDescribe(error);
    if (description !== null) warn(this.#warningCode, `${event}: ${description}`);
  }
}

/**
 * What follows a step that succeeded.
 * - `"done"`: the work is finished
 * - `"again"`: the next step, but at most one in every `delay.minMs`, so that a step that returns at once cannot spin
 * - a number: the next step after that many ms; 0 only if this step made progress
 */
export type NextStep = "done" | "again" | number;

export interface Supervision {
  /** Ends the work. A step in progress has to observe it by itself. */
  readonly signal: AbortSignal;
  /** Receives every error except outages and lost sessions, holds and revisions, which are routine. */
  readonly reporter: Pick<ErrorReporter, "report">;
  /** Errors that end the work. Only for work that a caller awaits. Default: none. */
  readonly isFatal?: (error: unknown) => boolean;
  /** Default: {@link BACKGROUND_DELAY}. */
  readonly delay?: DelayRange;
  /** Returns a signal that ends the delay before the next step, because the work has changed. Default: none. */
  readonly changed?: () => AbortSignal;
}

/**
 * Runs `step` repeatedly until it is done, the signal aborts or the client is closed. A step that fails is reported and
 * runs again after a backoff, whatever the error: passwords, permissions and quotas can be corrected while a process runs.
 * @throws only an error that `isFatal` accepts
 */
export async function supervise(
  { runtime: { clock, prng }, closed }: { readonly runtime: Runtime; readonly closed: AbortSignal },
  { signal, reporter, isFatal, changed, delay = BACKGROUND_DELAY }: Supervision,
  step: () => Promise<NextStep>,
): Promise<void> {
  using stop = new JointSignal(signal, closed);
  const backoff = new Backoff(prng, delay.minMs, delay.maxMs);
  // The sources are asked too: an ownership signal checks the clock only when it is read.
  const isStopped = (): boolean => signal.aborted || closed.aborted;
  while (!isStopped()) {
    const startedMs = clock.nowMs();
    let delayMs: number;
    try {
      const next = await step();
      if (next === "done") return;
      backoff.reset();
      delayMs = next === "again" ? startedMs + delay.minMs - clock.nowMs() : next;
    } catch (error) {
      if (isFatal?.(error)) throw error;
      if (isStopped()) return;
      if (!isKind(error, "outage", "lost") || isCertificateFailure(error)) reporter.report(error);
      if (clock.nowMs() - startedMs > 2 * delay.maxMs) backoff.reset(); // It had worked for a while.
      delayMs = backoff.nextDelayMs();
    }
    if (delayMs <= 0) continue;
    using woken = changed && new JointSignal(stop.signal, changed());
    await pause(clock, delayMs, (woken ?? stop).signal).catch(() => {});
  }
}
