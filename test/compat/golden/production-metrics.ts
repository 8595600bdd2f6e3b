import { once } from "node:events";
import { mkdtempDisposable } from "node:fs/promises";
import { get } from "node:https";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { InitFiles } from "../../chaos/init-files.ts";
import { ProcessCluster } from "../../support/process-cluster.ts";
import type { Names } from "./names.ts";
import { metricsIn } from "./offered.ts";

const urlOf = (port: number): string => `https://127.0.0.1:${port}`;

/** The metrics of a member with a data directory, TLS, users, backups, their copies and an audit log. */
export async function productionMetrics(server: string): Promise<Names> {
  await using directory = await mkdtempDisposable(join(tmpdir(), "conclave-offered-"));
  const settings = {
    server,
    directory: directory.path,
    founders: ["m1"],
    spares: [],
    alias: "localhost",
  };
  const files = await InitFiles.create(settings);
  const ca = files.app.tls?.ca;
  await using cluster = await ProcessCluster.start({
    command: [process.execPath, server, "serve"],
    dataPlace: directory.path,
    each: ({ name, dataDir, clientPort, peerPort }) => {
      const env = {
        ...files.envOf(name),
        ETCD_DATA_DIR: join(dataDir, name),
        ETCD_LISTEN_CLIENT_URLS: urlOf(clientPort),
        ETCD_ADVERTISE_CLIENT_URLS: urlOf(clientPort),
        ETCD_LISTEN_PEER_URLS: urlOf(peerPort),
        ETCD_INITIAL_ADVERTISE_PEER_URLS: urlOf(peerPort),
        ETCD_INITIAL_CLUSTER: `${name}=${urlOf(peerPort)}`,
        ETCD_SNAPSHOT_DIR: join(directory.path, "backups"),
        ETCD_SNAPSHOT_COPY_TO: join(directory.path, "copies"),
        ETCD_AUDIT_LOG: join(directory.path, "audit.log"),
      };
      return { env, isConfiguredByEnv: true, ca };
    },
  });
  const url = `${urlOf(cluster.member("m1").settings.clientPort)}/metrics`;
  const [response] = await once(get(url, { ca: ca as string, agent: false }), "response");
  return metricsIn(await text(response));
}
