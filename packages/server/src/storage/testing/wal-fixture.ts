import { nextBelow, nextChance, type Prng, VirtualClock } from "@conclave/base";
import type { Entry, HardState, SnapshotMark } from "@conclave/raft";
import { MemoryDisk, type MemoryDiskOptions } from "../disk/memory-disk.ts";
import { Wal, type WalOptions, type WalRecovery } from "../log/wal.ts";
import type { WalBatch } from "../log/wal-group.ts";

export const WAL_DIRECTORY = "/wal";

/** Small segments, so that tests cross many of them. A failure of the disk fails the test unless it expects one. */
export function walOptions(overrides: Partial<WalOptions> = {}): WalOptions {
  return {
    clusterId: 0xc1n,
    memberId: 0xa1n,
    clock: new VirtualClock(),
    onFatal: (error) => {
      throw error;
    },
    segmentBytes: 4096,
    ...overrides,
  };
}

export function entry(index: number, term = 1, text = `command ${index} of ${term}`): Entry {
  return { index, term, kind: "command", data: Buffer.from(text) };
}

/** Entries [first, last]. */
export function entries(first: number, last: number, term = 1): Entry[] {
  return Array.from({ length: last - first + 1 }, (_, at) => entry(first + at, term));
}

export const FOUNDING: SnapshotMark = {
  index: 0,
  term: 0,
  membership: { voters: [0xa1n, 0xa2n, 0xa3n], learners: [0xb1n] },
};

export function mark(index: number, term = 1): SnapshotMark {
  return { ...FOUNDING, index, term };
}

export async function diskForWal(options: MemoryDiskOptions = {}): Promise<MemoryDisk> {
  const disk = new MemoryDisk({ tracksDurability: true, ...options });
  if (!disk.image.hasDirectory(WAL_DIRECTORY)) await disk.makeDirectory(WAL_DIRECTORY);
  return disk;
}

export function openWal(disk: MemoryDisk, overrides: Partial<WalOptions> = {}) {
  return Wal.open(disk, WAL_DIRECTORY, walOptions(overrides));
}

/** Appends and waits until it is durable. */
export function appendDurably(wal: Wal, batch: WalBatch): Promise<void> {
  return new Promise((resolve) => wal.append(batch, resolve));
}

export type LogContent = Pick<WalRecovery, "hardState" | "floor" | "entries">;

/** A simple model of the log's contents after each batch, against which recovery is checked. */
export class WalModel {
  /** `contents[n]`: after n batches. */
  readonly contents: LogContent[] = [{ hardState: null, floor: null, entries: [] }];

  get content(): LogContent {
    return this.contents.at(-1)!;
  }

  append(batch: WalBatch): void {
    let { hardState, floor, entries }: LogContent = this.content;
    if (batch.reset) {
      floor = batch.reset;
      entries = [];
    }
    const first = batch.entries?.[0];
    if (first !== undefined) {
      entries = [...entries.filter(({ index }) => index < first.index), ...(batch.entries ?? [])];
    }
    if (batch.floor) {
      const { index: floorIndex } = batch.floor;
      floor = batch.floor;
      entries = entries.filter(({ index }) => index > floorIndex);
    }
    hardState = batch.hardState ?? hardState;
    this.contents.push({ hardState, floor, entries });
  }

  get lastIndex(): number {
    return this.content.entries.at(-1)?.index ?? this.content.floor?.index ?? 0;
  }
}

/** A random batch that Raft could append next: usually entries, sometimes an overwritten tail, a floor or a reset. */
export function randomBatch(model: WalModel, prng: Prng): WalBatch {
  const { hardState, floor } = model.content;
  const term = hardState?.term ?? 1;
  const floorIndex = floor?.index ?? 0;
  const lastIndex = model.lastIndex;
  if (nextChance(prng, 0.05) && lastIndex > floorIndex) {
    const index = floorIndex + 1 + nextBelow(prng, lastIndex - floorIndex);
    return { floor: mark(index, termAt(model, index)) };
  }
  if (nextChance(prng, 0.01)) return { reset: mark(lastIndex + 10, term), hardState };
  const overwrites = nextChance(prng, 0.1) && lastIndex > floorIndex;
  const back = overwrites ? 1 + nextBelow(prng, Math.min(5, lastIndex - floorIndex)) : 0;
  const firstIndex = lastIndex + 1 - back;
  const newTerm = overwrites ? term + 1 : term;
  const entries = randomEntries(firstIndex, newTerm, prng);
  const hasState = overwrites || nextChance(prng, 0.3);
  return { entries, ...(hasState ? { hardState: stateOf(newTerm, floorIndex) } : {}) };
}

function randomEntries(firstIndex: number, term: number, prng: Prng): Entry[] {
  const count = 1 + nextBelow(prng, 4);
  return Array.from({ length: count }, (_, nth) =>
    entry(firstIndex + nth, term, `${firstIndex + nth}.`.repeat(1 + nextBelow(prng, 60))),
  );
}

function stateOf(term: number, commit: number): HardState {
  // One vote a term (Raft 5.2).
  return { term, vote: BigInt(term), commit };
}

function termAt(model: WalModel, index: number): SnapshotMark["term"] {
  return model.content.entries.find((found) => found.index === index)?.term ?? 0;
}
