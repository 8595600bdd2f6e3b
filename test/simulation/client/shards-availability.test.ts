// @module-tag shards
// @module-tag needs/cpu

/** One sick worker does not harm the fleet: the promises of docs/guides/spread-work.md, with default options. */
import { nextBelow, type Prng, seededPrng } from "@conclave/base";
import { printReplayOnFailure, testSeeds } from "@conclave/base/testing";
import type { Client, Shard } from "@conclave/client";
import { exclusiveShards, type Simulation, simulate } from "@conclave/testing";
import { describe, expect, test } from "vitest";
import {
  checkSettled,
  startWorker,
  type TestWorker,
  type TestWorkerOptions,
} from "./shards-support.ts";

const COUNT = 24;
/** The default TTL, and the time in which the cluster expires a lease and the next owner starts. */
const FIRST_TTL_MS = 11_500;
const LOOP_MS = 120_000;

/** Four workers whose bodies need a database. It knows which shards are doing work. */
class Fleet {
  /** The workers whose bodies continue after their signal has aborted. */
  readonly hanging = new Set<number>();
  readonly workers: TestWorker[] = [];
  /** The indexes of the workers that cannot reach the database, and how long a connection attempt takes to fail. */
  readonly cutOff = new Set<number>();
  failAfterMs = 0;
  readonly #sim: Simulation;
  readonly #working = new Map<Shard, Client>();
  readonly #stopped = new Set<Client>();
  readonly #onOutage = new Set<() => void>();

  constructor(sim: Simulation) {
    this.#sim = sim;
  }

  start(at: number, options: TestWorkerOptions = {}): void {
    const client = this.#sim.client();
    const body = async (shard: Shard) => {
      if (this.cutOff.has(at)) await this.#sim.sleep(this.failAfterMs, client);
      this.#working.set(shard, client);
      while (!this.cutOff.has(at) && !shard.signal.aborted) {
        await Promise.race([shard.until(), new Promise<void>((wake) => this.#onOutage.add(wake))]);
      }
      this.#working.delete(shard);
      if (!shard.signal.aborted) throw new Error("connection refused");
      if (this.hanging.has(at)) await this.#sim.sleep("29s"); // Any longer would end `run`.
    };
    this.workers[at] = startWorker(client, { count: COUNT }, { ...options, body });
  }

  cutDatabase(...indexes: number[]): void {
    for (const at of indexes) this.cutOff.add(at);
    for (const wake of this.#onOutage) wake();
    this.#onOutage.clear();
  }

  crash(at: number): void {
    this.#stopped.add(this.workers[at]!.client);
    this.#sim.crash(this.workers[at]!.client);
  }

  async pause(at: number, durationMs: number): Promise<void> {
    const { client } = this.workers[at]!;
    this.#stopped.add(client);
    await this.#sim.pause(client, durationMs);
    this.#stopped.delete(client);
  }

  get running(): number {
    return [...this.#working.values()].filter((client) => !this.#stopped.has(client)).length;
  }
}

/** Runs `body` on an even fleet. Any worker may be the planner, and the fleet may be young or old, but is past its start. */
function withFleet(
  seed: number,
  members: number,
  options: TestWorkerOptions,
  body: (sim: Simulation, fleet: Fleet, prng: Prng) => Promise<void>,
): Promise<void> {
  printReplayOnFailure(seed);
  return simulate({ members, seed }, async (sim) => {
    const prng = seededPrng(seed);
    const fleet = new Fleet(sim);
    const planner = nextBelow(prng, 2);
    for (const at of [planner, 1 - planner, 2, 3]) {
      fleet.start(at, at === 0 ? options : {});
      await sim.advance(10);
    }
    await sim.advance(10_500 + nextBelow(prng, 25_000));
    checkSettled(sim, COUNT, 4);
    await body(sim, fleet, prng);
    sim.history.check(exclusiveShards("feeds"));
  });
}

/** Repeats `round`. @returns the time after the first TTL in which less than 90 percent of the shards run */
async function shortfallMs(
  sim: Simulation,
  fleet: Fleet,
  loopMs: number,
  round: () => Promise<void>,
): Promise<number> {
  const endMs = sim.nowMs + loopMs;
  const loop = async () => {
    while (sim.nowMs < endMs) await round();
  };
  const looping = loop();
  let shortMs = 0;
  await sim.sleep(FIRST_TTL_MS);
  while (sim.nowMs < endMs) {
    // The shards of a handover are between two owners for a few round trips.
    const before = fleet.running;
    await sim.sleep(100);
    if (Math.max(before, fleet.running) < 0.9 * COUNT) shortMs += 100;
  }
  await looping;
  return shortMs;
}

interface Sickness {
  readonly title: string;
  /** The options of worker 0, which is the sick one. */
  readonly options?: TestWorkerOptions;
  /** One round of the loop. `lifeMs` is from 0.3 to 40 s. */
  round(sim: Simulation, fleet: Fleet, lifeMs: number, prng: Prng): Promise<void>;
}

const crashing = (title: string, options: TestWorkerOptions): Sickness => ({
  title,
  async round(sim, fleet, lifeMs) {
    fleet.crash(0);
    fleet.start(0, options);
    await sim.sleep(lifeMs);
  },
  options,
});

const SICKNESSES: readonly Sickness[] = [
  crashing("crashes", {}),
  crashing("crashes under a stable name", { name: "sick" }),
  {
    title: "throws",
    async round(sim, fleet, lifeMs) {
      fleet.failAfterMs = lifeMs / 5;
      fleet.cutDatabase(0);
      await sim.sleep(LOOP_MS);
    },
  },
  {
    title: "is paused",
    async round(sim, fleet, lifeMs, prng) {
      await fleet.pause(0, 5_000 + nextBelow(prng, 15_000));
      await sim.sleep(lifeMs);
    },
  },
  {
    title: "loses its session, and its bodies hang",
    async round(sim, fleet, lifeMs) {
      fleet.hanging.add(0);
      await sim.expire(fleet.workers[0]!.client);
      await sim.sleep(lifeMs + 40_000);
    },
  },
];

describe.each(SICKNESSES)("while one worker of four $title", ({ options = {}, round }) => {
  test.each(testSeeds(1, 2))("90 percent of the shards run after the first TTL, seed %i", (seed) =>
    withFleet(seed, 1, options, async (sim, fleet, prng) => {
      const lifeMs = 300 + nextBelow(prng, [1_500, 8_000, 20_000, 39_700][seed % 4]!);
      const shortMs = await shortfallMs(sim, fleet, LOOP_MS, () => round(sim, fleet, lifeMs, prng));
      expect(shortMs, `with a life of ${lifeMs} ms`).toBe(0);
    }),
  );
});

/** A life of 20 s is long enough for a new worker to get its share. */
const restart =
  (afterMs: number, lifeMs = 20_000) =>
  async (sim: Simulation, fleet: Fleet) => {
    fleet.crash(0);
    await sim.sleep(afterMs);
    fleet.start(0);
    await sim.sleep(lifeMs);
  };

const freezeFor = (pauseMs: number) => async (sim: Simulation, fleet: Fleet) => {
  await fleet.pause(0, pauseMs);
  await sim.sleep("20s");
};
const freeze = freezeFor(15_000);

describe.each([
  { title: "crashes at an age of 45 s", ageMs: 45_000, round: restart(0) },
  // The dead processes have given a sign of life, and are still registered.
  { title: "crashes every 3 s", ageMs: 45_000, round: restart(0, 3_000) },
  { title: "is paused without losing its session", ageMs: 13_500, round: freezeFor(5_000) },
  { title: "is paused 1 s after joining", ageMs: 15_000, isNew: true, round: freeze },
  // These start like events after which the spread must be even within seconds: a first start, and the replacement of a machine.
  { title: "crashes while the group starts", ageMs: 1_000, round: restart(0), extraTtls: 1 },
  { title: "is paused while the group starts", ageMs: 1_000, round: freeze, extraTtls: 1 },
  { title: "crashes and restarts late", ageMs: 45_000, round: restart(11_000), extraTtls: 1 },
])("a loop that begins when a worker $title", ({ title, ageMs, isNew, round, extraTtls = 0 }) => {
  test.each(testSeeds(1, 1))(`stops its shards for ${1 + extraTtls} TTL, seed %i`, (seed) => {
    printReplayOnFailure(seed);
    return simulate({ members: 1, seed }, async (sim) => {
      const fleet = new Fleet(sim);
      for (const at of isNew ? [1, 2, 3] : [0, 1, 2, 3]) fleet.start(at);
      await sim.advance(ageMs);
      if (isNew) fleet.start(0);
      await sim.advance(isNew ? 1_000 : 0);
      const shortMs = await shortfallMs(sim, fleet, 80_000, () => round(sim, fleet));
      if (process.env.CONCLAVE_REPORT) process.stdout.write(`${title}: ${shortMs} ms\n`);
      expect(shortMs).toBeLessThanOrEqual(extraTtls * FIRST_TTL_MS);
      sim.history.check(exclusiveShards("feeds"));
    });
  });
});

const OUTAGES: Record<
  string,
  (sim: Simulation, fleet: Fleet, forMs: number, prng: Prng) => Promise<void>
> = {
  async "the cluster"(sim, _, forMs) {
    for (const member of [0, 1, 2]) sim.kill(member);
    await sim.advance(forMs);
    await Promise.all([0, 1, 2].map((member) => sim.restart(member)));
  },
  async "the network of some workers"(sim, fleet, forMs, prng) {
    for (const { client } of fleet.workers.slice(nextBelow(prng, 4))) sim.partition(client, "all");
    await sim.advance(forMs);
    sim.heal();
  },
  async "the database"(sim, fleet, forMs, prng) {
    fleet.failAfterMs = [0, 100, 5_000][nextBelow(prng, 3)]!;
    fleet.cutDatabase(...[0, 1, 2, 3].slice(nextBelow(prng, 2) * nextBelow(prng, 4)));
    await sim.advance(2 * forMs);
    fleet.cutOff.clear();
  },
  async "the database, which crashes the workers"(sim, fleet, forMs) {
    for (let ms = 0; ms < forMs; ms += 4_000) {
      for (const at of [0, 1, 2, 3]) {
        fleet.crash(at);
        fleet.start(at);
        await sim.advance(1_000);
      }
    }
  },
};

describe.each(Object.entries(OUTAGES))("after outages of %s", (title, outage) => {
  test.each(testSeeds(1, 1))("the spread is even within a minute, seed %i", (seed) =>
    withFleet(seed, title === "the cluster" ? 3 : 1, {}, async (sim, fleet, prng) => {
      for (let left = 1 + nextBelow(prng, 3); left > 0; left -= 1) {
        await outage(sim, fleet, 2_000 + nextBelow(prng, 40_000), prng);
        await sim.advance(left > 1 ? nextBelow(prng, 20_000) : 60_000);
      }
      expect(fleet.running).toBe(COUNT);
      checkSettled(sim, COUNT, 4);
    }),
  );
});
