import { type Clock, Status, type Timer } from "@conclave/base";
import { type LogIndex, type MemberId, quorumOf, type Term } from "@conclave/raft";
import type { CallStatus } from "@conclave/rpc";
import {
  decodeIntroductionAnswer,
  formatId,
  type IntroductionRequest,
} from "../peer/peer-protocol.ts";
import type { KnownBoot, KnownBoots, KnownPeersFile } from "../storage/boot-record.ts";

/** A peer that could not be asked is asked again after this. Milliseconds. */
const RETRY_MS = 200;

/** What a peer answers: it recorded this start, and lists the members that were removed; it refuses this member; or it did not answer. */
export type Answer =
  | { readonly type: "admitted"; readonly removed: readonly MemberId[] }
  | { readonly type: "refused"; readonly reason: string }
  | { readonly type: "unavailable" };

export function answerOf(
  { code, message }: Pick<CallStatus, "code" | "message">,
  body: Uint8Array | null,
): Answer {
  if (code === Status.OK && body !== null)
    return { type: "admitted", removed: decodeIntroductionAnswer(body) };
  if (code === Status.FAILED_PRECONDITION) return { type: "refused", reason: message };
  return { type: "unavailable" };
}

export interface IntroductionOptions {
  readonly peers: readonly MemberId[];
  readonly clock: Clock;
  /** What this member says of itself. Until it is admitted, this includes where its log ends. */
  readonly request: (isAdmitted: boolean) => IntroductionRequest;
  readonly ask: (
    peer: MemberId,
    request: IntroductionRequest,
    onAnswer: (answer: Answer) => void,
  ) => void;
  /** This member may take part. Called once. */
  readonly onAdmitted: () => void;
  readonly onRefused: (reason: string) => void;
}

/**
 * Makes a start of this member known to its peers before it votes or acknowledges anything. If its directory is lost later, or an old copy
 * is put back, these peers notice that the next start does not follow this one, and refuse it.
 *
 * The member is admitted once it forms a majority together with the peers that know it. Peers that were removed do not count. One
 * peer is enough if it knows today's members better: a leader, or a member that this one does not remember. All other peers are told
 * as soon as they can be reached.
 */
export class Introduction {
  readonly #o: IntroductionOptions;
  readonly #timers = new Map<MemberId, Timer>();
  readonly #asked = new Set<MemberId>();
  readonly #admittedBy = new Set<MemberId>();
  readonly #leaders = new Set<MemberId>();
  readonly #removed = new Set<MemberId>();
  #isAdmitted = false;
  #isStopped = false;

  constructor(options: IntroductionOptions) {
    this.#o = options;
  }

  begin(): void {
    this.#maybeAdmit();
    for (const peer of this.#o.peers) this.#ask(peer);
  }

  /**
   * A peer sent a message before this member was admitted.
   * @param isLeader the message is one that only leaders send
   */
  onHeard(peer: MemberId, isLeader: boolean): void {
    if (isLeader) this.#leaders.add(peer);
    if (this.#asked.has(peer)) this.#maybeAdmit();
    else this.#ask(peer);
  }

  /**
   * These are the members now. Those that were added since are told as well: else they would admit a later start that has lost its data.
   * Only once this member takes part, for until then it has to be known to the others.
   */
  follow(members: ReadonlySet<MemberId>): void {
    if (!this.#isAdmitted) return;
    for (const peer of this.#asked) if (!members.has(peer)) this.#removed.add(peer);
    for (const peer of members) if (!this.#asked.has(peer)) this.#ask(peer);
  }

  stop(): void {
    this.#isStopped = true;
    for (const timer of this.#timers.values()) timer.cancel();
  }

  #ask(peer: MemberId): void {
    if (this.#isStopped) return;
    this.#asked.add(peer);
    this.#o.ask(peer, this.#o.request(this.#isAdmitted), (answer) => this.#onAnswer(peer, answer));
  }

  #onAnswer(peer: MemberId, answer: Answer): void {
    if (this.#isStopped) return;
    if (answer.type === "refused") {
      this.stop();
      this.#o.onRefused(answer.reason);
    } else if (answer.type === "admitted") {
      this.#admittedBy.add(peer);
      for (const id of answer.removed) this.#removed.add(id);
      this.#maybeAdmit();
    } else if (!this.#removed.has(peer)) {
      const again = this.#o.clock.setTimer(RETRY_MS, () => this.#ask(peer));
      this.#timers.set(peer, again);
    }
  }

  #maybeAdmit(): void {
    if (this.#isAdmitted || !(this.#isKnownToMajority || this.#isKnownToOneOfToday)) return;
    this.#isAdmitted = true;
    this.#o.onAdmitted();
  }

  get #isKnownToMajority(): boolean {
    const peers = this.#o.peers.filter((peer) => !this.#removed.has(peer));
    const admissions = peers.filter((peer) => this.#admittedBy.has(peer)).length;
    return admissions + 1 >= quorumOf(peers.length + 1);
  }

  get #isKnownToOneOfToday(): boolean {
    const { peers } = this.#o;
    return [...this.#admittedBy].some((by) => !peers.includes(by) || this.#leaders.has(by));
  }
}

/** Peers refuse this member. */
export class MemberRejected extends Error {
  override readonly name = "MemberRejected";
  /**
   * Whether they know it by another directory; or, if they joined after its last start, by what it had acknowledged, which an empty log lacks.
   * Otherwise its directory is an old copy, or its release too old.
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
export interface HeardPromise {
  readonly term: Term;
  /** The last entry that is durable there; 0: none. */
  readonly match: LogIndex;
}

/** Members of all releases say it so. */
const REPLACED = "its data directory was replaced by another directory";
const OLD_COPY = "its data directory is an old copy";
const logEnd = (index: LogIndex, term: Term): string =>
  `its log ends at index ${index} of term ${term}, `;
const REMEDY =
  "its votes and acknowledgements may be lost, so it cannot rejoin with this data: remove it from the cluster, then add it again with an empty data directory; if all members were restored from copies, make a new cluster from the newest copy with `conclave recover`";

/** Why a member is refused that took the address of another one: see {@link Peers.judgeOutsider}. */
export const REPLACED_DIRECTORY = `${REPLACED}; ${REMEDY}`;

/**
 * Remembers which start of its directory each peer was last seen in. A peer whose directory was lost, or replaced by an old copy, has
 * forgotten votes and acknowledgements. It is refused here, because its start does not follow the one that was seen.
 */
export class KnownPeers {
  readonly #file: KnownPeersFile;
  readonly #promiseOf: (member: MemberId) => HeardPromise | null;
  readonly #known: Map<MemberId, KnownBoot>;
  /** By member: what it had acknowledged when its present start opened its first link. */
  readonly #before = new Map<
    MemberId,
    { readonly boot: bigint; readonly promise: HeardPromise | null }
  >();
  /** Ends with the last judgement: each waits until the one before it is durable. */
  #judged: Promise<unknown> = Promise.resolve();

  constructor(
    file: KnownPeersFile,
    known: KnownBoots,
    promiseOf: (member: MemberId) => HeardPromise | null,
  ) {
    this.#file = file;
    this.#known = new Map(known);
    this.#promiseOf = promiseOf;
  }

  /**
   * A member opened its link, so others have admitted this start. What it acknowledges from now on must not be held against an
   * introduction that it sent earlier and that arrives late. Requires: it is a member.
   */
  onLink(member: MemberId, boot: bigint): void {
    if (this.#before.get(member)?.boot === boot) return;
    this.#before.set(member, { boot, promise: this.#promiseOf(member) });
  }

  /** Whether the member ever introduced itself to this one. */
  has(member: MemberId): boolean {
    return this.#known.has(member);
  }

  #promisedBefore(member: MemberId, boot: bigint): HeardPromise | null {
    const now = this.#promiseOf(member);
    const before = this.#before.get(member);
    if (now === null || before?.boot !== boot) return now;
    return before.promise?.term === now.term ? before.promise : null;
  }

  /** @returns null if the member may take part, once that is recorded durably; else the reason. Rejects if it cannot be recorded. */
  judge(member: MemberId, request: IntroductionRequest): Promise<string | null> {
    const judged = this.#judged.then(() => this.#judge(member, request));
    this.#judged = judged.catch(() => {});
    return judged;
  }

  async #judge(member: MemberId, request: IntroductionRequest): Promise<string | null> {
    const known = this.#known.get(member);
    const refusal = refusalOf(request, known, this.#promisedBefore(member, request.nonce));
    if (refusal !== null) return refusal;
    if (known?.nonce === request.nonce) return null;
    const { directory, boots, nonce } = request;
    this.#known.set(member, { directory, boots, nonce });
    await this.#file.write(this.#known);
    return null;
  }
}

function refusalOf(
  request: IntroductionRequest,
  known: KnownBoot | undefined,
  promise: HeardPromise | null,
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

/** Whether a start is the one that was seen, or follows it. A request names only its latest earlier starts; older ones are believed. */
function leadsTo({ boots, nonce, earlier }: IntroductionRequest, known: KnownBoot): boolean {
  const back = boots - known.boots;
  if (back < 0) return false;
  return ([nonce, ...earlier][back] ?? known.nonce) === known.nonce;
}
