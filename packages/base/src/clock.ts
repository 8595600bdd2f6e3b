/** A scheduled timer. Cancelling it after it has fired has no effect. */
export interface Timer {
  cancel(): void;
  /** Lets the process exit before it fires. Absent where a timer has no effect on that. */
  unref?(): void;
}

/**
 * A monotonic clock, injected into all code that waits. Readings are fractional milliseconds since an arbitrary origin. They never
 * decrease, and cannot be compared across machines.
 */
export interface Clock {
  nowMs(): number;
  /**
   * Calls `callback` once, after at least `delayMs`. A negative delay is treated as 0.
   * @param isSkippable a user's test may end the delay early by advancing fake timers. Not for renewals, probes and other timers of a protocol.
   */
  setTimer(delayMs: number, callback: () => void, isSkippable?: boolean): Timer;
}
