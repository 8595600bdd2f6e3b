import { setTimeout as sleep } from "node:timers/promises";
import { describe, expect, onTestFailed, test } from "vitest";
import { separateHosts } from "../../support/hosts/network.ts";
import { PEER_PORT, ProcessCluster } from "../../support/process-cluster.ts";
import { conclaveServer, missingOf } from "../../support/tools.ts";
import { msUntilWritable } from "../../support/writable.ts";

/** Far above the goal of 3 s, because the machine may be busy, and far below the 40 s of a keepalive with default settings. */
const RECOVERY_MS_MAX = 15_000;
/** TCP retransmits about 13 s and 26 s after a loss, so a link that waits for it needs 12 s more after this outage. */
const OUTAGE_MS = 14_000;
const AFTER_OUTAGE_MS_MAX = 8_000;

async function started(): Promise<ProcessCluster> {
  const cluster = await ProcessCluster.start({ members: 3, hasHosts: true });
  onTestFailed(() => console.error(cluster.logTail()));
  return cluster;
}

const missing = missingOf([conclaveServer, separateHosts]);
const options = { skip: missing !== "", timeout: 120_000 };

describe(`silent links between members${missing}`, options, () => {
  test("a member serves writes soon after it returns under a new address", async () => {
    await using cluster = await started();
    const follower = cluster.othersThan(await cluster.leader())[0]!;
    await cluster.vanish(follower);
    await cluster.network.move(follower.name);
    follower.start();
    const ms = await msUntilWritable(cluster.members, RECOVERY_MS_MAX);
    expect(ms).toBeLessThan(RECOVERY_MS_MAX);
  });

  test("all members serve writes soon after a long partition has healed", async () => {
    await using cluster = await started();
    await cluster.network.impose({ kind: "cut", port: PEER_PORT });
    await sleep(OUTAGE_MS);
    await cluster.network.heal();
    const ms = await msUntilWritable(cluster.members, AFTER_OUTAGE_MS_MAX);
    expect(ms).toBeLessThan(AFTER_OUTAGE_MS_MAX);
  });

  test("all members serve writes soon after a firewall has forgotten their connections", async () => {
    await using cluster = await started();
    await cluster.network.forgetConnections();
    const ms = await msUntilWritable(cluster.members, RECOVERY_MS_MAX);
    expect(ms).toBeLessThan(RECOVERY_MS_MAX);
  });
});
