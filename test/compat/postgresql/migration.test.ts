// @module-tag fencing
// @module-tag needs/cores
// @module-tag ci

import { execFileSync } from "node:child_process";
import { dirname, join } from "node:path";
import { POSTGRES_FENCE_MIGRATION } from "@conclave/client/fencing";
import { describe, expect, test } from "vitest";
import { missingOf, postgresql } from "../../support/tools.ts";
import { Connection, Database, failureOf, LEVELS, STALE, UNFENCED } from "./database.ts";

const missing = missingOf([postgresql]);
const DENIED = { code: "42501" };

describe.skipIf(missing !== "")(`the migration for fences${missing}`, () => {
  const database = new Database();
  const asSuperuser = (name = "app") => Connection.open(database.urlOf("postgres", name));
  const run = (program: string, args: string[], input = "") =>
    execFileSync(join(dirname(postgresql.path), program), args, {
      input,
      stdio: "pipe",
    }).toString();
  let databaseCount = 0;

  async function emptyDatabase(): Promise<string> {
    const name = `empty_${++databaseCount}`;
    await (await database.connect()).query(`CREATE DATABASE ${name} TEMPLATE template0`);
    return database.urlOf("owner", name);
  }

  test("applying it again keeps the fences, and does not wait for open transactions", async () => {
    const [a, b] = [await database.connect(), await database.connect()];
    await a.present("again", 7);
    await b.begin("READ COMMITTED", "again", 7);
    // A named statement uses the extended protocol, which allows only one command.
    await a.query({ name: "migration", text: POSTGRES_FENCE_MIGRATION });
    await expect(a.present("again", 6)).rejects.toMatchObject(STALE);
  });

  test.each(LEVELS)("two processes can apply it concurrently at %s", async (level) => {
    const url = await emptyDatabase();
    const [a, b] = [await Connection.open(url), await Connection.open(url)];
    for (const which of ["first", "second"]) {
      const migrate = `BEGIN ISOLATION LEVEL ${level}; ${POSTGRES_FENCE_MIGRATION}`;
      await a.query(migrate);
      const waiting = failureOf(b.query(`${migrate} COMMIT`));
      await database.untilWaiting(1);
      await a.query("COMMIT");
      expect(await waiting, which).toBeNull();
    }
    await b.present("name", 1);
  });

  test("a role that cannot create a schema can apply it to one that it was given", async () => {
    const name = new URL(await emptyDatabase()).pathname.slice(1);
    const root = await asSuperuser(name);
    await root.query(
      "CREATE ROLE tenant LOGIN; CREATE SCHEMA conclave_fencing AUTHORIZATION tenant",
    );
    const tenant = await Connection.open(database.urlOf("tenant", name));
    await tenant.query(POSTGRES_FENCE_MIGRATION);
    await tenant.present("name", 1);
  });

  test("another role needs two grants, and cannot change the fences in any other way", async () => {
    const [root, owner] = [await asSuperuser(), await database.connect()];
    await root.query(
      "CREATE ROLE worker LOGIN; CREATE ROLE analyst LOGIN IN ROLE pg_read_all_data",
    );
    const worker = await Connection.open(database.urlOf("worker", "app"));
    const analyst = await Connection.open(database.urlOf("analyst", "app"));
    await owner.query(`CREATE TABLE granted (id int); GRANT ALL ON granted TO worker;
      SELECT conclave_fencing.require('granted')`);
    await expect(worker.query("INSERT INTO granted VALUES (1)")).rejects.toMatchObject(UNFENCED);
    for (const names of ["grants", ["grants"]]) {
      for (const role of [worker, analyst])
        await expect(role.present(names, 9)).rejects.toMatchObject(DENIED);
    }
    await owner.query(`GRANT USAGE ON SCHEMA conclave_fencing TO worker;
      GRANT EXECUTE ON ALL FUNCTIONS IN SCHEMA conclave_fencing TO worker; ${POSTGRES_FENCE_MIGRATION}`);
    await worker.begin("READ COMMITTED", ["grants"], 7);
    await worker.query("INSERT INTO granted VALUES (1); COMMIT");
    await expect(worker.query("DELETE FROM conclave_fencing.fences")).rejects.toMatchObject(DENIED);
  });

  test("the caller's search_path has no effect", async () => {
    const a = await database.connect();
    await a.query(`CREATE SCHEMA own; SET search_path = own, pg_catalog; CREATE TABLE "Odd; name" (id int);
      CREATE FUNCTION sha256(bytea) RETURNS bytea LANGUAGE sql AS 'SELECT NULL::bytea';
      CREATE FUNCTION current_setting(text, boolean) RETURNS text LANGUAGE sql AS 'SELECT pg_current_xact_id()::text';
      ${POSTGRES_FENCE_MIGRATION} SELECT conclave_fencing.require('"Odd; name"')`);
    await a.present("path", 7);
    await expect(a.present("path", 6)).rejects.toMatchObject(STALE);
    await expect(a.query(`INSERT INTO "Odd; name" VALUES (1)`)).rejects.toMatchObject(UNFENCED);
  });

  test.each([
    "NULL, 1",
    "'', 1",
    "'name', NULL",
    "'name', 0",
    "ARRAY[]::text[], 1",
    "NULL::text[], 1",
    "ARRAY['name', NULL], 1",
  ])("present(%s) is an error", async (args) => {
    const presenting = (await database.connect()).query(`SELECT conclave_fencing.present(${args})`);
    await expect(presenting).rejects.toMatchObject({ code: "22023" });
  });

  describe("a table that requires a fence", () => {
    let tableCount = 0;
    async function setUp() {
      const [a, table] = [await database.connect(), `required_${++tableCount}`];
      const require = `SELECT conclave_fencing.require('${table}')`;
      await a.query(`CREATE TABLE ${table} (id int PRIMARY KEY); INSERT INTO ${table} VALUES (1);
        ${require}; ${require}`);
      return { a, table, insert: () => a.query(`INSERT INTO ${table} VALUES (2)`) };
    }

    test("accepts the fence of any name", async () => {
      const { a, table, insert } = await setUp();
      await a.query("BEGIN; SELECT conclave_fencing.present('an unrelated lock', 1)");
      await insert();
      await a.query("COMMIT");
      expect(await a.rows(`SELECT id FROM ${table} ORDER BY id`)).toEqual([1, 2]);
    });

    test.each([
      "INSERT INTO $ VALUES (2)",
      "INSERT INTO $ VALUES (1) ON CONFLICT (id) DO UPDATE SET id = 2",
      "UPDATE $ SET id = 2",
      "DELETE FROM $",
      "WITH gone AS (DELETE FROM $ RETURNING id) SELECT FROM gone",
      "TRUNCATE $",
    ])("refuses %s, except after a fence or a bypass", async (statement) => {
      const { a, table } = await setUp();
      const write = statement.replace("$", table);
      await expect(a.query(write)).rejects.toMatchObject({
        ...UNFENCED,
        message: expect.stringContaining(
          `on public.${table} requires a fence: call presentFence()`,
        ),
        hint: expect.stringContaining("conclave_fencing.bypass()"),
      });
      expect(await a.rows(`SELECT id FROM ${table}`)).toEqual([1]);
      for (const call of [`present('${table}', 1)`, "bypass()"]) {
        await a.query(`BEGIN; SELECT conclave_fencing.${call}; ${write}; ROLLBACK`);
      }
    });

    test("refuses COPY", async () => {
      const { table } = await setUp();
      const copy = (before: string) =>
        run("psql", [database.url, "-1", "-c", before, "-c", `COPY ${table} FROM STDIN`], "2\n");
      expect(() => copy("SELECT 1")).toThrow("requires a fence");
      expect(copy("SELECT conclave_fencing.bypass()")).toContain("COPY 1");
    });

    test("refuses a write after a fence that was presented outside its transaction", async () => {
      const { a, table, insert } = await setUp();
      await a.present(table, 1);
      await expect(insert()).rejects.toMatchObject(UNFENCED);
    });

    test("refuses a write after the presentation was rolled back to a savepoint", async () => {
      const { a, table, insert } = await setUp();
      await a.query(
        `BEGIN; SAVEPOINT s; SELECT conclave_fencing.present('${table}', 1); RELEASE s`,
      );
      await a.query(`SAVEPOINT t; DELETE FROM ${table}; COMMIT`);
      await a.query(
        `BEGIN; SAVEPOINT s; SELECT conclave_fencing.present('${table}', 1); ROLLBACK TO s`,
      );
      await expect(insert()).rejects.toMatchObject(UNFENCED);
    });

    test("refuses a write although the session has kept the setting of an earlier transaction", async () => {
      const { a, insert } = await setUp();
      await a.query(`SELECT conclave_fencing.bypass();
        SELECT set_config('conclave_fencing.transaction', current_setting('conclave_fencing.transaction'), false)`);
      await expect(insert()).rejects.toMatchObject(UNFENCED);
    });

    test("refuses writes through partitions, inheritance, views and foreign keys", async () => {
      const a = await database.connect();
      await a.query(`
        CREATE TABLE owners (id int PRIMARY KEY); INSERT INTO owners VALUES (1), (2);
        CREATE TABLE parts (id int REFERENCES owners ON DELETE CASCADE) PARTITION BY LIST (id);
        CREATE TABLE part_1 PARTITION OF parts FOR VALUES IN (1); INSERT INTO parts VALUES (1);
        CREATE VIEW all_parts AS SELECT * FROM parts;
        CREATE TABLE base (id int); CREATE TABLE middle () INHERITS (base); CREATE TABLE leaf () INHERITS (middle);
        INSERT INTO leaf VALUES (1);
        SELECT conclave_fencing.require(name::regclass) FROM unnest(ARRAY['part_1', 'parts', 'parts', 'middle']) name;
        CREATE TABLE part_2 PARTITION OF parts FOR VALUES IN (2)`);
      for (const write of [
        ...["parts", "part_1", "all_parts"].map((table) => `INSERT INTO ${table} VALUES (1)`),
        ...["parts", "part_1", "owners CASCADE", "base", "leaf"].map(
          (table) => `TRUNCATE ${table}`,
        ),
        "INSERT INTO part_2 VALUES (2)",
        "DELETE FROM owners WHERE id = 1",
        "DELETE FROM base",
      ]) {
        expect(await failureOf(a.query(write)), write).toMatchObject(UNFENCED);
      }
      await a.query("DELETE FROM owners WHERE id = 2");
      await expect(a.query("SELECT conclave_fencing.require('all_parts')")).rejects.toThrow(
        "expected a table; received 'public.all_parts'",
      );
    });

    test("is restored from a dump with its rows, its requirement and the fences", async () => {
      const [from, to] = [await emptyDatabase(), await emptyDatabase()];
      const source = await Connection.open(from);
      await source.query(`${POSTGRES_FENCE_MIGRATION} CREATE TABLE dumped AS SELECT 1 AS id;
        SELECT conclave_fencing.require('dumped'), conclave_fencing.present('dumped', 7)`);
      run("psql", [to, "-v", "ON_ERROR_STOP=1"], run("pg_dump", [from]));
      const copy = await Connection.open(to);
      await expect(copy.query("DELETE FROM dumped")).rejects.toMatchObject(UNFENCED);
      await expect(copy.present("dumped", 6)).rejects.toMatchObject(STALE);
    });
  });
});
