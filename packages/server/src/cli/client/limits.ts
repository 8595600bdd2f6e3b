import type { Client, UserLimits } from "@conclave/client";
import { parseCount, parseSize } from "../../config/typed-values.ts";
import { sizeText } from "../texts.ts";
import { tableLines, UsageError } from "../usage.ts";

/** The option that sets each limit, and its row in the output. */
const LIMITS = [
  { limit: "storedBytes", option: "max-bytes", title: "stored bytes" },
  { limit: "leases", option: "max-leases", title: "leases" },
  { limit: "watches", option: "max-watches", title: "watches" },
  { limit: "requestsPerSecond", option: "max-rate", title: "requests/s" },
] as const;

/** The limits that the options set or remove. @throws UsageError */
export function parseLimits(
  given: Readonly<Partial<Record<(typeof LIMITS)[number]["option"], string>>>,
): Partial<UserLimits> {
  const entries = LIMITS.flatMap(({ limit, option }): [string, number | null][] => {
    const text = given[option];
    if (text === undefined) return [];
    if (text === "none") return [[limit, null]];
    const isSize = limit === "storedBytes";
    const value = (isSize ? parseSize(text) : parseCount(text)) ?? 0;
    if (value > 0) return [[limit, value]];
    const expected = isSize
      ? "a size such as 500MB or 1GiB"
      : "a positive integer without separators";
    throw new UsageError(
      `--${option} must be ${expected}, or none; received ${JSON.stringify(text)}`,
    );
  });
  return Object.fromEntries(entries);
}

/** Changes the given limits of a user, if any. @returns a table of its limits and usage */
export async function limitUser(
  { users }: Client,
  name: string,
  changes: Partial<UserLimits>,
): Promise<readonly string[]> {
  if (Object.keys(changes).length > 0) await users.setLimits(name, changes);
  const found = await users.usageOf(name);
  if (found === null) return [`User ${name} has no limits`];
  const notes = { storedBytes: `plus ${sizeText(found.historyBytes)} of history`, leases: "" };
  const rows = LIMITS.map(({ limit, title }) => {
    const shown = limit === "storedBytes" ? sizeText : String;
    const max = found.limits[limit];
    const note = limit === "storedBytes" || limit === "leases" ? notes[limit] : "on this member";
    return [title, max === null ? "none" : shown(max), shown(found[limit]), note];
  });
  return tableLines([["", "LIMIT", "USED"], ...rows]);
}
