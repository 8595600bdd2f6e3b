import type { Clock, Prng } from "@conclave/base";
import type { MemberId, RaftConfig } from "@conclave/raft";
import type { HistoryRetention } from "../config/options.ts";
import type { Logger } from "../observe/logger.ts";
import type { Dial } from "../peer/peer-transport.ts";
import type { KnownMember } from "../storage/identity.ts";
import type { MemberStorage } from "../storage/recovery.ts";
import type { AlarmMark, BallastKeeper, DiskSpace } from "./disk-space.ts";
import type { LogLimits } from "./log-keeper.ts";

export interface MemberOptions {
  readonly id: MemberId;
  readonly clusterId: bigint;
  readonly name: string;
  /** Published to the others once there is a leader. */
  readonly clientUrls: readonly string[];
  /** Where the others reach it. */
  readonly peerUrls: readonly string[];
  /** Who formed the cluster, the same on all members. Who came later, the log tells. */
  readonly founders: readonly KnownMember[];
  /** `--initial-cluster-token`. The ids of founders derive from it, except in a restored cluster. */
  readonly clusterToken?: string;
  /** Of a member that was added: who the members were then. They tell it if it is removed before it was sent anything. */
  readonly contacts?: readonly KnownMember[];
  /** Changes of the membership that would lose the quorum are refused. */
  readonly strictReconfigCheck: boolean;
  readonly maxLearners: number;
  readonly storage: MemberStorage;
  /** How to reach the other members. `onRefused` is to be called whenever nobody listens at a member's address. */
  readonly dial: Dial;
  readonly clock: Clock;
  readonly prng: Prng;
  /** Runs a callback at the end of this turn of the event loop. */
  readonly defer: (callback: () => void) => void;
  readonly logger: Logger;
  readonly heartbeatIntervalMs: number;
  readonly electionTimeoutMs: number;
  readonly preVote: boolean;
  /** Limits of consensus that differ from its usual ones. */
  readonly raft?: Partial<RaftConfig>;
  readonly snapshotCount: number;
  /** How much of the log is kept besides. Default: {@link DEFAULT_LOG_LIMITS}. */
  readonly logLimits?: LogLimits;
  readonly quotaBytes: number;
  /** What automatic compactions leave. Default: as much as the quota has room for. */
  readonly historyRetention?: HistoryRetention;
  /** Memory for the pairs read and written last. Default: as the state machine has it. Bytes. */
  readonly valueCacheBytesMax?: number;
  /** What is left on the file system of the data directory. Absent: nobody looks. */
  readonly diskSpace?: () => Promise<DiskSpace>;
  /** Outlives the process. Default: it does not. */
  readonly diskAlarmMark?: AlarmMark;
  /** Room for a full disk. Default: none. */
  readonly ballast?: BallastKeeper;
  readonly watchProgressIntervalMs: number;
  /** A watcher whose events of one revision are larger is cancelled. Bytes. Default: no limit. */
  readonly watchResponseBytesMax?: number;
  /** A request that takes longer is logged. Milliseconds. Default 100. */
  readonly slowRequestMs?: number;
  /** The member cannot go on: its log or state cannot be written, or contradicts itself. */
  readonly onFatal: (error: Error) => void;
  /** The member is none any more: it is to be stopped. */
  readonly onRemoved: (error: Error) => void;
}
