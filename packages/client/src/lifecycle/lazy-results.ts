/** Results of a callback that start their work only when they are consumed, after its hold. */
import { types } from "node:util";

/** Subscribing to a Subject, its `asObservable()` or a connectable Observable starts no work. */
function isColdObservable(result: unknown): boolean {
  // `in` comes first, because a proxy may answer every name, or throw for an unknown one.
  if (typeof result !== "object" || result === null || !("lift" in result)) return false;
  const { subscribe, source, operator } = result as Record<string, unknown>;
  if (typeof subscribe !== "function" || "connect" in result) return false;
  // The result of a Subject's `pipe` is a Subject too, but runs its operators for each subscriber.
  if (operator !== undefined) return true;
  return !("next" in result) && (source === undefined || isColdObservable(source));
}

/**
 * Passes a callback's result on, if it stands for work that has been done.
 * @param kind and `name` identify the callback, as in `the lock "order/42"`
 * @throws TypeError for a generator, or an Observable of RxJS
 */
export function refuseLazy<Result>(result: Result, kind: string, name?: string): Result {
  if (typeof result !== "object") return result;
  const isGenerator = types.isGeneratorObject(result);
  if (!isGenerator && !isColdObservable(result)) return result;
  const [what, remedy] = isGenerator
    ? ["a generator", "iterate over it"]
    : ["an Observable", "await lastValueFrom(observable)"];
  const subject = name === undefined ? kind : `${kind} ${JSON.stringify(name)}`;
  throw new TypeError(
    `the callback of the ${subject} returned ${what}, whose work would run ` +
      `unprotected or not at all; ${remedy} inside the callback`,
  );
}
