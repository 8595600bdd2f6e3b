import { deferred } from "@conclave/base";
import { orAborted } from "../abort.ts";

/** Wakes one loop when it has work. A change that happens while the loop is busy is remembered. */
export class ChangeFlag {
  #raised = deferred<void>();

  raise(): void {
    this.#raised.resolve();
  }

  /** Waits until the flag is raised, and lowers it. @throws the signal's reason */
  async take(signal: AbortSignal): Promise<void> {
    await orAborted(this.#raised.promise, signal);
    this.#raised = deferred();
  }
}
