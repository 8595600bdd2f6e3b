/** The problems that `conclave status` reports besides the health of the members. */
import type { ClusterMember } from "@conclave/client";
import { isLocalUrl } from "../../config/addresses.ts";
import { AUTHORITY_WARNING_DAYS, CERTIFICATE_WARNING_DAYS } from "../../tls/expiry.ts";

const DAY_SECONDS = 86_400;
/** Time for an upload, as in the example alert. */
const COPY_SECONDS = 900;
/** How long an early compaction is reported. */
const EARLY_COMPACTION_SECONDS = 3_600;
/** As in the example alert. */
const INDEX_WARNING_PART = 0.75;

/** What an endpoint has revealed. */
export interface Findings {
  /** In Prometheus' text format. Empty if they could not be read. */
  readonly metrics: string;
  /** Empty without a quorum. */
  readonly members: readonly Pick<ClusterMember, "clientUrls" | "isLearner">[];
  /** Whether it is known to serve clients without any credentials. */
  readonly isOpen: boolean;
}

/** Null for etcd, and for releases without this metric. */
export function conclaveVersionIn(metrics: string): string | null {
  return /^conclave_version_info\{version="([\w.+-]+)"\}/m.exec(metrics)?.[1] ?? null;
}

/** NaN if the metric is absent, so that every comparison with it fails. */
export const numberIn = (metrics: string, name: string): number =>
  Number(new RegExp(`^${name} (.+)$`, "m").exec(metrics)?.[1]);

/** The ports whose certificate or CA expires within `daysMax`. */
function expiriesIn(
  metrics: string,
  what: "certificate" | "ca",
  daysMax: number,
  nowMs: number,
): [to: string, when: string][] {
  const ends = new RegExp(
    `^conclave_${what}_end_timestamp_seconds\\{to="([\\w-]+)"\\} (.+)$`,
    "gm",
  );
  return [...metrics.matchAll(ends)].flatMap(([, to = "", endSeconds]): [string, string][] => {
    const days = (Number(endSeconds) - nowMs / 1_000) / DAY_SECONDS;
    if (days > daysMax) return [];
    return [[to, days < 0 ? "has expired" : `expires within ${Math.ceil(days)} d`]];
  });
}

/** @param all the findings of all endpoints, including this one */
export function warningsFor(
  endpoint: string,
  { metrics, members, isOpen }: Findings,
  all: readonly Findings[],
  nowMs: number,
): string[] {
  const warnings: string[] = [];
  const urls = [...members.flatMap(({ clientUrls }) => clientUrls), endpoint];
  const exposed = urls.find((url) => !isLocalUrl(url));
  if (isOpen && exposed !== undefined) {
    warnings.push(
      `authentication is disabled, so any program that reaches ${exposed} has full access; add users, then run conclave auth enable`,
    );
  }
  const ageSeconds = numberIn(metrics, "conclave_backup_age_seconds");
  if (ageSeconds > 2 * numberIn(metrics, "conclave_backup_interval_seconds")) {
    const minutes = Math.floor(ageSeconds / 60);
    warnings.push(`${endpoint} has made no backup for ${minutes} min; its log has the cause`);
  }
  const copySeconds = numberIn(metrics, "conclave_backup_copy_age_seconds");
  if (copySeconds > 2 * numberIn(metrics, "conclave_backup_interval_seconds") + COPY_SECONDS) {
    const minutes = Math.floor(copySeconds / 60);
    warnings.push(`${endpoint} has copied no new backup for ${minutes} min; its log has the cause`);
  }
  if (numberIn(metrics, "conclave_state_files_differ") === 1) {
    warnings.push(
      `the files of ${endpoint} differ from the state that it serves, so its backups fail; check its disk; a member of a cluster repairs itself, but the state of a sole member would not survive a restart, so read its recent changes and restore the last backup`,
    );
  }
  const earlySeconds = numberIn(metrics, "conclave_early_compaction_age_seconds");
  if (earlySeconds < EARLY_COMPACTION_SECONDS) {
    const minutes = Math.floor(earlySeconds / 60);
    warnings.push(
      `${endpoint} shortened the history of the whole cluster ${minutes} min ago; its log says whether it lacks quota, disk space or memory`,
    );
  }
  const indexPart =
    numberIn(metrics, "conclave_index_required_bytes") /
    numberIn(metrics, "conclave_index_limit_bytes");
  if (indexPart > INDEX_WARNING_PART) {
    warnings.push(
      `keys and leases fill ${Math.floor(100 * indexPart)}% of the index of ${endpoint}, and plain writes are refused at 100%; drain queues, delete keys, or add memory`,
    );
  }
  // One member with a schedule is enough, and etcd has no schedules.
  const lacksSchedule = (each: Findings): boolean =>
    /^conclave_/m.test(each.metrics) && !/^conclave_backup_age/m.test(each.metrics);
  if (all.every(lacksSchedule)) {
    warnings.push(
      "no queried member makes backups; start one with --snapshot-schedule and --snapshot-dir",
    );
  }
  for (const [to, when] of expiriesIn(metrics, "certificate", CERTIFICATE_WARNING_DAYS, nowMs)) {
    warnings.push(`the certificate of ${endpoint} for ${to} ${when}; renew it`);
  }
  for (const [to, when] of expiriesIn(metrics, "ca", AUTHORITY_WARNING_DAYS, nowMs)) {
    warnings.push(`the CA of ${endpoint} for ${to} ${when}; change to a new CA`);
  }
  if (/^etcd_debugging_server_alarms\{.*"NOSPACE".*\} 1$/m.test(metrics)) {
    warnings.push(
      "writes are refused for lack of space; if a disk is full, free space on it; if the quota or the index is, run conclave del and conclave compaction, or raise --quota-backend-bytes or add memory; if the alarm then remains, run conclave alarm disarm",
    );
  }
  const voters = members.filter(({ isLearner }) => !isLearner).length;
  if (voters > 0 && voters % 2 === 0) {
    warnings.push(
      `${voters} voting members tolerate no more failures than ${voters - 1}; add or remove one`,
    );
  }
  return warnings;
}
