import { type Clock, lenientClock } from "@conclave/base";
import { ConclaveError, type Outcome } from "../errors/errors.ts";
import { Callbacks } from "./callbacks.ts";

interface Listeners {
  readonly callbacks: Callbacks;
  readonly onEmpty: () => void;
}

/**
 * The callbacks of each signal. A signal gets one event listener however many callbacks it has, because programs share one
 * signal among all their calls and Node reports more than ten listeners as a leak.
 */
const listenersBySignal = new WeakMap<AbortSignal, Listeners>();

/** Calls back once when `signal` aborts, immediately if it already has. Returns a function that stops listening. */
export function onAbort(signal: AbortSignal | undefined, callback: () => void): () => void {
  if (signal === undefined) return () => {};
  if (signal.aborted) {
    callback();
    return () => {};
  }
  const { callbacks, onEmpty } = listenersBySignal.get(signal) ?? listenTo(signal);
  return callbacks.add(callback, onEmpty);
}

function listenTo(signal: AbortSignal): Listeners {
  const callbacks = new Callbacks();
  const onAbort = () => {
    listenersBySignal.delete(signal);
    callbacks.callAll();
  };
  const onEmpty = () => {
    listenersBySignal.delete(signal);
    signal.removeEventListener("abort", onAbort);
  };
  const listeners = { callbacks, onEmpty };
  listenersBySignal.set(signal, listeners);
  signal.addEventListener("abort", onAbort, { once: true });
  return listeners;
}

/** The signals of all {@link JointSignal}s. Their reasons are the errors that the aborted operations reject with. */
const jointSignals = new WeakSet<AbortSignal>();

/**
 * The hold of each `lost` signal, and of each {@link JointSignal} that includes one. A wait that has
 * such a signal belongs to a holder, and continues during a grace period.
 */
export const holderSignals: WeakMap<AbortSignal, { readonly isOver: boolean }> = new WeakMap();

/**
 * The error for an operation that `signal` ended: CANCELLED, caused by the caller's reason; or the reason of a {@link
 * JointSignal}.
 */
export function endedBy(signal: AbortSignal, outcome: Outcome): ConclaveError {
  const cause: unknown = signal.reason;
  if (jointSignals.has(signal) && cause instanceof ConclaveError) {
    return outcome === "unknown" ? inDoubt(cause) : cause;
  }
  // The SDK aborts the signals of its holds with an error that says why.
  const why = cause instanceof ConclaveError ? `: ${cause.message}` : "";
  return new ConclaveError("CANCELLED", outcome, `cancelled by the caller's signal${why}`, {
    cause,
  });
}

/** Returns `error` with outcome `"unknown"`, for an operation that may have taken effect anyway. */
export function inDoubt<Thrown>(
  error: Thrown,
  what = "it may have taken effect",
): Thrown | ConclaveError {
  if (!(error instanceof ConclaveError) || error.outcome === "unknown") return error;
  const message = `${error.message}; ${what}`;
  const copy = new ConclaveError(error.code, "unknown", message, { cause: error.cause ?? error });
  // A LockLostError stays one, with its reason. Other calls may reject with the original.
  Object.setPrototypeOf(copy, Object.getPrototypeOf(error));
  return Object.assign(copy, error, { outcome: "unknown" });
}

/**
 * A signal that aborts with the first of several others. Dispose of it when the operation is over, or listeners accumulate
 * on the signals that outlive it; AbortSignal.any has no way to detach.
 */
export class JointSignal implements Disposable {
  readonly #controller = new AbortController();
  readonly #stops: (() => void)[] = [];

  constructor(...signals: readonly AbortSignal[]) {
    jointSignals.add(this.signal);
    for (const signal of signals) this.alsoEndWith(signal);
  }

  /** Adds a signal whose reason is passed on unchanged. */
  alsoEndWith(signal: AbortSignal): void {
    this.follow(signal, () => this.end(signal.reason));
  }

  protected follow(source: AbortSignal, end: () => void): void {
    const hold = holderSignals.get(source);
    if (hold !== undefined) holderSignals.set(this.signal, hold);
    this.stopWith(onAbort(source, end));
  }

  get signal(): AbortSignal {
    return this.#controller.signal;
  }

  protected end(reason: unknown): void {
    this.#controller.abort(reason);
    this[Symbol.dispose]();
  }

  /** Registers `stop` to be called on abort or disposal. */
  stopWith(stop: () => void): void {
    this.#stops.push(stop);
  }

  [Symbol.dispose](): void {
    for (const stop of this.#stops.splice(0)) stop();
  }
}

/** Timers are this late even in an idle process. ms */
const TIMER_JITTER_MS = 2;

interface OperationBounds {
  readonly signal?: AbortSignal | undefined;
  readonly timeoutMs?: number | undefined;
  /** Measures the timeout instead of the ordinary clock. */
  readonly activeClock?: Clock | undefined;
}

/** The caller's signal and a timeout combined, for an operation of several steps. It aborts with the error to reject with. */
export class OperationLimit extends JointSignal {
  /** Ends it with its timeout, without waiting for the timer. Null without a timeout. */
  readonly expire: (() => void) | null = null;

  constructor(
    clock: Clock,
    what: string,
    limits: OperationBounds,
    /** The part of the timeout that has already passed. ms */
    spentMs = 0,
    /** Why the cluster cannot be reached at the timeout, or null. */
    outage?: () => ConclaveError | null,
  ) {
    super();
    const { signal, timeoutMs } = limits;
    if (timeoutMs !== undefined) {
      this.expire = () => this.end(timeoutError(what, timeoutMs, outage?.() ?? null));
      const lenient = lenientClock(limits.activeClock ?? clock, TIMER_JITTER_MS);
      const timer = lenient.setTimer(Math.max(0, timeoutMs - spentMs), this.expire, true);
      this.stopWith(() => timer.cancel());
    }
    if (signal !== undefined) {
      this.follow(signal, () => this.end(endedBy(signal, "not-applied")));
    }
  }
}

function timeoutError(what: string, timeoutMs: number, cause: ConclaveError | null): ConclaveError {
  const message = `${what} took longer than ${Math.ceil(timeoutMs)} ms`;
  if (cause === null) return new ConclaveError("TIMEOUT", "not-applied", message);
  return new ConclaveError("TIMEOUT", "not-applied", `${message}; before that, ${cause.message}`, {
    cause,
  });
}

/** Settles as `promise` does, or rejects with the signal's reason as soon as it aborts. */
export function orAborted<T>(promise: Promise<T>, signal: AbortSignal): Promise<T> {
  return new Promise<T>((resolve, reject) => {
    const stop = onAbort(signal, () => reject(signal.reason));
    promise.then(
      (value) => {
        stop();
        resolve(value);
      },
      (error: unknown) => {
        stop();
        reject(error);
      },
    );
  });
}

/** Resolves after `delayMs`, or rejects with the signal's reason as soon as it aborts. */
export function pause(clock: Clock, delayMs: number, signal?: AbortSignal): Promise<void> {
  return new Promise<void>((resolve, reject) => {
    if (signal?.aborted) {
      reject(signal.reason);
      return;
    }
    const end = (): void => {
      stop();
      resolve();
    };
    const timer = clock.setTimer(delayMs, end, true);
    const stop = onAbort(signal, () => {
      timer.cancel();
      reject(signal?.reason);
    });
  });
}
