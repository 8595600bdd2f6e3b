/** Relates a transaction to those whose bodies have started it. */

import { newTaskStorage, onCallbackEnded, onCallbackStarted } from "../../../host/async-context.ts";
import { ONCE, warn } from "../../../support/errors/warn.ts";

/** What a transaction has gained in its conflicts. See `contention/contention.ts`. */
interface Precedence {
  readonly isAhead: boolean;
  readonly rank: number;
}

/** One run of a body. It refers to nothing else, because any timer of the body retains it. */
interface BodyRun extends Precedence {
  state: "running" | "ended" | "repeated";
  hasInnerCommit: boolean;
}

const enclosingRuns = newTaskStorage<readonly BodyRun[]>();
const isRunning = ({ state }: BodyRun): boolean => state === "running";

/** Requires: it is created in the async context of the caller. */
export class Nesting {
  readonly #outer: readonly BodyRun[] = enclosingRuns.getStore()?.filter(isRunning) ?? [];
  #latest: BodyRun | null = null;

  /** Whether queueing could put this transaction behind one that awaits it. */
  get isOuterAhead(): boolean {
    return this.#outer.some((run) => isRunning(run) && run.isAhead);
  }

  /** The rank of the turn of an outer transaction, which this one shares. Infinity without one. */
  get outerRank(): number {
    return Math.min(...this.#outer.filter(isRunning).map(({ rank }) => rank));
  }

  /** Starts a run of the body. Call {@link onBodyEnded} afterwards, even if it throws. */
  startBody<Result>({ isAhead, rank }: Precedence, body: () => Result): Result {
    if (this.#latest !== null) {
      this.#latest.state = "repeated";
      warnIfRepeated(this.#latest);
    }
    this.#latest = { isAhead, rank, state: "running", hasInnerCommit: false };
    onCallbackStarted();
    return enclosingRuns.run([...this.#outer, this.#latest], body);
  }

  onBodyEnded(): void {
    this.#latest!.state = "ended";
    onCallbackEnded();
  }

  /** This transaction has committed a write. */
  onCommitted(): void {
    for (const run of this.#outer) {
      run.hasInnerCommit = true;
      warnIfRepeated(run);
    }
  }
}

function warnIfRepeated({ state, hasInnerCommit }: BodyRun): void {
  if (state !== "repeated" || !hasInnerCommit) return;
  const message =
    "the body of a transaction is running again after it committed another transaction, or " +
    "updated a counter or a latch. That commit is not undone, and may be repeated. " +
    "Pass `tx` to the inner function, or call that function outside the body";
  warn("CONCLAVE_TRANSACT_NESTED", message, ONCE);
}
