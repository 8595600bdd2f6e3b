import type { ServerOptions } from "../config/options.ts";
import type { Member } from "../member/member.ts";

/** Logged for a connection to the peer port that is refused. */
export const NO_PEERS_EXPECTED =
  "refused a connection to the peer port, because this member has no peers and no peer settings; run `conclave member add` first, or set --listen-peer-urls";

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
export function hasHadPeers({ consensus, peers }: Member): boolean {
  const { voters, learners } = consensus.raft.membership;
  return voters.length + learners.length !== 1 || peers.removedMembers().size > 0;
}
