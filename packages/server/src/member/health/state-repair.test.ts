// @module-tag storage
// @module-tag consensus
// @module-tag needs/node

import { VirtualClock } from "@conclave/base";
import type { SnapshotMark } from "@conclave/raft";
import { expect, test } from "vitest";
import type { AwaitedState } from "../../peer/snapshot-transfer.ts";
import type { StateInstall } from "../../storage/state/state-install.ts";
import { StateRepair } from "./state-repair.ts";

const MARK: SnapshotMark = { index: 500, term: 2, membership: { voters: [1n, 2n], learners: [] } };

/** A member that replaces its state at index 400 with that of leader 1. */
function repairing() {
  const clock = new VirtualClock();
  const log = { committed: 400 };
  const seen: string[] = [];
  let awaited: AwaitedState | null = null;
  const repair = new StateRepair({
    clock,
    leader: () => 1n,
    appliedIndex: () => 400,
    holdApplying: () => seen.push("hold"),
    releaseApplying: () => seen.push("release"),
    committedIndex: () => log.committed,
    askForState: (_leader, _indexMin, onAnswer) => onAnswer(true),
    awaitState: (next) => {
      awaited = next;
    },
    replaceState: async () => void seen.push("replace"),
    onRepaired: ({ index }) => seen.push(`repaired at ${index}`),
    onFailed: (reason) => seen.push(reason),
  });
  repair.maybeBegin();
  const pass = async (ms: number): Promise<void> => {
    clock.advance(ms);
    for (let turn = 0; turn < 5; turn += 1) await Promise.resolve();
  };
  const state = { mark: MARK, abort: async () => void seen.push("abort") };
  return {
    log,
    seen,
    pass,
    progress: () => awaited?.onProgress(),
    arrive: () => awaited?.onState(state as unknown as StateInstall),
  };
}

test("a repair continues while the transfer, and then the log, make progress", async () => {
  const { log, seen, pass, progress, arrive } = repairing();
  for (let minute = 0; minute < 20; minute += 1) {
    await pass(59_000);
    progress();
  }
  arrive();
  for (; log.committed < MARK.index; log.committed += 10) {
    for (let second = 0; second < 50; second += 1) await pass(1_000);
  }
  await pass(1_000);
  expect(seen).toEqual(["hold", "replace", "release", "repaired at 500"]);
});

test("a repair fails when the transfer stalls for a minute", async () => {
  const { seen, pass, progress } = repairing();
  await pass(30_000);
  progress();
  await pass(59_999);
  expect(seen).toEqual(["hold"]);
  await pass(1);
  expect(seen).toEqual(["hold", "release", "the leader stopped sending its state"]);
});

test("a repair fails when the log does not reach the index of the received state in time", async () => {
  const { seen, pass, arrive } = repairing();
  arrive();
  for (let second = 0; second < 62; second += 1) await pass(1_000);
  expect(seen).toEqual([
    "hold",
    "abort",
    "release",
    "the log did not reach the index of the received state in time",
  ]);
});
