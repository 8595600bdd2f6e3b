/** Of a text that is shown. Characters. */
const TEXT_MAX = 60;

/** Also for one of another realm. */
export const isPromise = (given: unknown): boolean =>
  Object.prototype.toString.call(given) === "[object Promise]";

/** What came, for a message. Of an object only its kind, for what it holds may be a secret. */
export function shown(given: unknown): string {
  if (typeof given === "string") {
    return JSON.stringify(given.length > TEXT_MAX ? `${given.slice(0, TEXT_MAX)}…` : given);
  }
  if (typeof given === "bigint") return `${given}n`;
  if (typeof given === "function") return "a function";
  if (typeof given !== "object" || given === null) return String(given);
  if (isPromise(given)) return "a promise (is an `await` missing?)";
  return Array.isArray(given) ? "an array" : `an object (${given.constructor?.name ?? "null"})`;
}

export const complaint = (name: string, expected: string, given: unknown): string =>
  `${name} must be ${expected}; received ${shown(given)}`;

/** @throws TypeError that names the argument, what it has to be, and what came */
export function must(
  isRight: boolean,
  name: string,
  expected: string,
  given: unknown,
): asserts isRight {
  if (!isRight) throw new TypeError(complaint(name, expected, given));
}
