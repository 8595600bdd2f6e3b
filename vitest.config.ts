import { defaultServerConditions } from "vite";
import { defineConfig } from "vitest/config";
import { boundImports } from "./scripts/bound-imports.ts";
import { scriptModulesOfSources } from "./scripts/script-modules.ts";
import { editOf, removalsOf } from "./test/contract/client/failure-modes/without-answer.ts";
import { MUTANTS } from "./test/simulation/mutants/all.ts";
import { mutantsNamed } from "./test/simulation/mutants/choice.ts";
import { NOT_IN_QUICK_CONTRACT, QUICK_CONTRACT } from "./test/support/quick-contract.ts";
import { LongFirstSequencer } from "./test/support/sequencer.ts";
import { editedSources, type SourceEdit } from "./test/support/source-edit.ts";

/**
 * Tests run on the sources: the "conclave-source" export condition maps a package to its src/index.ts. Packages of others are found as Node
 * finds them, which has no "module" condition: what OpenTelemetry offers there only bundlers can read.
 */
const conditions = [
  "conclave-source",
  ...defaultServerConditions.filter((condition) => condition !== "module"),
];

const UNITS = ["packages/*/src/**/*.test.ts", "scripts/*.test.ts"];
const REST = ["test/**/*.test.ts", "examples/**/*.test.ts"];
/** Tests that must fail, for the tests of the test commands. */
const PLANTED = "test/support/runner/*.planted.ts";
/** Units that turn every bit, cut power at every write, kill processes or wait through outages: most of the time of all units. */
const LONG_UNITS = [
  "packages/server/src/storage/**/*-{flips,crash,kill}.test.ts",
  "packages/server/src/storage/log/wal-corruption.test.ts",
  "packages/server/src/{rejoining-server,cli/client-command,cli/snapshot-command}.test.ts",
  "packages/server/src/backup/restored-cluster.test.ts",
  "packages/server/src/console/views.test.ts",
  "packages/state-machine/src/mvcc/value-cache.test.ts",
];
/** What the quick tests take whole of the rest, so that the slow ones need not. */
const QUICK_REST = [
  "test/compat/golden/!(declarations).test.ts", // `npm run types` checks the declarations too
  "test/docs/links.test.ts",
];
/** What both take, the slow ones more of it. */
const BOTH = ["test/simulation/seeds-first-half.test.ts", ...QUICK_CONTRACT];

/** What each mode runs. Without one it is everything, or the files that are named. */
const CHOICES: Readonly<Record<string, readonly [include: string[], exclude: string[]]>> = {
  quick: [
    [...UNITS, ...QUICK_REST, ...BOTH],
    [...LONG_UNITS, ...NOT_IN_QUICK_CONTRACT],
  ],
  slow: [[...LONG_UNITS, ...REST], QUICK_REST],
};

/** Nothing is retried, so the time limits only detect hangs, and leave room for a busy machine. */
const WHOLE_SUITE = {
  testTimeout: 60_000,
  hookTimeout: 60_000,
  expect: { poll: { timeout: 10_000 } },
  reporters: ["default", "./scripts/test-summary.mjs"],
};

/**
 * `CONCLAVE_WITHOUT=04-phantom-holder:0` runs the tests without the first answer to that failure mode, `CONCLAVE_MUTANT=grant-twice` with
 * that bug put back.
 */
function edits(): readonly SourceEdit[] {
  const { CONCLAVE_WITHOUT, CONCLAVE_MUTANT } = process.env;
  if (CONCLAVE_MUTANT !== undefined)
    return mutantsNamed(MUTANTS, [CONCLAVE_MUTANT]).flatMap((mutant) => mutant.edits);
  if (CONCLAVE_WITHOUT === undefined) return [];
  const [mode = "", index] = CONCLAVE_WITHOUT.split(":");
  const removal = removalsOf(import.meta.dirname, mode)[Number(index)];
  if (removal === undefined) {
    throw new RangeError(`CONCLAVE_WITHOUT: "${mode}:0" is its first answer; there is no ${index}`);
  }
  return [editOf(removal)];
}

export default defineConfig(({ mode }) => {
  const [include, exclude] = CHOICES[mode] ?? [[...UNITS, ...REST], []];
  return {
    plugins: [
      scriptModulesOfSources(),
      editedSources(import.meta.dirname, edits()),
      boundImports(),
    ],
    resolve: { conditions },
    ssr: { resolve: { conditions } },
    test: {
      include: process.env.CONCLAVE_PLANTED === undefined ? include : [PLANTED],
      exclude: ["**/node_modules/**", "**/dist/**", ...exclude],
      // A simulation without a seed would draw a random one. Child processes inherit the variable.
      env: { CONCLAVE_DEFAULT_SEED: "1", ...(mode === "quick" && { CONCLAVE_QUICK: "1" }) },
      globalSetup: mode === "quick" ? ["./test/support/quick-servers.ts"] : [],
      setupFiles: ["./test/support/setup.ts"],
      cache: false, // with it, the order of files depends on the previous run
      sequence: { sequencer: LongFirstSequencer },
      pool: "forks",
      execArgv: mode === "quick" ? ["--min-semi-space-size=32", "--max-semi-space-size=32"] : [], // fewer garbage collections
      isolate: mode !== "quick", // a process for each file takes a second for each file
      maxWorkers: mode === "quick" ? 4 : 2, // quick tests wait for a third of their time
      testTimeout: 20_000,
      ...(mode in CHOICES ? WHOLE_SUITE : {}),
    },
  };
});
