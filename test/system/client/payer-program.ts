/**
 * A process that pays orders until all are paid, concurrently with others. Prints each order that it pays. Arguments: the server's
 * address, the namespace, the payment service's address, the number of orders, and the session's TTL.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { type Client, ConclaveError, connect } from "@conclave/client";
import { closeOnSignals } from "@conclave/client/shutdown";

const [address = "", namespace = "", service = "", orders = "", ttlMs = ""] = process.argv.slice(2);

/** Retries as a process manager would: connecting fails while the server restarts. */
async function connected(): Promise<Client> {
  for (;;) {
    try {
      return await connect(address, { namespace, session: { ttl: Number(ttlMs) }, timeout: "10s" });
    } catch (error) {
      if (!(error instanceof ConclaveError)) throw error;
    }
  }
}

const client = await connected();
const shutdown = closeOnSignals(client, { grace: "10s" });

/** Pays an order, unless it is already paid. */
async function pay(order: string): Promise<void> {
  await client.locks.request(`order/${order}`, async (lock) => {
    if ((await client.kv.get(`state/order/${order}`, { signal: lock.lost })) !== null) return;
    console.log(`pays ${order}`);
    await fetch(`${service}/order/${order}`, {
      method: "POST",
      headers: { "Idempotency-Key": `order/${order}` },
      signal: lock.lost,
    });
    await lock.kv.put(`state/order/${order}`, "paid");
  });
}

const count = Number(orders);
// Each process starts at a different order, so that they rarely wait for each other.
let unpaid = Array.from({ length: count }, (_, at) => `${(at + process.pid * 7) % count}`);
while (unpaid.length > 0 && !shutdown.signal.aborted) {
  const left: string[] = [];
  for (const order of unpaid) {
    if (shutdown.signal.aborted) break;
    try {
      await pay(order);
    } catch (error) {
      // The lock was lost or the server restarted. The next attempt determines the outcome.
      if (!(error instanceof ConclaveError)) throw error;
      left.push(order);
      await sleep(50);
    }
  }
  unpaid = left;
}
if (!shutdown.signal.aborted) await client.close();
