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

export declare class ExecutionError extends Error {
    readonly name = "ExecutionError";
    readonly attempts: Attempts;
    constructor(message: string, attempts: Attempts, options?: ErrorOptions);
}
export type ExecutionResult = {
    attempts: Attempts;
};
export interface ExecutionStats {
    readonly membershipSize: number;
    readonly quorumSize: number;
    readonly votesFor: Set<client.Client>;
    readonly votesAgainst: Map<client.Client, Error>;
}
export declare class Lock {
    readonly redlock: redlock.Redlock;
    readonly resources: string[];
    readonly value: string;
    readonly attempts: Attempts;
    expiration: number;
    release: () => Promise<redlock.ExecutionResult>;
    extend: (duration: number) => Promise<redlock.Lock>;
}
export declare class LockError extends Error {
    readonly name = "LockError";
    readonly attempts: number | undefined;
    constructor(message?: string, attempts?: number, options?: ErrorOptions);
}
export declare class Redlock extends import("node:events").EventEmitter {
    readonly settings: redlock.Settings;
    readonly clients: Set<client.Client>;
    quit: () => Promise<void>;
    acquire: (resources: string[], duration: number, settings?: client.Loose<Partial<redlock.Settings>>) => Promise<redlock.Lock>;
    release: (lock: redlock.Lock, _settings?: client.Loose<Partial<redlock.Settings>>) => Promise<redlock.ExecutionResult>;
    extend: (existing: redlock.Lock, duration: number, _settings?: client.Loose<Partial<redlock.Settings>>) => Promise<redlock.Lock>;
    using: (<Result>(resources: string[], duration: number, settings: client.Loose<Partial<redlock.Settings>>, routine: (signal: redlock.RedlockAbortSignal) => Promise<Result>) => Promise<Result>) & (<Result>(resources: string[], duration: number, routine: (signal: redlock.RedlockAbortSignal) => Promise<Result>) => Promise<Result>);
}
export type RedlockAbortSignal = AbortSignal & {
    error?: Error;
};
export declare class RedlockV4 extends import("node:events").EventEmitter {
    static readonly LockError: typeof redlock.LockError;
    static readonly Lock: typeof LockV4;
    readonly servers: client.Client[];
    quit: (callback?: Callback<void>) => Promise<void>;
    lock: (resource: string | string[], ttl: number, callback?: Callback<LockV4>) => Promise<LockV4>;
    acquire: (resource: string | string[], ttl: number, callback?: Callback<LockV4>) => Promise<LockV4>;
    lockWithOptions: (resource: string | string[], ttl: number, options: client.Loose<Partial<redlock.Settings>>, callback?: Callback<LockV4>) => Promise<LockV4>;
    acquireWithOptions: (resource: string | string[], ttl: number, options: client.Loose<Partial<redlock.Settings>>, callback?: Callback<LockV4>) => Promise<LockV4>;
    unlock: (lock: LockV4, callback?: Callback<void>) => Promise<void>;
    release: (lock: LockV4, callback?: Callback<void>) => Promise<void>;
    extend: (lock: LockV4, ttl: number, callback?: Callback<LockV4>) => Promise<LockV4>;
}
export declare class ResourceLockedError extends Error {
    readonly name = "ResourceLockedError";
}
export interface Settings {
    readonly driftFactor: number;
    readonly retryCount: number;
    readonly retryDelay: number;
    readonly retryJitter: number;
    readonly automaticExtensionThreshold: number;
}
type Attempts = readonly Promise<redlock.ExecutionStats>[];
declare class LockV4 {
    readonly redlock: redlock.RedlockV4;
    readonly resource: string[];
    readonly value: string;
    readonly attempts: number;
    readonly attemptsRemaining: number;
    expiration: number;
    unlock: (callback?: Callback<void>) => Promise<void>;
    extend: (ttl: number, callback?: Callback<LockV4>) => Promise<LockV4>;
}
type Callback<Result> = (error: Error | null, result?: Result) => void;
export {};
