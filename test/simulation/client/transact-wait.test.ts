// @module-tag kv
// @module-tag needs/cpu

import type { Client, Transaction } from "@conclave/client";
import type { Simulation } from "@conclave/testing";
import { beforeEach, describe, expect, test } from "vitest";
import { tracedTransact } from "../../support/traced-transact.ts";
import { callCounter, inSimulation, silenceWarnings, takeOne, times } from "./transact-support.ts";

const errorOf = (call: Promise<unknown>): Promise<unknown> => call.catch((error: unknown) => error);

beforeEach(silenceWarnings);

test("a waiting transaction does not poll, ignores other keys, and uses no retry", () =>
  inSimulation(async (sim) => {
    const [client, other] = [sim.client(), sim.client()];
    const taking = tracedTransact(client, takeOne, { retry: { retries: 0 } });
    await sim.sleep("1s");
    const calls = callCounter(client);
    await other.kv.put("stock/other", "1");
    await sim.sleep("5s");
    expect(calls()).toBe(0);
    await other.kv.put("stock", "0");
    await sim.sleep("1m");
    await other.kv.put("stock", "1");
    expect(await taking).toMatchObject({ attempts: 3 });
  }));

test("a body that catches the error of tx.wait() still waits, and writes nothing", () =>
  inSimulation(async (sim) => {
    const client = sim.client();
    const body = async (tx: Transaction): Promise<void> => {
      tx.put("order", "shipped");
      await takeOne(tx).catch(() => {});
    };
    await expect(client.transact(body, { timeout: "1s" })).rejects.toThrow("tx.wait() was waiting");
    expect(await client.kv.get("order")).toBeNull();
  }));

describe("a wake-up is not lost", () => {
  test.each<[string, (sim: Simulation, other: Client) => Promise<unknown>]>([
    ["a long outage", (sim, other) => sim.sleep("2m").then(() => other.kv.put("stock", "1"))],
    [
      "a compaction",
      async (sim, other) => {
        for (const key of ["stock", "a", "b"]) await other.kv.put(key, "1");
        await sim.compact();
      },
    ],
    [
      "a new cluster",
      (sim) => sim.wipe({ identity: "new" }).then(() => sim.client().kv.put("stock", "1")),
    ],
    [
      "a restore that only the contents reveal",
      async (sim) => {
        await sim.wipe();
        const writer = sim.client();
        for (const key of ["stock", ..."abcdefgh"]) await writer.kv.put(key, "1");
      },
    ],
  ])("across %s", (_, meanwhile) =>
    inSimulation(async (sim) => {
      const [client, other] = [sim.client(), sim.client()];
      for (const key of "abc") await other.kv.put(key, "");
      const taking = client.transact(takeOne, { timeout: "5m" });
      await sim.sleep("1s");
      sim.partition(client, "all");
      await sim.sleep("20s");
      await meanwhile(sim, other);
      sim.heal();
      await taking;
      expect((await client.kv.get("stock"))?.text).toBe("0");
    }),
  );

  test("if a restore brings back an earlier value", () =>
    inSimulation(async (sim) => {
      const client = sim.client();
      await client.kv.put("stock", "5");
      const backup = sim.backup();
      await client.kv.put("stock", "0");
      const taking = client.transact(takeOne, { timeout: "1m" });
      await sim.sleep("1s");
      await sim.restore(backup);
      await taking;
      expect((await client.kv.get("stock"))?.text).toBe("4");
    }));
});

test("transactions that have waited for much of their timeout still queue in their client", () =>
  inSimulation(async (sim) => {
    const client = sim.client();
    const taking = times(20, () => tracedTransact(client, takeOne, { timeout: "20s" }));
    await sim.sleep("5s");
    await client.kv.put("stock", "20");
    for (const { attempts } of await Promise.all(taking)) expect(attempts).toBeLessThanOrEqual(3);
  }));

describe("a wait ends", () => {
  const requiring = (client: Client, hold: Parameters<Transaction["require"]>[0]) =>
    errorOf(
      client.transact((tx) => {
        tx.require(hold);
        return takeOne(tx);
      }),
    );
  const LOST = { code: "LOCK_LOST", outcome: "not-applied" };

  test("with the loss of any name of a required lock", () =>
    inSimulation(async (sim) => {
      const client = sim.client();
      const lock = await client.locks.acquire(["a", "b"]);
      const ended = requiring(client, lock);
      await sim.sleep("1s");
      await sim.client().kv.delete(lock.keys[1]!);
      expect(await ended).toMatchObject(LOST);
    }));

  test("with its signal", () =>
    inSimulation(async (sim) => {
      const cancel = new AbortController();
      const ended = errorOf(sim.client().transact(takeOne, { signal: cancel.signal }));
      await sim.sleep("1s");
      cancel.abort();
      expect(await ended).toMatchObject({ code: "CANCELLED", outcome: "not-applied" });
    }));

  test.each([{}, { grace: "30s" }] as const)("at once with close(%o)", (options) =>
    inSimulation(async (sim) => {
      const client = sim.client();
      const ended = errorOf(client.transact(takeOne));
      await sim.sleep("1s");
      const startMs = sim.nowMs;
      await client.close(options);
      expect(await ended).toMatchObject({ code: "CLOSED", outcome: "not-applied" });
      expect(sim.nowMs - startMs).toBeLessThan(500);
    }),
  );

  test("only after the grace period inside a section", () =>
    inSimulation(async (sim) => {
      const client = sim.client();
      const taking = client.locks.request("x", () => tracedTransact(client, takeOne));
      await sim.sleep("1s");
      const closing = client.close({ grace: "30s" });
      await sim.sleep("10s");
      await sim.client().kv.put("stock", "1");
      expect(await taking).toMatchObject({ attempts: 2 });
      await closing;
    }));

  test.each(["deleted", "cut off"])("when a required lock is %s", (fault) =>
    inSimulation(async (sim) => {
      const client = sim.client();
      const lock = await client.locks.acquire("x");
      const ended = requiring(client, lock);
      await sim.sleep("1s");
      if (fault === "deleted") await sim.client().kv.delete(lock.key);
      else sim.partition(client, "all");
      expect(await ended).toMatchObject(LOST);
      sim.heal();
    }),
  );

  test.each([0, 10_000])("when a required timed lock expires (start after %i ms)", (delayMs) =>
    inSimulation(async (sim) => {
      const client = sim.client();
      const lock = await client.locks.acquireFor("x", "5s");
      await sim.sleep(delayMs);
      expect(await requiring(client, lock)).toMatchObject(LOST);
    }),
  );
});
