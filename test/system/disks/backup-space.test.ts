// @module-tag storage
// @module-tag backup
// @module-tag needs/processes

import { randomBytes } from "node:crypto";
import { readdir, statfs, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { describe, expect, test } from "vitest";
import { rawClientOf } from "../../support/member-clients.ts";
import type { MemberProcess } from "../../support/member-process.ts";
import { ProcessCluster } from "../../support/process-cluster.ts";
import { runCommand } from "../../support/run-command.ts";
import { conclaveServer } from "../../support/tools.ts";
import { SmallFileSystem } from "./small-file-system.ts";

const MIB = 1024 ** 2;
const large = (): string => randomBytes(MIB / 2).toString("hex");
const PATIENCE = { timeout: 120_000 };
const PATIENT_CALL = { timeoutMs: 60_000 };

const probe = process.platform === "linux" ? SmallFileSystem.mount(16) : null;
probe?.[Symbol.dispose]();

const countOf = (member: MemberProcess, text: string): number =>
  member.log().split(text).length - 1;
const fullsIn = async (path: string) =>
  (await readdir(path)).filter((name) => /Z\.db$/.test(name)).sort();
const put = (member: MemberProcess, key: string, value: string) =>
  rawClientOf(member).call("KV.Put", { key, value }, PATIENT_CALL);

describe.skipIf(probe === null || !conclaveServer.present)(
  "backups on a small volume (a loop mount; needs root)",
  () => {
    test("that they share with the data leave it room, give way to other files, and keep their only chain", async () => {
      using disk = SmallFileSystem.mount(160)!;
      const directory = join(disk.path, "backups");
      const flags = [
        `--snapshot-dir=${directory}`,
        "--snapshot-schedule=1s",
        "--snapshot-keep=100",
      ];
      await using cluster = await ProcessCluster.start({
        each: () => ({ dataDir: join(disk.path, "data"), flags }),
      });
      const [member] = cluster.members as [MemberProcess];
      const unknown = `${member.name}-2020-01-01T00-00-00.000Z.inc`;
      await writeFile(join(directory, unknown), "not a backup");
      for (let nth = 0; nth < 12; nth += 1) await put(member, `${nth}`, large());
      await expect
        .poll(() => countOf(member, "deleted the oldest backups early"), PATIENCE)
        .toBeGreaterThan(2);
      await put(member, "still writable", "1");
      const { bavail, blocks } = await statfs(disk.path);
      expect(bavail / blocks).toBeGreaterThan(0.25);

      while ((await fullsIn(directory)).length > 1 || !member.log().includes("skipped for lack")) {
        await sleep(100);
        const { bavail: free, bsize } = await statfs(disk.path);
        const excessBytes = Math.max(0, free * bsize - 25 * MIB);
        await writeFile(join(disk.path, "other"), Buffer.alloc(Math.min(excessBytes, 4 * MIB)), {
          flag: "a",
          flush: true,
        });
      }
      await expect.poll(() => fullsIn(directory), PATIENCE).toHaveLength(1);
      await put(member, "still writable", "1");
      expect(member.log()).not.toContain("NOSPACE");
      expect(await readdir(directory)).toContain(unknown);
      const status = await runCommand(
        process.execPath,
        [conclaveServer.path, "snapshot", "status", directory],
        PATIENT_CALL,
      );
      expect(status.code).toBe(0);
      const metrics = await (await fetch(`http://${member.endpoint}/metrics`)).text();
      for (const volume of ["data", "backups"]) {
        const [, bytes] =
          new RegExp(`^conclave_disk_available_bytes{volume="${volume}"} (.+)$`, "m").exec(
            metrics,
          ) ?? [];
        expect(Number(bytes)).toBeLessThan(80 * MIB);
      }
    }, 300_000);

    test("of their own continue with a new chain when the increments of one would fill it", async () => {
      using disk = SmallFileSystem.mount(16)!;
      const flags = [`--snapshot-dir=${disk.path}`, "--snapshot-increments=200ms"];
      await using cluster = await ProcessCluster.start({ each: () => ({ flags }) });
      const [member] = cluster.members as [MemberProcess];
      // A member deletes nothing until it has watched the volume for a minute.
      await sleep(61_000);
      // More than the volume holds. History is compacted only after it has been backed up.
      for (let nth = 0; nth < 16; nth += 1) {
        const { header } = await put(member, "key", large());
        await expect
          .poll(() => member.log(), PATIENCE)
          .toMatch(new RegExp(`backup written.*"revision":${header.revision}\\b`));
        await rawClientOf(member).call(
          "KV.Compact",
          { revision: header.revision, physical: true },
          PATIENT_CALL,
        );
      }
      expect(member.log()).toContain("the volume is almost full");
      expect(member.log()).not.toContain("backup failed");
    }, 300_000);
  },
);
