/**
 * Only `request` runs a callback. With the other methods, the work would never run, and the lock
 * would stay held. That is a warning rather than an error, because the call itself succeeds.
 */
import { warn } from "../../support/errors/warn.ts";

/** Warns once for each method if the argument is a function. */
export function warnOfCallback(method: string, argument: unknown): void {
  if (typeof argument !== "function") return;
  const message =
    `locks.${method}() does not run a callback, so the function passed to it is ignored. ` +
    "Use the lock that it returns and then release it, or call locks.request(name, options, callback)";
  warn("CONCLAVE_OPTION", message, { topic: "callback", key: method });
}

/** Warns of a callback in place of the options or after them. @returns the options to use */
export function withoutCallback<Options extends object>(
  method: string,
  options: Options,
  extra: unknown,
): Partial<Options> {
  warnOfCallback(method, options);
  warnOfCallback(method, extra);
  return typeof options === "function" ? {} : options;
}
