/** How etcd reads a flag's value. */
export type EtcdFlagKind = "switch" | "number" | "duration" | "text" | "urls";

export interface EtcdFlag {
  readonly name: string;
  readonly kind: EtcdFlagKind;
  /** Minor releases that have it, such as "3.4 3.5". */
  readonly releases: string;
}

/**
 * Every flag of etcd 3.4.0 to 3.6.14, including ignored ones, from `etcdmain/config.go` and `embed/config.go` of each release. Excludes
 * `--version` and `--help`.
 */
const TABLE: readonly (readonly [kind: EtcdFlagKind, releases: string, names: string])[] = [
  [
    "duration",
    "3.4 3.5 3.6",
    `backend-batch-interval experimental-corrupt-check-time experimental-warning-apply-duration
    experimental-watch-progress-notify-interval grpc-keepalive-interval grpc-keepalive-min-time grpc-keepalive-timeout`,
  ],
  [
    "duration",
    "3.5 3.6",
    `experimental-compact-hash-check-time experimental-compaction-sleep-interval experimental-downgrade-check-time raft-read-timeout
    raft-write-timeout`,
  ],
  [
    "duration",
    "3.6",
    `compact-hash-check-time compaction-sleep-interval corrupt-check-time discovery-dial-timeout discovery-keepalive-time
    discovery-keepalive-timeout discovery-request-timeout downgrade-check-time experimental-warning-unary-request-duration
    warning-apply-duration warning-unary-request-duration watch-progress-notify-interval`,
  ],
  [
    "number",
    "3.4 3.5",
    `proxy-dial-timeout proxy-failure-wait proxy-read-timeout proxy-refresh-interval proxy-write-timeout`,
  ],
  [
    "number",
    "3.4 3.5 3.6",
    `auth-token-ttl backend-batch-limit bcrypt-cost election-timeout experimental-compaction-batch-limit heartbeat-interval
    max-concurrent-streams max-request-bytes max-snapshots max-txn-ops max-wals quota-backend-bytes snapshot-count`,
  ],
  [
    "number",
    "3.5 3.6",
    `experimental-bootstrap-defrag-threshold-megabytes experimental-distributed-tracing-sampling-rate
    experimental-snapshot-catchup-entries self-signed-cert-validity`,
  ],
  [
    "number",
    "3.6",
    `bootstrap-defrag-threshold-megabytes compaction-batch-limit distributed-tracing-sampling-rate max-learners
    snapshot-catchup-entries`,
  ],
  ["switch", "3.4", `debug next-cluster-version-compatible`],
  ["switch", "3.4 3.5", `enable-v2`],
  [
    "switch",
    "3.4 3.5 3.6",
    `auto-tls client-cert-auth cluster-active-size cluster-remove-delay cluster-sync-interval config enable-grpc-gateway enable-pprof
    experimental-enable-lease-checkpoint experimental-enable-lease-checkpoint-persist experimental-initial-corrupt-check
    experimental-peer-skip-client-san-verification force force-new-cluster initial-election-tick-advance max-result-buffer
    max-retry-attempts peer-auto-tls peer-client-cert-auth peer-election-timeout peer-heartbeat-interval pre-vote retry-interval
    snapshot strict-reconfig-check test.coverprofile test.outputdir unsafe-no-fsync v vv`,
  ],
  [
    "switch",
    "3.5 3.6",
    `enable-log-rotation experimental-compact-hash-check-enabled experimental-enable-distributed-tracing experimental-memory-mlock
    experimental-stop-grpc-service-on-defrag experimental-txn-mode-write-with-shared-buffer socket-reuse-address socket-reuse-port`,
  ],
  [
    "switch",
    "3.6",
    `discovery-insecure-skip-tls-verify discovery-insecure-transport enable-distributed-tracing memory-mlock
    peer-skip-client-san-verification`,
  ],
  ["text", "3.4", `experimental-backend-bbolt-freelist-type log-output log-package-levels`],
  ["text", "3.4 3.5", `experimental-enable-v2v3 proxy`],
  [
    "text",
    "3.4 3.5 3.6",
    `auth-token auto-compaction-mode auto-compaction-retention cert-file cipher-suites client-cert-allowed-hostname client-crl-file
    config-file data-dir discovery discovery-fallback discovery-proxy discovery-srv discovery-srv-name host-whitelist
    initial-cluster initial-cluster-state initial-cluster-token key-file log-level log-outputs logger metrics name
    peer-cert-allowed-cn peer-cert-allowed-hostname peer-cert-file peer-crl-file peer-key-file peer-trusted-ca-file
    tls-max-version tls-min-version trusted-ca-file wal-dir`,
  ],
  [
    "text",
    "3.5 3.6",
    `backend-bbolt-freelist-type client-cert-file client-key-file experimental-distributed-tracing-address
    experimental-distributed-tracing-instance-id experimental-distributed-tracing-service-name log-rotation-config-json
    peer-client-cert-file peer-client-key-file v2-deprecation`,
  ],
  [
    "text",
    "3.6",
    `discovery-cacert discovery-cert discovery-endpoints discovery-key discovery-password discovery-token discovery-user
    distributed-tracing-address distributed-tracing-instance-id distributed-tracing-service-name feature-gates log-format`,
  ],
  [
    "urls",
    "3.4 3.5 3.6",
    `advertise-client-urls cors initial-advertise-peer-urls listen-client-http-urls listen-client-urls listen-metrics-urls
    listen-peer-urls`,
  ],
];

export const ETCD_FLAGS: readonly EtcdFlag[] = TABLE.flatMap(([kind, releases, names]) =>
  names.split(/\s+/).map((name) => ({ name, kind, releases })),
);

/** Keys of etcd's configuration file that have no flag of the same name, by section. */
export const ETCD_FILE_LINES: Readonly<Record<string, string>> = {
  "client-transport-security":
    "allowed-cn allowed-hostname auto-tls cert-file client-cert-auth client-cert-file client-key-file key-file skip-client-san-verification trusted-ca-file",
  "peer-transport-security":
    "allowed-cn allowed-hostname auto-tls cert-file client-cert-auth client-cert-file client-key-file key-file skip-client-san-verification trusted-ca-file",
  "socket-options": "reuse-address reuse-port",
};
