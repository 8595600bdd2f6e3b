// @module-tag storage
// @module-tag needs/processes
// @module-tag ci

import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { systemClock } from "@conclave/base";
import { CommandBatch, CommandKind, revisionKey, StateMachine } from "@conclave/state-machine";
import { CompactionRequest, PutRequest } from "@conclave/wire";
import { Level } from "level";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { silentLogger } from "../../observe/logger.ts";
import { LevelStore } from "../../storage/state/level-store.ts";
import { RESERVED_KEYS } from "../../storage/state/state-store.ts";
import { SpaceReclaimer } from "./space-reclaimer.ts";

const MIB = 1024 * 1024;
const VALUE = Buffer.alloc(MIB, "v");
/** LevelDB's write buffer, and the value that fills it. */
const MEMTABLE_BYTES_MAX = 8 * MIB + VALUE.length;
/** A member whose turn does not come within a test. */
const LAST_OF_MANY = { index: 999, count: 1_000 };

/** A state machine on LevelDB. Its disk is so small that 8 MiB of garbage are reclaimed. */
async function setUp(position = { index: 0, count: 1 }) {
  const directory = await mkdtemp(join(tmpdir(), "conclave-reclaim-"));
  const clock = systemClock();
  const store = await LevelStore.open(directory, { clock, onFatal: () => {} });
  const machine = new StateMachine({ store });
  machine.finishLoad();
  const space = { availableBytes: 160 * MIB, totalBytes: 160 * MIB };
  const logger = { ...silentLogger, warn: vi.fn() };
  const ballast = { heldBytes: 0, dropToFree: vi.fn(async () => false) };
  const reclaimer = new SpaceReclaimer({
    store,
    machine,
    clock,
    logger,
    ballast,
    defragmenter: { isRewriting: false },
    position: () => position,
    diskSpace: async () => space,
    defer: setImmediate,
  });
  onTestFinished(async () => {
    reclaimer.stop();
    await store.close();
    await rm(directory, { recursive: true });
  });
  const apply = async (kind: CommandKind, body: Uint8Array): Promise<void> => {
    const batch = new CommandBatch(2 * MIB);
    batch.append(kind, 1, 1, body);
    machine.apply(
      { index: machine.appliedIndex + 1, term: 1, data: batch.take() },
      { onResult() {} },
    );
    while (machine.needsCompaction) machine.compactStep(1_000);
    store.seal(machine.appliedIndex);
    await store.sync();
  };
  const write = async (sizeMiB: number, keyOf = (_nth: number) => "hot"): Promise<void> => {
    for (let nth = 0; nth < sizeMiB; nth += 1) {
      await apply(
        CommandKind.PUT,
        PutRequest.encode({ key: Buffer.from(keyOf(nth)), value: VALUE }),
      );
    }
    // The reclaimer measures only tables, which LevelDB writes in the background.
    const unflushedBytes = async () => machine.sizeBytes - (await store.sizeBytes());
    await vi.waitUntil(async () => (await unflushedBytes()) < MEMTABLE_BYTES_MAX, 60_000);
  };
  const compact = () =>
    apply(CommandKind.COMPACT, CompactionRequest.encode({ revision: machine.revision }));
  /** @returns the size of the files afterwards, in MiB */
  const reclaim = async (): Promise<number> => {
    reclaimer.wake();
    await vi.waitUntil(() => !reclaimer.isPending, 100_000);
    return (await store.filesBytes()) / MIB;
  };
  return { store, space, logger, ballast, write, compact, reclaim };
}

describe("reclaiming", { timeout: 120_000 }, () => {
  test("frees the garbage, and skips old records that are still current", async () => {
    const { store, write, compact, reclaim } = await setUp();
    await write(70, (nth) => `cold/${nth}`);
    await write(60);
    await compact();
    const compactRange = vi.spyOn(store, "compactRange");
    expect(await reclaim()).toBeLessThan(85);
    expect(compactRange.mock.calls.filter(([from]) => from < revisionKey(40, 0))).toEqual([]);
    compactRange.mockClear();
    await write(2);
    await compact();
    await reclaim();
    expect(compactRange).not.toHaveBeenCalled();
  });

  test("continues beside a snapshot, whose tables are freed when it is closed", async () => {
    const { store, write, compact, reclaim } = await setUp();
    await write(40);
    const snapshot = await store.snapshot();
    await compact();
    expect(await reclaim()).toBeGreaterThan(40);
    await snapshot.close();
    expect((await store.filesBytes()) / MIB).toBeLessThan(3);
  });

  test("waits for a snapshot if the disk is nearly full", async () => {
    const { store, space, ballast, write, compact, reclaim } = await setUp();
    await write(40);
    const snapshot = await store.snapshot();
    await compact();
    space.availableBytes = 40 * MIB;
    const compactRange = vi.spyOn(store, "compactRange");
    const checks = vi.spyOn(store, "hasOpenSnapshots", "get");
    const reclaiming = reclaim();
    await vi.waitUntil(() => checks.mock.calls.length > 1, 60_000);
    expect(compactRange).not.toHaveBeenCalled();
    await snapshot.close();
    expect(await reclaiming).toBeLessThan(3);
    expect(ballast.dropToFree).not.toHaveBeenCalled();
  });

  test("frees what an earlier release has kept in the last level for a snapshot", async () => {
    const iterator = vi.spyOn(Level.prototype, "iterator");
    const { store, write, compact, reclaim } = await setUp();
    const level = iterator.mock.contexts[0] as Level;
    iterator.mockRestore();
    await write(40);
    const snapshot = level.snapshot();
    await compact();
    await store.compactRange("", RESERVED_KEYS);
    await snapshot.close();
    expect((await store.filesBytes()) / MIB).toBeGreaterThan(40);
    expect(await reclaim()).toBeLessThan(3);
  });

  test("waits for the turn of the member before it", async () => {
    const { write, compact, reclaim } = await setUp({ index: 1, count: 2 });
    await write(20);
    await compact();
    const startedMs = performance.now();
    expect(await reclaim()).toBeLessThan(3);
    expect(performance.now() - startedMs).toBeGreaterThan(1_900);
  });

  test("does not wait for its turn if the disk is nearly full", async () => {
    const { space, write, compact, reclaim } = await setUp(LAST_OF_MANY);
    await write(20);
    await compact();
    space.availableBytes = 40 * MIB;
    expect(await reclaim()).toBeLessThan(3);
  });

  test("stops waiting for its turn after the next compaction", async () => {
    const { write, compact, reclaim } = await setUp(LAST_OF_MANY);
    await write(20);
    await compact();
    const reclaiming = reclaim();
    await write(1);
    await compact();
    expect(await reclaiming).toBeLessThan(10);
  });

  test.each([{ hasBallast: true }, { hasBallast: false }])(
    "on a full disk needs the ballast, and otherwise warns (ballast: $hasBallast)",
    async ({ hasBallast }) => {
      const { space, logger, ballast, write, compact, reclaim } = await setUp();
      await write(30);
      await compact();
      space.availableBytes = 0;
      ballast.dropToFree.mockResolvedValue(hasBallast);
      expect((await reclaim()) < 10).toBe(hasBallast);
      const errors = logger.warn.mock.calls.map(([, { error }]) => error);
      expect(errors).toEqual(hasBallast ? [] : ["the disk is too full: free 2 MiB on it"]);
    },
  );
});
