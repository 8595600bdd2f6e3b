import { setTimeout as sleep } from "node:timers/promises";
import type { Client } from "@conclave/client";
import { openClient } from "./sdk-client.ts";
import { ignoreSdkErrors } from "./sdk-writer.ts";
import type { RunContext, Worker } from "./worker.ts";

/** Watches a prefix from revision 1, throughout all faults. */
export class WatchWorker implements Worker {
  readonly name: string;
  readonly #client: Client;
  readonly prefix: string;
  readonly #context: RunContext;
  readonly #onEvent: (revision: number) => void;
  readonly #stopped = new AbortController();

  constructor(
    name: string,
    context: RunContext,
    prefix: string,
    onEvent: (revision: number) => void,
  ) {
    this.name = name;
    this.#context = context;
    this.#client = openClient(name, context);
    this.prefix = prefix;
    this.#onEvent = onEvent;
  }

  async run(): Promise<void> {
    const { signal } = this.#stopped;
    const watch = this.#client.watch({ prefix: this.prefix }, { from: 1, signal });
    try {
      for await (const { revision } of watch) this.#onEvent(revision);
    } catch (error) {
      ignoreSdkErrors(error);
    }
    if (!signal.aborted) this.#context.fail(`the watch of ${this.name} ended unexpectedly`);
    await sleep(0);
  }

  /** Call this after the watch has received all events. */
  stop(): void {
    this.#stopped.abort();
  }

  close(): Promise<void> {
    return this.#client.close();
  }
}
