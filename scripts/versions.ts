/** Selects a suite's version of etcd, among the programs that `.ci/run` names in variables. */

import { spawnSync } from "node:child_process";
import { dirname, join } from "node:path";
import type { Suite } from "./suites.ts";

/**
 * The machine's own etcd takes the place of one that is missing.
 * @returns used: the versions that the programs report
 */
export function versionsFor({ etcd }: Suite): {
  env: NodeJS.ProcessEnv;
  used: string;
  missing: string[];
} {
  const env = { ...process.env };
  const node = `Node ${process.versions.node}`;
  if (etcd === undefined) return { env, used: node, missing: [] };

  const variable = `ETCD${etcd.replace(".", "")}_BINARY`;
  const path = env[variable];
  if (path) {
    env.ETCD_BINARY = path;
    env.ETCDUTL_BINARY = join(dirname(path), "etcdutl");
  }
  const { stdout } = spawnSync(env.ETCD_BINARY ?? "etcd", ["--version"], { encoding: "utf8" });
  const version = /\d+\.\d+\.\d+/.exec(stdout ?? "")?.[0] ?? "missing";
  const missing = path ? [] : [`not run on etcd ${etcd}, because ${variable} is not set`];
  return { env, used: `${node}, etcd ${version}`, missing };
}
