// @module-tag consensus
// @module-tag needs/node

import { expect, test } from "vitest";
import { silentLogger } from "../../observe/logger.ts";
import { StallMonitor, type StallStage } from "./stall-monitor.ts";

/** A member that has a committed entry to apply, in a cluster that answers probes at once. */
function behindMember() {
  const world = {
    nowMs: 0,
    applied: 1,
    isBehind: true,
    writing: "log" as "log" | "state" | null,
    doOthersWork: true,
    probes: 0,
  };
  const changes: [second: number, stage: StallStage | null][] = [];
  const monitor = new StallMonitor({
    appliedIndex: () => world.applied,
    isBehind: () => world.isBehind,
    logWritingMs: () => (world.writing === "log" ? world.nowMs : 0),
    stateWritingMs: () => (world.writing === "state" ? world.nowMs : 0),
    probe: (onResult) => {
      world.probes += 1;
      onResult(world.doOthersWork);
    },
    onChange: (stage) => changes.push([Math.floor(world.nowMs / 1_000), stage]),
    logger: silentLogger,
  });
  const pass = (seconds: number): void => {
    for (let tick = 0; tick < 10 * seconds; tick += 1) {
      monitor.onTick(world.nowMs);
      world.nowMs += 100;
    }
  };
  return { world, changes, pass };
}

test("a member with a stuck write passes through all stages, and serves again once it applies", () => {
  const { world, changes, pass } = behindMember();
  pass(70);
  world.applied += 1;
  pass(1);
  expect(changes).toEqual([
    [4, "unready"],
    [16, "expiring"],
    [61, "dead"],
    [70, null],
  ]);
});

test("a member that loads a snapshot or waits for a backup keeps renewing, and stays alive", () => {
  const { world, changes, pass } = behindMember();
  world.writing = null;
  pass(600);
  expect(changes).toEqual([[4, "unready"]]);
});

test("a write to the state, which may wait for a compaction, costs no session for a minute", () => {
  const { world, changes, pass } = behindMember();
  world.writing = "state";
  pass(300);
  expect(changes).toEqual([
    [4, "unready"],
    [60, "expiring"],
    [240, "dead"],
  ]);
});

test("a write to the state that holds no entry back causes no probe", () => {
  const { world, changes, pass } = behindMember();
  Object.assign(world, { writing: "state", isBehind: false });
  pass(300);
  expect([changes, world.probes]).toEqual([[], 0]);
});

test("a member that is catching up sends no probe", () => {
  const { world, changes, pass } = behindMember();
  for (; world.applied < 100; world.applied += 1) pass(1);
  expect([changes, world.probes]).toEqual([[], 0]);
});

test("the time in which the other members were stuck too does not count", () => {
  const { world, changes, pass } = behindMember();
  world.doOthersWork = false;
  pass(600);
  world.doOthersWork = true;
  pass(3);
  expect(changes).toEqual([[602, "unready"]]);
});
