import { assert, type Clock, type Timer } from "@conclave/base";

/** A block is seen only from the tick that it delays, so this much of a timeout can still pass. */
const TICK_TIMEOUT_PART = 1 / 10;
const TICK_MS = { min: 10, max: 250 } as const;
/** A tick that is later than this shows a block. ms */
const LATE_MS = 20;

/**
 * A clock that stops while the event loop is blocked or the process is paused. It is for timeouts
 * that blame a peer, which can get no request in that time. Never use it for a lease, or for a
 * deadline that the caller has set.
 *
 * It notices blocks only while it has a timer, or between {@link retain} and {@link release}. Each
 * tick counts in full, so timeouts also end in a process that is always busy.
 */
export class ActiveClock implements Clock {
  readonly #clock: Clock;
  readonly #tickMs: number;
  #users = 0;
  #tick: Timer | null = null;
  /** On the underlying clock. Infinite without a tick. */
  #tickDueMs = Number.POSITIVE_INFINITY;
  /** The blocks before the last tick. Never decreases. */
  #earlierBlocksMs = 0;

  /** @param timeoutMs the length of the timeouts that it measures, which sets its resolution */
  constructor(clock: Clock, timeoutMs: number) {
    this.#clock = clock;
    this.#tickMs = Math.min(TICK_MS.max, Math.max(TICK_MS.min, timeoutMs * TICK_TIMEOUT_PART));
  }

  /** How far it is behind the underlying clock. Never decreases. */
  get blockedMs(): number {
    return this.#blockedMsAt(this.#clock.nowMs());
  }

  nowMs(): number {
    const nowMs = this.#clock.nowMs();
    return nowMs - this.#blockedMsAt(nowMs);
  }

  setTimer(delayMs: number, callback: () => void, isSkippable?: boolean): Timer {
    this.retain();
    const dueMs = this.nowMs() + delayMs;
    let timer: Timer | null = null;
    const cancel = (): void => {
      if (timer === null) return;
      timer.cancel();
      timer = null;
      this.release();
      this.rest();
    };
    const wait = (waitMs: number): void => {
      const { blockedMs } = this;
      const onTimer = (): void => {
        const leftMs = dueMs - this.nowMs();
        if (leftMs > 0 && this.blockedMs > blockedMs) {
          wait(leftMs);
          return;
        }
        cancel();
        callback();
      };
      timer = this.#clock.setTimer(waitMs, onTimer, isSkippable);
    };
    wait(delayMs);
    return { cancel };
  }

  retain(): void {
    this.#users += 1;
    if (this.#tick === null) this.#scheduleTick();
  }

  /** Leaves the pending tick, so that a series of short calls sets few timers. */
  release(): void {
    this.#users -= 1;
    assert(this.#users >= 0, "released a clock that was not retained");
  }

  /** Cancels the pending tick unless it is needed, because it may keep the process alive. */
  rest(): void {
    if (this.#users === 0) this.#endTick();
  }

  #blockedMsAt(nowMs: number): number {
    return this.#earlierBlocksMs + Math.max(0, nowMs - this.#tickDueMs - LATE_MS);
  }

  #scheduleTick(): void {
    this.#tickDueMs = this.#clock.nowMs() + this.#tickMs;
    this.#tick = this.#clock.setTimer(this.#tickMs, this.#onTick);
  }

  readonly #onTick = (): void => {
    this.#endTick();
    if (this.#users > 0) this.#scheduleTick();
  };

  #endTick(): void {
    this.#earlierBlocksMs = this.blockedMs;
    this.#tick?.cancel();
    this.#tick = null;
    this.#tickDueMs = Number.POSITIVE_INFINITY;
  }
}
