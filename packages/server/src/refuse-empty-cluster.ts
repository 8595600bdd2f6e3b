import { readdir } from "node:fs/promises";
import { backupsAmong, memberInName } from "./backup/backup-names.ts";
import { Remote } from "./backup/rclone.ts";
import type { ServerConfig } from "./config/options.ts";
import { ConfigError } from "./config/values.ts";
import { describedBy, type JoinServices } from "./join-cluster.ts";
import { errorCode, textOf } from "./storage/disk/errors.ts";

/** rclone itself retries an unreachable server for minutes. */
const LIST_TIMEOUT_MS = 30_000;

/**
 * Implements `--refuse-empty-cluster`. Requires: this member has no data, and is configured to form a cluster.
 * @throws ConfigError if the cluster may have existed before, and no member is running with its data
 */
export async function checkNoBackups(config: ServerConfig, services: JoinServices): Promise<void> {
  if (!config.refuseEmptyCluster) return;
  const finding = await findBackups(config);
  if (finding === null) return;
  // The running members decide whether this one may join them. One that has no data itself lists no names.
  for (const { name, peerUrls } of config.initialMembers) {
    if (name === config.name) continue;
    const cluster = await describedBy(
      peerUrls.map(({ text }) => text),
      services,
    );
    if (cluster?.members.some((member) => member.name !== "")) return;
  }
  throw new ConfigError(
    "refuseEmptyCluster",
    `is set, this member has no data, no other member answers with data, and ${finding}. If the data still exists, mount it or start the other members; otherwise restore a backup with conclave snapshot restore. To start an empty cluster, whose fences repeat earlier ones, use other places for backups or disable this setting`,
  );
}

/** @returns the evidence of an earlier cluster, or null */
async function findBackups({
  backupSchedule,
  initialMembers,
}: ServerConfig): Promise<string | null> {
  if (backupSchedule === null) return null;
  const { directory, copyTo } = backupSchedule;
  const members = initialMembers.map(({ name }) => memberInName(name));
  const findingIn = (place: string, names: readonly string[]): string | null => {
    const newest = backupsAmong(names).findLast(({ member }) => members.includes(member));
    return newest === undefined
      ? null
      : `${place} has backups of this cluster, such as ${newest.name}`;
  };
  const names = await readdir(directory).catch((error: unknown) => {
    if (errorCode(error) === "ENOENT") return [];
    throw new ConfigError("snapshotDirectory", `cannot be used: ${textOf(error)}`);
  });
  const local = findingIn(directory, names);
  if (local !== null || copyTo === null) return local;
  const signal = AbortSignal.timeout(LIST_TIMEOUT_MS);
  return new Remote(copyTo, process.env).list(signal).then(
    (copies) => findingIn("--snapshot-copy-to", copies),
    (error: unknown) =>
      `--snapshot-copy-to cannot be checked for backups (${signal.aborted ? "it does not answer" : textOf(error)}); correct that first`,
  );
}
