import { changedMembership, type Entry, encodeMembershipEntry } from "@conclave/raft";
import { applyEntry } from "../member/apply-entry.ts";
import { restartRevision } from "../member/restart-revision.ts";
import { MEMBER } from "../storage/data-directory.ts";
import { DataDirectoryError } from "../storage/disk/errors.ts";
import { nodeDisk } from "../storage/disk/node-disk.ts";
import { writeSmallFile } from "../storage/disk/small-file.ts";
import type { OfflineMember } from "./offline-member.ts";

const NO_BYTES = new Uint8Array(0);

/**
 * A recovered cluster keeps its id, so the SDK recognises it by a Raft term that has grown by more than a million, and ends its
 * sessions. The other members may have reached later terms than this one knows.
 */
const TERMS_SKIPPED = 2_000_000;

/**
 * Exists while the log and the state are changed, which takes two writes. A member that started between them would be alone, but
 * would not have skipped any revisions.
 */
const UNFINISHED = "recovery-unfinished";

/** Whether {@link goAlone} was interrupted in this data directory. */
export async function isRecoveryUnfinished(path: string): Promise<boolean> {
  // Opening the directory reports why it cannot be read.
  const names = await nodeDisk.list(`${path}/${MEMBER}`).catch((): string[] => []);
  return names.includes(UNFINISHED);
}

/** @throws DataDirectoryError if {@link goAlone} was interrupted in this data directory */
export async function checkRecoveryFinished(path: string): Promise<void> {
  if (!(await isRecoveryUnfinished(path))) return;
  const message = `the recovery of ${path} was not finished; run conclave recover --data-dir ${path} again`;
  throw new DataDirectoryError("DAMAGED", message);
}

/**
 * Removes all other members in the log of this one, so that it is a majority by itself from its next start on. All that it has is kept,
 * also what it cannot know to be committed: clients may have been told that it is. What the others had besides is lost, so revisions go on
 * far above.
 * @param path its data directory
 * @throws DataDirectoryError if it has nothing to go on with
 */
export async function goAlone(member: OfflineMember, path: string): Promise<void> {
  const { identity, storage, machine, others } = member;
  const { hardState, entries, floor, lostTail } = storage.recovered;
  const self = identity.memberId;
  const last = entries.at(-1) ?? floor;
  if (last === null || last.index === 0) {
    throw new DataDirectoryError(
      "DAMAGED",
      "this data directory contains no data yet: use the directory of another member",
    );
  }
  if (machine.removedMembers().has(self)) {
    throw new DataDirectoryError(
      "OTHER_CLUSTER",
      "this member was removed from its cluster: use the data directory of another member",
    );
  }
  const term = Math.max(hardState?.term ?? 0, last.term) + TERMS_SKIPPED;
  const changes: Entry[] = [];
  let membership = member.membership;
  const change = (type: "promote" | "remove", id: bigint): void => {
    const changed = changedMembership(membership, { type, id });
    if (typeof changed === "string")
      throw new Error(`cannot ${type} member ${id.toString(16)}: ${changed}`);
    membership = changed;
    const data = encodeMembershipEntry({ change: type, id, membership, context: NO_BYTES });
    changes.push({ index: last.index + changes.length + 1, term, kind: "membership", data });
  };
  if (membership.learners.includes(self)) change("promote", self);
  for (const id of [...others.keys()]) change("remove", id);
  const batch = {
    entries: changes,
    hardState: { term, vote: self, commit: hardState?.commit ?? 0 },
    ...(lostTail === null ? {} : { lostTail: null }),
  };
  const directory = `${path}/${MEMBER}`;
  await writeSmallFile(nodeDisk, directory, UNFINISHED, "run conclave recover again\n");
  const written = new Promise<void>((resolve) => storage.wal.append(batch, resolve));
  await Promise.race([written, member.failed]);
  for (const entry of changes) applyEntry(machine, entry, { onResult() {} });
  machine.skipRevisions(restartRevision(machine.revision, Date.now()) - machine.revision);
  storage.store.seal(machine.appliedIndex);
  await Promise.race([storage.store.sync(), member.failed]);
  // Members that come later have to be sent this state: the entries before it do not lead there.
  const mark = { index: machine.appliedIndex, term: (changes.at(-1) ?? last).term, membership };
  await Promise.race([storage.wal.release(mark), member.failed]);
  await nodeDisk.remove(`${directory}/${UNFINISHED}`);
  await nodeDisk.syncDirectory(directory);
}
