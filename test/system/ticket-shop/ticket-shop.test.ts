// @module-tag docs
// @module-tag needs/processes

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { Client } from "@conclave/client";
import pg from "pg";
import { beforeAll, describe, expect, test } from "vitest";
import { root } from "../../../scripts/commands.ts";
import { install } from "../../../scripts/install.ts";
import { startPostgres } from "../../support/postgres-process.ts";
import { runCommand } from "../../support/run-command.ts";
import {
  builtClient,
  conclaveServer,
  missingOf,
  openssl,
  postgresql,
} from "../../support/tools.ts";
import { Customers, post } from "./customers.ts";
import { describeFaults } from "./faults.ts";
import { describePage } from "./page.ts";
import type { Payments } from "./payments.ts";
import { type Production, startProduction } from "./production.ts";
import { PATIENCE_MS, PATIENTLY, Program, SHOP } from "./program.ts";

const DRAINED = "all requests have finished";
const missing = missingOf([conclaveServer, builtClient, postgresql, openssl]);

async function untilWaiting(client: Client, prefix: string, count: number): Promise<void> {
  await expect
    .poll(async () => (await client.locks.query(prefix)).pending, PATIENTLY)
    .toHaveLength(count);
}

/** Stops the instance that is migrating, and one that waits for it. @returns the two others */
async function deployDuringMigration({
  client,
  database,
  start,
  values,
}: Production): Promise<Program[]> {
  await database.query("CREATE SCHEMA ticket_shop");
  await database.query(readFileSync(join(root, SHOP, "schema.sql"), "utf8"));
  await database.query("BEGIN; INSERT INTO seats VALUES ('B1')"); // blocks the second batch
  const migrating = start("shop");
  await migrating.printed("migrating block B");
  const waiting = [start("shop"), start("shop"), start("shop")];
  await untilWaiting(client, "migration/", waiting.length);
  await waiting.pop()!.stop();
  await migrating.stop(async () => {
    await migrating.printed(DRAINED);
    await database.query("ROLLBACK");
  });
  expect(migrating.stdout).toContain("migrating block J"); // It fits into the first period.

  await Promise.race(waiting.map((shop) => shop.urlOf("shop")));
  expect(await values("SELECT count(*)::int FROM seats")).toEqual([10_000]);
  return waiting;
}

/** Stops the instance that runs the nightly job, in its first batch. @returns that instance */
async function stopDuringJob({ client, values }: Production, shops: Program[]): Promise<Program> {
  const obstacle = await client.locks.acquire("account/2");
  const moment = new Date().toISOString();
  const record = `conclave.jobs/run/rewards/${moment}`;
  await client.transact(async (tx) => {
    tx.put(record, JSON.stringify({ state: "due", isManual: true }));
    tx.put(`conclave.jobs/open/rewards/${moment}`, "");
  });
  const run = async (): Promise<{ state: string; pid: number }> =>
    JSON.parse((await client.kv.get(record))!.text);
  await untilWaiting(client, "account/2/", 1);
  const { pid } = await run();
  const running = shops.find((shop) => shop.pid === pid)!;
  await running.stop(async () => {
    await running.printed(DRAINED);
    await obstacle.release();
  });

  await expect.poll(async () => (await run()).state, PATIENTLY).toMatch(/done|failed/);
  expect(
    await values(`SELECT count(*)::int FROM accounts WHERE rewarded_at >= '${moment}'`),
  ).toEqual([40]);
  expect(await run()).toMatchObject({ state: "done", attempt: 1 });
  // The stopped instance has finished the run, with locks that it acquired in its first period.
  expect(running.stdout.match(/(?<=accounts from )\d+/g)).toEqual(["1", "11", "21", "31"]);
  return running;
}

/** Stops an instance with two abandoned purchases: one is being charged, and one waits for it. */
async function stopDuringPayment(
  { client, payments }: Production,
  shop: Program,
  customers: Customers,
): Promise<void> {
  const url = `${await shop.urlOf("shop")}/purchases`;
  const [first, second] = [await customers.reserve(40), await customers.reserve(40)];
  const respond = payments.hold(first.token);
  const caller = new AbortController();
  const send = (purchase: object) => post(url, purchase, caller.signal).catch((error) => error);
  const requests = [send(first)];
  await expect.poll(() => payments.hasCharged(first.token), PATIENTLY).toBe(true);
  requests.push(send(second));
  await untilWaiting(client, "account/40/", 1);
  caller.abort();
  for (const error of await Promise.all(requests)) expect(error).toBe(caller.signal.reason);

  await shop.stop(async () => {
    await sleep(5_000); // longer than the drain and the wait for idle connections
    expect.soft(shop.stdout).not.toContain(DRAINED);
    respond();
  });
  expect.soft(payments.hasCharged(second.token)).toBe(true);
}

async function expectNothingLost(
  { client, database, payments, values }: Production,
  customers: Customers,
): Promise<void> {
  expect(customers.failures).toEqual([]);
  const { rows } = await database.query("SELECT reservation, cents FROM sales WHERE cents <> 0");
  const lines = (charges: Payments["charges"]) =>
    charges.map(({ reservation, cents }) => `${reservation} ${cents}`).sort();
  expect(lines(rows)).toEqual(lines(payments.charges));
  const sales = await values("SELECT id FROM sales ORDER BY id");
  expect(sales).toEqual(expect.arrayContaining(customers.bought));
  expect(
    await values("SELECT sale FROM seats WHERE sale > 0 GROUP BY 1 HAVING count(*) = 2 ORDER BY 1"),
  ).toEqual(sales);
  await expect.poll(() => customers.announced.toSorted((a, b) => a - b), PATIENTLY).toEqual(sales);
  await expect
    .poll(() => values("SELECT id FROM sales WHERE ticket IS NULL"), PATIENTLY)
    .toEqual([]);
  const { items } = await client.kv.getAll({ prefix: "stock/" });
  const moved = customers.postersMovedSouth;
  expect(items.map(({ text }) => Number(text))).toEqual([250 - moved, 250 + moved]);
}

describe.skipIf(missing !== "")(`the ticket shop${missing}`, { timeout: 5 * PATIENCE_MS }, () => {
  beforeAll(() => install(SHOP), 5 * PATIENCE_MS);

  // In this file, so that they do not install the shop concurrently.
  describeFaults();
  describePage();

  test("type-checks against the published declarations", async () => {
    const args = [join(root, "node_modules/typescript-native/bin/tsc"), "-p", join(root, SHOP)];
    const result = await runCommand(process.execPath, args, { timeoutMs: PATIENCE_MS });
    expect(result).toMatchObject({ stdout: "", code: 0 });
  });

  test("names DATABASE_URL when it is not set", async () => {
    const { code, stderr } = await new Program("development", {}).result(PATIENCE_MS);
    expect(stderr).toMatch(/^DATABASE_URL is not set\..*postgres:.*\n$/);
    expect(code).toBe(2);
  });

  test("sells each seat once and rejects a stale fence, with an embedded member", async () => {
    await using postgres = await startPostgres();
    await using shop = new Program("development", { DATABASE_URL: postgres.url });
    const url = await shop.urlOf("shop");
    const reserve = (...seats: string[]) =>
      post<{ token: string }>(`${url}/reservations`, { seats });
    const buy = (token: string) =>
      post(`${url}/purchases`, { seats: ["A1", "B1"], token, account: 1 });

    const { token } = await reserve("A1", "B1");
    await expect(reserve("B1", "B2")).rejects.toThrow(/409.*already reserved/);
    await expect(reserve("A1/x")).rejects.toThrow(/^400/);
    await expect(buy((await reserve("B2")).token)).rejects.toThrow(/400.*token/);
    const sale = { id: 1, cents: 13_000 };
    expect(await Promise.all([buy(token), buy(token)])).toEqual([sale, sale]);
    for (const other of [{ seats: ["J9"] }, { seats: ["A1"] }, { account: 2 }]) {
      const purchase = { seats: ["A1", "B1"], token, account: 1, ...other };
      await expect(post(`${url}/purchases`, purchase)).rejects.toThrow(/409.*another purchase/);
    }
    await expect(reserve("A1")).rejects.toThrow(/409.*not for sale/);

    const database = new pg.Client(postgres.url);
    await database.connect();
    await database.query(`SELECT conclave_fencing.present('shop/seat/C1', ${2 ** 52})`);
    await database.end();
    await expect(reserve("C1")).rejects.toThrow(/^503/);

    shop.kill("SIGINT");
    const { stderr, code, signal } = await shop.result(PATIENCE_MS);
    expect(stderr.match(/^[^\s}]+/gm)).toEqual(["StaleFenceError:"]);
    expect(signal ?? code).toBeOneOf(["SIGINT", 130]);
  });

  test("refuses one of two accounts that buy with the same token at the same time", async () => {
    await using postgres = await startPostgres();
    await using shop = new Program("development", { DATABASE_URL: postgres.url });
    const url = await shop.urlOf("shop");
    const seats = ["A1"];
    const { token } = await post<{ token: string }>(`${url}/reservations`, { seats });

    const database = new pg.Client(postgres.url);
    await database.connect();
    // Keeps the first purchase from storing its order until the second one is waiting too.
    await database.query("BEGIN; LOCK ticket_shop.orders IN SHARE MODE");
    const purchases = [1, 2].map((account) =>
      post(`${url}/purchases`, { seats, token, account }).then(() => "sold", String),
    );
    const waiting = async () =>
      (await database.query("SELECT FROM pg_locks WHERE NOT granted")).rows;
    await expect.poll(waiting, PATIENTLY).toHaveLength(2);
    await database.end();
    expect((await Promise.all(purchases)).sort()).toEqual([expect.stringContaining("409"), "sold"]);
  });

  test("loses no work and prints no warning when it is deployed repeatedly under load", async () => {
    const production = await startProduction();
    const { client, start } = production;
    let pricing = start("pricing");
    let shops = await deployDuringMigration(production);
    await Promise.all(shops.map((shop) => shop.urlOf("shop")));
    await using customers = new Customers(await client.services.use("shop"));

    for (let deploy = 0; deploy < 3; deploy++) {
      const [oldShops, oldPricing, soldBefore] = [shops, pricing, customers.bought.length];
      const stopped = deploy === 1 ? await stopDuringJob(production, oldShops) : null;
      [shops, pricing] = [[start("shop"), start("shop")], start("pricing")];
      await Promise.all([pricing.urlOf("pricing"), ...shops.map((shop) => shop.urlOf("shop"))]);
      const [paying, ...others] = [...oldShops, oldPricing].filter((each) => each !== stopped);
      await Promise.all([
        stopDuringPayment(production, paying!, customers),
        ...others.map((program) => program.stop()),
      ]);
      expect(customers.bought.length).toBeGreaterThan(soldBefore);
    }

    await customers.stopShopping();
    await expect
      .poll(async () => (await client.locks.query("account/")).held, PATIENTLY)
      .toEqual([]);
    await expectNothingLost(production, customers);
    await Promise.all([...shops, pricing].map((program) => program.stop()));
  });
});
