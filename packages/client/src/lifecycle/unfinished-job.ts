/** Detects a job that returns because its signal has aborted, and so counts as done too early. */
import { getEventListeners } from "node:events";
import { warn } from "../support/errors/warn.ts";

/** Whether an abort of the signal would notify running code. */
export function hasListener(signal: AbortSignal): boolean {
  try {
    // `fetch` leaves a listener of this name until its finished request is garbage collected.
    return getEventListeners(signal, "abort").some(({ name }) => name !== "abort");
  } catch {
    return false; // Node cannot inspect the signals of jsdom.
  }
}

/** @param job names it, such as `the job "migrate"` */
export function warnOfUnfinishedJob(job: string): void {
  const message =
    `${job} returned after it had seen its signal aborted, so it counts as done and will not run ` +
    "again. To leave the rest to another attempt, throw instead: call signal.throwIfAborted(). " +
    "A job that finishes regardless should use lost instead of signal";
  warn("CONCLAVE_UNFINISHED_JOB", message);
}
