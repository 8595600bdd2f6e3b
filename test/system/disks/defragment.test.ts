import { randomBytes } from "node:crypto";
import { expect, test } from "vitest";
import { rawClientOf } from "../../support/member-clients.ts";
import { ProcessCluster } from "../../support/process-cluster.ts";
import { conclaveServer } from "../../support/tools.ts";

const MIB = 1024 * 1024;

test.skipIf(!conclaveServer.present).each([
  { physical: true, keys: 40, valueBytes: MIB },
  { physical: false, keys: 40, valueBytes: MIB },
  { physical: false, keys: 40_000, valueBytes: 1024 },
])(
  "one defragmentation directly after a compaction frees $keys deleted keys (physical: $physical)",
  async ({ physical, keys, valueBytes }) => {
    await using cluster = await ProcessCluster.start({});
    const client = rawClientOf(cluster.members[0]!);
    const value = randomBytes(valueBytes / 2).toString("hex");
    const keysPerTxn = Math.min(100, MIB / valueBytes);
    for (let first = 0; first < keys; first += keysPerTxn) {
      const success = Array.from({ length: keysPerTxn }, (_, at) => ({
        request_put: { key: `big/${first + at}`, value },
      }));
      await client.call("KV.Txn", { success });
    }
    const sizeMiB = async () => Number((await client.call("Maintenance.Status", {})).dbSize) / MIB;
    expect(await sizeMiB()).toBeGreaterThan(30);
    const { header } = await client.call("KV.DeleteRange", { key: "big/", range_end: "big0" });
    await client.call("KV.Put", { key: "kept", value: "v" });
    await client.call("KV.Compact", { revision: header.revision + 1, physical });
    await client.call("Maintenance.Defragment", {}, { timeoutMs: 60_000 });
    expect(await sizeMiB()).toBeLessThan(1);
    expect((await client.call("KV.Range", { key: "kept" })).kvs).toHaveLength(1);
  },
  120_000,
);
