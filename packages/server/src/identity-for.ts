import { checkOwnPlace } from "./config/initial-cluster.ts";
import { type ServerConfig, serverDefaults } from "./config/options.ts";
import { initialIds } from "./config/resolve.ts";
import { discoverMembers } from "./discover-members.ts";
import { type JoinServices, joinCluster } from "./join-cluster.ts";
import { identityOf } from "./storage/data-directory.ts";
import { DataDirectoryError } from "./storage/disk/errors.ts";
import { nodeDisk } from "./storage/disk/node-disk.ts";
import type { Identity, KnownMember } from "./storage/identity.ts";

/**
 * Who this member is. A directory that has data knows: as in etcd, what is said of the cluster counts for a member without data, and start
 * scripts go on saying it.
 */
export async function identityFor(
  config: ServerConfig,
  isClusterNamed: boolean,
  services: JoinServices,
): Promise<Identity> {
  const { logger } = services;
  const { storage, initialClusterState } = config;
  const isToJoin = initialClusterState === "existing";
  const isTold = isClusterNamed && !isToJoin;
  const known = storage.kind === "directory" ? await identityIn(storage.path, isTold) : null;
  if (known === null) {
    const told = await withMembers(config, services);
    return isToJoin ? joinCluster(told, services) : toldIdentity(told);
  }
  if (!isTold) return known;
  const isListed = config.initialMembers.some(({ name }) => name === config.name);
  if (isListed || config.name !== known.name) {
    const told = toldIdentity(config);
    // Another one's directory, put here by mistake: opening it refuses.
    if (told.name !== known.name || !isRelated(told, known)) return told;
    if (known.clusterId === told.clusterId && known.memberId === told.memberId) return known;
    // The same members under other ids: another token, or a restore, which makes new ones.
    if (JSON.stringify(told.members.map(placeOf)) === JSON.stringify(known.members.map(placeOf))) {
      if (config.initialClusterToken !== serverDefaults.initialClusterToken) {
        const setting = "initialClusterToken";
        logger.warn(
          "a setting was ignored: the data directory belongs to a cluster, which keeps its token",
          { setting },
        );
      }
      return known;
    }
  }
  const settings = "initialCluster, initialClusterToken, initialAdvertisePeerUrls";
  logger.warn(
    "settings were ignored: they describe a different cluster from the one in the data directory",
    {
      settings,
    },
  );
  return known;
}

/** The settings with the members that they name, or that DNS does. */
async function withMembers(
  config: ServerConfig,
  { clock, logger, signal }: JoinServices,
): Promise<ServerConfig> {
  const { discovery } = config;
  if (discovery !== null) {
    const initialMembers = await discoverMembers({ ...config, discovery }, clock, logger, signal);
    return { ...config, initialMembers };
  }
  checkOwnPlace(config);
  return config;
}

const placeOf = ({ name, peerUrls }: KnownMember) => [name, peerUrls];

/**
 * Whether the flags can describe the cluster of the data, after changes of its token, members or addresses: they have the same names, or
 * an address in common. Flags that list only this member, as after `member update`, name no other cluster either.
 */
function isRelated(told: Identity, known: Identity): boolean {
  const namesOf = ({ members }: Identity) => members.map(({ name }) => name).join();
  const urls = new Set(known.members.flatMap(({ peerUrls }) => peerUrls));
  return (
    told.members.length === 1 ||
    namesOf(told) === namesOf(known) ||
    told.members.some(({ peerUrls }) => peerUrls.some((url) => urls.has(url)))
  );
}

/** Of a member that forms a new cluster. */
function toldIdentity(config: ServerConfig): Identity {
  const { clusterId, memberId, memberIds } = initialIds(config);
  const members = config.initialMembers.map(({ name, peerUrls }, at) => ({
    id: memberIds[at] ?? 0n,
    name,
    peerUrls: peerUrls.map((url) => url.text),
  }));
  return { clusterId, memberId, name: config.name, members };
}

/** A damaged identity says nothing, but with the cluster named, opening the directory can tell whether that was it. */
function identityIn(path: string, isTold: boolean): Promise<Identity | null> {
  return identityOf(nodeDisk, path).catch((error: unknown) => {
    const isDamaged = error instanceof DataDirectoryError && error.code === "DAMAGED";
    if (!isDamaged || !isTold) throw error;
    return null;
  });
}
