// @module-tag compatibility
// @module-tag storage
// @module-tag needs/processes
// @module-tag ci
// @module-tag repeat/full

/** The previous release must read all that a member writes by itself. See CONTRIBUTING.md. */
import { rm } from "node:fs/promises";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { isInHistory } from "../../support/built-release.ts";
import { eventually } from "../../support/eventually.ts";
import { isFullSuite } from "../../support/full.ts";
import type { MemberProcess } from "../../support/member-process.ts";
import { LAST_RELEASE } from "../../support/releases.ts";
import { conclaveServer } from "../../support/tools.ts";
import { Witness } from "../../support/witness.ts";
import { MixedFleet } from "./mixed-fleet.ts";
import { builtRelease, startWith } from "./releases.ts";
import { type SecuredCluster, securedCluster, succeed } from "./secured-cluster.ts";

/** Includes building the release. */
const TIMEOUT_MS = 600_000;
const PATIENCE_MS = 120_000;
const current = conclaveServer.path;
const missing = isInHistory(LAST_RELEASE.commit) ? "" : " (not in this clone's history)";

/** Waits for a scheduled backup that has this revision. */
function backedUp(member: MemberProcess, revision: number): Promise<void> {
  return eventually(
    () => {
      const backups = [...member.log().matchAll(/backup written and checked.*?revision\W+(\d+)/g)];
      expect(Number(backups.at(-1)?.[1])).toBeGreaterThanOrEqual(revision);
    },
    PATIENCE_MS,
    250,
  );
}

/** Replaces the data of a cluster of one, and starts it. */
async function restore(secured: SecuredCluster, backups: string, cli: string): Promise<void> {
  const member = secured.cluster.member("m1");
  await member.terminate();
  await rm(member.dataDirectory, { recursive: true, force: true });
  await succeed(cli, "snapshot", "restore", backups, "--data-dir", member.dataDirectory);
  await startWith(secured.cluster, "m1", cli);
}

describe.skipIf(missing !== "")(
  `a rollback to ${LAST_RELEASE.version}${missing}`,
  { timeout: TIMEOUT_MS },
  () => {
    test("after an upgrade under load, with TLS and users, keeps the backups and the work of that SDK and the current one", async () => {
      const previous = await builtRelease(LAST_RELEASE.commit);
      const secured = await securedCluster(previous, 3);
      const { cluster, urls, signIn } = secured;
      await cluster.startAll();
      await using fleet = await MixedFleet.start(LAST_RELEASE.version, (sdk) =>
        signIn("app", urls, sdk),
      );
      await using root = await signIn("root", urls);
      const { clusterIdentity } = await root.admin.status();

      // Only a run `--with full` has time for the second upgrade.
      const phases = {
        upgraded: current,
        returned: previous,
        ...(isFullSuite && { again: current }),
      };
      for (const [phase, cli] of Object.entries(phases)) {
        await fleet.roll(cluster, cli);
        // Features that both releases have must not prevent the rollback either.
        await root.users.add(phase, "a password");
        const { revision } = await root.kv.put(phase, "yes");
        for (const member of cluster.members) await backedUp(member, revision);
      }

      await fleet.finish();
      const { items } = await root.kv.getAll({ prefix: "" });
      for (const url of urls) {
        await using one = await signIn("root", [url]);
        expect((await one.kv.getAll({ prefix: "" })).items).toEqual(items);
        expect(await one.admin.status()).toMatchObject({ clusterIdentity, errors: [] });
      }
      // A member repairs or replaces what it cannot read, which would hide a new format.
      for (const member of cluster.members) {
        expect(member.log().match(/^.*(damaged|quarantine|backup failed).*$/gm)).toBeNull();
      }

      await root.close();
      await Promise.all(cluster.members.map((member) => member.kill()));
      const restored = await securedCluster(previous, 1);
      await restore(restored, secured.backupsOf("m1"), previous);
      await using reader = await restored.signIn("root", restored.urls);
      expect(await reader.users.list()).toEqual(["app", "root", ...Object.keys(phases)].sort());
      expect((await reader.kv.get("returned"))?.text).toBe("yes");
    });

    test("is possible for a member that the current release has created or restored, also after a crash", async () => {
      const previous = await builtRelease(LAST_RELEASE.commit);
      const secured = await securedCluster(current, 1);
      const { cluster, urls, signIn } = secured;
      const { dataDirectory, settings } = cluster.member("m1");
      cluster.reconfigure("m1", { flags: [...settings.flags, "--snapshot-count=100000"] });
      await cluster.startAll();
      const client = await signIn("app", urls);
      await using witness = await Witness.start(client);
      const rollBack = async (): Promise<void> => {
        await cluster.member("m1").kill();
        await startWith(cluster, "m1", previous);
        expect(await witness.check()).toEqual([]);
      };
      const restoreWith = async (cli: string): Promise<void> => {
        await backedUp(cluster.member("m1"), (await client.kv.put("saved", "")).revision);
        await restore(secured, secured.backupsOf("m1"), cli);
        expect((await witness.check()).filter((loss) => loss !== "recent writes")).toEqual([
          "the lock",
        ]);
      };
      await witness.progress();
      await rollBack();
      // Without its state, the member must also read every command in the log.
      await cluster.member("m1").kill();
      await rm(join(dataDirectory, "member/state"), { recursive: true });
      await rollBack();
      await restoreWith(current);
      await backedUp(cluster.member("m1"), (await client.kv.put("restored", "")).revision);
      await rollBack();
      // This chain starts with a full backup of the current release.
      await restoreWith(previous);
    });
  },
);
