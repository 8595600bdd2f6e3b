// @module-tag fencing
// @module-tag needs/cores
// @module-tag ci

import { printReplayOnFailure, testSeeds } from "@conclave/base/testing";
import { POSTGRES_FENCE_MIGRATION } from "@conclave/client/fencing";
import { describe, expect, test } from "vitest";
import { missingOf, postgresql } from "../../support/tools.ts";
import { Connection, Database, failureOf, LEVELS, MUST_RETRY, STALE } from "./database.ts";
import { checkOverlappingHolders } from "./overlapping-holders.ts";
import { checkRandomTransactions } from "./random-transactions.ts";

const missing = missingOf([postgresql]);

describe.skipIf(missing !== "")(`concurrent fences in PostgreSQL${missing}`, () => {
  const database = new Database();
  let nameCount = 0;

  /** Three connections, and a new name, of which each of `fences` has been presented in a transaction of its own. */
  async function setUp(...fences: readonly number[]) {
    const [a, b, c] = await Promise.all([
      database.connect(),
      database.connect(),
      database.connect(),
    ]);
    const name = `name_${++nameCount}`;
    await a.query(`CREATE TABLE ${name} (id serial, fence bigint, seen bigint)`);
    for (const fence of fences) await a.present(name, fence);
    return { a, b, c, name };
  }

  describe.each(LEVELS)("%s", (level) => {
    const hasOneSnapshot = level !== "READ COMMITTED";

    /** Expects that a presentation that had to wait has succeeded, or succeeds in one retry if its snapshot is outdated. */
    async function proceed(waiting: Promise<unknown>, retry: () => Promise<void>): Promise<void> {
      if (!hasOneSnapshot) return expect(await waiting).toBeNull();
      expect(await waiting).toMatchObject(MUST_RETRY);
      await retry();
    }

    test("an equal or higher fence is accepted, and a lower one is refused", async () => {
      const { a, name } = await setUp();
      for (const fence of [7, 7, Number.MAX_SAFE_INTEGER]) {
        await a.begin(level, name, fence);
        await a.query("COMMIT");
      }
      await expect(a.begin(level, name, 7)).rejects.toMatchObject({
        ...STALE,
        message: `fence 7 of "${name}" is stale: the highest fence is ${Number.MAX_SAFE_INTEGER}`,
      });
      expect((await a.query("COMMIT")).command).toBe("ROLLBACK");
    });

    test("the transactions of one holder are open together, and all commit", async () => {
      const { a, b, c, name } = await setUp(7);
      for (let round = 0; round < 3; round += 1) {
        for (const each of [a, b, c]) await each.begin(level, name, 7);
        for (const each of [b, a, c]) expect((await each.query("COMMIT")).command).toBe("COMMIT");
      }
    });

    test("a holder that has presented outside a transaction stays ahead after a rollback", async () => {
      const { a, b, c, name } = await setUp(6, 7);
      for (const each of [a, b]) await each.begin(level, name, 7);
      for (const each of [a, b]) await each.query("ROLLBACK");
      await expect(c.begin(level, name, 6)).rejects.toMatchObject(STALE);
    });

    describe.each([[[]], [[6]], [[7]]])("after the fences %j", (earlier) => {
      test.each([
        ["COMMIT", "COMMIT"],
        ["COMMIT", "ROLLBACK"],
        ["ROLLBACK", "COMMIT"],
      ])("a transaction awaits another's %s before its own %s", async (inner, outer) => {
        const { a, b, c, name } = await setUp(...earlier);
        await a.begin(level, name, 7);
        for (let count = 0; count < 2; count += 1) {
          await b.begin(level, name, 7);
          await b.query(inner);
        }
        await a.present(name, 7);
        await a.query(outer);
        await expect(c.begin(level, name, 6)).rejects.toMatchObject(STALE);
      });

      test.each([0, 1, 2])("a successor reads the last of three to commit: %i", async (last) => {
        const { a, b, c, name } = await setUp(...earlier);
        const [open, successor] = [[a, b, c], await database.connect()];
        for (const each of open) await each.begin(level, name, 7);
        await open[(last + 1) % 3]!.query("ROLLBACK");
        await open[(last + 2) % 3]!.query("COMMIT");
        const waiting = failureOf(successor.begin(level, name, 8));
        await database.untilWaiting(1);
        await open[last]!.query(`INSERT INTO ${name} (fence) VALUES (7); COMMIT`);
        await proceed(waiting, () => successor.begin(level, name, 8));
        expect(await successor.rows(`SELECT fence FROM ${name}`)).toEqual(["7"]);
      });

      test("a transaction that presents two fences of a name keeps the higher one", async () => {
        const { a, name } = await setUp(...earlier);
        await a.begin(level, name, 7);
        await a.present(name, 8);
        await a.query("SAVEPOINT s");
        await expect(a.present(name, 7)).rejects.toMatchObject(STALE);
        await a.query("ROLLBACK TO s; COMMIT");
        await expect(a.present(name, 7)).rejects.toMatchObject(STALE);
      });
    });

    test("transactions of a successor that all waited for the previous holder then run together", async () => {
      const { a, b, c, name } = await setUp(6);
      await a.begin(level, name, 6);
      const waiting = [b, c].map((each) => each.begin(level, name, 7));
      await database.untilWaiting(2);
      await a.query("ROLLBACK");
      await Promise.all(waiting);
      for (const each of [b, c]) await each.query("COMMIT");
    });

    test("a holder's commit does not fail its transaction with an older snapshot", async () => {
      const { a, b, name } = await setUp(7);
      await a.query(`BEGIN ISOLATION LEVEL ${level}; SELECT 1`);
      await b.present(name, 7);
      await a.present(name, 7);
      await a.query("COMMIT");
    });

    test.each(["a cancel", "statement_timeout"])("%s of a wait leaves no lock", async (cause) => {
      const { a, b, c, name } = await setUp(7);
      const pid = await b.rows("SELECT pg_backend_pid()");
      await a.begin(level, name, 7);
      const timeoutMs = cause === "a cancel" ? 0 : 100;
      await b.query(`BEGIN ISOLATION LEVEL ${level}; SET LOCAL statement_timeout = ${timeoutMs}`);
      const waiting = failureOf(b.present(name, 8));
      if (cause === "a cancel") {
        await database.untilWaiting(1);
        await c.query("SELECT pg_cancel_backend($1)", pid);
      }
      expect(await waiting).toMatchObject({ code: "57014" });
      await b.query("ROLLBACK");
      expect(await c.rows("SELECT mode FROM pg_locks WHERE pid = $1", pid)).toEqual([]);
      await c.present(name, 7);
    });

    test("the holders of new names neither wait nor conflict", async () => {
      const { a, b, name } = await setUp();
      await a.begin(level, `${name}/a`, 7);
      await b.begin(level, `${name}/b`, 7);
      for (const each of [a, b]) expect((await each.query("COMMIT")).command).toBe("COMMIT");
    });

    describe.each([
      { which: "first transaction of a new name", earlier: [] },
      { which: "first transaction", earlier: [6] },
      { which: "second transaction", earlier: [7] },
      { which: "third transaction", earlier: [7, 7] },
    ])("the previous holder's $which", ({ earlier }) => {
      test("is awaited by a successor, which then reads what it wrote", async () => {
        const { a, b, name } = await setUp(...earlier);
        await a.begin(level, name, 7);
        const waiting = failureOf(b.begin(level, name, 8));
        await database.untilWaiting(1);
        await a.query(`INSERT INTO ${name} (fence) VALUES (7); COMMIT`);
        await proceed(waiting, () => b.begin(level, name, 8));
        expect(await b.rows(`SELECT fence FROM ${name}`)).toEqual(["7"]);
      });

      test("is read by a successor whose snapshot is older, even if it used a savepoint", async () => {
        const { a, b, name } = await setUp(...earlier);
        await b.query(`BEGIN ISOLATION LEVEL ${level}; SELECT 1`);
        await a.query("BEGIN; SAVEPOINT inner_work");
        await a.present(name, 7);
        await a.query(`INSERT INTO ${name} (fence) VALUES (7); RELEASE inner_work; COMMIT`);
        await proceed(failureOf(b.present(name, 8)), () => b.begin(level, name, 8));
        expect(await b.rows(`SELECT fence FROM ${name}`)).toEqual(["7"]);
      });

      test("is refused if its snapshot is older than the successor's commit", async () => {
        const { a, b, name } = await setUp(...earlier);
        await a.query(`BEGIN ISOLATION LEVEL ${level}; SELECT 1`);
        await b.present(name, 8);
        await expect(a.present(name, 7)).rejects.toMatchObject(hasOneSnapshot ? MUST_RETRY : STALE);
        await expect(a.begin(level, name, 7)).rejects.toMatchObject(STALE);
      });

      test("is refused if it starts during the successor's first one", async () => {
        const { a, b, name } = await setUp(...earlier);
        await b.begin(level, name, 8);
        await expect(a.begin(level, name, 7)).rejects.toMatchObject(STALE);
      });
    });

    test("a later transaction of the previous holder does not overtake a waiting successor", async () => {
      const { a, b, c, name } = await setUp(7);
      await a.begin(level, name, 7);
      const successor = failureOf(b.begin(level, name, 8));
      await database.untilWaiting(1);
      await expect(c.begin(level, name, 7)).rejects.toMatchObject(STALE);
      await a.present(name, 7); // An open transaction may present again.
      await a.query("COMMIT");
      await proceed(successor, () => b.begin(level, name, 8));
      await b.query("COMMIT");
    });

    test("rolling back to a savepoint undoes only the presentations after it", async () => {
      const { a, b, name } = await setUp(7);
      await a.begin(level, name, 7);
      await a.query("SAVEPOINT s");
      await a.present(name, 9);
      await a.query("ROLLBACK TO s");
      const successor = b.begin(level, name, 8);
      await database.untilWaiting(1);
      await a.query("ROLLBACK");
      await successor;
    });

    test("locks of several names do not deadlock, and one stale name refuses all", async () => {
      const { a, b, c, name } = await setUp();
      const [x, y, z] = [`${name}/x`, `${name}/y`, `${name}/z`];
      await c.begin(level, y, 6);
      const first = a.begin(level, [x, y, z], 7);
      await database.untilWaiting(1);
      const second = failureOf(b.begin(level, [z, y, x], 8));
      await database.untilWaiting(2);
      await c.query("ROLLBACK");
      await first;
      await a.query("COMMIT");
      await proceed(second, () => b.begin(level, [z, y, x], 8));
      await b.query("COMMIT");
      await expect(a.begin(level, [name, z], 7)).rejects.toMatchObject(STALE);
      await a.query("ROLLBACK"); // PostgreSQL reports an error before it releases the locks.
      await c.begin(level, name, 1);
    });

    test.each([
      { count: 32, suffixes: ["x"] },
      { count: 1, suffixes: ["x", "y"] },
    ])(
      "$count successors of $suffixes pass previous holders that never give up",
      async ({ count, suffixes }) => {
        const { a, b, name } = await setUp();
        const namesOf = (at: number) => suffixes.map((suffix) => `${name}/${at}/${suffix}`);
        const successors = Array.from({ length: count }, (_, at) => namesOf(at));
        await a.present([name, ...successors.flat()], 7);
        const waiting = new Set(successors);
        // Two marks collide again in at most half of the rounds.
        for (let round = 0; round < 30; round += 1) {
          for (const names of waiting) {
            await b.query(`BEGIN ISOLATION LEVEL ${level}; SELECT 1`);
            for (const each of names)
              await a.present(each, 7).catch((error) => expect(error).toMatchObject(STALE));
            const failure = await failureOf(b.present(names, 8));
            await b.query("COMMIT");
            if (failure === null) waiting.delete(names);
            else expect(failure).toMatchObject(MUST_RETRY);
          }
        }
        expect(waiting.size).toBe(0);
        // No mark refuses a current holder.
        await a.present(name, 7);
        await b.present(successors.flat(), 8);
      },
    );

    test("with overlapping transactions of four holders, each reads all earlier ones, and none commits late", async () => {
      await checkOverlappingHolders(database.url, level);
    });
  });

  test("a successor's commit does not hide the previous holder from its older snapshot", async () => {
    const { a, b, c, name } = await setUp(7);
    await b.query("BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1");
    await a.present(name, 7);
    await c.begin("READ COMMITTED", name, 8);
    // Stops the presentation between its checks of the fence and of the slots.
    await c.query("LOCK conclave_fencing.slots");
    const waiting = failureOf(b.present(name, 8));
    await database.untilWaiting(1);
    await c.query("COMMIT");
    expect(await waiting).toMatchObject(MUST_RETRY);
  });

  test.each(["SET CONSTRAINTS ALL IMMEDIATE", "SET LOCAL session_replication_role = replica"])(
    "a fence is stored after %s",
    async (statement) => {
      const { a, name } = await setUp(6);
      const root = await Connection.open(database.urlOf("postgres", "app"));
      await root.query(
        `BEGIN; ${statement}; SELECT conclave_fencing.present('${name}', 7); COMMIT`,
      );
      await expect(a.present(name, 6)).rejects.toMatchObject(STALE);
    },
  );

  test("the collation of a name has no effect", async ({ skip }) => {
    const { a, b, name } = await setUp(7);
    const collations = await a.rows("SELECT oid FROM pg_collation WHERE collprovider = 'i'");
    skip(collations.length === 0, "this PostgreSQL was built without ICU");
    await a.query(`CREATE COLLATION any_case
      (provider = icu, locale = 'und-u-ks-level2', deterministic = false)`);
    await a.query("BEGIN");
    const present = "SELECT conclave_fencing.present($1::text COLLATE any_case, 8)";
    await a.query(present, [name]);
    await expect(b.present(name, 7)).rejects.toMatchObject(STALE);
    await a.query(present, [name]);
  });

  test("the work of a presentation is not quadratic in the number of advisory locks", async () => {
    const { a, name } = await setUp();
    await a.begin("READ COMMITTED", name, 7);
    await a.query("SELECT pg_advisory_xact_lock_shared(generate_series(1, 1000))");
    const root = await Connection.open(database.urlOf("postgres", "app"));
    await root.query(`LOAD 'auto_explain'; SET auto_explain.log_min_duration = 0;
      SET auto_explain.log_nested_statements = on; SET auto_explain.log_analyze = on;
      SET auto_explain.log_level = notice`);
    const plans: unknown[] = [];
    root.on("notice", ({ message }) => plans.push(message));
    await root.present(name, 7);
    await a.query("ROLLBACK");
    expect(plans.join()).toContain("pg_lock_status");
    expect(plans.join()).not.toMatch(/loops=\d{3}/);
  });

  test("a successor detects the first overlapping transaction of a database", async () => {
    await (await database.connect()).query("CREATE DATABASE unused TEMPLATE template0");
    const connect = () => Connection.open(database.urlOf("owner", "unused"));
    const [a, b] = [await connect(), await connect()];
    await a.query(POSTGRES_FENCE_MIGRATION);
    for (const each of [a, b]) await each.begin("READ COMMITTED", "name", 7);
    await a.query("COMMIT; BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1");
    await b.query("COMMIT");
    await expect(a.present("name", 8)).rejects.toMatchObject(MUST_RETRY);
  });

  test("a holder in another database has no effect", async () => {
    const { a, b, name } = await setUp();
    const other = await Connection.open(database.urlOf("postgres", "postgres"));
    await other.query(POSTGRES_FENCE_MIGRATION);
    await other.begin("READ COMMITTED", name, 8);
    for (const each of [a, b]) await each.begin("READ COMMITTED", name, 7);
  });

  test.each(testSeeds(1, 1))(
    "random transactions keep the holders in order, seed %i",
    async (seed) => {
      printReplayOnFailure(seed);
      await checkRandomTransactions(database.url, seed, 6);
    },
    120_000,
  );

  test("deleting a name waits for its open transactions, and its fences then start again", async () => {
    const { a, b, name } = await setUp(7);
    await a.begin("READ COMMITTED", name, 7);
    const deleting = b.query("DELETE FROM conclave_fencing.fences WHERE name = $1", [name]);
    await database.untilWaiting(1);
    await a.query("COMMIT");
    await deleting;
    await a.present(name, 2);
    await expect(a.present(name, 1)).rejects.toMatchObject(STALE);
  });

  test("a holder that was superseded before a reset does not affect one with the same fence after it", async () => {
    const { a, b, name } = await setUp(7);
    await b.query("BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1");
    await a.present(name, 7);
    await expect(b.present(name, 8)).rejects.toMatchObject(MUST_RETRY);
    await b.query("ROLLBACK");
    await expect(a.present(name, 7)).rejects.toMatchObject(STALE);
    await a.query("DELETE FROM conclave_fencing.fences");
    for (let count = 0; count < 2; count += 1) await a.present(name, 7);
  });

  test("a restored fence is not superseded because it has an earlier one's xmin", async () => {
    const { a, b, name } = await setUp(7);
    await b.query("BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1");
    await a.present(name, 7);
    // Gives both fences the same xmin, as a restore into another cluster can.
    const restore = "UPDATE conclave_fencing.fences SET fence = $2 WHERE name = $1";
    await b.query(restore, [name, 7]);
    await b.query("SAVEPOINT s");
    await expect(b.present(name, 8)).rejects.toMatchObject(MUST_RETRY);
    await b.query("ROLLBACK TO s; RELEASE s");
    await b.query(restore, [name, 8]);
    await b.query("COMMIT");
    await a.present(name, 8);
  });

  test("presenting once at READ COMMITTED stops the previous holders of all names", async () => {
    const { a, b, name } = await setUp();
    const names = [`${name}/x`, `${name}/y`];
    await a.present(names, 7);
    await b.present(names, 8);
    await b.query("BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1");
    for (const each of names) await expect(a.present(each, 7)).rejects.toMatchObject(STALE);
    await b.present(names, 8);
  });

  test("slots are reused, and are deleted with their fence", async () => {
    const { a, b, c, name } = await setUp(4, 5, 6, 7);
    const slots = () =>
      a.rows("SELECT fence FROM conclave_fencing.slots WHERE digest = sha256($1) ORDER BY 1", [
        name,
      ]);
    await a.begin("READ COMMITTED", name, 7);
    for (const each of [b, c]) await each.present(name, 7);
    await a.query("COMMIT");
    expect(await slots()).toEqual(["6", "7", "7"]);
    await a.query("DELETE FROM conclave_fencing.fences");
    expect(await slots()).toEqual([]);
  });
});
