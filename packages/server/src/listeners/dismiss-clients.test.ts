// @module-tag shutdown
// @module-tag network
// @module-tag needs/node

import { VirtualClock } from "@conclave/base";
import { expect, test, vi } from "vitest";
import { dismissGradually } from "./dismiss-clients.ts";

/**
 * A server whose oldest `returning` clients reconnect, and whose oldest `busy` ones are in a call.
 * The newest `leaving` ones disconnect as soon as the dismissal begins.
 */
function serverWith(count: number, { returning = 0, busy = 0, leaving = 0 } = {}) {
  const connectionAt = (at: number) => ({
    hasCalls: false,
    closeIfIdle(): boolean {
      if (at < busy) return false;
      if (at >= returning && at < count - leaving) server.connectionCount -= 1;
      return true;
    },
  });
  const server = {
    connectionCount: count - leaving,
    listConnections: () => Array.from({ length: count }, (_, at) => connectionAt(at)),
    closeIdleConnections(): void {
      server.connectionCount = busy;
    },
  };
  return server;
}

/** @returns the number of open connections after each second, until the dismissal has ended */
async function countsPerSecond(
  count: number,
  {
    leaderlessMs = [0, 0],
    electedAtMs = [] as number[],
    failsAtMs = 60_000,
    startedMs = 0,
    clients = {},
  } = {},
): Promise<number[]> {
  const clock = new VirtualClock();
  const failed = new Promise<void>((resolve) => clock.setTimer(failsAtMs, resolve));
  const server = serverWith(count, clients);
  let isOver = false;
  let isLeader = false;
  for (const atMs of electedAtMs) clock.setTimer(atMs, () => (isLeader = true));
  const leader = () => {
    if (isLeader) return "self";
    return clock.nowMs() >= leaderlessMs[0]! && clock.nowMs() < leaderlessMs[1]! ? "none" : "other";
  };
  const handOver = async () => {
    isLeader = false;
  };
  const options = { server, clock, startedMs, failed, leader, electionMsMax: 1_000, handOver };
  void dismissGradually({ ...options, closePorts: () => {} }).then(() => (isOver = true));
  const counts: number[] = [];
  while (!isOver) {
    for (let step = 0; step < 20; step += 1) {
      clock.advance(50);
      await new Promise(setImmediate);
    }
    counts.push(server.connectionCount);
  }
  return counts;
}

test("a member closes a thousand connections in 3 s", async () => {
  expect(await countsPerSecond(1_000)).toEqual([666, 333, 0]);
});

test("clients that return stay until the end, and the others leave at the same rate", async () => {
  expect(await countsPerSecond(1_000, { clients: { returning: 200 } })).toEqual([866, 533, 0]);
});

test("clients that leave by themselves count toward the rate", async () => {
  expect(await countsPerSecond(1_000, { clients: { leaving: 400 } })).toEqual([600, 333, 0]);
});

test("connections with a call in progress do not delay the others", async () => {
  expect(await countsPerSecond(1_000, { clients: { busy: 10 } })).toEqual([666, 333, 10]);
});

test("a member closes any number of connections within 20 s", async () => {
  const remaining = Array.from({ length: 20 }, (_, second) => 57_000 - 3_000 * second);
  expect(await countsPerSecond(60_000)).toEqual(remaining);
});

test("a member closes the rest at once when no other member can serve them", async () => {
  const leaderlessMs = [1_500, Infinity];
  expect(await countsPerSecond(6_000, { leaderlessMs })).toEqual([5_666, 5_333, 0]);
});

test("an election does not make a member close the rest at once", async () => {
  expect(await countsPerSecond(1_000, { leaderlessMs: [0, 900] })).toEqual([666, 333, 0]);
});

test("a member closes the rest at once when it fails or is removed", async () => {
  expect(await countsPerSecond(6_000, { failsAtMs: 1_500 })).toEqual([5_666, 0]);
});

test.each([
  { spentMs: 17_000, remaining: [40_000, 20_000, 0] },
  { spentMs: 21_000, remaining: [0] },
])("the first $spentMs ms of a stop count toward the 20 s", async ({ spentMs, remaining }) => {
  expect(await countsPerSecond(60_000, { startedMs: -spentMs })).toEqual(remaining);
});

test("a member that wins an election meanwhile hands over, and continues at the same rate", async () => {
  expect(await countsPerSecond(1_000, { electedAtMs: [500] })).toEqual([666, 333, 0]);
});

test("a member that gets the leadership back a second time closes the rest at once", async () => {
  expect(await countsPerSecond(6_000, { electedAtMs: [500, 1_500] })).toEqual([5_666, 0]);
});

test("a member that remains the leader tries to hand over again before it closes the rest", async () => {
  const clock = new VirtualClock();
  const steps: string[] = [];
  const dismissal = dismissGradually({
    server: {
      ...serverWith(3_000),
      closeIdleConnections: () => void steps.push("close the rest"),
    },
    clock,
    startedMs: 0,
    failed: new Promise(() => {}),
    leader: () => (clock.nowMs() === 0 ? "other" : "self"),
    electionMsMax: 1_000,
    handOver: async () => void steps.push("hand over"),
    closePorts: () => void steps.push("close the ports"),
  });
  clock.advance(50);
  await dismissal;
  expect(steps).toEqual(["hand over", "hand over", "close the rest"]);
});

test.each([
  { returned: 1_000, hasCalls: true, closings: 0 },
  { returned: 1_001, hasCalls: true, closings: 1 },
  { returned: 3_000, hasCalls: false, closings: 0 },
])(
  "after $returned new connections (with calls: $hasCalls), the ports are closed $closings times",
  async ({ returned, hasCalls, closings }) => {
    const clock = new VirtualClock();
    const opened = (length: number) =>
      Array.from({ length }, () => ({ hasCalls, closeIfIdle: () => true }));
    const connections = opened(3_000);
    const closePorts = vi.fn();
    const dismissal = dismissGradually({
      server: { ...serverWith(3_000), listConnections: () => connections },
      clock,
      startedMs: 0,
      failed: new Promise(() => {}),
      leader: () => "other",
      electionMsMax: 1_000,
      handOver: async () => {},
      closePorts,
    });
    connections.push(...opened(returned));
    for (let second = 0; second < 9; second += 1) {
      clock.advance(1_000);
      await new Promise(setImmediate);
    }
    await dismissal;
    expect(closePorts).toHaveBeenCalledTimes(closings);
  },
);
