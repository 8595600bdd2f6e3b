/**
 * A fenced transaction with each library, in the form that docs/guides/fence-postgresql.md shows. `work` gets the library's way to count
 * the entries and to insert one.
 */
import { presentFence } from "@conclave/client/fencing";
import pg from "pg";

/**
 * @typedef {{ position: number, writer: string }} Entry
 * @typedef {{ count(): Promise<number>, insert(entry: Entry): Promise<unknown> }} Entries
 * @typedef {(step: string) => void} OnStep
 * @typedef {(lock: import("@conclave/client").Ownership | null, work: (entries: Entries) => Promise<void>) => Promise<unknown>} Transaction
 */

/** @type {Record<string, (url: string, onStep: OnStep) => Promise<Transaction>>} */
export const LIBRARIES = {
  async pg(connectionString, onStep) {
    const pool = new pg.Pool({ connectionString });
    return async (lock, work) => {
      const db = await pool.connect();
      try {
        await db.query("BEGIN");
        onStep("begun");
        if (lock) await presentFence(lock, (query) => db.query(query));
        await work({
          count: async () => (await db.query("SELECT FROM entries")).rows.length,
          insert: ({ position, writer }) =>
            db.query("INSERT INTO entries VALUES ($1, $2)", [position, writer]),
        });
        await db.query("COMMIT");
        db.release();
      } catch (error) {
        db.release(true);
        throw error;
      }
    };
  },

  async Drizzle(connectionString, onStep) {
    const { sql } = await import("drizzle-orm");
    const { drizzle } = await import("drizzle-orm/node-postgres");
    const { integer, pgTable, text } = await import("drizzle-orm/pg-core");
    const entries = pgTable("entries", { position: integer(), writer: text() });
    const db = drizzle(new pg.Pool({ connectionString }));
    return (lock, work) =>
      db.transaction(async (tx) => {
        onStep("begun");
        if (lock) await presentFence(lock, (query) => tx.execute(sql(...query.template)));
        await work({
          count: () => tx.$count(entries),
          insert: (entry) => tx.insert(entries).values(entry),
        });
      });
  },

  async Kysely(connectionString, onStep) {
    const { Kysely, PostgresDialect, sql } = await import("kysely");
    /** @type {import("kysely").Kysely<{ entries: Entry }>} */
    const db = new Kysely({
      dialect: new PostgresDialect({ pool: new pg.Pool({ connectionString }) }),
    });
    return (lock, work) =>
      db.transaction().execute(async (tx) => {
        onStep("begun");
        if (lock) await presentFence(lock, (query) => sql(...query.template).execute(tx));
        await work({
          count: async () => (await tx.selectFrom("entries").selectAll().execute()).length,
          insert: (entry) => tx.insertInto("entries").values(entry).execute(),
        });
      });
  },

  async Prisma(connectionString, onStep) {
    const { PrismaPg } = await import("@prisma/adapter-pg");
    const { PrismaClient } = await import("@prisma/client");
    const prisma = new PrismaClient({
      adapter: new PrismaPg({ connectionString }),
      // By default, Prisma itself would roll back a paused transaction after 5 s.
      transactionOptions: { maxWait: 120_000, timeout: 120_000 },
    });
    return (lock, work) =>
      prisma.$transaction(async (tx) => {
        onStep("begun");
        if (lock) await presentFence(lock, (query) => tx.$executeRaw(...query.template));
        await work({ count: () => tx.entry.count(), insert: (data) => tx.entry.create({ data }) });
      });
  },

  async "Postgres.js"(url, onStep) {
    const { default: postgres } = await import("postgres");
    // PgBouncer supports named statements only from version 1.21.
    const sql = postgres(url, { prepare: false });
    return (lock, work) =>
      sql.begin(async (tx) => {
        onStep("begun");
        if (lock) await presentFence(lock, (query) => tx(...query.template));
        await work({
          count: async () => (await tx`SELECT FROM entries`).length,
          insert: ({ position, writer }) => tx`INSERT INTO entries VALUES (${position}, ${writer})`,
        });
      });
  },
};
