import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { dayAndMachine } from "../../support/page-section.ts";
import type { Order, Section } from "../section.ts";
import { unlessItCannotRun } from "../servers/section.ts";
import { figureText } from "../statistics.ts";
import { handOver, handOverText, measureHandOver } from "./hand-over.ts";
import { measurePath, type PathCost } from "./measure-path.ts";
import { moreCoresText } from "./more-cores.ts";
import { hotPaths } from "./paths.ts";
import { ProbedServer } from "./probed-server.ts";
import { componentsTable, pathText } from "./report.ts";

const title = "What a request costs";
const heading = [
  `## ${title}\n`,
  [
    "CPU time of one Conclave member under the Go client's load, by component. The kernel measures the time of the main thread, and a profile",
    "sampled every 0.5 ms apportions it. Built-in functions of V8 and Node are attributed to their callers. `npm run bench -- cost` also prints",
    "functions, allocations, system calls, bytes on the wire, and the estimated gain from a second thread.\n",
  ].join("\n"),
];

export const costSection: Section = {
  name: "cost",
  title,
  rows: [...hotPaths, handOver],
  run: (order) =>
    unlessItCannotRun(heading, "cost", order, async () => {
      const costs = await measured(order);
      const parts = costs.length === 0 ? [] : [componentsTable(costs), ...costs.map(pathText)];
      if (order.rows.includes(handOver.name)) {
        const handed = await measureHandOver(order.effort);
        parts.push(handOverText(handed));
        if (costs.length > 0) parts.push(moreCoresText(costs, handed));
      }
      const begin = [...heading, `${conditions(order)}\n`];
      return {
        page: [...begin, componentsTable(costs)].join("\n"),
        details: [...begin, ...parts].join("\n"),
        drawings: new Map(),
      };
    }),
};

async function measured({ rows, effort, progress }: Order): Promise<PathCost[]> {
  const directory = mkdtempSync(join(tmpdir(), "probe-"));
  try {
    const costs: PathCost[] = [];
    for (const path of hotPaths.filter(({ name }) => rows.includes(name))) {
      await using server = await ProbedServer.start(directory);
      const cost = await measurePath(path, server, effort);
      costs.push(cost);
      const micros = cost.main.user + cost.main.kernel;
      progress(`cost of ${path.unit}: ${figureText(micros)} µs of the main thread`);
    }
    return costs;
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

function conditions({ effort, remark }: Order): string {
  return [
    `${dayAndMachine()}${remark === "" ? "" : ` (${remark})`}; Node ${process.versions.node}. Load and server share the machine;`,
    `measured once, after ${effort.warmUpMs / 1_000} s of warm-up.`,
  ].join(" ");
}
