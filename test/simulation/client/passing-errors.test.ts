// @module-tag jobs
// @module-tag needs/node

import type { Queue, ScheduleOptions } from "@conclave/client";
import { type Simulation, simulate } from "@conclave/testing";
import { describe, expect, test } from "vitest";

const ignore = (): void => {};

describe("a scheduled run that throws", () => {
  /** The attempts of the first run. */
  async function attemptsOf(cron: string, failures: number, options: ScheduleOptions = {}) {
    const attempts = new Map<number, number>();
    await simulate({ members: 1, limit: "1h" }, async (sim) => {
      const job = ({ moment, attempt }: { moment: Date; attempt: number }): void => {
        attempts.set(moment.getTime(), attempt);
        if (attempt <= failures) throw new Error("connect ECONNREFUSED");
      };
      sim
        .client()
        .schedule("invoices", cron, job, { timezone: "UTC", onError: ignore, ...options });
      await sim.advance("3m");
    });
    return [...attempts.values()][0];
  }

  test("is retried until it succeeds, at most ten times", async () => {
    const always = await attemptsOf("1 * * * *", 99, { backoff: 100 });
    expect([await attemptsOf("1 * * * *", 2), always]).toEqual([3, 11]);
  });

  test("is not retried once the next run is due, unless retries is set", async () => {
    expect(await attemptsOf("*/2 * * * * *", 99)).toBe(2);
    expect(await attemptsOf("*/2 * * * * *", 99, { retries: 3 })).toBe(4);
  });

  test("is not retried if it must not start twice", async () => {
    expect(await attemptsOf("1 * * * *", 99, { crashed: "leave" })).toBe(1);
    expect(await attemptsOf("1 * * * *", 99, { retries: 0 })).toBe(1);
  });
});

describe("the id of a dead letter", () => {
  const ACME = { id: "acme" };
  const withLetter = (body: (queue: Queue<string>, sim: Simulation) => Promise<void>) =>
    simulate({ members: 1, limit: "1h" }, async (sim) => {
      const queue = sim.client().queue<string>("sync");
      await queue.add("old", ACME);
      const fail = () => Promise.reject(new Error("503"));
      const worker = queue.work(fail, { retries: 0, onError: ignore });
      await sim.advance("5s");
      await worker.close();
      await body(queue, sim);
    });

  test("goes to one new job, and the letter stays", () =>
    withLetter(async (queue, sim) => {
      const other = sim.client().queue<string>("sync");
      const added = await Promise.all([queue.add("new", ACME), other.add("new", ACME)]);
      expect(added.sort()).toEqual([false, true]);
      expect(await queue.counts()).toMatchObject({ waiting: 1, dead: 1 });
      expect(await queue.dead.list()).toMatchObject([{ id: "acme", value: "old" }]);
    }));

  test("stays with the new job when the letter is retried or deleted", () =>
    withLetter(async (queue) => {
      await queue.add("new", ACME);
      const letters = await queue.dead.list();
      expect([await queue.dead.retry(letters), await queue.dead.delete(letters)]).toEqual([0, 1]);
      expect(await queue.add("third", ACME)).toBe(false);
      expect(await queue.counts()).toMatchObject({ waiting: 1, dead: 0 });
    }));

  test("goes to a job that a transaction adds", () =>
    withLetter(async (queue, sim) => {
      await sim.client().transact((tx) => tx.add(queue.op("new", ACME)));
      const done: string[] = [];
      queue.work(({ value }) => void done.push(value));
      await sim.advance("10s");
      expect(done).toEqual(["new"]);
    }));
});
