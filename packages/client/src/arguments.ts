import { nearestOf } from "@conclave/base";
// There, for whoever checks fences has nothing else of the SDK.
import { complaint, isPromise, must, shown } from "./fencing/must.ts";

export { isPromise, must, shown };

/** As {@link must}, for an argument that has to be a number. @throws RangeError for another number */
export function mustCount(isRight: boolean, name: string, expected: string, given: unknown): void {
  if (isRight) return;
  if (typeof given === "number") throw new RangeError(complaint(name, expected, given));
  must(false, name, expected, given);
}

/**
 * @param written what to write for each part. Default: the part
 * @throws TypeError for what has no JSON, and for a promise in it, which JSON would write as `{}`
 */
export function jsonText(
  given: unknown,
  name: string,
  written = (part: unknown): unknown => part,
): string {
  const expected = "serializable as JSON";
  must(!isPromise(given), name, expected, given);
  let text: string | undefined;
  try {
    text = JSON.stringify(given, (key, part: unknown) => {
      if (isPromise(part)) throw new TypeError(`${key} is ${shown(part)}`);
      return written(part);
    });
  } catch (cause) {
    // A promise in it, a bigint, or a circle.
    const [why] = String((cause as Error).message).split("\n");
    throw new TypeError(`${name} must be ${expected}: ${why}`, { cause });
  }
  must(text !== undefined, name, expected, given);
  return text;
}

/** Whether `text` was made of a value: `String` gives everything a text, such as "[object Object]". */
export function isOfValue(text: unknown, given: unknown): boolean {
  const textOfNone = given === undefined ? "undefined" : Object.prototype.toString.call(given);
  return typeof given !== "function" && (text === given || text !== textOfNone);
}

/**
 * Has a promise refuse to be taken for what it promises: without its `await`, "[object Promise]" or `{}` would be stored, or
 * NaN counted.
 */
export function toBeAwaited<T>(promise: Promise<T>): Promise<T> {
  return Object.defineProperties(promise, REFUSALS);
}

const refusal: PropertyDescriptor = {
  value(this: Promise<unknown>) {
    this.catch(() => {}); // Nobody else will hear of it.
    throw new TypeError("a promise was used as a value; an `await` is missing");
  },
};
const REFUSALS: PropertyDescriptorMap = { [Symbol.toPrimitive]: refusal, toJSON: refusal };

/** What an option has to be. Null is no signal and no function for many libraries, and for those who come from them. */
const KINDS = {
  signal: [
    "an AbortSignal",
    (given: unknown) => given === null || typeof (given as AbortSignal).aborted === "boolean",
  ],
  function: ["a function", (given: unknown) => given === null || typeof given === "function"],
  number: ["an integer", Number.isSafeInteger],
  bigint: ["a bigint", (given: unknown) => typeof given === "bigint"],
} as const;

/**
 * A kind; some texts of which it has to be one; options of its own; or 0 for what is checked where it is used, or where
 * everything goes.
 */
type Rule = 0 | keyof typeof KINDS | readonly string[] | RuleTable;

export interface RuleTable {
  readonly [name: string]: Rule;
}

/** A rule for each option that there is. */
export type Rules<Options> = { readonly [Name in keyof Required<Options>]: Rule };

/**
 * Checks options by name and kind. One that does not exist is told of in a process warning, and no error: what a program
 * passes may hold more than is meant for us. Every call passes here, so what an error says is made only for an error.
 * @param of the option that these belong to
 * @throws TypeError or RangeError for a value of the wrong kind
 */
export function checkOptions(options: unknown, rules: RuleTable, of = ""): void {
  if (typeof options !== "object" || options === null) {
    const isIgnored = of === "" && options !== null;
    must(isIgnored, of || "options", `{ ${Object.keys(rules).join(", ")} }`, options);
    if (isFirstOf("options")) warn(`options must be an object; ${shown(options)} is ignored`);
    return;
  }
  let namesToTell: number | null = null;
  for (const name in options) {
    const rule = rules[name];
    if (rule === 0) continue;
    const given: unknown = options[name as keyof object];
    if (rule === undefined) {
      namesToTell ??= isFirstOf(`${of}{ ${Object.keys(rules)} }`) ? TOLD_AT_ONCE_MAX : 0;
      if (namesToTell > 0) warnOfUnknown(name, rules, of);
      namesToTell -= 1;
    } else if (given !== undefined && !isRight(given, rule)) refuse(given, rule, pathOf(name, of));
  }
}

function isRight(given: unknown, rule: Exclude<Rule, 0>): boolean {
  if (typeof rule === "string") return KINDS[rule][1](given);
  return Array.isArray(rule) && rule.includes(given);
}

/** Returns if it has options of its own, and these are right. */
function refuse(given: unknown, rule: Exclude<Rule, 0>, name: string): void {
  if (rule === "number") mustCount(false, name, KINDS[rule][0], given);
  else if (typeof rule === "string") must(false, name, KINDS[rule][0], given);
  else if (Array.isArray(rule)) must(false, name, rule.map(shown).join(" or "), given);
  else checkOptions(given, rule as RuleTable, name);
}

const pathOf = (name: string, of: string): string => (of === "" ? name : `${of}.${name}`);

/** Options that do not exist, and are named when somebody passes some for the first time. Count. */
const TOLD_AT_ONCE_MAX = 5;
/** What was told of. A program may make the same mistake with ten thousand names, so it is the kind of mistake that counts. */
const told = new Set<string>();

function isFirstOf(kind: string): boolean {
  const isFirst = !told.has(kind);
  told.add(kind);
  return isFirst;
}

function warnOfUnknown(name: string, rules: RuleTable, of: string): void {
  const path = pathOf(name, of);
  if (!isFirstOf(path)) return; // Some calls check their options in two steps.
  const isNamespace = name === "prefix" && Object.hasOwn(rules, "namespace");
  const nearest = isNamespace ? "namespace" : nearestOf(name, Object.keys(rules));
  const remedy = nearest === undefined ? "" : `; did you mean "${pathOf(nearest, of)}"?`;
  warn(`unknown option "${path}" is ignored${remedy}`);
}

function warn(message: string): void {
  process.emitWarning(message, { code: "CONCLAVE_OPTION" });
}

/**
 * The name of a lock, an election and their like.
 * @throws TypeError for what is no text, as a variable that was never set. A number stands for its digits
 */
export function nameOf(given: unknown, what = "name"): string {
  const name = Number.isSafeInteger(given) ? String(given) : given;
  must(typeof name === "string" && name !== "", what, "a non-empty string", given);
  return wellFormed(name, what);
}

/** @throws TypeError for a lone surrogate: UTF-8 would store it as U+FFFD, so that different texts become the same */
export function wellFormed(text: string, name: string): string {
  // Node 20 has the method, which our `lib` does not declare. It takes constant time for Latin-1 text.
  if ((text as string & { isWellFormed(): boolean }).isWellFormed()) return text;
  const index = text.search(/\p{Surrogate}/u);
  throw new TypeError(
    `${name} has a lone surrogate at index ${index}, which UTF-8 cannot encode; do not split a string inside a character, or call toWellFormed()`,
  );
}
