import { nearestOf } from "@conclave/base";

/** Removed names and those of other libraries, each with the option that serves its purpose. */
const OTHER_NAMES: readonly (readonly [given: string, own: string, remedy?: string])[] = [
  ["attempts", "retries", 'pass "retries", which does not count the first attempt'],
  ["remember", "keep"],
  ["serial", "reentrant", "remove it, because reentrant requests always run one at a time"],
  ["prefix", "namespace"],
  ["metadata", "meta"],
  ["tags", "meta"],
  ["check", "health"],
  ["jobId", "id"],
  ["start", "from"],
  ["end", "to"],
  ["rangeEnd", "to"],
  ["port", "addr", 'write it in "addr", as HOST:PORT'],
  ["ttl", "leaseId", 'for a key that expires, pass the "leaseId" from leases.grant()'],
];

/** @param of the name of the parent option; empty at the top level */
export function unknownOption(name: string, known: readonly string[], of: string): TypeError {
  const parent = of === "" ? "" : `${of}.`;
  const [, own = nearestOf(name, known), remedy = own && `did you mean "${parent}${own}"?`] =
    OTHER_NAMES.find(([given, own]) => given === name && known.includes(own)) ?? [];
  const hint = remedy ?? `expected one of ${known.join(", ")}`;
  return new TypeError(`unknown option "${parent}${name}"; ${hint}`);
}
