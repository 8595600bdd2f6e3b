import { inject } from "vitest";
import type { TestProject } from "vitest/node";
import { MemberProcess, type MemberSettings } from "./member-process.ts";
import { ProcessCluster } from "./process-cluster.ts";
import { conclaveServer } from "./tools.ts";

declare module "vitest" {
  interface ProvidedContext {
    /** The member of each worker of a quick run. */
    readonly quickServers: readonly MemberSettings[];
  }
}

/**
 * The global setup of quick runs, which starts one Conclave member per worker. A worker runs one suite at a time, so each suite has exclusive
 * use of its server. Suites rely on that to count revisions, compact, and read all keys.
 */
export default async function setup(project: TestProject): Promise<() => Promise<void>> {
  const workers = conclaveServer.present ? project.vitest.config.maxWorkers : 0;
  const servers = await Promise.all(
    Array.from({ length: workers }, () => ProcessCluster.start({ kind: "conclave" })),
  );
  project.provide(
    "quickServers",
    servers.flatMap(({ members }) => members.map(({ settings }) => settings)),
  );
  return async () => {
    await Promise.all(servers.map((server) => server[Symbol.asyncDispose]()));
  };
}

/** A member that is reused by later suites. */
class SharedMember extends MemberProcess {
  override get pid(): number {
    return this.#refuse();
  }

  override start(): void {
    this.#refuse();
  }

  override async signal(): Promise<null> {
    return this.#refuse();
  }

  #refuse(): never {
    throw new Error(
      `${this.name} is shared: suites that stop members must set \`hasOwnServer: true\``,
    );
  }
}

/** This worker's server, without the keys and leases of earlier suites. */
export async function quickServer(): Promise<ProcessCluster> {
  const settings = inject("quickServers")[Number(process.env.VITEST_POOL_ID) - 1];
  if (settings === undefined) throw new Error("a worker without a server");
  const server = ProcessCluster.around(new SharedMember(settings));
  const { RawClient } = await import("./raw-client.ts"); // not loaded by the global setup
  using client = new RawClient(server.endpoints[0]!);
  const { leases = [] } = await client.call("Lease.LeaseLeases", {});
  const unlessExpired = (error: { readonly code?: string }): void => {
    if (error.code !== "NOT_FOUND") throw error;
  };
  await Promise.all(
    leases.map(({ ID }) => client.call("Lease.LeaseRevoke", { ID }).catch(unlessExpired)),
  );
  await client.call("KV.DeleteRange", { key: "\0", range_end: "\0" });
  return server;
}
