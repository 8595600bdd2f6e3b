import type * as client from "@conclave/client";
import type * as fencing from "@conclave/client/fencing";
import type * as grpc_js from "@conclave/client/grpc-js";
import type * as shutdown from "@conclave/client/shutdown";
import type * as web_locks from "@conclave/client/web-locks";
import type * as server from "@conclave/server";
import type * as testing from "@conclave/testing";
import type * as cluster from "@conclave/testing/cluster";

export declare class ConfigError extends Error {
    readonly name = "ConfigError";
    readonly setting: string;
    readonly problem: string;
    constructor(setting: string, problem: string);
}
export declare class DataDirectoryError extends Error {
    readonly name = "DataDirectoryError";
    readonly code: server.DataDirectoryErrorCode;
    constructor(code: server.DataDirectoryErrorCode, message: string, options?: ErrorOptions);
}
export type DataDirectoryErrorCode = "FOREIGN" | "ETCD_DATA" | "UNWRITABLE" | "EXPOSED" | "LOCKED" | "NEWER_FORMAT" | "OTHER_CLUSTER" | "OTHER_MEMBER" | "DAMAGED";
export type LogLevel = (typeof logLevels)[number];
export interface Logger {
    debug: (message: string, fields?: LogFields) => void;
    info: (message: string, fields?: LogFields) => void;
    warn: (message: string, fields?: LogFields) => void;
    error: (message: string, fields?: LogFields) => void;
    fatal: (message: string, fields?: LogFields) => void;
    with: (fields: LogFields) => server.Logger;
    isEnabled: (level: server.LogLevel) => boolean;
}
export interface RunningServer extends AsyncDisposable {
    readonly clientUrls: readonly string[];
    readonly peerUrls: readonly string[];
    readonly failed: Promise<Error>;
    close: () => Promise<void>;
}
export interface ServerOptions {
    readonly name?: string | undefined;
    readonly dataDirectory?: string | {
        readonly inMemory: true;
    } | undefined;
    readonly listenClientUrls?: readonly string[] | undefined;
    readonly certFile?: string | undefined;
    readonly keyFile?: string | undefined;
    readonly trustedCaFile?: string | undefined;
    readonly clientCertAuth?: boolean | undefined;
    readonly advertiseClientUrls?: readonly string[] | undefined;
    readonly listenPeerUrls?: readonly string[] | undefined;
    readonly initialAdvertisePeerUrls?: readonly string[] | undefined;
    readonly initialCluster?: string | undefined;
    readonly initialClusterState?: "new" | "existing" | undefined;
    readonly initialClusterToken?: string | undefined;
    readonly heartbeatIntervalMs?: number | undefined;
    readonly electionTimeoutMs?: number | undefined;
    readonly preVote?: boolean | undefined;
    readonly strictReconfigCheck?: boolean | undefined;
    readonly snapshotCount?: number | undefined;
    readonly quotaBackendBytes?: number | undefined;
    readonly maxTxnOps?: number | undefined;
    readonly maxRequestBytes?: number | undefined;
    readonly maxConcurrentStreams?: number | undefined;
    readonly grpcKeepaliveMinTimeMs?: number | undefined;
    readonly grpcKeepaliveIntervalMs?: number | undefined;
    readonly grpcKeepaliveTimeoutMs?: number | undefined;
    readonly watchProgressNotifyIntervalMs?: number | undefined;
    readonly allowedHosts?: readonly string[] | undefined;
    readonly emulateVersion?: string | undefined;
    readonly logLevel?: server.LogLevel | undefined;
    readonly logFormat?: LogFormat | undefined;
}
export interface ServerServices {
    readonly logger?: server.Logger;
}
export declare const silentLogger: server.Logger;
export declare function startServer(options?: server.ServerOptions, services?: server.ServerServices): Promise<server.RunningServer>;
declare const logLevels: readonly [
    "debug",
    "info",
    "warn",
    "error",
    "panic",
    "fatal"
];
type LogFields = Readonly<Record<string, LogFieldValue | undefined>>;
type LogFormat = (typeof logFormats)[number];
type LogFieldValue = string | number | bigint | boolean | null | Error | readonly string[];
declare const logFormats: readonly [
    "console",
    "json"
];
export {};
