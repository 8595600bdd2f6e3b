/** Prints the outcomes of a deploy. */
import { GRACE_MS, type Outcome } from "./deploy-programs.ts";

/** Allows for the requests of a shutdown. */
export const LATENCY_MS = 60;

export function textOf({ cut, isComplete, stored, closedMs }: Outcome): string {
  const end = isComplete ? "complete" : "stopped";
  const work = cut.length > 0 ? `CUT ${cut.join()}` : end;
  return [work, stored ?? [], closingOf(closedMs)].flat().join(", ");
}

function closingOf(closedMs: number): string {
  if (closedMs < GRACE_MS - 1) return "early";
  return closedMs < GRACE_MS + LATENCY_MS ? "at grace" : "later";
}

/** @param widths of all columns but the last */
export function tableOf(widths: readonly number[], rows: readonly (readonly string[])[]): string {
  const lineOf = (row: readonly string[]) =>
    row.map((text, at) => text.padEnd(widths[at] ?? 0)).join("");
  return rows.map((row) => `${lineOf(row)}\n`).join("");
}
