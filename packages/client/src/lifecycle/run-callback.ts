/** Runs the user's work for a leader, a shard, a job or a queue. docs/reference/callbacks.md compares their settings. */
import type { Clock, Timer } from "@conclave/base";
import { onAbort } from "../support/async/abort.ts";
import { ConclaveError } from "../support/errors/errors.ts";
import { isCausedBy, noteCallbackError } from "./callback-errors.ts";
import { OwnershipSignal } from "./ownership-signal.ts";

/** `stopped`: it threw only because its signal had aborted. */
export type CallbackEnd<Result> =
  | { readonly kind: "returned"; readonly value: Result }
  | { readonly kind: "threw" | "stopped"; readonly error: unknown };

/** The callback is still running after its grace period. `ended` never rejects. */
export interface Overrun<Result> {
  readonly kind: "overran";
  readonly ended: Promise<CallbackEnd<Result>>;
}

/**
 * Calls `callback` synchronously, and waits until it ends or exceeds its grace period. Never rejects.
 * @param signal asks the callback to stop; null if nothing does
 * @param graceMs how long it may run after that; null for no limit
 */
export async function runCallback<Result>(
  clock: Clock,
  callback: () => Result | Promise<Result>,
  signal: AbortSignal | null,
  graceMs: number | null,
): Promise<CallbackEnd<Result> | Overrun<Result>> {
  if (signal === null || graceMs === null) return await endOf(callback, signal);
  const overrun = Promise.withResolvers<Overrun<Result>>();
  let timer: Timer | undefined;
  // Before the call: listening reads the signal, which would time out a callback that has just finished computing.
  const stopListening = onAbort(signal, () => {
    timer = clock.setTimer(graceMs, () => overrun.resolve({ kind: "overran", ended }), true);
  });
  const ended = endOf(callback, signal);
  // Deadlock detection follows the async stack trace, which passes through Promise.race.
  const end = await Promise.race([ended, overrun.promise]);
  stopListening();
  timer?.cancel();
  return end;
}

async function endOf<Result>(
  callback: () => Result | Promise<Result>,
  signal: AbortSignal | null,
): Promise<CallbackEnd<Result>> {
  try {
    return { kind: "returned", value: await callback() };
  } catch (error) {
    noteCallbackError(error);
    return { kind: signal !== null && isCausedBy(signal, error) ? "stopped" : "threw", error };
  }
}

/**
 * Starts the `timeout` of a callback. The signal aborts with TIMEOUT. It also checks the clock when it is read, because a
 * callback that computes keeps the timer from running.
 */
export function startTimeout(
  clock: Clock,
  timeoutMs: number,
  message: () => string,
): Timer & { readonly signal: AbortSignal } {
  let deadlineMs = clock.nowMs() + timeoutMs;
  const expire = (): void => source.abort(() => new ConclaveError("TIMEOUT", "unknown", message()));
  const source = new OwnershipSignal(() => clock.nowMs() >= deadlineMs && expire());
  const timer = clock.setTimer(timeoutMs, expire, true);
  const cancel = (): void => {
    deadlineMs = Number.POSITIVE_INFINITY;
    timer.cancel();
  };
  return { signal: source.internalSignal, cancel };
}
