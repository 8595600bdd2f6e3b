import type { Clock } from "@conclave/base";
import type { KeyValue } from "../../etcd/kv/key-value.ts";
import type { Bytes } from "../../etcd/kv/keys.ts";
import type { Mirror } from "../../etcd/mirror/mirror.ts";
import { nameOf } from "../../support/arguments/arguments.ts";
import { type CallOptions, limitsOf } from "../../support/arguments/limits.ts";
import { checkSurplus, rejectSurplus } from "../../support/arguments/surplus.ts";
import { OperationLimit } from "../../support/async/abort.ts";
import { refusal } from "./group/definition.ts";
import { shardOf } from "./group/format.ts";
import type { GroupState, ShardOwner } from "./group/group.ts";
import { type ShardsStatus, statusOf } from "./status.ts";

interface Parts {
  readonly clock: Clock;
  readonly group: GroupState;
  readonly mirror: Mirror<KeyValue>;
  readonly declaredCount: number | undefined;
}

/**
 * A local copy of the owners of a group, kept up to date by a watch. Created by {@link Shards.owners}. Lookups send no request.
 * The copy lags by a network delay, so a worker must reject requests for a shard that it no longer owns.
 *
 * @example
 * ```ts
 * await using owners = await client.shards("feeds", { count: 64 }).owners();
 * const owner = owners.get(owners.shardOf("acme"));
 * if (owner === null || !owners.synced) console.log("try again shortly");
 * else console.log(owner.worker, owner.meta, owner.fence);
 * console.log(owners.status().workers.length, "workers");
 * await owners.close();
 * ```
 */
export class ShardOwners implements AsyncDisposable {
  readonly #parts: Parts;

  /** @internal */
  constructor(parts: Parts) {
    this.#parts = parts;
  }

  /** Whether the copy is known to be receiving changes. While this is `false`, it may be stale. It catches up automatically. */
  get synced(): boolean {
    return this.#parts.mirror.synced;
  }

  /**
   * The id of the shard that a key belongs to, under the group's current count. See {@link shardOf}.
   * @throws ConclaveError FAILED_PRECONDITION if the group has no count
   */
  shardOf(key: Bytes): string {
    checkSurplus(arguments, 1);
    const { count = this.#parts.declaredCount } = this.#parts.group;
    if (typeof count === "number") return shardOf(key, count);
    const problem = count === null ? "has ids; pass an id to get()" : "does not exist yet";
    throw refusal(this.#parts.group.keys, `has no count to hash keys with: it ${problem}`);
  }

  /** The owner of a shard; null while it has none. */
  get(id: string): ShardOwner | null {
    checkSurplus(arguments, 1);
    return this.#parts.group.owner(nameOf(id, "id"));
  }

  /**
   * Resolves with the owner of a shard as soon as it has one. There is no default timeout.
   * @throws ConclaveError TIMEOUT, CANCELLED; CLOSED if the copy or the client is closed
   * @example
   * ```ts
   * const tenants = client.shards("tenants", { ids: ["acme"] });
   * void tenants.run((shard) => shard.until(), { name: "worker-0" });
   * await using owners = await tenants.owners();
   * const { worker } = await owners.waitFor("acme", { timeout: "30s" });
   * console.log(worker); // worker-0
   * ```
   */
  async waitFor(id: string, options: CallOptions = {}): Promise<ShardOwner> {
    checkSurplus(arguments, 2);
    const what = `waiting for an owner of shard ${JSON.stringify(`${this.#parts.group.keys.name}/${nameOf(id, "id")}`)}`;
    using limit = new OperationLimit(this.#parts.clock, what, limitsOf(options));
    return await this.#parts.mirror.until(() => this.get(id), limit.signal);
  }

  /** The workers and their shards, from the copy. */
  status(): ShardsStatus {
    return statusOf(this.#parts.group);
  }

  /** Ends the watch. Never rejects. */
  close(): Promise<void> {
    return rejectSurplus(arguments, 0) ?? this.#parts.mirror.close();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}
