import type * as client from "@conclave/client";
import type * as fencing from "@conclave/client/fencing";
import type * as grpc_js from "@conclave/client/grpc-js";
import type * as shutdown from "@conclave/client/shutdown";
import type * as web_locks from "@conclave/client/web-locks";
import type * as node_cron from "@conclave/client/node-cron";
import type * as rate_limit from "@conclave/client/rate-limit";
import type * as redlock from "@conclave/client/redlock";
import type * as opentelemetry from "@conclave/client/opentelemetry";
import type * as prometheus from "@conclave/client/prometheus";
import type * as nestjs from "@conclave/client/nestjs";
import type * as server from "@conclave/server";
import type * as testing from "@conclave/testing";
import type * as cluster from "@conclave/testing/cluster";

export interface AddOptions {
    readonly id?: string;
    readonly delay?: client.Duration;
    readonly priority?: number;
}
export declare class Admin {
    members: (options?: client.Loose<client.CallOptions>) => Promise<readonly client.ClusterMember[]>;
    addMember: (peerUrls: readonly string[], options?: client.Loose<client.CallOptions & {
        readonly isLearner?: boolean;
    }>) => Promise<client.ClusterMember>;
    removeMember: (id: bigint, options?: client.Loose<client.CallOptions>) => Promise<void>;
    updateMember: (id: bigint, peerUrls: readonly string[], options?: client.Loose<client.CallOptions>) => Promise<void>;
    promoteMember: (id: bigint, options?: client.Loose<client.CallOptions>) => Promise<void>;
    status: (options?: client.Loose<client.CallOptions>) => Promise<client.MemberStatus>;
    alarms: (options?: client.Loose<client.CallOptions>) => Promise<readonly client.Alarm[]>;
    disarm: (alarm: client.Alarm, options?: client.Loose<client.CallOptions>) => Promise<void>;
    defragment: (options?: client.Loose<client.CallOptions>) => Promise<void>;
    hashKv: (revision?: number, options?: client.Loose<client.CallOptions>) => Promise<{
        readonly hash: number;
        readonly compactRevision: number;
    }>;
    moveLeader: (targetId: bigint, options?: client.Loose<client.CallOptions>) => Promise<void>;
    hash: (options?: client.Loose<client.CallOptions>) => Promise<number>;
    downgrade: (action: "validate" | "enable" | "cancel", version?: string, options?: client.Loose<client.CallOptions>) => Promise<string>;
    snapshot: (options?: client.Loose<{
        readonly signal?: AbortSignal;
    }>) => Promise<AsyncIterable<Uint8Array>>;
    saveSnapshot: (path: string, options?: {
        readonly signal?: AbortSignal | undefined;
    }) => Promise<number>;
}
export type AfterError = "stand-again" | "throw";
export interface Alarm {
    readonly memberId: bigint;
    readonly kind: "NOSPACE" | "CORRUPT";
}
export interface ArriveOptions {
    readonly by?: string;
    readonly signal?: AbortSignal;
    readonly timeout?: client.Duration;
    readonly session?: "shared" | client.Session;
}
export type Asked<Api> = {
    readonly [Name in keyof Api]: Api[Name] extends (...args: never[]) => Promise<unknown> ? Api[Name] : never;
};
export type AuthOptions = client.PasswordAuth | client.TokenAuth;
export interface AuthState {
    readonly isEnabled: boolean;
    readonly revision: number;
}
export type Balance = "round-robin" | "random" | "p2c";
export interface Barrier {
    hold: (options?: client.Loose<client.HoldBarrierOptions>) => Promise<void>;
    release: (options?: client.Loose<client.CallOptions>) => Promise<boolean>;
    wait: (options?: client.Loose<client.CallOptions>) => Promise<void>;
    isHeld: (options?: client.Loose<client.CallOptions>) => Promise<boolean>;
}
export interface BarrierOptions {
    readonly parties: number;
}
export interface BarrierPhase extends Tripped, AsyncDisposable {
    readonly signal: AbortSignal;
    readonly lost: AbortSignal;
    leave: (options?: client.Loose<client.CallOptions>) => Promise<void>;
}
export interface BlockingHolder {
    readonly name: string;
    readonly host: string | null;
    readonly pid: number | null;
    readonly label: string | null;
    readonly since: Date | null;
    readonly fence: number | null;
    readonly key: string | null;
}
export type Bytes = string | Uint8Array;
export interface CallOptions {
    readonly timeout?: client.Duration;
    readonly signal?: AbortSignal;
}
export interface CampaignOptions {
    readonly value?: client.ElectionValue;
    readonly signal?: AbortSignal;
    readonly timeout?: client.Duration;
    readonly session?: "shared" | "own" | client.Session;
}
export declare class Client {
    readonly kv: client.Kv;
    readonly leases: client.Leases;
    readonly locks: client.Locks;
    readonly services: client.Services;
    readonly admin: client.Asked<client.Admin>;
    readonly users: client.Asked<client.Users>;
    readonly connection: client.Connection;
    get session(): client.Session;
    election: (name: string, options?: client.Loose<client.ElectionOptions>) => client.Election;
    txn: () => client.Txn;
    transact: <Value>(body: client.TransactBody<Value>, options?: client.Loose<client.TransactOptions>) => Promise<client.Transacted<Value>>;
    key: <const Template extends string, T>(template: Template, codec: client.KeyCodec<T>) => client.KeyTemplate<Template, T>;
    counter: (key: string) => client.Counter;
    limiter: (name: string, options: client.Loose<client.LimiterOptions>) => client.Limiter;
    barrier: ((name: string) => client.Barrier) & ((name: string, options: client.BarrierOptions) => client.CyclicBarrier);
    latch: (name: string, options?: client.Loose<client.LatchOptions>) => client.Latch;
    once: <Result>(name: string, body: (run: client.JobRun) => Result | Promise<Result>, options?: client.Loose<client.OnceOptions<Result>>) => Promise<Result>;
    forgetOnce: (name: string, options?: client.Loose<client.CallOptions>) => Promise<boolean>;
    schedule: <Result>(name: string, cron: string, job: (run: client.ScheduledRun) => Result | Promise<Result>, options?: client.Loose<client.ScheduleOptions<Result>>) => client.Schedule;
    removeSchedule: (name: string, options?: client.Loose<client.CallOptions>) => Promise<boolean>;
    queue: <T>(name: string, options?: client.Loose<client.QueueOptions<T>>) => client.Queue<T>;
    shards: (name: string, options?: client.Loose<client.ShardsOptions>) => client.Shards;
    watch: (target: client.TargetInput, options?: client.Loose<client.WatchOptions>) => client.Watch;
    mirror: ((target: client.TargetInput, codec?: undefined, options?: client.Loose<client.MirrorOptions>) => Promise<client.Mirror<client.KeyValue>>) & (<T>(target: client.TargetInput, codec: client.ValueCodec<T>, options?: client.Loose<client.MirrorOptions>) => Promise<client.Mirror<T>>);
    live: <T>(key: client.Bytes, codec: client.ValueCodec<T>, options?: client.Loose<Omit<client.LiveOptions<T>, "fallback">> & Pick<client.LiveOptions<T>, "fallback">) => Promise<client.Live<T>>;
    sleep: (duration: client.Duration, options?: client.Loose<Pick<client.CallOptions, "signal">>) => Promise<void>;
    close: (options?: client.Loose<client.CloseOptions>) => Promise<void>;
    [Symbol.asyncDispose]: () => Promise<void>;
}
export interface CloseOptions {
    readonly grace?: client.Duration;
}
export interface ClusterMember {
    readonly id: bigint;
    readonly name: string;
    readonly peerUrls: readonly string[];
    readonly clientUrls: readonly string[];
    readonly isLearner: boolean;
}
export declare class CompactedError extends ConclaveError {
    readonly name = "CompactedError";
    readonly compactRevision: number | null;
    constructor(message: string, compactRevision: number | null, options?: ErrorOptions);
}
export interface Comparable<Value = client.Bytes> {
    readonly version: client.Relations<number>;
    readonly createRevision: client.Relations<number>;
    readonly modRevision: client.Relations<number>;
    readonly leaseId: client.Relations<bigint>;
    readonly value: client.Relations<Value>;
    absent: () => client.Comparison;
    exists: () => client.Comparison;
}
export interface Comparison {
}
export declare class ConclaveError extends Error {
    readonly name: string;
    readonly code: client.ErrorCode;
    readonly outcome: client.Outcome;
    readonly holder?: client.BlockingHolder;
    constructor(code: client.ErrorCode, outcome: client.Outcome, message: string, options?: ErrorOptions);
}
export interface ConnectOptions {
    readonly namespace?: client.Bytes;
    readonly tls?: client.TlsOptions;
    readonly auth?: client.AuthOptions;
    readonly transport?: client.OpenTransport;
    readonly signal?: AbortSignal;
    readonly session?: client.SessionOptions;
    readonly retry?: client.RetryOptions;
    readonly timeout?: client.Duration;
}
export declare class Connection {
    get state(): client.ConnectionState;
    get cause(): client.ConclaveError | null;
    get elapsed(): number;
    changes: () => AsyncIterableIterator<client.ConnectionState>;
}
export type ConnectionState = "idle" | "connecting" | "connected" | "disconnected" | "closed";
export interface CountDownOptions extends CallOptions {
    readonly by?: string;
}
export interface Counter {
    add: (amount?: number, options?: client.Loose<client.CallOptions>) => Promise<number>;
    get: (options?: client.Loose<client.CallOptions>) => Promise<number>;
    block: (size: number, options?: client.Loose<client.CallOptions>) => Promise<client.NumberBlock>;
}
export interface CyclicBarrier {
    arriveAndWait: (options?: client.Loose<client.ArriveOptions>) => Promise<client.Tripped>;
    enter: (options?: client.Loose<client.ArriveOptions>) => Promise<client.BarrierPhase>;
    waiting: (options?: client.Loose<client.CallOptions>) => Promise<number>;
    remove: (options?: client.Loose<client.CallOptions>) => Promise<void>;
}
export interface DeadLetter<T> {
    readonly key: string;
    readonly id: string | null;
    readonly value: T | undefined;
    readonly bytes: Uint8Array;
    readonly priority: number;
    readonly attempts: number;
    readonly error: string;
    readonly addedAt: Date;
}
export interface DeadLetterOptions extends CallOptions {
    readonly limit?: number;
    readonly after?: string;
}
export declare class DeadLetters<T> {
    list: (options?: client.Loose<client.DeadLetterOptions>) => Promise<readonly client.DeadLetter<T>[]>;
    retry: (letters: Iterable<DeadLetterName>) => Promise<number>;
    delete: (letters: Iterable<DeadLetterName>) => Promise<number>;
}
export declare class DeadlockError extends ConclaveError {
    readonly name = "DeadlockError";
    readonly cycle: readonly client.WaitingLock[];
    constructor(lockName: string, cycle: readonly client.WaitingLock[], remedy?: string);
}
export interface DeleteOptions {
    readonly previous?: boolean;
}
export interface DeleteResult {
    readonly revision: number;
    readonly deleted: number;
    readonly previous: readonly client.KeyValue[];
}
export type Disposes = AsyncDisposable | Disposable | null | undefined;
export type Duration = number | `${number}ms` | `${number}s` | `${number}m` | `${number}h` | `${number}d` | `${number}${"d" | "h" | "m" | "s"}${number}${"h" | "m" | "s" | "ms"}` | `${number}h${number}m${number}s`;
export declare const ERROR_CODES: readonly [
    "ABORTED",
    "ALREADY_EXISTS",
    "BARRIER_BROKEN",
    "CANCELLED",
    "CLOSED",
    "COMPACTED",
    "CONFLICT",
    "CORRUPT",
    "DEADLOCK",
    "FAILED_PRECONDITION",
    "FUTURE_REVISION",
    "INTERNAL",
    "INVALID_ARGUMENT",
    "INVALID_VALUE",
    "KEY_NOT_FOUND",
    "LEADERSHIP_LOST",
    "LEASE_NOT_FOUND",
    "LOCAL_QUEUE_FULL",
    "LOCK_LOST",
    "NO_ENDPOINT",
    "NO_LEADER",
    "NO_SPACE",
    "PERMISSION_DENIED",
    "PROTOCOL",
    "REVISION_REGRESSED",
    "SESSION_LOST",
    "TIMEOUT",
    "TOO_LARGE",
    "TOO_MANY_REQUESTS",
    "UNAUTHENTICATED",
    "UNAVAILABLE",
    "UNIMPLEMENTED",
    "UNKNOWN"
];
export declare class Election {
    readonly name: string;
    campaign: (options?: client.Loose<client.CampaignOptions>) => Promise<client.Term>;
    lead: (body: (term: client.Term) => void | Promise<void>, options?: client.Loose<client.LeadOptions>) => Promise<void>;
    resume: (token: string, options?: client.Loose<client.ResumeOptions>) => Promise<client.Term | null>;
    leader: (options?: client.Loose<client.CallOptions>) => Promise<client.Leader | null>;
    candidates: (options?: client.Loose<client.CallOptions>) => Promise<readonly client.Leader[]>;
    observe: (options?: client.Loose<{
        readonly signal?: AbortSignal;
    }>) => AsyncGenerator<client.Leader | null, void, undefined>;
}
export interface ElectionOptions {
    readonly value?: client.ElectionValue;
    readonly priority?: number;
}
export type ElectionValue = string | Uint8Array | number | boolean | null | {
    readonly [name: string]: unknown;
} | readonly unknown[];
export interface Endpoint {
    readonly key: string;
    readonly addr: string;
    readonly weight: number;
    readonly zone: string | null;
    readonly status: client.EndpointStatus;
    readonly meta: client.Json;
}
export type EndpointStatus = "up" | "draining" | "unhealthy";
export type ErrorCode = (typeof client.ERROR_CODES)[number];
export declare const FOREVER: number;
export interface FailoverStatus {
    readonly mode: "fast" | "lease";
    readonly reason: "direct" | "disabled" | "no-lease" | "connecting" | "proxy" | "unsupported" | "limit" | "denied" | "custom-transport" | "worker-thread" | "platform";
    readonly message: string;
}
export declare class Fence {
    readonly revision: number;
    toString: () => string;
    toJSON: () => string;
    valueOf: () => number;
}
export interface FetchOptions extends RequestInit, PickOptions {
    readonly timeout?: client.Duration;
}
export interface GrantedLease {
    readonly leaseId: bigint;
    readonly ttl: number;
}
export declare class GuardedKv {
    put: <Key extends client.Bytes | client.TypedKey<unknown> = client.Bytes>(key: Key, value: WrittenTo<Key>, options?: client.Loose<client.PutOptions & client.CallOptions>) => Promise<client.PutResult>;
    delete: (key: client.Bytes | client.TypedKey<unknown>, options?: client.Loose<client.DeleteOptions & client.CallOptions>) => Promise<client.DeleteResult>;
    deleteAll: (target: client.TargetInput, options?: client.Loose<client.DeleteOptions & client.CallOptions>) => Promise<client.DeleteResult>;
    commit: <const Ops extends readonly client.Op<unknown>[]>(ops: Ops, options?: client.Loose<client.CallOptions>) => Promise<client.Results<Ops>>;
}
export type HealthCheck = (signal: AbortSignal) => boolean | Promise<boolean>;
export declare class Hold extends Ownership {
    readonly names: readonly string[];
    readonly keys: readonly string[];
    readonly kv: client.GuardedKv;
    get fence(): client.Fence;
    get name(): string;
    get key(): string;
    get guard(): client.Comparison;
    get guards(): readonly client.Comparison[];
    get contended(): Promise<void>;
    scope: (ending?: AbortSignal) => Promise<client.HoldScope>;
    release: () => Promise<client.ReleaseResult>;
    [Symbol.asyncDispose]: () => Promise<void>;
}
export interface HoldBarrierOptions extends CallOptions {
    readonly session?: "shared" | client.Session;
}
export declare class HoldScope {
    get disposed(): boolean;
    use: <Resource extends client.Disposes>(resource: Resource) => Resource;
    adopt: <Value>(value: Value, dispose: (value: Value) => unknown) => Value;
    defer: (callback: () => unknown) => void;
    [Symbol.asyncDispose]: () => Promise<void>;
}
export interface Instance {
    readonly addr: string;
    readonly weight?: number;
    readonly zone?: string;
    readonly meta?: client.Json;
}
export type Isolation = "serializable-snapshot" | "serializable" | "repeatable-reads" | "read-committed";
export declare class Job<T> {
    readonly value: T;
    readonly id: string;
    readonly attempt: number;
    readonly lastError: string | null;
    readonly priority: number;
    readonly addedAt: Date;
    readonly fence: client.Fence;
    get signal(): AbortSignal;
    get lost(): AbortSignal;
    get kv(): client.GuardedKv;
    get guard(): client.Comparison;
    get done(): client.Op<unknown>;
    assert: () => void;
    verify: (options?: client.Loose<client.CallOptions>) => Promise<void>;
    report: (progress: client.Json) => Promise<void>;
    abort: (reason: string | Error) => client.ConclaveError;
}
export interface JobRun {
    readonly name: string;
    readonly attempt: number;
    readonly fence: client.Fence;
    readonly signal: AbortSignal;
    readonly lost: AbortSignal;
    readonly kv: client.GuardedKv;
    readonly lock: client.Lock;
    commitWith: (...ops: readonly client.Op<unknown>[]) => void;
}
export type Json = null | boolean | number | string | readonly client.Json[] | {
    readonly [name: string]: client.Json;
};
export type KeyCodec<T> = client.StandardSchema<T> | {
    encode: (value: T) => client.Bytes;
    decode: (bytes: Uint8Array) => T;
};
export interface KeyTemplate<Template extends string, T> {
    (...parts: Parts<Template>): client.TypedKey<T>;
    (parts: {
        readonly [Name in Names<Template>]: Part;
    }): client.TypedKey<T>;
    readonly all: client.TypedKeys<T>;
}
export declare class KeyValue {
    readonly key: Uint8Array;
    readonly value: Uint8Array;
    readonly createRevision: number;
    readonly modRevision: number;
    readonly version: number;
    readonly leaseId: bigint;
    get keyText(): string;
    get text(): string;
    json: () => unknown;
}
export declare class Kv {
    get: ((key: client.Bytes, options?: client.Loose<client.ReadOptions & client.CallOptions>) => Promise<client.KeyValue | null>) & (<T>(key: client.TypedKey<T>, options?: client.Loose<client.ReadOptions & client.CallOptions>) => Promise<client.TypedPair<T> | null>);
    getAll: (target: client.TargetInput, options?: client.Loose<client.RangeOptions & client.CallOptions>) => Promise<client.RangeResult>;
    count: (target: client.TargetInput, options?: client.Loose<client.ReadOptions & client.CallOptions>) => Promise<number>;
    put: <T, Key extends client.Bytes | client.TypedKey<unknown> = client.TypedKey<T>>(key: Key, value: WrittenTo<Key>, options?: client.Loose<client.PutOptions & client.CallOptions>) => Promise<client.PutResult>;
    delete: (key: client.Bytes | client.TypedKey<unknown>, options?: client.Loose<client.DeleteOptions & client.CallOptions>) => Promise<client.DeleteResult>;
    deleteAll: (target: client.TargetInput, options?: client.Loose<client.DeleteOptions & client.CallOptions>) => Promise<client.DeleteResult>;
    compact: (revision: number, options?: client.Loose<client.CallOptions>) => Promise<void>;
}
export interface Latch {
    countDown: (options?: client.Loose<client.CountDownOptions>) => Promise<number>;
    wait: (options?: client.Loose<client.CallOptions>) => Promise<void>;
    left: (options?: client.Loose<client.CallOptions>) => Promise<number | null>;
    remove: (options?: client.Loose<client.CallOptions>) => Promise<void>;
}
export interface LatchOptions {
    readonly count?: number;
}
export interface LeadOptions {
    readonly signal?: AbortSignal;
    readonly grace?: client.Duration;
    readonly settle?: client.Duration;
    readonly onOverrun?: "wait" | "exit" | ((term: client.Term) => void);
    readonly onError?: client.AfterError | ((error: unknown) => client.AfterError) | ((error: unknown) => void);
}
export declare class Leader {
    readonly value: Uint8Array;
    readonly fence: client.Fence;
    readonly key: string;
    readonly text: string;
    get priority(): number;
    json: () => unknown;
}
export interface LeaseTime {
    readonly remaining: number;
    readonly grantedTtl: number;
    readonly keys: readonly Uint8Array[];
}
export declare class Leases {
    grant: (ttl: client.Duration, options?: client.Loose<client.CallOptions & {
        readonly leaseId?: bigint;
    }>) => Promise<client.GrantedLease>;
    revoke: (leaseId: bigint, options?: client.Loose<client.CallOptions>) => Promise<void>;
    timeToLive: (leaseId: bigint, options?: client.Loose<client.CallOptions & {
        readonly keys?: boolean;
    }>) => Promise<client.LeaseTime | null>;
    keepAliveOnce: (leaseId: bigint, options?: client.Loose<client.CallOptions>) => Promise<number>;
    list: (options?: client.Loose<client.CallOptions>) => Promise<readonly bigint[]>;
}
export interface Limiter {
    take: (key?: string, options?: client.Loose<client.TakeOptions>) => Promise<client.RatePermission>;
    giveBack: (key?: string, options?: client.Loose<client.TakeOptions>) => Promise<void>;
    peek: (key?: string) => Promise<client.RatePermission>;
    reset: (key?: string) => Promise<void>;
}
export interface LimiterOptions {
    readonly rate: number;
    readonly per: client.Duration;
    readonly unavailable?: "throw" | "refuse" | "allow";
    readonly timeout?: client.Duration;
    readonly exact?: boolean;
}
export declare class Live<T> {
    get value(): T;
    get revision(): number | null;
    get current(): client.LiveValue<T>;
    get error(): client.ConclaveError | null;
    get synced(): boolean;
    [Symbol.asyncIterator]: () => AsyncGenerator<client.LiveValue<T>, void, undefined>;
    atLeast: client.Mirror<T>["atLeast"];
    close: () => Promise<void>;
    [Symbol.asyncDispose]: () => Promise<void>;
}
export interface LiveOptions<T> extends MirrorOptions {
    readonly fallback?: T;
    readonly fallbackFile?: string;
}
export interface LiveValue<T> {
    readonly value: T;
    readonly revision: number | null;
    readonly source: "store" | "last-good" | "fallback";
}
export type Lock = client.Hold;
export declare class LockLostError extends ConclaveError {
    readonly name = "LockLostError";
    readonly reason: client.LossReason;
    constructor(code: "LOCK_LOST" | "LEADERSHIP_LOST", outcome: client.Outcome, holdName: string, reason: client.LossReason, options?: ErrorOptions & {
        readonly explanation?: string | undefined;
    });
}
export type LockName = string | readonly string[];
export interface LockOptions {
    readonly mode?: "exclusive" | "shared";
    readonly permits?: number;
    readonly of?: number;
    readonly signal?: AbortSignal;
    readonly timeout?: client.Duration;
    readonly session?: "shared" | "own" | client.Session;
    readonly label?: string;
    readonly maxHold?: client.Duration;
    readonly delay?: client.Duration;
    readonly within?: client.Hold | readonly client.Hold[];
    readonly steal?: boolean;
    readonly retain?: client.Duration;
}
export interface LockOwner {
    readonly host: string | null;
    readonly pid: number | null;
    readonly label: string | null;
}
export interface LockQuery {
    readonly revision: number;
    readonly held: readonly client.QueuedLock[];
    readonly pending: readonly client.PendingLock[];
    readonly isTruncated: boolean;
}
export interface LockQueryOptions extends CallOptions {
    readonly limit?: number;
}
export declare class Locks {
    request: (<Result>(name: client.LockName, body: Body<Result>) => Promise<Result>) & (<Result>(name: client.LockName, options: client.Loose<client.RequestOptions>, body: Body<Result>) => Promise<Result>);
    acquire: (name: client.LockName, options?: client.Loose<client.LockOptions>) => Promise<client.Lock>;
    try: (name: client.LockName, options?: client.Loose<client.LockOptions>) => Promise<client.Lock | null>;
    acquireFor: (name: client.LockName, ttl: client.Duration, options?: client.Loose<client.TimedLockOptions>) => Promise<client.TimedLock>;
    tryFor: (name: client.LockName, ttl: client.Duration, options?: client.Loose<client.TimedLockOptions>) => Promise<client.TimedLock | null>;
    resume: (name: client.LockName, token: string, options?: client.Loose<client.CallOptions>) => Promise<client.TimedLock | null>;
    fromToken: (name: client.LockName, token: string) => client.TimedLock;
    query: (prefix?: string, options?: client.Loose<client.LockQueryOptions>) => Promise<client.LockQuery>;
}
export type Loose<Options> = {
    [Name in keyof Options]: (Name extends NestedName ? LooseNested<Options[Name]> : Options[Name]) | (Record<never, never> extends Pick<Options, Name> ? undefined : never);
};
export type LossReason = "expired" | "stalled" | "revoked" | "deleted" | "stolen" | "max-hold" | "session" | "shutdown";
export interface MemberStatus {
    readonly id: bigint;
    readonly clusterId: bigint;
    readonly clusterIdentity?: bigint;
    readonly version: string;
    readonly leaderId: bigint;
    readonly isLearner: boolean;
    readonly raftTerm: number;
    readonly raftIndex: number;
    readonly raftAppliedIndex: number;
    readonly revision: number;
    readonly sizeBytes: number;
    readonly sizeInUseBytes: number;
    readonly errors: readonly string[];
}
export declare class Mirror<T> {
    get revision(): number;
    get synced(): boolean;
    get failure(): unknown;
    get invalid(): ReadonlyMap<string, client.ConclaveError>;
    get size(): number;
    get: (key: string) => T | undefined;
    has: (key: string) => boolean;
    keys: () => MapIterator<string>;
    values: () => MapIterator<T>;
    entries: () => MapIterator<[
        string,
        T
    ]>;
    [Symbol.iterator]: () => MapIterator<[
        string,
        T
    ]>;
    forEach: (callback: (value: T, key: string, map: ReadonlyMap<string, T>) => void) => void;
    changes: () => AsyncIterableIterator<client.MirrorBatch<T>>;
    atLeast: (revision: number, options?: client.Loose<client.CallOptions>) => Promise<void>;
    close: () => Promise<void>;
    [Symbol.asyncDispose]: () => Promise<void>;
}
export interface MirrorBatch<T> {
    readonly puts: ReadonlyMap<string, T>;
    readonly deletes: ReadonlySet<string>;
    readonly invalid: ReadonlyMap<string, client.ConclaveError>;
    readonly revision: number;
    readonly resync: boolean;
}
export interface MirrorOptions {
    readonly invalid?: InvalidPolicy;
    readonly signal?: AbortSignal;
    readonly onError?: (error: unknown) => void;
}
export type Missed = "none" | "latest" | "all";
export interface NumberBlock extends Iterable<number> {
    readonly first: number;
    readonly last: number;
}
export interface OnceOptions<Result = unknown> {
    readonly codec?: client.KeyCodec<Result>;
    readonly retries?: number;
    readonly backoff?: client.Duration;
    readonly keep?: client.Duration;
    readonly timeout?: client.Duration;
    readonly signal?: AbortSignal;
}
export interface Op<Result> {
}
export type OpenTransport = (endpoints: readonly string[], tls: client.TlsOptions | undefined) => ClosableCaller;
export type Outcome = "not-applied" | "unknown";
export type OwnersOptions = Pick<client.MirrorOptions, "signal" | "onError">;
export declare abstract class Ownership {
    abstract readonly fence: client.Fence;
    abstract readonly kv: client.GuardedKv;
    abstract readonly guard: client.Comparison;
    get signal(): AbortSignal;
    get lost(): AbortSignal;
    remaining: () => number;
    assert: () => void;
    verify: (options?: client.Loose<client.CallOptions>) => Promise<void>;
    until: () => Promise<void>;
}
export interface PasswordAuth {
    readonly username: string;
    readonly password: string | (() => string | Promise<string>);
    readonly refresh?: client.Duration;
}
export interface PendingLock extends QueuedLock {
    readonly position: number;
    readonly waitingOn: readonly string[];
}
export interface Permission {
    readonly kind: client.PermissionKind;
    readonly key: Uint8Array;
    readonly rangeEnd: Uint8Array;
}
export type PermissionKind = "read" | "write" | "readwrite";
export interface PickOptions {
    readonly affinityKey?: string | undefined;
}
export interface PublishOptions {
    readonly name?: string;
    readonly traefik?: boolean | {
        readonly root?: string;
    };
    readonly coredns?: {
        readonly zone: string;
        readonly path?: string;
        readonly ttl?: client.Duration;
    };
}
export interface PutOptions {
    readonly leaseId?: bigint;
    readonly previous?: boolean;
    readonly keepLease?: boolean;
}
export interface PutResult {
    readonly revision: number;
    readonly previous: client.KeyValue | null;
}
export declare class Queue<T> {
    readonly name: string;
    readonly dead: client.Asked<client.DeadLetters<T>>;
    add: (value: T, options?: client.Loose<client.AddOptions & client.CallOptions>) => Promise<boolean>;
    addAll: (values: Iterable<T>, optionsOf?: (value: T) => client.Loose<client.AddOptions>) => Promise<number>;
    op: (value: T, options?: client.Loose<client.AddOptions>) => client.Op<unknown>;
    remove: (id: string, options?: client.Loose<client.CallOptions>) => Promise<boolean>;
    delete: (options?: client.Loose<client.CallOptions>) => Promise<boolean>;
    work: (handler: (job: client.Job<T>) => unknown, options?: client.Loose<client.WorkOptions>) => client.Worker;
    counts: (options?: client.Loose<client.CallOptions>) => Promise<client.QueueCounts>;
    running: (options?: client.Loose<client.CallOptions>) => Promise<readonly client.RunningJob[]>;
    pause: (options?: client.Loose<client.CallOptions>) => Promise<void>;
    resume: (options?: client.Loose<client.CallOptions>) => Promise<void>;
}
export interface QueueCounts {
    readonly waiting: number;
    readonly delayed: number;
    readonly running: number;
    readonly dead: number;
}
export interface QueueOptions<T> {
    readonly codec?: client.KeyCodec<T>;
    readonly keep?: client.Duration;
    readonly remember?: client.Duration;
}
export interface QueuedLock {
    readonly name: string;
    readonly mode: "exclusive" | "shared" | "permits" | "delay";
    readonly permits: number | null;
    readonly of: number | null;
    readonly owner: client.LockOwner | null;
    readonly since: Date | null;
    readonly fence: client.Fence;
    readonly key: string;
    readonly leaseId: bigint;
    readonly isTimed: boolean;
    readonly remaining: number | null;
}
export interface RangeOptions extends ReadOptions {
    readonly limit?: number;
    readonly sort?: {
        readonly by: "key" | "version" | "create" | "mod" | "value";
        readonly order?: "ascend" | "descend";
    };
    readonly keysOnly?: boolean;
    readonly countOnly?: boolean;
    readonly minModRevision?: number;
    readonly maxModRevision?: number;
    readonly minCreateRevision?: number;
    readonly maxCreateRevision?: number;
}
export interface RangeResult {
    readonly revision: number;
    readonly items: readonly client.KeyValue[];
    readonly count: number;
    readonly more: boolean;
}
export interface RatePermission {
    readonly allowed: boolean;
    readonly remaining: number;
    readonly retryAfter: number;
}
export interface ReadOptions {
    readonly revision?: number;
    readonly serializable?: boolean;
}
export interface RegisterOptions {
    readonly health?: client.HealthCheck;
    readonly healthInterval?: client.Duration;
    readonly healthTimeout?: client.Duration;
    readonly healthFailures?: number;
    readonly healthSuccesses?: number;
    readonly whenUnhealthy?: "remove" | "mark";
    readonly drain?: client.Duration;
    readonly publish?: client.PublishOptions;
    readonly ttl?: client.Duration;
    readonly session?: client.Session;
    readonly replace?: boolean;
    readonly timeout?: client.Duration;
    readonly signal?: AbortSignal;
    readonly onError?: (error: unknown) => void;
}
export declare class Registration {
    readonly service: string;
    get key(): string;
    get state(): client.RegistrationState;
    get error(): unknown;
    changes: () => AsyncIterableIterator<client.RegistrationState>;
    update: (change: client.Loose<Partial<Omit<client.Instance, "addr">>>, options?: client.Loose<client.CallOptions>) => Promise<void>;
    close: () => Promise<void>;
    [Symbol.asyncDispose]: () => Promise<void>;
}
export type RegistrationState = "starting" | "registered" | "unhealthy" | "blocked" | "healing" | "ended";
export interface Relations<Operand> {
    eq: (operand: Operand) => client.Comparison;
    ne: (operand: Operand) => client.Comparison;
    lt: (operand: Operand) => client.Comparison;
    gt: (operand: Operand) => client.Comparison;
}
export type ReleaseResult = "released" | "already-lost" | "unknown";
export interface RemoveIdsOptions extends CallOptions {
    readonly wait?: boolean;
}
export interface RequestOptions extends LockOptions {
    readonly reentrant?: boolean;
    readonly serial?: boolean;
    readonly releaseInBackground?: boolean;
}
export interface Requirable {
    readonly guard: client.Comparison;
    assert: () => void;
    verify: (options: {
        readonly signal?: AbortSignal;
    }) => Promise<void>;
}
export type Results<Ops extends readonly client.Op<unknown>[]> = {
    -readonly [At in keyof Ops]: Ops[At] extends client.Op<infer Result> ? Result : never;
};
export type ResumeOptions = Omit<client.CampaignOptions, "value">;
export interface RetryOptions {
    readonly retries?: number;
    readonly delay?: client.Duration;
    readonly maxDelay?: client.Duration;
}
export interface RunReport {
    readonly moment: Date;
    readonly state: client.RunState;
    readonly isManual: boolean;
    readonly attempt: number;
    readonly fence: client.Fence | null;
    readonly host: string | null;
    readonly pid: number | null;
    readonly startedAt: Date | null;
    readonly endedAt: Date | null;
    readonly result: string | null;
    readonly error: string | null;
}
export type RunState = "due" | "running" | "done" | "failed" | "skipped";
export interface RunningJob {
    readonly id: string;
    readonly attempt: number;
    readonly worker: {
        readonly host: string;
        readonly pid: number;
    } | null;
    readonly progress: client.Json;
}
export interface RunsOptions extends CallOptions {
    readonly limit?: number;
}
export declare class Schedule {
    next: () => Promise<Date | null>;
    runs: (options?: client.Loose<client.RunsOptions>) => Promise<readonly client.RunReport[]>;
    runNow: (options?: client.Loose<client.CallOptions>) => Promise<client.RunReport>;
    close: () => Promise<void>;
    stop: () => Promise<void>;
    [Symbol.asyncDispose]: () => Promise<void>;
}
export interface ScheduleOptions<Result = unknown> {
    readonly timezone?: string;
    readonly missed?: client.Missed;
    readonly overlap?: boolean;
    readonly retries?: number;
    readonly backoff?: client.Duration;
    readonly timeout?: client.Duration;
    readonly crashed?: "rerun" | "leave";
    readonly history?: number;
    readonly codec?: client.KeyCodec<Result>;
    readonly onError?: (error: unknown, run: Pick<client.ScheduledRun, "name" | "moment">) => void;
    readonly signal?: AbortSignal;
}
export interface ScheduledRun extends JobRun {
    readonly moment: Date;
}
export declare class Service {
    readonly name: string;
    get endpoints(): readonly client.Endpoint[];
    get stale(): boolean;
    get invalid(): ReadonlyMap<string, client.ConclaveError>;
    get failure(): unknown;
    [Symbol.asyncIterator]: () => AsyncIterableIterator<readonly client.Endpoint[]>;
    pick: (options?: client.PickOptions) => client.Endpoint;
    report: (endpoint: client.Endpoint, error?: unknown) => void;
    call: <T>(work: (endpoint: client.Endpoint, signal: AbortSignal) => T | Promise<T>, options?: client.Loose<client.CallOptions & client.PickOptions>) => Promise<T>;
    fetch: (path: string, options?: client.Loose<client.FetchOptions>) => Promise<Response>;
    ready: (options?: client.Loose<client.CallOptions>) => Promise<void>;
    close: () => Promise<void>;
    [Symbol.asyncDispose]: () => Promise<void>;
}
export declare class Services {
    register: (service: string, instance: client.Loose<client.Instance>, options?: client.Loose<client.RegisterOptions>) => Promise<client.Registration>;
    use: (service: string, options?: client.Loose<client.UseOptions>) => Promise<client.Service>;
}
export declare class Session {
    get state(): client.SessionState;
    get failover(): client.FailoverStatus;
    get signal(): AbortSignal;
    remaining: () => number;
    get timing(): client.SessionTiming;
    timings: () => AsyncIterableIterator<client.SessionTiming>;
    assert: () => void;
    open: (options?: client.Loose<{
        readonly signal?: AbortSignal;
    }>) => Promise<bigint>;
    fork: (options?: client.Loose<client.SessionOptions>) => client.Session;
    close: (reason?: client.LossReason) => Promise<void>;
    [Symbol.asyncDispose]: () => Promise<void>;
}
export declare class SessionLostError extends ConclaveError {
    readonly name = "SessionLostError";
    readonly reason: client.LossReason;
    constructor(reason: client.LossReason, options?: ErrorOptions);
}
export interface SessionOptions {
    readonly ttl?: client.Duration;
    readonly margin?: client.Duration;
    readonly keepalive?: "main" | "worker";
    readonly stallLimit?: client.Duration;
    readonly renewWhile?: () => boolean;
    readonly fastFailover?: boolean;
}
export type SessionState = "idle" | "held" | "doubt" | "lost";
export interface SessionTiming {
    readonly renewals: number;
    readonly p99: number | null;
    readonly margin: number;
    readonly isMarginTight: boolean;
}
export declare class Shard extends Ownership {
    readonly id: string;
    readonly count: number | null;
    readonly fence: client.Fence;
    readonly kv: client.GuardedKv;
    readonly guard: client.Comparison;
}
export interface ShardOwner {
    readonly worker: string;
    readonly meta: client.Json;
    readonly fence: client.Fence;
}
export declare class ShardOwners {
    get synced(): boolean;
    shardOf: (key: client.Bytes) => string;
    get: (id: string) => client.ShardOwner | null;
    waitFor: (id: string, options?: client.Loose<client.CallOptions>) => Promise<client.ShardOwner>;
    status: () => client.ShardsStatus;
    close: () => Promise<void>;
    [Symbol.asyncDispose]: () => Promise<void>;
}
export interface ShardRunOptions {
    readonly signal?: AbortSignal;
    readonly name?: string;
    readonly rejoinDelay?: client.Duration;
    readonly weight?: number;
    readonly capacity?: number;
    readonly meta?: client.Json;
    readonly grace?: client.Duration;
    readonly retries?: number;
    readonly settle?: client.Duration;
    readonly onError?: (error: unknown, id: string | null) => void;
}
export interface ShardShortfall {
    readonly reason: "settling" | "deploy" | "crash" | "trial" | "failing" | "stalled";
    readonly share: number;
    readonly until: Date | null;
}
export interface ShardWorkerStatus {
    readonly name: string;
    readonly state: "active" | "drained" | "leaving" | "away";
    readonly shards: readonly string[];
    readonly host: string | null;
    readonly pid: number | null;
    readonly weight: number | null;
    readonly capacity: number | null;
    readonly meta: client.Json;
    readonly shortfall: client.ShardShortfall | null;
}
export declare class Shards {
    readonly name: string;
    run: (body: (shard: client.Shard) => unknown, options?: client.Loose<client.ShardRunOptions>) => Promise<void>;
    joined: (options?: client.Loose<client.CallOptions>) => Promise<void>;
    owns: (id: string) => boolean;
    owners: (options?: client.Loose<client.OwnersOptions>) => Promise<client.ShardOwners>;
    status: (options?: client.Loose<client.CallOptions>) => Promise<client.ShardsStatus>;
    drain: (worker: string, options?: client.Loose<client.CallOptions>) => Promise<void>;
    undrain: (worker: string, options?: client.Loose<client.CallOptions>) => Promise<void>;
    resize: (count: number, options?: client.Loose<client.CallOptions>) => Promise<void>;
    setIds: (ids: readonly string[] | ((current: readonly string[]) => readonly string[]), options?: client.Loose<client.CallOptions>) => Promise<void>;
    addIds: (ids: readonly string[], options?: client.Loose<client.CallOptions>) => Promise<void>;
    removeIds: (ids: readonly string[], options?: client.Loose<client.RemoveIdsOptions>) => Promise<void>;
}
export interface ShardsOptions {
    readonly count?: number;
    readonly ids?: readonly string[];
}
export interface ShardsStatus {
    readonly total: number;
    readonly workers: readonly client.ShardWorkerStatus[];
    readonly unowned: readonly string[];
    readonly failing: readonly {
        readonly id: string;
        readonly worker: string;
        readonly error: string;
    }[];
}
export type StandardResult<T> = {
    readonly value: T;
    readonly issues?: undefined;
} | {
    readonly issues: readonly {
        readonly message: string;
    }[];
};
export interface StandardSchema<T> {
    readonly "~standard": {
        readonly version: 1;
        readonly vendor: string;
        readonly validate: (value: unknown) => client.StandardResult<T> | Promise<client.StandardResult<T>>;
        readonly types?: {
            readonly input: unknown;
            readonly output: T;
        } | undefined;
    };
}
export interface TakeOptions {
    readonly count?: number;
}
export type Target = client.Bytes | {
    readonly key: client.Bytes;
} | {
    readonly prefix: client.Bytes;
} | {
    readonly from: client.Bytes;
    readonly to?: client.Bytes;
};
export type TargetInput = Exclude<client.Target, {
    readonly from: client.Bytes;
}> | {
    readonly from: client.Bytes;
    readonly to?: client.Bytes | undefined;
};
export declare class Term extends Hold {
    get value(): Uint8Array;
    get token(): string;
    proclaim: (value: client.ElectionValue, options?: client.Loose<client.CallOptions>) => Promise<void>;
    resign: () => Promise<client.ReleaseResult>;
    transfer: (to: client.Leader | string, options?: client.Loose<client.CallOptions>) => Promise<void>;
}
export declare class TimedLock {
    readonly name: string;
    readonly fence: client.Fence;
    get names(): readonly string[];
    get token(): string;
    get kv(): client.GuardedKv;
    remaining: () => number;
    get guard(): client.Comparison;
    extend: (ttl: client.Duration, options?: client.Loose<client.CallOptions>) => Promise<void>;
    verify: (options?: client.Loose<client.CallOptions>) => Promise<void>;
    release: (options?: client.Loose<client.CallOptions>) => Promise<"released" | "already-lost">;
}
export type TimedLockOptions = Pick<client.LockOptions, "timeout" | "signal" | "label">;
export interface TlsOptions extends TlsClientOptions {
    readonly caFile?: string;
    readonly certFile?: string;
    readonly keyFile?: string;
}
export interface TokenAuth {
    readonly token: () => string | Promise<string>;
    readonly refresh?: client.Duration;
}
export type TransactBody<Value> = (tx: client.Transaction) => Value | Promise<Value>;
export interface TransactOptions {
    readonly isolation?: client.Isolation;
    readonly retry?: client.TransactRetryOptions;
    readonly signal?: AbortSignal;
    readonly timeout?: client.Duration;
    readonly opsMax?: number;
}
export interface TransactRetryOptions {
    readonly jitter?: boolean;
    readonly max?: client.Duration;
    readonly retries?: number;
    readonly attempts?: number;
    readonly escalate?: "lock" | "never";
    readonly escalateAfter?: number;
    readonly lock?: string;
}
export interface Transacted<Value> {
    readonly value: Value;
    readonly revision: number;
    readonly attempts: number;
}
export declare class Transaction {
    readonly attempt: number;
    readonly signal: AbortSignal;
    get: (<T>(key: client.TypedKey<T>) => Promise<T | null>) & ((key: client.Bytes) => Promise<string | null>) & (<const Keys extends readonly AnyKey[]>(keys: Keys) => Promise<{
        -readonly [At in keyof Keys]: ValueOf<Keys[At]> | null;
    }>) & (<const Keys extends readonly AnyKey[]>(...keys: Keys) => Promise<{
        -readonly [At in keyof Keys]: ValueOf<Keys[At]> | null;
    }>);
    getOrThrow: (<T>(key: client.TypedKey<T>) => Promise<T>) & ((key: client.Bytes) => Promise<string>) & (<const Keys extends readonly AnyKey[]>(keys: Keys) => Promise<{
        -readonly [At in keyof Keys]: ValueOf<Keys[At]>;
    }>) & (<const Keys extends readonly AnyKey[]>(...keys: Keys) => Promise<{
        -readonly [At in keyof Keys]: ValueOf<Keys[At]>;
    }>);
    getAll: (<T>(range: client.TypedKeys<T>) => Promise<readonly client.TransactionPair<T>[]>) & ((range: {
        readonly prefix: string;
    }) => Promise<readonly client.TransactionPair<string>[]>);
    put: <T, Key extends AnyKey = client.TypedKey<T>>(key: Key, value: WrittenTo<Key>, options?: client.Loose<client.PutOptions>) => void;
    delete: (key: AnyKey) => void;
    add: (prepared: client.Op<unknown>) => void;
    require: (hold: client.Requirable | Omit<client.Requirable, "assert">) => void;
    onCommit: (callback: (revision: number) => void) => void;
    abort: (reason: string | Error) => client.ConclaveError;
    wait: () => client.ConclaveError;
}
export interface TransactionPair<T> {
    readonly key: string;
    readonly value: T;
}
export interface Tripped {
    readonly generation: number;
    readonly isLast: boolean;
}
export declare class Txn<Then extends readonly client.Op<unknown>[] = [
], Else extends readonly client.Op<unknown>[] = [
]> {
    if: (...conditions: readonly client.Comparison[]) => client.Txn<Then, Else>;
    then: <const Ops extends readonly client.Op<unknown>[]>(...ops: Ops) => client.Txn<Ops, Else>;
    else: <const Ops extends readonly client.Op<unknown>[]>(...ops: Ops) => client.Txn<Then, Ops>;
    commit: (options?: client.Loose<client.CallOptions>) => Promise<client.TxnResult<Then, Else>>;
    asOp: () => client.Op<client.TxnResult<Then, Else>>;
}
export type TxnResult<Then extends readonly client.Op<unknown>[], Else extends readonly client.Op<unknown>[]> = {
    readonly succeeded: true;
    readonly revision: number;
    readonly results: client.Results<Then>;
} | {
    readonly succeeded: false;
    readonly revision: number;
    readonly results: client.Results<Else>;
};
export interface TypedKey<T> extends Comparable<T> {
    readonly key: string;
    encode: (value: T) => client.Bytes;
    decode: (pair: Encoded) => T;
}
export interface TypedKeys<T> {
    readonly prefix: string;
    has: (key: string) => boolean;
    decode: (pair: Encoded) => T;
}
export interface TypedPair<T> extends Omit<client.KeyValue, "value" | "text" | "json"> {
    readonly value: T;
}
export interface UseOptions {
    readonly balance?: client.Balance;
    readonly where?: {
        readonly [name: string]: client.Json;
    };
    readonly prefer?: {
        readonly zone: string;
        readonly min?: number;
    };
    readonly wait?: client.Duration;
    readonly signal?: AbortSignal;
    readonly onError?: (error: unknown) => void;
}
export interface UserLimits {
    readonly storedBytes: number | null;
    readonly leases: number | null;
    readonly watches: number | null;
    readonly requestsPerSecond: number | null;
}
export interface UserUsage extends Readonly<Record<keyof client.UserLimits, number>> {
    readonly historyBytes: number;
    readonly limits: client.UserLimits;
}
export declare class Users {
    enableAuth: (options?: client.Loose<client.CallOptions>) => Promise<void>;
    disableAuth: (options?: client.Loose<client.CallOptions>) => Promise<void>;
    authState: (options?: client.Loose<client.CallOptions>) => Promise<client.AuthState>;
    add: (name: string, password: string | null, options?: client.Loose<client.CallOptions>) => Promise<void>;
    remove: (name: string, options?: client.Loose<client.CallOptions>) => Promise<void>;
    rolesOf: (name: string, options?: client.Loose<client.CallOptions>) => Promise<readonly string[]>;
    list: (options?: client.Loose<client.CallOptions>) => Promise<readonly string[]>;
    changePassword: (name: string, password: string, options?: client.Loose<client.CallOptions>) => Promise<void>;
    setLimits: (name: string, changes: client.Loose<Partial<client.UserLimits>>, options?: client.Loose<client.CallOptions>) => Promise<void>;
    usageOf: (name: string, options?: client.Loose<client.CallOptions>) => Promise<client.UserUsage | null>;
    grantRole: (user: string, role: string, options?: client.Loose<client.CallOptions>) => Promise<void>;
    revokeRole: (user: string, role: string, options?: client.Loose<client.CallOptions>) => Promise<void>;
    addRole: (name: string, options?: client.Loose<client.CallOptions>) => Promise<void>;
    removeRole: (role: string, options?: client.Loose<client.CallOptions>) => Promise<void>;
    permissionsOf: (role: string, options?: client.Loose<client.CallOptions>) => Promise<readonly client.Permission[]>;
    listRoles: (options?: client.Loose<client.CallOptions>) => Promise<readonly string[]>;
    grantPermission: (role: string, kind: client.PermissionKind, target: client.TargetInput, options?: client.Loose<client.CallOptions>) => Promise<void>;
    revokePermission: (role: string, target: client.TargetInput, options?: client.Loose<client.CallOptions>) => Promise<void>;
}
export type ValueCodec<T> = client.StandardSchema<T> | ((pair: client.KeyValue) => T);
export interface WaitingLock {
    readonly name: string;
    readonly key: string;
    readonly host: string | null;
    readonly pid: number | null;
    readonly label: string | null;
    readonly waitingOn: readonly string[];
}
export declare class Watch {
    started: () => Promise<number>;
    get cursor(): number | null;
    next: () => Promise<IteratorResult<client.WatchEvent, undefined>>;
    return: () => Promise<IteratorResult<client.WatchEvent, undefined>>;
    [Symbol.asyncIterator]: () => this;
    [Symbol.asyncDispose]: () => Promise<void>;
}
export declare class WatchEvent {
    readonly type: "put" | "delete";
    readonly kv: client.KeyValue;
    readonly previous: client.KeyValue | null;
    readonly revision: number;
    readonly next: number;
    get key(): Uint8Array;
    get keyText(): string;
    get value(): Uint8Array;
    get text(): string;
    json: () => unknown;
}
export interface WatchOptions {
    readonly from?: number;
    readonly only?: "put" | "delete";
    readonly previous?: boolean;
    readonly signal?: AbortSignal;
    readonly bufferedEventsMax?: number;
    readonly bufferedBytesMax?: number;
}
export interface WorkOptions {
    readonly concurrency?: number;
    readonly retries?: number;
    readonly attempts?: number;
    readonly backoff?: client.Duration | ((attempt: number, error: unknown) => client.Duration);
    readonly timeout?: client.Duration;
    readonly onError?: (error: unknown) => unknown;
}
export interface Worker extends AsyncDisposable {
    close: () => Promise<void>;
}
export declare const compare: {
    compare: (target: client.TargetInput) => client.Comparable;
}["compare"];
export declare const connect: {
    connect: (endpoints: string | readonly string[], options?: client.Loose<client.ConnectOptions>) => Promise<client.Client>;
}["connect"];
export declare const createClient: {
    createClient: (endpoints: string | readonly string[], options?: client.Loose<client.ConnectOptions>) => client.Client;
}["createClient"];
export declare const op: {
    get: typeof getOp;
    getAll: (target: client.TargetInput, options?: client.Loose<client.RangeOptions>) => client.Op<client.RangeResult>;
    put: typeof putOp;
    delete: (key: client.Bytes | client.TypedKey<unknown>, options?: client.Loose<client.DeleteOptions>) => client.Op<client.DeleteResult>;
    deleteAll: (target: client.TargetInput, options?: client.Loose<client.DeleteOptions>) => client.Op<client.DeleteResult>;
};
export declare function shardOf(key: client.Bytes, count: number): string;
type DeadLetterName = Pick<client.DeadLetter<unknown>, "key"> | string;
type WrittenTo<Key> = Key extends client.TypedKey<infer T> ? T : client.Bytes;
type Parts<Template extends string> = Template extends `${infer Head}/${infer Tail}` ? [
    ...Parts<Head>,
    ...Parts<Tail>
] : Template extends `:${string}` ? [
    part: Part
] : [
];
type Names<Template extends string> = Template extends `${infer Head}/${infer Tail}` ? Names<Head> | Names<Tail> : Template extends `:${infer Name}` ? Name : never;
type Part = string | number | bigint;
type Body<Result> = (lock: client.Lock) => Result | Promise<Result>;
type NestedName = "auth" | "coredns" | "disk" | "prefer" | "publish" | "raft" | "retry" | "session" | "sort" | "tls" | "traefik";
type LooseNested<Value> = Value extends {
    readonly close: unknown;
} ? Value : client.Loose<Value>;
type InvalidPolicy = "keep-last" | "throw";
interface ClosableCaller extends Caller {
    close: () => void;
}
type TlsClientOptions = Partial<Pick<import("node:tls").ConnectionOptions, "ca" | "cert" | "checkServerIdentity" | "ciphers" | "key" | "minVersion" | "passphrase" | "pfx" | "rejectUnauthorized" | "secureContext" | "servername">>;
type AnyKey = client.Bytes | client.TypedKey<unknown>;
type ValueOf<Key> = Key extends client.TypedKey<infer T> ? T : string;
interface Encoded {
    readonly keyText: string;
    readonly value: Uint8Array;
}
declare const getOp: {
    getOp: ((key: client.Bytes, options?: client.Loose<client.ReadOptions>) => client.Op<client.KeyValue | null>) & (<T>(key: client.TypedKey<T>, options?: client.Loose<client.ReadOptions>) => client.Op<client.TypedPair<T> | null>);
}["getOp"];
declare const putOp: {
    putOp: <T, Key extends client.Bytes | client.TypedKey<unknown> = client.TypedKey<T>>(key: Key, value: WrittenTo<Key>, options?: client.Loose<client.PutOptions>) => client.Op<client.PutResult>;
}["putOp"];
interface Caller {
    unary: (path: string, request: Uint8Array, options: CallOptions_1, callback: UnaryCallback) => void;
    stream: (path: string, options: CallOptions_1, handler: ClientStreamHandler) => ClientStream;
}
interface CallOptions_1 {
    readonly metadata?: Readonly<Record<string, string>>;
    readonly timeoutMs?: number;
    readonly signal?: AbortSignal;
    readonly waitForReady?: boolean;
    readonly isUrgent?: boolean;
    readonly endpoint?: string;
    readonly avoidEndpoint?: string;
    readonly preferredEndpoint?: string | undefined;
    readonly failover?: Failover;
    readonly isProbe?: boolean;
}
type UnaryCallback = (status: CallStatus, response: Uint8Array | null) => void;
interface ClientStreamHandler {
    onOpen?: (metadata: Metadata) => void;
    onMessage: (message: Uint8Array) => void;
    onEnd: (status: CallStatus) => void;
    onDrain?: () => void;
}
interface ClientStream {
    readonly endpoint: string | null;
    send: (message: Uint8Array) => boolean;
    readonly writable: boolean;
    halfClose: () => void;
    cancel: () => void;
    pause: () => void;
    resume: () => void;
}
interface Failover {
    readonly kind: "repeatable" | "write" | "patient";
    readonly probe: Prober;
    readonly isSubscribed?: (() => boolean) | undefined;
}
interface CallStatus {
    readonly code: StatusCode;
    readonly message: string;
    readonly trailers: Metadata;
    readonly mayHaveReachedServer: boolean;
    readonly endpoint: string | null;
}
interface Metadata {
    get: (name: string) => string | undefined;
    entries: () => IterableIterator<readonly [
        string,
        string
    ]>;
}
type Prober = (endpoint: string, onResult: (result: ProbeResult) => void) => void;
type StatusCode = (typeof Status)[keyof typeof Status];
interface ProbeResult {
    readonly isHealthy: boolean;
    readonly intervalMs: number;
}
declare const Status: {
    readonly OK: 0;
    readonly CANCELLED: 1;
    readonly UNKNOWN: 2;
    readonly INVALID_ARGUMENT: 3;
    readonly DEADLINE_EXCEEDED: 4;
    readonly NOT_FOUND: 5;
    readonly ALREADY_EXISTS: 6;
    readonly PERMISSION_DENIED: 7;
    readonly RESOURCE_EXHAUSTED: 8;
    readonly FAILED_PRECONDITION: 9;
    readonly ABORTED: 10;
    readonly OUT_OF_RANGE: 11;
    readonly UNIMPLEMENTED: 12;
    readonly INTERNAL: 13;
    readonly UNAVAILABLE: 14;
    readonly DATA_LOSS: 15;
    readonly UNAUTHENTICATED: 16;
};
export {};
