import type { ClientContext } from "../../../etcd/context.ts";
import { endWithShutdown } from "../../../lifecycle/work-context.ts";
import { nameOf } from "../../../support/arguments/arguments.ts";
import { type CallBounds, type CallOptions, limitsOf } from "../../../support/arguments/limits.ts";
import { checkSurplus, rejectSurplus } from "../../../support/arguments/surplus.ts";
import { endedBy, JointSignal, onAbort, orAborted } from "../../../support/async/abort.ts";
import { ConclaveError } from "../../../support/errors/errors.ts";
import type { Json } from "../../discovery/endpoint.ts";
import { shardOf } from "../group/format.ts";
import type { EntityCopy } from "./entity-copy.ts";
import { LocalPlace, type Place, RemotePlace } from "./place.ts";
import type { Route } from "./routes.ts";
import type { EntityWorker } from "./start.ts";

const FIND_TIMEOUT_MS = 30_000;

/** Where an id is at one moment. */
type Lookup<Entity extends object> =
  | { readonly kind: "local"; readonly copy: EntityCopy<Entity> }
  | { readonly kind: "remote"; readonly route: Route }
  /** Its shard is changing hands, or its previous copy here is not yet `closed`. */
  | { readonly kind: "nowhere"; readonly route: Route; readonly closed?: Promise<void> };

/**
 * Gives every id an owner among the workers of a shard group, and finds it. The owner opens the id
 * on its first use, and closes it when it is idle or has to move. Created by
 * {@link Shards.entities}.
 *
 * @example
 * ```ts
 * const counters = await client.shards("counters", { count: 64 }).entities({
 *   meta: { url: "http://10.0.0.7:8080" },
 *   async open(id, owner) {
 *     let count = Number((await client.kv.get(`counts/${id}`))?.text ?? 0);
 *     return {
 *       add: () => ++count,
 *       [Symbol.asyncDispose]: async () => void (await owner.kv.put(`counts/${id}`, `${count}`)),
 *     };
 *   },
 * });
 * {
 *   using place = await counters.find("visits", { timeout: "10s" });
 *   if (place.local) place.local.add();
 *   else console.log(`forward the request to ${place.meta.url}`);
 * }
 * await counters.close();
 * await counters.stopped;
 * console.log((await client.kv.get("counts/visits"))?.text); // 1
 * ```
 */
export class Entities<Entity extends object, Meta extends Json = Json> implements AsyncDisposable {
  /**
   * The result of {@link Shards.run} for this worker. It resolves when the worker has stopped and
   * its entities are closed. Leave a rejection unhandled, or end the process yourself.
   * @throws ConclaveError FAILED_PRECONDITION after a resize to another count; TIMEOUT if an entity
   *   is still open 30 s after its shard was lost, and another process has taken over
   */
  readonly stopped: Promise<void>;
  readonly #context: ClientContext;
  readonly #worker: EntityWorker<Entity>;
  readonly #closed = new AbortController();
  readonly #stopListening: () => void;

  /** @internal */
  constructor(context: ClientContext, worker: EntityWorker<Entity>) {
    this.#context = context;
    this.#worker = worker;
    // A promise of its own, whose rejection the SDK does not handle.
    this.stopped = worker.running.then();
    const over = new JointSignal(context.lifecycle.finished, context.closed);
    this.#stopListening = () => over[Symbol.dispose]();
    onAbort(over.signal, () => this.#end(over.signal.reason));
  }

  /**
   * Returns the place of an id, after opening it if this process is its owner. It sends no request.
   * It waits while the id's shard has no owner, or the entity is opening or closing.
   *
   * Other owners are known from a watch, which lags by a network delay, so a process that receives
   * a forwarded request must call `find` too. They are also found after this worker has stopped,
   * until {@link close}.
   *
   * @param options a `signal`, and a `timeout` that defaults to 30 s. They do not interrupt `open`
   * @throws the error of `open`; TypeError for an empty id; ConclaveError TIMEOUT, CANCELLED,
   *   CLOSED
   */
  async find(id: string, options: CallOptions = {}): Promise<Place<Entity, Meta>> {
    checkSurplus(arguments, 2);
    const name = nameOf(id, "id");
    const { signal, timeoutMs = FIND_TIMEOUT_MS } = limitsOf(options);
    if (signal?.aborted) throw endedBy(signal, "not-applied");
    const found = this.#lookUp(name);
    return this.#placeOf(found) ?? (await this.#waitFor(name, found, { signal, timeoutMs }));
  }

  async #waitFor(
    id: string,
    first: Lookup<Entity>,
    bounds: CallBounds,
  ): Promise<Place<Entity, Meta>> {
    const group = JSON.stringify(this.#worker.routes.group.keys.name);
    const what = `finding the entity ${JSON.stringify(id)} of ${group}`;
    using limit = this.#context.limit(what, { ...bounds, signal: bounds.signal ?? undefined });
    limit.alsoEndWith(this.#closed.signal);
    endWithShutdown(this.#context.lifecycle, limit);
    using _waiter = this.#worker.handover.addWaiter();
    for (let found = first; ; found = this.#lookUp(id)) {
      if (found.kind === "nowhere") await untilChanged(found, limit.signal);
      const place =
        found.kind === "local" ? await whenOpen(found.copy, limit.signal) : this.#placeOf(found);
      if (place !== null) return place;
    }
  }

  /**
   * Stops the worker, waits until its places are released and its entities are closed, and then
   * ends {@link find}. A graceful shutdown of the client does the same. Never rejects.
   */
  close(): Promise<void> {
    return rejectSurplus(arguments, 0) ?? this[Symbol.asyncDispose]();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#worker[Symbol.asyncDispose]();
    this.#end(new ConclaveError("CLOSED", "not-applied", "the entities were closed"));
  }

  /** Starts to open the id if this process owns it, and it has no copy. */
  #lookUp(id: string): Lookup<Entity> {
    this.#closed.signal.throwIfAborted();
    const { local, routes } = this.#worker;
    const copy = local.get(id);
    if (copy?.isAvailable) return { kind: "local", copy };
    const { count } = routes.group;
    // A wiped store has no count until a worker has created the group again.
    if (count == null) return { kind: "nowhere", route: routes.to("") };
    const shardId = shardOf(id, count);
    const isServed = local.serves(shardId, count);
    if (isServed && copy === undefined) return { kind: "local", copy: local.open(id, shardId) };
    const route = routes.to(shardId);
    if (isServed) return { kind: "nowhere", route, closed: copy!.closed };
    const isRemote = route.owner !== null && routes.isPeer(route.owner.worker);
    return { kind: isRemote ? "remote" : "nowhere", route };
  }

  #placeOf(found: Lookup<Entity>): Place<Entity, Meta> | null {
    if (found.kind === "local") return placeIn(found.copy);
    if (found.kind === "nowhere") return null;
    const { owner, changed } = found.route;
    return new RemotePlace(owner!.meta as Meta, owner!.fence, changed.signal);
  }

  /** No change of an owner would be noticed from now on, so the remote places count as moved. */
  #end(reason: unknown): void {
    this.#stopListening();
    this.#closed.abort(reason);
    this.#worker.routes.invalidateAll(reason);
  }
}

function placeIn<Entity extends object>(copy: EntityCopy<Entity>): LocalPlace<Entity> | null {
  const { entity } = copy;
  return entity === null ? null : new LocalPlace(copy, entity);
}

/**
 * The caller counts as a user while it waits, or a short `idle` could close the entity first.
 * @returns null if the shard has stopped meanwhile
 */
async function whenOpen<Entity extends object>(
  copy: EntityCopy<Entity>,
  signal: AbortSignal,
): Promise<LocalPlace<Entity> | null> {
  copy.addUser();
  try {
    await orAborted(copy.opened, signal);
    return placeIn(copy);
  } finally {
    copy.removeUser();
  }
}

async function untilChanged(
  { route, closed }: Extract<Lookup<object>, { kind: "nowhere" }>,
  signal: AbortSignal,
): Promise<void> {
  const changed = Promise.withResolvers<void>();
  const stopListening = onAbort(route.changed.signal, changed.resolve);
  void closed?.then(changed.resolve);
  await orAborted(changed.promise, signal).finally(stopListening);
}
