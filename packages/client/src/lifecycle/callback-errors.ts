/** Tells an error that only reports an aborted signal from a failure of the user's work. */
import { isKind } from "../support/runtime/retry.ts";

/** How much of a chain of causes is examined. It can be circular. Count. */
const CAUSES_MAX = 16;

/** The error, its `cause`, the cause of that, and so on. */
export function causesOf(error: unknown): readonly unknown[] {
  const chain = [error];
  while (chain.length < CAUSES_MAX) {
    const { cause } = Object(chain.at(-1));
    if (cause === undefined) break;
    chain.push(cause);
  }
  return chain;
}

/**
 * Whether this is how a library reports an aborted signal, or a resource a late write. Properties are compared, because
 * classes differ between realms and copies of a package, and bundlers rename them.
 */
export function isInterruption(error: unknown): boolean {
  const { name, code, isCanceled, message } = Object(error);
  return (
    name === "AbortError" || // Node.js, fetch, got
    code === "ERR_CANCELED" || // axios
    isCanceled === true || // execa
    message === "Request was aborted." || // openai
    isStaleFence(error)
  );
}

export function isStaleFence(error: unknown): boolean {
  return Object(error).code === "STALE_FENCE";
}

/** Whether `error` reports only that `signal` has aborted. */
export function isCausedBy(signal: AbortSignal, error: unknown): boolean {
  const isStop = (each: unknown): boolean =>
    each === signal.reason || isKind(each, "stopped", "lost") || isInterruption(each);
  return signal.aborted && (isKind(error, "outage") || causesOf(error).some(isStop));
}

const thrownByCallbacks = new WeakSet<object>();

/** Records that the callback of a hold threw `error`, for {@link isFromCallback}. */
export function noteCallbackError(error: unknown): void {
  thrownByCallbacks.add(Object(error));
}

export function isFromCallback(error: unknown): boolean {
  return thrownByCallbacks.has(error as object);
}
