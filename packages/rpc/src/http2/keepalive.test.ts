// @module-tag network
// @module-tag needs/node

import { VirtualClock } from "@conclave/base";
import { expect, test, vi } from "vitest";
import { Keepalive } from "./keepalive.ts";

test("a PING is sent on demand once the last one was answered, although its timer still runs", () => {
  const clock = new VirtualClock();
  const target = { heardAtMs: 0, mayPing: true, sendPing: vi.fn(), onSilence: vi.fn() };
  const limits = { keepaliveTimeMs: 10_000, keepaliveTimeoutMs: 1_000 };
  const keepalive = new Keepalive(target, limits, clock);
  keepalive.pingNow();
  clock.advance(5);
  keepalive.pingNow();
  expect(target.sendPing).toHaveBeenCalledTimes(1);

  target.heardAtMs = clock.nowMs();
  keepalive.pingNow();
  expect(target.sendPing).toHaveBeenCalledTimes(2);
  clock.advance(1_000);
  expect(target.onSilence).toHaveBeenCalledTimes(1);
});
