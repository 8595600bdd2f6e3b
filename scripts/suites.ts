/** The test suites, each of which is a mode of Vitest. See test/README.md. */

import { has, type TestFile } from "./test-tags.ts";

export interface Suite {
  readonly name: string;
  readonly selects: (file: TestFile) => boolean;
  /** Files that run concurrently, chosen for two cores. */
  readonly workers: number;
  /** Whether each file gets a new process, which costs a second or two of CPU time. */
  readonly isIsolated: boolean;
  /** Variables for its tests. */
  readonly env?: Readonly<Record<string, string>>;
  /** Default: the one that is installed on the machine. */
  readonly etcd?: "3.5" | "installed";
  /** Whether it prints only its progress, failures and a short summary. */
  readonly isBrief?: boolean;
  /** The time after which it is considered hung. */
  readonly minutesMax: number;
}

/** All tests that need only Node, from which `npm test -- FOLDER` selects. */
export const NODE_ONLY: Suite = {
  name: "node-only",
  selects: (file) => has(file, "needs/node"),
  env: { CONCLAVE_QUICK: "1" },
  workers: 4,
  isIsolated: false,
  minutesMax: 15,
};

/** What `npm test` runs. */
export const QUICK: Suite = {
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
  selects: (file) =>
    NODE_ONLY.selects(file) &&
    PORTABLE_FOLDERS.some((folder) => file.path.startsWith(`${folder}/`)),
};

export const SUITES: readonly Suite[] = [
  QUICK,
  {
    ...NODE_ONLY,
    name: "slow",
    selects: (file) => NODE_ONLY.selects(file) && has(file, "slow") && !has(file, "needs/servers"),
  },
  {
    name: "contract",
    selects: (file) => has(file, "needs/servers"),
    env: { CONCLAVE_BESIDE_QUICK: "1" }, // see test/support/quick.ts
    etcd: "3.5",
    workers: 4,
    isIsolated: false,
    minutesMax: 15,
  },
  {
    name: "simulation",
    selects: (file) => has(file, "needs/cpu"),
    workers: 2,
    isIsolated: false,
    minutesMax: 15,
  },
  {
    name: "processes",
    selects: (file) =>
      has(file, "needs/processes", "needs/cores", "needs/isolation") && has(file, "ci"),
    workers: 3,
    isIsolated: true,
    minutesMax: 15,
  },
  {
    // It compares latencies, so nothing else may run beside it.
    name: "endurance",
    selects: (file) => has(file, "needs/idle-machine"),
    workers: 1,
    isIsolated: true,
    minutesMax: 10,
  },
  {
    name: "instructions",
    selects: (file) => has(file, "needs/valgrind"),
    workers: 1,
    isIsolated: true,
    minutesMax: 30,
  },
  {
    name: "system",
    selects: (file) => has(file, "needs/processes") && !has(file, "ci"),
    workers: 4,
    isIsolated: false,
    minutesMax: 45,
  },
  {
    // With more workers, these tests would starve each other's members.
    name: "heavy",
    selects: (file) => has(file, "needs/cores", "needs/isolation") && !has(file, "ci"),
    workers: 2,
    isIsolated: true,
    minutesMax: 30,
  },
  {
    // A kubelet restarts members that a busy machine keeps from answering their probes.
    name: "kubernetes",
    selects: (file) => has(file, "needs/kubelet"),
    workers: 1,
    isIsolated: true,
    minutesMax: 60,
  },
];
