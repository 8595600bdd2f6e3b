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

export declare class ConfigError extends Error {
    readonly name = "ConfigError";
    readonly setting: string;
    readonly problem: string;
    readonly others: readonly server.ConfigError[];
    constructor(setting: string, problem: string, others?: readonly server.ConfigError[]);
    static of: ([first, ...others]: readonly server.ConfigError[]) => server.ConfigError;
}
export declare class DataDirectoryError extends Error {
    readonly name = "DataDirectoryError";
    readonly code: server.DataDirectoryErrorCode;
    constructor(code: server.DataDirectoryErrorCode, message: string, options?: ErrorOptions);
}
export type DataDirectoryErrorCode = "FOREIGN" | "ETCD_DATA" | "UNWRITABLE" | "EXPOSED" | "LOCKED" | "NEWER_FORMAT" | "OTHER_CLUSTER" | "OTHER_MEMBER" | "DAMAGED";
export type LogFormat = (typeof logFormats)[number];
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
    readonly metricsUrls: readonly string[];
    readonly clientHttpUrls: readonly string[];
    readonly ready: Promise<void>;
    readonly failed: Promise<Error>;
    close: () => Promise<void>;
}
export interface ServerOptions {
    readonly name?: string | undefined;
    readonly dataDirectory?: string | {
        readonly inMemory: true;
    } | undefined;
    readonly walDirectory?: string | undefined;
    readonly listenClientUrls?: readonly string[] | undefined;
    readonly listenClientHttpUrls?: readonly string[] | undefined;
    readonly certFile?: string | undefined;
    readonly keyFile?: string | undefined;
    readonly trustedCaFile?: string | undefined;
    readonly clientCertAuth?: boolean | undefined;
    readonly clientCertIdentity?: boolean | undefined;
    readonly clientCrlFile?: string | undefined;
    readonly clientCertAllowedCns?: readonly string[] | undefined;
    readonly clientCertAllowedHostnames?: readonly string[] | undefined;
    readonly peerCertFile?: string | undefined;
    readonly peerKeyFile?: string | undefined;
    readonly peerClientCertFile?: string | undefined;
    readonly peerClientKeyFile?: string | undefined;
    readonly peerTrustedCaFile?: string | undefined;
    readonly peerClientCertAuth?: boolean | undefined;
    readonly peerCrlFile?: string | undefined;
    readonly peerCertAllowedCns?: readonly string[] | undefined;
    readonly peerCertAllowedHostnames?: readonly string[] | undefined;
    readonly autoTls?: boolean | undefined;
    readonly peerAutoTls?: boolean | undefined;
    readonly tlsMinVersion?: "TLS1.2" | "TLS1.3" | undefined;
    readonly tlsMaxVersion?: "TLS1.2" | "TLS1.3" | undefined;
    readonly cipherSuites?: readonly string[] | undefined;
    readonly advertiseClientUrls?: readonly string[] | undefined;
    readonly listenPeerUrls?: readonly string[] | undefined;
    readonly initialAdvertisePeerUrls?: readonly string[] | undefined;
    readonly listenMetricsUrls?: readonly string[] | undefined;
    readonly initialCluster?: string | undefined;
    readonly initialClusterState?: "new" | "existing" | undefined;
    readonly discoverySrv?: string | undefined;
    readonly discoverySrvName?: string | undefined;
    readonly rejoinWithoutData?: boolean | undefined;
    readonly initialRevisionFromClock?: boolean | undefined;
    readonly initialClusterToken?: string | undefined;
    readonly heartbeatIntervalMs?: number | undefined;
    readonly electionTimeoutMs?: number | undefined;
    readonly preVote?: boolean | undefined;
    readonly strictReconfigCheck?: boolean | undefined;
    readonly forceNewCluster?: boolean | undefined;
    readonly maxLearners?: number | undefined;
    readonly snapshotCount?: number | undefined;
    readonly snapshotScheduleMs?: number | undefined;
    readonly snapshotIncrementsMs?: number | undefined;
    readonly snapshotDirectory?: string | undefined;
    readonly snapshotKeep?: number | undefined;
    readonly snapshotCopyTo?: string | undefined;
    readonly refuseEmptyCluster?: boolean | undefined;
    readonly quotaBackendBytes?: number | undefined;
    readonly autoCompactionMode?: "periodic" | "revision" | undefined;
    readonly autoCompactionRetention?: string | undefined;
    readonly maxTxnOps?: number | undefined;
    readonly maxRequestBytes?: number | undefined;
    readonly maxRequestKeys?: number | undefined;
    readonly maxResponseBytes?: number | undefined;
    readonly maxBufferBytes?: number | undefined;
    readonly maxConcurrentStreams?: number | undefined;
    readonly grpcKeepaliveMinTimeMs?: number | undefined;
    readonly grpcKeepaliveIntervalMs?: number | undefined;
    readonly grpcKeepaliveTimeoutMs?: number | undefined;
    readonly watchProgressNotifyIntervalMs?: number | undefined;
    readonly allowedHosts?: readonly string[] | undefined;
    readonly enableGrpcGateway?: boolean | undefined;
    readonly corsOrigins?: readonly string[] | undefined;
    readonly authToken?: string | undefined;
    readonly authJwks?: string | undefined;
    readonly initialUsers?: string | undefined;
    readonly authTokenTtlSeconds?: number | undefined;
    readonly bcryptCost?: number | undefined;
    readonly auditLog?: string | undefined;
    readonly emulateVersion?: string | undefined;
    readonly logLevel?: server.LogLevel | undefined;
    readonly logFormat?: server.LogFormat | undefined;
    readonly logOutputs?: readonly string[] | undefined;
    readonly logRotation?: boolean | undefined;
    readonly logRotationConfig?: string | undefined;
    readonly warningApplyDurationMs?: number | undefined;
}
export interface ServerServices {
    readonly logger?: server.Logger;
}
export declare const silentLogger: server.Logger;
export declare const startServer: {
    startServer: (options?: server.ServerOptions, services?: client.Loose<server.ServerServices>) => Promise<server.RunningServer>;
}["startServer"];
declare const logFormats: readonly [
    "console",
    "json"
];
declare const logLevels: readonly [
    "debug",
    "info",
    "warn",
    "error",
    "panic",
    "fatal"
];
type LogFields = Readonly<Record<string, LogFieldValue | undefined>>;
type LogFieldValue = string | number | bigint | boolean | null | Error | readonly string[];
export {};
