// @module-tag backup
// @module-tag needs/processes

import { chown, lstat, mkdir, readdir } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import type { MemberProcess } from "../../support/member-process.ts";
import { ProcessCluster } from "../../support/process-cluster.ts";
import { runCommand } from "../../support/run-command.ts";
import { conclaveServer } from "../../support/tools.ts";

const USER = 990;

const conclave = async (...args: readonly string[]) =>
  (await runCommand(process.execPath, [conclaveServer.path, ...args], { timeoutMs: 60_000 })).code;

async function ownersIn(directory: string): Promise<number[]> {
  const names = ["", ...(await readdir(directory, { recursive: true }))];
  const found = await Promise.all(names.map((name) => lstat(join(directory, name))));
  return [...new Set(found.map(({ uid }) => uid))];
}

test.skipIf(process.getuid?.() !== 0 || !conclaveServer.present)(
  "commands that root runs leave all files to the member's user, even if they are refused (needs root)",
  async () => {
    await using cluster = await ProcessCluster.start({ members: 3 });
    const [member, ...others] = cluster.members as [MemberProcess, ...MemberProcess[]];
    const at = (name: string): string => join(member.settings.dataDir, name);
    const data = at(member.name);
    expect(
      await conclave("snapshot", "save", at("backup.db"), "--endpoints", member.endpoint),
    ).toBe(0);
    await member.terminate();
    await runCommand("chown", ["-R", `${USER}:${USER}`, data]);
    expect(await conclave("recover", "--data-dir", data)).toBe(2);
    expect(await ownersIn(data)).toEqual([USER]);
    for (const other of others) await other.terminate();
    for (const command of ["inspect", "recover"]) {
      expect(await conclave(command, "--data-dir", data)).toBe(0);
      expect(await ownersIn(data)).toEqual([USER]);
    }

    const backups = at("backups");
    const env = { ETCD_SNAPSHOT_DIR: `${backups}/own`, ETCD_SNAPSHOT_SCHEDULE: "1h" };
    Object.assign(member.settings, { env });
    member.start();
    await expect.poll(() => member.log(), { timeout: 60_000 }).toContain("backup written");
    await expect
      .poll(() => conclave("get", "key", "--endpoints", member.endpoint), { timeout: 60_000 })
      .toBe(0);
    await member.terminate();
    for (const place of [data, backups]) expect(await ownersIn(place)).toEqual([USER]);

    const places = [at("empty"), at("parent")];
    for (const place of places) await mkdir(place).then(() => chown(place, USER, USER));
    const restore = ["snapshot", "restore", at("backup.db"), "--data-dir"];
    expect(await conclave(...restore, at("empty"), "--wal-dir", at("parent/wal"))).toBe(0);
    expect(await conclave(...restore, at("parent/new/data"))).toBe(0);
    for (const place of places) expect(await ownersIn(place)).toEqual([USER]);
  },
  300_000,
);
