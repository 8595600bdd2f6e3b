// @module-tag locks
// @module-tag needs/node

import type { Client, Shard, Term } from "@conclave/client";
import { type Simulation, simulate } from "@conclave/testing";
import { describe, expect, test } from "vitest";

type Body = (held: Term | Shard) => void | Promise<void>;
type Start = (client: Client, body: Body, onError?: (error: unknown) => void) => Promise<void>;

const ignore = (): void => {};
const lead: Start = (client, body, onError = ignore) =>
  client.election("relay").lead(body, { onError });
const run: Start = (client, body, onError = ignore) =>
  client.shards("relay", { count: 1 }).run(body, { onError });

const inSimulation = (body: (sim: Simulation) => Promise<void>): Promise<void> =>
  simulate({ members: 1, limit: "1h" }, body);

/** The errors with which a call has rejected so far. */
function rejectionsOf(call: Promise<void>): unknown[] {
  const errors: unknown[] = [];
  call.catch((error) => errors.push(error));
  return errors;
}

describe.each([
  ["lead", lead],
  ["run", run],
])("%s", (_, start) => {
  /** Starts a holder, and cuts it off until its hold is lost. */
  async function lose(sim: Simulation, body: Body) {
    const client = sim.client();
    const errors = rejectionsOf(start(client, body));
    await sim.advance("15s");
    await sim.pause(client);
    await sim.advance("15s");
    return { client, errors };
  }

  test("rejects 30 s after a loss if its callback runs beside a successor", () =>
    inSimulation(async (sim) => {
      const { client, errors } = await lose(sim, () => new Promise(ignore));
      rejectionsOf(start(sim.client(), (held) => held.until()));
      await sim.advance("15s");
      await sim.resume(client);
      await sim.advance("29s");
      expect(errors).toEqual([]);
      await sim.advance("2s");
      expect(errors).toMatchObject([{ code: "TIMEOUT", message: /has taken over/ }]);
    }));

  test("goes on while nobody has taken over, and rejects once somebody has", () =>
    inSimulation(async (sim) => {
      const { client, errors } = await lose(sim, () => new Promise(ignore));
      await sim.resume(client);
      await sim.advance("2m");
      expect(errors).toEqual([]);
      rejectionsOf(start(sim.client(), (held) => held.until()));
      await sim.advance("1m");
      expect(errors).toMatchObject([{ code: "TIMEOUT" }]);
    }));

  test("goes on if its callback ends within 30 s of the loss", () =>
    inSimulation(async (sim) => {
      const { client, errors } = await lose(sim, (held) =>
        held.until().then(() => sim.sleep("25s")),
      );
      rejectionsOf(start(sim.client(), (held) => held.until()));
      await sim.resume(client);
      await sim.advance("2m");
      expect(errors).toEqual([]);
    }));

  test("starts a callback again that has returned after a wait", () =>
    inSimulation(async (sim) => {
      let starts = 0;
      const errors = rejectionsOf(
        start(sim.client(), () => sim.sleep(1).then(() => void starts++)),
      );
      await sim.advance("20s");
      expect([errors, starts > 3]).toEqual([[], true]);
    }));

  test("recovers from the errors of its callback, which onError only observes", () =>
    inSimulation(async (sim) => {
      const observed: unknown[] = [];
      let isWorking = false;
      const body: Body = async (held) => {
        if (observed.length < 2) throw new Error("connect ECONNREFUSED");
        isWorking = true;
        await held.until();
      };
      const errors = rejectionsOf(start(sim.client(), body, (error) => observed.push(error)));
      await sim.advance("30s");
      expect([errors, observed.length, isWorking]).toEqual([[], 2, true]);
    }));
});

describe.each<[string, Body]>([
  ["a function", () => {}],
  ["an async function", async () => {}],
  ["an async function that calls another", async () => (async () => {})()],
])("%s that returns without waiting", (_, body) => {
  const EARLY = { name: "TypeError", message: expect.stringMatching(/await \w+\.until\(\)/) };

  test("makes lead reject", () =>
    inSimulation((sim) => expect(lead(sim.client(), body)).rejects.toMatchObject(EARLY)));

  test("is reported for its shard, which neither restarts nor moves", () =>
    inSimulation(async (sim) => {
      const observed: unknown[] = [];
      const start = () => rejectionsOf(run(sim.client(), body, (error) => observed.push(error)));
      const errors = [start(), start()];
      await sim.advance("10m");
      expect(observed).toMatchObject([EARLY]);
      expect(errors.flat()).toEqual([]);
    }));
});

test('lead rejects with the error of its callback for onError: "throw"', () =>
  inSimulation(async (sim) => {
    const fail = () => Promise.reject(new Error("no database"));
    const leading = sim.client().election("relay").lead(fail, { onError: "throw" });
    await expect(leading).rejects.toThrow("no database");
  }));
