import { setTimeout as sleep } from "node:timers/promises";
import { describe, expect, test } from "vitest";
import { post } from "./customers.ts";
import { type Production, startProduction } from "./production.ts";
import { PATIENCE_MS, PATIENTLY } from "./program.ts";

/** Starts an instance. Its customers buy one seat each, with account 1. */
async function openShop({ start }: Production) {
  const program = start("shop");
  const url = await program.urlOf("shop");
  async function reserve(seat: string) {
    const seats = [seat];
    const { token } = await post<{ token: string }>(`${url}/reservations`, { seats });
    return { token, buy: () => post(`${url}/purchases`, { seats, token, account: 1 }) };
  }
  return { program, reserve };
}

/** A seat in block A costs 90.00, and the account starts with 30.00 of credit. */
async function startWithCredit() {
  const production = await startProduction();
  production.start("pricing");
  const shop = await openShop(production);
  await production.database.query(
    "SELECT conclave_fencing.bypass(); UPDATE accounts SET credit_cents = 3000 WHERE id = 1",
  );
  return { ...production, shop };
}

/** Waits for the leader, and compares the provider's charges with the sales and their seats. */
async function expectSales({ values, payments }: Production, expected: string[]): Promise<void> {
  const pending = () => values("SELECT seats FROM orders WHERE state = 'pending'");
  await expect.poll(pending, PATIENTLY).toEqual([]);
  // A key that was repeated with another amount appears twice.
  const charged = new Set(
    payments.charges.map(({ reservation, cents }) => `${reservation} ${cents}`),
  );
  expect(new Set(await values("SELECT reservation || ' ' || cents FROM sales"))).toEqual(charged);
  const seats = "SELECT seats.id || ' ' || cents FROM sales LEFT JOIN seats ON sale = sales.id";
  expect((await values(seats)).sort()).toEqual(expected);
  expect(await values("SELECT credit_cents FROM accounts WHERE id = 1")).toEqual([0]);
}

export function describeFaults(): void {
  describe("under faults", () => {
    test("records what was charged when responses are lost and payments are declined", async () => {
      const production = await startWithCredit();
      const { shop, payments, values } = production;

      const declined = await shop.reserve("A1");
      payments.faults.set(declined.token, "unavailable");
      await expect(declined.buy()).rejects.toThrow(/503.*pending/);
      await expect(shop.reserve("A1")).rejects.toThrow(/409.*not for sale/);
      payments.faults.set(declined.token, "declined");
      await expect.poll(() => values("SELECT state FROM orders"), PATIENTLY).toEqual(["declined"]);
      await expect(declined.buy()).rejects.toThrow(/409.*declined/);

      const [repeated, abandoned] = [await shop.reserve("A1"), await shop.reserve("A2")];
      for (const { token, buy } of [repeated, abandoned]) {
        payments.faults.set(token, "lost response");
        await expect(buy()).rejects.toThrow(/503.*pending/);
      }
      // The earlier order keeps failing, and must not delay this one.
      payments.faults.delete(abandoned.token);
      await expect.poll(() => values("SELECT cents FROM sales"), PATIENTLY).toEqual([9000]);
      payments.faults.delete(repeated.token);
      expect(await repeated.buy()).toMatchObject({ cents: 6000 });
      await expectSales(production, ["A1 6000", "A2 9000"]);
    });

    test("settles a charge after a restart of PostgreSQL and after SIGKILL, without the customer", async () => {
      const production = await startWithCredit();
      const { shop, payments, postgres } = production;
      /** Stops between the charge and its response. @returns a function that continues */
      async function startFailingPurchase(seat: string): Promise<() => Promise<void>> {
        const { token, buy } = await shop.reserve(seat);
        const respond = payments.hold(token);
        const outcome = buy().catch((error) => error);
        await expect.poll(() => payments.hasCharged(token), PATIENTLY).toBe(true);
        return async () => {
          respond();
          expect(await outcome).toBeInstanceOf(Error);
        };
      }

      await postgres.restart(await startFailingPurchase("A1"));
      await expectSales(production, ["A1 6000"]);

      const finish = await startFailingPurchase("A2");
      shop.program.kill("SIGKILL"); // it is also the leader
      await shop.program.result();
      await finish();
      await openShop(production);
      await expectSales(production, ["A1 6000", "A2 9000"]);
    });

    test("resumes its leaders and shards after a database outage of five seconds, and stops at SIGTERM", async () => {
      const production = await startWithCredit();
      const { shop, postgres, values } = production;
      await postgres.restart(() => sleep(5_000));
      await (await shop.reserve("A1")).buy();
      await expectSales(production, ["A1 6000"]);
      const undone = "SELECT id FROM outbox UNION SELECT id FROM sales WHERE ticket IS NULL";
      await expect.poll(() => values(undone), PATIENTLY).toEqual([]);
      shop.program.kill("SIGTERM");
      expect(await shop.program.result(PATIENCE_MS)).toMatchObject({ signal: "SIGTERM" });
    });

    test("does not take a redirect for a payment, or charge for what credit covers", async () => {
      const production = await startWithCredit();
      const { shop, payments, database } = production;
      const { token, buy } = await shop.reserve("A1");
      payments.faults.set(token, "redirected");
      expect.soft(await buy().catch(String)).toEqual(expect.stringMatching(/503.*pending/));
      payments.faults.delete(token);
      await buy();
      expect.soft(payments.hasCharged(token)).toBe(true);

      await database.query(
        "SELECT conclave_fencing.bypass(); UPDATE accounts SET credit_cents = 9000 WHERE id = 1",
      );
      expect(await (await shop.reserve("A2")).buy()).toMatchObject({ cents: 0 });
    });

    test("does not refuse a retry while a previous lock holder can still store the order", async () => {
      const production = await startWithCredit();
      const { shop, client, database, values } = production;
      const blocked = async () => (await values("SELECT 1 FROM pg_locks WHERE NOT granted")).length;
      const { buy } = await shop.reserve("A1");
      await database.query("BEGIN; LOCK TABLE orders IN SHARE MODE"); // blocks only writes
      const first = buy().catch(String);
      await expect.poll(blocked, PATIENTLY).toBe(1);
      // The reservation and the account's lock end, as if they had expired.
      await client.kv.deleteAll("seat/");
      await client.kv.deleteAll("account/");

      let hasResponded = false;
      const retry = buy()
        .catch(String)
        .finally(() => {
          hasResponded = true;
        });
      await expect.poll(async () => hasResponded || (await blocked()) === 2, PATIENTLY).toBe(true);
      await database.query("ROLLBACK");
      await first;
      await expect.poll(() => values("SELECT state FROM orders"), PATIENTLY).toEqual(["paid"]);
      await expectSales(production, ["A1 6000"]);
      expect(await retry).toMatchObject({ cents: 6000 });
    });

    test("settles later orders although one payment hangs, and once if the leader is deposed", async () => {
      const production = await startWithCredit();
      const { shop, payments, values } = production;
      const [hanging, later] = [await shop.reserve("A1"), await shop.reserve("A2")];
      for (const { token, buy } of [hanging, later]) {
        payments.faults.set(token, "unavailable");
        await expect(buy()).rejects.toThrow(/503.*pending/);
      }
      const attempts = () =>
        payments.charges.filter(({ reservation }) => reservation === hanging.token).length;
      const respond = payments.hold(hanging.token);
      payments.faults.delete(hanging.token);
      await expect.poll(attempts, PATIENTLY).toBe(1);
      payments.faults.delete(later.token);
      await expect.poll(attempts, PATIENTLY).toBe(2);
      expect(await values("SELECT cents FROM sales")).toEqual([9000]);

      shop.program.kill("SIGSTOP");
      try {
        respond();
        await openShop(production);
        await expectSales(production, ["A1 6000", "A2 9000"]);
      } finally {
        shop.program.kill("SIGCONT");
      }
      await expect.poll(() => hanging.buy(), PATIENTLY).toMatchObject({ cents: 6000 });
      await expectSales(production, ["A1 6000", "A2 9000"]);
    });

    test("sets up a new database although the cluster has been used", async () => {
      const production = await startWithCredit();
      await production.shop.program.stop();
      await production.database.query("DROP SCHEMA ticket_shop CASCADE");
      const shop = await openShop(production);
      await (await shop.reserve("A1")).buy();
      await expectSales(production, ["A1 9000"]);
    });
  });
}
