import type { TxnRequest } from "@conclave/wire";
import type { Change } from "./mvcc/changes.ts";
import type { CommandResult } from "./result.ts";

export interface ApplyObserver {
  /** Called for each command, in order. The result of a put is valid only during the call. */
  onResult(origin: number, sequence: number, result: CommandResult): void;
  /**
   * Whether a local client waits for the commands of `origin`. If not, `onResult` is not called and the commands' reads are skipped.
   * Default: true.
   */
  wantsResults?(origin: number): boolean;
}

/** What made a write: a put or a delete request, a transaction, or the end of a lease. */
export type WriteCause = "request" | TxnRequest | "revoked" | "exited" | "expired";

/** Notified of every key change as it is applied, without the cost of a watch. Must not throw or modify the state. */
export interface KeyObserver {
  /** @param cause valid only during the call */
  onChange(change: Change, cause: WriteCause): void;
  /** The state is being replaced. The resulting changes are not reported. */
  onReset(): void;
}
