import { setTimeout as sleep } from "node:timers/promises";
import { nextBelow } from "@conclave/base";
import { type Client, ConclaveError, type Lock } from "@conclave/client";
import { countChecked, countExcused } from "../../simulation/checks/coverage.ts";
import { FENCED_KEY, LOCK_NAME } from "./lock-worker.ts";
import { openClient } from "./sdk-client.ts";
import { ignoreSdkErrors } from "./sdk-writer.ts";
import type { RunContext, Worker } from "./worker.ts";

const GRACE_MS = 2_000;
/** Node's timers can fire slightly early. */
const TIMER_SLACK_MS = 50;
const FINISH_MS_MAX = 150;
const RESTART_MS_MAX = 3_000;
const WAIT = "2s";

/**
 * A program that is redeployed again and again. Each instance signs in, acquires the lock, closes
 * with a grace period, and finishes its work under the lock during that period.
 */
export class ClosingWorker implements Worker {
  readonly name: string;
  readonly #context: RunContext;
  #client: Client | null = null;
  #isStopping = false;

  constructor(name: string, context: RunContext) {
    this.name = name;
    this.#context = context;
  }

  async run(): Promise<void> {
    while (!this.#isStopping) {
      const client = openClient(this.name, this.#context);
      this.#client = client;
      await client.locks
        .request(LOCK_NAME, { timeout: WAIT }, (lock) => this.#shutDown(client, lock))
        .catch(ignoreSdkErrors);
      await client.close({ grace: GRACE_MS });
      await sleep(nextBelow(this.#context.prng, RESTART_MS_MAX));
    }
  }

  stop(): void {
    this.#isStopping = true;
  }

  async close(): Promise<void> {
    await this.#client?.close();
  }

  async #shutDown(client: Client, lock: Lock): Promise<void> {
    const { prng, nowMs, fail } = this.#context;
    const closedMs = nowMs();
    void client.close({ grace: GRACE_MS });
    await lock.until();
    await sleep(nextBelow(prng, FINISH_MS_MAX));
    try {
      await lock.kv.put(FENCED_KEY, `closing ${lock.fence.revision} ${nowMs()}`);
      countChecked("gracePeriods");
    } catch (error) {
      const afterMs = nowMs() - closedMs;
      const { reason } = lock.lost;
      // A holder that has lost its lock to a fault is not waited for.
      const isLostToFault = lock.lost.aborted && reason?.reason !== "shutdown";
      const isClosed = error instanceof ConclaveError && error.code === "CLOSED";
      const isInGrace = afterMs < GRACE_MS - TIMER_SLACK_MS;
      const isCut = (isClosed || lock.lost.aborted) && !isLostToFault && isInGrace;
      if (isCut) {
        fail(`${this.name} was closed after ${afterMs} ms of its grace period: ${error}`);
      } else countExcused("gracePeriods", 1);
      throw error;
    }
  }
}
