import { revisionKey, type StateMachine } from "@conclave/state-machine";
import { type DurableStateStore, RESERVED_KEYS } from "../storage/state/state-store.ts";
import type { DiskSpace } from "./disk-space.ts";

const MIB = 1024 * 1024;
/** How much of the state is rewritten at a time. Bytes. */
const PIECE_BYTES = 16 * MIB;
/** Size of one LevelDB compaction: a table of deletions, and up to ten tables that it overlaps. Bytes. */
const MERGE_BYTES = 96 * MIB;

/**
 * Frees the disk space of deleted records, one key range at a time. LevelDB rewrites a range before it deletes the old files.
 * @returns an error message if there is too little free space, otherwise null
 */
export async function defragment(
  store: DurableStateStore,
  machine: StateMachine,
  diskSpace: (() => Promise<DiskSpace>) | null,
): Promise<string | null> {
  const sizeBytes = Math.max(await store.sizeBytes(), machine.sizeBytes, 1);
  const pieces = Math.ceil(sizeBytes / PIECE_BYTES);
  const cutAt = (nth: number): string => {
    if (nth === 0) return "";
    return nth === pieces
      ? RESERVED_KEYS
      : revisionKey(Math.floor((machine.revision * nth) / pieces), 0);
  };
  for (let nth = 0; nth < pieces; nth += 1) {
    const space = await diskSpace?.();
    const neededBytes = machine.sizeBytes * Math.min(1, MERGE_BYTES / sizeBytes);
    if (space !== undefined && space.availableBytes < neededBytes) {
      const [needed, left] = [neededBytes, space.availableBytes].map((bytes) =>
        Math.ceil(bytes / MIB),
      );
      return `defragmentation may need ${needed} MiB of disk space, but only ${left} MiB are free`;
    }
    await store.compactRange(cutAt(nth), cutAt(nth + 1));
  }
  return null;
}
