import { isError } from "@conclave/base";

/** A write or sync failed. Further writes are refused, because the disk's contents are unknown and fsync cannot be retried. */
export class StorageFailure extends Error {
  override readonly name = "StorageFailure";
}

/** The log on disk is inconsistent. It is left unchanged and never silently truncated: repair needs a peer or an operator. */
export class WalCorruption extends Error {
  override readonly name = "WalCorruption";
  readonly file: string;
  /** Offset of the first damaged range in the file. Bytes. */
  readonly offset: number;
  /** Entries after this index are missing or unreliable. */
  readonly lastGoodIndex: number;

  constructor(file: string, offset: number, lastGoodIndex: number, reason: string) {
    super(
      `write-ahead log damaged: ${reason} (file ${file}, offset ${offset}, after index ${lastGoodIndex})`,
    );
    this.file = file;
    this.offset = offset;
    this.lastGoodIndex = lastGoodIndex;
  }
}

/** The log is intact, but belongs to another cluster or member, or was written by a newer version. */
export class WalMismatch extends Error {
  override readonly name = "WalMismatch";
  readonly reason: "newer-format" | "other-member";

  constructor(reason: "newer-format" | "other-member", message: string) {
    super(message);
    this.reason = reason;
  }
}

/** The state store lost a durable write. It is left unchanged. */
export class StateCorruption extends Error {
  override readonly name = "StateCorruption";
}

/** The records of the state can be read, but are not those that were written. */
export class DigestMismatch extends StateCorruption {}

/** Why a data directory cannot be used. */
export type DataDirectoryErrorCode =
  /** The directory is not empty, and contains no Conclave data. */
  | "FOREIGN"
  /** The directory contains etcd data. */
  | "ETCD_DATA"
  /** The directory cannot be created, read or written. */
  | "UNWRITABLE"
  /** The directory is writable by other users, or owned by another user. */
  | "EXPOSED"
  /** Another process is using the directory. */
  | "LOCKED"
  /** The data was written by a newer version. */
  | "NEWER_FORMAT"
  /** The directory lacks data that the member's backups have. */
  | "OUTDATED"
  | "OTHER_CLUSTER"
  | "OTHER_MEMBER"
  /** The data is corrupt or inconsistent. */
  | "DAMAGED";

/** The data directory cannot be used. The message gives the reason in one line. Nothing on disk was changed. */
export class DataDirectoryError extends Error {
  override readonly name = "DataDirectoryError";
  readonly code: DataDirectoryErrorCode;

  constructor(code: DataDirectoryErrorCode, message: string, options?: ErrorOptions) {
    super(message, options);
    this.code = code;
  }
}

/** The `code` of a system error or LevelDB error. */
export function errorCode(error: unknown): unknown {
  return isError(error) && "code" in error ? error.code : undefined;
}

export function textOf(error: unknown): string {
  return isError(error) ? error.message : String(error);
}
