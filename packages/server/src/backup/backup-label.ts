import { closeSync, fstatSync, openSync, readSync } from "node:fs";
import { originIn } from "./backup-origin.ts";
import { recordsOf } from "./backup-reader.ts";
import { BoltReader } from "./bolt-reader.ts";
import { CHECKSUM_BYTES } from "./etcd-file.ts";
import { Bucket, MetaKey, readMain } from "./etcd-records.ts";
import { INCREMENT_MARK, IncrementReader } from "./increment-file.ts";

/** What a backup says of itself, found without reading all of it. */
export interface BackupLabel {
  /** Null: it does not say. */
  readonly clusterId: bigint | null;
  /** Id of who wrote it on a schedule. Null: it does not say, as those of the first release. */
  readonly writer: string | null;
  /** The last one with a change; of an increment 0, for only its end tells. */
  readonly revision: number;
}

/** Blocks: for threads. @returns null if it is no backup, or cannot be read */
export function labelOf(path: string): BackupLabel | null {
  try {
    const descriptor = openSync(path, "r");
    try {
      return labelIn(descriptor);
    } finally {
      closeSync(descriptor);
    }
  } catch {
    return null;
  }
}

function labelIn(descriptor: number): BackupLabel {
  const read = (at: number, length: number): Buffer => {
    const target = Buffer.alloc(length);
    if (readSync(descriptor, target, 0, length, at) < length)
      throw new Error("the file is truncated");
    return target;
  };
  const file = { sizeBytes: fstatSync(descriptor).size - CHECKSUM_BYTES, read };
  const isIncrement = read(0, INCREMENT_MARK.length).equals(INCREMENT_MARK);
  const reader = isIncrement ? new IncrementReader(file) : new BoltReader(file);
  const meta = new Map(
    [...recordsOf(reader, Bucket.meta)].map(([key, value]) => [`${key}`, value] as const),
  );
  const last = reader instanceof BoltReader ? reader.lastKey(Bucket.key) : null;
  return {
    clusterId: originIn(meta)?.clusterId ?? null,
    writer: meta.get(MetaKey.writer)?.toString("hex") ?? null,
    revision: last === null ? 0 : readMain(last),
  };
}
