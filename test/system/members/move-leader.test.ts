import { describe, expect, onTestFailed, test } from "vitest";
import { conclaveServer, etcdctl, etcdServer, missingOf } from "../../support/tools.ts";
import { GrowingCluster } from "./growing-cluster.ts";

const TIMEOUT_MS = 60_000;

describe.each([
  { kind: "conclave", server: conclaveServer },
  { kind: "etcd", server: etcdServer },
] as const)("etcdctl move-leader, against $kind", ({ kind, server }) => {
  const missing = missingOf([server, etcdctl]);
  test.skipIf(missing !== "")(
    `transfers leadership, and fails on a member that is not the leader${missing}`,
    async () => {
      await using cluster = await GrowingCluster.formed(3, kind);
      onTestFailed(() => console.error(cluster.logTail()));
      const leader = await cluster.leader("m1");
      const [next = "", other = ""] = ["m1", "m2", "m3"].filter((name) => name !== leader);
      await cluster.succeed(leader, "move-leader", await cluster.idOf(next, leader));
      expect(await cluster.leader(other)).toBe(next);
      const id = await cluster.idOf(other, next);
      const refused = await cluster.etcdctl(other, "move-leader", id);
      expect(refused.output).toMatch(/no leader endpoint given/);
      const nobody = await cluster.etcdctl(next, "move-leader", "1234");
      expect(nobody.output).toContain("bad leader transferee");
      await cluster.succeed(next, "move-leader", await cluster.idOf(next, next));
    },
    TIMEOUT_MS,
  );
});
