import { closeSync, fdatasyncSync, fsyncSync, openSync, readSync, writeFileSync } from "node:fs";
import type { EtcdFile } from "./etcd-file.ts";
import { INCREMENT_MARK } from "./increment-file.ts";
import { SnapshotFile } from "./snapshot-file.ts";
import { type BackupEnd, findEnd } from "./snapshot-survey.ts";
import type { SaveProgress } from "./thread-messages.ts";

/** Sync interval. Hundreds of megabytes of dirty pages would delay writes to the log. Bytes. */
const SYNC_BYTES = 4 * 1024 * 1024;
const PROGRESS_INTERVAL_MS = 5_000;

/** Writes a backup and reads it back to verify it. Blocking; call it on a worker thread. @throws SnapshotDamage, or a system error */
export async function writeFile(
  { pieces, sizeBytes: ofBytes }: EtcdFile,
  path: string,
  onProgress: (progress: SaveProgress) => void,
): Promise<BackupEnd> {
  const descriptor = openSync(path, "w", 0o600); // contains all keys
  try {
    let [writtenBytes, unsyncedBytes, reportedMs] = [0, 0, performance.now()];
    for await (const piece of pieces) {
      writeFileSync(descriptor, piece);
      writtenBytes += piece.length;
      unsyncedBytes += piece.length;
      if (unsyncedBytes >= SYNC_BYTES) {
        fdatasyncSync(descriptor);
        unsyncedBytes = 0;
      }
      if (performance.now() - reportedMs < PROGRESS_INTERVAL_MS) continue;
      reportedMs = performance.now();
      onProgress({ writtenBytes, ofBytes });
    }
    fsyncSync(descriptor);
  } finally {
    closeSync(descriptor);
  }
  return checkFile(path);
}

/** @throws SnapshotDamage, or a system error */
export function checkFile(path: string): BackupEnd {
  using file = new SnapshotFile(path, { skipsChecksum: false });
  return findEnd(file);
}

/** Whether a file is an incremental backup. */
export function isIncrement(path: string): boolean {
  const descriptor = openSync(path, "r");
  try {
    const start = Buffer.alloc(INCREMENT_MARK.length);
    return readSync(descriptor, start) === start.length && start.equals(INCREMENT_MARK);
  } finally {
    closeSync(descriptor);
  }
}
