// @module-tag storage
// @module-tag needs/processes

import { randomBytes } from "node:crypto";
import { join } from "node:path";
import { type Client, createClient, op } from "@conclave/client";
import { describe, expect, test } from "vitest";
import { directoryMiB } from "../../support/directory-size.ts";
import { eventually } from "../../support/eventually.ts";
import type { MemberProcess } from "../../support/member-process.ts";
import { ProcessCluster } from "../../support/process-cluster.ts";
import { conclaveServer } from "../../support/tools.ts";
import { SmallFileSystem } from "./small-file-system.ts";

const WAIT_MS = 90_000;
const VALUE = randomBytes(64 * 1024);
/** One MiB. */
const PUTS = Array.from({ length: 16 }, (_, at) => op.put(`state/${at}`, VALUE));

const probe = process.platform === "linux" ? SmallFileSystem.mount(16) : null;
probe?.[Symbol.dispose]();

const stateMiB = (member: MemberProcess): number =>
  directoryMiB(join(member.dataDirectory, "member/state"));

/** @returns the last revision */
async function overwrite(client: Client, sizeMiB: number): Promise<number> {
  let revision = 0;
  for (let nth = 0; nth < sizeMiB; nth += 1) {
    ({ revision } = await client
      .txn()
      .then(...PUTS)
      .commit());
  }
  return revision;
}

describe.skipIf(!conclaveServer.present)("without an operator", { timeout: 300_000 }, () => {
  test.each([{ isKilled: false }, { isKilled: true }])(
    "compacted history leaves the disk (killed after the compaction: $isKilled)",
    async ({ isKilled }) => {
      await using cluster = await ProcessCluster.start();
      const member = cluster.member("m1");
      await using client = createClient(cluster.urls, { timeout: WAIT_MS });
      await client.kv.put("kept", "from the start");
      const revision = await overwrite(client, 200);
      const metrics = await (await fetch(`${cluster.urls[0]}/metrics`)).text();
      expect(Number(/^conclave_store_disk_bytes (.+)$/m.exec(metrics)?.[1])).toBeGreaterThan(
        200 * 1024 ** 2,
      );
      await client.kv.compact(revision);
      if (isKilled) {
        await member.kill();
        await member.restart();
      }
      await eventually(() => expect(stateMiB(member)).toBeLessThan(80), WAIT_MS);
      expect((await client.kv.get("kept"))?.text).toBe("from the start");
      expect(VALUE.equals((await client.kv.get("state/7"))!.value)).toBe(true);
    },
  );

  test("locks resume after a burst of history has filled the quota", async () => {
    const flags = [`--quota-backend-bytes=${16 * 1024 ** 2}`, "--auto-compaction-retention=1h"];
    await using cluster = await ProcessCluster.start({ flags });
    await using client = createClient(cluster.urls, { timeout: WAIT_MS });
    await expect(overwrite(client, 1_000)).rejects.toMatchObject({ code: "NO_SPACE" });
    const log = (): string => cluster.member("m1").log();
    await eventually(() => expect(log()).toContain("the NOSPACE alarm was cleared"), WAIT_MS);
    expect(await client.locks.request("order", () => "held")).toBe("held");
    expect(log()).toContain("compacted history early, because the space quota");
    const metrics = await (await fetch(`${cluster.urls[0]}/metrics`)).text();
    expect(metrics).toMatch(/^conclave_early_compaction_age_seconds \d/m);
  });

  test.skipIf(probe === null)(
    "locks resume after history has filled a disk (a loop mount; needs root)",
    async () => {
      using disk = SmallFileSystem.mount(512)!;
      const flags = ["--auto-compaction-retention=1h"];
      await using cluster = await ProcessCluster.start({
        flags,
        each: () => ({ dataDir: disk.path }),
      });
      await using client = createClient(cluster.urls, { timeout: WAIT_MS });
      await overwrite(client, 200);
      disk.fill(40);
      const log = (): string => cluster.member("m1").log();
      await eventually(() => expect(log()).toContain("the NOSPACE alarm was cleared"), WAIT_MS);
      expect(await client.locks.request("order", () => "held")).toBe("held");
      expect(log()).toContain("compacted history early, because the disk is almost full");
    },
  );
});
