/** Results of a callback that start their work only when they are consumed, after the hold has ended. */
import { types } from "node:util";
import { warn } from "../support/errors/warn.ts";

export interface Observer {
  next(value: unknown): void;
  error(error: unknown): void;
  complete(): void;
}

/** The part of an RxJS Observable that is used here. RxJS is not a dependency. */
export interface Observable {
  subscribe(observer: Observer): { unsubscribe(): void };
  /** Creates an Observable that runs `call` for each subscriber, and its result to unsubscribe. */
  lift(operator: { call(subscriber: Observer): () => void }): Observable;
}

/** Distinct warnings of one process. Count. Further ones are dropped. */
const WARNED_MAX = 20;
/** How much of a pipe is examined. Count. */
const PIPE_STEPS_MAX = 1_000;

export function isObservable(result: unknown): result is Observable {
  // `in` comes first, because a proxy may answer every name, or throw for an unknown one.
  if (typeof result !== "object" || result === null || !("lift" in result)) return false;
  const { lift, subscribe } = result as Partial<Observable>;
  return typeof lift === "function" && typeof subscribe === "function";
}

/** Subscribing to a Subject, to its `asObservable()` or to a connectable Observable starts no work. */
export function isColdObservable(result: unknown): result is Observable {
  if (!isObservable(result) || "next" in result || "connect" in result) return false;
  const { source, operator } = result as { source?: unknown; operator?: unknown };
  return source === undefined || operator !== undefined || isColdObservable(source);
}

/** Whether operators were applied to a Subject. The result may be work or an endless stream. */
export function isPipeFromSubject(result: unknown): result is Observable {
  let hasOperator = false;
  let step = result;
  for (let count = 0; count < PIPE_STEPS_MAX && isObservable(step); count += 1) {
    const { source, operator } = step as { source?: unknown; operator?: unknown };
    if (source === undefined) return hasOperator && "next" in step;
    hasOperator ||= operator !== undefined;
    step = source;
  }
  return false;
}

/** @param kind and `name` identify the callback, as in `the lock "order/42"` */
export function warnIfLazy(result: unknown, kind: string, name: string): void {
  if (typeof result !== "object") return;
  const isGenerator = types.isGeneratorObject(result);
  if (!isGenerator && !isColdObservable(result)) return;
  const [what, remedy] = isGenerator
    ? ["a generator", "Iterate over it"]
    : ["an Observable", "Await lastValueFrom(observable)"];
  const message =
    `the callback of the ${kind} ${JSON.stringify(name)} returned ${what}, whose work runs ` +
    `unprotected or not at all. ${remedy} inside the callback`;
  warn("CONCLAVE_LAZY_RESULT", message, { key: message, keysMax: WARNED_MAX });
}
