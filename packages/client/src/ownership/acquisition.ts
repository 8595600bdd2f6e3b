import { JointSignal, OperationLimit } from "../abort.ts";
import type { ClientContext } from "../context.ts";
import { type LossReason, SessionLostError } from "../errors.ts";
import type { Lifecycle } from "../lifecycle.ts";
import type { CallLimits } from "../transport/transport.ts";

/** How a session is lost when the cluster is away. */
const OUTAGES: ReadonlySet<LossReason> = new Set(["expired", "revoked", "stalled"]);

/**
 * What ends the acquisition of a lock or a leadership: limits of its own, the end of the client, and, from when it is known,
 * that of the session it rests on. Without limits of its own it makes no signal, for those that last are there.
 */
export class AcquisitionLimit implements Disposable {
  readonly #lifecycle: Lifecycle;
  readonly #own: OperationLimit | null;
  readonly #hasTimeout: boolean;
  /** Its own limits, or the end of the session of the attempt that is under way. */
  #attempt: JointSignal | null = null;
  #signal: AbortSignal;

  /** `what` is being done, for the message of a timeout. */
  constructor(
    { runtime, lifecycle }: Pick<ClientContext, "runtime" | "lifecycle">,
    limits: CallLimits,
    what: () => string,
  ) {
    this.#lifecycle = lifecycle;
    this.#hasTimeout = limits.timeoutMs !== undefined;
    const hasOwn = limits.signal !== undefined || limits.timeoutMs !== undefined;
    this.#own = hasOwn ? new OperationLimit(runtime.clock, what(), limits) : null;
    this.#own?.alsoEndWith(lifecycle.signal);
    this.#signal = this.#own?.signal ?? lifecycle.signal;
  }

  /** For the steps from here on. Aborts with the error that the acquisition shall reject with. */
  get signal(): AbortSignal {
    return this.#signal;
  }

  /** The session that it rests on is chosen. */
  restOn(session: { readonly signal: AbortSignal }): void {
    if (this.#own === null) {
      this.#signal = this.#lifecycle.orEndOf(session);
      return;
    }
    this.#attempt = new JointSignal(this.#own.signal, session.signal);
    this.#signal = this.#attempt.signal;
  }

  /**
   * Whether to begin anew after `error`: an outage took the session along, and there is a timeout that has not passed. The next
   * attempt rests on another session.
   */
  beginsAnew(error: unknown): boolean {
    const isLost = error instanceof SessionLostError && OUTAGES.has(error.reason);
    if (!isLost || !this.#hasTimeout || this.#own === null || this.#own.signal.aborted)
      return false;
    this.#attempt?.[Symbol.dispose]();
    this.#signal = this.#own.signal;
    return true;
  }

  [Symbol.dispose](): void {
    this.#attempt?.[Symbol.dispose]();
    this.#own?.[Symbol.dispose]();
  }
}
