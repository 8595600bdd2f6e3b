import { isDeepStrictEqual } from "node:util";
import type { Lock, Service } from "conclave/client";
import { client } from "./conclave.ts";
import { db, fenced } from "./database.ts";
import { PAYMENT_TIME_MAX, settle } from "./payments.ts";
import { Refusal } from "./refusal.ts";
import { checkForSale, lockNames } from "./seats.ts";

interface Purchase {
  readonly seats: string[];
  readonly token: string;
  readonly account: number;
}

/**
 * Sells reserved seats. A repeated request continues the same order, and is not charged again.
 * @returns the sale, or null while the payment's outcome is unknown
 */
export function buy(
  purchase: Purchase,
  pricing: Service,
): Promise<{ id: number; cents: number } | null> {
  const { seats, token, account } = purchase;
  const options = { timeout: "30s", maxHold: PAYMENT_TIME_MAX } as const;
  return client.locks.request(`account/${account}`, options, async (lock) => {
    // Fenced, or a previous holder could store the order after this request has refused it.
    const earlier = await fenced([lock], (tx) =>
      tx.selectFrom("orders").selectAll().where("reservation", "=", token).executeTakeFirst(),
    );
    const order = earlier ?? (await placeOrder(purchase, pricing, lock));
    if (order.account !== account || !isDeepStrictEqual(new Set(order.seats), new Set(seats))) {
      throw new Refusal("the token was used for another purchase");
    }

    const state = await settle(order.reservation, lock);
    if (state === "declined") throw new Refusal("the payment was declined");
    if (state === "pending") return null;
    const sales = db.selectFrom("sales").select(["id", "cents"]);
    return sales.where("reservation", "=", order.reservation).executeTakeFirstOrThrow();
  });
}

/** Records the amount, and takes the seats and the credit, before any money moves. */
async function placeOrder({ seats, token, account }: Purchase, pricing: Service, lock: Lock) {
  const reservation = await client.locks.resume(lockNames(seats), token);
  if (reservation === null) throw new Refusal("the reservation has expired");
  const priceCents = await quote(seats, pricing);

  const order = await fenced([lock, reservation], async (tx) => {
    await checkForSale(tx, seats);
    const accounts = tx.selectFrom("accounts").selectAll();
    const customer = await accounts.where("id", "=", account).executeTakeFirst();
    if (customer === undefined) throw new Refusal("the account does not exist");
    const credit_cents = Math.min(customer.credit_cents, priceCents);
    const cents = priceCents - credit_cents;
    await tx
      .updateTable("accounts")
      .set({ credit_cents: customer.credit_cents - credit_cents })
      .where("id", "=", account)
      .execute();
    return tx
      .insertInto("orders")
      .values({ reservation: reservation.token, account, seats, cents, credit_cents })
      .onConflict((row) => row.doNothing()) // two accounts can present one reservation at once
      .returningAll()
      .executeTakeFirstOrThrow(() => new Refusal("the token was used for another purchase"));
  });
  await reservation.release().catch(console.error); // the order stands, and the lock will expire
  return order;
}

/** The price of the seats in cents, before any credit. */
export async function quote(seats: string[], pricing: Service): Promise<number> {
  const response = await pricing.fetch(`/prices/${seats.join()}`, { timeout: "10s" });
  if (!response.ok) throw new Error(`the pricing service responded with ${response.status}`);
  return Number(await response.text());
}
