/** Detects a job that returns because its signal has aborted, and so counts as done too early. */
import { subscribe, unsubscribe } from "node:diagnostics_channel";
import { getEventListeners } from "node:events";
import { warn } from "../errors/warn.ts";

/** Node's `fetch` publishes a request here when it is aborted on an open connection. */
const REQUEST_ERROR = "undici:request:error";

/** Aborts a signal. @returns whether that has notified running code, or interrupted a `fetch` */
export function abortAndObserve(controller: AbortController, reason: unknown): boolean {
  const names = listenerNamesOf(controller.signal);
  // `fetch` leaves a listener of this name until its finished request is garbage collected.
  const hasFetched = names.includes("abort");
  let isNoticed = names.some((name) => name !== "abort");
  const onInterrupted = (): void => {
    isNoticed = true;
  };
  if (hasFetched) subscribe(REQUEST_ERROR, onInterrupted);
  controller.abort(reason);
  if (hasFetched) unsubscribe(REQUEST_ERROR, onInterrupted);
  return isNoticed;
}

function listenerNamesOf(signal: AbortSignal): readonly string[] {
  try {
    return getEventListeners(signal, "abort").map(({ name }) => name);
  } catch {
    return []; // Node cannot inspect the signals of jsdom.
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
