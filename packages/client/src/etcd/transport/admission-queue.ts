/**
 * Lets a burst wait before it costs anything. Work that is started all at once blocks the event
 * loop, fills the connection and the members' logs, and then times out and is retried together.
 * Meanwhile no renewal gets through, and the process loses its session.
 */
import { assert, type Clock } from "@conclave/base";
import {
  type Abortable,
  AbortRegistry,
  type AtTurnEnd,
  DeadlineWheel,
  type Expiring,
} from "@conclave/rpc";
import { endedBy } from "../../support/async/abort.ts";
import { ConclaveError } from "../../support/errors/errors.ts";
import type { Runtime } from "../../support/runtime/runtime.ts";

/** Requests that one queue starts in one iteration of the event loop. It rejects as many. Count. */
export const REQUESTS_PER_ITERATION_MAX = 1_024;
/** Credits that the waiting requests of one queue may need together. Further ones are refused. */
export const WAITING_CREDITS_MAX = 1_000_000;

export interface WaitLimits {
  readonly signal: AbortSignal | undefined;
  /** Infinite for a request that may wait indefinitely. ms */
  readonly timeoutMs: number;
  /**
   * Whether the timeout starts again whenever the cluster answers. A long burst then
   * succeeds on a cluster that works, and still fails within the timeout on one that does not.
   */
  readonly isExtended: boolean;
  /** Measures a timeout that is not extended. Default: the runtime's clock. */
  readonly activeClock?: Clock | undefined;
  /** Whether it also waits for the stranded requests, which have no credits. Default false. */
  readonly awaitsStranded?: boolean;
}

/** An iteration of the event loop. */
interface Iteration {
  /** On the active clock. */
  endedAtMs: number | null;
}

/** A request without a credit. It has no timer and no listener of its own. */
class Waiter implements Expiring, Abortable {
  readonly credits: number;
  readonly limits: WaitLimits;
  /** The iteration in which it began to wait. */
  readonly iteration: Iteration;
  readonly resolve: (deadlineMs: number) => void;
  readonly reject: (error: ConclaveError) => void;
  readonly #onLimit: (waiter: Waiter) => void;
  /** When it began to wait, on the clock of its timeout. */
  readonly sinceMs: number;
  /** When its timeout is checked next, on the runtime's clock. */
  deadlineMs = Number.POSITIVE_INFINITY;
  nextExpiring: Expiring | null = null;
  previousExpiring: Expiring | null = null;
  expirySlot = -1;

  constructor(
    credits: number,
    limits: WaitLimits,
    nowMs: number,
    iteration: Iteration,
    { resolve, reject }: Pick<Waiter, "resolve" | "reject">,
    onLimit: (waiter: Waiter) => void,
  ) {
    this.credits = credits;
    this.limits = limits;
    this.iteration = iteration;
    this.sinceMs = nowMs;
    this.resolve = resolve;
    this.reject = reject;
    this.#onLimit = onLimit;
  }

  onDeadline(): void {
    this.#onLimit(this);
  }

  onAborted(): void {
    this.#onLimit(this);
  }
}

/** A number of credits, and the requests that wait for them, in order. */
export class AdmissionQueue {
  /** Lowering it affects only the requests that have no credit yet. */
  creditsMax: number;
  readonly #clock: Clock;
  readonly #activeClock: Clock;
  readonly #atIterationEnd: AtTurnEnd;
  readonly #answeredAtMs: () => number;
  readonly #waiting = new Set<Waiter>();
  /** Waiters whose signal or timeout has ended them. Their errors are created a part per iteration. */
  readonly #ended = new Set<Waiter>();
  readonly #aborts = new AbortRegistry();
  /** Created when the first request waits, because most clients never need it. */
  #deadlines: DeadlineWheel | null = null;
  /** At most `creditsMax`, unless a single request needs more, or that limit was lowered. */
  #takenCredits = 0;
  /** The credits that stranded requests have returned, until those requests end. */
  #strandedCredits = 0;
  /** Invariant: the sum over `#waiting`, and at most {@link WAITING_CREDITS_MAX}. */
  #waitingCredits = 0;
  /** Requests that were started since the end of an iteration was last noticed. Count. */
  #recentStarts = 0;
  #iteration: Iteration = { endedAtMs: null };
  #isIterationEndRequested = false;

  /**
   * @param answeredAtMs returns the time at which the cluster last answered this client
   * @param activeClock measures that time, and the timeouts that are extended
   */
  constructor(
    runtime: Runtime,
    creditsMax: number,
    answeredAtMs: () => number,
    activeClock: Clock = runtime.clock,
  ) {
    this.#activeClock = activeClock;
    this.#clock = runtime.clock;
    this.#atIterationEnd = runtime.atTurnEnd ?? ((callback) => void setImmediate(callback));
    this.creditsMax = creditsMax;
    this.#answeredAtMs = answeredAtMs;
  }

  get hasWaiters(): boolean {
    return this.#waiting.size > 0;
  }

  /** The size of the requests that have started and not ended, stranded or not. Credits. */
  get unfinishedCredits(): number {
    return this.#takenCredits + this.#strandedCredits;
  }

  /**
   * Resolves when the earlier requests have ended. It waits for the waiters as long as the cluster
   * answers within `timeoutMs`. The rest get that time only once, because they may be stuck on a
   * hung member while others answer. Never rejects.
   */
  async drain(timeoutMs: number): Promise<void> {
    const limits = { signal: undefined, timeoutMs };
    if (this.hasWaiters && !(await this.#untilAllFree({ ...limits, isExtended: true }))) return;
    await this.#untilAllFree({ ...limits, isExtended: false, awaitsStranded: true });
  }

  /** @returns whether all credits became free within `limits` */
  async #untilAllFree(limits: WaitLimits): Promise<boolean> {
    const credits = this.creditsMax;
    try {
      await this.wait(credits, limits);
    } catch {
      return false;
    }
    this.leave(credits);
    return true;
  }

  /** Takes credits, unless the request has to {@link wait}. Return them with {@link leave}. */
  maybeEnter(credits: number): boolean {
    if (this.#waiting.size > 0 || !this.#hasRoomFor(credits)) return false;
    this.#take(credits);
    return true;
  }

  /**
   * Takes credits after the earlier requests. Return them with {@link leave}.
   * @returns the deadline of the request, on the clock of its timeout
   * @throws ConclaveError TIMEOUT, TOO_MANY_REQUESTS, or the error of the signal
   */
  wait(credits: number, limits: WaitLimits): Promise<number> {
    const { signal, timeoutMs } = limits;
    if (signal?.aborted) return Promise.reject(endedBy(signal, "not-applied"));
    if (this.#waitingCredits + credits > WAITING_CREDITS_MAX)
      return Promise.reject(this.#refusal());
    return new Promise((resolve, reject) => {
      const nowMs = this.#clockOf(limits).nowMs();
      const waiter = new Waiter(
        credits,
        limits,
        nowMs,
        this.#iteration,
        { resolve, reject },
        this.#onLimit,
      );
      this.#waiting.add(waiter);
      this.#waitingCredits += credits;
      if (signal !== undefined) this.#aborts.add(signal, waiter);
      if (Number.isFinite(timeoutMs)) this.#checkAfter(timeoutMs, waiter);
      this.#requestIterationEnd();
    });
  }

  leave(credits: number): void {
    this.#takenCredits -= credits;
    assert(this.#takenCredits >= 0, "returned credits that were not taken");
    if (this.#waiting.size > 0) this.#requestIterationEnd();
  }

  /** Returns the credits of a request that stays on a hung member, until {@link leaveStranded}. */
  strand(credits: number): void {
    this.#strandedCredits += credits;
    this.leave(credits);
  }

  leaveStranded(credits: number): void {
    this.#strandedCredits -= credits;
    assert(this.#strandedCredits >= 0, "ended a request that was not stranded");
    if (this.#waiting.size > 0) this.#requestIterationEnd();
  }

  #hasRoomFor(credits: number): boolean {
    if (this.#recentStarts >= REQUESTS_PER_ITERATION_MAX) return false;
    // A request that needs more than all credits is sent alone.
    return this.#takenCredits === 0 || this.#takenCredits + credits <= this.creditsMax;
  }

  #take(credits: number): void {
    this.#takenCredits += credits;
    this.#recentStarts += 1;
    // The count is reset only from half the limit, so that ordinary calls schedule nothing.
    if (this.#recentStarts >= REQUESTS_PER_ITERATION_MAX / 2) this.#requestIterationEnd();
  }

  #requestIterationEnd(): void {
    if (this.#isIterationEndRequested) return;
    this.#isIterationEndRequested = true;
    this.#atIterationEnd(this.#onIterationEnd);
  }

  readonly #onIterationEnd = (): void => {
    this.#isIterationEndRequested = false;
    this.#recentStarts = 0;
    this.#iteration.endedAtMs = this.#activeClock.nowMs();
    this.#iteration = { endedAtMs: null };
    this.#admitWaiting();
    this.#rejectEnded();
    // Its timer would keep the process alive.
    this.#deadlines?.rest();
  };

  /** Rejections have a limit of their own, or requests would expire while they wait behind them. */
  #rejectEnded(): void {
    let count = 0;
    for (const waiter of this.#ended) {
      this.#ended.delete(waiter);
      waiter.reject(errorOf(waiter.limits));
      count += 1;
      if (count === REQUESTS_PER_ITERATION_MAX) break;
    }
    if (this.#ended.size > 0) this.#requestIterationEnd();
  }

  #admitWaiting(): void {
    for (const waiter of this.#waiting) {
      if (!this.#hasRoomFor(waiter.credits)) return;
      if (waiter.limits.awaitsStranded && this.#strandedCredits > 0) return;
      const deadlineMs = this.#deadlineOf(waiter);
      // A request that is sent too late would have an unknown outcome.
      if (deadlineMs <= this.#clockOf(waiter.limits).nowMs()) this.#end(waiter);
      else {
        this.#remove(waiter);
        this.#take(waiter.credits);
        waiter.resolve(deadlineMs);
      }
    }
  }

  #clockOf({ isExtended, activeClock = this.#clock }: WaitLimits): Clock {
    return isExtended ? this.#activeClock : activeClock;
  }

  #deadlineOf({ sinceMs, limits, iteration }: Waiter): number {
    if (!limits.isExtended) return sinceMs + limits.timeoutMs;
    // The cluster cannot answer while the caller is still starting its burst.
    const startedMs = iteration.endedAtMs ?? this.#activeClock.nowMs();
    return Math.max(startedMs, this.#answeredAtMs()) + limits.timeoutMs;
  }

  #checkAfter(delayMs: number, waiter: Waiter): void {
    waiter.deadlineMs = this.#clock.nowMs() + delayMs;
    this.#deadlines ??= new DeadlineWheel(this.#clock);
    this.#deadlines.add(waiter);
  }

  /** The waiter's signal has aborted, or the deadline that it had has passed. */
  readonly #onLimit = (waiter: Waiter): void => {
    const leftMs = this.#deadlineOf(waiter) - this.#clockOf(waiter.limits).nowMs();
    if (waiter.limits.signal?.aborted || leftMs <= 0) this.#end(waiter);
    else this.#checkAfter(leftMs, waiter);
  };

  #end(waiter: Waiter): void {
    this.#remove(waiter);
    this.#ended.add(waiter);
    this.#requestIterationEnd();
  }

  #remove(waiter: Waiter): void {
    const { signal } = waiter.limits;
    this.#waiting.delete(waiter);
    this.#waitingCredits -= waiter.credits;
    this.#deadlines?.remove(waiter);
    if (signal !== undefined) this.#aborts.remove(signal, waiter);
  }

  #refusal(): ConclaveError {
    const message = `${this.#waiting.size} requests of this client are already waiting to be sent; await some of them before starting more`;
    return new ConclaveError("TOO_MANY_REQUESTS", "not-applied", message);
  }
}

function errorOf({ signal, timeoutMs, isExtended }: WaitLimits): ConclaveError {
  if (signal?.aborted) return endedBy(signal, "not-applied");
  const limit = `${Math.ceil(timeoutMs)} ms`;
  const message = isExtended
    ? `the request was not sent, because the cluster has answered none of this client's earlier requests for ${limit}`
    : `the request was not sent within ${limit}, because too many earlier requests of this client were in progress; start fewer at once, or allow more time`;
  return new ConclaveError("TIMEOUT", "not-applied", message);
}
