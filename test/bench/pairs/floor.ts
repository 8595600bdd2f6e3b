import { fileURLToPath } from "node:url";
import type { LoadSettings } from "../servers/load-process.ts";
import { start } from "../servers/runner.ts";
import { loadRun } from "./load-run.ts";
import { startOther } from "./other-server.ts";
import { type PairRow, pairSection } from "./section.ts";

/** Relative to the bundled file. */
const SERVER = fileURLToPath(new URL("./bare-server.mjs", import.meta.url));
const MANY_CALLERS = { connections: 16, callers: 256 } as const;

function row(
  name: string,
  title: string,
  members: 1 | 3,
  load: LoadSettings = MANY_CALLERS,
): PairRow {
  const workload = name.replace(/-(lone|3)$/, "");
  return {
    name,
    title,
    async open(effort, keep) {
      const bare = await startOther(keep, (port, directory) => [
        process.execPath,
        SERVER,
        `${port}`,
        directory,
        `${members}`,
      ]);
      const ours = keep(await start({ members }, "conclave"));
      return [
        await loadRun(ours, workload, load, effort),
        await loadRun(bare, workload, load, effort),
      ];
    },
  };
}

export const floorSection = pairSection({
  name: "floor",
  title: "Baseline: a minimal server",
  notes: [
    "A write needs two messages, one write and one `fdatasync`. A bare server does only that, on Conclave's transport: it syncs the requests of each",
    "event loop turn to a file, and sends a fixed response. It has no consensus and no keys. For three members it syncs three files, and sends nothing between them.",
    "It sends watchers the same bytes every 20 ms, and buffers what they have not read. The workloads are those of the comparison with etcd.",
  ],
  contestants: ["Conclave", "bare server"],
  rows: [
    row("put", "Put, 1 member", 1),
    row("put-lone", "Put, one caller", 1, { connections: 1, callers: 1 }),
    row("put-3", "Put, 3 members", 3),
    row("txn", "Transaction, 1 member", 1),
    row("get-3", "Get, 3 members", 3),
    row("fan-out", "Events, 1,000 watchers", 1, { callers: 64, watchers: 1_000 }),
  ],
});
