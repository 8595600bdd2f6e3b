/** What open entities cost, and how soon they are served again when their process ends. */
import assert from "node:assert/strict";
import { type ChildProcess, fork } from "node:child_process";
import { once } from "node:events";
import { resolve } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { type Client, connect } from "@conclave/client";
import type { Section } from "../section.ts";
import { start } from "../servers/runner.ts";
import { figureText, median } from "../statistics.ts";
import type { Commands, WorkerSettings } from "./worker.ts";

const TITLE = "Entities";
const NAMES = ["a", "b", "c"] as const;
const SHARD_COUNT = 256;
const TTL_MS = 10_000;
/** The benchmarks run in the root of the repository. */
const WORKER_FILE = resolve("test/bench/entities/worker.ts");

type Trial = Omit<WorkerSettings, "name"> & { readonly client: Client };
/** The results of one round, by their titles. */
type Figures = Readonly<Record<string, number>>;

class Worker implements AsyncDisposable {
  readonly child: ChildProcess;
  readonly #exited: Promise<unknown>;

  constructor(settings: WorkerSettings) {
    this.child = fork(WORKER_FILE, [JSON.stringify(settings)], { execArgv: ["--expose-gc"] });
    this.#exited = once(this.child, "exit");
  }

  async next<Message>(): Promise<Message> {
    const fail = () => Promise.reject(new Error("a worker has exited"));
    return (await Promise.race([once(this.child, "message"), this.#exited.then(fail)]))[0];
  }

  ask<Name extends keyof Commands>(name: Name, argument = "") {
    this.child.send([name, argument]);
    return this.next<Awaited<ReturnType<Commands[Name]>>>();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.child.kill("SIGKILL");
    await this.#exited;
  }
}

const sum = (values: readonly number[]): number => values.reduce((a, b) => a + b, 0);

/** Starts three workers, and waits until they have equal shares. */
async function startFleet({ client, ...settings }: Trial, stack: AsyncDisposableStack) {
  const workers = NAMES.map((name) => stack.use(new Worker({ ...settings, name })));
  await Promise.all(workers.map((worker) => worker.next()));
  const share = Math.floor(SHARD_COUNT / NAMES.length);
  for (;;) {
    const { workers: all, unowned } = await client.shards(settings.group).status();
    if (unowned.length === 0 && all.every(({ shards }) => shards.length >= share)) return workers;
    await sleep(100);
  }
}

async function openAll(workers: readonly Worker[], idCount: number) {
  const opened = await Promise.all(workers.map((worker) => worker.ask("open")));
  assert.equal(sum(opened.map(({ openCount }) => openCount)), idCount, "each id is open once");
  return opened;
}

async function costs(trial: Trial): Promise<Figures> {
  await using stack = new AsyncDisposableStack();
  const workers = await startFleet(trial, stack);
  const opened = await openAll(workers, trial.idCount);
  const { local, remote } = await workers[0]!.ask("time");
  return {
    "`find` and release of an open entity, µs": local,
    "the same for an id of another process, µs": remote,
    "heap for each open entity, bytes": sum(opened.map(({ bytes }) => bytes)) / trial.idCount,
  };
}

async function recovery(trial: Trial, signal: NodeJS.Signals): Promise<number> {
  await using stack = new AsyncDisposableStack();
  const workers = await startFleet(trial, stack);
  await openAll(workers, trial.idCount);
  const [ended, ...others] = workers;
  await Promise.all(others.map((worker) => worker.ask("follow", NAMES[0])));
  const startedMs = performance.now();
  ended!.child.kill(signal);
  const moved = await Promise.all(others.map((worker) => worker.ask("untilMoved")));
  const elapsedMs = performance.now() - startedMs;
  assert.equal(sum(moved.map(({ openCount }) => openCount)), trial.idCount, "all are open again");
  return elapsedMs;
}

const ROWS = [
  { name: "entities-open", title: "Open entities", measure: costs },
  {
    name: "entities-deploy",
    title: "Entities in a deploy",
    measure: async (trial: Trial) => ({
      "served again after SIGTERM, ms": await recovery(trial, "SIGTERM"),
    }),
  },
  {
    name: "entities-kill",
    title: "Entities after a kill",
    async measure(trial: Trial) {
      const session = { ...trial.session, fastFailover: true };
      const fast = { ...trial, session, group: `${trial.group}-fast` };
      return {
        "served again after SIGKILL, ms": await recovery(trial, "SIGKILL"),
        "the same with fast failover, ms": await recovery(fast, "SIGKILL"),
      };
    },
  },
];

const HEADING = "| | median (range) |\n| --- | --: |";

function linesOf(rounds: readonly Figures[]): string[] {
  return Object.keys(rounds[0]!).map((title) => {
    const values = rounds.map((figures) => figures[title]!);
    const range = [Math.min(...values), Math.max(...values)].map(figureText).join(" to ");
    return `| ${title} | ${figureText(median(values))} (${range}) |`;
  });
}

export const entitiesSection: Section = {
  name: "entities",
  title: TITLE,
  rows: ROWS,
  async run({ rows, effort: { rounds, isQuick }, progress }) {
    const idCount = isQuick ? 1_000 : 100_000;
    await using cluster = await start({ members: 1 }, "conclave");
    await using client = await connect(cluster.endpoints);
    const { endpoints } = cluster;
    const session = { ttl: TTL_MS, fastFailover: false };
    const method = [
      `## ${TITLE}`,
      "",
      `Three processes have ${idCount.toLocaleString("en")} open entities in ${SHARD_COUNT} shards, on one member. Opening and disposing of one does no I/O, so add the time of your database.`,
      "Then one process is ended. The others find each of its ids as soon as `moved` aborts, and the time runs from the signal until all are open again.",
      `The TTL is ${TTL_MS / 1_000} s. Each of the ${rounds} rounds starts new processes.`,
    ];
    const [page, details] = [[...method, "", HEADING], [...method]];
    for (const { name, title, measure } of ROWS.filter((row) => rows.includes(row.name))) {
      progress(title);
      const results: Figures[] = [];
      for (let round = 0; round < rounds; round += 1) {
        const group = `${name}-${round}`;
        const trial = { client, endpoints, group, shardCount: SHARD_COUNT, idCount, session };
        results.push(await measure(trial));
      }
      page.push(...linesOf(results));
      details.push("", `### ${title}`, "", HEADING, ...linesOf(results));
    }
    return {
      page: `${page.join("\n")}\n`,
      details: `${details.join("\n")}\n`,
      drawings: new Map(),
    };
  },
};
