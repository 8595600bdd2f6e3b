// @module-tag membership
// @module-tag needs/processes
// @module-tag ci

import { cp, readFile, rename } from "node:fs/promises";
import { join } from "node:path";
import { systemClock } from "@conclave/base";
import type { MemberId } from "@conclave/raft";
import { expect, test, vi } from "vitest";
import type { Dns } from "../bootstrap/discover-members.ts";
import { SecondClusterCheck } from "../bootstrap/second-cluster.ts";
import { resolveServerConfig } from "../config/resolve.ts";
import { silentLogger } from "../observe/logger.ts";
import { peerDial } from "../peer/peer-channels.ts";
import { withChecksum } from "../storage/disk/small-file.ts";
import { clusterOf } from "../testing/restorable-cluster.ts";

vi.setConfig({ testTimeout: 120_000 });

const REFUSAL = /m0 at http.* was found running as a separate cluster/;

test("of two recovered members, the second does not start, even while the first is down, until it is chosen", async () => {
  const { conclave, pathOf, peerUrl, start, stop, launch, fence } = await clusterOf(3);
  const recover = (at: number) => conclave("recover", "--data-dir", pathOf(at));
  await fence();
  await stop();
  for (const at of [0, 1, 1]) await recover(at);
  await launch(2); // unchanged, and without a majority
  await start([0]);
  await expect(launch(1)).rejects.toThrow(REFUSAL);
  await fence();

  await stop();
  await expect(launch(1)).rejects.toThrow(REFUSAL);
  const stored = JSON.parse(
    (await readFile(join(pathOf(1), "member/peers-to-check"), "utf8")).split("\n")[0]!,
  );
  const [m0, m2] = [0, 2].map((at) => ({ name: `m${at}`, peerUrls: [peerUrl(at)] }));
  expect(stored).toEqual({ peers: expect.arrayContaining([m0, m2]), found: m0 });
  expect(await readFile(join(pathOf(1), "member/peers-to-check"), "utf8")).toBe(
    withChecksum(`${JSON.stringify(stored)}\n`),
  );
  await recover(1);
  await start([1]);
});

test("a recovered member does not start, and does not stop the others, if their majority has returned", async () => {
  const { conclave, pathOf, start, stop, launch, fence } = await clusterOf(3);
  await stop();
  await conclave("recover", "--data-dir", pathOf(2));
  await start([0, 1]);
  const before = await fence();
  await expect(launch(2)).rejects.toThrow("was found running as a separate cluster");
  expect(await fence()).toBe(before + 1);
});

test("two recovered members that start together do not both serve", async () => {
  const { conclave, pathOf, stop, launch, fence } = await clusterOf(2);
  await fence();
  await stop();
  for (const at of [0, 1]) await conclave("recover", "--data-dir", pathOf(at));
  const starts = await Promise.allSettled([launch(0), launch(1)]);
  const reasons = starts.map((each) => (each.status === "rejected" ? String(each.reason) : ""));
  expect(reasons.join()).toContain("a separate cluster");
});

test("members that were each restored without --initial-cluster do not form separate clusters", async () => {
  const { conclave, backup, pathOf, peerUrl, save, erase, start, stop, launch } =
    await clusterOf(2);
  await save();
  await stop();
  for (const at of [0, 1]) {
    await erase(at);
    const place = [`--name=m${at}`, `--initial-advertise-peer-urls=${peerUrl(at)}`];
    await conclave("snapshot", "restore", backup, "--data-dir", pathOf(at), ...place);
  }
  await start([0]);
  await expect(launch(1)).rejects.toThrow(REFUSAL);
});

test("a member that is restored under its own name does not start beside the majority, even if it then lists only itself", async () => {
  const { conclave, backup, pathOf, peerUrl, save, erase, stop, launch } = await clusterOf(3);
  await save();
  await stop([2]);
  await erase(2);
  const initialCluster = `m2=${peerUrl(2)}`;
  const place = ["--name=m2", `--initial-advertise-peer-urls=${peerUrl(2)}`];
  const restore = ["snapshot", "restore", backup, "--data-dir", pathOf(2)];
  await conclave(...restore, ...place, `--initial-cluster=${initialCluster}`);
  await expect(launch(2)).rejects.toThrow(REFUSAL);
  await expect(launch(2, { initialCluster })).rejects.toThrow(REFUSAL);
});

test("of members that once ran alone, the second does not start until it lists only itself or the first is down", async () => {
  const { peerUrl, start, stop, launch, fence } = await clusterOf(2, {}, []);
  const alone = (at: number) => ({ initialCluster: `m${at}=${peerUrl(at)}` });
  for (const at of [0, 1]) await start([at], alone(at));
  await stop();
  await start([0]);
  const before = await fence();
  await expect(launch(1)).rejects.toThrow(
    /m0 at http.* separate cluster.*holders\. To run this member alone with its data, list only itself/,
  );
  await start([1], alone(1));
  expect(await fence()).toBe(before + 1);
  await stop();
  await start([1]);
});

test("members that ran alone, crashed before they stored a state, and start together do not both serve", async () => {
  const { pathOf, peerUrl, erase, start, stop, launch } = await clusterOf(2, {}, []);
  for (const at of [0, 1]) {
    await start([at], { initialCluster: `m${at}=${peerUrl(at)}` });
    await cp(pathOf(at), `${pathOf(at)}.crashed`, { recursive: true });
    await stop([at]);
    await erase(at);
    await rename(`${pathOf(at)}.crashed`, pathOf(at));
  }
  const starts = await Promise.allSettled([launch(0), launch(1)]);
  const reasons = starts.map((each) => (each.status === "rejected" ? String(each.reason) : ""));
  expect(reasons.join()).toContain("a separate cluster");
});

/** Runs the check of a sole member m2, with these settings and this resolver. */
async function checkSole(
  options: Parameters<typeof resolveServerConfig>[0],
  dns?: Dns,
): Promise<void> {
  const config = resolveServerConfig({ name: "m2", ...options });
  const self = { clusterId: 1n, memberId: 1n as MemberId, name: "m2", members: [] };
  const services = {
    dial: peerDial(null),
    clock: systemClock(),
    logger: silentLogger,
    ...(dns && { dns }),
  };
  const check = await SecondClusterCheck.begin(config, self, services);
  const membership = { voters: [self.memberId], learners: [] };
  await check.beforeAnswering({ membership, isRecovering: false });
}

test("a sole member finds a majority among the members that it does not list, and ignores learners", async () => {
  const { conclave, directory, clientUrl, peerUrl, stop } = await clusterOf(3);
  const learner = [
    "m3",
    "--learner",
    "--peer-urls",
    `${peerUrl(2).replace("127.0.0.1", "localhost")}`,
  ];
  await conclave("--endpoints", clientUrl(0), "member", "add", ...learner);
  await stop([2]);
  const options = {
    dataDirectory: directory,
    initialCluster: `m0=${peerUrl(0)},m2=${peerUrl(2)}`,
    listenPeerUrls: [peerUrl(2)],
  };
  await expect(checkSole(options)).rejects.toThrow(/m0 at http.* separate cluster/);
  await stop([1]);
  await checkSole(options);
});

test("a sole member asks the peers in DNS, and starts if the lookup fails", async () => {
  const { directory, peerUrl, stop } = await clusterOf(3);
  await stop([2]);
  const options = {
    dataDirectory: directory,
    discoverySrv: "example.com",
    listenPeerUrls: [peerUrl(2)],
  };
  const records = [0, 1, 2].map((at) => ({
    name: "127.0.0.1",
    port: Number(new URL(peerUrl(at)).port),
  }));
  const dns: Dns = {
    members: async (service) => (service.includes("-ssl") ? [] : records),
    addresses: async () => [],
  };
  await expect(checkSole(options, dns)).rejects.toThrow(
    /separate cluster.* remove --discovery-srv/,
  );
  await checkSole(options, { ...dns, members: async () => [] });
});
