/** Raft's logical time (Raft 5.1). Safe integer; 0 before the first election. */
export type Term = number;

/** Position in the Raft log, as a safe integer. The first entry is 1 (Raft Figure 2), and 0 precedes it. */
export type LogIndex = number;

/** A member's 64-bit id. 0n means none. */
export type MemberId = bigint;

/**
 * A log entry. A `command` with empty data is a no-op, such as the one that starts a term (thesis 6.4). The log owns `data` once it is proposed, and it
 * must not be modified.
 */
export interface Entry {
  readonly term: Term;
  readonly index: LogIndex;
  readonly kind: "command" | "membership";
  readonly data: Uint8Array;
}

/** The term and index of a log's last entry. Logs are compared by term first (Raft 5.4.1). */
export interface LogPosition {
  readonly term: Term;
  readonly index: LogIndex;
}

/** The persistent state other than entries. It must be durable before any message that depends on it is sent. */
export interface HardState {
  readonly term: Term;
  /** The member voted for in `term`, or 0n. */
  readonly vote: MemberId;
  /** A hint that saves work after a restart. Never above the true commit index. */
  readonly commit: LogIndex;
}

/** The voters and learners in effect at some index, sorted by id. */
export interface Membership {
  readonly voters: readonly MemberId[];
  readonly learners: readonly MemberId[];
}

/** The position and membership of a snapshot. The driver manages its content. */
export interface SnapshotMark {
  readonly index: LogIndex;
  readonly term: Term;
  readonly membership: Membership;
}

interface Envelope {
  readonly from: MemberId;
  readonly to: MemberId;
  readonly term: Term;
}

/** Every message that members exchange. `type` selects the handler in the `[role][type]` table. */
export type Message =
  | (Envelope & {
      readonly type: "append";
      readonly previousIndex: LogIndex;
      readonly previousTerm: Term;
      readonly entries: readonly Entry[];
      readonly commit: LogIndex;
    })
  | (Envelope & {
      readonly type: "append-response";
      /** Accepted: the highest index known to match. Rejected: the `previousIndex` that was refused. */
      readonly index: LogIndex;
      readonly rejected: boolean;
      /** Where the leader should look next when rejected (thesis 3.3, conflict term skipping). */
      readonly hintIndex: LogIndex;
      readonly hintTerm: Term;
    })
  | (Envelope & {
      readonly type: "heartbeat";
      readonly commit: LogIndex;
      /** The latest read round. Increases within a term and is never reused. */
      readonly readSequence: number;
    })
  | (Envelope & { readonly type: "heartbeat-response"; readonly readSequence: number })
  | (Envelope & {
      readonly type: "pre-vote" | "vote";
      readonly lastIndex: LogIndex;
      readonly lastTerm: Term;
      /** Set for a leadership transfer (thesis 3.10), which overrides the leader lease. */
      readonly isTransfer: boolean;
    })
  | (Envelope & { readonly type: "pre-vote-response" | "vote-response"; readonly granted: boolean })
  | (Envelope & { readonly type: "install-snapshot"; readonly snapshot: SnapshotMark })
  | (Envelope & { readonly type: "timeout-now" })
  | (Envelope & {
      readonly type: "log-lost";
      /** Identifies the boot that detected the loss. Earlier acknowledgements no longer count. */
      readonly recoveryId: number;
      /** The index up to which the log has been verified against the leader's since that boot. */
      readonly verifiedIndex: LogIndex;
      /** The end of the sender's log, where the leader's next probe starts. */
      readonly lastIndex: LogIndex;
    })
  | (Envelope & {
      readonly type: "log-lost-response";
      readonly recoveryId: number;
      /** The leader's last index when it first learned of this loss: an upper bound of what it had sent to that member. */
      readonly lastIndex: LogIndex;
    })
  | (Envelope & { readonly type: "read-index"; readonly readId: number })
  | (Envelope & {
      readonly type: "read-index-response";
      readonly readId: number;
      /** -1 if the sender refuses the read. */
      readonly index: LogIndex;
    });

export type MessageType = Message["type"];

/** The message of one type. */
export type MessageOf<T extends MessageType> = Message & { readonly type: T };
