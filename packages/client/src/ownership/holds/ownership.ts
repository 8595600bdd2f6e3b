import type { Comparison } from "../../etcd/kv/compare.ts";
import type { Session } from "../../etcd/session/session.ts";
import { OwnershipSignal } from "../../lifecycle/ownership-signal.ts";
import type { CallOptions } from "../../support/arguments/limits.ts";
import { checkSurplus, rejectSurplus } from "../../support/arguments/surplus.ts";
import { holderSignals, onAbort } from "../../support/async/abort.ts";
import type { ConclaveError, Outcome } from "../../support/errors/errors.ts";
import type { Fence } from "../fence.ts";
import type { GuardedKv } from "../guarded-writes/guarded-kv.ts";

/**
 * What a lock, a term and a shard have in common. Each lasts while its session is alive and its key exists.
 *
 * @example
 * ```ts
 * import type { Ownership } from "conclave/client";
 *
 * async function checkpoint(owned: Ownership): Promise<void> {
 *   await owned.verify();
 *   await client.txn().if(owned.guard).commit();
 *   await owned.kv.put("state/fence", `${owned.fence}`);
 *   void owned.until().then(() => console.log("stopping"));
 * }
 * await client.locks.request("import", checkpoint);
 * ```
 */
export abstract class Ownership {
  /** Increases with every owner. Pass it to the resource that the ownership protects. */
  abstract readonly fence: Fence;
  /** Writes that commit only while the ownership lasts. */
  abstract readonly kv: GuardedKv;
  /** A condition for your own transactions that is true while the ownership lasts. */
  abstract readonly guard: Comparison;
  protected readonly session: Session;
  /** Whether the owner has read the fence or anything that reveals a loss. @internal */
  protected isObserved = false;
  readonly #check = (): void => this.session.checkDeadline();
  readonly #stopped = new OwnershipSignal(this.#check);
  readonly #over = new OwnershipSignal(this.#check);
  readonly #ended = new OwnershipSignal(this.#check);
  /** Which signals the owner has read. */
  readonly #taken = { signal: false, lost: false };
  #hasEnded = false;
  /** False if {@link signal} had aborted before the end, and so cannot tell of a loss. */
  #wasStoppedByEnd = true;
  #isLossSeen = false;

  /** @internal */
  constructor(session: Session) {
    this.session = session;
  }

  /**
   * Tells the work to stop. It aborts when the ownership ends, like {@link lost}. It also aborts earlier, while the ownership
   * is still valid: when the client closes ({@link Client.close}), when the `signal` of {@link
   * Election.lead} or {@link Shards.run} aborts, or when a term or a shard has to move to another process.
   */
  get signal(): AbortSignal {
    this.isObserved = true;
    this.#taken.signal = true;
    return this.#stopped.signal;
  }

  /** {@link signal} for internal use: reading it does not suppress the development warning. @internal */
  get ending(): AbortSignal {
    return this.#stopped.internalSignal;
  }

  /** {@link lost} for internal use. @internal */
  get over(): AbortSignal {
    return this.#over.internalSignal;
  }

  /**
   * Aborts only when the ownership is over: with a {@link LockLostError} when it is lost, or with a
   * {@link ConclaveError} CLOSED when it is released. It aborts before the lease can expire. After
   * a pause, a steal or a removal by an operator, the next owner may already have started.
   *
   * Use it for calls that must not be interrupted, such as a payment: during a deploy,
   * {@link signal} aborts while they are still protected.
   *
   * @example
   * ```ts
   * const pay = async (order: string, options: { signal: AbortSignal; headers: Record<string, string> }) => {
   *   console.log(`paying for ${order}`, options.headers); // fetch("https://…", options)
   * };
   * await client.locks.request("order/42", async (lock) => {
   *   // The key lets the service recognise the second attempt of a holder that crashed after the first.
   *   await pay("order/42", { signal: lock.lost, headers: { "Idempotency-Key": "order/42" } });
   *   await lock.kv.put("state/order/42", "paid");
   * });
   * ```
   */
  get lost(): AbortSignal {
    this.isObserved = true;
    this.#taken.lost = true;
    const { signal } = this.#over;
    holderSignals.set(signal, this);
    return signal;
  }

  /** {@link lost} for the SDK's listeners, which do not show the program a loss. @internal */
  get ended(): AbortSignal {
    this.isObserved = true;
    return this.#ended.signal;
  }

  /** Whether a signal that the owner has read has aborted. Does not check the clock. @internal */
  get wasToldToStop(): boolean {
    const { signal, lost } = this.#taken;
    return (signal && this.#stopped.hasAborted) || (lost && this.#over.hasAborted);
  }

  /** Whether it was released or lost. @internal */
  get isOver(): boolean {
    this.session.checkDeadline();
    return this.#hasEnded;
  }

  /** Returns the number of milliseconds for which the ownership is still known to be valid, or 0. Reads the clock on each call. */
  remaining(): number {
    this.isObserved = true;
    const remainingMs = this.#hasEnded ? 0 : this.session.remaining();
    if (remainingMs <= 0) this.isLossSeen = true;
    return remainingMs;
  }

  /**
   * Checks the ownership against the local clock, without a request.
   * @throws LockLostError if it is lost; ConclaveError CLOSED if it was released
   */
  assert(): void {
    this.isObserved = true;
    if (!this.isOver) return;
    this.isLossSeen = true;
    throw this.endError("not-applied");
  }

  /**
   * Checks the ownership with a linearizable read.
   * @throws LockLostError if it is lost; ConclaveError if the server cannot be reached
   */
  async verify(options: CallOptions = {}): Promise<void> {
    checkSurplus(arguments, 1);
    this.assert();
    if (!(await this.isStored(options))) throw this.onGuardFailed();
    this.assert();
  }

  /** Resolves when {@link signal} aborts. Never rejects. */
  until(): Promise<void> {
    return (
      rejectSurplus(arguments, 0) ??
      new Promise((resolve) => void onAbort(this.signal, () => resolve()))
    );
  }

  /**
   * Whether its end must not reject for a loss: the program was told of it, or the SDK ends the
   * ownership and deals with a loss itself. An accessor, because the program may freeze this
   * object.
   * @internal
   */
  get isLossSeen(): boolean {
    return this.#isLossSeen;
  }

  /** @internal */
  set isLossSeen(isSeen: boolean) {
    this.#isLossSeen = isSeen;
  }

  /** Why it was lost, or null. @internal */
  abstract loss(outcome?: Outcome): ConclaveError | null;

  /** Whether the program has noticed that a signal has aborted. @internal */
  protected get wasAbortSeen(): boolean {
    return this.#over.wasAbortSeen || (this.#wasStoppedByEnd && this.#stopped.wasAbortSeen);
  }

  /** Aborts {@link signal}. The ownership continues. @internal */
  protected askToStop(makeReason: () => unknown): void {
    this.#wasStoppedByEnd &&= this.#hasEnded;
    this.#stopped.abort(makeReason);
  }

  /** Aborts both signals. Requires: {@link endError} knows why. @internal */
  protected markEnded(): void {
    this.#hasEnded = true;
    const makeReason = () => this.reasonOfEnd();
    this.#stopped.abort(makeReason);
    this.#ended.abort(makeReason);
    this.#over.abort(makeReason);
  }

  /** The reason of its signals. @internal */
  protected reasonOfEnd(): ConclaveError {
    return this.endError("unknown");
  }

  /** Whether the server still has its keys. @internal */
  protected abstract isStored(options: CallOptions): Promise<boolean>;

  /** The server no longer has its keys, so it is lost unless it was released. Returns the error to throw. */
  protected abstract onGuardFailed(): Error;

  /** Why it has ended. @internal */
  protected abstract endError(outcome: Outcome): ConclaveError;
}

/** Reads `owned` on behalf of the SDK, which does not show the program a loss. */
export function unseen<Value>(owned: Pick<Ownership, "isLossSeen">, read: () => Value): Value {
  const { isLossSeen } = owned;
  const value = read();
  owned.isLossSeen = isLossSeen;
  return value;
}
