// @module-tag kv
// @module-tag needs/cpu

/** Transactions, counters and waits on three members, under seeded faults. */
import assert from "node:assert/strict";
import { nextBelow, seededPrng } from "@conclave/base";
import { testSeeds } from "@conclave/base/testing";
import { type Client, ConclaveError, type Transaction } from "@conclave/client";
import { type Simulation, simulate } from "@conclave/testing";
import { describe, expect, test } from "vitest";
import { increment, repeat, silenceWarnings, takeOne, times } from "./transact-support.ts";

const FAULTS = 6;
const ACCOUNTS = times(4, (at) => `account/${at}`);

interface World {
  readonly sim: Simulation;
  readonly clients: readonly Client[];
  below(bound: number): number;
}

/** The outcome of a failed call. Other errors fail the test. */
function outcomeOf(error: unknown): ConclaveError["outcome"] {
  if (!(error instanceof ConclaveError)) throw error;
  return error.outcome;
}

async function injectFaults({ sim, clients, below }: World): Promise<void> {
  const faults: readonly ((client: Client) => unknown)[] = [
    (client) => sim.partition(client, "all"),
    (client) => sim.dropAcks(client),
    (client) => sim.pause(client, 1 + below(6_000)),
    (client) => client.session.leaseId !== null && sim.expire(client),
    () => sim.changeLeader(),
    () => sim.compact(),
    async () => {
      const member = below(3);
      sim.kill(member);
      await sim.sleep(below(2_000));
      await sim.restart(member);
    },
  ];
  for (let nth = 0; nth < FAULTS; nth += 1) {
    await sim.sleep(500 + below(500));
    await faults[below(faults.length)]!(clients[below(clients.length)]!);
    await sim.sleep(below(2_000));
    sim.heal();
  }
}

/** Repeats a step in two tasks of each client, until the returned function is called. */
function inAllClients({ sim, clients }: World, step: (client: Client) => Promise<unknown>) {
  const stops = [...clients, ...clients].map((client) => repeat(sim, () => step(client)));
  return () => Promise.all(stops.map((stop) => stop()));
}

function transfer({ below }: World, client: Client, hasTimeout: boolean): Promise<unknown> {
  const [from, to] = times(2, () => ACCOUNTS[below(ACCOUNTS.length)]!);
  const amount = 1 + below(1_000);
  const body = async (tx: Transaction): Promise<void> => {
    await increment(tx, from!, -amount);
    await increment(tx, to!, amount);
  };
  return client.transact(body, hasTimeout ? { timeout: 1 + below(3_000) } : {}).catch(outcomeOf);
}

async function totalOf(tx: Transaction): Promise<number> {
  const accounts = await tx.getAll({ prefix: "account/" });
  return accounts.reduce((sum, { value }) => sum + Number(value), 0);
}

describe.each(testSeeds(1, 1))("seed %i", { timeout: 120_000 }, (seed) => {
  function inWorld(body: (world: World) => Promise<void>): Promise<void> {
    silenceWarnings();
    const prng = seededPrng(seed);
    const below = (bound: number): number => nextBelow(prng, bound);
    return simulate({ seed, limit: "10m" }, (sim) =>
      body({ sim, clients: times(3, () => sim.client()), below }),
    );
  }

  test("transfers conserve the sum, and slow audits among them make progress", () =>
    inWorld(async (world) => {
      const { sim, clients } = world;
      const auditor = clients[0]!;
      const audit = async (tx: Transaction): Promise<void> => {
        assert.equal(await totalOf(tx), 0, "the sum has changed");
        await auditor.sleep(300);
        await increment(tx, "audits");
      };
      const run = () => auditor.transact(audit, { timeout: "30s" });
      let hasTimeout = true;
      const stopTransfers = inAllClients(world, (client) => transfer(world, client, hasTimeout));
      const stopAudits = repeat(sim, () => run().catch(outcomeOf));
      await injectFaults(world);
      hasTimeout = false; // Short timeouts do not wait for a whole audit.
      await stopAudits();
      await run();
      await stopTransfers();
      expect(await auditor.transact(totalOf)).toBe(0);
    }));

  test("a counter issues each number once, and skips only those with an unknown outcome", () =>
    inWorld(async (world) => {
      const { below } = world;
      const numbers: number[] = [];
      let unknownCount = 0;
      const reserve = async (client: Client): Promise<void> => {
        const size = 1 + below(3);
        const timeout = 1 + below(below(4) === 0 ? 30 : 5_000);
        const block = await client.counter("ids").block(size, { timeout }).catch(outcomeOf);
        if (block === "unknown") unknownCount += size;
        else if (block !== "not-applied") numbers.push(...block);
      };
      const stop = inAllClients(world, (client) => Promise.all(times(2, () => reserve(client))));
      await injectFaults(world);
      await stop();
      const last = await world.sim.client().counter("ids").get();
      expect(numbers.length).toBeGreaterThan(100);
      expect(new Set(numbers).size).toBe(numbers.length);
      expect(Math.max(...numbers)).toBeLessThanOrEqual(last);
      expect(last).toBeLessThanOrEqual(numbers.length + unknownCount);
    }));

  // Each key changes only when the token arrives, so one lost wake-up stops the ring.
  test("a token keeps moving around a ring of waiting transactions", () =>
    inWorld(async (world) => {
      const { sim, clients, below } = world;
      const over = new AbortController();
      const pass = (client: Client, at: number) => async (tx: Transaction) => {
        await tx.get(`ring/${at}`);
        await client.sleep(below(3) === 0 ? below(300) : 0);
        await takeOne(tx, `ring/${at}`);
        await increment(tx, `ring/${(at + 1) % clients.length}`);
        await increment(tx, "passes");
      };
      const observer = sim.client();
      await observer.kv.put("ring/0", "1");
      const stops = clients.map((client, at) =>
        repeat(sim, () =>
          client.transact(pass(client, at), { signal: over.signal }).catch(outcomeOf),
        ),
      );
      await injectFaults(world);
      const goal = (await observer.counter("passes").get()) + 30;
      const tokensAtGoal = async (tx: Transaction) => {
        if (Number(await tx.get("passes")) < goal) throw tx.wait();
        return (await tx.getAll({ prefix: "ring/" })).map(({ value }) => value).sort();
      };
      const value = await observer.transact(tokensAtGoal, { timeout: "1m" });
      expect(value).toEqual(["0", "0", "1"]);
      over.abort();
      await Promise.all(stops.map((stop) => stop()));
    }));
});
