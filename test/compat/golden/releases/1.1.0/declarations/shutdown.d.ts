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

export interface Shutdown extends Disposable {
    readonly signal: AbortSignal;
    readonly closed: Promise<void>;
}
export interface ShutdownOptions {
    readonly signals?: readonly NodeJS.Signals[];
    readonly grace?: client.Duration;
    readonly server?: import("node:net").Server | readonly import("node:net").Server[] | "framework";
    readonly onDrained?: () => unknown;
    readonly onClosed?: () => unknown;
}
export declare const closeOnSignals: {
    closeOnSignals: (clients: client.Client | readonly client.Client[], options?: client.Loose<shutdown.ShutdownOptions>) => shutdown.Shutdown;
}["closeOnSignals"];
export declare const runUntilShutdown: {
    runUntilShutdown: <Result>(work: (signal: AbortSignal) => Promise<Result>, options?: client.Loose<Omit<shutdown.ShutdownOptions, "server" | "onDrained" | "onClosed">>) => Promise<Result>;
}["runUntilShutdown"];
export {};
