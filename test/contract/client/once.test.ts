// @module-tag jobs
// @module-tag needs/node
// @module-tag needs/servers

import { type Client, op } from "@conclave/client";
import { simulate } from "@conclave/testing";
import { expect, test } from "vitest";
import { clientsOf } from "../../support/client-support.ts";
import { describeEachServer } from "../../support/each-server.ts";

test("a runner that is killed at any step is followed by another, which knows that it is a retry", async () => {
  await simulate({ members: 1, seed: 1 }, async (sim) => {
    for (let step = 0; step < 20; step += 1) {
      const [one, two] = [sim.client(), sim.client()];
      const runs: string[] = [];
      const call = (client: Client, who: string) =>
        client.once(`job-${step}`, async (run) => {
          runs.push(`${who} ${run.attempt}`);
          await sim.sleep(8, client);
          return who;
        });
      void call(one, "one").catch(() => {});
      await sim.sleep(2 * step);
      await sim.pause(one); // permanently
      const result = await call(two, "two");
      // Either it had recorded completion, or the other runner did the work, as a further attempt if the first had started.
      expect(result).toBe(runs.length === 1 && runs[0] === "one 1" ? "one" : "two");
      if (result === "two" && runs.length === 2) expect(runs).toEqual(["one 1", "two 2"]);
      expect(await sim.client().once(`job-${step}`, () => "again")).toBe(result);
    }
  });
}, 60_000);

describeEachServer(
  "SDK once",
  (server) => {
    const clients = clientsOf(server);

    test("runs one of many functions, and returns its result to all callers", async () => {
      const all = await Promise.all([clients.connect(), clients.connect(), clients.connect()]);
      let runs = 0;
      const results = await Promise.all(
        all.flatMap((client) =>
          Array.from({ length: 4 }, () =>
            client.once("migrate/42", async (run) => {
              runs += 1;
              expect(run.attempt).toBe(1);
              return { rows: 7n };
            }),
          ),
        ),
      );
      expect(runs).toBe(1);
      expect(results).toEqual(Array(12).fill({ rows: 7n }));
      expect(await all[0]!.once("migrate/42", async () => ({ rows: 8n }))).toEqual({ rows: 7n });
    });

    test("a function that returns nothing is remembered too", async () => {
      const client = await clients.connect();
      let runs = 0;
      const body = async () => {
        runs += 1;
      };
      expect(await client.once("set-up", body)).toBeUndefined();
      expect(await client.once("set-up", body)).toBeUndefined();
      expect(runs).toBe(1);
    });

    test("a failure reaches the waiters, and a later call tries again", async () => {
      const [one, two] = [await clients.connect(), await clients.connect()];
      let begin = () => {};
      const begun = new Promise<void>((resolve) => {
        begin = resolve;
      });
      let fail = () => {};
      const failing = new Promise<void>((_, reject) => {
        fail = () => reject(new Error("no such column"));
      });
      const first = one.once("migrate", async () => {
        begin();
        await failing;
      });
      await begun;
      const second = two.once("migrate", async () => "not run");
      second.catch(() => {}); // Checked after the first.
      await expect.poll(async () => (await two.locks.query("")).pending.length).toBe(1);
      fail();
      await expect(first).rejects.toThrow("no such column");
      await expect(second).rejects.toMatchObject({ code: "ABORTED", outcome: "unknown" });
      await expect(second).rejects.toThrow(/"migrate" failed in attempt 1.*no such column/);
      expect(await two.once("migrate", (run) => run.attempt)).toBe(2);
    });

    test("a failing function is retried up to its limit", async () => {
      const client = await clients.connect();
      const attempts: number[] = [];
      const fences: number[] = [];
      const result = await client.once(
        "flaky",
        async (run) => {
          attempts.push(run.attempt);
          fences.push(run.fence.revision);
          if (run.attempt < 3) throw new Error("not yet");
          return "done";
        },
        { retries: 2, backoff: 1 },
      );
      expect(result).toBe("done");
      expect(attempts).toEqual([1, 2, 3]);
      expect(fences).toEqual([...new Set(fences)].sort((a, b) => a - b));
    });

    test("writes that accompany the result are committed with it", async () => {
      const client = await clients.connect();
      await client.once("seed", async (run) => run.commitWith(op.put("seeded", "yes")));
      const [record] = (await client.kv.getAll("conclave.jobs/once/")).items;
      expect(record?.modRevision).toBe((await client.kv.get("seeded"))?.modRevision);
    });

    test("a result that cannot be stored is reported to its caller, and the function is not run again", async () => {
      const client = await clients.connect();
      let runs = 0;
      const large = async () => {
        runs += 1;
        return "x".repeat(600_000);
      };
      await expect(client.once("large", large)).rejects.toThrow(
        /done, but its result has 600002 bytes; at most 524288 are kept/,
      );
      expect(await client.once("large", large)).toBeUndefined();
      expect(runs).toBe(1);
    });

    test("a result is forgotten when it expires", async () => {
      const client = await clients.connect();
      const startedMs = performance.now();
      expect(await client.once("short", () => 1, { keep: "1s" })).toBe(1);
      const again = () => client.once("short", () => 2, { keep: "1s" });
      await expect.poll(again, { timeout: 30_000, interval: 500 }).toBe(2);
      expect(performance.now() - startedMs).toBeGreaterThanOrEqual(1_000);
    });

    test("a caller that cancels aborts its function, and another caller takes over", async () => {
      const [one, two] = [await clients.connect(), await clients.connect()];
      const stop = new AbortController();
      let begin = () => {};
      const hasBegun = new Promise<void>((resolve) => {
        begin = resolve;
      });
      const impatient = one.once(
        "long",
        (run) =>
          new Promise((_, reject) => {
            run.signal.addEventListener("abort", () => reject(run.signal.reason));
            begin();
          }),
        { signal: stop.signal },
      );
      await hasBegun;
      setTimeout(() => stop.abort(), 100); // while the other waits
      const patient = two.once("long", (run) => run.attempt);
      await expect(impatient).rejects.toThrow();
      expect(await patient).toBe(2);
    });

    test("a function that exceeds the timeout is abandoned, and the timeout also ends a wait", async () => {
      const { client: one, clock } = await clients.connectSkipping();
      const two = await clients.connect();
      const hung = one.once(
        "hung",
        (run) =>
          new Promise((_, reject) => {
            run.signal.addEventListener("abort", () => reject(run.signal.reason));
          }),
        { timeout: "1m" },
      );
      hung.catch(() => {});
      await expect.poll(async () => (await two.locks.query("")).held.length).toBe(1);
      await expect(two.once("hung", () => 1, { timeout: 100 })).rejects.toMatchObject({
        code: "TIMEOUT",
      });
      clock.advance(60_000);
      await expect(hung).rejects.toMatchObject({ code: "TIMEOUT" });
    });

    test("invalid arguments are rejected by name", async () => {
      const client = await clients.connect();
      await expect(client.once("", () => 1)).rejects.toThrow(/name must be a non-empty string/);
      await expect(client.once("\ud800", () => 1)).rejects.toThrow(/name has a lone surrogate/);
      await expect(client.once("a", { retries: 1 } as never)).rejects.toThrow(/body must be/);
      await expect(client.once("a", () => 1, { retries: -1 })).rejects.toThrow(/retries must be/);
      await expect(client.once("a", () => 1, { keep: "10" as never })).rejects.toThrow(
        /keep must be/,
      );
    });
  },
  { sizes: [1, 3] },
);

test("functions that lose their lock and then return do not take turns forever", async () => {
  await simulate({ members: 1, seed: 1 }, async (sim) => {
    let starts = 0;
    const calls = [sim.client(), sim.client()].map((client) =>
      client.once("migrate", async () => {
        if (++starts > 6) throw new Error("started again");
        await sim.pause(client, "15s");
        await sim.sleep("15s");
      }),
    );
    const ends = await Promise.allSettled(calls);
    const results = ends.map((end) => (end.status === "rejected" ? end.reason.code : "done"));
    expect(results.sort()).toEqual(["LOCK_LOST", "done"]);
  });
});

test("a function that blocks its process and then throws is not started forever", async () => {
  await simulate({ members: 1, seed: 1 }, async (sim) => {
    const client = sim.client();
    const migrate = async ({ attempt }: { readonly attempt: number }): Promise<string> => {
      if (attempt > 5) return "started again";
      await sim.pause(client, "15s"); // As execSync does.
      await sim.sleep("15s");
      throw new Error(`failed in attempt ${attempt}`);
    };
    await expect(client.once("migrate", migrate)).rejects.toThrow("failed in attempt 5");
    expect(await client.once("migrate", migrate)).toBe("started again");
  });
});
