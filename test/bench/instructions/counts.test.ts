// @module-tag locks
// @module-tag needs/valgrind

import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";
import { runCommand } from "../../support/run-command.ts";
import { strace, valgrind } from "../../support/tools.ts";
import recorded from "./recorded.json";
import { RUNTIME } from "./section.ts";

const PROGRAM = fileURLToPath(new URL("../main.ts", import.meta.url));
const RESULTS = new URL("../../../.cache/instructions/counts.json", import.meta.url);
const TIMEOUT_MS = 1_500_000;
const RISE_MAX = 1.05;

const missing = [valgrind, strace].filter((tool) => !tool.present).map(({ name }) => name);
if (RUNTIME !== recorded.runtime) missing.push(recorded.runtime);
const reason = missing.map((name) => ` (${name}: not installed)`).join("");

test.skipIf(missing.length > 0)(
  `no count of a lock cycle is more than 5 % above the recorded one${reason}`,
  async () => {
    const args = [PROGRAM, "instructions"];
    const { code, stderr } = await runCommand(process.execPath, args, { timeoutMs: TIMEOUT_MS });
    expect(code, stderr).toBe(0);
    const { counts } = JSON.parse(readFileSync(RESULTS, "utf8"));
    expect(Object.keys(counts)).toEqual(Object.keys(recorded.counts));
    for (const [name, count] of Object.entries(recorded.counts)) {
      expect.soft(counts[name], name).toBeLessThanOrEqual(count * RISE_MAX);
    }
  },
  TIMEOUT_MS,
);
