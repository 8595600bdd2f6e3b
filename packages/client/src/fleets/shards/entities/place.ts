import { OwnershipSignal } from "../../../lifecycle/ownership-signal.ts";
import type { Fence } from "../../../ownership/fence.ts";
import { checkSurplus } from "../../../support/arguments/surplus.ts";
import type { Json } from "../../discovery/endpoint.ts";
import type { EntityCopy } from "./entity-copy.ts";

/**
 * Where an entity is, as {@link Entities.find} has found it: in this process if `local` is set, and
 * otherwise in the process with that `meta`. Release every place, with `using` or `release`. Until
 * then, a local one keeps its entity open and its shard from moving.
 *
 * @example
 * ```ts
 * await using rooms = await client.shards("rooms", { count: 64 }).entities({
 *   meta: { url: "http://10.0.0.7:8080" },
 *   open: () => ({ guests: new Set<string>() }),
 * });
 * const place = await rooms.find("lobby");
 * if (place.local) place.local.guests.add("ada");
 * else console.log(`connect to ${place.meta.url}, which has the fence ${place.fence}`);
 * place.moved.addEventListener("abort", () => console.log("close the connection"));
 * place.release(); // when the connection has closed
 * ```
 */
export type Place<Entity extends object, Meta extends Json = Json> = Disposable & {
  /**
   * The fence of the owner. It increases with every owner, so of two views of an id, the one with
   * the lower fence is stale.
   */
  readonly fence: Fence;
  /**
   * Aborts when the entity has to leave this process, or when the other process no longer owns it.
   * It follows the owner until the place is released.
   */
  readonly moved: AbortSignal;
  /** Ends the use of the entity. Further calls have no effect. */
  release(): void;
} & (
    | {
        /** The result of `open`. */
        readonly local: Entity;
        readonly meta?: never;
      }
    | {
        readonly local?: never;
        /** The `meta` option of the owner; null if it has none. */
        readonly meta: Meta;
      }
  );

abstract class AnyPlace implements Disposable {
  readonly fence: Fence;
  readonly #source: AbortSignal;
  /** Its own signal, so that the listeners of its user end with it. Created on first use. */
  #moved: OwnershipSignal | undefined;
  #isReleased = false;

  constructor(fence: Fence, source: AbortSignal) {
    this.fence = fence;
    this.#source = source;
  }

  get moved(): AbortSignal {
    this.#moved ??= OwnershipSignal.following(this.#source);
    if (this.#isReleased) this.#moved[Symbol.dispose]();
    return this.#moved.signal;
  }

  /** Bound, so that it can be destructured or passed as a listener. */
  get release(): () => void {
    return (...given) => {
      checkSurplus(given, 0);
      this[Symbol.dispose]();
    };
  }

  [Symbol.dispose](): void {
    if (this.#isReleased) return;
    this.#isReleased = true;
    this.#moved?.[Symbol.dispose]();
    this.onReleased();
  }

  protected onReleased(): void {}
}

export class LocalPlace<Entity extends object> extends AnyPlace {
  readonly local: Entity;
  readonly #copy: EntityCopy<Entity>;

  constructor(copy: EntityCopy<Entity>, entity: Entity) {
    super(copy.shard.fence, copy.shard.ending);
    this.local = entity;
    this.#copy = copy;
    copy.addUser();
  }

  protected override onReleased(): void {
    this.#copy.removeUser();
  }
}

export class RemotePlace<Meta extends Json> extends AnyPlace {
  readonly meta: Meta;

  constructor(meta: Meta, fence: Fence, changed: AbortSignal) {
    super(fence, changed);
    this.meta = meta;
  }
}
