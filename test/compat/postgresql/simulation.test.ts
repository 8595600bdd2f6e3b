// @module-tag fencing
// @module-tag needs/cores

import { mkdir, mkdtemp, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { blocksIn, onSources } from "../../docs/examples.ts";
import { runCommand } from "../../support/run-command.ts";
import { builtTestingKit, missingOf } from "../../support/tools.ts";
import { inPrograms, installed } from "./programs.ts";

const missing = missingOf([await installed("PGlite"), builtTestingKit]);
const [example = ""] = blocksIn("docs/guides/test-your-code.md", "js");

async function run(source: string) {
  await mkdir(inPrograms(".cache"), { recursive: true });
  const directory = await mkdtemp(inPrograms(".cache", "guide-"));
  onTestFinished(() => rm(directory, { recursive: true }));
  const file = join(directory, "fence.test.mjs");
  await writeFile(file, onSources(source));
  return await runCommand(process.execPath, ["--test-reporter=tap", file], { timeoutMs: 120_000 });
}

test.skipIf(missing !== "")(
  `the testing guide's test with PGlite passes, and fails without the fence${missing}`,
  async () => {
    const { code, stdout, stderr } = await run(example);
    expect(code, stdout + stderr).toBe(0);
    expect(stdout).toContain("# pass 1");
    const unfenced = await run(example.replace(/await presentFence.*/, ""));
    expect(unfenced).toMatchObject({
      code: 1,
      stdout: expect.stringContaining("Missing expected rejection"),
    });
  },
  240_000,
);
