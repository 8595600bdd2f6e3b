/** Selects the version of etcd, among the programs that `.ci/run` names in variables. */

import { spawnSync } from "node:child_process";
import { dirname, join } from "node:path";
import type { TestPlan } from "./test-plan.ts";

interface Versions {
  readonly env: NodeJS.ProcessEnv;
  /** The versions that the programs report. */
  readonly used: string;
  readonly missing: readonly string[];
}

/** The machine's own etcd takes the place of one that is missing. */
export function versionsFor({ suite, setting }: TestPlan): Versions {
  const env = { ...process.env };
  const node = `Node ${process.versions.node}`;
  const etcd = setting?.etcd ?? suite?.etcd;
  if (etcd === undefined) return { env, used: node, missing: [] };

  const missing: string[] = [];
  if (etcd === "3.5" && env.ETCD35_BINARY) {
    env.ETCD_BINARY = env.ETCD35_BINARY;
    env.ETCDUTL_BINARY = join(dirname(env.ETCD35_BINARY), "etcdutl");
  } else if (etcd === "3.5") missing.push("not run on etcd 3.5, because ETCD35_BINARY is not set");
  const { stdout } = spawnSync(env.ETCD_BINARY ?? "etcd", ["--version"], { encoding: "utf8" });
  const version = /\d+\.\d+\.\d+/.exec(stdout ?? "")?.[0] ?? "missing";
  return { env, used: `${node}, etcd ${version}`, missing };
}
