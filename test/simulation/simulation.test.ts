// @module-tag consensus
// @module-tag tooling
// @module-tag needs/cpu

import { mkdtempDisposableSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { testSeed } from "@conclave/base/testing";
import { describe, expect, test } from "vitest";
import { runSimulations } from "./seeds.ts";

/** Runs take a part of a second on a machine of their own. Milliseconds. */
const TIMEOUT_MS = 180_000;

describe("a simulated cluster", { timeout: TIMEOUT_MS }, () => {
  test("a run is reproduced by its seed, and by its fault script", async () => {
    const from = String(testSeed(20_001));
    const { code, stdout } = await runSimulations(["--from", from, "--count", "2", "--twice"]);
    expect(code, stdout).toBe(0);
    expect(stdout).toMatch(/^2 seeds, .*; 0 failed/m);
  });

  test("the same seed with an empty fault script injects no faults", async () => {
    const seed = testSeed(3);
    using directory = mkdtempDisposableSync(join(tmpdir(), "conclave-script-"));
    const script = join(directory.path, "calm");
    writeFileSync(script, `seed ${seed}\n`);
    const { code, stdout } = await runSimulations(["--script", script]);
    expect(code, stdout).toBe(0);
    expect(stdout).toMatch(new RegExp(`seed ${seed} kept every promise\n1 seeds, 0 faults,`));
  });
});
