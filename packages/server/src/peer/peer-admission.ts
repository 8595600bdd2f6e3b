/** Decides from the metadata of a call whether its caller is a member that may be served. */
import { Status, type StatusCode } from "@conclave/base";
import type { MemberId } from "@conclave/raft";
import type { Metadata, UnaryCall } from "@conclave/rpc";
import { isPeerUrl } from "../config/values.ts";
import { removalText } from "./open-links.ts";
import { openFrame } from "./peer-frame.ts";
import {
  decodeIntroductionRequest,
  formatId,
  OLDEST_PEER,
  PEER_PROTOCOL_VERSION,
  PEER_URLS_MAX,
  PeerHeader,
  PeerPath,
  parseId,
  REMOVED_STATUS,
} from "./peer-protocol.ts";
import type { PeerServiceMember } from "./peer-service-member.ts";

/** Why a caller is not served. */
export interface Refusal {
  readonly code: StatusCode;
  readonly reason: string;
}

const CLUSTER_MISMATCH_REMEDY =
  "start all members of a new cluster with the same --initial-cluster, and after a restore from the same backup file; to join an existing cluster, add the member there first, then start it with --initial-cluster-state existing and an empty data directory";

/** Like an introduction, these need no approval. The messages of a link are checked one by one. */
const OPEN_PATHS: ReadonlySet<string> = new Set([PeerPath.ping, PeerPath.link]);

/** The status tells the caller that its call had no effect. */
const NOT_APPROVED: Refusal = {
  code: Status.FAILED_PRECONDITION,
  reason: "the two members have not approved each other's start",
};

/** At an introduction, the status stops the caller, which keeps its data. */
function tooOld(from: MemberId): Refusal {
  const { release } = OLDEST_PEER;
  return {
    code: Status.FAILED_PRECONDITION,
    reason: `member ${formatId(from)} runs a release before ${release}, which cannot be in one cluster with a release after ${release}: upgrade all members to ${release} first, with the same data directories`,
  };
}

/** @returns the id of the caller of a method, or why it is not served */
export function admitPeer(
  path: string,
  metadata: Metadata,
  member: PeerServiceMember,
): MemberId | Refusal {
  const { peers } = member;
  const from = identifyPeer(metadata, member);
  if (typeof from === "object") return from;
  // On every path, because a member that is already running does not introduce itself again.
  if (statedBatchVersion(metadata) < OLDEST_PEER.batchVersion) return tooOld(from);
  // The answer to an introduction stops a member that has lost its data.
  if (path === PeerPath.introduce) return from;
  const identity = identityOf(metadata);
  const refusal = foreignRefusal(from, identity, metadata, peers);
  if (refusal !== null) return refusal;
  return OPEN_PATHS.has(path) || peers.admits(from, bootOf(metadata), identity !== null)
    ? from
    : NOT_APPROVED;
}

/** @returns the caller's id, or why it is not served. */
function identifyPeer(metadata: Metadata, member: PeerServiceMember): MemberId | Refusal {
  const denied = (reason: string): Refusal => ({ code: Status.PERMISSION_DENIED, reason });
  const from = parseId(metadata.get(PeerHeader.from));
  if (from === null || from === 0n) return denied("the caller sent no member id");
  const version = metadata.get(PeerHeader.version);
  if (version !== PEER_PROTOCOL_VERSION) {
    return denied(
      `peer protocol version mismatch: ${formatId(from)} uses version ${version}, this member uses ${PEER_PROTOCOL_VERSION}`,
    );
  }
  if (parseId(metadata.get(PeerHeader.clusterId)) !== member.clusterId) {
    return denied(
      `cluster ID mismatch: ${callerText(from, metadata)} belongs to cluster ${metadata.get(PeerHeader.clusterId)}, but ${ownText(member)} belongs to ${formatId(member.clusterId)}: ${CLUSTER_MISMATCH_REMEDY}`,
    );
  }
  // Checked before the target id, because every member that the caller knew may have been replaced too.
  if (member.peers.removedMembers().has(from))
    return { code: REMOVED_STATUS, reason: removalText(from) };
  if (parseId(metadata.get(PeerHeader.to)) !== member.id) {
    return denied(
      `member ID mismatch: ${callerText(from, metadata)} expected member ${metadata.get(PeerHeader.to)} at this address, but reached ${ownText(member)}: correct the peer URLs`,
    );
  }
  if (from === member.id)
    return denied(`rejected ${formatId(from)}: it has the same id as this member`);
  return from;
}

function callerText(from: MemberId, metadata: Metadata): string {
  const urls = peerUrlsOf(metadata);
  return urls.length === 0 ? formatId(from) : `${formatId(from)} at ${urls.join()}`;
}

function ownText({ id, membership }: PeerServiceMember): string {
  const { name, peerUrls } = membership.describe().members.find((member) => member.id === id) ?? {};
  return name ? `${formatId(id)} (${name} at ${peerUrls?.join()})` : formatId(id);
}

/** A member that has outlived its cluster has valid ids, and does not introduce itself again. */
export function foreignRefusal(
  from: MemberId,
  stated: bigint | null,
  metadata: Metadata,
  peers: PeerServiceMember["peers"],
): Refusal | null {
  const own = peers.identity();
  if (stated === null || own === null || stated === own) return null;
  const isUnverified = metadata.get(PeerHeader.unverifiedIdentity) !== undefined;
  if (peers.toleratesOtherIdentity(from, bootOf(metadata), isUnverified)) return null;
  return {
    code: Status.PERMISSION_DENIED,
    reason: `cluster identity mismatch: ${formatId(from)} belongs to ${formatId(stated)}, but its peer belongs to ${formatId(own)}: two clusters were formed with the same settings; stop the members of one, or replace the member if it is the only one that differs`,
  };
}

export function identityOf(metadata: Metadata): bigint | null {
  return parseId(metadata.get(PeerHeader.identity));
}

export function bootOf(metadata: Metadata): bigint | null {
  return parseId(metadata.get(PeerHeader.boot));
}

/** 0 if the header is missing or invalid. */
export function statedBatchVersion(metadata: Metadata): number {
  const version = Number(metadata.get(PeerHeader.batchVersion));
  return Number.isSafeInteger(version) ? version : 0;
}

/** The peer URLs that a caller advertises; empty if missing or invalid. */
export function peerUrlsOf(metadata: Metadata): readonly string[] {
  const urls = (metadata.get(PeerHeader.peerUrls) ?? "").split(",");
  return urls.length <= PEER_URLS_MAX && urls.every(isPeerUrl) ? urls : [];
}

/** Why a member of another cluster that introduces itself must stop; null if it may keep trying. */
export function outsiderRefusal(
  { metadata }: UnaryCall,
  frame: Uint8Array,
  { clusterId, peers }: PeerServiceMember,
): string | null {
  const from = parseId(metadata.get(PeerHeader.from));
  if (from === null || parseId(metadata.get(PeerHeader.clusterId)) === clusterId) return null;
  const body = openFrame(frame);
  const request = body && decodeIntroductionRequest(body);
  return request && peers.checkOutsider(from, peerUrlsOf(metadata), request);
}
