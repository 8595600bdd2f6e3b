// @module-tag backup
// @module-tag needs/processes

import { join } from "node:path";
import { expect, test } from "vitest";
import { clusterOf } from "../testing/restorable-cluster.ts";
import { runConclave } from "../testing/run-conclave.ts";

test("a restore warns if its flags have one member's peer URL from before a change", async () => {
  const cluster = await clusterOf(3);
  await cluster.save();
  let restores = 0;
  const errorsWith = async (...urls: readonly string[]): Promise<string> => {
    restores += 1;
    const flags = [
      `--data-dir=${join(cluster.directory, `restored-${restores}`)}`,
      "--name=m0",
      `--initial-advertise-peer-urls=${urls[0]}`,
      `--initial-cluster=${urls.map((url, at) => `m${at}=${url}`).join()}`,
    ];
    const { code, errors } = await runConclave("snapshot", "restore", cluster.backup, ...flags);
    expect(code).toBe(0);
    return errors;
  };
  const [m0, m1, m2] = [cluster.peerUrl(0), cluster.peerUrl(1), cluster.peerUrl(2)];
  expect(await errorsWith(m0, m1, m2)).toBe("");
  expect(await errorsWith("http://a:2380", "http://b:2380", "http://c:2380")).toBe("");
  expect(await errorsWith(m0, m1, "http://c:2380")).toContain(
    `has m2 at http://c:2380, but the backup has it at ${m2}`,
  );
}, 120_000);
