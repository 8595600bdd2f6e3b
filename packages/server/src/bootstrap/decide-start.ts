/** Whether a starting member resumes, founds a cluster, joins one, or refuses. Does no I/O. */
import type { InitialMember } from "../config/initial-cluster.ts";
import { type ServerConfig, serverDefaults } from "../config/options.ts";
import { initialIds } from "../config/resolve.ts";
import type { ClusterDescription } from "../peer/peer-protocol.ts";
import { DataDirectoryError } from "../storage/disk/errors.ts";
import type { MemberProfile } from "../storage/member-profile.ts";
import type { BackupFinding } from "./find-backups.ts";

export interface StartSettings extends ServerConfig {
  /** Whether `--initial-cluster` was given. */
  readonly isClusterNamed: boolean;
}

export type StartFacts =
  | { readonly kind: "unfinished-recovery"; readonly path: string }
  | { readonly kind: "data"; readonly stored: MemberProfile }
  | NoData;

interface NoData {
  readonly kind: "no-data";
  /** From the settings, or from DNS. */
  readonly initialMembers: readonly InitialMember[];
  /** Evidence of an earlier cluster. */
  readonly backups: BackupFinding | null;
  /** The cluster of the first peer that has data. Valid only if there are `backups`. */
  readonly running: ClusterDescription | null;
}

export type StartDecision = { readonly warning?: Warning } & (
  | { readonly action: "resume" | "found"; readonly profile: MemberProfile }
  /** The directory may be another member's. Opening it fails unless it has these ids. */
  | { readonly action: "verify"; readonly profile: MemberProfile }
  | { readonly action: "join"; readonly initialMembers: readonly InitialMember[] }
  | { readonly action: "refuse"; readonly error: Error }
);

interface Warning {
  readonly message: string;
  readonly fields?: Readonly<Record<string, string>>;
}

/** @throws ConfigError if no id for this member can be derived from `--initial-cluster` */
export function decideStart(settings: StartSettings, facts: StartFacts): StartDecision {
  switch (facts.kind) {
    case "unfinished-recovery":
      return { action: "refuse", error: unfinishedRecovery(facts.path) };
    case "no-data":
      return decideWithoutData({ ...settings, initialMembers: facts.initialMembers }, facts);
    case "data":
      return decideWithData(settings, facts.stored);
  }
}

function decideWithoutData(config: ServerConfig, facts: NoData): StartDecision {
  const { initialMembers, backups, running } = facts;
  const join = { action: "join", initialMembers } as const;
  if (config.initialClusterState === "existing") return join;
  // If this member has run before and lost its data, its peers reject it: see `Introduction`.
  if (backups === null) return { action: "found", profile: founderOf(config) };
  if (running === null) return { action: "refuse", error: emptyCluster(backups) };
  // A founder that starts late finds only the others' backups, and the cluster expects it. Any
  // other member joins: with a founder's directory, two of them could form an empty cluster.
  const profile = founderOf(config);
  const isExpected =
    running.clusterId === profile.clusterId &&
    running.members.some(({ id }) => id === profile.memberId);
  return isExpected && !backups.hasRun ? { action: "found", profile } : join;
}

/** As in etcd, the data takes precedence, because start scripts keep passing the initial flags. */
function decideWithData(settings: StartSettings, stored: MemberProfile): StartDecision {
  const resume = { action: "resume", profile: stored } as const;
  if (!describesNewCluster(settings)) return resume;
  const isListed = settings.initialMembers.some(({ name }) => name === settings.name);
  if (!isListed && settings.name === stored.name) return { ...resume, warning: CLUSTER_IGNORED };
  const founder = founderOf(settings);
  if (!mayBeSameMember(founder, stored)) return { action: "verify", profile: founder };
  if (founder.clusterId === stored.clusterId && founder.memberId === stored.memberId) return resume;
  if (placesOf(founder) !== placesOf(stored)) return { ...resume, warning: CLUSTER_IGNORED };
  // The same members with other ids: the token has changed, or a restore has assigned new ids.
  const hasToken = settings.initialClusterToken !== serverDefaults.initialClusterToken;
  return hasToken ? { ...resume, warning: TOKEN_IGNORED } : resume;
}

/** Whether the settings list the founders, from which the ids of a cluster derive. */
export function describesNewCluster(settings: StartSettings): boolean {
  return settings.isClusterNamed && settings.initialClusterState !== "existing";
}

/** This member as a founder of the cluster in its settings. */
function founderOf(config: ServerConfig): MemberProfile {
  const { clusterId, memberId, memberIds } = initialIds(config);
  const members = config.initialMembers.map(({ name, peerUrls }, at) => ({
    id: memberIds[at] ?? 0n,
    name,
    peerUrls: peerUrls.map((url) => url.text),
  }));
  return { clusterId, memberId, name: config.name, members };
}

/**
 * A cluster's token, members and addresses can change, so the same names or one address in common
 * are enough. So are flags that list only this member, as after `member update`.
 */
function mayBeSameMember(founder: MemberProfile, stored: MemberProfile): boolean {
  if (founder.name !== stored.name) return false;
  const namesOf = ({ members }: MemberProfile): string => members.map(({ name }) => name).join();
  const urls = new Set(stored.members.flatMap(({ peerUrls }) => peerUrls));
  return (
    founder.members.length === 1 ||
    namesOf(founder) === namesOf(stored) ||
    founder.members.some(({ peerUrls }) => peerUrls.some((url) => urls.has(url)))
  );
}

function placesOf({ members }: MemberProfile): string {
  return JSON.stringify(members.map(({ name, peerUrls }) => [name, peerUrls]));
}

const TOKEN_IGNORED: Warning = {
  message: "a setting was ignored: the data directory belongs to a cluster, which keeps its token",
  fields: { setting: "initialClusterToken" },
};
const CLUSTER_IGNORED: Warning = {
  message:
    "settings were ignored: they describe a different cluster from the one in the data directory",
  fields: { settings: "initialCluster, initialClusterToken, initialAdvertisePeerUrls" },
};

function unfinishedRecovery(path: string): Error {
  const message = `the recovery of ${path} was not finished; run conclave recover --data-dir ${path} again`;
  return new DataDirectoryError("DAMAGED", message);
}

function emptyCluster(backups: BackupFinding): Error {
  return new DataDirectoryError(
    "OUTDATED",
    `this member has no data, no other member answers with data, and ${backups.text}. If the data still exists, mount it or start the other members; otherwise restore a backup with conclave snapshot restore. To start an empty cluster on purpose, move the backups away, or use new places for them`,
  );
}
