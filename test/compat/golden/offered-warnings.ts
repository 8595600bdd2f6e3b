import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { Names } from "./names.ts";

/** The documented codes that the SDK of a checkout emits. Their type does not count, because it would outlast the last use of a code. */
export function offeredWarnings(checkout: string): Names {
  const source = join(checkout, "packages/client/src");
  const code = readdirSync(source, { recursive: true, encoding: "utf8" })
    .filter((path) => /(?<!\.test|\bwarn)\.ts$/.test(path))
    .map((path) => readFileSync(join(source, path), "utf8"))
    .join();
  const page = readFileSync(join(checkout, "docs/reference/warnings.md"), "utf8");
  const emitted = page.match(/CONCLAVE_[A-Z_]+/g)!.filter((each) => code.includes(`"${each}"`));
  return Object.fromEntries(emitted.sort().map((each) => [each, "offered"]));
}
