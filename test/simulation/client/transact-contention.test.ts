// @module-tag kv
// @module-tag needs/cpu

import { type Client, ConclaveError, type Transaction } from "@conclave/client";
import type { Simulation } from "@conclave/testing";
import { beforeEach, describe, expect, test, vi } from "vitest";
import { ConflictRecord } from "../../../packages/client/src/recipes/transact/conflict-record.ts";
import { RESERVATIONS_MAX } from "../../../packages/client/src/recipes/transact/contention/limits.ts";
import { asOtherTask } from "../../support/other-task.ts";
import { tracedTransact } from "../../support/traced-transact.ts";
import { releasedClient } from "./released-sdks.ts";
import {
  ATTEMPT_IN_TURN,
  callCounter,
  hangIn,
  increment,
  inSimulation,
  outpace,
  RESERVED,
  repeat,
  silenceWarnings,
  times,
} from "./transact-support.ts";

type Body = (tx: Transaction) => unknown;

/** The limit of a turn, and a few round trips. */
const DELAY_MS_MAX = 5_200;
const KEYS = times(127, (at) => `k/${at}`);

beforeEach(silenceWarnings);

function slowly(client: Client, bodyMs: number, key = "hot"): Body {
  return async (tx) => {
    await increment(tx, key);
    await client.sleep(bodyMs);
  };
}

function abortedSoon(sim: Simulation): AbortSignal {
  const cancel = new AbortController();
  void sim.sleep("1s").then(() => cancel.abort());
  return cancel.signal;
}

async function durationOf(sim: Simulation, work: Promise<unknown>): Promise<number> {
  const startMs = sim.nowMs;
  await work;
  return sim.nowMs - startMs;
}

describe("a slow transaction commits", () => {
  test.each<[string, Body, Body]>([
    ["one key", (tx) => increment(tx, "k/0"), (tx) => increment(tx, "k/0")],
    ["a key that others write blindly", (tx) => tx.get("k/0"), (tx) => tx.put("k/0", "")],
    [
      "a key that it only writes",
      (tx) => tx.get("other").then(() => tx.put("k/0", "")),
      (tx) => increment(tx, "k/0"),
    ],
    ["the most keys that fit", (tx) => tx.get(KEYS.slice(1)), (tx) => increment(tx, "k/99")],
    [
      "a key of the largest transactions",
      (tx) => tx.get("k/0"),
      (tx) => tx.get(KEYS).then(() => tx.put("k/0", "")),
    ],
    [
      "a range that gets new keys",
      (tx) => tx.getAll({ prefix: "k/" }),
      async (tx) => {
        const last = Number(await tx.get("last"));
        tx.delete(`k/${last}`);
        tx.put(`k/${last + 1}`, "");
        tx.put("last", `${last + 1}`);
      },
    ],
  ])("beside short ones, on %s", (_, slow, short) =>
    inSimulation(async (sim) => {
      const [client, other] = [sim.client(), sim.client()];
      const stop = repeat(sim, () => other.transact(short));
      const body: Body = async (tx) => {
        await slow(tx);
        await client.sleep(200);
        tx.put("result", "");
      };
      const { attempts } = await tracedTransact(client, body, { timeout: "10s" });
      expect(attempts).toBeGreaterThanOrEqual(ATTEMPT_IN_TURN);
      expect(attempts).toBeLessThanOrEqual(ATTEMPT_IN_TURN + 1);
      expect(Math.max(...(await stop()))).toBeLessThan(1_000);
      expect(await client.kv.count(RESERVED)).toBe(0);
    }),
  );

  test("beside other slow ones that read each other's keys", () =>
    inSimulation(async (sim) => {
      const other = sim.client();
      const stops = times(3, (at) =>
        repeat(sim, () => other.transact((tx) => increment(tx, `k/${at}`))),
      );
      const run = (client: Client, at: number) => {
        const body: Body = async (tx) => {
          await tx.get(`k/${(at + 1) % 3}`);
          await slowly(client, 1_000, `k/${at}`)(tx);
        };
        return client.transact(body, { timeout: "30s" });
      };
      await Promise.all(times(3, (at) => run(sim.client(), at)));
      for (const stop of stops) expect(Math.max(...(await stop()))).toBeLessThan(DELAY_MS_MAX);
    }));

  test("in its first turn, however long it has waited for earlier turns", () =>
    inSimulation(async (sim) => {
      const other = sim.client();
      const stop = repeat(sim, () => other.transact((tx) => tx.put("hot", "")));
      const run = async (client: Client, at: number): Promise<number> => {
        await sim.sleep(500 * at);
        const body: Body = async (tx) => {
          await tx.get(["hot", `plain/${at}`]);
          await (tx.attempt < 4 ? outpace(client, `plain/${at}`) : client.sleep(4_500));
          tx.put(`plain/${at}`, "");
        };
        const retry = { escalateAfter: 1, lock: `lock-${at}` };
        return (await tracedTransact(client, body, { retry })).attempts;
      };
      const attempts = await Promise.all(times(3, (at) => run(sim.client(), at)));
      expect(Math.max(...(await stop()))).toBeLessThan(DELAY_MS_MAX);
      expect(attempts).toEqual([4, 4, 4]);
    }));

  test("although the holder of the lock hangs", () =>
    inSimulation(async (sim) => {
      const [client, other] = [sim.client(), sim.client()];
      await hangIn(sim.client(), ATTEMPT_IN_TURN - 1);
      const stop = repeat(sim, () => other.transact((tx) => increment(tx, "hot")));
      expect(await durationOf(sim, client.transact(slowly(client, 200)))).toBeLessThan(8_000);
      await stop();
    }));

  test("once there is room for its reservation", () =>
    inSimulation(async (sim) => {
      const [client, other] = [sim.client(), sim.client()];
      const { leaseId } = await other.leases.grant("4s");
      await Promise.all(
        times(RESERVATIONS_MAX, (at) => other.kv.put(RESERVED + at, "", { leaseId })),
      );
      const stop = repeat(sim, () => other.transact((tx) => increment(tx, "hot")));
      const running = client.transact(slowly(client, 200), { timeout: "10s" });
      expect(await durationOf(sim, running)).toBeGreaterThan(3_900);
      await stop();
    }));

  test("after more than 5 s, if plain writers take its retry.lock", () =>
    inSimulation(async (sim) => {
      const [client, other] = [sim.client(), sim.client()];
      const stop = repeat(sim, () => other.locks.request("writers", () => other.kv.put("hot", "")));
      const retry = { lock: "writers", escalateAfter: 1 };
      expect(await tracedTransact(client, slowly(client, 6_000), { retry })).toMatchObject({
        attempts: 3,
      });
      await stop();
    }));
});

describe("a turn", () => {
  test.each(["hangs", "crashes"])("ends after 5 s if its process %s", (fault) =>
    inSimulation(async (sim) => {
      const [holder, other] = [sim.client({ session: { ttl: "60s" } }), sim.client()];
      await hangIn(holder, ATTEMPT_IN_TURN);
      if (fault === "crashes") sim.crash(holder);
      const stop = repeat(sim, () => other.transact((tx) => increment(tx, "hot")));
      await sim.sleep("10s");
      const [firstMs, ...laterMs] = await stop();
      expect(firstMs).toBeGreaterThan(4_500);
      expect(firstMs).toBeLessThan(DELAY_MS_MAX);
      expect(Math.max(...laterMs)).toBeLessThan(600);
      expect(await other.kv.count(RESERVED)).toBe(0);
    }),
  );

  test("that is still queued delays no commit, and expires with its process", () =>
    inSimulation(async (sim) => {
      const [client, other] = [sim.client(), sim.client()];
      await hangIn(sim.client(), ATTEMPT_IN_TURN);
      const body: Body = async (tx) => {
        await tx.get(["hot", "plain"]);
        await outpace(client, "plain");
        tx.put("plain", "");
      };
      client.transact(body).catch(() => {});
      await sim.sleep("3s");
      expect(await other.kv.count(RESERVED)).toBe(2);
      await other.transact((tx) => tx.put("plain", ""), { timeout: 200 });
      sim.crash(client);
      await sim.sleep(DELAY_MS_MAX);
      expect(await other.kv.count(RESERVED)).toBe(0);
    }));

  test("does not delay other keys, readers or plain writes", () =>
    inSimulation(async (sim) => {
      const other = sim.client();
      await hangIn(sim.client(), ATTEMPT_IN_TURN);
      const startMs = sim.nowMs;
      const unrelated: Body = (tx) => tx.get("hot").then(() => tx.put("hot/not", ""));
      expect(await tracedTransact(other, unrelated)).toMatchObject({ attempts: 1 });
      const calls = callCounter(other);
      await other.transact(unrelated);
      expect(calls()).toBe(2);
      await other.transact((tx) => tx.get("hot"));
      await other.kv.put("hot", "1");
      expect(sim.nowMs - startMs).toBeLessThan(500);
    }));

  test("is respected for a tenth of a timeout, and a cancelled wait for it is not-applied", () =>
    inSimulation(async (sim) => {
      const other = sim.client();
      await hangIn(sim.client(), ATTEMPT_IN_TURN);
      const body: Body = (tx) => increment(tx, "hot");
      await expect(other.transact(body, { signal: abortedSoon(sim) })).rejects.toMatchObject({
        code: "CANCELLED",
        outcome: "not-applied",
      });
      expect(await durationOf(sim, other.transact(body, { timeout: "10s" }))).toBeGreaterThan(
        1_000,
      );
      expect(await tracedTransact(other, body)).toMatchObject({ attempts: 1 });
    }));

  test.each([
    ["its own", 100],
    ["another", 100],
    ["another", 4_000],
  ])("that cannot succeed hardly delays %s client, with a body of %i ms", (whose, bodyMs) =>
    inSimulation(async (sim) => {
      const client = sim.client();
      const other = whose === "another" ? sim.client() : client;
      const stop = repeat(sim, () => other.transact((tx) => increment(tx, "hot")));
      const doomed: Body = async (tx) => {
        await tx.get("plain");
        await asOtherTask(() => client.kv.put("plain", ""));
        await slowly(client, bodyMs)(tx);
      };
      const options = { timeout: "17s", retry: { escalateAfter: 1 } } as const;
      await expect(client.transact(doomed, options)).rejects.toThrow("took longer");
      const timesMs = await stop();
      expect(Math.max(...timesMs)).toBeLessThan(700);
      expect(timesMs.reduce((sum, ms) => sum + (ms > 100 ? ms : 0), 0)).toBeLessThan(3_000);
    }),
  );

  test("ends when its client closes, although its body is still running", () =>
    inSimulation(async (sim) => {
      const [holder, other] = [sim.client(), sim.client()];
      await hangIn(holder, ATTEMPT_IN_TURN);
      expect(await other.kv.count(RESERVED)).toBe(1);
      await holder.close();
      expect(await other.kv.count(RESERVED)).toBe(0);
    }));

  test.each([
    [{}, 400, 1_000],
    [{ timeout: "1s" }, 50, 200],
    [{ retry: { retries: 7 } }, 0, 100],
  ] as const)("follows narrow losses with %j after %i to %i ms", (options, fromMs, toMs) =>
    inSimulation(async (sim) => {
      const client = sim.client();
      let lockedAtMs = 0;
      const body = async (tx: Transaction): Promise<number> => {
        await increment(tx, "hot");
        await asOtherTask(async () => {
          if ((await client.kv.count(RESERVED)) === 0) await client.kv.put("hot", "0");
        });
        if (tx.attempt === ATTEMPT_IN_TURN - 1) lockedAtMs = sim.nowMs;
        return sim.nowMs - lockedAtMs;
      };
      const value = await client.transact(body, options);
      expect(value).toBeGreaterThan(fromMs);
      expect(value).toBeLessThan(toMs);
    }),
  );

  test("does not postpone the warning once the body has become too slow for it", () =>
    inSimulation(async (sim) => {
      const client = sim.client();
      using postpone = vi.spyOn(ConflictRecord.prototype, "postponeWarning");
      await client.transact(async (tx) => {
        await increment(tx, "hot");
        if (tx.attempt < ATTEMPT_IN_TURN + 3) await asOtherTask(() => client.kv.put("hot", "0"));
        if (tx.attempt > ATTEMPT_IN_TURN) await client.sleep("6s");
      });
      expect(postpone).toHaveBeenCalledTimes(1);
    }));

  test("follows after 2 s if only the commits take time", () =>
    inSimulation(async (sim) => {
      const [client, other] = [sim.client(), sim.client()];
      let lockedAtMs = Number.POSITIVE_INFINITY;
      let isReserved = false;
      sim.delay(client, 20);
      const running = client.transact(async (tx) => {
        await increment(tx, "hot");
        if (tx.attempt === ATTEMPT_IN_TURN - 1) lockedAtMs = sim.nowMs;
        if (!isReserved) void other.kv.put("hot", "0");
      });
      while ((await other.kv.count(RESERVED)) === 0) await sim.sleep(20);
      isReserved = true;
      expect(sim.nowMs - lockedAtMs).toBeGreaterThan(1_900);
      expect(sim.nowMs - lockedAtMs).toBeLessThan(2_300);
      await running;
    }));

  test.each(["holds", "respects"])("works with the SDK of the last release, which %s it", (role) =>
    inSimulation(async (sim) => {
      const pair = [sim.clientOfType(releasedClient()), sim.client()];
      const [client, other] = (role === "holds" ? pair : pair.reverse()) as [Client, Client];
      const stop = repeat(sim, () => other.transact((tx) => increment(tx, "hot")));
      const { attempts } = await tracedTransact(client, slowly(client, 300), { timeout: "10s" });
      expect(attempts).toBe(ATTEMPT_IN_TURN);
      await stop();
    }),
  );

  test.each([
    ["for a body of more than 5 s", 5_500, { escalateAfter: 1 }, "the body takes longer"],
    ['with escalate: "never"', 200, { escalate: "never" }, "changes on every attempt"],
  ] as const)("is not taken %s", (_, bodyMs, retry, message) =>
    inSimulation(async (sim) => {
      const [client, other] = [sim.client(), sim.client()];
      const stop = repeat(sim, () => other.transact((tx) => increment(tx, "hot")));
      const running = client.transact(slowly(client, bodyMs), { retry, timeout: "25s" });
      await expect(running).rejects.toThrow(message);
      expect(Math.max(...(await stop()))).toBeLessThan(150);
    }),
  );

  test("does not delay its own commit if the response to its start is lost", () =>
    inSimulation(async (sim) => {
      const client = sim.client();
      const { transport } = client.context;
      const call = transport.call.bind(transport);
      let isLost = false;
      const observer = sim.client();
      vi.spyOn(transport, "call").mockImplementation(async (...args) => {
        const response = await call(...args);
        const [reservation] = (await observer.kv.getAll(RESERVED)).items;
        if (isLost || reservation?.version !== 2) return response;
        isLost = true;
        throw new ConclaveError("UNAVAILABLE", "unknown", "the connection was lost");
      });
      const body: Body = async (tx) => {
        await increment(tx, "hot");
        if (tx.attempt < ATTEMPT_IN_TURN) await outpace(observer, "hot");
      };
      expect(await durationOf(sim, client.transact(body))).toBeLessThan(2_000);
      expect(isLost).toBe(true);
      vi.mocked(transport.call).mockRestore();
    }));

  test("ends when its transaction waits for a condition", () =>
    inSimulation(async (sim) => {
      const [client, other] = [sim.client(), sim.client()];
      const running = tracedTransact(client, async (tx) => {
        if ((await tx.get("hot")) === "go") return;
        if (tx.attempt === ATTEMPT_IN_TURN) throw tx.wait();
        await outpace(other, "hot");
        tx.put("hot", "");
      });
      await sim.sleep("1s");
      expect(await other.kv.count(RESERVED)).toBe(0);
      expect(await other.kv.count("conclave.transact/turn/")).toBe(0);
      await other.transact((tx) => tx.put("hot", "go"), { timeout: 200 });
      expect(await running).toMatchObject({ attempts: ATTEMPT_IN_TURN + 1 });
    }));
});

describe("transactions of one client", () => {
  const takeFirst: Body = async (tx) => {
    const [first] = await tx.getAll({ prefix: "k/" });
    tx.delete(first!.key);
  };

  test.each([100, 1_000])("need two attempts each, if %i update one key", (count) =>
    inSimulation(async (sim) => {
      const client = sim.client();
      const calls = callCounter(client);
      const all = await Promise.all(
        times(count, () => tracedTransact(client, slowly(client, 40), { timeout: 80 * count })),
      );
      expect(Math.max(...all.map(({ attempts }) => attempts))).toBe(2);
      expect(calls()).toBeLessThanOrEqual(5 * count);
      expect((await client.kv.get("hot"))?.text).toBe(`${count}`);
    }),
  );

  test("stay in a queue of similar ones that is too long for their timeout", () =>
    inSimulation(async (sim) => {
      const client = sim.client();
      const body = vi.fn(slowly(client, 40));
      await Promise.allSettled(times(100, () => client.transact(body, { timeout: "2s" })));
      expect(body.mock.calls.length).toBeLessThanOrEqual(200);
    }));

  test.each(["its own", "another"])("do not wait for other keys' slow body in %s client", (whose) =>
    inSimulation(async (sim) => {
      const client = sim.client();
      const update = (...keys: string[]) =>
        client.transact((tx) => Promise.all(keys.map((key) => increment(tx, key))));
      const losesOnce: Body = async (tx) => {
        await Promise.all([increment(tx, "hot"), increment(tx, "b")]);
        if (tx.attempt === 1) await asOtherTask(() => client.kv.put("b", "0"));
      };
      if (whose === "another") await hangIn(sim.client(), ATTEMPT_IN_TURN, () => sim.sleep("3s"));
      else {
        void client.transact(slowly(client, 3_000));
        await sim.sleep(100);
        await Promise.all([update("hot"), sim.sleep(3_100)]);
      }
      const blocked = durationOf(sim, Promise.all(times(5, () => client.transact(losesOnce))));
      await sim.sleep(300);
      for (let nth = 0; nth < 5; nth += 1) {
        const others = Promise.all([update("b", "c"), update("b", "c"), update("c", "d")]);
        expect(await durationOf(sim, others)).toBeLessThan(200);
      }
      expect(await blocked).toBeGreaterThan(2_000);
    }),
  );

  test("queue for a range from which each takes the first key", () =>
    inSimulation(async (sim) => {
      const client = sim.client();
      await Promise.all(times(60, (at) => client.kv.put(`k/${at}`, "")));
      const work = async (): Promise<void> => {
        for (let nth = 0; nth < 6; nth += 1) {
          expect((await tracedTransact(client, takeFirst)).attempts).toBeLessThanOrEqual(3);
        }
      };
      await Promise.all(times(10, work));
    }));

  test("do not deadlock if a body awaits one that was started elsewhere", () =>
    inSimulation(async (sim) => {
      const client = sim.client();
      const isFirst = Promise.withResolvers<void>();
      const awaited = isFirst.promise.then(() => client.transact((tx) => increment(tx, "hot")));
      const running = client.transact(async (tx) => {
        await increment(tx, "hot");
        if (tx.attempt === 1) return await asOtherTask(() => client.kv.put("hot", "0"));
        isFirst.resolve();
        return await awaited;
      });
      expect(await durationOf(sim, running)).toBeLessThan(DELAY_MS_MAX);
      expect((await client.kv.get("hot"))?.text).toBe("2");
    }));

  test("report an outage together", () =>
    inSimulation(async (sim) => {
      const client = sim.client();
      const all = Promise.allSettled(times(100, () => client.transact(slowly(client, 100))));
      await sim.sleep("1s");
      sim.partition(client, "all");
      expect(await durationOf(sim, all)).toBeLessThan(30_000);
      sim.heal();
    }));
});

test("ten times as many clients on one key make about ten times as many requests", async () => {
  const callsEach: number[] = [];
  for (const count of [20, 200]) {
    await inSimulation(async (sim) => {
      const clients = times(count, () => sim.client());
      const calls = callCounter(...clients);
      await Promise.all(clients.map((client) => client.transact(slowly(client, 40))));
      callsEach.push(calls() / count);
    });
  }
  expect(callsEach[1]).toBeLessThan(1.5 * callsEach[0]!);
}, 120_000);

describe("concurrent additions to a counter", () => {
  test("share a commit, and each gets its own value, block or error", () =>
    inSimulation(async (sim) => {
      const client = sim.client();
      const cancel = new AbortController();
      const results = Promise.allSettled([
        client.counter("n").add(),
        client.counter("n").add(Number.MAX_SAFE_INTEGER),
        client.counter("n").add(100, { signal: cancel.signal }),
        client.counter("n").block(10),
        client.counter("n").add(-2),
      ]);
      await sim.sleep(0.1);
      cancel.abort();
      expect(await results).toMatchObject([
        { value: 1 },
        { reason: { name: "RangeError" } },
        { reason: { code: "CANCELLED", outcome: "not-applied" } },
        { value: { first: 2, last: 11 } },
        { value: 9 },
      ]);
      expect(await client.kv.get("n")).toMatchObject({ text: "9", version: 1 });
    }));

  test("leave out one that is cancelled while they wait for a turn", () =>
    inSimulation(async (sim) => {
      const counter = sim.client().counter("hot");
      await hangIn(sim.client(), ATTEMPT_IN_TURN);
      const results = await Promise.allSettled([
        counter.add(10, { signal: abortedSoon(sim) }),
        counter.add(),
      ]);
      expect(results).toMatchObject([{ reason: { outcome: "not-applied" } }, { value: 1 }]);
    }));

  test("that time out in an outage are not-applied", () =>
    inSimulation(async (sim) => {
      const counter = sim.client().counter("n");
      await counter.add();
      sim.kill(0);
      await sim.sleep("1s");
      const add = (at: number) => counter.add(1, { timeout: 100 * (at + 1) });
      const results = await Promise.allSettled(times(5, add));
      const reason = { code: "TIMEOUT", outcome: "not-applied" };
      expect(results).toMatchObject(times(5, () => ({ reason })));
      await sim.restart(0);
    }));

  test("outlast an outage in which the first one fails, and can still be cancelled", () =>
    inSimulation(async (sim) => {
      const counter = sim.client({ timeout: "5s", session: { ttl: "60s" } }).counter("n");
      await counter.add();
      sim.kill(0);
      await sim.sleep("1s");
      const first = counter.add(100);
      const cancel = new AbortController();
      const cancelled = counter.add(10, { signal: cancel.signal });
      const others = Promise.allSettled([cancelled, counter.add(), counter.add()]);
      await expect(first).rejects.toMatchObject({ code: "UNAVAILABLE", outcome: "not-applied" });
      cancel.abort();
      await sim.restart(0);
      const reason = { code: "CANCELLED", outcome: "not-applied" };
      expect(await others).toMatchObject([{ reason }, { value: 2 }, { value: 3 }]);
    }));

  test("do not report a range error because of a cached value", () =>
    inSimulation(async (sim) => {
      const client = sim.client();
      const counter = client.counter("n");
      await counter.add(Number.MAX_SAFE_INTEGER);
      await client.kv.put("n", "0");
      expect(await counter.add()).toBe(1);
    }));

  test("are refused if 10,000 are waiting behind the first", () =>
    inSimulation(async (sim) => {
      const counter = sim.client().counter("n");
      const results = await Promise.allSettled(times(10_002, () => counter.add()));
      expect(results.slice(-2)).toMatchObject([
        { value: 10_001 },
        { reason: { code: "LOCAL_QUEUE_FULL" } },
      ]);
    }));
});
