import { TransientMap } from "@conclave/base";

/** An operation that an AbortSignal can cancel. */
export interface Abortable {
  onAborted(): void;
}

interface Entry {
  readonly abortables: TransientMap<Abortable, true>;
  readonly listener: () => void;
}

const lasting = new WeakSet<AbortSignal>();

/**
 * Marks a signal that will be passed to many consecutive calls, so that its listener stays registered between them. Adding a listener for
 * each call would be the dominant cost of the signal.
 */
export function keepListening(signal: AbortSignal): void {
  lasting.add(signal);
}

/** Registers one listener per signal, because applications often share a signal among many calls. */
export class AbortRegistry {
  readonly #entries = new Map<AbortSignal, Entry>();

  /** Requires: the signal has not aborted. */
  add(signal: AbortSignal, abortable: Abortable): void {
    let entry = this.#entries.get(signal);
    if (entry === undefined) {
      entry = { abortables: new TransientMap(), listener: () => this.#onAbort(signal) };
      this.#entries.set(signal, entry);
      signal.addEventListener("abort", entry.listener, { once: true });
    }
    entry.abortables.set(abortable, true);
  }

  remove(signal: AbortSignal, abortable: Abortable): void {
    const entry = this.#entries.get(signal);
    if (entry === undefined || !entry.abortables.delete(abortable)) return;
    if (entry.abortables.size > 0 || lasting.has(signal)) return;
    this.#entries.delete(signal);
    signal.removeEventListener("abort", entry.listener);
  }

  #onAbort(signal: AbortSignal): void {
    const entry = this.#entries.get(signal);
    if (entry === undefined) return;
    this.#entries.delete(signal);
    for (const abortable of entry.abortables.keys()) abortable.onAborted();
  }
}
