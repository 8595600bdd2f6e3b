import { type Clock, Status, type StatusCode } from "@conclave/base";
import {
  decodeMessage,
  entryPlacesOf,
  type LogIndex,
  type MemberId,
  type Message,
  type Term,
} from "@conclave/raft";
import type {
  Metadata,
  RpcServer,
  ServerStream,
  ServerStreamHandler,
  UnaryCall,
} from "@conclave/rpc";
import type { StateCheckpoint } from "@conclave/state-machine";
import { isPeerUrl } from "../config/values.ts";
import type { Logger } from "../observe/logger.ts";
import { DeferredReplies } from "./deferred-replies.ts";
import { type OpenLinks, removalText } from "./open-links.ts";
import { type DamagedFrames, isIntact, openFrame, sealFrame, uncheckedBody } from "./peer-frame.ts";
import {
  type ClusterDescription,
  decodeForward,
  decodeIntroductionRequest,
  encodeClusterDescription,
  encodeIntroductionAnswer,
  FORWARD_DATA_AT,
  formatId,
  type IntroductionRequest,
  PEER_PROTOCOL_VERSION,
  PEER_URLS_MAX,
  PeerHeader,
  PeerPath,
  parseId,
  REMOVED_STATUS,
} from "./peer-protocol.ts";
import type { PeerTraffics } from "./peer-traffic.ts";
import { BATCH_RENEWALS_MAX, decodeLeaseIds, renewBatch } from "./renewal-batch.ts";

/** Like an introduction, these need no approval. The messages of a link are checked one by one. */
const OPEN_PATHS: ReadonlySet<string> = new Set([PeerPath.ping, PeerPath.link]);

/** The status tells the caller that its call had no effect. */
const NOT_APPROVED: Refusal = {
  code: Status.FAILED_PRECONDITION,
  reason: "the two members have not approved each other's start",
};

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
interface PeerServiceMember {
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

/** The digests of a member's state at the indexes that it remembers. */
export interface StateReport {
  readonly checkpoints: readonly StateCheckpoint[];
  /** The index at which the state was copied from another member, if it is still unconfirmed; otherwise null. */
  readonly copiedAt: LogIndex | null;
}

/** Why a caller is not served. */
interface Refusal {
  readonly code: StatusCode;
  readonly reason: string;
}

const CLUSTER_MISMATCH_REMEDY =
  "start all members of a new cluster with the same --initial-cluster, and after a restore from the same backup file; to join an existing cluster, add the member there first, then start it with --initial-cluster-state existing and an empty data directory";

const NOTHING = sealFrame(new Uint8Array(0));
const DAMAGED_TEXT = "the frame was damaged in transit";

/** Registers the methods that members call on each other. */
export function registerPeerService(server: RpcServer, member: PeerServiceMember): void {
  const { peers, consensus, leases, health, membership } = member;
  const identify = (path: string, metadata: Metadata): MemberId | Refusal => {
    const from = identifyPeer(metadata, member);
    // The answer to an introduction stops a member that has lost its data.
    if (typeof from === "object" || path === PeerPath.introduce) return from;
    const identity = identityOf(metadata);
    const refusal = foreignRefusal(from, identity, metadata, peers);
    if (refusal !== null) return refusal;
    return OPEN_PATHS.has(path) || peers.admits(from, bootOf(metadata), identity !== null)
      ? from
      : NOT_APPROVED;
  };
  const stream = (
    path: string,
    open: (from: MemberId, stream: ServerStream) => ServerStreamHandler,
  ): void => {
    server.stream(path, (opened) => {
      const from = identify(path, opened.metadata);
      if (typeof from === "object") return refuse(opened, from, peers.logger);
      const handler = open(from, opened);
      const traffic = peers.traffic.of(from);
      return {
        ...handler,
        onMessage: (frame, isOwned) => {
          traffic.bytesReceived += frame.length;
          handler.onMessage(frame, isOwned);
        },
      };
    });
  };
  const unaryFrame = (
    path: string,
    serve: (call: UnaryCall, frame: Uint8Array, from: MemberId, isOwned: boolean) => void,
  ): void => {
    server.unary(path, (call, frame, isOwned = false) => {
      const from = identify(path, call.metadata);
      if (typeof from === "object") {
        const reason = path === PeerPath.introduce ? outsiderRefusal(call, frame, member) : null;
        return reason === null
          ? call.fail(from.code, from.reason)
          : reject(call, reason, peers.logger);
      }
      peers.traffic.of(from).bytesReceived += frame.length;
      serve(call, frame, from, isOwned);
    });
  };
  const failDamaged = (call: UnaryCall, from: MemberId): void => {
    peers.damagedFrames.onDamaged(from);
    call.dropConnection(DAMAGED_TEXT);
    call.fail(Status.DATA_LOSS, DAMAGED_TEXT);
  };
  const unary = (
    path: string,
    serve: (call: UnaryCall, body: Uint8Array, from: MemberId) => void,
  ): void => {
    unaryFrame(path, (call, frame, from) => {
      const body = openFrame(frame);
      if (body === null) failDamaged(call, from);
      else serve(call, body, from);
    });
  };

  stream(PeerPath.link, (from, opened) => {
    const { metadata } = opened;
    peers.onLink(from, {
      peerUrls: peerUrlsOf(metadata),
      boot: bootOf(metadata),
      batchVersion: statedBatchVersion(metadata),
    });
    return linkHandler(opened, from, member);
  });
  stream(PeerPath.snapshot, (from, opened) =>
    openingFrames(opened, from, peers.snapshots.accept(from, opened), peers.damagedFrames),
  );
  stream(PeerPath.state, (from, opened) =>
    openingFrames(opened, from, peers.snapshots.acceptState(from, opened), peers.damagedFrames),
  );
  unary(PeerPath.ping, (call) => call.reply(sealFrame(encodeNumbers(Date.now()))));
  unary(PeerPath.introduce, (call, body, from) => introduce(call, body, from, peers));
  unary(PeerPath.checkpoints, (call, body) => {
    const [confirmedIndex] = decodeNumbers(body, 1) ?? [];
    if (confirmedIndex !== undefined) health.stateCheck.onConfirmed(confirmedIndex);
    call.reply(sealFrame(encodeStateReport(health.stateCheck.report())));
  });
  unary(PeerPath.stateWanted, (call, body, from) => {
    const [indexMin] = decodeNumbers(body, 1) ?? [];
    if (indexMin === undefined) call.fail(Status.INVALID_ARGUMENT, "malformed index");
    else if (health.sendState(from, indexMin)) call.reply(NOTHING);
    else
      call.fail(
        Status.FAILED_PRECONDITION,
        "this member is not the leader, or has not applied that index",
      );
  });
  // A follower learns the outcome of an accepted batch from the log.
  const accepted = new DeferredReplies(member.clock);
  unaryFrame(PeerPath.forward, (call, received, from, isOwned) => {
    const frame = retainable(received, isOwned);
    const forward = decodeForward(uncheckedBody(frame));
    const entries = forward === null ? [] : [{ at: FORWARD_DATA_AT, data: forward.entryData }];
    if (!isIntact(frame, entries)) failDamaged(call, from);
    else if (forward === null) call.fail(Status.INVALID_ARGUMENT, "malformed batch");
    else if (consensus.proposeForwarded(forward.entryData, forward.term)) accepted.add(call);
    else call.fail(Status.FAILED_PRECONDITION, "this member is not the leader in that term");
  });
  unary(PeerPath.probe, (call, body) => {
    const [appliedIndex] = decodeNumbers(body, 1) ?? [];
    if (appliedIndex === undefined) return call.fail(Status.INVALID_ARGUMENT, "malformed index");
    health.onProbe(appliedIndex, (isApplied) => {
      if (isApplied) call.reply(NOTHING);
      else call.fail(Status.UNAVAILABLE, "this member is not ahead, or cannot commit an entry");
    });
  });
  unary(PeerPath.changeMembership, (call, body) => {
    membership.changes.onForwarded(body, (outcome) => call.reply(sealFrame(outcome)));
  });
  server.unary(PeerPath.describeCluster, (call) => {
    call.reply(sealFrame(encodeClusterDescription(membership.describe())));
  });
  server.unary(PeerPath.replaceMember, (call, frame) => {
    const body = openFrame(frame);
    if (body === null) call.fail(Status.DATA_LOSS, DAMAGED_TEXT);
    else membership.onReplacement(body, (outcome) => call.reply(sealFrame(outcome)));
  });
  unary(PeerPath.leaseRenew, (call, body, from) => {
    const answer = (ttl: number | null): void => {
      if (ttl === null) call.fail(Status.FAILED_PRECONDITION, "this member is not the leader");
      else call.reply(sealFrame(encodeNumbers(ttl)));
    };
    leases.renewAsLeader(decodeLeaseId(body), answer, from);
  });
  unary(PeerPath.leaseRenewBatch, (call, body, from) => {
    const ids = decodeLeaseIds(body);
    if (ids === null || ids.length > BATCH_RENEWALS_MAX) {
      call.fail(Status.INVALID_ARGUMENT, `expected 1 to ${BATCH_RENEWALS_MAX} lease ids`);
      return;
    }
    renewBatch(
      ids,
      member.clock,
      (id, answer) => leases.renewAsLeader(id, answer, from),
      (outcomes) => call.reply(sealFrame(encodeNumbers(...outcomes))),
    );
  });
  unary(PeerPath.leaseProcess, (call, body) => {
    call.reply(sealFrame(Buffer.from(leases.processes.headerOf(decodeLeaseId(body)))));
  });
  unary(PeerPath.leaseRemaining, (call, body) => {
    leases.remainingAsLeader(decodeLeaseId(body), (ttl) => {
      if (ttl === null) call.fail(Status.FAILED_PRECONDITION, "this member is not the leader");
      else call.reply(sealFrame(encodeNumbers(ttl.remaining, ttl.granted)));
    });
  });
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
function foreignRefusal(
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

function identityOf(metadata: Metadata): bigint | null {
  return parseId(metadata.get(PeerHeader.identity));
}

function bootOf(metadata: Metadata): bigint | null {
  return parseId(metadata.get(PeerHeader.boot));
}

/** Members of the first release do not send this header. */
function statedBatchVersion(metadata: Metadata): number {
  const version = Number(metadata.get(PeerHeader.batchVersion));
  return Number.isSafeInteger(version) && version > 0 ? version : 1;
}

/** The peer URLs that a caller advertises; empty if missing or invalid. */
function peerUrlsOf(metadata: Metadata): readonly string[] {
  const urls = (metadata.get(PeerHeader.peerUrls) ?? "").split(",");
  return urls.length <= PEER_URLS_MAX && urls.every(isPeerUrl) ? urls : [];
}

function introduce(
  call: UnaryCall,
  body: Uint8Array,
  from: MemberId,
  peers: PeerServiceMember["peers"],
): void {
  const request = decodeIntroductionRequest(body);
  if (request === null) {
    call.fail(Status.INVALID_ARGUMENT, "malformed introduction");
    return;
  }
  peers.checkIntroduction(from, request, statedBatchVersion(call.metadata)).then(
    (refusal) => {
      if (refusal === null) {
        call.reply(sealFrame(encodeIntroductionAnswer(peers.removedMembers())));
        return;
      }
      reject(call, refusal, peers.logger);
    },
    (error: unknown) => {
      const fields = { peer: formatId(from), reason: String(error) };
      peers.logger.warn("cannot record the start of a peer; check the data directory", fields);
      call.fail(Status.UNAVAILABLE, "the peer's start could not be recorded on disk");
    },
  );
}

/** Why a member of another cluster that introduces itself must stop; null if it may keep trying. */
function outsiderRefusal(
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

/** Refuses an introduction, which stops the caller. */
function reject(call: UnaryCall, reason: string, logger: Logger): void {
  logger.warn(
    "rejected a member: its data directory or release is incompatible with this cluster",
    {
      peer: call.metadata.get(PeerHeader.from),
      reason,
    },
  );
  call.fail(Status.FAILED_PRECONDITION, reason);
}

const IGNORING: ServerStreamHandler = {
  onMessage: () => {},
  onHalfClose: () => {},
  onCancel: () => {},
  onDrain: () => {},
};

function refuse(
  stream: ServerStream,
  { code, reason }: Refusal,
  logger: Logger,
): ServerStreamHandler {
  logger.warn("rejected a connection to the peer port", {
    remote: stream.peer.remoteAddress,
    reason,
  });
  stream.end(code, reason);
  return IGNORING;
}

/** Verifies each frame's checksum and passes its body to `handler`. Drops the connection on a mismatch. */
export function openingFrames(
  stream: ServerStream,
  from: MemberId,
  handler: ServerStreamHandler,
  damagedFrames: DamagedFrames,
): ServerStreamHandler {
  return {
    onMessage: (frame, isOwned) => {
      const body = openFrame(frame);
      if (body === null) dropDamaged(stream, from, damagedFrames);
      else handler.onMessage(body, isOwned);
    },
    onHalfClose: () => handler.onHalfClose(),
    onCancel: () => handler.onCancel(),
    onDrain: () => handler.onDrain(),
  };
}

function dropDamaged(stream: ServerStream, from: MemberId, damagedFrames: DamagedFrames): void {
  damagedFrames.onDamaged(from);
  stream.dropConnection(DAMAGED_TEXT);
}

/** The log keeps views of the frames that contain entries. */
function retainable(frame: Uint8Array, isOwned: boolean): Uint8Array {
  return isOwned ? frame : new Uint8Array(frame);
}

function linkHandler(
  stream: ServerStream,
  from: MemberId,
  { id, peers }: PeerServiceMember,
): ServerStreamHandler {
  const { openLinks, logger } = peers;
  const boot = bootOf(stream.metadata);
  const identity = identityOf(stream.metadata);
  openLinks.add(stream, from);
  return {
    ...IGNORING,
    onMessage: (received, isOwned) => {
      // This member may have got its identity after the link was opened.
      const refusal = foreignRefusal(from, identity, stream.metadata, peers);
      if (refusal !== null) {
        openLinks.delete(stream);
        return stream.end(refusal.code, refusal.reason);
      }
      const frame = retainable(received, isOwned);
      const message = decodeLinkMessage(uncheckedBody(frame), from, id);
      if (!isIntact(frame, message === null ? [] : entryPlacesOf(message)))
        return dropDamaged(stream, from, peers.damagedFrames);
      if (message !== null) return peers.onMessage(message, boot, identity !== null);
      logger.warn(
        "closed the link of a peer: it sent a malformed message, or a message of another member",
        { peer: formatId(from) },
      );
      openLinks.delete(stream);
      stream.end(Status.INVALID_ARGUMENT, "malformed message");
    },
    onHalfClose: () => {
      openLinks.delete(stream);
      stream.end(Status.OK);
    },
    onCancel: () => openLinks.delete(stream),
  };
}

/** Takes ownership of `bytes`, because entries keep views of it. @returns null unless it is a valid message from `from` to `to` */
function decodeLinkMessage(bytes: Uint8Array, from: MemberId, to: MemberId): Message | null {
  let message: Message;
  try {
    message = decodeMessage(bytes);
  } catch {
    return null;
  }
  return message.from === from && message.to === to ? message : null;
}

/** A lease id as 8 big-endian bytes. */
export function encodeLeaseId(id: bigint): Uint8Array {
  const bytes = Buffer.allocUnsafe(8);
  bytes.writeBigInt64BE(BigInt.asIntN(64, id));
  return bytes;
}

function decodeLeaseId(bytes: Uint8Array): bigint {
  return bytes.length === 8 ? Buffer.from(bytes).readBigInt64BE() : 0n;
}

/** Numbers as 8-byte big-endian doubles. */
export function encodeNumbers(...values: number[]): Uint8Array {
  const bytes = Buffer.allocUnsafe(8 * values.length);
  for (const [at, value] of values.entries()) bytes.writeDoubleBE(value, 8 * at);
  return bytes;
}

function encodeStateReport({ checkpoints, copiedAt }: StateReport): Uint8Array {
  const numbers = checkpoints.flatMap(({ index, digest }) => [index, digest]);
  return encodeNumbers(...numbers, ...(copiedAt === null ? [] : [-copiedAt, 0]));
}

/** @returns null unless the bytes are pairs of numbers. */
export function decodeStateReport(bytes: Uint8Array): StateReport | null {
  const numbers = decodeNumbers(bytes, Math.floor(bytes.length / 16) * 2);
  if (numbers === null) return null;
  const checkpoints: StateCheckpoint[] = [];
  let copiedAt: LogIndex | null = null;
  for (let at = 0; at < numbers.length; at += 2) {
    const [index, digest] = [numbers[at]!, numbers[at + 1]!];
    if (index < 0) copiedAt = -index;
    else checkpoints.push({ index, digest });
  }
  return { checkpoints, copiedAt };
}

/** @returns null unless the bytes are exactly `count` numbers. */
export function decodeNumbers(bytes: Uint8Array, count: number): number[] | null {
  if (bytes.length !== 8 * count) return null;
  const buffer = Buffer.from(bytes);
  return Array.from({ length: count }, (_, at) => buffer.readDoubleBE(8 * at));
}
