// @module-tag membership
// @module-tag needs/processes

import { createClient } from "@conclave/client";
import { expect, test } from "vitest";
import { freePorts } from "../../support/free-ports.ts";
import { ProcessCluster } from "../../support/process-cluster.ts";
import { conclaveServer } from "../../support/tools.ts";

test.skipIf(!conclaveServer.present)(
  "members that all have new peer URLs find each other through --initial-cluster, and can store those",
  async () => {
    await using cluster = await ProcessCluster.start({ members: 3 });
    await using client = createClient(cluster.urls, { timeout: "60s" });
    await client.kv.put("kept", "yes");
    await Promise.all(cluster.members.map((member) => member.kill()));
    const ports = await freePorts(3);
    const portOf = (name: string): number => ports[cluster.names.indexOf(name)]!;
    const urlOf = (name: string): string => `http://127.0.0.1:${portOf(name)}`;
    const initialCluster = cluster.names.map((name) => `${name}=${urlOf(name)}`).join();
    for (const name of cluster.names)
      cluster.reconfigure(name, { peerPort: portOf(name), initialCluster });
    await cluster.startAll();
    expect((await client.kv.get("kept"))?.text).toBe("yes");
    expect(cluster.logTail(100)).toContain("run conclave member update");
    for (const { id, name } of await client.admin.members())
      await client.admin.updateMember(id, [urlOf(name)]);
    await cluster.healthy();
  },
  180_000,
);
