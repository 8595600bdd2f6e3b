import type { Clock } from "./clock.ts";

/** A timer that is later than this shows that the process was busy or paused. It then waits as long again. ms */
const GRACE_MS = 50;

/**
 * A clock for timeouts that blame a peer. Node runs overdue timers before it reads its sockets, so a late timer waits once more, for a
 * response that has already arrived. Never use it for the deadline of a lease.
 */
export function lenientClock(clock: Clock): Clock {
  return {
    nowMs: () => clock.nowMs(),
    setTimer(delayMs, callback) {
      const lateFromMs = clock.nowMs() + Math.max(0, delayMs) + GRACE_MS;
      let timer = clock.setTimer(delayMs, () => {
        if (clock.nowMs() > lateFromMs) timer = clock.setTimer(GRACE_MS, callback);
        else callback();
      });
      return { cancel: () => timer.cancel() };
    },
  };
}
