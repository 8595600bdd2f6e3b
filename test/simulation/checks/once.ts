import { countChecked, maybeExcuse } from "./coverage.ts";
import { check } from "./violation.ts";

/** The outcome of each call, by the value that only it writes. */
export type Calls = Map<string, "applied" | "not-applied" | "unknown">;

interface Change {
  readonly revision: number;
  readonly value: string | null;
}

/** O1: no call appears twice in the history, a call that resolved appears, and one that reported `not-applied` does not. */
export function checkOnce(calls: Calls, changes: readonly Change[]): void {
  const revisions = new Map<string | null, number[]>();
  for (const { value, revision } of changes) {
    if (value !== null && calls.has(value)) revisions.getOrInsert(value, []).push(revision);
  }
  for (const [value, outcome] of calls) {
    const found = revisions.get(value) ?? [];
    countChecked("atMostOnce");
    check(found.length <= 1, () => `O1: "${value}" was applied at revisions ${found}`);
    check(
      maybeExcuse("outcomes", outcome === "unknown") ||
        found.length === Number(outcome === "applied"),
      () => `O1: "${value}" was reported as ${outcome}, and is at revisions [${found}]`,
    );
  }
}
