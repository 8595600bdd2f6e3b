import { assert } from "@conclave/base";
import type { ClientContext } from "../../etcd/context.ts";
import type { TypedKey } from "../../etcd/kv/typed-key.ts";
import { AddBatcher, BATCH_TIMEOUT_MS } from "./add-batcher.ts";
import type { FinishedIds } from "./finished-ids.ts";
import type { QueueKeys } from "./format.ts";
import { Removals } from "./removals.ts";

/** The writers of a queue are dropped after this time without use. Far longer than a batch may take. */
const IDLE_MS_MAX = 5 * 60_000;
assert(IDLE_MS_MAX >= 10 * BATCH_TIMEOUT_MS, "a writer must outlast its batch");

interface Writers {
  readonly adds: AddBatcher;
  readonly removals: Removals;
}

/** What a {@link Queue} shares with its workers and its dead letters. */
export interface QueueParts<T = unknown> extends Writers {
  readonly context: ClientContext;
  readonly keys: QueueKeys;
  readonly codec: Pick<TypedKey<T>, "encode" | "decode">;
  readonly finishedIds: FinishedIds;
}

/** The writers of a client's queues. A program may call `client.queue` for each job; its writes still share batches and counters. */
export class SharedWriters {
  readonly #context: ClientContext;
  readonly #byName = new Map<string, Writers & { usedMs: number }>();
  #checkedMs = Number.NEGATIVE_INFINITY;

  constructor(context: ClientContext) {
    this.#context = context;
  }

  /** Call it for each use, and do not keep the result. */
  of(keys: QueueKeys): Writers {
    const nowMs = this.#context.runtime.clock.nowMs();
    const writers = this.#byName.getOrInsertComputed(keys.name, () => ({
      adds: new AddBatcher(this.#context, keys),
      removals: new Removals(this.#context, keys),
      usedMs: nowMs,
    }));
    writers.usedMs = nowMs;
    if (nowMs - this.#checkedMs >= IDLE_MS_MAX) this.#dropIdle(nowMs);
    return writers;
  }

  #dropIdle(nowMs: number): void {
    this.#checkedMs = nowMs;
    for (const [name, { adds, usedMs }] of this.#byName) {
      if (nowMs - usedMs >= IDLE_MS_MAX && !adds.hasBacklog) this.#byName.delete(name);
    }
  }
}
