/** Keeps an error that a shutdown causes from ending the process while holders are finishing. */

import { causesOf, isFromCallback, isInterruption } from "../../lifecycle/callback-errors.ts";
import { hasCode, LockLostError, SessionLostError } from "../../support/errors/errors.ts";
import { warn } from "../../support/errors/warn.ts";
import { processShutdowns } from "./process-signals.ts";

export function throwAgain(error: Error): void {
  queueMicrotask(() => {
    throw error;
  });
}

/** The reason of each shutdown's `signal` that has aborted. */
export const abortReasons: WeakSet<object> = new WeakSet();

/**
 * Node calls monitors just before it looks for a handler, so every other error keeps its default
 * effect.
 */
export function surviveShutdown(error: Error): void {
  const causes = causesOf(error);
  const shutdowns = processShutdowns();
  const overrun = causes.find(isLostToShutdown);
  if (overrun !== undefined) {
    warn(
      "CONCLAVE_SHUTDOWN",
      `work was still running when the grace period ended: ${overrun.message}`,
    );
  } else if (!causes.some(isStop)) {
    if (shutdowns.running === 0) return;
    // A cancellation that names another cause, such as a timeout, is a failure.
    if (!isInterruption(causes.findLast((each) => each instanceof Error))) {
      if (process.listenerCount("uncaughtException") > 0 || !causes.some(isFromCallback)) return;
      shutdowns.failure ??= error;
    }
  }
  process.once("uncaughtException", () => {});
}

function isLostToShutdown(error: unknown): error is Error {
  const isLoss = error instanceof LockLostError || error instanceof SessionLostError;
  return isLoss && error.reason === "shutdown";
}

function isStop(error: unknown): boolean {
  return hasCode(error, "CLOSED") || abortReasons.has(error as object);
}
