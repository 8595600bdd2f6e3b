/** Warns about options that have no effect, or probably not the intended one, once for each. */
import { nearestOf } from "@conclave/base";
import { shown } from "../fencing/must.ts";

/** The most names that are reported for one function, which a program may call with thousands. */
const REPORTED_NAMES_MAX = 5;

/** The names reported so far, by function. A function is identified by the options that it has. */
const reported = new Map<string, Set<string>>();

/** Names from other libraries, each with the option that a function may have for that purpose. */
const FOREIGN_NAMES: readonly (readonly [given: string, own: string, remedy?: string])[] = [
  ["prefix", "namespace"],
  ["metadata", "meta"],
  ["tags", "meta"],
  ["check", "health"],
  ["port", "addr", 'write it in "addr", as HOST:PORT'],
  ["ttl", "leaseId", 'for a key that expires, pass the "leaseId" from leases.grant()'],
];

/** @param of the name of the parent option; empty at the top level */
export function warnOfUnknown(name: string, known: readonly string[], of: string): void {
  if (!isFirst(`${of} ${known}`, name)) return;
  const parent = of === "" ? "" : `${of}.`;
  const [, own = nearestOf(name, known), remedy = own && `did you mean "${parent}${own}"?`] =
    FOREIGN_NAMES.find(([given, own]) => given === name && known.includes(own)) ?? [];
  warn(`unknown option "${parent}${name}" is ignored${remedy ? `; ${remedy}` : ""}`);
}

/** For another value in the place of the options, such as a duration or a callback. */
export function warnOfIgnored(given: unknown, known: readonly string[]): void {
  if (!isFirst(`instead of ${known}`, typeof given)) return;
  warn(`options must be an object; ${shown(given)} is ignored`);
}

/** For a number of milliseconds that was probably meant as seconds. */
export function warnOfSeconds(name: string, given: number): void {
  if (!isFirst("seconds", name)) return;
  warn(
    `${name} is ${given} milliseconds; pass "${given}s" for seconds, or "${given}ms" to confirm`,
  );
}

function isFirst(functionId: string, name: string): boolean {
  const names = reported.get(functionId) ?? new Set();
  if (names.has(name) || names.size >= REPORTED_NAMES_MAX) return false;
  reported.set(functionId, names.add(name));
  return true;
}

function warn(message: string): void {
  process.emitWarning(message, { code: "CONCLAVE_OPTION" });
}
