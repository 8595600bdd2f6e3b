import { Status } from "@conclave/base";
import type { LogIndex, MemberId, Term } from "@conclave/raft";
import { type BootRecord, recordFields, recordOf } from "../storage/boot-record.ts";
import { isHexId, type KnownMember, knownMembers } from "../storage/member-profile.ts";

/**
 * The peer protocol, which uses the same gRPC transport as clients. Calls carry the headers below,
 * and the receiver rejects a wrong cluster or member id with a descriptive error. Every message
 * ends with a checksum (peer-frame.ts).
 */
export const PeerPath = {
  /** Kept open. Each request is one encoded Raft message. Each response is a keep-alive: see {@link LINK_KEEP_ALIVE_MS}. */
  link: "/conclave.Peer/Link",
  /** Unary, sent first: identifies the caller's data directory and start. FAILED_PRECONDITION: the caller is rejected. */
  introduce: "/conclave.Peer/Introduce",
  /** Unary: a term and the data of one log entry for its leader to propose. OK: it is in the leader's log. */
  forward: "/conclave.Peer/Forward",
  /** Unary: renews a lease and returns its TTL. Sent only to the caller's current leader, which counts the call as a confirmation. */
  leaseRenew: "/conclave.Peer/LeaseRenew",
  /**
   * Unary: like `leaseRenew` for several leases. Returns a number for each: its TTL, or one of the
   * outcomes in renewal-batch.ts.
   */
  leaseRenewBatch: "/conclave.Peer/LeaseRenewBatch",
  /** Unary: asks the leader for the remaining time of a lease. */
  leaseRemaining: "/conclave.Peer/LeaseRemaining",
  /** Unary: a lease id. The response is the `conclave-process` header that the member has seen for that lease, or empty. */
  leaseProcess: "/conclave.Peer/LeaseProcess",
  /** Client-streaming: an install-snapshot message, then the records of the state. OK: it is stored. */
  snapshot: "/conclave.Peer/Snapshot",
  /**
   * Unary. The request is empty, or an index at which the receiver's state was confirmed. Returns pairs of an index and the state's digest
   * at that index. A negative index -N means that the state was copied at N and is unconfirmed.
   */
  checkpoints: "/conclave.Peer/Checkpoints",
  /** Unary: asks the leader to send its state through `state`, at the given index or later. OK: it is being sent. */
  stateWanted: "/conclave.Peer/StateWanted",
  /** Like `snapshot`, in response to `stateWanted`. Bypasses the Raft core. */
  state: "/conclave.Peer/State",
  /** Unary: asks the leader to make a membership change. Returns the outcome. */
  changeMembership: "/conclave.Peer/ChangeMembership",
  /** Unary, called by a joining process that has no id yet. Returns the members. */
  describeCluster: "/conclave.Peer/DescribeCluster",
  /** Unary, called by a process that lost a member's data: replaces that member. Responds like `changeMembership`. */
  replaceMember: "/conclave.Peer/ReplaceMember",
  /**
   * Unary, with the applied index of a member that applies nothing. OK: a new entry was applied.
   */
  probe: "/conclave.Peer/Probe",
  /**
   * Unary, with an empty request. Measures the round trip, and keeps idle connections busy. Returns
   * the wall clock.
   */
  ping: "/conclave.Peer/Ping",
} as const;

export const PeerHeader = {
  clusterId: "conclave-cluster-id",
  /** The identity of the caller's cluster, once it has one. */
  identity: "conclave-identity",
  /** Present if that identity may be damaged, and an earlier start knew the receiver. */
  unverifiedIdentity: "conclave-identity-unverified",
  from: "conclave-from",
  to: "conclave-to",
  version: "conclave-peer-version",
  /** The caller's stored and configured peer URLs, comma-separated. */
  peerUrls: "conclave-peer-urls",
  /** The nonce of the caller's BootRecord, if it has one. */
  boot: "conclave-boot",
  /** The highest version of a command batch that the caller reads. */
  batchVersion: "conclave-batch-version",
} as const;

/** Maximum number of peer URLs accepted from one caller. */
export const PEER_URLS_MAX = 16;

/** Incremented when the meaning of a message changes. Members with different versions reject each other. */
export const PEER_PROTOCOL_VERSION = "2";

/**
 * The oldest release that may be in one cluster with this one, and the batch version that it
 * announces. Members do not state their release, so only a lower batch version shows an older one.
 */
export const OLDEST_PEER = { release: "1.1.0", batchVersion: 6 } as const;

/**
 * Interval between the keep-alives that a member sends on each incoming link. They travel against the direction of the data, so unlike a
 * ping they never wait behind appends or a snapshot. Milliseconds.
 *
 * A keep-alive is empty, or one byte if the connection has stalled: it has received nothing for two ping intervals. TCP retransmits each
 * direction on its own schedule, so after an outage the keep-alives can resume long before the data.
 */
export const LINK_KEEP_ALIVE_MS = 250;

/** Interval between pings to a peer. Count of keep-alive intervals. */
export const PING_INTERVALS = 4;

/** The status with which a removed member is rejected. Used for nothing else. */
export const REMOVED_STATUS = Status.NOT_FOUND;

/** Formats an id as up to 16 hexadecimal digits, like etcdctl. */
export function formatId(id: bigint): string {
  return BigInt.asUintN(64, id).toString(16);
}

/** @returns null unless `text` is 1 to 16 hexadecimal digits. */
export function parseId(text: string | undefined): bigint | null {
  if (text === undefined || !/^[0-9a-f]{1,16}$/.test(text)) return null;
  return BigInt(`0x${text}`);
}

/** The offset of the data in a forwarded batch. */
export const FORWARD_DATA_AT = 8;

/** The term as a big-endian double, then the data, then `spareBytes` for the caller to fill. */
export function encodeForward(term: number, entryData: Uint8Array, spareBytes = 0): Uint8Array {
  const bytes = Buffer.allocUnsafe(FORWARD_DATA_AT + entryData.length + spareBytes);
  bytes.writeDoubleBE(term, 0);
  bytes.set(entryData, FORWARD_DATA_AT);
  return bytes;
}

/** The data is a view of `bytes`. @returns null if the message is truncated */
export function decodeForward(
  bytes: Uint8Array,
): { readonly term: number; readonly entryData: Uint8Array } | null {
  if (bytes.length < FORWARD_DATA_AT) return null;
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  return { term: view.getFloat64(0), entryData: bytes.subarray(FORWARD_DATA_AT) };
}

/** A member's description of itself, sent before it takes part. */
export interface IntroductionRequest extends BootRecord {
  /** The end of its log on disk; null if the member is already running or its log is recovering. */
  readonly log: { readonly term: Term; readonly lastIndex: LogIndex } | null;
}

export function encodeIntroductionRequest(request: IntroductionRequest): Uint8Array {
  return Buffer.from(JSON.stringify({ ...recordFields(request), log: request.log }));
}

/** @returns null if the request is malformed */
export function decodeIntroductionRequest(bytes: Uint8Array): IntroductionRequest | null {
  try {
    const value: unknown = JSON.parse(Buffer.from(bytes).toString());
    const boot = recordOf(value);
    const { log } = value as { log: unknown };
    if (boot === null) return null;
    if (log === null) return { ...boot, log };
    const { term, lastIndex } = log as { term: unknown; lastIndex: unknown };
    if (!Number.isSafeInteger(term) || !Number.isSafeInteger(lastIndex)) return null;
    return { ...boot, log: { term: Number(term), lastIndex: Number(lastIndex) } };
  } catch {
    return null;
  }
}

/** The description of a cluster that a joining process receives. */
export interface ClusterDescription {
  readonly clusterId: bigint;
  /** The initial members, which the log does not record. */
  readonly founders: readonly KnownMember[];
  /** The current members according to the responder. A name is empty until its member has started. */
  readonly members: readonly KnownMember[];
  /** The members that do not vote. Absent if there are none, and from 2.0.0 and earlier. */
  readonly learners?: readonly MemberId[];
}

interface DescriptionFields {
  readonly clusterId?: unknown;
  readonly founders?: unknown;
  readonly members?: unknown;
  readonly learners?: unknown;
}

export function encodeClusterDescription(description: ClusterDescription): Uint8Array {
  const { clusterId, founders, members, learners } = description;
  const listOf = (list: readonly KnownMember[]) =>
    list.map(({ id, name, peerUrls }) => ({ id: id.toString(16), name, peerUrls }));
  const fields = {
    clusterId: clusterId.toString(16),
    founders: listOf(founders),
    members: listOf(members),
    learners: learners?.map((id) => id.toString(16)),
  };
  return Buffer.from(JSON.stringify(fields));
}

/** @returns null if the description is malformed */
export function decodeClusterDescription(bytes: Uint8Array): ClusterDescription | null {
  let fields: unknown;
  try {
    fields = JSON.parse(Buffer.from(bytes).toString());
  } catch {
    return null;
  }
  if (typeof fields !== "object" || fields === null) return null;
  const { clusterId, learners, ...lists }: DescriptionFields = { ...fields };
  const founders = knownMembers(lists.founders);
  const members = knownMembers(lists.members);
  if (!isHexId(clusterId) || founders === null || members === null) return null;
  const description = { clusterId: BigInt(`0x${clusterId}`), founders, members };
  if (learners === undefined) return description;
  if (!Array.isArray(learners) || !learners.every(isHexId)) return null;
  return { ...description, learners: learners.map((id) => BigInt(`0x${id}`)) };
}

const ID_BYTES = 8;

/** The response to an accepted introduction: the ids of the removed members, eight bytes each. */
export function encodeIntroductionAnswer(removed: ReadonlySet<MemberId>): Uint8Array {
  const bytes = Buffer.alloc(ID_BYTES * removed.size);
  let at = 0;
  for (const id of removed) at = bytes.writeBigUInt64BE(id, at);
  return bytes;
}

/** Ignores a trailing partial id. */
export function decodeIntroductionAnswer(bytes: Uint8Array): readonly MemberId[] {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  const removed: MemberId[] = [];
  for (let at = 0; at + ID_BYTES <= bytes.length; at += ID_BYTES)
    removed.push(view.getBigUint64(at));
  return removed;
}
