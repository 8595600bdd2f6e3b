// @module-tag kv
// @module-tag needs/cpu

import type { Client, Transaction } from "@conclave/client";
import type { Simulation } from "@conclave/testing";
import { beforeEach, describe, expect, test } from "vitest";
/** Transactions that would starve without turns. */
import { asOtherTask } from "../../support/other-task.ts";
import { tracedTransact } from "../../support/traced-transact.ts";
import {
  ATTEMPT_IN_TURN,
  hangIn,
  increment,
  inSimulation,
  RESERVED,
  repeat,
  silenceWarnings,
  times,
} from "./transact-support.ts";

beforeEach(silenceWarnings);

describe("a transaction commits", () => {
  const retry = { retries: 10 };

  test.each([500, 1_200, 3_000])("in a burst whose bodies all slow down to %i ms", (bodyMs) =>
    inSimulation(async (sim) => {
      const client = sim.client();
      let [calls, freeAtMs] = [0, 0];
      const body = async (tx: Transaction) => {
        await increment(tx, "hot");
        if (++calls <= 20) return;
        freeAtMs = Math.max(freeAtMs, sim.nowMs) + bodyMs; // one call at a time
        await client.sleep(freeAtMs - sim.nowMs);
      };
      await Promise.all(Array.from({ length: 20 }, () => client.transact(body)));
      expect(calls).toBeLessThanOrEqual(40);
    }),
  );

  test("5 s after a slow one of its client, although the one between them hangs", () =>
    inSimulation(async (sim) => {
      const client = sim.client();
      const steps = [() => client.sleep("1s"), () => new Promise(() => {})];
      const body = async (tx: Transaction): Promise<void> => {
        await increment(tx, "hot");
        if (tx.attempt === 2) await steps.shift()?.();
      };
      times(3, () => client.transact(body).catch(() => {}));
      await sim.sleep(100);
      const startMs = sim.nowMs;
      await client.transact(body);
      expect(steps).toEqual([]);
      expect(sim.nowMs - startMs).toBeLessThan(6_200);
    }));

  test("beside short ones of its client, although its body slows down after a conflict", () =>
    inSimulation(async (sim) => {
      const client = sim.client();
      const stop = repeat(sim, () => client.transact((tx) => increment(tx, "hot")));
      const body = (tx: Transaction) =>
        increment(tx, "hot").then(() => client.sleep(tx.attempt === 1 ? 300 : 1_000));
      const { attempts } = await tracedTransact(client, body, { timeout: "5s" }).finally(stop);
      expect(attempts).toBeLessThanOrEqual(3);
    }));

  test.each([
    { writes: 1, bodyMs: 600, delayMs: 0, lock: "free" },
    { writes: 1, bodyMs: 2_400, delayMs: 0, lock: "free" },
    { writes: 2, bodyMs: 1_400, delayMs: 2_000, lock: "free" },
    { writes: 2, bodyMs: 600, delayMs: 2_000, lock: "held" },
  ])("soon after plain writes have defeated it in its turn: %j", (row) =>
    inSimulation(async (sim) => {
      const { writes, bodyMs, delayMs, lock } = row;
      const [client, other] = [sim.client(), sim.client()];
      await other.locks.acquire("held");
      const stop = repeat(sim, () => other.transact((tx) => increment(tx, "hot")));
      const endsMs: number[] = [];
      const body = async (tx: Transaction): Promise<void> => {
        await increment(tx, "hot");
        await client.sleep(bodyMs);
        if ((await asOtherTask(() => client.kv.count(RESERVED))) === 0) return;
        if (endsMs.push(sim.nowMs) <= writes) await other.kv.put("hot", "0");
      };
      await client.transact(body, { retry: { escalateAfter: 1, lock } }).finally(stop);
      expect(endsMs[writes]! - endsMs[0]!).toBeLessThan(writes * (bodyMs + 100) + delayMs);
    }),
  );

  test("within its retries, although the holder of the lock hangs", () =>
    inSimulation(async (sim) => {
      const [client, other] = [sim.client(), sim.client()];
      await hangIn(sim.client(), ATTEMPT_IN_TURN - 1);
      const stop = repeat(sim, async () => {
        await other.transact((tx) => increment(tx, "hot"));
        await sim.sleep(200);
      });
      const body = (tx: Transaction) => increment(tx, "hot").then(() => client.sleep(400));
      const { attempts } = await tracedTransact(client, body, { retry }).finally(stop);
      expect(attempts).toBe(ATTEMPT_IN_TURN);
    }));

  /** Runs two calls whose turns overlap. @returns the attempts of the one that loses */
  async function overlap(
    sim: Simulation,
    run: (client: Client, at: number) => Promise<{ readonly attempts: number }>,
  ): Promise<number> {
    const other = sim.client();
    const hold = (holder: Client) =>
      repeat(sim, () => holder.locks.request("crowded", () => holder.sleep("2s")));
    const stops = times(5, () => hold(sim.client()));
    const stop = repeat(sim, async () => {
      await other.transact((tx) => increment(tx, "hot"));
      await sim.sleep(200);
    });
    const results = await Promise.all(times(2, (at) => run(sim.client(), at)))
      .finally(stop)
      .finally(() => Promise.all(stops.map((stopHolder) => stopHolder())));
    return Math.max(...results.map(({ attempts }) => attempts));
  }

  test("with its last retry, after it has lost to a turn that overlapped its own", () =>
    inSimulation(async (sim) => {
      const options = { retry: { retries: ATTEMPT_IN_TURN, lock: "crowded" } };
      const run = (client: Client) =>
        tracedTransact(client, (tx) => increment(tx, "hot").then(() => client.sleep(400)), options);
      expect(await overlap(sim, run)).toBe(ATTEMPT_IN_TURN + 1);
    }));

  test("with its last retry among overlapping turns, if it has used one before tx.wait()", () =>
    inSimulation(async (sim) => {
      const options = { retry: { retries: ATTEMPT_IN_TURN + 1, lock: "crowded" } };
      const run = (client: Client, at: number) =>
        tracedTransact(
          client,
          async (tx) => {
            if (tx.attempt > 2) return await increment(tx, "hot").then(() => client.sleep(400));
            await increment(tx, `own/${at}`);
            await asOtherTask(() => client.kv.put(`own/${at}`, `${tx.attempt}`));
            if (tx.attempt === 2) throw tx.wait();
          },
          options,
        );
      expect(await overlap(sim, run)).toBe(ATTEMPT_IN_TURN + 3);
    }));

  test.each(["timeout", "signal"])("within its retries and its %s among overlapping turns", (by) =>
    inSimulation(async (sim) => {
      const cancel = new AbortController();
      void sim.sleep(12_000).then(() => cancel.abort());
      const limit = by === "timeout" ? { timeout: 12_000 } : { signal: cancel.signal };
      const options = { retry: { ...retry, lock: "crowded" }, ...limit };
      const run = (client: Client) =>
        tracedTransact(client, (tx) => increment(tx, "hot").then(() => client.sleep(400)), options);
      expect(await overlap(sim, run)).toBe(ATTEMPT_IN_TURN + 1);
    }),
  );

  test("within its retries and its timeout, although the queue of the lock is always too long", () =>
    inSimulation(async (sim) => {
      const [client, other] = [sim.client(), sim.client()];
      const hold = (holder: Client) =>
        repeat(sim, () => holder.locks.request("crowded", () => holder.sleep("2s")));
      const stops = times(5, () => hold(sim.client()));
      const stop = repeat(sim, async () => {
        await other.transact((tx) => increment(tx, "hot"));
        await sim.sleep(200);
      });
      const body = (tx: Transaction) => increment(tx, "hot").then(() => client.sleep(400));
      const options = { retry: { ...retry, lock: "crowded" }, timeout: 10_000 };
      const { attempts } = await tracedTransact(client, body, options).finally(stop);
      expect(attempts).toBe(ATTEMPT_IN_TURN);
      await Promise.all(stops.map((stopHolder) => stopHolder()));
    }));

  test("within its retries, although one plain write defeats it in its turn", () =>
    inSimulation(async (sim) => {
      const [client, other] = [sim.client(), sim.client()];
      const stop = repeat(sim, () => other.transact((tx) => increment(tx, "hot")));
      const body = async (tx: Transaction): Promise<void> => {
        await increment(tx, "hot");
        if (tx.attempt === ATTEMPT_IN_TURN) await other.kv.put("hot", "0");
        await client.sleep(600);
      };
      const { attempts } = await tracedTransact(client, body, { retry }).finally(stop);
      expect(attempts).toBe(ATTEMPT_IN_TURN + 1);
    }));

  test("behind a stream of calls that are cancelled in their second attempt", () =>
    inSimulation(async (sim) => {
      const client = sim.client();
      const body = (tx: Transaction) => increment(tx, "hot").then(() => client.sleep(200));
      const stop = repeat(sim, async () => {
        const cancel = new AbortController();
        void sim.sleep(350).then(() => cancel.abort());
        client.transact(body, { signal: cancel.signal }).catch(() => {});
      });
      await sim.sleep("1s");
      const startMs = sim.nowMs;
      await client.transact(body, { timeout: "20s" }).finally(stop);
      expect(sim.nowMs - startMs).toBeLessThan(2_000);
    }));
});
