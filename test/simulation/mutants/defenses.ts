/**
 * Shows that tests detect a source edit: runs the test of each failure mode once for each removal in `*.without.json`, and the test that
 * a mutant names with that mutant, and expects them to fail.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempDisposableSync, readdirSync, readFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import type { Mutant } from "./mutant.ts";

const SUFFIX = ".without.json";
const FOLDER = "test/contract/client/failure-modes";

interface Results {
  readonly testResults: readonly {
    readonly assertionResults: readonly { readonly status: string }[];
  }[];
}

/** A test file, and the variable with which vitest.config.ts edits the sources. */
interface EditedRun {
  readonly file: string;
  readonly variable: "CONCLAVE_WITHOUT" | "CONCLAVE_MUTANT";
  readonly value: string;
}

export function runsOfMutants(mutants: readonly Mutant[]): EditedRun[] {
  return mutants.flatMap(({ id, heldBy }) =>
    heldBy === undefined ? [] : [{ file: heldBy, variable: "CONCLAVE_MUTANT", value: id }],
  );
}

export function runsWithoutDefenses(): EditedRun[] {
  const files = readdirSync(FOLDER).filter((file) => file.endsWith(SUFFIX));
  return files.sort().flatMap((file) => {
    const removals: unknown[] = JSON.parse(readFileSync(join(FOLDER, file), "utf8"));
    const mode = basename(file, SUFFIX);
    return removals.map((_, index) => ({
      file: `${FOLDER}/${mode}.test.ts`,
      variable: "CONCLAVE_WITHOUT",
      value: `${mode}:${index}`,
    }));
  });
}

type Outcome = "noticed" | "not noticed" | "could not be run";

async function run({ file, variable, value }: EditedRun): Promise<Outcome> {
  using scratch = mkdtempDisposableSync(join(tmpdir(), "conclave-without-"));
  const outputFile = join(scratch.path, "results.json");
  const args = ["run", file, "--reporter=json", "--bail=1"];
  const tests = spawn("node_modules/.bin/vitest", [...args, `--outputFile=${outputFile}`], {
    stdio: "ignore",
    env: { ...process.env, [variable]: value },
  });
  await once(tests, "exit");
  const { testResults }: Results = JSON.parse(readFileSync(outputFile, "utf8"));
  const statuses = testResults.flatMap((file) => file.assertionResults).map((one) => one.status);
  // If no test ran, something else failed, such as a removal that no longer matches the code.
  if (statuses.includes("failed")) return "noticed";
  return statuses.includes("passed") ? "not noticed" : "could not be run";
}

/** Prints the edits that their test does not detect. */
export async function expectEachToFail(
  runs: readonly EditedRun[],
): Promise<{ passed: number; failed: number }> {
  const waiting = [...runs];
  console.log(`   ${waiting.length} edits that a test must detect`);
  const count = { passed: 0, failed: 0 };
  const work = async (): Promise<void> => {
    for (let next = waiting.shift(); next !== undefined; next = waiting.shift()) {
      const outcome = await run(next);
      if (outcome === "noticed") count.passed += 1;
      else {
        count.failed += 1;
        console.log(`failed: ${next.variable}=${next.value}: ${outcome}`);
      }
    }
  };
  await Promise.all([work(), work()]);
  return count;
}
