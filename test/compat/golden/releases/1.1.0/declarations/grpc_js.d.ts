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

export interface ClosableCaller extends Caller {
    close: () => void;
}
export interface GrpcResolverOptions {
    readonly scheme?: string;
    readonly balance?: "round_robin" | "pick_first" | null;
    readonly prefer?: NonNullable<client.UseOptions["prefer"]>;
    readonly where?: NonNullable<client.UseOptions["where"]>;
}
export interface GrpcTransportOptions {
    readonly channelOptions?: import("@grpc/grpc-js").ChannelOptions;
    readonly credentials?: import("@grpc/grpc-js").ChannelCredentials;
    readonly pendingCallsMax?: number;
}
export declare const grpcTransport: {
    grpcTransport: (options?: client.Loose<grpc_js.GrpcTransportOptions>) => client.OpenTransport;
}["grpcTransport"];
export declare const registerGrpcResolver: {
    registerGrpcResolver: (client: client.Client, options?: client.Loose<grpc_js.GrpcResolverOptions>) => void;
}["registerGrpcResolver"];
interface Caller {
    unary: (path: string, request: Uint8Array, options: CallOptions, callback: UnaryCallback) => void;
    stream: (path: string, options: CallOptions, handler: ClientStreamHandler) => ClientStream;
}
interface CallOptions {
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
