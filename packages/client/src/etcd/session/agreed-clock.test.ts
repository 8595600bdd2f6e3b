// @module-tag leases
// @module-tag needs/node

import { VirtualClock } from "@conclave/base";
import { CLOCKS } from "@conclave/wire";
import { expect, onTestFinished, test, vi } from "vitest";
import type { ClientContext } from "../context.ts";
import type { CallLimits } from "../transport/transport.ts";
import { AgreedClock, majorityOf } from "./agreed-clock.ts";

const HOUR_MS = 3_600_000;

/** @param clocksAheadMs the clocks that the member reports, its own first */
function clientOf(clocksAheadMs: readonly number[], aheadMs: number) {
  const warn = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
  onTestFinished(() => warn.mockRestore());
  const clock = new VirtualClock();
  const trueMs = (): number => 100 * HOUR_MS + clock.nowMs();
  const host = { aheadMs, pauseMs: 0 };
  const call = async (_method: unknown, _request: unknown, _effect: string, limits: CallLimits) => {
    const times = clocksAheadMs.map((ms) => trueMs() + ms).join(" ");
    limits.onTrailers?.(new Map([[CLOCKS, times]]));
    await null;
    clock.advance(host.pauseMs);
  };
  const agreed = new AgreedClock({
    runtime: { clock, wallMs: () => trueMs() + host.aheadMs },
    namespace: { rangeOf: () => ({}) },
    transport: { call },
  } as unknown as ClientContext);
  /** How far the agreed time is from the true time after the next comparison. */
  const errorMs = async (): Promise<number> => {
    clock.advance(10_000);
    return (await agreed.check("key", new AbortController().signal)) - trueMs();
  };
  return { host, errorMs };
}

test.each([
  { why: "three members outvote the local clock", members: [50, 51, 52], agreed: 50 },
  { why: "so do two", members: [-50, -51], agreed: -50 },
  { why: "one member does not", members: [50], agreed: 0 },
  { why: "one wrong member is outvoted", members: [0, 50, 0], agreed: 0 },
  { why: "a wrong member does not decide the correction", members: [50, 900, 51], agreed: 50 },
  { why: "a tie keeps the local clock", members: [-50, -50, 0], agreed: 0 },
  { why: "no member responds", members: [], agreed: 0 },
])("$why", ({ members, agreed }) => expect(majorityOf(members)).toBe(agreed));

test("a correction outlasts an outage of members, and ends when the clock is set", async () => {
  const members = [0, 0, 0];
  const { host, errorMs } = clientOf(members, HOUR_MS);
  expect(await errorMs()).toBe(0);
  members.length = 1;
  expect(await errorMs()).toBe(0);
  members[0] = HOUR_MS;
  expect(await errorMs()).toBe(0);
  [host.aheadMs, members[0]] = [0, 0];
  expect(await errorMs()).toBe(0);
});

test("a correction ends when the clock is adjusted gradually", async () => {
  const { host, errorMs } = clientOf([0, 0], 60_000);
  for (; host.aheadMs > 0; host.aheadMs -= 800) {
    expect(Math.abs(await errorMs())).toBeLessThanOrEqual(10_000);
  }
  expect(await errorMs()).toBe(0);
});

test.each([
  { why: "reports two correct clocks", others: [0, 0] },
  { why: "is the only one that sends its time", others: [] },
])("a wrong member that $why does not outvote a client", async ({ others }) => {
  expect(await clientOf([HOUR_MS, ...others], 0).errorMs()).toBe(0);
});

test("pauses of the process are not taken for a wrong clock", async () => {
  const { host, errorMs } = clientOf([0, 0, 0], 0);
  host.pauseMs = 15_000;
  expect(await errorMs()).toBe(0);
});
