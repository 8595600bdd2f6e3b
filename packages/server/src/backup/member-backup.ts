import { open } from "node:fs/promises";
import { setImmediate as nextTurn } from "node:timers/promises";
import { countAt, hashOfBytes, revisionKey } from "@conclave/state-machine";
import type { Member } from "../member/member.ts";
import { withBlockChecks } from "../storage/state/held-records.ts";
import type { StateSnapshot } from "../storage/state/state-store.ts";
import { leavingFree } from "./backup-space.ts";
import {
  checkOnThread,
  etcdFileOnThread,
  type SaveOptions,
  saveOnThread,
  type ThreadedFile,
} from "./backup-thread.ts";
import { type EtcdFile, etcdFileOf, type StateFacts } from "./etcd-file.ts";
import type { BackupEnd } from "./snapshot-survey.ts";
import type { BackupSource } from "./thread-messages.ts";

/** A backup that is being read. */
export interface MemberBackup extends ThreadedFile {
  /** Releases the snapshot. Call it exactly once, also after an error. */
  close(): Promise<void>;
}

/** A point-in-time view of a member's state. */
interface HeldState {
  /** Must be closed. */
  readonly snapshot: StateSnapshot;
  readonly facts: StateFacts;
  /** Why a requested increment became a full backup; otherwise null. */
  readonly whyFull: string | null;
  /** Rethrows the error of a backup, after it has told the member if its files are the cause. */
  readonly fail: (error: unknown) => never;
}

/**
 * Takes a snapshot of this member's state. Writes continue, and are not included.
 * @param since the end of an earlier backup, for an increment; null for a full backup
 */
async function holdState(member: Member, since: BackupEnd | null): Promise<HeldState> {
  await new Promise<void>((resolve) => member.state.whenLoaded(resolve));
  const { machine, store, sweeper, loadCount } = member.state;
  const { raft } = member.consensus;
  const isReplaced = (): boolean => !machine.isLoaded || member.state.loadCount !== loadCount;
  const fail = member.state.reporterOfDamage();
  // Only a sweep removes revisions, so while it is held, every revision in the snapshot is also in memory.
  const resume = sweeper.hold();
  try {
    const whyFull = since === null ? null : whyNotSince(member, since);
    const base = whyFull === null ? since : null;
    const { compactRevision } = machine;
    let allHash = 0;
    const onTaken = (): void => {
      allHash = machine.sumOfAllHashes;
    };
    const snapshot = await store.snapshot(onTaken).catch(fail);
    try {
      const revision = snapshot.applied === null ? 0 : countAt(snapshot.applied, 2);
      const revisionsHash = await inTurns(machine.sumOfHashes(base?.revision ?? 0, revision));
      const baseHash = base === null ? 0 : await inTurns(machine.sumOfHashes(0, base.revision));
      if (isReplaced()) throw new Error("the member's state was replaced by the leader's");
      const facts = {
        revisions: { records: machine.revisionCount, bytes: machine.sizeBytes },
        members: machine.members(),
        ...raft.membership,
        origin: { clusterId: member.clusterId, revisionsHash },
        otherRecordsHash: (allHash - revisionsHash - baseHash) | 0,
        compactRevision,
        base,
      };
      return { snapshot, facts, whyFull, fail };
    } catch (error) {
      await snapshot.close();
      throw error;
    }
  } finally {
    resume();
  }
}

async function inTurns<T>(steps: Generator<void, T>): Promise<T> {
  let step = steps.next();
  for (; step.done !== true; step = steps.next()) await nextTurn();
  return step.value;
}

/** Null for a state in memory, which no other thread can read. */
function sourceForThread(
  member: Member,
  snapshot: StateSnapshot,
  facts: StateFacts,
): BackupSource | null {
  const { files, appliedIndex, applied } = snapshot;
  if (files === null) return null;
  // The last copy of the data must be saved if its records are right, whatever else is damaged.
  const mayBeLastCopy = !member.state.isRepairable || member.consensus.raft.leader === 0n;
  const read = mayBeLastCopy ? files : withBlockChecks(files);
  return { state: { appliedIndex, applied }, files: read, facts };
}

/** @returns why this member cannot produce an increment for the given backup, or null */
function whyNotSince(
  { clusterId, state: { machine, store } }: Member,
  { clusterId: from, identityId, revision, last }: BackupEnd,
): string | null {
  if (from !== clusterId) return "the last backup belongs to another cluster";
  // The copies of a chain are found by their names, which contain the identity.
  if (identityId !== undefined && identityId !== (machine.identity?.id ?? 0n))
    return "the last backup does not have the cluster's identity";
  if (machine.revision < revision)
    return "the last backup ends at a later revision than this member";
  if (machine.compactRevision > revision)
    return "history after the last backup was already compacted";
  if (last === null) return null;
  // Data restored from an old copy has different changes under the same revisions.
  const pair = store.get(revisionKey(last.main, last.sub));
  if (pair !== undefined && hashOfBytes(pair, last.sub) === last.hash) return null;
  return "the last backup contains changes that this member's history does not contain";
}

/** Starts a streamed backup. See {@link holdState}. */
export async function beginBackup(member: Member, since: BackupEnd | null): Promise<MemberBackup> {
  const { snapshot, facts, fail } = await holdState(member, since);
  try {
    const source = sourceForThread(member, snapshot, facts);
    const file: ThreadedFile =
      source === null
        ? { ...(await etcdFileOf(snapshot, facts)), keepLast() {}, close: async () => {} }
        : await etcdFileOnThread(source);
    async function* pieces(): AsyncGenerator<Uint8Array> {
      try {
        yield* file.pieces;
      } catch (error) {
        fail(error);
      }
    }
    return { ...file, pieces: pieces(), close: () => file.close().finally(() => snapshot.close()) };
  } catch (error) {
    await snapshot.close();
    return fail(error);
  }
}

export interface SavedBackup {
  readonly end: BackupEnd;
  /** See {@link HeldState.whyFull}. */
  readonly whyFull: string | null;
  readonly isIncrement: boolean;
}

/** Writes a scheduled backup to a file, and checks it. See {@link holdState}. */
export async function saveBackup(
  member: Member,
  writer: string,
  since: BackupEnd | null,
  path: string,
  options: SaveOptions,
): Promise<SavedBackup> {
  const { snapshot, facts: held, whyFull, fail } = await holdState(member, since);
  const facts = { ...held, writer };
  try {
    const source = sourceForThread(member, snapshot, facts);
    const end =
      source === null
        ? await saveHere(await etcdFileOf(snapshot, facts), path, options)
        : await saveOnThread(source, path, options);
    return { end, whyFull, isIncrement: facts.base !== null };
  } catch (error) {
    return fail(error);
  } finally {
    await snapshot.close();
  }
}

async function saveHere(
  etcdFile: EtcdFile,
  path: string,
  options: SaveOptions,
): Promise<BackupEnd> {
  const { pieces } = leavingFree(etcdFile, path, options.floorBytes);
  {
    await using file = await open(path, "w", 0o600); // contains all keys
    for await (const piece of pieces) {
      options.signal.throwIfAborted();
      await file.appendFile(piece);
    }
    await file.sync();
  }
  return checkOnThread(path, options);
}
