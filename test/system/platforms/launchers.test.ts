// @module-tag deploy
// @module-tag needs/processes

import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { arm64 } from "../../support/platforms/arm64.ts";
import { macos } from "../../support/platforms/macos.ts";
import { Platform } from "../../support/platforms/platform.ts";
import { windows } from "../../support/platforms/windows.ts";
import { missingOf } from "../../support/tools.ts";

/** Prints what it finds, then starts itself by its path, and then by the name `node`. */
const PROGRAM = `
const hasProc = require("node:fs").existsSync("/proc/self");
console.log(process.platform, process.arch, hasProc);
const depth = Number(process.argv[2]);
const next = [process.execPath, "node"][depth];
const options = { stdio: ["ignore", "inherit", "inherit"] };
if (next) require("node:child_process").execFileSync(next, [__filename, depth + 1], options);
`;

const EXPECTED = [
  { launcher: windows, line: "win32 x64 false" },
  { launcher: arm64, line: "linux arm64 true" },
  { launcher: macos, line: `darwin ${process.arch} false` },
];

for (const { launcher, line } of EXPECTED) {
  const missing = missingOf(launcher.tools);
  test.skipIf(missing !== "")(
    `a program and its child processes run on ${launcher.name}${missing}`,
    { timeout: 300_000 },
    async () => {
      await using platform = await Platform.open(launcher);
      await writeFile(join(platform.home, "program.cjs"), PROGRAM);
      const program = platform.startNode(["program.cjs", "0"]);
      expect(await program.exitCode, program.output).toBe(0);
      expect(program.output).toBe(`${line}\n`.repeat(3));
    },
  );
}
