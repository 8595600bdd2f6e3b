import { checkOwnPlace, type InitialMember } from "../config/initial-cluster.ts";
import type { ServerConfig } from "../config/options.ts";
import { isRecoveryUnfinished } from "../offline/single-member-recovery.ts";
import type { ClusterDescription } from "../peer/peer-protocol.ts";
import { profileOf } from "../storage/data-directory.ts";
import { DataDirectoryError } from "../storage/disk/errors.ts";
import { nodeDisk } from "../storage/disk/node-disk.ts";
import type { MemberProfile } from "../storage/member-profile.ts";
import { describesNewCluster, type StartFacts, type StartSettings } from "./decide-start.ts";
import { discoverMembers } from "./discover-members.ts";
import { findBackups } from "./find-backups.ts";
import { describedBy, type JoinServices } from "./join-cluster.ts";

/**
 * Reads what the decision about a start depends on, and changes nothing. DNS, the backups and the
 * peers can be slow or down, so they are asked only if their answer matters.
 * @throws ConfigError or DataDirectoryError if a fact cannot be read
 */
export async function gatherFacts(
  settings: StartSettings,
  services: JoinServices,
): Promise<StartFacts> {
  if (settings.storage.kind === "memory") return gatherWithoutData(settings, services);
  const { path } = settings.storage;
  if (await isRecoveryUnfinished(path)) return { kind: "unfinished-recovery", path };
  const stored = await readStored(path, settings);
  return stored === null ? gatherWithoutData(settings, services) : { kind: "data", stored };
}

async function gatherWithoutData(
  settings: StartSettings,
  services: JoinServices,
): Promise<StartFacts> {
  const initialMembers = await initialMembersOf(settings, services);
  const config = { ...settings, initialMembers };
  const backups = config.initialClusterState === "existing" ? null : await findBackups(config);
  const running = backups === null ? null : await findRunningCluster(config, services);
  return { kind: "no-data", initialMembers, backups, running };
}

/** A damaged file counts as missing if the settings can replace it. The log then verifies them. */
function readStored(path: string, settings: StartSettings): Promise<MemberProfile | null> {
  return profileOf(nodeDisk, path).catch((error: unknown) => {
    const isDamaged = error instanceof DataDirectoryError && error.code === "DAMAGED";
    if (!isDamaged || !describesNewCluster(settings)) throw error;
    return null;
  });
}

async function initialMembersOf(
  config: ServerConfig,
  { clock, logger, signal }: JoinServices,
): Promise<readonly InitialMember[]> {
  const { discovery } = config;
  if (discovery !== null) return discoverMembers({ ...config, discovery }, clock, logger, signal);
  checkOwnPlace(config);
  return config.initialMembers;
}

async function findRunningCluster(
  config: ServerConfig,
  services: JoinServices,
): Promise<ClusterDescription | null> {
  for (const { name, peerUrls } of config.initialMembers) {
    if (name === config.name) continue;
    const endpoints = peerUrls.map(({ text }) => text);
    const cluster = await describedBy(endpoints, services);
    // A member that has no data itself lists no names.
    if (cluster?.members.some((member) => member.name !== "")) return cluster;
  }
  return null;
}
