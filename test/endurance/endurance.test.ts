// @module-tag limits
// @module-tag needs/idle-machine

import { spawnSync } from "node:child_process";
import { expect, test } from "vitest";
import { dataPlace } from "../support/data-place.ts";

const hasCompiler = spawnSync("gcc", ["--version"]).status === 0;

test.skipIf(process.platform !== "linux" || !hasCompiler)(
  "every resource levels off in an endurance run of three minutes (needs Linux and gcc)",
  async () => {
    const env = { ...process.env, TMPDIR: await dataPlace() };
    const args = ["test/endurance/main.ts", "--minutes", "3"];
    const { status, stdout, stderr } = spawnSync(process.execPath, args, { env, encoding: "utf8" });
    expect(status, stdout + stderr).toBe(0);
    expect(stdout).toContain("everything has levelled off");
  },
  600_000,
);
