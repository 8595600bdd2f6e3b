// @module-tag locks
// @module-tag needs/cpu

/** `try` returns null only if it saw that it would have had to wait. */
import { Client, type LockOptions } from "@conclave/client";
import { type Simulation, simulate } from "@conclave/testing";
import { expect, test, vi } from "vitest";
import { releasedClient } from "./released-sdks.ts";

const RELEASED = releasedClient();
const PROCESSES = 10;

async function connect(sim: Simulation, types: readonly (typeof Client)[]): Promise<Client[]> {
  const clients = Array.from({ length: PROCESSES }, (_, at) =>
    sim.clientOfType(types[at % types.length]!),
  );
  await Promise.all(clients.map(({ session }) => session.open()));
  for (const client of clients) sim.delay(client, 2);
  return clients;
}

const tryTogether = (clients: readonly Client[], count: number, options: LockOptions) =>
  Promise.all(
    Array.from({ length: count }, (_, at) => clients[at % PROCESSES]!.locks.try("api", options)),
  );

test.for([
  { title: "200 readers", count: 200, options: { mode: "shared" }, holders: 200 },
  { title: "100 for 100 permits", count: 100, options: { permits: 1, of: 100 }, holders: 100 },
  { title: "150 for 70 permits", count: 150, options: { permits: 1, of: 70 }, holders: 70 },
  { title: "150 for 2 of 300 permits", count: 150, options: { permits: 2, of: 300 }, holders: 150 },
  { title: "60 for 3 permits", count: 60, options: { permits: 1, of: 3 }, holders: 3 },
] as const)(
  "of $title at once, $holders succeed, and the others have left no key",
  ({ count, options, holders }) =>
    simulate({ members: 1 }, async (sim) => {
      const locks = await tryTogether(await connect(sim, [Client]), count, options);
      expect(locks.filter((lock) => lock !== null)).toHaveLength(holders);
      expect(await sim.client().kv.count("api/")).toBe(holders);
    }),
);

test("a refused try for several permits does not hide a free permit from a smaller one", () =>
  simulate({ members: 1, seed: 1 }, async (sim) => {
    const clients = await connect(sim, [Client]);
    const sizes = [3, 3, 3, 3, 1];
    const locks = await Promise.all(
      sizes.map(async (permits, at) => {
        await sim.sleep(at / 2); // All start within one round trip.
        return await clients[at]!.locks.try("api", { permits, of: 7 });
      }),
    );
    expect(sizes.filter((_, at) => locks[at] !== null)).toEqual([3, 3, 1]);
  }));

test("a try that loses its race to a request with another total is rejected, as in the last release", () =>
  simulate({ members: 1 }, async (sim) => {
    const clients = await connect(sim, [Client, Client, RELEASED, RELEASED]);
    for (const at of [0, 2]) {
      const results = await Promise.allSettled(
        [1, 2].map((of) => clients[at + of - 1]!.locks.try(`api-${at}`, { permits: of, of })),
      );
      expect(results.filter(({ status }) => status === "rejected")).toMatchObject([
        { reason: { code: "FAILED_PRECONDITION" } },
      ]);
    }
  }));

/** Tries arrive at 400 per second for 0.5 s. */
function saturate(type: typeof Client, of: number, sectionMs: number) {
  return simulate({ members: 1, seed: 1 }, async (sim) => {
    const clients = await connect(sim, [type]);
    const { kv } = sim.client();
    const revision = async () => (await kv.getAll("api/")).revision;
    const before = await revision();
    let grants = 0;
    const run = async (client: Client): Promise<void> => {
      await using lock = await client.locks.try("api", { permits: 1, of });
      if (lock === null) return;
      grants += 1;
      await sim.sleep(sectionMs);
    };
    const runs: Promise<void>[] = [];
    while (runs.length < 200) {
      runs.push(run(clients[runs.length % PROCESSES]!));
      await sim.sleep(2.5);
    }
    // Tries that still repeat their race would otherwise count the idle time after the load.
    const grantsUnderLoad = grants;
    await Promise.all(runs);
    return { grants, grantsUnderLoad, writes: (await revision()) - before };
  });
}

test.for([
  [2, 10],
  [3, 2],
  [10, 100],
] as const)(
  "a saturated semaphore of %i with sections of %i ms grants about as often as in the last release, and refuses without a write",
  async ([of, sectionMs]) => {
    const { grants, grantsUnderLoad, writes } = await saturate(Client, of, sectionMs);
    const released = await saturate(RELEASED, of, sectionMs);
    expect(grantsUnderLoad).toBeGreaterThanOrEqual(0.9 * released.grantsUnderLoad);
    expect(writes).toBeLessThanOrEqual(2 * grants);
  },
);

test("a distant try gets a free permit although near ones win every race", () =>
  simulate({ members: 1, seed: 1 }, async (sim) => {
    const [client, other] = [sim.client(), sim.client()];
    const options = { permits: 1, of: 3 };
    await client.session.open();
    sim.delay(client, 20);
    let held = await other.locks.acquire("api", options);
    let isDone = false;
    const trying = client.locks.try("api", options).finally(() => (isDone = true));
    while (!isDone) {
      const next = await other.locks.acquire("api", options);
      await held.release();
      held = next;
    }
    expect(await trying).not.toBeNull();
  }));

test("data below the name hides no holder from a try that has lost a race", () =>
  simulate({ members: 1 }, async (sim) => {
    const clients = await connect(sim, [Client]);
    const { kv } = sim.client();
    const options = { permits: 1, of: 2 };
    await clients[0]!.locks.acquire("api", options);
    const tries = tryTogether(clients, PROCESSES, options);
    await sim.sleep(5); // They have read the queue.
    await Promise.all(Array.from({ length: 20 }, (_, at) => kv.put(`api/data-${at}`, "")));
    expect((await tries).filter((lock) => lock !== null)).toHaveLength(1);
    expect(await kv.count("api/")).toBe(22);
  }));

test("an exclusive try succeeds while registrations keep appearing below its name", () =>
  simulate({ members: 1 }, async (sim) => {
    const [client, other] = [sim.client(), sim.client()];
    const leaseId = await other.session.open();
    const register = (at: number) =>
      other.kv.put(`api/host-${at}`, '{"Op":0,"Addr":"host:80"}', { leaseId });
    await register(0);
    sim.delay(client, 20);
    let isDone = false;
    const trying = client.locks.try("api").finally(() => (isDone = true));
    for (let at = 1; !isDone; at += 1) await Promise.all([register(at), sim.sleep(10)]);
    expect(await trying).not.toBeNull();
  }));

test.for([10, 20])("30 tries of the last release and of this version share %i permits", (of) =>
  simulate({ members: 1 }, async (sim) => {
    const clients = await connect(sim, [Client, RELEASED]);
    const locks = await tryTogether(clients, 30, { permits: 1, of });
    expect(locks.filter((lock) => lock !== null)).toHaveLength(of);
    expect(await sim.client().kv.count("api/")).toBe(of);
  }),
);

test.for([{}, { mode: "shared" }, { permits: 1, of: 2 }] as const)(
  "a try with %j that meets no other makes as many requests as in the last release, free or taken",
  (options) =>
    simulate({ members: 1 }, async (sim) => {
      const clients = (await connect(sim, [Client, RELEASED])).slice(0, 2);
      const countOf = async (client: Client): Promise<number> => {
        using calls = vi.spyOn(client.context.transport, "call");
        const lock = await client.locks.try("api", options);
        await lock?.release();
        return calls.mock.calls.length;
      };
      expect(await countOf(clients[0]!)).toBe(await countOf(clients[1]!));
      await sim.client().locks.acquire("api");
      expect(await countOf(clients[0]!)).toBe(await countOf(clients[1]!));
    }),
);

test("a burst of one client's tries for few permits takes about as long as in the last release", async () => {
  const timeOf = (type: typeof Client) =>
    simulate({ members: 1, seed: 1 }, async (sim) => {
      const [client] = await connect(sim, [type]);
      const run = async () => (await client!.locks.try("api", { permits: 1, of: 3 }))?.release();
      const sinceMs = sim.nowMs;
      const runs: Promise<unknown>[] = [];
      while (runs.length < 200) {
        runs.push(run(), run(), run(), run());
        await sim.sleep(1);
      }
      await Promise.all(runs);
      return sim.nowMs - sinceMs;
    });
  expect(await timeOf(Client)).toBeLessThan(1.1 * (await timeOf(RELEASED)));
});

test("a try waits for every closing session that shares the lock", () =>
  simulate({ members: 1, seed: 1 }, async (sim) => {
    const client = sim.client();
    sim.delay(client, "10ms");
    for (let gapMs = 5; gapMs <= 45; gapMs += 10) {
      const name = `prices-${gapMs}`;
      const [first, second] = [client.session.fork(), client.session.fork()];
      await client.locks.acquire(name, { mode: "shared", session: first });
      await client.locks.acquire(name, { mode: "shared", session: second });
      const closing = first.close();
      await sim.sleep(gapMs);
      void second.close();
      await closing;
      await sim.sleep(1);
      expect(await client.locks.try(name), `${gapMs} ms apart`).not.toBeNull();
    }
  }));
