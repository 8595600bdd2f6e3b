export type { Loose } from "@conclave/base";
export { Admin, type Alarm, type ClusterMember, type MemberStatus } from "./admin/admin.ts";
export {
  type AuthState,
  type Permission,
  type PermissionKind,
  type UserLimits,
  Users,
  type UserUsage,
} from "./admin/users.ts";
export { type CallOptions, type Duration, FOREVER } from "./arguments/limits.ts";
export type { Asked } from "./async/async-facade.ts";
export type {
  Barrier,
  BarrierOptions,
  HoldBarrierOptions,
} from "./barriers/barrier.ts";
export type {
  ArriveOptions,
  BarrierPhase,
  CyclicBarrier,
  Tripped,
} from "./barriers/cyclic-barrier.ts";
export type { CountDownOptions, Latch, LatchOptions } from "./barriers/latch.ts";
export { Client, type CloseOptions } from "./client.ts";
export { connect, createClient } from "./connect.ts";
export type { Endpoint, EndpointStatus, Instance, Json } from "./discovery/endpoint.ts";
export type { FetchOptions } from "./discovery/fetch.ts";
export type { HealthCheck } from "./discovery/health.ts";
export type { Balance, PickOptions, RegisterOptions, UseOptions } from "./discovery/options.ts";
export type { PublishOptions } from "./discovery/publish.ts";
export { Registration } from "./discovery/registration.ts";
export type { RegistrationState } from "./discovery/registration-machine.ts";
export { Service } from "./discovery/service.ts";
export { Services } from "./discovery/services.ts";
export { Election, type ElectionOptions } from "./elections/election.ts";
export type { AfterError, LeadOptions } from "./elections/lead.ts";
export {
  type CampaignOptions,
  type ElectionValue,
  Leader,
  type ResumeOptions,
} from "./elections/leader.ts";
export { Term } from "./elections/term.ts";
export {
  type BlockingHolder,
  CompactedError,
  ConclaveError,
  DeadlockError,
  ERROR_CODES,
  type ErrorCode,
  LockLostError,
  type LossReason,
  type Outcome,
  SessionLostError,
  type WaitingLock,
} from "./errors/errors.ts";
export type { RunReport, RunState } from "./jobs/format.ts";
export type { JobRun, ScheduledRun } from "./jobs/job-run.ts";
export type { OnceOptions } from "./jobs/once.ts";
export { type RunsOptions, Schedule } from "./jobs/schedule.ts";
export type { Missed, ScheduleOptions } from "./jobs/schedule-options.ts";
export { type Comparable, type Comparison, compare, type Relations } from "./kv/compare.ts";
export { KeyValue } from "./kv/key-value.ts";
export type { Bytes, Target } from "./kv/keys.ts";
export { Kv } from "./kv/kv.ts";
export {
  type DeleteOptions,
  type DeleteResult,
  type Op,
  op,
  type PutOptions,
  type PutResult,
  type RangeOptions,
  type RangeResult,
  type ReadOptions,
} from "./kv/op.ts";
export { type Results, Txn, type TxnResult } from "./kv/txn.ts";
export type {
  KeyCodec,
  KeyTemplate,
  TypedKey,
  TypedKeys,
  TypedPair,
} from "./kv/typed-key.ts";
export type { StandardResult, StandardSchema, ValueCodec } from "./kv/value-codec.ts";
export { type Lock, type LockName, Locks } from "./locks/locks.ts";
export type { LockOptions, RequestOptions } from "./locks/options.ts";
export type { LockQuery, LockQueryOptions, PendingLock, QueuedLock } from "./locks/query.ts";
export type { LockOwner } from "./locks/queued-entries.ts";
export type { TimedLockOptions } from "./locks/timed-acquisition.ts";
export { TimedLock } from "./locks/timed-lock.ts";
export { Live, type LiveOptions, type LiveValue } from "./mirror/live.ts";
export { Mirror, type MirrorOptions } from "./mirror/mirror.ts";
export type { MirrorBatch } from "./mirror/mirror-state.ts";
export type { ConnectOptions, RetryOptions } from "./options.ts";
export { Fence } from "./ownership/fence.ts";
export { GuardedKv } from "./ownership/guarded-writes/guarded-kv.ts";
export { Hold } from "./ownership/holds/hold.ts";
export { type Disposes, HoldScope } from "./ownership/holds/hold-scope.ts";
export { Ownership } from "./ownership/holds/ownership.ts";
export type { ReleaseResult } from "./ownership/mutex/entry.ts";
export { type DeadLetter, type DeadLetterOptions, DeadLetters } from "./queue/dead-letters.ts";
export type { QueueCounts, RunningJob } from "./queue/format.ts";
export { Job } from "./queue/job.ts";
export type { AddOptions } from "./queue/job-factory.ts";
export type { QueueOptions, WorkOptions } from "./queue/options.ts";
export { Queue } from "./queue/queue.ts";
export type { Worker } from "./queue/worker.ts";
export type { RatePermission } from "./rate-limits/key-permits.ts";
export type { Limiter, LimiterOptions, TakeOptions } from "./rate-limits/limiter.ts";
export type { FailoverStatus } from "./session/bindings.ts";
export { type GrantedLease, Leases, type LeaseTime } from "./session/leases.ts";
export type { SessionTiming } from "./session/renewal-times.ts";
export { Session, type SessionState } from "./session/session.ts";
export type { SessionOptions } from "./session/session-options.ts";
export { shardOf } from "./shards/group/format.ts";
export type { ShardOwner } from "./shards/group/group.ts";
export type { RemoveIdsOptions, ShardRunOptions, ShardsOptions } from "./shards/group/options.ts";
export { ShardOwners } from "./shards/owners.ts";
export { type OwnersOptions, Shards } from "./shards/shards.ts";
export type { ShardShortfall, ShardsStatus, ShardWorkerStatus } from "./shards/status.ts";
export { Shard } from "./shards/worker/shard.ts";
export type {
  Isolation,
  TransactOptions,
  TransactRetryOptions,
} from "./transact/attempt/options.ts";
export {
  type Requirable,
  Transaction,
  type TransactionPair,
} from "./transact/attempt/transaction.ts";
export type { Counter, NumberBlock } from "./transact/counter.ts";
export type { TransactBody, Transacted } from "./transact/transact.ts";
export { Connection, type ConnectionState } from "./transport/connection.ts";
export type { OpenTransport, TlsOptions } from "./transport/h2.ts";
export type { AuthOptions, PasswordAuth, TokenAuth } from "./transport/tokens.ts";
export { Watch, WatchEvent, type WatchOptions } from "./watch/watch.ts";
