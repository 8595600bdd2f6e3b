// @module-tag packaging
// @module-tag needs/cores

import { rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, onTestFinished, test } from "vitest";
import { kitProgram, LOCKED, lockingProgram, SIMULATED } from "./programs.ts";
import { emptyProject, succeed } from "./project.ts";

const root = fileURLToPath(new URL("../../..", import.meta.url));

test("a new project that installs Conclave from git can run a member, acquire a lock, and use the testing kit and the command", async () => {
  const project = await emptyProject(tmpdir());
  onTestFinished(() => rm(project, { recursive: true, force: true }));
  await writeFile(join(project, "kit.mjs"), kitProgram());
  await writeFile(
    join(project, "program.mjs"),
    lockingProgram("conclave/client", "conclave/server"),
  );
  await succeed(project, ["npm", "install", `git+file://${root}`]);
  expect(await succeed(project, ["node", "program.mjs"])).toMatch(LOCKED);
  expect(await succeed(project, ["node", "kit.mjs"])).toBe(SIMULATED);
  expect(await succeed(project, ["npx", "--no-install", "conclave", "version"])).toMatch(
    /^Conclave Version: /m,
  );
}, 600_000);
