// @module-tag packaging
// @module-tag needs/node

import { cpSync, mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { root, run } from "./commands.ts";

test("with the preload, a script runs in a checkout below node_modules", async () => {
  using directory = mkdtempDisposableSync(join(tmpdir(), "conclave-preload-"));
  const cwd = join(directory.path, "node_modules/conclave");
  for (const path of ["scripts", "package.json"]) {
    cpSync(join(root, path), join(cwd, path), { recursive: true });
  }
  const args = ["--import", "./scripts/preload.mjs", "scripts/release.ts"];
  const { output } = await run(process.execPath, args, { cwd, isQuiet: true });
  expect(output).toContain("expected one or more of the steps");
});
