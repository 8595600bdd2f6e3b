// @module-tag jobs
// @module-tag shutdown
// @module-tag needs/cpu

/** Only its own failures count against a job. */
import { PassThrough } from "node:stream";
import type { Client, Job, ScheduledRun, ScheduleOptions, WorkOptions } from "@conclave/client";
import { type Simulation, simulate } from "@conclave/testing";
import { describe, expect, test, vi } from "vitest";
import { aborted } from "../../support/client-support.ts";
import { releasedClient } from "./released-sdks.ts";

const ONE_MEMBER = { members: 1, limit: "2h" } as const;
const QUIET = { onError: () => {} };
const never = (): Promise<never> => new Promise(() => {});
const unfinishedPipe = (): PassThrough => new PassThrough().pipe(new PassThrough());

async function outage(sim: Simulation, clients: readonly Client[]): Promise<void> {
  for (const client of clients) sim.partition(client, "all");
  await sim.advance("15s");
  sim.heal();
  await sim.advance("30s");
}

describe("a queue", () => {
  type Handler = (job: Job<string>) => unknown;

  /** Three jobs, and a function that starts a worker for all of them. */
  async function threeJobs(sim: Simulation, handler: Handler, options: WorkOptions = {}) {
    const queue = sim.client().queue<string>("tasks");
    await queue.addAll(["a", "b", "c"]);
    const start = async (client: Client = sim.client()): Promise<Client> => {
      client.queue<string>("tasks").work(handler, { ...QUIET, concurrency: 3, ...options });
      await sim.advance("15s");
      return client;
    };
    const attempts = async () => (await queue.running()).map(({ attempt }) => attempt);
    return { queue, start, attempts };
  }
  const stopping: Handler = ({ signal }) => aborted(signal);

  test.each([
    { how: "stop at their signal", handler: stopping },
    { how: "outlast the shutdown", handler: never },
  ])("isolates no jobs that $how in deploys, and then crash once", ({ handler }) =>
    simulate(ONE_MEMBER, async (sim) => {
      const { start, attempts } = await threeJobs(sim, handler, { retries: 1 });
      for (const options of [{ grace: "1s" }, {}, { grace: "1s" }] as const) {
        const leaving = await start();
        await leaving.close(options);
        sim.crash(leaving);
      }
      sim.crash(await start());
      await start();
      expect(await attempts()).toEqual([5, 5, 5]);
    }),
  );

  test("isolates no jobs whose workers are killed in the first period of two deploys", () =>
    simulate(ONE_MEMBER, async (sim) => {
      const { start, attempts } = await threeJobs(sim, never);
      for (const _ of [1, 2]) {
        const leaving = await start();
        void leaving.close({ grace: "1m" });
        await sim.advance("30s");
        sim.crash(leaving);
      }
      await start();
      expect(await attempts()).toEqual([3, 3, 3]);
    }));

  test("makes a dead letter of a job that shuts down every process that runs it", () =>
    simulate(ONE_MEMBER, async (sim) => {
      const queue = sim.client().queue("tasks");
      await queue.add("poison");
      let starts = 0;
      for (let processes = 0; processes < 12; processes += 1) {
        const client = sim.client();
        const poison = (): Promise<never> => {
          starts += 1;
          void sim.sleep(10).then(() => client.close().then(() => sim.crash(client)));
          return never();
        };
        client.queue("tasks").work(poison, { ...QUIET, retries: 1, backoff: "10ms" });
        await sim.advance("40s");
      }
      expect([starts, (await queue.counts()).dead]).toEqual([9, 1]);
    }));

  test("isolates no jobs after outages and one crash, but does after a second crash", () =>
    simulate(ONE_MEMBER, async (sim) => {
      const { start, attempts } = await threeJobs(sim, stopping, { retries: 1 });
      const client = await start();
      for (const attempt of [2, 3, 4]) {
        await outage(sim, [client]);
        expect(await attempts()).toEqual([attempt, attempt, attempt]);
      }
      sim.crash(client);
      const second = await start();
      expect(await attempts()).toEqual([5, 5, 5]);
      sim.crash(second);
      await start();
      expect(await attempts()).toEqual([6]);
    }));

  test("isolates no jobs after two outages of the cluster itself", () =>
    simulate(ONE_MEMBER, async (sim) => {
      const { start, attempts } = await threeJobs(sim, stopping);
      await start();
      await start();
      for (const attempt of [2, 3]) {
        sim.kill(0);
        await sim.advance("15s");
        await sim.restart(0);
        await sim.advance("30s");
        expect(await attempts()).toEqual([attempt, attempt, attempt]);
      }
    }));

  test("counts a crash that a sweeper of the last release has recorded", () =>
    simulate(ONE_MEMBER, async (sim) => {
      const { start, attempts } = await threeJobs(sim, stopping);
      sim.crash(await start());
      sim.crash(await start(sim.clientOfType(releasedClient())));
      await start();
      expect(await attempts()).toEqual([3]);
    }));

  test("leaves the jobs of a shutdown to a worker of the last release", () =>
    simulate(ONE_MEMBER, async (sim) => {
      const { start, attempts } = await threeJobs(sim, never);
      const leaving = await start();
      await leaving.close({ grace: "1s" });
      sim.crash(leaving);
      await start(sim.clientOfType(releasedClient()));
      expect(await attempts()).toEqual([2, 2, 2]);
    }));

  test("starts the backoff at the job's first own failure", () =>
    simulate(ONE_MEMBER, async (sim) => {
      const numbers: number[] = [];
      const backoff = (attempt: number) => numbers.push(attempt);
      const handler: Handler = (job) => (job.attempt <= 2 ? stopping(job) : Promise.reject("own"));
      const { start } = await threeJobs(sim, handler, { retries: 2, backoff });
      await (await start()).close();
      await outage(sim, [await start()]);
      expect(numbers.sort()).toEqual([1, 1, 1, 2, 2, 2]);
    }));

  test("spares a handler that throws because the cluster is unreachable, but no other timeout", () =>
    simulate(ONE_MEMBER, async (sim) => {
      const client = sim.client({ session: { ttl: "1m" } });
      await sim.client().locks.acquire("taken");
      const handler: Handler = async ({ attempt }) => {
        while (attempt === 1) await client.kv.get("key").then(() => client.sleep("1s"));
        await client.locks.acquire("taken", { timeout: "1s" });
      };
      const { queue, start } = await threeJobs(sim, handler, { retries: 1 });
      await start(client);
      sim.kill(0);
      await sim.advance("15s");
      await sim.restart(0);
      await sim.advance("1m");
      expect((await queue.dead.list()).map(({ attempts }) => attempts)).toEqual([3, 3, 3]);
    }));

  test.each([
    { how: "returns", end: () => {}, counts: { dead: 3, running: 0 } },
    { how: "throws", end: () => Promise.reject("stopped"), counts: { dead: 0, running: 3 } },
  ])("without retries has $counts after a handler $how in a shutdown", ({ end, counts }) =>
    simulate(ONE_MEMBER, async (sim) => {
      const handler: Handler = ({ signal }) => aborted(signal).then(end);
      const { queue, start } = await threeJobs(sim, handler, { retries: 0 });
      await (await start()).close();
      await start();
      expect(await queue.counts()).toMatchObject(counts);
    }),
  );

  test.each([
    { what: "commits", commits: true, dead: 0, warnings: [] },
    { what: "only reads", commits: false, dead: 1, warnings: ["CONCLAVE_WORKER"] },
  ])("without retries warns $warnings if a handler $what `done` in a shutdown", (row) =>
    simulate(ONE_MEMBER, async (sim) => {
      using emitWarning = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
      const [leaving, queue] = [sim.client(), sim.client().queue<string>("tasks")];
      await queue.add("a");
      const handler: Handler = async ({ signal, kv, done }) => {
        await aborted(signal);
        if (row.commits) await kv.commit([done]);
      };
      leaving.queue<string>("tasks").work(handler, { retries: 0 });
      await sim.advance("1s");
      await leaving.close();
      expect(await queue.counts()).toEqual({ waiting: 0, delayed: 0, running: 0, dead: row.dead });
      const options = emitWarning.mock.calls.map(([, options]) => options);
      expect(options).toEqual(row.warnings.map((code) => ({ code })));
    }),
  );

  test("does not retry a handler that returns the target of an unfinished pipe", () =>
    simulate(ONE_MEMBER, async (sim) => {
      const { queue, start } = await threeJobs(sim, unfinishedPipe);
      await start();
      const letter = { attempts: 1, error: expect.stringContaining("unfinished pipe") };
      expect(await queue.dead.list()).toMatchObject([letter, letter, letter]);
    }));

  test("retries the latest of the letters that share an id, or an older one after its deletion", () =>
    simulate(ONE_MEMBER, async (sim) => {
      const queue = sim.client().queue<string>("profiles");
      const started: string[] = [];
      queue.work((job) => {
        started.push(job.value);
        throw job.abort("down");
      });
      for (const value of ["old", "new"]) {
        await queue.add(value, { id: "ada" });
        await sim.advance("1s");
      }
      expect(await queue.dead.retry(await queue.dead.list())).toBe(1);
      await sim.advance("1s");
      await queue.dead.delete(["ada"]);
      expect(await queue.dead.retry(await queue.dead.list())).toBe(1);
      await sim.advance("1s");
      expect(started).toEqual(["old", "new", "new", "old"]);
    }));
});

describe("a schedule", () => {
  /** The first run is due a minute after the start of the simulation. */
  async function firstRun(
    job: (client: Client, attempt: number, sim: Simulation) => unknown,
    options: ScheduleOptions = {},
    pattern = "1 0 * * *",
  ) {
    return await simulate(ONE_MEMBER, async (sim) => {
      const client = sim.client({ session: { ttl: "1m" } });
      const all = { ...QUIET, timezone: "UTC", ...options };
      const schedule = client.schedule(
        "report",
        pattern,
        (run) => job(client, run.attempt, sim),
        all,
      );
      await sim.advance("12m");
      return (await schedule.runs({ limit: 100 })).at(-1);
    });
  }
  const failingAfter = (delayMs: number) => (client: Client) =>
    client.sleep(delayMs).then(() => Promise.reject("down"));

  test.each([
    { what: "fails after a minute", job: failingAfter(60_000), options: {}, attempt: 5 },
    { what: "ignores its timeout", job: never, options: { timeout: "1s" }, attempt: 1 },
    { what: "hangs, with retries", job: never, options: { timeout: "1s", retries: 1 }, attempt: 2 },
    { what: "returns a pipe", job: unfinishedPipe, options: { retries: 3 }, attempt: 1 },
  ] as const)("makes $attempt attempts of a job that $what", async ({ job, options, attempt }) => {
    expect(await firstRun(job, options)).toMatchObject({ state: "failed", attempt });
  });

  test("completes a run through an outage of its database that lasts a minute", async () => {
    const job = (_: Client, __: number, sim: Simulation) => {
      if (sim.nowMs < 120_000) throw new Error("connect ECONNREFUSED");
    };
    expect(await firstRun(job)).toMatchObject({ state: "done" });
  });

  test("does not count outages that cost a run its lock as crashes", () =>
    simulate(ONE_MEMBER, async (sim) => {
      const job = async (run: ScheduledRun) => {
        if (run.attempt <= 5) await aborted(run.signal);
      };
      const schedule = sim.client().schedule("report", "1 0 * * *", job, { timezone: "UTC" });
      await sim.advance("70s");
      for (let outages = 0; outages < 5; outages += 1) {
        sim.kill(0);
        await sim.advance("15s");
        await sim.restart(0);
        await sim.advance("30s");
      }
      expect(await schedule.runs()).toMatchObject([{ state: "done", attempt: 6 }]);
    }));

  test("makes no further retry once the next run is due", async () => {
    const run = await firstRun(failingAfter(0), { backoff: "40s" }, "1,2 0 * * *");
    expect(run).toMatchObject({ state: "failed", attempt: 2 });
  });

  test.each([
    { retries: 1, attempt: 3 },
    { retries: 0, attempt: 1 },
  ])("with $retries retries makes $attempt attempts if an outage ends the first", async (row) => {
    const job = async (client: Client, attempt: number, sim: Simulation) => {
      if (attempt > 1) throw new Error("own");
      sim.kill(0);
      await client.kv.get("key").finally(() => void sim.sleep("1s").then(() => sim.restart(0)));
    };
    const run = await firstRun(job, { retries: row.retries });
    expect(run).toMatchObject({ state: "failed", attempt: row.attempt });
  });
});

test("once rejects only the calls of a run whose result cannot be stored", () =>
  simulate(ONE_MEMBER, async (sim) => {
    let runs = 0;
    const call = (client: Client = sim.client()) =>
      client.once("start", async () => {
        runs += 1;
        await client.sleep("1s");
        return new Set();
      });
    const rejected = { status: "rejected", reason: { code: "ABORTED" } };
    expect(await Promise.allSettled([call(), call()])).toMatchObject([rejected, rejected]);
    expect([await call(), runs]).toEqual([undefined, 1]);
  }));

test("outages of a whole fleet do not make a run fail as if it had crashed", () =>
  simulate(ONE_MEMBER, async (sim) => {
    const clients = [sim.client(), sim.client(), sim.client()];
    let isOver = false;
    const body = async ({ signal }: { readonly signal: AbortSignal }): Promise<string> => {
      while (!isOver) await sim.sleep("1s").then(() => signal.throwIfAborted());
      return "done";
    };
    const results = Promise.all(clients.map((client) => client.once("import", body)));
    await sim.advance("5s");
    for (let count = 0; count < 12; count += 1) await outage(sim, clients);
    isOver = true;
    expect(await results).toEqual(["done", "done", "done"]);
  }));
