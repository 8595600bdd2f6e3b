import type { Clock, Timer } from "@conclave/base";
import { isCausedBy, isStaleFence, noteCallbackError } from "../../../lifecycle/callback-errors.ts";
import { must } from "../../../support/arguments/arguments.ts";
import type { Shard } from "../worker/shard.ts";
import { EntityOwner } from "./entity-owner.ts";
import type { ResolvedEntitiesOptions } from "./options.ts";

/** What the copies of one worker share. */
export interface CopySettings<Entity extends object>
  extends Pick<ResolvedEntitiesOptions<Entity>, "open" | "idleMs"> {
  readonly clock: Clock;
  report(error: unknown, id: string, step: "open" | "close"): void;
}

/**
 * One life of an entity in this process, from the call of `open` to the end of its disposal. It
 * passes once through `opening`, `open` and `closing`, and leaves `open` only without users.
 */
export class EntityCopy<Entity extends object> {
  readonly shard: Shard;
  readonly owner: EntityOwner;
  /** Valid from `open` on. */
  entity!: Entity;
  readonly #id: string;
  readonly #settings: CopySettings<Entity>;
  readonly #opened = Promise.withResolvers<void>();
  readonly #unneeded = Promise.withResolvers<void>();
  readonly #closed = Promise.withResolvers<void>();
  #phase: "opening" | "open" | "closing" = "opening";
  /** Its places, and the callers that wait for it to open. Count. */
  #users = 0;
  /** Valid while it is open and has no users. */
  #idleSinceMs = 0;
  /** It is not reset by each use, which would cost more than the rest of a `find`. */
  #idleTimer: Timer | null = null;

  constructor(id: string, shard: Shard, settings: CopySettings<Entity>) {
    this.#id = id;
    this.#settings = settings;
    this.shard = shard;
    this.owner = new EntityOwner(id, shard);
  }

  /** Whether it accepts further users. Reading the shard's signal checks the session's deadline. */
  get isAvailable(): boolean {
    return this.#phase !== "closing" && !this.shard.ending.aborted;
  }

  get isOpen(): boolean {
    return this.#phase === "open" && this.isAvailable;
  }

  /** Resolves when it is open or its shard stops, and rejects if `open` fails before that. */
  get opened(): Promise<void> {
    return this.#opened.promise;
  }

  /** Resolves when the id may be opened again. */
  get closed(): Promise<void> {
    return this.#closed.promise;
  }

  /** Requires: it is available. */
  addUser(): void {
    this.#users += 1;
  }

  removeUser(): void {
    this.#users -= 1;
    this.#maybeBecomeIdle();
  }

  /** Its shard has to stop. Callers that wait for it look for the next owner instead. */
  stop(): void {
    this.owner.stop();
    this.#opened.resolve();
    this.#maybeBecomeIdle();
  }

  /**
   * Opens it, and disposes of it when it is no longer needed. Never rejects.
   * @param onClosed runs before any caller learns of the end
   */
  async live(onClosed: () => void): Promise<void> {
    const { open } = this.#settings;
    try {
      const entity = await Promise.try(open, this.#id, this.owner);
      must(Object(entity) === entity, "the result of open", "an object", entity);
      this.entity = entity;
      this.#phase = "open";
      this.#opened.resolve();
      this.#maybeBecomeIdle();
      await this.#unneeded.promise;
      this.owner.stop();
      await dispose(entity);
    } catch (error) {
      this.#onFailed(error);
    }
    this.#phase = "closing";
    onClosed();
    this.owner.end();
    this.#closed.resolve();
  }

  #onFailed(error: unknown): void {
    noteCallbackError(error);
    const { ending } = this.shard;
    const { report } = this.#settings;
    // Whatever its cause, a failed disposal may have lost data.
    if (this.#phase === "closing") report(error, this.#id, "close");
    else if (this.#users > 0 && !ending.aborted) this.#opened.reject(error);
    else if (!isCausedBy(ending, error) || isStaleFence(error)) report(error, this.#id, "open");
  }

  #maybeBecomeIdle(): void {
    if (this.#phase !== "open" || this.#users > 0) return;
    this.#idleSinceMs = this.#settings.clock.nowMs();
    if (this.shard.ending.aborted) this.#close();
    else if (this.#idleTimer === null) this.#closeIfUnusedAfter(this.#settings.idleMs);
  }

  /** A later use postpones the close by the time between the two uses. */
  #closeIfUnusedAfter(delayMs: number): void {
    const sinceMs = this.#idleSinceMs;
    const onDue = (): void => {
      this.#idleTimer = null;
      if (this.#users > 0) return;
      if (this.#idleSinceMs === sinceMs) this.#close();
      else this.#closeIfUnusedAfter(this.#idleSinceMs - sinceMs);
    };
    this.#idleTimer = this.#settings.clock.setTimer(delayMs, onDue, true);
  }

  #close(): void {
    this.#phase = "closing";
    this.#idleTimer?.cancel();
    this.#unneeded.resolve();
  }
}

function dispose(entity: Partial<AsyncDisposable & Disposable>): unknown {
  return (entity[Symbol.asyncDispose] ?? entity[Symbol.dispose])?.call(entity);
}
