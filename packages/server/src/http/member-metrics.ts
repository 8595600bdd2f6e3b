import { version as release } from "../../package.json";
import type { EtcdVersion } from "../config/values.ts";
import type { Member } from "../member/member.ts";
import type { MetricDescription, MetricsRegistry, Reading } from "../observe/metrics.ts";
import { formatId } from "../peer/peer-protocol.ts";
import { alarmNameOf } from "./health.ts";
import { registerPeerMetrics } from "./peer-metrics.ts";
import { registerProcessMetrics } from "./process-metrics.ts";

interface MemberMetric extends MetricDescription {
  readonly read: (member: Member) => Reading;
}

/** Values that the member tracks anyway. Metrics that etcd also has use its names and types. */
const METRICS: readonly MemberMetric[] = [
  // Consensus.
  {
    name: "etcd_server_has_leader",
    type: "gauge",
    help: "Whether this member has a leader: 1 or 0.",
    read: ({ consensus: { raft } }) => Number(raft.leader !== 0n),
  },
  {
    name: "etcd_server_is_leader",
    type: "gauge",
    help: "Whether this member is the leader: 1 or 0.",
    read: ({ consensus: { raft } }) => Number(raft.role === "leader"),
  },
  {
    name: "etcd_server_is_learner",
    type: "gauge",
    help: "Whether this member is a learner: 1 or 0.",
    read: ({ consensus: { raft } }) => Number(raft.role === "learner"),
  },
  {
    name: "conclave_cluster_members",
    type: "gauge",
    help: "Members of the cluster, including learners, as far as this member knows.",
    read: ({ state: { machine } }) => machine.members().size,
  },
  {
    name: "etcd_server_leader_changes_seen_total",
    type: "counter",
    help: "Leader changes seen by this member, one for each term with a leader.",
    read: ({ consensus }) => consensus.leaderChanges,
  },
  {
    name: "etcd_server_heartbeat_send_failures_total",
    type: "counter",
    help: "Times that this member, as leader, was at least 200 ms late with a heartbeat.",
    read: ({ health }) => health.lateHeartbeats,
  },
  {
    name: "etcd_server_proposals_committed_total",
    type: "gauge",
    help: "Index of the last committed log entry. An entry can contain several commands.",
    read: ({ consensus: { raft } }) => raft.commitIndex,
  },
  {
    name: "etcd_server_proposals_applied_total",
    type: "gauge",
    help: "Index of the last applied entry.",
    read: ({ state: { machine } }) => machine.appliedIndex,
  },
  {
    name: "etcd_server_proposals_pending",
    type: "gauge",
    help: "Commands proposed by this member that are not applied yet.",
    read: ({ consensus }) => consensus.proposalsPending,
  },
  {
    name: "etcd_server_proposals_failed_total",
    type: "counter",
    help: "Commands proposed by this member whose result did not arrive in time. They may have been applied.",
    read: ({ consensus }) => consensus.proposalsFailed,
  },
  {
    name: "etcd_server_slow_apply_total",
    type: "counter",
    help: "Batches of commands that were logged as slow.",
    read: ({ consensus }) => consensus.slowBatches,
  },
  {
    name: "etcd_server_slow_read_indexes_total",
    type: "counter",
    help: "Rounds of linearizable reads that were logged as slow.",
    read: ({ consensus }) => consensus.slowReads,
  },
  {
    name: "etcd_server_read_indexes_failed_total",
    type: "counter",
    help: "Linearizable reads that no leader confirmed in time.",
    read: ({ consensus }) => consensus.failedReads,
  },
  {
    name: "etcd_server_snapshot_apply_in_progress_total",
    type: "gauge",
    help: "Whether this member is loading a snapshot from the leader: 1 or 0.",
    read: ({ state: { machine } }) => Number(!machine.isLoaded),
  },
  {
    name: "conclave_term_jumps_total",
    type: "gauge",
    help: "Times that the term rose faster than elections can raise it.",
    read: ({ health }) => health.terms.jumps,
  },

  // Disk.
  {
    name: "etcd_disk_wal_fsync_duration_seconds",
    type: "histogram",
    help: "Time to write a group of log entries and to sync it to the disk.",
    read: ({ consensus }) => consensus.wal.writeDurations,
  },
  {
    name: "etcd_disk_wal_write_bytes_total",
    type: "gauge",
    help: "Bytes written to the log.",
    read: ({ consensus }) => consensus.wal.bytesWritten,
  },
  {
    name: "etcd_disk_backend_commit_duration_seconds",
    type: "histogram",
    help: "Time to write a batch of changes to the state store and to sync it to the disk.",
    read: ({ state }) => state.store.writeDurations,
  },
  {
    name: "conclave_state_overlay_bytes",
    type: "gauge",
    help: "Memory used by writes to the state store that are not on disk yet.",
    read: ({ state }) => state.store.overlayBytes,
  },

  // Keys.
  {
    name: "etcd_debugging_mvcc_keys_total",
    type: "gauge",
    help: "Number of keys.",
    read: ({ state: { machine } }) => machine.keyCount,
  },
  {
    name: "etcd_debugging_mvcc_current_revision",
    type: "gauge",
    help: "The store's revision.",
    read: ({ state: { machine } }) => machine.revision,
  },
  {
    name: "etcd_debugging_mvcc_compact_revision",
    type: "gauge",
    help: "Oldest revision that can be read; -1 before the first compaction.",
    read: ({ state: { machine } }) => machine.compactRevision,
  },
  {
    name: "etcd_debugging_mvcc_total_put_size_in_bytes",
    type: "gauge",
    help: "Bytes of all keys and values put since the start.",
    read: ({ state: { machine } }) => machine.operationCounts.putBytes,
  },
  {
    name: "etcd_debugging_auth_revision",
    type: "gauge",
    help: "Revision of users and roles.",
    read: ({ state: { machine } }) => machine.users.revision,
  },

  // Watches.
  {
    name: "etcd_debugging_mvcc_watcher_total",
    type: "gauge",
    help: "Watchers open on this member.",
    read: ({ state: { machine } }) => machine.watchHub.watcherCount,
  },
  {
    name: "etcd_debugging_mvcc_watch_stream_total",
    type: "gauge",
    help: "Number of open watch streams.",
    read: ({ state: { machine } }) => machine.watchHub.streamCount,
  },
  {
    name: "etcd_debugging_mvcc_slow_watcher_total",
    type: "gauge",
    help: "Watchers that have not been sent all events yet.",
    read: ({ state: { machine } }) => machine.watchHub.laggingCount,
  },
  {
    name: "etcd_debugging_mvcc_events_total",
    type: "counter",
    help: "Events sent to watchers of this member.",
    read: ({ state: { machine } }) => machine.watchHub.eventsSent,
  },

  // Leases.
  {
    name: "conclave_leases",
    type: "gauge",
    help: "Number of leases.",
    read: ({ state: { machine } }) => machine.leaseCount,
  },
  {
    name: "etcd_debugging_lease_granted_total",
    type: "counter",
    help: "Leases granted since this member started.",
    read: ({ state: { machine } }) => machine.leaseCounts.granted,
  },
  {
    name: "etcd_debugging_lease_revoked_total",
    type: "counter",
    help: "Leases that ended since this member started: revoked or expired.",
    read: ({ state: { machine } }) => machine.leaseCounts.ended,
  },
  {
    name: "etcd_debugging_lease_renewed_total",
    type: "counter",
    help: "Lease renewals handled by this member as leader.",
    read: ({ leases }) => leases.renewals,
  },
  {
    name: "etcd_debugging_server_lease_expired_total",
    type: "counter",
    help: "Leases that expired since this member started.",
    read: ({ state: { machine } }) => machine.leaseCounts.expired,
  },
  {
    name: "etcd_debugging_lease_ttl_total",
    type: "histogram",
    help: "TTLs of granted leases, in seconds.",
    read: ({ state: { machine } }) => machine.grantedSeconds,
  },

  // The member's own health.
  {
    name: "conclave_quarantined",
    type: "gauge",
    help: "Whether this member's state was found to differ from the majority's: 1 or 0.",
    read: ({ health }) => Number(health.stateCheck.quarantine.isQuarantined),
  },
  {
    name: "conclave_state_comparisons_total",
    type: "gauge",
    help: "State comparisons run by this member as leader.",
    read: ({ health }) => health.stateCheck.comparison.rounds,
  },
  {
    name: "conclave_state_differences_total",
    type: "gauge",
    help: "Mismatches found by state comparisons.",
    read: ({ health }) => health.stateCheck.comparison.differences,
  },
  {
    name: "conclave_state_repairs_total",
    type: "gauge",
    help: "Times that this member's differing state was replaced by the leader's state.",
    read: ({ health }) => health.stateCheck.repairs,
  },
  {
    name: "conclave_state_files_differ",
    type: "gauge",
    help: "1 if a backup, a transfer or a hash has found that this member's files differ from the state that it serves.",
    read: ({ state }) => Number(state.difference !== null),
  },
  {
    name: "conclave_peer_frames_damaged_total",
    type: "gauge",
    help: "Damaged frames received from other members; each closes its connection.",
    read: ({ peers }) => peers.damagedFrames.total,
  },
  {
    name: "conclave_event_loop_late_total",
    type: "gauge",
    help: "Times that the event loop was blocked for more than 200 ms.",
    read: ({ health }) => health.loop.lateCount,
  },
  {
    name: "conclave_event_loop_late_seconds_max",
    type: "gauge",
    help: "Longest time that the event loop was blocked.",
    read: ({ health }) => health.loop.lateMsMax / 1_000,
  },
  {
    name: "conclave_event_loop_delay_seconds",
    type: "histogram",
    help: "How late the event loop ran a timer, measured at every heartbeat interval.",
    read: ({ health }) => health.loop.delays,
  },
];

/** Each has two names: `etcd_mvcc_…`, and the older one with `debugging` that dashboards still use. */
const OPERATIONS = [
  ["range", "Ranges read", "ranges"],
  ["put", "Keys put", "puts"],
  ["delete", "Keys deleted", "deletes"],
  ["txn", "Transactions run", "txns"],
] as const;

/** The settings that the metrics report. */
export interface MemberSettings {
  readonly version: EtcdVersion;
  /** For example "3.6.0". Null until the cluster has agreed on one. */
  readonly clusterVersion: () => string | null;
  /** Infinity if there is no quota. */
  readonly quotaBytes: number;
}

/** Registers the metrics of a member. */
export function registerMemberMetrics(
  registry: MetricsRegistry,
  member: Member,
  settings: MemberSettings,
): void {
  for (const { read, ...description } of METRICS) registry.add(description, () => read(member));
  for (const [operation, verb, count] of OPERATIONS) {
    for (const prefix of ["etcd_mvcc", "etcd_debugging_mvcc"]) {
      const name = `${prefix}_${operation}_total`;
      const help = `${verb} by this member since it started.`;
      const { machine } = member.state;
      registry.counter(name, help, () => machine.operationCounts[count]);
    }
  }
  registerSizes(registry, member, settings);
  registerFacts(registry, member, settings);
  registerPeerMetrics(registry, member);
  registerProcessMetrics(registry);
}

function registerSizes(
  registry: MetricsRegistry,
  { state, health, clock }: Member,
  { quotaBytes }: MemberSettings,
): void {
  let sizes = { inUse: 0, total: 0 };
  let filesBytes = 0;
  registry.beforeScrape(async () => {
    sizes = await state.sizesBytes();
    filesBytes = (await state.store.filesBytes?.()) ?? 0;
  });
  // etcd's alerts compare the first two with the quota. Disk space of deleted data is reclaimed automatically, and must not trigger them.
  const limited = "Size of all revisions in the store, in bytes. The quota applies to this size.";
  for (const name of [
    "etcd_mvcc_db_total_size_in_bytes",
    "etcd_debugging_mvcc_db_total_size_in_bytes",
    "etcd_mvcc_db_total_size_in_use_in_bytes",
  ]) {
    registry.gauge(name, limited, () => sizes.inUse);
  }
  registry.gauge("conclave_store_disk_bytes", "Size of the state store on disk, in bytes.", () =>
    Math.max(filesBytes, sizes.total),
  );
  registry.gauge(
    "conclave_early_compaction_age_seconds",
    "Seconds since this member last compacted history within the retention, for lack of space or memory. Absent if it never did.",
    () => {
      const { lastEarlyMs } = health.compaction;
      return lastEarlyMs === null ? null : (clock.nowMs() - lastEarlyMs) / 1_000;
    },
  );
  const quota =
    "Size of all revisions, in bytes, at which writes are refused; +Inf if there is no quota.";
  registry.gauge("etcd_server_quota_backend_bytes", quota, () => quotaBytes);
}

/** Info metrics: the value is always 1, and a label holds the text. */
function registerFacts(
  registry: MetricsRegistry,
  member: Member,
  { version, clusterVersion }: MemberSettings,
): void {
  const fact = (name: string, label: string, help: string, read: () => string | null): void => {
    registry.addFamily({ name, type: "gauge", help, labels: [label] }, () => {
      const text = read();
      return text === null ? [] : [[[text], 1]];
    });
  };
  fact("etcd_server_id", "server_id", "This member's id.", () => formatId(member.id));
  registry.addFamily(
    {
      name: "etcd_debugging_server_alarms",
      type: "gauge",
      help: "Active alarms, by member.",
      labels: ["server_id", "alarm_type"],
    },
    () =>
      member.state.machine
        .alarms()
        .map(({ memberID, alarm }) => [[formatId(memberID), alarmNameOf(alarm)], 1]),
  );
  fact("conclave_version_info", "version", "The version of Conclave.", () => release);
  const ofServer = "The version of etcd whose API this member serves.";
  fact("etcd_server_version", "server_version", ofServer, () => version.text);
  const ofCluster = "The version of etcd that the members have agreed on.";
  const minor = (): string | null => clusterVersion()?.replace(/\.\d+$/, "") ?? null;
  fact("etcd_cluster_version", "cluster_version", ofCluster, minor);
}
