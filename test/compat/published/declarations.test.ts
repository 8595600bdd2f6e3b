// @module-tag compatibility
// @module-tag packaging
// @module-tag needs/cores

import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";
import { releaseIndex } from "../../support/releases.mjs";
import { runCommand } from "../../support/run-command.ts";
import { copyDeclarations } from "../golden/declarations.mjs";

/** Compiling takes a few seconds on an idle machine. */
const COMPILED_WITHIN_MS = 60_000;

const repository = fileURLToPath(new URL("../../../", import.meta.url));

test(
  "programs written for a release compile with the current declarations",
  async () => {
    copyDeclarations(releaseIndex.releases, `${repository}test/.cache/all-releases`);
    const compiler = `${repository}node_modules/typescript-native/bin/tsc`;
    const project = `${repository}test/compat/golden/declarations.tsconfig.json`;
    const { stdout, stderr, signal } = await runCommand(
      process.execPath,
      [compiler, "--project", project, "--pretty", "false"],
      { timeoutMs: COMPILED_WITHIN_MS },
    );
    expect({ stderr, signal }).toEqual({ stderr: "", signal: null });
    const remedy =
      "Existing programs no longer compile. Keep the released API unchanged, and add an alternative to it. " +
      "A copy of the release's declarations is next to the file named here.";
    // Errors in the sources themselves are reported by `npm run types`.
    const errors = stdout.split(/\n(?=\S)/).filter((error) => !error.startsWith("packages/"));
    expect(errors.join("\n"), remedy).toBe("");
  },
  COMPILED_WITHIN_MS,
);
