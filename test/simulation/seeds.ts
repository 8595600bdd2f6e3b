import { fileURLToPath } from "node:url";
import { testSeeds } from "@conclave/base/testing";
import { expect, test } from "vitest";
import { isFullSuite } from "../support/full.ts";
import { type CommandResult, runCommand } from "../support/run-command.ts";
import { FROM_SOURCES } from "../support/source-flags.ts";

const program = fileURLToPath(new URL("main.ts", import.meta.url));
/** A run takes about 3 s on a slow machine that is shared. Milliseconds. */
const SEED_TIMEOUT_MS = 6_000;

/** `npm run sim`, in one process. */
export function runSimulations(
  args: readonly string[],
  timeoutMs = 150_000,
): Promise<CommandResult> {
  return runCommand(process.execPath, [...FROM_SOURCES, program, "--jobs", "1", ...args], {
    timeoutMs,
  });
}

/**
 * Defines a test of consecutive seeds. They run outside the test runner, whose modules run at half the speed.
 * @param chosen the seeds that always run. The others run only until the faults and states required of the whole range have been reached, so
 * a choice that has become outdated only makes the test slower. `--with full`, `CONCLAVE_SEED` and `CONCLAVE_SEEDS` run the whole range.
 */
export function testSeedRange(first: number, count: number, chosen: readonly number[]): void {
  const seeds = testSeeds(first, count);
  const isUsual =
    !isFullSuite && (process.env.CONCLAVE_SEED ?? process.env.CONCLAVE_SEEDS) === undefined;
  const timeoutMs = 120_000 + seeds.length * SEED_TIMEOUT_MS;
  test(
    `${isUsual ? "up to " : ""}${seeds.length} seeds violate no invariant, and reach the required faults and states`,
    async () => {
      const range = ["--from", String(seeds[0]), "--count", String(seeds.length)];
      const args = [
        ...range,
        "--quiet",
        "--demanding",
        ...(isUsual ? ["--first", chosen.join()] : []),
      ];
      const { code, stdout, stderr } = await runSimulations(args, timeoutMs);
      expect(code, `${stdout}\n${stderr}`).toBe(0);
      const wall = stdout.trim().split("\n").at(-1);
      expect(wall).toMatch(
        /seeds, .* faults, .* operations, .* simulated years, .* distinct states/,
      );
      console.log(stdout.trim());
    },
    timeoutMs,
  );
}
