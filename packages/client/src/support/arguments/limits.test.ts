// @module-tag limits
// @module-tag basics
// @module-tag needs/node

import { expect, test } from "vitest";
import { clientSettings } from "../../etcd/options.ts";
import { type Duration, durationMs, FOREVER } from "./limits.ts";

test.each<[Duration, number]>([
  [1_500, 1_500],
  ["250ms", 250],
  ["10s", 10_000],
  ["1.5m", 90_000],
  ["2h", 7_200_000],
  ["1h30m", 5_400_000],
  ["1h0m30s", 3_630_000],
  ["1m500ms", 60_500],
  ["1d", 86_400_000],
])("%s is %i ms", (duration, ms) => {
  expect(durationMs(duration, "ttl")).toBe(ms);
});

test.each([-1, Number.NaN, Number.POSITIVE_INFINITY, "10", "s", "10 s", "-1s", "1h30", "1h-5m"])(
  "%s is refused, naming the option",
  (wrong) => {
    expect(() => durationMs(wrong as Duration, "session.ttl")).toThrow(/^session\.ttl/);
  },
);

test("the timeout of a client cannot be FOREVER, and the error says where to pass it", () => {
  expect(() => clientSettings({ timeout: FOREVER })).toThrow(/pass FOREVER to individual calls/);
});
