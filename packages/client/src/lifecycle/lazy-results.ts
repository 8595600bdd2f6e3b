/** Results of a callback whose work would start or continue after its hold. */
import { EventEmitter } from "node:events";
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

/** Other streams may stand for no work, such as the logger that winston's methods return. */
function unfinishedWork(result: unknown): readonly [what: string, remedy: string] | null {
  if (!(result instanceof EventEmitter)) return null;
  const { spawnfile, exitCode, signalCode, writableFinished, destroyed } = Object(result);
  if (typeof spawnfile === "string" && exitCode === null && signalCode === null)
    return ["a running child process", "await its exit, and check its exit code"];
  // `pipe` listens for this event on its target until it has ended.
  if (result.listenerCount("unpipe") > 0 && writableFinished !== true && destroyed !== true)
    return ["the target of an unfinished pipe", "await pipeline() from node:stream/promises"];
  return null;
}

/**
 * The error for a job whose result shows that its work is still running. A retry would run beside
 * that work. Null for any other result.
 * @param kind and `name` identify the callback, as in `the queue "mails"`
 */
export function unfinishedWorkError(result: unknown, kind: string, name: string): TypeError | null {
  const work = unfinishedWork(result);
  if (work === null) return null;
  return new TypeError(
    `the callback of the ${kind} ${JSON.stringify(name)} returned ${work[0]}, which may still ` +
      `fail; inside the callback, ${work[1]}`,
  );
}
