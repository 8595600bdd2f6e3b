// @module-tag consensus
// @module-tag network
// @module-tag needs/processes

import { describe, expect, onTestFailed, test } from "vitest";
import { eventually } from "../../support/eventually.ts";
import { separateHosts } from "../../support/hosts/network.ts";
import type { MemberProcess } from "../../support/member-process.ts";
import { PEER_PORT, ProcessCluster } from "../../support/process-cluster.ts";
import { conclaveServer, missingOf } from "../../support/tools.ts";
import { msUntilWritable } from "../../support/writable.ts";

/** Only detects hangs. simulation/members/silent-links.test.ts checks the goal of 3 s in each of these situations. */
const WAIT_MS = 60_000;

/** How often a member has given up a link by its own keep-alive, without waiting for TCP. */
const silences = (member: MemberProcess) => member.log().split("no response for").length - 1;

async function expectWritable({ members }: ProcessCluster): Promise<void> {
  expect(await msUntilWritable(members, WAIT_MS)).not.toBe(Number.POSITIVE_INFINITY);
}

async function started(): Promise<ProcessCluster> {
  const cluster = await ProcessCluster.start({ members: 3, hasHosts: true });
  onTestFailed(() => console.error(cluster.logTail()));
  return cluster;
}

const missing = missingOf([conclaveServer, separateHosts]);
const options = { skip: missing !== "", timeout: 120_000 };

describe(`silent links between members${missing}`, options, () => {
  test("a member serves writes after it returns under a new address", async () => {
    await using cluster = await started();
    const follower = cluster.othersThan(await cluster.leader())[0]!;
    await cluster.vanish(follower);
    await cluster.network.move(follower.name);
    follower.start();
    await expectWritable(cluster);
  });

  test("all members serve writes after a partition that outlasted their connections", async () => {
    await using cluster = await started();
    await cluster.network.impose({ kind: "cut", port: PEER_PORT });
    await cluster.network.forgetConnections(); // TCP cannot resume them.
    await eventually(() => expect(cluster.members.map(silences)).not.toContain(0), WAIT_MS);
    await cluster.network.heal();
    await expectWritable(cluster);
  });

  test("all members serve writes after a firewall has forgotten their connections", async () => {
    await using cluster = await started();
    await cluster.network.forgetConnections();
    await expectWritable(cluster);
    expect(cluster.logTail(Number.POSITIVE_INFINITY)).not.toContain("ETIMEDOUT"); // They did not wait for TCP.
  });
});
