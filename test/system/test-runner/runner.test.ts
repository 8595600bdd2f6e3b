// @module-tag tooling
// @module-tag needs/processes

import { fileURLToPath } from "node:url";
import { simulate } from "@conclave/testing";
import { expect, type RunnerTestCase, test } from "vitest";
import { checkRetry, retryOn } from "../../support/retry.ts";
import { runCommand } from "../../support/run-command.ts";

const root = fileURLToPath(new URL("../../../", import.meta.url));
const PLANTED = "test/system/test-runner/bugs.planted.ts";
const TIMEOUT_MS = 120_000;

function runPlanted(command: string, ...args: readonly string[]) {
  const { CONCLAVE_SEED: _, ...inherited } = process.env;
  const env = { ...inherited, CONCLAVE_PLANTED: "1", NO_COLOR: "1" };
  return runCommand(command, args, { env, timeoutMs: TIMEOUT_MS });
}

test(
  "a test that fails once fails the run, and so does a safety test with a retry",
  async () => {
    const { code, stdout } = await runPlanted("npx", "vitest", "run", "--mode", "system", PLANTED);
    expect(stdout).toMatch(/^failed: .* a bug strikes the first attempt only/m);
    expect(stdout).toMatch(/^failed: .* a safety test asks for a retry: .* cannot be retried/m);
    expect(stdout).toMatch(/^1 passed, 2 failed, 0 skipped$/m);
    expect(code).toBe(1);
  },
  TIMEOUT_MS,
);

test(
  "the soak finds a bug that strikes one seed in five, and prints a command that replays it",
  async () => {
    const args = ["--minutes", "1", "--from", "4", PLANTED];
    const soak = await runPlanted(process.execPath, `${root}scripts/soak.ts`, ...args);
    expect(soak.stdout).toMatch(/^1 passed, 1 failed, 0 skipped$/m);
    expect(soak.code).toBe(1);
    const [, replay = ""] = /^failed: replay with: (.*)$/m.exec(soak.stdout) ?? [];
    expect(replay).toContain("CONCLAVE_SEED=5 ");
    const replayed = await runPlanted("sh", "-c", replay);
    expect(replayed.stderr).toMatch(/FAIL .* a bug strikes one seed in five/);
  },
  TIMEOUT_MS,
);

test(
  "a soak whose time is up prints a command that continues with the next seed",
  async () => {
    const args = ["--rounds", "2", "--minutes", "0.001", "--from", "1", PLANTED];
    const first = await runPlanted(process.execPath, `${root}scripts/soak.ts`, ...args);
    expect(first.stdout.match(/^CONCLAVE_SEED=\d+/gm)).toEqual(["CONCLAVE_SEED=1"]);
    const [, rest = ""] = /^continue with: npm run soak -- (.*)$/m.exec(first.stdout) ?? [];
    const second = await runPlanted(process.execPath, `${root}scripts/soak.ts`, ...rest.split(" "));
    expect(second.stdout.match(/^CONCLAVE_SEED=\d+/gm)).toEqual(["CONCLAVE_SEED=2"]);
    expect(second.stdout).not.toContain("continue with");
    expect([first.code, second.code]).toEqual([0, 0]);
  },
  TIMEOUT_MS,
);

test("a test that may be retried needs a reason", () => {
  const file = { filepath: `${root}test/system/console/page.test.ts` };
  const check = (options: object) => () =>
    checkRetry({ file, meta: {}, ...options } as RunnerTestCase, root);
  expect(check({ retry: 1 })).toThrow("a retry needs a reason");
  expect(check(retryOn(/timed out/, "the browser may be slow"))).not.toThrow();
});

test("a simulation without a seed does not draw a random one", async () => {
  const seed = await simulate({ members: 1 }, async (sim) => sim.seed);
  expect(seed).toBe(Number(process.env.CONCLAVE_SEED ?? 1));
});
