// @module-tag rate-limits
// @module-tag needs/cpu

/** The progress guarantees of docs/guides/limit-a-rate.md. The model is the list of times at which calls were allowed. */
import { nextBelow, seededPrng } from "@conclave/base";
import { testSeeds } from "@conclave/base/testing";
import type { Client, LimiterOptions } from "@conclave/client";
import { Channel, clockTurn } from "@conclave/rpc";
import { type Simulation, simulate } from "@conclave/testing";
import { Cluster } from "@conclave/testing/cluster";
import { expect, test, vi } from "vitest";
import { connectOver } from "../../../packages/client/src/connect.ts";
import { scaled } from "../../support/scale.ts";
import { releasedClient } from "./released-sdks.ts";

const range = (length: number): number[] => Array.from({ length }, (_, at) => at);

const keysOf = async (client: Client): Promise<string[]> =>
  (await client.kv.getAll("conclave.limits/")).items.map(({ keyText }) => keyText);

/** Starts a call every `gapMs`, on a process chosen by `pick`. Returns how many were refused. */
async function refusals(
  sim: Simulation,
  pick: () => Client,
  options: LimiterOptions,
  { calls, gapMs }: { readonly calls: number; readonly gapMs: number },
): Promise<number> {
  const results: Promise<{ readonly allowed: boolean }>[] = [];
  for (const _ of range(calls)) {
    results.push(pick().limiter("api", options).take("ada"));
    await sim.advance(gapMs);
  }
  return (await Promise.all(results)).filter(({ allowed }) => !allowed).length;
}

test.each(testSeeds(1, 6))(
  "a steady caller at 60 percent of the rate is never refused, whatever the wall clocks say: seed %i",
  (seed) =>
    simulate({ members: 1, seed, networkDelay: 1, limit: "1h" }, async (sim) => {
      const prng = seededPrng(seed);
      const rate = 100 + nextBelow(prng, 50);
      const per = seed % 3 === 0 ? 20_000 : 1_000;
      const clients = range(1 + nextBelow(prng, 6)).map(() => sim.client());
      for (const client of clients) sim.setTime(client, new Date(nextBelow(prng, 2e9) * 1_000));
      const pick = () => clients[nextBelow(prng, clients.length)]!;
      const traffic = { calls: 3 * rate, gapMs: per / (0.6 * rate) };
      expect(await refusals(sim, pick, { rate, per, exact: seed % 2 === 0 }, traffic)).toBe(0);
    }),
  60_000,
);

test.each([
  { per: 1_000, rate: 2, gapMs: 3_500 },
  { per: 60_000, rate: 4, gapMs: 25_000 },
])(
  "a rare caller is never refused by processes that are idle in between: $rate per $per ms",
  ({ gapMs, ...options }) =>
    simulate({ members: 1, seed: 1, limit: "1h" }, async (sim) => {
      const clients = range(6).map(() => sim.client());
      let calls = 0;
      const pick = () => clients[calls++ % clients.length]!;
      expect(await refusals(sim, pick, options, { calls: 18, gapMs })).toBe(0);
    }),
);

test.each(testSeeds(1, 4))(
  "an exact limiter agrees with a sliding window through random takes and returns: seed %i",
  (seed) =>
    simulate({ members: 1, seed, networkDelay: 1, limit: "1h" }, async (sim) => {
      const prng = seededPrng(seed);
      const [rate, per] = [4 + nextBelow(prng, 8), 30_000];
      const limiters = range(3).map(() => sim.client().limiter("api", { rate, per, exact: true }));
      const usedAtMs: number[] = [];
      const usedWithin = (ms: number) => usedAtMs.filter((atMs) => atMs > sim.nowMs - ms).length;
      for (const _ of range(60)) {
        const limiter = limiters[nextBelow(prng, limiters.length)]!;
        const count = 1 + nextBelow(prng, 3);
        const certainlyFree = rate - usedWithin(1.1 * per + 2_000);
        const { allowed, remaining, retryAfter } = await limiter.take("ada", { count });
        if (allowed) usedAtMs.push(...range(count).map(() => sim.nowMs));
        expect(usedWithin(per)).toBeLessThanOrEqual(rate);
        expect(remaining).toBeLessThanOrEqual(rate - usedWithin(per));
        expect(remaining).toBeGreaterThanOrEqual(certainlyFree - (allowed ? count : 0));
        if (count <= certainlyFree) expect(allowed).toBe(true);
        if (allowed && nextBelow(prng, 4) === 0) {
          await limiter.giveBack("ada", { count });
          usedAtMs.length -= count;
        } else if (!allowed && nextBelow(prng, 3) === 0) {
          await sim.advance(retryAfter);
          expect((await limiter.peek("ada")).remaining).toBeGreaterThanOrEqual(count);
        }
        await sim.advance(1_000 + nextBelow(prng, 3_000)); // A refusal is repeated for a second.
      }
    }),
  60_000,
);

test("a refused call takes nothing, and a returned permit can be taken at once", () =>
  simulate({ members: 1, seed: 1 }, async (sim) => {
    const [a, b] = range(2).map(() => sim.client().limiter("api", { rate: 5, per: "1m" }));
    await a!.take("ada", { count: 3 });
    expect(await a!.take("ada", { count: 3 })).toMatchObject({ allowed: false, remaining: 2 });
    expect(await b!.take("ada", { count: 2 })).toMatchObject({ allowed: true });
    expect(await b!.take("ada")).toMatchObject({ allowed: false });
    await b!.giveBack("ada");
    expect(await b!.take("ada")).toMatchObject({ allowed: true });
  }));

const BUSY = { rate: 100_000, per: "1s", exact: true } as const;

/** Takes permits of "busy" without a pause, until the returned function is called. */
function keepBusy(client: Client): () => Promise<void> {
  let isOver = false;
  const loop = (async () => {
    while (!isOver) await client.limiter("api", BUSY).take("busy");
  })();
  return () => {
    isOver = true;
    return loop;
  };
}

test.each(testSeeds(1, 3))("a busy key does not starve a distant process: seed %i", (seed) =>
  simulate({ members: 1, seed, networkDelay: 1 }, async (sim) => {
    const stops = range(1 + (seed % 3)).map(() => keepBusy(sim.client()));
    const distant = sim.client();
    sim.delay(distant, 20);
    for (const _ of range(5)) {
      expect(await distant.limiter("api", BUSY).take("busy")).toMatchObject({ allowed: true });
    }
    await Promise.all(stops.map((stop) => stop()));
    expect(await keysOf(distant)).toEqual(["conclave.limits/api/1000/busy"]);
  }),
);

test("a process that dies while it is first in the write queue delays the others only briefly", () =>
  simulate({ members: 1, seed: 1, networkDelay: 1 }, async (sim) => {
    const [near, distant, observer] = [sim.client(), sim.client(), sim.client()];
    const stop = keepBusy(near);
    sim.delay(distant, 20);
    void distant
      .limiter("api", BUSY)
      .take("busy")
      .catch(() => {});
    while ((await keysOf(observer)).length < 2) await sim.advance(1);
    await sim.pause(distant);
    const pausedAtMs = sim.nowMs;
    await observer.limiter("api", BUSY).take("busy");
    expect(sim.nowMs - pausedAtMs).toBeLessThan(500);
    await stop();
    expect(await keysOf(observer)).toHaveLength(1);
  }));

/** Each client takes three permits of "busy", one after the other. Returns the order of clients. */
async function takeInTurns(clients: readonly Client[]): Promise<number[]> {
  const order: number[] = [];
  const taking = clients.map(async (client, at) => {
    for (const _ of range(3)) {
      await client.limiter("api", BUSY).take("busy");
      order.push(at);
    }
  });
  await Promise.all(taking);
  return order;
}

test("a call on a busy key needs less than twice the requests with five times the processes", async () => {
  const requestsPerCall = (processes: number) =>
    simulate({ members: 1, seed: 1, networkDelay: 1 }, async (sim) => {
      const clients = range(processes).map(() => sim.client());
      const spies = clients.map(({ context }) => vi.spyOn(context.transport, "call"));
      const { length } = await takeInTurns(clients);
      return spies.flatMap(({ mock }) => mock.calls).length / length;
    });
  expect(await requestsPerCall(50)).toBeLessThan(2 * (await requestsPerCall(10)));
});

test("processes of this SDK and of the last release get equal turns on a busy key", () =>
  simulate({ members: 1, seed: 1, networkDelay: 1 }, async (sim) => {
    const released = releasedClient();
    const clients = range(16).map((at) => (at % 2 ? sim.client() : sim.clientOfType(released)));
    const order = await takeInTurns(clients);
    // The first calls can succeed without a ticket, so only the last round has a fixed order.
    expect(new Set(order.slice(-12)).size).toBe(12);
  }));

/** Stores the tickets of processes that have died, each with a turn of 100 ms. */
async function storeTickets(client: Client, count: number): Promise<void> {
  for (const at of range(count)) {
    await client.kv.put(`conclave.limits/api/writers/9/1000/busy/${at}`, "100");
  }
}

test("dead processes in the write queue delay a call by one turn each", () =>
  simulate({ members: 1, seed: 1, networkDelay: 1 }, async (sim) => {
    const client = sim.client();
    await storeTickets(client, 40);
    const startMs = sim.nowMs;
    await client.limiter("api", { ...BUSY, timeout: "10s" }).take("busy");
    expect((sim.nowMs - startMs) / 40).toBeGreaterThan(100);
    expect((sim.nowMs - startMs) / 40).toBeLessThan(110);
  }));

test("a call at the end of a long write queue times out on time", () =>
  simulate({ members: 1, seed: 1, networkDelay: 1 }, async (sim) => {
    const client = sim.client();
    await storeTickets(client, 60);
    const startMs = sim.nowMs;
    const taking = client.limiter("api", { ...BUSY, timeout: 250 }).take("busy");
    await expect(taking).rejects.toMatchObject({ code: "TIMEOUT" });
    expect(sim.nowMs - startMs).toBeLessThan(260);
  }));

test("a key that a writer outside the queue keeps busy does not fail calls for other keys", () =>
  simulate({ members: 1, seed: 1, networkDelay: 1 }, async (sim) => {
    const [near, distant] = [sim.client(), sim.client()];
    sim.delay(distant, 20);
    let isOver = false;
    const writing = (async () => {
      while (!isOver) await near.kv.put("conclave.limits/api/1000/busy", "[]");
    })();
    const limiter = distant.limiter("api", { ...BUSY, timeout: 500 });
    await expect(limiter.take("busy")).rejects.toMatchObject({ code: "TIMEOUT" });
    expect(await limiter.take("quiet")).toMatchObject({ allowed: true });
    isOver = true;
    await writing;
  }));

test(
  "keys and leases stay bounded over days of new customers and replaced processes",
  async () => {
    const [hourMs, days, seed] = [3_600_000, scaled(4), 1];
    const prng = seededPrng(seed);
    // The slowest heartbeats that a server accepts, so that a day takes few events.
    const cluster = new Cluster({
      seed,
      size: 1,
      disk: { syncMsMax: 2, flushMsMax: 50 },
      network: { delayMsMax: 2 },
      heartbeatIntervalMs: 10_000,
      electionTimeoutMs: 50_000,
      preVote: true,
      snapshotCount: 1_000,
      keptEntriesMax: 1_000,
    });
    const { clock, network } = cluster;
    const member = cluster.members[0]!;
    const sleep = (ms: number) => new Promise<void>((resolve) => clock.setTimer(ms, resolve));
    const connect = (name: string) => {
      const dial = network.dialer(name, name, member.name, `${member.name}/client`);
      const options = { endpoints: [`${member.name}:2379`], clock, prng, dial };
      const open = () => new Channel({ ...options, atTurnEnd: clockTurn(clock) });
      return connectOver(open, {}, { clock, prng, atTurnEnd: clockTurn(clock) });
    };
    const work = async () => {
      await sleep(hourMs);
      for (const day of range(days)) {
        await using client = await connect(`process ${day}`);
        for (const shift of range(4)) {
          for (const customer of range(1 + nextBelow(prng, 3))) {
            const limiter = client.limiter("api", { rate: 5, per: "1h" });
            expect(await limiter.take(`${day}/${shift}/${customer}`)).toMatchObject({
              allowed: true,
            });
          }
          await sleep(hourMs / 2);
          expect((await keysOf(client)).length).toBeOneOf([1, 2, 3]);
          expect(await client.leases.list()).toHaveLength(1);
          await sleep(5.5 * hourMs);
        }
        expect(await keysOf(client)).toEqual([]);
      }
    };
    member.start();
    let isOver = false;
    const finished = work().finally(() => {
      isOver = true;
    });
    await Promise.all([
      finished,
      cluster.run((days + 1) * 24 * hourMs, { onEvent() {} }, () => isOver),
    ]);
  },
  scaled(120_000),
);

test("permits that are taken while giveBack is in progress are counted", async () => {
  await simulate({ members: 1, seed: 1 }, async (sim) => {
    const limiter = sim.client().limiter("api", { rate: 100, per: "1h" });
    let used = 0;
    const take = async () => {
      if ((await limiter.take()).allowed) used += 1;
    };
    for (let round = 0; round < 100; round += 1) {
      await take();
      if (used === 100) break;
      used -= 1;
      await Promise.all([limiter.giveBack(), take(), take()]);
    }
    for (const _ of range(100)) await take();
    expect(used).toBe(100);
  });
});
