import { readdir, readFile } from "node:fs/promises";
import { join } from "node:path";
import { systemClock } from "@conclave/base";
import type { Entry } from "@conclave/raft";
import {
  CommandBatch,
  CommandKind,
  CommandReader,
  decodeLeaseExpire,
  encodeLeaseExpire,
  MemoryStateStore,
  StateMachine,
  type StateMachineOptions,
} from "@conclave/state-machine";
import { applyEntry } from "../../../packages/server/src/member/state/apply-entry.ts";
import { decodeRestartEntry } from "../../../packages/server/src/member/state/restart-revision.ts";
import { verifiedSnapshot } from "../../../packages/server/src/member/state/verified-snapshot.ts";
import { profileOf } from "../../../packages/server/src/storage/data-directory.ts";
import { nodeDisk } from "../../../packages/server/src/storage/disk/node-disk.ts";
import { decodeSegmentHeader } from "../../../packages/server/src/storage/log/wal-format.ts";
import type { MemberProfile } from "../../../packages/server/src/storage/member-profile.ts";
import type { MemberStorage } from "../../../packages/server/src/storage/recovery.ts";
import { openStorage } from "../../../packages/server/src/storage/recovery.ts";

/** State digests by log index. Null while a compaction has not been swept. */
export type Digests = Readonly<Record<number, number | null>>;

/** What the log and the state of a directory hold, as the storage layer reads them. */
export interface StoredData {
  /** The format versions of the log segments, oldest first. See docs/inside/disk-format.md. */
  readonly logFormats: readonly number[];
  readonly clusterId: string;
  readonly memberId: string;
  readonly term: number;
  readonly vote: string;
  readonly commit: number;
  /** The start of the log, and the voters at that point. */
  readonly floor: {
    readonly index: number;
    readonly term: number;
    readonly voters: readonly string[];
  };
  readonly lastIndex: number;
  /** The index of the last entry applied to the state database. */
  readonly appliedIndex: number;
  readonly members: readonly string[];
  readonly removedMembers: readonly string[];
  /** The digest of the database, then the digest after each committed entry that it lacks. */
  readonly fromState: Digests;
  /** The digest after each committed entry, from an empty state. Null if the log does not start at the first entry. */
  readonly fromNothing: Digests | null;
}

/** Opens a directory as a server does, and computes its state. This increments the directory's start count. */
export async function storedData(path: string): Promise<StoredData> {
  const profile = await profileOf(nodeDisk, path);
  if (profile === null) throw new Error(`${path} holds no data`);
  const storage = await openStorage(path, {
    identity: profile,
    clock: systemClock(),
    onFatal: (error) => {
      throw error;
    },
    onRepair: (message) => {
      throw new Error(`the directory was treated as damaged: ${message}`);
    },
  });
  try {
    return { logFormats: await logFormats(path), ...(await readAll(profile, storage)) };
  } finally {
    await storage.close();
  }
}

async function logFormats(path: string): Promise<readonly number[]> {
  const directory = join(path, "member/wal");
  const names = (await readdir(directory)).filter((name) => name.endsWith(".wal")).sort();
  const headers = names.map(async (name) => {
    const decoded = decodeSegmentHeader(await readFile(join(directory, name)));
    return decoded?.header.formatVersion ?? 0;
  });
  return Promise.all(headers);
}

async function readAll(
  profile: MemberProfile,
  storage: MemberStorage,
): Promise<Omit<StoredData, "logFormats">> {
  const { hardState, floor, entries, appliedIndex } = storage.recovered;
  if (hardState === null || floor === null) throw new Error("the log is empty");
  const committed = entries.filter(({ index }) => index <= hardState.commit);
  const options = { founders: profile.members, leaseTtlSecondsMin: 1 };
  const machine = await loadedMachine(storage, options);
  const fromState = {
    [appliedIndex]: machine.digest,
    ...applyAll(
      machine,
      committed.filter(({ index }) => index > appliedIndex),
    ),
  };
  storage.store.seal(machine.appliedIndex);
  await verifyFiles(storage, machine);
  const isWhole = floor.index === 0;
  return {
    clusterId: profile.clusterId.toString(16),
    memberId: profile.memberId.toString(16),
    term: hardState.term,
    vote: hardState.vote.toString(16),
    commit: hardState.commit,
    floor: { index: floor.index, term: floor.term, voters: hex(floor.membership.voters) },
    lastIndex: entries.at(-1)?.index ?? floor.index,
    appliedIndex,
    members: hex(machine.members().keys()),
    removedMembers: hex(machine.removedMembers()),
    fromState,
    fromNothing: isWhole ? applyAll(emptyMachine(options), committed) : null,
  };
}

/** A member would take the files of a release for damaged if this failed. */
async function verifyFiles({ store }: MemberStorage, machine: StateMachine): Promise<void> {
  const fail = (error: unknown): never => {
    throw error;
  };
  const snapshot = await verifiedSnapshot(store, machine, { checksBlocks: true, fail });
  try {
    for await (const _ of snapshot.visit(() => {}));
  } finally {
    await snapshot.close();
  }
}

const hex = (ids: Iterable<bigint>): readonly string[] =>
  [...ids].map((id) => id.toString(16)).sort();

async function loadedMachine(
  { store }: MemberStorage,
  options: Omit<StateMachineOptions, "store">,
): Promise<StateMachine> {
  const machine = new StateMachine({ ...options, store });
  const snapshot = await store.snapshot();
  for await (const chunk of snapshot.scan()) {
    for (const [key, value] of chunk) machine.load(key, value);
  }
  await snapshot.close();
  machine.finishLoad();
  sweep(machine);
  return machine;
}

function emptyMachine(options: Omit<StateMachineOptions, "store">): StateMachine {
  const machine = new StateMachine({ ...options, store: new MemoryStateStore() });
  machine.finishLoad();
  return machine;
}

function applyAll(machine: StateMachine, entries: readonly Entry[]): Digests {
  const digests: Record<number, number | null> = {};
  for (const entry of entries) {
    apply(machine, entry);
    sweep(machine);
    digests[entry.index] = machine.digest;
  }
  return digests;
}

function apply(machine: StateMachine, entry: Entry): void {
  const { index, kind, data } = entry;
  const isBatch = kind === "command" && decodeRestartEntry(data) === null;
  if (isBatch && !reencoded(data).equals(data)) {
    throw new Error(
      `entry ${index} is encoded differently now; a member of its release would misread it`,
    );
  }
  applyEntry(machine, entry, { onResult: () => {} });
}

/** Re-encodes the commands of an entry as a current leader would send them to a member of any release. */
function reencoded(data: Uint8Array): Buffer {
  const batch = new CommandBatch(data.length);
  const reader = new CommandReader();
  reader.reset(data);
  while (reader.next()) {
    const { kind, origin, sequence, user } = reader;
    const isExpiry = kind === CommandKind.LEASE_EXPIRE;
    const body = isExpiry ? encodeLeaseExpire(decodeLeaseExpire(reader.body())) : reader.body();
    batch.append(kind as CommandKind, origin, sequence, body, user);
  }
  return Buffer.from(batch.take());
}

function sweep(machine: StateMachine): void {
  while (machine.needsCompaction) machine.compactStep(Number.MAX_SAFE_INTEGER);
}
