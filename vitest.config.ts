import { defaultServerConditions } from "vite";
import { defineConfig, type Plugin, type TestUserConfig } from "vitest/config";
import { boundImports } from "./scripts/bound-imports.ts";
import { keepExtraCertificatesForPackageManagers } from "./scripts/install.ts";
import { scriptModulesOfSources } from "./scripts/script-modules.ts";
import { NODE_ONLY, PORTABLE, SUITES, type Suite } from "./scripts/suites.ts";
import { TAGS, TEST_FOLDERS, testFiles } from "./scripts/test-tags.ts";
import { editOf, removalsOf } from "./test/contract/client/failure-modes/removals.ts";
import { MUTANTS } from "./test/simulation/mutants/all.ts";
import { mutantsNamed } from "./test/simulation/mutants/choice.ts";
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

const PAUSES = "./test/support/pauses.ts";

/** Tests that must fail, for the tests of the test commands. */
const PLANTED = "test/system/test-runner/*.planted.ts";
const isPlanted = process.env.CONCLAVE_PLANTED !== undefined;

/** Paths or globs. */
function filesOf(suite: Suite | undefined): string[] {
  if (isPlanted) return [PLANTED];
  if (suite === undefined) return TEST_FOLDERS.map((folder) => `${folder}/**/*.test.ts`);
  return testFiles()
    .filter(suite.selects)
    .map(({ path }) => path);
}

function optionsOf({ name, workers, isIsolated, isBrief, env }: Suite): TestUserConfig {
  return {
    maxWorkers: workers,
    isolate: isIsolated,
    execArgv: [
      ...(isIsolated ? [] : ["--min-semi-space-size=32", "--max-semi-space-size=32"]), // fewer garbage collections
      ...(isBrief ? ["--no-warnings"] : []), // tests provoke them, and still receive the events
    ],
    reporters: [isBrief ? "minimal" : "default", ["./scripts/test-summary.ts", { isBrief }]],
    ...(env?.CONCLAVE_QUICK &&
      name !== PORTABLE.name && {
        globalSetup: [PAUSES, "./test/support/quick-servers.ts"],
      }),
  };
}

/**
 * `CONCLAVE_WITHOUT=04-phantom-holder:0` runs the tests without the first defense against that failure mode, `CONCLAVE_MUTANT=grant-twice` with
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

/** Adjusts the cache of transformed modules. All suites share it, and it omits the modules whose output does not follow from their own text. */
function moduleCache(edited: readonly SourceEdit[]): Plugin {
  return {
    name: "module-cache",
    // The mode, which has already selected the suite, is part of every cache key.
    configResolved: (config) => void Object.assign(config, { mode: "test" }),
    configureVitest({ defineCacheKeyGenerator: defineKey }) {
      defineKey(({ id, sourceCode }) => {
        const isBundleOrImporter = id.includes("?") || /\?(script|page)"/.test(sourceCode);
        const isEdited = edited.some(({ file }) => id.endsWith(file));
        return isBundleOrImporter || isEdited ? false : undefined;
      });
    },
  };
}

// Tests start thousands of processes, which connect only to local servers.
keepExtraCertificatesForPackageManagers();

export default defineConfig(({ mode }) => {
  // Without a suite, Vitest runs the named files, or all files, on every kind of server.
  const suite = [...SUITES, NODE_ONLY, PORTABLE].find(({ name }) => name === mode);
  return {
    plugins: [
      scriptModulesOfSources(),
      editedSources(import.meta.dirname, edits()),
      boundImports(),
      moduleCache(edits()),
    ],
    resolve: { conditions },
    ssr: { resolve: { conditions } },
    test: {
      include: filesOf(suite),
      exclude: ["**/node_modules/**", "**/dist/**"],
      tags: Object.entries(TAGS).map(([name, description]) => ({ name, description })),
      // A simulation without a seed would draw a random one. Child processes inherit the variable.
      env: {
        CONCLAVE_DEFAULT_SEED: "1",
        ...suite?.env,
      },
      globalSetup: mode === "simulation" ? [] : [PAUSES],
      setupFiles: ["./test/support/setup.ts"],
      cache: false, // with it, the order of files depends on the previous run
      fsModuleCache: true,
      sequence: { sequencer: LongFirstSequencer },
      pool: "forks",
      maxWorkers: 2,
      // Nothing is retried, so time limits only detect hangs, and leave room for a busy machine.
      testTimeout: 60_000,
      hookTimeout: 60_000,
      expect: { poll: { timeout: 30_000 } },
      ...(suite !== undefined && optionsOf(suite)),
    },
  };
});
