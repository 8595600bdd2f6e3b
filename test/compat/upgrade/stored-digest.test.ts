// @module-tag compatibility
// @module-tag storage
// @module-tag needs/processes

/**
 * 0.9.0 stores no digest, and leaves that of a later release in place until it applies an entry.
 */
import { readdir } from "node:fs/promises";
import { join } from "node:path";
import { connect } from "@conclave/client";
import { describe, expect, test } from "vitest";
import { OfflineMember } from "../../../packages/server/src/offline/offline-member.ts";
import { isInHistory } from "../../support/built-release.ts";
import type { MemberProcess } from "../../support/member-process.ts";
import { ProcessCluster } from "../../support/process-cluster.ts";
import { releaseIndex } from "../../support/releases.mjs";
import { builtRelease } from "./releases.ts";
import { succeed } from "./secured-cluster.ts";

const { commit } = releaseIndex.get("0.9.0");
const missing = isInHistory(commit) ? "" : " (not in this clone's history)";

async function fillAndStop(cluster: ProcessCluster): Promise<void> {
  {
    await using client = await connect(cluster.member("m1").endpoint);
    for (let value = 1; value <= 20; value += 1) await client.kv.put("key", `${value}`);
  }
  for (const member of cluster.members) await member.terminate();
}

/** Opens the state as a start does, and expects that it had a digest and needed no repair. */
async function expectAccepted({ dataDirectory }: MemberProcess): Promise<number> {
  const opened = await OfflineMember.open(dataDirectory);
  const { hasStoredDigest, revisionCount } = opened.machine;
  await opened.close();
  expect(await readdir(join(dataDirectory, "member/state"))).toEqual(["current", "state-1"]);
  expect(hasStoredDigest).toBe(true);
  return revisionCount;
}

describe.skipIf(missing !== "")(`an outdated digest${missing}`, { timeout: 600_000 }, () => {
  test("is ignored after 0.9.0 has finished a sweep", async () => {
    const previous = await builtRelease(commit);
    await using cluster = await ProcessCluster.start({ members: 3 });
    await fillAndStop(cluster);
    // No signal can be timed to stop a member within a sweep.
    const { machine, storage } = await OfflineMember.open(cluster.member("m1").dataDirectory);
    machine.skipRevisions(1);
    machine.compactStep(5);
    storage.store.seal(machine.appliedIndex);
    await storage.close();
    expect(await expectAccepted(cluster.member("m1"))).toBe(16);

    // Without a majority, it sweeps and applies nothing.
    const member = cluster.reconfigure("m1", { command: [process.execPath, previous, "serve"] });
    const loggedBytes = member.log().length;
    member.start();
    await expect
      .poll(() => member.log().slice(loggedBytes), { timeout: 60_000 })
      .toContain("waiting for a majority");
    await member.terminate();
    expect(await expectAccepted(member)).toBe(1);
  });

  test("is ignored after 0.9.0 has recovered a sole member", async () => {
    const previous = await builtRelease(commit);
    await using cluster = await ProcessCluster.start();
    await fillAndStop(cluster);
    const member = cluster.member("m1");
    await succeed(previous, "recover", "--data-dir", member.dataDirectory);
    await expectAccepted(member);
    await member.restart();
  });
});
