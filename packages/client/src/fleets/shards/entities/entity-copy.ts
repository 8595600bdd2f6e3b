import { assert, type Clock, type Timer } from "@conclave/base";
import { isCausedBy, isStaleFence, noteCallbackError } from "../../../lifecycle/callback-errors.ts";
import { must } from "../../../support/arguments/arguments.ts";
import { ConclaveError } from "../../../support/errors/errors.ts";
import type { Shard } from "../worker/shard.ts";
import { EntityOwner } from "./entity-owner.ts";
import type { ResolvedEntitiesOptions } from "./options.ts";

/** What the copies of one worker share. */
export interface CopyHost<Entity extends object>
  extends Pick<ResolvedEntitiesOptions<Entity>, "open" | "idleMs"> {
  readonly clock: Clock;
  /** Runs the program's callbacks, which must not join the locks or the trace of one caller. */
  outsideCaller<Result>(callback: () => Result): Result;
  report(error: unknown, id: string, step: "open" | "close"): void;
  /** Runs before any caller learns of the end. */
  onClosed(copy: EntityCopy<Entity>): void;
}

type Phase<Entity> =
  | { readonly kind: "opening"; readonly opened: PromiseWithResolvers<void> }
  | { readonly kind: "open"; readonly entity: Entity }
  | { readonly kind: "closing" };

const REMEDIES = {
  opening: "open has not returned, so give its calls a timeout or owner.signal",
  open: "release every place, at the latest when its moved signal aborts",
  closing: "its disposal has not ended, so give its calls a timeout",
};

/**
 * One life of an entity in this process, from the call of `open` to the end of its disposal. It
 * passes once through its phases, and leaves `open` only without users.
 */
export class EntityCopy<Entity extends object> {
  readonly id: string;
  readonly shard: Shard;
  readonly owner: EntityOwner;
  readonly #host: CopyHost<Entity>;
  #phase: Phase<Entity> = { kind: "opening", opened: Promise.withResolvers() };
  #closed: PromiseWithResolvers<void> | undefined;
  /** Its places, and the callers that wait for it to open. Count. */
  #users = 0;
  /** Valid while it is open and has no users. */
  #idleSinceMs = 0;
  /** It is not reset by each use, which would cost more than the rest of a `find`. */
  #idleTimer: Timer | null = null;

  constructor(id: string, shard: Shard, host: CopyHost<Entity>) {
    this.id = id;
    this.shard = shard;
    this.owner = new EntityOwner(id, shard);
    this.#host = host;
  }

  /** Whether it accepts further users. Reading the shard's signal checks the session's deadline. */
  get isAvailable(): boolean {
    return !this.shard.ending.aborted && this.#phase.kind !== "closing";
  }

  /** The result of `open`. Null unless it is open and available. */
  get entity(): Entity | null {
    return this.isAvailable && this.#phase.kind === "open" ? this.#phase.entity : null;
  }

  /** Resolves when it is open or its shard stops, and rejects if `open` fails before that. */
  get opened(): Promise<void> {
    return this.#phase.kind === "opening" ? this.#phase.opened.promise : Promise.resolve();
  }

  /** Resolves when the id may be opened again. Requires: `onClosed` has not run yet. */
  get closed(): Promise<void> {
    this.#closed ??= Promise.withResolvers();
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

  /** Never rejects. */
  async open(): Promise<void> {
    assert(this.#phase.kind === "opening", "a copy is opened twice");
    const { opened } = this.#phase;
    const { open, outsideCaller, report } = this.#host;
    try {
      const entity = await outsideCaller(() => Promise.try(open, this.id, this.owner));
      must(Object(entity) === entity, "the result of open", "an object", entity);
      this.#phase = { kind: "open", entity };
      opened.resolve();
      this.#maybeBecomeIdle();
    } catch (error) {
      noteCallbackError(error);
      const { ending } = this.shard;
      const isExpected = isCausedBy(ending, error) && !isStaleFence(error);
      const hasCallers = this.#users > 0 && !ending.aborted;
      this.#end();
      if (hasCallers) opened.reject(error);
      else if (!isExpected) report(error, this.id, "open");
    }
  }

  /** Its shard has to stop. Callers that wait for it look for the next owner instead. */
  stop(): void {
    this.owner.stop();
    if (this.#phase.kind === "opening") this.#phase.opened.resolve();
    this.#maybeBecomeIdle();
  }

  /** Tells the program why its shard cannot move. A lost shard has moved anyway. */
  reportBlocking(forMs: number): void {
    if (this.shard.isOver) return;
    const message = `the entity ${JSON.stringify(this.id)} has kept its shard from moving for ${forMs} ms, so no id of that shard is served; ${REMEDIES[this.#phase.kind]}`;
    this.#host.report(new ConclaveError("TIMEOUT", "unknown", message), this.id, "close");
  }

  #maybeBecomeIdle(): void {
    if (this.#phase.kind !== "open" || this.#users > 0) return;
    this.#idleSinceMs = this.#host.clock.nowMs();
    if (this.shard.ending.aborted) void this.#close();
    else if (this.#idleTimer === null) this.#closeIfUnusedAfter(this.#host.idleMs);
  }

  /** A later use postpones the close by the time between the two uses. */
  #closeIfUnusedAfter(delayMs: number): void {
    const sinceMs = this.#idleSinceMs;
    const onDue = (): void => {
      this.#idleTimer = null;
      if (this.#users > 0) return;
      if (this.#idleSinceMs === sinceMs) void this.#close();
      else this.#closeIfUnusedAfter(this.#idleSinceMs - sinceMs);
    };
    this.#idleTimer = this.#host.clock.setTimer(delayMs, onDue, true);
  }

  /** Never rejects. */
  async #close(): Promise<void> {
    // Reading the shard's signal may have found a loss, and closed it already.
    if (this.#phase.kind !== "open") return;
    const { entity } = this.#phase;
    this.#phase = { kind: "closing" };
    this.#idleTimer?.cancel();
    await undefined; // The program's code must not run inside a call of `release`.
    this.owner.stop();
    try {
      await this.#host.outsideCaller(() => dispose(entity));
    } catch (error) {
      noteCallbackError(error);
      // Even after a loss, because it may have lost data.
      this.#host.report(error, this.id, "close");
    }
    this.#end();
  }

  #end(): void {
    this.#phase = { kind: "closing" };
    this.#host.onClosed(this);
    this.owner.end();
    this.#closed?.resolve();
  }
}

function dispose(entity: Partial<AsyncDisposable & Disposable>): unknown {
  return (entity[Symbol.asyncDispose] ?? entity[Symbol.dispose])?.call(entity);
}
