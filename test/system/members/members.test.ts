// @module-tag membership
// @module-tag needs/processes

import { rm } from "node:fs/promises";
import { describe, expect, onTestFailed, test } from "vitest";
import { ClusterAdmin } from "../../support/cluster-admin.ts";
import { eventually } from "../../support/eventually.ts";
import { ProcessCluster } from "../../support/process-cluster.ts";
import { conclaveServer, etcdctl } from "../../support/tools.ts";

const missing = [conclaveServer, etcdctl].filter((tool) => !tool.present);
const reason = missing.map(({ name }) => ` (${name}: not installed)`).join("");
const TIMEOUT_MS = 240_000;

async function formed(size: number): Promise<ProcessCluster> {
  const cluster = await ProcessCluster.start({ members: size });
  onTestFailed(() => console.error(cluster.logTail()));
  return cluster;
}

/** Waits until each of the named members lists exactly these members. */
async function untilAllAgree(cluster: ProcessCluster, names: readonly string[]): Promise<void> {
  const admin = new ClusterAdmin(cluster);
  await eventually(async () => {
    for (const by of names) {
      const members = await admin.members(by);
      expect(members.map(({ name }) => name).sort()).toEqual([...names].sort());
    }
  }, 30_000);
}

describe.skipIf(missing.length > 0)(`membership changes with etcdctl${reason}`, () => {
  test(
    "a cluster grows from one member to five, and recovers after all of them are killed",
    async () => {
      await using cluster = await formed(1);
      const admin = new ClusterAdmin(cluster);
      await admin.put("before", "it grew", "m1");
      for (const [name, by] of [
        ["m2", "m1"],
        ["m3", "m2"],
        ["m4", "m2"],
        ["m5", "m1"],
      ] as const) {
        const member = await admin.grow(name, by);
        expect(await admin.get("before", name)).toBe("it grew");
        await admin.put(name, "joined", name);
        expect(member.running).toBe(true);
      }
      const names = ["m1", "m2", "m3", "m4", "m5"];
      await untilAllAgree(cluster, names);
      // Three of five are a quorum only if the new members vote.
      await Promise.all(["m1", "m2"].map((name) => cluster.member(name).kill()));
      await admin.put("two", "gone", "m3");
      await Promise.all(["m3", "m4", "m5"].map((name) => cluster.member(name).kill()));
      for (const name of names) cluster.member(name).start();
      await Promise.all(names.map((name) => cluster.member(name).waitHealthy()));
      await untilAllAgree(cluster, names);
      for (const name of names) expect(await admin.get("two", name)).toBe("gone");
    },
    TIMEOUT_MS,
  );

  test(
    "a removed leader transfers leadership, logs the reason, exits with 0, and does not rejoin",
    async () => {
      await using cluster = await formed(3);
      const admin = new ClusterAdmin(cluster);
      await admin.put("a", "b", "m1");
      const leader = await admin.leader("m1");
      const others = ["m1", "m2", "m3"].filter((name) => name !== leader);
      const id = await admin.idOf(leader, leader);
      const [other = ""] = others;
      // Send the removal to the member that is being removed.
      expect(await admin.succeed(leader, "member", "remove", id)).toContain(`${id} removed`);
      expect(await cluster.member(leader).ended()).toBe(0);
      expect(cluster.member(leader).logTail()).toContain(
        `member ${id} was removed from its cluster`,
      );
      expect(await admin.get("a", other)).toBe("b");
      await untilAllAgree(cluster, others);
      cluster.member(leader).start();
      const code = await cluster.member(leader).ended();
      expect([0, 2]).toContain(code);
      await untilAllAgree(cluster, others);
      // Shrink to one member, which is its own quorum.
      const [last = "", second = ""] = others;
      await admin.succeed(last, "member", "remove", await admin.idOf(second, last));
      expect(await cluster.member(second).ended()).toBe(0);
      await admin.put("alone", "yes", last);
      const own = await admin.etcdctl(last, "member", "remove", await admin.idOf(last, last));
      expect(own.output).toContain("re-configuration failed due to not enough started members");
    },
    TIMEOUT_MS,
  );

  test(
    "a member that lost its data cannot rejoin, and is replaced under a new ID",
    async () => {
      await using cluster = await formed(3);
      const admin = new ClusterAdmin(cluster);
      await admin.put("kept", "by the others", "m1");
      const lost = await admin.idOf("m3", "m1");
      await cluster.member("m3").kill();
      await rm(cluster.member("m3").dataDirectory, { recursive: true });
      await admin.succeed("m1", "member", "remove", lost);
      const replacement = await admin.grow("m4", "m1");
      expect(await admin.get("kept", "m4")).toBe("by the others");
      await untilAllAgree(cluster, ["m1", "m2", "m4"]);
      const found = await admin.idOf("m4", "m2");
      expect(found).not.toBe(lost);
      // Lose its data too. The cluster remembers that this member has already run.
      await replacement.kill();
      await rm(cluster.member("m4").dataDirectory, { recursive: true });
      replacement.start();
      expect(await replacement.ended(60_000)).toBe(2);
      expect(replacement.logTail()).toContain("which already ran");
    },
    TIMEOUT_MS,
  );

  test(
    "a learner has no vote until it is promoted, and invalid changes fail with etcd's messages",
    async () => {
      await using cluster = await formed(1);
      const admin = new ClusterAdmin(cluster);
      const learner = await admin.add("m2", "m1", "--learner");
      const id = await admin.idOf("m2", "m1");
      const promoted = await admin.etcdctl("m1", "member", "promote", id);
      expect(promoted.output).toContain(
        "can only promote a learner member which is in sync with leader",
      );
      const again = await admin.etcdctl(
        "m1",
        "member",
        "add",
        "m3",
        "--peer-urls=http://127.0.0.1:1",
        "--learner",
      );
      expect(again.output).toContain("too many learner members in cluster");
      const { peerPort } = learner.settings;
      const twice = await admin.etcdctl(
        "m1",
        "member",
        "update",
        await admin.idOf("m1", "m1"),
        `--peer-urls=http://127.0.0.1:${peerPort}`,
      );
      expect(twice.output).toContain("Peer URLs already exists");
      const nobody = await admin.etcdctl("m1", "member", "remove", "1234");
      expect(nobody.output).toContain("member not found");
      learner.start();
      await eventually(async () => {
        expect((await admin.members("m1")).find(({ name }) => name === "m2")?.isLearner).toBe(true);
      });
      // The learner has no vote, so the voter continues without it.
      await learner.kill();
      await admin.put("without", "the learner", "m1");
      learner.start();
      await admin.succeed("m1", "member", "promote", id);
      await learner.waitHealthy();
      expect((await admin.members("m2")).map(({ isLearner }) => isLearner)).toEqual([false, false]);
      expect(await admin.get("without", "m2")).toBe("the learner");
      const voter = await admin.etcdctl("m1", "member", "promote", id);
      expect(voter.output).toContain("can only promote a learner member");
      const few = await admin.add("m3", "m1");
      expect(few.running).toBe(false);
      const more = await admin.etcdctl(
        "m1",
        "member",
        "add",
        "m4",
        "--peer-urls=http://127.0.0.1:2",
      );
      expect(more.output).toContain("re-configuration failed due to not enough started members");
      // A member that was added but never started does not affect the quorum, because it votes only after it has caught up.
      await admin.put("unstarted", "harmless", "m2");
    },
    TIMEOUT_MS,
  );
});
