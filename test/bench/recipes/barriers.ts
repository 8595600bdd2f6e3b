import { tmpdir } from "node:os";
import { type Client, connect } from "@conclave/client";
import { goWithEtcd } from "../../support/go-program.ts";
import type { ServerKind } from "../../support/member-process.ts";
import { ProcessCluster } from "../../support/process-cluster.ts";
import { etcdServer } from "../../support/tools.ts";
import { versionOf } from "../sdk/plan.ts";
import type { Effort, Section } from "../section.ts";
import { measureLoad } from "../servers/measure-load.ts";
import { cellOf, median, withWinner } from "../statistics.ts";
import { requestCountOf } from "./request-count.ts";

const TITLE = "Barriers";
const CLIENTS = 10;
/** `steps` is the number of rounds of the barrier in one run. */
const ROWS = [
  { name: "10-parties", title: "10 parties", parties: 10, steps: 50 },
  { name: "100-parties", title: "100 parties", parties: 100, steps: 10 },
  { name: "1000-parties", title: "1,000 parties", parties: 1_000, steps: 2 },
] as const;
const HEADING = [
  "| a round, ms (requests per party) | cyclic barrier | a latch for each step | etcd's recipe | etcd's recipe, without leaving |",
  "| --- | --: | --: | --: | --: |",
];

interface Size {
  readonly parties: number;
  readonly steps: number;
}

interface Contestant {
  /** Null if it is not installed. */
  readonly cluster: ProcessCluster | null;
  /** @returns the time of all steps, ms */
  run(cluster: ProcessCluster, size: Size): Promise<number>;
}

type Arrive = (client: Client, parties: number, step: number, by: string) => Promise<unknown>;

const atBarrier: Arrive = (client, parties, step, by) =>
  client.barrier("steps", { parties }).arriveAndWait({ by, step });

const atLatch: Arrive = async (client, count, step, by) => {
  const latch = client.latch(`step/${step}`, { count });
  await latch.countDown({ by });
  await latch.wait();
};

let runCount = 0;

const withSdk =
  (arrive: Arrive): Contestant["run"] =>
  async ({ endpoints }, { parties, steps }) => {
    const options = { namespace: `batch-${++runCount}/`, timeout: "30s" } as const;
    const clients = await Promise.all(
      Array.from({ length: CLIENTS }, () => connect(endpoints, options)),
    );
    await Promise.all(clients.map((client) => client.session.open()));
    const startMs = performance.now();
    for (let step = 0; step < steps; step += 1) {
      const party = (at: number) => arrive(clients[at % CLIENTS]!, parties, step, `party-${at}`);
      await Promise.all(Array.from({ length: parties }, (_, at) => party(at)));
    }
    const elapsedMs = performance.now() - startMs;
    await Promise.all(clients.map((client) => client.close()));
    return elapsedMs;
  };

const withGo =
  (workload: string): Contestant["run"] =>
  async (cluster, { parties, steps }) => {
    const settings = { connections: CLIENTS, callers: parties, count: steps };
    return (await measureLoad(cluster, workload, settings)).seconds * 1_000;
  };

async function cellsOf(
  contestants: readonly Contestant[],
  size: Size,
  effort: Effort,
): Promise<string> {
  const results = contestants.map(() => ({ timesMs: [] as number[], requests: [] as number[] }));
  // Run 0 is the warm-up.
  for (let nth = effort.isQuick ? 1 : 0; nth <= effort.rounds; nth += 1) {
    for (const [at, { cluster, run }] of contestants.entries()) {
      if (cluster === null) continue;
      const before = await requestCountOf(cluster.endpoints);
      const elapsedMs = await run(cluster, size);
      const requests = (await requestCountOf(cluster.endpoints)) - before;
      if (nth === 0) continue;
      results[at]!.timesMs.push(elapsedMs / size.steps);
      results[at]!.requests.push(requests / size.steps / size.parties);
    }
  }
  const times = results.map(({ timesMs }) => cellOf(median(timesMs)));
  return withWinner(times, "less")
    .map((time, at) => `${time} (${cellOf(median(results[at]!.requests)).text})`)
    .join(" | ");
}

export const barriersSection: Section = {
  name: "barriers",
  title: TITLE,
  rows: ROWS,
  async run({ rows, effort, progress }) {
    const start = (kind: ServerKind) =>
      ProcessCluster.start({ kind, members: 3, dataPlace: tmpdir() });
    await using conclave = await start("conclave");
    await using etcd = etcdServer.present && goWithEtcd.present ? await start("etcd") : null;
    if (etcd === null) progress("etcd or its Go client: not installed, skipped");
    const contestants = [
      { cluster: conclave, run: withSdk(atBarrier) },
      { cluster: conclave, run: withSdk(atLatch) },
      { cluster: etcd, run: withGo("barrier") },
      { cluster: etcd, run: withGo("barrier-enter") },
    ];
    const lines = new Map<string, string>();
    for (const row of ROWS.filter(({ name }) => rows.includes(name))) {
      progress(row.title);
      const size = effort.isQuick ? { parties: CLIENTS, steps: 1 } : row;
      lines.set(row.title, `| ${row.title} | ${await cellsOf(contestants, size, effort)} |`);
    }
    const introduction = [
      `## ${TITLE}\n`,
      `All parties arrive at once, through ${CLIENTS} clients in one process, and a round ends when the last one continues. Both clusters have three members.`,
      "etcd's recipe is `DoubleBarrier` of its Go client, on etcd. `Leave` removes its keys, as a round of the cyclic barrier does, but also waits for the others.",
      "Unlike the cyclic barrier, it does not notice that a waiting party has died. Requests include creating and cancelling watches.\n",
      `etcd ${versionOf(etcdServer.path, /etcd Version: (\S+)/)}. ${effort.rounds} runs after one for the warm-up.\n`,
    ];
    const tables = [...lines].flatMap(([title, line]) => [`### ${title}\n`, ...HEADING, line, ""]);
    return {
      page: [...introduction, ...HEADING, ...lines.values(), ""].join("\n"),
      details: [...introduction, ...tables].join("\n"),
      drawings: new Map(),
    };
  },
};
