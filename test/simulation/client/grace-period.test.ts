// @module-tag shutdown
// @module-tag needs/cpu

/** What work in progress can do after a shutdown has asked it to stop. */
import { once } from "node:events";
import { type Client, op } from "@conclave/client";
import { Redlock } from "@conclave/client/redlock";
import { simulate } from "@conclave/testing";
import { afterEach, describe, expect, test, vi } from "vitest";

afterEach(() => vi.restoreAllMocks());

type Body = (holder: {
  readonly signal: AbortSignal;
  readonly lost?: AbortSignal;
}) => Promise<void>;
type Start = (client: Client, body: Body) => Promise<unknown>;

const JOBS: Record<string, Start> = {
  once: (client, body) => client.once("job", body),
  schedule: (client, body) =>
    client.schedule("job", "0 3 1 1 *", body, { timezone: "UTC" }).runNow(),
  async queue(client, body) {
    await client.queue("jobs").add(1, { id: "job" });
    client.queue("jobs").work(body);
  },
};
const HOLDERS: Record<string, Start> = {
  ...JOBS,
  lock: (client, body) => client.locks.request("outer", body),
  redlock: (client, body) =>
    new Redlock([client]).using(["outer"], 5_000, (signal) => body({ signal })),
};
const ENDLESS: Record<string, Start> = {
  leader: (client, body) => client.election("relay").lead(body),
  shard: (client, body) => client.shards("feeds", { count: 1 }).run(body),
};

const codeOf = (call: Promise<unknown>) =>
  call.then(
    () => "done",
    ({ code }) => code,
  );

function untilRunning(start: Start, client: Client, body: Body): Promise<void> {
  const running = Promise.withResolvers<void>();
  start(client, (holder) => {
    running.resolve();
    return body(holder);
  }).catch(running.reject);
  return running.promise;
}

test.each(Object.entries(HOLDERS))(
  "the callback of a %s can use the whole client, while other work is refused",
  (_, start) =>
    simulate({ members: 1 }, async (sim) => {
      const [client, other] = [sim.client(), sim.client()];
      const taken = await other.locks.acquire("taken");
      const steps = [
        () => client.locks.request("taken", ({ signal }) => client.sleep(10, { signal })),
        () => client.locks.request("a", { retain: "1s" }, ({ signal }) => signal.throwIfAborted()),
        () => client.locks.tryFor("seat", "1m"),
        () => client.once("inner", ({ signal }) => signal.throwIfAborted()),
        () => client.barrier("open").wait(),
        () => client.barrier("alone", { parties: 1 }).arriveAndWait(),
        () => new Redlock([client]).using(["b"], 5_000, async (signal) => signal.throwIfAborted()),
      ];
      const results: string[] = [];
      await untilRunning(start, client, async () => {
        for (const step of steps) results.push(await codeOf(step()));
      });
      const waiting = codeOf(client.locks.acquire("taken"));
      await sim.sleep(100);
      const closing = client.close({ grace: "20s" });
      expect([await waiting, await codeOf(client.locks.try("free"))]).toEqual(["CLOSED", "CLOSED"]);
      await taken.release();
      await closing;
      expect(results).toEqual(steps.map(() => "done"));
    }),
);

describe.each(Object.entries(ENDLESS))("a %s", (_, start) => {
  test.each(["free", "taken"])("that keeps requesting a %s lock stops between sections", (name) =>
    simulate({ members: 1 }, async (sim) => {
      const client = sim.client();
      await sim.client().locks.acquire("taken");
      const warn = vi.spyOn(process, "emitWarning");
      let unfinished = 0;
      const section = async () => {
        unfinished += 1;
        await sim.sleep(700);
        unfinished -= 1;
      };
      await untilRunning(start, client, async () => {
        for (;;) await client.locks.request(name, section);
      });
      await sim.sleep("1s");
      const closed = codeOf(client.close({ grace: "3s" }));
      expect([await Promise.race([closed, sim.sleep("4s")]), unfinished]).toEqual(["done", 0]);
      expect(warn.mock.calls).toEqual([]);
    }),
  );

  test.each([true, false])("can use the whole client (with its lost signal: %s)", (hasSignal) =>
    simulate({ members: 1 }, async (sim) => {
      const client = sim.client();
      const taken = await sim.client().locks.acquire("taken");
      const check: Body = async ({ signal }) => signal.throwIfAborted();
      const steps: ((options: { signal?: AbortSignal }) => Promise<unknown>)[] = [
        (options) => client.locks.request("taken", options, check),
        (options) => client.locks.request("a", { ...options, reentrant: true }, check),
        (options) => client.locks.tryFor("seat", "1m", options),
        (options) => client.once("inner", check, options),
        (options) => client.barrier("open").wait(options),
        (options) => client.barrier("alone", { parties: 1 }).arriveAndWait(options),
      ];
      const results: string[] = [];
      await untilRunning(start, client, async ({ lost }) => {
        for (const step of steps)
          results.push(await codeOf(step(hasSignal ? { signal: lost! } : {})));
      });
      const closing = client.close({ grace: "20s" });
      await taken.release();
      await closing;
      expect(results).toEqual(steps.map(() => "done"));
    }),
  );
});

test("a lock from acquire admits requests within it, until it is released", () =>
  simulate({ members: 1 }, async (sim) => {
    const client = sim.client();
    const within = await client.locks.acquire("outer");
    const closing = client.close({ grace: "20s" });
    await client.locks.request("inner", { within }, () => {});
    await within.release();
    expect(await codeOf(client.locks.acquire("late", { within }))).toBe("CLOSED");
    await closing;
  }));

test("a task that has outlived its callback is new work", () =>
  simulate({ members: 1 }, async (sim) => {
    const client = sim.client();
    void client.locks.request("slow", () => client.sleep("5s"));
    let late: Promise<string> | undefined;
    await untilRunning(JOBS.queue!, client, async () => {
      late = codeOf(client.sleep("1s").then(() => client.locks.acquire("late")));
    });
    await client.close({ grace: "20s" });
    expect(await late).toBe("CLOSED");
  }));

test("a holder's candidacy ends when the grace period starts, and its wait when it ends", () =>
  simulate({ members: 1 }, async (sim) => {
    const [client, other] = [sim.client(), sim.client()];
    await other.election("taken").campaign();
    const events: string[] = [];
    await untilRunning(HOLDERS.lock!, client, async () => {
      events.push(await codeOf(client.election("taken").lead(() => {})));
      events.push(await codeOf(client.locks.acquire("taken")));
    });
    const closing = client.close({ grace: "2s" });
    await sim.sleep("1s");
    expect(events).toEqual(["done"]);
    await closing;
    expect(events).toEqual(["done", "CLOSED"]);
  }));

test("a lock from acquire admits other requests, but no waiter succeeds it", () =>
  simulate({ members: 1 }, async (sim) => {
    const client = sim.client();
    const acquireLater = () => client.sleep(1).then(() => client.locks.acquire("account"));
    const lock = await acquireLater();
    const waiting = codeOf(acquireLater());
    await sim.sleep(100);
    const closing = client.close({ grace: "20s" });
    expect(await codeOf(client.locks.request("ledger", () => {}))).toBe("done");
    await lock.release();
    expect([await waiting, await codeOf(client.locks.try("free"))]).toEqual(["CLOSED", "CLOSED"]);
    await closing;
  }));

test.each([0, 2_000])("a callback that calls until() after %i ms is stopped at once", (delayMs) =>
  simulate({ members: 1 }, async (sim) => {
    const client = sim.client();
    void client.locks.request("a", (lock) => client.sleep(delayMs).then(() => lock.until()));
    await sim.sleep("1s");
    const startedMs = sim.nowMs;
    await client.close({ grace: "20s" });
    expect(sim.nowMs - startedMs).toBeLessThan(delayMs + 500);
  }),
);

describe("the end of the first period", () => {
  test.each([
    ["has finished", 2, 10_000],
    ["is inside a section", 100, 12_000],
  ])("waits no longer for an unrelated lock if a job %s", (_, count, expectedMs) =>
    simulate({ members: 1 }, async (sim) => {
      const client = sim.client();
      await client.locks.acquire("never released");
      await untilRunning(JOBS.queue!, client, async () => {
        for (let at = 0; at < count; at += 1)
          await client.locks.request("a", () => client.sleep("3s"));
      });
      const startedMs = sim.nowMs;
      await client.close({ grace: "10s" });
      expect(sim.nowMs - startedMs).toBeCloseTo(expectedMs, -3);
    }),
  );

  test("is followed by only one more period for a section that does not end", () =>
    simulate({ members: 1 }, async (sim) => {
      const client = sim.client();
      await untilRunning(JOBS.once!, client, () =>
        client.locks.request("a", () => client.sleep("1h")),
      );
      const startedMs = sim.nowMs;
      await client.close({ grace: "10s" });
      expect(sim.nowMs - startedMs).toBeCloseTo(20_000, -3);
    }));

  test.each<[string, Start]>([
    ["lock", (client, body) => client.locks.request("inner", body)],
    ["once", (client, body) => client.once("inner", body)],
  ])("lets a job finish in its last %s", (_, section) =>
    simulate({ members: 1 }, async (sim) => {
      const client = sim.client();
      await untilRunning(JOBS.once!, client, async () => {
        await client.sleep("1s");
        await section(client, () => client.sleep(1_500));
      });
      await client.close({ grace: "2s" });
      await sim.client().once("job", () => expect.unreachable("it is done"));
    }),
  );

  test.each<[string, Start]>([
    ["lock", (client, body) => client.locks.request("inner", body)],
    ["once", (client, body) => client.once("inner", body)],
    ["redlock", HOLDERS.redlock!],
    [
      "lock from acquire",
      async (client, body) => {
        await using lock = await client.locks.acquire("inner");
        await body(lock);
      },
    ],
    [
      "lock from try",
      async (client, body) => {
        await using lock = await client.locks.try("inner");
        await body(lock!);
      },
    ],
    [
      "redlock from acquire",
      async (client, body) => {
        const lock = await new Redlock([client]).acquire(["inner"], 60_000);
        await body(new AbortController());
        await lock.release();
      },
    ],
  ])("grants a further lock to a %s that began within it, but not to its job", (_, section) =>
    simulate({ members: 1 }, async (sim) => {
      const client = sim.client();
      const results: string[] = [];
      const record = async () => {
        const request = client.locks.request("ledger", ({ signal }) => signal.throwIfAborted());
        results.push(await codeOf(request));
      };
      await untilRunning(JOBS.queue!, client, async () => {
        await client.sleep("9s");
        await section(client, () => client.sleep("2s").then(record));
        await record();
      });
      await client.close({ grace: "10s" });
      expect(results).toEqual(["done", "CLOSED"]);
    }),
  );

  test.each<[string, Start]>([
    ["lock", (client, body) => client.locks.request("inner", body)],
    ["redlock", HOLDERS.redlock!],
    [
      "lock from acquire",
      async (client, body) => {
        await client.sleep(1);
        await using lock = await client.locks.acquire("inner");
        await body(lock);
      },
    ],
  ])("refuses a task of a job while another holds a late %s", (_, section) =>
    simulate({ members: 1 }, async (sim) => {
      const client = sim.client();
      let result = "";
      await untilRunning(JOBS.queue!, client, async () => {
        await client.sleep("9s");
        const running = section(client, () => client.sleep("3s"));
        result = await codeOf(client.sleep("2s").then(() => client.locks.acquire("next")));
        await running;
      });
      await client.close({ grace: "10s" });
      expect(result).toBe("CLOSED");
    }),
  );

  test.each([...Object.entries(JOBS), ...Object.entries(ENDLESS)])(
    "starts no section in the concurrent tasks of a %s that use acquire, and lets each finish",
    (_, start) =>
      simulate({ members: 1 }, async (sim) => {
        const client = sim.client();
        const open = new Set<number>();
        const startsMs: number[] = [];
        await untilRunning(start, client, async ({ lost }) => {
          const options = { signal: lost! };
          const task = async (id: number) => {
            for (;;) {
              await using _lock = await client.locks.acquire(`account-${id}`, options);
              open.add(id);
              startsMs.push(sim.nowMs);
              await client.sleep(3_500 + id * 300);
              await client.locks.request("ledger", options, () => {});
              await client.sleep("3s");
              open.delete(id);
            }
          };
          await Promise.allSettled([0, 1, 2].map(task));
        });
        await sim.sleep(100);
        const graceEndMs = sim.nowMs + 10_000;
        await client.close({ grace: "10s" });
        expect([[...open], startsMs.length]).toEqual([[], 6]);
        expect(Math.max(...startsMs)).toBeLessThan(graceEndMs);
      }),
  );

  test("grants no further permit to a job that acquires one for each of its tasks", () =>
    simulate({ members: 1 }, async (sim) => {
      const client = sim.client();
      const events: string[] = [];
      await untilRunning(JOBS.queue!, client, async () => {
        for (;;) {
          const permit = await client.locks.acquire("pool", { permits: 1, of: 2 });
          events.push("began");
          const task = client.sleep("7s").then(() => events.push("ended"));
          task.then(() => permit.release()).catch(() => {});
        }
      });
      await sim.sleep(100);
      await client.close({ grace: "10s" });
      expect(events.toSorted()).toEqual([...Array(4).fill("began"), ...Array(4).fill("ended")]);
    }));

  test("grants a further lock under a lock from acquire that was requested before the shutdown", () =>
    simulate({ members: 1 }, async (sim) => {
      const client = sim.client();
      const taken = await sim.client().locks.acquire("account");
      let result = "";
      await untilRunning(JOBS.queue!, client, async () => {
        await using _lock = await client.locks.acquire("account");
        await client.sleep("3s");
        result = await codeOf(client.locks.request("ledger", () => {}));
      });
      const closing = client.close({ grace: "10s" });
      await sim.sleep("9s");
      await taken.release();
      await closing;
      expect(result).toBe("done");
    }));

  test("stops a section that waits for another process in time to keep its job", () =>
    simulate({ members: 1 }, async (sim) => {
      const client = sim.client();
      await sim.client().locks.acquire("taken");
      await untilRunning(JOBS.queue!, client, async () => {
        await codeOf(client.locks.request("a", () => client.locks.acquire("taken")));
      });
      const startedMs = sim.nowMs;
      await client.close({ grace: "10s" });
      expect(sim.nowMs - startedMs).toBeCloseTo(20_000, -3);
      const { waiting, delayed } = await sim.client().queue("jobs").counts();
      expect(waiting + delayed).toBe(1);
    }));

  test("does not count as a failure of a job that started within it", () =>
    simulate({ members: 1 }, async (sim) => {
      const client = sim.client();
      await untilRunning(HOLDERS.lock!, client, () =>
        client.once("inner", async () => {
          for (;;) await client.locks.request("a", () => client.sleep(700));
        }),
      );
      const closing = client.close({ grace: "2s" });
      await sim.sleep("1s");
      expect(await sim.client().once("inner", ({ attempt }) => attempt)).toBe(2);
      await closing;
    }));
});

describe("a graceful close", () => {
  test.each<[string, (client: Client) => Promise<unknown>]>([
    ["put", (client) => client.kv.put("key", "")],
    ["get", (client) => client.kv.get("key")],
    ["txn", (client) => client.txn().then(op.put("key", "")).commit()],
    [
      "transact",
      (client) => client.transact(async (tx) => tx.put("key", `${await tx.get("key")}`)),
    ],
    ["counter", (client) => client.counter("count").add()],
    ["queue", (client) => client.queue("jobs").add(1, { delay: "1s" })],
    ["limiter", (client) => client.limiter("logins", { rate: 5, per: "1m" }).take()],
    ["latch", (client) => client.latch("ready", { count: 5 }).countDown()],
    ["shards", (client) => client.shards("tenants", { ids: [] }).addIds(["acme"])],
  ])("finishes the earlier calls of a new client: %s", (_, call) =>
    simulate({ members: 1 }, async (sim) => {
      const client = sim.client();
      const results = Promise.all([1, 2, 3].map(() => codeOf(call(client))));
      await client.close({ grace: "20s" });
      expect(await results).toEqual(["done", "done", "done"]);
    }),
  );

  /** Each prepares a call, and returns the function that makes it. */
  const PREPARED: Record<string, (client: Client) => Promise<() => Promise<unknown>>> = {
    "leases.grant": async (client) => () => client.leases.grant("1m"),
    async "leases.keepAliveOnce"(client) {
      const { leaseId } = await client.leases.grant("1m");
      return () => client.leases.keepAliveOnce(leaseId);
    },
    async forgetOnce(client) {
      await client.once("job", () => 1);
      return async () => expect(await client.forgetOnce("job")).toBe(true);
    },
    async "schedule.runs"(client) {
      const schedule = client.schedule("job", "0 3 1 1 *", () => {}, { timezone: "UTC" });
      return () => schedule.runs();
    },
    removeSchedule: async (client) => () => client.removeSchedule("job"),
    "election.leader": async (client) => () => client.election("relay").leader(),
    "election.candidates": async (client) => () => client.election("relay").candidates(),
    "queue.counts": async (client) => () => client.queue("jobs").counts(),
    "queue.pause": async (client) => () => client.queue("jobs").pause(),
    "queue.resume": async (client) => () => client.queue("jobs").resume(),
    async "timedLock.verify"(client) {
      const lock = await client.locks.acquireFor("seat", "1m");
      return () => lock.verify();
    },
    async "timedLock.kv.put"(client) {
      const lock = await client.locks.acquireFor("seat", "1m");
      return () => lock.kv.put("state/seat", "");
    },
  };

  test.each(Object.entries(PREPARED))("finishes an earlier %s on a slow network", (_, prepare) =>
    simulate({ members: 1 }, async (sim) => {
      const client = sim.client();
      const call = await prepare(client);
      sim.delay(client, 100);
      const events: string[] = [];
      client.context.lifecycle.finished.addEventListener("abort", () => events.push("finished"));
      const ended = codeOf(call()).then((code) => events.push(code));
      await Promise.all([client.close({ grace: "20s" }), ended]);
      expect(events).toEqual(["done", "finished"]);
    }),
  );

  test("does not delay the failure of a leader until earlier calls have ended", () =>
    simulate({ members: 1 }, async (sim) => {
      const client = sim.client();
      const fail: Body = async ({ signal }) => {
        await once(signal, "abort");
        throw new Error("failed");
      };
      const leading = client.election("relay").lead(fail, { onError: "throw" });
      await sim.sleep("1s");
      const call = client.transact(() => client.sleep("3s"));
      const startedMs = sim.nowMs;
      const closing = client.close({ grace: "20s" });
      await expect(leading).rejects.toThrow("failed");
      expect(sim.nowMs - startedMs).toBeLessThan(1_000);
      await Promise.all([call, closing]);
    }));

  test("refuses a later forgetOnce", () =>
    simulate({ members: 1 }, async (sim) => {
      const client = sim.client();
      await untilRunning(HOLDERS.lock!, client, () => client.sleep("1s"));
      const closing = client.close({ grace: "20s" });
      expect(await codeOf(client.forgetOnce("job"))).toBe("CLOSED");
      await closing;
    }));

  test("does not wait for later calls", () =>
    simulate({ members: 1 }, async (sim) => {
      const client = sim.client();
      const write = async () => {
        for (;;) await client.kv.put("key", "");
      };
      void Promise.allSettled([write(), write()]);
      const startedMs = sim.nowMs;
      await client.close({ grace: "20s" });
      expect(sim.nowMs - startedMs).toBeLessThan(500);
    }));

  test.each<[string, number, (client: Client) => unknown]>([
    ["a put", 2_000, (client) => client.kv.put("key", "", { timeout: "1h" })],
    ["a mirror", 0, (client) => client.mirror("config/")],
    ["an observer", 0, (client) => client.election("relay").observe().next()],
    ["a schedule", 0, (client) => client.schedule("job", "* * * * *", () => {})],
    ["a shard worker", 0, (client) => client.shards("feeds", { count: 1 }).run(() => {})],
    ["a barrier", 0, (client) => client.barrier("open").wait()],
  ])("in an outage gives %s %i ms", (_, expectedMs, start) =>
    simulate({ members: 1 }, async (sim) => {
      const client = sim.client();
      sim.partition(client, "all");
      void Promise.allSettled([start(client)]);
      await sim.sleep(100);
      const startedMs = sim.nowMs;
      await client.close({ grace: "2s" });
      expect(sim.nowMs - startedMs).toBeCloseTo(expectedMs, -2);
    }),
  );
});

describe.each(Object.entries(JOBS))("a job of %s", (_, start) => {
  type Work = (job: Parameters<Body>[0], client: Client) => Promise<unknown>;

  test.each<[string, number, Work]>([
    ["finishes within grace", 1, ({ signal }, client) => client.sleep("1s", { signal })],
    ["takes longer, without its signal", 1, (_, client) => client.sleep("3s")],
    ["takes longer, with lost", 1, ({ lost }, client) => client.sleep("3s", { signal: lost })],
    ["returns at its signal", 2, ({ signal }) => once(signal, "abort")],
    [
      "swallows the abort",
      2,
      ({ signal }, client) =>
        Promise.allSettled([client.sleep("1h", { signal: AbortSignal.any([signal]) })]),
    ],
    [
      "returns at the signal of a redlock routine",
      2,
      (_, client) => new Redlock([client]).using(["b"], 5_000, (signal) => once(signal, "abort")),
    ],
    [
      "returns at the signal of an inner lock",
      2,
      (_, client) => client.locks.request("inner", (lock) => lock.until()),
    ],
  ])("that %s starts %i times in a deploy", (_, count, work) =>
    simulate({ members: 1 }, async (sim) => {
      const [client, next] = [sim.client(), sim.client()];
      let starts = 1;
      await untilRunning(start, client, async (job) => void (await work(job, client)));
      await sim.sleep(100);
      await client.close({ grace: "2s" });
      const again = () => {
        starts += 1;
      };
      if (start === JOBS.once) await next.once("job", again);
      else if (start === JOBS.queue) next.queue("jobs").work(again);
      else next.schedule("job", "0 3 1 1 *", again, { timezone: "UTC" });
      await sim.sleep("5s");
      expect(starts).toBe(count);
    }),
  );

  test.each(["returns", "throws"])("has aborted signals after it %s", (end) =>
    simulate({ members: 1 }, async (sim) => {
      vi.spyOn(process, "emitWarning").mockReturnValue();
      const signals: AbortSignal[] = [];
      await untilRunning(start, sim.client(), async ({ signal, lost }) => {
        if (signals.length === 0) signals.push(signal, lost!);
        if (end === "throws") throw new Error("one task has failed");
      });
      await sim.sleep("3s");
      expect(signals.map(({ reason }) => reason?.code)).toEqual(["CLOSED", "CLOSED"]);
    }),
  );
});

describe.each([...Object.entries(HOLDERS), ...Object.entries(ENDLESS)])("a %s", (_, start) => {
  /** Closes under a callback of `workMs`. Times count from the call of `close`. */
  const close = (options: { grace?: number }, workMs: number) =>
    simulate({ members: 1 }, async (sim) => {
      vi.spyOn(process, "emitWarning").mockReturnValue();
      const [client, other] = [sim.client(), sim.client()];
      const work = Promise.withResolvers<void>();
      let signal: AbortSignal;
      await untilRunning(start, client, (holder) => {
        ({ signal } = holder);
        return work.promise;
      });
      const startedMs = sim.nowMs;
      void sim.sleep(workMs).then(() => work.resolve());
      const closing = client.close(options).then(() => sim.nowMs - startedMs);
      const wasAborted = signal!.aborted;
      const isHeld = async () =>
        (await other.kv.getAll({ prefix: "" })).items.some(({ leaseId }) => leaseId !== 0n);
      while (await isHeld()) await sim.sleep(100);
      const releasedMs = sim.nowMs - startedMs;
      return { wasAborted, releasedMs, closedMs: await closing };
    });
  const about = (ms: number) => expect.closeTo(ms, -3);

  test("is asked to stop by a plain close, which waits for its callback", async () => {
    expect(await close({}, 2_000)).toEqual({
      wasAborted: true,
      releasedMs: about(2_000),
      closedMs: about(2_000),
    });
  });

  test.each([
    [{}, 5_000],
    [{ grace: 1_000 }, 2_000],
  ])("that outlasts close(%o) ends with its callback", async (options, closedMs) => {
    expect(await close(options, 6_000)).toMatchObject({
      releasedMs: about(6_000),
      closedMs: about(closedMs),
    });
  });

  test("that outlasts its lease's TTL is released when it ends", async () => {
    expect(await close({}, 60_000)).toMatchObject({ releasedMs: about(60_000) });
  });

  test("is released at once with a grace of 0", async () => {
    expect(await close({ grace: 0 }, 6_000)).toMatchObject({
      releasedMs: about(0),
      closedMs: about(0),
    });
  });
});

test.each([...Object.entries(JOBS), ["lock", HOLDERS.lock!], ["leader", ENDLESS.leader!]] as const)(
  "a %s that awaits close is not waited for",
  (_, start) =>
    simulate({ members: 1 }, async (sim) => {
      const client = sim.client();
      const took = Promise.withResolvers<number>();
      await untilRunning(start, client, async () => {
        const startedMs = sim.nowMs;
        await client.close();
        took.resolve(sim.nowMs - startedMs);
      });
      expect(await took.promise).toBeLessThan(500);
    }),
);

test("a close keeps the locks around and inside a running callback, but no registration", () =>
  simulate({ members: 1 }, async (sim) => {
    const [client, other] = [sim.client(), sim.client()];
    await client.services.register("web", { addr: "10.0.0.1:80" });
    const within = await client.locks.acquire("around");
    void codeOf(
      client.locks.request("outer", { within }, async () => {
        await using _inner = await client.locks.acquire("inner");
        await sim.sleep("1m");
      }),
    );
    await sim.sleep("1s");
    const closing = client.close();
    await sim.sleep("1s");
    expect(await other.kv.count("web/")).toBe(0);
    await closing;
    const { held } = await other.locks.query();
    expect(held.map(({ name }) => name).sort()).toEqual(["around", "inner", "outer"]);
  }));

test("by default, a shard does not move while its callback runs", () =>
  simulate({ members: 1 }, async (sim) => {
    const running = new Set<string>();
    const owners = new Set<Client>();
    let overlaps = 0;
    for (const client of [sim.client(), sim.client()]) {
      void client.shards("feeds", { count: 2 }).run(async ({ id, signal }) => {
        if (running.has(id)) overlaps += 1;
        running.add(id);
        owners.add(client);
        while (!signal.aborted) await client.sleep("90s");
        running.delete(id);
      });
      await sim.sleep("20s");
    }
    await sim.sleep("1m");
    expect([overlaps, owners.size]).toEqual([0, 2]);
  }));
