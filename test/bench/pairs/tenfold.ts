import type { Effort } from "../section.ts";
import { LoadProcess, type LoadSettings } from "../servers/load-process.ts";
import { fillQuickly } from "../servers/measure-load.ts";
import { start } from "../servers/runner.ts";
import { largeValuesRow } from "./large-values.ts";
import { loadRun } from "./load-run.ts";
import { type Keep, type PairRow, pairSection, type Run } from "./section.ts";

const MANY_CALLERS = { connections: 16, callers: 256 } as const;

function row(
  name: string,
  title: string,
  workload: string,
  members: 1 | 3,
  load: LoadSettings = MANY_CALLERS,
): PairRow {
  const runAt = async (times: number, effort: Effort, keep: Keep): Promise<Run> => {
    const count = times * (effort.isQuick ? 20 : 1_000);
    const keys = 10 * count;
    const cluster = keep(await start({ members }, "conclave"));
    await fillQuickly(cluster, keys);
    const idle = { leases: count, watchers: count, connections: count / 10 };
    await keep(new LoadProcess("hold", cluster.endpoints, idle)).next("held");
    return loadRun(cluster, workload, { ...load, keys, filled: true }, effort);
  };
  return {
    name,
    title,
    async open(effort, keep) {
      const large = await runAt(10, effort, keep);
      // The contestants differ only in size, so a smoke test needs only one.
      return [large, effort.isQuick ? large : await runAt(1, effort, keep)];
    },
  };
}

export const tenfoldSection = pairSection({
  name: "tenfold",
  title: "Ten times the size",
  notes: [
    "One cluster holds 10,000 keys, 1,000 leases, 1,000 idle watchers and 100 idle connections. Another holds ten times as many of each. Both get",
    "the workloads of the comparison with etcd, spread over all their keys. The row of large values has clusters of its own.",
  ],
  contestants: ["large", "small"],
  isOmitted: true,
  rows: [
    row("put", "Put on 1 member", "put", 1),
    row("put-lone", "Put by one caller", "put", 1, { connections: 1, callers: 1 }),
    row("put-3", "Put on 3 members", "put", 3),
    row("txn", "Transaction on 1 member", "txn", 1),
    row("get-3", "Get on 3 members", "get", 3),
    row("fan-out", "Events for 1,000 watchers", "fan-out", 1, { callers: 64, watchers: 1_000 }),
    largeValuesRow,
  ],
});
