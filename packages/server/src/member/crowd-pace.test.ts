import { VirtualClock } from "@conclave/base";
import { describe, expect, test } from "vitest";
import { BURST_RESPONSES, CrowdPace, HOLD_MS_MAX, QUIET_MS } from "./crowd-pace.ts";

function paced() {
  const clock = new VirtualClock();
  const startedMs = clock.nowMs();
  const releasedAtMs: number[] = [];
  const pace = new CrowdPace(clock, () => releasedAtMs.push(clock.nowMs() - startedMs));
  return { clock, pace, releasedAtMs };
}

describe("a watcher group", () => {
  test("of a thousand receives three consecutive events immediately, and the next ones after 20 ms", () => {
    const { clock, pace, releasedAtMs } = paced();
    expect([1, 2, 3].map(() => pace.onServed(1_000))).toEqual([false, false, true]);
    clock.advance(100);
    expect(releasedAtMs).toEqual([20]);
  });

  test("is served immediately again after an idle period, and not before", () => {
    const { clock, pace } = paced();
    pace.onServed(BURST_RESPONSES);
    clock.advance(QUIET_MS - 1);
    expect(pace.onServed(1_000)).toBe(true);
    clock.advance(QUIET_MS);
    expect(pace.onServed(1_000)).toBe(false);
  });

  test("waits no longer than the limit, regardless of its size and the number of groups", () => {
    const { clock, pace, releasedAtMs } = paced();
    for (let ms = 0; ms < HOLD_MS_MAX; ms += 1) {
      pace.onServed(100_000);
      clock.advance(1);
    }
    expect(releasedAtMs).toEqual([HOLD_MS_MAX]);
  });

  test("is not released after the member stopped", () => {
    const { clock, pace, releasedAtMs } = paced();
    pace.onServed(BURST_RESPONSES);
    pace.stop();
    clock.advance(HOLD_MS_MAX);
    expect(releasedAtMs).toEqual([]);
  });
});
