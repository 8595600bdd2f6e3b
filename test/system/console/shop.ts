import { type Client, connect } from "@conclave/client";
import { type ServerOptions, startServer } from "@conclave/server";
import { drainedValue } from "@conclave/wire";
import { onTestFinished } from "vitest";
import { IN_MEMORY } from "../../../packages/server/src/testing/running-member.ts";
import { unlessLoss } from "../../support/client-support.ts";

/** Starts an in-memory member and a client for the current test. */
export async function startMember(options: ServerOptions = {}) {
  const server = await startServer({ ...IN_MEMORY, name: "m1", ...options });
  onTestFinished(() => server.close());
  const [url = ""] = server.clientUrls;
  const client = await connect(url);
  onTestFinished(() => client.close().catch(unlessLoss));
  return { server, url, client };
}

/** Longer than any test. */
const LEASE = "10m";

interface Entry {
  readonly host: string;
  readonly pid: number;
  readonly label: string;
  /** How long ago it requested the lock. Seconds. */
  readonly agoSeconds: number;
}

export const at = (host: string, pid: number, label: string, agoSeconds: number): Entry => ({
  host,
  pid,
  label,
  agoSeconds,
});

/** Holders and waiters, as processes on several machines would have written them. */
const QUEUES: Readonly<Record<string, readonly Entry[]>> = {
  "orders/settlement": [
    at("worker-eu-3", 41_207, "settle-batch", 1_460),
    at("worker-eu-1", 39_118, "settle-batch", 1_322),
    at("worker-eu-4", 40_031, "settle-batch", 704),
    at("api-eu-2", 2_214, "refund 88213", 95),
  ],
  "inventory/rebuild": [at("batch-1", 771, "nightly", 322), at("batch-2", 806, "nightly", 318)],
  "reports/2026-12/close": [
    at("finance-1", 18_020, "month end", 61),
    at("finance-2", 17_442, "month end", 12),
  ],
  "mail/outbox": [at("mailer-7", 5_512, "flush", 4)],
  "search/index/products": [at("search-2", 912, "reindex", 2_711)],
  "payments/ledger": [at("ledger-1", 3_300, "post", 1)],
};

/** Adds an entry to a queue, as the SDK of another process would, on a lease that is not renewed. */
export async function addEntry(client: Client, name: string, entry: Entry): Promise<void> {
  const { agoSeconds, ...owner } = entry;
  const { leaseId } = await client.leases.grant(LEASE);
  const since = new Date(Date.now() - agoSeconds * 1_000).toISOString();
  const key = `${name}/${leaseId.toString(16)}-${"0".repeat(16)}`;
  await client.kv.put(key, JSON.stringify({ ...owner, since }), { leaseId });
}

/** Fills the store with the locks of a busy application. */
export async function fillShop(client: Client): Promise<void> {
  for (const [name, entries] of Object.entries(QUEUES)) {
    for (const entry of entries) await addEntry(client, name, entry);
  }
}

/** Adds elections, shard groups and services, of which one each has no leader, no owners or no instance that is up. */
export async function fillIncident(client: Client): Promise<void> {
  const billing = client.election("billing");
  await (await billing.campaign({ value: { host: "worker-eu-1", pid: 39_118 } })).resign();
  // These leaders have crashed.
  for (const [name, host, pid] of [
    ["outbox-relay", "mailer-7", 5_512],
    ["billing", "worker-eu-3", 41_207],
  ] as const) {
    const { leaseId } = await client.leases.grant("2s");
    const key = `${name}/${leaseId.toString(16)}-${"0".repeat(16)}c`;
    await client.kv.put(key, JSON.stringify({ host, pid }), { leaseId });
  }
  await billing.campaign({ value: { host: "worker-eu-4", pid: 40_031 } });

  void client.shards("feeds", { count: 64 }).run((shard) => shard.until());
  await client.kv.put("conclave.shards/tenants/group/config", JSON.stringify({ count: 12 }));

  for (const addr of ["10.0.3.17:8080", "10.0.3.18:8080"]) {
    await client.services.register("catalog", { addr });
  }
  await client.services.register("pricing", { addr: "10.0.4.2:8080" });
  const { key, text } = (await client.kv.get("pricing/10.0.4.2:8080"))!;
  await client.kv.put(key, drainedValue(text, true), { keepLease: true });
}
