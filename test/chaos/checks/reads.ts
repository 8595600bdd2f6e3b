import { countChecked } from "../../simulation/checks/coverage.ts";
import { check } from "../../simulation/checks/violation.ts";
import type { Pair, Read, Write } from "../operations.ts";
import type { LedgerStates } from "./ledger.ts";

/** R17: a response reflects every operation that was acknowledged before its request was sent. */
export function checkRealTime(writes: readonly Write[], reads: readonly Read[]): void {
  const answered = writes.filter(({ revision }) => revision > 0);
  const acknowledged = answered.map(({ completedMs, revision }) => ({ completedMs, revision }));
  // A read reveals its revision, so later operations must not return an older one.
  const linearizable = reads.filter(({ kind }) => kind === "range");
  for (const { completedMs, revision } of linearizable)
    acknowledged.push({ completedMs, revision });
  acknowledged.sort((a, b) => a.completedMs - b.completedMs);
  const asked = [...answered, ...linearizable].sort((a, b) => a.invokedMs - b.invokedMs);
  let at = 0;
  let newest = 0;
  for (const operation of asked) {
    for (; (acknowledged[at]?.completedMs ?? Infinity) < operation.invokedMs; at += 1) {
      newest = Math.max(newest, acknowledged[at]?.revision ?? 0);
    }
    countChecked("realTime");
    const isChange = "succeeded" in operation && operation.succeeded;
    const oldest = isChange ? newest + 1 : newest;
    check(
      operation.revision >= oldest,
      () =>
        `R17: revision ${newest} was acknowledged before this operation: ${JSON.stringify(operation)}`,
    );
  }
}

/** M3: a read returns the state at its revision. */
export function checkReads(reads: readonly Read[], states: LedgerStates): void {
  for (const read of reads) {
    countChecked("responses");
    const expected = [...states.at(read.revision).values()]
      .filter(({ key }) => key.startsWith(read.prefix))
      .sort((a, b) => (a.key < b.key ? -1 : 1));
    check(
      samePairs(expected, read.pairs),
      () =>
        `M3: expected ${JSON.stringify(expected)} at revision ${read.revision}; received ${JSON.stringify(read)}`,
    );
  }
}

function samePairs(a: readonly Pair[], b: readonly Pair[]): boolean {
  if (a.length !== b.length) return false;
  return a.every((pair, at) => {
    const other = b[at];
    return (
      other !== undefined &&
      pair.key === other.key &&
      pair.value === other.value &&
      pair.modRevision === other.modRevision &&
      pair.createRevision === other.createRevision &&
      pair.version === other.version
    );
  });
}
