import { linearizability } from "@conclave/testing";
import type { RegisterInput, RegisterOperation } from "../history.ts";
import { countChecked } from "./coverage.ts";
import { check } from "./violation.ts";

/** One key with a value: empty, if it does not exist. */
const REGISTER = {
  initial: "",
  step(state: string, input: RegisterInput, output: string | undefined): string | null {
    if (input.kind === "read") return output === undefined || output === state ? state : null;
    if (input.kind === "write") return input.value;
    const result = state === input.expected ? "written" : "refused";
    if (output !== undefined && output !== result) return null;
    return result === "written" ? input.value : state;
  },
  identify: (state: string): string => state,
};

/** M6, by another way: a search that knows no revision and no log, for each key. A search given up is a failure. */
export function checkRegisters(operations: readonly RegisterOperation[]): void {
  // A read without a response fits into any order, and each one would double the search.
  const relevant = operations.filter(
    ({ input, output }) => input.kind !== "read" || output !== undefined,
  );
  countChecked("registers", relevant.length);
  for (const key of new Set(relevant.map((operation) => operation.key))) {
    const ofKey = relevant.filter((operation) => operation.key === key);
    const verdict = linearizability(REGISTER, ofKey);
    check(verdict === "linearizable", () => `M6: ${key} is ${verdict}: ${JSON.stringify(ofKey)}`);
  }
}
