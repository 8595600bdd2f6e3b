// @module-tag jobs
// @module-tag needs/cpu

/** Schedules under random faults. */

import { nextBelow, nextChance, seededPrng } from "@conclave/base";
import { printReplayOnFailure, testSeeds } from "@conclave/base/testing";
import { simulate } from "@conclave/testing";
import { expect, test } from "vitest";
import { injectFault, JobBook, repair } from "../../support/schedule-support.ts";

/** Scheduled times, in seconds since the start of the simulation, which is midnight. */
const at = (...seconds: readonly number[]) =>
  seconds.map((each) => new Date(Date.UTC(2026, 0, 1, 0, 0, each)).toISOString().slice(0, 19));

const seeds = testSeeds(1, 3);

test.each(seeds)(
  "%i: no run is lost, and no completed run is restarted",
  async (seed) => {
    printReplayOnFailure(seed);
    const prng = seededPrng(seed);
    await simulate({ members: 3, seed }, async (sim) => {
      const book = new JobBook(sim, "*/5 * * * * *", {
        missed: "all",
        overlap: nextChance(prng, 0.5),
        onError: () => {},
        retries: 100,
        backoff: 100,
      });
      book.failure = () => (nextChance(prng, 0.1) ? new Error("chance") : null);
      const processes = [book.start(), book.start(), book.start()];
      for (let fault = 0; fault < 6; fault += 1) {
        book.workMs = nextBelow(prng, 3_000);
        await sim.sleep(nextBelow(prng, 8_000));
        const place = nextBelow(prng, processes.length);
        await injectFault(sim, prng, processes[place]!.client);
        await sim.sleep(nextBelow(prng, 8_000));
        await repair(sim);
        processes[place] = book.start();
      }
      book.failure = () => null;
      book.workMs = 1;
      await sim.sleep("40s");
      const { schedule, client } = book.start();
      const runs = (await schedule.runs({ limit: 1_000 })).toReversed();
      const last = runs.at(-1)!.moment.getTime();
      const moments = Array.from({ length: runs.length }, (_, place) => last - 5_000 * place);
      expect(runs.map(({ moment }) => moment.getTime())).toEqual(moments.toReversed());
      expect(runs[0]!.moment.getTime()).toBe(Date.UTC(2026, 0, 1, 0, 0, 5));
      for (const run of runs.slice(0, -1)) {
        expect(run.state).toBe("done");
        const moment = run.moment.toISOString().slice(0, 19);
        const begun = book.attempts.filter((each) => each.moment === moment);
        expect(begun.map(({ attempt }) => attempt)).toEqual(
          [...new Set(begun.map(({ attempt }) => attempt))].sort((a, b) => a - b),
        );
        expect(begun.at(-1)?.attempt).toBe(run.attempt);
      }
      await client.close();
    });
  },
  60_000,
);

test.each(testSeeds(101, 3))(
  "%i: every combination of options keeps its limits under faults, and then catches up",
  async (seed) => {
    printReplayOnFailure(seed);
    const prng = seededPrng(seed);
    const missed = (["none", "latest", "all"] as const)[seed % 3]!;
    const crashed = seed % 2 === 0 ? "leave" : "rerun";
    const overlap = seed % 4 > 1;
    const retries = nextBelow(prng, 3);
    await simulate({ members: 3, seed }, async (sim) => {
      const options = { missed, crashed, overlap, retries, backoff: 100, onError() {} } as const;
      const book = new JobBook(sim, "*/5 * * * * *", options);
      book.obeysSignal = true;
      book.failure = () => (nextChance(prng, 0.3) ? new Error("chance") : null);
      const processes = [book.start(), book.start()];
      for (let fault = 0; fault < 5; fault += 1) {
        book.workMs = nextBelow(prng, 9_000);
        await sim.sleep(nextBelow(prng, 8_000));
        const victim = book.attempts.at(-1)?.client ?? processes[0]!.client;
        if (!(await injectFault(sim, prng, victim))) processes.push(book.start());
        await sim.sleep(nextBelow(prng, 12_000));
        await repair(sim);
      }
      book.failure = () => null;
      book.workMs = 1;
      const { schedule } = book.start();
      await sim.sleep(45_000 - (sim.nowMs % 5_000) + 4_000);
      const runs = await schedule.runs({ limit: 1_000 });

      // Progress: nothing is left unfinished, and the most recent times ran on time.
      expect(runs.filter(({ state }) => state === "due" || state === "running")).toEqual([]);
      const lastSecond = Math.floor(sim.nowMs / 5_000) * 5;
      expect(book.moments.slice(-2)).toEqual(at(lastSecond - 5, lastSecond));
      if (missed === "all") expect(runs).toHaveLength(lastSecond / 5);
      for (const run of runs) {
        const moment = run.moment.toISOString().slice(0, 19);
        const attempts = book.attempts.filter((each) => each.moment === moment);
        const fences = attempts.map(({ fence }) => fence);
        expect(fences).toEqual([...new Set(fences)].sort((a, b) => a - b));
        expect(run.attempt).toBeLessThanOrEqual(retries + (crashed === "leave" ? 1 : 5));
        if (run.state === "skipped") expect(attempts).toEqual([]);
        if (run.state === "done") expect(attempts.at(-1)).toMatchObject({ end: "returned" });
        // With "leave", only a job that threw by itself is started again.
        const repeated = attempts.slice(0, -1).map(({ end }) => end);
        if (crashed === "leave") expect(repeated.filter((end) => end !== "threw")).toEqual([]);
      }
      if (!overlap) expect(book.overlaps).toEqual([]);
    });
  },
  60_000,
);

test.each(testSeeds(201, 1))(
  "%i: a month of runs, deploys and restarts leaves a bounded number of keys",
  async (seed) => {
    printReplayOnFailure(seed);
    const prng = seededPrng(seed);
    await simulate({ members: 1, seed }, async (sim) => {
      const book = new JobBook(sim, "0 */4 * * *", { missed: "all", history: 10, onError() {} });
      book.failure = () => (nextChance(prng, 0.2) ? new Error("chance") : null);
      for (let day = 0; day <= 30; day += 1) {
        const { client, schedule } = book.start(new Date(Date.UTC(2026, 0, 1 + day, 0, 1)));
        if (nextChance(prng, 0.3)) await schedule.runNow();
        if (nextChance(prng, 0.3)) sim.kill(0);
        await sim.restart(0);
        await sim.sleep("5s");
        await schedule.close();
        const { items } = await client.kv.getAll({ prefix: "" });
        const retrying = items.filter(({ text }) => /"state":"due","attempt":[1-9]/.test(text));
        // The history, the definition, the floor, and the marker of each run that awaits its retry.
        expect(items.length).toBeLessThanOrEqual(12 + retrying.length);
        await client.close();
      }
      const scheduled = book.moments.filter((moment) => moment.endsWith(":00:00"));
      expect(scheduled).toEqual(at(...Array.from({ length: 180 }, (_, n) => (n + 1) * 14_400)));
    });
  },
  60_000,
);
