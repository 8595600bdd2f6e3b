import { InvariantViolation } from "@conclave/base";
import {
  isIgnored,
  onLateVote,
  onPreVote,
  onPreVoteResponse,
  onTimeoutNow,
  onVote,
  onVoteResponse,
  refuseOldVote,
} from "./election.ts";
import {
  onAppend,
  onHeartbeat,
  onInstallSnapshot,
  onLogLostResponse,
  onReadIndexResponse,
} from "./follower.ts";
import { onAppendResponse, onHeartbeatResponse, onLogLost, onReadIndex } from "./leader.ts";
import type { Message, MessageOf, MessageType } from "./message.ts";
import type { Role } from "./ready.ts";
import { becomeFollower, type RaftState, refuseRead, send } from "./state.ts";

type Handler<T extends MessageType> = (state: RaftState, message: MessageOf<T>) => void;
type Row = { readonly [T in MessageType]: Handler<T> };

/** The message is stale, or was meant for a role that this member no longer has. */
function ignored(): void {}

/** No correct member can send this message to this role in this term. */
function forbidden(state: RaftState, message: Message): never {
  throw new InvariantViolation(
    `a ${state.role} received "${message.type}" in its own term ${message.term} from ${message.from.toString(16)}`,
  );
}

/** This member is not the leader. Refuses the read so that the sender does not wait for a timeout. */
function onMisdirectedRead(state: RaftState, message: MessageOf<"read-index">): void {
  refuseRead(state, message.readId, message.from);
}

const follower: Row = {
  append: onAppend,
  "append-response": ignored,
  heartbeat: onHeartbeat,
  "heartbeat-response": ignored,
  "pre-vote": onPreVote,
  "pre-vote-response": ignored,
  vote: onVote,
  "vote-response": ignored,
  "install-snapshot": onInstallSnapshot,
  "timeout-now": onTimeoutNow,
  "read-index": onMisdirectedRead,
  "read-index-response": onReadIndexResponse,
  "log-lost": ignored,
  "log-lost-response": onLogLostResponse,
};

/** Handlers by role, for messages of the current term and for pre-votes. `dispatch` deals with other terms first. */
const HANDLERS: { readonly [R in Role]: Row } = {
  follower,
  // A learner responds like a follower. The other members exclude it when they count votes (thesis 4.2.1).
  learner: { ...follower, "timeout-now": ignored },
  "pre-candidate": {
    ...follower,
    "pre-vote-response": onPreVoteResponse,
    "vote-response": onLateVote,
  },
  // A candidate is already campaigning, so it ignores timeout-now.
  candidate: { ...follower, "vote-response": onVoteResponse, "timeout-now": ignored },
  leader: {
    append: forbidden,
    "append-response": onAppendResponse,
    heartbeat: forbidden,
    "heartbeat-response": onHeartbeatResponse,
    "pre-vote": onPreVote,
    "pre-vote-response": ignored,
    vote: onVote,
    "vote-response": ignored,
    "install-snapshot": forbidden,
    "timeout-now": forbidden,
    "read-index": onReadIndex,
    "read-index-response": ignored,
    "log-lost": onLogLost,
    "log-lost-response": ignored,
  },
};

/** Compares terms first (Raft 5.1), then calls the handler for the role and message type. */
export function dispatch(state: RaftState, message: Message): void {
  if (message.term < state.term) {
    answerOldTerm(state, message);
    return;
  }
  if (message.term > state.term && !adoptNewTerm(state, message)) return;
  const handler = HANDLERS[state.role][message.type] as Handler<MessageType>;
  handler(state, message);
}

/**
 * Adopts a higher term, unless a pre-vote merely proposes it.
 * @returns whether the message should be passed to its handler.
 */
function adoptNewTerm(state: RaftState, message: Message): boolean {
  switch (message.type) {
    case "pre-vote":
      return true;
    case "vote":
      if (isIgnored(state, message)) return false;
      break;
    case "pre-vote-response":
      // A granted pre-vote carries the term that this member would enter, which does not exist yet.
      if (message.granted) return true;
      break;
  }
  becomeFollower(state, message.term, leaderOf(message));
  return true;
}

/** Only a leader sends these messages, so they identify it. */
function leaderOf(message: Message): bigint {
  switch (message.type) {
    case "append":
    case "heartbeat":
    case "install-snapshot":
    case "timeout-now":
      return message.from;
    default:
      return 0n;
  }
}

/**
 * A message of an older term changes nothing (Raft 5.1), but the response tells the sender our term. This matters most for a healthy leader
 * whose term is behind ours: it must move to a newer term, or this member could never follow it (thesis 9.6).
 */
function answerOldTerm(state: RaftState, message: Message): void {
  switch (message.type) {
    case "append":
    case "heartbeat":
    case "install-snapshot":
      send(state, {
        type: "append-response",
        from: state.id,
        to: message.from,
        term: state.term,
        index: 0,
        rejected: true,
        hintIndex: 0,
        hintTerm: 0,
      });
      return;
    case "pre-vote":
    case "vote":
      refuseOldVote(state, message);
      return;
    case "read-index":
      refuseRead(state, message.readId, message.from);
      return;
    default:
      return;
  }
}
