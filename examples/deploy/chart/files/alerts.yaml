# Copied by examples/deploy/generate.ts.
# Prometheus alerting rules for Conclave; list this file under `rule_files`. docs/operate/monitoring.md describes
# how to respond to each alert. The name of the scrape job must contain "conclave" or "etcd".
groups:
  - name: conclave
    rules:
      # The cluster.
      - alert: ConclaveMemberDown
        expr: up{job=~".*(conclave|etcd).*"} == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Member {{ $labels.instance }} is not responding.
      # `up` has no series for a target that service discovery has dropped.
      - alert: ConclaveMemberMissing
        expr: |
          max by (job) (conclave_cluster_members{job=~".*(conclave|etcd).*"})
            - count by (job) (up{job=~".*(conclave|etcd).*"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Prometheus has no target for {{ $value }} of the members of {{ $labels.job }}.
      - alert: ConclaveClusterMissing
        expr: |
          (group by (job) (max_over_time(up{job=~".*(conclave|etcd).*"}[1d])) unless on (job) up{job=~".*(conclave|etcd).*"})
            or on () absent(up{job=~".*(conclave|etcd).*"})
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: Prometheus has no target for any member of {{ or $labels.job "Conclave" }}.
      - alert: ConclaveNoMajority
        expr: sum by (job) (up{job=~".*(conclave|etcd).*"}) <= count by (job) (up{job=~".*(conclave|etcd).*"}) / 2
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: Only {{ $value }} members of {{ $labels.job }} are responding, which is not a majority. Writes have stopped.
      - alert: ConclaveNoLeader
        expr: etcd_server_has_leader{job=~".*(conclave|etcd).*"} == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: Member {{ $labels.instance }} has no leader. Writes through it have stopped.
      - alert: ConclaveLeaderChanges
        expr: max by (job) (increase(etcd_server_leader_changes_seen_total{job=~".*(conclave|etcd).*"}[15m])) >= 4
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.job }} had {{ $value | humanize }} leader changes in 15 minutes."
      - alert: ConclavePeerSlow
        expr: histogram_quantile(0.99, rate(etcd_network_peer_round_trip_time_seconds_bucket{job=~".*(conclave|etcd).*"}[5m])) > 0.15
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: The p99 round-trip time from {{ $labels.instance }} to member {{ $labels.To }} is {{ $value | humanizeDuration }}.

      # Requests.
      - alert: ConclaveRequestsFail
        expr: |
          sum by (job, instance) (rate(grpc_server_handled_total{job=~".*(conclave|etcd).*", grpc_code=~"Unknown|ResourceExhausted|Internal|Unavailable|DataLoss|DeadlineExceeded"}[5m]))
            / sum by (job, instance) (rate(grpc_server_handled_total{job=~".*(conclave|etcd).*"}[5m])) > 0.05
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "{{ $value | humanizePercentage }} of the requests to {{ $labels.instance }} fail."
      - alert: ConclaveRequestsSlow
        # Excludes requests that block by design, such as Lock and Campaign.
        expr: |
          histogram_quantile(0.99, sum by (job, instance, le) (
            rate(grpc_server_handling_seconds_bucket{job=~".*(conclave|etcd).*", grpc_service=~"etcdserverpb.(KV|Lease)", grpc_type="unary"}[5m])
          )) > 0.15
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: The p99 request latency of {{ $labels.instance }} is {{ $value | humanizeDuration }}.

      # The machine.
      - alert: ConclaveDiskSlow
        expr: histogram_quantile(0.99, rate(etcd_disk_wal_fsync_duration_seconds_bucket{job=~".*(conclave|etcd).*"}[5m])) > 0.5
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: The p99 log sync latency of {{ $labels.instance }} is {{ $value | humanizeDuration }}.
      - alert: ConclaveEventLoopBlocked
        expr: histogram_quantile(0.99, rate(conclave_event_loop_delay_seconds_bucket{job=~".*(conclave|etcd).*"}[5m])) > 0.2
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The p99 event loop delay of {{ $labels.instance }} is {{ $value | humanizeDuration }}.
      - alert: ConclaveOpenFilesHigh
        expr: process_open_fds{job=~".*(conclave|etcd).*"} / process_max_fds{job=~".*(conclave|etcd).*"} > 0.8
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} is using {{ $value | humanizePercentage }} of its file descriptor limit."

      # Storage.
      - alert: ConclaveSpaceLow
        expr: etcd_mvcc_db_total_size_in_use_in_bytes{job=~".*(conclave|etcd).*"} / etcd_server_quota_backend_bytes{job=~".*(conclave|etcd).*"} > 0.9
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: Keys and their history fill {{ $value | humanizePercentage }} of the quota of {{ $labels.instance }}.
      # History does not count, because the member compacts it before the index is full.
      - alert: ConclaveIndexSpaceLow
        expr: conclave_index_required_bytes{job=~".*(conclave|etcd).*"} / conclave_index_limit_bytes{job=~".*(conclave|etcd).*"} > 0.75
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: Keys and leases fill {{ $value | humanizePercentage }} of the index of {{ $labels.instance }}.
      # The index has room for a moment after each compaction.
      - alert: ConclaveIndexFull
        expr: max_over_time(conclave_index_full{job=~".*(conclave|etcd).*"}[1m]) == 1
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: The index of {{ $labels.instance }} is full, so it refuses plain writes.
      - alert: ConclaveSpaceNotReclaimed
        expr: conclave_store_disk_bytes{job=~".*(conclave|etcd).*"} > 2 * etcd_mvcc_db_total_size_in_use_in_bytes{job=~".*(conclave|etcd).*"} + 256 * 1024 * 1024
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: The state of {{ $labels.instance }} takes {{ $value | humanize1024 }}B on disk, far more than its keys and their history.
      # The second condition matters on small volumes, where backups are skipped below 384 MiB or 30%.
      - alert: ConclaveDiskSpaceLow
        expr: conclave_disk_available_bytes{job=~".*(conclave|etcd).*"} / conclave_disk_size_bytes{job=~".*(conclave|etcd).*"} < 0.15 or conclave_disk_available_bytes{job=~".*(conclave|etcd).*"} / conclave_disk_size_bytes{job=~".*(conclave|etcd).*"} < 0.35 and conclave_disk_available_bytes{job=~".*(conclave|etcd).*"} < 512 * 1024 * 1024
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The {{ $labels.volume }} volume of {{ $labels.instance }} has {{ $value | humanizePercentage }} free.
      - alert: ConclaveAlarmRaised
        expr: max by (job, alarm_type) (etcd_debugging_server_alarms{job=~".*(conclave|etcd).*"}) == 1
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.job }} has raised the alarm {{ $labels.alarm_type }}."

      # Locks and leases.
      - alert: ConclaveLockQueueLong
        expr: max by (job) (conclave_lock_queue_waiting_max{job=~".*(conclave|etcd).*"}) > 100
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} clients are waiting for the same lock."
      - alert: ConclaveLeasesNearEnd
        expr: |
          conclave_leases_near_end{job=~".*(conclave|etcd).*"} > 10
            and conclave_leases_near_end{job=~".*(conclave|etcd).*"} / conclave_leases{job=~".*(conclave|etcd).*"} > 0.1
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} leases have missed a renewal. Their locks will be lost if they expire."

      # Registered services. A member without a leader may have an outdated list.
      - alert: ConclaveServiceUnavailable
        expr: |
          max by (job, service_name) (
            conclave_service_instances{job=~".*(conclave|etcd).*", status="up"}
              and on (job, instance) etcd_server_has_leader == 1
          ) == 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: Every instance of {{ or $labels.service_name "a service" }} is unhealthy or drained.
      - alert: ConclaveServiceGone
        expr: |
          group by (job, service_name) (max_over_time(conclave_service_instances{job=~".*(conclave|etcd).*"}[1h]))
            unless on (job, service_name) (conclave_service_instances and on (job, instance) etcd_server_has_leader == 1)
            and on (job) etcd_server_has_leader == 1
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: All instances of {{ or $labels.service_name "a service" }} have stopped within the last hour.

      # Data integrity and security.
      - alert: ConclaveQuarantined
        expr: conclave_quarantined{job=~".*(conclave|etcd).*"} == 1
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: The state of {{ $labels.instance }} differs from the majority's, and was not repaired.
      - alert: ConclaveBackupOld
        expr: conclave_backup_age_seconds{job=~".*(conclave|etcd).*"} > 2 * conclave_backup_interval_seconds{job=~".*(conclave|etcd).*"} + 300
        labels:
          severity: critical
        annotations:
          summary: The last backup of {{ $labels.instance }} is {{ $value | humanizeDuration }} old.
      - alert: ConclaveBackupCopyStale
        expr: conclave_backup_copy_age_seconds{job=~".*(conclave|etcd).*"} > 2 * conclave_backup_interval_seconds{job=~".*(conclave|etcd).*"} + 900
        labels:
          severity: critical
        annotations:
          summary: The newest backup that {{ $labels.instance }} has copied is {{ $value | humanizeDuration }} old.
      - alert: ConclaveCertificateEnds
        expr: conclave_certificate_end_timestamp_seconds{job=~".*(conclave|etcd).*"} - time() < 7 * 24 * 3600
        labels:
          severity: warning
        annotations:
          summary: The certificate that {{ $labels.instance }} presents to {{ $labels.to }} expires in {{ $value | humanizeDuration }}.
      - alert: ConclaveCAEnds
        expr: conclave_ca_end_timestamp_seconds{job=~".*(conclave|etcd).*"} - time() < 28 * 24 * 3600
        labels:
          severity: warning
        annotations:
          summary: The CA that {{ $labels.instance }} trusts for {{ $labels.to }} expires in {{ $value | humanizeDuration }}.
      - alert: ConclaveCertificateUnusable
        expr: conclave_certificate_unusable{job=~".*(conclave|etcd).*"} == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The new certificate files of {{ $labels.instance }} cannot be used. It is still using the old certificate.
      - alert: ConclaveAuditLogFailing
        expr: conclave_audit_log_failing{job=~".*(conclave|etcd).*"} == 1
        labels:
          severity: critical
        annotations:
          summary: Member {{ $labels.instance }} cannot write its audit log.
      - alert: ConclavePeerPortDisturbed
        expr: |
          increase(conclave_peer_frames_damaged_total{job=~".*(conclave|etcd).*"}[15m]) > 0
            or increase(conclave_term_jumps_total{job=~".*(conclave|etcd).*"}[15m]) > 0
        labels:
          severity: warning
        annotations:
          summary: Member {{ $labels.instance }} is receiving corrupt messages, or messages from a process that is not a member.
