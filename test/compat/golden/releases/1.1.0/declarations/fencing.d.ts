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

export declare const FENCE_HEADER = "fence-token";
export interface FenceCheck<Request> {
    readonly gate: fencing.FenceGate;
    readonly resource: (request: Request) => string;
    readonly required?: boolean;
}
export interface FenceGate {
    admit: (resource: string, token: fencing.FenceToken) => Promise<void>;
}
export interface FenceRefusal {
    readonly status: 400 | 412 | 428;
    readonly message: string;
}
export interface FenceStore {
    read: (resource: string) => Promise<number | null> | number | null;
    compareAndSet: (resource: string, expected: number | null, next: number) => Promise<boolean> | boolean;
}
export type FenceToken = {
    readonly revision: number;
} | number | string;
export interface FoundObject {
    readonly metadata?: Readonly<Record<string, string | undefined>> | undefined;
    readonly version: string;
}
export interface ObjectPrecondition {
    readonly metadata: Readonly<Record<string, string>>;
    readonly headers: {
        readonly "if-match"?: string;
        readonly "if-none-match"?: "*";
    };
    readonly ifGenerationMatch: string;
}
export declare const POSTGRES_FENCE_MIGRATION: string;
export type SqlDialect = "postgres" | "mysql" | "sqlite";
export interface SqlFence {
    assignment: (firstPlaceholder?: number) => fencing.SqlQuery;
    condition: (firstPlaceholder?: number) => fencing.SqlQuery;
    update: (change: {
        readonly set: Readonly<Record<string, unknown>>;
        readonly where: Readonly<Record<string, unknown>>;
    }) => fencing.SqlQuery;
    assertApplied: (rowCount: number | bigint | null) => void;
}
export interface SqlFenceColumn {
    readonly dialect: fencing.SqlDialect;
    readonly table: string;
    readonly column?: string;
}
export interface SqlFragment {
    readonly text: string;
    readonly values: readonly unknown[];
}
export interface SqlQuery extends SqlFragment {
    readonly values: unknown[];
}
export declare class StaleFenceError extends Error {
    readonly name = "StaleFenceError";
    readonly code = "STALE_FENCE";
    readonly resource: string;
    readonly fence: number;
    readonly highest: number | null;
    constructor(resource: string, fence: number, highest: number | null, reason?: string);
}
export declare const expressFence: {
    expressFence: <Request extends HeadersOfNode>(check: client.Loose<fencing.FenceCheck<Request>>) => (request: Request, response: ExpressResponse, next: (error?: unknown) => void) => void;
}["expressFence"];
export declare const fastifyFence: {
    fastifyFence: <Request extends HeadersOfNode>(check: client.Loose<fencing.FenceCheck<Request>>) => (request: Request, reply: FastifyReply) => Promise<unknown>;
}["fastifyFence"];
export declare function fenceGate(store: fencing.FenceStore): fencing.FenceGate;
export declare function fenceHeaders(token: fencing.FenceToken): Readonly<Record<string, string>>;
export declare const fenceRefusal: {
    fenceRefusal: <Request>(check: client.Loose<fencing.FenceCheck<Request>>, request: Request, header: string | readonly string[] | null | undefined) => Promise<fencing.FenceRefusal | null>;
}["fenceRefusal"];
export declare function fenceRevision(token: fencing.FenceToken): number;
export declare function fenceText(token: fencing.FenceToken): string;
export declare const grpcFenced: {
    grpcFenced: <Call extends GrpcCall, Callback extends GrpcCallback>(check: client.Loose<fencing.FenceCheck<Call>>, unaryHandler: (call: Call, callback: Callback) => void) => (call: Call, callback: Callback) => void;
}["grpcFenced"];
export declare const honoFence: {
    honoFence: <Context extends HonoContext>(check: client.Loose<fencing.FenceCheck<Context>>) => (context: Context, next: () => Promise<void>) => Promise<Response | undefined>;
}["honoFence"];
export declare function memoryFenceStore(): fencing.FenceStore;
export declare function objectPrecondition(name: string, found: fencing.FoundObject | null, token: fencing.FenceToken): fencing.ObjectPrecondition;
export declare function presentFence(holder: {
    readonly fence: {
        readonly revision: number;
    };
}, execute: (query: {
    readonly text: string;
    readonly values: string[];
    readonly template: readonly [
        TemplateStringsArray,
        ...string[]
    ];
}) => PromiseLike<unknown>): Promise<void>;
export declare function setFenceMetadata<M extends {
    set: (key: string, value: string) => void;
}>(metadata: M, token: fencing.FenceToken): M;
export declare const sqlFence: {
    sqlFence: (target: client.Loose<fencing.SqlFenceColumn>, token: fencing.FenceToken) => fencing.SqlFence;
}["sqlFence"];
type HeadersOfNode = {
    readonly headers: Readonly<Record<string, string | string[] | undefined>>;
};
type ExpressResponse = {
    status: (code: number) => {
        json: (body: unknown) => unknown;
    };
};
type FastifyReply = {
    code: (status: number) => {
        send: (body: unknown) => unknown;
    };
};
type GrpcCall = {
    readonly metadata: GrpcMetadata;
};
type GrpcCallback = (error: {
    readonly code: number;
    readonly details: string;
}) => void;
type HonoContext = {
    readonly req: {
        header: (name: string) => string | undefined;
    };
};
type GrpcMetadata = {
    get: (key: string) => (string | Uint8Array)[];
};
export {};
