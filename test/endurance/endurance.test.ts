// @module-tag limits
// @module-tag needs/idle-machine

import { spawnSync } from "node:child_process";
import { expect, test } from "vitest";
import { dataPlace } from "../support/data-place.ts";

test.skipIf(process.platform !== "linux")(
  "every resource levels off in an endurance run of three minutes (needs Linux)",
  async () => {
    const env = { ...process.env, TMPDIR: await dataPlace() };
    const args = ["scripts/run.mjs", "endurance", "--minutes", "3"];
    const { status, stdout, stderr } = spawnSync(process.execPath, args, { env, encoding: "utf8" });
    expect(status, stdout + stderr).toBe(0);
    expect(stdout).toContain("everything has levelled off");
  },
  600_000,
);
