// @module-tag backup
// @module-tag needs/node

import { createHash, randomBytes } from "node:crypto";
import { Worker } from "node:worker_threads";
import { expect, test, vi } from "vitest";
import { RingReader, RingWriter } from "./byte-ring.ts";

const MIB = 1024 * 1024;

test("the reader gets all bytes in order, whatever sizes they were written in", () => {
  const reader = new RingReader();
  const writer = new RingWriter(reader.memory, () => {});
  const [sent, received] = [createHash("sha256"), createHash("sha256")];
  for (let nth = 0; nth < 300; nth += 1) {
    const piece = randomBytes((nth * 7919) % 100_000);
    sent.update(piece);
    writer.write(piece);
    for (let taken = reader.take(); taken !== null; taken = reader.take()) received.update(taken);
    reader.keepLast(0);
  }
  expect(received.digest("hex")).toBe(sent.digest("hex"));
});

test("the writer wakes a reader that found the ring empty once, when there is enough to read", () => {
  let wakes = 0;
  const reader = new RingReader();
  const writer = new RingWriter(reader.memory, () => {
    wakes += 1;
  });
  writer.write(Buffer.from("a"));
  expect(wakes).toBe(0);
  expect(reader.take()?.toString()).toBe("a");
  expect(reader.take()).toBeNull();
  writer.write(Buffer.from("b"));
  expect(wakes).toBe(0);
  writer.write(Buffer.alloc(MIB / 4, "c"));
  writer.write(Buffer.alloc(MIB / 4, "d"));
  expect(wakes).toBe(1);
  expect(reader.take()?.toString("latin1", 0, 2)).toBe("bc");
});

test("the writer wakes the reader for a single byte that fills the ring", () => {
  const wake = vi.fn();
  const reader = new RingReader();
  const writer = new RingWriter(reader.memory, wake);
  writer.write(Buffer.alloc(MIB - 1));
  while (reader.take() !== null);
  writer.write(Buffer.alloc(1));
  expect(wake).toHaveBeenCalledOnce();
});

test("the writer does not overwrite bytes that the reader holds, and waits while the ring is full", async () => {
  const reader = new RingReader();
  new RingWriter(reader.memory, () => {}).write(Buffer.alloc(MIB, "a"));
  // The next write blocks, so it runs on another thread.
  const worker = new Worker(
    `const { workerData, parentPort } = require("node:worker_threads");
     const slots = new Int32Array(workerData, 0, 3);
     parentPort.postMessage("waiting");
     parentPort.postMessage(Atomics.wait(slots, 1, 0));`,
    { eval: true, workerData: reader.memory },
  );
  const told: unknown[] = [];
  worker.on("message", (message) => told.push(message));
  await expect.poll(() => told).toEqual(["waiting"]);
  const first = reader.take()!;
  const second = reader.take()!;
  reader.keepLast(second.length);
  await expect.poll(() => told.length).toBe(2);
  const writer = new RingWriter(reader.memory, () => {});
  writer.write(Buffer.alloc(first.length, "b"));
  expect(first.every((byte) => byte === 0x62)).toBe(true);
  expect(second.every((byte) => byte === 0x61)).toBe(true);
  await worker.terminate();
});
