/**
 * Shows that the test of each failure mode detects the removal of its defence: runs the test once for each removal in `*.without.json`,
 * and expects it to fail.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";

const SUFFIX = ".without.json";
const FOLDER = "test/contract/client/failure-modes";

interface Results {
  readonly testResults: readonly {
    readonly assertionResults: readonly { readonly status: string }[];
  }[];
}

/** Every removal, in the format of `CONCLAVE_WITHOUT`: "04-phantom-holder:0". */
function allRemovals(): string[] {
  const files = readdirSync(FOLDER).filter((file) => file.endsWith(SUFFIX));
  return files.sort().flatMap((file) => {
    const removals: unknown[] = JSON.parse(readFileSync(join(FOLDER, file), "utf8"));
    return removals.map((_, index) => `${basename(file, SUFFIX)}:${index}`);
  });
}

type Outcome = "noticed" | "not noticed" | "could not be run";

async function runWithout(removal: string): Promise<Outcome> {
  const [mode = ""] = removal.split(":");
  const scratch = mkdtempSync(join(tmpdir(), "conclave-without-"));
  try {
    const outputFile = join(scratch, "results.json");
    const args = ["run", `${FOLDER}/${mode}.test.ts`, "--reporter=json", "--bail=1"];
    const tests = spawn("node_modules/.bin/vitest", [...args, `--outputFile=${outputFile}`], {
      stdio: "ignore",
      env: { ...process.env, CONCLAVE_WITHOUT: removal },
    });
    await once(tests, "exit");
    const { testResults }: Results = JSON.parse(readFileSync(outputFile, "utf8"));
    const statuses = testResults.flatMap((file) => file.assertionResults).map((one) => one.status);
    // If no test ran, something else failed, such as a removal that no longer matches the code.
    if (statuses.includes("failed")) return "noticed";
    return statuses.includes("passed") ? "not noticed" : "could not be run";
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
}

/** Runs the test of each failure mode without each of its defenses, and prints the removals that no test detects. */
export async function removeEachDefense(): Promise<{ passed: number; failed: number }> {
  const waiting = allRemovals();
  console.log(`   ${waiting.length} removed defenses`);
  const count = { passed: 0, failed: 0 };
  const work = async (): Promise<void> => {
    for (let next = waiting.shift(); next !== undefined; next = waiting.shift()) {
      const outcome = await runWithout(next);
      if (outcome === "noticed") count.passed += 1;
      else {
        count.failed += 1;
        console.log(`failed: CONCLAVE_WITHOUT=${next}: ${outcome}`);
      }
    }
  };
  await Promise.all([work(), work()]);
  return count;
}
