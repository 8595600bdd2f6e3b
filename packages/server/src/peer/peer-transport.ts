import { type Clock, Status } from "@conclave/base";
import type { MemberId, Message, Term } from "@conclave/raft";
import type { Caller, CallStatus } from "@conclave/rpc";
import { COMMAND_BATCH_VERSION } from "@conclave/state-machine";
import { isPeerUrl } from "../config/values.ts";
import type { Logger } from "../observe/logger.ts";
import { decodeNumbers } from "./peer-bodies.ts";
import { type PeerAddresses, type PeerCaller, PeerConnection } from "./peer-connection.ts";
import {
  type DamagedFrames,
  FRAME_CHECK_BYTES,
  openFrame,
  sealFrame,
  sealInPlace,
} from "./peer-frame.ts";
import {
  encodeForward,
  formatId,
  LINK_KEEP_ALIVE_MS,
  PEER_PROTOCOL_VERSION,
  PEER_URLS_MAX,
  PeerHeader,
  PeerPath,
  PING_INTERVALS,
} from "./peer-protocol.ts";
import type { PeerTraffics } from "./peer-traffic.ts";

export type Dial = (to: MemberId, peerUrls: readonly string[], onRefused: () => void) => PeerCaller;

interface PeerTransportOptions {
  readonly self: MemberId;
  readonly clusterId: bigint;
  /** The identity of the cluster, once it has one. */
  readonly identity?: () => bigint | null;
  /** See `PeerHeader.unverifiedIdentity`. */
  readonly isIdentityUnverifiedFor?: (to: MemberId) => boolean;
  readonly clock: Clock;
  readonly logger: Logger;
  /** A member's name; empty if unknown. */
  readonly nameOf: (id: MemberId) => string;
  /** This member's configured peer URLs. */
  readonly peerUrls: readonly string[];
  /** The peer URLs that this member's settings list for another member. Default: none. */
  readonly listedUrlsOf?: (id: MemberId) => readonly string[];
  /** The nonce of this member's BootRecord, or null. */
  readonly boot: bigint | null;
  /** Opens a channel to a member. Calls `onRefused` whenever a connection is refused. */
  readonly dial: Dial;
  /** Receives install-snapshot messages, which are not sent over the link. */
  readonly onSnapshotWanted: (to: MemberId, message: Message) => void;
  readonly onUnreachable: (id: MemberId) => void;
  /** The member's address refused a connection, so its process has exited. */
  readonly onGone: (id: MemberId) => void;
  /** A peer reports that this member was removed from the cluster. */
  readonly onRemoved: () => void;
  /** A silent link was replaced by one that works. */
  readonly onReplaced: () => void;
  /** How long the leader may take to answer a forwarded call. Milliseconds. */
  readonly callTimeoutMs: number;
  /** How long a link may be silent before its member counts as unreachable. Milliseconds. */
  readonly silenceMsMax: number;
  readonly damagedFrames: DamagedFrames;
  readonly traffic: PeerTraffics;
}

type OnAnswer = (
  status: Pick<CallStatus, "code" | "message" | "mayHaveReachedServer">,
  body: Uint8Array | null,
) => void;

interface Peer {
  readonly connection: PeerConnection;
  /** The headers of every call to this peer. */
  headers: Readonly<Record<string, string>>;
  /** The URLs in the stored membership; null if it does not contain this member yet. */
  storedUrls: readonly string[] | null;
  /** The URLs that the peer sent when it last connected. Before that, a member that has moved assumes those in its settings. */
  advertisedUrls: readonly string[];
}

/** How long a restart or a brief network outage may take. Milliseconds. */
const RESTART_MS_MAX = 10_000;

/** Maximum number of links to peers that are not yet in the local log. */
const UNKNOWN_PEERS_MAX = 16;

/** This member's links to all the others. */
export class PeerTransport {
  readonly #o: PeerTransportOptions;
  readonly #peers = new Map<MemberId, Peer>();
  /** The URLs that this member advertises. */
  #ownUrls: readonly string[];
  /** The identity that the headers contain. */
  #identity: bigint | null = null;

  constructor(options: PeerTransportOptions) {
    this.#o = options;
    this.#ownUrls = options.peerUrls;
  }

  /**
   * Opens links to new members at the addresses in the log, and closes links to members that left. Links to peers that are not yet in the
   * log stay open.
   */
  setPeers(
    peerUrlsById: ReadonlyMap<MemberId, readonly string[]>,
    removed: ReadonlySet<MemberId>,
  ): void {
    this.#followIdentity();
    // The configured URLs may predate a `member update`, and the stored ones may lag behind it, so both are advertised.
    const stored = peerUrlsById.get(this.#o.self)?.filter(isPeerUrl) ?? [];
    this.#ownUrls = [...new Set([...stored, ...this.#o.peerUrls])].slice(0, PEER_URLS_MAX);
    // If all members have new addresses, none can reach another to advertise its own.
    const hasMoved = stored.length > 0 && !stored.some((url) => this.#o.peerUrls.includes(url));
    for (const [id, peerUrls] of peerUrlsById) {
      if (id === this.#o.self) continue;
      this.#setPeer(id, peerUrls, hasMoved ? (this.#o.listedUrlsOf?.(id) ?? []) : []);
    }
    for (const [id, peer] of this.#peers) {
      peer.headers = this.#headers(id);
      const isKnown = peerUrlsById.has(id);
      if (isKnown || (peer.storedUrls === null && !removed.has(id))) continue;
      this.#peers.delete(id);
      peer.connection.close();
    }
  }

  #setPeer(id: MemberId, storedUrls: readonly string[], listedUrls: readonly string[]): void {
    const peer = this.#peers.get(id);
    const isSame = (urls: readonly string[] | null) => urls?.join() === storedUrls.join();
    if (peer !== undefined && (isSame(peer.storedUrls) || isSame(peer.connection.urls)))
      peer.storedUrls = storedUrls;
    else this.#connect(id, storedUrls, peer?.advertisedUrls ?? listedUrls);
  }

  /**
   * A peer connected and advertised its URLs. They never replace the stored ones, and are used only if those do not respond: a lagging
   * member must be able to answer one that was added or moved meanwhile.
   */
  onPeerSeen(id: MemberId, advertisedUrls: readonly string[], boot: bigint | null = null): void {
    const peer = this.#peers.get(id);
    if (peer !== undefined) {
      if (advertisedUrls.length > 0) peer.advertisedUrls = advertisedUrls;
      peer.connection.onPeerSeen(boot);
      return;
    }
    const unknown = [...this.#peers.values()].filter(({ storedUrls }) => storedUrls === null);
    if (advertisedUrls.length > 0 && unknown.length < UNKNOWN_PEERS_MAX)
      this.#connect(id, null, advertisedUrls);
  }

  /** Replaces any earlier connection to the peer. */
  #connect(to: MemberId, storedUrls: Peer["storedUrls"], advertisedUrls: readonly string[]): void {
    this.#peers.get(to)?.connection.close();
    const known = { headers: this.#headers(to), storedUrls, advertisedUrls };
    const connection = new PeerConnection({
      ...this.#o,
      to,
      name: () => this.#o.nameOf(to),
      addresses: () => addressesOf(known),
      dial: (urls, onRefused) => this.#o.dial(to, urls, onRefused),
      onGone: () => this.#o.onGone(to),
      headers: () => known.headers,
      traffic: this.#o.traffic.of(to),
    });
    this.#peers.set(to, Object.assign(known, { connection }));
  }

  /** Called at every keep-alive interval. */
  onInterval(): void {
    this.#followIdentity();
    for (const { connection } of this.#peers.values()) connection.onInterval();
    for (const id of this.connected) this.#maybePing(id);
  }

  #followIdentity(): void {
    const identity = this.#o.identity?.() ?? this.#identity;
    if (identity === this.#identity) return;
    this.#identity = identity;
    for (const [id, peer] of this.#peers) peer.headers = this.#headers(id);
  }

  #maybePing(id: MemberId): void {
    const { clock } = this.#o;
    const traffic = this.#o.traffic.of(id);
    const startedMs = clock.nowMs();
    if (startedMs - traffic.pingedMs < PING_INTERVALS * LINK_KEEP_ALIVE_MS) return;
    traffic.pingedMs = startedMs;
    this.call(id, PeerPath.ping, new Uint8Array(0), ({ code }, body) => {
      if (code !== Status.OK) return;
      traffic.roundTrips.observe((clock.nowMs() - startedMs) / 1_000);
      const wallMs = body && decodeNumbers(body, 1)?.[0];
      if (wallMs) traffic.clockOriginMs = wallMs - clock.nowMs();
    });
  }

  /** When the link to a member opened; null while it is closed. */
  connectedSinceMs(id: MemberId): number | null {
    return this.#peers.get(id)?.connection.link.openSinceMs ?? null;
  }

  /** Whether a member has been unreachable for longer than a restart takes. */
  isLost(id: MemberId): boolean {
    const closedForMs =
      this.#peers.get(id)?.connection.link.closedForMs ?? Number.POSITIVE_INFINITY;
    return closedForMs > RESTART_MS_MAX;
  }

  /** Why a member is unreachable, or null if its link is open. */
  failureOf(id: MemberId): string | null {
    const peer = this.#peers.get(id);
    if (peer?.connection.link.isOpen === true) return null;
    const failures =
      peer?.connection.caller.endpoints?.flatMap(({ failure }) => failure ?? []) ?? [];
    return failures.length > 0
      ? failures.join("; ")
      : (peer?.connection.link.endReason ?? "no response yet");
  }

  #headers(to: MemberId): Record<string, string> {
    const { boot } = this.#o;
    return {
      ...(boot === null ? {} : { [PeerHeader.boot]: formatId(boot) }),
      ...(this.#identity === null ? {} : { [PeerHeader.identity]: formatId(this.#identity) }),
      ...(this.#o.isIdentityUnverifiedFor?.(to) ? { [PeerHeader.unverifiedIdentity]: "1" } : {}),
      [PeerHeader.clusterId]: formatId(this.#o.clusterId),
      [PeerHeader.from]: formatId(this.#o.self),
      [PeerHeader.to]: formatId(to),
      [PeerHeader.version]: PEER_PROTOCOL_VERSION,
      [PeerHeader.batchVersion]: String(COMMAND_BATCH_VERSION),
      [PeerHeader.peerUrls]: this.#ownUrls.join(","),
    };
  }

  send(messages: readonly Message[]): void {
    for (const message of messages) {
      if (message.type === "install-snapshot") this.#o.onSnapshotWanted(message.to, message);
      else this.#peers.get(message.to)?.connection.link.send(message);
    }
  }

  /**
   * Forwards a batch of commands to the leader of `term`. `onRefused` is called in a later turn if that leader definitely did not accept
   * it.
   * @returns false if it cannot be sent now
   */
  forward(
    leader: MemberId,
    term: Term,
    batch: { readonly entryData: Uint8Array },
    onRefused: () => void,
  ): boolean {
    const link = this.#peers.get(leader)?.connection.link;
    // A batch that is sent on a silent link would have an unknown outcome.
    if (link === undefined || !link.isOpen || link.isSilent) return false;
    const frame = sealInPlace(encodeForward(term, batch.entryData, FRAME_CHECK_BYTES));
    this.#callWithFrame(leader, PeerPath.forward, frame, (status) => {
      // After any other failure the outcome is unknown, so the waiters wait until their deadline.
      const isCertainlyNotTaken =
        status.code === Status.FAILED_PRECONDITION ||
        (status.code !== Status.OK && !status.mayHaveReachedServer);
      if (isCertainlyNotTaken) onRefused();
    });
    return true;
  }

  /** A unary call to a member; UNAVAILABLE if it is not a peer. */
  call(to: MemberId, path: string, body: Uint8Array, onAnswer: OnAnswer): void {
    this.#callWithFrame(to, path, sealFrame(body), onAnswer);
  }

  #callWithFrame(to: MemberId, path: string, frame: Uint8Array, onAnswer: OnAnswer): void {
    const peer = this.#peers.get(to);
    if (peer === undefined) {
      const message = `unknown peer ${formatId(to)}`;
      onAnswer({ code: Status.UNAVAILABLE, message, mayHaveReachedServer: false }, null);
      return;
    }
    // A peer with several URLs would report the link as stalled if the pings took another connection.
    const preferredEndpoint = peer.connection.link.endpoint;
    const options = {
      metadata: peer.headers,
      timeoutMs: this.#o.callTimeoutMs,
      preferredEndpoint,
    };
    const traffic = this.#o.traffic.of(to);
    traffic.bytesSent += frame.length;
    peer.connection.caller.unary(path, frame, options, (status, answer) => {
      if (answer !== null) traffic.bytesReceived += answer.length;
      const opened = answer === null ? null : openFrame(answer);
      if (answer === null || opened !== null) return onAnswer(status, opened);
      this.#o.damagedFrames.onDamaged(to);
      const message = "the response was damaged in transit";
      onAnswer({ code: Status.DATA_LOSS, message, mayHaveReachedServer: true }, null);
    });
  }

  /** The channel and headers for a streaming call to a member; null if it is not a peer. */
  callerTo(
    to: MemberId,
  ): { readonly caller: Caller; readonly metadata: Readonly<Record<string, string>> } | null {
    const peer = this.#peers.get(to);
    return peer === undefined ? null : { caller: peer.connection.caller, metadata: peer.headers };
  }

  /** Peers whose link is open, for Status and health. */
  get connected(): readonly MemberId[] {
    return [...this.#peers].filter(([, peer]) => peer.connection.link.isOpen).map(([id]) => id);
  }

  close(): void {
    for (const peer of this.#peers.values()) peer.connection.close();
    this.#peers.clear();
  }
}

function addressesOf({ storedUrls, advertisedUrls }: Omit<Peer, "connection">): PeerAddresses {
  if (storedUrls === null) return [advertisedUrls];
  const others = advertisedUrls.filter((url) => !storedUrls.includes(url));
  return others.length === 0 ? [storedUrls] : [storedUrls, others];
}
