/** The queries of etcd's dashboards. Copyright The etcd Authors, licensed under the Apache License, Version 2.0. */

/** https://github.com/etcd-io/etcd, contrib/mixin/dashboards/targets.libsonnet at c34dc7e, with the defaults of config.libsonnet filled in. */
export const MIXIN_QUERIES: readonly string[] = [
  'sum(etcd_server_has_leader{job=~".*etcd.*", job="$cluster"})',
  'sum(rate(grpc_server_started_total{job=~".*etcd.*", job="$cluster",grpc_type="unary"}[$__rate_interval]))',
  'sum(rate(grpc_server_handled_total{job=~".*etcd.*", job="$cluster",grpc_type="unary",grpc_code=~"Unknown|FailedPrecondition|ResourceExhausted|Internal|Unavailable|DataLoss|DeadlineExceeded"}[$__rate_interval]))',
  'sum(grpc_server_started_total{job=~".*etcd.*",job="$cluster",grpc_service="etcdserverpb.Watch",grpc_type="bidi_stream"}) - sum(grpc_server_handled_total{job="$cluster",grpc_service="etcdserverpb.Watch",grpc_type="bidi_stream"})',
  'sum(grpc_server_started_total{job=~".*etcd.*",job="$cluster",grpc_service="etcdserverpb.Lease",grpc_type="bidi_stream"}) - sum(grpc_server_handled_total{job="$cluster",grpc_service="etcdserverpb.Lease",grpc_type="bidi_stream"})',
  'etcd_mvcc_db_total_size_in_bytes{job=~".*etcd.*", job="$cluster"}',
  'histogram_quantile(0.99, sum(rate(etcd_disk_wal_fsync_duration_seconds_bucket{job=~".*etcd.*", job="$cluster"}[$__rate_interval])) by (instance, le))',
  'histogram_quantile(0.99, sum(rate(etcd_disk_backend_commit_duration_seconds_bucket{job=~".*etcd.*", job="$cluster"}[$__rate_interval])) by (instance, le))',
  'process_resident_memory_bytes{job=~".*etcd.*", job="$cluster"}',
  'rate(etcd_network_client_grpc_received_bytes_total{job=~".*etcd.*", job="$cluster"}[$__rate_interval])',
  'rate(etcd_network_client_grpc_sent_bytes_total{job=~".*etcd.*", job="$cluster"}[$__rate_interval])',
  'sum(rate(etcd_network_peer_received_bytes_total{job=~".*etcd.*", job="$cluster"}[$__rate_interval])) by (instance)',
  'sum(rate(etcd_network_peer_sent_bytes_total{job=~".*etcd.*", job="$cluster"}[$__rate_interval])) by (instance)',
  'changes(etcd_server_leader_changes_seen_total{job=~".*etcd.*", job="$cluster"}[1d])',
  'histogram_quantile(0.99, sum by (instance, le) (rate(etcd_network_peer_round_trip_time_seconds_bucket{job=~".*etcd.*", job="$cluster"}[$__rate_interval])))',
];

/** https://github.com/etcd-io/website, op-guide/grafana.json of the docs of 3.3 and later, at 8245979. */
export const SAMPLE_QUERIES: readonly string[] = [
  'changes(etcd_server_leader_changes_seen_total{job="$cluster"}[1d])',
  'etcd_mvcc_db_total_size_in_bytes{job="$cluster"}',
  'histogram_quantile(0.99, sum(rate(etcd_disk_backend_commit_duration_seconds_bucket{job="$cluster"}[5m])) by (instance, le))',
  'histogram_quantile(0.99, sum(rate(etcd_disk_wal_fsync_duration_seconds_bucket{job="$cluster"}[5m])) by (instance, le))',
  'process_resident_memory_bytes{job="$cluster"}',
  'rate(etcd_network_client_grpc_received_bytes_total{job="$cluster"}[5m])',
  'rate(etcd_network_client_grpc_sent_bytes_total{job="$cluster"}[5m])',
  'sum(etcd_server_has_leader{job="$cluster"})',
  'sum(etcd_server_proposals_pending{job="$cluster"})',
  'sum(grpc_server_started_total{job="$cluster",grpc_service="etcdserverpb.Lease",grpc_type="bidi_stream"}) - sum(grpc_server_handled_total{job="$cluster",grpc_service="etcdserverpb.Lease",grpc_type="bidi_stream"})',
  'sum(grpc_server_started_total{job="$cluster",grpc_service="etcdserverpb.Watch",grpc_type="bidi_stream"}) - sum(grpc_server_handled_total{job="$cluster",grpc_service="etcdserverpb.Watch",grpc_type="bidi_stream"})',
  'sum(rate(etcd_network_peer_received_bytes_total{job="$cluster"}[5m])) by (instance)',
  'sum(rate(etcd_network_peer_sent_bytes_total{job="$cluster"}[5m])) by (instance)',
  'sum(rate(etcd_server_proposals_applied_total{job="$cluster"}[5m]))',
  'sum(rate(etcd_server_proposals_committed_total{job="$cluster"}[5m]))',
  'sum(rate(etcd_server_proposals_failed_total{job="$cluster"}[5m]))',
  'sum(rate(grpc_server_handled_total{job="$cluster",grpc_type="unary",grpc_code!="OK"}[5m]))',
  'sum(rate(grpc_server_started_total{job="$cluster",grpc_type="unary"}[5m]))',
];

/** The same file in the docs of 3.1 and 3.2, from which older dashboards were made. */
export const OLD_SAMPLE_QUERIES: readonly string[] = [
  "etcd_debugging_mvcc_db_total_size_in_bytes",
  "etcd_server_leader_changes_seen_total",
  "histogram_quantile(0.99, sum(rate(etcd_disk_backend_commit_duration_seconds_bucket [5m])) by (instance, le))",
  "histogram_quantile(0.99, sum(rate(etcd_disk_wal_fsync_duration_seconds_bucket [5m])) by (instance, le))",
  "process_resident_memory_bytes",
  "rate(etcd_network_client_grpc_received_bytes_total [1m])",
  "rate(etcd_network_client_grpc_sent_bytes_total [1m])",
  "sum(etcd_server_has_leader)",
  "sum(etcd_server_proposals_pending)",
  'sum(grpc_server_started_total {grpc_service="etcdserverpb.Lease",grpc_type="bidi_stream"}) - sum(grpc_server_handled_total {grpc_service="etcdserverpb.Lease",grpc_type="bidi_stream"})',
  'sum(grpc_server_started_total {grpc_service="etcdserverpb.Watch",grpc_type="bidi_stream",grpc_code!="OK"}) - sum(grpc_server_handled_total {grpc_service="etcdserverpb.Watch",grpc_type="bidi_stream"})',
  "sum(rate(etcd_network_peer_received_bytes_total [1m])) by (instance)",
  "sum(rate(etcd_network_peer_sent_bytes_total [1m])) by (instance)",
  "sum(rate(etcd_server_proposals_applied_total [1m]))",
  "sum(rate(etcd_server_proposals_committed_total [1m]))",
  "sum(rate(etcd_server_proposals_failed_total [1m]))",
  'sum(rate(grpc_server_started_total{grpc_type="unary",grpc_code!="OK"} [1m])) - sum(rate(grpc_server_handled_total{grpc_type="unary"} [1m]))',
  'sum(rate({grpc_type="unary",grpc_code!="OK"} [1m]))',
];
