import type { LogFormat, LogLevel } from "../observe/logger.ts";
import type { ProviderSettings, TokenSettings } from "./auth-settings.ts";
import type { InitialMember } from "./initial-cluster.ts";
import type { EndpointUrl, EtcdVersion } from "./values.ts";

/**
 * What a caller may set; whatever is left out gets its default. `conclave serve` fills this from flags
 * and environment, `startServer()` takes it as it is; both go through `resolveServerConfig`.
 */
export interface ServerOptions {
  /** Human-readable name of this member, unique in its cluster. Default "default". */
  readonly name?: string | undefined;
  /**
   * Where everything durable lives, or `{ inMemory: true }` for a member that forgets when it stops.
   * Default: `conclave.data`, or `NAME.conclave.data` for a member with a name of its own.
   */
  readonly dataDirectory?: string | { readonly inMemory: true } | undefined;
  /** A directory for the log alone, on a faster disk say. Default: within the data directory. */
  readonly walDirectory?: string | undefined;
  /** Default `http://127.0.0.1:2379`. Port 0 takes a free port. */
  readonly listenClientUrls?: readonly string[] | undefined;
  /** URLs for HTTP alone; `listenClientUrls` then serve gRPC alone. Default: both are served there. */
  readonly listenClientHttpUrls?: readonly string[] | undefined;
  /** Certificate, and those between it and its authority, for client URLs with `https`. PEM file, read at the start. */
  readonly certFile?: string | undefined;
  /** Its key. PEM file. */
  readonly keyFile?: string | undefined;
  /** Authorities whose clients may connect over TLS; once set, all others may not. PEM file. */
  readonly trustedCaFile?: string | undefined;
  /** Clients have to show a certificate, as `trustedCaFile` demands by itself. True without that file is refused. */
  readonly clientCertAuth?: boolean | undefined;
  /** Whether the common name of a client certificate identifies a user. Default true. */
  readonly clientCertIdentity?: boolean | undefined;
  /** Revocation list (CRL) for client certificates. PEM or DER file; read again when it changes. */
  readonly clientCrlFile?: string | undefined;
  /** Common names accepted in client certificates. Default: any. */
  readonly clientCertAllowedCns?: readonly string[] | undefined;
  /** Host names accepted in client certificates. Default: any. */
  readonly clientCertAllowedHostnames?: readonly string[] | undefined;
  /** Certificate that this member shows to the others, for peer URLs with `https`. PEM file. */
  readonly peerCertFile?: string | undefined;
  /** Its key. PEM file. */
  readonly peerKeyFile?: string | undefined;
  /** Certificate that this member shows to members that it connects to. PEM file. Default: `peerCertFile`. */
  readonly peerClientCertFile?: string | undefined;
  /** Its key. PEM file. */
  readonly peerClientKeyFile?: string | undefined;
  /** Authorities that the other members have to be from. PEM file. Default: the system's, and members need not show a certificate. */
  readonly peerTrustedCaFile?: string | undefined;
  /** Members have to show a certificate, as `peerTrustedCaFile` demands by itself. True without that file is refused. */
  readonly peerClientCertAuth?: boolean | undefined;
  /** Revocation list (CRL) for member certificates. PEM or DER file; read again when it changes. */
  readonly peerCrlFile?: string | undefined;
  /** Common names accepted in member certificates. Default: any. */
  readonly peerCertAllowedCns?: readonly string[] | undefined;
  /** Host names accepted in member certificates. Default: any. */
  readonly peerCertAllowedHostnames?: readonly string[] | undefined;
  /** Serve client URLs with `https` without `certFile`: with a certificate that nobody vouches for, so clients cannot tell who answers. */
  readonly autoTls?: boolean | undefined;
  /** The same between members: what they say is encrypted, and whoever reaches the port can take part. All have to set it. */
  readonly peerAutoTls?: boolean | undefined;
  /** Oldest version of TLS for clients and members. Default "TLS1.2". */
  readonly tlsMinVersion?: "TLS1.2" | "TLS1.3" | undefined;
  /** Newest version of TLS for clients and members. Default: the newest there is. */
  readonly tlsMaxVersion?: "TLS1.2" | "TLS1.3" | undefined;
  /** Cipher suites for TLS 1.2, as Go or as OpenSSL names them. Default: Node's. */
  readonly cipherSuites?: readonly string[] | undefined;
  /** Default: the client URLs listened on. */
  readonly advertiseClientUrls?: readonly string[] | undefined;
  /** Default `http://127.0.0.1:2380`. Port 0 takes a free port. */
  readonly listenPeerUrls?: readonly string[] | undefined;
  /** Default: the URLs of `listenPeerUrls`. */
  readonly initialAdvertisePeerUrls?: readonly string[] | undefined;
  /** Where health and metrics are told, and nothing else: in addition to the client URLs. Default: nowhere. */
  readonly listenMetricsUrls?: readonly string[] | undefined;
  /** `name=url,name=url,…` of every member of a new cluster. Default: this member alone. */
  readonly initialCluster?: string | undefined;
  /** "existing" joins a cluster that already runs. Default "new". */
  readonly initialClusterState?: "new" | "existing" | undefined;
  /**
   * Domain whose DNS has the members of a new cluster, as SRV records of `_etcd-server-ssl._tcp` and `_etcd-server._tcp`; in place of
   * `initialCluster`. The records have to be complete before the first member starts. Default: none.
   */
  readonly discoverySrv?: string | undefined;
  /** Tells clusters of one domain apart: the records are those of `_etcd-server-NAME._tcp`. Default: none. */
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
  /** Goes on without the other members, which are lost for good; done once for a data directory. Default false. */
  readonly forceNewCluster?: boolean | undefined;
  /** Maximum number of learners in the cluster. Default 1. */
  readonly maxLearners?: number | undefined;
  /** Number of applied entries between snapshots. Default 10 000. */
  readonly snapshotCount?: number | undefined;
  /** A backup is written to `snapshotDirectory` so often. Milliseconds. Default: 0, which is never, and a day with `snapshotIncrementsMs`. */
  readonly snapshotScheduleMs?: number | undefined;
  /** Between these backups, what came since the last one is written so often. Milliseconds. 0, the default: never. */
  readonly snapshotIncrementsMs?: number | undefined;
  /** Directory for scheduled backups; use a different disk from the data directory. */
  readonly snapshotDirectory?: string | undefined;
  /** Scheduled backups that are kept, with the increments that go on from them. Default 7. */
  readonly snapshotKeep?: number | undefined;
  /** Size of the key space in bytes. 0 is the default of 2 GiB, a negative number means no limit. */
  readonly quotaBackendBytes?: number | undefined;
  /** What `autoCompactionRetention` counts: time or revisions. Default "periodic", which is time. */
  readonly autoCompactionMode?: "periodic" | "revision" | undefined;
  /**
   * How much history automatic compactions leave: a duration such as "30m" or "8h", a number of hours, or in mode "revision" a number of
   * revisions; "0" is all of it. Default: as much as there is room for.
   */
  readonly autoCompactionRetention?: string | undefined;
  /** Maximum number of operations in a transaction. Default 128. */
  readonly maxTxnOps?: number | undefined;
  /** Bytes of one request as it enters the log. Default 1.5 MiB. */
  readonly maxRequestBytes?: number | undefined;
  /** Maximum number of keys that one request deletes, and of keys on one lease. Default 200,000. */
  readonly maxRequestKeys?: number | undefined;
  /** Maximum size of the response to a range, a transaction or a delete. Bytes. Default 2^31 - 1, as in etcd. */
  readonly maxResponseBytes?: number | undefined;
  /** Maximum size of a range that is sorted by value, and of one revision's events for a watcher. Bytes. Default 128 MiB. */
  readonly maxBufferBytes?: number | undefined;
  /** Maximum number of concurrent calls on a client connection. Default 2^32 - 1, as in etcd. */
  readonly maxConcurrentStreams?: number | undefined;
  /** A client that pings more often than this is sent away. Milliseconds. Default 5000. */
  readonly grpcKeepaliveMinTimeMs?: number | undefined;
  /** Quiet time after which the server pings a client; 0 never. Milliseconds. Default 2 hours. */
  readonly grpcKeepaliveIntervalMs?: number | undefined;
  /** Time in which the client must answer that ping; 0 is no limit. Milliseconds. Default 20 000. */
  readonly grpcKeepaliveTimeoutMs?: number | undefined;
  /** Quiet time after which a watch that asked for it is told how far it is. Default 10 minutes. */
  readonly watchProgressNotifyIntervalMs?: number | undefined;
  /** Names besides loopback and the advertised ones that plain HTTP may be asked for; "*" is any. */
  readonly allowedHosts?: readonly string[] | undefined;
  /** Whether there is an HTTP API, in JSON and text, besides gRPC. Default true. */
  readonly enableGrpcGateway?: boolean | undefined;
  /** Origins of web pages that may use the HTTP API, such as "https://console.example"; "*" is any. Default: same origin only. */
  readonly corsOrigins?: readonly string[] | undefined;
  /**
   * Tokens that users get for their password: "simple", or signed ones, which outlive a restart, such as
   * "jwt,sign-method=RS256,priv-key=FILE,pub-key=FILE,ttl=10m". The same on all members. Default "simple".
   */
  readonly authToken?: string | undefined;
  /**
   * Also accept the tokens of an identity provider: the file or `https` URL of its keys, then options, such as
   * "https://id.example/jwks.json,issuer=https://id.example,audience=conclave". The option `claim`, by default `sub`, names the user.
   */
  readonly authJwks?: string | undefined;
  /** A simple token ends when it was not used for so long. Seconds. Default 300. */
  readonly authTokenTtlSeconds?: number | undefined;
  /** What a password costs to check, as a power of two. Default 10. */
  readonly bcryptCost?: number | undefined;
  /** A file that gets a line for each write and each refusal: who, from where, what. Default: none. */
  readonly auditLog?: string | undefined;
  /** The etcd version reported to clients. Default "3.6.14". */
  readonly emulateVersion?: string | undefined;
  /** Default "info". */
  readonly logLevel?: LogLevel | undefined;
  /** Default: text for a terminal, JSON lines otherwise. */
  readonly logFormat?: LogFormat | undefined;
  /**
   * Where the log goes: "stderr", "stdout", "systemd/journal", or files. Default: `["stderr"]` for `conclave serve`; a member within
   * another program is silent.
   */
  readonly logOutputs?: readonly string[] | undefined;
  /** Begin a new log file when one is full. Default false. */
  readonly logRotation?: boolean | undefined;
  /** When that is, as etcd writes it: JSON with `maxsize` in MB, `maxage` in days, `maxbackups`, `localtime` and `compress`. */
  readonly logRotationConfig?: string | undefined;
  /** A request that takes longer is logged. Milliseconds. Default 100. */
  readonly warningApplyDurationMs?: number | undefined;
}

/** Where a member keeps its state. */
export type StorageLocation =
  /** `walPath` is null if the log has no directory of its own. */
  | { readonly kind: "directory"; readonly path: string; readonly walPath: string | null }
  | { readonly kind: "memory" };

export type TlsVersion = "TLSv1.2" | "TLSv1.3";

/** What serving TLS takes; files in PEM. */
export interface TlsSettings {
  /** Whom it is shown to: for messages about the files. */
  readonly to: "clients" | "peers" | "dialled-peers";
  /** Null: a certificate is made at each start, which nobody vouches for. */
  readonly own: { readonly certFile: string; readonly keyFile: string } | null;
  /** Null: clients need no certificate. */
  readonly trustedCaFile: string | null;
  /** Certificates that were taken back; null: none. */
  readonly crlFile: string | null;
  /** Common names, of which a certificate has to have one; empty: any. */
  readonly allowedNames: readonly string[];
  /** Host names, for one of which a certificate has to be; empty: any. */
  readonly allowedHostnames: readonly string[];
  /** Whether a certificate's common name identifies a user; "implied": yes, but no setting asked for it. */
  readonly identifiesUsers: "yes" | "implied" | "no";
  readonly minVersion: TlsVersion;
  /** Null: the newest. */
  readonly maxVersion: TlsVersion | null;
  /** As OpenSSL writes them; null: Node's choice. */
  readonly ciphers: string | null;
}

/** How much history automatic compactions leave. */
export type HistoryRetention =
  /** As much as there is room for. */
  | { readonly kind: "room" }
  | { readonly kind: "everything" }
  | { readonly kind: "time"; readonly ms: number }
  | { readonly kind: "revisions"; readonly count: number };

/** {@link ServerOptions} after validation: complete, parsed, and consistent with itself. */
export interface ServerConfig {
  readonly name: string;
  readonly storage: StorageLocation;
  readonly listenClientUrls: readonly EndpointUrl[];
  /** Null if this member has no certificate for the others. */
  readonly peerTls: TlsSettings | null;
  /** What it shows to members that it connects to; null: the same as to those that connect to it. */
  readonly peerClientTls: TlsSettings | null;
  /** Health and metrics only. */
  readonly listenMetricsUrls: readonly EndpointUrl[];
  /** Null if neither a client URL nor one for metrics is `https`. */
  readonly clientTls: TlsSettings | null;
  /** HTTP alone; empty: it is served at the client URLs. */
  readonly listenClientHttpUrls: readonly EndpointUrl[];
  /** Port 0 stands for the port that listening will get. */
  readonly advertiseClientUrls: readonly EndpointUrl[];
  readonly listenPeerUrls: readonly EndpointUrl[];
  readonly initialAdvertisePeerUrls: readonly EndpointUrl[];
  /** Sorted by name; contains this member, at the URLs it advertises. */
  readonly initialMembers: readonly InitialMember[];
  readonly initialClusterState: "new" | "existing";
  /** Null: `initialMembers` are the members. */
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
  /** Infinity if it waits for ever. */
  readonly grpcKeepaliveTimeoutMs: number;
  readonly watchProgressNotifyIntervalMs: number;
  readonly allowedHosts: readonly string[];
  readonly enableGrpcGateway: boolean;
  readonly corsOrigins: readonly string[];
  readonly tokens: TokenSettings;
  /** Null: no provider. */
  readonly identityProvider: ProviderSettings | null;
  readonly bcryptCost: number;
  readonly auditLogFile: string | null;
  readonly emulatedVersion: EtcdVersion;
  readonly logLevel: LogLevel;
  readonly logFormat: LogFormat | null;
  readonly logOutputs: readonly string[];
  /** Null: files grow for ever. */
  readonly logRotation: LogRotation | null;
  readonly warningApplyDurationMs: number;
}

/** When a log file is full, and what happens to old ones. Infinity: no limit. */
export interface LogRotation {
  readonly sizeBytesMax: number;
  readonly ageMsMax: number;
  /** Old files that are kept. Count. */
  readonly filesMax: number;
  /** Old files are named by the time of this machine, not by UTC. */
  readonly isLocalTime: boolean;
  /** With gzip. */
  readonly isCompressed: boolean;
}

/** Where DNS has the members of a new cluster. */
export interface SrvDiscovery {
  readonly domain: string;
  /** What follows `_etcd-server` and `_etcd-server-ssl`; empty, or a hyphen and a name. */
  readonly suffix: string;
}

/** Backups that a member makes by itself. */
export interface BackupSchedule {
  readonly directory: string;
  readonly everyMs: number;
  /** Infinity: no increments. */
  readonly incrementsEveryMs: number;
  /** Count. */
  readonly keep: number;
}

/** What {@link ServerOptions} leave out. */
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
  maxTxnOps: 128,
  maxRequestKeys: 200_000,
  maxResponseBytes: 2 ** 31 - 1,
  maxBufferBytes: 128 * 1024 * 1024,
  maxRequestBytes: 1_572_864,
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
