import type { Client, UserLimits } from "@conclave/client";
import { sizeText } from "./texts.ts";
import { UsageError } from "./usage.ts";

/** The option that sets each limit, and its row in the output. */
const LIMITS = [
  { limit: "storedBytes", option: "max-bytes", title: "stored bytes" },
  { limit: "leases", option: "max-leases", title: "leases" },
  { limit: "watches", option: "max-watches", title: "watches" },
  { limit: "requestsPerSecond", option: "max-rate", title: "requests/s" },
] as const;

export const LIMIT_OPTIONS = LIMITS.map(({ option }) => option);

/** The limits that the options set or remove. @throws UsageError */
export function parseLimits(
  given: Readonly<Partial<Record<(typeof LIMIT_OPTIONS)[number], string>>>,
): Partial<UserLimits> {
  const entries = LIMITS.flatMap(({ limit, option }): [string, number | null][] => {
    const text = given[option];
    if (text === undefined) return [];
    if (text === "none") return [[limit, null]];
    const isSize = limit === "storedBytes";
    const value = isSize ? parseSize(text) : Number(text);
    if (Number.isSafeInteger(value) && value > 0) return [[limit, value]];
    const expected = isSize ? "a size such as 500MB or 1GiB" : "a positive integer";
    throw new UsageError(
      `--${option} must be ${expected}, or none; received ${JSON.stringify(text)}`,
    );
  });
  return Object.fromEntries(entries);
}

/** Bytes, with an optional decimal or binary prefix, as in `500M`, `500MB` or `1.5GiB`. NaN for anything else. */
function parseSize(text: string): number {
  const [, number, prefix = "", binary] = /^([\d.]+) ?(?:([kmgt])(i)?)?b?$/i.exec(text) ?? [];
  const power = prefix === "" ? 0 : "kmgt".indexOf(prefix.toLowerCase()) + 1;
  return Math.round(Number(number) * (binary ? 1024 : 1000) ** power);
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
  const row = (...cells: readonly string[]) =>
    cells
      .map((cell) => cell.padEnd(14))
      .join("")
      .trimEnd();
  const notes = { storedBytes: `plus ${sizeText(found.historyBytes)} of history`, leases: "" };
  const rows = LIMITS.map(({ limit, title }) => {
    const shown = limit === "storedBytes" ? sizeText : String;
    const max = found.limits[limit];
    const note = limit === "storedBytes" || limit === "leases" ? notes[limit] : "on this member";
    return row(title, max === null ? "none" : shown(max), shown(found[limit]), note);
  });
  return [row("", "LIMIT", "USED"), ...rows];
}
