// @module-tag shards
// @module-tag compatibility
// @module-tag needs/node
// @module-tag slow
// @module-tag repeat/full

/** A rolling deploy: workers and candidates of a release and of the current SDK share a group and an election. */
import { type Client, connect, type Shard } from "@conclave/client";
import { startTestServer, type TestServer } from "@conclave/testing";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { releasedSdks } from "./releases.ts";

const directions = releasedSdks().flatMap(({ version, sdk }) => [
  { title: `${version} first`, connects: [sdk.connect, connect] },
  { title: `the current SDK before ${version}`, connects: [connect, sdk.connect] },
]);

const SETTLE_MS = 200;

const poll = <Value>(read: () => Value) => expect.poll(read, { interval: 10, timeout: 60_000 });

let server: TestServer;
let namespaces = 0;
beforeAll(async () => {
  server = await startTestServer({ logLevel: "fatal" });
});
afterAll(() => server.close());

describe.each(directions)("$title", ({ connects }) => {
  /** Work moves only after a renewal, so the TTL sets the test's duration. */
  async function open(at: number, namespace: string) {
    const client: Client = await connects[at]!(server.endpoint, {
      namespace,
      session: { ttl: "15s" },
    });
    onTestFinished(() => client.close({ grace: 0 }));
    return client;
  }

  test("workers share the shards, follow each other's changes, and take over the planning", async () => {
    const namespace = `${++namespaces}/`;
    const owners = new Map<string, string>();
    const problems: unknown[] = [];
    const start = async (at: number, name: string) => {
      const client = await open(at, namespace);
      const body = async (shard: Shard) => {
        if (owners.has(shard.id)) problems.push(`${shard.id} has two owners`);
        owners.set(shard.id, name);
        await shard.until();
        owners.delete(shard.id);
      };
      const onError = (error: unknown) => void problems.push(error);
      void client.shards("t", { ids: [] }).run(body, { settle: SETTLE_MS, name, onError });
      return client;
    };
    const shares = () => [...owners.values()].sort().join("");
    const a = await start(0, "a");
    await a.shards("t").setIds(["1", "2", "3", "4"]);
    await poll(shares).toBe("aaaa");
    const b = await start(1, "b");
    await poll(shares).toBe("aabb");
    const current = (connects[0] === connect ? a : b).shards("t");
    await current.addIds(["5", "6", "7"]);
    await current.removeIds(["1"], { wait: true, timeout: "60s" });
    expect(owners.has("1")).toBe(false);
    await poll(shares).toBe("aaabbb");
    expect(await a.shards("t").status()).toMatchObject({
      total: 6,
      unowned: [],
      workers: [{ name: "a" }, { name: "b" }],
    });
    await b.shards("t").drain("b");
    await poll(shares).toBe("aaaaaa");
    await a.shards("t").undrain("b");
    await poll(shares).toBe("aaabbb");
    expect((await b.election("conclave.shards/t/planner").leader())?.text).toBe("a");
    await a.close({ grace: "5s" });
    await poll(shares).toBe("bbbbbb");
    await start(0, "a");
    await poll(shares).toBe("aaabbb");
    expect(problems).toEqual([]);
  }, 90_000);

  test("a rolling deploy stays within the bound", async () => {
    const namespace = `${++namespaces}/`;
    const sizes = new Map<Client, number>();
    let peak = 0;
    const start = async (at: number) => {
      const client = await open(at, namespace);
      sizes.set(client, 0);
      const body = async (shard: Shard) => {
        sizes.set(client, sizes.get(client)! + 1);
        peak = Math.max(peak, sizes.get(client)!);
        await shard.until();
        sizes.set(client, sizes.get(client)! - 1);
      };
      void client.shards("t", { count: 12 }).run(body, { settle: SETTLE_MS });
      const spread = () => [...sizes.values()];
      await poll(spread).toEqual(spread().fill(12 / sizes.size));
      return client;
    };
    const old = [await start(0), await start(0), await start(0)];
    peak = 0;
    for (const client of old) {
      await start(1);
      await client.close({ grace: "10s" });
      sizes.delete(client);
      await poll(() => [...sizes.values()]).toEqual([4, 4, 4]);
    }
    expect(peak).toBeLessThanOrEqual(6);
  }, 180_000);

  test("a leader steps down for a preferred candidate", async () => {
    const namespace = `${++namespaces}/`;
    const leaders: number[] = [];
    for (const priority of [0, 1]) {
      const client = await open(priority, namespace);
      const body = (term: { until(): Promise<void> }) => {
        leaders.push(priority);
        return term.until();
      };
      void client.election("e", { priority }).lead(body, { settle: SETTLE_MS });
      await poll(() => leaders.at(-1)).toBe(priority);
    }
  }, 60_000);
});
