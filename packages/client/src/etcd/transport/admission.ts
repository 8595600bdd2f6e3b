/**
 * How much work one client has in progress. Lock requests, calls with priority and bursts of large
 * calls have their own queues. Streams, and so renewals and watches, need no credit.
 */
import { assert, type Clock } from "@conclave/base";
import type { TxnRequestInit } from "@conclave/wire";
import type { Runtime } from "../../support/runtime/runtime.ts";
import { AdmissionQueue, REQUESTS_PER_ITERATION_MAX } from "./admission-queue.ts";
import { GuardedTxns } from "./guarded-txns.ts";

/**
 * The credits of each queue. They keep a cluster busy across a distant network, and a member still
 * works through them in a small fraction of a session's margin.
 */
export const CREDITS = { calls: 2_048, priorityCalls: 512, lockRequests: 1_024 } as const;
/** A call needs one credit per this many bytes of its request, so large calls get 8 MiB together. */
export const CREDIT_BYTES = 4 * 1024;
/**
 * A call with more credits is large: its request exceeds one HTTP/2 frame of 16 KiB. A busy
 * connection interleaves such requests with later ones, so nothing can rely on their order.
 */
const SMALL_CALL_CREDITS_MAX = 4;
assert(SMALL_CALL_CREDITS_MAX * CREDIT_BYTES === 16 * 1024, "a small call fills one HTTP/2 frame");
/**
 * Unfinished calls that need more credits together are a burst. That many could have had to wait in
 * a single queue, so it does not matter which queues they took, or whether they are stranded.
 */
export const BURST_CREDITS = REQUESTS_PER_ITERATION_MAX / 2;
/** Behind a proxy, so are calls that would fill its connections this many times. */
const BURST_PROXY_FILLS = 2;
/** How often a release or `close` checks whether the writes at a full proxy have been sent. ms */
const PROXY_CHECK_MS = 50;
/** `close` waits no longer for that, because the client keeps its locks meanwhile. ms */
const PROXY_WAIT_MS_MAX = 5_000;

export class Admission {
  /** A lock request has its credit only until it starts to wait for another holder. */
  readonly lockRequests: AdmissionQueue;
  readonly guardedTxns = new GuardedTxns();
  readonly #calls: AdmissionQueue;
  readonly #largeCalls: AdmissionQueue;
  readonly #proxiedCalls: AdmissionQueue;
  readonly #priorityCalls: AdmissionQueue;
  /** The queues of the calls that one with priority can overtake. */
  readonly #ordinaryQueues: readonly AdmissionQueue[];
  readonly #runtime: Runtime;
  readonly #isProxyFull: () => boolean;
  /** The size of a burst behind a proxy; null without one. Credits. */
  #proxyBurstCredits: number | null = null;
  readonly #activeClock: Clock;
  /** On the active clock. */
  #answeredAtMs = Number.NEGATIVE_INFINITY;

  /**
   * @param isProxyFull returns whether writes that have a credit still wait for room at a proxy
   * @param activeClock measures the default timeout
   */
  constructor(
    runtime: Runtime,
    isProxyFull: () => boolean = () => false,
    activeClock: Clock = runtime.clock,
  ) {
    const queueOf = (credits: number) =>
      new AdmissionQueue(runtime, credits, () => this.#answeredAtMs, activeClock);
    this.lockRequests = queueOf(CREDITS.lockRequests);
    this.#calls = queueOf(CREDITS.calls);
    this.#largeCalls = queueOf(CREDITS.calls);
    this.#proxiedCalls = queueOf(CREDITS.calls);
    this.#priorityCalls = queueOf(CREDITS.priorityCalls);
    this.#ordinaryQueues = [this.#calls, this.#largeCalls, this.#proxiedCalls];
    this.#runtime = runtime;
    this.#activeClock = activeClock;
    this.#isProxyFull = isProxyFull;
  }

  /** Whether calls wait for a credit. */
  get hasWaiters(): boolean {
    return this.#hasBurst(Number.POSITIVE_INFINITY);
  }

  /** Whether calls wait for a credit, or the unfinished ones need more than `creditsMax` together. */
  #hasBurst(creditsMax: number): boolean {
    let credits = 0;
    for (const queue of this.#ordinaryQueues) {
      if (queue.hasWaiters) return true;
      credits += queue.unfinishedCredits;
    }
    return credits > creditsMax;
  }

  /** Keeps the release of a hold from overtaking a transaction that the hold may guard. */
  keepAheadOfRelease(request: TxnRequestInit, call: Promise<unknown>): void {
    // Without a proxy, a release follows the calls that have been sent to its member.
    const creditsMax = this.#proxyBurstCredits ?? Number.POSITIVE_INFINITY;
    if (this.#hasBurst(creditsMax)) this.guardedTxns.add(request, call);
    else if (this.#isProxyFull()) {
      let hasEnded = false;
      const ended = Promise.allSettled([call]).then(() => (hasEnded = true));
      this.guardedTxns.add(request, Promise.race([ended, this.#untilSent(() => hasEnded)]));
    }
  }

  /**
   * Waits until the writes at a full proxy have been sent. It does not wait for their responses,
   * because the proxy may have passed some of them to a hung member.
   */
  async #untilSent(givesUp: () => boolean): Promise<void> {
    while (!givesUp() && this.#isProxyFull()) {
      await new Promise<void>((resolve) => this.#runtime.clock.setTimer(PROXY_CHECK_MS, resolve));
    }
  }

  /**
   * Calls start in the order in which they were made, so that the later of two writes to a key
   * stays. Only a burst of large calls gets its own queue, because it can take many seconds.
   * @param proxied Null unless there is an HTTP/2 proxy, behind which concurrent calls have no
   *   order anyway. Repeatable ones must not wait for writes, which the proxy may keep sending to a
   *   hung member.
   */
  queueFor(
    credits: number,
    hasPriority: boolean,
    proxied: { readonly isRepeatable: boolean } | null = null,
  ): AdmissionQueue {
    if (hasPriority) return this.#priorityCalls;
    if (credits <= SMALL_CALL_CREDITS_MAX) {
      return proxied?.isRepeatable ? this.#proxiedCalls : this.#calls;
    }
    if (proxied !== null) return this.#largeCalls;
    const wouldOvertake = this.#calls.hasWaiters && !this.#largeCalls.hasWaiters;
    return wouldOvertake ? this.#calls : this.#largeCalls;
  }

  /**
   * A proxy allows only about a hundred calls on a connection. Further ones wait in the channel,
   * where a lock request or a release cannot pass them, so most writes must wait here instead.
   * @param streamsMax the calls that the connections allow together
   */
  fitToProxy(streamsMax: number): void {
    this.#proxyBurstCredits = Math.min(BURST_CREDITS, streamsMax * BURST_PROXY_FILLS);
    this.#calls.creditsMax = Math.min(CREDITS.calls, streamsMax * SMALL_CALL_CREDITS_MAX);
  }

  /**
   * Waits for the calls of a burst, within the limits of {@link AdmissionQueue.drain}.
   * @returns null if there is no burst, and no write waits to be sent
   */
  finishBurst(timeoutMs: number): Promise<unknown> | null {
    if (this.#hasBurst(this.#proxyBurstCredits ?? BURST_CREDITS)) {
      return Promise.all(this.#ordinaryQueues.map((each) => each.drain(timeoutMs)));
    }
    if (!this.#isProxyFull()) return null;
    const { clock } = this.#runtime;
    const deadlineMs = clock.nowMs() + Math.min(timeoutMs, PROXY_WAIT_MS_MAX);
    return this.#untilSent(() => clock.nowMs() >= deadlineMs);
  }

  /** A member has answered a call, or has refused it for a reason other than an outage. */
  onAnswered(): void {
    this.#answeredAtMs = this.#activeClock.nowMs();
  }
}

export function creditsFor(requestBytes: number): number {
  return Math.max(1, Math.ceil(requestBytes / CREDIT_BYTES));
}
