// @module-tag fencing
// @module-tag needs/cores
// @module-tag ci

import { describe, expect, onTestFinished, test } from "vitest";
import { missingOf, postgresql } from "../../support/tools.ts";
import { Connection, Database, failureOf, LEVELS, MUST_RETRY, STALE } from "./database.ts";

const missing = missingOf([postgresql]);

describe.skipIf(missing !== "")(`storing a fence at commit${missing}`, () => {
  const database = new Database();

  test.each(LEVELS)("does not deadlock with a deferred foreign key at %s", async (level) => {
    const [a, b] = [await database.connect(), await database.connect()];
    const name = level.replace(" ", "_");
    await a.query(`CREATE TABLE ${name} (
      id int PRIMARY KEY, parent int REFERENCES ${name} INITIALLY DEFERRED)`);
    await a.query(`INSERT INTO ${name} VALUES (1)`);
    for (const each of [a, b]) await each.begin(level, name, 7);
    await a.query(`SELECT FROM ${name} WHERE id = 1 FOR UPDATE`);
    const committing = failureOf(b.query(`INSERT INTO ${name} VALUES (2, 1); COMMIT`));
    await database.untilWaiting(1);
    await a.query("COMMIT");
    expect(await committing).toBeNull();
    await expect(a.present(name, 6)).rejects.toMatchObject(STALE);
  });

  test.each([
    "RESET ALL",
    "SET CONSTRAINTS ALL IMMEDIATE",
    "SAVEPOINT s; SET CONSTRAINTS ALL IMMEDIATE; ROLLBACK TO s",
  ])("is not prevented by %s", async (statement) => {
    const a = await database.connect();
    await a.begin("READ COMMITTED", statement, 7);
    await a.query(`${statement}; COMMIT`);
    await expect(a.present(statement, 6)).rejects.toMatchObject(STALE);
  });

  test.each([
    ["DISABLE", "origin", "55000"],
    ["ENABLE", "replica", "55000"],
    ["ENABLE", "origin", STALE.code],
  ])("is not skipped silently after %s TRIGGER ALL, as %s", async (action, role, code) => {
    const root = await Connection.open(database.urlOf("postgres", "app"));
    onTestFinished(async () => {
      await root.query("ALTER TABLE conclave_fencing.slots ENABLE ALWAYS TRIGGER store_fence");
    });
    await root.query(`ALTER TABLE conclave_fencing.slots ${action} TRIGGER ALL;
      SET session_replication_role = ${role}`);
    const presenting = root.present(action + role, 7).then(() => root.present(action + role, 6));
    expect(await failureOf(presenting)).toMatchObject({ code });
  });

  // Only its detail distinguishes this failure from the one that the trigger ignores.
  test("fails the commit if it completes a cycle of serializable transactions", async () => {
    const [a, b] = [await database.connect(), await database.connect()];
    await a.query("CREATE TABLE skew (id int)");
    await a.begin("SERIALIZABLE", "skew", 7);
    await a.query("SELECT FROM skew");
    await b.query(`BEGIN ISOLATION LEVEL SERIALIZABLE;
      SELECT FROM conclave_fencing.fences; INSERT INTO skew VALUES (1); COMMIT`);
    await expect(a.query("COMMIT")).rejects.toMatchObject({
      ...MUST_RETRY,
      where: expect.stringContaining("INSERT INTO conclave_fencing.fences"),
    });
  });

  test("a commit fails if the trigger has stopped firing since the presentation", async () => {
    const root = await Connection.open(database.urlOf("postgres", "app"));
    await root.query("BEGIN; ALTER TABLE conclave_fencing.slots ENABLE TRIGGER store_fence");
    await root.present("late replica", 7);
    await root.query("SET LOCAL session_replication_role = replica");
    await expect(root.query("COMMIT")).rejects.toMatchObject({ code: "55000" });
  });
});
