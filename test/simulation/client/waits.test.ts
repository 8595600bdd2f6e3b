// @module-tag locks
// @module-tag needs/cpu

/** Locks and elections in the simulator: waits across outages, leaders that cannot spin, and names shared with a service. */
import { type Client, FOREVER } from "@conclave/client";
import { type Simulation, simulate } from "@conclave/testing";
import { describe, expect, test } from "vitest";

const inSimulation = (body: (sim: Simulation) => Promise<void>): Promise<void> =>
  simulate({ members: 1, seed: 1, limit: "1h" }, body);

async function outage(sim: Simulation, client: Client): Promise<void> {
  sim.partition(client, "all");
  await sim.sleep("2m");
  sim.heal();
}

type Wait = (
  client: Client,
  options: { readonly timeout?: number; readonly signal?: AbortSignal },
) => Promise<unknown>;

const waits: readonly (readonly [string, Wait])[] = [
  ["a lock request", (client, options) => client.locks.acquire("x", options)],
  [
    "a request with a delay",
    (client, options) => client.locks.acquire("x", { ...options, delay: "2s" }),
  ],
  [
    "a request for permits",
    (client, options) => client.locks.acquire("x", { ...options, permits: 1, of: 2 }),
  ],
  ["a campaign", (client, options) => client.election("x").campaign(options)],
];

describe.each(waits)("%s", (_title, wait) => {
  test.each([false, true])("made during an outage outlasts it (session open: %s)", (isOpen) =>
    inSimulation(async (sim) => {
      const client = sim.client();
      if (isOpen) await client.session.open();
      const [, held] = await Promise.all([outage(sim, client), wait(client, {})]);
      expect(held).toMatchObject({ name: "x" });
    }),
  );

  test.each([
    ["it waits", "1s"],
    ["its entry is being created", "10ms"],
  ] as const)("that is cancelled while %s has left the queue when it rejects", (_when, after) =>
    inSimulation(async (sim) => {
      const [holder, client] = [sim.client(), sim.client()];
      await holder.locks.acquire("x");
      await client.session.open();
      sim.delay(client, 50);
      const stop = new AbortController();
      const ended = wait(client, { signal: stop.signal }).catch((error: unknown) => error);
      await sim.sleep(after);
      stop.abort();
      expect(await ended).toMatchObject({ code: "CANCELLED" });
      expect(await holder.kv.count("x/")).toBe(1);
      await sim.sleep(45);
      expect(await holder.kv.count("x/")).toBe(1);
    }),
  );

  test("that has no response when its session ends starts over on a new one", () =>
    inSimulation(async (sim) => {
      const client = sim.client({ session: { ttl: "3s" } });
      await client.session.open();
      sim.dropAcks(client);
      await sim.sleep(client.session.remaining() - 500);
      const [, held] = await Promise.all([
        sim.sleep("1s").then(() => sim.heal()),
        wait(client, { timeout: FOREVER }),
      ]);
      expect(held).toMatchObject({ name: "x" });
    }));

  test("that loses its place in the queue rejects without a timeout, and waits on with FOREVER", () =>
    inSimulation(async (sim) => {
      const [holder, client] = [sim.client(), sim.client()];
      const lock = await holder.locks.acquire("x");
      const plain = wait(client, {}).catch((error: unknown) => error);
      await sim.sleep("1s");
      const forever = wait(client, { timeout: FOREVER });
      await sim.sleep("1s");
      await outage(sim, client);
      expect(await plain).toMatchObject({ code: "SESSION_LOST" });
      await lock.release();
      expect(await forever).toMatchObject({ name: "x" });
    }));

  test("whose lease is revoked loses its session without a timeout, and waits on with FOREVER", () =>
    inSimulation(async (sim) => {
      const [holder, ...clients] = [sim.client(), sim.client(), sim.client()];
      const lock = await holder.locks.acquire("x");
      const plain = wait(clients[0]!, {}).catch((error: unknown) => error);
      const forever = wait(clients[1]!, { timeout: FOREVER });
      await sim.sleep("1s");
      for (const { session } of clients) await holder.leases.revoke(await session.open());
      expect(await plain).toMatchObject({ code: "SESSION_LOST", reason: "revoked" });
      await sim.sleep("1s");
      await lock.release();
      expect(await forever).toMatchObject({ name: "x" });
    }));
});

test.each([1, 9])("%i dead waiters of a semaphore of 10 block only their own permits", (dead) =>
  inSimulation(async (sim) => {
    const claim = { permits: 1, of: 10 };
    const gate = await sim.client().locks.acquire("pool");
    let grants = 0;
    const work = async ({ locks }: Client): Promise<void> => {
      while (grants < 100) {
        await locks.request("pool", claim, async () => {
          grants += 1;
          await sim.sleep(50);
        });
      }
    };
    const workers = Array.from({ length: 30 }, () => work(sim.client()));
    await sim.sleep("1s");
    const victims = Array.from({ length: dead }, () => sim.client({ session: { ttl: "10m" } }));
    for (const { locks } of victims) locks.acquire("pool", claim).catch(() => {});
    await sim.sleep("1s");
    for (const victim of victims) sim.partition(victim, "all");
    await gate.release();
    const sinceMs = sim.nowMs;
    await Promise.all(workers);
    expect(sim.nowMs - sinceMs).toBeLessThan(15_000);
  }),
);

test("a single call with FOREVER outlasts an outage", () =>
  inSimulation(async (sim) => {
    const client = sim.client();
    await client.kv.put("k", "v");
    const [, pair] = await Promise.all([
      outage(sim, client),
      client.kv.get("k", { timeout: FOREVER }),
    ]);
    expect(pair?.text).toBe("v");
  }));

test("a leader whose body returns soon is elected at most ten times a second", () =>
  inSimulation(async (sim) => {
    const stop = new AbortController();
    let terms = 0;
    const count = async (): Promise<void> => {
      terms += 1;
      await sim.sleep(1);
    };
    const leading = sim.client().election("x").lead(count, { signal: stop.signal });
    await sim.sleep("5s");
    stop.abort();
    await leading;
    expect(terms).toBeGreaterThan(25);
    expect(terms).toBeLessThanOrEqual(51);
  }));

test.each([true, false])(
  "a cancelled lead returns promptly, and has left the queue if it is connected (%s)",
  (isConnected) =>
    inSimulation(async (sim) => {
      const [leader, client] = [sim.client(), sim.client()];
      await leader.election("x").campaign();
      sim.delay(client, 50);
      const stop = new AbortController();
      const leading = client.election("x").lead(() => {}, { signal: stop.signal });
      await sim.sleep("2s");
      if (!isConnected) sim.partition(client, "all");
      const sinceMs = sim.nowMs;
      stop.abort();
      await leading;
      expect(sim.nowMs - sinceMs).toBeLessThan(600);
      expect(await leader.election("x").candidates()).toHaveLength(isConnected ? 1 : 2);
    }),
);

test("a loop over the leaders ends without an error when its client is closed", () =>
  inSimulation(async (sim) => {
    const client = sim.client();
    const seen: unknown[] = [];
    const closing = sim.sleep("1s").then(() => client.close());
    for await (const leader of client.election("x").observe()) seen.push(leader);
    await closing;
    expect(seen).toEqual([null]);
  }));

test("the registrations of a service are not contenders for a lock or an election of the same name", () =>
  inSimulation(async (sim) => {
    const [a, b] = [sim.client(), sim.client()];
    const register = (addr: string) => a.services.register("billing", { addr }, { drain: 0 });
    await register("10.0.0.1:80");
    expect(await a.election("billing").leader()).toBeNull();
    const term = await a.election("billing").campaign({ timeout: "5s" });
    await register("10.0.0.2:80");
    expect(await b.locks.try("billing")).toBeNull();
    const next = b.election("billing").campaign({ value: "b" });
    await sim.sleep("1s");
    expect(await a.election("billing").candidates()).toHaveLength(2);
    await term.resign();
    await (await next).resign();
    expect(await a.locks.try("billing")).not.toBeNull();
    await b.locks.acquire("billing", { steal: true });
    const service = await b.services.use("billing");
    expect(service.endpoints.map(({ addr }) => addr).sort()).toEqual([
      "10.0.0.1:80",
      "10.0.0.2:80",
    ]);
  }));

test("a registration does not make the election of the same name contended", () =>
  inSimulation(async (sim) => {
    const client = sim.client();
    const term = await client.election("billing").campaign();
    let isContended = false;
    void term.contended.then(() => {
      isContended = true;
    });
    await client.services.register("billing", { addr: "10.0.0.1:80" });
    await sim.sleep("1s");
    expect(isContended).toBe(false);
    await Promise.all([term.contended, sim.client().locks.try("billing", { steal: true })]);
  }));

test("a candidate whose value looks like a registration still keeps others out", () =>
  inSimulation(async (sim) => {
    await sim
      .client()
      .election("x")
      .campaign({ value: { Op: 0, Addr: "10.0.0.1:80" } });
    const rival = sim.client().election("x").campaign({ timeout: "5s" });
    await expect(rival).rejects.toMatchObject({ code: "TIMEOUT" });
  }));

test("the deadlock error names the held lock when a task waits for the parent of its name", () =>
  inSimulation(async (sim) => {
    const { locks } = sim.client();
    const within = await locks.acquire("tenant/8/feed");
    await expect(locks.acquire("tenant/8", { within })).rejects.toThrow('holds "tenant/8/feed"');
  }));

test("calls go to the majority while one member is cut off from its peers", () =>
  simulate({ members: 3, seed: 1 }, async (sim) => {
    const client = sim.client();
    await client.kv.put("k", "0");
    const [follower, ...others] = [0, 1, 2].sort(
      (a, b) => Number(a === sim.leader) - Number(b === sim.leader),
    );
    for (const other of others) sim.partition(follower!, other);
    await sim.sleep("3s"); // It notices after an election timeout.
    for (let round = 0; round < 60; round += 1) {
      const startedMs = sim.nowMs;
      await client.locks.request("x", (lock) => lock.kv.put("k", `${round}`));
      expect(sim.nowMs - startedMs).toBeLessThan(500);
      await sim.sleep("100ms");
    }
  }));
