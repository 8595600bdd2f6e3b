import type { Clock } from "@conclave/base";
import type { LogIndex, MemberId, Message, Term } from "@conclave/raft";
import type { ServerStream, ServerStreamHandler } from "@conclave/rpc";
import type { Logger } from "../observe/logger.ts";
import type { OpenLinks } from "./open-links.ts";
import type { StateReport } from "./peer-bodies.ts";
import type { DamagedFrames } from "./peer-frame.ts";
import type { ClusterDescription, IntroductionRequest } from "./peer-protocol.ts";
import type { PeerTraffics } from "./peer-traffic.ts";

/** The metadata that a peer sends when it opens its link. */
export interface LinkCaller {
  /** Empty if missing or invalid. */
  readonly peerUrls: readonly string[];
  /** The nonce of its current start, or null. */
  readonly boot: bigint | null;
  /** The highest version of a command batch that it reads. */
  readonly batchVersion: number;
}

/** The parts of a member that serve peer requests. */
export interface PeerServiceMember {
  readonly id: MemberId;
  readonly clusterId: bigint;
  readonly clock: Clock;
  readonly peers: {
    /** Must be rate-limited, because a rejected peer retries ten times per second. */
    readonly logger: Logger;
    readonly damagedFrames: DamagedFrames;
    readonly openLinks: OpenLinks;
    readonly traffic: PeerTraffics;
    /** Removed members are rejected permanently. Unknown members are served, because the local log may be behind. */
    removedMembers(): ReadonlySet<MemberId>;
    /** The identity of this member's cluster, once it has one. */
    identity(): bigint | null;
    /** Whether damage can explain that this start of a peer states another identity. */
    toleratesOtherIdentity(from: MemberId, boot: bigint | null, isUnverified: boolean): boolean;
    /** An accepted peer opened its link. */
    onLink(from: MemberId, caller: LinkCaller): void;
    /** Whether the calls of this start of a peer may be served. */
    admits(from: MemberId, boot: bigint | null, hasIdentity: boolean): boolean;
    onMessage(message: Message, boot: bigint | null, hasIdentity: boolean): void;
    /** Resolves with null if the caller may take part, otherwise with the reason. Rejects if its start cannot be recorded. */
    checkIntroduction(
      from: MemberId,
      request: IntroductionRequest,
      batchVersion: number,
    ): Promise<string | null>;
    /** For a caller of another cluster: why it must stop, or null. */
    checkOutsider(
      from: MemberId,
      peerUrls: readonly string[],
      request: IntroductionRequest,
    ): string | null;
    readonly snapshots: {
      /** Receives a snapshot stream from an identified member. */
      accept(from: MemberId, stream: ServerStream): ServerStreamHandler;
      /** Receives a state that was requested to replace a damaged one. */
      acceptState(from: MemberId, stream: ServerStream): ServerStreamHandler;
    };
  };
  readonly consensus: {
    /** @returns whether this member leads `term` and has appended the batch */
    proposeForwarded(entryData: Uint8Array, term: Term): boolean;
  };
  readonly leases: {
    readonly processes: { headerOf(id: bigint): string };
    /** Responds with the lease's TTL in seconds, 0 if it does not exist, or null if this member is not the leader. */
    renewAsLeader(id: bigint, answer: (ttlSeconds: number | null) => void, from: MemberId): void;
    /** Remaining and granted TTL, in seconds; remaining is -1 if the lease does not exist; null: not leading. */
    remainingAsLeader(
      id: bigint,
      answer: (ttl: { readonly remaining: number; readonly granted: number } | null) => void,
    ): void;
  };
  readonly health: {
    /** Commits and applies a command that changes nothing, if this member is past that index. */
    onProbe(appliedIndex: LogIndex, onResult: (isApplied: boolean) => void): void;
    /** @returns whether this member is the leader and has started sending its state, at `indexMin` or later */
    sendState(to: MemberId, indexMin: LogIndex): boolean;
    readonly stateCheck: {
      report(): StateReport;
      /** The leader confirmed this member's state at an index. */
      onConfirmed(index: LogIndex): void;
    };
  };
  readonly membership: {
    describe(): ClusterDescription;
    /** As the leader, replaces a member that lost its data. See membership-rules.ts for the encoding. */
    onReplacement(body: Uint8Array, answer: (outcome: Uint8Array) => void): void;
    readonly changes: {
      /** As the leader, makes a forwarded change. See membership-rules.ts for the encoding. */
      onForwarded(body: Uint8Array, answer: (outcome: Uint8Array) => void): void;
    };
  };
}
