import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { SourceEdit } from "../../../support/source-edit.ts";

/** Removes one defence against a failure mode from the code: in `file`, `answer` is replaced by `without`. */
export interface Removal {
  /** Relative to the root of the repository. */
  readonly file: string;
  /** Text that occurs exactly once in the file. */
  readonly answer: string;
  readonly without: string;
}

/** The removals for a failure mode, such as `04-phantom-holder.without.json` for `04-phantom-holder.test.ts`. */
export function removalsOf(root: string, mode: string): readonly Removal[] {
  return JSON.parse(
    readFileSync(join(root, "test/contract/client/failure-modes", `${mode}.without.json`), "utf8"),
  ) as readonly Removal[];
}

/** The removal as a source edit. */
export function editOf({ file, answer, without }: Removal): SourceEdit {
  return { file, find: answer, replace: without };
}
