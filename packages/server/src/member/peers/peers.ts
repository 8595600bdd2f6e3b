import type { Timer } from "@conclave/base";
import type { MemberId, Message, Raft } from "@conclave/raft";
import { AlarmType } from "@conclave/wire";
import { memberIdOf } from "../../config/initial-cluster.ts";
import type { Logger } from "../../observe/logger.ts";
import { OpenLinks } from "../../peer/open-links.ts";
import { DamagedFrames } from "../../peer/peer-frame.ts";
import {
  encodeIntroductionRequest,
  formatId,
  type IntroductionRequest,
  LINK_KEEP_ALIVE_MS,
  PeerPath,
} from "../../peer/peer-protocol.ts";
import type { LinkCaller } from "../../peer/peer-service-member.ts";
import { PeerTraffics } from "../../peer/peer-traffic.ts";
import { PeerTransport } from "../../peer/peer-transport.ts";
import { SnapshotReceiver, SnapshotSender } from "../../peer/snapshot-transfer.ts";
import type { KnownBoots } from "../../storage/boot-record.ts";
import type { MemberOptions } from "../member-options.ts";
import type { MemberState } from "../state/state.ts";
import {
  type Acknowledged,
  answerOf,
  FORGOTTEN_PEERS,
  Introduction,
  KnownPeers,
  MemberRejected,
  REPLACED_DIRECTORY,
} from "./introduction.ts";
import { SharedCommands } from "./shared-commands.ts";

/** As in etcd, a request times out after this time plus two election timeouts. Milliseconds. */
const REQUEST_TIMEOUT_BASE_MS = 5_000;

/** Peer events that consensus handles. */
export interface PeersListener {
  /** A peer sent a message for the core. */
  step(message: Message): void;
  /** The core receives a report about a peer in this turn, and may have work to do. */
  wake(): void;
  /** A peer reports that this member was removed from the cluster. */
  onRemoved(): void;
}

/** Communication with the other members: links, snapshot transfers and introductions. */
export class Peers {
  readonly links: PeerTransport;
  /** Links that the others have open to this member. */
  readonly openLinks = new OpenLinks();
  readonly traffic = new PeerTraffics();
  readonly snapshots: SnapshotReceiver;
  readonly damagedFrames: DamagedFrames;
  readonly sharedCommands: SharedCommands;
  /** Rate-limited, because an unreachable peer is retried ten times per second. */
  readonly logger: Logger;
  /** How long a request may wait for the cluster. Milliseconds. */
  readonly timeoutMs: number;
  /** Messages received from all peers. Count. */
  messagesReceived = 0;
  readonly #o: MemberOptions;
  readonly #raft: Raft;
  readonly #state: MemberState;
  readonly #sender: SnapshotSender;
  readonly #known: KnownPeers;
  #introduction: Introduction | null = null;
  #isApproved = false;
  /** Whether the log was empty at this start, so that it may be the replacement of a lost one. */
  readonly #startedEmpty: boolean;
  #hasVoted = false;
  #isRejected = false;
  #others: ReadonlySet<MemberId> = new Set();
  #listener: PeersListener | null = null;
  #keepAliveTimer: Timer | null = null;

  constructor(
    options: MemberOptions,
    raft: Raft,
    state: MemberState,
    known: KnownBoots,
    logger: Logger,
  ) {
    const { id, storage } = options;
    this.#o = options;
    this.#raft = raft;
    this.#state = state;
    this.#startedEmpty =
      storage.wal.lastIndex === 0 && raft.term === 0 && storage.recovered.lostTail === null;
    this.logger = logger;
    this.timeoutMs = REQUEST_TIMEOUT_BASE_MS + 2 * options.electionTimeoutMs;
    this.damagedFrames = new DamagedFrames(options.logger);
    this.sharedCommands = new SharedCommands(id, state.machine);
    this.links = this.#makeLinks();
    this.#sender = new SnapshotSender({
      self: id,
      raft,
      snapshot: () => state.verifiedSnapshot(!this.#hasSuccessor),
      logger,
      traffic: this.traffic,
      callerTo: (to) => this.links.callerTo(to),
      onReported: () => this.#listener?.wake(),
    });
    this.snapshots = new SnapshotReceiver({
      self: id,
      raft,
      storage,
      logger,
      offer: (message) => {
        this.messagesReceived += 1;
        this.#step(message); // Its stream was admitted when it was opened.
        return message.type === "install-snapshot" && message.snapshot === raft.acceptedSnapshot;
      },
    });
    const { knownPeers } = storage.memory;
    this.#known = new KnownPeers(knownPeers, known, (peer) => this.#promisedBy(peer));
  }

  /** Whether another running voter could take over from this leader without its snapshot. */
  get #hasSuccessor(): boolean {
    const { progress, membership, firstIndex } = this.#raft;
    return progress.some(
      ({ id, isReachable, match }) =>
        isReachable &&
        membership.voters.includes(id) &&
        match >= firstIndex - 1 &&
        !this.#state.machine.isAlarmRaisedFor(AlarmType.CORRUPT, id),
    );
  }

  /** Resolves when the record of the other members is no longer being written. */
  get written(): Promise<unknown> {
    return this.#known.written;
  }

  setListener(listener: PeersListener): void {
    this.#listener = listener;
  }

  /**
   * Whether this member's directory can be discarded: it started empty, and has never voted.
   *
   * A peer that never saw the lost directory may approve it before another rejects it. Any entries
   * then came from a leader that was elected without this member, and that has them too. Without a
   * rejection, entries mean that this is an ordinary member, whose removal is final.
   */
  get isBlank(): boolean {
    if (!this.#startedEmpty || this.#hasVoted || this.#raft.vote !== 0n) return false;
    return this.#isRejected || this.#o.storage.wal.lastIndex === 0;
  }

  /** Whether this member is a founder without data, and waits for all other founders. */
  get isFounding(): boolean {
    return this.#isFounderWithoutData && !this.#isApproved;
  }

  /** Every vote and every entry has a term, so at term 0 it has never had either. */
  get #isFounderWithoutData(): boolean {
    const { id, founders } = this.#o;
    return this.#startedEmpty && this.#raft.term === 0 && founders.some((each) => each.id === id);
  }

  /** Calls back once enough peers have approved this member for it to take part. */
  introduce(onApproved: () => void): void {
    const { id, clock, storage, onFatal } = this.#o;
    const { memory, recovered, wal } = storage;
    const { term = 0 } = recovered.hardState ?? {};
    const log = recovered.lostTail === null ? { term, lastIndex: wal.lastIndex } : null;
    this.#introduction = new Introduction({
      peers: this.#raft.membership.voters.filter((voter) => voter !== id),
      isFounding: this.isFounding,
      hasRecorded: (peer) => this.#known.hasRecorded(peer),
      clock,
      // A member that started empty acknowledges nothing to a peer before that peer's answer.
      request: (isApproved) => ({
        ...memory.boot,
        log: isApproved && !this.#startedEmpty ? null : log,
      }),
      ask: (peer, request, onAnswer) => {
        this.links.call(
          peer,
          PeerPath.introduce,
          encodeIntroductionRequest(request),
          (status, body) => {
            onAnswer(answerOf(status, body));
          },
        );
      },
      onApproved: () => {
        this.#isApproved = true;
        onApproved();
        this.#introduction?.follow(this.#others);
      },
      onRefused: (reason) => {
        this.#isRejected = true;
        onFatal(new MemberRejected(id, reason));
      },
    });
    this.#introduction.begin();
  }

  /** Starts to send keep-alives on the incoming links, and to monitor the outgoing ones. */
  start(): void {
    this.#keepAliveTimer = this.#o.clock.setTimer(LINK_KEEP_ALIVE_MS, () => {
      this.start();
      this.openLinks.sendKeepAlives();
      this.links.onInterval();
    });
  }

  stop(): void {
    this.#keepAliveTimer?.cancel();
    this.#introduction?.stop();
    this.links.close();
  }

  /** Opens links to these members at these addresses, and closes the links of removed members. */
  follow(urlsById: ReadonlyMap<MemberId, readonly string[]>, removed: ReadonlySet<MemberId>): void {
    this.links.setPeers(urlsById, removed);
    this.#others = new Set([...urlsById.keys()].filter((member) => member !== this.#o.id));
    this.#introduction?.follow(this.#others);
    this.openLinks.endRemoved(removed);
    this.traffic.forget(removed);
  }

  /** The unreachable voters, each with its address and the reason. */
  missingVoters(): readonly string[] {
    const { voters } = this.#raft.membership;
    const members = this.#state.machine.members();
    const known = [...this.#o.founders, ...(this.#o.contacts ?? [])];
    const missing = voters.flatMap((id) => {
      const failure = id === this.#o.id ? null : this.links.failureOf(id);
      if (failure === null) return [];
      const { name = "", peerUrls = [] } =
        members.get(id) ?? known.find((each) => each.id === id) ?? {};
      // In TLS 1.3, a server that rejects a client certificate closes an established connection.
      const mayRejectCertificate =
        peerUrls.some((url) => url.startsWith("https:")) &&
        /connection closed|ECONNRESET|EPIPE/.test(failure);
      const hint = mayRejectCertificate ? " (it may reject this member's peer certificate)" : "";
      return [`${name || formatId(id)} at ${peerUrls.join()}: ${failure}${hint}`];
    });
    return missing.sort();
  }

  /** Sends the state to a member whose own is damaged. @returns false if a transfer to it is already in progress */
  sendState(to: MemberId): boolean {
    return this.#sender.sendState(to);
  }

  identity(): bigint | null {
    return this.#state.machine.identity?.id ?? null;
  }

  /**
   * An identity that was loaded without a digest may be damaged, and the member is then repaired
   * only if it can be compared with the others. The directories must show that both members
   * belonged to one cluster before that start.
   * @param isUnverified the peer's own {@link #isIdentityUnverifiedFor}
   */
  toleratesOtherIdentity(from: MemberId, boot: bigint | null, isUnverified: boolean): boolean {
    // A peer approves only the directory that it knew before.
    const mayBeDamaged =
      this.#isIdentityUnverifiedFor(from) || (isUnverified && this.#isApprovedBy(from));
    return mayBeDamaged && this.#known.hasApproved(from, boot);
  }

  #isIdentityUnverifiedFor(peer: MemberId): boolean {
    const lacksDigest = !this.#startedEmpty && !this.#state.machine.hasStoredDigest;
    return lacksDigest && this.#known.wasKnownAtStart(peer);
  }

  removedMembers(): ReadonlySet<MemberId> {
    return this.#state.machine.removedMembers();
  }

  onLink(from: MemberId, { peerUrls, boot, batchVersion }: LinkCaller): void {
    this.links.onPeerSeen(from, peerUrls, boot);
    this.sharedCommands.onLink(from, batchVersion);
    const isMember = this.#state.machine.members().has(from);
    if (isMember && boot !== null) this.#known.onLink(from, boot);
  }

  /**
   * A member of this cluster tried to open a link, although this one has never had peers, so its
   * data is outdated. That member's rejection gives the reason. It approves a copy that was taken
   * during the latest start that it knows, but this member must stop in that case too.
   * @param hasSameIdentity false if either has none, so that only a rejection is proof
   */
  onForgottenPeer(
    from: MemberId,
    peerUrls: readonly string[],
    boot: bigint | null,
    hasSameIdentity: boolean,
  ): void {
    this.links.onPeerSeen(from, peerUrls, boot);
    if (!this.#isApprovedBy(from)) this.#introduction?.onHeard(from, false);
    else if (hasSameIdentity) this.#o.onFatal(new MemberRejected(this.#o.id, FORGOTTEN_PEERS));
  }

  /** Checks a peer's introduction. @returns null if it may take part, otherwise the reason */
  async checkIntroduction(
    from: MemberId,
    request: IntroductionRequest,
    batchVersion: number,
  ): Promise<string | null> {
    const refusal = this.sharedCommands.refusalOfMember(batchVersion);
    // After a restart with an empty log, it would ignore a start without a record forever.
    // An applied entry is durable, which an appended one need not be.
    const needsRecord = this.#startedEmpty && this.#raft.appliedIndex === 0;
    if (refusal !== null) return refusal;
    const isFounder = this.#o.founders.some(({ id }) => id === from);
    if (isFounder && this.#isFounderWithoutData) this.#known.forgetIfRecreated(from, request);
    const reason = await this.#known.checkIntroduction(from, request, needsRecord);
    if (reason !== null) return reason;
    this.#introduction?.onRecorded();
    // The peer may have no record of this start, because its disk was full or it was recreated.
    if (request.log !== null) this.#introduction?.repeat(from);
    return null;
  }

  /**
   * A member of another cluster introduces itself. If a cluster was restored or has grown, a member that starts on an empty directory
   * computes other ids from its flags. It must be refused like any member that lost its data: two such members would otherwise form a
   * second cluster.
   * @returns why the caller must stop; null if it is not such a member
   */
  checkOutsider(
    from: MemberId,
    peerUrls: readonly string[],
    { boots, log }: IntroductionRequest,
  ): string | null {
    const { founders, clusterToken } = this.#o;
    if (clusterToken === undefined || from !== memberIdOf(peerUrls, clusterToken)) return null;
    const isRestored = founders.every(
      (each) => each.id !== memberIdOf(each.peerUrls, clusterToken),
    );
    const members = [...this.#state.machine.members()].map(([id, member]) => ({ ...member, id }));
    const displaced = [...founders, ...members].filter((each) =>
      each.peerUrls.some((url) => peerUrls.includes(url)),
    );
    // A single restored member must not stop the cluster that its backup came from: those members have data, and never ran in this one.
    const isNew = isRestored && (boots === 1 || log?.lastIndex === 0);
    return displaced.some(({ id }) => isNew || this.#known.has(id)) ? REPLACED_DIRECTORY : null;
  }

  /** Whether the messages and calls of that start of a peer may take effect. */
  admits(from: MemberId, boot: bigint | null, hasIdentity: boolean): boolean {
    return this.#admitsStart(from, boot, hasIdentity) && !this.#awaitsApprovalOf(from, hasIdentity);
  }

  /**
   * A new member has no identity to compare. It has lost no approval either, and a peer that states
   * an identity is of a release that always introduces itself.
   */
  #admitsStart(from: MemberId, boot: bigint | null, hasIdentity: boolean): boolean {
    const isNew = this.#startedEmpty && this.identity() === null;
    // Until the peer has approved this member, its messages only prompt an introduction.
    const isStrict = hasIdentity && isNew && this.#isApprovedBy(from);
    return this.#known.admits(from, boot, this.#o.clock, isStrict);
  }

  /**
   * The peer may be the only one that knows of data that this member has lost. One that is known
   * to be of this cluster is not awaited, because it cannot approve while its disk is stalled.
   */
  #awaitsApprovalOf(peer: MemberId, hasIdentity: boolean): boolean {
    if (this.#isApprovedBy(peer)) return false;
    // A peer of a cluster with another identity has already been refused.
    const hasSameIdentity = hasIdentity && this.identity() !== null;
    return this.#startedEmpty || !(hasSameIdentity || this.#known.wasKnownAtStart(peer));
  }

  #isApprovedBy(peer: MemberId): boolean {
    return this.#introduction?.isApprovedBy(peer) === true;
  }

  /** A message arrived on a link. It takes effect only if {@link admits} holds. */
  onMessage(message: Message, boot: bigint | null, hasIdentity: boolean): void {
    this.messagesReceived += 1;
    if (!this.#admitsStart(message.from, boot, hasIdentity)) return;
    if (this.#awaitsApprovalOf(message.from, hasIdentity)) this.#seekApproval(message);
    else this.#step(message);
  }

  #seekApproval(message: Message): void {
    this.#introduction?.onHeard(message.from, isOfLeader(message));
  }

  /** Drops messages until this member is approved, so that it promises nothing before then. */
  #step(message: Message): void {
    const isDropped = !this.#isApproved;
    if (isDropped || !this.#isApprovedBy(message.from)) this.#seekApproval(message);
    if (isDropped) return;
    // The message may begin a new term, which clears the vote.
    this.#hasVoted ||= this.#raft.vote !== 0n;
    this.#listener?.step(message);
  }

  /** What a peer has acknowledged in this term; null unless this member is the leader. */
  #promisedBy(peer: MemberId): Acknowledged | null {
    const { role, term, progress } = this.#raft;
    const match = progress.find(({ id }) => id === peer)?.match ?? 0;
    return role === "leader" ? { term, match } : null;
  }

  #makeLinks(): PeerTransport {
    const { id, clusterId, clock, storage, peerUrls, dial } = this.#o;
    const nameOf = (peer: MemberId): string => this.#state.machine.members().get(peer)?.name ?? "";
    return new PeerTransport({
      self: id,
      clusterId,
      identity: () => this.identity(),
      isIdentityUnverifiedFor: (peer) => this.#isIdentityUnverifiedFor(peer),
      clock,
      logger: this.logger,
      nameOf,
      listedUrlsOf: (peer) => this.#o.listedPeerUrls?.get(nameOf(peer)) ?? [],
      peerUrls,
      boot: storage.memory.boot.nonce,
      dial,
      onSnapshotWanted: (to, message) => this.#sender.send(to, message),
      onUnreachable: (peer) => {
        this.#raft.reportUnreachable(peer);
        this.#listener?.wake();
      },
      onGone: (peer) => {
        this.#listener?.wake();
        this.#raft.reportGone(peer);
      },
      onRemoved: () => this.#listener?.onRemoved(),
      onReplaced: () => {
        this.#listener?.wake();
        this.#raft.reportReconnected();
      },
      callTimeoutMs: this.timeoutMs,
      silenceMsMax: 2 * this.#o.electionTimeoutMs,
      damagedFrames: this.damagedFrames,
      traffic: this.traffic,
    });
  }
}

function isOfLeader({ type }: Message): boolean {
  return type === "append" || type === "heartbeat" || type === "install-snapshot";
}
