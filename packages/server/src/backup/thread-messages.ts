import type { HeldFiles } from "../storage/state/held-records.ts";
import type { StateSnapshot } from "../storage/state/state-store.ts";
import type { StateFacts } from "./etcd-file.ts";
import type { BackupEnd } from "./snapshot-survey.ts";

/** The input of a backup. */
export interface BackupSource {
  readonly state: Pick<StateSnapshot, "appliedIndex" | "applied">;
  readonly files: HeldFiles;
  readonly facts: StateFacts;
}

/** The task of a backup thread. */
export type BackupTask =
  /** Reports the file size (0 if unknown) and writes the file to a ring. Reports 0 to wake the reader, and null at the end. */
  | { readonly kind: "send"; readonly source: BackupSource; readonly ring: SharedArrayBuffer }
  /** Writes and verifies a file. Reports progress, then its `BackupEnd`. */
  | {
      readonly kind: "save";
      readonly source: BackupSource;
      readonly path: string;
      readonly floorBytes: number;
    }
  /** Verifies a file and reports its `BackupEnd`. */
  | { readonly kind: "check"; readonly path: string }
  /** Reports the labels of all files in one message. */
  | { readonly kind: "label"; readonly paths: readonly string[] };

export type SendReport = number | null;
export type SaveReport = SaveProgress | BackupEnd;

export interface SaveProgress {
  readonly writtenBytes: number;
  /** Null if unknown in advance. */
  readonly ofBytes: number | null;
}
