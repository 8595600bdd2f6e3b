// @module-tag compatibility
// @module-tag consensus
// @module-tag needs/processes

import { connect } from "@conclave/client";
import { describe, expect, onTestFailed, test } from "vitest";
import { isInHistory } from "../../support/built-release.ts";
import { ProcessCluster } from "../../support/process-cluster.ts";
import { releaseIndex } from "../../support/releases.ts";
import { builtRelease } from "./releases.ts";

/** The last release that a member can tell from 1.1.0, by its batch version. */
const TOO_OLD = releaseIndex.get("0.5.0").commit;
const OLDEST = releaseIndex.get("1.1.0").commit;
const STEP = "upgrade all members to 1.1.0 first";
const missing = [TOO_OLD, OLDEST].every(isInHistory) ? "" : " (not in this clone's history)";

const commandOf = async (commit: string) => [process.execPath, await builtRelease(commit), "serve"];

/** Three members of the release that is too old, with one key. */
async function oldCluster(): Promise<ProcessCluster> {
  const command = await commandOf(TOO_OLD);
  const flags = ["--rejoin-without-data"]; // A refusal must not look like lost data.
  const cluster = await ProcessCluster.start({ members: 3, command, flags });
  onTestFailed(() => console.error(cluster.logTail()));
  await using client = await connect(cluster.endpoints, { timeout: "60s" });
  await client.kv.put("order", "paid");
  return cluster;
}

/**
 * Does the step that the refusal names, and expects that the member has kept its ID and the key.
 */
async function expectUpgradable(cluster: ProcessCluster, name: string, id: bigint): Promise<void> {
  const member = cluster.reconfigure(name, { command: await commandOf(OLDEST) });
  await member.restart();
  await using client = await connect(member.endpoint, { timeout: "60s" });
  expect((await client.kv.get("order"))?.text).toBe("paid");
  expect((await client.admin.status()).id).toBe(id);
}

async function idOf(cluster: ProcessCluster, name: string): Promise<bigint> {
  await using client = await connect(cluster.member(name).endpoint, { timeout: "60s" });
  return (await client.admin.status()).id;
}

describe.skipIf(missing !== "")(`a member that is too old${missing}`, { timeout: 600_000 }, () => {
  test("exits at its introduction with the upgrade step, and keeps its data", async () => {
    await using cluster = await oldCluster();
    const id = await idOf(cluster, "m3");
    await Promise.all(cluster.members.map((member) => member.terminate()));
    const upgraded = ["m1", "m2"].map((name) => cluster.reconfigure(name, { command: undefined }));
    await Promise.all(upgraded.map((member) => member.restart()));

    const old = cluster.member("m3");
    old.start();
    expect(await old.ended(60_000)).toBeGreaterThan(0);
    expect(old.log()).toContain(STEP);
    await expectUpgradable(cluster, "m3", id);
  });

  test("is not served if it is already running, and its cluster continues", async () => {
    await using cluster = await oldCluster();
    const id = await idOf(cluster, "m1");
    await cluster.member("m1").terminate();
    const upgraded = cluster.reconfigure("m1", { command: undefined });
    upgraded.start();
    await expect.poll(() => upgraded.log(), { timeout: 60_000 }).toContain(STEP);

    await using client = await connect(cluster.member("m2").endpoint, { timeout: "60s" });
    await client.kv.put("later", "");
    expect((await fetch(`http://${upgraded.endpoint}/health`)).ok).toBe(false);
    await upgraded.terminate();
    await expectUpgradable(cluster, "m1", id);
  });
});
