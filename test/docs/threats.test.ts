// @module-tag docs
// @module-tag needs/processes
// @module-tag ci

import { existsSync, readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";

const root = (path: string): string => fileURLToPath(new URL(`../../${path}`, import.meta.url));

/** The rows of the first table of a page. */
function rowsOf(path: string): readonly string[] {
  const [firstSection = ""] = readFileSync(root(path), "utf8").split("\n## ");
  return firstSection.split("\n").filter((line) => /^\| (?!threat|---)/.test(line));
}

const threatOf = (row: string): string => row.split("|")[1]!.trim();
const rows = rowsOf("test/docs/threat-tests.md");

/** The parsed `` `file`: "title"; "another" `` of each row. */
const proofs = rows.flatMap((row) => {
  const threat = threatOf(row);
  const cell = row.split("|").at(-2)!;
  return [...cell.matchAll(/`([^`]+)`((?:[:;] "[^"]+")*)/g)].map(([, file = "", titles = ""]) => ({
    threat,
    file,
    titles: [...titles.matchAll(/"([^"]+)"/g)].map(([, title = ""]) => title),
  }));
});

test("every mitigated threat names its test", () => {
  expect(rows.length).toBeGreaterThan(20);
  expect(rows.map(threatOf)).toEqual(rowsOf("docs/reference/threats.md").map(threatOf));
  for (const row of rows) expect(row, "a row without a test").toMatch(/`[^`]+\.test\.ts`/);
});

test.each(proofs)("$threat: $file exists and contains the named tests", ({ file, titles }) => {
  expect(existsSync(root(file))).toBe(true);
  const source = readFileSync(root(file), "utf8");
  for (const title of titles) expect(source).toContain(`"${title}`);
});
