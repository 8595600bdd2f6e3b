// @module-tag monitoring
// @module-tag needs/node
// @module-tag needs/servers

import { mkdtempDisposable, readdir, stat } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type ClusterMember, connect } from "@conclave/client";
import { describe, expect, test } from "vitest";
import { clientsOf } from "../../support/client-support.ts";
import { describeEachServer } from "../../support/each-server.ts";
import { ProcessCluster } from "../../support/process-cluster.ts";
import { etcdServer, missingOf } from "../../support/tools.ts";
import { versionOf } from "../etcd/versions.ts";

describeEachServer(
  "SDK administration",
  (server) => {
    const clients = clientsOf(server);

    test("members and status agree on the membership and the leader", async () => {
      const client = await clients.connect();
      const { revision } = await client.kv.put("a", "1");
      const [member, ...others] = await client.admin.members();
      expect(others).toEqual([]);
      expect(member).toMatchObject({ name: "m1", isLearner: false });
      expect(member!.clientUrls).toEqual([`http://${server.deployment.endpoints[0]}`]);
      const status = await client.admin.status();
      expect(status).toMatchObject({ id: member!.id, leaderId: member!.id, errors: [] });
      expect(status.clusterId).not.toBe(0n);
      expect(status.version).toMatch(/^3\.\d+\.\d+/);
      expect(status.revision).toBeGreaterThanOrEqual(revision);
      expect(status.sizeBytes).toBeGreaterThan(0);
    });

    test("no alarm is raised on a new cluster, and the hash of a revision does not change", async () => {
      const client = await clients.connect();
      expect(await client.admin.alarms()).toEqual([]);
      const { revision } = await client.kv.put("a", "2");
      const { hash } = await client.admin.hashKv(revision);
      await client.kv.put("a", "3");
      expect((await client.admin.hashKv(revision)).hash).toBe(hash);
    });

    test("a learner can be added and removed; a server without support rejects that as not applied", async () => {
      const client = await clients.connect();
      let learner: ClusterMember;
      try {
        learner = await client.admin.addMember(["http://127.0.0.1:1"], { isLearner: true });
      } catch (error) {
        expect(server.kind).toBe("conclave");
        expect(error).toMatchObject({ code: "UNIMPLEMENTED", outcome: "not-applied" });
        return;
      }
      expect(learner).toMatchObject({ isLearner: true, name: "" });
      const promoting = client.admin.promoteMember(learner.id);
      await expect(promoting).rejects.toMatchObject({ code: "FAILED_PRECONDITION" });
      await client.admin.removeMember(learner.id);
      expect(await client.admin.members()).toHaveLength(1);
    });

    test("the error for an unknown member names it, and explains how to list the members", async () => {
      const { admin } = await clients.connect();
      for (const call of [
        () => admin.removeMember(255n),
        () => admin.updateMember(255n, ["http://127.0.0.1:1"]),
        () => admin.promoteMember(255n),
        () => admin.moveLeader(255n),
      ]) {
        await expect(call()).rejects.toMatchObject({
          code: "FAILED_PRECONDITION",
          outcome: "not-applied",
          message: expect.stringContaining("255n, in hex ff; members() lists the ids"),
        });
      }
    });

    test("the error for an unknown user or role names it and the remedy", async () => {
      const { users } = await clients.connect();
      const message = (text: string) => ({ message: expect.stringContaining(text) });
      await expect(users.remove("ada")).rejects.toMatchObject(message('"ada"; list() returns'));
      await expect(users.removeRole("dev")).rejects.toMatchObject(
        message('"dev"; listRoles() lists'),
      );
      await expect(users.enableAuth()).rejects.toMatchObject(message('users.add("root", …)'));
    });

    test("a snapshot is a complete copy of the store", async () => {
      const client = await clients.connect();
      for (let n = 0; n < 40; n += 1) await client.kv.put(`s/${n}`, "x".repeat(20_000));
      await using directory = await mkdtempDisposable(join(tmpdir(), "snapshot-"));
      const path = join(directory.path, "store.db");
      const sizeBytes = await client.admin.saveSnapshot(path);
      expect((await stat(path)).size).toBe(sizeBytes);
      expect(sizeBytes).toBeGreaterThan(800_000);
      let streamedBytes = 0;
      for await (const chunk of await client.admin.snapshot()) streamedBytes += chunk.length;
      expect(streamedBytes).toBeGreaterThan(800_000);
      const controller = new AbortController();
      controller.abort();
      const given = client.admin.saveSnapshot(path, { signal: controller.signal });
      await expect(given).rejects.toMatchObject({ code: "CANCELLED" });
      expect(await readdir(directory.path)).toEqual(["store.db"]);
    });

    test("the store can be hashed and defragmented; only the leader can transfer leadership", async () => {
      const client = await clients.connect();
      await client.kv.put("a", "1");
      await client.admin.defragment({ timeout: "10s" });
      expect(await client.admin.hash().catch((error) => error.code)).toSatisfy(
        (answer) => typeof answer === "number" || answer === "UNIMPLEMENTED",
      );
      await expect(client.admin.moveLeader(1n)).rejects.toMatchObject({ outcome: "not-applied" });
    });

    test.runIf(!versionOf[server.kind].hasDowngrade)(
      "an unimplemented method is named in the error, and is not applied (needs etcd 3.4)",
      async () => {
        const { admin } = await clients.connect();
        await expect(admin.downgrade("validate", "3.4.0")).rejects.toMatchObject({
          code: "UNIMPLEMENTED",
          outcome: "not-applied",
          message: expect.stringMatching(
            /^Maintenance\/Downgrade: .*; a newer server may support it$/,
          ),
        });
      },
    );

    test.runIf(server.kind === "conclave")(
      "a downgrade lowers the cluster version until it is cancelled",
      async () => {
        const { admin } = await clients.connect();
        expect(await admin.downgrade("enable", "3.5.0")).toBe("3.6");
        const again = admin.downgrade("enable", "3.4.0");
        await expect(again).rejects.toMatchObject({ code: "FAILED_PRECONDITION" });
        expect(await admin.downgrade("cancel")).toBe("3.5");
      },
    );

    test("removing an unknown member fails as not applied", async () => {
      const client = await clients.connect();
      const removing = client.admin.removeMember(1n);
      await expect(removing).rejects.toMatchObject({ outcome: "not-applied" });
    });
  },
  { sizes: [1] },
);

const missing = missingOf([etcdServer]);
describe.skipIf(missing !== "")(`SDK users and roles, against etcd${missing}`, () => {
  test("users are limited to their roles' permissions while authentication is enabled", async () => {
    await using deployment = await ProcessCluster.start({ kind: "etcd" });
    const { endpoints } = deployment;
    await using open = await connect(endpoints, { namespace: "shop/" });
    const { users } = open;
    await expect(users.enableAuth()).rejects.toMatchObject({ code: "FAILED_PRECONDITION" });
    await users.add("root", "toor");
    await users.addRole("root");
    await users.grantRole("root", "root");
    await users.addRole("clerk");
    await users.grantPermission("clerk", "readwrite", "orders/");
    await users.grantPermission("clerk", "read", "prices");
    const permissions = (await users.permissionsOf("clerk")).map(({ kind, key, rangeEnd }) => [
      kind,
      String(Buffer.from(key)),
      String(Buffer.from(rangeEnd)),
    ]);
    expect(permissions).toEqual([
      ["readwrite", "shop/orders/", "shop/orders0"],
      ["read", "shop/prices", ""],
    ]);
    await users.add("ada", "first");
    await expect(users.add("ada", "first")).rejects.toMatchObject({ outcome: "not-applied" });
    await users.grantRole("ada", "clerk");
    await users.changePassword("ada", "second");
    expect(await users.rolesOf("ada")).toEqual(["clerk"]);
    expect([...(await users.list())].sort()).toEqual(["ada", "root"]);
    expect([...(await users.listRoles())].sort()).toEqual(["clerk", "root"]);
    await users.enableAuth();

    const asAda = { namespace: "shop/", auth: { username: "ada", password: "second" } };
    await using ada = await connect(endpoints, asAda);
    await ada.kv.put("orders/1", "x");
    await expect(ada.kv.put("prices", "0")).rejects.toMatchObject({ code: "PERMISSION_DENIED" });
    await expect(ada.users.add("eve", "x")).rejects.toMatchObject({ code: "PERMISSION_DENIED" });

    await using root = await connect(endpoints, {
      namespace: "shop/",
      auth: { username: "root", password: "toor" },
    });
    await root.users.revokePermission("clerk", "orders/");
    await expect(ada.kv.put("orders/1", "y")).rejects.toMatchObject({ code: "PERMISSION_DENIED" });
    await root.users.revokeRole("ada", "clerk");
    await root.users.remove("ada");
    await root.users.removeRole("clerk");
    expect(await root.users.list()).toEqual(["root"]);
    await root.users.disableAuth();
    await open.kv.put("prices", "1");
  });
});
