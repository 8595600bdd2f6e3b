import type { Clock } from "./clock.ts";

/** A late timer waits as long again as it was late, but at most this long. ms */
const GRACE_MS = 50;

/**
 * A clock for timeouts that blame a peer. Node runs overdue timers before it reads its sockets, so a late timer waits once more, for a
 * response that has already arrived. Never use it for the deadline of a lease.
 * @param toleratedMs a timer that is later than this shows that the process was busy or paused
 */
export function lenientClock(clock: Clock, toleratedMs: number = GRACE_MS): Clock {
  return {
    nowMs: () => clock.nowMs(),
    setTimer(delayMs, callback, isSkippable) {
      const dueMs = clock.nowMs() + Math.max(0, delayMs);
      const onTimer = (): void => {
        const lateMs = clock.nowMs() - dueMs;
        if (lateMs <= toleratedMs) callback();
        else timer = clock.setTimer(Math.min(lateMs, GRACE_MS), callback, isSkippable);
      };
      let timer = clock.setTimer(delayMs, onTimer, isSkippable);
      return { cancel: () => timer.cancel() };
    },
  };
}
