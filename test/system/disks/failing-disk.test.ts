// @module-tag storage
// @module-tag needs/processes

import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { connect } from "@conclave/client";
import { describe, expect, test } from "vitest";
import { eventually } from "../../support/eventually.ts";
import { rawClientOf } from "../../support/member-clients.ts";
import { ProcessCluster } from "../../support/process-cluster.ts";
import { conclaveServer } from "../../support/tools.ts";
import { compileFaultyIo, FaultyIo } from "./faulty-io.ts";

const library = process.platform === "linux" ? compileFaultyIo() : null;
const canRun = library !== null && conclaveServer.present;

/** Creates members whose writes to `folder` can be made to fail. Does not start them. */
async function faultyMembers(size: 1 | 3, folder = "/wal/") {
  const disks = new Map<string, FaultyIo>();
  const cluster = await ProcessCluster.create({
    members: size,
    each: ({ dataDir, name }) => {
      const disk = new FaultyIo(library ?? "", join(dataDir, `${name}.fault`));
      disks.set(name, disk);
      return { env: { ...disk.env, FAULTY_IO_PATH: folder } };
    },
  });
  return { cluster, diskOf: (name: string): FaultyIo => disks.get(name)! };
}

async function faultyCluster() {
  const faulty = await faultyMembers(3);
  await faulty.cluster.startAll();
  return faulty;
}

describe.skipIf(!canRun)("a leader with a faulty disk (a preloaded library; needs gcc)", () => {
  test("exits at once on an I/O error and logs it; the others keep serving, and no acknowledged write is lost", async () => {
    const { cluster, diskOf } = await faultyCluster();
    await using _ = cluster;
    const leader = await cluster.leader();
    const others = cluster.members.filter((member) => member !== leader);
    await rawClientOf(leader).call("KV.Put", { key: "before", value: "1" });
    diskOf(leader.name).fail();
    // Either outcome is valid, because the entry may still reach a quorum of healthy disks.
    const outcome = await rawClientOf(leader)
      .call("KV.Put", { key: "doubtful", value: "2" })
      .then(
        () => "acknowledged",
        () => "unknown",
      );
    await eventually(() => expect(leader.running).toBe(false), 20_000);
    expect(await leader.terminate()).toBe(1);
    const fatal = leader
      .log()
      .split("\n")
      .filter((line) => /fatal/i.test(line));
    expect(fatal).toHaveLength(1);
    expect(fatal[0]).toContain("the write-ahead log cannot be written");
    expect(fatal[0]).toContain("EIO");
    const successor = await cluster.leader(others);
    await rawClientOf(successor).call("KV.Put", { key: "after", value: "3" });
    diskOf(leader.name).heal();
    leader.start();
    await leader.waitHealthy(60_000);
    const { kvs } = await rawClientOf(leader).call("KV.Range", { key: "a", range_end: "z" });
    const keys = kvs.map(({ key }) => key.toString());
    expect(keys).toEqual(expect.arrayContaining(["after", "before"]));
    if (outcome === "acknowledged") expect(keys).toContain("doubtful");
  }, 120_000);

  test("loses leadership if the disk hangs; leases survive, and the member recovers", async () => {
    const { cluster, diskOf } = await faultyCluster();
    await using _ = cluster;
    const leader = await cluster.leader();
    const others = cluster.members.filter((member) => member !== leader);
    const { ID } = await rawClientOf(leader).call("Lease.LeaseGrant", { TTL: 30 });
    await rawClientOf(leader).call("KV.Put", { key: "leased", lease: ID });
    diskOf(leader.name).delay(8_000);
    // These writes hang on the disk.
    const writes = ["a", "b", "c"].map((key) =>
      rawClientOf(leader)
        .call("KV.Put", { key }, { timeoutMs: 20_000 })
        .catch(() => null),
    );
    const successor = await cluster.leader(others);
    expect(leader.log()).toContain("disk stalled");
    await rawClientOf(successor).call("KV.Put", { key: "served", value: "on" });
    const renewal = rawClientOf(successor).stream("Lease.LeaseKeepAlive");
    renewal.send({ ID });
    expect((await renewal.next(10_000)).TTL).toBe(30);
    renewal[Symbol.dispose]();
    diskOf(leader.name).heal();
    await Promise.all(writes);
    await leader.waitHealthy(60_000);
    await eventually(async () => {
      const { kvs } = await rawClientOf(leader).call("KV.Range", { key: "leased" });
      expect(kvs).toHaveLength(1);
    });
  }, 120_000);
});

test.skipIf(!canRun)(
  "a leader whose state store is stuck gives way and turns clients away, although its log works",
  async () => {
    const { cluster, diskOf } = await faultyMembers(3, "/state/");
    await using _ = cluster;
    await cluster.startAll();
    const leader = await cluster.leader();
    const others = cluster.members.filter((member) => member !== leader);
    diskOf(leader.name).delay(600_000);
    // More than may wait in memory for the store.
    const value = "x".repeat(1024 * 1024);
    for (let count = 0; count < 20; count += 1)
      await rawClientOf(others[0]!).call("KV.Put", { key: "large", value });
    const successor = await eventually(() => cluster.leader(others), 90_000);
    await rawClientOf(successor).call("KV.Put", { key: "served", value: "on" });
    await eventually(() => expect(leader.log()).toContain("handing its clients over"), 60_000);
    await leader.kill();
  },
  240_000,
);

test.skipIf(!canRun)(
  "members whose state stores are all stuck do not pass the leadership around continuously",
  async () => {
    const { cluster, diskOf } = await faultyMembers(3, "/state/");
    await using _ = cluster;
    await cluster.startAll();
    const client = rawClientOf(await cluster.leader());
    const logs = () => cluster.members.map((member) => member.log()).join("\n");
    const elections = () => logs().match(/role changed.*role\W+leader\b/g)?.length ?? 0;
    const before = elections();
    for (const { name } of cluster.members) diskOf(name).delay(600_000);
    // As much as may wait in memory for the store.
    const value = "x".repeat(1024 * 1024);
    for (let count = 0; count < 16; count += 1)
      await client.call("KV.Put", { key: "large", value });
    const heldBack = client.call("KV.Put", { key: "held back", value: "x" });
    await expect(heldBack).rejects.toThrow();
    await eventually(() => expect(elections()).toBeGreaterThan(before), 60_000);
    await setTimeout(10_000);
    // One transfer per member, with room for an election that a busy machine causes.
    expect(elections() - before).toBeLessThanOrEqual(6);
    for (const member of cluster.members) await member.kill();
  },
  240_000,
);

test.skipIf(!canRun)(
  "locks and leadership survive while every disk takes 1.5 s per write",
  async () => {
    const { cluster, diskOf } = await faultyCluster();
    await using _ = cluster;
    const leader = await cluster.leader();
    await using client = await connect(cluster.endpoints);
    const { lost } = await client.locks.acquire("held");
    const { raftTerm } = await client.admin.status();
    const write = () => client.kv.put("data", "x", { timeout: "1m" });
    for (const name of cluster.names) diskOf(name).delay(1_500);
    // Together, these writes take longer than the session's TTL. One may time out, which costs no lock.
    for (let count = 0; count < 8; count += 1) await write().catch(() => {});
    for (const name of cluster.names) diskOf(name).heal();
    await write();
    expect(leader.log()).toContain("disk stalled");
    expect([lost.aborted, (await client.admin.status()).raftTerm]).toEqual([false, raftTerm]);
  },
  120_000,
);

test.skipIf(!canRun)(
  "requests delayed by a slow disk are logged with method, key and duration, but without values",
  async () => {
    const { cluster, diskOf } = await faultyMembers(1);
    await using _ = cluster;
    const [member] = cluster.members;
    if (member === undefined) throw new Error("a cluster has members");
    await member.restart();
    diskOf(member.name).delay(150);
    await rawClientOf(member).call("KV.Put", { key: "waits", value: "secret" });
    const expected =
      /"apply request took too long","tookMs":\d{3,},"slowestPart":"disk",.*"method":"Put","key":"waits"/;
    await eventually(async () => expect(member.log()).toMatch(expected));
    expect(member.log()).not.toContain("secret");
  },
  60_000,
);

describe.skipIf(!canRun)(
  "a disk that fails while a member starts (a preloaded library; needs gcc)",
  () => {
    test("fails the start with one log line and an exit code, with or without existing data, and loses nothing once it is repaired", async () => {
      const { cluster, diskOf } = await faultyMembers(1);
      await using _ = cluster;
      const [member] = cluster.members;
      if (member === undefined) throw new Error("a cluster has members");
      const failsToStart = async (): Promise<void> => {
        const before = member.log().length;
        diskOf(member.name).fail();
        member.start();
        // The member must exit, so that its supervisor notices the failure at once.
        expect(await member.ended(30_000)).toBe(1);
        const lines = member.log().slice(before).trim().split("\n");
        expect(lines.filter((line) => line.includes("EIO"))).toHaveLength(1);
        diskOf(member.name).heal();
      };
      await failsToStart();
      member.start();
      await member.waitHealthy(60_000);
      await rawClientOf(member).call("KV.Put", { key: "kept", value: "1" });
      await member.kill();
      await failsToStart();
      member.start();
      await member.waitHealthy(60_000);
      const { kvs } = await rawClientOf(member).call("KV.Range", { key: "kept" });
      expect(kvs.map(({ value }) => value)).toEqual(["1"]);
    }, 120_000);
  },
);
