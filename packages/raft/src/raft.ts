import { assert, type Prng } from "@conclave/base";
import { type RaftConfig, raftConfig } from "./config.ts";
import { isOutpaced } from "./disk-stall.ts";
import { dispatch } from "./dispatch.ts";
import { campaign, countOwnVote, electionTicksLeft, tickElection } from "./election.ts";
import { forwardReads } from "./follower.ts";
import { isReachable, leaderTicksUntilDue, onLeaderDurable, tickLeader } from "./leader.ts";
import { type MembershipChange, sameMembership } from "./membership.ts";
import type {
  Entry,
  HardState,
  LogIndex,
  MemberId,
  Membership,
  Message,
  SnapshotMark,
  Term,
} from "./message.ts";
import type { ProgressState } from "./progress.ts";
import {
  type ProposeMembershipRefusal,
  type ProposeRefusal,
  type ProposeResult,
  propose,
  proposeMembership,
} from "./propose.ts";
import type { Ready, Role } from "./ready.ts";
import { Outbox } from "./ready.ts";
import {
  broadcastHeartbeat,
  isConfirmedBy,
  isReplicationDue,
  proveReads,
  replicate,
  snapshotMarkAt,
  takeRead,
} from "./replication.ts";
import {
  campaignSoon,
  isSoleVoter,
  mayCampaign,
  RaftState,
  type Restored,
  suspectLeader,
} from "./state.ts";
import { startTransfer, type TransferResult } from "./transfer.ts";

export interface RaftOptions {
  readonly id: MemberId;
  readonly config?: Partial<RaftConfig>;
  /** Generates election timeouts and the ids of forwarded reads. Seeded from a secure source in production. */
  readonly prng: Prng;
  readonly restored: Restored;
  /**
   * The data that a leader with an empty log appends instead of its no-op. Unlike a proposal, it
   * cannot be overtaken or lost: a log that has any entry begins with some leader's first one.
   */
  readonly firstCommand?: (() => Uint8Array) | undefined;
}

/** The leader's view of another member. */
export interface MemberProgress {
  readonly id: MemberId;
  readonly match: LogIndex;
  readonly next: LogIndex;
  readonly state: ProgressState;
  /** Lower bound of the last snapshot's index. 0 if none was sent or it failed. */
  readonly snapshotIndex: LogIndex;
  /** Whether the member has responded since the last quorum check. */
  readonly isActive: boolean;
  /** Like `isActive`, but also true between a quorum check and a running member's next response. */
  readonly isReachable: boolean;
  /** Number of times that `match` was lowered because the member's disk lost acknowledged entries. */
  readonly takenBack: number;
}

/**
 * The consensus state machine of one member. Its inputs are ticks, messages and proposals, and its outputs are {@link Ready} batches. It is
 * synchronous, has no clock and performs no I/O.
 *
 *     raft.tick() / raft.step(message) / raft.propose(bytes) / raft.readIndex(id)
 *     const ready = raft.takeReady();        // null: nothing to do
 *     write(ready.snapshot, ready.hardState, ready.entries);
 *     send(ready.messages);                  // while the disk works
 *     apply(ready.committed); raft.onApplied(index);
 *     ... when the write is durable: raft.onDurable(ready.sequence); send(ready.durableMessages);
 *
 * Writes may be pipelined, and must become durable in order. After a crash, the caller restores the durable state, which is consistent with
 * every message sent before the crash.
 */
export class Raft {
  readonly #state: RaftState;
  #sequence = 0;
  #durableSequence = 0;
  /** The hard state last handed to the disk. */
  #handedHardState: HardState;
  /** The values last reported to the caller. */
  #told: {
    role: Role;
    leader: MemberId;
    term: Term;
    membership: Membership;
  };

  /** @throws RangeError for an invalid config, or InvariantViolation for an inconsistent restored state. */
  constructor(options: RaftOptions) {
    const { id, prng, restored } = options;
    const state = new RaftState(id, raftConfig(options.config ?? {}), prng, restored);
    state.firstCommand = options.firstCommand ?? null;
    this.#state = state;
    this.#handedHardState = restored.hardState;
    this.#told = {
      role: state.role,
      leader: 0n,
      term: state.term,
      membership: state.log.memberships.current,
    };
  }

  get id(): MemberId {
    return this.#state.id;
  }

  get role(): Role {
    return this.#state.role;
  }

  /** 0n if unknown. */
  get leader(): MemberId {
    return this.#state.leader;
  }

  get term(): Term {
    return this.#state.term;
  }

  /** The member voted for in this term, or 0n. */
  get vote(): MemberId {
    return this.#state.vote;
  }

  /** A snapshot that was accepted but has not been returned in a {@link Ready} yet. */
  get acceptedSnapshot(): SnapshotMark | null {
    return this.#state.outbox.snapshot;
  }

  get commitIndex(): LogIndex {
    return this.#state.commitIndex;
  }

  get appliedIndex(): LogIndex {
    return this.#state.appliedIndex;
  }

  get lastIndex(): LogIndex {
    return this.#state.log.lastIndex;
  }

  /** The entries after the applied index, committed or not. Requires: role is leader. */
  unappliedEntries(): readonly Entry[] {
    const { log, appliedIndex } = this.#state;
    return log.slice(appliedIndex + 1, log.lastIndex + 1);
  }

  /** The index of the first entry in memory, or `lastIndex + 1` if there is none. */
  get firstIndex(): LogIndex {
    return this.#state.log.firstIndex;
  }

  /** Whether this member's log lacks entries that it may have acknowledged. */
  get isRecovering(): boolean {
    return this.#state.recovery !== null;
  }

  /** The membership in effect: the last one in the log, committed or not. */
  get membership(): Membership {
    return this.#state.log.memberships.current;
  }

  /** The target of the current leadership transfer, or 0n. */
  get transferTarget(): MemberId {
    return this.#state.leadership?.transfer?.to ?? 0n;
  }

  /** Whether this leader should transfer leadership, because its disk is stalled and the other voters are much faster. Otherwise it steps down later. */
  get isOutpaced(): boolean {
    return isOutpaced(this.#state, 1);
  }

  /** The leader's view of the other members. Empty in any other role. */
  get progress(): readonly MemberProgress[] {
    const { leadership } = this.#state;
    if (leadership === null) return [];
    return [...leadership.progress].map(([id, progress]) => {
      const { match, next, state, snapshotIndex, isActive, takenBack } = progress;
      const known = { id, match, next, state, snapshotIndex, isActive, takenBack };
      return { ...known, isReachable: isReachable(this.#state, progress) };
    });
  }

  /** The internal state, for invariant checks in tests. Must not be modified. */
  get inner(): Readonly<RaftState> {
    return this.#state;
  }

  /** Advances time by one tick. The caller chooses the length of a tick. */
  tick(): void {
    const state = this.#state;
    if (state.role === "leader") {
      tickLeader(state);
      return;
    }
    // A forwarded read takes two round trips, and a leader stays in office while each is shorter than an election timeout.
    state.outbox.refusedReads.push(...state.forwardedReads.tick(2 * state.config.electionTicks));
    if (!tickElection(state) || !mayCampaign(state)) return;
    // A sole voter has no leader to wait for.
    const isAlone = isSoleVoter(state) && state.role === "follower";
    if (isAlone || electionTicksLeft(state) <= 0) campaign(state);
  }

  /**
   * The number of ticks, at most `heartbeatTicks`, after which one may start an election or send a message. The caller may sleep until
   * then, if it delivers the elapsed ticks before any other input.
   */
  get ticksUntilDue(): number {
    const state = this.#state;
    if (state.role === "leader") return leaderTicksUntilDue(state);
    const leftTicks = isSoleVoter(state) ? 1 : electionTicksLeft(state);
    return Math.max(1, Math.min(leftTicks, state.config.heartbeatTicks));
  }

  /** Processes a message from another member. Messages may be reordered or duplicated. */
  step(message: Message): void {
    assert(message.to === this.#state.id, "a message reached the wrong member");
    assert(message.from !== this.#state.id, "a member received a message from itself");
    dispatch(this.#state, message);
  }

  /** Starts an election immediately. Has no effect on a leader or a non-voter. */
  campaign(): void {
    campaign(this.#state);
  }

  /** Appends a command to the log. Requires: `data` is not modified afterwards. Ensures: a refusal changes nothing. */
  propose(data: Uint8Array): ProposeResult<ProposeRefusal> {
    return propose(this.#state, data);
  }

  /** Appends a membership change, which takes effect immediately (see membership.ts). */
  proposeMembership(change: MembershipChange): ProposeResult<ProposeMembershipRefusal> {
    return proposeMembership(this.#state, change);
  }

  /**
   * Requests the index at which a linearizable read may be served. The result always appears in either `Ready.reads` or
   * `Ready.refusedReads`. If a follower's request or its response is lost, the read is refused after two election timeouts.
   * Requires: `readId` is unique within this process.
   */
  readIndex(readId: number): void {
    const state = this.#state;
    const { forwardedReads, config } = state;
    if (state.role === "leader") takeRead(state, readId, state.id);
    else if (state.leader === 0n || forwardedReads.count >= config.pendingReadsMax) {
      state.outbox.refusedReads.push(readId);
    } else forwardedReads.add(readId);
  }

  /** See {@link isConfirmedBy}. If true, the request may be served once the current commit index is applied. */
  isConfirmedBy(from: MemberId): boolean {
    return this.#state.role === "leader" && isConfirmedBy(this.#state, from);
  }

  /** See {@link startTransfer}. */
  transferLeadership(to: MemberId): TransferResult {
    return startTransfer(this.#state, to);
  }

  /** Reports that messages to `id` may have been lost. Pipelining stops until the member responds. */
  reportUnreachable(id: MemberId): void {
    const progress = this.#state.leadership?.progress.get(id);
    if (progress?.state === "replicate") progress.becomeProbe();
  }

  /** Reports that a link works again after it lost messages. A heartbeat or a pre-vote, which disrupts nothing, is repeated early. */
  reportReconnected(): void {
    if (this.#state.role === "leader") broadcastHeartbeat(this.#state);
    if (this.#state.role === "pre-candidate") campaignSoon(this.#state);
  }

  /** Reports that the process of `id` appears to have exited. The report may be wrong. See {@link suspectLeader}. */
  reportGone(id: MemberId): void {
    if (this.#state.leader === id) suspectLeader(this.#state);
  }

  /** Reports the result of sending a snapshot. Must be called for every `install-snapshot` message, or replication to that member never resumes. */
  reportSnapshot(id: MemberId, ok: boolean): void {
    const progress = this.#state.leadership?.progress.get(id);
    if (progress?.state !== "snapshot") return;
    if (!ok) {
      progress.onSnapshotFailure();
      return;
    }
    progress.becomeProbe();
    // Installation takes time. Wait for the member's append response or its next heartbeat response.
    progress.isProbeSent = true;
  }

  /** Discards the entries up to `index`, which must be applied and covered by a snapshot. Has no effect below the compaction point. */
  compactLog(index: LogIndex): void {
    const state = this.#state;
    assert(index <= state.appliedIndex, "only applied entries may be compacted");
    if (index > state.log.compactedIndex) state.log.compact(index);
  }

  /** Returns the mark for a snapshot of the state at `index`. Requires: `firstIndex - 1 <= index <= appliedIndex`. */
  snapshotMark(index: LogIndex): SnapshotMark {
    assert(index <= this.#state.appliedIndex, "a snapshot may contain only applied entries");
    return snapshotMarkAt(this.#state, index);
  }

  /** Reports that all writes up to this Ready are durable. Ensures: repeating a report has no effect. */
  onDurable(sequence: number): void {
    assert(sequence <= this.#sequence, "a Ready was reported durable before it was taken");
    if (sequence <= this.#durableSequence) return;
    this.#durableSequence = sequence;
    const state = this.#state;
    state.isDiskStuck = false;
    const snapshotIndex = state.unstable.onDurable(sequence);
    state.appliedIndex = Math.max(state.appliedIndex, snapshotIndex);
    if (state.role === "candidate") countOwnVote(state);
    else if (state.role === "leader") onLeaderDurable(state);
  }

  /** Reports that the state machine has applied all entries up to `index`. */
  onApplied(index: LogIndex): void {
    assert(index <= this.#state.deliveredIndex, "an entry was applied before it was delivered");
    this.#state.appliedIndex = Math.max(this.#state.appliedIndex, index);
  }

  /** Whether {@link takeReady} may return work. */
  hasReady(): boolean {
    const state = this.#state;
    if (!state.outbox.isEmpty || state.forwardedReads.isRequestDue) return true;
    if (
      state.log.lastIndex > state.unstable.handedIndex ||
      this.#deliverableIndex > state.deliveredIndex
    ) {
      return true;
    }
    if (this.#isVoteChanged || this.#isRoleChanged || this.#isMembershipChanged) return true;
    const { leadership } = state;
    return leadership !== null && (leadership.reads.isRoundDue || isReplicationDue(state));
  }

  /** Returns the pending work, or null if there is none. */
  takeReady(): Ready | null {
    if (!this.hasReady()) return null;
    const state = this.#state;
    if (state.role === "leader") {
      proveReads(state);
      replicate(state);
    } else {
      forwardReads(state);
    }
    const { outbox } = state;
    state.outbox = new Outbox();
    this.#sequence += 1;
    return {
      sequence: this.#sequence,
      ...this.#takeWrite(outbox.snapshot),
      isRecovered: outbox.isRecovered,
      messages: outbox.messages,
      durableMessages: outbox.durableMessages,
      committed: this.#takeCommitted(),
      reads: outbox.reads,
      refusedReads: outbox.refusedReads,
      roleChange: this.#takeRoleChange(),
      membership: this.#takeMembership(),
    };
  }

  #takeWrite(snapshot: SnapshotMark | null): Pick<Ready, "hardState" | "entries" | "snapshot"> {
    const { log, unstable, term, vote, commitIndex } = this.#state;
    const entries = log.slice(unstable.handedIndex + 1, log.lastIndex + 1);
    const writesLog = entries.length > 0 || snapshot !== null;
    const isCommitChanged = this.#handedHardState.commit !== commitIndex;
    const writesHardState = this.#isVoteChanged || (writesLog && isCommitChanged);
    if (!writesLog && !writesHardState) return { hardState: null, entries, snapshot };
    const hardState: HardState = { term, vote, commit: commitIndex };
    if (writesHardState) this.#handedHardState = hardState;
    unstable.onHandOut({
      sequence: this.#sequence,
      term,
      vote,
      lastIndex: log.lastIndex,
      snapshotIndex: snapshot?.index ?? 0,
    });
    return { hardState: writesHardState ? hardState : null, entries, snapshot };
  }

  #takeCommitted(): Ready["committed"] {
    const state = this.#state;
    const from = state.deliveredIndex + 1;
    const to = this.#deliverableIndex + 1;
    if (from >= to) return [];
    const committed = state.log.sliceWithin(from, to, state.config.committedBytesMax);
    state.deliveredIndex += committed.length;
    return committed;
  }

  #takeRoleChange(): Ready["roleChange"] {
    if (!this.#isRoleChanged) return null;
    const { role, leader, term } = this.#state;
    this.#told = { ...this.#told, role, leader, term };
    return { role, leader, term };
  }

  #takeMembership(): Ready["membership"] {
    if (!this.#isMembershipChanged) return null;
    const membership = this.#state.log.memberships.current;
    this.#told = { ...this.#told, membership };
    return membership;
  }

  /** Entries are applied only when committed and locally durable, so that no response depends on memory alone (etcd #14370). */
  get #deliverableIndex(): LogIndex {
    return Math.min(this.#state.commitIndex, this.#state.unstable.durableIndex);
  }

  get #isVoteChanged(): boolean {
    const { term, vote } = this.#state;
    return this.#handedHardState.term !== term || this.#handedHardState.vote !== vote;
  }

  get #isRoleChanged(): boolean {
    const { role, leader, term } = this.#state;
    return this.#told.role !== role || this.#told.leader !== leader || this.#told.term !== term;
  }

  get #isMembershipChanged(): boolean {
    return !sameMembership(this.#told.membership, this.#state.log.memberships.current);
  }
}
