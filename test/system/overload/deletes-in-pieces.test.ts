// @module-tag limits
// @module-tag needs/processes
// @module-tag ci

import { type Client, connect, op } from "@conclave/client";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { ProcessCluster } from "../../support/process-cluster.ts";
import { runCommand } from "../../support/run-command.ts";
import { conclaveServer } from "../../support/tools.ts";

vi.setConfig({ testTimeout: 120_000, hookTimeout: 120_000 });

/** The lowest value of `--max-request-keys`. */
const KEYS_MAX = 100;

let deployment: ProcessCluster;
let client: Client;

beforeAll(async () => {
  deployment = await ProcessCluster.start({ flags: [`--max-request-keys=${KEYS_MAX}`] });
  client = await connect(deployment.endpoints, { timeout: "60s" });
});

afterAll(async () => {
  await client?.close();
  await deployment?.[Symbol.asyncDispose]();
});

const upTo = (count: number): number[] => Array.from({ length: count }, (_, at) => at);

async function putAll(keys: readonly (string | Uint8Array)[], value = ""): Promise<void> {
  for (let at = 0; at < keys.length; at += 100) {
    const puts = keys.slice(at, at + 100).map((key) => op.put(key, value));
    await client
      .txn()
      .then(...puts)
      .commit();
  }
}

const del = (prefix: string, { endpoints } = deployment) =>
  runCommand(process.execPath, [
    conclaveServer.path,
    ...["del", "--prefix", prefix, "--endpoints", endpoints.join()],
  ]);

test("conclave del is atomic at the limit", async () => {
  await putAll(upTo(KEYS_MAX).map((at) => `few/${at}`));
  const { revision } = await client.kv.put("other", "");
  expect(await del("few/")).toMatchObject({ code: 0, stdout: `${KEYS_MAX}\n` });
  expect((await client.kv.getAll("few/")).revision).toBe(revision + 1);
});

test("conclave del keeps its writes within the limit of 512 MiB, although its member accepts more", async () => {
  await using large = await ProcessCluster.start({ flags: ["--max-request-keys=1000000"] });
  await using client = await connect(large.endpoints, { timeout: "60s" });
  // 13.7 MiB of keys, of which one write may delete 12.8.
  for (const at of upTo(14)) await client.kv.put(`long/${at}/`.padEnd(1_000 * 1024, "-"), "");
  const { revision } = await client.kv.put("other", "");
  expect(await del("long/", large)).toMatchObject({ code: 0, stdout: "14\n" });
  expect(await client.kv.getAll("long/")).toMatchObject({ count: 0, revision: revision + 2 });
});

test("conclave del deletes keys of which two do not fit a request as the bounds of a piece", async () => {
  await using large = await ProcessCluster.start({ flags: ["--max-request-keys=1000000"] });
  await using client = await connect(large.endpoints, { timeout: "60s" });
  for (const at of upTo(16)) await client.kv.put(`long/${at}/`.padEnd(1_000 * 1024, "-"), "");
  await Promise.all(upTo(2_000).map((at) => client.kv.put(`long/short/${at}`, "")));
  const before = await client.kv.getAll("none/");
  expect(await del("long/", large)).toMatchObject({ code: 0, stdout: "2016\n" });
  const after = await client.kv.getAll("long/");
  expect(after.count).toBe(0);
  // The pieces grow again after the long keys.
  expect(after.revision - before.revision).toBeLessThan(100);
});

test("beyond the limit, deleteAll deletes nothing, and conclave del works in pieces", async () => {
  const binary = upTo(256).map((at) => Buffer.from([...Buffer.from("many/"), 0xff, at]));
  await putAll(["many", "many0", "many/", ...upTo(743).map((at) => `many/${at}`), ...binary]);
  await expect(client.kv.deleteAll("many/")).rejects.toMatchObject({
    code: "INVALID_ARGUMENT",
    outcome: "not-applied",
    message: expect.stringMatching(/--max-request-keys.*smaller ranges/),
  });
  expect(await del("many/")).toMatchObject({ code: 0, stdout: "1000\n" });
  const { items } = await client.kv.getAll({ prefix: "many" });
  expect(items.map(({ keyText }) => keyText)).toEqual(["many", "many0"]);
});

test("conclave del also deletes a key that exceeds the limit by its length", async () => {
  await putAll(["long/a", "long/b".padEnd(2 * 256 * KEYS_MAX, "-"), "long/c"]);
  await expect(client.kv.deleteAll("long/")).rejects.toThrow("--max-request-keys");
  expect(await del("long/")).toMatchObject({ code: 0, stdout: "3\n" });
});

test("a queue with many removed jobs, ids without a lease and counters is deleted", async () => {
  const prefix = "conclave.queue/mails/";
  const queue = client.queue<number>("mails");
  await Promise.all(upTo(150).map((job) => queue.add(job, { id: `${job}` })));
  for (const job of upTo(149)) await queue.remove(`${job}`);
  await putAll(upTo(150).map((at) => `${prefix}id/finished-${at}`));
  // Producers and workers that have gone. Only the sum of their counters is zero.
  const counters = (name: string): string[] => upTo(450).map((at) => `${prefix}count/${name}${at}`);
  await putAll(counters("producer"), JSON.stringify({ waiting: 1 }));
  await putAll(counters("worker"), JSON.stringify({ waiting: -1 }));

  const keyCount = await client.kv.count(prefix);
  await expect(queue.delete()).rejects.toMatchObject({ code: "FAILED_PRECONDITION" });
  expect(await client.kv.count(prefix)).toBe(keyCount);

  await queue.remove("149");
  expect(await queue.delete()).toBe(true);
  expect(await client.kv.count(prefix)).toBe(0);
});

test("a queue with many ids and counters is deleted to make room in a full index", async () => {
  const flags = [`--max-request-keys=${KEYS_MAX}`, `--max-index-bytes=${2 ** 20}`];
  await using small = await ProcessCluster.start({ flags });
  await using client = await connect(small.endpoints, { timeout: "60s" });
  const prefix = "conclave.queue/mails/";
  for (const at of upTo(60)) await client.kv.put(`${prefix}count/worker${at}`, "{}");
  const fill = async (): Promise<void> => {
    for (const at of upTo(500)) await client.kv.put(`${prefix}id/${at}`.padEnd(2_000, "-"), "");
  };
  await expect(fill()).rejects.toMatchObject({ code: "NO_SPACE" });
  expect(await client.queue("mails").delete()).toBe(true);
  expect(await client.kv.count(prefix)).toBe(0);
});

test("a schedule with a long history is removed", async () => {
  {
    await using schedule = client.schedule("report", "0 3 1 1 *", async () => {});
    await schedule.runNow();
  }
  const moments = upTo(250).map((at) => new Date(at * 60_000).toISOString());
  const records = moments.map((moment) => `conclave.jobs/run/report/${moment}`);
  await putAll(records, JSON.stringify({ state: "done" }));
  expect(await client.removeSchedule("report")).toBe(true);
  expect(await client.kv.count("conclave.jobs/")).toBe(0);
});

test("a latch with many names is removed", async () => {
  const keyCount = () => client.kv.count("conclave.transact/latch/");
  const latch = client.latch("import", { count: 2_000 });
  for (const round of upTo(10)) {
    await Promise.all(upTo(40).map((at) => latch.countDown({ by: `${round}-${at}` })));
  }
  expect(await keyCount()).toBeGreaterThan(2 * KEYS_MAX);
  await latch.remove();
  expect(await keyCount()).toBe(0);
});
