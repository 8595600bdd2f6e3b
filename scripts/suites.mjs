// @ts-check
/** The test suites, in the order in which `npm run test:all` runs them. Each is a mode of Vitest. See test/README.md. */
import { join } from "node:path";
import { root } from "./commands.mjs";

/**
 * @typedef {object} Suite
 * @property {string} name
 * @property {readonly string[]} include globs of its test files
 * @property {readonly string[]} exclude
 * @property {number} workers files that run concurrently, chosen for two cores
 * @property {boolean} isIsolated whether each file gets a new process, which costs a second or two of CPU time
 * @property {number} minutesMax after which the suite is considered hung
 */

/** @param {readonly string[]} folders */
const testsIn = (folders) => folders.map((folder) => `${folder}/**/*.test.ts`);

const QUICK_CONTRACT = ["test/contract/client", "test/contract/etcd", "test/contract/http"];

export const QUICK_FOLDERS = [
  ...["packages", "scripts", "examples"],
  ...QUICK_CONTRACT,
  ...["test/compat/golden", "test/simulation/smoke"],
];

/** Tests in the quick folders that take more than a few seconds. */
const SLOW_UNITS = "{packages,test/compat/golden}/**/*.slow.test.ts";
const SLOW_EXAMPLES = "examples/**/*.slow.test.ts";
const SLOW = [SLOW_UNITS, SLOW_EXAMPLES];

/** Tests that keep one core or more busy. With more workers, they would starve tests that depend on real time. */
const HEAVY = testsIn([
  ...["test/docs", "test/fuzz"],
  ...["test/compat/differential", "test/compat/published", "test/system/overload"],
]);

/** @type {readonly Suite[]} */
export const SUITES = [
  {
    name: "quick",
    include: testsIn(QUICK_FOLDERS),
    exclude: SLOW,
    workers: 4,
    isIsolated: false,
    minutesMax: 10,
  },
  {
    name: "contract",
    include: testsIn(["test/contract", "examples"]),
    exclude: SLOW,
    workers: 4,
    isIsolated: false,
    minutesMax: 10,
  },
  {
    name: "simulation",
    include: [...testsIn(["test/simulation"]), SLOW_UNITS],
    exclude: testsIn(["test/simulation/smoke"]),
    workers: 2,
    isIsolated: false,
    minutesMax: 13,
  },
  {
    // These tests mostly wait. The suite takes every other folder, so that a new one is never left out.
    name: "system",
    include: testsIn(["test"]),
    exclude: [...testsIn([...QUICK_FOLDERS, "test/contract", "test/simulation"]), ...HEAVY],
    workers: 4,
    isIsolated: false,
    minutesMax: 28,
  },
  {
    name: "heavy",
    include: [...HEAVY, SLOW_EXAMPLES],
    exclude: [],
    workers: 2,
    isIsolated: true,
    minutesMax: 22,
  },
];

/**
 * @typedef {object} FileRecord
 * @property {string} file
 * @property {number} seconds including imports
 * @property {number} cpuSeconds of the worker and its child processes
 * @property {readonly { name: string, state: string, ms: number }[]} tests
 */

/** The file with a `FileRecord` for each test file of a suite's last run. @param {string} suite */
export const recordOf = (suite) => join(root, `.cache/test-runs/${suite}.json`);
