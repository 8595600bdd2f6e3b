import { checkOptions, mustCount, type Rules, type RuleTable, shown } from "./arguments.ts";

/** A duration: a number of milliseconds, or a string with units, such as `"10s"`, `"1.5m"` or `"1h30m"`. */
export type Duration = number | string;

const MS_PER_UNIT: Readonly<Record<string, number>> = {
  ms: 1,
  s: 1_000,
  m: 60_000,
  h: 3_600_000,
  d: 86_400_000,
};

/** An amount, its unit, and any further parts. */
const DURATION_TEXT = /^(\d+(?:\.\d+)?)(ms|s|m|h|d)(\d.*)?$/;

/**
 * Converts a duration to milliseconds. `option` is the name used in the error message.
 * @throws RangeError if the duration is negative, not finite or malformed
 */
export function durationMs(duration: Duration, option: string): number {
  const ms = typeof duration === "number" ? duration : parsedMs(duration);
  if (Number.isFinite(ms) && ms >= 0) return ms;
  const expected = 'a number of milliseconds or a string such as "10s"';
  throw new RangeError(`${option} must be ${expected}; received ${shown(duration)}`);
}

/**
 * A `timeout` that never expires. A lock request or a campaign with it keeps waiting through any
 * outage, on a new session if its own is lost. A single call is retried for as long as a retry is
 * safe, so a write that may have been applied still rejects, with the outcome `"unknown"`.
 *
 * @example
 * ```ts
 * import { FOREVER } from "conclave/client";
 *
 * await client.locks.request("migration", { timeout: FOREVER }, async (lock) => lock.assert());
 * ```
 */
export const FOREVER: number = Number.POSITIVE_INFINITY;

/** Stands in for {@link FOREVER}, so that deadlines stay finite numbers: ten years. */
const FOREVER_MS = 3_650 * 86_400_000;

/** The milliseconds of a `timeout` option, which may be {@link FOREVER}. @throws RangeError */
export function timeoutMsOf(timeout: Duration, option = "timeout"): number {
  return timeout === FOREVER ? FOREVER_MS : durationMs(timeout, option);
}

/**
 * Converts a lease TTL to milliseconds. A number below 1000 was probably meant as seconds, since the protocol has no shorter TTLs.
 * @throws RangeError
 */
export function leaseTtlMs(ttl: Duration, option: string): number {
  const ms = durationMs(ttl, option);
  const expected = 'at least one second (numbers are milliseconds; for ten seconds, pass "10s")';
  mustCount(typeof ttl !== "number" || ttl >= 1_000, option, expected, ttl);
  return ms;
}

function parsedMs(text: string): number {
  const parts = DURATION_TEXT.exec(text);
  if (parts === null) return Number.NaN;
  const [, amount, unit, rest] = parts;
  return Number(amount) * MS_PER_UNIT[unit!]! + (rest === undefined ? 0 : parsedMs(rest));
}

/** Options accepted by every request. */
export interface CallOptions {
  /** The time limit for the call, including retries. Default: the client's `timeout`. */
  readonly timeout?: Duration | undefined;
  /** Cancels the call. It then rejects with CANCELLED, and the error's `outcome` indicates whether it may still take effect. */
  readonly signal?: AbortSignal | undefined;
}

/** Validated {@link CallOptions}. */
export interface CallBounds {
  /** For all attempts together, ms. */
  readonly timeoutMs?: number | undefined;
  readonly signal?: AbortSignal | undefined;
}

export const CALL_RULES: Rules<CallOptions> = { timeout: 0, signal: "signal" };

/**
 * Validates the options of a call, and returns its timeout and signal.
 * @param rules the validation rules for the call's options
 * @throws TypeError, RangeError
 */
export function limitsOf(options: CallOptions, rules: RuleTable = CALL_RULES): CallBounds {
  checkOptions(options, rules);
  return {
    timeoutMs: options.timeout === undefined ? undefined : timeoutMsOf(options.timeout),
    signal: options.signal,
  };
}
