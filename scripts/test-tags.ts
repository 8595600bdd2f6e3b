/**
 * The tags with which test files declare their topics and needs. Vitest imports a file even if
 * `--tags-filter` excludes all its tests, so the suites and `npm test -- --topic` read the tags
 * here, and give Vitest only the files that they select.
 */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { root } from "./commands.ts";

/** What a file tests. It has one or more of these. */
export const TOPICS = {
  adapters: "frameworks, other libraries and their replacements",
  auth: "users, roles, tokens and the audit log",
  backup: "backups and restores",
  barriers: "barriers and latches",
  basics: "clocks, collections, arguments and errors",
  cli: "the command line",
  compatibility: "earlier releases, etcd and its clients",
  config: "flags and options of a member",
  consensus: "Raft, the traffic between members, and the guarantees of a cluster under faults",
  console: "the web console",
  deploy: "images, the chart, service units and platforms",
  discovery: "service discovery",
  docs: "the manual, the docstrings and the examples",
  elections: "leader election in the SDK",
  fencing: "fences and guarded writes",
  http: "the HTTP gateway",
  jobs: "schedules, queues and `once`",
  kv: "keys, transactions and history",
  leases: "leases and sessions",
  limits: "overload, quotas and resource use",
  locks: "locks and semaphores",
  membership: "starting, joining, replacing and removing members",
  monitoring: "metrics, logs, health checks and alarms",
  network: "gRPC, HTTP/2, connections and failover",
  packaging: "the published package",
  "rate-limits": "the SDK's rate limiters",
  shards: "shards",
  shutdown: "closing a client, and stopping a program or a member",
  storage: "the log, the state's files, disks and disk space",
  tls: "TLS and certificates",
  tooling: "scripts, benchmarks, simulators and test helpers",
  watch: "watches and mirrors",
};

/** What a file needs, which decides its suite. */
export const NEEDS = {
  "needs/node": "only Node and git, for a few seconds (quick)",
  "needs/servers": "etcd, one member and three members, to run on each (contract)",
  "needs/cpu": "up to a minute of computation, in virtual time (simulation)",
  "needs/processes": "real processes, for which it mostly waits (system)",
  "needs/cores": "real processes that keep a core or more busy (heavy)",
  "needs/isolation": "a process in which no other test file has run (heavy)",
  "needs/idle-machine": "a machine on which nothing else runs (endurance)",
  "needs/valgrind": "Valgrind, and minutes of computation under it (instructions)",
  "needs/kubelet": "root and a kubelet (kubernetes)",
  "needs/time": "more time than CI has for it (only with the setting full)",
};

/** Where else a file runs, and the settings with which it runs again. */
export const RUNS = {
  ci: "in CI instead of the system or heavy suite, because no change may break it (processes)",
  slow: "in CI instead of `npm test`, because it takes long or imports all modules again (slow or contract)",
  "repeat/full": "again with all seeds, recordings and runtimes; see test/support/full.ts",
  "repeat/no-shortcuts": "again in CI, without the shortcuts of locks",
  "repeat/overload": "again at ten times its size",
};

export const TAGS = { ...TOPICS, ...NEEDS, ...RUNS };

export type Tag = keyof typeof TAGS;

export interface TestFile {
  /** Relative to the repository, with `/` on every platform. */
  readonly path: string;
  readonly tags: readonly string[];
}

/** Whether a file has one of the tags. */
export const has = (file: TestFile, ...tags: readonly Tag[]): boolean =>
  tags.some((tag) => file.tags.includes(tag));

export const TEST_FOLDERS = ["packages", "scripts", "examples", "test"];

/** Installed packages, builds, and the folders that running tests create. */
const GENERATED = /^(node_modules|dist|run-.*|\..*)$/;

/** Matches what Vitest takes for a tag of a file. */
const MODULE_TAG = /(?:\/\/|\*)\s*@module-tag\s+([\w\-/]+)\b/g;

function pathsIn(folder: string): string[] {
  return readdirSync(join(root, folder), { withFileTypes: true }).flatMap((entry) => {
    const path = `${folder}/${entry.name}`;
    if (entry.isDirectory()) return GENERATED.test(entry.name) ? [] : pathsIn(path);
    return path.endsWith(".test.ts") ? [path] : [];
  });
}

export function testFiles(): TestFile[] {
  return TEST_FOLDERS.flatMap(pathsIn).map((path) => {
    const matches = readFileSync(join(root, path), "utf8").matchAll(MODULE_TAG);
    return { path, tags: [...matches].map(([, tag = ""]) => tag) };
  });
}
