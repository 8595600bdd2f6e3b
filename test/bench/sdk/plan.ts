import { spawnSync } from "node:child_process";
import manifest from "../../package.json" with { type: "json" };
import { conclaveServer, etcdServer } from "../../support/tools.ts";
import type { Plan } from "./row.ts";
import { election } from "./rows/election.ts";
import { get } from "./rows/get.ts";
import { job } from "./rows/job.ts";
import { lockAlone } from "./rows/lock-alone.ts";
import { lockContended } from "./rows/lock-contended.ts";
import { put } from "./rows/put.ts";
import { txn } from "./rows/txn.ts";
import { watch } from "./rows/watch.ts";
import { member } from "./servers.ts";

export const plan: Plan = {
  title: "The SDK compared with npm etcd3",
  notes: [
    "One client process, one connection and one member. Client CPU time per operation is in parentheses.",
    "An npm etcd3 lock is a leased key without a queue or a fence, so waiters poll, here every 10 ms.",
  ],
  rows: [put, get, txn, lockAlone, lockContended, election, watch, job],
  omitted: ["txn", "lock-alone", "election"],
  contestants: [
    { title: "Conclave SDK on Conclave", library: "conclave", server: "conclave" },
    { title: "Conclave SDK on etcd", library: "conclave", server: "etcd" },
    { title: "npm etcd3 on Conclave", library: "etcd3", server: "conclave" },
    { title: "npm etcd3 on etcd", library: "etcd3", server: "etcd" },
  ],
  servers: {
    conclave: member("conclave", conclaveServer),
    etcd: member("etcd", etcdServer),
  },
  versions: () => ({
    etcd: versionOf(etcdServer.path, /etcd Version: (\S+)/),
    "npm etcd3": manifest.dependencies.etcd3,
  }),
};

export function versionOf(program: string, version: RegExp): string {
  const { stdout } = spawnSync(program, ["--version"], { encoding: "utf8" });
  return version.exec(stdout ?? "")?.[1] ?? "(not installed)";
}
