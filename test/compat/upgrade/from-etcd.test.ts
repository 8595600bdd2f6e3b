import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { mkdir, mkdtemp, rename, rm, symlink } from "node:fs/promises";
import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { dataPlace } from "../../support/data-place.ts";
import { ProcessCluster } from "../../support/process-cluster.ts";
import { RawClient } from "../../support/raw-client.ts";
import { runCommand } from "../../support/run-command.ts";
import { conclaveServer, etcdctl, etcdServer, missingOf } from "../../support/tools.ts";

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

describe.skipIf(missing !== "")(`docs/operate/from-etcd.md${missing}`, () => {
  test("Conclave replaces a running etcd, with the same program name, flags, directory and data", async () => {
    const env = { ETCD_MAX_TXN_OPS: "200" };
    await using cluster = await ProcessCluster.start({ kind: "etcd", flags: FLAGS, env });
    const { directory } = cluster;
    const before = cluster.member("m1");
    using client = new RawClient(before.endpoint);
    const { header } = await client.call("KV.Put", { key: "greeting", value: "hello" });

    const [data, backup] = [join(directory, "m1"), join(directory, "backup.db")];
    const save = ["--endpoints", before.endpoint, "snapshot", "save", backup];
    const options = { env: { ...process.env, ETCDCTL_API: "3" } };
    expect(await runCommand(etcdctl.path, save, options)).toMatchObject({ code: 0 });
    await before.terminate();
    await rename(data, `${data}.before`);
    const restore = ["snapshot", "restore", backup, "--data-dir", data];
    expect(await runCommand(conclaveServer.path, restore, { timeoutMs: 60_000 })).toMatchObject({
      code: 0,
    });

    const program = join(directory, "etcd");
    await symlink(conclaveServer.path, program);
    const after = cluster.reconfigure("m1", { command: [program] });
    await after.restart();
    using again = new RawClient(after.endpoint);
    const { kvs } = await again.call("KV.Range", { key: "greeting" });
    expect(kvs).toMatchObject([{ mod_revision: header.revision }]);
    expect(kvs[0]?.value.toString()).toBe("hello");
    expect(await after.terminate()).toBe(0);
  }, 120_000);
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
