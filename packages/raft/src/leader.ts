import { assert } from "@conclave/base";
import { isOutpaced, tickDiskStall } from "./disk-stall.ts";
import { entryBytes } from "./log.ts";
import { hasQuorum } from "./membership.ts";
import type { MemberId, MessageOf } from "./message.ts";
import type { Progress } from "./progress.ts";
import { LeaderReads } from "./read-index.ts";
import {
  appendOwn,
  broadcastHeartbeat,
  followMembership,
  maybeCommit,
  NO_OP,
  probeForLoss,
  serveConfirmedReads,
  takeRead,
} from "./replication.ts";
import {
  becomeFollower,
  drawElectionTimeout,
  forgetSlowVotes,
  leadershipOf,
  type RaftState,
  send,
} from "./state.ts";
import { maybeSendTimeoutNow, tickTransfer } from "./transfer.ts";

/** A running member responds once per heartbeat. The second allows for a late response. */
const SILENT_HEARTBEATS_MAX = 2;

/** Starts the term with a no-op, because older entries commit only with an entry of the current term (Raft 5.4.2, 8). */
export function becomeLeader(state: RaftState): void {
  assert(state.role === "candidate", "only a candidate can become leader");
  state.role = "leader";
  state.leader = state.id;
  state.votes.clear();
  state.electionElapsed = 0;
  forgetSlowVotes(state);
  drawElectionTimeout(state);
  state.leadership = {
    progress: new Map(),
    reads: new LeaderReads(),
    firstIndex: state.log.lastIndex + 1,
    transfer: null,
    uncommittedBytes: uncommittedBytes(state),
    heartbeatElapsed: 0,
    stall: null,
  };
  const first = state.log.lastIndex === 0 ? state.firstCommand?.() : undefined;
  followMembership(state);
  appendOwn(state, "command", first ?? NO_OP);
}

function uncommittedBytes(state: RaftState): number {
  let bytes = 0;
  for (let index = state.commitIndex + 1; index <= state.log.lastIndex; index += 1) {
    bytes += entryBytes(state.log.at(index));
  }
  return bytes;
}

export function tickLeader(state: RaftState): void {
  const leadership = leadershipOf(state);
  tickDiskStall(state);
  state.electionElapsed += 1;
  if (state.electionElapsed >= state.config.electionTicks) {
    state.electionElapsed = 0;
    if (!mayGoOnLeading(state)) {
      state.isDiskStuck = isOutpaced(state, 1);
      becomeFollower(state, state.term, 0n);
      return;
    }
  }
  for (const progress of leadership.progress.values()) {
    progress.sentInTick = 0;
    progress.silentTicks += 1;
  }
  tickTransfer(state);
  leadership.heartbeatElapsed += 1;
  if (leadership.heartbeatElapsed >= state.config.heartbeatTicks) {
    leadership.heartbeatElapsed = 0;
    broadcastHeartbeat(state);
  }
}

/** See `Raft.ticksUntilDue`. */
export function leaderTicksUntilDue(state: RaftState): number {
  const { progress, transfer, stall, heartbeatElapsed } = leadershipOf(state);
  const { heartbeatTicks, electionTicks } = state.config;
  if (transfer !== null || (stall !== null && stall.ticks + heartbeatTicks >= electionTicks))
    return 1;
  for (const member of progress.values()) {
    // The next tick releases batched entries.
    if (!member.isPaused && member.next <= state.log.lastIndex) return 1;
  }
  return Math.min(heartbeatTicks - heartbeatElapsed, electionTicks - state.electionElapsed);
}

/** Checks once per election timeout that a quorum is still responding (thesis 6.2) and that the disk does not hold it back. */
function mayGoOnLeading(state: RaftState): boolean {
  const { progress } = leadershipOf(state);
  const heard = hasQuorum(
    state.log.memberships.current,
    (id) => id === state.id || progress.get(id)?.isActive === true,
  );
  for (const member of progress.values()) member.isActive = false;
  // The caller has had one election timeout to transfer leadership, which is faster than an election.
  return (heard || !state.config.checkQuorum) && !isOutpaced(state, 2);
}

/** Returns null for a non-member, whose responses are ignored. */
function activeProgress(state: RaftState, from: MemberId): Progress | null {
  const progress = leadershipOf(state).progress.get(from);
  if (progress === undefined) return null;
  progress.isActive = true;
  progress.silentTicks = 0;
  return progress;
}

/** See `MemberProgress.isReachable`. */
export function isReachable({ config }: RaftState, progress: Progress): boolean {
  return progress.isActive || progress.silentTicks <= SILENT_HEARTBEATS_MAX * config.heartbeatTicks;
}

export function onAppendResponse(state: RaftState, message: MessageOf<"append-response">): void {
  const progress = activeProgress(state, message.from);
  if (progress === null) return;
  if (message.rejected) onAppendRejected(state, progress, message);
  else onAppendAccepted(state, progress, message);
}

/** Searches backward for the last common entry, skipping a whole term at a time (thesis 3.3). */
function onAppendRejected(
  state: RaftState,
  progress: Progress,
  { index, hintIndex, hintTerm }: MessageOf<"append-response">,
): void {
  const hint = hintIndex > 0 ? state.log.lastIndexAtOrBelow(hintIndex, hintTerm) : 0;
  progress.onRejected(index, hint);
}

function onAppendAccepted(
  state: RaftState,
  progress: Progress,
  { from, index }: MessageOf<"append-response">,
): void {
  assert(index <= state.log.lastIndex, "acknowledged an entry that was never sent");
  const isNews = progress.onAccepted(index);
  if (progress.state === "probe" && (isNews || index === progress.match)) {
    progress.becomeReplicate();
  }
  if (progress.state === "snapshot" && progress.match >= state.log.compactedIndex) {
    progress.becomeReplicate();
  }
  if (!isNews) return;
  maybeSendTimeoutNow(state, from);
  maybeCommit(state);
}

export function onHeartbeatResponse(
  state: RaftState,
  message: MessageOf<"heartbeat-response">,
): void {
  const progress = activeProgress(state, message.from);
  if (progress === null) return;
  probeForLoss(state, message.from, progress);
  if (message.readSequence <= progress.readSequence) return;
  progress.readSequence = message.readSequence;
  serveConfirmedReads(state);
}

export function onReadIndex(state: RaftState, message: MessageOf<"read-index">): void {
  takeRead(state, message.readId, message.from);
}

/** A follower's disk lost acknowledged entries. Lowers its match index to what it has verified since. */
export function onLogLost(state: RaftState, message: MessageOf<"log-lost">): void {
  const progress = activeProgress(state, message.from);
  if (progress === null) return;
  const { lastIndex } = state.log;
  const { recoveryId, verifiedIndex } = message;
  progress.onLogLost(recoveryId, verifiedIndex, Math.min(message.lastIndex, lastIndex), lastIndex);
  send(state, {
    type: "log-lost-response",
    from: state.id,
    to: message.from,
    term: state.term,
    recoveryId,
    lastIndex: progress.recoveryIndex,
  });
}

/** Called after a disk write, which advances the leader's own match index (thesis 10.2.1). */
export function onLeaderDurable(state: RaftState): void {
  leadershipOf(state).stall = null;
  maybeCommit(state);
}
