// @module-tag jobs
// @module-tag needs/cpu

import { nextBelow, nextChance, seededPrng } from "@conclave/base";
import { printReplayOnFailure, testSeeds } from "@conclave/base/testing";
import { type Client, ConclaveError, DeadlockError, op } from "@conclave/client";
import { simulate } from "@conclave/testing";
import { expect, test } from "vitest";
import { injectFault, repair } from "../../support/schedule-support.ts";

const DAY_MS = 86_400_000;
const dayAt = (day: number, extraMs = 0) => new Date(Date.UTC(2026, 0, 1) + day * DAY_MS + extraMs);

test.each(testSeeds(1, 3))(
  "seed %i: under faults, every call of once ends, and all callers get the one committed result",
  async (seed) => {
    printReplayOnFailure(seed);
    const prng = seededPrng(seed);
    await simulate({ members: 3, seed }, async (sim) => {
      const clients = [sim.client(), sim.client(), sim.client()];
      const closed = new Set<Client>();
      for (let round = 0; round < 5; round += 1) {
        const name = `job-${round}`;
        const attempts: { attempt: number; fence: number; signal: AbortSignal; isOver: boolean }[] =
          [];
        const violations: string[] = [];
        const failure = new Error("chance");
        let runner = clients[0]!;
        const call = (client: Client, mayFail: boolean) =>
          client.once(
            name,
            async (run) => {
              const { attempt, signal } = run;
              const last = attempts.at(-1);
              if (last && (last.attempt >= attempt || last.fence >= run.fence.revision)) {
                violations.push(`attempt ${attempt} is not newer than the one before`);
              }
              if (attempts.some((other) => !other.isOver && !other.signal.aborted)) {
                violations.push(`attempt ${attempt} runs beside one that was not told to stop`);
              }
              const entry = { attempt, fence: run.fence.revision, signal, isOver: false };
              attempts.push(entry);
              runner = client;
              await sim.sleep(nextBelow(prng, 6_000), client);
              entry.isOver = true;
              if (nextChance(prng, 0.5)) signal.throwIfAborted();
              if (mayFail && nextChance(prng, 0.3)) throw failure;
              run.commitWith(op.put(`effect/${name}`, `${attempt}`));
              return attempt;
            },
            { retries: 1, backoff: 100 },
          );
        const callers = [...clients];
        const calls = Promise.allSettled(callers.map((client) => call(client, true)));
        await sim.sleep(nextBelow(prng, 2_000));
        const victim = runner;
        if (!(await injectFault(sim, prng, victim))) {
          closed.add(victim);
          clients[clients.indexOf(victim)] = sim.client();
        }
        await sim.sleep(nextBelow(prng, 12_000));
        await repair(sim);
        const outcomes = await calls; // The simulation fails if one never ends.

        const result = await call(clients[0]!, false);
        const started = attempts.length;
        expect(await call(clients[1]!, false)).toBe(result);
        expect(attempts).toHaveLength(started);
        expect(attempts.at(-1)?.attempt).toBe(result);
        expect(violations).toEqual([]);
        const effect = await clients[0]!.kv.get(`effect/${name}`);
        expect([effect?.text, effect?.version]).toEqual([`${result}`, 1]);
        for (const [at, outcome] of outcomes.entries()) {
          if (outcome.status === "fulfilled") expect(outcome.value).toBe(result);
          else if (outcome.reason !== failure && !closed.has(callers[at]!)) {
            expect(outcome.reason).toMatchObject({
              code: "ABORTED",
              message: expect.stringContaining("chance"),
            });
          }
        }
      }
    });
  },
  60_000,
);

test.each(testSeeds(1, 1))(
  "seed %i: over a month of server restarts, records last for their keep and their number is bounded",
  async (seed) => {
    printReplayOnFailure(seed);
    const prng = seededPrng(seed);
    await simulate({ members: 1, seed }, async (sim) => {
      const ranOn: number[] = [];
      const first = sim.client();
      await first.once("a-migration", () => "permanent");
      await first.close();
      for (let day = 0; day < 30; day += 1) {
        // No lease ever expires here: only the wall clock advances by days.
        const client = sim.client();
        sim.setTime(client, dayAt(day, nextBelow(prng, 3_600_000)));
        await client.once("recurring", () => void ranOn.push(day), { keep: "60h" });
        const job = () => (nextChance(prng, 0.3) ? Promise.reject(new Error("chance")) : day);
        await client.once(`digest/${day}`, job, { keep: "60h" }).catch(() => {});
        await sim.sleep("1s");
        const { items } = await client.kv.getAll({ prefix: "conclave.jobs/once/digest" });
        const days = items.map(({ keyText }) => Number(keyText.split("%2F")[1]));
        const expected = [day - 2, day - 1, day].filter((each) => each >= 0);
        expect(days.sort((a, b) => a - b)).toEqual(expected);
        await client.close();
        sim.kill(0);
        await sim.restart(0);
      }
      expect(ranOn).toEqual(Array.from({ length: 10 }, (_, n) => 3 * n));
      const client = sim.client();
      expect(await client.leases.list()).toHaveLength(4);
      expect(await client.once("a-migration", () => "again")).toBe("permanent");
    });
  },
  60_000,
);

test("a caller that loses its session while it requests the lock continues", async () => {
  await simulate({ members: 1, seed: 1 }, async (sim) => {
    const client = sim.client();
    for (let delayMs = 0; delayMs < 12; delayMs += 1) {
      await client.session.open();
      const call = client.once(`job-${delayMs}`, () => "done").catch((error: unknown) => error);
      await sim.sleep(delayMs);
      await sim.pause(client, "20s");
      expect(await call).toBe("done");
    }
  });
});

test("a record lasts for the keep of its writer, with an allowance for a clock that is ahead", async () => {
  await simulate({ members: 1, seed: 1 }, async (sim) => {
    const [writer, reader] = [sim.client(), sim.client()];
    await writer.once("job", () => "first", { keep: "1d" });
    sim.setTime(reader, dayAt(1, 50_000));
    expect(await reader.once("job", () => "second", { keep: "1s" })).toBe("first");
    sim.setTime(reader, dayAt(1, 70_000));
    expect(await reader.once("job", () => "second")).toBe("second");
  });
});

test("a client whose clock is ahead frees neither other names nor the ids of finished jobs", async () => {
  await simulate({ members: 1, seed: 1 }, async (sim) => {
    const [correct, ahead] = [sim.client(), sim.client()];
    await correct.once("job", () => "first", { keep: "1h" });
    await correct.queue<string>("mail").add("", { id: "1" });
    await using _worker = correct.queue<string>("mail").work(() => {});
    await sim.sleep("5s");
    sim.setTime(ahead, dayAt(1, 0));
    await ahead.once("other", () => "other", { keep: "1h" });
    expect(await ahead.queue<string>("mail").add("", { id: "1" })).toBe(false);
    await sim.sleep("5s");
    expect(await correct.once("job", () => "second", { keep: "1h" })).toBe("first");
  });
});

test("a failed record expires with its keep", async () => {
  await simulate({ members: 1, seed: 1 }, async (sim) => {
    const client = sim.client();
    const failing = client.once("job", () => Promise.reject(new Error("no")), { keep: "5s" });
    await expect(failing).rejects.toThrow("no");
    expect(await client.kv.count("conclave.jobs/once/")).toBe(1);
    await sim.sleep("7s");
    expect(await client.kv.count("conclave.jobs/once/")).toBe(0);
  });
});

type Section = (body: () => Promise<unknown>) => Promise<unknown>;

test.each([undefined, "5m"] as const)(
  "a deadlock through once is detected, with timeout %s",
  async (timeout) => {
    await simulate({ members: 1, seed: 1 }, async (sim) => {
      const [a, b] = [sim.client(), sim.client()];
      const once =
        (client: Client, name: string): Section =>
        (body) =>
          client.once(name, body, timeout && { timeout });
      const lock =
        (client: Client, name: string): Section =>
        (body) =>
          client.locks.request(name, body);
      const nest = (outer: Section, inner: Section) =>
        outer(async () => {
          await sim.sleep("1s");
          await inner(async () => {});
        });
      const cycles = [
        [nest(once(a, "self"), once(a, "self"))],
        [nest(lock(a, "db"), once(a, "migrate")), nest(once(b, "migrate"), lock(b, "db"))],
        [nest(once(a, "x"), once(a, "y")), nest(once(b, "y"), once(b, "x"))],
        [nest(lock(a, "outer"), (body) => nest(once(a, "between"), lock(a, "outer")).then(body))],
      ].map((calls) => Promise.allSettled(calls));
      for (const outcomes of await Promise.all(cycles)) {
        const errors = outcomes.flatMap((each) =>
          each.status === "rejected" ? [each.reason] : [],
        );
        expect(errors.filter((error) => error instanceof DeadlockError)).toHaveLength(1);
        expect(errors.every((error) => error instanceof ConclaveError)).toBe(true);
      }
    });
  },
);

test.each(["once", "schedule"] as const)(
  "the signal of a %s run aborts at the lease deadline, although no timer can run",
  async (kind) => {
    await simulate({ members: 1, seed: 1 }, async (sim) => {
      const client = sim.client();
      const signal = await new Promise<AbortSignal>((resolve) => {
        const job = (run: { readonly signal: AbortSignal }) =>
          new Promise(() => resolve(run.signal));
        if (kind === "once") client.once("job", job).catch(() => {});
        else client.schedule("job", "* * * * * *", job);
      });
      await sim.pause(client);
      expect(signal.aborted).toBe(false);
      await sim.sleep("10s");
      expect(signal.aborted).toBe(true);
    });
  },
);
