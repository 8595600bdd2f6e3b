import { setTimeout as sleep } from "node:timers/promises";
import { nextBelow, nextChance } from "@conclave/base";
import type { Client, Lock, Term } from "@conclave/client";
import { PREFIX } from "./key-names.ts";
import { openClient } from "./sdk-client.ts";
import { ignoreSdkErrors } from "./sdk-writer.ts";
import type { RunContext, Worker } from "./worker.ts";

export const LOCK_NAME = "lock";
export const ELECTION_NAME = "election";
/** Written only by the lock's holder. */
export const FENCED_KEY = `${PREFIX.fenced}data`;

const THINK_MS_MAX = 10;
const HOLD_MS_MAX = 60;
const WAIT = "2s";

/** Repeatedly acquires the lock or the leadership, writes its fence with a guarded put or transaction, and releases it. */
export class LockWorker implements Worker {
  readonly name: string;
  readonly #context: RunContext;
  readonly #client: Client;
  readonly #kind: "lock" | "election";
  #isStopping = false;

  constructor(name: string, context: RunContext, kind: "lock" | "election") {
    this.name = name;
    this.#context = context;
    this.#client = openClient(name, context);
    this.#kind = kind;
  }

  async run(): Promise<void> {
    while (!this.#isStopping) {
      await sleep(nextBelow(this.#context.prng, THINK_MS_MAX));
      const held = this.#kind === "lock" ? this.#lock() : this.#lead();
      await held.catch(ignoreSdkErrors);
    }
  }

  stop(): void {
    this.#isStopping = true;
  }

  close(): Promise<void> {
    return this.#client.close();
  }

  async #lock(): Promise<void> {
    await this.#client.locks.request(LOCK_NAME, { timeout: WAIT }, async (lock) => {
      await this.#work(lock);
    });
  }

  async #lead(): Promise<void> {
    const term = await this.#client.election(ELECTION_NAME).campaign({ timeout: WAIT });
    await this.#work(term).finally(() => term.resign().catch(ignoreSdkErrors));
  }

  async #work(hold: Lock | Term): Promise<void> {
    // The lock is always held, so this time sets the pace of both contenders.
    await sleep(
      nextBelow(this.#context.prng, HOLD_MS_MAX + THINK_MS_MAX * (this.#context.slowdown - 1)),
    );
    const key = this.#kind === "lock" ? FENCED_KEY : `${PREFIX.fenced}${ELECTION_NAME}`;
    const value = `${this.#kind} ${hold.fence.revision} ${this.#context.nowMs()}`;
    if (nextChance(this.#context.prng, 0.7)) {
      await hold.kv.put(key, value);
      return;
    }
    await this.#client.transact((tx) => {
      tx.require(hold);
      tx.put(key, value);
    });
  }
}
