// @module-tag backup
// @module-tag deploy
// @module-tag needs/processes

import { copyFile, mkdir, mkdtempDisposable, readdir, readFile, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import { freePorts } from "../../support/free-ports.ts";
import { RunningCommand, runCommand } from "../../support/run-command.ts";
import { conclaveServer, missingOf, rclone } from "../../support/tools.ts";
import { DEPLOY } from "./image.ts";

const TIMEOUT_MS = 120_000;
const missing = missingOf([conclaveServer, rclone]);

test.skipIf(missing !== "")(
  `restore-backup finds a file that was copied from another bucket into the pod${missing}`,
  { timeout: TIMEOUT_MS },
  async () => {
    await using directory = await mkdtempDisposable(join(tmpdir(), "conclave-restore-"));
    const pathOf = (...names: readonly string[]) => join(directory.path, ...names);
    for (const name of ["bin", "backups", "first-bucket", "second-bucket"]) {
      await mkdir(pathOf(name));
    }
    const launcher = `#!/bin/sh\nexec '${process.execPath}' '${conclaveServer.path}' "$@"\n`;
    await writeFile(pathOf("bin", "conclave"), launcher, { mode: 0o700 });
    const PATH = [pathOf("bin"), dirname(rclone.path), process.env.PATH].join(":");

    const [clientPort, peerPort] = await freePorts(2);
    const flags = [
      `--data-dir=${pathOf("data")}`,
      `--listen-client-urls=http://127.0.0.1:${clientPort}`,
      `--listen-peer-urls=http://127.0.0.1:${peerPort}`,
      `--snapshot-dir=${pathOf("lost")}`,
      "--snapshot-schedule=1h",
      `--snapshot-copy-to=${pathOf("first-bucket")}`,
    ];
    await using _member = new RunningCommand("conclave", ["serve", ...flags], { env: { PATH } });
    const copies = async () =>
      (await readdir(pathOf("first-bucket"))).filter((name) => name.endsWith(".db"));
    await expect.poll(copies, { timeout: TIMEOUT_MS }).toHaveLength(1);
    const [name = ""] = await copies();
    await copyFile(pathOf("first-bucket", name), pathOf("backups", name));

    const script = await readFile(join(DEPLOY, "chart/scripts/restore-backup"), "utf8");
    await writeFile(pathOf("restore-backup"), script.replaceAll("/backups", pathOf("backups")));
    const env = { PATH, NAME: "conclave-0", ETCD_SNAPSHOT_COPY_TO: pathOf("second-bucket") };
    const args = [pathOf("restore-backup"), "--check"];
    expect(await runCommand("sh", args, { env, timeoutMs: TIMEOUT_MS })).toMatchObject({
      code: 0,
      stdout: expect.stringContaining("can be restored"),
    });
  },
);
