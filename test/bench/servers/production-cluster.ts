import { readFileSync, rmSync } from "node:fs";
import { CertificateAuthority, type KeyPair } from "../../support/certificates.ts";
import type { MemberSettings } from "../../support/member-process.ts";
import { type ClusterOptions, ProcessCluster } from "../../support/process-cluster.ts";
import { buildLoadProgram, LoadProcess, type LoadSettings } from "./load-process.ts";

interface Certificates extends KeyPair {
  readonly caFile: string;
}

let issued: Promise<Certificates> | undefined;

/** One certificate serves all members, until this process exits. */
function certificates(): Promise<Certificates> {
  issued ??= CertificateAuthority.create().then(async (authority) => {
    process.once("exit", () => rmSync(authority.directory, { recursive: true, force: true }));
    return { ...(await authority.issue("localhost", "127.0.0.1")), caFile: authority.ca.certFile };
  });
  return issued;
}

/** The settings of the load generator for a cluster from {@link startProduction}. */
export async function productionClient(): Promise<LoadSettings> {
  const { caFile } = await certificates();
  return { ca: caFile, user: "app", password: "benchmark", balanced: true, random: true };
}

/**
 * Starts a cluster with the TLS settings and the retention that `conclave init` chooses, and with
 * an ordinary user. Conclave and etcd get the same flags.
 */
export async function startProduction(options: ClusterOptions): Promise<ProcessCluster> {
  buildLoadProgram(); // A first build blocks this process, so no other cluster may be starting.
  const files = await certificates();
  const each = (member: MemberSettings) => productionSettings(member, files);
  const cluster = await ProcessCluster.start({ ...options, each });
  try {
    await using setup = new LoadProcess("enable-auth", cluster.endpoints, await productionClient());
    await setup.next("enabled");
    return cluster;
  } catch (error) {
    await cluster[Symbol.asyncDispose]();
    throw error;
  }
}

function productionSettings(
  { clientPort, peerPort, initialCluster, flags }: MemberSettings,
  { caFile, certFile, keyFile }: Certificates,
): Partial<MemberSettings> {
  return {
    ca: readFileSync(caFile, "utf8"),
    initialCluster: initialCluster.replaceAll("http://", "https://"),
    flags: [
      `--listen-client-urls=https://127.0.0.1:${clientPort}`,
      `--advertise-client-urls=https://127.0.0.1:${clientPort}`,
      `--listen-peer-urls=https://127.0.0.1:${peerPort}`,
      `--initial-advertise-peer-urls=https://127.0.0.1:${peerPort}`,
      `--cert-file=${certFile}`,
      `--key-file=${keyFile}`,
      `--peer-cert-file=${certFile}`,
      `--peer-key-file=${keyFile}`,
      `--peer-trusted-ca-file=${caFile}`,
      "--peer-client-cert-auth=true",
      "--auto-compaction-retention=1h",
      ...flags,
    ],
  };
}
