// @module-tag compatibility
// @module-tag needs/servers

import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { mkdir, mkdtemp, rm, symlink } from "node:fs/promises";
import { join } from "node:path";
import { connect } from "@conclave/client";
import { describe, expect, onTestFinished, test } from "vitest";
import { stepsOf } from "../../docs/shell-steps.ts";
import { dataPlace } from "../../support/data-place.ts";
import type { MemberProcess } from "../../support/member-process.ts";
import { ProcessCluster } from "../../support/process-cluster.ts";
import { RawClient } from "../../support/raw-client.ts";
import { runCommand } from "../../support/run-command.ts";
import { conclaveServer, etcdctl, etcdServer, etcdutl, missingOf } from "../../support/tools.ts";
import { WITNESS_OPTIONS, Witness } from "../../support/witness.ts";

const missing = missingOf([conclaveServer, etcdServer, etcdctl]);

/** The flags that start scripts have in addition to names and addresses. */
const FLAGS = [
  ...["--snapshot-count=5000", "--max-wals=5", "--max-snapshots=5", "--enable-pprof"],
  ...["--auto-compaction-retention=1", "--quota-backend-bytes=8589934592", "--log-outputs=stderr"],
  ...[
    "--experimental-initial-corrupt-check=true",
    "--experimental-watch-progress-notify-interval=5s",
  ],
  ...["--initial-election-tick-advance=false", "--metrics=extensive", "--cors=*"],
];

const [replace, compare, rollBack] = stepsOf("from-etcd.md").map(({ typed }) =>
  typed.trim().split("\n"),
);

/** Where etcd may keep its files. The paths are relative to its working directory. */
const PLACES = [
  { title: "--data-dir", data: "m1", wal: "" },
  { title: "no --data-dir", data: "m1.etcd", wal: "" },
  { title: "a --wal-dir of its own", data: "m1", wal: "fast-disk" },
  { title: "a --wal-dir in the data directory", data: "m1", wal: "m1/wal" },
  { title: "a --wal-dir in the default place", data: "m1", wal: "m1/member/wal" },
] as const;

type Place = (typeof PLACES)[number];

/** As the page says for etcd 3.4. */
function forInstalledEtcd(line: string): string {
  if (etcdutl.present) return line.replace(/^etcdutl/, etcdutl.path);
  return line.replace(/^etcdutl/, etcdctl.path).replace(/--bump-revision \d+ --mark-compacted/, "");
}

/** Runs a line of the page for a member. The cluster's directory stands in for /usr/bin. */
async function type(line: string, member: MemberProcess, place?: Place): Promise<string> {
  const { dataDir, name, initialCluster, peerPort } = member.settings;
  const env = {
    PATH: `${dataDir}:${process.env.PATH}`,
    DATA: place?.data ?? member.dataDirectory,
    WAL: place?.wal ?? "",
    FLAGS: `--name ${name} --initial-cluster ${initialCluster} --initial-advertise-peer-urls http://127.0.0.1:${peerPort}`,
    ETCDCTL_ENDPOINTS: member.endpoint,
  };
  const script = `cd ${dataDir}; ${forInstalledEtcd(line.replaceAll("/usr/bin", dataDir))}`;
  const { code, stdout, stderr } = await runCommand("sh", ["-ec", script], {
    env,
    timeoutMs: 60_000,
  });
  expect(code, `${line}\n${stderr}`).toBe(0);
  return stdout;
}

/** The test takes the part of systemd, and runs the member as its own user. */
async function follow(line: string, member: MemberProcess, place?: Place): Promise<void> {
  if (line === "systemctl stop etcd") await member.terminate();
  else if (line === "systemctl start etcd") await member.restart();
  else if (!/^(DATA=|WAL=|chown )/.test(line)) await type(line, member, place);
  // If the script ends here, the service either cannot start or finds its data.
  await type("[ ! -e etcd ] || [ -d $DATA/member ]", member, place);
}

/** Starts `./etcd` in the given directory. The first four flags are the name and the data directory. */
function startScriptOf(place: Place | undefined): string {
  if (place === undefined) return 'cd "$0" && exec ./etcd "$@"';
  const data = place.data.endsWith(".etcd") ? "" : `--data-dir ${place.data}`;
  return `cd "$0" && shift 4 && exec ./etcd --name m1 ${data} --wal-dir=${place.wal} "$@"`;
}

async function startEtcd(members: number, place?: Place): Promise<ProcessCluster> {
  const cluster = await ProcessCluster.create({
    kind: "etcd",
    members,
    flags: FLAGS,
    env: { ETCD_MAX_TXN_OPS: "200" },
    each: ({ dataDir }) => ({ command: ["sh", "-c", startScriptOf(place), dataDir] }),
  });
  onTestFinished(() => cluster[Symbol.asyncDispose]());
  const { stdout: program } = await runCommand("which", [etcdServer.path]);
  await symlink(program.trim(), join(cluster.directory, "etcd"));
  await symlink(conclaveServer.path, join(cluster.directory, "conclave"));
  await cluster.startAll();
  return cluster;
}

describe.skipIf(missing !== "")(`docs/operate/from-etcd.md${missing}`, { timeout: 300_000 }, () => {
  test.each(PLACES)(
    "with $title, Conclave replaces a running etcd, etcd replaces it again, and no write is lost",
    async (place) => {
      const member = (await startEtcd(1, place)).member("m1");
      await using witness = await Witness.start(await connect(member.endpoint, WITNESS_OPTIONS));
      using before = new RawClient(member.endpoint);
      const { ID: lease } = await before.call("Lease.LeaseGrant", { TTL: 600 });
      const { header } = await before.call("KV.Put", { key: "greeting", value: "hello", lease });
      for (const line of replace!) {
        if (member.running) await witness.progress();
        await follow(line, member, place);
      }
      expect(await witness.check()).toEqual(["the lock"]);
      using after = new RawClient(member.endpoint);
      const { kvs } = await after.call("KV.Range", { key: "greeting" });
      expect(kvs).toMatchObject([{ mod_revision: header.revision, lease }]);
      expect(kvs[0]?.value.toString()).toBe("hello");

      await witness.stop();
      for (const line of rollBack!) {
        await follow(line, member, place);
        // It may be a mount point, which cannot be moved.
        if (place.wal === "fast-disk") await type("[ -d $WAL ]", member, place);
      }
      // Without its log, etcd would silently begin a new one.
      if (place.wal === "fast-disk") await type("[ ! -e $DATA/member/wal ]", member, place);
      const client = await connect(member.endpoint, WITNESS_OPTIONS);
      witness.resume(client);
      expect(await witness.check()).toEqual(["the lock"]);
      expect((await client.admin.status()).clusterIdentity).toBeUndefined();
    },
  );

  test("a rollback from a backup before the first write repeats no fence, nor does a second migration", async () => {
    const member = (await startEtcd(1)).member("m1");
    const nextFence = async (): Promise<number> => {
      await using client = await connect(member.endpoint, WITNESS_OPTIONS);
      return await client.locks.request("order", (lock) => lock.fence.revision);
    };
    let last = await nextFence();
    for (const line of replace!) await follow(line, member);
    for (const line of rollBack!) {
      await follow(line, member);
      // Only etcdutl allows for fences after the backup.
      if (line.includes("snapshot save") && etcdutl.present) last = await nextFence();
    }
    expect(await nextFence()).toBeGreaterThan(last);
    await using client = await connect(member.endpoint, WITNESS_OPTIONS);
    expect(await client.kv.count({ prefix: "" })).toBe(0);

    // A second migration must not restore the directory that the first one left.
    const migrateAgain = async (): Promise<void> => {
      for (const line of replace!) await follow(line, member);
    };
    await expect(migrateAgain()).rejects.toThrow();
    last = await nextFence();
    await type("rm -r $DATA.before", member);
    await migrateAgain();
    expect(await nextFence()).toBeGreaterThan(last);
  });

  test("of three members, the file with the highest revision has every write", async () => {
    const cluster = await startEtcd(3);
    await using witness = await Witness.start(await connect(cluster.endpoints, WITNESS_OPTIONS));
    const revisions: number[] = [];
    for (const member of cluster.members) {
      if (member.name !== "m3") await witness.progress(5);
      await member.terminate();
      revisions.push(JSON.parse(await type(compare![0]!, member)).revision);
    }
    expect(revisions[0]).toBeLessThan(Math.max(...revisions));
    const latest = cluster.members[revisions.indexOf(Math.max(...revisions))]!;
    await type("cp $DATA/member/snap/db latest.db; ln -sf conclave etcd", latest);
    const restore =
      "conclave snapshot restore latest.db --skip-hash-check --keep-leases --data-dir $DATA $FLAGS";
    for (const member of cluster.members) await type(`rm -r $DATA; ${restore}`, member);
    await cluster.startAll();
    expect(await witness.check()).toEqual(["the lock"]);
  });
});

/** Prints one datagram received on the socket at this path, as systemd receives it. */
const RECEIVER = `use Socket; $| = 1; socket(S, AF_UNIX, SOCK_DGRAM, 0); bind(S, sockaddr_un($ARGV[0])) or die $!;
  print "bound\\n"; recv(S, my $told, 100, 0); print $told`;
const perl = "/usr/bin/perl";

// NotifyAccess=main, as in Debian's etcd.service. systemd-notify, which would be a separate process, is not on the PATH here.
test.skipIf(!conclaveServer.present || !existsSync(perl))(
  "the main process itself notifies systemd that the member is ready",
  async () => {
    const directory = await mkdtemp(join(await dataPlace(), "notify-"));
    onTestFinished(() => rm(directory, { recursive: true, force: true }));
    const [socket, programs] = [join(directory, "socket"), join(directory, "bin")];
    const receiver = spawn(perl, ["-e", RECEIVER, socket]);
    onTestFinished(() => void receiver.kill());
    await once(receiver.stdout, "data");
    await mkdir(programs);
    const needed = { node: process.execPath, perl, sh: "/bin/sh" };
    for (const [name, path] of Object.entries(needed)) await symlink(path, join(programs, name));
    await using cluster = await ProcessCluster.create({
      env: { PATH: programs, NOTIFY_SOCKET: socket },
      command: [conclaveServer.path, "serve"],
    });
    const told = once(receiver.stdout, "data");
    await cluster.startAll();
    expect(String((await told)[0])).toBe("READY=1");
  },
  60_000,
);
