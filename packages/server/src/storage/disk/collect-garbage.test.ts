// @module-tag storage
// @module-tag needs/node

import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { transformSync } from "esbuild";
import { expect, test } from "vitest";

test("a process whose V8 flags are frozen survives", () => {
  const source = readFileSync(new URL("./collect-garbage.ts", import.meta.url), "utf8");
  const { code } = transformSync(`${source}\nawait collectGarbage();`, { loader: "ts" });
  const flags = ["--freeze-flags-after-init", "--input-type=module"];
  const { status, stderr } = spawnSync(process.execPath, flags, { input: code, encoding: "utf8" });
  expect(status, stderr).toBe(0);
});
