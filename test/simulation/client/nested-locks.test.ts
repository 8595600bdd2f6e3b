// @module-tag locks
// @module-tag shutdown
// @module-tag needs/cpu

/** Requests inside the body of another request: deadlocks that cannot be proved, and reentrant tasks side by side. */
import type { Client, RequestOptions } from "@conclave/client";
import { type Simulation, simulate } from "@conclave/testing";
import { afterEach, describe, expect, test, vi } from "vitest";

afterEach(() => vi.restoreAllMocks());

/** Runs a simulation, and returns the warnings with this code. */
async function warningsOf(code: string, body: (sim: Simulation) => Promise<unknown>) {
  const emit = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
  await simulate({ members: 1, limit: "10m" }, async (sim) => void (await body(sim)));
  const calls = emit.mock.calls.filter(
    ([, options]) => (options as { code?: string })?.code === code,
  );
  return calls.map(([message]) => String(message));
}

/** Settles from a callback, as p-limit or a stream does, so that no stack trace leads to the caller. */
const queued = <Result>(task: () => Promise<Result>): Promise<Result> =>
  new Promise((resolve, reject) => void task().then((result) => resolve(result), reject));

const nothing = (): void => {};

describe("a wait that may never end", () => {
  const warnings = (body: (sim: Simulation) => Promise<unknown>) =>
    warningsOf("CONCLAVE_DEADLOCK", body);

  test.each<[string, RequestOptions, number]>([
    ["at the server", {}, 1],
    ["in the client's queue", { delay: "2s" }, 1],
    ["with many others", {}, 20],
  ])("%s, for the enclosing lock, is reported once within 10 s", async (_where, options, count) => {
    const seen = await warnings(async (sim) => {
      const { locks } = sim.client();
      const inner = () => queued(() => locks.request("a", nothing));
      locks
        .request("a", options, () => Promise.all(Array.from({ length: count }, inner)))
        .catch(nothing);
      await sim.sleep("10s");
    });
    expect(seen).toEqual([
      expect.stringMatching(/^possible deadlock: .* "a" is waiting for "a"\./),
    ]);
  });

  test.each([
    ["both requests are", queued],
    ["one request is", <Result>(task: () => Promise<Result>) => task()],
  ])("in a cycle of two clients is reported if %s awaited indirectly", async (_title, start) => {
    const seen = await warnings(async (sim) => {
      const cross = ({ locks }: Client, first: string, second: string, way: typeof start) =>
        locks.request(first, async () => {
          await sim.sleep(first === "a" ? "1s" : "20s");
          await way(() => locks.request(second, nothing));
        });
      cross(sim.client(), "a", "b", queued).catch(nothing);
      cross(sim.client(), "b", "a", start).catch(nothing);
      await sim.sleep("30s");
    });
    expect(seen.join()).toContain('"b" is waiting for "a", whose holder is waiting for "b"');
  });

  test("behind a request for several names is reported", async () => {
    const seen = await warnings(async (sim) => {
      const { locks } = sim.client();
      const outer = locks.request("y", async () => {
        await sim.sleep("1s");
        await queued(() => locks.request("x", nothing));
      });
      outer.catch(nothing);
      await sim.sleep(500);
      sim.client().locks.acquire(["x", "y"]).catch(nothing);
      await sim.sleep("11s");
    });
    expect(seen).toEqual([expect.stringContaining('"x", whose holder is waiting for "y"')]);
  });

  test("is not assumed behind a holder of several names that shares the enclosing lock", async () => {
    const seen = await warnings(async (sim) => {
      const { locks } = sim.client();
      const reader = await sim.client().locks.acquire(["x", "y"], { mode: "shared" });
      const outer = locks.request("y", { mode: "shared" }, () => locks.request("x", nothing));
      await sim.sleep("11s");
      await reader.release();
      await outer;
    });
    expect(seen).toEqual([]);
  });

  test("is not refused, because the body may not await it", () =>
    warnings(async (sim) => {
      const { locks } = sim.client();
      let later: Promise<string> | undefined;
      await locks.request("a", async () => {
        later = locks.request("a", () => "later");
        await sim.sleep("1m");
      });
      expect(await later).toBe("later");
    }));

  test("is not assumed for long waits without a cycle, or for one that has ended", async () => {
    const seen = await warnings(async (sim) => {
      const [one, two] = [sim.client(), sim.client()];
      await Promise.all([
        one.locks.request("a", async () => {
          await sim.sleep("1s");
          await queued(() => one.locks.request("b", nothing));
          await sim.sleep("1m");
        }),
        one.locks.request("a", nothing),
        two.locks
          .request("b", () => sim.sleep("20s"))
          .then(() => two.locks.request("b", () => queued(() => two.locks.request("a", nothing)))),
      ]);
    });
    expect(seen).toEqual([]);
  });
});

describe("reentrant requests side by side", () => {
  const reentrant = { reentrant: true } as const;

  test("take turns, at every depth", () =>
    simulate({ members: 1 }, async (sim) => {
      const { locks } = sim.client();
      let balance = 0;
      const twice = (task: () => Promise<unknown>) => () =>
        Promise.all([1, 2].map(() => locks.request("a", reentrant, task)));
      const deposit = async () => {
        const before = balance;
        await sim.sleep(10);
        balance = before + 1;
      };
      await locks.request("a", reentrant, twice(twice(twice(deposit))));
      expect(balance).toBe(8);
    }));

  test("that take turns keep their order when one times out, or leaves a nested request running", () =>
    simulate({ members: 1 }, async (sim) => {
      const { locks } = sim.client();
      const order: string[] = [];
      await locks.request("a", reentrant, async () => {
        await locks.request("a", reentrant, () => {
          void locks.request("a", reentrant, () => sim.sleep("2s").then(() => order.push("first")));
        });
        const impatient = locks.request("a", { ...reentrant, timeout: "1s" }, nothing);
        const last = locks.request("a", reentrant, () => order.push("last"));
        await expect(impatient).rejects.toMatchObject({ code: "TIMEOUT" });
        await last;
      });
      expect(order).toEqual(["first", "last"]);
    }));

  test("never conflict or hang, whatever their names and modes", async () => {
    const kinds = [["a"], ["b"], ["a", "b"]].flatMap((names) =>
      (["shared", "exclusive"] as const).map((mode) => ({ names, mode })),
    );
    type Kind = (typeof kinds)[number];
    const conflict = (one: Kind, other: Kind) =>
      [one.mode, other.mode].includes("exclusive") &&
      one.names.some((name) => other.names.includes(name));
    let ended = 0;
    await simulate({ members: 1 }, async (sim) => {
      const { locks } = sim.client();
      const running = new Set<Kind>();
      const use = async (kind: Kind, enclosing: Kind | null) => {
        const others = [...running].filter((other) => other !== enclosing);
        expect(others.filter((other) => conflict(kind, other))).toEqual([]);
        running.add(kind);
        await sim.sleep(1);
        if (enclosing === null) await nest(kind);
        running.delete(kind);
      };
      const request = async (kind: Kind, enclosing: Kind | null) => {
        await locks
          .request(kind.names, { ...reentrant, mode: kind.mode }, () => use({ ...kind }, enclosing))
          .catch((error) => expect(error).toMatchObject({ code: "FAILED_PRECONDITION" }));
        ended += 1;
      };
      const nest = (enclosing: Kind | null): Promise<unknown> =>
        Promise.all(kinds.map((kind) => request(kind, enclosing)));
      await locks.request(["a", "b"], reentrant, () => nest(null));
    });
    expect(ended).toBe(6 + 36);
  });

  test.each([
    ["for different names", ["a", "b"], "exclusive"],
    ["in shared mode", ["a", "a"], "shared"],
  ] as const)("run side by side %s", (_title, [first, second], mode) =>
    simulate({ members: 1 }, async (sim) => {
      const { locks } = sim.client();
      const produced = Promise.withResolvers<string>();
      const [consumed] = await locks.request(["a", "b"], reentrant, () =>
        Promise.all([
          locks.request(first, { ...reentrant, mode }, () => produced.promise),
          locks.request(second, { ...reentrant, mode, timeout: "1s" }, () => produced.resolve("x")),
        ]),
      );
      expect(consumed).toBe("x");
    }),
  );

  test.each<RequestOptions>([{}, { timeout: "1s" }])(
    "refuse one request of a lasting cycle: %o",
    (options) =>
      simulate({ members: 1 }, async (sim) => {
        const { locks } = sim.client();
        const transfer = (from: string, to: string) =>
          locks
            .request(from, reentrant, async () => {
              await sim.sleep(10);
              return locks.request(to, { ...reentrant, ...options }, () => "done");
            })
            .catch(({ code }) => code);
        const both = () => Promise.all([transfer("a", "b"), transfer("b", "a")]);
        const ends = await locks.request(["a", "b"], reentrant, both);
        expect(ends.sort()).toEqual(["FAILED_PRECONDITION", "done"]);
      }),
  );

  test.each([
    ["begins", 10],
    ["closes", 200],
  ])("all succeed if a request that is not awaited %s a cycle", (_title, afterMs) =>
    simulate({ members: 1 }, async (sim) => {
      const { locks } = sim.client();
      const order: string[] = [];
      const use = (name: string, label: string, body: () => unknown = nothing) =>
        locks.request(name, reentrant, async () => {
          await body();
          order.push(label);
        });
      const first = async () => {
        await sim.sleep(afterMs);
        void use("b", "follow-up");
        await sim.sleep("2s");
      };
      const second = () => sim.sleep(100).then(() => use("a", "nested"));
      await locks.request(["a", "b"], reentrant, () =>
        Promise.all([use("a", "first", first), use("b", "second", second)]),
      );
      expect(order).toEqual(["first", "nested", "second", "follow-up"]);
    }),
  );

  test("start one at a time after the same request", () =>
    simulate({ members: 1 }, async (sim) => {
      const { locks } = sim.client();
      const useB = () => locks.request("b", reentrant, () => sim.sleep("1s"));
      const readA = () => locks.request("a", { ...reentrant, mode: "shared" }, useB);
      const startMs = sim.nowMs;
      await locks.request(["a", "b"], reentrant, () => Promise.all([useB(), readA(), readA()]));
      expect(sim.nowMs - startMs).toBeGreaterThanOrEqual(3_000);
    }));

  test("all finish during the grace period of a shutdown", () =>
    simulate({ members: 1 }, async (sim) => {
      const client = sim.client();
      const book = () => client.locks.request("a", reentrant, () => sim.sleep("1s").then(() => 1));
      const booking = client.locks.request("a", reentrant, () => Promise.all([1, 2, 3].map(book)));
      await sim.sleep(500);
      await client.close({ grace: "10s" });
      expect(await booking).toEqual([1, 1, 1]);
    }));

  test("that wait for their turn do not start once the lock is lost", () =>
    simulate({ members: 1 }, async (sim) => {
      const { locks, kv } = sim.client();
      let hasStarted = false;
      const outer = locks.request("a", reentrant, async (lock) => {
        const first = locks.request("a", reentrant, () => sim.sleep("2s")).catch(nothing);
        const second = locks.request("a", reentrant, () => (hasStarted = true));
        await kv.delete(lock.key);
        await Promise.all([first, second]);
      });
      await expect(outer).rejects.toMatchObject({ code: "LOCK_LOST" });
      expect(hasStarted).toBe(false);
    }));

  test("that take turns and wait for each other are reported as a possible deadlock", async () => {
    const seen = await warningsOf("CONCLAVE_DEADLOCK", async (sim) => {
      const { locks } = sim.client();
      const produced = Promise.withResolvers<void>();
      const tasks = [() => produced.promise, () => produced.resolve()];
      const all = () => Promise.all(tasks.map((task) => locks.request("a", reentrant, task)));
      locks.request("a", reentrant, all).catch(nothing);
      await sim.sleep("10s");
    });
    expect(seen).toHaveLength(1);
  });
});

test.each<[string, RequestOptions, RequestOptions, RegExp]>([
  ["an exclusive lock", {}, {}, /reentrant: true/],
  ["a shared lock", { mode: "shared" }, {}, /, or make the first request exclusive, because/],
  ["permits", { permits: 1, of: 1 }, { permits: 1, of: 1 }, /, or request all the permits/],
])(
  "a task that waits for %s that it holds receives a remedy that works",
  (_what, outer, inner, text) =>
    simulate({ members: 1 }, async (sim) => {
      const { locks } = sim.client();
      const nested = locks.request(
        "a",
        outer,
        async () => await locks.request("a", inner, nothing),
      );
      await expect(nested).rejects.toThrow(text);
    }),
);
