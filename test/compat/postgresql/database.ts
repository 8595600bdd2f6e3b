/** A database with the migration, whose owner is not a superuser. */
import { POSTGRES_FENCE_MIGRATION } from "@conclave/client/fencing";
import pg from "pg";
import { afterAll, beforeAll, expect, onTestFinished } from "vitest";
import { type PostgresProcess, startPostgres } from "../../support/postgres-process.ts";

export const LEVELS = ["READ COMMITTED", "REPEATABLE READ", "SERIALIZABLE"] as const;
export const STALE = { code: "ZF001" } as const;
export const UNFENCED = { code: "ZF002" } as const;
export const MUST_RETRY = { code: "40001" } as const;

/** A connection, which is closed at the end of the test. */
export class Connection extends pg.Client {
  static async open(url: string): Promise<Connection> {
    const connection = new Connection(url);
    await connection.connect();
    onTestFinished(() => connection.end());
    return connection;
  }

  async rows(text: string, values: unknown[] = []): Promise<unknown[]> {
    return (await this.query({ text, values, rowMode: "array" })).rows.flat();
  }

  present(names: string | readonly string[], fence: number): Promise<unknown> {
    const type = typeof names === "string" ? "text" : "text[]";
    return this.query(`SELECT conclave_fencing.present($1::${type}, $2)`, [names, fence]);
  }

  /** Starts a transaction, after rolling back any earlier one, and presents a fence in it. */
  async begin(level: string, names: string | readonly string[], fence: number): Promise<void> {
    await this.query(`ROLLBACK; BEGIN ISOLATION LEVEL ${level}`);
    await this.present(names, fence);
  }
}

export class Database {
  #postgres: PostgresProcess | null = null;

  /** Starts the server before the tests of the current suite, and stops it after them. */
  constructor() {
    beforeAll(async () => {
      this.#postgres = await startPostgres();
      await once(this.#postgres.url, "CREATE ROLE owner LOGIN CREATEDB");
      await once(
        this.urlOf("owner", "postgres"),
        "CREATE DATABASE app ENCODING 'UTF8' TEMPLATE template0",
      );
      await once(this.url, POSTGRES_FENCE_MIGRATION);
    }, 120_000);
    afterAll(() => this.#postgres?.[Symbol.asyncDispose]());
  }

  get url(): string {
    return this.urlOf("owner", "app");
  }

  urlOf(user: string, database: string): string {
    return `postgresql://${user}@${new URL(this.#postgres!.url).host}/${database}`;
  }

  connect(): Promise<Connection> {
    return Connection.open(this.url);
  }

  /** Resolves when exactly this many connections are waiting for a lock. */
  async untilWaiting(count: number): Promise<void> {
    const waiting = () => once(this.url, "SELECT FROM pg_locks WHERE NOT granted");
    await expect.poll(waiting, { timeout: 30_000, interval: 10 }).toHaveLength(count);
  }
}

async function once(url: string, text: string): Promise<unknown[]> {
  const connection = new pg.Client(url);
  await connection.connect();
  return (await connection.query(text).finally(() => connection.end())).rows;
}

/** The error of a promise, or null. Unlike `rejects`, it can be awaited later. */
export const failureOf = (promise: Promise<unknown>): Promise<unknown> =>
  promise.then(
    () => null,
    (error: unknown) => error,
  );
