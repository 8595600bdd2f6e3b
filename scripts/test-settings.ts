/** The settings with which any test can run: `npm test -- --with SETTING`. See test/README.md. */

import { NODE_ONLY, type Suite } from "./suites.ts";
import { has, type TestFile } from "./test-tags.ts";

/** Its `env` adds to that of a suite, and its `etcd` and `minutesMax` replace the suite's. */
export interface Setting extends Pick<Suite, "name" | "env" | "etcd" | "minutesMax"> {
  /** The files that run, unless the command names files, folders or topics. */
  readonly concerns: (file: TestFile) => boolean;
  /** Applies unless the command names a suite. Default: none. */
  readonly suite?: Suite;
  /** Arguments for Vitest. */
  readonly args?: readonly string[];
  /** A program that starts Vitest. */
  readonly launcher?: string;
}

export const SETTINGS: readonly Setting[] = [
  {
    name: "full",
    concerns: (file) => has(file, "needs/time", "repeat/full"),
    env: { CONCLAVE_FULL: "1" },
    minutesMax: 45,
  },
  {
    // Locks then confirm every grant after a wait with a read. See
    // packages/client/src/ownership/waiting/shortcuts.ts.
    name: "no-shortcuts",
    concerns: (file) => has(file, "repeat/no-shortcuts"),
    env: { CONCLAVE_LOCK_SHORTCUTS: "off" },
    minutesMax: 30,
  },
  {
    // At this size the tests limit the time of a renewal, so nothing else may run beside them.
    name: "overload",
    concerns: (file) => has(file, "repeat/overload"),
    env: { CONCLAVE_SCALE: "10" },
    args: ["--maxWorkers=1"],
    minutesMax: 60,
  },
  {
    name: "macos",
    concerns: (file) => has(file, "needs/node"),
    suite: NODE_ONLY,
    launcher: "test/support/platforms/macos-tests.sh",
    minutesMax: 15,
  },
  {
    name: "installed-etcd",
    concerns: (file) => has(file, "needs/servers"),
    etcd: "installed",
    args: ["--testNamePattern=etcd"],
    minutesMax: 15,
  },
];
