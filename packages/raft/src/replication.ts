import { assert } from "@conclave/base";
import { entryBytes } from "./log.ts";
import { hasQuorum, isVoter, quorumValue } from "./membership.ts";
import type { Entry, LogIndex, MemberId, SnapshotMark } from "./message.ts";
import { Progress } from "./progress.ts";
import {
  advanceCommit,
  becomeFollower,
  leadershipOf,
  type RaftState,
  refuseRead,
  send,
} from "./state.ts";

/** The data of a command that has no effect. */
export const NO_OP: Uint8Array = new Uint8Array(0);

/** Appends an entry to the leader's log. It is sent to the followers with the next Ready. */
export function appendOwn(state: RaftState, kind: Entry["kind"], data: Uint8Array): Entry {
  const leadership = leadershipOf(state);
  const entry: Entry = { term: state.term, index: state.log.lastIndex + 1, kind, data };
  state.log.append([entry]);
  leadership.uncommittedBytes += entryBytes(entry);
  if (kind === "membership") followMembership(state);
  return entry;
}

/** Maintains one Progress for each other member of the current membership. */
export function followMembership(state: RaftState): void {
  const { progress } = leadershipOf(state);
  const { voters, learners } = state.log.memberships.current;
  const others = [...voters, ...learners].filter((id) => id !== state.id);
  for (const id of progress.keys()) if (!others.includes(id)) progress.delete(id);
  for (const id of others) {
    if (progress.has(id)) continue;
    // Start as active, so that the next quorum check does not count a member as silent before it has been contacted.
    progress.set(id, new Progress(state.log.lastIndex + 1, true, state.config));
  }
}

/** Sends each member as much as its window allows. */
export function replicate(state: RaftState): void {
  for (const [to, progress] of leadershipOf(state).progress) sendAppends(state, to, progress);
}

/** Whether {@link replicate} would send anything. */
export function isReplicationDue(state: RaftState): boolean {
  for (const progress of leadershipOf(state).progress.values()) {
    if (isAppendDue(state, progress)) return true;
  }
  return false;
}

function isAppendDue(state: RaftState, progress: Progress): boolean {
  if (progress.isPaused) return false;
  const hasNews = progress.next <= state.log.lastIndex || progress.sentCommit < state.commitIndex;
  if (progress.state === "probe") {
    // Do not send a snapshot to an inactive member.
    return progress.isActive || progress.next > state.log.compactedIndex;
  }
  return hasNews && !isBatching(state, progress);
}

/**
 * Batches small appends while others are in flight (Nagle, RFC 896), because even a tiny append costs a message, a loop turn and a disk
 * write on the follower, and a response. Entries wait at most one tick, so that they do not wait a full round trip on a slow link. A new
 * commit index alone may wait for the next response or heartbeat.
 */
function isBatching({ log, config }: RaftState, progress: Progress): boolean {
  const { smallAppendsMax, appendBytesMax } = config;
  if (progress.inflight.count < smallAppendsMax) return false;
  if (progress.next > log.lastIndex) return true;
  return progress.sentInTick >= smallAppendsMax && !log.reaches(progress.next, appendBytesMax);
}

function sendAppends(state: RaftState, to: MemberId, progress: Progress): void {
  while (isAppendDue(state, progress)) {
    const { log, config } = state;
    if (log.termAt(progress.next - 1) === null) {
      sendSnapshot(state, to, progress);
      return;
    }
    sendAppend(
      state,
      to,
      progress,
      log.sliceWithin(progress.next, log.lastIndex + 1, config.appendBytesMax),
    );
  }
}

function sendAppend(
  state: RaftState,
  to: MemberId,
  progress: Progress,
  entries: readonly Entry[],
): void {
  const previousIndex = progress.next - 1;
  const previousTerm = state.log.termAt(previousIndex);
  assert(previousTerm !== null, "the entry before an append must be in the log");
  const lastIndex = previousIndex + entries.length;
  send(state, {
    type: "append",
    from: state.id,
    to,
    term: state.term,
    previousIndex,
    previousTerm,
    entries,
    commit: state.commitIndex,
  });
  progress.sentCommit = Math.max(progress.sentCommit, Math.min(state.commitIndex, lastIndex));
  let bytes = 0;
  for (const entry of entries) bytes += entryBytes(entry);
  progress.onSent(lastIndex, bytes);
}

/**
 * Called after a heartbeat response. Unacknowledged appends may have been lost, and an empty append detects that. Without it, a window
 * whose messages were all dropped would stay full forever.
 */
export function probeForLoss(state: RaftState, to: MemberId, progress: Progress): void {
  progress.isProbeSent = false;
  if (progress.state !== "replicate" || progress.match + 1 === progress.next) return;
  if (state.log.termAt(progress.next - 1) === null) progress.becomeProbe();
  else sendAppend(state, to, progress, []);
}

/** The entries that the member needs are compacted, so it gets a snapshot instead (Raft 7). */
function sendSnapshot(state: RaftState, to: MemberId, progress: Progress): void {
  const snapshot = snapshotMarkAt(state, state.appliedIndex);
  progress.becomeSnapshot(snapshot.index);
  send(state, { type: "install-snapshot", from: state.id, to, term: state.term, snapshot });
}

/** Returns the mark for a snapshot of the state at `index`. Requires: `index` is in the log or is the compaction point. */
export function snapshotMarkAt(state: RaftState, index: LogIndex): SnapshotMark {
  const term = state.log.termAt(index);
  assert(term !== null, "the snapshot index is outside the log");
  return { index, term, membership: state.log.membershipAt(index) };
}

/** Sends each member a heartbeat, which also carries the latest read round. */
export function broadcastHeartbeat(state: RaftState): void {
  const { progress, reads } = leadershipOf(state);
  for (const [to, { match }] of progress) {
    send(state, {
      type: "heartbeat",
      from: state.id,
      to,
      term: state.term,
      // Never beyond the index up to which the logs are known to match.
      commit: Math.min(match, state.commitIndex),
      readSequence: reads.sequence,
    });
  }
}

/** The highest index that is durable on a member. The leader, too, counts only what its own disk has confirmed (etcd #14370). */
export function matchOf(state: RaftState, id: MemberId): LogIndex {
  if (id === state.id) return state.unstable.durableIndex;
  return leadershipOf(state).progress.get(id)?.match ?? 0;
}

/**
 * Moves the commit index to the largest index that a quorum holds durably, but only if that entry is of the current
 * term: counting replicas of an older term's entry is unsafe (Raft 5.4.2, Figure 8). May end the
 * leadership, when the change that removes this member commits.
 */
export function maybeCommit(state: RaftState): void {
  const leadership = leadershipOf(state);
  const before = state.commitIndex;
  const quorumIndex = quorumValue(state.log.memberships.current, (id) => matchOf(state, id));
  const index = Math.min(quorumIndex, commitLimit(state));
  if (index <= before || state.log.termAt(index) !== state.term) return;
  for (let at = before + 1; at <= index; at += 1) {
    leadership.uncommittedBytes -= entryBytes(state.log.at(at));
  }
  assert(leadership.uncommittedBytes >= 0, "committed more than was proposed");
  advanceCommit(state, index);
  if (hasOwnTermCommit(state)) leadership.reads.releaseHeld(index);
  maybeRetire(state);
}

/** If the others commit sooner than this without the leader, it is replaced before a session is at risk. Fraction of an election timeout. */
const HOLD_COMMIT_AFTER_PART = 1 / 4;

/**
 * A leader applies only what its own disk holds, so a commit beyond that blocks its reads and lease renewals. If the other disks are slow
 * too, replacing it takes longer than a session can wait (see disk-stall.ts). A stalled leader that can still serve them therefore delays
 * such a commit until its write completes or it is replaced. This is as safe as a late acknowledgement.
 */
function commitLimit(state: RaftState): LogIndex {
  const { stall } = leadershipOf(state);
  const { durableIndex } = state.unstable;
  const isStalled = (stall?.ticks ?? 0) >= HOLD_COMMIT_AFTER_PART * state.config.electionTicks;
  return isStalled && state.commitIndex <= durableIndex ? durableIndex : state.log.lastIndex;
}

/** Until this is true, the commit index may lag behind what earlier leaders committed (Raft 8). */
export function hasOwnTermCommit(state: RaftState): boolean {
  return state.commitIndex >= leadershipOf(state).firstIndex;
}

/**
 * A leader steps down once its own removal is committed (thesis 4.2.2). It first replicates that commit and asks the most up-to-date voter
 * to take over, which avoids an election timeout.
 */
function maybeRetire(state: RaftState): void {
  const { memberships } = state.log;
  if (isVoter(memberships.current, state.id) || memberships.currentIndex > state.commitIndex)
    return;
  replicate(state);
  const successor = furthestVoter(state);
  if (successor !== null) {
    send(state, { type: "timeout-now", from: state.id, to: successor, term: state.term });
  }
  becomeFollower(state, state.term, 0n);
}

function furthestVoter(state: RaftState): MemberId | null {
  let best: MemberId | null = null;
  for (const id of state.log.memberships.current.voters) {
    if (best === null || matchOf(state, id) > matchOf(state, best)) best = id;
  }
  return best;
}

/** Starts the round that waiting reads need, and serves those that are confirmed. */
export function proveReads(state: RaftState): void {
  const { reads } = leadershipOf(state);
  if (reads.isRoundDue) {
    reads.startRound();
    broadcastHeartbeat(state);
  }
  serveConfirmedReads(state);
}

export function serveConfirmedReads(state: RaftState): void {
  const { reads, progress } = leadershipOf(state);
  const confirmed = quorumValue(state.log.memberships.current, (id) =>
    id === state.id ? reads.sequence : (progress.get(id)?.readSequence ?? 0),
  );
  for (const { readId, from, index } of reads.takeConfirmed(confirmed)) {
    serveRead(state, readId, from, index);
  }
}

function serveRead(state: RaftState, readId: number, to: MemberId, index: LogIndex): void {
  const { id, term } = state;
  if (to === id) state.outbox.reads.push({ readId, index });
  else send(state, { type: "read-index-response", from: id, to, term, readId, index });
}

/**
 * Whether a request that `from` addressed to its leader confirms the leadership without a round of heartbeats. The request shows what a
 * heartbeat response would: its sender had not entered a later term when the read began. With three voters, the two members are a quorum.
 */
export function isConfirmedBy(state: RaftState, from: MemberId): boolean {
  if (from === state.id || !hasOwnTermCommit(state)) return false;
  return hasQuorum(state.log.memberships.current, (id) => id === state.id || id === from);
}

/** Accepts a local or forwarded read: refuses it, serves it, holds it until the term's first commit, or queues it for the next round. */
export function takeRead(state: RaftState, readId: number, from: MemberId): void {
  const { reads } = leadershipOf(state);
  if (reads.count >= state.config.pendingReadsMax) refuseRead(state, readId, from);
  else if (isConfirmedBy(state, from)) serveRead(state, readId, from, state.commitIndex);
  else if (!hasOwnTermCommit(state)) reads.hold(readId, from);
  else reads.wait(readId, from, state.commitIndex);
}
