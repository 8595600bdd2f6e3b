import type {
  Entry,
  HardState,
  LogIndex,
  MemberId,
  Membership,
  Message,
  SnapshotMark,
  Term,
} from "./message.ts";

/**
 * A member's role. `learner` covers every member that cannot start elections: non-voters, and members whose log is recovering (see
 * recovery.ts).
 */
export type Role = "follower" | "pre-candidate" | "candidate" | "leader" | "learner";

/** A confirmed read. Serve it once `index` is applied locally. */
export interface ReadState {
  readonly readId: number;
  readonly index: LogIndex;
}

/**
 * The work that the caller must do, returned by `raft.takeReady()`. The next Ready may be taken before this one is durable, but they must
 * become durable in order.
 */
export interface Ready {
  /** Passed to `raft.onDurable` when `hardState` and `entries` (and everything before them) are on disk. */
  readonly sequence: number;
  /**
   * Null unless the term or vote changed, or the commit index changed and the log is written anyway. A new commit index alone does not
   * justify a write.
   */
  readonly hardState: HardState | null;
  /** Entries to write. They may start at or below an index that was already written, and then replace the old tail. */
  readonly entries: readonly Entry[];
  /**
   * A snapshot that replaces the whole log and state; usually null. Install it before writing `entries`. `onDurable` for this sequence also
   * marks its index as applied.
   */
  readonly snapshot: SnapshotMark | null;
  /**
   * True once a damaged log again contains every entry that this member may have acknowledged. Persist this together with `entries`, for
   * the next boot.
   */
  readonly isRecovered: boolean;
  /** May be sent immediately. */
  readonly messages: readonly Message[];
  /** May be sent only once this Ready is durable: votes, append acknowledgements, and all messages of a term that is not durable yet. */
  readonly durableMessages: readonly Message[];
  /** Entries that are committed and locally durable, in order, each exactly once. Apply them, then call `raft.onApplied`. */
  readonly committed: readonly Entry[];
  readonly reads: readonly ReadState[];
  /** Reads that must be refused, because leadership was lost or the leader is unknown. */
  readonly refusedReads: readonly number[];
  /** Role, leader or term changed since the last Ready. */
  readonly roleChange: {
    readonly role: Role;
    readonly leader: MemberId;
    readonly term: Term;
  } | null;
  /**
   * Set if the membership changed since the last Ready. A change takes effect when its entry is appended, so it may be reported before it
   * is committed, and is reverted if the entry is truncated.
   */
  readonly membership: Membership | null;
}

/** The output of the handlers since the last Ready. Every `takeReady` empties it, so it holds at most one turn's output. */
export class Outbox {
  messages: Message[] = [];
  durableMessages: Message[] = [];
  reads: ReadState[] = [];
  refusedReads: number[] = [];
  snapshot: SnapshotMark | null = null;
  isRecovered = false;

  get isEmpty(): boolean {
    return (
      this.messages.length === 0 &&
      this.durableMessages.length === 0 &&
      this.reads.length === 0 &&
      this.refusedReads.length === 0 &&
      this.snapshot === null &&
      !this.isRecovered
    );
  }
}
