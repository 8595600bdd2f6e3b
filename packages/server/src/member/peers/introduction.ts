import { type Clock, Status, type Timer } from "@conclave/base";
import { type LogIndex, type MemberId, quorumOf, type Term } from "@conclave/raft";
import type { CallStatus } from "@conclave/rpc";
import {
  decodeIntroductionAnswer,
  formatId,
  type IntroductionRequest,
} from "../../peer/peer-protocol.ts";
import type { KnownBoot, KnownBoots, KnownPeersFile } from "../../storage/boot-record.ts";

/** Delay before an unreachable peer is contacted again. Milliseconds. */
const RETRY_MS = 200;

/** See {@link Introduction.repeat}. Milliseconds. */
const REPEAT_MS_MAX = 5_000;

/**
 * How long a rejected founder still answers, because another founder may be waiting for its
 * approval. Longer than that founder's retry and the backoff of its connection. Milliseconds.
 */
const REJECTED_FOUNDER_MS = 1_000;

/** See {@link KnownPeers.admits}. A start is heard this often, with at least this pause. */
const UNINTRODUCED = { hearingsMin: 6, pauseMs: 2 * RETRY_MS } as const;

/** A peer's response: it recorded this start and lists the removed members, it rejects this member, or it is unreachable. */
export type Answer =
  | { readonly type: "approved"; readonly removed: readonly MemberId[] }
  | { readonly type: "refused"; readonly reason: string }
  | { readonly type: "unavailable" };

export function answerOf(
  { code, message }: Pick<CallStatus, "code" | "message">,
  body: Uint8Array | null,
): Answer {
  if (code === Status.OK && body !== null)
    return { type: "approved", removed: decodeIntroductionAnswer(body) };
  if (code === Status.FAILED_PRECONDITION) return { type: "refused", reason: message };
  return { type: "unavailable" };
}

export interface IntroductionOptions {
  readonly peers: readonly MemberId[];
  /** Whether this member is a founder without data, which cannot tell a first start from a loss. */
  readonly isFounding: boolean;
  /** Whether this member has durably recorded a start of the peer. */
  readonly hasRecorded: (peer: MemberId) => boolean;
  readonly clock: Clock;
  /** Builds the request. Until this member is approved, it includes the end of the log. */
  readonly request: (isApproved: boolean) => IntroductionRequest;
  readonly ask: (
    peer: MemberId,
    request: IntroductionRequest,
    onAnswer: (answer: Answer) => void,
  ) => void;
  /** This member may take part. Called once. */
  readonly onApproved: () => void;
  readonly onRefused: (reason: string) => void;
}

/**
 * Announces this start to the peers before the member votes or acknowledges anything. If its directory is later lost or restored from an
 * old copy, these peers notice that the next start does not descend from this one, and reject it.
 *
 * The member is approved once it forms a majority with the peers that accepted it, not counting
 * removed peers. A single peer is enough if it has newer knowledge of the membership: a leader, or
 * a member unknown to this one. The remaining peers are notified as soon as they are reachable.
 *
 * A founder without data needs all founders, even if one of them leads, because any other may be
 * the last that knows its earlier directory. It must also have recorded them all, because it may
 * become that last one itself. See docs/inside/why-repair-is-safe.md.
 */
export class Introduction {
  readonly #o: IntroductionOptions;
  readonly #timers = new Map<MemberId, Timer>();
  readonly #repeatTimers = new Map<MemberId, Timer>();
  #refusalTimer: Timer | null = null;
  readonly #asked = new Set<MemberId>();
  readonly #approvedBy = new Set<MemberId>();
  readonly #leaders = new Set<MemberId>();
  readonly #removed = new Set<MemberId>();
  #isApproved = false;
  #isStopped = false;

  constructor(options: IntroductionOptions) {
    this.#o = options;
  }

  begin(): void {
    this.#maybeApprove();
    for (const peer of this.#o.peers) this.#ask(peer);
  }

  /** This member has recorded the start of a peer. */
  onRecorded(): void {
    this.#maybeApprove();
  }

  isApprovedBy(peer: MemberId): boolean {
    return this.#approvedBy.has(peer);
  }

  /**
   * A peer sent a message before it had approved this member.
   * @param isLeader the message is one that only leaders send
   */
  onHeard(peer: MemberId, isLeader: boolean): void {
    if (isLeader) this.#leaders.add(peer);
    if (this.#asked.has(peer)) this.#maybeApprove();
    else this.#ask(peer);
  }

  /**
   * Updates the members. Newly added ones are notified too, or they would approve a later start
   * that has lost its data. Has no effect until this member is approved.
   */
  follow(members: ReadonlySet<MemberId>): void {
    if (!this.#isApproved) return;
    for (const peer of this.#asked) if (!members.has(peer)) this.#removed.add(peer);
    for (const peer of members) if (!this.#asked.has(peer)) this.#ask(peer);
  }

  /**
   * Announces this start again to a peer that has approved it, and has just restarted. The answer
   * changes nothing here. It stops soon, because the address may pass to another cluster.
   */
  repeat(peer: MemberId, untilMs: number = this.#o.clock.nowMs() + REPEAT_MS_MAX): void {
    if (!this.#approvedBy.has(peer) || this.#isStopped || this.#o.clock.nowMs() >= untilMs) return;
    // The log has been checked. Without it, the request prompts no repetition in return either.
    this.#o.ask(peer, { ...this.#o.request(true), log: null }, ({ type }) => {
      if (type !== "unavailable" || this.#isStopped) return;
      this.#repeatTimers.get(peer)?.cancel();
      const again = this.#o.clock.setTimer(RETRY_MS, () => this.repeat(peer, untilMs));
      this.#repeatTimers.set(peer, again);
    });
  }

  stop(): void {
    this.#isStopped = true;
    for (const timer of [...this.#timers.values(), ...this.#repeatTimers.values()]) timer.cancel();
    this.#refusalTimer?.cancel();
  }

  #ask(peer: MemberId): void {
    if (this.#isStopped) return;
    this.#asked.add(peer);
    this.#o.ask(peer, this.#o.request(this.#isApproved), (answer) => this.#onAnswer(peer, answer));
  }

  #onAnswer(peer: MemberId, answer: Answer): void {
    if (this.#isStopped) return;
    if (answer.type === "refused") {
      this.stop();
      const report = (): void => this.#o.onRefused(answer.reason);
      if (this.#isFounding)
        this.#refusalTimer = this.#o.clock.setTimer(REJECTED_FOUNDER_MS, report);
      else report();
    } else if (answer.type === "approved") {
      this.#approvedBy.add(peer);
      for (const id of answer.removed) this.#removed.add(id);
      this.#maybeApprove();
      // That prompts the peer to introduce itself, and reveals the removal of an absent founder.
      if (this.#isFounding) this.#askLater(peer);
    } else if (!this.#removed.has(peer)) {
      this.#askLater(peer);
    } else {
      // The local membership may be outdated, so the peer is asked again if it sends a message.
      this.#asked.delete(peer);
    }
  }

  #askLater(peer: MemberId): void {
    const again = this.#o.clock.setTimer(RETRY_MS, () => {
      if (this.#isFounding || !this.#approvedBy.has(peer)) this.#ask(peer);
    });
    this.#timers.set(peer, again);
  }

  get #isFounding(): boolean {
    return this.#o.isFounding && !this.#isApproved;
  }

  #maybeApprove(): void {
    if (this.#isApproved || this.#isStopped) return;
    if (!this.#isKnownToEnough && !this.#isKnownToCurrentMember) return;
    this.#isApproved = true;
    this.#o.onApproved();
  }

  get #isKnownToEnough(): boolean {
    const peers = this.#o.peers.filter((peer) => !this.#removed.has(peer));
    const approving = peers.filter((peer) => this.#approvedBy.has(peer));
    if (this.#isFounding) return approving.filter(this.#o.hasRecorded).length === peers.length;
    return approving.length >= quorumOf(peers.length + 1) - 1;
  }

  get #isKnownToCurrentMember(): boolean {
    const { peers } = this.#o;
    const leadsEnough = (by: MemberId): boolean => this.#leaders.has(by) && !this.#isFounding;
    return [...this.#approvedBy].some((by) => !peers.includes(by) || leadsEnough(by));
  }
}

/** A peer rejected this member. */
export class MemberRejected extends Error {
  override readonly name = "MemberRejected";
  /**
   * Whether the peers know this member by another directory, or know of acknowledged entries while its log is empty (for peers that joined
   * after its last start). Otherwise its directory is an old copy, or its release is too old.
   */
  readonly hasLostDirectory: boolean;

  constructor(id: MemberId, reason: string) {
    super(`a peer rejected this member ${formatId(id)}: ${reason}`);
    this.hasLostDirectory = [REPLACED, `${OLD_COPY}: ${logEnd(0, 0)}`].some((lost) =>
      reason.startsWith(lost),
    );
  }
}

/** What a peer has acknowledged to this member as the leader of a term. */
export interface Acknowledged {
  readonly term: Term;
  /** The last entry that is durable there; 0: none. */
  readonly match: LogIndex;
}

/** All releases send and match these texts: do not change them. */
const REPLACED = "its data directory was replaced by another directory";
const OLD_COPY = "its data directory is an old copy";
const logEnd = (index: LogIndex, term: Term): string =>
  `its log ends at index ${index} of term ${term}, `;
const REMEDY =
  "its votes and acknowledgements may be lost, so it cannot rejoin with this data: remove it from the cluster, then add it again with an empty data directory; if all members were restored from copies, make a new cluster from the newest copy with `conclave recover`";

/** The reason for rejecting a process that took over another member's address. See {@link Peers.checkOutsider}. */
export const REPLACED_DIRECTORY = `${REPLACED}; ${REMEDY}`;

/** See {@link Peers.onForgottenPeer}. */
export const FORGOTTEN_PEERS = `${OLD_COPY}: it lists no other member, but its cluster has some; ${REMEDY}`;

/**
 * Records the latest start of each peer. A peer whose directory was lost or restored from an old copy has forgotten votes and
 * acknowledgements. It is rejected because its start does not descend from the recorded one.
 */
export class KnownPeers {
  readonly #file: KnownPeersFile;
  readonly #promiseOf: (member: MemberId) => Acknowledged | null;
  readonly #known: Map<MemberId, KnownBoot>;
  /** For each member, what it had acknowledged when its current start opened its first link. */
  readonly #before = new Map<
    MemberId,
    { readonly boot: bigint; readonly promise: Acknowledged | null }
  >();
  readonly #knownAtStart: ReadonlySet<MemberId>;
  /** The members in the file. */
  #recorded: ReadonlySet<MemberId>;
  /** For each known member, the start that has last asked for approval. */
  readonly #asking = new Map<MemberId, bigint>();
  /** For each member, how often its latest link was heard without an introduction. */
  readonly #hearings = new Map<MemberId, { readonly count: number; readonly atMs: number }>();
  /** Serializes the answers: each waits until the previous result is durable. */
  #lastCheck: Promise<unknown> = Promise.resolve();
  /** Whether the last write has failed, or is in progress. */
  #isFileOutdated = false;

  constructor(
    file: KnownPeersFile,
    known: KnownBoots,
    promiseOf: (member: MemberId) => Acknowledged | null,
  ) {
    this.#file = file;
    this.#known = new Map(known);
    this.#knownAtStart = new Set(this.#known.keys());
    this.#recorded = this.#knownAtStart;
    this.#promiseOf = promiseOf;
  }

  /**
   * A member opened its link, so other peers have approved this start. Its later acknowledgements
   * must not count against a delayed introduction that it sent earlier. Requires: it is a member.
   */
  onLink(member: MemberId, boot: bigint): void {
    this.#hearings.delete(member);
    if (this.#before.get(member)?.boot === boot) return;
    this.#before.set(member, { boot, promise: this.#promiseOf(member) });
  }

  /**
   * Whether a message from this start of a member may take effect. Members that have lost their
   * data can approve each other, and form another cluster with the same ids. So a known member is
   * ignored until its start has been approved here too.
   *
   * Such a member repeats its introduction on the connection of its link. A start that keeps
   * sending without any introduction is therefore not one of them, and would be ignored forever:
   * its approval could not be stored here.
   * @param isStrict that reason cannot apply. An unknown member is then awaited too, because the
   * process that has approved this one may be another one with the same id
   */
  admits(member: MemberId, boot: bigint | null, clock: Clock, isStrict = false): boolean {
    const known = this.#known.get(member);
    if (known === undefined ? !isStrict : known.nonce === boot) return true;
    if (known !== undefined && isStrict) return false;
    if (this.#asking.get(member) === boot) return false;
    const nowMs = clock.nowMs();
    const { count = 0, atMs = Number.NEGATIVE_INFINITY } = this.#hearings.get(member) ?? {};
    if (nowMs - atMs >= UNINTRODUCED.pauseMs) {
      this.#hearings.set(member, { count: count + 1, atMs: nowMs });
    }
    return count >= UNINTRODUCED.hearingsMin;
  }

  /** Whether this is the latest start of the member that was approved here. */
  hasApproved(member: MemberId, boot: bigint | null): boolean {
    return this.#known.get(member)?.nonce === boot;
  }

  /** Whether the member ever introduced itself to this one. */
  has(member: MemberId): boolean {
    return this.#known.has(member);
  }

  /** Like {@link has}, but false while the record may not be durable. */
  hasRecorded(member: MemberId): boolean {
    return this.#recorded.has(member);
  }

  /**
   * Forgets a member that returns without data, so that it is approved like at its first start.
   * Requires: this member has neither voted nor stored an entry, so it relies on no promise.
   */
  forgetIfRecreated(member: MemberId, request: IntroductionRequest): void {
    const isEmpty = request.log?.term === 0 && request.log.lastIndex === 0;
    if (isEmpty && refusalOf(request, this.#known.get(member), null) !== null)
      this.#known.delete(member);
  }

  /** Whether the member introduced itself to an earlier start of this one. */
  wasKnownAtStart(member: MemberId): boolean {
    return this.#knownAtStart.has(member);
  }

  #promisedBefore(member: MemberId, boot: bigint): Acknowledged | null {
    const now = this.#promiseOf(member);
    const before = this.#before.get(member);
    if (now === null || before?.boot !== boot) return now;
    return before.promise?.term === now.term ? before.promise : null;
  }

  /** Resolves when no write is in progress. */
  get written(): Promise<unknown> {
    return this.#lastCheck;
  }

  /**
   * Rejects if the start cannot be recorded. A repeated introduction is then approved without a
   * record, so that a full disk does not keep peers from restarting.
   * @param needsRecord whether to repeat the failed write instead
   * @returns null if the member may take part; else the reason
   */
  checkIntroduction(
    member: MemberId,
    request: IntroductionRequest,
    needsRecord = false,
  ): Promise<string | null> {
    if (this.#known.has(member)) this.#asking.set(member, request.nonce);
    const known = this.#known.get(member);
    const refusal = refusalOf(request, known, this.#promisedBefore(member, request.nonce));
    const { directory, boots, nonce } = request;
    const isNew = refusal === null && known?.nonce !== nonce;
    // Only the answer waits for the disk. A leader whose disk is stalled must still hear its peers.
    if (isNew) this.#known.set(member, { directory, boots, nonce });
    const checked = this.#lastCheck.then(async () => {
      const repeatsWrite = refusal === null && needsRecord && this.#isFileOutdated;
      if (isNew || repeatsWrite) await this.#write();
      return refusal;
    });
    this.#lastCheck = checked.catch(() => {});
    return checked;
  }

  async #write(): Promise<void> {
    this.#isFileOutdated = true;
    const members = new Set(this.#known.keys());
    await this.#file.write(this.#known);
    this.#recorded = members;
    this.#isFileOutdated = false;
  }
}

function refusalOf(
  request: IntroductionRequest,
  known: KnownBoot | undefined,
  promise: Acknowledged | null,
): string | null {
  const { log } = request;
  if (known !== undefined && known.directory !== request.directory) {
    return REPLACED_DIRECTORY;
  }
  if (known !== undefined && !leadsTo(request, known)) {
    return `${OLD_COPY}: it reports start number ${request.boots}, which does not follow the known start number ${known.boots}; ${REMEDY}`;
  }
  if (log === null || promise === null || promise.match === 0) return null;
  const isShort = log.term <= promise.term && log.lastIndex < promise.match;
  if (!isShort && log.term >= promise.term) return null;
  return `${OLD_COPY}: ${logEnd(log.lastIndex, log.term)}but it had acknowledged index ${promise.match} in term ${promise.term}; ${REMEDY}`;
}

/** Whether a start is the known one or descends from it. A request lists only recent starts, so an older one is accepted unchecked. */
function leadsTo({ boots, nonce, earlier }: IntroductionRequest, known: KnownBoot): boolean {
  const back = boots - known.boots;
  if (back < 0) return false;
  return ([nonce, ...earlier][back] ?? known.nonce) === known.nonce;
}
