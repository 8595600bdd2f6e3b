// @module-tag limits
// @module-tag needs/processes

import { randomUUID } from "node:crypto";
import { type Client, connect, type Job, op } from "@conclave/client";
import { expect, test, vi } from "vitest";
import { builtRelease } from "../../support/built-release.ts";
import { eventually } from "../../support/eventually.ts";
import { ProcessCluster } from "../../support/process-cluster.ts";
import { RawClient } from "../../support/raw-client.ts";
import { releaseIndex } from "../../support/releases.ts";
import { runCommand } from "../../support/run-command.ts";
import { conclaveServer } from "../../support/tools.ts";

// History stays for ten seconds, so an alarm ends no sooner after the deletes.
vi.setConfig({ testTimeout: 240_000 });
const SOON = { timeout: 60_000, interval: 250 };

const LIMIT_BYTES = 8 * 2 ** 20;
const LIMITED = [`--max-index-bytes=${LIMIT_BYTES}`];
const KEY_BYTES = 1_000;
/** The last of these keys fills the index. See "A full index" in docs/reference/limits.md. */
const KEYS_MAX = Math.ceil(LIMIT_BYTES / (67.5 + 1.5 * KEY_BYTES));
const FULL = {
  code: "NO_SPACE",
  outcome: "not-applied",
  message: expect.stringMatching(/index .* --max-index-bytes \(8388608\); delete keys .* memory/),
};

const keyOf = (at: number): string => `seen/${at}/`.padEnd(KEY_BYTES, "k");
const clientOf = (...endpoints: string[]): Promise<Client> =>
  connect(endpoints, { timeout: "60s" });
const alarmsOf = (client: Client) => expect.poll(() => client.admin.alarms(), SOON);

async function fill(client: Client, count: number): Promise<void> {
  for (let from = 0; from < count; from += 100) {
    const keys = Array.from({ length: Math.min(100, count - from) }, (_, at) => keyOf(from + at));
    await client
      .txn()
      .then(...keys.map((key) => op.put(key, "")))
      .commit();
  }
}

test("keys are accepted up to the limit, and again after deletes have made room", async () => {
  await using deployment = await ProcessCluster.start({ flags: LIMITED });
  await using client = await clientOf(...deployment.endpoints);
  await fill(client, KEYS_MAX - 1);
  await client.kv.put(keyOf(KEYS_MAX - 1), "");
  await expect(client.kv.put(keyOf(KEYS_MAX), "")).rejects.toMatchObject(FULL);
  const metrics = async () => (await fetch(`${deployment.urls[0]}/metrics`)).text();
  expect(await metrics()).toMatch(/^conclave_index_full 1$/m);
  await expect.poll(() => deployment.members[0]!.log(), SOON).toContain("refusing plain writes");
  expect(await client.admin.alarms()).toEqual([]);

  const args = [conclaveServer.path, "status", "--endpoints", deployment.endpoints.join()];
  const { code, stdout } = await runCommand(process.execPath, args);
  expect(code).toBe(1);
  expect(stdout).toMatch(/ \d+ +[\d.]+ [MG]iB +[\d.]+ [MG]iB +100% of 8 MiB .*the index is full/);
  expect(deployment.members[0]!.log()).toMatch(/memory limits.*keysMax.*indexBytesMax\W+8388608/);

  expect(await client.kv.count("seen/")).toBe(KEYS_MAX);
  await client.kv.deleteAll("seen/");
  await eventually(() => client.kv.put("first", ""), SOON.timeout);
  // The deleted keys leave the index once a later revision is compacted.
  await expect.poll(metrics, SOON).toMatch(/^conclave_index_bytes \d\d$/m);
  await fill(client, KEYS_MAX - 10);
});

test("a backlog that fills the index stops no coordination, and drains", async () => {
  await using deployment = await ProcessCluster.start({ flags: ["--max-index-bytes=1048576"] });
  await using producer = await clientOf(...deployment.endpoints);
  const jobs = Array.from({ length: 100 }, (_, at) => at);
  const addForever = async (): Promise<void> => {
    for (;;) await producer.queue("mails").addAll(jobs);
  };
  await expect(addForever()).rejects.toMatchObject({ code: "NO_SPACE" });

  await using client = await clientOf(...deployment.endpoints);
  await client.locks.request("account", async (lock) => {
    await expect(lock.kv.put("guarded", "")).rejects.toMatchObject({ code: "NO_SPACE" });
  });
  await using _term = await client.election("billing").campaign();
  await using _instance = await client.services.register("api", {
    addr: deployment.members[0]!.endpoint,
  });
  // As etcd's clients lock and campaign.
  using raw = new RawClient(deployment.members[0]!.endpoint);
  const { ID: lease } = await raw.call("Lease.LeaseGrant", { TTL: 600 });
  await raw.call("Lock.Lock", { name: "theirs", lease });
  await raw.call("Election.Campaign", { name: "leader", lease });
  expect(await client.admin.alarms()).toEqual([]);

  await using _worker = client.queue("mails").work(async () => {}, { concurrency: 50 });
  await expect.poll(() => client.queue("mails").counts(), SOON).toMatchObject({ waiting: 0 });
  await eventually(() => client.kv.put("plain", ""), SOON.timeout);
  expect(deployment.members[0]!.log()).not.toContain("NOSPACE");
});

test("a backlog of jobs with ids drains, although their ids are kept", async () => {
  await using deployment = await ProcessCluster.start({ flags: ["--max-index-bytes=1048576"] });
  await using client = await clientOf(...deployment.endpoints);
  const queue = client.queue("mails");
  const ids: string[] = [];
  const add = () => queue.add(0, { id: ids[ids.push(randomUUID().repeat(2)) - 1]! });
  const addForever = async (): Promise<void> => {
    for (;;) await Promise.all(Array.from({ length: 50 }, add));
  };
  await expect(addForever()).rejects.toMatchObject({ code: "NO_SPACE" });

  const ran: unknown[] = [];
  await using _worker = queue.work((job) => void ran.push(job.id), { concurrency: 50 });
  await expect.poll(() => queue.counts(), SOON).toMatchObject({ waiting: 0, running: 0 });
  await eventually(() => client.kv.put("plain", ""), SOON.timeout);
  await queue.add(0, { id: ids[0]! });
  await queue.add(0, { id: "last" });
  await expect.poll(() => ran, SOON).toContain("last");
  expect(ran.filter((id) => id === ids[0])).toHaveLength(1);
  expect(deployment.members[0]!.log()).not.toContain("NOSPACE");
});

test("a job whose write meets a full index waits for space, and shards still get owners", async () => {
  await using deployment = await ProcessCluster.start({ flags: ["--max-index-bytes=1048576"] });
  await using client = await clientOf(...deployment.endpoints);
  await client.queue("mails").add(0);
  const runShards = async (): Promise<void> => {
    await using worker = await clientOf(...deployment.endpoints);
    const stop = new AbortController();
    const owned = new Set<unknown>();
    const running = worker.shards("group", { count: 2 }).run(
      async (shard) => {
        owned.add(shard.id);
        await shard.until();
      },
      { signal: stop.signal },
    );
    await expect.poll(() => owned.size, SOON).toBe(2);
    stop.abort();
    await running;
  };
  await runShards();
  await expect(fill(client, KEYS_MAX)).rejects.toMatchObject({ code: "NO_SPACE" });
  const fillRest = async (): Promise<void> => {
    for (let at = KEYS_MAX; ; at++) await client.kv.put(keyOf(at), "");
  };
  await expect(fillRest()).rejects.toMatchObject({ code: "NO_SPACE" });

  let attempts = 0;
  const handler = async (job: Job<unknown>): Promise<void> => {
    attempts = job.attempt;
    await job.kv.put("result", "yes");
  };
  const options = { retries: 1, backoff: () => 50, onError: () => {} };
  await using _worker = client.queue("mails").work(handler, options);
  await expect.poll(() => attempts, SOON).toBeGreaterThan(2);

  await runShards();

  await client.kv.deleteAll("seen/");
  await expect.poll(() => client.kv.count({ key: "result" }), SOON).toBe(1);
});

test("a burst of plain writes leaves the reserve to coordination", async () => {
  await using deployment = await ProcessCluster.start({ flags: ["--max-index-bytes=1048576"] });
  await using client = await clientOf(...deployment.endpoints);
  await Promise.allSettled(Array.from({ length: 2_000 }, (_, at) => client.kv.put(keyOf(at), "")));
  await client.locks.request("account", () => {});
  expect(await client.admin.alarms()).toEqual([]);
});

test("leases fill the index and its reserve too, and its holders can still renew and release", async () => {
  await using deployment = await ProcessCluster.start({ flags: ["--max-index-bytes=1048576"] });
  await using client = await clientOf(...deployment.endpoints);
  const lock = await client.locks.acquire("held");
  const leaseIds: bigint[] = [];
  const grantAll = async (): Promise<void> => {
    for (;;) leaseIds.push((await client.leases.grant("1h")).leaseId);
  };
  await expect(grantAll()).rejects.toMatchObject({ code: "NO_SPACE" });
  expect(leaseIds.length).toBeGreaterThan(2_048);
  expect(leaseIds.length).toBeLessThan(2_048 + 128);

  await alarmsOf(client).toHaveLength(1);
  await client.leases.keepAliveOnce(leaseIds[0]!);
  await lock.release();
  expect(await client.kv.count("held/")).toBe(0);
  await Promise.all(leaseIds.map((id) => client.leases.revoke(id)));
  await alarmsOf(client).toEqual([]);
  await client.leases.grant("1m");
});

test("data of 1.1.0 beyond the limit is served, and a rollback ends the alarm", async () => {
  const { commit } = releaseIndex.get("1.1.0");
  const released = { command: [process.execPath, await builtRelease(commit), "serve"] };
  await using deployment = await ProcessCluster.start({ members: 3, ...released });
  const [name, other] = deployment.names as [string, string];
  const replace = async (settings: object): Promise<void> => {
    await deployment.member(name).terminate();
    deployment.reconfigure(name, settings).start();
  };
  await using client = await clientOf(deployment.member(other).endpoint);
  await fill(client, 2 * KEYS_MAX);

  // No write reaches the limited member, so it has to notice by itself.
  await replace({ command: undefined, flags: LIMITED });
  await alarmsOf(client).toHaveLength(1);
  await expect(client.kv.put("more", "")).rejects.toMatchObject({ code: "NO_SPACE" });
  {
    await using limited = await clientOf(deployment.member(name).endpoint);
    await expect(limited.kv.put("more", "")).rejects.toMatchObject(FULL);
    expect(await limited.kv.delete(keyOf(0))).toMatchObject({ deleted: 1 });
    expect(await limited.kv.count("seen/")).toBe(2 * KEYS_MAX - 1);
  }

  await replace({ ...released, flags: [] });
  await alarmsOf(client).toEqual([]);
  await client.kv.put("more", "");
});
