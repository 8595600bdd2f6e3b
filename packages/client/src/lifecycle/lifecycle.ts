import { type Clock, type Deferred, deferred } from "@conclave/base";
import { keepListening } from "@conclave/rpc";
import { JointSignal, onAbort } from "../async/abort.ts";
import { Callbacks } from "../async/callbacks.ts";
import { ConclaveError } from "../errors/errors.ts";

/**
 * The order in which a client shuts down. {@link shutDown} runs steps 1 to 4, and the context does step 5.
 *
 * 1. Registrations drain ({@link onDrain}). Everything else still works, because requests still arrive.
 * 2. {@link signal} aborts: new work is refused, and waits reject.
 * 3. Holders ({@link enter}) are notified and get the grace period.
 * 4. {@link finished} aborts: loops end without an error.
 * 5. `context.closed` aborts, and whatever is still held is released.
 *
 * A `close()` without a grace period does only steps 2 and 5.
 */
export class Lifecycle {
  readonly #refusing = new AbortController();
  readonly #finished = new AbortController();
  readonly #drains = new Set<() => Promise<void>>();
  /** The callback of each current holder, and the function that describes it. */
  readonly #holds = new Callbacks<() => string>();
  readonly #onAllReleased = (): void => this.#allReleased?.resolve();
  readonly #sessionSignals = new WeakMap<object, AbortSignal>();
  #isShuttingDown = false;
  #graceOver: Promise<void> | undefined;
  #allReleased: Deferred<void> | null = null;

  /** Aborts with CLOSED when new work is refused. Holders receive the same reason, and waits reject with it. */
  get signal(): AbortSignal {
    return this.#refusing.signal;
  }

  /** Aborts with CLOSED after the grace period, just before `context.closed`. Never aborts without a grace period. */
  get finished(): AbortSignal {
    return this.#finished.signal;
  }

  /** Whether any step has started. */
  get isShuttingDown(): boolean {
    return this.#isShuttingDown;
  }

  /** Resolves at the end of step 3. Undefined before that step. */
  get graceOver(): Promise<void> | undefined {
    return this.#graceOver;
  }

  /** Whether this client holds anything. */
  get hasHolds(): boolean {
    return !this.#holds.isEmpty;
  }

  /** Describes each holder that has not finished, such as `the lock "order/42"`. */
  get holders(): readonly string[] {
    return this.#holds.tags.map((describe) => describe?.() ?? "a holder");
  }

  /** Aborts with {@link signal} or when the session ends. All callers share one signal for each session. */
  orEndOf(session: { readonly internalSignal: AbortSignal }): AbortSignal {
    const known = this.#sessionSignals.get(session);
    if (known !== undefined) return known;
    const { signal } = new JointSignal(this.signal, session.internalSignal);
    keepListening(signal);
    onAbort(signal, () => {}); // Keeps the event listener between acquisitions.
    this.#sessionSignals.set(session, signal);
    return signal;
  }

  /** Adds to step 1. Requires: `drain` resolves in a bounded time and never rejects. Returns a function that removes it. */
  onDrain(drain: () => Promise<void>): () => void {
    this.#drains.add(drain);
    return () => this.#drains.delete(drain);
  }

  /**
   * Adds a holder, which `onEnding` asks to finish.
   * @param describe names the holder in a warning if it does not finish in time
   * @returns the function to call, once, when it has finished
   */
  enter(onEnding: () => void, describe?: () => string): () => void {
    const leave = this.#holds.add(onEnding, this.#onAllReleased, describe);
    if (this.signal.aborted) onEnding();
    return leave;
  }

  /** Runs steps 1 to 4. Step 2 waits for `afterDrain`, which must not reject, and is synchronous if nothing precedes it. */
  async shutDown(clock: Clock, graceMs: number, afterDrain?: () => Promise<void>): Promise<void> {
    this.#isShuttingDown = true;
    if (this.#drains.size > 0) await Promise.all([...this.#drains].map((drain) => drain()));
    if (afterDrain !== undefined) await afterDrain();
    if (graceMs > 0) {
      this.#graceOver = waitAtMost(clock, graceMs, this.begin());
      await this.#graceOver;
    }
    this.endWaits();
    this.#finished.abort(this.signal.reason);
  }

  /** Step 2. Holders are not notified: without a grace period they lose their holds with the session. */
  endWaits(): void {
    this.#isShuttingDown = true;
    if (!this.signal.aborted) this.#refusing.abort(closingError());
  }

  /** Steps 2 and 3. Resolves when every holder has finished. */
  begin(): Promise<void> {
    this.#allReleased ??= deferred();
    this.endWaits();
    this.#holds.callAll();
    if (this.#holds.isEmpty) this.#allReleased.resolve();
    return this.#allReleased.promise;
  }
}

export function closingError(): ConclaveError {
  return new ConclaveError("CLOSED", "not-applied", "the client is shutting down");
}

/** Waits for `work`, but for at most `limitMs`. Requires: `work` never rejects. */
export async function waitAtMost(
  clock: Clock,
  limitMs: number,
  work: Promise<unknown>,
): Promise<void> {
  const expired = deferred<void>();
  const timer = clock.setTimer(limitMs, () => expired.resolve(), true);
  await Promise.race([work, expired.promise]);
  timer.cancel();
}
