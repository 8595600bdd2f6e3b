import { DEFAULT_REQUEST_BYTES_MAX, DEFAULT_TXN_OPS_MAX } from "@conclave/wire";
import type { LogFormat, LogLevel } from "../observe/logger.ts";
import type { ProviderSettings, TokenSettings } from "./auth-settings.ts";
import type { InitialMember } from "./initial-cluster.ts";
import type { EndpointUrl, EtcdVersion } from "./values.ts";

/**
 * The server's settings. All are optional. `conclave serve` reads them from flags and environment variables, and `startServer()` takes them
 * directly. Both apply the same validation and defaults.
 */
export interface ServerOptions {
  /** Human-readable name of this member, unique in its cluster. Default "default". */
  readonly name?: string | undefined;
  /**
   * The directory for all persistent data, or `{ inMemory: true }` to discard the data when the member stops. Default: `conclave.data`, or
   * `NAME.conclave.data` if `name` is set.
   */
  readonly dataDirectory?: string | { readonly inMemory: true } | undefined;
  /** A separate directory for the write-ahead log, for example on a faster disk. Default: inside the data directory. */
  readonly walDirectory?: string | undefined;
  /** The URLs to listen on for clients. Port 0 selects a free port. Default `http://127.0.0.1:2379`. */
  readonly listenClientUrls?: readonly string[] | undefined;
  /** Separate URLs for HTTP. If set, `listenClientUrls` serve only gRPC. Default: `listenClientUrls` serve both. */
  readonly listenClientHttpUrls?: readonly string[] | undefined;
  /**
   * Declares that everyone who can reach this member may read and delete all keys. Otherwise calls
   * from other machines need users or client certificates, and a peer URL beyond loopback needs
   * `peerTrustedCaFile`. Default false.
   */
  readonly trustNetwork?: boolean | undefined;
  /** The PEM file with the server certificate and any intermediate certificates, for `https` client URLs. */
  readonly certFile?: string | undefined;
  /** The PEM file with the private key of `certFile`. */
  readonly keyFile?: string | undefined;
  /** The PEM file with the CAs trusted for client certificates. If set, TLS clients must present a certificate issued by one of them. */
  readonly trustedCaFile?: string | undefined;
  /** Treats the common name of a client certificate as a user name. Requires `trustedCaFile`. */
  readonly clientCertAuth?: boolean | undefined;
  /** Whether the common name of a client certificate identifies a user. Default: `clientCertAuth`. */
  readonly clientCertIdentity?: boolean | undefined;
  /** Revocation list (CRL) for client certificates. PEM or DER file; read again when it changes. */
  readonly clientCrlFile?: string | undefined;
  /** Common names accepted in client certificates. Default: any. */
  readonly clientCertAllowedCns?: readonly string[] | undefined;
  /** Host names accepted in client certificates. Default: any. */
  readonly clientCertAllowedHostnames?: readonly string[] | undefined;
  /** The PEM file with the certificate that this member presents to other members, for `https` peer URLs. */
  readonly peerCertFile?: string | undefined;
  /** The PEM file with the private key of `peerCertFile`. */
  readonly peerKeyFile?: string | undefined;
  /** The PEM file with the certificate that this member presents on outgoing peer connections. Default: `peerCertFile`. */
  readonly peerClientCertFile?: string | undefined;
  /** The PEM file with the private key of `peerClientCertFile`. */
  readonly peerClientKeyFile?: string | undefined;
  /** The PEM file with the CAs trusted for member certificates. Default: the system's CAs, and connecting members need no certificate. */
  readonly peerTrustedCaFile?: string | undefined;
  /** Requires certificates from connecting members. Implied by `peerTrustedCaFile`, and an error without it. */
  readonly peerClientCertAuth?: boolean | undefined;
  /** Revocation list (CRL) for member certificates. PEM or DER file; read again when it changes. */
  readonly peerCrlFile?: string | undefined;
  /** Common names accepted in member certificates. Default: any. */
  readonly peerCertAllowedCns?: readonly string[] | undefined;
  /** Host names accepted in member certificates. Default: any. */
  readonly peerCertAllowedHostnames?: readonly string[] | undefined;
  /** Serves `https` client URLs with a self-signed certificate instead of `certFile`. Clients cannot verify the server's identity. */
  readonly autoTls?: boolean | undefined;
  /**
   * Uses self-signed certificates between members. Traffic is encrypted, but anyone who can reach the port can act as a member. Must be set on
   * all members.
   */
  readonly peerAutoTls?: boolean | undefined;
  /** The minimum TLS version for clients and members. Default "TLS1.2". */
  readonly tlsMinVersion?: "TLS1.2" | "TLS1.3" | undefined;
  /** The maximum TLS version for clients and members. Default: the highest supported version. */
  readonly tlsMaxVersion?: "TLS1.2" | "TLS1.3" | undefined;
  /** The cipher suites for TLS 1.2, by their Go or OpenSSL names. Default: those of Node.js. */
  readonly cipherSuites?: readonly string[] | undefined;
  /** The client URLs that this member advertises. Default: the client URLs that it listens on. */
  readonly advertiseClientUrls?: readonly string[] | undefined;
  /** The URLs to listen on for other members. Port 0 selects a free port. Default `http://127.0.0.1:2380`. */
  readonly listenPeerUrls?: readonly string[] | undefined;
  /** The peer URLs that this member advertises to the cluster. Default: `listenPeerUrls`. */
  readonly initialAdvertisePeerUrls?: readonly string[] | undefined;
  /** Additional URLs that serve only health checks and metrics. Default: none. */
  readonly listenMetricsUrls?: readonly string[] | undefined;
  /** The members of a new cluster, as `name=url,name=url,…`. Default: only this member. */
  readonly initialCluster?: string | undefined;
  /** "new" creates a cluster, and "existing" joins a running one. Default "new". */
  readonly initialClusterState?: "new" | "existing" | undefined;
  /**
   * The domain whose `_etcd-server-ssl._tcp` and `_etcd-server._tcp` SRV records list the members of a new cluster. Replaces `initialCluster`.
   * The records must be complete before the first member starts. Default: none.
   */
  readonly discoverySrv?: string | undefined;
  /** Distinguishes several clusters in one domain, by using the records of `_etcd-server-NAME._tcp`. Default: none. */
  readonly discoverySrvName?: string | undefined;
  /**
   * If this member lost its data, its cluster removes it and adds it again as a new member. Otherwise the cluster refuses it until an
   * operator has done that. Default false.
   */
  readonly rejoinWithoutData?: boolean | undefined;
  /** Token of a new cluster; distinguishes clusters that were formed from the same URLs. Default "etcd-cluster". */
  readonly initialClusterToken?: string | undefined;
  /** Milliseconds between a leader's heartbeats. Default 100. */
  readonly heartbeatIntervalMs?: number | undefined;
  /** Milliseconds without a leader before an election. Default 1000. */
  readonly electionTimeoutMs?: number | undefined;
  /** Ask for votes in advance (pre-vote), so that a partitioned member does not disrupt the leader. Default true. */
  readonly preVote?: boolean | undefined;
  /** Refuse membership changes that would lose the quorum. Default true. */
  readonly strictReconfigCheck?: boolean | undefined;
  /** Forms a new cluster from this member alone, after the others are permanently lost. Applied once per data directory. Default false. */
  readonly forceNewCluster?: boolean | undefined;
  /** Maximum number of learners in the cluster. Default 1. */
  readonly maxLearners?: number | undefined;
  /** Maximum number of applied entries between two compactions of the Raft log. Default 10 000. */
  readonly snapshotCount?: number | undefined;
  /** The interval between backups to `snapshotDirectory`, in milliseconds. Default: 0 (disabled), or one day if `snapshotIncrementsMs` is set. */
  readonly snapshotScheduleMs?: number | undefined;
  /** The interval between incremental backups, in milliseconds. Default: 0 (disabled). */
  readonly snapshotIncrementsMs?: number | undefined;
  /** Directory for scheduled backups; use a different disk from the data directory. */
  readonly snapshotDirectory?: string | undefined;
  /** The number of scheduled backups to keep, each with its incremental backups. Default 7. */
  readonly snapshotKeep?: number | undefined;
  /** An rclone destination, such as "remote:bucket/path", to which scheduled backups are copied. Requires `rclone` on the `PATH`. */
  readonly snapshotCopyTo?: string | undefined;
  /** The storage quota in bytes. 0 selects the default of 2 GiB, and a negative number disables the quota. */
  readonly quotaBackendBytes?: number | undefined;
  /**
   * The memory for the index of keys, history and leases, in bytes. Writes are refused while it is
   * full. Default 0: a quarter of the memory.
   */
  readonly maxIndexBytes?: number | undefined;
  /** Whether `autoCompactionRetention` is a time ("periodic") or a number of revisions ("revision"). Default "periodic". */
  readonly autoCompactionMode?: "periodic" | "revision" | undefined;
  /**
   * How much history automatic compaction keeps: a duration such as "30m" or "8h", a number of hours, or a number of revisions in "revision"
   * mode. "0" keeps all history. Default: as much as space allows.
   */
  readonly autoCompactionRetention?: string | undefined;
  /** Maximum number of operations in a transaction. Default 128. */
  readonly maxTxnOps?: number | undefined;
  /** Maximum size of a request as written to the log, in bytes. Default 1.5 MiB. */
  readonly maxRequestBytes?: number | undefined;
  /** Maximum number of keys that one request deletes, and of keys on one lease. Default 0: one for every 5 KiB of memory. */
  readonly maxRequestKeys?: number | undefined;
  /** Maximum size of the response to a range, put, delete or transaction, in bytes. Default 2^31 - 1, as in etcd. */
  readonly maxResponseBytes?: number | undefined;
  /** Maximum size of a range that is sorted by value, and of one revision's events for a watcher, in bytes. Default 0: a sixteenth of the memory, and at most a quarter of V8's heap limit. */
  readonly maxBufferBytes?: number | undefined;
  /** Maximum number of concurrent calls on a client connection. Default 2^32 - 1, as in etcd. */
  readonly maxConcurrentStreams?: number | undefined;
  /** The minimum interval between a client's pings, in milliseconds. Clients that ping more often are disconnected. Default 5000. */
  readonly grpcKeepaliveMinTimeMs?: number | undefined;
  /** The idle time after which the server pings a client, in milliseconds. 0 disables pings. Default 2 hours. */
  readonly grpcKeepaliveIntervalMs?: number | undefined;
  /** The time that a client has to respond to a ping, in milliseconds. 0 means no limit. Default 20 000. */
  readonly grpcKeepaliveTimeoutMs?: number | undefined;
  /** The idle time after which a watch that requested progress notifications receives one, in milliseconds. Default 10 minutes. */
  readonly watchProgressNotifyIntervalMs?: number | undefined;
  /** The host names accepted in plain HTTP requests, in addition to loopback and the advertised names. "*" accepts any. */
  readonly allowedHosts?: readonly string[] | undefined;
  /** Whether to serve the HTTP API (JSON and text) in addition to gRPC. Default true. */
  readonly enableGrpcGateway?: boolean | undefined;
  /** Origins of web pages that may use the HTTP API, such as "https://console.example"; "*" is any. Default: same origin only. */
  readonly corsOrigins?: readonly string[] | undefined;
  /**
   * The type of token issued after password authentication: "simple", or signed tokens, such as
   * "jwt,sign-method=RS256,priv-key=FILE,pub-key=FILE,ttl=10m". Must be the same on all members. Default "simple".
   */
  readonly authToken?: string | undefined;
  /**
   * Also accept the tokens of an identity provider: the file or `https` URL of its keys, then options, such as
   * "https://id.example/jwks.json,issuer=https://id.example,audience=conclave". The option `claim`, by default `sub`, names the user.
   */
  readonly authJwks?: string | undefined;
  /** A file with the users of a new cluster, which then requires authentication from its first request. Ignored once the cluster has had a user. */
  readonly initialUsers?: string | undefined;
  /** The idle time after which a simple token expires, in seconds. Default 300. */
  readonly authTokenTtlSeconds?: number | undefined;
  /** The bcrypt cost factor for password hashes. Each increment doubles the work. Default 10. */
  readonly bcryptCost?: number | undefined;
  /** The path of the audit log, which records the user, address and operation of each write and each denied request. Default: none. */
  readonly auditLog?: string | undefined;
  /** The etcd version reported to clients. Default "3.6.14". */
  readonly emulateVersion?: string | undefined;
  /** The minimum severity to log. Default "info". */
  readonly logLevel?: LogLevel | undefined;
  /** The log format. Default: text on a terminal, and JSON lines otherwise. */
  readonly logFormat?: LogFormat | undefined;
  /**
   * The log destinations: "stderr", "stdout", "systemd/journal", or file paths. Default: `["stderr"]` for `conclave serve`, and none for an
   * embedded server.
   */
  readonly logOutputs?: readonly string[] | undefined;
  /** Rotates the log file and the audit log when they reach their size limit. Default false. */
  readonly logRotation?: boolean | undefined;
  /** The rotation settings in etcd's JSON format: `maxsize` in MB, `maxage` in days, `maxbackups`, `localtime` and `compress`. */
  readonly logRotationConfig?: string | undefined;
  /** Requests that take longer than this many milliseconds are logged. Default 100. */
  readonly warningApplyDurationMs?: number | undefined;
}

/** Where a member keeps its state. */
export type StorageLocation =
  /** `walPath` is null if the log has no directory of its own. */
  | { readonly kind: "directory"; readonly path: string; readonly walPath: string | null }
  | { readonly kind: "memory" };

export type TlsVersion = "TLSv1.2" | "TLSv1.3";

/** The TLS settings of a listener. Files are in PEM format. */
export interface TlsSettings {
  /** The side that the certificate is presented to, for error messages. */
  readonly to: "clients" | "peers" | "dialled-peers";
  /** If null, a self-signed certificate is generated at each start. */
  readonly own: { readonly certFile: string; readonly keyFile: string } | null;
  /** Whether the member presents this certificate when it connects to members that verify it. */
  readonly needsClientAuth: boolean;
  /** Null: clients need no certificate. */
  readonly trustedCaFile: string | null;
  /** The certificate revocation list, or null. */
  readonly crlFile: string | null;
  /** The accepted common names. Empty accepts any. */
  readonly allowedNames: readonly string[];
  /** The accepted host names. Empty accepts any. */
  readonly allowedHostnames: readonly string[];
  /** Whether a certificate's common name identifies a user. */
  readonly identifiesUsers: boolean;
  readonly minVersion: TlsVersion;
  /** Null: the newest. */
  readonly maxVersion: TlsVersion | null;
  /** The cipher list in OpenSSL format, or null for the default of Node.js. */
  readonly ciphers: string | null;
}

/** How much history automatic compaction keeps. */
export type HistoryRetention =
  /** As much as space allows. */
  | { readonly kind: "room" }
  | { readonly kind: "everything" }
  | { readonly kind: "time"; readonly ms: number }
  | { readonly kind: "revisions"; readonly count: number };

/** {@link ServerOptions} after validation: complete, parsed, and consistent with itself. */
export interface ServerConfig {
  readonly name: string;
  readonly storage: StorageLocation;
  readonly listenClientUrls: readonly EndpointUrl[];
  readonly trustNetwork: boolean;
  /** Null if this member has no peer certificate. */
  readonly peerTls: TlsSettings | null;
  /** The settings for outgoing peer connections, or null to use those for incoming ones. */
  readonly peerClientTls: TlsSettings | null;
  /** Health and metrics only. */
  readonly listenMetricsUrls: readonly EndpointUrl[];
  /** Null if no client or metrics URL is `https`. */
  readonly clientTls: TlsSettings | null;
  /** HTTP only. If empty, the client URLs serve HTTP. */
  readonly listenClientHttpUrls: readonly EndpointUrl[];
  /** Port 0 stands for the port that the listener binds. */
  readonly advertiseClientUrls: readonly EndpointUrl[];
  readonly listenPeerUrls: readonly EndpointUrl[];
  readonly initialAdvertisePeerUrls: readonly EndpointUrl[];
  /** Sorted by name; contains this member, at the URLs it advertises. */
  readonly initialMembers: readonly InitialMember[];
  readonly initialClusterState: "new" | "existing";
  /** If null, `initialMembers` lists the members. */
  readonly discovery: SrvDiscovery | null;
  readonly rejoinWithoutData: boolean;
  readonly initialClusterToken: string;
  readonly heartbeatIntervalMs: number;
  readonly electionTimeoutMs: number;
  readonly preVote: boolean;
  readonly strictReconfigCheck: boolean;
  readonly forceNewCluster: boolean;
  readonly maxLearners: number;
  readonly snapshotCount: number;
  /** Null: no backups are scheduled. */
  readonly backupSchedule: BackupSchedule | null;
  /** Infinity if there is no limit. */
  readonly quotaBackendBytes: number;
  /** Infinity if it follows from the memory. */
  readonly maxIndexBytes: number;
  readonly historyRetention: HistoryRetention;
  readonly maxTxnOps: number;
  readonly maxRequestKeys: number;
  readonly maxResponseBytes: number;
  readonly maxBufferBytes: number;
  readonly maxRequestBytes: number;
  readonly maxConcurrentStreams: number;
  readonly grpcKeepaliveMinTimeMs: number;
  /** Infinity if the server never pings. */
  readonly grpcKeepaliveIntervalMs: number;
  /** Infinity if there is no limit. */
  readonly grpcKeepaliveTimeoutMs: number;
  readonly watchProgressNotifyIntervalMs: number;
  readonly allowedHosts: readonly string[];
  readonly enableGrpcGateway: boolean;
  readonly corsOrigins: readonly string[];
  readonly tokens: TokenSettings;
  /** Null: no provider. */
  readonly identityProvider: ProviderSettings | null;
  readonly initialUsersFile: string | null;
  readonly bcryptCost: number;
  readonly auditLogFile: string | null;
  readonly emulatedVersion: EtcdVersion;
  readonly logLevel: LogLevel;
  readonly logFormat: LogFormat | null;
  readonly logOutputs: readonly string[];
  /** Null if log files are not rotated. */
  readonly logRotation: LogRotation | null;
  readonly warningApplyDurationMs: number;
}

/** The limits for log files and their retention. Infinity means no limit. */
export interface LogRotation {
  readonly sizeBytesMax: number;
  readonly ageMsMax: number;
  /** The number of rotated files to keep. */
  readonly filesMax: number;
  /** Whether rotated files are named in local time rather than UTC. */
  readonly isLocalTime: boolean;
  /** Whether rotated files are compressed with gzip. */
  readonly isCompressed: boolean;
}

/** The DNS records that list the members of a new cluster. */
export interface SrvDiscovery {
  readonly domain: string;
  /** What follows `_etcd-server` and `_etcd-server-ssl`; empty, or a hyphen and a name. */
  readonly suffix: string;
}

/** The schedule of automatic backups. */
export interface BackupSchedule {
  readonly directory: string;
  readonly everyMs: number;
  /** Infinity: no increments. */
  readonly incrementsEveryMs: number;
  /** The number of backups to keep. */
  readonly keep: number;
  /** An rclone destination, or null. */
  readonly copyTo: string | null;
}

/** The defaults for {@link ServerOptions}. */
export const serverDefaults = {
  name: "default",
  listenClientUrls: ["http://127.0.0.1:2379"],
  listenPeerUrls: ["http://127.0.0.1:2380"],
  initialClusterToken: "etcd-cluster",
  heartbeatIntervalMs: 100,
  electionTimeoutMs: 1000,
  maxLearners: 1,
  snapshotCount: 10_000,
  snapshotScheduleMs: 0,
  snapshotIncrementsMs: 0,
  snapshotKeep: 7,
  quotaBackendBytes: 2 * 1024 ** 3,
  maxIndexBytes: 0,
  maxTxnOps: DEFAULT_TXN_OPS_MAX,
  maxRequestKeys: 0,
  maxResponseBytes: 2 ** 31 - 1,
  maxBufferBytes: 0,
  maxRequestBytes: DEFAULT_REQUEST_BYTES_MAX,
  maxConcurrentStreams: 2 ** 32 - 1,
  grpcKeepaliveMinTimeMs: 5_000,
  grpcKeepaliveIntervalMs: 7_200_000,
  grpcKeepaliveTimeoutMs: 20_000,
  watchProgressNotifyIntervalMs: 600_000,
  authToken: "simple",
  authTokenTtlSeconds: 300,
  bcryptCost: 10,
  emulateVersion: "3.6.14",
  logLevel: "info",
  logRotationConfig:
    '{"maxsize": 100, "maxage": 0, "maxbackups": 0, "localtime": false, "compress": false}',
  warningApplyDurationMs: 100,
} as const satisfies ServerOptions;
