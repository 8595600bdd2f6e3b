// @module-tag jobs
// @module-tag needs/cpu

import type { Client, Worker } from "@conclave/client";
import { simulate } from "@conclave/testing";
import { describe, expect, onTestFinished, test, vi } from "vitest";

const ONE_MEMBER = { members: 1, seed: 1 };

/** Starts `count` concurrent jobs. */
type Start = (client: Client, count: number, job: (own: Worker) => unknown) => Promise<Worker>;

const startWorker: Start = async (client, count, job) => {
  const queue = client.queue<number>("mails");
  for (let at = 0; at < count; at += 1) await queue.add(at);
  const worker: Worker = queue.work(() => job(worker), { concurrency: count });
  return worker;
};

const startSchedule: Start = async (client, count, job) => {
  const options = { overlap: true, timezone: "UTC" };
  const schedule = client.schedule("report", "0 3 1 7 *", (): unknown => job(schedule), options);
  for (let at = 0; at < count; at += 1) {
    schedule.runNow().catch(() => {}); // The client may be closed first.
    await client.sleep(100);
  }
  return schedule;
};

function warnings() {
  const spy = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
  onTestFinished(() => spy.mockRestore());
  return () => spy.mock.calls.filter(([message]) => String(message).startsWith("close()"));
}

describe.each([
  { what: "a worker", start: startWorker, code: "CONCLAVE_WORKER" },
  { what: "a schedule", start: startSchedule, code: "CONCLAVE_JOB" },
])("the close of $what", ({ start, code }) => {
  test.each<[string, (own: Worker, client: Client) => unknown]>([
    ["directly", (own) => own.close()],
    ["as a returned promise", async (own) => own[Symbol.asyncDispose]()],
    ["in Promise.all", (own, client) => Promise.all([own.close(), client.sleep(10)])],
    ["under a lock", (own, client) => client.locks.request("a", () => own.close())],
    [
      "after other work",
      async (own, client) => {
        const closed = own.close();
        await client.sleep("1s");
        await closed;
      },
    ],
  ])("resolves if its job awaits it %s, and one from elsewhere waits", async (_, close) => {
    const warned = warnings();
    await simulate(ONE_MEMBER, async (sim) => {
      const client = sim.client();
      let hasEnded = false;
      const started = await start(client, 1, async (own) => {
        await close(own, client);
        await client.sleep("5s");
        hasEnded = true;
      });
      await sim.sleep("500ms");
      await started.close();
      expect([hasEnded, warned()]).toEqual([true, []]);
    });
  });

  test.each(["the program", "another job"])(
    "by %s waits for a job that races its work against it",
    async (caller) => {
      await simulate(ONE_MEMBER, async (sim) => {
        const client = sim.client();
        const events: string[] = [];
        const shutDown = async (): Promise<void> => {
          await sim.sleep("1s");
          await started.close();
          events.push("closed");
        };
        let shutdown = caller === "the program" ? shutDown() : null;
        let starts = 0;
        const started = await start(client, 2, async () => {
          if (++starts === 1) {
            shutdown ??= shutDown();
            await client.sleep("2s");
            return;
          }
          await Promise.race([client.sleep("3s"), shutdown]);
          events.push("ended");
        });
        await sim.sleep("5s");
        expect(events).toEqual(["ended", "closed"]);
      });
    },
  );

  test("waits for the other jobs, except those that await it too", async () => {
    await simulate(ONE_MEMBER, async (sim) => {
      const client = sim.client();
      const events: string[] = [];
      let starts = 0;
      await start(client, 3, async (own) => {
        const isSlow = ++starts === 1;
        await client.sleep(isSlow ? "5s" : "1s");
        if (!isSlow) await own.close();
        events.push(isSlow ? "slow" : "closed");
      });
      await sim.sleep("10s");
      expect(events).toEqual(["slow", "closed", "closed"]);
    });
  });

  test.each([
    { runsMs: 1_000, count: 0 },
    { runsMs: 9_000, count: 1 },
  ])("waits for a job of $runsMs ms that does not await it, with $count warnings", async (row) => {
    const warned = warnings();
    await simulate(ONE_MEMBER, async (sim) => {
      const client = sim.client();
      const events: string[] = [];
      await start(client, 1, async (own) => {
        void own.close().then(() => events.push("closed"));
        await client.sleep(row.runsMs);
        events.push("ended");
      });
      await sim.sleep("12s");
      expect(events).toEqual(["ended", "closed"]);
      expect(warned().map(([, options]) => options)).toEqual(Array(row.count).fill({ code }));
    });
  });
});

test.each<[string, number, (own: Worker, client: Client) => unknown]>([
  ["after awaiting its close", 1, (own, client) => own.close().then(() => client.close())],
  [
    "after racing its close against a timer",
    1,
    async (own, client) => {
      await Promise.race([own.close(), client.sleep("2s")]);
      await client.close();
    },
  ],
  ["with a grace of 0", 2, (_, client) => client.close({ grace: 0 })],
  ["as the reference says", 1, (own, client) => void own.close().then(() => client.close())],
])("a job that closes the client %s runs %i times", (_, expected, end) =>
  simulate(ONE_MEMBER, async (sim) => {
    warnings();
    const client = sim.client();
    let runs = 0;
    await startWorker(client, 1, (own) => {
      runs += 1;
      return end(own, client);
    });
    await sim.sleep("10s");
    const successor = sim.client().queue("mails");
    successor.work(() => (runs += 1));
    await sim.sleep("30s");
    expect(runs).toBe(expected);
  }),
);

test.each(["worker", "schedule"])("no job starts after a job's close of its %s", async (kind) => {
  for (let offsetMs = 0; offsetMs <= 200; offsetMs += 20) {
    await simulate({ ...ONE_MEMBER, networkDelay: 1 }, async (sim) => {
      const client = sim.client();
      sim.delay(client, 15);
      const events: string[] = [];
      const stopping = Promise.withResolvers<void>();
      let starts = 0;
      const job = async (): Promise<void> => {
        if (++starts > 1) return void events.push("started");
        await stopping.promise;
        await own.close();
        events.push("closed");
      };
      const queue = client.queue("mails");
      const schedule =
        kind === "schedule" ? client.schedule("report", "0 3 1 7 *", job, { overlap: true }) : null;
      const own: Worker = schedule ?? queue.work(job, { concurrency: 2 });
      const add = () => void (schedule?.runNow() ?? queue.add(1)).catch(() => {});
      add();
      await sim.sleep("2s");
      add();
      await sim.sleep(offsetMs);
      stopping.resolve();
      await sim.sleep("5s");
      expect(events.at(-1), `closed after ${offsetMs} ms`).toBe("closed");
    });
  }
});

test("a job that waits to run alone goes to another worker if a handler closes its own", async () => {
  await simulate(ONE_MEMBER, async (sim) => {
    const client = sim.client();
    const queue = client.queue<string>("mails");
    await queue.add("closer");
    const [events, stopping, free] = [
      [] as string[],
      Promise.withResolvers<void>(),
      Promise.withResolvers<void>(),
    ];
    await queue.add("filler");
    const handler = async ({ value }: { readonly value: string }): Promise<void> => {
      if (value === "filler") return await free.promise;
      if (value === "suspect") return void events.push("started");
      await stopping.promise;
      await worker.close();
      events.push("closed");
    };
    const worker: Worker = queue.work(handler, { concurrency: 2 });
    await sim.sleep("1s");
    await queue.add("suspect");
    for (let crashes = 0; crashes < 2; crashes += 1) {
      const [doomed, started] = [sim.client(), Promise.withResolvers<void>()];
      doomed.queue("mails").work(() => new Promise(() => started.resolve()));
      await started.promise;
      sim.crash(doomed);
    }
    free.resolve();
    await sim.sleep("30s");
    expect(await queue.counts()).toMatchObject({ running: 2, waiting: 0, delayed: 0 });
    stopping.resolve();
    await sim.sleep("5s");
    expect(events).toEqual(["closed"]);
    queue.work(handler);
    await sim.sleep("5s");
    expect(events).toEqual(["closed", "started"]);
  });
});

test("a run that has closed its schedule is recorded, and another process continues", async () => {
  await simulate(ONE_MEMBER, async (sim) => {
    const first = sim.client().schedule("report", "* * * * * *", async (): Promise<string> => {
      await first.close();
      return "first";
    });
    await sim.sleep("2s");
    const second = sim.client().schedule("report", "* * * * * *", () => "second");
    await sim.sleep("4s");
    const done = (await second.runs()).filter(({ state }) => state === "done").reverse();
    expect(done.slice(0, 3).map(({ result }) => JSON.parse(result!))).toEqual([
      "first",
      "second",
      "second",
    ]);
  });
});

test("a run that has lost its lock can await the close of its schedule", async () => {
  await simulate(ONE_MEMBER, async (sim) => {
    const client = sim.client();
    let hasClosed = false;
    const schedule = client.schedule("report", "0 3 1 7 *", async ({ signal }): Promise<void> => {
      await client.leases.revoke(await client.session.open());
      while (!signal.aborted) await sim.sleep(100);
      await schedule.close();
      hasClosed = true;
    });
    schedule.runNow().catch(() => {}); // The run is lost.
    await sim.sleep("10s");
    expect(hasClosed).toBe(true);
  });
});

// With this seed, the response to `runNow` precedes its event, so the first run starts the second.
test("a run that another has triggered can await the close of its schedule", async () => {
  await simulate({ members: 3, seed: 2 }, async (sim) => {
    const events: string[] = [];
    let starts = 0;
    const job = async (): Promise<void> => {
      const isFirst = ++starts === 1;
      if (isFirst) schedule.runNow().catch(() => {}); // The schedule is closed first.
      await (isFirst ? sim.sleep("2s") : schedule.close());
      events.push(isFirst ? "ended" : "closed");
    };
    const schedule = sim
      .client()
      .schedule("r", "0 3 1 7 *", job, { overlap: true, timezone: "UTC" });
    schedule.runNow().catch(() => {});
    await sim.sleep("10s");
    expect(events).toEqual(["ended", "closed"]);
  });
});
