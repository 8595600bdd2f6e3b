import { readFileSync } from "node:fs";
import { join } from "node:path";
import { filesIn } from "../../support/releases.ts";
import type { Names } from "./names.ts";

/**
 * The documented codes that a checkout emits. Their type does not count, because it would outlast
 * the last use of a code.
 */
export function offeredWarnings(checkout: string): Names {
  const code = ["client", "server", "testing"]
    .map((name) => join(checkout, "packages", name, "src"))
    .flatMap((source) => filesIn(source).map((path) => join(source, path)))
    .filter((path) => /(?<!\.test|\bwarn)\.ts$/.test(path))
    .map((path) => readFileSync(path, "utf8"))
    .join();
  const page = readFileSync(join(checkout, "docs/reference/warnings.md"), "utf8");
  const emitted = page.match(/CONCLAVE_[A-Z_]+/g)!.filter((each) => code.includes(`"${each}"`));
  return Object.fromEntries(emitted.sort().map((each) => [each, "offered"]));
}
