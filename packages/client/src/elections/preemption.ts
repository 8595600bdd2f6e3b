import { JointSignal, OperationLimit, pause } from "../abort.ts";
import type { ClientContext } from "../context.ts";
import { ConclaveError } from "../errors.ts";
import { BACKGROUND_DELAY } from "../retry.ts";
import { type Supervision, supervise } from "../supervisor.ts";
import { PRIORITY_MAX, priorityOfKey, readPreferred, untilPreferredJoins } from "./priority.ts";
import { mayTransfer, type Term } from "./term.ts";

/** Ends a term of `lead` when a candidate with a higher priority can take over. */
export class Preemption {
  readonly #context: ClientContext;
  readonly #term: Term;
  readonly #priority: number;
  #isPreempted = false;

  constructor(context: ClientContext, term: Term) {
    this.#context = context;
    this.#term = term;
    this.#priority = priorityOfKey(term.key);
  }

  /** Watches until the term ends. Resolves after the first check, so that a body is not started only to be stopped. Never rejects. */
  start(reporter: Supervision["reporter"]): Promise<void> {
    if (this.#priority === PRIORITY_MAX) return Promise.resolve();
    const signal = this.#term.ending;
    return new Promise((resolve) => {
      const step = () => this.#check(signal, resolve).finally(resolve);
      void supervise(this.#context, { signal, reporter }, step).finally(resolve);
    });
  }

  async #check(signal: AbortSignal, onChecked: () => void): Promise<"again" | "done"> {
    const [context, term, priority] = [this.#context, this.#term, this.#priority];
    const { key, revision } = await readPreferred(context, term.name, priority, signal);
    if (key !== null && (await mayTransfer(context, term, key, signal))) {
      this.#isPreempted = true;
      const message = `a candidate with a higher priority is taking over ${JSON.stringify(term.name)}`;
      const reason = new ConclaveError("CANCELLED", "not-applied", message);
      term.endWith(new JointSignal(AbortSignal.abort(reason)).signal);
      return "done";
    }
    onChecked();
    if (key === null) await untilPreferredJoins(context, term.name, { priority, revision }, signal);
    // A candidate of another client is in between, and may leave.
    else await pause(context.runtime.clock, BACKGROUND_DELAY.maxMs, signal);
    return "again";
  }

  /**
   * Transfers a preempted term. Requires: its body has ended. Never rejects: if this fails, the leader resigns, and so does each
   * following one until the preferred candidate leads.
   */
  async handOver(): Promise<void> {
    const [context, term] = [this.#context, this.#term];
    if (!this.#isPreempted || term.isOver) return;
    try {
      const { signal } = context.lifecycle;
      using limit = new OperationLimit(context.runtime.clock, "transferring", {
        signal,
        timeoutMs: context.transport.timeoutMs,
      });
      const { key } = await readPreferred(context, term.name, this.#priority, limit.signal);
      if (key !== null) await term.transfer(key, { signal: limit.signal });
    } catch {
      // The caller resigns.
    }
  }
}
