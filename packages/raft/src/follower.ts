import { assert } from "@conclave/base";
import type { LogIndex, MemberId, MessageOf, Term } from "./message.ts";
import {
  advanceCommit,
  becomeFollower,
  type RaftState,
  refreshPassiveRole,
  refuseForwardedReads,
  restartElectionTimer,
  send,
} from "./state.ts";

/** Handles contact from the leader of this term: follows it and restarts the election timer. */
function hearLeader(state: RaftState, leader: MemberId): void {
  assert(state.role !== "leader", "two leaders in one term (Raft 5.2)");
  if (state.leader !== leader) {
    assert(state.leader === 0n, "two leaders in one term (Raft 5.2)");
    becomeFollower(state, state.term, leader);
  }
  restartElectionTimer(state);
}

/** Accepts the entries if the logs match at the preceding index (Raft 5.3). */
export function onAppend(state: RaftState, message: MessageOf<"append">): void {
  hearLeader(state, message.from);
  const { previousIndex, previousTerm, entries } = message;
  if (previousIndex < state.commitIndex) {
    // A stale append. The logs match up to the commit index in any case.
    checkCommittedAgrees(state, message);
    accept(state, message.from, state.commitIndex);
    return;
  }
  if (!state.log.matches(previousIndex, previousTerm)) {
    reject(state, message.from, previousIndex, previousTerm);
    return;
  }
  takeEntries(state, message);
  const lastIndex = previousIndex + entries.length;
  // Commit only what this message covers, because later entries may still conflict (Raft Figure 2, rule 5).
  const isCommitNews = advanceCommit(state, Math.min(message.commit, lastIndex));
  // The leader needs no response to a new commit index. If it was probing for a lost response, its next probe is answered.
  if (isCommitNews && entries.length === 0 && state.recovery === null) return;
  accept(state, message.from, lastIndex);
}

/** If the message contains the last committed entry, it must match ours. Otherwise a member has lost committed entries. */
function checkCommittedAgrees(state: RaftState, message: MessageOf<"append">): void {
  const entry = message.entries[state.commitIndex - message.previousIndex - 1];
  if (entry === undefined) return;
  assert(
    state.log.matches(entry.index, entry.term),
    "an append conflicts with a committed entry (Raft 5.4)",
  );
}

/**
 * Appends the new entries. The log is truncated only at a conflict, because a delayed, shorter append must not discard entries that have
 * since been acknowledged (CCF #5674).
 */
function takeEntries(state: RaftState, message: MessageOf<"append">): void {
  const { log } = state;
  let expected = message.previousIndex;
  for (const entry of message.entries) {
    expected += 1;
    assert(entry.index === expected, "the entries of an append must be consecutive");
    assert(entry.term <= message.term, "entry term exceeds the leader's term");
  }
  const firstNew = message.entries.findIndex((entry) => !log.matches(entry.index, entry.term));
  if (firstNew === -1) return;
  const fresh = message.entries.slice(firstNew);
  const from = message.previousIndex + 1 + firstNew;
  if (from <= log.lastIndex) {
    assert(from > state.commitIndex, "an append conflicts with a committed entry (Raft 5.4)");
    log.truncate(from);
    state.unstable.onTruncate(from);
  }
  log.append(fresh);
  refreshPassiveRole(state);
}

function accept(state: RaftState, leader: MemberId, index: LogIndex): void {
  onVerified(state, index);
  send(state, {
    type: "append-response",
    from: state.id,
    to: leader,
    term: state.term,
    index,
    rejected: false,
    hintIndex: 0,
    hintTerm: 0,
  });
}

/** Includes a hint of where the logs may match: no entry with a term above the rejected one can (thesis 3.3). */
function reject(state: RaftState, leader: MemberId, index: LogIndex, term: Term): void {
  const hintIndex = state.log.lastIndexAtOrBelow(index, term);
  announceLoss(state);
  send(state, {
    type: "append-response",
    from: state.id,
    to: leader,
    term: state.term,
    index,
    rejected: true,
    hintIndex,
    hintTerm: state.log.termAt(hintIndex) ?? 0,
  });
}

/** The commit index in a heartbeat never exceeds what this member acknowledged, so the log need not be checked. */
export function onHeartbeat(state: RaftState, message: MessageOf<"heartbeat">): void {
  hearLeader(state, message.from);
  // During recovery, acknowledged entries may be missing, so only appends advance the commit index.
  if (state.recovery === null) advanceCommit(state, message.commit);
  else announceLoss(state);
  send(state, {
    type: "heartbeat-response",
    from: state.id,
    to: message.from,
    term: state.term,
    readSequence: message.readSequence,
  });
}

/**
 * The caller has received a complete snapshot. It replaces the log and the state, unless the log already covers it. In that case
 * `Ready.snapshot` stays null and the caller discards the snapshot (Raft 7, Figure 13).
 */
export function onInstallSnapshot(state: RaftState, message: MessageOf<"install-snapshot">): void {
  hearLeader(state, message.from);
  const { snapshot } = message;
  if (snapshot.index <= state.commitIndex) {
    accept(state, message.from, state.commitIndex);
    return;
  }
  if (state.log.matches(snapshot.index, snapshot.term)) {
    // The log has the entries. Only the commit index was behind.
    advanceCommit(state, snapshot.index);
    accept(state, message.from, snapshot.index);
    return;
  }
  state.log.replace(snapshot);
  state.unstable.onReplace(snapshot.index);
  state.commitIndex = snapshot.index;
  state.deliveredIndex = snapshot.index;
  state.outbox.snapshot = snapshot;
  refreshPassiveRole(state);
  accept(state, message.from, snapshot.index);
}

export function onReadIndexResponse(
  state: RaftState,
  message: MessageOf<"read-index-response">,
): void {
  for (const readId of state.forwardedReads.takeGroup(message.readId)) {
    if (message.index < 0) state.outbox.refusedReads.push(readId);
    else state.outbox.reads.push({ readId, index: message.index });
  }
}

/** Sends one read-index request to the leader for all reads that arrived in this turn. */
export function forwardReads(state: RaftState): void {
  if (!state.forwardedReads.isRequestDue) return;
  if (state.leader === 0n) {
    refuseForwardedReads(state);
    return;
  }
  send(state, {
    type: "read-index",
    from: state.id,
    to: state.leader,
    term: state.term,
    readId: state.forwardedReads.startRequest(),
  });
}

/** The log matches the leader's up to `index`, which may complete the recovery. */
function onVerified(state: RaftState, index: LogIndex): void {
  if (state.recovery === null) return;
  state.recovery.verify(state.term, index);
  maybeRecovered(state);
}

/** Reports the loss on each contact from the leader, because its response may have been lost, or an old acknowledgement delayed. */
function announceLoss(state: RaftState): void {
  const { recovery } = state;
  if (recovery === null) return;
  send(state, {
    type: "log-lost",
    from: state.id,
    to: state.leader,
    term: state.term,
    recoveryId: recovery.id,
    verifiedIndex: recovery.verifiedIn(state.term),
    lastIndex: state.log.lastIndex,
  });
}

export function onLogLostResponse(state: RaftState, message: MessageOf<"log-lost-response">): void {
  const { recovery } = state;
  // A response to an earlier boot may predate later acknowledgements.
  if (recovery === null || recovery.id !== message.recoveryId) return;
  recovery.lower(message.term, message.lastIndex);
  maybeRecovered(state);
}

function maybeRecovered(state: RaftState): void {
  const { recovery, log } = state;
  if (recovery === null) return;
  const index = recovery.verifiedIn(state.term);
  const term = log.termAt(index);
  // Index 0 proves nothing: a higher mark must be covered by an entry.
  if (term === null || !recovery.isCoveredBy(term, index)) return;
  state.recovery = null;
  state.outbox.isRecovered = true;
  refreshPassiveRole(state);
}
