// @module-tag kv
// @module-tag needs/cpu

import type { Client, TransactOptions } from "@conclave/client";
import { beforeEach, describe, expect, test } from "vitest";
/** Turns and shared commits must not fail calls that have a timeout or few retries. */
import { tracedTransact } from "../../support/traced-transact.ts";
import {
  ATTEMPT_IN_TURN,
  hangIn,
  increment,
  inSimulation,
  outpace,
  silenceWarnings,
  times,
} from "./transact-support.ts";

const TIMEOUT = { timeout: "1s" } as const;

const update = (client: Client, options: TransactOptions) =>
  tracedTransact(client, (tx) => increment(tx, "hot"), options);

beforeEach(silenceWarnings);

describe("a transaction with a limit", () => {
  test("calls with a timeout succeed beside a transaction whose process has died", () =>
    inSimulation(async (sim) => {
      const [holder, client] = [sim.client(), sim.client()];
      await hangIn(holder, ATTEMPT_IN_TURN);
      sim.crash(holder);
      expect(await update(client, TIMEOUT)).toMatchObject({ attempts: 1 });

      const unlimited = client.counter("hot").add();
      await sim.sleep(100);
      expect([await client.counter("hot").add(1, TIMEOUT), await unlimited]).toEqual([3, 2]);

      const latch = client.latch("latch", { count: 2 });
      const first = latch.countDown();
      await sim.sleep(100);
      expect([await latch.countDown(TIMEOUT), await first]).toEqual([0, 1]);
    }));

  test.each([0, 800])("a body of %i ms meets its timeout beside a hung task", (bodyMs) =>
    inSimulation(async (sim) => {
      const client = sim.client();
      await hangIn(client, 2);
      await client.transact((tx) => increment(tx, "hot").then(() => sim.sleep(bodyMs)), TIMEOUT);
      expect((await client.kv.get("hot"))?.text).toBe("1");
    }),
  );

  test.each([0, 50])("a body of %i ms meets its timeout beside a burst of slower ones", (bodyMs) =>
    inSimulation(async (sim) => {
      const client = sim.client();
      const run = (ms: number, options?: TransactOptions) =>
        client.transact((tx) => increment(tx, "hot").then(() => sim.sleep(ms)), options);
      const burst = times(20, () => run(80));
      await sim.sleep(200);
      await Promise.all([run(bodyMs, TIMEOUT), ...burst]);
      expect((await client.kv.get("hot"))?.text).toBe("21");
    }),
  );

  test("a body can await a transaction with a timeout that was started elsewhere", () =>
    inSimulation(async (sim) => {
      const client = sim.client();
      const awaited = sim.sleep(500).then(() => update(client, TIMEOUT));
      await hangIn(client, 2, () => awaited);
      await awaited;
      await sim.sleep(500);
      expect((await client.kv.get("hot"))?.text).toBe("2");
    }));

  test.each([0, 2])("writers that never overlap need at most %i retries", (retries) =>
    inSimulation(async (sim) => {
      await hangIn(sim.client(), ATTEMPT_IN_TURN, () => sim.sleep("3s"));
      const write = async (at: number): Promise<number> => {
        await sim.sleep(200 * at);
        return (await update(sim.client(), { retry: { retries } })).attempts;
      };
      expect(await Promise.all(times(10, write))).toEqual(times(10, () => 1));
    }),
  );

  test("a transaction with a timeout gives up on a lock whose queue advances slowly", () =>
    inSimulation(async (sim) => {
      const [client, other] = [sim.client(), sim.client()];
      const holds = times(6, () => other.locks.request("writers", () => sim.sleep("2s")));
      await sim.sleep(200);
      const running = tracedTransact(
        client,
        async (tx) => {
          await increment(tx, "hot");
          if (tx.attempt < 3) await other.kv.put("hot", "0");
        },
        { retry: { lock: "writers", escalateAfter: 1 }, timeout: "6s" },
      );
      expect(await running).toMatchObject({ attempts: 3 });
      await Promise.all(holds);
    }));

  test("a transaction with a timeout escalates beside one that hangs", () =>
    inSimulation(async (sim) => {
      const client = sim.client();
      await hangIn(sim.client(), ATTEMPT_IN_TURN);
      const running = tracedTransact(
        client,
        async (tx) => {
          await increment(tx, "hot");
          if (tx.attempt < 4) await outpace(client, "hot");
        },
        { retry: { lock: "own", escalateAfter: 1 }, ...TIMEOUT },
      );
      expect(await running).toMatchObject({ attempts: 4 });
    }));

  test("an addition outlasts an outage in which the one before it times out", () =>
    inSimulation(async (sim) => {
      const client = sim.client({ timeout: "5s", session: { ttl: "60s" } });
      const counter = client.counter("n");
      await counter.add();
      sim.kill(0);
      await sim.sleep("1s");
      const results = Promise.allSettled([counter.add(10, { timeout: "4s" }), counter.add()]);
      await sim.sleep(5_200);
      await sim.restart(0);
      expect(await results).toMatchObject([{ reason: { code: "TIMEOUT" } }, { value: 2 }]);
    }));
});
