import { mkdtemp, rm, stat } from "node:fs/promises";
import { join } from "node:path";
import { type Client, connect } from "@conclave/client";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { dataPlace } from "../../support/data-place.ts";
import { freePorts } from "../../support/free-ports.ts";
import { MemberProcess, type ServerKind } from "../../support/member-process.ts";
import { runCommand } from "../../support/run-command.ts";
import { conclaveServer, etcdctl, etcdServer, missingOf } from "../../support/tools.ts";
import { contentOf, fill } from "./content.ts";

/** Up to three servers start, one after the other. */
const TIMEOUT_MS = 60_000;

const missing = missingOf([conclaveServer, etcdServer, etcdctl]);

describe.skipIf(missing !== "")(`snapshots between Conclave and etcd${missing}`, () => {
  let directory: string;
  const members: MemberProcess[] = [];

  beforeAll(async () => {
    directory = await mkdtemp(join(await dataPlace(), "backup-"));
  });
  afterAll(async () => {
    await Promise.all(members.map((member) => member.kill()));
    await rm(directory, { recursive: true, force: true });
  });

  /** A single-member cluster, which may already have data. */
  async function memberOf(kind: ServerKind, name: string): Promise<MemberProcess> {
    const [clientPort = 0, peerPort = 0] = await freePorts(2);
    const initialCluster = `${name}=http://127.0.0.1:${peerPort}`;
    const logFile = join(directory, `${name}.log`);
    const place = { name, dataDir: directory, logFile, clientPort, peerPort, initialCluster };
    const member = new MemberProcess({ kind, ...place, flags: [] });
    members.push(member);
    return member;
  }

  /** The flags that describe the new member to `snapshot restore` of either tool. */
  function restoreFlags({ settings }: MemberProcess): string[] {
    const { name, initialCluster, peerPort } = settings;
    const urls = ["--initial-advertise-peer-urls", `http://127.0.0.1:${peerPort}`];
    const place = ["--name", name, "--data-dir", join(directory, name)];
    return [...place, ...urls, "--initial-cluster", initialCluster];
  }

  async function clientOf(member: MemberProcess): Promise<Client> {
    await member.restart();
    return connect([member.endpoint]);
  }

  async function run(program: readonly string[], args: readonly string[]): Promise<string> {
    const [path = "", ...first] = program;
    const env = { ...process.env, ETCDCTL_API: "3" };
    const { code, stdout, stderr } = await runCommand(path, [...first, ...args], { env });
    expect({ code, stderr: code === 0 ? "" : stderr }).toEqual({ code: 0, stderr: "" });
    return stdout;
  }
  const ctl = (...args: readonly string[]) => run([etcdctl.path], args);
  const conclave = (...args: readonly string[]) =>
    run([process.execPath, conclaveServer.path], args);

  async function statusOf(file: string) {
    const [theirs, ours] = await Promise.all([
      ctl("snapshot", "status", file, "-w", "json"),
      conclave("snapshot", "status", file, "-w", "json"),
    ]);
    const { hash, totalSize } = JSON.parse(theirs);
    const status = JSON.parse(ours);
    expect(status).toMatchObject({ hash, totalSize });
    return status;
  }

  test(
    "etcd restores a snapshot of Conclave, and has the same keys, history and leases",
    async () => {
      const file = join(directory, "ours.db");
      const ours = await memberOf("conclave", "ours");
      await using client = await clientOf(ours);
      await fill(client);
      await ctl("--endpoints", ours.endpoint, "snapshot", "save", file);
      const before = await contentOf(client);
      const { size } = await stat(file);
      expect(await statusOf(file)).toMatchObject({
        revision: before.revision,
        totalSize: size - 32,
      });

      const etcd = await memberOf("etcd", "etcd");
      await ctl("snapshot", "restore", file, ...restoreFlags(etcd));
      await using restored = await clientOf(etcd);
      expect(await contentOf(restored)).toEqual(before);
    },
    TIMEOUT_MS,
  );

  test(
    "data moves from etcd to Conclave and back, and etcd's hash of it is unchanged",
    async () => {
      const [file, back] = [join(directory, "theirs.db"), join(directory, "back.db")];
      const theirs = await memberOf("etcd", "theirs");
      await using client = await clientOf(theirs);
      await fill(client);
      await conclave("--endpoints", theirs.endpoint, "snapshot", "save", file);
      await statusOf(file);
      const before = await contentOf(client);
      const { hash } = await client.admin.hashKv();

      const moved = await memberOf("conclave", "moved");
      await conclave("snapshot", "restore", file, "--bump-revision", "0", ...restoreFlags(moved));
      await using ours = await clientOf(moved);
      expect(await contentOf(ours)).toEqual(before);

      await conclave("--endpoints", moved.endpoint, "snapshot", "save", back);
      const returned = await memberOf("etcd", "returned");
      await ctl("snapshot", "restore", back, ...restoreFlags(returned));
      await using again = await clientOf(returned);
      expect(await contentOf(again)).toEqual(before);
      expect((await again.admin.hashKv()).hash).toBe(hash);
    },
    TIMEOUT_MS,
  );

  test(
    "revisions that a restore skipped stay skipped when the data moves to etcd",
    async () => {
      const [file, next] = [join(directory, "first.db"), join(directory, "next.db")];
      const first = await memberOf("conclave", "first");
      await using client = await clientOf(first);
      await client.kv.put("key", "value");
      await client.admin.saveSnapshot(file);
      const raised = await memberOf("conclave", "raised");
      await conclave("snapshot", "restore", file, ...restoreFlags(raised));
      await using ours = await clientOf(raised);
      const { revision } = await ours.kv.getAll({ prefix: "" });
      expect(revision).toBeGreaterThan(1_000_000_000);
      await conclave("--endpoints", raised.endpoint, "snapshot", "save", next);
      expect(await statusOf(next)).toMatchObject({ revision });
      const etcd = await memberOf("etcd", "etcd-raised");
      await ctl("snapshot", "restore", next, ...restoreFlags(etcd));
      await using restored = await clientOf(etcd);
      expect((await restored.kv.getAll({ prefix: "" })).items).toHaveLength(1);
      expect((await restored.kv.put("next", "x")).revision).toBe(revision + 1);
    },
    TIMEOUT_MS,
  );

  test(
    "members restored from one file form a cluster, and a member from another file is rejected",
    async () => {
      const [file, other] = [join(directory, "one.db"), join(directory, "another.db")];
      const source = await memberOf("conclave", "source");
      await using client = await clientOf(source);
      await fill(client);
      await client.admin.saveSnapshot(file);
      const { items, revision } = await client.kv.getAll({ prefix: "" });
      await client.kv.put("later", "x");
      await client.admin.saveSnapshot(other);

      const ports = await freePorts(6);
      const urls = ports.slice(3).map((port, at) => `r${at}=http://127.0.0.1:${port}`);
      const cluster = ports.slice(0, 3).map((clientPort, at) => {
        const place = {
          name: `r${at}`,
          dataDir: directory,
          logFile: join(directory, `r${at}.log`),
        };
        const member = new MemberProcess({
          ...place,
          kind: "conclave",
          clientPort,
          peerPort: ports[3 + at]!,
          initialCluster: urls.join(),
          flags: [],
        });
        members.push(member);
        return member;
      });
      const [first, second, stranger] = cluster as [MemberProcess, MemberProcess, MemberProcess];
      await conclave("snapshot", "restore", file, ...restoreFlags(first));
      await conclave("snapshot", "restore", file, ...restoreFlags(second));
      await conclave("snapshot", "restore", other, ...restoreFlags(stranger));
      for (const member of cluster) member.start();
      await Promise.all([first.waitHealthy(), second.waitHealthy()]);
      await using restored = await connect([first.endpoint, second.endpoint]);
      const after = await restored.kv.getAll({ prefix: "" });
      expect(after.items.map(({ keyText }) => keyText)).toEqual(
        items.map(({ keyText }) => keyText),
      );
      expect(after.revision).toBeGreaterThan(revision + 1_000_000_000);
      await expect(stranger.waitHealthy(2_000)).rejects.toThrow();

      await stranger.kill();
      await rm(join(directory, stranger.name), { recursive: true });
      await conclave("snapshot", "restore", file, ...restoreFlags(stranger));
      await stranger.restart();
      await restored.kv.put("third", "x");
    },
    TIMEOUT_MS,
  );

  test(
    "incremental backups come from any member, and the restored data can be moved to etcd",
    async () => {
      const files = ["full.db", "first.inc", "second.inc"].map((name) => join(directory, name));
      const ports = await freePorts(6);
      const initialCluster = [0, 1, 2].map((at) => `i${at}=http://127.0.0.1:${ports[at]}`).join();
      const cluster = [0, 1, 2].map((at) => {
        const [name, peerPort = 0, clientPort = 0] = [`i${at}`, ports[at], ports[at + 3]];
        const logFile = join(directory, `${name}.log`);
        const place = { name, dataDir: directory, logFile, clientPort, peerPort, initialCluster };
        return new MemberProcess({ kind: "conclave", ...place, flags: [] });
      });
      members.push(...cluster);
      for (const member of cluster) member.start();
      await Promise.all(cluster.map((member) => member.waitHealthy()));
      await using client = await connect(cluster.map(({ endpoint }) => endpoint));
      for (const [at, file] of files.entries()) {
        for (let nth = 0; nth < 30; nth += 1) await client.kv.put(`k${nth % 7}`, `${at} ${nth}`);
        const { endpoint } = cluster[at]!;
        await using own = await connect([endpoint]);
        await own.kv.getAll({ prefix: "" }); // this member has caught up
        const since = at === 0 ? [] : ["--since", files[at - 1]!];
        const saved = await conclave("--endpoints", endpoint, "snapshot", "save", ...since, file);
        expect(saved).toBe(`Snapshot saved at ${file}\n`);
      }
      const before = await contentOf(client);
      const whole = await memberOf("conclave", "whole");
      const flags = ["--bump-revision", "0", ...restoreFlags(whole)];
      await conclave("snapshot", "restore", ...flags, files.at(-1)!);
      await using restored = await clientOf(whole);
      expect(await contentOf(restored)).toEqual(before);

      const moved = join(directory, "moved.db");
      await ctl("--endpoints", whole.endpoint, "snapshot", "save", moved);
      const etcd = await memberOf("etcd", "etcd-moved");
      await ctl("snapshot", "restore", moved, ...restoreFlags(etcd));
      await using there = await clientOf(etcd);
      expect(await contentOf(there)).toEqual(before);
    },
    TIMEOUT_MS,
  );
});
