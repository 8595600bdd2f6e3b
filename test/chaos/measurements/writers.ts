import { setTimeout as sleep } from "node:timers/promises";
import { type Client, ConclaveError, connect } from "@conclave/client";

/** A write that was acknowledged. */
export interface Acknowledged {
  readonly invokedMs: number;
  readonly ackedMs: number;
}

/** Between the writes of a slow writer. */
const PAUSE_MS = 100;

/** Writers that put values in a loop, using an SDK client, and record the results. Slow ones have a long timeout, for a busy machine. */
export class Writers implements AsyncDisposable {
  readonly acknowledged: Acknowledged[] = [];
  /** The errors of failed writes. */
  readonly failures: string[] = [];
  /** While this is true, each writer pauses between its writes. */
  isSlow: boolean;
  readonly #client: Client;
  readonly #loops: readonly Promise<void>[];
  #isStopping = false;

  private constructor(client: Client, count: number, isSlow: boolean) {
    this.isSlow = isSlow;
    this.#client = client;
    this.#loops = Array.from({ length: count }, (_, at) => this.#write(`writers/${at}`));
  }

  static async start(
    endpoints: readonly string[],
    count: number,
    isSlow: boolean,
  ): Promise<Writers> {
    return new Writers(await connect(endpoints, isSlow ? { timeout: "15s" } : {}), count, isSlow);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isStopping = true;
    await Promise.all(this.#loops);
    await this.#client.close();
  }

  async #write(key: string): Promise<void> {
    for (let turn = 0; !this.#isStopping; turn += 1) {
      const invokedMs = performance.now();
      try {
        await this.#client.kv.put(key, `${turn}`);
        this.acknowledged.push({ invokedMs, ackedMs: performance.now() });
      } catch (error) {
        if (!(error instanceof ConclaveError)) throw error;
        this.failures.push(`${error.code} ${error.outcome}: ${error.message}`);
      }
      if (this.isSlow) await sleep(PAUSE_MS);
    }
  }
}
