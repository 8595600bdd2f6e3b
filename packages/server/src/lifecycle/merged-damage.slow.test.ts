// @module-tag storage
// @module-tag needs/processes
// @module-tag ci

/** A changed record with a valid checksum, as LevelDB's merge of a damaged table leaves it. */
import { existsSync } from "node:fs";
import { cp } from "node:fs/promises";
import { revisionKey } from "@conclave/state-machine";
import { KV } from "@conclave/wire";
import { expect, test, vi } from "vitest";
import { openLevel } from "../storage/state/level-database.ts";
import { clusterOf, KEY, type RestorableCluster } from "../testing/restorable-cluster.ts";
import { runConclave } from "../testing/run-conclave.ts";
import { bytes, text } from "../testing/running-member.ts";

vi.setConfig({ testTimeout: 120_000 });

const stateOf = (cluster: RestorableCluster): string => `${cluster.pathOf(0)}/member/state/state-1`;

/** Stops the first member, and changes its value from 1000 to 1001. */
async function damagedCluster(size: number, hasWholeLog: boolean): Promise<RestorableCluster> {
  const cluster = await clusterOf(size);
  if (!hasWholeLog) {
    await cluster.save();
    await cluster.restore();
    await cluster.start();
  }
  const call = cluster.callAt(0);
  const { header } = await call(KV.Put, { ...KEY, value: bytes("1000") });
  await call(KV.Put, { key: bytes("other"), value: bytes("intact") });
  await cluster.stop([0]);
  const level = await openLevel(stateOf(cluster));
  const key = revisionKey(header!.revision, 0);
  const pair = Buffer.from(level.getSync(key)!);
  pair.write("1001", pair.lastIndexOf("1000"));
  const batch = level.batch();
  batch.put(key, pair);
  await batch.write({ sync: true });
  await level.close();
  return cluster;
}

/** The member may refuse for a while. */
function firstAnswer(cluster: RestorableCluster): Promise<string[]> {
  const call = cluster.callAt(0);
  const all = { ...KEY, rangeEnd: bytes("z"), serializable: true };
  const read = async () => (await call(KV.Range, all)).kvs.map(({ value }) => text(value));
  return vi.waitFor(read, { timeout: 60_000 });
}

test.each([
  { source: "the leader", size: 3, hasWholeLog: false },
  { source: "its own log", size: 1, hasWholeLog: true },
])("a member is repaired from $source before it answers", async ({ size, hasWholeLog }) => {
  const cluster = await damagedCluster(size, hasWholeLog);
  await cluster.launch(0);
  expect(await firstAnswer(cluster)).toEqual(["1000", "intact"]);
  expect(existsSync(`${stateOf(cluster)}.damaged`)).toBe(true);
});

test("a sole member refuses to start, and its keys can be read from a recovered copy", async () => {
  const cluster = await damagedCluster(1, false);
  const message = /stored digest.*snapshot restore.*--skip-hash-check/;
  await expect(cluster.launch(0)).rejects.toThrow(message);
  for (const command of ["inspect", "recover"]) {
    const { code, errors } = await runConclave(command, "--data-dir", cluster.pathOf(0));
    expect([code, errors]).toEqual([2, expect.stringMatching(message)]);
  }
  await expect(cluster.launch(0)).rejects.toMatchObject({ code: "DAMAGED" });

  const dataDirectory = `${cluster.directory}/copy`;
  await cp(cluster.pathOf(0), dataDirectory, { recursive: true });
  await cluster.conclave("recover", "--data-dir", dataDirectory, "--skip-hash-check");
  await cluster.start([0], { dataDirectory });
  expect(await firstAnswer(cluster)).toEqual(["1001", "intact"]);
});
