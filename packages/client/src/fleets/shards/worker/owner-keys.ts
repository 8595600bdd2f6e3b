/**
 * The requests that create and delete the owner keys of one worker. A shard never has two owners,
 * because a key is created only if it is absent, and only the worker that created it deletes it.
 */
import type { ClientContext } from "../../../etcd/context.ts";
import { type Comparison, compare } from "../../../etcd/kv/compare.ts";
import { textOf } from "../../../etcd/kv/keys.ts";
import { op } from "../../../etcd/kv/op.ts";
import type { RegisteredWorker } from "./registered-worker.ts";
import type { Shard } from "./shard.ts";

/**
 * Shards in one transaction. A server accepts 128 operations, less those of a nested transaction.
 * Count.
 */
export const BATCH_MAX = 100;

/**
 * - `created`: the claim has created the key
 * - `leftover`: the key is this worker's, from an earlier claim
 * - `taken`: the key is another worker's
 */
export type ClaimResult = "created" | "leftover" | "taken";

export interface ClaimResponse {
  readonly revision: number;
  /** One for each shard; null if the conditions did not hold, and nothing was claimed. */
  readonly results: readonly ClaimResult[] | null;
}

/** Each request is sent once, and takes at most {@link BATCH_MAX} shards. */
export class OwnerKeys {
  readonly #context: ClientContext;
  readonly #worker: RegisteredWorker;
  readonly #limits: { readonly signal: AbortSignal; readonly isReroutable: true };

  constructor(context: ClientContext, worker: RegisteredWorker, signal: AbortSignal) {
    this.#context = context;
    this.#worker = worker;
    this.#limits = { signal, isReroutable: true };
  }

  async claim(ids: readonly string[], conditions: readonly Comparison[]): Promise<ClaimResponse> {
    const { keys, name, leaseId } = this.#worker;
    const claims = ids.map((id) => {
      const key = keys.owner(id);
      return this.#context
        .txn()
        .if(compare({ key }).absent())
        .then(op.put(key, name, { leaseId }))
        .else(op.get(key))
        .asOp();
    });
    const response = await this.#context
      .txn()
      .if(...conditions)
      .then(this.#permissionCheck(), ...claims)
      .commitAs("once", this.#limits);
    const { revision } = response;
    if (!response.succeeded) return { revision, results: null };
    const [, ...nested] = response.results;
    const results = nested.map((each): ClaimResult => {
      if (each.succeeded) return "created";
      const owner = each.results[0]!;
      return owner.leaseId === leaseId && owner.text === name ? "leftover" : "taken";
    });
    return { revision, results };
  }

  /** Deletes the keys that are this worker's, and were created before the revision `before`. */
  async release(ids: readonly string[], before: number): Promise<void> {
    const { keys, name, leaseId } = this.#worker;
    const releases = ids.map((id) => {
      const key = keys.owner(id);
      const { value, leaseId: lease, createRevision } = compare({ key });
      return this.#context
        .txn()
        .if(value.eq(name), lease.eq(leaseId), createRevision.lt(before))
        .then(op.delete(key))
        .asOp();
    });
    const txn = this.#context.txn().then(this.#permissionCheck(), ...releases);
    await txn.commitAs("once", { ...this.#limits, hasPriority: true });
  }

  /** The shards whose keys no longer exist. */
  async findDeleted(shards: readonly Shard[]): Promise<Shard[]> {
    const checks = shards.map(({ guard }) => this.#context.txn().if(guard).asOp());
    const txn = this.#context.txn().then(...checks);
    const { results } = await txn.commitAs("once", this.#limits);
    return shards.filter((_, at) => !results[at]!.succeeded);
  }

  /** The ids of the shards whose keys are attached to the worker's lease. */
  async listOnLease(): Promise<string[]> {
    const { keys, leaseId } = this.#worker;
    const options = { keys: true, signal: this.#limits.signal };
    const lease = await this.#context.leases.timeToLive(leaseId, options);
    const owned = (lease?.keys ?? []).map(textOf).filter((key) => key.startsWith(keys.owners));
    return owned.map((key) => keys.parse(key).subject);
  }

  /**
   * Deletes a key that never exists, so that the request needs write permission: etcd 3.4 does not
   * check nested transactions.
   */
  #permissionCheck() {
    return op.delete(this.#worker.keys.owners);
  }
}
