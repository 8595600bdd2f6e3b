import type { BackupEndInit, BackupEnd as BackupEndMessage } from "@conclave/wire";
import type { BackupEnd } from "./snapshot-survey.ts";

/** Decodes a client's description of its latest backup. */
export function backupEndOf(message: BackupEndMessage): BackupEnd {
  const { clusterId, revision, digest, lastMain, lastSub, lastHash } = message;
  return {
    clusterId,
    revision,
    digest: Buffer.from(digest).toString("hex"),
    last: lastMain === 0 ? null : { main: lastMain, sub: lastSub, hash: lastHash | 0 },
  };
}

export function backupEndMessage({ clusterId, revision, digest, last }: BackupEnd): BackupEndInit {
  return {
    clusterId: clusterId ?? 0n,
    revision,
    digest: Buffer.from(digest, "hex"),
    ...(last && { lastMain: last.main, lastSub: last.sub, lastHash: last.hash >>> 0 }),
  };
}
