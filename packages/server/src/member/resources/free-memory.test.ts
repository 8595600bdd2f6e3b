// @module-tag limits
// @module-tag needs/node

import { VirtualClock } from "@conclave/base";
import { expect, test } from "vitest";
import { FreeMemory } from "./free-memory.ts";

const MIB = 1024 * 1024;

function inContainer(liveMiB: number, garbageMiB: number, keptMiB = 0) {
  const clock = new VirtualClock();
  const process = { garbageMiB, keptMiB, collections: 0 };
  const host = {
    memoryBytes: 512 * MIB,
    usedBytes: () => (liveMiB + process.garbageMiB + process.keptMiB) * MIB,
  };
  const collect = (): void => {
    process.garbageMiB = 0;
    process.collections += 1;
  };
  const shrinkHeap = (): void => {
    process.keptMiB = 0;
  };
  return { memory: new FreeMemory(host, clock, collect, shrinkHeap), clock, process };
}

test.each([
  { why: "there is room", liveMiB: 100, garbageMiB: 50, fits: true, collections: 0 },
  { why: "garbage takes the room", liveMiB: 100, garbageMiB: 250, fits: true, collections: 1 },
  { why: "the store takes the room", liveMiB: 250, garbageMiB: 0, fits: false, collections: 1 },
])("a response of 250 MiB, if $why", ({ liveMiB, garbageMiB, fits, collections }) => {
  const { memory, process } = inContainer(liveMiB, garbageMiB);
  expect([memory.maybeMakeRoom(250 * MIB), process.collections]).toEqual([fits, collections]);
});

test("many refusals cause two collections per second", () => {
  const { memory, clock, process } = inContainer(400, 0);
  for (let refusal = 0; refusal < 200; refusal += 1) {
    expect(memory.maybeMakeRoom(250 * MIB)).toBe(false);
    clock.advance(10);
  }
  expect(process.collections).toBe(4);
});

test("the heap's free pages are given up only if a collection is not enough", () => {
  const { memory, process } = inContainer(100, 250, 50);
  expect([memory.maybeMakeRoom(250 * MIB), process.keptMiB]).toEqual([true, 50]);
  expect([memory.maybeMakeRoom(380 * MIB), process.keptMiB]).toEqual([true, 0]);
});

test.each([
  { liveMiB: 100, collections: 0 },
  { liveMiB: 476, collections: 50 },
])("beside $liveMiB MiB, 1,000 MiB of garbage are collected $collections times", (expected) => {
  const { memory, process } = inContainer(expected.liveMiB, 0);
  for (let step = 0; step < 1_000; step += 1) memory.onGarbage(MIB);
  expect(process.collections).toBe(expected.collections);
});
