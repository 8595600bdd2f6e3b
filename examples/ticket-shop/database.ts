import type { Fence } from "conclave/client";
import { presentFence } from "conclave/client/fencing";
import { type Generated, Kysely, PostgresDialect, type Selectable, sql } from "kysely";
import pg from "pg";
import { required } from "./settings.ts";

/** The tables of migration.ts and schema.sql. */
interface Tables {
  migrations: { id: number };
  accounts: { id: number; credit_cents: Generated<number>; rewarded_at: Date | null };
  orders: {
    reservation: string;
    account: number;
    seats: string[];
    cents: number;
    credit_cents: number;
    state: Generated<"pending" | "paid" | "declined">;
    placed_at: Generated<Date>;
  };
  sales: {
    id: Generated<number>;
    reservation: string;
    account: number;
    cents: number;
    ticket: string | null;
    is_rewarded: Generated<boolean>;
  };
  seats: { id: string; sale: number | null };
  outbox: { id: Generated<number>; event: string };
}

export type Database = Kysely<Tables>;
export type Order = Selectable<Tables["orders"]>;

const pool = new pg.Pool({
  connectionString: required("DATABASE_URL", "postgres://localhost/scratch"),
  options: "-c search_path=ticket_shop",
  // A process that is paused in a transaction must not block its successor for long.
  idle_in_transaction_session_timeout: 10_000,
});
// Without these listeners, a broken connection would end the process.
pool.on("connect", (connection) => connection.on("error", console.error));
pool.on("error", () => {});

export const db = new Kysely<Tables>({ dialect: new PostgresDialect({ pool }) });

/**
 * Runs a transaction that first presents the fence of each holder. Use it for reads too: from then
 * on, no previous holder can change what was read.
 * @param holders an account's lock before a reservation, so that two transactions cannot deadlock
 * @throws StaleFenceError if a later holder has presented its fence
 */
export function fenced<Result>(
  holders: readonly { readonly fence: Fence }[],
  work: (tx: Database) => Promise<Result>,
): Promise<Result> {
  return db.transaction().execute(async (tx) => {
    for (const holder of holders) {
      await presentFence(holder, (query) => sql(...query.template).execute(tx));
    }
    return work(tx);
  });
}
