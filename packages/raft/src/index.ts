export { decodeMessage, encodeMessage, entryPlacesOf, messageTypeOf } from "./codec.ts";
export { DEFAULT_RAFT_CONFIG, type RaftConfig } from "./config.ts";
export {
  ClusterInvariants,
  checkMember,
  type DurableView,
  type MemberView,
} from "./invariants.ts";
export {
  changedMembership,
  decodeMembershipEntry,
  EMPTY_MEMBERSHIP,
  encodeMembershipEntry,
  isLearner,
  isMember,
  isVoter,
  MalformedBytes,
  MEMBERS_MAX,
  MEMBERSHIP_CONTEXT_BYTES_MAX,
  type MembershipChange,
  type MembershipChangeRefusal,
  type MembershipChangeType,
  type MembershipEntry,
  membershipOf,
  quorumOf,
  sameMembership,
} from "./membership.ts";
export type {
  Entry,
  HardState,
  LogIndex,
  LogPosition,
  MemberId,
  Membership,
  Message,
  MessageOf,
  MessageType,
  SnapshotMark,
  Term,
} from "./message.ts";
export type { ProgressState } from "./progress.ts";
export type { ProposeMembershipRefusal, ProposeRefusal, ProposeResult } from "./propose.ts";
export { type MemberProgress, Raft, type RaftOptions } from "./raft.ts";
export type { ReadState, Ready, Role } from "./ready.ts";
export type { Restored } from "./state.ts";
export type { TransferRefusal, TransferResult } from "./transfer.ts";
