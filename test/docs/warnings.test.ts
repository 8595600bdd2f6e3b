// @module-tag docs
// @module-tag needs/processes
// @module-tag ci

import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";

const ROOT = join(import.meta.dirname, "../..");

/** Strings that only look like warning codes: Nest's injection tokens, and environment variables. */
const OTHER_NAMES = /^CONCLAVE_(CLIENT|OPTIONS|REGISTER_PID|SEEDS?|WATCHDOG)$/;

function codesInPackage(name: string): readonly string[] {
  const folder = join(ROOT, "packages", name, "src");
  return readdirSync(folder, { recursive: true, encoding: "utf8" })
    .filter((path) => /(?<!\.test)\.ts$/.test(path))
    .flatMap(
      (path) => readFileSync(join(folder, path), "utf8").match(/(?<=")CONCLAVE_\w+(?=")/g) ?? [],
    )
    .filter((code) => !OTHER_NAMES.test(code));
}

test("the reference gives a cause and a remedy for exactly the warning codes in the sources", () => {
  const emitted = new Set(readdirSync(join(ROOT, "packages")).flatMap(codesInPackage));
  const page = readFileSync(join(ROOT, "docs/reference/warnings.md"), "utf8");
  const rows = [...page.matchAll(/^\| `(CONCLAVE_\w+)` \| [^|]+ \| [^|]+ \|$/gm)];
  expect(rows.map(([, code]) => code)).toEqual([...emitted].sort());
});
