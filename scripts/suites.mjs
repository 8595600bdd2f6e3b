// @ts-check
/** The test suites, in the order in which they run. Each is a mode of Vitest. See test/README.md. */
import { join } from "node:path";
import { root } from "./commands.mjs";

/**
 * @typedef {object} Suite
 * @property {string} name
 * @property {"ci" | "release"} group `npm run test:ci` or `npm run test:release`
 * @property {readonly string[]} include globs of its test files
 * @property {readonly string[]} exclude
 * @property {number} workers files that run concurrently, chosen for two cores
 * @property {boolean} isIsolated whether each file gets a new process, which costs a second or two of CPU time
 * @property {Readonly<Record<string, string>>} [env] variables for its tests
 * @property {readonly string[]} [command] what runs it, if not Vitest alone
 * @property {22 | 24 | 26} [node] its version of Node, if not the machine's. See versions.mjs.
 * @property {"3.5"} [etcd] its version of etcd, if not the machine's
 * @property {boolean} [isRepeat] whether it only repeats another suite on its Node, and so is skipped without it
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
const SLOW = ["**/*.slow.test.ts"];
/** Those of stored data, which compute. The others start servers, and mostly wait. */
const SLOW_STORAGE = [
  "packages/{state-machine,server/src/storage}/**/*.slow.test.ts",
  "test/compat/golden/*.slow.test.ts",
];
/** Those that flip thousands of bits in stored files. They belong with the other tests of malformed input. */
const BIT_FLIPS = "packages/server/src/storage/**/{*-flips,wal-corruption}.slow.test.ts";

/** Tests that the full suite repeats at their full size. See test/support/full.ts. */
const FULL_SIMULATION = ["test/simulation/seeds.test.ts", "test/simulation/smoke/seeds.test.ts"];
const FULL_PROCESSES = [
  "test/compat/upgrade/rollback.test.ts",
  "test/compat/published/package.test.ts",
];

const FULL_RECORDINGS = [
  "test/compat/golden/{backups,data,offered,peers,sdk-keys}.test.ts",
  "test/compat/golden/*.slow.test.ts",
];
const FULL_SDK = [
  "test/simulation/client/retain.test.ts",
  "test/compat/golden/*side-by-side.test.ts",
];
/** Tests that only the full suite has time for. In CI, the test of a rollback covers an upgrade. */
const FULL_ONLY = [
  "test/compat/upgrade/rolling.test.ts",
  "test/simulation/client/bad-member.test.ts",
];

/** `vi.mock` has no effect on a module that another file has loaded in the same process. */
const MOCKING = "packages/server/src/backup/backup-room.slow.test.ts";

const KUBERNETES = "test/system/deploy/procedures.test.ts";

/** A misplaced `@internal` breaks the published types, and the type check cannot see that. */
const DECLARATIONS = "test/compat/published/exports.test.ts";

/** The hook belongs to the process, so a signal left by an earlier file keeps it installed. */
const PROMISE_HOOK = [
  "packages/client/src/runtime/stall-guard.test.ts",
  "test/system/client/promise-hook.test.ts",
];

/** Slow tests of what no change may break: one cluster with its data and users, its disk space, and a shutdown. */
const GUARDS = [
  "packages/server/src/offline/second-cluster.slow.test.ts",
  "packages/server/src/bootstrap/refuse-empty-cluster.slow.test.ts",
  "packages/server/src/lifecycle/{rejected-member,rejoining-server}.slow.test.ts",
  "packages/server/src/auth/availability.slow.test.ts",
  "packages/server/src/member/state/space-reclaimer.slow.test.ts",
  "test/system/client/shutdown.test.ts",
];

const MIGRATIONS = "test/compat/upgrade/from-etcd.test.ts";

/** The SQL that refuses fences. The other tests of its folder install packages of their own. */
const FENCE_SQL = "test/compat/postgresql/{concurrency,holders,migration}.test.ts";

const PROCESSES = [
  FENCE_SQL,
  "test/system/client/buffer-pool.test.ts",
  ...GUARDS,
  ...FULL_PROCESSES,
  DECLARATIONS,
  ...PROMISE_HOOK,
  ...testsIn(["test/chaos", "test/docs"]),
];
/** The expensive tests of those folders. */
const RELEASE_PROCESSES = [
  "test/docs/{site,operate,production}.test.ts",
  "test/chaos/{five-members,trials}.test.ts",
];

/** Tests that keep one core or more busy. With more workers, they would starve the members of other tests. */
const HEAVY = testsIn([
  ...["test/fuzz", "test/system/overload"],
  ...["test/compat/differential", "test/compat/hosts", "test/compat/published"],
  "test/compat/postgresql",
]);

/** Locks then confirm every grant after a wait with a read. See packages/client/src/ownership/waiting/shortcuts.ts. */
const NO_SHORTCUTS = { CONCLAVE_LOCK_SHORTCUTS: "off" };

/** @type {Suite} */
const QUICK = {
  name: "quick",
  group: "ci",
  include: testsIn(QUICK_FOLDERS),
  exclude: [...SLOW, ...PROMISE_HOOK],
  workers: 4,
  isIsolated: false,
  minutesMax: 15,
};

/** The quick tests that need no signals, file modes, Unix sockets or shell. */
export const PORTABLE_FOLDERS = ["base", "wire", "raft", "state-machine"].map(
  (name) => `packages/${name}`,
);

/** What `npm test` runs on Windows. Elsewhere it is part of the quick suite. @type {Suite} */
export const PORTABLE = { ...QUICK, name: "portable", include: testsIn(PORTABLE_FOLDERS) };

/** `npm test` on another Node. @param {22 | 26} node @param {Suite["group"]} group @returns {Suite} */
const quickOn = (node, group) => ({
  ...QUICK,
  name: `node-${node}`,
  group,
  node,
  isRepeat: true,
  command: ["npm", "test", "--silent"],
});

/** @type {Suite} */
const CONTRACT = {
  name: "contract",
  group: "ci",
  include: [...testsIn(["test/contract", "examples"]), MIGRATIONS],
  exclude: SLOW,
  workers: 4,
  isIsolated: false,
  minutesMax: 15,
};

/** @type {readonly Suite[]} */
export const SUITES = [
  { ...QUICK, command: ["node", "scripts/beside-member.mjs"] },
  quickOn(26, "ci"),
  { ...CONTRACT, node: 24, etcd: "3.5" },
  {
    name: "simulation",
    group: "ci",
    node: 24,
    include: [...testsIn(["test/simulation"]), ...SLOW_STORAGE],
    exclude: [...testsIn(["test/simulation/smoke"]), BIT_FLIPS, ...FULL_ONLY],
    workers: 2,
    isIsolated: false,
    minutesMax: 15,
  },
  {
    name: "no-shortcuts",
    group: "ci",
    node: 24,
    include: [
      "test/contract/client/{locks,lock-requests,lock-compaction,election}.test.ts",
      "test/contract/client/failure-modes/{04,10,16}-*.test.ts",
      "test/simulation/client/background-release.test.ts",
    ],
    exclude: [],
    env: { ...NO_SHORTCUTS, CONCLAVE_QUICK: "1" },
    workers: 3,
    isIsolated: false,
    minutesMax: 10,
  },
  {
    name: "processes",
    group: "ci",
    node: 24,
    include: PROCESSES,
    exclude: RELEASE_PROCESSES,
    workers: 3,
    isIsolated: true,
    minutesMax: 15,
  },
  {
    // It compares latencies, so nothing else may run beside it.
    name: "endurance",
    group: "ci",
    node: 24,
    include: testsIn(["test/endurance"]),
    exclude: [],
    workers: 1,
    isIsolated: true,
    minutesMax: 10,
  },
  {
    // These tests mostly wait. The suite takes every other folder, so that a new one is never left out.
    name: "system",
    group: "release",
    include: [...testsIn(["test"]), "packages/**/*.slow.test.ts"],
    exclude: [
      ...testsIn(["test/compat/golden", "test/contract", "test/endurance", "test/simulation"]),
      ...SLOW_STORAGE,
      MOCKING,
      MIGRATIONS,
      KUBERNETES,
      ...PROCESSES,
      ...FULL_ONLY,
      ...HEAVY,
    ],
    workers: 4,
    isIsolated: false,
    minutesMax: 45,
  },
  {
    name: "heavy",
    group: "release",
    include: [...HEAVY, ...RELEASE_PROCESSES, BIT_FLIPS, MOCKING, "examples/**/*.slow.test.ts"],
    exclude: [...FULL_PROCESSES, DECLARATIONS, FENCE_SQL],
    workers: 2,
    isIsolated: true,
    minutesMax: 30,
  },
  {
    // At this size the tests limit the time of a renewal, so nothing else may run beside them.
    name: "overload",
    group: "release",
    include: ["test/system/overload/{overload,raw-bursts}.test.ts"],
    exclude: [],
    env: { CONCLAVE_SCALE: "10" },
    workers: 1,
    isIsolated: true,
    minutesMax: 30,
  },
  {
    // A kubelet restarts members that a busy machine keeps from answering their probes.
    name: "kubernetes",
    group: "release",
    include: [KUBERNETES],
    exclude: [],
    workers: 1,
    isIsolated: true,
    minutesMax: 60,
  },
  {
    ...QUICK,
    name: "macos",
    group: "release",
    env: { CONCLAVE_QUICK: "1" },
    command: ["test/support/platforms/macos-tests.sh", "npx", "vitest", "run", "--mode", "macos"],
  },
  quickOn(22, "release"),
  { ...CONTRACT, name: "installed-etcd", group: "release" },
  {
    name: "no-shortcuts-full",
    group: "release",
    include: [...testsIn(["test/contract/client", "test/simulation/client"]), ...FULL_SIMULATION],
    exclude: [],
    env: NO_SHORTCUTS,
    workers: 2,
    isIsolated: false,
    minutesMax: 30,
  },
  {
    name: "full",
    group: "release",
    include: [...FULL_RECORDINGS, ...FULL_SDK, ...FULL_PROCESSES, ...FULL_SIMULATION, ...FULL_ONLY],
    exclude: [],
    workers: 2,
    isIsolated: true,
    minutesMax: 30,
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
