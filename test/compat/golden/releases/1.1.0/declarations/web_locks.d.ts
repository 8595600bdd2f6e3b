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

export interface WebLock {
    readonly name: string;
    readonly mode: web_locks.WebLockMode;
}
export interface WebLockInfo {
    readonly name: string;
    readonly mode: web_locks.WebLockMode;
    readonly clientId: string;
}
export interface WebLockManager {
    request: (<Result>(name: string, callback: (lock: web_locks.WebLock) => Result | PromiseLike<Result>) => Promise<Result>) & (<Result>(name: string, options: client.Loose<web_locks.WebLockOptions> | undefined, callback: (lock: web_locks.WebLock | null) => Result | PromiseLike<Result>) => Promise<Result>);
    query: () => Promise<web_locks.WebLockManagerSnapshot>;
}
export interface WebLockManagerSnapshot {
    readonly held: web_locks.WebLockInfo[];
    readonly pending: web_locks.WebLockInfo[];
}
export type WebLockMode = "exclusive" | "shared";
export interface WebLockOptions {
    readonly mode?: web_locks.WebLockMode;
    readonly ifAvailable?: boolean;
    readonly steal?: boolean;
    readonly signal?: AbortSignal;
}
export interface WebLocksOptions {
    readonly prefix?: string;
}
export declare const webLocks: {
    webLocks: (client: client.Client, options?: client.Loose<web_locks.WebLocksOptions>) => web_locks.WebLockManager;
}["webLocks"];
export {};
