import { setTimeout as sleep } from "node:timers/promises";
import { nextBelow, nextChance } from "@conclave/base";
import { Election, KV, Lease, Lock } from "@conclave/wire";
import { maybeExcuse } from "../../simulation/checks/coverage.ts";
import { bytesOf } from "./bytes.ts";
import type { RawClient } from "./raw-client.ts";
import type { RunContext, Worker } from "./worker.ts";

/** The lease is not renewed. It outlasts all attempts of a turn. */
const TTL_SECONDS = 5;
const ATTEMPTS_MAX = 3;
const WAIT_MS_MAX = 1_200;
const HOLD_MS_MAX = 200;
const THINK_MS_MAX = 20;

type Service = "v3lock" | "v3election";

interface Granted {
  readonly key: Uint8Array;
  readonly revision: number;
  release(): Promise<unknown>;
}

/**
 * Contends through one of the server's services, under the name of that service. After an error or
 * a timeout, it retries on any member with the same lease, or gives up.
 */
export class ServiceWorker implements Worker {
  readonly name: string;
  readonly #context: RunContext;
  readonly #service: Service;
  readonly #client: RawClient;
  #isStopping = false;

  constructor(name: string, context: RunContext, client: RawClient, service: Service) {
    this.name = name;
    this.#context = context;
    this.#service = service;
    this.#client = client;
  }

  async run(): Promise<void> {
    const { prng, slowdown, nowMs } = this.#context;
    while (!this.#isStopping) {
      await sleep(nextBelow(prng, THINK_MS_MAX * slowdown));
      const validUntilMs = nowMs() + TTL_SECONDS * 1_000;
      const { response } = await this.#client.call(Lease.LeaseGrant, { TTL: TTL_SECONDS });
      if (response === null) continue;
      const granted = await this.#acquire(response.ID);
      if (granted !== null) await this.#hold(granted, validUntilMs);
      await this.#revoke(response.ID);
    }
  }

  stop(): void {
    this.#isStopping = true;
  }

  async #acquire(lease: bigint): Promise<Granted | null> {
    const { prng } = this.#context;
    for (let left = 1 + nextBelow(prng, ATTEMPTS_MAX); left > 0; left -= 1) {
      // A short timeout often ends just as the previous holder releases.
      const waitMs = 1 + nextBelow(prng, nextChance(prng, 0.5) ? HOLD_MS_MAX : WAIT_MS_MAX);
      const isLock = this.#service === "v3lock";
      const granted = await (isLock ? this.#lock(lease, waitMs) : this.#campaign(lease, waitMs));
      if (granted !== null) return granted;
    }
    return null;
  }

  async #lock(lease: bigint, waitMs: number): Promise<Granted | null> {
    const name = this.#client.keyOf(this.#service);
    const { response } = await this.#client.call(Lock.Lock, { name, lease }, waitMs);
    if (response === null) return null;
    const { key, header } = response;
    const release = () => this.#client.call(Lock.Unlock, { key });
    return { key, revision: header?.revision ?? 0, release };
  }

  async #campaign(lease: bigint, waitMs: number): Promise<Granted | null> {
    const request = { name: this.#client.keyOf(this.#service), lease, value: bytesOf(this.name) };
    const { response } = await this.#client.call(Election.Campaign, request, waitMs);
    if (response === null) return null;
    const { leader, header } = response;
    if (leader === null) throw new Error("a response to Campaign has no leader key");
    const release = () => this.#client.call(Election.Resign, { leader });
    return { key: leader.key, revision: header?.revision ?? 0, release };
  }

  /** Only the holder or the end of its lease may remove the key, not an earlier attempt. */
  async #hold(granted: Granted, validUntilMs: number): Promise<void> {
    const { operations, prng, nowMs, fail } = this.#context;
    const { revision } = granted;
    const key = this.#client.nameOf(granted.key);
    const completedMs = nowMs();
    operations.grants.push({ client: this.name, name: this.#service, key, revision, completedMs });
    await sleep(nextBelow(prng, HOLD_MS_MAX));
    const { response } = await this.#client.call(KV.Range, { key: granted.key });
    const createRevision = response?.kvs[0]?.createRevision ?? Number.POSITIVE_INFINITY;
    const isExcused = maybeExcuse("keptKeys", response === null || nowMs() >= validUntilMs);
    if (!isExcused && createRevision > revision) {
      fail(`${key}, granted at revision ${revision}, was deleted while ${this.name} held it`);
    }
    await granted.release();
  }

  /** A key that is left behind would block the other contender until its lease expires. */
  async #revoke(ID: bigint): Promise<void> {
    for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt += 1) {
      if ((await this.#client.call(Lease.LeaseRevoke, { ID })).response !== null) return;
    }
  }
}
