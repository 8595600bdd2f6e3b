import type { Comparison } from "../../../etcd/kv/compare.ts";
import type { Fence } from "../../../ownership/fence.ts";
import type { GuardedKv } from "../../../ownership/guarded-writes/guarded-kv.ts";
import { Ownership } from "../../../ownership/holds/ownership.ts";
import type { CallOptions } from "../../../support/arguments/limits.ts";
import { ConclaveError, type Outcome } from "../../../support/errors/errors.ts";
import type { Shard } from "../worker/shard.ts";

/**
 * The ownership of a shard, narrowed to the life of one entity. The shard itself would not do: work
 * that a closed copy has left running would not be told to stop, and could write beside the next.
 */
export class EntityOwner extends Ownership {
  readonly fence: Fence;
  readonly guard: Comparison;
  readonly #id: string;
  readonly #shard: Shard;
  #kv: GuardedKv | undefined;

  constructor(id: string, shard: Shard) {
    super(shard.heldBy);
    this.#id = id;
    this.#shard = shard;
    this.fence = shard.fence;
    this.guard = shard.guard;
  }

  get kv(): GuardedKv {
    this.#kv ??= this.#shard.kvWhile(() => this.assert());
    return this.#kv;
  }

  /** Aborts `signal`, because the shard is stopping or the entity is idle. */
  stop(): void {
    const { ending, isOver } = this.#shard;
    if (isOver) this.end();
    const message = () => `the entity ${JSON.stringify(this.#id)} must close: it is idle`;
    this.askToStop(() =>
      ending.aborted ? ending.reason : new ConclaveError("CANCELLED", "not-applied", message()),
    );
  }

  /** Aborts both signals, because the shard is lost or the entity is closed. */
  end(): void {
    this.markEnded();
  }

  loss(outcome?: Outcome): ConclaveError | null {
    return this.#shard.loss(outcome);
  }

  protected async isStored(options: CallOptions): Promise<boolean> {
    await this.#shard.verify(options);
    return true;
  }

  protected onGuardFailed(): Error {
    this.#shard.end("deleted");
    return this.endError("not-applied");
  }

  protected endError(outcome: Outcome): ConclaveError {
    const message = `the entity ${JSON.stringify(this.#id)} is closed; use it only before its place is released, and let its disposal await its writes`;
    return this.loss(outcome) ?? new ConclaveError("CLOSED", "not-applied", message);
  }
}
