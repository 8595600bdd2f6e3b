import { captureContext } from "../../../host/async-context.ts";
import { onAbort } from "../../../support/async/abort.ts";
import type { Shard } from "../worker/shard.ts";
import { type CopyHost, EntityCopy } from "./entity-copy.ts";

/** When a shard that cannot stop is reported. By then, calls of `find` for its ids time out. */
const BLOCKED_AFTER_MS = 30_000;

interface ServedShard<Entity extends object> {
  readonly shard: Shard;
  readonly copies: Set<EntityCopy<Entity>>;
}

/**
 * The entities of one worker. No id is open twice, for two reasons:
 *
 * - Across processes: a copy starts only under a running shard, whose body lasts until it is
 *   closed.
 * - In this process: a copy stays in one table until it is closed. The table is not divided by
 *   shard, because a copy can outlast a lost shard, and a resize then gives its id to another.
 */
export class LocalEntities<Entity extends object> {
  readonly #host: CopyHost<Entity>;
  readonly #copies = new Map<string, EntityCopy<Entity>>();
  /** By id, the latest body that is running. An earlier one can only be that of a lost shard. */
  readonly #shards = new Map<string, ServedShard<Entity>>();

  constructor(settings: Omit<CopyHost<Entity>, "outsideCaller" | "onClosed">) {
    const onClosed = (copy: EntityCopy<Entity>): void => {
      this.#copies.delete(copy.id);
      this.#shards.get(copy.shard.id)?.copies.delete(copy);
    };
    this.#host = { ...settings, outsideCaller: captureContext(), onClosed };
  }

  /** The copy of an id, in any phase. */
  get(id: string): EntityCopy<Entity> | undefined {
    return this.#copies.get(id);
  }

  /** Whether a shard of that count runs here, and has not been asked to stop. */
  serves(shardId: string, count: number): boolean {
    const shard = this.#shards.get(shardId)?.shard;
    return shard?.count === count && !shard.ending.aborted;
  }

  /** Starts a copy. Requires: the id has none, and its shard is served. */
  open(id: string, shardId: string): EntityCopy<Entity> {
    const { shard, copies } = this.#shards.get(shardId)!;
    const copy = new EntityCopy(id, shard, this.#host);
    this.#copies.set(id, copy);
    copies.add(copy);
    void copy.open();
    return copy;
  }

  /** The body of a shard. Never rejects. */
  async serve(shard: Shard): Promise<void> {
    const copies = new Set<EntityCopy<Entity>>();
    const stopped = Promise.withResolvers<void>();
    this.#shards.set(shard.id, { shard, copies });
    // Both are synchronous, so the signals of the entities abort together with those of the shard.
    onAbort(shard.ending, () => {
      for (const copy of copies) copy.stop();
      stopped.resolve();
    });
    onAbort(shard.over, () => {
      for (const { owner } of copies) owner.end();
    });
    await stopped.promise;
    const report = () => copies.values().next().value?.reportBlocking(BLOCKED_AFTER_MS);
    const timer = this.#host.clock.setTimer(BLOCKED_AFTER_MS, report);
    await Promise.all(copies.values().map(({ closed }) => closed));
    timer.cancel();
    if (this.#shards.get(shard.id)?.shard === shard) this.#shards.delete(shard.id);
  }
}
