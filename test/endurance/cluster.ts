import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { InitFiles } from "../chaos/init-files.ts";
import { ProcessCluster } from "../support/process-cluster.ts";
import { conclaveServer } from "../support/tools.ts";
import type { Probes } from "./probes.ts";

const NAMES = ["m1", "m2", "m3"];
const urlOf = (port: number): string => `https://127.0.0.1:${port}`;

/** Starts three members on the files of `conclave init`. Only the addresses, the paths and the periods differ. */
export async function startCluster(
  directory: string,
  retentionSeconds: number,
  probes: Probes,
): Promise<{ readonly cluster: ProcessCluster; readonly files: InitFiles }> {
  const server = conclaveServer.path;
  const files = await InitFiles.create({
    server,
    directory,
    founders: NAMES,
    spares: [],
    alias: "localhost",
  });
  const cluster = await ProcessCluster.start({
    members: NAMES,
    dataPlace: directory,
    each: ({ name, dataDir, clientPort, peerPort, initialCluster }) => {
      const backups = backupsOf(directory, name);
      mkdirSync(backups, { recursive: true });
      const env = {
        ...files.envOf(name),
        ...probes.envOf(name),
        MALLOC_ARENA_MAX: "2", // as in the unit and the image
        ETCD_DATA_DIR: join(dataDir, name),
        ETCD_LISTEN_CLIENT_URLS: urlOf(clientPort),
        ETCD_ADVERTISE_CLIENT_URLS: urlOf(clientPort),
        ETCD_LISTEN_PEER_URLS: urlOf(peerPort),
        ETCD_INITIAL_ADVERTISE_PEER_URLS: urlOf(peerPort),
        ETCD_INITIAL_CLUSTER: initialCluster.replaceAll("http:", "https:"),
        ETCD_AUTO_COMPACTION_RETENTION: `${retentionSeconds}s`,
        ETCD_SNAPSHOT_DIR: backups,
        ETCD_SNAPSHOT_SCHEDULE: `${3 * retentionSeconds}s`,
        ETCD_SNAPSHOT_INCREMENTS: `${Math.ceil(retentionSeconds / 2)}s`,
        ETCD_SNAPSHOT_KEEP: "2",
      };
      return { env, isConfiguredByEnv: true, ca: files.app.tls?.ca };
    },
  });
  return { cluster, files };
}

export const backupsOf = (directory: string, member: string): string =>
  join(directory, "backups", member);
