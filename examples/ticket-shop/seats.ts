import { client } from "./conclave.ts";
import { type Database, db, fenced } from "./database.ts";
import { Refusal } from "./refusal.ts";

export const lockNames = (seats: string[]): string[] => seats.map((seat) => `seat/${seat}`);

/** Reserves all seats or none. The reservation outlives this process. */
export async function reserve(seats: string[]): Promise<{ token: string }> {
  const reservation = await client.locks.tryFor(lockNames(seats), "10m");
  if (reservation === null) throw new Refusal("a seat is already reserved");
  try {
    await fenced([reservation], (tx) => checkForSale(tx, seats));
    return { token: reservation.token };
  } catch (error) {
    await reservation.release();
    throw error;
  }
}

export async function cancel(seats: string[], token: string): Promise<{ wasReserved: boolean }> {
  const reservation = await client.locks.resume(lockNames(seats), token);
  await reservation?.release();
  return { wasReserved: reservation !== null };
}

/** @throws Refusal if a seat does not exist, is sold, or is being paid for */
export async function checkForSale(tx: Database, seats: string[]): Promise<void> {
  const unsold = tx.selectFrom("seats").select("id").where("sale", "is", null);
  const found = await unsold.where("id", "in", seats).execute();
  const order = await tx
    .selectFrom("orders")
    .select("reservation")
    .where((row) => row("seats", "&&", row.val(seats)))
    .where("state", "!=", "declined")
    .executeTakeFirst();
  if (found.length < seats.length || order) throw new Refusal("a seat is not for sale");
}

export async function soldSeats(): Promise<string[]> {
  const rows = await db.selectFrom("seats").select("id").where("sale", "is not", null).execute();
  return rows.map(({ id }) => id);
}

/** The seats that are reserved, or are being paid for. */
export async function takenSeats(): Promise<string[]> {
  // In this order, because a purchase stores its order before it releases its reservation.
  const { held } = await client.locks.query("seat/");
  const orders = await db
    .selectFrom("orders")
    .select("seats")
    .where("state", "=", "pending")
    .execute();
  return [
    ...held.map(({ name }) => name.slice("seat/".length)),
    ...orders.flatMap(({ seats }) => seats),
  ];
}
