import { isLogFormat, isLogLevel, logFormats, logLevels } from "../observe/logger.ts";
import { type ServerOptions, serverDefaults } from "./options.ts";
import { parseList as list, parseDuration, parseGoInteger, parseSize } from "./typed-values.ts";
import { ConfigError } from "./values.ts";

/** One flag of `conclave serve`: etcd's name, and the setting it fills. */
export interface Flag {
  readonly name: string;
  readonly setting: keyof ServerOptions;
  readonly group: "Member" | "Cluster" | "Limits" | "Logging and HTTP";
  /** The default, as shown in the help. */
  readonly defaultText: string;
  readonly usage: string;
  /** As in Go: a switch stands alone or as --flag=value, and never takes the next argument. */
  readonly isSwitch: boolean;
  /** The value is a duration: etcd's configuration file has it in nanoseconds. */
  readonly isDuration: boolean;
  /** Parses the flag's value into its setting. @throws ConfigError */
  readonly read: (text: string) => ServerOptions;
}

type Description = readonly [defaultText: string, usage: string];

function flag<S extends keyof ServerOptions>(
  group: Flag["group"],
  name: string,
  setting: S,
  parse: (text: string, setting: S) => ServerOptions[S],
  [defaultText, usage]: Description,
): Flag {
  const read = (text: string): ServerOptions => ({ [setting]: parse(text, setting) });
  return {
    name,
    setting,
    group,
    defaultText,
    usage,
    isSwitch: parse === (boolean as unknown),
    isDuration: parse === (duration as unknown),
    read,
  };
}

function text(value: string): string {
  return value;
}

function integer(value: string, setting: string): number {
  const number = parseGoInteger(value);
  if (number !== undefined) return number;
  throw new ConfigError(setting, `must be an integer; received ${JSON.stringify(value)}`);
}

/** For the times that etcd takes as plain numbers. */
function integerIn(unit: "milliseconds" | "seconds") {
  return (value: string, setting: string): number => {
    if (parseGoInteger(value) !== undefined || parseDuration(value) === undefined) {
      return integer(value, setting);
    }
    const problem = `must be a number of ${unit} without a unit; received ${JSON.stringify(value)}`;
    throw new ConfigError(setting, problem);
  };
}

function size(value: string, setting: string): number {
  const bytes = parseGoInteger(value) ?? (/[a-z]$/i.test(value) ? parseSize(value) : undefined);
  if (bytes !== undefined) return bytes;
  throw new ConfigError(
    setting,
    `must be an integer, or a size such as 8GiB; received ${JSON.stringify(value)}`,
  );
}

function duration(value: string, setting: string): number {
  const durationMs = parseDuration(value);
  if (durationMs !== undefined) return durationMs;
  throw new ConfigError(
    setting,
    `must be a duration such as 5s or 1h30m; received ${JSON.stringify(value)}`,
  );
}

/** The spellings that Go's strconv.ParseBool takes. */
function boolean(value: string, setting: string): boolean {
  if (/^(1|t|T|TRUE|true|True)$/.test(value)) return true;
  if (/^(0|f|F|FALSE|false|False)$/.test(value)) return false;
  throw new ConfigError(setting, `must be true or false; received ${JSON.stringify(value)}`);
}

function oneOf<T extends string>(isValid: (value: string) => value is T, all: readonly T[]) {
  return (value: string, setting: string): T => {
    if (isValid(value)) return value;
    throw new ConfigError(
      setting,
      `must be one of ${all.join(", ")}; received ${JSON.stringify(value)}`,
    );
  };
}

/** Treats an empty value as unset. */
function emptyIsNone<T>(parse: (value: string, setting: string) => T) {
  return (value: string, setting: string): T | undefined =>
    value === "" ? undefined : parse(value, setting);
}

const clusterStates = ["new", "existing"] as const;
const clusterState = oneOf(
  (value): value is "new" | "existing" => value === "new" || value === "existing",
  clusterStates,
);
const compactionMode = oneOf(
  (value): value is "periodic" | "revision" => value === "periodic" || value === "revision",
  ["periodic", "revision"],
);
const tlsVersion = oneOf(
  (value): value is "TLS1.2" | "TLS1.3" => value === "TLS1.2" || value === "TLS1.3",
  ["TLS1.2", "TLS1.3"],
);
const oneLogLevel = oneOf(isLogLevel, logLevels);
/** Accepts the spellings of zap, etcd's logger. */
const logLevel = (value: string, setting: string) =>
  oneLogLevel(value.toLowerCase().replace("dpanic", "panic"), setting);
const logFormat = oneOf(isLogFormat, logFormats);

const d = serverDefaults;
const clientUrl = d.listenClientUrls[0];
const peerUrl = d.listenPeerUrls[0];

/** All supported flags, in the order of the help. */
export const flags: readonly Flag[] = [
  flag("Member", "name", "name", text, [d.name, "Human-readable name of this member."]),
  flag("Member", "data-dir", "dataDirectory", text, [
    "conclave.data",
    "Data directory; the default is NAME.conclave.data if --name is set, or NAME.etcd after a restore into it.",
  ]),
  flag("Member", "wal-dir", "walDirectory", emptyIsNone(text), [
    "within the data directory",
    "Directory of the write-ahead log, for example on a faster disk.",
  ]),
  flag("Member", "listen-client-urls", "listenClientUrls", list, [
    clientUrl,
    "URLs to listen on for clients, comma-separated.",
  ]),
  flag("Member", "listen-client-http-urls", "listenClientHttpUrls", list, [
    "the client URLs",
    "URLs that serve only HTTP, comma-separated; the client URLs then serve only gRPC.",
  ]),
  flag("Member", "listen-peer-urls", "listenPeerUrls", list, [
    peerUrl,
    "URLs to listen on for other members, comma-separated.",
  ]),
  flag("Member", "listen-metrics-urls", "listenMetricsUrls", list, [
    "none",
    "Additional URLs that serve health and metrics, comma-separated.",
  ]),
  flag("Member", "trust-network", "trustNetwork", boolean, [
    "false",
    "Serve other machines without users or client certificates, and members without a peer CA.",
  ]),
  flag("Member", "cert-file", "certFile", emptyIsNone(text), [
    "none",
    "Certificate of the https client URLs, PEM.",
  ]),
  flag("Member", "key-file", "keyFile", emptyIsNone(text), [
    "none",
    "Private key of that certificate, PEM.",
  ]),
  flag("Member", "trusted-ca-file", "trustedCaFile", emptyIsNone(text), [
    "none",
    "CA certificates that client certificates are checked against, PEM.",
  ]),
  flag("Member", "client-cert-auth", "clientCertAuth", boolean, [
    "false",
    "Treat client certificates as users; --trusted-ca-file alone only requires a certificate.",
  ]),
  flag("Member", "client-cert-identity", "clientCertIdentity", boolean, [
    "same as --client-cert-auth",
    "Treat the common name of a client certificate as a user name.",
  ]),
  flag("Member", "client-crl-file", "clientCrlFile", emptyIsNone(text), [
    "none",
    "Revocation list (CRL) for client certificates.",
  ]),
  flag("Member", "client-cert-allowed-cn", "clientCertAllowedCns", list, [
    "any",
    "Common names accepted in client certificates, comma-separated.",
  ]),
  flag("Member", "client-cert-allowed-hostname", "clientCertAllowedHostnames", list, [
    "any",
    "Host names accepted in client certificates, comma-separated.",
  ]),
  flag("Member", "peer-cert-file", "peerCertFile", emptyIsNone(text), [
    "none",
    "Certificate presented to the other members, PEM.",
  ]),
  flag("Member", "peer-key-file", "peerKeyFile", emptyIsNone(text), [
    "none",
    "Private key of that certificate, PEM.",
  ]),
  flag("Member", "peer-client-cert-file", "peerClientCertFile", emptyIsNone(text), [
    "same as --peer-cert-file",
    "Client certificate for connections to other members, PEM.",
  ]),
  flag("Member", "peer-client-key-file", "peerClientKeyFile", emptyIsNone(text), [
    "same as --peer-key-file",
    "Private key of that certificate, PEM.",
  ]),
  flag("Member", "peer-trusted-ca-file", "peerTrustedCaFile", emptyIsNone(text), [
    "none",
    "CA certificates that member certificates are checked against, PEM.",
  ]),
  flag("Member", "peer-client-cert-auth", "peerClientCertAuth", boolean, [
    "false",
    "Require a certificate from members; --peer-trusted-ca-file implies it.",
  ]),
  flag("Member", "peer-crl-file", "peerCrlFile", emptyIsNone(text), [
    "none",
    "Revocation list (CRL) for member certificates.",
  ]),
  flag("Member", "peer-cert-allowed-cn", "peerCertAllowedCns", list, [
    "any",
    "Common names accepted in member certificates, comma-separated.",
  ]),
  flag("Member", "peer-cert-allowed-hostname", "peerCertAllowedHostnames", list, [
    "any",
    "Host names accepted in member certificates, comma-separated.",
  ]),
  flag("Member", "auto-tls", "autoTls", boolean, [
    "false",
    "Serve https with a generated self-signed certificate.",
  ]),
  flag("Member", "peer-auto-tls", "peerAutoTls", boolean, [
    "false",
    "Use a generated self-signed certificate between members: traffic is encrypted, but members are not authenticated.",
  ]),
  flag("Member", "tls-min-version", "tlsMinVersion", emptyIsNone(tlsVersion), [
    "TLS1.2",
    "Minimum TLS version, TLS1.2 or TLS1.3.",
  ]),
  flag("Member", "tls-max-version", "tlsMaxVersion", emptyIsNone(tlsVersion), [
    "the newest",
    "Maximum TLS version, TLS1.2 or TLS1.3.",
  ]),
  flag("Member", "cipher-suites", "cipherSuites", list, [
    "Node's",
    "Cipher suites for TLS 1.2, comma-separated, with etcd's names.",
  ]),
  flag("Member", "auth-token", "authToken", emptyIsNone(text), [
    d.authToken,
    "Type of authentication tokens: simple, or jwt,sign-method=RS256,priv-key=FILE,pub-key=FILE,ttl=10m.",
  ]),
  flag("Member", "auth-token-ttl", "authTokenTtlSeconds", emptyIsNone(integerIn("seconds")), [
    String(d.authTokenTtlSeconds),
    "Seconds after which an unused simple token expires.",
  ]),
  flag("Member", "auth-jwks", "authJwks", emptyIsNone(text), [
    "none",
    "Accept an identity provider's tokens: FILE or URL of its keys,audience=...[,issuer=...][,claim=sub][,ca-file=...][,token-file=...].",
  ]),
  flag("Member", "bcrypt-cost", "bcryptCost", emptyIsNone(integer), [
    String(d.bcryptCost),
    "Cost of a password hash; each step doubles the time to check a password.",
  ]),
  flag("Member", "heartbeat-interval", "heartbeatIntervalMs", integerIn("milliseconds"), [
    String(d.heartbeatIntervalMs),
    "Milliseconds between a leader's heartbeats.",
  ]),
  flag("Member", "election-timeout", "electionTimeoutMs", integerIn("milliseconds"), [
    String(d.electionTimeoutMs),
    "Milliseconds without a leader before an election; at least 5 heartbeat intervals.",
  ]),
  flag("Member", "pre-vote", "preVote", boolean, [
    "true",
    "Ask for votes in advance (pre-vote), so that a partitioned member does not disrupt the leader.",
  ]),
  flag("Member", "snapshot-count", "snapshotCount", integer, [
    String(d.snapshotCount),
    "Maximum number of applied entries between two compactions of the Raft log.",
  ]),
  flag("Cluster", "advertise-client-urls", "advertiseClientUrls", list, [
    clientUrl,
    "Client URLs advertised to clients; required if --listen-client-urls has an address other than loopback.",
  ]),
  flag("Cluster", "initial-advertise-peer-urls", "initialAdvertisePeerUrls", list, [
    "the listen peer URLs",
    "Peer URLs at which the other members reach this member.",
  ]),
  flag("Cluster", "initial-cluster", "initialCluster", text, [
    "this member alone",
    "Members of a new cluster: name=url,name=url,...",
  ]),
  flag("Cluster", "initial-cluster-state", "initialClusterState", clusterState, [
    "new",
    "Whether to form a cluster (new) or to join a running one (existing).",
  ]),
  flag("Cluster", "initial-cluster-token", "initialClusterToken", text, [
    d.initialClusterToken,
    "Token of a new cluster; distinguishes clusters that were formed from the same URLs.",
  ]),
  flag("Cluster", "initial-users", "initialUsers", text, [
    "none",
    "File with the users of a new cluster, which then requires authentication from its first request.",
  ]),
  flag("Cluster", "discovery-srv", "discoverySrv", emptyIsNone(text), [
    "none",
    "Domain whose DNS SRV records name the members of a new cluster, instead of --initial-cluster.",
  ]),
  flag("Cluster", "discovery-srv-name", "discoverySrvName", emptyIsNone(text), [
    "none",
    "Suffix of the SRV records: _etcd-server-NAME._tcp.",
  ]),
  flag("Cluster", "rejoin-without-data", "rejoinWithoutData", boolean, [
    "false",
    "If this member lost its data, have the cluster remove it and add it again as a new member.",
  ]),
  flag("Cluster", "strict-reconfig-check", "strictReconfigCheck", boolean, [
    "true",
    "Refuse membership changes that would lose the quorum.",
  ]),
  flag("Cluster", "force-new-cluster", "forceNewCluster", boolean, [
    "false",
    "Remove all other members after they are permanently lost, and continue alone; takes effect once.",
  ]),
  flag("Cluster", "max-learners", "maxLearners", emptyIsNone(integer), [
    String(d.maxLearners),
    "Maximum number of learners in the cluster.",
  ]),
  flag("Member", "snapshot-schedule", "snapshotScheduleMs", duration, [
    "0",
    "Interval of full backups to --snapshot-dir, such as 6h or 30m; 0 is none, or 24h with --snapshot-increments.",
  ]),
  flag("Member", "snapshot-increments", "snapshotIncrementsMs", duration, [
    "0",
    "Interval of incremental backups, such as 15m or 1m; 0 disables them.",
  ]),
  flag("Member", "snapshot-dir", "snapshotDirectory", text, [
    "none",
    "Directory for scheduled backups; use a different disk from the data directory.",
  ]),
  flag("Member", "snapshot-keep", "snapshotKeep", integer, [
    String(d.snapshotKeep),
    "Number of full backups to keep, each with its incremental backups.",
  ]),
  flag("Member", "snapshot-copy-to", "snapshotCopyTo", emptyIsNone(text), [
    "none",
    "Destination to which rclone copies the scheduled backups, such as remote:bucket/path.",
  ]),
  flag("Limits", "quota-backend-bytes", "quotaBackendBytes", size, [
    "0",
    "Size limit of the key space in bytes; 0 is 2 GiB, a negative number is no limit.",
  ]),
  flag("Limits", "max-index-bytes", "maxIndexBytes", size, [
    String(d.maxIndexBytes),
    "Size limit of the index of keys, history and leases in bytes. 0: a quarter of the memory.",
  ]),
  flag("Limits", "auto-compaction-mode", "autoCompactionMode", emptyIsNone(compactionMode), [
    "periodic",
    "Unit of the retention: periodic counts time, revision counts revisions.",
  ]),
  flag("Limits", "auto-compaction-retention", "autoCompactionRetention", text, [
    "as long as space permits",
    "History to keep: 30m, 8h or 8 (hours); in revision mode, a count such as 1000; 0 keeps all.",
  ]),
  flag("Limits", "max-txn-ops", "maxTxnOps", integer, [
    String(d.maxTxnOps),
    "Maximum number of operations in a transaction.",
  ]),
  flag("Limits", "max-request-bytes", "maxRequestBytes", size, [
    String(d.maxRequestBytes),
    "Maximum size of a request in bytes.",
  ]),
  flag("Limits", "max-request-keys", "maxRequestKeys", integer, [
    String(d.maxRequestKeys),
    "Maximum number of keys that one request deletes, and of keys on one lease; also limits range comparisons. 0: one for every 5 KiB of memory.",
  ]),
  flag("Limits", "max-response-bytes", "maxResponseBytes", size, [
    String(d.maxResponseBytes),
    "Maximum size of the response to a range, put, delete or transaction, in bytes.",
  ]),
  flag("Limits", "max-buffer-bytes", "maxBufferBytes", size, [
    String(d.maxBufferBytes),
    "Maximum size of a range sorted by value, and of one revision's watch events, in bytes. 0: a sixteenth of the memory, and at most a quarter of V8's heap limit.",
  ]),
  flag("Limits", "max-concurrent-streams", "maxConcurrentStreams", integer, [
    String(d.maxConcurrentStreams),
    "Maximum number of concurrent calls on a client connection.",
  ]),
  flag("Limits", "grpc-keepalive-min-time", "grpcKeepaliveMinTimeMs", duration, [
    "5s",
    "Minimum interval between client pings; a client that pings more often is disconnected.",
  ]),
  flag("Limits", "grpc-keepalive-interval", "grpcKeepaliveIntervalMs", duration, [
    "2h",
    "Idle time after which the server pings a client; 0 disables it.",
  ]),
  flag("Limits", "grpc-keepalive-timeout", "grpcKeepaliveTimeoutMs", duration, [
    "20s",
    "Time in which the client must answer that ping; 0 is no limit.",
  ]),
  flag("Limits", "watch-progress-notify-interval", "watchProgressNotifyIntervalMs", duration, [
    "10m",
    "Idle time after which a watch that requested progress notifications receives one.",
  ]),
  flag("Logging and HTTP", "log-level", "logLevel", emptyIsNone(logLevel), [
    d.logLevel,
    `Minimum severity to log: ${logLevels.join(", ")}.`,
  ]),
  flag("Logging and HTTP", "log-format", "logFormat", emptyIsNone(logFormat), [
    "console on a terminal, json otherwise",
    `Format of the log: ${logFormats.join(" or ")}.`,
  ]),
  flag("Logging and HTTP", "log-outputs", "logOutputs", list, [
    "stderr",
    "Log destinations, comma-separated: stderr, stdout, systemd/journal, or files.",
  ]),
  flag("Logging and HTTP", "enable-log-rotation", "logRotation", boolean, [
    "false",
    "Rotate the file in --log-outputs and the audit log when they are full; requires one of them.",
  ]),
  flag("Logging and HTTP", "log-rotation-config-json", "logRotationConfig", emptyIsNone(text), [
    d.logRotationConfig,
    "Maximum size of a log file (MB), and maximum age (days) and number of old files; 0 is no limit.",
  ]),
  flag("Logging and HTTP", "warning-apply-duration", "warningApplyDurationMs", duration, [
    "100ms",
    "Time after which a request is logged as slow.",
  ]),
  flag("Logging and HTTP", "audit-log", "auditLog", emptyIsNone(text), [
    "none",
    "File that records each write and each refusal: user, address and request.",
  ]),
  flag("Logging and HTTP", "host-whitelist", "allowedHosts", list, [
    "any, for health and metrics",
    "Host names required in all HTTP requests, besides IP addresses, localhost and the advertised names; * accepts any.",
  ]),
  flag("Logging and HTTP", "enable-grpc-gateway", "enableGrpcGateway", boolean, [
    "true",
    "Serve the HTTP API (JSON and text) in addition to gRPC.",
  ]),
  flag("Logging and HTTP", "cors", "corsOrigins", list, [
    "same origin only",
    "Origins of web pages that may use the HTTP API, comma-separated; * accepts any.",
  ]),
  flag("Logging and HTTP", "emulate-version", "emulateVersion", text, [
    d.emulateVersion,
    "The etcd version reported to clients.",
  ]),
];

export const flagsByName: ReadonlyMap<string, Flag> = new Map(
  flags.map((each) => [each.name, each]),
);
