/** A simulated fleet of shard workers, the events of its life, and what its operator would measure. */
import { nextBelow, type Prng, seededPrng } from "@conclave/base";
import type { Client, Shard, ShardRunOptions } from "@conclave/client";
import type { Simulation } from "@conclave/testing";
import { failOnViolation } from "./shards-support.ts";

/** One process. */
export interface Pod {
  readonly client: Client;
  /** The shards that are doing work. */
  readonly working: Set<Shard>;
  /** When it started, or last recovered from a fault. */
  healthySinceMs: number;
  isPaused: boolean;
  /** Whether its bodies fail, because it cannot reach the application's database. */
  isBroken: boolean;
  /** Whether its bodies run for 29 s after their signal has aborted. Any longer would end `run`. */
  hangs: boolean;
}

export interface Figures {
  /** The share of time that shards have run, in percent. */
  readonly run: number;
  /** The most shards that one pod has run. */
  readonly peak: number;
  /** How often a shard has started on another pod than before. */
  readonly moves: number;
}

const SAMPLE_MS = 250;

export class Fleet {
  /** The pods that have neither stopped nor crashed, oldest first. */
  readonly pods: Pod[] = [];
  readonly sim: Simulation;
  readonly count: number;
  /** How long a broken pod takes to fail to connect. */
  failAfterMs = 0;
  /** Called when a shard has started to work, with the pod on which it worked before. */
  onStarted: (pod: Pod, from: Pod) => void = () => {};
  readonly #prng: Prng;
  readonly #lastPod = new Map<string, Pod>();
  readonly #onBroken = new Set<() => void>();
  #tally = { samples: 0, running: 0, peak: 0, moves: 0 };

  constructor(sim: Simulation, count: number) {
    this.sim = sim;
    this.count = count;
    this.#prng = seededPrng(sim.seed);
  }

  between(low: number, high: number): number {
    return low + nextBelow(this.#prng, high - low + 1);
  }

  start(options: ShardRunOptions = {}): Pod {
    const pod: Pod = {
      client: this.sim.client(),
      working: new Set(),
      healthySinceMs: this.sim.nowMs,
      isPaused: false,
      isBroken: false,
      hangs: false,
    };
    this.pods.push(pod);
    const group = pod.client.shards("feeds", { count: this.count });
    void group.run((shard) => this.#work(pod, shard), { onError: failOnViolation, ...options });
    return pod;
  }

  async stop(pod: Pod): Promise<void> {
    pod.healthySinceMs = Number.POSITIVE_INFINITY;
    await this.sim.run(() => pod.client.close({ grace: "10s" }));
    this.pods.splice(this.pods.indexOf(pod), 1);
  }

  crash(pod: Pod): void {
    this.sim.crash(pod.client);
    this.pods.splice(this.pods.indexOf(pod), 1);
  }

  async pause(pod: Pod, durationMs: number): Promise<void> {
    pod.isPaused = true;
    await this.sim.pause(pod.client, durationMs);
    pod.isPaused = false;
  }

  setBroken(pods: readonly Pod[], isBroken: boolean): void {
    for (const pod of pods) pod.isBroken = isBroken;
    for (const wake of this.#onBroken) wake();
    this.#onBroken.clear();
  }

  get sizes(): number[] {
    return this.pods.map(({ working, isPaused }) => (isPaused ? 0 : working.size));
  }

  get running(): number {
    return this.sizes.reduce((sum, size) => sum + size, 0);
  }

  get isEven(): boolean {
    const { sizes } = this;
    return this.running === this.count && Math.max(...sizes) - Math.min(...sizes) <= 1;
  }

  /** The seconds until every shard runs and the spread is even; Infinity after five minutes. */
  async secondsUntilEven(): Promise<number> {
    const startMs = this.sim.nowMs;
    while (!this.isEven) {
      if (this.sim.nowMs - startMs > 300_000) return Number.POSITIVE_INFINITY;
      await this.sim.sleep(SAMPLE_MS);
    }
    return (this.sim.nowMs - startMs) / 1_000;
  }

  /** The figures of the time in which `events` runs. */
  async measure(events: () => Promise<unknown>): Promise<Figures> {
    const tally = { samples: 0, running: 0, peak: Math.max(0, ...this.sizes), moves: 0 };
    this.#tally = tally;
    let isOver = false;
    const sample = async () => {
      for (; !isOver; await this.sim.sleep(SAMPLE_MS)) {
        tally.samples += 1;
        tally.running += this.running;
      }
    };
    await Promise.all([sample(), events().finally(() => (isOver = true))]);
    const run = Math.floor((1_000 * tally.running) / tally.samples / this.count) / 10;
    return { run, peak: tally.peak, moves: tally.moves };
  }

  async #work(pod: Pod, shard: Shard): Promise<void> {
    if (pod.isBroken) await this.sim.sleep(this.failAfterMs, pod.client);
    if (!pod.isBroken) {
      pod.working.add(shard);
      const from = this.#lastPod.get(shard.id) ?? pod;
      if (from !== pod) this.#tally.moves += 1;
      this.#lastPod.set(shard.id, pod);
      this.#tally.peak = Math.max(this.#tally.peak, pod.working.size);
      this.onStarted(pod, from);
    }
    while (!pod.isBroken && !shard.signal.aborted) {
      await Promise.race([shard.until(), new Promise<void>((wake) => this.#onBroken.add(wake))]);
    }
    pod.working.delete(shard);
    if (!shard.signal.aborted) throw new Error("connection refused");
    if (pod.hangs) await this.sim.sleep("29s");
  }
}

export interface Deploy {
  readonly perPodMs: number;
  /** Whether each new pod starts before an old one stops. */
  readonly hasSurge: boolean;
  /** Whether a new pod is blocked for 100 ms at a time until the next one starts. */
  readonly isBusy?: boolean;
}

/** Replaces these pods gracefully, one at a time. */
export async function deploy(fleet: Fleet, old: readonly Pod[], how: Deploy): Promise<void> {
  const { sim } = fleet;
  for (const pod of old) {
    if (!how.hasSurge) await fleet.stop(pod);
    const { client } = fleet.start();
    let isWarm = !how.isBusy;
    const warmUp = async () => {
      for (; !isWarm; await sim.sleep(2)) await sim.pause(client, 100);
    };
    const warming = warmUp();
    await sim.sleep(how.perPodMs);
    if (how.hasSurge) await fleet.stop(pod);
    isWarm = true;
    await warming;
  }
}
