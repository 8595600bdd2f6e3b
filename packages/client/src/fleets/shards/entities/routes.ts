import type { ClientContext } from "../../../etcd/context.ts";
import type { KeyValue } from "../../../etcd/kv/key-value.ts";
import type { Mirror } from "../../../etcd/mirror/mirror.ts";
import { ConclaveError } from "../../../support/errors/errors.ts";
import type { ShardKeys } from "../group/format.ts";
import { GroupState, mirrorGroup, type ShardOwner } from "../group/group.ts";

/** The name under which a process that has handed over its shards finishes its requests. */
export const FINISHING_WORKER = "(finishing)";

/** What this process knows of one shard's owner, until that changes. */
export interface Route {
  /** Null while there is none to which a request could be sent. */
  readonly owner: ShardOwner | null;
  readonly changed: AbortController;
}

/** Follows the owners of a group, and signals each change to those who rely on that shard. */
export class Routes implements AsyncDisposable {
  /** Called after every change of the group. */
  onChange: () => void = () => {};
  readonly group: GroupState;
  readonly mirror: Mirror<KeyValue>;
  /** Only for the shards that have been asked for since their last change. */
  readonly #routes = new Map<string, Route>();
  #own = { name: "", revision: 0 };

  constructor(context: ClientContext, keys: ShardKeys, onError: (error: unknown) => void) {
    this.group = new GroupState(keys);
    this.mirror = mirrorGroup(
      context,
      { prefix: keys.prefix },
      this.group,
      { onError },
      (batch) => {
        for (const key of [...batch.deletes, ...batch.puts.keys()]) {
          const { kind, subject } = keys.parse(key);
          if (kind === "owner") this.invalidate(subject);
          else if (kind === "config") this.invalidateAll();
        }
        this.onChange();
      },
    );
  }

  to(shardId: string): Route {
    return this.#routes.getOrInsertComputed(shardId, () => ({
      owner: this.#registeredOwner(shardId),
      changed: new AbortController(),
    }));
  }

  /** Tells the users of a shard's route to look again. */
  invalidate(shardId: string, reason?: unknown): void {
    const route = this.#routes.get(shardId);
    if (route === undefined) return;
    this.#routes.delete(shardId);
    const message = `the owner of shard ${JSON.stringify(`${this.group.keys.name}/${shardId}`)} has changed`;
    route.changed.abort(reason ?? new ConclaveError("CANCELLED", "not-applied", message));
  }

  invalidateAll(reason?: unknown): void {
    for (const shardId of [...this.#routes.keys()]) this.invalidate(shardId, reason);
  }

  /** Records the latest registration of this process. */
  onJoined(name: string, revision: number): void {
    this.#own = { name, revision };
  }

  /**
   * Whether a worker is another process, which takes requests. Our own owner key exists before its
   * shard starts and after it has stopped, and a later process may have our name. A worker that is
   * leaving or finishing is about to close its port, or has closed it.
   */
  isPeer(name: string): boolean {
    const worker = this.group.worker(name);
    if (worker === undefined || worker.isLeaving || name === FINISHING_WORKER) return false;
    return name !== this.#own.name || worker.createRevision > this.#own.revision;
  }

  /** Whether any other worker would take the shards of this one. */
  get hasSuccessor(): boolean {
    const active = this.group.active().entries();
    return active.some(([name, { capacity }]) => this.isPeer(name) && capacity !== 0);
  }

  get isDrained(): boolean {
    return this.group.drained.has(this.#own.name);
  }

  /** The `meta` of an owner is in its registration. One that has lost it is about to stop. */
  #registeredOwner(shardId: string): ShardOwner | null {
    const owner = this.group.owner(shardId);
    const registration = owner && this.group.worker(owner.worker);
    return registration && registration.createRevision < owner.fence.revision ? owner : null;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.mirror.close();
  }
}
