import { setTimeout as sleep } from "node:timers/promises";
import { type Client, connect, type Lock, type Shard } from "@conclave/client";
import { expect } from "vitest";
import { eventually } from "../../support/eventually.ts";
import type { ProcessCluster } from "../../support/process-cluster.ts";
import { Witness } from "../../support/witness.ts";
import { releasedSdk } from "../golden/releases.ts";
import { startWith } from "./releases.ts";
import { SNAPSHOT_COUNT } from "./secured-cluster.ts";

const PATIENCE_MS = 120_000;
/** Leaves CPU time to the members that are starting. */
const WORK_MS = 200;
/** Leaves periods without a writer, in which the queue has only readers. */
const WRITER_PAUSE_MS = 6 * WORK_MS;
const SDKS = ["older", "newer"] as const;
const RECIPES = ["lock", "reader", "writer", "election", "shard", "barrier", "queue"] as const;

type Sdk = (typeof SDKS)[number];
type Recipe = (typeof RECIPES)[number];

/**
 * A client of a released SDK and one of the current SDK, which keep sharing a mutex, a lock with
 * readers and writers, an election, shards, a barrier and a queue. No call may fail.
 */
export class MixedFleet implements AsyncDisposable {
  readonly #clients: Record<Sdk, Client>;
  readonly #witnesses: readonly [Witness, Witness];
  readonly #stop = new AbortController();
  readonly #loops: Promise<void>[] = [];
  readonly #errors: unknown[] = [];
  /** The recipes that an SDK has not used since the last check began. */
  readonly #idle = new Set<`${Sdk} ${Recipe}`>();
  /** The expected values of the keys under `sums/`. */
  readonly #sums: Record<string, number> = {};
  /** The holders of the lock that has readers and writers. */
  readonly #inside = new Set<`${Sdk} ${"reader" | "writer"}`>();
  readonly #arrivals = { older: 0, newer: 0 };
  readonly #jobs = { added: [] as string[], run: [] as string[] };

  /** @param version the release of the older SDK */
  static async start(
    version: string,
    open: (sdk: typeof connect) => Promise<Client>,
  ): Promise<MixedFleet> {
    const older = await open(releasedSdk(version).sdk.connect);
    const newer = await open(connect);
    const witnesses = [Witness.start(older, "older"), Witness.start(newer, "newer")] as const;
    return new MixedFleet({ older, newer }, await Promise.all(witnesses));
  }

  private constructor(clients: Record<Sdk, Client>, witnesses: readonly [Witness, Witness]) {
    this.#clients = clients;
    this.#witnesses = witnesses;
    for (const sdk of SDKS) this.#work(sdk);
  }

  /** Restarts one member after another with the command line `cli`, and expects no loss. */
  async roll(cluster: ProcessCluster, cli: string): Promise<void> {
    for (const name of cluster.names) {
      expect(await cluster.member(name).terminate()).toBe(0);
      await this.#witnesses[1].progress(SNAPSHOT_COUNT);
      await startWith(cluster, name, cli);
      await this.#check(`${name} runs ${cli}`);
    }
  }

  /** Expects that no update was lost and that every job ran once, and closes the clients. */
  async finish(): Promise<void> {
    this.#stop.abort();
    await Promise.all(this.#loops);
    const { kv } = this.#clients.newer;
    const { items } = await kv.getAll({ prefix: "sums/" });
    const sums = items.map(({ keyText, text }) => [keyText, Number(text)]);
    expect(Object.fromEntries(sums)).toEqual(this.#sums);
    const { added, run } = this.#jobs;
    await eventually(() => expect(run.toSorted()).toEqual(added.toSorted()), PATIENCE_MS);
    expect(this.#errors).toEqual([]);
    await this[Symbol.asyncDispose]();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#stop.abort();
    await Promise.all(this.#witnesses.map((witness) => witness.stop()));
  }

  async #check(moment: string): Promise<void> {
    for (const sdk of SDKS) for (const recipe of RECIPES) this.#idle.add(`${sdk} ${recipe}`);
    const losses = await Promise.all(this.#witnesses.map((witness) => witness.check()));
    expect(losses, moment).toEqual([[], []]);
    await eventually(() => {
      if (this.#errors.length === 0) expect([...this.#idle], moment).toEqual([]);
    }, PATIENCE_MS);
    expect(this.#errors, moment).toEqual([]);
  }

  #work(sdk: Sdk): void {
    const client = this.#clients[sdk];
    const { signal } = this.#stop;
    const onError = (error: unknown): void => void this.#errors.push(error);
    const repeat = (step: (round: number) => Promise<unknown>): void => {
      const loop = async (): Promise<void> => {
        for (let round = 1; !signal.aborted; round += 1) await step(round);
      };
      this.#loops.push(loop().catch(onError));
    };
    // Two holders at a time would lose an update.
    const increment = async (recipe: Recipe, { kv }: Pick<Lock, "kv">, id = ""): Promise<void> => {
      const key = `sums/${recipe}${id}`;
      const sum = Number((await client.kv.get(key))?.text ?? 0);
      await sleep(WORK_MS);
      await kv.put(key, String(sum + 1));
      this.#sums[key] = (this.#sums[key] ?? 0) + 1;
      this.#idle.delete(`${sdk} ${recipe}`);
    };

    repeat(() => client.locks.request("contended", (lock) => increment("lock", lock)));

    const read = async (): Promise<void> => {
      expect([...this.#inside].filter((holder) => holder.endsWith("writer"))).toEqual([]);
      this.#inside.add(`${sdk} reader`);
      // A reader counts only if it has shared the lock with that of the other SDK.
      if (this.#inside.size === SDKS.length) {
        for (const each of SDKS) this.#idle.delete(`${each} reader`);
      }
      await sleep(WORK_MS);
      this.#inside.delete(`${sdk} reader`);
    };
    const write = async (lock: Lock): Promise<void> => {
      expect([...this.#inside]).toEqual([]);
      this.#inside.add(`${sdk} writer`);
      await increment("writer", lock);
      this.#inside.delete(`${sdk} writer`);
    };
    repeat(() => client.locks.request("prices", { mode: "shared" }, read));
    repeat(async () => {
      await client.locks.request("prices", write);
      await sleep(WRITER_PAUSE_MS);
    });

    repeat(async () => {
      await using term = await client.election("primary").campaign();
      await increment("election", term);
    });

    const own = async (shard: Shard): Promise<void> => {
      while (!shard.signal.aborted) await increment("shard", shard, shard.id);
    };
    this.#loops.push(
      client.shards("feeds", { count: 2 }).run(own, { signal, onError }).catch(onError),
    );

    const barrier = client.barrier("pair", { parties: 2 });
    repeat(async (round) => {
      this.#arrivals[sdk] = round;
      try {
        await barrier.arriveAndWait({ signal });
      } catch (error) {
        if (signal.aborted) return;
        throw error;
      }
      expect(Math.min(...Object.values(this.#arrivals))).toBe(round);
      this.#idle.delete(`${sdk} barrier`);
      await sleep(WORK_MS);
    });

    // One worker could not keep up with both producers.
    const queue = client.queue<string>("mails");
    const handler = async ({ value }: { readonly value: string }): Promise<void> => {
      this.#jobs.run.push(value);
      this.#idle.delete(`${sdk} queue`);
      await sleep(WORK_MS);
    };
    queue.work(handler, { concurrency: 1, onError });
    repeat(async (round) => {
      await queue.add(`${sdk} ${round}`);
      this.#jobs.added.push(`${sdk} ${round}`);
      await sleep(1.5 * WORK_MS);
    });
  }
}
