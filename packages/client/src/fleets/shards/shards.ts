import type { ClientContext } from "../../etcd/context.ts";
import { type MirrorOptions, opened } from "../../etcd/mirror/mirror.ts";
import type { CallLimits } from "../../etcd/transport/transport.ts";
import { ErrorReporter } from "../../lifecycle/supervisor.ts";
import { refuseInBody } from "../../lifecycle/transaction-body.ts";
import { checkOptions, must, nameOf, type Rules } from "../../support/arguments/arguments.ts";
import { CALL_RULES, type CallOptions, limitsOf } from "../../support/arguments/limits.ts";
import { checkSurplus, rejectSurplus } from "../../support/arguments/surplus.ts";
import { inDoubt } from "../../support/async/abort.ts";
import type { Json } from "../discovery/endpoint.ts";
import { Entities } from "./entities/entities.ts";
import { type EntitiesOptions, resolveEntities } from "./entities/options.ts";
import { startWorker } from "./entities/start.ts";
import { disagreement, resizeGroup, setDrained } from "./group/definition.ts";
import { checkShardCount, type IdsChange, ShardKeys, WARNING_CODE } from "./group/format.ts";
import { GroupState, mirrorGroup } from "./group/group.ts";
import { changeIds, replaceIds, untilUnowned } from "./group/ids.ts";
import { LocalGroups } from "./group/local-groups.ts";
import {
  checkedIds,
  type RemoveIdsOptions,
  resolveRun,
  resolveShards,
  type ShardRunOptions,
  type ShardsOptions,
} from "./group/options.ts";
import { ShardOwners } from "./owners.ts";
import { type ShardsStatus, statusOf } from "./status.ts";
import type { Shard } from "./worker/shard.ts";
import { runWorker } from "./worker/worker.ts";

/** Options of {@link Shards.owners}. */
export type OwnersOptions = Pick<MirrorOptions, "signal" | "onError">;

const REMOVE_RULES: Rules<RemoveIdsOptions> = { ...CALL_RULES, wait: 0 };

/**
 * A group of shards that are spread over the running workers, with at most one owner each. Created by {@link Client.shards}.
 *
 * @example
 * ```ts
 * const stop = new AbortController();
 * const follow = async (id: string, options: { signal: AbortSignal }) => stop.abort(); // runs until the signal aborts
 *
 * const feeds = client.shards("feeds", { count: 64 });
 * await feeds.run((shard) => follow(shard.id, { signal: shard.signal }), { signal: stop.signal });
 * console.log(feeds.name); // feeds
 * ```
 */
export class Shards {
  /** The name of the group, within the client's namespace. */
  readonly name: string;
  readonly #context: ClientContext;
  readonly #keys: ShardKeys;
  readonly #declared: ShardsOptions;

  /** @internal */
  constructor(context: ClientContext, name: string, options: ShardsOptions) {
    this.#context = context;
    this.#keys = new ShardKeys(name);
    this.#declared = resolveShards(options);
    this.name = this.#keys.name;
  }

  /**
   * Joins the group as a worker, and runs `body` for every shard that this worker owns. The group is created if necessary.
   *
   * The shard is released when its body ends. A body that returns by itself starts again after a second, with a new fence.
   * One that returns without having waited for anything is reported, and is not started again.
   * One that throws is reported and restarted with backoff, and after `retries` the shard is tried on another worker.
   * Outages and lost sessions do not end the worker.
   *
   * Resolves when `signal` aborts or the client is closed, once every body has ended, or exceeded a
   * `grace` that is set.
   * @throws ConclaveError FAILED_PRECONDITION if the stored group has another count, at the start or after a {@link resize};
   *   PERMISSION_DENIED or UNAUTHENTICATED at the start; CLOSED if the client was closed before the
   *   call; TIMEOUT if a body still runs 30 s after its shard was lost, and another process has
   *   taken over
   */
  async run(body: (shard: Shard) => unknown, options: ShardRunOptions = {}): Promise<void> {
    checkSurplus(arguments, 2);
    this.#context.sessions.assertOpen();
    must(typeof body === "function", "body", "a function", body);
    const resolved = resolveRun(options, this.#context.sessions.shared.ttlMs);
    await runWorker(this.#context, this.#keys, this.#declared, body, resolved);
  }

  /**
   * Joins the group as a worker that keeps objects in memory, such as documents or rooms, each in
   * the process that owns the shard of its id. Any string is an id, and none is stored in the
   * cluster. Resolves when the worker has joined. See {@link Entities}.
   *
   * Unlike {@link run}, the worker hands its shards over at the start of a graceful shutdown, as
   * soon as there is another worker to take them.
   * @throws TypeError, RangeError; ConclaveError FAILED_PRECONDITION if the stored group has ids or
   *   another count; PERMISSION_DENIED, UNAUTHENTICATED, UNAVAILABLE, TIMEOUT, CANCELLED, CLOSED
   * @example
   * ```ts
   * await using rooms = await client.shards("rooms", { count: 64 }).entities({
   *   open: (id) => ({ id, guests: new Set<string>() }),
   * });
   * using place = await rooms.find("lobby");
   * console.log(place.local?.id); // lobby
   * ```
   */
  async entities<Entity extends object, Meta extends Json = Json>(
    options: EntitiesOptions<Entity, Meta>,
  ): Promise<Entities<Entity, Meta>> {
    checkSurplus(arguments, 1);
    const context = this.#context;
    context.sessions.assertOpen();
    const resolved = resolveEntities(options, context.sessions.shared.ttlMs);
    return new Entities(context, await startWorker(context, this.#keys, this.#declared, resolved));
  }

  /**
   * Resolves when a worker of this client has joined the group, for example to report readiness. It may have no shards yet.
   * There is no default timeout.
   * @throws ConclaveError TIMEOUT, CANCELLED, CLOSED
   * @example
   * ```ts
   * const feeds = client.shards("feeds", { count: 8 });
   * void feeds.run((shard) => shard.until());
   * await feeds.joined({ timeout: "30s" });
   * console.log(feeds.owns("3") ? "handle the request here" : "forward the request");
   * ```
   */
  async joined(options: CallOptions = {}): Promise<void> {
    checkSurplus(arguments, 1);
    const what = `joining the shards ${JSON.stringify(this.name)}`;
    using limit = this.#context.limit(what, limitsOf(options));
    limit.alsoEndWith(this.#context.lifecycle.stages.signalOf("grace"));
    await this.#context.singleton(LocalGroups).untilJoined(this.name, limit.signal);
  }

  /** Whether a worker of this client owns the shard, and its body has not been asked to stop. It sends no request. */
  owns(id: string): boolean {
    checkSurplus(arguments, 1);
    return this.#context.singleton(LocalGroups).owns(this.name, nameOf(id, "id"));
  }

  /**
   * Loads the owners of all shards into a cache that stays up to date. It needs only read access.
   * @throws ConclaveError FAILED_PRECONDITION if the stored group has another count; UNAVAILABLE, TIMEOUT, CANCELLED
   */
  async owners(options: OwnersOptions = {}): Promise<ShardOwners> {
    checkSurplus(arguments, 1);
    checkOptions(options, { signal: "signal", onError: "function" } satisfies Rules<OwnersOptions>);
    return await this.#context.onceReachable(options, () => this.#loadOwners(options));
  }

  async #loadOwners(options: OwnersOptions): Promise<ShardOwners> {
    const group = new GroupState(this.#keys);
    const mirror = await opened(this.#follow(group, options), async (each) => {
      await each.ready();
      const error =
        group.count !== undefined && disagreement(this.#keys, this.#declared, group.count);
      if (error) throw error;
    });
    const [{ clock }, declaredCount] = [this.#context.runtime, this.#declared.count];
    return new ShardOwners({ clock, group, mirror, declaredCount });
  }

  /**
   * Reads the workers, their shards, and the shards that are unowned or failing.
   * @throws ConclaveError UNAVAILABLE, TIMEOUT, CANCELLED
   * @example
   * ```ts
   * const { total, workers, unowned, failing } = await client.shards("feeds").status();
   * for (const { name, state, shards, host, pid, weight, capacity, meta } of workers) {
   *   console.log(`${name} (${host}, ${pid}) is ${state}`, shards, { weight, capacity, meta });
   * }
   * for (const { name, shortfall } of workers) {
   *   if (shortfall) console.log(`${name} waits for ${shortfall.share} shards:`, shortfall.reason, shortfall.until);
   * }
   * for (const { id, worker, error } of failing) console.log(`${id} fails on ${worker}: ${error}`);
   * console.log(`${unowned.length} of ${total} shards have no owner`);
   * ```
   */
  async status(options: CallOptions = {}): Promise<ShardsStatus> {
    checkSurplus(arguments, 1);
    const what = `reading the shards ${JSON.stringify(this.name)}`;
    using limit = this.#context.beginCall(what, limitsOf(options));
    const group = new GroupState(this.#keys);
    await using mirror = this.#follow(group, { signal: limit.signal });
    await mirror.ready();
    return statusOf(group);
  }

  /**
   * Moves the shards of a worker to the others, and assigns it no more until {@link undrain}. A worker with a `name` stays
   * drained when it restarts. Resolves when the request is stored; {@link status} shows the progress.
   * @throws ConclaveError FAILED_PRECONDITION if there is no such worker; UNAVAILABLE, TIMEOUT, CANCELLED
   * @example
   * ```ts
   * const feeds = client.shards("feeds");
   * for (const { name, host } of (await feeds.status()).workers) {
   *   await (host === "node-3" ? feeds.drain(name) : feeds.undrain(name));
   * }
   * ```
   */
  drain(worker: string, options: CallOptions = {}): Promise<void> {
    return (
      rejectSurplus(arguments, 2) ??
      this.#context.lifecycle.trackCall(
        setDrained(this.#context, this.#keys, worker, true, options),
      )
    );
  }

  /** Lets a drained worker own shards again. @throws ConclaveError UNAVAILABLE, TIMEOUT, CANCELLED */
  undrain(worker: string, options: CallOptions = {}): Promise<void> {
    return (
      rejectSurplus(arguments, 2) ??
      this.#context.lifecycle.trackCall(
        setDrained(this.#context, this.#keys, worker, false, options),
      )
    );
  }

  /**
   * Changes the number of shards, or creates the group. Most keys then belong to another shard, so
   * every body is stopped before any starts under the new count. A body that exceeds its `grace` or
   * has lost its shard is not waited for. Workers without a `count` option continue; {@link run}
   * rejects in the others.
   * @throws RangeError; ConclaveError FAILED_PRECONDITION for a group with ids; UNAVAILABLE, TIMEOUT, CANCELLED
   * @example
   * ```ts
   * await client.shards("orders").resize(128);
   * ```
   */
  async resize(count: number, options: CallOptions = {}): Promise<void> {
    checkSurplus(arguments, 2);
    refuseInBody(this.#context.lifecycle, "shards.resize()");
    checkOptions(options, CALL_RULES);
    checkShardCount(count);
    await this.#context.lifecycle.trackCall(resizeGroup(this.#context, this.#keys, count, options));
  }

  /**
   * Replaces the ids of the group, or creates the group. Shards that remain are not stopped, unless balance requires it.
   * If another client changes a list that this one has set, a worker of this client emits a process warning.
   * @param ids the new list, or a function of the current list. It is called again if another client changes the list first
   * @throws TypeError, RangeError; ConclaveError FAILED_PRECONDITION for a group with a count; UNAVAILABLE, TIMEOUT, CANCELLED
   * @example
   * ```ts
   * const tenants = client.shards("tenants");
   * await tenants.setIds(["acme", "globex"]);
   * await tenants.setIds((ids) => [...ids, "initech"]);
   * await tenants.addIds(["hooli"]);
   * await tenants.removeIds(["globex"], { wait: true, timeout: "1m" });
   * console.log((await tenants.status()).total); // 3
   * ```
   */
  async setIds(
    ids: readonly string[] | ((current: readonly string[]) => readonly string[]),
    options: CallOptions = {},
  ): Promise<void> {
    checkSurplus(arguments, 2);
    refuseInBody(this.#context.lifecycle, "shards.setIds()");
    checkOptions(options, CALL_RULES);
    const isChange = typeof ids === "function";
    const initial = isChange ? (this.#declared.ids ?? []) : checkedIds(ids);
    const { lists } = this.#context.singleton(LocalGroups);
    lists.delete(this.name);
    await this.#context.lifecycle.trackCall(
      replaceIds(this.#context, this.#keys, initial, isChange ? ids : () => initial, options),
    );
    if (!isChange) lists.set(this.name, initial);
  }

  /**
   * Adds ids to the group, or creates the group. Ids that exist are ignored. Concurrent calls do not conflict.
   * @throws TypeError, RangeError; ConclaveError FAILED_PRECONDITION for a group with a count; UNAVAILABLE, TIMEOUT, CANCELLED
   */
  async addIds(ids: readonly string[], options: CallOptions = {}): Promise<void> {
    checkSurplus(arguments, 2);
    await this.#change({ add: checkedIds(ids), remove: [] }, limitsOf(options), false);
  }

  /**
   * Removes ids from the group, which stops their bodies. Unknown ids are ignored. Concurrent calls do not conflict. See also {@link setIds}.
   * @throws TypeError, RangeError; ConclaveError FAILED_PRECONDITION for a group with a count; UNAVAILABLE, TIMEOUT, CANCELLED
   */
  async removeIds(ids: readonly string[], options: RemoveIdsOptions = {}): Promise<void> {
    checkSurplus(arguments, 2);
    const change = { add: [], remove: checkedIds(ids) };
    await this.#change(change, limitsOf(options, REMOVE_RULES), options.wait);
  }

  async #change(change: IdsChange, limits: CallLimits, wait: boolean | undefined): Promise<void> {
    const what = `changing the ids of the shards ${JSON.stringify(this.name)}`;
    using limit = this.#context.limit(what, limits);
    await this.#context.lifecycle.trackCall(
      changeIds(this.#context, this.#keys, this.#declared.ids ?? [], change, limit.signal),
    );
    if (!wait) return;
    try {
      await untilUnowned(this.#context, this.#keys, change.remove, limit.signal);
    } catch (error) {
      throw inDoubt(error, "the ids were removed, but their shards may still be running");
    }
  }

  #follow(group: GroupState, { signal, onError }: OwnersOptions) {
    const subject = `following the shards ${JSON.stringify(this.name)}`;
    const reporter = new ErrorReporter(subject, WARNING_CODE, onError ?? undefined);
    const options = { ...(signal && { signal }), onError: reporter.report.bind(reporter) };
    return mirrorGroup(this.#context, { prefix: this.#keys.prefix }, group, options);
  }
}
