/** The same accounts and counter in each store. */
import type * as Sdk from "@conclave/client";
import pg from "pg";
import { requestCountOf } from "./request-count.ts";

export const CLIENTS = 4;
export const TASKS = 64;

export interface Bank extends AsyncDisposable {
  /** @returns the number of attempts */
  transfer(task: number, from: number, to: number): Promise<number>;
  nextNumber(task: number): Promise<number>;
  /** The sum of all balances, which start at 0. */
  total(): Promise<number>;
  /** NaN if the store does not count them. */
  requestCount(): Promise<number>;
}

let bankCount = 0;

export async function sdkBank(connect: typeof Sdk.connect, address: string): Promise<Bank> {
  const endpoints = address.split(",");
  const options = { namespace: `bank-${++bankCount}/`, timeout: "30s" } as const;
  const clients = await Promise.all(
    Array.from({ length: CLIENTS }, () => connect(endpoints, options)),
  );
  const counters = clients.map((client) => client.counter("counter"));
  return {
    async transfer(task, from, to) {
      const { attempts } = await clients[task % CLIENTS]!.transact(async (tx) => {
        const [source, target] = await tx.get([`account/${from}`, `account/${to}`]);
        tx.put(`account/${from}`, `${Number(source) - 1}`);
        tx.put(`account/${to}`, `${Number(target) + 1}`);
      });
      return attempts;
    },
    nextNumber: (task) => counters[task % CLIENTS]!.add(),
    async total() {
      const { items } = await clients[0]!.kv.getAll("account/");
      return items.reduce((sum, { text }) => sum + Number(text), 0);
    },
    requestCount: () => requestCountOf(endpoints),
    async [Symbol.asyncDispose]() {
      await Promise.all(clients.map((client) => client.close()));
    },
  };
}

/** Each task has a connection. Rows are locked in the order of their ids, to avoid deadlocks. */
export async function postgresBank(url: string, accounts: number): Promise<Bank> {
  const connections = Array.from({ length: TASKS }, () => new pg.Client(url));
  await Promise.all(connections.map((db) => db.connect()));
  const first = connections[0]!;
  await first.query(`
    DROP TABLE IF EXISTS accounts, counter;
    CREATE TABLE accounts (id int PRIMARY KEY, balance int);
    INSERT INTO accounts SELECT id, 0 FROM generate_series(0, ${accounts - 1}) AS id;
    CREATE TABLE counter AS SELECT 0 AS value`);
  const select = "SELECT * FROM accounts WHERE id IN ($1, $2) ORDER BY id FOR UPDATE";
  return {
    async transfer(task, from, to) {
      const db = connections[task]!;
      await db.query("BEGIN");
      for (const { id, balance } of (await db.query(select, [from, to])).rows) {
        const values = [balance + (id === from ? -1 : 1), id];
        await db.query("UPDATE accounts SET balance = $1 WHERE id = $2", values);
      }
      await db.query("COMMIT");
      return 1;
    },
    async nextNumber(task) {
      const update = "UPDATE counter SET value = value + 1 RETURNING value";
      return (await connections[task]!.query(update)).rows[0].value;
    },
    total: async () => Number((await first.query("SELECT sum(balance) FROM accounts")).rows[0].sum),
    requestCount: async () => Number.NaN,
    async [Symbol.asyncDispose]() {
      await Promise.all(connections.map((db) => db.end()));
    },
  };
}
