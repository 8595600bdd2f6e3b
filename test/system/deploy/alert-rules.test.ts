// @module-tag monitoring
// @module-tag deploy
// @module-tag needs/processes

import { mkdtempDisposable, readFile, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { runCommand } from "../../support/run-command.ts";
import { missingOf, promtool } from "../../support/tools.ts";
import { DEPLOY } from "./image.ts";

const RULES = join(DEPLOY, "prometheus-alerts.yaml");
const missing = missingOf([promtool]);

/** Values by series, one per minute, in promtool's notation. A series has `job="conclave"` and `instance="m1"` unless it sets them. */
type Series = Readonly<Record<string, string>>;

interface Case {
  readonly alert: string;
  readonly firing: Series;
  /** Of the only alert that fires after 20 minutes. */
  readonly summary: string;
  /** The closest situation in which it must not fire. */
  readonly quiet: Series;
  /** Default: {@link LABELS}. */
  readonly labels?: object;
}

const steady = (value: number): string => `${value}x30`;
const rising = (perMinute: number): string => `0+${perMinute}x30`;
const DROPPED = "1x10 stale";
const up = (...values: string[]): Series =>
  Object.fromEntries(values.map((each, at) => [`up{instance="m${at + 1}"}`, each]));
const [UP, DOWN] = [steady(1), steady(0)];

/** A histogram whose 99th percentile is `seconds`. */
const latency = (metric: string, seconds: number, labels = ""): Series => ({
  [`${metric}_bucket{${labels}le="${seconds}"}`]: rising(99),
  [`${metric}_bucket{${labels}le="+Inf"}`]: rising(100),
});
const unary = (service: string): string => `grpc_service="${service}",grpc_type="unary",`;
const calls = (code: string): Series => ({
  'grpc_server_handled_total{grpc_code="OK"}': rising(90),
  [`grpc_server_handled_total{grpc_code="${code}"}`]: rising(10),
});
const web = (values: string): Series => ({
  'conclave_service_instances{service_name="web",status="up"}': values,
  etcd_server_has_leader: UP,
});

/** A case in which one series differs. */
function when(
  alert: string,
  series: string,
  [firing, quiet]: readonly [string, string],
  summary: string,
  others: Series = {},
): Case {
  return {
    alert,
    summary,
    firing: { ...others, [series]: firing },
    quiet: { ...others, [series]: quiet },
  };
}

function slow(
  alert: string,
  metric: string,
  limitSeconds: number,
  summary: string,
  labels = "",
): Case {
  return {
    alert,
    summary,
    firing: latency(metric, 1, labels),
    quiet: latency(metric, limitSeconds * 0.9, labels),
  };
}

const CLUSTER = { job: "conclave" };
const MEMBER = { ...CLUSTER, instance: "m1" };
/** The labels of the alerts that do not have exactly those of a member. */
const LABELS: Readonly<Record<string, object>> = {
  DiskSpaceLow: { ...MEMBER, volume: "backups" },
  MemberMissing: CLUSTER,
  ClusterMissing: CLUSTER,
  NoMajority: CLUSTER,
  LeaderChanges: CLUSTER,
  LockQueueLong: CLUSTER,
  PeerSlow: { ...MEMBER, To: "b" },
  AlarmRaised: { ...CLUSTER, alarm_type: "NOSPACE" },
  ServiceUnavailable: { ...CLUSTER, service_name: "web" },
  ServiceGone: { ...CLUSTER, service_name: "web" },
  CertificateEnds: { ...MEMBER, to: "clients" },
  CAEnds: { ...MEMBER, to: "members" },
};

const CASES: readonly Case[] = [
  when("MemberDown", "up", [DOWN, "1x16 0x9"], "Member m1 is not responding."),
  {
    alert: "MemberMissing",
    firing: { ...up(UP, UP, DROPPED), conclave_cluster_members: steady(3) },
    summary: "Prometheus has no target for 1 of the members of conclave.",
    quiet: { ...up(UP, UP, DROPPED), conclave_cluster_members: "3x10 2x19" },
  },
  {
    alert: "MemberMissing",
    firing: { ...up(UP), conclave_cluster_members: steady(3) },
    summary: "Prometheus has no target for 2 of the members of conclave.",
    quiet: { ...up(UP, UP, DOWN), conclave_cluster_members: steady(3) },
  },
  {
    alert: "ClusterMissing",
    firing: up(DROPPED, DROPPED, DROPPED),
    summary: "Prometheus has no target for any member of conclave.",
    quiet: up(DROPPED, DROPPED, UP),
  },
  when(
    "ClusterMissing",
    "up",
    [DROPPED, UP],
    "Prometheus has no target for any member of conclave.",
    { 'up{job="etcd"}': UP },
  ),
  {
    alert: "ClusterMissing",
    firing: { 'up{job="node"}': UP },
    summary: "Prometheus has no target for any member of Conclave.",
    quiet: up(DOWN),
    labels: {},
  },
  {
    alert: "NoMajority",
    firing: up(UP, DOWN, DOWN),
    summary:
      "Only 1 members of conclave are responding, which is not a majority. Writes have stopped.",
    quiet: up(UP, UP, DOWN),
  },
  when(
    "NoLeader",
    "etcd_server_has_leader",
    [DOWN, "1x19 0 1x9"],
    "Member m1 has no leader. Writes through it have stopped.",
  ),
  when(
    "LeaderChanges",
    "etcd_server_leader_changes_seen_total",
    [rising(1), "0x9 3x20"],
    "conclave had 15 leader changes in 15 minutes.",
  ),
  slow(
    "PeerSlow",
    "etcd_network_peer_round_trip_time_seconds",
    0.15,
    "The p99 round-trip time from m1 to member b is 1s.",
    'To="b",',
  ),
  {
    alert: "RequestsFail",
    firing: calls("Unavailable"),
    summary: "10% of the requests to m1 fail.",
    quiet: calls("NotFound"),
  },
  {
    alert: "RequestsSlow",
    firing: latency("grpc_server_handling_seconds", 1, unary("etcdserverpb.KV")),
    summary: "The p99 request latency of m1 is 1s.",
    quiet: latency("grpc_server_handling_seconds", 1, unary("v3lockpb.Lock")),
  },
  slow(
    "DiskSlow",
    "etcd_disk_wal_fsync_duration_seconds",
    0.5,
    "The p99 log sync latency of m1 is 1s.",
  ),
  slow(
    "EventLoopBlocked",
    "conclave_event_loop_delay_seconds",
    0.2,
    "The p99 event loop delay of m1 is 1s.",
  ),
  when(
    "OpenFilesHigh",
    "process_open_fds",
    [steady(81), steady(80)],
    "m1 is using 81% of its file descriptor limit.",
    { process_max_fds: steady(100) },
  ),
  when(
    "SpaceLow",
    "etcd_mvcc_db_total_size_in_use_in_bytes",
    [steady(91), steady(90)],
    "Keys and their history fill 91% of the quota of m1.",
    { etcd_server_quota_backend_bytes: steady(100) },
  ),
  when(
    "IndexSpaceLow",
    "conclave_index_required_bytes",
    [steady(76), steady(75)],
    "Keys and leases fill 76% of the index of m1.",
    { conclave_index_limit_bytes: steady(100), conclave_index_bytes: steady(90) },
  ),
  when(
    "IndexFull",
    "conclave_index_full",
    [steady(1), steady(0)],
    "The index of m1 is full, so it refuses plain writes.",
  ),
  when(
    "SpaceNotReclaimed",
    "conclave_store_disk_bytes",
    [steady(2 ** 30), steady(2 ** 29)],
    "The state of m1 takes 1GiB on disk, far more than its keys and their history.",
    { etcd_mvcc_db_total_size_in_use_in_bytes: steady(2 ** 27) },
  ),
  when(
    "DiskSpaceLow",
    'conclave_disk_available_bytes{volume="backups"}',
    [steady(2e9), steady(4e9)],
    "The backups volume of m1 has 10% free.",
    { 'conclave_disk_size_bytes{volume="backups"}': steady(20e9) },
  ),
  when(
    "AlarmRaised",
    'etcd_debugging_server_alarms{alarm_type="NOSPACE"}',
    [steady(1), steady(0)],
    "conclave has raised the alarm NOSPACE.",
  ),
  when(
    "LockQueueLong",
    "conclave_lock_queue_waiting_max",
    [steady(101), steady(100)],
    "101 clients are waiting for the same lock.",
  ),
  when(
    "LeasesNearEnd",
    "conclave_leases",
    [steady(100), steady(200)],
    "11 leases have missed a renewal. Their locks will be lost if they expire.",
    { conclave_leases_near_end: steady(11) },
  ),
  {
    alert: "ServiceUnavailable",
    firing: web(DOWN),
    summary: "Every instance of web is unhealthy or drained.",
    quiet: web(UP),
  },
  {
    alert: "ServiceGone",
    firing: web(DROPPED),
    summary: "All instances of web have stopped within the last hour.",
    quiet: web(DOWN),
  },
  when(
    "Quarantined",
    "conclave_quarantined",
    [steady(1), "0x14 1x15"],
    "The state of m1 differs from the majority's, and was not repaired.",
  ),
  when(
    "BackupOld",
    "conclave_backup_age_seconds",
    [steady(2_160), steady(2_100)],
    "The last backup of m1 is 36m 0s old.",
    { conclave_backup_interval_seconds: steady(900) },
  ),
  when(
    "BackupCopyStale",
    "conclave_backup_copy_age_seconds",
    [steady(2_760), steady(2_700)],
    "The newest backup that m1 has copied is 46m 0s old.",
    { conclave_backup_interval_seconds: steady(900) },
  ),
  when(
    "CertificateEnds",
    'conclave_certificate_end_timestamp_seconds{to="clients"}',
    [steady(4_800), steady(8 * 86_400)],
    "The certificate that m1 presents to clients expires in 1h 0m 0s.",
  ),
  when(
    "CAEnds",
    'conclave_ca_end_timestamp_seconds{to="members"}',
    [steady(4_800), steady(29 * 86_400)],
    "The CA that m1 trusts for members expires in 1h 0m 0s.",
  ),
  when(
    "CertificateUnusable",
    "conclave_certificate_unusable",
    [steady(1), "0x17 1x12"],
    "The new certificate files of m1 cannot be used. It is still using the old certificate.",
  ),
  when(
    "AuditLogFailing",
    "conclave_audit_log_failing",
    [steady(1), steady(0)],
    "Member m1 cannot write its audit log.",
  ),
  ...["conclave_peer_frames_damaged_total", "conclave_term_jumps_total"].map((metric) =>
    when(
      "PeerPortDisturbed",
      metric,
      ["0x9 1x20", steady(1)],
      "Member m1 is receiving corrupt messages, or messages from a process that is not a member.",
    ),
  ),
];

interface Rule {
  readonly alert: string;
  readonly labels: object;
}

async function readRules(): Promise<Rule[]> {
  const { groups } = parse(await readFile(RULES, "utf8"));
  return groups.flatMap(({ rules }: { rules: Rule[] }) => rules);
}

function inputOf(all: Series): object[] {
  return Object.entries(all).map(([selector, values]) => {
    const [, metric, own = ""] = /^(\w+)(?:\{(.*)\})?$/.exec(selector)!;
    const defaults = ['job="conclave"', 'instance="m1"'].filter(
      (label) => !own.includes(label.split('"')[0]!),
    );
    return { series: `${metric}{${[...defaults, own].filter(Boolean).join()}}`, values };
  });
}

test("every alert rule has a case", async () => {
  const tested = new Set(CASES.map(({ alert }) => `Conclave${alert}`));
  expect([...tested].sort()).toEqual((await readRules()).map(({ alert }) => alert).sort());
});

test.skipIf(missing !== "")(
  `every alert fires with its summary, and not in the closest healthy situation${missing}`,
  async () => {
    await using directory = await mkdtempDisposable(join(tmpdir(), "promtool-"));
    const rules = await readRules();
    const tests = CASES.flatMap(({ alert, firing, summary, quiet, labels = LABELS[alert] }) => {
      const alertname = `Conclave${alert}`;
      const check = (series: Series, exp_alerts: object[]) => ({
        interval: "1m",
        input_series: inputOf(series),
        alert_rule_test: [{ eval_time: "20m", alertname, exp_alerts }],
      });
      const exp_labels = {
        ...rules.find((rule) => rule.alert === alertname)?.labels,
        ...(labels ?? MEMBER),
      };
      return [check(firing, [{ exp_labels, exp_annotations: { summary } }]), check(quiet, [])];
    });
    const file = join(directory.path, "test.json");
    await writeFile(
      file,
      JSON.stringify({ rule_files: [RULES], evaluation_interval: "1m", tests }),
    );
    const { code, stdout, stderr } = await runCommand(promtool.path, ["test", "rules", file], {
      timeoutMs: 120_000,
    });
    expect(code, stdout + stderr).toBe(0);
  },
  130_000,
);
