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

export interface NodeCronOptions {
    readonly prefix?: string;
    readonly keep?: client.Duration;
}
export declare const nodeCronCoordinator: {
    nodeCronCoordinator: (client: client.Client, options?: client.Loose<node_cron.NodeCronOptions>) => RunCoordinator;
}["nodeCronCoordinator"];
type RunCoordinator = {
    shouldRun: (key: string, ttlMs: number) => Promise<boolean>;
};
export {};
