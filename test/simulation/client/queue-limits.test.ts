// @module-tag jobs
// @module-tag limits
// @module-tag needs/cpu

import { simulate } from "@conclave/testing";
import { expect, test } from "vitest";

interface Task {
  readonly name: string;
}

test("a client that adds jobs faster than it can write them is rejected, and no accepted job is lost", async () => {
  await simulate({ members: 1, seed: 1 }, async (sim) => {
    const tasks = sim.client().queue<Task>("tasks");
    await tasks.counts();
    const adding = Array.from({ length: 20_001 }, (_, at) => tasks.add({ name: `${at}` }));
    const full = { code: "LOCAL_QUEUE_FULL", outcome: "not-applied" };
    await expect(adding.pop()).rejects.toMatchObject(full);
    await Promise.all(adding);
    expect(await tasks.counts()).toEqual({ waiting: 20_000, delayed: 0, running: 0, dead: 0 });
  });
}, 60_000);

test("any number of idle counters is merged at once, and their clients can still add", async () => {
  await simulate({ members: 1, seed: 1, limit: "1h" }, async (sim) => {
    const clients = Array.from({ length: 120 }, () => sim.client());
    for (const client of clients) await client.queue<Task>("tasks").add({ name: "a" });
    const [first, other] = clients.map((client) => client.queue<Task>("tasks"));
    const cells = () => clients[0]!.kv.count("conclave.queue/tasks/count/");
    expect(await cells()).toBe(120);
    await first!.pause();
    const earlier = first!.work(() => {});
    await sim.advance("1s");
    await earlier.close();
    sim.setTime(clients[1]!, new Date("2026-01-01T00:12:00Z"));
    await using _ = other!.work(() => {});
    await sim.advance("1s");
    // The total, the new worker's counter, and perhaps that of the earlier worker.
    expect(await cells()).toBeLessThanOrEqual(3);
    expect((await first!.counts()).waiting).toBe(120);
    await first!.add({ name: "b" });
    expect((await other!.counts()).waiting).toBe(121);
    await first!.resume();
    await sim.advance("10s");
    expect((await first!.counts()).waiting).toBe(0);
  });
}, 240_000);
