/** Detects a job that returns because its signal has aborted, and so counts as done too early. */
import { warn } from "../support/errors/warn.ts";

/** @param job names it, such as `the job "migrate"` */
export function warnOfUnfinishedJob(job: string): void {
  const message =
    `${job} returned after it had seen its signal aborted, so it counts as done and will not run ` +
    "again. To leave the rest to another attempt, throw instead: call signal.throwIfAborted(). " +
    "A job that finishes regardless should use lost instead of signal";
  warn("CONCLAVE_UNFINISHED_JOB", message);
}
