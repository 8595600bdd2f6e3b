/** The settings of one member. All members of a cluster should use the same values, although safety does not depend on it. */
export interface RaftConfig {
  /**
   * Ticks without contact from a leader before an election starts. Each timeout is in (electionTicks, 2 * electionTicks] (Raft
   * 5.2). Also the duration of the leader lease, during which votes are refused, and the time limit of a leadership transfer. Default 10.
   */
  readonly electionTicks: number;
  /** Ticks between heartbeats. Default 1. */
  readonly heartbeatTicks: number;
  /** Runs a pre-vote before incrementing the term, so that a rejoining member does not disrupt the cluster (thesis 9.6). */
  readonly preVote: boolean;
  /**
   * A leader steps down after electionTicks without contact from a quorum, and a member with an active leader ignores vote requests (thesis
   * 6.2, 4.2.3).
   */
  readonly checkQuorum: boolean;
  /** Bytes of entries per append message. A larger entry is sent alone. Default 1 MiB. */
  readonly appendBytesMax: number;
  /**
   * Number of in-flight appends to a follower above which small appends are batched. This many are still sent per tick, so a batch waits at
   * most one tick. Default 2.
   */
  readonly smallAppendsMax: number;
  /** In-flight append messages per follower. Default 256. */
  readonly inflightMessagesMax: number;
  /** In-flight entry bytes per follower. The last message sent may exceed the limit. Default 16 MiB. */
  readonly inflightBytesMax: number;
  /** Uncommitted bytes above which the leader refuses proposals. Default 64 MiB. */
  readonly uncommittedBytesMax: number;
  /** Bytes of entries in one `Ready.committed`. The rest follows in the next Ready. Default 16 MiB. */
  readonly committedBytesMax: number;
  /** Number of reads awaiting confirmation of leadership above which reads are refused. Default 65,536. */
  readonly pendingReadsMax: number;
}

export const DEFAULT_RAFT_CONFIG: RaftConfig = {
  electionTicks: 10,
  heartbeatTicks: 1,
  preVote: true,
  checkQuorum: true,
  appendBytesMax: 1 << 20,
  smallAppendsMax: 2,
  inflightMessagesMax: 256,
  inflightBytesMax: 16 << 20,
  uncommittedBytesMax: 64 << 20,
  committedBytesMax: 16 << 20,
  pendingReadsMax: 1 << 16,
};

/**
 * Applies the defaults.
 * @throws RangeError that names the invalid field.
 */
export function raftConfig(config: Partial<RaftConfig>): RaftConfig {
  const whole: RaftConfig = { ...DEFAULT_RAFT_CONFIG, ...config };
  for (const [name, value] of Object.entries(whole)) {
    if (typeof value === "boolean") continue;
    if (!Number.isSafeInteger(value) || value < 1) {
      throw new RangeError(`raft config: ${name} must be a positive integer; received ${value}`);
    }
  }
  if (whole.electionTicks <= whole.heartbeatTicks) {
    throw new RangeError("raft config: electionTicks must exceed heartbeatTicks");
  }
  return whole;
}
