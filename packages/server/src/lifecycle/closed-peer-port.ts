import { Status } from "@conclave/base";
import type { ServerStream } from "@conclave/rpc";
import { IGNORING } from "../api/held-stream.ts";
import type { ServerOptions } from "../config/options.ts";
import type { Member } from "../member/member.ts";
import { admitPeer, bootOf, identityOf, peerUrlsOf } from "../peer/peer-admission.ts";
import { PeerPath } from "../peer/peer-protocol.ts";
import type { PeerMethods } from "../peer/peer-service.ts";

/** With this status a peer retries. FAILED_PRECONDITION would stop one that introduces itself. */
const CLOSED = {
  code: Status.UNAVAILABLE,
  reason:
    "the member has no peers and no peer settings; run `conclave member add` first, or set its --listen-peer-urls",
} as const;

/** Joiners and the check for a second cluster ask for the members. Every other method is closed. */
const OPEN_PATHS: ReadonlySet<string> = new Set([PeerPath.describeCluster]);

/**
 * A peer needs no user, so with default settings any local program could read and change all keys
 * through the peer port. A sole member therefore serves it only if one of these settings asks for peers.
 */
export function hasPeerSettings(options: ServerOptions): boolean {
  const { listenPeerUrls, initialAdvertisePeerUrls, initialCluster, discoverySrv } = options;
  return (
    (listenPeerUrls ?? initialAdvertisePeerUrls ?? initialCluster ?? discoverySrv) !== undefined
  );
}

/** A member counts once its entry is in the log, whose commit may need it, and also after its removal, which it must learn. */
function hasHadPeers({ consensus, state, peers }: Member): boolean {
  const { voters, learners } = consensus.raft.membership;
  if (voters.length + learners.length !== 1) return true;
  // A removal changes the core's membership when it is appended, and the state when it is applied.
  return state.machine.members().size > 1 || peers.removedMembers().size > 0;
}

/**
 * Registers methods on `server` that are refused until the member has had peers. If it has lost
 * the data that listed them, they still open their links. It then introduces itself to them, and
 * learns that it is rejected, without reading any of their messages. A caller with another identity
 * proves nothing: it may be left over from before a recovery, or from an unrelated cluster.
 */
export function closedUntilPeers(server: PeerMethods, member: Member): PeerMethods {
  const { peers } = member;
  const { raft } = member.consensus;
  const lastIndexAtStart = raft.lastIndex;
  const refuses = (path: string): boolean => {
    if (OPEN_PATHS.has(path) || hasHadPeers(member)) return false;
    peers.logger.warn(`refused a call to the peer port: ${CLOSED.reason}`);
    return true;
  };
  const refuseLink = (stream: ServerStream): void => {
    const { metadata } = stream;
    const from = admitPeer(PeerPath.link, metadata, member);
    if (typeof from === "object") {
      stream.end(from.code, from.reason);
      return;
    }
    stream.end(CLOSED.code, CLOSED.reason);
    // The unapplied part of the stored log may add and remove the caller.
    if (raft.appliedIndex < lastIndexAtStart) return;
    const identity = identityOf(metadata);
    const hasSameIdentity = identity !== null && identity === peers.identity();
    peers.onForgottenPeer(from, peerUrlsOf(metadata), bootOf(metadata), hasSameIdentity);
  };
  return {
    unary: (path, serve) =>
      server.unary(path, (call, frame, isOwned) => {
        if (refuses(path)) call.fail(CLOSED.code, CLOSED.reason);
        else serve(call, frame, isOwned);
      }),
    stream: (path, open) =>
      server.stream(path, (stream) => {
        if (!refuses(path)) return open(stream);
        if (path === PeerPath.link) refuseLink(stream);
        else stream.end(CLOSED.code, CLOSED.reason);
        return IGNORING;
      }),
  };
}
