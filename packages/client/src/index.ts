export { Client, type CloseOptions } from "./client.ts";
export { connect, createClient } from "./connect.ts";
export { Admin, type Alarm, type ClusterMember, type MemberStatus } from "./etcd/admin/admin.ts";
export {
  type AuthState,
  type Permission,
  type PermissionKind,
  type UserLimits,
  Users,
  type UserUsage,
} from "./etcd/admin/users.ts";
export { type Comparable, type Comparison, compare, type Relations } from "./etcd/kv/compare.ts";
export { KeyValue } from "./etcd/kv/key-value.ts";
export type { Bytes, Target } from "./etcd/kv/keys.ts";
export { Kv } from "./etcd/kv/kv.ts";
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
} from "./etcd/kv/op.ts";
export { type Results, Txn, type TxnResult } from "./etcd/kv/txn.ts";
export type {
  KeyCodec,
  KeyTemplate,
  TypedKey,
  TypedKeys,
  TypedPair,
} from "./etcd/kv/typed-key.ts";
export type { StandardResult, StandardSchema, ValueCodec } from "./etcd/kv/value-codec.ts";
export { Live, type LiveOptions, type LiveValue } from "./etcd/mirror/live.ts";
export { Mirror, type MirrorOptions } from "./etcd/mirror/mirror.ts";
export type { MirrorBatch } from "./etcd/mirror/mirror-state.ts";
export type { ConnectOptions, RetryOptions } from "./etcd/options.ts";
export type { FailoverStatus } from "./etcd/session/bindings.ts";
export { type GrantedLease, Leases, type LeaseTime } from "./etcd/session/leases.ts";
export type { SessionTiming } from "./etcd/session/renewal-times.ts";
export { Session, type SessionState } from "./etcd/session/session.ts";
export type { SessionOptions } from "./etcd/session/session-options.ts";
export { Connection, type ConnectionState } from "./etcd/transport/connection.ts";
export type { OpenTransport, TlsOptions } from "./etcd/transport/h2.ts";
export type { AuthOptions, PasswordAuth, TokenAuth } from "./etcd/transport/tokens.ts";
export { Watch, WatchEvent, type WatchOptions } from "./etcd/watch/watch.ts";
export type { Endpoint, EndpointStatus, Instance, Json } from "./fleets/discovery/endpoint.ts";
export type { FetchOptions } from "./fleets/discovery/fetch.ts";
export type { HealthCheck } from "./fleets/discovery/health.ts";
export type {
  Balance,
  PickOptions,
  RegisterOptions,
  UseOptions,
} from "./fleets/discovery/options.ts";
export type { PublishOptions } from "./fleets/discovery/publish.ts";
export { Registration } from "./fleets/discovery/registration.ts";
export type { RegistrationState } from "./fleets/discovery/registration-machine.ts";
export { Service } from "./fleets/discovery/service.ts";
export { Services } from "./fleets/discovery/services.ts";
export type { RunReport, RunState } from "./fleets/jobs/format.ts";
export type { JobRun, ScheduledRun } from "./fleets/jobs/job-run.ts";
export type { OnceOptions } from "./fleets/jobs/once.ts";
export { type RunsOptions, Schedule } from "./fleets/jobs/schedule.ts";
export type { Missed, ScheduleOptions } from "./fleets/jobs/schedule-options.ts";
export {
  type DeadLetter,
  type DeadLetterOptions,
  DeadLetters,
} from "./fleets/queue/dead-letters.ts";
export type { QueueCounts, RunningJob } from "./fleets/queue/format.ts";
export { Job } from "./fleets/queue/job.ts";
export type { AddOptions } from "./fleets/queue/job-factory.ts";
export type { QueueOptions, WorkOptions } from "./fleets/queue/options.ts";
export { Queue } from "./fleets/queue/queue.ts";
export type { Worker } from "./fleets/queue/worker.ts";
export type { RatePermission } from "./fleets/rate-limits/key-permits.ts";
export type { Limiter, LimiterOptions, TakeOptions } from "./fleets/rate-limits/limiter.ts";
export type { Entities } from "./fleets/shards/entities/entities.ts";
export type { EntitiesOptions } from "./fleets/shards/entities/options.ts";
export type { Place } from "./fleets/shards/entities/place.ts";
export { shardOf } from "./fleets/shards/group/format.ts";
export type { ShardOwner } from "./fleets/shards/group/group.ts";
export type {
  RemoveIdsOptions,
  ShardRunOptions,
  ShardsOptions,
} from "./fleets/shards/group/options.ts";
export { ShardOwners } from "./fleets/shards/owners.ts";
export { type OwnersOptions, Shards } from "./fleets/shards/shards.ts";
export type { ShardShortfall, ShardsStatus, ShardWorkerStatus } from "./fleets/shards/status.ts";
export { Shard } from "./fleets/shards/worker/shard.ts";
export type { LockOwner } from "./ownership/acquisition/queued-entries.ts";
export { Fence } from "./ownership/fence.ts";
export { GuardedKv } from "./ownership/guarded-writes/guarded-kv.ts";
export { Hold } from "./ownership/holds/hold.ts";
export { type Disposes, HoldScope } from "./ownership/holds/hold-scope.ts";
export { Ownership } from "./ownership/holds/ownership.ts";
export type { ReleaseResult } from "./ownership/mutex/entry.ts";
export type {
  Barrier,
  BarrierOptions,
  HoldBarrierOptions,
} from "./recipes/barriers/barrier.ts";
export type {
  ArriveOptions,
  BarrierPhase,
  CyclicBarrier,
  Tripped,
} from "./recipes/barriers/cyclic-barrier.ts";
export type { CountDownOptions, Latch, LatchOptions } from "./recipes/barriers/latch.ts";
export { Election, type ElectionOptions } from "./recipes/elections/election.ts";
export type { AfterError, LeadOptions } from "./recipes/elections/lead.ts";
export {
  type CampaignOptions,
  type ElectionValue,
  Leader,
  type ResumeOptions,
} from "./recipes/elections/leader.ts";
export { Term } from "./recipes/elections/term.ts";
export { type Lock, type LockName, Locks } from "./recipes/locks/locks.ts";
export type { LockOptions, RequestOptions } from "./recipes/locks/options.ts";
export type {
  LockQuery,
  LockQueryOptions,
  PendingLock,
  QueuedLock,
} from "./recipes/locks/query.ts";
export type { TimedLockOptions } from "./recipes/locks/timed-acquisition.ts";
export { TimedLock } from "./recipes/locks/timed-lock.ts";
export type {
  Isolation,
  TransactOptions,
  TransactRetryOptions,
} from "./recipes/transact/attempt/options.ts";
export {
  type Requirable,
  Transaction,
  type TransactionPair,
} from "./recipes/transact/attempt/transaction.ts";
export type { Counter, NumberBlock } from "./recipes/transact/counter.ts";
export type { TransactBody } from "./recipes/transact/transact.ts";
export { type CallOptions, type Duration, FOREVER } from "./support/arguments/limits.ts";
export type { Asked } from "./support/async/async-facade.ts";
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
} from "./support/errors/errors.ts";
