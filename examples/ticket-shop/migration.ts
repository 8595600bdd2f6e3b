import { readFile } from "node:fs/promises";
import { op } from "conclave/client";
import { POSTGRES_FENCE_MIGRATION } from "conclave/client/fencing";
import { sql } from "kysely";
import { client } from "./conclave.ts";
import { db } from "./database.ts";

const oneTo = (length: number): number[] => Array.from({ length }, (_, index) => index + 1);

/**
 * Runs in one instance while the others wait. PostgreSQL and Conclave each record their own
 * migration, so a new database is set up even if the cluster has been used before.
 */
export async function migrate(): Promise<void> {
  await client.locks.request("migration", (lock) => migrateDatabase(lock.signal));
  await client.once("migrate/1", async (run) => {
    run.commitWith(op.put("stock/north", "250"), op.put("stock/south", "250"));
  });
}

/** Every step is safe to repeat. */
async function migrateDatabase(signal: AbortSignal): Promise<void> {
  await sql.raw(POSTGRES_FENCE_MIGRATION).execute(db);
  await sql`CREATE SCHEMA IF NOT EXISTS ticket_shop`.execute(db);
  await sql`CREATE TABLE IF NOT EXISTS migrations (id integer PRIMARY KEY)`.execute(db);
  if (await db.selectFrom("migrations").selectAll().where("id", "=", 1).executeTakeFirst()) return;

  await sql.raw(await readFile(new URL("schema.sql", import.meta.url), "utf8")).execute(db);
  await insertMissing("accounts", oneTo(40));
  for (const block of "ABCDEFGHIJ") {
    signal.throwIfAborted();
    console.log(`migrating block ${block}`);
    const seats = oneTo(1_000).map((number) => `${block}${number}`);
    await insertMissing("seats", seats);
  }
  for (const table of ["accounts", "orders", "sales", "seats"]) {
    await sql`SELECT conclave_fencing.require(${table})`.execute(db);
  }
  await insertMissing("migrations", [1]);
}

function insertMissing(table: "accounts" | "seats" | "migrations", ids: (number | string)[]) {
  return db
    .insertInto(table)
    .values(ids.map((id) => ({ id })))
    .onConflict((row) => row.doNothing())
    .execute();
}
