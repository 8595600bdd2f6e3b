// @module-tag limits
// @module-tag needs/node

import type { StateMachine } from "@conclave/state-machine";
import { expect, test } from "vitest";
import { IndexSpace } from "./index-space.ts";

const GIB = 2 ** 30;

test.each([
  { why: "keys may exceed the heap", indexGiB: 15, leaseGiB: 0, isFull: false },
  { why: "leases fit below half of the heap", indexGiB: 0, leaseGiB: 1.9, isFull: false },
  { why: "leases fill it at half of the heap", indexGiB: 0, leaseGiB: 2, isFull: true },
  { why: "keys and leases add up", indexGiB: 8, leaseGiB: 1, isFull: true },
])("with a limit of 16 GiB and a heap of 4 GiB, $why", ({ indexGiB, leaseGiB, isFull }) => {
  const machine = { indexBytes: indexGiB * GIB, leaseBytes: leaseGiB * GIB } as StateMachine;
  expect(new IndexSpace(machine, { bytesMax: 16 * GIB, heapBytesMax: 4 * GIB }).isFull).toBe(
    isFull,
  );
});

const MIB = 2 ** 20;
const EMPTY = { isLoaded: true, indexBytes: 0, indexHistoryBytes: 0, leaseBytes: 0, keyCount: 0 };

/** The index of a member with 512 MiB, which has started empty. */
function indexOf(requiredMiB: number, historyMiB: number, keepsHistory = false): IndexSpace {
  const machine = { ...EMPTY };
  const options = { bytesMax: 128 * MIB, memoryBytes: 512 * MIB, keepsHistory };
  const index = new IndexSpace(machine as StateMachine, options);
  index.onTick();
  machine.indexBytes = (requiredMiB + historyMiB) * MIB;
  machine.indexHistoryBytes = historyMiB * MIB;
  return index;
}

function acceptedBy(index: IndexSpace): string {
  if (index.isExhausted) return "alarm";
  if (index.admits(false)) return "all";
  return index.admits(true) ? "coordination" : "no puts";
}

test.each([
  { required: 127, history: 0, keeps: false, accepts: "all" },
  { required: 128, history: 0, keeps: false, accepts: "coordination" },
  { required: 135, history: 8, keeps: false, accepts: "coordination" },
  { required: 136, history: 0, keeps: false, accepts: "alarm" },
  { required: 0, history: 143, keeps: false, accepts: "coordination" },
  { required: 0, history: 144, keeps: false, accepts: "no puts" },
  { required: 0, history: 135, keeps: true, accepts: "coordination" },
  { required: 0, history: 136, keeps: true, accepts: "alarm" },
])(
  "with $required of 128 MiB and $history of history (kept: $keeps), the result is $accepts",
  ({ required, history, keeps, accepts }) => {
    expect(acceptedBy(indexOf(required, history, keeps))).toBe(accepts);
  },
);

test("history that a member starts with refuses no lock, however large it is", () => {
  const history = { indexBytes: 300 * MIB, indexHistoryBytes: 300 * MIB };
  const machine = { ...EMPTY, revision: 9, ...history } as StateMachine;
  const index = new IndexSpace(machine, { bytesMax: 128 * MIB, memoryBytes: 512 * MIB });
  index.onTick();
  expect(acceptedBy(index)).toBe("coordination");
});

test("the deletion of the keys that fill the index refuses no lock, and lifts no limit", () => {
  const machine = { ...EMPTY };
  const options = { bytesMax: 128 * MIB, memoryBytes: 512 * MIB };
  const index = new IndexSpace(machine as StateMachine, options);
  const acceptedAt = (keyCount: number, sizeMiB: number, historyMiB: number): string => {
    const indexHistoryBytes = historyMiB * MIB;
    Object.assign(machine, { keyCount, indexBytes: sizeMiB * MIB, indexHistoryBytes });
    index.onTick();
    return acceptedBy(index);
  };
  expect(acceptedAt(0, 0, 0)).toBe("all");
  expect(acceptedAt(1.5 * MIB, 128, 0)).toBe("coordination");
  expect(acceptedAt(0, 200, 200)).toBe("coordination");
  expect(acceptedAt(0, 216, 216)).toBe("no puts");
  expect(acceptedAt(0, 0, 0)).toBe("all");
  expect(acceptedAt(0, 144, 144)).toBe("no puts");
});

test("plain writes in progress take at most an eighth of the reserve", () => {
  const index = indexOf(127, 0);
  index.pendingBytes = 2 * MIB - 1;
  expect(acceptedBy(index)).toBe("all");
  index.pendingBytes += 1;
  expect(acceptedBy(index)).toBe("coordination");
});

test("the alarm ends once a quarter of the reserve is free", () => {
  expect([134, 134.1].map((mib) => indexOf(mib, 20).hasReserveRoom)).toEqual([true, false]);
});
