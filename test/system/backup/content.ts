import { createHash } from "node:crypto";
import type { Client, KeyValue } from "@conclave/client";

/** Writes the cases that a backup can get wrong: history, deletions, several changes at one revision, leases, large and empty values. */
export async function fill(client: Client): Promise<void> {
  const lease = await client.leases.grant("3000s");
  const other = await client.leases.grant("4000s");
  for (let round = 0; round < 3; round += 1) {
    for (let at = 0; at < 60; at += 1) {
      const leaseId = [0n, lease.leaseId, other.leaseId][at % 3]!;
      await client.kv.put(`key/${at}`, "x".repeat(at * round * 40), { leaseId });
    }
    await client.kv.deleteAll({ prefix: `key/${round}` });
    await client.kv.put("large", "y".repeat(60_000 * round));
  }
  await client.kv.put(Uint8Array.of(0, 255, 128), Uint8Array.of(0, 255));
  const { revision } = await client.kv.getAll({ key: "large" });
  await client.kv.compact(revision - 25);
  await client.kv.deleteAll({ prefix: "key/5" });
}

const hex = (bytes: Uint8Array) => Buffer.from(bytes).toString("hex");

/** A single string, because comparing thousands of objects is slow. */
function lineOf({ key, value, createRevision, modRevision, version, leaseId }: KeyValue): string {
  const hash = createHash("sha256").update(value).digest("hex");
  return [hex(key), hash, createRevision, modRevision, version, leaseId].join(" ");
}

/** Everything that clients can read: the keys at each available revision, and the leases. */
export async function contentOf(client: Client, revisions?: { first: number; last: number }) {
  const { revision } = await client.kv.getAll({ prefix: "" });
  const { compactRevision } = await client.admin.hashKv();
  const { first, last } = revisions ?? { first: Math.max(1, compactRevision), last: revision };
  const history = [];
  for (let at = first; at <= last; at += 1) {
    const { items } = await client.kv.getAll({ prefix: "" }, { revision: at });
    history.push(items.map(lineOf).join("\n"));
  }
  const ids = [...(await client.leases.list())].sort();
  const leases = [];
  for (const id of ids) {
    const lease = await client.leases.timeToLive(id, { keys: true });
    leases.push({ id, ttl: lease?.grantedTtl, keys: lease?.keys.map(hex).sort() });
  }
  return { revision, compactRevision, history, leases };
}
