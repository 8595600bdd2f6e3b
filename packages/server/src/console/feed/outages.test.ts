// @module-tag console
// @module-tag needs/node

import { expect, test } from "vitest";
import { GAP_MS } from "./apply-times.ts";
import { OUTAGES_MAX, Outages } from "./outages.ts";

test("an outage explains only the sessions that existed in it, and only for their TTL", () => {
  const outages = new Outages();
  outages.onTick(false, 1_000);
  outages.onTick(false, 2_000);
  expect(outages.mayExplain(0, 10_000, 40_000)).toBe(true);
  outages.onTick(true, 45_000);
  expect(outages.periods).toEqual([{ startMs: 1_000, endMs: 45_000 }]);
  expect(outages.mayExplain(0, 10_000, 55_000 + GAP_MS)).toBe(true);
  expect(outages.mayExplain(0, 10_000, 55_001 + GAP_MS)).toBe(false);
  expect(outages.mayExplain(45_000, 10_000, 55_000)).toBe(false);
});

test("beyond the limit, the oldest outage is forgotten", () => {
  const outages = new Outages();
  for (let at = 0; at <= 2 * OUTAGES_MAX; at += 1) outages.onTick(at % 2 === 1, at);
  expect([outages.periods.length, outages.periods[0]!.startMs]).toEqual([OUTAGES_MAX, 2]);
});

test("a quick change of the leader explains no lost session, but a restart may", () => {
  const outages = new Outages();
  outages.onTick(false, 1_000);
  outages.onTick(true, 1_100);
  expect([0, 1_000].map((sinceMs) => outages.mayExplain(sinceMs, 10_000, 5_000))).toEqual([
    false,
    true,
  ]);
});
