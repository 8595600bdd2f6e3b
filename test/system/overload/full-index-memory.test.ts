// @module-tag limits
// @module-tag needs/cores

import { type Client, connect, op } from "@conclave/client";
import { expect, test } from "vitest";
import { startLimited, takeExtremes } from "../../support/limited-cluster.ts";
import { runCommand } from "../../support/run-command.ts";
import { conclaveServer } from "../../support/tools.ts";

const MEMORY_MIB = 512;
const BATCH = 100;

/** Adds the items `[from, from + BATCH)`. */
type Add = (client: Client, from: number) => Promise<unknown>;

const batchAt = (from: number): number[] => Array.from({ length: BATCH }, (_, at) => from + at);
const keyOf = (at: number, bytes: number): string => `seen/${at}/`.padEnd(bytes, "k");

const keysOf =
  (bytes: number): Add =>
  (client, from) =>
    client
      .txn()
      .then(...batchAt(from).map((at) => op.put(keyOf(at, bytes), "1")))
      .commit();

const leases: Add = (client, from) =>
  Promise.all(batchAt(from).map(() => client.leases.grant("1h")));

const leasedKeys: Add = async (client, from) => {
  const { leaseId } = await client.leases.grant("1h");
  const puts = batchAt(from).map((at) => op.put(keyOf(at, 37), "1", { leaseId }));
  await client
    .txn()
    .then(...puts)
    .commit();
};

/** Resolves with the number of items that were added before the refusal. */
async function fill(client: Client, add: Add): Promise<number> {
  let [next, added] = [0, 0];
  const write = async (): Promise<void> => {
    for (;;) {
      next += BATCH;
      await add(client, next - BATCH);
      added += BATCH;
    }
  };
  const refusal = { code: "NO_SPACE" };
  await Promise.all([1, 2, 3, 4].map(() => expect(write()).rejects.toMatchObject(refusal)));
  return added;
}

test.for<[string, Add, number]>([
  ["keys of 37 bytes", keysOf(37), 1_000_000],
  ["keys of 400 bytes", keysOf(400), 200_000],
  ["keys on leases", leasedKeys, 450_000],
])(
  "a member of 512 MiB refuses further %s, restarts, deletes them and continues",
  { timeout: 600_000 },
  async ([, add, countMin]) => {
    await using deployment = await startLimited(MEMORY_MIB);
    const member = deployment.members[0]!;
    await using client = await connect(deployment.endpoints, { timeout: "120s" });
    const count = await fill(client, add);
    expect(count).toBeGreaterThanOrEqual(countMin);
    await member.kill();
    member.start(); // It is not healthy during the alarm.
    const patience = { timeout: 180_000, interval: 500 };
    await expect.poll(() => client.kv.count("seen/"), patience).toBe(count);

    const del = ["del", "--prefix", "seen/", "--endpoints", member.endpoint];
    const deleted = await runCommand(process.execPath, [conclaveServer.path, ...del], {
      timeoutMs: 300_000,
    });
    expect(deleted, member.logTail()).toMatchObject({ code: 0, stdout: `${count}\n` });
    await expect.poll(() => client.admin.alarms(), patience).toEqual([]);
    // The history of the deleted keys fills the index until the member has compacted it.
    const metrics = async () => (await fetch(`${deployment.urls[0]}/metrics`)).text();
    await expect.poll(metrics, patience).toMatch(/^conclave_index_full 0$/m);
    await client.kv.put("again", "");
    expect(takeExtremes(member).peakMiB).toBeLessThan(MEMORY_MIB);
  },
);

test("a member in a parent group of 512 MiB refuses further leases", {
  timeout: 600_000,
}, async () => {
  await using deployment = await startLimited(MEMORY_MIB, [], conclaveServer.path, true);
  await using client = await connect(deployment.endpoints, { timeout: "120s" });
  const count = await fill(client, leases);
  expect(count).toBeGreaterThanOrEqual(260_000);
  const { peakMiB } = takeExtremes(deployment.members[0]!);
  expect(peakMiB).toBeLessThan(MEMORY_MIB);
  expect(await client.kv.get("absent")).toBeNull();
});
