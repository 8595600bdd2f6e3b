// @module-tag membership
// @module-tag needs/processes

import { setTimeout as sleep } from "node:timers/promises";
import { Maintenance } from "@conclave/wire";
import { expect, onTestFinished, test } from "vitest";
import { freePorts } from "../../../../test/support/free-ports.ts";
import { type Logger, silentLogger } from "../observe/logger.ts";
import { clusterOf } from "../testing/restorable-cluster.ts";

/** Longer than a start without an introduction is ignored. */
const WATCH_MS = 6_000;

test("members that outlive their cluster do not change the cluster that replaces it", async () => {
  const cluster = await clusterOf(3);
  const termAt = async (at: number) => (await cluster.callAt(at)(Maintenance.Status, {})).raftTerm;
  // Two members move to other ports, as pods do that have lost their names. They keep a leader.
  const urls = (await freePorts(4)).map((port) => `http://127.0.0.1:${port}`);
  const initialCluster = `m0=${cluster.peerUrl(0)},m1=${urls[0]},m2=${urls[1]}`;
  await cluster.stop();
  await cluster.start();
  await cluster.stop();
  const move = async (at: number): Promise<void> => {
    const ports = { listenPeerUrls: [urls[at - 1]!], listenClientUrls: [urls[at + 1]!] };
    const server = await cluster.launch(at, { ...ports, initialCluster });
    onTestFinished(() => server.close());
    await server.ready;
  };
  await Promise.all([1, 2].map(move));
  await cluster.start([0]);
  await sleep(1_000);
  await cluster.stop([0]);

  const lines: string[] = [];
  const warn = (...line: unknown[]): void => void lines.push(JSON.stringify(line));
  const logger: Logger = { ...silentLogger, warn, with: () => logger };
  const replace = async (at: number) =>
    (await cluster.launch(at, { dataDirectory: `${cluster.pathOf(at)}-new` }, logger)).ready;
  await Promise.all([1, 2].map(replace));
  await replace(0);
  const term = await termAt(0);
  await sleep(WATCH_MS);
  expect(await termAt(0)).toBe(term);
  expect(lines.join()).toContain("cluster identity mismatch");
  await cluster.fence();
}, 120_000);
