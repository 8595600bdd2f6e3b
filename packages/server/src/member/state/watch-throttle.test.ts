// @module-tag storage
// @module-tag watch
// @module-tag needs/node

import { VirtualClock } from "@conclave/base";
import { describe, expect, test } from "vitest";
import { BURST_RESPONSES, HOLD_MS_MAX, QUIET_MS, WatchThrottle } from "./watch-throttle.ts";

function setUp() {
  const clock = new VirtualClock();
  const startedMs = clock.nowMs();
  const releasedAtMs: number[] = [];
  const throttle = new WatchThrottle(clock, () => releasedAtMs.push(clock.nowMs() - startedMs));
  return { clock, throttle, releasedAtMs };
}

describe("a watcher group", () => {
  test("of a thousand receives three consecutive events immediately, and the next ones after 20 ms", () => {
    const { clock, throttle, releasedAtMs } = setUp();
    expect([1, 2, 3].map(() => throttle.onNotified(1_000))).toEqual([false, false, true]);
    clock.advance(100);
    expect(releasedAtMs).toEqual([20]);
  });

  test("is served immediately again after an idle period, and not before", () => {
    const { clock, throttle } = setUp();
    throttle.onNotified(BURST_RESPONSES);
    clock.advance(QUIET_MS - 1);
    expect(throttle.onNotified(1_000)).toBe(true);
    clock.advance(QUIET_MS);
    expect(throttle.onNotified(1_000)).toBe(false);
  });

  test("waits no longer than the limit, regardless of its size and the number of groups", () => {
    const { clock, throttle, releasedAtMs } = setUp();
    for (let ms = 0; ms < HOLD_MS_MAX; ms += 1) {
      throttle.onNotified(100_000);
      clock.advance(1);
    }
    expect(releasedAtMs).toEqual([HOLD_MS_MAX]);
  });

  test("is not released after the member stopped", () => {
    const { clock, throttle, releasedAtMs } = setUp();
    throttle.onNotified(BURST_RESPONSES);
    throttle.stop();
    clock.advance(HOLD_MS_MAX);
    expect(releasedAtMs).toEqual([]);
  });
});
