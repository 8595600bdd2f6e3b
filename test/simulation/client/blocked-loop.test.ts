// @module-tag network
// @module-tag needs/cpu

/** To a client without the keep-alive worker, a pause is the same as a blocked event loop. */
import type { Client } from "@conclave/client";
import { Redlock } from "@conclave/client/redlock";
import { type Simulation, simulate } from "@conclave/testing";
import { expect, test } from "vitest";
import { RECIPE_USES } from "../../support/recipe-uses.ts";

const ONE_MEMBER = { members: 1, seed: 1 };

/** Its round trips take longer than a late timer waits. */
function distantClient(sim: Simulation): Client {
  const client = sim.client({ session: { ttl: "1m" } });
  sim.delay(client, "60ms");
  return client;
}

const outcomeOf = (work: Promise<unknown>): Promise<unknown> =>
  work.then(
    () => "done",
    (error: unknown) => error,
  );

test.each(Object.entries(RECIPE_USES))("%s survives a block of 8 s at any step", async (_, use) => {
  await simulate(ONE_MEMBER, async (sim) => {
    let hasEnded = false;
    for (let atMs = 0; !hasEnded; atMs += 100) {
      await using client = distantClient(sim);
      const outcome = outcomeOf(use(client, `name-${atMs}`));
      hasEnded = atMs > 0 && (await Promise.race([outcome, sim.sleep(atMs)])) !== undefined;
      await sim.pause(client, "8s");
      expect(await outcome, `at ${atMs} ms`).toBe("done");
    }
  });
});

test.each(["acquire", "extend", "using"])(
  "Redlock's %s does not report a lock that has expired while its response was unread",
  async (method) => {
    await simulate(ONE_MEMBER, async (sim) => {
      const [client, observer] = [distantClient(sim), sim.client()];
      const redlock = new Redlock([client]);
      const lock = method === "extend" ? await redlock.acquire(["a"], 3_000) : null;
      await using writes = observer.watch({ prefix: "redlock/=a/" });
      await writes.started();
      const count = async () => await observer.kv.count("redlock/=a/");
      const holders =
        method === "using"
          ? redlock.using(["a"], 3_000, count)
          : (lock?.extend(3_000) ?? redlock.acquire(["a"], 3_000)).then(count);
      const result = holders.catch((error: Error) => error.name);
      await writes.next();
      await sim.pause(client, "70s");
      expect(await result).toBe(lock === null ? 1 : "ExecutionError");
    });
  },
);

test("a burst survives a block while most of it waits to be sent", async () => {
  await simulate(ONE_MEMBER, async (sim) => {
    const client = distantClient(sim);
    const gets = outcomeOf(Promise.all(Array.from({ length: 2_200 }, () => client.kv.get("a"))));
    await sim.sleep(10);
    await sim.pause(client, "8s");
    expect(await gets).toBe("done");
  });
});

test("a block prolongs the default timeout, and one that was passed by at most 50 ms", async () => {
  await simulate(ONE_MEMBER, async (sim) => {
    const client = sim.client({ timeout: "1s" });
    await client.kv.put("a", "");
    sim.delay(client, "1m");
    const startedMs = sim.nowMs;
    const timeOf = async (call: Promise<unknown>) => {
      expect(await outcomeOf(call)).toMatchObject({ code: "TIMEOUT" });
      return sim.nowMs - startedMs;
    };
    const own = timeOf(client.kv.put("a", "", { timeout: "1s" }));
    const byDefault = timeOf(client.kv.put("a", ""));
    await sim.pause(client, "2s");
    expect(await own).toBeLessThanOrEqual(2_050);
    expect(await byDefault).toBeGreaterThan(2_800);
    expect(await byDefault).toBeLessThanOrEqual(3_000);
  });
});

test("a session replaces a lease that a block has used up before it opened, and none after", async () => {
  await simulate(ONE_MEMBER, async (sim) => {
    const client = distantClient(sim);
    await client.kv.get("a");
    const session = client.session.fork({ ttl: "10s" });
    const opened = session.open();
    await sim.sleep(70);
    await sim.pause(client, "8s");
    const leaseId = await opened;
    expect(await client.leases.list()).toEqual([leaseId]);
    await sim.pause(client, "7s");
    expect(session.state).toBe("lost");
  });
});

test.each([
  { fromMs: 100, forMs: 7_000, isCutOff: false, reason: "stalled" },
  { fromMs: 100, forMs: 8_000, isCutOff: false, reason: "stalled" },
  { fromMs: 100, forMs: 60_000, isCutOff: false, reason: "stalled" },
  // It ends in time to send a renewal, but not to read the response.
  { fromMs: 3_000, forMs: 3_950, isCutOff: false, reason: "stalled" },
  // It begins while a renewal is in flight.
  { fromMs: 3_330, forMs: 8_000, isCutOff: false, reason: "stalled" },
  { fromMs: 100, forMs: 0, isCutOff: true, reason: "expired" },
  { fromMs: 3_000, forMs: 2_500, isCutOff: true, reason: "expired" },
  { fromMs: 4_000, forMs: 4_000, isCutOff: true, reason: "expired" },
  { fromMs: 6_000, forMs: 3_000, isCutOff: true, reason: "expired" },
  // It outlasts the lease, so no recovery of the cluster could have saved the session.
  { fromMs: 5_000, forMs: 60_000, isCutOff: true, reason: "stalled" },
])("a block from $fromMs ms for $forMs ms, cut off: $isCutOff, gives $reason", async (row) => {
  await simulate(ONE_MEMBER, async (sim) => {
    const client = distantClient(sim);
    await client.kv.get("a");
    const session = client.session.fork({ ttl: "10s" });
    await session.open();
    if (row.isCutOff) sim.delay(client, "5m");
    await sim.sleep(Math.max(0, row.fromMs - (7_000 - session.remaining()) + 20));
    if (row.forMs > 0) await sim.pause(client, row.forMs);
    await sim.sleep("10s");
    expect(session.signal.reason).toMatchObject({ reason: row.reason });
    sim.delay(client, 0);
  });
});

test.each([300, 1_400, 2_000])(
  "a process that is busy in slices of %i ms keeps its session, until an outage expires it",
  async (sliceMs) => {
    await simulate({ ...ONE_MEMBER, networkDelay: 1 }, async (sim) => {
      const [healthy, cutOff] = [sim.client(), sim.client()];
      const sessions = [healthy, cutOff].map(({ session }) => session.fork({ ttl: "10s" }));
      await Promise.all(sessions.map((session) => session.open()));
      sim.delay(cutOff, "5m");
      for (let busyMs = 0; busyMs < 12_000; busyMs += sliceMs) {
        await Promise.all([sim.pause(healthy, sliceMs), sim.pause(cutOff, sliceMs)]);
        await sim.sleep(30);
      }
      expect(sessions.map(({ signal }) => signal.reason?.reason)).toEqual([undefined, "expired"]);
      sim.delay(cutOff, 0);
    });
  },
);

test.each([1_000, 1_450, 1_600, 1_800])(
  "an outage expires the session of a process that is never idle, with slices of %i ms",
  async (sliceMs) => {
    await simulate({ ...ONE_MEMBER, networkDelay: 1 }, async (sim) => {
      const client = sim.client();
      const session = client.session.fork({ ttl: "10s" });
      await session.open();
      sim.delay(client, "5m");
      while (session.state !== "lost") await sim.pause(client, sliceMs);
      expect(session.signal.reason).toMatchObject({ reason: "expired" });
      sim.delay(client, 0);
    });
  },
);

test("a block does not fail a health check, but a check that hangs still fails", async () => {
  await simulate(ONE_MEMBER, async (sim) => {
    const client = distantClient(sim);
    const errors: unknown[] = [];
    let steps = 10;
    const health = async (signal: AbortSignal) => {
      for (let step = 0; step < steps; step += 1) await client.sleep(100, { signal });
      return true;
    };
    const options = { health, healthInterval: 1, onError: (error: unknown) => errors.push(error) };
    await client.services.register("web", { addr: "a:1" }, options);
    const before = await client.kv.get("web/a:1");
    await sim.pause(client, "8s");
    await sim.sleep("3s");
    expect((await client.kv.get("web/a:1"))?.modRevision).toBe(before!.modRevision);
    expect(errors).toEqual([]);
    steps = Number.POSITIVE_INFINITY;
    await sim.sleep("3s");
    expect(await client.kv.get("web/a:1")).toBeNull();
  });
});
