import type { ClientContext } from "../context.ts";
import type { TypedKey } from "../kv/typed-key.ts";
import { AddBatcher } from "./add-batcher.ts";
import type { FinishedIds } from "./finished-ids.ts";
import type { QueueKeys } from "./format.ts";
import { Removals } from "./removals.ts";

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
  readonly #byName = new Map<string, Writers>();

  constructor(context: ClientContext) {
    this.#context = context;
  }

  of(keys: QueueKeys): Writers {
    const writers = this.#byName.get(keys.name) ?? {
      adds: new AddBatcher(this.#context, keys),
      removals: new Removals(this.#context, keys),
    };
    this.#byName.set(keys.name, writers);
    return writers;
  }
}
