// @module-tag consensus
// @module-tag needs/processes

import { describe, expect, onTestFailed, test } from "vitest";
import { ClusterAdmin } from "../../support/cluster-admin.ts";
import { ProcessCluster } from "../../support/process-cluster.ts";
import { conclaveServer, etcdctl, etcdServer, missingOf } from "../../support/tools.ts";

const TIMEOUT_MS = 60_000;

describe.each([
  { kind: "conclave", server: conclaveServer },
  { kind: "etcd", server: etcdServer },
] as const)("etcdctl move-leader, against $kind", ({ kind, server }) => {
  const missing = missingOf([server, etcdctl]);
  test.skipIf(missing !== "")(
    `transfers leadership, and fails on a member that is not the leader${missing}`,
    async () => {
      await using cluster = await ProcessCluster.start({ kind, members: 3 });
      const admin = new ClusterAdmin(cluster);
      onTestFailed(() => console.error(cluster.logTail()));
      const leader = await admin.leader("m1");
      const [next = "", other = ""] = ["m1", "m2", "m3"].filter((name) => name !== leader);
      await admin.succeed(leader, "move-leader", await admin.idOf(next, leader));
      expect(await admin.leader(other)).toBe(next);
      const id = await admin.idOf(other, next);
      const refused = await admin.etcdctl(other, "move-leader", id);
      expect(refused.output).toMatch(/no leader endpoint given/);
      const nobody = await admin.etcdctl(next, "move-leader", "1234");
      expect(nobody.output).toContain("bad leader transferee");
      await admin.succeed(next, "move-leader", await admin.idOf(next, next));
    },
    TIMEOUT_MS,
  );
});
