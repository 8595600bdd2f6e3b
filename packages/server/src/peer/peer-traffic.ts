import { exponentialBounds, Histogram } from "@conclave/base";
import type { MemberId } from "@conclave/raft";

/** More than a cluster has members. Count. */
const PEERS_COUNTED_MAX = 64;

/** Traffic between this member and one peer since startup. */
export class PeerTraffic {
  bytesSent = 0;
  bytesReceived = 0;
  /** Messages that could not be sent because the peer is down or slow. Count. */
  sendFailures = 0;
  /** Times that the connection to it ended. Count. */
  disconnects = 0;
  readonly snapshots = { sending: 0, sent: 0, failed: 0 };
  /** Round-trip times in seconds. */
  readonly roundTrips = new Histogram(exponentialBounds(0.0001, 2, 16));
  pingedMs = Number.NEGATIVE_INFINITY;
  /** Its wall clock minus this member's monotonic clock; null if unknown. */
  clockOriginMs: number | null = null;
}

/** The traffic with each peer. */
export class PeerTraffics {
  /** Limited to {@link PEERS_COUNTED_MAX}, because a caller that knows the cluster id can claim any member id. */
  readonly #byPeer = new Map<MemberId, PeerTraffic>();
  /** Shared by the peers beyond the limit, and never reported. */
  readonly #others = new PeerTraffic();

  of(peer: MemberId): PeerTraffic {
    const known = this.#byPeer.get(peer);
    if (known !== undefined) return known;
    if (this.#byPeer.size >= PEERS_COUNTED_MAX) return this.#others;
    const traffic = new PeerTraffic();
    this.#byPeer.set(peer, traffic);
    return traffic;
  }

  /** Removed members never come back. */
  forget(removed: ReadonlySet<MemberId>): void {
    for (const peer of removed) this.#byPeer.delete(peer);
  }

  all(): Iterable<readonly [MemberId, PeerTraffic]> {
    return this.#byPeer;
  }
}
