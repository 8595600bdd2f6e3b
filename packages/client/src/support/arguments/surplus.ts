/** Refuses the arguments after a function's last parameter, which JavaScript would drop. */
import { shown } from "./arguments.ts";

/**
 * @param count the number of the function's parameters
 * @param remedy replaces the default hint
 * @throws TypeError for a further argument, unless it comes from the use of the function as a
 *   callback
 */
export function checkSurplus(given: ArrayLike<unknown>, count: number, remedy?: string): void {
  if (given.length <= count) return;
  const all = Array.from(given);
  const at = all.findIndex((each, index) => index >= count && each !== undefined);
  if (at < 0 || (count === 0 ? mayBeEvent(all[0]) : isIteration(all, count))) return;
  const isCallback = typeof all[at] === "function";
  const hint = remedy ?? (isCallback ? "this call does not run a callback" : "remove it");
  throw new TypeError(`argument ${at + 1} has no effect; received ${shown(all[at])}; ${hint}`);
}

/** Like {@link checkSurplus}, for a function that returns a promise and is not `async`. */
export function rejectSurplus(
  given: ArrayLike<unknown>,
  count: number,
  remedy?: string,
): Promise<never> | null {
  try {
    checkSurplus(given, count, remedy);
    return null;
  } catch (error) {
    return Promise.reject(error);
  }
}

/** A listener or a `then` callback receives anything, so only a callback or options are refused. */
function mayBeEvent(first: unknown): boolean {
  if (typeof first === "function") return false;
  const isPlain = typeof first === "object" && first?.constructor === Object;
  return !(isPlain && ["timeout", "signal", "grace"].some((name) => name in first));
}

/** `map` and `forEach` add an index or key and the collection, and `Array.from` adds an index. */
function isIteration(all: readonly unknown[], count: number): boolean {
  const [, index, collection] = all;
  if (all.length === 2) return count === 1 && typeof index === "number";
  return (
    all.length === 3 &&
    count === 1 &&
    Symbol.iterator in Object(collection) &&
    typeof collection === "object"
  );
}
