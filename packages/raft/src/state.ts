import { assert, nextBelow, type Prng } from "@conclave/base";
import type { RaftConfig } from "./config.ts";
import { RaftLog, Unstable } from "./log.ts";
import { isVoter } from "./membership.ts";
import type {
  Entry,
  HardState,
  LogIndex,
  LogPosition,
  MemberId,
  Message,
  SnapshotMark,
  Term,
} from "./message.ts";
import type { Progress } from "./progress.ts";
import { ForwardedReads, type LeaderReads } from "./read-index.ts";
import type { Role } from "./ready.ts";
import { Outbox } from "./ready.ts";
import { Recovery } from "./recovery.ts";

/** Factor by which the election timeout is shortened when the leader is reported gone, or a pre-vote was lost. */
const SHORT_WAITS = 5;

/** A leadership transfer in progress (thesis 3.10). */
export interface Transfer {
  readonly to: MemberId;
  elapsedTicks: number;
  /** Whether the target has been asked to start its election. */
  isTimeoutNowSent: boolean;
}

/** A period in which the leader's disk has work and completes none. See disk-stall.ts. */
export interface DiskStall {
  ticks: number;
  /** The entry by which the other voters are measured, and the ticks that they have taken to write it. */
  readonly index: LogIndex;
  othersTicks: number;
  /** The ticks since they wrote it. */
  aheadTicks: number;
  /** Whether that entry was appended to confirm an earlier measurement. */
  readonly isProbe: boolean;
}

/** State that exists only while the member is the leader. */
export interface Leadership {
  /** One for each other voter and learner. */
  readonly progress: Map<MemberId, Progress>;
  readonly reads: LeaderReads;
  /** The index of the term's initial no-op. Reads and membership changes require it to be committed. */
  readonly firstIndex: LogIndex;
  transfer: Transfer | null;
  /** Bytes of the entries above the commit index. */
  uncommittedBytes: number;
  heartbeatElapsed: number;
  /** Null after each completed write, until a tick finds another one in progress. */
  stall: DiskStall | null;
}

/** The state read from disk, or the initial state of a new cluster. */
export interface Restored {
  readonly hardState: HardState;
  /** The position before `entries`. In a new cluster: index 0, term 0 and the initial membership, identical on all members. */
  readonly snapshot: SnapshotMark;
  /** Consecutive durable entries, starting at `snapshot.index + 1`. */
  readonly entries: readonly Entry[];
  /** The last index applied to the state machine. At least `snapshot.index`. */
  readonly appliedIndex: LogIndex;
  /** Upper bound of the acknowledged entries that this log may have lost. Absent or null if the log is intact. See recovery.ts. */
  readonly lostTail?: LogPosition | null;
}

/** The complete consensus state of one member. Only the handlers in this package modify it. */
export class RaftState {
  readonly id: MemberId;
  readonly config: RaftConfig;
  readonly prng: Prng;
  readonly log: RaftLog;
  readonly unstable: Unstable;
  readonly forwardedReads: ForwardedReads;
  /** See `RaftOptions`. */
  firstCommand: (() => Uint8Array) | null = null;
  outbox = new Outbox();

  role: Role = "follower";
  /** Never decreases (Raft 5.1). */
  term: Term;
  /** The member voted for in `term`, or 0n. Set once per term. */
  vote: MemberId;
  /** The leader of `term`, or 0n if unknown. */
  leader: MemberId = 0n;

  /** The highest index known to be committed. Never decreases while running, but may be lower after a restart. */
  commitIndex: LogIndex;
  /** Handed out in `Ready.committed` or by a snapshot. applied <= delivered <= commit. */
  deliveredIndex: LogIndex;
  /** The last index that the caller reported as applied. */
  appliedIndex: LogIndex;

  /** Ticks since the last leader contact, granted vote or election start. On a leader, ticks since the last quorum check. */
  electionElapsed = 0;
  /** Drawn from (electionTicks, 2 * electionTicks] each time the timer restarts. */
  electionTimeout = 0;
  /** Ticks spent waiting for the disk to store this term and vote. 0 once a leader is known. */
  voteWriteTicks = 0;
  /** Votes that arrived after this member had abandoned their election. 0 once a leader is known. Count. */
  lateVotes = 0;
  /** Whether this member stepped down because of a write that is still in progress. */
  isDiskStuck = false;
  /** Valid as candidate or pre-candidate: the responses in this election. */
  readonly votes = new Map<MemberId, boolean>();
  /** Set while the log lacks entries that this member may have acknowledged. */
  recovery: Recovery | null = null;
  /** Valid as leader, null in any other role. */
  leadership: Leadership | null = null;

  constructor(id: MemberId, config: RaftConfig, prng: Prng, restored: Restored) {
    const { hardState, snapshot, entries, appliedIndex } = restored;
    assert(id !== 0n, "member id must not be 0");
    this.id = id;
    this.config = config;
    this.prng = prng;
    this.log = new RaftLog(snapshot, entries);
    assert(hardState.term >= this.log.lastTerm, "the log is ahead of the durable term");
    assert(appliedIndex >= snapshot.index, "the state machine is behind the start of the log");
    assert(appliedIndex <= this.log.lastIndex, "applied entries are missing from the log");
    this.unstable = new Unstable(this.log.lastIndex, hardState.term, hardState.vote);
    this.forwardedReads = new ForwardedReads(prng);
    this.term = hardState.term;
    this.vote = hardState.vote;
    // The stored commit index is a hint, and may have become durable before the entries that it covers.
    const commitHint = Math.min(hardState.commit, this.log.lastIndex);
    this.commitIndex = Math.max(commitHint, appliedIndex);
    this.deliveredIndex = appliedIndex;
    this.appliedIndex = appliedIndex;
    if (restored.lostTail) {
      assert(
        restored.lostTail.term <= hardState.term,
        "the lost entries have a term above the durable term",
      );
      this.recovery = new Recovery(restored.lostTail, prng);
    }
    this.role = passiveRole(this);
    drawElectionTimeout(this);
  }
}

/** Requires: the role is leader. */
export function leadershipOf(state: RaftState): Leadership {
  assert(state.leadership !== null, "this member is not the leader");
  return state.leadership;
}

/**
 * The timeout is at least one tick longer than the lease. Members do not tick in sync, so the first candidate would otherwise be refused by
 * a member whose lease has one tick left, and lose a whole timeout.
 *
 * The followers of a leader start their timers together, so instead of drawing a delay they take turns, in the order of the voters after
 * the leader. The first one loses no time, and the turns are too far apart to split the vote. Later rounds are random.
 */
export function drawElectionTimeout(state: RaftState): void {
  const { electionTicks } = state.config;
  const { voters } = state.log.memberships.current;
  const after = voters.indexOf(state.id) - voters.indexOf(state.leader) - 1;
  const delayTicks = takesTurn(state)
    ? ((after + voters.length) % voters.length) * Math.floor(electionTicks / voters.length)
    : nextBelow(state.prng, electionTicks);
  state.electionTimeout = electionTicks + 1 + delayTicks;
}

/** Without pre-vote, an early candidate disrupts a healthy leader, so the delay stays random. */
function takesTurn({ config, role, leader }: RaftState): boolean {
  return config.preVote && role === "follower" && leader !== 0n;
}

/**
 * This member refused a pre-vote, because of its newer log or its lease. If that candidate cannot win without it, as among three voters, it
 * takes over the first turn. If it has had its turn, it tries again soon.
 */
export function advanceTurn(state: RaftState): void {
  if (state.role === "pre-candidate") campaignSoon(state);
  else if (takesTurn(state) && state.log.memberships.current.voters.length === 3)
    state.electionTimeout = state.config.electionTicks + 1;
}

/**
 * Voters may start elections, and so may a member whose removal is not committed yet. Otherwise a removed member that alone holds the
 * change would block the others forever, because its log is newer and it refuses them its vote (thesis 4.2.2).
 */
export function mayCampaign(state: RaftState): boolean {
  // A member with missing entries must not become the leader.
  if (state.recovery !== null) return false;
  const { memberships } = state.log;
  if (isVoter(memberships.current, state.id)) return true;
  return memberships.currentIndex > state.commitIndex && isVoter(memberships.previous, state.id);
}

/** Whether this member is the only voter. */
export function isSoleVoter(state: RaftState): boolean {
  const { voters } = state.log.memberships.current;
  return voters.length === 1 && voters[0] === state.id;
}

export function isPassive(role: Role): boolean {
  return role === "follower" || role === "learner";
}

function passiveRole(state: RaftState): Role {
  return mayCampaign(state) ? "follower" : "learner";
}

/** A change of the membership or commit index may turn a learner into a follower, or the reverse. */
export function refreshPassiveRole(state: RaftState): void {
  if (isPassive(state.role)) state.role = passiveRole(state);
}

/**
 * Whether the leader lease is still valid. While it is, vote requests are ignored, so that a removed or partitioned member cannot depose a
 * healthy leader (thesis 4.2.3).
 */
export function isHearingLeader(state: RaftState): boolean {
  return (
    state.config.checkQuorum &&
    state.leader !== 0n &&
    state.electionElapsed < state.config.electionTicks
  );
}

/** Follows `leader` (0n if unknown) in `term`. Ends the previous role and refuses its pending reads. */
export function becomeFollower(state: RaftState, term: Term, leader: MemberId): void {
  assert(term >= state.term, "the term must not decrease");
  const wasPassive = isPassive(state.role);
  if (term !== state.term || leader !== state.leader) refuseForwardedReads(state);
  if (term !== state.term) enterTerm(state, term);
  endLeadership(state);
  state.role = passiveRole(state);
  state.leader = leader;
  state.votes.clear();
  // A follower's timer keeps running. Only leader contact or a granted vote restarts it (Raft 5.2).
  if (!wasPassive) restartElectionTimer(state);
}

/** Requires: `term` is newer. A new term has no vote yet (Raft Figure 2). */
export function enterTerm(state: RaftState, term: Term): void {
  assert(term > state.term, "a new term must be higher than the current term");
  state.term = term;
  state.vote = 0n;
  state.voteWriteTicks = 0;
}

/** A leader is known, so the election timeout returns to its usual length. */
export function forgetSlowVotes(state: RaftState): void {
  state.voteWriteTicks = 0;
  state.lateVotes = 0;
}

export function restartElectionTimer(state: RaftState): void {
  state.electionElapsed = 0;
  drawElectionTimeout(state);
}

/**
 * Ends the leader lease early: this member grants votes again, and campaigns after a short random delay. If the leader is alive, its next
 * heartbeat restarts the timer, and the pre-vote fails unless a quorum also suspects it. Without pre-vote this does nothing, because a
 * false suspicion would disrupt a healthy term. Idempotent.
 */
export function suspectLeader(state: RaftState): void {
  const { electionTicks, preVote } = state.config;
  if (!preVote || !isPassive(state.role) || state.electionElapsed >= electionTicks) return;
  campaignSoon(state);
}

/** Lets the election timer expire after a short random delay. */
export function campaignSoon(state: RaftState): void {
  const { electionTicks } = state.config;
  state.electionElapsed = electionTicks;
  const shortWaitTicks = Math.max(1, Math.floor(electionTicks / SHORT_WAITS));
  state.electionTimeout = electionTicks + 1 + nextBelow(state.prng, shortWaitTicks);
}

function endLeadership(state: RaftState): void {
  const { leadership } = state;
  if (leadership === null) return;
  state.leadership = null;
  for (const read of leadership.reads.takeAll()) refuseRead(state, read.readId, read.from);
}

/** Refuses a local or forwarded read. */
export function refuseRead(state: RaftState, readId: number, from: MemberId): void {
  if (from === state.id) {
    state.outbox.refusedReads.push(readId);
    return;
  }
  send(state, {
    type: "read-index-response",
    from: state.id,
    to: from,
    term: state.term,
    readId,
    index: -1,
  });
}

export function refuseForwardedReads(state: RaftState): void {
  state.outbox.refusedReads.push(...state.forwardedReads.takeAll());
}

/**
 * Advances the commit index to `index`. Ensures: it never decreases or exceeds the last index.
 * @returns whether it advanced.
 */
export function advanceCommit(state: RaftState, index: LogIndex): boolean {
  if (index <= state.commitIndex) return false;
  assert(
    index <= state.log.lastIndex,
    "the leader's commit index is beyond the log: this disk lost entries that it acknowledged",
  );
  state.commitIndex = index;
  refreshPassiveRole(state);
  return true;
}

/**
 * Queues a message for the next Ready. It may be sent immediately if the state that it depends on is durable, and otherwise once that Ready
 * is durable.
 *
 * No message of a term is sent before the term and vote are durable. Raft's Figure 2 requires this for responses. For requests, it prevents
 * a candidate that crashed from being elected twice in one term by voters that repeat their vote.
 */
export function send(state: RaftState, message: Message): void {
  assert(message.to !== state.id, "a member must not send a message to itself");
  assert(message.to !== 0n, "a message must have a recipient");
  const queue = isBacked(state, message) ? state.outbox.messages : state.outbox.durableMessages;
  queue.push(message);
}

function isBacked(state: RaftState, message: Message): boolean {
  if (!state.unstable.holds(state.term, state.vote)) return false;
  if (message.type !== "append-response") return true;
  return message.rejected || message.index <= state.unstable.durableIndex;
}
