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

/** Requests that one queue starts in one turn of the event loop. It rejects as many. Count. */
export const REQUESTS_PER_TURN_MAX = 1_024;
/** Seats that the waiting requests of one queue may need together. Further ones are refused. */
export const WAITING_SEATS_MAX = 1_000_000;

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
  /** Whether it also waits for the stranded requests, which have no seats. Default false. */
  readonly awaitsStranded?: boolean;
}

/** A turn of the event loop. */
interface Turn {
  /** On the active clock. */
  endedAtMs: number | null;
}

/** A request without a seat. It has no timer and no listener of its own. */
class Waiter implements Expiring, Abortable {
  readonly seats: number;
  readonly limits: WaitLimits;
  /** The turn in which it began to wait. */
  readonly turn: Turn;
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
    seats: number,
    limits: WaitLimits,
    nowMs: number,
    turn: Turn,
    { resolve, reject }: Pick<Waiter, "resolve" | "reject">,
    onLimit: (waiter: Waiter) => void,
  ) {
    this.seats = seats;
    this.limits = limits;
    this.turn = turn;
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

/** A number of seats, and the requests that wait for them, in order. */
export class AdmissionQueue {
  /** Lowering it affects only the requests that have no seat yet. */
  seatsMax: number;
  readonly #clock: Clock;
  readonly #activeClock: Clock;
  readonly #atTurnEnd: AtTurnEnd;
  readonly #answeredAtMs: () => number;
  readonly #waiting = new Set<Waiter>();
  /** Waiters whose signal or timeout has ended them. Their errors are created a part per turn. */
  readonly #ended = new Set<Waiter>();
  readonly #aborts = new AbortRegistry();
  /** Created when the first request waits, because most clients never need it. */
  #deadlines: DeadlineWheel | null = null;
  /** At most `seatsMax`, unless a single request needs more, or that limit was lowered. */
  #takenSeats = 0;
  /** The seats that stranded requests have returned, until those requests end. */
  #strandedSeats = 0;
  /** Invariant: the sum over `#waiting`, and at most {@link WAITING_SEATS_MAX}. */
  #waitingSeats = 0;
  /** Requests that were started since the end of a turn was last noticed. Count. */
  #recentStarts = 0;
  #turn: Turn = { endedAtMs: null };
  #isTurnEndRequested = false;

  /**
   * @param answeredAtMs returns the time at which the cluster last answered this client
   * @param activeClock measures that time, and the timeouts that are extended
   */
  constructor(
    runtime: Runtime,
    seatsMax: number,
    answeredAtMs: () => number,
    activeClock: Clock = runtime.clock,
  ) {
    this.#activeClock = activeClock;
    this.#clock = runtime.clock;
    this.#atTurnEnd = runtime.atTurnEnd ?? ((callback) => void setImmediate(callback));
    this.seatsMax = seatsMax;
    this.#answeredAtMs = answeredAtMs;
  }

  get hasWaiters(): boolean {
    return this.#waiting.size > 0;
  }

  /** The size of the requests that have started and not ended, stranded or not. Seats. */
  get unfinishedSeats(): number {
    return this.#takenSeats + this.#strandedSeats;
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

  /** @returns whether all seats became free within `limits` */
  async #untilAllFree(limits: WaitLimits): Promise<boolean> {
    const seats = this.seatsMax;
    try {
      await this.wait(seats, limits);
    } catch {
      return false;
    }
    this.leave(seats);
    return true;
  }

  /** Takes seats, unless the request has to {@link wait}. Return them with {@link leave}. */
  maybeEnter(seats: number): boolean {
    if (this.#waiting.size > 0 || !this.#hasRoomFor(seats)) return false;
    this.#take(seats);
    return true;
  }

  /**
   * Takes seats after the earlier requests. Return them with {@link leave}.
   * @returns the deadline of the request, on the clock of its timeout
   * @throws ConclaveError TIMEOUT, TOO_MANY_REQUESTS, or the error of the signal
   */
  wait(seats: number, limits: WaitLimits): Promise<number> {
    const { signal, timeoutMs } = limits;
    if (signal?.aborted) return Promise.reject(endedBy(signal, "not-applied"));
    if (this.#waitingSeats + seats > WAITING_SEATS_MAX) return Promise.reject(this.#refusal());
    return new Promise((resolve, reject) => {
      const nowMs = this.#clockOf(limits).nowMs();
      const waiter = new Waiter(
        seats,
        limits,
        nowMs,
        this.#turn,
        { resolve, reject },
        this.#onLimit,
      );
      this.#waiting.add(waiter);
      this.#waitingSeats += seats;
      if (signal !== undefined) this.#aborts.add(signal, waiter);
      if (Number.isFinite(timeoutMs)) this.#checkAfter(timeoutMs, waiter);
      this.#requestTurnEnd();
    });
  }

  leave(seats: number): void {
    this.#takenSeats -= seats;
    assert(this.#takenSeats >= 0, "returned seats that were not taken");
    if (this.#waiting.size > 0) this.#requestTurnEnd();
  }

  /** Returns the seats of a request that stays on a hung member, until {@link leaveStranded}. */
  strand(seats: number): void {
    this.#strandedSeats += seats;
    this.leave(seats);
  }

  leaveStranded(seats: number): void {
    this.#strandedSeats -= seats;
    assert(this.#strandedSeats >= 0, "ended a request that was not stranded");
    if (this.#waiting.size > 0) this.#requestTurnEnd();
  }

  #hasRoomFor(seats: number): boolean {
    if (this.#recentStarts >= REQUESTS_PER_TURN_MAX) return false;
    // A request that needs more than all seats is sent alone.
    return this.#takenSeats === 0 || this.#takenSeats + seats <= this.seatsMax;
  }

  #take(seats: number): void {
    this.#takenSeats += seats;
    this.#recentStarts += 1;
    // The count is reset only from half the limit, so that ordinary calls schedule nothing.
    if (this.#recentStarts >= REQUESTS_PER_TURN_MAX / 2) this.#requestTurnEnd();
  }

  #requestTurnEnd(): void {
    if (this.#isTurnEndRequested) return;
    this.#isTurnEndRequested = true;
    this.#atTurnEnd(this.#onTurnEnd);
  }

  readonly #onTurnEnd = (): void => {
    this.#isTurnEndRequested = false;
    this.#recentStarts = 0;
    this.#turn.endedAtMs = this.#activeClock.nowMs();
    this.#turn = { endedAtMs: null };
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
      if (count === REQUESTS_PER_TURN_MAX) break;
    }
    if (this.#ended.size > 0) this.#requestTurnEnd();
  }

  #admitWaiting(): void {
    for (const waiter of this.#waiting) {
      if (!this.#hasRoomFor(waiter.seats)) return;
      if (waiter.limits.awaitsStranded && this.#strandedSeats > 0) return;
      const deadlineMs = this.#deadlineOf(waiter);
      // A request that is sent too late would have an unknown outcome.
      if (deadlineMs <= this.#clockOf(waiter.limits).nowMs()) this.#end(waiter);
      else {
        this.#remove(waiter);
        this.#take(waiter.seats);
        waiter.resolve(deadlineMs);
      }
    }
  }

  #clockOf({ isExtended, activeClock = this.#clock }: WaitLimits): Clock {
    return isExtended ? this.#activeClock : activeClock;
  }

  #deadlineOf({ sinceMs, limits, turn }: Waiter): number {
    if (!limits.isExtended) return sinceMs + limits.timeoutMs;
    // The cluster cannot answer while the caller is still starting its burst.
    const startedMs = turn.endedAtMs ?? this.#activeClock.nowMs();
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
    this.#requestTurnEnd();
  }

  #remove(waiter: Waiter): void {
    const { signal } = waiter.limits;
    this.#waiting.delete(waiter);
    this.#waitingSeats -= waiter.seats;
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
