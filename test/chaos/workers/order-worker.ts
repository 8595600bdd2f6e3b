import { setTimeout as sleep } from "node:timers/promises";
import { nextBelow } from "@conclave/base";
import type { Client } from "@conclave/client";
import type { OrderPlan } from "../../simulation/workload/orders.ts";
import { openClient } from "./sdk-client.ts";
import type { RunContext, Worker } from "./worker.ts";

const THINK_MS_MAX = 200;

type Work = (client: Client, plan: OrderPlan) => Promise<void>;

/** Places orders, or reacts to them. */
export class OrderWorker implements Worker {
  readonly name: string;
  readonly #context: RunContext;
  readonly #client: Client;
  readonly #work: Work;
  readonly #stop = new AbortController();

  constructor(name: string, context: RunContext, work: Work) {
    this.name = name;
    this.#context = context;
    this.#client = openClient(name, context);
    this.#work = work;
  }

  run(): Promise<void> {
    const { operations, prng, slowdown } = this.#context;
    const pause = () => sleep(nextBelow(prng, THINK_MS_MAX) * slowdown);
    return this.#work(this.#client, { calls: operations.orders, stop: this.#stop.signal, pause });
  }

  stop(): void {
    this.#stop.abort();
  }

  close(): Promise<void> {
    return this.#client.close();
  }
}
