import { systemClock } from "@conclave/base";
import { endProcess, processShutdowns } from "./process-signals.ts";

/**
 * A signal that follows the first within this time is a duplicate, ms. A signal for a process group
 * arrives twice if the parent forwards its own, as npm, tsx and `node --watch` do.
 */
const DUPLICATE_MS = 500;

/** Reports the first signal and absorbs its duplicates. A later signal ends the process. */
export class SignalListener {
  readonly #signals: readonly NodeJS.Signals[];
  readonly #onFirst: (name: NodeJS.Signals) => unknown;
  #count = 0;

  constructor(signals: readonly NodeJS.Signals[], onFirst: (name: NodeJS.Signals) => unknown) {
    this.#signals = signals;
    this.#onFirst = onFirst;
    processShutdowns().listeners.add(this.#onSignal).add(endProcess);
    // First in line, because a `once` listener is removed before it is called.
    for (const name of signals) process.prependListener(name, this.#onSignal);
  }

  get hasAbsorbedSignal(): boolean {
    return this.#count > 1;
  }

  stop(): void {
    for (const name of this.#signals) process.off(name, this.#onSignal);
  }

  readonly #onSignal = (name: NodeJS.Signals): void => {
    this.#count += 1;
    if (this.#count > 1) return;
    systemClock().setTimer(DUPLICATE_MS, () => {
      this.stop();
      if (process.pid !== 1) return;
      for (const each of this.#signals) process.prependListener(each, endProcess);
    });
    this.#onFirst(name);
  };
}
