// @module-tag shards
// @module-tag needs/cpu

/** Workers under random faults: no shard has two owners, no checkpoint is lost, and the group settles afterwards. */
import { nextBelow, type Prng, seededPrng } from "@conclave/base";
import { printReplayOnFailure, testSeeds } from "@conclave/base/testing";
import { type Client, ConclaveError, type Shard } from "@conclave/client";
import { exclusiveShards, type Simulation, simulate } from "@conclave/testing";
import { expect, test } from "vitest";
import { checkSettled, sizesOf, startWorker, type TestWorker } from "./shards-support.ts";

const COUNT = 7;
const WORKERS = 3;
const FAULTS = 12;
const SESSION = { session: { ttl: "4s" } } as const;
const OWNERS = "conclave.shards/feeds/owner/";

class Fleet {
  readonly workers: TestWorker[] = [];
  /** The highest acknowledged checkpoint of each shard. */
  readonly acknowledged = new Map<string, number>();
  readonly problems: string[] = [];
  readonly #sim: Simulation;

  constructor(sim: Simulation) {
    this.#sim = sim;
    for (let at = 0; at < WORKERS; at += 1) this.start(at);
  }

  /** Worker 0 has a generated name, worker 1 a stable one, and worker 2 also a rejoin delay. */
  start(at: number, client: Client = this.#sim.client(SESSION)): void {
    const name = at > 0 && { name: `w${at}`, rejoinDelay: (at - 1) * 5_000 };
    const body = (shard: Shard) => this.#count(shard, client);
    this.workers[at] = startWorker(client, { count: COUNT }, { ...name, body });
  }

  /** Continues from the stored checkpoint, and writes a last one when asked to stop. */
  async #count(shard: Shard, client: Client): Promise<void> {
    const key = `checkpoints/${shard.id}`;
    const expected = this.acknowledged.get(key) ?? 0;
    let value = Number((await client.kv.get(key))?.text ?? 0);
    if (value < expected) this.problems.push(`${key} is ${value} after ${expected} was written`);
    do {
      await Promise.race([this.#sim.sleep("3s", client), shard.until()]);
      value += 1;
      await shard.kv.put(key, String(value));
      this.acknowledged.set(key, Math.max(value, this.acknowledged.get(key) ?? 0));
    } while (!shard.signal.aborted);
  }

  async expectProgress(): Promise<void> {
    await this.#sim.advance("25s");
    const before = new Map(this.acknowledged);
    await this.#sim.advance("4s");
    checkSettled(this.#sim, COUNT, WORKERS);
    const advanced = [...this.acknowledged].filter(([key, value]) => value > before.get(key)!);
    expect([advanced.length, this.problems]).toEqual([COUNT, []]);
    const errors = this.workers.flatMap((worker) => worker.errors.map(({ error }) => error));
    expect(errors.filter((error) => !(error instanceof ConclaveError))).toEqual([]);
  }
}

async function injectFault(sim: Simulation, fleet: Fleet, prng: Prng): Promise<void> {
  const at = nextBelow(prng, WORKERS);
  const worker = fleet.workers[at]!;
  const { client } = worker;
  const member = nextBelow(prng, 3);
  const wait = () =>
    sim.advance(nextBelow(prng, 2) ? nextBelow(prng, 150) : nextBelow(prng, 7_000));
  const faults: (() => unknown)[] = [
    () => {
      sim.crash(client);
      fleet.start(at);
    },
    () => sim.pause(client, nextBelow(prng, 8_000)),
    () => sim.partition(client, "all"),
    () => sim.dropAcks(client),
    () => sim.cut(client, "all"),
    () => sim.partition(member, "all"),
    () => sim.kill(member),
    () => sim.compact().catch(() => {}),
    () => worker.stop().then(() => fleet.start(at, client)),
    () => {
      void client.close({ grace: "2s" });
      fleet.start(at);
    },
    () => {
      // Requests are lost while shards move.
      const other = (at + 1) % WORKERS;
      void fleet.workers[other]!.stop();
      fleet.start(other);
      return sim.advance(nextBelow(prng, 200)).then(() => sim.cut(client, "all"));
    },
  ];
  await faults[nextBelow(prng, faults.length)]!();
  await wait();
  sim.heal();
  await sim.restart(member);
  await wait();
}

test.each(testSeeds(1, 3))("shards survive kills, pauses and partitions, seed %i", (seed) => {
  printReplayOnFailure(seed);
  return simulate({ members: 3, seed }, async (sim) => {
    const prng = seededPrng(seed);
    const fleet = new Fleet(sim);
    await sim.advance("1s");
    for (let fault = 0; fault < FAULTS; fault += 1) await injectFault(sim, fleet, prng);
    await fleet.expectProgress();
  });
});

// With the last seed, a worker registers again during the 200 ms in which its lost shards stop.
test.each([...testSeeds(1, 5), 193_871_998])(
  "a restore repeats no fence and leaves no shard stuck, seed %i",
  (seed) => {
    printReplayOnFailure(seed);
    return simulate({ members: 1, seed }, async (sim) => {
      const prng = seededPrng(seed);
      // The backup is taken around a handover, so it has owner keys that were released afterwards.
      const start = (name: string) => {
        const body = async (shard: Shard) => {
          await shard.until();
          await sim.sleep(200);
        };
        return startWorker(sim.client(), { count: COUNT }, { name, body, settle: 0 });
      };
      const workers = [start("a"), start("b")];
      await sim.advance("1s");
      workers.push(start("c"));
      await sim.advance(nextBelow(prng, 500));
      const backup = sim.backup();
      await sim.advance("1s");
      checkSettled(sim, COUNT, 3);
      await sim.restore(backup);
      await sim.advance("30s");
      sim.history.check(exclusiveShards("feeds"));
      expect(sizesOf(workers).sort()).toEqual([2, 2, 3]);
      const { items } = await sim.client().kv.getAll(OWNERS);
      const owned = workers.flatMap(({ shards }) => [...shards.values()]);
      expect(owned.map(({ id, fence }) => [OWNERS + id, fence.revision]).sort()).toEqual(
        items.map(({ keyText, createRevision }) => [keyText, createRevision]),
      );
    });
  },
);

test.each(["same", "new"] as const)("workers recreate a wiped group (%s cluster id)", (identity) =>
  simulate({ members: 1 }, async (sim) => {
    const fleet = new Fleet(sim);
    await sim.advance("5s");
    sim.history.check(exclusiveShards("feeds"));
    const before = fleet.workers.flatMap(({ started }) => started);
    await sim.wipe({ identity });
    fleet.acknowledged.clear();
    sim.history.holds.length = 0; // Fences start over with the revisions.
    await fleet.expectProgress();
    expect(before.filter(({ lost }) => !lost.aborted)).toEqual([]);
  }),
);
