/** The same accounts and counter in each store. */

import assert from "node:assert/strict";
import type * as Sdk from "@conclave/client";
import pg from "pg";
import { applyAll, batched, type Transfer } from "../../support/batched-transfers.ts";
import { tracedTransact } from "../../support/traced-transact.ts";
import { requestCountOf } from "./request-count.ts";

export const TASKS = 64;
/** The recipe refuses to overdraw an account, so its accounts start with this balance. */
const DEPOSIT = 1_000_000;

export interface Setup {
  /** Without accounts, the tasks use the counter. */
  readonly accounts: number;
  readonly clients: number;
  /** Whether the waiting transfers of a client share a transaction. */
  readonly isBatched?: boolean;
}

export interface Bank extends AsyncDisposable {
  /** @returns the number of attempts; NaN in a batch */
  transfer(task: number, from: number, to: number): Promise<number>;
  nextNumber(task: number): Promise<number>;
  /** The change in the sum of all balances. */
  total(): Promise<number>;
  /** NaN if the store does not count them. */
  requestCount(): Promise<number>;
}

let bankCount = 0;

function inBatches(
  clients: number,
  commit: (client: number, transfers: Transfer[]) => Promise<boolean[]>,
): Bank["transfer"] {
  const queues = Array.from({ length: clients }, (_, at) => batched((all) => commit(at, all)));
  return async (task, from, to) => {
    assert(await queues[task % clients]!(from, to, 1), "a transfer was refused");
    return Number.NaN;
  };
}

export async function sdkBank(
  connect: typeof Sdk.connect,
  address: string,
  setup: Setup,
): Promise<Bank> {
  const endpoints = address.split(",");
  const options = { namespace: `bank-${++bankCount}/`, timeout: "30s" } as const;
  const clients = await Promise.all(
    Array.from({ length: setup.clients }, () => connect(endpoints, options)),
  );
  const counters = clients.map((client) => client.counter("counter"));
  const deposits = setup.isBatched ? setup.accounts : 0;
  for (let id = 0; id < deposits; id += 1) await clients[0]!.kv.put(`account/${id}`, `${DEPOSIT}`);
  const bank: Bank = {
    async transfer(task, from, to) {
      const { attempts } = await tracedTransact(clients[task % clients.length]!, async (tx) => {
        const [source, target] = await tx.get([`account/${from}`, `account/${to}`]);
        tx.put(`account/${from}`, `${Number(source) - 1}`);
        tx.put(`account/${to}`, `${Number(target) + 1}`);
      });
      return attempts;
    },
    nextNumber: (task) => counters[task % clients.length]!.add(),
    async total() {
      const { items } = await clients[0]!.kv.getAll("account/");
      return items.reduce((sum, { text }) => sum + Number(text), 0) - deposits * DEPOSIT;
    },
    requestCount: () => requestCountOf(endpoints),
    async [Symbol.asyncDispose]() {
      await Promise.all(clients.map((client) => client.close()));
    },
  };
  const commit = async (at: number, transfers: Transfer[]) =>
    await clients[at]!.transact((tx) => applyAll(tx, transfers));
  return setup.isBatched ? { ...bank, transfer: inBatches(setup.clients, commit) } : bank;
}

/** Like the recipe, it reads all accounts with one request, and writes them with another. */
async function commitInPostgres(db: pg.Client, transfers: Transfer[]): Promise<boolean[]> {
  const select = "SELECT * FROM accounts WHERE id = ANY($1) ORDER BY id FOR UPDATE";
  const update = `UPDATE accounts SET balance = changed.balance
    FROM unnest($1::int[], $2::int[]) AS changed (id, balance) WHERE accounts.id = changed.id`;
  await db.query("BEGIN");
  const { rows } = await db.query(select, [transfers.flatMap(({ from, to }) => [from, to])]);
  const balances = new Map<number, number>(rows.map(({ id, balance }) => [id, balance]));
  for (const { from, to, cents } of transfers) {
    balances.set(from, balances.get(from)! - cents).set(to, balances.get(to)! + cents);
  }
  await db.query(update, [[...balances.keys()], [...balances.values()]]);
  await db.query("COMMIT");
  return transfers.map(() => true);
}

/** Each task has a connection. Rows are locked in the order of their ids, to avoid deadlocks. */
export async function postgresBank(url: string, setup: Setup): Promise<Bank> {
  const connections = Array.from({ length: TASKS }, () => new pg.Client(url));
  await Promise.all(connections.map((db) => db.connect()));
  const first = connections[0]!;
  await first.query(`
    DROP TABLE IF EXISTS accounts, counter;
    CREATE TABLE accounts (id int PRIMARY KEY, balance int);
    INSERT INTO accounts SELECT id, 0 FROM generate_series(0, ${setup.accounts - 1}) AS id;
    CREATE TABLE counter AS SELECT 0 AS value`);
  const select = "SELECT * FROM accounts WHERE id IN ($1, $2) ORDER BY id FOR UPDATE";
  const bank: Bank = {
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
  const commit = (at: number, all: Transfer[]) => commitInPostgres(connections[at]!, all);
  return setup.isBatched ? { ...bank, transfer: inBatches(setup.clients, commit) } : bank;
}
