export { WHOLE_CLUSTER } from "./alarms.ts";
export { AuthChange, encodeAuthChange, encodeSignIn, type SignIn } from "./auth/auth-change.ts";
export { AFTER_ALL_KEYS } from "./auth/key-ranges.ts";
export { type Rights, ROOT_PERMISSION } from "./auth/rights.ts";
export { RESOURCES, type Resource, type UserDirectory } from "./auth/user-directory.ts";
export {
  type ClusterIdentity,
  decodeClusterIdentity,
  encodeClusterIdentity,
} from "./cluster-identity.ts";
export {
  batchVersionOf,
  COMMAND_BATCH_VERSION,
  CommandBatch,
  CommandKind,
  CommandReader,
  decodeLeaseExpire,
  encodeLeaseExpire,
  type LeaseExpire,
  USER_NAME_BYTES_MAX,
} from "./command.ts";
export type { Footprint } from "./footprint.ts";
export { HeaderEncoder, type HeaderFacts } from "./header-encoder.ts";
export { encodeLeaseCheckpoint, RENEWED } from "./lease-checkpoints.ts";
export { LeaseExpiry } from "./lease-expiry.ts";
export { LEASE_TTL_SECONDS_MAX, type LeaseEnd, type LeaseObserver } from "./lessor.ts";
export type { ClusterMember, Founder, MembershipCommand } from "./member-directory.ts";
export type { Change } from "./mvcc/changes.ts";
export { KeyValueHash } from "./mvcc/compaction.ts";
export { type KeyRange, keyRangeFrom, keyRangeOf, rangeContains } from "./mvcc/key-range.ts";
export {
  encodeTombstone,
  isSurelyLive,
  isSurelyOfRevision,
  KeyValueView,
} from "./mvcc/key-value.ts";
export { deferredBytesOf, PendingResponse } from "./mvcc/pending-response.ts";
export { type RangeAnswer, RangeReading } from "./mvcc/range-reading.ts";
export { KEY_BYTES_PER_KEY, type RequestCosts, sumOfPuts } from "./mvcc/request-cost.ts";
export { ROW_BYTES } from "./mvcc/revision.ts";
export {
  checkDeleteRangeRequest,
  checkPutRequest,
  checkRangeRequest,
  checkTxnRequest,
  isTxnReadOnly,
  isTxnSerializable,
} from "./mvcc/txn-check.ts";
export type { StoredBytes, UsageSegment } from "./mvcc/usage.ts";
export type { ApplyObserver, KeyObserver, WriteCause } from "./observers.ts";
export { hashOfStoredRecord, VALUE_CACHE_BYTES_MAX_DEFAULT } from "./replicated-state.ts";
export type {
  AlarmResult,
  AuthResult,
  CommandResult,
  CompactResult,
  DeleteRangeResult,
  DowngradeResult,
  LeaseExpireResult,
  LeaseGrantResult,
  LeaseRevokeResult,
  MaybePending,
  MemberAttributesResult,
  PutResult,
  RangeResult,
  RefusedResult,
  TxnResult,
} from "./result.ts";
export {
  type AppliedEntry,
  StateMachine,
  type StateMachineOptions,
} from "./state-machine.ts";
export {
  CHECKPOINT_ENTRIES,
  hashOfBytes,
  hashOfView,
  type StateCheckpoint,
} from "./store/digest.ts";
export { MemoryStateStore } from "./store/memory-state-store.ts";
export { OrderedMap } from "./store/ordered-map.ts";
export {
  alarmAt,
  countAt,
  encodeCounts,
  idAt,
  leaseKey,
  META,
  mainOfRevisionKeyBytes,
  REVISION_KEY_BYTES,
  removedMemberKey,
  revisionKey,
  subOfRevisionKeyBytes,
  TABLE,
} from "./store/records.ts";
export { errorOfRefusal, type Refusal } from "./store/refusal.ts";
export type { RecordSeries, StateStore } from "./store/state-store.ts";
export { withoutDigest } from "./store/stored-digest.ts";
export { TurnBudget } from "./turn-budget.ts";
export type { BudgetReader, BudgetShare, EventBudget } from "./watch/large-events.ts";
export { WatchHub, type WatchHubOptions } from "./watch/watch-hub.ts";
export {
  keyRangeOfWatch,
  type WatchSink,
  WatchStream,
} from "./watch/watch-stream.ts";
