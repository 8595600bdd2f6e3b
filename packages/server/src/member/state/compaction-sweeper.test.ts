// @module-tag storage
// @module-tag needs/node

import { CommandBatch, CommandKind, MemoryStateStore, StateMachine } from "@conclave/state-machine";
import { CompactionRequest, PutRequest } from "@conclave/wire";
import { expect, test } from "vitest";
import type { DurableStateStore } from "../../storage/state/state-store.ts";
import { CompactionSweeper } from "./compaction-sweeper.ts";

/**
 * A state with `voids` compacted revisions, and the callbacks that the sweeper deferred.
 * @param deletionBytes what each deletion adds to the pending writes, until `flush` is called
 */
function compacted(voids: number, deletionBytes = 0) {
  const records = new MemoryStateStore();
  const machine = new StateMachine({ store: records });
  machine.finishLoad();
  const batch = new CommandBatch(1 << 20);
  for (let at = 0; at <= voids; at += 1) {
    batch.append(CommandKind.PUT, 1, at, PutRequest.encode({ key: Buffer.from("k") }));
  }
  batch.append(CommandKind.COMPACT, 1, 0, CompactionRequest.encode({ revision: voids + 2 }));
  machine.apply({ index: 1, term: 1, data: batch.take() }, { onResult: () => {} });
  const sealed: number[] = [];
  let flushedRecords = records.size;
  let flushed = Promise.withResolvers<number>();
  const store: Pick<DurableStateStore, "seal" | "sync" | "isOverlayFull" | "overlayBytes"> = {
    seal: (index) => {
      sealed.push(index);
    },
    isOverlayFull: false,
    get overlayBytes() {
      return (flushedRecords - records.size) * deletionBytes;
    },
    sync: () => flushed.promise,
  };
  const flush = async (): Promise<void> => {
    flushedRecords = records.size;
    flushed.resolve(machine.appliedIndex);
    await flushed.promise;
    flushed = Promise.withResolvers<number>();
  };
  const callbacks: (() => void)[] = [];
  const sweeper = new CompactionSweeper({
    machine,
    store: store as DurableStateStore,
    defer: (callback) => callbacks.push(callback),
  });
  const turn = (): void => {
    for (const callback of callbacks.splice(0)) callback();
  };
  return { records, machine, sweeper, sealed, turn, store, flush };
}

test("a sweep runs one slice per turn until no compacted record is left", () => {
  const { machine, sweeper, sealed, turn } = compacted(1_200);
  sweeper.wake();
  for (let turns = 0; turns < 10; turns += 1) turn();
  expect(machine.needsCompaction).toBe(false);
  expect(machine.revisionCount).toBe(1);
  expect(sealed.length).toBeGreaterThan(2);
});

test("a sweep leaves most of the store's 16 MiB of pending writes to entries, and waits for the disk", async () => {
  const MIB = 1024 * 1024;
  const { machine, sweeper, turn, store, flush } = compacted(10_000, 2_048);
  sweeper.wake();
  const pendingBytes: number[] = [];
  while (machine.needsCompaction && pendingBytes.length < 10) {
    for (let turns = 0; turns < 100; turns += 1) turn();
    pendingBytes.push(store.overlayBytes);
    await flush();
  }
  expect(machine.needsCompaction).toBe(false);
  expect(pendingBytes[0]).toBeGreaterThanOrEqual(4 * MIB);
  expect(Math.max(...pendingBytes)).toBeLessThan(5 * MIB);
});

test("a sweep that overlaps a state replacement neither changes nor seals the new records", () => {
  const { records, machine, sweeper, sealed, turn } = compacted(1_200);
  sweeper.wake();
  turn();
  const before = { records: records.size, sealed: sealed.length };
  const release = sweeper.hold();
  machine.reset();
  turn();
  expect({ records: records.size, sealed: sealed.length }).toEqual(before);
  for (const [key, value] of records.entries()) machine.load(key, value);
  machine.finishLoad();
  release();
  for (let turns = 0; turns < 10; turns += 1) turn();
  expect(machine.needsCompaction).toBe(false);
});
