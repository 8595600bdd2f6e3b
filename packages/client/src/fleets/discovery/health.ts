/** Runs the health check of a registration, and applies its thresholds. */
import type { HealthProblem } from "@conclave/wire";
import { noteCallbackError } from "../../lifecycle/callback-errors.ts";
import { shown } from "../../support/arguments/arguments.ts";
import { OperationLimit, orAborted, pause } from "../../support/async/abort.ts";
import { ActiveClock } from "../../support/runtime/active-clock.ts";
import { type Runtime, wallNowMs } from "../../support/runtime/runtime.ts";

/** Returns whether the instance can accept calls. `signal` aborts when the result is no longer needed. */
export type HealthCheck = (signal: AbortSignal) => boolean | Promise<boolean>;

export interface HealthCheckOptions {
  readonly check: HealthCheck;
  readonly intervalMs: number;
  readonly timeoutMs: number;
  /** Consecutive results that change the health. Counts. */
  readonly failures: number;
  readonly successes: number;
}

interface Failure {
  readonly error: unknown;
  /** Whether the check returned false, as opposed to throwing or timing out. */
  readonly isVerdict: boolean;
}

/** `unknown` until the first check has ended. */
export type Health =
  | { readonly kind: "unknown" | "healthy" }
  | ({ readonly kind: "unhealthy"; readonly problem: HealthProblem } & Failure);

/** A check has returned something else than a boolean, such as a report or a response. */
export class HealthResultError extends TypeError {
  constructor(result: unknown) {
    const received = typeof result === "string" ? "a string" : shown(result);
    super(`a health check must return true or false, such as response.ok; it returned ${received}`);
  }
}

/** A longer reason is cut. Characters. */
const REASON_MAX = 256;

/**
 * Runs the check repeatedly, one call at a time, until `signal` aborts. Calls back when the health or the reason changes.
 * @param onRepeated receives the further errors that change neither
 */
export async function watchHealth(
  runtime: Runtime,
  settings: HealthCheckOptions,
  signal: AbortSignal,
  onChange: (health: Health) => void,
  onRepeated: (error: unknown) => void,
): Promise<void> {
  let health: Health = { kind: "unknown" };
  /** Consecutive results that contradict `health`. */
  let contrary = 0;
  while (!signal.aborted) {
    const failure = await ask(runtime, settings, signal);
    if (signal.aborted) return;
    const known: HealthProblem | null = health.kind === "unhealthy" ? health.problem : null;
    contrary = health.kind === (failure === null ? "healthy" : "unhealthy") ? 0 : contrary + 1;
    const threshold = failure === null ? settings.successes : settings.failures;
    const isNewReason = known !== null && failure !== null && reasonOf(failure) !== known.reason;
    if (health.kind === "unknown" || contrary >= threshold || isNewReason) {
      const since: string = known?.since ?? new Date(wallNowMs(runtime)).toISOString();
      const kept: object | null = health.kind === "unknown" ? { starting: true } : known;
      health = failure
        ? { kind: "unhealthy", ...failure, problem: { ...kept, reason: reasonOf(failure), since } }
        : { kind: "healthy" };
      contrary = 0;
      onChange(health);
    } else if (known !== null && failure?.isVerdict === false) onRepeated(failure.error);
    await pause(runtime.clock, settings.intervalMs, signal).catch(() => {}); // The loop checks the signal.
  }
}

async function ask(
  { clock }: Runtime,
  { check, timeoutMs }: HealthCheckOptions,
  signal: AbortSignal,
): Promise<Failure | null> {
  const activeClock = new ActiveClock(clock, timeoutMs);
  using limit = new OperationLimit(clock, "the health check", { timeoutMs, activeClock, signal });
  const checking = Promise.resolve().then(() => check(limit.signal));
  try {
    const result = await orAborted(checking, limit.signal);
    if (typeof result !== "boolean") throw new HealthResultError(result);
    if (result) return null;
    return { error: new Error("the health check returned false"), isVerdict: true };
  } catch (error) {
    if (error !== limit.signal.reason) noteCallbackError(error);
    return { error: error ?? new Error("the health check failed"), isVerdict: false };
  }
}

/** The error of a failed connection to several addresses has a code, but no message. */
function reasonOf({ error }: Failure): string {
  const { message, code } = Object(error) as NodeJS.ErrnoException;
  const text = [error, message, code].find((each) => typeof each === "string" && each !== "");
  return String(text ?? "the health check failed").slice(0, REASON_MAX);
}
