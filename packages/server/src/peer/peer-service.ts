import { Status } from "@conclave/base";
import { decodeMessage, entryPlacesOf, type MemberId, type Message } from "@conclave/raft";
import type { RpcServer, ServerStream, ServerStreamHandler, UnaryCall } from "@conclave/rpc";
import type { Logger } from "../observe/logger.ts";
import { DeferredReplies } from "./deferred-replies.ts";
import {
  admitPeer,
  bootOf,
  foreignRefusal,
  identityOf,
  outsiderRefusal,
  peerUrlsOf,
  type Refusal,
  statedBatchVersion,
} from "./peer-admission.ts";
import { decodeLeaseId, decodeNumbers, encodeNumbers, encodeStateReport } from "./peer-bodies.ts";
import { type DamagedFrames, isIntact, openFrame, sealFrame, uncheckedBody } from "./peer-frame.ts";
import {
  decodeForward,
  decodeIntroductionRequest,
  encodeClusterDescription,
  encodeIntroductionAnswer,
  FORWARD_DATA_AT,
  formatId,
  PeerHeader,
  PeerPath,
} from "./peer-protocol.ts";
import type { PeerServiceMember } from "./peer-service-member.ts";
import { BATCH_RENEWALS_MAX, decodeLeaseIds, renewBatch } from "./renewal-batch.ts";

const NOTHING = sealFrame(new Uint8Array(0));
const DAMAGED_TEXT = "the frame was damaged in transit";

export type PeerMethods = Pick<RpcServer, "unary" | "stream">;

/** Registers the methods that members call on each other. */
export function registerPeerService(server: PeerMethods, member: PeerServiceMember): void {
  const { peers, consensus, leases, health, membership } = member;
  const stream = (
    path: string,
    open: (from: MemberId, stream: ServerStream) => ServerStreamHandler,
  ): void => {
    server.stream(path, (opened) => {
      const from = admitPeer(path, opened.metadata, member);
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
      const from = admitPeer(path, call.metadata, member);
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
