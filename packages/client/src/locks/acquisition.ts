/** The acquisition logic that locks and elections share: limits, the session, restarts and the explanation of a timeout. */
import { JointSignal, OperationLimit } from "../abort.ts";
import type { ClientContext } from "../context.ts";
import { beginWait } from "../diagnostics.ts";
import { hasCode, type LossReason, SessionLostError } from "../errors.ts";
import { type Lifecycle, waitAtMost } from "../lifecycle.ts";
import { PendingReleases } from "../ownership/cleanup.ts";
import type { Contender } from "../ownership/entry.ts";
import { Entry } from "../ownership/mutex.ts";
import { isOutage, retry, retryAfter } from "../retry.ts";
import type { Session } from "../session/session.ts";
import type { CallLimits } from "../transport/transport.ts";
import { DIAGNOSIS_TIMEOUT_MS, explainTimeout, isTimeout } from "./explain-timeout.ts";

/** The reasons with which an outage ends a session. */
const OUTAGE_REASONS: ReadonlySet<LossReason> = new Set(["expired", "revoked", "stalled"]);

/**
 * One acquisition of a lock or a leadership. It ends with its own timeout or signal, with the client, or with the session of
 * the current attempt. Without limits of its own it allocates no signal.
 */
export class Acquisition implements Disposable {
  /** The entry of its last attempt that had one. */
  entry: Entry | null = null;
  readonly hasTimeout: boolean;
  readonly #runtime: ClientContext["runtime"];
  readonly #lifecycle: Lifecycle;
  readonly #own: OperationLimit | null;
  #attempt: JointSignal | null = null;
  #signal: AbortSignal;

  /** @param what names the operation in the message of a timeout */
  constructor(
    { runtime, lifecycle }: Pick<ClientContext, "runtime" | "lifecycle">,
    limits: CallLimits,
    what: () => string,
  ) {
    this.#runtime = runtime;
    this.#lifecycle = lifecycle;
    this.hasTimeout = limits.timeoutMs !== undefined;
    const hasOwn = limits.signal !== undefined || this.hasTimeout;
    this.#own = hasOwn ? new OperationLimit(runtime.clock, what(), limits) : null;
    this.#own?.alsoEndWith(lifecycle.signal);
    this.#signal = this.#own?.signal ?? lifecycle.signal;
  }

  /** The signal for the next steps. It aborts with the error that the acquisition rejects with. */
  get signal(): AbortSignal {
    return this.#signal;
  }

  /** The create revision of its entry in the server's queue; null while it has none. */
  get queuedAt(): number | null {
    return this.entry?.createRevision || null;
  }

  /** Opens the contender's session. @returns its lease */
  open({ session, waitsOutOutages = true }: Contender): Promise<bigint> {
    const { signal } = this;
    const retryIf = (error: unknown) => waitsOutOutages && isOutage(error);
    return retry(this.#runtime, { signal, retryIf }, () => session.open({ signal }));
  }

  /** Appends a new entry to its queues. @throws as {@link Entry.create} does */
  async enter(context: ClientContext, contender: Contender): Promise<Entry> {
    this.entry = new Entry(context, contender, await this.open(contender));
    await this.entry.create(this.signal);
    return this.entry;
  }

  /** Ties the current attempt to its session. */
  bindTo(session: { readonly signal: AbortSignal }): void {
    if (this.#own === null) {
      this.#signal = this.#lifecycle.orEndOf(session);
      return;
    }
    this.#attempt = new JointSignal(this.#own.signal, session.signal);
    this.#signal = this.#attempt.signal;
  }

  /**
   * Prepares another attempt, on a new session, if an outage ended this one. A caller without a timeout is promised a
   * SessionLostError when it loses its place in the queue, so its attempt is repeated only if it had none.
   */
  maybeRestart(error: unknown): boolean {
    const isDown = error instanceof SessionLostError && OUTAGE_REASONS.has(error.reason);
    if (!isDown || (!this.hasTimeout && this.queuedAt !== null)) return false;
    this.#attempt?.[Symbol.dispose]();
    this.#signal = this.#own?.signal ?? this.#lifecycle.signal;
    return true;
  }

  [Symbol.dispose](): void {
    this.#attempt?.[Symbol.dispose]();
    this.#own?.[Symbol.dispose]();
  }
}

export interface Wait {
  readonly kind: "lock" | "election";
  readonly names: readonly string[];
  /** A session that the caller supplied cannot be replaced. */
  readonly session: "shared" | "own" | Session | undefined;
  /** Whether a timeout may be due to a deadlock that cannot be detected. Default false. */
  readonly mayBeDeadlock?: boolean;
}

/**
 * Runs attempts until one acquires the name, publishes the wait on the diagnostics channels, and disposes of the acquisition.
 * @throws the error of the last attempt; a timeout names the holder
 */
export async function waitToAcquire<Held>(
  context: ClientContext,
  acquisition: Acquisition,
  { kind, names, session, mayBeDeadlock = false }: Wait,
  attempt: () => Promise<Held>,
): Promise<Held> {
  const endWait = beginWait(kind, names);
  const { signal } = acquisition;
  try {
    let held: Held;
    try {
      held = await attempt();
    } catch (error) {
      const retryIf = (each: unknown) =>
        typeof session !== "object" && acquisition.maybeRestart(each);
      held = await retryAfter(error, context.runtime, { signal, retryIf }, attempt);
    }
    endWait?.(null);
    return held;
  } catch (error) {
    endWait?.(error);
    if (!signal.aborted || !(isTimeout(error) || hasCode(error, "CANCELLED"))) throw error;
    // The caller is promised that nothing is left in the queue. In an outage, the deletion continues in the background.
    const cleared = context.shared(PendingReleases).untilCleared(acquisition.entry?.keys ?? []);
    const [thrown] = await Promise.all([
      isTimeout(error)
        ? explainTimeout(context, names, error, acquisition.queuedAt, mayBeDeadlock)
        : error,
      waitAtMost(context.runtime.clock, DIAGNOSIS_TIMEOUT_MS, cleared),
    ]);
    throw thrown;
  } finally {
    acquisition[Symbol.dispose]();
  }
}
