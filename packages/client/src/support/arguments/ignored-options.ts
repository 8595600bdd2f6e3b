/** Warns about options that have no effect, or probably not the intended one, once for each. */
import { nearestOf } from "@conclave/base";
import { shown } from "../../fencing/must.ts";
import { isWarningDue, type Once, warn } from "../errors/warn.ts";

/** The most names that are reported for one function, which a program may call with thousands. */
const REPORTED_NAMES_MAX = 5;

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
  const once = onceFor(`${of} ${known}`, name);
  if (!isWarningDue("CONCLAVE_OPTION", once)) return; // The search for a similar name is slow.
  const parent = of === "" ? "" : `${of}.`;
  const [, own = nearestOf(name, known), remedy = own && `did you mean "${parent}${own}"?`] =
    FOREIGN_NAMES.find(([given, own]) => given === name && known.includes(own)) ?? [];
  const message = `unknown option "${parent}${name}" is ignored${remedy ? `; ${remedy}` : ""}`;
  warn("CONCLAVE_OPTION", message, once);
}

/** For another value in the place of the options, such as a duration or a callback. */
export function warnOfIgnored(given: unknown, known: readonly string[]): void {
  const once = onceFor(`instead of ${known}`, typeof given);
  if (!isWarningDue("CONCLAVE_OPTION", once)) return;
  warn("CONCLAVE_OPTION", `options must be an object; ${shown(given)} is ignored`, once);
}

/** For a number of milliseconds that was probably meant as seconds. */
export function warnOfSeconds(name: string, given: number): void {
  const message = `${name} is ${given} milliseconds; pass "${given}s" for seconds, or "${given}ms" to confirm`;
  warn("CONCLAVE_OPTION", message, onceFor("seconds", name));
}

/** @param functionId a function is identified by the options that it has */
function onceFor(functionId: string, name: string): Once {
  return { topic: functionId, key: name, keysMax: REPORTED_NAMES_MAX };
}
