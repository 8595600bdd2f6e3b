// @module-tag storage
// @module-tag needs/node

import { VirtualClock } from "@conclave/base";
import { expect, test } from "vitest";
import type { DiskFile } from "./disk.ts";
import { DurableWriter } from "./durable-writer.ts";
import { MemoryDisk } from "./memory-disk.ts";

/** A file with a configurable latency that records how it was written. */
async function watchedFile(clock: VirtualClock) {
  const ways: string[] = [];
  const disk = new MemoryDisk();
  const file: DiskFile = await disk.open("/log", { create: true });
  const watched = {
    ways,
    latencyMs: 0.1,
    file: Object.assign(file, {
      writeDurablyNow: () => {
        ways.push("now");
        clock.advance(watched.latencyMs);
      },
      writeDurably: async () => {
        ways.push("pool");
        clock.advance(watched.latencyMs);
      },
    }),
  };
  return watched;
}

function write(writer: DurableWriter, file: DiskFile, bytes: number) {
  return new Promise<unknown>((resolve) => writer.write(file, 0, new Uint8Array(bytes), resolve));
}

function nextTurn(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve));
}

test("small writes are synchronous, and large ones use another thread", async () => {
  const clock = new VirtualClock();
  const watched = await watchedFile(clock);
  const writer = new DurableWriter(clock);
  await write(writer, watched.file, 100);
  await nextTurn();
  await write(writer, watched.file, 100_000);
  await write(writer, watched.file, 100);
  expect(watched.ways).toEqual(["now", "pool", "now"]);
});

test("only one write per turn is synchronous, so that the others can form a group", async () => {
  const clock = new VirtualClock();
  const watched = await watchedFile(clock);
  const writer = new DurableWriter(clock);
  for (let nth = 0; nth < 3; nth += 1) await write(writer, watched.file, 100);
  await nextTurn();
  await write(writer, watched.file, 100);
  expect(watched.ways).toEqual(["now", "pool", "pool", "now"]);
});

/** Writes once per turn. @returns how many writes stalled the loop */
async function stallsOf(
  writer: DurableWriter,
  watched: Awaited<ReturnType<typeof watchedFile>>,
  writes: number,
): Promise<number> {
  watched.ways.length = 0;
  for (let nth = 0; nth < writes; nth += 1) {
    await write(writer, watched.file, 100);
    await nextTurn();
  }
  return watched.ways.filter((way) => way === "now").length;
}

test("a slow disk stalls the loop less and less often", async () => {
  const clock = new VirtualClock();
  const watched = await watchedFile(clock);
  const writer = new DurableWriter(clock);
  watched.latencyMs = 500;
  expect(await stallsOf(writer, watched, 1 + 64)).toBe(1);
  expect(await stallsOf(writer, watched, 1 + 128)).toBe(1);
  expect(await stallsOf(writer, watched, 1 + 256)).toBe(1);
});

// Pool threads wait for a CPU, so their latency does not measure the disk.
test("after a single stall, writes are synchronous again after 64 writes, however long those took", async () => {
  const clock = new VirtualClock();
  const watched = await watchedFile(clock);
  const writer = new DurableWriter(clock);
  watched.latencyMs = 100;
  await write(writer, watched.file, 100);
  watched.file.writeDurablyNow = () => {
    watched.ways.push("now");
    clock.advance(0.1);
  };
  expect(await stallsOf(writer, watched, 64)).toBe(0);
  expect(await stallsOf(writer, watched, 64)).toBe(64);
  watched.file.writeDurablyNow = () => clock.advance(100);
  await write(writer, watched.file, 100);
  expect(await stallsOf(writer, watched, 64)).toBe(0);
});

test("writes stay synchronous on a fast disk with outliers", async () => {
  const clock = new VirtualClock();
  const watched = await watchedFile(clock);
  const writer = new DurableWriter(clock);
  watched.latencyMs = 3;
  expect(await stallsOf(writer, watched, 10)).toBe(10);
  for (let nth = 0; nth < 10; nth += 1) {
    watched.latencyMs = 20; // one write in ten, as on a busy machine
    expect(await stallsOf(writer, watched, 1)).toBe(1);
    watched.latencyMs = 1;
    expect(await stallsOf(writer, watched, 9)).toBe(9);
  }
});

test("a disk that takes 6 ms per write moves to another thread after a few writes", async () => {
  const clock = new VirtualClock();
  const watched = await watchedFile(clock);
  const writer = new DurableWriter(clock);
  watched.latencyMs = 6;
  expect(await stallsOf(writer, watched, 18 + 64)).toBe(18);
  expect(await stallsOf(writer, watched, 1 + 128)).toBe(1);
});

test("failures of both synchronous and pooled writes are reported", async () => {
  const clock = new VirtualClock();
  const { file } = await watchedFile(clock);
  const writer = new DurableWriter(clock);
  const cause = new Error("EIO");
  file.writeDurablyNow = () => {
    throw cause;
  };
  file.writeDurably = () => Promise.reject(cause);
  expect(await write(writer, file, 100)).toEqual({ cause });
  expect(await write(writer, file, 100_000)).toEqual({ cause });
});
