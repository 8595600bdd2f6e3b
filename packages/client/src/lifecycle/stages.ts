/** How far a shutdown has come. `lifecycle.ts` says what happens in each stage. */
import { keepListening } from "@conclave/rpc";
import { JointSignal, onAbort } from "../support/async/abort.ts";
import { ConclaveError } from "../support/errors/errors.ts";

const STAGES = [
  "open",
  "draining",
  "grace",
  "refusing",
  "stopping",
  "expired",
  "finished",
] as const;

export type Stage = (typeof STAGES)[number];

const POSITIONS = Object.fromEntries(STAGES.map((stage, at) => [stage, at])) as Record<
  Stage,
  number
>;

export function closingError(): ConclaveError {
  return new ConclaveError("CLOSED", "not-applied", "the client is shutting down");
}

/** The current stage, which only moves forward, and a signal for the start of each. */
export class Stages {
  /** 0 until the first period starts. */
  #periodMs = 0;
  /** The position in {@link STAGES}. */
  #current = 0;
  #reason: ConclaveError | null = null;
  readonly #controllers = new Map<Stage, AbortController>();
  readonly #sessionSignals = new WeakMap<object, Map<Stage, AbortSignal>>();

  hasReached(stage: Stage): boolean {
    return this.#current >= POSITIONS[stage];
  }

  /** A framework can start the first period before the stage `grace`. A plain `close` has none. */
  get hasGraceStarted(): boolean {
    return this.#periodMs > 0;
  }

  /** The length of the second period. */
  get periodMs(): number {
    return this.#periodMs;
  }

  /** The longest period applies. */
  startGracePeriod(graceMs: number): void {
    this.#periodMs = Math.max(this.#periodMs, graceMs);
  }

  /** The CLOSED error with which the signals of all stages abort. */
  get reason(): ConclaveError {
    this.#reason ??= closingError();
    return this.#reason;
  }

  /** Aborts when `stage` starts. */
  signalOf(stage: Stage): AbortSignal {
    const known = this.#controllers.get(stage);
    if (known !== undefined) return known.signal;
    const controller = new AbortController();
    this.#controllers.set(stage, controller);
    if (this.hasReached(stage)) controller.abort(this.reason);
    return controller.signal;
  }

  /** {@link signalOf}, joined with the end of a session. Its callers share one for each session. */
  signalFor(session: { readonly internalSignal: AbortSignal }, stage: Stage): AbortSignal {
    const signals = this.#sessionSignals.get(session) ?? new Map<Stage, AbortSignal>();
    const known = signals.get(stage);
    if (known !== undefined) return known;
    const { signal } = new JointSignal(this.signalOf(stage), session.internalSignal);
    keepListening(signal);
    onAbort(signal, () => {}); // Keeps the event listener between acquisitions.
    this.#sessionSignals.set(session, signals.set(stage, signal));
    return signal;
  }

  /**
   * Starts each stage up to `target` in turn.
   * @param onStarted runs in each of them before its signal aborts
   */
  advance(target: Stage, onStarted: (stage: Stage) => void): void {
    while (!this.hasReached(target)) {
      this.#current += 1;
      const stage = STAGES[this.#current]!;
      onStarted(stage);
      this.#controllers.get(stage)?.abort(this.reason);
    }
  }
}
