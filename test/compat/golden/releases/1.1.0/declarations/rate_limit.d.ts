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

export type FastifyStore = {
    incr: (key: string, callback: FastifyCallback, timeWindow: number, max: number) => void;
    read: (key: string, callback: FastifyCallback, timeWindow: number, max: number) => void;
    decr: (key: string, callback: FastifyCallback, timeWindow: number, max: number) => void;
    child: (routeOptions: object) => rate_limit.FastifyStore;
};
export interface RateLimitStoreOptions extends Pick<client.LimiterOptions, "unavailable" | "timeout"> {
    readonly name?: string;
}
export declare const expressRateLimitStore: {
    expressRateLimitStore: (client: client.Client, options?: client.Loose<rate_limit.RateLimitStoreOptions>) => ExpressStore;
}["expressRateLimitStore"];
export declare const fastifyRateLimitStore: {
    fastifyRateLimitStore: (client: client.Client, options?: client.Loose<rate_limit.RateLimitStoreOptions>) => new (settings: object) => rate_limit.FastifyStore;
}["fastifyRateLimitStore"];
export declare const nestThrottlerStorage: {
    nestThrottlerStorage: (client: client.Client, options?: client.Loose<rate_limit.RateLimitStoreOptions>) => NestStorage;
}["nestThrottlerStorage"];
type FastifyCallback = (error: Error | null, result?: {
    current: number;
    ttl: number;
}) => void;
type ExpressStore = {
    init: (options: object) => void;
    readonly prefix: string;
    increment: (key: string) => Promise<{
        totalHits: number;
        resetTime: Date | undefined;
    }>;
    decrement: (key: string) => Promise<void>;
    resetKey: (key: string) => Promise<void>;
    get: (key: string) => Promise<{
        totalHits: number;
        resetTime: Date | undefined;
    }>;
};
type NestStorage = {
    increment: (key: string, ttl: number, limit: number, blockDuration: number, throttlerName: string) => Promise<{
        totalHits: number;
        timeToExpire: number;
        isBlocked: boolean;
        timeToBlockExpire: number;
    }>;
};
export {};
