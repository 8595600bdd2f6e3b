// @module-tag shutdown
// @module-tag needs/node

import { VirtualClock } from "@conclave/base";
import { expect, test, vi } from "vitest";
import { settle } from "../../testing/scripted-caller.ts";
import { ABANDONED_MAX, AbandonedRequests } from "./abandoned-requests.ts";

const response = () => ({ writeHead() {}, end() {} }) as never;

/** @returns how long a shutdown with a grace period of 5 s waits, in whole seconds */
async function secondsWaited(clock: VirtualClock, requests: AbandonedRequests): Promise<number> {
  const onAnswered = vi.fn();
  requests.forgetOlderThan(5_000);
  void requests.untilAnswered(5_000).then(onAnswered);
  for (let seconds = 0; ; seconds += 1) {
    await settle();
    if (onAnswered.mock.calls.length > 0) return seconds;
    clock.advance(1_000);
  }
}

test.each([
  ["GET", 4_000, 1],
  ["POST", 4_000, 5],
  ["POST", 5_001, 0],
])(
  "an unanswered %s that was abandoned %i ms ago is given %i s",
  async (method, ageMs, seconds) => {
    const clock = new VirtualClock();
    const requests = new AbandonedRequests(clock);
    requests.add(method, response());
    clock.advance(ageMs);
    expect(await secondsWaited(clock, requests)).toBe(seconds);
  },
);

test("the oldest request is forgotten at the limit", async () => {
  const clock = new VirtualClock();
  const requests = new AbandonedRequests(clock);
  requests.add("POST", response());
  for (let at = 0; at < ABANDONED_MAX; at += 1) requests.add("GET", response());
  clock.advance(4_000);
  expect(await secondsWaited(clock, requests)).toBe(1);
});
