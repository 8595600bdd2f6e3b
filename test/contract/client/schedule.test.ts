// @module-tag jobs
// @module-tag shutdown
// @module-tag needs/node
// @module-tag slow
// @module-tag needs/servers

import type { Client, ScheduledRun, ScheduleOptions } from "@conclave/client";
import { simulate } from "@conclave/testing";
import { describe, expect, test } from "vitest";
import { clientsOf } from "../../support/client-support.ts";
import { describeEachServer } from "../../support/each-server.ts";
import { isQuick } from "../../support/quick.ts";
import { JobBook } from "../../support/schedule-support.ts";

const EVERY_TEN_SECONDS = "*/10 * * * * *";
const time = (text: string) => new Date(`2026-01-01T${text}Z`);
/** Scheduled times, in seconds since the start of the simulation, which is midnight. */
const at = (...seconds: readonly number[]) =>
  seconds.map((each) => new Date(Date.UTC(2026, 0, 1, 0, 0, each)).toISOString().slice(0, 19));

describe("a schedule", () => {
  test("runs each scheduled time once, in one of its processes", async () => {
    await simulate({ members: 1, seed: 1 }, async (sim) => {
      const book = new JobBook(sim, EVERY_TEN_SECONDS);
      const [{ schedule }] = [book.start(), book.start(), book.start()];
      await sim.sleep("35s");
      expect(book.moments).toEqual(at(10, 20, 30));
      expect(await schedule.runs({ limit: 2 })).toMatchObject([
        { moment: time("00:00:30"), state: "done", attempt: 1, result: '"done"', error: null },
        { moment: time("00:00:20"), state: "done" },
      ]);
      expect(await schedule.next()).toEqual(time("00:00:40"));
    });
  });

  test.skipIf(isQuick)(
    "continues in another process when its runner is killed at any step (runs in the contract suite)",
    async () => {
      await simulate({ members: 1, seed: 2 }, async (sim) => {
        const book = new JobBook(sim, "*/20 * * * * *", { missed: "all" });
        book.workMs = 10;
        const processes = [book.start(), book.start()];
        const steps = 20;
        for (let step = 1; step <= steps; step += 1) {
          await sim.sleep(20_000 * step + 2 * step - 4 - sim.nowMs);
          const running = book.attempts.findLast(({ endedMs }) => endedMs === null)?.client;
          const victim = processes.find(({ client }) => client === running) ?? processes[0]!;
          await sim.pause(victim.client); // permanently
          processes.splice(processes.indexOf(victim), 1, book.start());
        }
        await sim.sleep("1m");
        const moments = at(...Array.from({ length: steps }, (_, step) => 20 * (step + 1)));
        const ran = new Set(book.attempts.map(({ moment }) => moment));
        expect([...ran].sort().slice(0, steps)).toEqual(moments);
        const isAlive = new Set(processes.map(({ client }) => client));
        for (const [place, { moment, attempt, fence }] of book.attempts.entries()) {
          const before = book.attempts.slice(0, place).filter((other) => other.moment === moment);
          // A second attempt is marked as such, and only follows a runner that was killed.
          expect(attempt, moment).toBeGreaterThan(before.at(-1)?.attempt ?? 0);
          expect(fence).toBeGreaterThan(before.at(-1)?.fence ?? 0);
          expect(before.some(({ client }) => isAlive.has(client))).toBe(false);
        }
        expect(book.attempts.some(({ attempt }) => attempt === 2)).toBe(true);
      });
    },
    60_000,
  );

  test.each([
    { missed: "none", ran: [1, 6] },
    { missed: "latest", ran: [1, 5, 6] },
    { missed: "all", ran: [1, 2, 3, 4, 5, 6] },
  ] as const)(
    "handles times that were missed while no process was running: $missed",
    async ({ missed, ran }) => {
      await simulate({ members: 1, seed: 3 }, async (sim) => {
        const book = new JobBook(sim, "0 * * * *", { missed });
        const { client } = book.start(time("00:59:58"));
        await sim.sleep("3s");
        await client.close();
        for (let process = 0; process < 2; process += 1) book.start(time("05:59:50"));
        await sim.sleep("5s");
        expect(book.moments).toHaveLength(ran.length - 1); // Missed runs start immediately, not at the next scheduled time.
        await sim.sleep("6s");
        expect(book.moments.map((moment) => Number(moment.slice(11, 13)))).toEqual(ran);
      });
    },
  );

  test.each([
    { missed: "latest", ran: at(10, 20, 80, 90) },
    { missed: "all", ran: at(10, 20, 30, 40, 50, 60, 70, 80, 90) },
  ] as const)(
    "survives an outage of the cluster, and runs what it missed: $missed",
    async ({ missed, ran }) => {
      await simulate({ members: 1, seed: 4 }, async (sim) => {
        const book = new JobBook(sim, EVERY_TEN_SECONDS, { missed });
        book.start();
        book.start();
        await sim.sleep("25s");
        sim.kill(0);
        await sim.sleep("57s");
        await sim.restart(0);
        await sim.sleep("12s");
        expect(book.moments).toEqual(ran);
        expect(book.attempts).toHaveLength(ran.length);
      });
    },
  );

  test.each([
    ["records", "has not", false, 1],
    ["repeats", "has", true, 2],
  ])(
    "%s a run that ends during an outage, and %s taken its signal",
    async (_, __, takes, attempt) => {
      await simulate({ members: 1, seed: 5 }, async (sim) => {
        const book = new JobBook(sim, "0 * * * *");
        book.workMs = 20_000;
        book.takesSignal = takes;
        const { schedule } = book.start(time("00:59:59"));
        book.start(time("00:59:59"));
        await sim.sleep("5s");
        sim.kill(0);
        await sim.sleep("20s");
        await sim.restart(0);
        await sim.sleep("45s");
        expect(await schedule.runs()).toMatchObject([{ state: "done", attempt }]);
        expect(book.attempts).toHaveLength(attempt);
      });
    },
  );

  test.each([
    { missed: "none", ran: [6], states: ["done", "skipped"] },
    { missed: "latest", ran: [2, 6], states: ["done", "done"] },
  ] as const)(
    "finds a run that was recorded by a process that died before starting it: $missed",
    async ({ missed, ran, states }) => {
      await simulate({ members: 1, seed: 17 }, async (sim) => {
        const { kv } = sim.client();
        await kv.put("conclave.jobs/run/job/2026-01-01T02:00:00.000Z", '{"state":"due"}');
        await kv.put("conclave.jobs/open/job/2026-01-01T02:00:00.000Z", "");
        const book = new JobBook(sim, "0 * * * *", { missed });
        const { schedule } = book.start(time("05:59:50"));
        await sim.sleep("15s");
        expect(book.moments.map((moment) => Number(moment.slice(11, 13)))).toEqual(ran);
        expect((await schedule.runs()).map(({ state }) => state)).toEqual(states);
      });
    },
  );

  test("does not catch up on times before its creation or before its pattern changed", async () => {
    await simulate({ members: 1, seed: 6 }, async (sim) => {
      const first = new JobBook(sim, "0 * * * *");
      const { client } = first.start(time("10:59:58"));
      await sim.sleep("5s");
      await client.close();
      const second = new JobBook(sim, "5 * * * *");
      const { client: changed } = second.start(time("11:30:00"));
      await sim.sleep("2s");
      expect(second.moments).toEqual([]);
      sim.setTime(changed, time("12:04:59"));
      await sim.sleep("12s");
      expect(first.moments).toEqual(["2026-01-01T11:00:00"]);
      expect(second.moments).toEqual(["2026-01-01T12:05:00"]);
    });
  });

  test("keeps the newer of two patterns stored, until that misses a run", async () => {
    await simulate({ members: 1, seed: 6 }, async (sim) => {
      const patterns = () =>
        sim.history.changes.flatMap(({ value }) => /"cron":"(.*?)"/.exec(value ?? "")?.[1] ?? []);
      new JobBook(sim, "30 * * * *").start();
      await sim.sleep("5s");
      const { client } = new JobBook(sim, "5 * * * *").start();
      await sim.sleep("4m");
      await client.close();
      expect(patterns()).toEqual(["30 * * * *", "5 * * * *"]);
      await sim.sleep("4m");
      expect(patterns().slice(2)).toEqual(["30 * * * *"]);
    });
  });

  test("makes up a run of a new pattern, although an old process wrote the definition last", async () => {
    await simulate({ members: 1, seed: 6 }, async (sim) => {
      const { client: old } = new JobBook(sim, EVERY_TEN_SECONDS).start();
      await sim.sleep("5s");
      const book = new JobBook(sim, "1 * * * *");
      const { client } = book.start();
      await sim.sleep("5500ms");
      await old.close();
      await sim.sleep("5s");
      await client.close();
      await sim.sleep("50s");
      book.start();
      await sim.sleep("5s");
      expect(book.moments).toEqual(at(60));
    });
  });
});

describe("a scheduled time that arrives during a run", () => {
  test.each([
    { missed: "none", overlap: false, ran: at(10, 40, 70) },
    { missed: "latest", overlap: false, ran: at(10, 30, 50, 70) },
    { missed: "all", overlap: false, ran: at(10, 20, 30, 40) },
    { missed: "latest", overlap: true, ran: at(10, 20, 30, 40, 50, 60, 70) },
  ] as const)("follows missed: $missed and overlap: $overlap", async ({ ran, ...options }) => {
    await simulate({ members: 1, seed: 7 }, async (sim) => {
      const book = new JobBook(sim, EVERY_TEN_SECONDS, options);
      book.workMs = 21_000;
      const { schedule } = book.start();
      book.start();
      await sim.sleep("79s");
      expect(book.moments).toEqual(ran);
      const runs = await schedule.runs({ limit: 8 });
      const why = new Set(
        runs.filter(({ state }) => state === "skipped").map(({ error }) => error),
      );
      const reasons = {
        none: ["another run was in progress"],
        latest: ["a later run was due"],
        all: [],
      };
      expect([...why]).toEqual(options.overlap ? [] : reasons[options.missed]);
    });
  });
});

describe("clocks", () => {
  test("that differ run each scheduled time once, when the fastest reaches it", async () => {
    await simulate({ members: 1, seed: 8 }, async (sim) => {
      const book = new JobBook(sim, EVERY_TEN_SECONDS);
      book.start(time("00:00:03"));
      await sim.sleep("100ms");
      book.start(time("00:00:00"));
      book.start(new Date("2025-12-31T23:59:55Z"));
      await sim.sleep("38s");
      expect(book.moments).toEqual(at(10, 20, 30, 40));
      expect(book.attempts).toHaveLength(4);
      expect(Math.floor(book.attempts[0]!.beganMs / 1_000)).toBe(7);
    });
  });

  test("that are set back run no scheduled time twice", async () => {
    await simulate({ members: 1, seed: 9 }, async (sim) => {
      const book = new JobBook(sim, EVERY_TEN_SECONDS);
      const processes = [book.start(), book.start()];
      await sim.sleep("35s");
      for (const { client } of processes) sim.setTime(client, time("00:00:05"));
      await sim.sleep("40s");
      expect(book.moments).toEqual(at(10, 20, 30, 40));
      expect(book.attempts).toHaveLength(4);
    });
  });

  test("that jump forwards and back lose no run", async () => {
    await simulate({ members: 1, seed: 10 }, async (sim) => {
      const book = new JobBook(sim, "0 * * * *");
      const { client } = book.start(time("00:59:58"));
      await sim.sleep("5s");
      sim.setTime(client, new Date("2026-01-02T00:30:00Z")); // A day ahead, where midnight was missed.
      await sim.sleep("15s");
      sim.setTime(client, time("01:59:50"));
      await sim.sleep("25s");
      expect(book.moments.map((moment) => moment.slice(8, 13))).toEqual([
        "01T01",
        "02T00",
        "01T02",
      ]);
    });
  });

  test.each([
    { zone: "Europe/Berlin", ran: ["2027-03-28T01:00:00", "2027-03-29T00:30:00"] },
    { zone: "Europe/Berlin", ran: ["2026-10-25T00:30:00", "2026-10-26T01:30:00"] },
    { zone: "America/New_York", ran: ["2027-03-14T07:00:00", "2027-03-15T06:30:00"] },
    { zone: "America/New_York", ran: ["2026-11-01T07:30:00", "2026-11-02T07:30:00"] },
  ])(
    "of $zone run 02:30 once per night when daylight saving time begins or ends",
    async ({ zone, ran }) => {
      await simulate({ members: 1, seed: 11 }, async (sim) => {
        const book = new JobBook(sim, "30 2 * * *", { timezone: zone });
        const begin = new Date(Date.parse(`${ran[0]}Z`) - 4 * 3_600_000);
        const clients = [book.start(begin).client, book.start(begin).client];
        // Every half hour around the transition, in both nights.
        for (const moment of ran) {
          for (let half = -3; half <= 3; half += 1) {
            const now = new Date(Date.parse(`${moment}Z`) + half * 1_800_000 - 100);
            for (const client of clients) sim.setTime(client, now);
            await sim.sleep("11s");
          }
        }
        expect(book.moments).toEqual(ran);
      });
    },
    60_000,
  );
});

test.each([
  { night: "2027-03-27T23:00Z", expected: ["2027-03-28T01:00:00", "2027-03-28T12:30:00"] },
  { night: "2027-10-30T23:00Z", expected: ["2027-10-31T00:30:00", "2027-10-31T13:30:00"] },
])("a list of fixed times runs each once on the day after $night", async ({ night, expected }) => {
  await simulate({ members: 1, seed: 20 }, async (sim) => {
    const book = new JobBook(sim, "30 2,14 * * *", { timezone: "Europe/Berlin", missed: "all" });
    const { client } = book.start(new Date(night));
    await sim.sleep("1s");
    sim.setTime(client, new Date(Date.parse(night) + 20 * 3_600_000));
    await sim.sleep("11s");
    expect(book.moments).toEqual(expected);
  });
});

test.each(["all", "latest"] as const)(
  "manual runs, even more than the history holds, hide no missed run: %s",
  async (missed) => {
    await simulate({ members: 1, seed: 21 }, async (sim) => {
      const book = new JobBook(sim, "0 * * * *", { missed, history: 10 });
      const first = book.start(time("00:59:59"));
      await sim.sleep("3s");
      await first.schedule.close();
      for (let minute = 10; minute < 35; minute += 1) {
        const moment = time(`04:${minute}:00`).toISOString();
        await first.client.kv.put(`conclave.jobs/run/job/${moment}`, '{"isManual":true}');
        await first.client.kv.put(`conclave.jobs/open/job/${moment}`, "");
      }
      book.start(time("04:40:00"));
      await sim.sleep("10s");
      const hours = book.moments.filter((each) => each.endsWith("00:00")).map((each) => each[12]);
      expect(hours.join("")).toBe(missed === "all" ? "1234" : "14");
      expect(book.moments).toHaveLength(25 + hours.length);
    });
  },
);

test("removeSchedule deletes every key of one idle schedule, and nothing else", async () => {
  await simulate({ members: 1, seed: 22 }, async (sim) => {
    const client = sim.client();
    const start = (name: string) => client.schedule(name, "0 3 * * *", () => sim.sleep("2s"));
    const [old, other] = [start("report"), start("report/2")];
    const runs = Promise.all([old.runNow(), other.runNow()]);
    await sim.sleep("1s");
    const refused = { code: "FAILED_PRECONDITION" };
    await expect(client.removeSchedule("report")).rejects.toMatchObject(refused);
    await runs;
    await old.close();
    expect(await client.removeSchedule("report")).toBe(true);
    expect(await client.removeSchedule("report")).toBe(false);
    await other.close();
    const { items } = await client.kv.getAll("conclave.jobs/");
    expect(items.map(({ keyText }) => keyText.split("/")[2])).toEqual(Array(3).fill("report%2F2"));
  });
});

test("a schedule that is removed while in use is created again, and continues", async () => {
  await simulate({ members: 1, seed: 23 }, async (sim) => {
    const book = new JobBook(sim, EVERY_TEN_SECONDS);
    const { client, schedule } = book.start();
    await sim.sleep("15s");
    await client.removeSchedule("job");
    expect(await schedule.runNow()).toMatchObject({ state: "done" });
    await sim.sleep("1s");
    await client.removeSchedule("job");
    await sim.sleep("30s");
    expect(book.moments.slice(-2)).toEqual(at(30, 40));
  });
});

describe("a run", () => {
  /** A job that waits until its signal aborts. */
  const obedient = (started: number[]) => (run: ScheduledRun) =>
    new Promise((_, reject) => {
      started.push(run.attempt);
      run.signal.addEventListener("abort", () => reject(run.signal.reason));
    });

  test.each([
    { crashed: "leave", attempts: [1] },
    { crashed: "rerun", attempts: [1, 2, 3, 4, 5] },
  ] as const)(
    "that keeps losing its lock ends as failed: $crashed",
    async ({ crashed, attempts }) => {
      await simulate({ members: 1, seed: 24 }, async (sim) => {
        const client = sim.client();
        const started: number[] = [];
        const options = { crashed, onError: () => {} };
        const run = client.schedule("job", "0 3 * * *", obedient(started), options).runNow();
        for (let loss = 0; loss < attempts.length; loss += 1) {
          await sim.sleep("5s");
          await sim.expire(client);
        }
        expect(await run).toMatchObject({ state: "failed", attempt: attempts.length });
        expect(started).toEqual(attempts);
      });
    },
  );

  test.each([
    { crashed: "leave", attempts: [1], state: "failed" },
    { crashed: "rerun", attempts: [1, 2], state: "running" },
  ] as const)("that is stopped by a shutdown is $state with $crashed", async (expected) => {
    await simulate({ members: 1, seed: 25 }, async (sim) => {
      const started: number[] = [];
      const options = { crashed: expected.crashed, onError: () => {} };
      const start = (client: Client) =>
        client.schedule("job", EVERY_TEN_SECONDS, obedient(started), options);
      const old = sim.client();
      start(old);
      await sim.sleep("11s");
      await old.close({ grace: "2s" });
      const successor = start(sim.client());
      await sim.sleep("5s");
      expect(started).toEqual(expected.attempts);
      expect(await successor.runs()).toMatchObject([{ state: expected.state }]);
    });
  });

  test("does not stop the schedule if onError throws or rejects", async () => {
    await simulate({ members: 1, seed: 26 }, async (sim) => {
      const onError = () => Promise.reject(new Error("the logger is broken"));
      const book = new JobBook(sim, EVERY_TEN_SECONDS, { onError });
      book.failure = () => new Error("no paper");
      book.start();
      await sim.sleep("35s");
      expect(book.moments).toEqual(at(10, 20, 30));
    });
  });

  test("is retried up to its limit, and then recorded as failed", async () => {
    await simulate({ members: 1, seed: 12 }, async (sim) => {
      const told: unknown[] = [];
      const onError = (error: unknown) => told.push(error);
      const book = new JobBook(sim, "0 * * * *", { retries: 2, onError });
      book.failure = () => new Error("no paper");
      const { schedule } = book.start(time("00:59:59"));
      book.start(time("00:59:59"));
      await sim.sleep("8s");
      expect(book.attempts.map(({ attempt }) => attempt)).toEqual([1, 2, 3]);
      expect(told).toHaveLength(3);
      const [run] = await schedule.runs();
      expect(run).toMatchObject({ state: "failed", attempt: 3, error: "Error: no paper" });
    });
  });

  test("that exceeds its timeout fails even if the job never ends, and the next run starts", async () => {
    await simulate({ members: 1, seed: 13 }, async (sim) => {
      const errors: unknown[] = [];
      const signals: AbortSignal[] = [];
      const job = (run: { readonly signal: AbortSignal }) => {
        signals.push(run.signal);
        return new Promise(() => {});
      };
      const schedule = sim.client().schedule("hung", "*/20 * * * * *", job, {
        timeout: "5s",
        retries: 0,
        onError: (error) => errors.push(error),
      });
      await sim.sleep("56s");
      expect(signals.map(({ aborted }) => aborted)).toEqual([true, true]);
      expect(errors).toMatchObject([{ code: "TIMEOUT" }, { code: "TIMEOUT" }]);
      expect(await schedule.runs()).toMatchObject([{ state: "failed" }, { state: "failed" }]);
    });
  });

  test("that crashed is not restarted if it must not start twice", async () => {
    await simulate({ members: 1, seed: 14 }, async (sim) => {
      const book = new JobBook(sim, "0 * * * *", { crashed: "leave", onError: () => {} });
      book.workMs = 10_000;
      const processes = [book.start(time("00:59:59")), book.start(time("00:59:59"))];
      await sim.sleep("3s");
      const runner = book.attempts[0]!.client;
      await sim.pause(runner);
      const other = processes.find(({ client }) => client !== runner)!;
      await sim.sleep("40s");
      expect(book.attempts).toHaveLength(1);
      const error = "its process crashed or lost its lock, once";
      expect(await other.schedule.runs()).toMatchObject([{ state: "failed", error }]);
    });
  });

  test("that is requested manually runs once, immediately, in addition to the schedule", async () => {
    await simulate({ members: 1, seed: 15 }, async (sim) => {
      const book = new JobBook(sim, "0 0 1 1 *");
      const { schedule } = book.start();
      book.start();
      const run = await schedule.runNow();
      expect(run).toMatchObject({ state: "done", isManual: true, attempt: 1, result: '"done"' });
      expect(book.attempts).toHaveLength(1);
    });
  });
});

test.skipIf(isQuick)(
  "at most a hundred runs are unfinished; later runs wait, and none is lost (runs in the contract suite)",
  async () => {
    await simulate({ members: 1, seed: 18 }, async (sim) => {
      const options = { missed: "all", overlap: true } as const;
      const book = new JobBook(sim, "* * * * * *", options);
      book.workMs = 20_000;
      const { client } = book.start();
      await sim.sleep("100ms");
      sim.setTime(client, time("00:03:00")); // 180 runs are due at once
      await sim.sleep("19s");
      expect((await client.kv.getAll("conclave.jobs/open/")).count).toBe(100);
      expect(book.attempts).toHaveLength(10); // at once, in one process
      book.workMs = 1;
      await sim.sleep("40s");
      const moments = Array.from({ length: 180 }, (_, n) => n + 1);
      expect(book.moments.toSorted().slice(0, 180)).toEqual(at(...moments));
      expect(new Set(book.moments).size).toBe(book.attempts.length);
    });
  },
  60_000,
);

test("invalid arguments of a schedule are rejected by name", async () => {
  await simulate({ members: 1, seed: 19 }, async (sim) => {
    const client = sim.client();
    const errorOf = async (cron: string, options: ScheduleOptions = {}) =>
      await (async () => client.schedule("job", cron, () => {}, options))().catch((error) => error);
    const refusalOf = (cron: string, options?: ScheduleOptions) =>
      errorOf(cron, options).then(String);
    expect(await refusalOf("61 * * * *")).toMatch(
      /cron must be .*received "61 \* \* \* \*": Invalid/,
    );
    expect(await refusalOf("0 0 31 2 *")).toMatch(/does not match any future time/);
    expect(await refusalOf("* * * * *", { timezone: "Berlin" })).toMatch(
      /timezone must be .*"Berlin"/,
    );
    expect(await refusalOf("* * * * *", { missed: "some" as never })).toMatch(/missed must be/);
    expect(await refusalOf("* * * * *", { history: 1 })).toMatch(/history must be .* 10 to 10000/);
    expect((await errorOf("hello")).stack).toMatch(
      /^TypeError: cron must be .*schedule\.test\.ts/s,
    );
    await client.close();
    expect(() => client.schedule("job", "* * * * *", () => {})).toThrow(/closed/);
  });
});

test("records beyond the history limit are deleted, and their runs are not repeated", async () => {
  await simulate({ members: 1, seed: 16 }, async (sim) => {
    const book = new JobBook(sim, "* * * * * *", { history: 10 });
    const { client } = book.start();
    await sim.sleep("30.5s");
    expect((await client.kv.getAll("conclave.jobs/run/")).count).toBe(10);
    sim.setTime(client, time("00:00:05"));
    await sim.sleep("10s");
    expect(book.moments).toEqual(at(...Array.from({ length: 30 }, (_, n) => n + 1)));
    expect((await client.kv.getAll("conclave.jobs/open/")).count).toBe(0);
  });
});

describeEachServer(
  "SDK schedules",
  (server) => {
    const clients = clientsOf(server);

    test("run each scheduled time once, and manual runs that are requested through their keys", async () => {
      const all = await Promise.all([clients.connect(), clients.connect(), clients.connect()]);
      const ran: string[] = [];
      const schedules = all.map((client) =>
        client.schedule("job", "* * * * * *", (run) => {
          ran.push(run.moment.toISOString());
        }),
      );
      await expect.poll(() => ran.length, { timeout: 15_000 }).toBeGreaterThan(2);
      const [client] = all;
      const moment = new Date(Date.now() + 500).toISOString().replace(/\d{3}Z$/, "123Z"); // No scheduled run.
      await client.kv.put(`conclave.jobs/run/job/${moment}`, '{"state":"due","isManual":true}');
      await client.kv.put(`conclave.jobs/open/job/${moment}`, "");
      await expect.poll(() => ran, { timeout: 15_000 }).toContain(moment);
      await Promise.all(schedules.map((schedule) => schedule.close()));
      expect(ran).toEqual([...new Set(ran)]);
    }, 60_000);

    test("report denied credentials, and continue without repeating a run", async () => {
      let isDenied = false;
      const denial = { code: 16, message: "invalid auth token", metadata: {}, details: [] };
      const { client } = await clients.connectThrough((channel) => ({
        unary(path, request, options, callback) {
          if (isDenied) setImmediate(() => callback(denial as never, null));
          else channel.unary(path, request, options, callback);
        },
        stream: channel.stream.bind(channel),
        close: channel.close.bind(channel),
      }));
      const attempts: number[] = [];
      const errors: unknown[] = [];
      const job = ({ attempt }: ScheduledRun) => {
        isDenied = attempts.push(attempt) === 1;
      };
      client.schedule("job", "* * * * * *", job, { onError: (error) => errors.push(error) });
      await expect.poll(() => errors.length, { timeout: 15_000 }).toBeGreaterThan(2);
      isDenied = false;
      await expect.poll(() => attempts.slice(0, 2), { timeout: 15_000 }).toEqual([1, 1]);
      expect(errors[0]).toMatchObject({ code: "UNAUTHENTICATED" });
    }, 60_000);
  },
  { sizes: [1] },
);

test("the history stays bounded although each run outlasts many scheduled times", async () => {
  await simulate({ members: 1, seed: 23 }, async (sim) => {
    const book = new JobBook(sim, "* * * * * *", { history: 10 });
    book.workMs = 45_000;
    const { client } = book.start();
    await sim.sleep("92.5s"); // The second run has just ended.
    expect(book.attempts).toHaveLength(3);
    expect(await client.kv.count({ prefix: "conclave.jobs/run/" })).toBeLessThanOrEqual(12);
  });
});
