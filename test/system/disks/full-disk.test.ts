// @module-tag storage
// @module-tag needs/processes

import { randomBytes } from "node:crypto";
import { join } from "node:path";
import { connect } from "@conclave/client";
import { OUTCOME_VERSION } from "@conclave/wire";
import { describe, expect, test } from "vitest";
import { eventually } from "../../support/eventually.ts";
import { rawClientOf } from "../../support/member-clients.ts";
import type { MemberProcess } from "../../support/member-process.ts";
import { ProcessCluster } from "../../support/process-cluster.ts";
import { runCommand } from "../../support/run-command.ts";
import { conclaveServer } from "../../support/tools.ts";
import { SmallFileSystem } from "./small-file-system.ts";

const NO_SPACE = "etcdserver: mvcc: database space exceeded";

const probe = process.platform === "linux" ? SmallFileSystem.mount(16) : null;
probe?.[Symbol.dispose]();
const canRun = probe !== null && conclaveServer.present;

const put = (member: MemberProcess, key: string) =>
  rawClientOf(member).call("KV.Put", { key, value: "v" });

describe.skipIf(!canRun)("an almost full disk (a loop mount; needs root)", () => {
  test("raises NOSPACE early; reads, deletes and compaction still work, and freeing space clears the alarm", async () => {
    using disk = SmallFileSystem.mount(256)!;
    await using cluster = await ProcessCluster.start({ each: () => ({ dataDir: disk.path }) });
    const [member] = cluster.members as [MemberProcess];
    const client = rawClientOf(member);
    await put(member, "kept");
    const { header } = await put(member, "deleted");
    disk.fill(12);
    await eventually(async () => {
      await expect(put(member, "~")).rejects.toMatchObject({ text: NO_SPACE });
    }, 20_000);
    const { alarms } = await client.call("Maintenance.Alarm", { action: "GET" });
    expect(alarms).toMatchObject([{ memberID: header.member_id, alarm: "NOSPACE" }]);
    expect(member.log()).toContain("disk almost full; raising the NOSPACE alarm");
    expect((await client.call("KV.Range", { key: "kept" })).kvs).toHaveLength(1);
    expect((await client.call("KV.DeleteRange", { key: "deleted" })).deleted).toBe(1);
    await client.call("KV.Compact", { revision: header.revision, physical: true });
    disk.freeSpace();
    await eventually(() => put(member, "served again"), 20_000);
    await member.kill();
    await member.restart();
    const { kvs } = await client.call("KV.Range", { key: "a", range_end: "z" });
    expect(kvs.map(({ key }) => key.toString())).toEqual(["kept", "served again"]);
  }, 120_000);

  test("without room for a table still allows hashes, backups and snapshot transfers", async () => {
    using disk = SmallFileSystem.mount(128)!;
    using spare = SmallFileSystem.mount(128)!;
    await using cluster = await ProcessCluster.start({
      each: ({ name }) => ({
        dataDir: (name === "added" ? spare : disk).path,
        flags: ["--snapshot-count=5"],
      }),
    });
    const [member] = cluster.members as [MemberProcess];
    const client = rawClientOf(member);
    const value = randomBytes(100_000).toString("hex");
    for (let at = 0; at < 30; at += 1) await client.call("KV.Put", { key: `${at}`, value });
    disk.fill(3);
    const { hash } = await client.call("Maintenance.HashKV", {});
    const save = ["snapshot", "save", join(spare.path, "db"), "--endpoints", member.endpoint];
    expect(await runCommand(process.execPath, [conclaveServer.path, ...save])).toMatchObject({
      stdout: expect.stringContaining("Snapshot saved"),
    });
    const added = await cluster.add("added");
    await using sdk = await connect(cluster.urlOf(member));
    await sdk.admin.addMember([`http://127.0.0.1:${added.settings.peerPort}`]);
    added.start();
    await eventually(async () => {
      expect(await rawClientOf(added).call("Maintenance.HashKV", {})).toMatchObject({ hash });
    }, 60_000);
    expect(added.log()).toContain("receiving a snapshot");
    // The hash waits until the deletion is written to LevelDB.
    await client.call("KV.DeleteRange", { key: "0" });
    expect((await client.call("Maintenance.HashKV", {})).hash).not.toBe(hash);
  }, 120_000);

  test("stops fast writers in time, and refuses to defragment without enough space", async () => {
    using disk = SmallFileSystem.mount(512)!;
    await using cluster = await ProcessCluster.start({ each: () => ({ dataDir: disk.path }) });
    const [member] = cluster.members as [MemberProcess];
    const client = rawClientOf(member);
    const value = randomBytes(512 * 1024).toString("hex");
    const write = async (writer: number): Promise<void> => {
      for (let at = 0; ; at += 1) await client.call("KV.Put", { key: `${writer}/${at}`, value });
    };
    const ends = await Promise.allSettled([0, 1, 2, 3].map(write));
    for (const end of ends) expect(end).toMatchObject({ reason: { text: NO_SPACE } });
    await expect(client.call("Maintenance.Defragment", {})).rejects.toMatchObject({
      text: expect.stringMatching(
        /^defragmentation may need \d+ MiB of disk space, but only \d+ MiB are free$/,
      ),
    });
    expect(member.running).toBe(true);
    expect((await client.call("KV.Range", { key: "0/0" })).kvs).toHaveLength(1);
  }, 120_000);

  test("that fills completely still lets the member start, delete, free space and write again, without losing acknowledged writes", async () => {
    using disk = SmallFileSystem.mount(300)!;
    await using cluster = await ProcessCluster.start({ each: () => ({ dataDir: disk.path }) });
    const [member] = cluster.members as [MemberProcess];
    const client = rawClientOf(member);
    const value = randomBytes(512 * 1024).toString("hex");
    const acknowledged: string[] = [];
    const write = async (writer: number): Promise<void> => {
      for (let at = 0; ; at += 1) {
        const key = `${writer}/${at}`;
        await client.call("KV.Put", { key, value }, { timeoutMs: 60_000 });
        acknowledged.push(key);
      }
    };
    await Promise.allSettled([0, 1, 2, 3].map(write));
    disk.fill(0);
    await member.kill();
    member.start();
    const all = { key: "0", range_end: "4", keys_only: true };
    const kvs = await eventually(async () => (await client.call("KV.Range", all)).kvs, 60_000);
    const keys = kvs.map(({ key }) => key.toString());
    expect(keys).toEqual(expect.arrayContaining(acknowledged));
    await expect(put(member, "~")).rejects.toMatchObject({ text: NO_SPACE });
    // The remaining data, plus what the start wrote, must fit in the 27 MiB that the ballast frees.
    const { header } = await client.call("KV.DeleteRange", { key: "0", range_end: "3/7" });
    await client.call("KV.Compact", { revision: header.revision, physical: true });
    await client.call("Maintenance.Defragment", {}, { timeoutMs: 60_000 });
    disk.freeSpace();
    await eventually(() => put(member, "served again"), 20_000);
    const left = (await client.call("KV.Range", all)).kvs.map(({ key }) => key.toString());
    expect(left).toEqual(keys.filter((key) => key >= "3/7"));
    expect(left).toContain("3/9");
  }, 180_000);

  test("limits the reserve for results, so that they do not end the member", async () => {
    using disk = SmallFileSystem.mount(256)!;
    await using cluster = await ProcessCluster.start({ each: () => ({ dataDir: disk.path }) });
    const [member] = cluster.members as [MemberProcess];
    const client = rawClientOf(member);
    const compare = [
      { key: "k", target: "VERSION", result: "NOT_EQUAL", version: OUTCOME_VERSION },
    ] as const;
    let count = 0;
    const writeUntilRefused = async (isResult: boolean): Promise<void> => {
      const write = async (): Promise<void> => {
        for (;;) {
          const success = [
            { request_put: { key: `${++count}`, value: randomBytes(64 * 1024).toString("hex") } },
          ];
          await client.call(
            "KV.Txn",
            { compare: isResult ? compare : [], success },
            { timeoutMs: 60_000 },
          );
        }
      };
      const ends = await Promise.allSettled([write(), write()]);
      for (const end of ends) expect(end).toMatchObject({ reason: { text: NO_SPACE } });
    };
    await writeUntilRefused(false);
    const before = count;
    await writeUntilRefused(true);
    expect(count - before).toBeGreaterThan(10);
    await client.call("KV.DeleteRange", { key: "1" }, { timeoutMs: 60_000 });
    expect(member.running).toBe(true);
  }, 180_000);

  test("clears the alarm on the next start if space was freed while the member was stopped", async () => {
    using disk = SmallFileSystem.mount(256)!;
    await using cluster = await ProcessCluster.start({ each: () => ({ dataDir: disk.path }) });
    const [member] = cluster.members as [MemberProcess];
    disk.fill(12);
    await eventually(async () => {
      await expect(put(member, "~")).rejects.toMatchObject({ text: NO_SPACE });
    }, 20_000);
    await member.terminate();
    disk.freeSpace();
    await member.restart();
    await eventually(() => put(member, "served again"), 20_000);
  }, 120_000);

  test("on one member raises an alarm that names it, and all members serve reads", async () => {
    using disk = SmallFileSystem.mount(256)!;
    await using cluster = await ProcessCluster.start({
      members: 3,
      each: ({ name }) => (name === "m2" ? { dataDir: disk.path } : {}),
    });
    const [first, second] = cluster.members as [MemberProcess, MemberProcess, MemberProcess];
    const { header } = await put(second, "kept");
    disk.fill(12);
    await eventually(async () => {
      const { alarms } = await rawClientOf(first).call("Maintenance.Alarm", { action: "GET" });
      expect(alarms).toMatchObject([{ memberID: header.member_id, alarm: "NOSPACE" }]);
    }, 20_000);
    for (const member of cluster.members) {
      expect((await rawClientOf(member).call("KV.Range", { key: "kept" })).kvs).toHaveLength(1);
    }
    const expected = /another member raised the NOSPACE alarm.*m2/;
    await eventually(async () => expect(first.log()).toMatch(expected), 20_000);
    await rawClientOf(first).call("KV.DeleteRange", { key: "kept" });
    disk.freeSpace();
    await eventually(() => put(first, "served again"), 20_000);
  }, 120_000);
});

test.skipIf(!canRun)(
  "the member exits at once when its file system becomes read-only, and serves again after a repair",
  async () => {
    using disk = SmallFileSystem.mount(256)!;
    await using cluster = await ProcessCluster.start({ each: () => ({ dataDir: disk.path }) });
    const [member] = cluster.members as [MemberProcess];
    await put(member, "kept");
    expect(disk.turnReadOnly()).toBe(true);
    // The kernel aborts the journal and remounts a little later. Until then, a write may still succeed.
    await eventually(() => expect(put(member, "lost")).rejects.toThrow(), 20_000);
    await eventually(() => expect(member.running).toBe(false), 20_000);
    expect(await member.terminate()).toBe(1);
    const fatal = member
      .log()
      .split("\n")
      .filter((line) => /fatal/i.test(line));
    expect(fatal).toHaveLength(1);
    // The first failed write is reported: the log gives the error code, and LevelDB the error message.
    expect(fatal[0]).toMatch(/EROFS|EIO|Read-only file system|Input\/output error/);
    expect(disk.repair()).toBe(true);
    await member.restart();
    const { kvs } = await rawClientOf(member).call("KV.Range", { key: "kept" });
    expect(kvs).toHaveLength(1);
  },
  120_000,
);
