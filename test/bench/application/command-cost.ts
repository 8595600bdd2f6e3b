import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { conclaveServer, etcdctl } from "../../support/tools.ts";
import { member } from "../sdk/servers.ts";
import type { Effort } from "../section.ts";
import { median } from "../statistics.ts";
import type { Table } from "./table.ts";

const RUNS_PER_ROUND = 5;

function runMs([program, ...args]: readonly string[]): number {
  const startMs = performance.now();
  execFileSync(program!, args);
  return performance.now() - startMs;
}

export async function commandCost({ rounds, isQuick }: Effort): Promise<Table> {
  await using conclave = await member("conclave", conclaveServer)();
  assert(conclave !== null, "the server is not built");
  const get = [`--endpoints=${conclave.address}`, "get", "greeting"];
  const commands = Object.entries({
    "an empty Node process": [process.execPath, "--eval", ""],
    "`conclave get`": [process.execPath, conclaveServer.path, ...get],
    ...(etcdctl.present && { "`etcdctl get`": [etcdctl.path, ...get] }),
  });
  const runs = isQuick ? 1 : rounds * RUNS_PER_ROUND;
  const samples = Array.from({ length: 1 + runs }, () => commands.map(([, it]) => runMs(it)));
  const times = commands.map((_, at) => median(samples.slice(1).map((run) => run[at]!)));
  return {
    method: `Each command runs ${runs} times against one member, after a run that fills its code cache.`,
    heading: ["command", "from start to exit, ms (ratio)"],
    rows: commands.map(([title], at) => [
      title,
      `${Math.round(times[at]!)} (${(times[at]! / times[0]!).toFixed(1)})`,
    ]),
  };
}
