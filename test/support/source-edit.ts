import { join } from "node:path";
import type { Plugin } from "vite";

/** A source change that is applied at load time, for one run only. */
export interface SourceEdit {
  /** Relative to the repository root. */
  readonly file: string;
  /** Text that is found exactly once in the file. */
  readonly find: string;
  readonly replace: string;
}

/** @throws Error unless the text occurs exactly once, which means that the edit must be updated to match the code */
export function editSource(code: string, { file, find, replace }: SourceEdit): string {
  if (code.split(find).length !== 2)
    throw new Error(`${file}: expected exactly one occurrence of: ${find}`);
  return code.replace(find, () => replace);
}

/**
 * A plugin that applies the edits while loading the sources, to show that a test detects them.
 * @throws Error during loading if an edit does not match
 */
export function editedSources(root: string, edits: readonly SourceEdit[]): Plugin {
  return {
    name: "edited-sources",
    enforce: "pre",
    transform(code, id) {
      const here = edits.filter(({ file }) => join(root, file) === id.split("?")[0]);
      return here.length === 0 ? null : { code: here.reduce(editSource, code), map: null };
    },
  };
}
