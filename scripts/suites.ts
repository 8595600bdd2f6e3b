/**
 * The test suites, in the order in which they run. Each is a mode of Vitest. See test/README.md.
 */

import { join } from "node:path";
import { root } from "./commands.ts";
import type { Tag, TestFile } from "./test-tags.ts";

export interface Suite {
  readonly name: string;
  /** `npm run test:ci` or `npm run test:release`. */
  readonly group: "ci" | "release";
  /** Whether it runs a file. See test-tags.ts. */
  readonly selects: (file: TestFile) => boolean;
  /** Files that run concurrently, chosen for two cores. */
  readonly workers: number;
  /** Whether each file gets a new process, which costs a second or two of CPU time. */
  readonly isIsolated: boolean;
  /** Variables for its tests. */
  readonly env?: Readonly<Record<string, string>>;
  /** What runs it, if not Vitest alone. */
  readonly command?: readonly string[];
  /** Its version of etcd, if not the machine's. */
  readonly etcd?: "3.5";
  /** Whether it prints only its progress, failures and a short summary. */
  readonly isBrief?: boolean;
  /** After which the suite is considered hung. */
  readonly minutesMax: number;
}

/** Whether a file has one of the tags. */
const has = (file: TestFile, ...tags: readonly Tag[]) =>
  tags.some((tag) => file.tags.includes(tag));

const isIn = (file: TestFile, ...folders: readonly string[]) =>
  folders.some((folder) => file.path.startsWith(`${folder}/`));

/**
 * Locks then confirm every grant after a wait with a read. See
 * packages/client/src/ownership/waiting/shortcuts.ts.
 */
const NO_SHORTCUTS = { CONCLAVE_LOCK_SHORTCUTS: "off" };

/** All tests that need only Node, from which `npm test -- FOLDER` selects. */
export const NODE_ONLY: Suite = {
  name: "node-only",
  group: "ci",
  selects: (file) => has(file, "needs/node"),
  env: { CONCLAVE_QUICK: "1" },
  workers: 4,
  isIsolated: false,
  minutesMax: 15,
};

/** What `npm test` runs. */
const QUICK: Suite = {
  ...NODE_ONLY,
  name: "quick",
  selects: (file) => NODE_ONLY.selects(file) && !has(file, "slow"),
  isBrief: true,
};

/** The quick tests that need no signals, file modes, Unix sockets or shell. */
export const PORTABLE_FOLDERS = ["base", "wire", "raft", "state-machine"].map(
  (name) => `packages/${name}`,
);

/** What `npm test` runs on Windows. Elsewhere it is part of other suites. */
export const PORTABLE: Suite = {
  ...QUICK,
  name: "portable",
  selects: (file) => NODE_ONLY.selects(file) && isIn(file, ...PORTABLE_FOLDERS),
};

const CONTRACT: Suite = {
  name: "contract",
  group: "ci",
  selects: (file) => has(file, "needs/servers"),
  workers: 4,
  isIsolated: false,
  minutesMax: 15,
};

export const SUITES: readonly Suite[] = [
  { ...QUICK, command: ["node", "scripts/beside-member.ts"] },
  { ...NODE_ONLY, name: "slow", selects: (file) => NODE_ONLY.selects(file) && has(file, "slow") },
  { ...CONTRACT, etcd: "3.5" },
  {
    name: "simulation",
    group: "ci",
    selects: (file) => has(file, "needs/cpu"),
    workers: 2,
    isIsolated: false,
    minutesMax: 15,
  },
  {
    name: "no-shortcuts",
    group: "ci",
    selects: (file) => has(file, "repeat/no-shortcuts"),
    env: { ...NO_SHORTCUTS, CONCLAVE_QUICK: "1" },
    workers: 3,
    isIsolated: false,
    minutesMax: 10,
  },
  {
    name: "processes",
    group: "ci",
    selects: (file) =>
      has(file, "needs/processes", "needs/cores", "needs/isolation") && has(file, "ci"),
    workers: 3,
    isIsolated: true,
    minutesMax: 15,
  },
  {
    // It compares latencies, so nothing else may run beside it.
    name: "endurance",
    group: "release",
    selects: (file) => has(file, "needs/idle-machine"),
    workers: 1,
    isIsolated: true,
    minutesMax: 10,
  },
  {
    name: "instructions",
    group: "release",
    selects: (file) => has(file, "needs/valgrind"),
    workers: 1,
    isIsolated: true,
    minutesMax: 30,
  },
  {
    name: "system",
    group: "release",
    selects: (file) => has(file, "needs/processes") && !has(file, "ci"),
    workers: 4,
    isIsolated: false,
    minutesMax: 45,
  },
  {
    // With more workers, these tests would starve each other's members.
    name: "heavy",
    group: "release",
    selects: (file) => has(file, "needs/cores", "needs/isolation") && !has(file, "ci"),
    workers: 2,
    isIsolated: true,
    minutesMax: 30,
  },
  {
    // At this size the tests limit the time of a renewal, so nothing else may run beside them.
    name: "overload",
    group: "release",
    selects: (file) => has(file, "repeat/overload"),
    env: { CONCLAVE_SCALE: "10" },
    workers: 1,
    isIsolated: true,
    minutesMax: 60,
  },
  {
    // A kubelet restarts members that a busy machine keeps from answering their probes.
    name: "kubernetes",
    group: "release",
    selects: (file) => has(file, "needs/kubelet"),
    workers: 1,
    isIsolated: true,
    minutesMax: 60,
  },
  {
    ...NODE_ONLY,
    name: "macos",
    group: "release",
    command: ["test/support/platforms/macos-tests.sh", "npx", "vitest", "run", "--mode", "macos"],
  },
  { ...CONTRACT, name: "installed-etcd", group: "release" },
  {
    name: "no-shortcuts-full",
    group: "release",
    selects: (file) =>
      isIn(file, "test/contract/client", "test/simulation/client") ||
      (isIn(file, "test/simulation") && has(file, "repeat/full")),
    env: NO_SHORTCUTS,
    workers: 2,
    isIsolated: false,
    minutesMax: 30,
  },
  {
    name: "full",
    group: "release",
    selects: (file) => has(file, "needs/time", "repeat/full"),
    workers: 2,
    isIsolated: true,
    minutesMax: 45,
  },
];

export interface FileRecord {
  readonly file: string;
  /** Including imports. */
  readonly seconds: number;
  /** Of the worker and its child processes. */
  readonly cpuSeconds: number;
  readonly tests: readonly { name: string; state: string; ms: number }[];
}

/** The file with a `FileRecord` for each test file of a suite's last run. */
export const recordOf = (suite: string) => join(root, `.cache/test-runs/${suite}.json`);

/** @param failures the lines `failed: …` of test-summary.ts */
export function repeatCommandsOf({ name, command = [] }: Suite, failures: readonly string[]) {
  const vitest = command.includes("vitest") ? command.join(" ") : `npx vitest run --mode ${name}`;
  const files = new Set(
    failures.flatMap((line) => /^failed: (\S+\.test\.\w+)/.exec(line)?.[1] ?? []),
  );
  return [
    `repeat the suite: .ci/run ${name}`,
    ...[...files].map((file) => `repeat the file: ${vitest} ${file}`),
  ];
}
