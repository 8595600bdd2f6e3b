// @module-tag limits
// @module-tag compatibility
// @module-tag needs/processes

/**
 * Large requests, against a member with the default size limits. `test/system/overload` tests the
 * limits that flags set.
 */
import { type Client, connect, op } from "@conclave/client";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { ProcessCluster } from "../../support/process-cluster.ts";
import { conclaveServer, missingOf } from "../../support/tools.ts";

const range = (length: number): number[] => Array.from({ length }, (_, at) => at);
const NEWLINE = 0x0a;
const missing = missingOf([conclaveServer]);

describe.skipIf(missing !== "")(`by default, a member${missing}`, { timeout: 240_000 }, () => {
  let cluster: ProcessCluster;
  let client: Client;
  beforeAll(async () => {
    cluster = await ProcessCluster.start({ flags: ["--max-txn-ops=1000"] });
    client = await connect(cluster.endpoints, { timeout: "120s" });
  }, 120_000);
  afterAll(async () => {
    await client?.close();
    await cluster?.[Symbol.asyncDispose]();
  });

  test("attaches 201,000 keys to one lease, and deletes them in one request", async () => {
    const { leaseId } = await client.leases.grant("1h");
    for (const batch of range(201)) {
      const puts = range(1_000).map((at) => op.put(`cache/${batch}/${at}`, "", { leaseId }));
      await client
        .txn()
        .then(...puts)
        .commit();
    }
    expect((await client.kv.deleteAll("cache/")).deleted).toBe(201_000);
  });

  test("sends a revision to HTTP watchers whose copies take 160 MB", async () => {
    for (const at of range(10)) await client.kv.put(`http/${at}`, Buffer.alloc(1_500_000));
    const watched = { key: btoa("http/"), range_end: btoa("http0"), prev_kv: true };
    const request = { method: "POST", body: JSON.stringify({ create_request: watched }) };
    const url = `http://${cluster.endpoints[0]}/v3/watch`;
    const responses = await Promise.all(range(8).map(() => fetch(url, request)));
    await client.kv.deleteAll("http/");
    // One at a time, so that the output for the others waits in the member.
    for (const { body } of responses) {
      let bytes = 0;
      for await (const chunk of body!) {
        bytes += chunk.length;
        if (bytes > 1_000 && chunk.at(-1) === NEWLINE) break;
      }
      expect(bytes).toBeGreaterThan(20_000_000);
    }
  });

  test("sorts 135 MB by value, and sends their deletion to a watcher", async () => {
    const value = Buffer.alloc(1_500_000);
    for (const at of range(90)) await client.kv.put(`data/${at}`, value.fill(255 - at));
    const { items, revision } = await client.kv.getAll("data/", {
      sort: { by: "value" },
      limit: 1,
    });
    expect(items.map(({ keyText }) => keyText)).toEqual(["data/89"]);

    await using watch = client.watch("data/", { from: revision + 1, previous: true });
    await client.kv.deleteAll("data/");
    for (const _ of range(90)) {
      expect((await watch.next()).value?.previous?.value.length).toBe(value.length);
    }
  });
});
