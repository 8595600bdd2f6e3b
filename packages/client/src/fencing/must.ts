/** The most characters of a string that a message shows. */
const TEXT_MAX = 60;

/** Also recognizes a promise from another realm. */
export const isPromise = (given: unknown): boolean =>
  Object.prototype.toString.call(given) === "[object Promise]";

/** Describes a received value for an error message. Only the type of an object is shown, because it may contain secrets. */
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

export const mismatchMessage = (name: string, expected: string, given: unknown): string =>
  `${name} must be ${expected}; received ${shown(given)}`;

/** @throws TypeError that names the argument, the expected value and the received one */
export function must(
  isValid: boolean,
  name: string,
  expected: string,
  given: unknown,
): asserts isValid {
  if (!isValid) throw new TypeError(mismatchMessage(name, expected, given));
}

/** Like {@link must}, for an argument that has to be an object with these fields. */
export function mustHave(given: unknown, name: string, fields: string): void {
  must(typeof given === "object" && given !== null, name, `an object with ${fields}`, given);
}

/** @throws TypeError for a field that is not one of `known` */
export function mustHaveOnly(given: object, known: readonly string[]): void {
  const name = Object.keys(given).find((each) => !known.includes(each));
  if (name === undefined) return;
  throw new TypeError(`unknown option "${name}"; expected one of ${known.join(", ")}`);
}
