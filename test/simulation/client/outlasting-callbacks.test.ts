// @module-tag shutdown
// @module-tag needs/cpu

/** Callbacks that still run when their client has closed, or when both periods of a shutdown are over. */
import type { Client, Lock } from "@conclave/client";
import { type Simulation, simulate } from "@conclave/testing";
import { describe, expect, onTestFinished, test, vi } from "vitest";

type Body = (held: { readonly lost: AbortSignal }) => Promise<void>;

const inSimulation = (body: (sim: Simulation) => Promise<void>): Promise<void> =>
  simulate({ members: 1, limit: "1h" }, body);

const untilAborted = (signal: AbortSignal): Promise<void> =>
  new Promise((resolve) => signal.addEventListener("abort", () => resolve()));

function shutdownWarnings(): () => string[] {
  const spy = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
  onTestFinished(() => spy.mockRestore());
  return () => spy.mock.calls.map(([text]) => String(text)).filter((it) => it.includes("grace"));
}

const STARTS: Record<string, (client: Client, body: Body) => Promise<unknown>> = {
  "a lock": (client, body) => client.locks.request("work", body),
  "a retained lock": (client, body) => client.locks.request("work", { retain: "1s" }, body),
  "a leader": (client, body) => client.election("work").lead(body),
  "a shard": (client, body) => client.shards("work", { count: 1 }).run(body, { settle: 0 }),
  once: (client, body) => client.once("work", body),
  "a queue's job": async (client, body) => {
    await client.queue("work").add(1, { id: "only" });
    client.queue("work").work(body);
  },
};

/** Runs `body` in a client that then closes, beside another client that waits for the same work. */
async function closeUnder(sim: Simulation, kind: string, body: Body, stallLimit?: "1m") {
  const [leaving, other] = [sim.client({ session: { stallLimit } }), sim.client()];
  const state = { hasSuccessor: false, leaving, other };
  STARTS[kind]!(leaving, body).catch(() => {});
  await sim.sleep("15s");
  STARTS[kind]!(other, ({ lost }) => {
    state.hasSuccessor = true;
    return untilAborted(lost);
  }).catch(() => {});
  await sim.sleep("100ms");
  await leaving.close();
  return state;
}

describe.each(Object.keys(STARTS))("after close, %s", (kind) => {
  test("is kept until its callback ends, and the client then disconnects", async () => {
    await inSimulation(async (sim) => {
      const done = Promise.withResolvers<void>();
      const state = await closeUnder(sim, kind, () => done.promise);
      await sim.sleep("4m");
      expect([state.hasSuccessor, state.leaving.session.state]).toEqual([false, "held"]);
      done.resolve();
      await sim.sleep("2s");
      expect(state.leaving.connection.state).toBe("closed");
    });
  });

  test.each([
    { stallLimit: undefined, limitMs: 300_000 },
    { stallLimit: "1m", limitMs: 60_000 },
  ] as const)("is lost after $limitMs ms, before its successor starts", async (row) => {
    await inSimulation(async (sim) => {
      let hadSuccessor: boolean | undefined;
      const body: Body = async ({ lost }) => {
        await untilAborted(lost);
        hadSuccessor = state.hasSuccessor;
      };
      const state = await closeUnder(sim, kind, body, row.stallLimit);
      await sim.sleep(row.limitMs - 1_000);
      expect(hadSuccessor).toBeUndefined();
      await sim.sleep("40s");
      expect([hadSuccessor, state.hasSuccessor]).toEqual([false, true]);
    });
  });

  test("is released by a later close with a grace of 0", async () => {
    await inSimulation(async (sim) => {
      const state = await closeUnder(sim, kind, ({ lost }) => untilAborted(lost));
      await state.leaving.close({ grace: 0 });
      expect(state.leaving.connection.state).toBe("closed");
      expect(state.leaving.session.state).toBe("lost");
    });
  });

  // A queue's worker does not watch its key; each of its writes checks it.
  test.skipIf(kind === "a queue's job")("is lost at once if its key is deleted", async () => {
    await inSimulation(async (sim) => {
      let signal: AbortSignal | undefined;
      const { leaving, other } = await closeUnder(sim, kind, ({ lost }) => {
        signal = lost;
        return untilAborted(lost);
      });
      await sim.sleep("1m");
      const { items } = await other.kv.getAll({ prefix: "" });
      for (const { key, leaseId } of items) {
        if (leaseId === leaving.session.leaseId) await other.kv.delete(key);
      }
      await sim.sleep("200ms");
      expect(signal?.reason).toMatchObject({ reason: "deleted" });
    });
  });
});

test("a shard that hangs after close keeps neither the other shards nor the planner", async () => {
  await inSimulation(async (sim) => {
    const [leaving, other] = [sim.client(), sim.client()];
    const slow = async ({ id, signal }: { id: string; signal: AbortSignal }): Promise<void> => {
      await untilAborted(signal);
      await (id === "0" ? new Promise(() => {}) : sim.sleep("20s"));
    };
    leaving
      .shards("work", { count: 4 })
      .run(slow)
      .catch(() => {});
    await sim.sleep("15s");
    await leaving.close();
    const owned: string[] = [];
    void other.shards("work", { count: 4 }).run((shard) => {
      owned.push(shard.id);
      return shard.until();
    });
    await sim.sleep("40s");
    expect(owned.sort()).toEqual(["1", "2", "3"]);
  });
});

describe("after the second period", () => {
  /** Runs steps under a lock that is granted in the first period, until one is refused. */
  async function deploy(sim: Simulation, stepMs: number, before: (client: Client) => void) {
    const client = sim.client();
    const steps = { started: 0, ended: 0 };
    const step = async (): Promise<void> => {
      steps.started += 1;
      await sim.sleep(stepMs);
      steps.ended += 1;
    };
    const bill = async (_: Lock): Promise<never> => {
      for (;;) await client.locks.request("account", step);
    };
    const job = client.locks.request("job", async () => {
      await sim.sleep("2s");
      await client.locks.request("tenant", bill);
    });
    job.catch(() => {});
    await sim.sleep("1s");
    before(client);
    const startedMs = sim.nowMs;
    await client.close({ grace: "10s" });
    return { ...steps, tookMs: sim.nowMs - startedMs, client };
  }

  test.each([400, 4_400])("a step of %i ms finishes, and everything is released", async (ms) => {
    const warned = shutdownWarnings();
    await inSimulation(async (sim) => {
      const { started, ended, tookMs, client } = await deploy(sim, ms, () => {});
      expect([ended, warned(), client.connection.state]).toEqual([started, [], "closed"]);
      expect(tookMs).toBeLessThan(20_100 + ms);
    });
  });

  test("a step is cut after 5 s, and a warning names it", async () => {
    const warned = shutdownWarnings();
    await inSimulation(async (sim) => {
      const { started, ended, tookMs } = await deploy(sim, 9_000, () => {});
      expect([started - ended, warned()]).toEqual([1, [expect.stringContaining('"account"')]]);
      expect(tookMs).toBeCloseTo(25_000, -2);
    });
  });

  test("the wait for a step and an outage together take no more than 6 s", async () => {
    shutdownWarnings();
    await inSimulation(async (sim) => {
      const cutOff = (client: Client) =>
        void sim.sleep("23s").then(() => sim.partition(client, "all"));
      const { started, ended, tookMs } = await deploy(sim, 4_600, cutOff);
      expect(ended).toBe(started);
      expect(tookMs).toBeLessThanOrEqual(26_000);
    });
  });
});

test("a shard that finishes in the second period causes no warning", async () => {
  const warned = shutdownWarnings();
  await inSimulation(async (sim) => {
    const client = sim.client();
    const running = client.shards("work", { count: 1 }).run(async (shard) => {
      await shard.until();
      await sim.sleep("7s");
    });
    await sim.sleep("15s");
    await Promise.all([client.close({ grace: "5s" }), running]);
  });
  expect(warned()).toEqual([]);
});

test("close names only its public option in an error", async () => {
  await inSimulation(async (sim) => {
    const client = sim.client();
    expect(() => client.close(5 as never)).toThrow(/^options must be { grace }/);
    expect(() => client.close({ wait: 5 } as never)).toThrow(/expected one of grace$/);
  });
});
