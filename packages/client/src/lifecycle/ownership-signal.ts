import { getEventListeners } from "node:events";
import { enableGuard } from "../host/stall-guard.ts";
import { onAbort } from "../support/async/abort.ts";
import { outsideBody } from "./transaction-body.ts";

const { prototype } = AbortSignal;
const abortedOf = Object.getOwnPropertyDescriptor(prototype, "aborted")!.get!;
const reasonOf = Object.getOwnPropertyDescriptor(prototype, "reason")!.get!;

const CHECK = Symbol("check");
/** Its check returns the signal itself, because Bun's accessors refuse a proxy of it. */
type CheckedSignal = AbortSignal & { readonly [CHECK]: () => AbortSignal };

const checked = (read: () => unknown) =>
  function (this: CheckedSignal): unknown {
    return read.call(this[CHECK]());
  };

/** All signals share it. V8 would keep one with accessors of its own as a slow dictionary. */
const CHECKED_PROTOTYPE: object = Object.create(prototype, {
  aborted: { get: checked(abortedOf) },
  reason: { get: checked(reasonOf) },
  throwIfAborted: { value: checked(prototype.throwIfAborted) },
});

/** `fetch` leaves a listener until its request is collected. The name varies within Node 26. */
const FETCH_LISTENERS: ReadonlySet<string> = new Set(["abort", "abortSignalFollowers"]);

/** Whether an abort of the signal would notify running code. */
function hasListener(signal: AbortSignal): boolean {
  try {
    return getEventListeners(signal, "abort").some(({ name }) => !FETCH_LISTENERS.has(name));
  } catch {
    return false; // Node cannot inspect the signals of jsdom.
  }
}

/**
 * The source of every signal that tells user code that it no longer owns something: a session, a lock, a term, a run or a job.
 *
 * Its signal checks the lease deadline whenever it is read. Otherwise a loop that computes and polls `signal.aborted` would
 * not stop, because the timer that aborts the signal cannot run until the loop ends. The AbortSignal is created on first
 * use: most locks are released before anything reads it.
 */
export class OwnershipSignal implements Disposable {
  readonly #check: () => unknown;
  readonly #stops: (() => void)[] = [];
  #controller: AbortController | null = null;
  #makeReason: (() => unknown) | null = null;
  /** Whether the guard was enabled, or must no longer be. */
  #isGuarded = false;
  #disableGuard: (() => void) | null = null;
  #wasAbortSeen = false;

  /** @param check runs before each read of the signal, and may abort it */
  constructor(check: () => unknown) {
    this.#check = check;
  }

  /** Creates a signal that aborts with the first of `sources`, and checks them on each read. Dispose of it when the work is over. */
  static following(...sources: readonly AbortSignal[]): OwnershipSignal {
    const follower = new OwnershipSignal(() => sources.some((source) => source.aborted));
    for (const source of sources) {
      follower.#stops.push(onAbort(source, () => follower.abort(() => source.reason)));
    }
    return follower;
  }

  /** For user code. Until it aborts or is disposed of, its listeners run before code resumes after a pause of the process. */
  get signal(): AbortSignal {
    this.startGuard();
    return this.internalSignal;
  }

  /** Whether the signal was read after its abort, or a listener was notified. */
  get wasAbortSeen(): boolean {
    return this.#wasAbortSeen;
  }

  /** Unlike a read of the signal, this does not check the clock, and so aborts nothing. */
  get hasAborted(): boolean {
    return this.#makeReason !== null;
  }

  /** Checks the deadlines of all sessions after a pause, until this aborts or is disposed of. */
  startGuard(): void {
    if (this.#isGuarded) return;
    this.#isGuarded = true;
    this.#disableGuard = enableGuard();
  }

  /** The same signal without that guarantee, and without its cost. */
  get internalSignal(): AbortSignal {
    if (this.#controller !== null) return this.#controller.signal;
    this.#controller = new AbortController();
    const { signal } = this.#controller;
    const check = (): AbortSignal => {
      this.#check();
      if (this.#makeReason !== null) this.#wasAbortSeen = true;
      return signal;
    };
    Object.setPrototypeOf(signal, CHECKED_PROTOTYPE)[CHECK] = check;
    if (this.#makeReason !== null) this.#dispatch(this.#controller, this.#makeReason());
    return signal;
  }

  /** Only the first call counts. The reason is created only if the signal is used, because an error is expensive. */
  abort(makeReason: () => unknown): void {
    if (this.#makeReason !== null) return;
    this.#makeReason = makeReason;
    this.#endGuard();
    if (this.#controller !== null) this.#dispatch(this.#controller, makeReason());
  }

  #dispatch(controller: AbortController, reason: unknown): void {
    const isNoticed = hasListener(controller.signal);
    // The loss may be found by a timer or a read of a transaction's body.
    outsideBody(() => controller.abort(reason));
    // The assignment discards the reads by the runtime and by stale listeners.
    this.#wasAbortSeen = isNoticed;
  }

  #endGuard(): void {
    this.#isGuarded = true;
    this.#disableGuard?.();
    this.#disableGuard = null;
  }

  [Symbol.dispose](): void {
    this.#endGuard();
    for (const stop of this.#stops.splice(0)) stop();
  }
}
