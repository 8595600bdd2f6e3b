import type { Ownership } from "../../../ownership/holds/ownership.ts";
import { checkOptions, must, type Rules } from "../../../support/arguments/arguments.ts";
import { type Duration, timeoutMsOf } from "../../../support/arguments/limits.ts";
import type { Json } from "../../discovery/endpoint.ts";
import {
  type ResolvedRunOptions,
  RUN_RULES,
  resolveRun,
  type ShardRunOptions,
} from "../group/options.ts";

/**
 * Options of {@link Shards.entities}. The others are those of {@link Shards.run}.
 *
 * @example
 * ```ts
 * await using rooms = await client.shards("rooms", { count: 64 }).entities({
 *   meta: { url: "http://10.0.0.7:8080" },
 *   idle: "5m",
 *   open: (id, owner) => ({
 *     [Symbol.asyncDispose]: async () => void (await owner.kv.put(`closed/${id}`, "yes")),
 *   }),
 *   onError: (error, id) => console.error(`room ${id} failed`, error),
 * });
 * ```
 */
export interface EntitiesOptions<Entity extends object, Meta extends Json = Json>
  extends ShardRunOptions {
  /**
   * Loads an entity, at the first {@link Entities.find} of its id in the process that owns it. If
   * the result has `Symbol.asyncDispose` or `Symbol.dispose`, that is called when it has become
   * idle or has to move, and no place refers to it any more.
   *
   * `owner` has the fence of the id's shard, and lasts until the disposal has ended. Its `signal`
   * aborts before the disposal, so pass `owner.lost` to a last write.
   */
  readonly open: (id: string, owner: Ownership) => Entity | PromiseLike<Entity>;
  /**
   * How long an entity stays open after its last place was released, or `FOREVER`. Default `"30s"`.
   */
  readonly idle?: Duration | undefined;
  /**
   * What `find` returns in other processes for the ids of this one, such as its address. At most
   * 16 KiB of JSON.
   */
  readonly meta?: Meta | undefined;
  /**
   * Receives the errors that no `find` rejects with: those of an entity, such as a failed
   * disposal, with its id, and those of the worker with null. Default: process warnings.
   */
  readonly onError?: ((error: unknown, id: string | null) => void) | undefined;
}

export interface ResolvedEntitiesOptions<Entity extends object> {
  readonly open: EntitiesOptions<Entity>["open"];
  readonly idleMs: number;
  readonly onError: EntitiesOptions<Entity>["onError"];
  readonly run: ResolvedRunOptions;
}

const IDLE_DEFAULT_MS = 30_000;

/** @throws TypeError, RangeError */
export function resolveEntities<Entity extends object>(
  options: EntitiesOptions<Entity>,
  ttlMs: number,
): ResolvedEntitiesOptions<Entity> {
  checkOptions(options, { open: 0, idle: 0, ...RUN_RULES } satisfies Rules<typeof options>);
  const { open, idle = IDLE_DEFAULT_MS, ...others } = options;
  must(typeof open === "function", "open", "a function", open);
  const { onError, ...run } = resolveRun(others, ttlMs);
  return {
    open: open.bind(options),
    idleMs: timeoutMsOf(idle, "idle"),
    onError,
    // The worker reports the ids of shards, which could be mistaken for those of entities.
    run: { ...run, onError: onError && ((error) => onError(error, null)) },
  };
}
