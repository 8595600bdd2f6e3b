// @module-tag tooling
// @module-tag needs/processes

import { fileURLToPath } from "node:url";
import { describe, expect, test } from "vitest";
import { goWithEtcd } from "../support/go-program.ts";
import { runCommand } from "../support/run-command.ts";
import { conclaveServer, etcdServer, openssl } from "../support/tools.ts";
import { instructionsSection } from "./instructions/section.ts";
import { plan } from "./sdk/plan.ts";
import { sections } from "./sections.ts";
import { selectRows } from "./selection.ts";

const program = fileURLToPath(new URL("main.ts", import.meta.url));
const TIMEOUT_MS = 900_000;
/** A median followed by its range, or the times of a hung member. */
const FIGURE =
  /\| (\*\*)?[\d.,]+(\*\*)? \(|\| follower( \| [\d.]+){5} \||Not measured: \w+ is not installed/;
/** Counting instructions takes minutes even with `--quick`, and has a suite of its own. */
const timedSections = sections.filter((section) => section !== instructionsSection);
const missing = [conclaveServer, goWithEtcd, openssl].filter((tool) => !tool.present);
const reason = missing.map(({ name }) => ` (${name}: not installed)`).join("");

/** Checks that each benchmark runs, not how fast it is. The workloads validate the responses. */
describe.skipIf(missing.length > 0)(`npm run bench${reason}`, () => {
  test(
    "every row produces figures for every installed system",
    async () => {
      const { code, stdout, stderr } = await runCommand(
        process.execPath,
        [program, "--quick", ...timedSections.map(({ name }) => name)],
        { timeoutMs: TIMEOUT_MS },
      );
      expect(code, stderr).toBe(0);
      expect(stdout).not.toMatch(/NaN|undefined|Infinity/);
      for (const { title, rows } of timedSections) {
        expect(stdout).toContain(`## ${title}\n`);
        for (const row of rows) expect(partOf(stdout, row.title)).toMatch(FIGURE);
      }
      for (const row of plan.rows) {
        const present = plan.contestants.filter(
          ({ library, server }) => library in row.libraries && isInstalled(server),
        );
        for (const { title } of present)
          expect(partOf(stdout, row.title)).toContain(`| ${title} |`);
      }
    },
    TIMEOUT_MS,
  );
});

function partOf(page: string, title: string): string {
  return page.split(`### ${title}\n`)[1]?.split("\n#")[0] ?? "";
}

function isInstalled(server: string): boolean {
  return server === "conclave" || etcdServer.present;
}

describe("selecting benchmarks", () => {
  const rowsOf = (...words: string[]) =>
    selectRows(words, sections).map(({ section, rows, isWhole }) => ({
      section: section.name,
      rows,
      isWhole,
    }));

  test("an argument selects a section, the first row with that name, or a section/row pair", () => {
    expect(rowsOf("put")).toEqual([{ section: "requests", rows: ["put"], isWhole: false }]);
    expect(rowsOf("sdk/get", "put", "get")).toEqual([
      { section: "requests", rows: ["put", "get"], isWhole: false },
      { section: "sdk", rows: ["get"], isWhole: false },
    ]);
    expect(rowsOf("sdk")).toMatchObject([{ section: "sdk", isWhole: true }]);
  });

  test("selects everything without arguments", () => {
    expect(rowsOf().map(({ section }) => section)).toEqual(sections.map(({ name }) => name));
  });

  test("rejects an unknown name, and lists the valid names", () => {
    expect(() => rowsOf("putt")).toThrow(/unknown section or row "putt"; .*requests\/put/);
  });
});
