/**
 * Fits a shutdown around a framework that listens for the signal itself, closes its own server,
 * and may then exit. Next.js has no hook between its last response and `process.exit`, so the only
 * way to run after its requests is to delay that call.
 */
import { delayListener, isOrderlyExit, programListeners } from "./process-signals.ts";

/** Marks a listener that is delayed already, possibly by another copy of the SDK. */
const IS_DELAYED = Symbol.for("conclave.delayed");

/**
 * Delays the program's listeners for these signals, including those that it adds later, as
 * SvelteKit does.
 * @returns a function that ends the delay
 */
export function delayProgramListeners(signals: readonly NodeJS.Signals[]): () => void {
  const released = Promise.withResolvers<void>();
  let isReleased = false;
  const delayAll = (): void => {
    if (isReleased) return;
    for (const name of signals) {
      for (const listener of programListeners(name)) {
        if (IS_DELAYED in listener) continue;
        Object.assign(delayListener(name, listener, released.promise), { [IS_DELAYED]: true });
      }
    }
  };
  // The event precedes the addition of the listener.
  const onNewListener = (name: unknown) =>
    signals.includes(name as NodeJS.Signals) && queueMicrotask(delayAll);
  process.on("newListener", onNewListener);
  queueMicrotask(delayAll); // By then, the caller listens for the signals.
  return () => {
    isReleased = true;
    process.off("newListener", onNewListener);
    released.resolve();
  };
}

/** Delays an orderly `process.exit`. An exit that reports a failure still happens at once. */
export class DelayedExit {
  readonly #exit = process.exit;
  readonly #requested = Promise.withResolvers<void>();
  readonly #replacement: (code?: number) => void;
  #state: "delaying" | "released" | { readonly code: number | undefined } = "delaying";

  constructor(signal: NodeJS.Signals) {
    this.#replacement = (code) => {
      const isDelayed =
        this.#state !== "released" && isOrderlyExit(code ?? process.exitCode, signal);
      if (!isDelayed) this.#exitWith(code);
      if (this.#state === "delaying") this.#state = { code };
      this.#requested.resolve();
    };
    process.exit = this.#replacement as typeof process.exit;
  }

  /** Resolves when the program has asked to exit. */
  get requested(): Promise<void> {
    return this.#requested.promise;
  }

  /** Exits if the program has asked for it. Later calls of `process.exit` are not delayed. */
  release(): void {
    const state = this.#state;
    this.#state = "released";
    if (process.exit === this.#replacement) process.exit = this.#exit;
    if (typeof state === "object") this.#exitWith(state.code);
  }

  #exitWith(code: number | undefined): void {
    this.#exit.call(process, code ?? process.exitCode);
  }
}
