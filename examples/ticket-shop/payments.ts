import type { Lock, Term } from "conclave/client";
import { sql } from "kysely";
import { client } from "./conclave.ts";
import { type Database, db, fenced, type Order } from "./database.ts";
import { required } from "./settings.ts";

const PAYMENTS_URL = required("PAYMENTS_URL", "https://payments.example/charges");

/** The `maxHold` of an account's lock, which cancels a payment that hangs. */
export const PAYMENT_TIME_MAX = "30s";

/**
 * Charges a pending order and records the outcome, under the lock of its account. This is safe to
 * repeat after any failure, because every attempt sends the same key and the same amount.
 */
export async function settle(reservation: string, lock: Lock): Promise<Order["state"]> {
  const order = await fenced([lock], (tx) =>
    tx
      .selectFrom("orders")
      .selectAll()
      .where("reservation", "=", reservation)
      .executeTakeFirstOrThrow(),
  );
  if (order.state !== "pending") return order.state;

  const state = await charge(order, lock.lost); // a deploy aborts lock.signal, but not lock.lost
  if (state === "pending") return state;
  await fenced([lock], async (tx) => {
    await tx.updateTable("orders").set({ state }).where("reservation", "=", reservation).execute();
    if (state === "paid") await recordSale(tx, order);
    else await returnCredit(tx, order);
  });
  return state;
}

/** Runs on the leader, and settles the orders that a failed request has left pending. */
export async function settlePendingOrders(term: Term): Promise<void> {
  while (!term.signal.aborted) {
    const orders = await db
      .selectFrom("orders")
      .selectAll()
      .where("state", "=", "pending")
      .execute();
    for (const { reservation, account } of orders) {
      if (term.signal.aborted) return;
      // If the lock is held, the customer's own request is probably still running.
      const lock = await client.locks.try(`account/${account}`, {
        maxHold: PAYMENT_TIME_MAX,
      });
      if (lock === null) continue;
      await settle(reservation, lock).catch(console.error);
      await lock.release().catch(console.error);
    }
    await client.sleep("2s", { signal: term.signal });
  }
}

/** Only a clear response is final. After any other, the customer may have been charged. */
async function charge({ reservation, cents }: Order, signal: AbortSignal): Promise<Order["state"]> {
  if (cents === 0) return "paid"; // credit covers the price, and a provider may reject this amount
  const headers = { "content-type": "application/json", "idempotency-key": reservation };
  const body = JSON.stringify({ cents });
  try {
    const response = await fetch(PAYMENTS_URL, {
      method: "POST",
      headers,
      body,
      signal,
      redirect: "manual", // the 200 of a login or maintenance page is not a payment
    });
    await response.body?.cancel();
    if (response.ok) return "paid";
    if (response.status === 402) return "declined";
    console.error(`the payment provider responded with ${response.status}`);
  } catch (error) {
    console.error("the payment provider did not respond:", error);
  }
  return "pending";
}

async function recordSale(tx: Database, order: Order): Promise<void> {
  const { reservation, account, seats, cents } = order;
  const insert = tx.insertInto("sales").values({ reservation, account, cents });
  const { id } = await insert.returning("id").executeTakeFirstOrThrow();
  const event = JSON.stringify({ sale: id, seats });
  await tx.updateTable("seats").set({ sale: id }).where("id", "in", seats).execute();
  await tx.insertInto("outbox").values({ event }).execute();
}

async function returnCredit(tx: Database, order: Order): Promise<void> {
  await tx
    .updateTable("accounts")
    .set({ credit_cents: sql`credit_cents + ${order.credit_cents}` })
    .where("id", "=", order.account)
    .execute();
}
