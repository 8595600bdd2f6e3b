// @module-tag storage
// @module-tag needs/cpu

/** The stored digest on the production store, with a power cut after every disk operation. */
import {
  type ByteString,
  nextBelow,
  nextChance,
  type Prng,
  seededPrng,
  VirtualClock,
} from "@conclave/base";
import { printReplayOnFailure, testSeeds } from "@conclave/base/testing";
import {
  CommandBatch,
  CommandKind,
  META,
  StateMachine,
  type StateStore,
  withoutDigest,
} from "@conclave/state-machine";
import {
  AlarmAction,
  AlarmRequest,
  AlarmType,
  CompactionRequest,
  DeleteRangeRequest,
  LeaseGrantRequest,
  LeaseRevokeRequest,
  PutRequest,
} from "@conclave/wire";
import { expect, test } from "vitest";
import { DiskImage, type DiskOperation } from "../../storage/disk/disk-image.ts";
import { DigestMismatch, StateCorruption } from "../../storage/disk/errors.ts";
import { MemoryDisk } from "../../storage/disk/memory-disk.ts";
import { type MemberStorage, openStorage } from "../../storage/recovery.ts";
import { storageOptions } from "../../storage/testing/directory-run.ts";
import { FOUNDING, mark } from "../../storage/testing/wal-fixture.ts";
import { applyEntry } from "./apply-entry.ts";
import { encodeRestartEntry } from "./restart-revision.ts";
import { readState } from "./state-loading.ts";

const MODES = ["nothing", "everything", "torn-sectors"] as const;

function open(disk: MemoryDisk, stateDamage?: StateCorruption): Promise<MemberStorage> {
  const onFatal = (error: Error): never => {
    throw error;
  };
  return openStorage("/data", {
    ...storageOptions(disk, new VirtualClock()),
    onFatal,
    stateDamage,
  });
}

const load = ({ store }: MemberStorage): Promise<boolean> =>
  readState(store, new StateMachine({ store }));

function commandOf(kind: CommandKind, body: Uint8Array): Uint8Array {
  const batch = new CommandBatch(1 << 20, 1);
  batch.append(kind, 1, 1, body);
  return batch.take();
}

const putOf = (key: string, lease = 0n): Uint8Array =>
  commandOf(
    CommandKind.PUT,
    PutRequest.encode({ key: Buffer.from(key), value: Buffer.from("1000"), lease }),
  );

const compactionOf = (revision: number): Uint8Array =>
  commandOf(CommandKind.COMPACT, CompactionRequest.encode({ revision }));

function drawEntry(prng: Prng, revision: number): Uint8Array {
  const key = `k${nextBelow(prng, 3)}`;
  const ID = BigInt(1 + nextBelow(prng, 2));
  const action = nextChance(prng, 0.3) ? AlarmAction.ACTIVATE : AlarmAction.DEACTIVATE;
  const entries = [
    putOf(key, ID),
    commandOf(CommandKind.DELETE_RANGE, DeleteRangeRequest.encode({ key: Buffer.from(key) })),
    commandOf(CommandKind.LEASE_GRANT, LeaseGrantRequest.encode({ ID, TTL: 10 })),
    commandOf(CommandKind.LEASE_REVOKE, LeaseRevokeRequest.encode({ ID })),
    commandOf(CommandKind.ALARM, AlarmRequest.encode({ action, alarm: AlarmType.NOSPACE })),
    compactionOf(revision),
    encodeRestartEntry(revision + 10),
  ];
  return entries[nextBelow(prng, 2 * entries.length)] ?? putOf(key);
}

/** The writers of a member's state. */
class Writer {
  readonly operations: DiskOperation[] = [];
  readonly disk = new MemoryDisk({
    tracksDurability: true,
    afterOperation: (operation) => void this.operations.push(operation),
  });
  storage!: MemberStorage;
  machine!: StateMachine;
  /** 0.9.0 writes the applied record only with an entry, and without a digest. */
  #isOlder = false;
  #isApplying = false;

  async start(isOlder = false): Promise<void> {
    await this.storage?.close();
    this.storage = await open(this.disk);
    const { store, wal, recovered } = this.storage;
    if (recovered.floor === null) {
      const hardState = { term: 1, vote: 0n, commit: 0 };
      await new Promise<void>((done) => wal.append({ reset: FOUNDING, hardState }, done));
    }
    this.#isOlder = isOlder;
    const put: StateStore["put"] = (key, value) => {
      if (!this.#isOlder || key !== META.applied) store.put(key, value);
      else if (this.#isApplying) store.put(key, withoutDigest(value));
    };
    this.machine = new StateMachine({
      store: { put, get: (key) => store.get(key), delete: (key) => store.delete(key) },
    });
    await readState(store, this.machine);
  }

  async apply(data: Uint8Array): Promise<void> {
    const entry = { index: this.machine.appliedIndex + 1, term: 1, kind: "command", data } as const;
    await new Promise<void>((done) => this.storage.wal.append({ entries: [entry] }, done));
    this.#isApplying = true;
    applyEntry(this.machine, entry, { onResult() {} });
    this.#isApplying = false;
    await this.sync();
  }

  sync(): Promise<unknown> {
    this.storage.store.seal(this.machine.appliedIndex);
    return this.storage.store.sync();
  }

  /** Replaces the state with a copy, as a snapshot or a repair does. */
  async install(): Promise<void> {
    const { storage, machine } = this;
    const install = await storage.beginInstall(mark(machine.appliedIndex, 1), true);
    for (const [key, value] of await this.records("")) install.put(key as ByteString, value);
    machine.reset();
    await install.commit();
    await readState(storage.store, machine);
  }

  async records(from: string): Promise<(readonly [string, Uint8Array])[]> {
    const snapshot = await this.storage.store.snapshot();
    const records: (readonly [string, Uint8Array])[] = [];
    for await (const chunk of snapshot.scan(from)) records.push(...chunk);
    await snapshot.close();
    return records;
  }

  /** Changes a record, as a merge of a damaged table does. */
  async change(key: string, value: Uint8Array | null): Promise<void> {
    if (value === null) this.storage.store.delete(key as ByteString);
    else this.storage.store.put(key as ByteString, value);
    await this.sync();
  }

  *afterPowerCuts(prng: Prng, fromOperation = 0): Generator<MemoryDisk> {
    const image = new DiskImage({ tracksDurability: true });
    for (const [at, operation] of this.operations.entries()) {
      image.apply(operation);
      if (at < fromOperation) continue;
      for (const mode of MODES) yield new MemoryDisk({ image: image.afterCrash(mode, prng) });
    }
  }
}

function flipped(value: Uint8Array, bit = 8 * (value.length - 1)): Uint8Array {
  return Uint8Array.from(value, (byte, at) => (at === bit >> 3 ? byte ^ (1 << (bit & 7)) : byte));
}

async function writerWithHistory(): Promise<Writer> {
  const writer = new Writer();
  await writer.start();
  for (const key of ["a", "a", "a", "a", "b"]) await writer.apply(putOf(key));
  return writer;
}

test.each(testSeeds(1, 1))(
  "no writer or release makes a healthy state fail the check (seed %i)",
  async (seed) => {
    printReplayOnFailure(seed);
    const prng = seededPrng(seed);
    const writer = await writerWithHistory();
    for (let step = 1; step <= 100; step += 1) {
      const { machine } = writer;
      const draw = nextBelow(prng, 20);
      if (draw < 9) await writer.apply(drawEntry(prng, machine.revision));
      else if (draw < 14) machine.compactStep(1 + nextBelow(prng, 4));
      else if (draw < 17) await writer.start(nextChance(prng, 0.5));
      else if (draw < 18) await writer.install();
      else {
        machine.replaceIdentity({ id: BigInt(step), parentId: 0n, parentRevision: 0 });
        machine.skipRevisions(1_000);
      }
      await writer.sync();
    }
    for (const disk of writer.afterPowerCuts(prng)) await load(await open(disk));
    await writer.start();
    await writer.apply(putOf("a"));
    await writer.start();
    expect(writer.machine.hasStoredDigest).toBe(true);
  },
  120_000,
);

test.each([false, true])(
  "every flipped bit of a pair is damage (during a sweep: %s)",
  async (isSweeping) => {
    const writer = await writerWithHistory();
    if (isSweeping) await writer.apply(compactionOf(writer.machine.revision));
    expect(writer.machine.compactStep(2)).toBe(isSweeping);
    await writer.sync();
    const [key, value] = (await writer.records("k")).at(-1)!;
    for (let bit = 0; bit < 8 * value.length; bit += 1) {
      await writer.change(key, flipped(value, bit));
      await expect(load(writer.storage), `bit ${bit}`).rejects.toThrow(StateCorruption);
    }
  },
);

test("a missing record is damage", async () => {
  const writer = await writerWithHistory();
  await writer.change((await writer.records("k"))[0]![0], null);
  await expect(load(writer.storage)).rejects.toThrow(DigestMismatch);
});

test.each([false, true])(
  "a repair that loses power is repeated, and keeps its promises (installed state: %s)",
  async (isInstalled) => {
    const writer = await writerWithHistory();
    const { appliedIndex } = writer.machine;
    if (isInstalled) await writer.install();
    await writer.storage.wal.release(mark(appliedIndex, 1));
    const [key, value] = (await writer.records("k")).at(-1)!;
    await writer.change(key, flipped(value));
    await writer.storage.close();
    const start = async (disk: MemoryDisk): Promise<MemberStorage> => {
      const storage = await open(disk);
      try {
        await load(storage);
        return storage;
      } catch (error) {
        if (!(error instanceof DigestMismatch)) throw error;
        await storage.close();
        return open(disk, error);
      }
    };
    const fromOperation = writer.operations.length;
    await start(writer.disk);
    for (const disk of writer.afterPowerCuts(seededPrng(1), fromOperation)) {
      const { store, recovered } = await start(disk);
      expect(store.get(key as ByteString)).toBeUndefined();
      expect(recovered.lostTail?.term).toBe(1);
      expect(recovered.lostTail?.index).toBeGreaterThanOrEqual(appliedIndex);
    }
  },
);
