import type { ClientContext } from "../../../etcd/context.ts";
import { type Comparison, compare } from "../../../etcd/kv/compare.ts";
import { op } from "../../../etcd/kv/op.ts";
import type { Session } from "../../../etcd/session/session.ts";
import { type Fence, holderFence } from "../../../ownership/fence.ts";
import { GuardedKv } from "../../../ownership/guarded-writes/guarded-kv.ts";
import type { Guarded } from "../../../ownership/guarded-writes/ordered-writes.ts";
import { Ownership } from "../../../ownership/holds/ownership.ts";
import { type CallOptions, limitsOf } from "../../../support/arguments/limits.ts";
import {
  ConclaveError,
  LockLostError,
  type LossReason,
  type Outcome,
} from "../../../support/errors/errors.ts";
import { beginHold } from "../../../support/observe/diagnostics.ts";
import { printed } from "../../../support/observe/printed.ts";
import type { ShardCount, ShardKeys } from "../group/format.ts";

interface ShardParts {
  readonly keys: ShardKeys;
  readonly id: string;
  readonly count: ShardCount;
  readonly session: Session;
  /** The create revision of the owner key. */
  readonly revision: number;
  /** Called once, after the signals have aborted. */
  readonly onOver: () => void;
}

/**
 * One period of ownership of a shard. It lasts while the client's session is alive and the shard's owner key exists.
 *
 * @example
 * ```ts
 * import { op } from "conclave/client";
 *
 * const stop = new AbortController();
 * await client.shards("imports", { count: 1 }).run(
 *   async (shard) => {
 *     console.log(`shard ${shard.id} of ${shard.count}, fence ${shard.fence}, ${shard.remaining()} ms`);
 *     await client.txn().if(shard.guard).then(op.put(`started/${shard.id}`, "1")).commit();
 *     stop.abort();
 *     await shard.until();
 *     console.log(shard.signal.aborted, shard.lost.aborted); // true false
 *     shard.assert();
 *     await shard.kv.put(`offsets/${shard.id}`, "42"); // the next owner reads this
 *   },
 *   { signal: stop.signal },
 * );
 * ```
 */
export class Shard extends Ownership {
  /** One of the group's `ids`, or a number from `"0"` to `count - 1`, as text. */
  readonly id: string;
  /** The number of shards, for {@link shardOf}; null in a group with `ids`. */
  readonly count: number | null;
  /** Increases with every owner of the shard. Pass it to the resource that the shard writes to. */
  readonly fence: Fence;
  /** Writes that commit only while the shard is owned. The next owner sees all of them. */
  readonly kv: GuardedKv;
  /** A condition for your own transactions that is true while the shard is owned. */
  readonly guard: Comparison;
  readonly #parts: ShardParts;
  readonly #context: ClientContext;
  readonly #observed: ((end: string) => void) | null;
  /** Null while it is owned. */
  #end: { readonly reason: LossReason | "released"; readonly cause: unknown } | null = null;

  /** @internal */
  constructor(context: ClientContext, parts: ShardParts) {
    super(parts.session);
    this.#context = context;
    const key = parts.keys.owner(parts.id);
    this.#parts = parts;
    this.id = parts.id;
    this.count = parts.count;
    this.fence = holderFence(parts.revision, {
      namespace: context.namespace,
      names: [key],
      refusal: null,
    });
    this.guard = compare({ key }).createRevision.eq(parts.revision);
    this.kv = new GuardedKv(
      context,
      this.#guardedWhile(() => this.assert()),
    );
    const { fence } = this;
    context.runtime.onHold?.({ names: [key], fence, signal: this.signal, lost: this.lost });
    this.#observed = beginHold("shard", [this.#name], parts.revision);
  }

  /** @internal */
  get heldBy(): Session {
    return this.session;
  }

  /** {@link kv} for work that ends before the shard, after which `assert` throws. @internal */
  kvWhile(assert: () => void): GuardedKv {
    return new GuardedKv(this.#context, this.#guardedWhile(assert), this.kv.writes);
  }

  #guardedWhile(assert: () => void): Guarded {
    const { keys, id, revision } = this.#parts;
    const [guards, onGuardFailed] = [() => [this.guard], () => this.onGuardFailed()];
    return { names: [], key: keys.owner(id), revision, guards, assert, onGuardFailed };
  }

  /** Asks the body to end. @internal */
  stop(why: string): void {
    const message = () => `shard ${JSON.stringify(this.#name)} must stop: ${why}`;
    this.askToStop(() => new ConclaveError("CANCELLED", "not-applied", message()));
  }

  /** Ends the ownership. Only the first call counts. @internal */
  end(reason: LossReason | "released", cause?: unknown): void {
    this.session.remaining(); // After a pause, the expired session is the true reason.
    if (this.#end !== null) return;
    this.#end = { reason, cause };
    this.markEnded();
    this.#observed?.(reason);
    this.#parts.onOver();
  }

  /** @internal */
  loss(outcome: Outcome = "unknown"): ConclaveError | null {
    return this.isOver && this.#end!.reason !== "released" ? this.endError(outcome) : null;
  }

  get #name(): string {
    return `${this.#parts.keys.name}/${this.id}`;
  }

  /** @internal */
  protected async isStored(options: CallOptions): Promise<boolean> {
    const read = op.get(this.#parts.keys.owner(this.id));
    const txn = this.#context.txn().if(this.guard).then(read);
    const reading = txn.commitAs("read", limitsOf(options));
    return (await this.#context.lifecycle.trackCall(reading)).succeeded;
  }

  protected onGuardFailed(): Error {
    this.end("deleted");
    return this.endError("not-applied");
  }

  /** @internal */
  protected endError(outcome: Outcome): ConclaveError {
    const { reason, cause } = this.#end!;
    if (reason !== "released")
      return new LockLostError("LOCK_LOST", outcome, this.#name, reason, { cause });
    const message = `shard ${JSON.stringify(this.#name)} was released when its body ended; is every call that uses it awaited?`;
    return new ConclaveError("CLOSED", "not-applied", message);
  }
}

printed(Shard.prototype, (shard) => ({
  id: shard.id,
  fence: shard.fence,
  remaining: Math.round(shard.remaining()),
}));
