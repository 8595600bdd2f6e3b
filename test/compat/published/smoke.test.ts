// @module-tag packaging
// @module-tag needs/cores

import { copyFile, cp, mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { root } from "../../../scripts/commands.ts";
import { arm64 } from "../../support/platforms/arm64.ts";
import { macos } from "../../support/platforms/macos.ts";
import { Platform } from "../../support/platforms/platform.ts";
import { windows } from "../../support/platforms/windows.ts";
import { actionlint, missingOf } from "../../support/tools.ts";
import { emptyProject, packRoot, succeed } from "./project.ts";

const timeout = 900_000;
const PASSED = /^all steps passed$/m;

let folder = "";
/** A project with the smoke test, in which npm has installed the tarball. */
let project = "";

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), "conclave-smoke-"));
  const tarball = await packRoot(folder);
  project = await emptyProject(folder);
  await succeed(project, ["npm", "install", tarball]);
  await copyFile(join(import.meta.dirname, "smoke.mjs"), join(project, "smoke.mjs"));
}, timeout);

afterAll(() => rm(folder, { recursive: true, force: true }));

test("the smoke test passes on this machine", { timeout }, async () => {
  expect(await succeed(project, ["node", "smoke.mjs"])).toMatch(PASSED);
});

// npm writes the batch file of an executable from its first line.
test("conclave-node starts without a shell", async () => {
  const executable = join(project, "node_modules/.bin/conclave-node");
  expect(await readFile(executable, "utf8")).toMatch(/^#!\/usr\/bin\/env node\n/);
  expect(await succeed(project, [executable, "version"])).toMatch(/^Conclave Version: /m);
});

for (const launcher of [windows, arm64, macos]) {
  const missing = missingOf(launcher.tools);
  test.skipIf(missing !== "")(
    `the smoke test passes on ${launcher.name}${missing}`,
    { timeout },
    async () => {
      await using platform = await Platform.open(launcher);
      await cp(project, platform.home, { recursive: true, verbatimSymlinks: true });
      const smoke = platform.startNode(["smoke.mjs"]);
      expect(await smoke.exitCode, smoke.output).toBe(0);
      expect(smoke.output).toMatch(PASSED);
    },
  );
}

test.skipIf(!actionlint.present)(
  `actionlint accepts the workflows${missingOf([actionlint])}`,
  async () => {
    expect(await succeed(root, [actionlint.path])).toBe("");
  },
);
