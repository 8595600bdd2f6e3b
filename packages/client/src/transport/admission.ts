/**
 * How much work one client has in progress. Each kind of request has its own queue, so that none
 * waits behind another kind. Streams, and so renewals and watches, need no seat.
 */
import type { Runtime } from "../runtime/runtime.ts";
import { AdmissionQueue } from "./admission-queue.ts";

/**
 * The seats of each queue. They keep a cluster busy across a distant network, and a member still
 * works through them in a small fraction of a session's margin.
 */
export const SEATS = { calls: 2_048, priorityCalls: 512, lockRequests: 1_024 } as const;
/** A call needs one seat per this many bytes of its request, so large calls get 8 MiB together. */
export const SEAT_BYTES = 4 * 1024;

export class Admission {
  /** A lock request has its seat only until it starts to wait for another holder. */
  readonly lockRequests: AdmissionQueue;
  readonly #calls: AdmissionQueue;
  readonly #largeCalls: AdmissionQueue;
  readonly #priorityCalls: AdmissionQueue;
  readonly #runtime: Runtime;
  #answeredAtMs = Number.NEGATIVE_INFINITY;

  constructor(runtime: Runtime) {
    const queueOf = (seats: number) => new AdmissionQueue(runtime, seats, () => this.#answeredAtMs);
    this.lockRequests = queueOf(SEATS.lockRequests);
    this.#calls = queueOf(SEATS.calls);
    this.#largeCalls = queueOf(SEATS.calls);
    this.#priorityCalls = queueOf(SEATS.priorityCalls);
    this.#runtime = runtime;
  }

  /** Whether a call with priority would overtake earlier calls. */
  get hasWaitingCalls(): boolean {
    return this.#calls.hasWaiters || this.#largeCalls.hasWaiters;
  }

  queueFor(seats: number, hasPriority: boolean): AdmissionQueue {
    if (hasPriority) return this.#priorityCalls;
    return seats > 1 ? this.#largeCalls : this.#calls;
  }

  /**
   * Waits for the calls of a burst, for as long as the cluster answers one in every `timeoutMs`.
   * @returns null if no call waits for a seat
   */
  finishBurst(timeoutMs: number): Promise<unknown> | null {
    const queues = [this.#calls, this.#largeCalls].filter((queue) => queue.hasWaiters);
    const limits = { signal: undefined, timeoutMs, isExtended: true };
    return queues.length === 0 ? null : Promise.all(queues.map((queue) => queue.drain(limits)));
  }

  /** A member has answered a call, or has refused it for a reason other than an outage. */
  onAnswered(): void {
    this.#answeredAtMs = this.#runtime.clock.nowMs();
  }
}

export function seatsFor(requestBytes: number): number {
  return Math.max(1, Math.ceil(requestBytes / SEAT_BYTES));
}
