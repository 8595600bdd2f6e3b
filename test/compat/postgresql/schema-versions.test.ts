// @module-tag fencing
// @module-tag compatibility
// @module-tag needs/cores
// @module-tag ci

import { execFileSync } from "node:child_process";
import { dirname, join } from "node:path";
import * as currentSdk from "@conclave/client";
import * as currentFencing from "@conclave/client/fencing";
import { startTestServer } from "@conclave/testing";
import { describe, expect, test } from "vitest";
import { missingOf, postgresql } from "../../support/tools.ts";
import { type ReleasedFencing, recordedSchemas, releasedFencing } from "../golden/releases.ts";
import { Connection, Database, failureOf, LEVELS, STALE, UNFENCED } from "./database.ts";
import { checkOverlappingHolders } from "./overlapping-holders.ts";

const MIGRATION = currentFencing.POSTGRES_FENCE_MIGRATION;
const VERSION = "SELECT conclave_fencing.schema_version()";
const current: ReleasedFencing = {
  version: "this commit",
  sdk: currentSdk,
  fencing: currentFencing,
};
const missing = missingOf([postgresql]);

describe.skipIf(missing !== "")(`the versions of conclave_fencing${missing}`, () => {
  const database = new Database();

  /** Replaces the schema, and creates a table that requires a fence. */
  async function install(migration: string): Promise<Connection> {
    const db = await database.connect();
    await db.query(`DROP SCHEMA conclave_fencing CASCADE; DROP SCHEMA IF EXISTS owner CASCADE;
      CREATE SCHEMA owner; ${migration}
      CREATE TABLE entries (fence bigint); SELECT conclave_fencing.require('entries')`);
    return db;
  }

  function definitions(): string {
    const args = ["--schema-only", "--schema=conclave_fencing", database.url];
    const dump = execFileSync(join(dirname(postgresql.path), "pg_dump"), args).toString();
    return dump.replace(/^\\(un)?restrict .*/gm, ""); // a random key
  }

  test("the migration records its version", async () => {
    expect(await (await install(MIGRATION)).rows(VERSION)).toEqual([1]);
  });

  test.each(LEVELS)(
    "the migration leaves a higher version alone, even one that it has waited for at %s",
    async (level) => {
      const [newer, older] = [await install(MIGRATION), await database.connect()];
      await older.query(MIGRATION); // fills the connection's caches
      await newer.query(`BEGIN; ${MIGRATION}
      CREATE OR REPLACE FUNCTION conclave_fencing.schema_version() RETURNS integer LANGUAGE sql AS 'SELECT 1000';
      CREATE OR REPLACE FUNCTION conclave_fencing.bypass() RETURNS boolean LANGUAGE sql AS 'SELECT false'`);
      // Migration tools read the catalog in the same transaction.
      await older.query(
        `BEGIN ISOLATION LEVEL ${level}; SELECT FROM pg_namespace, pg_proc LIMIT 1; ${VERSION}`,
      );
      const waiting = failureOf(older.query(`${MIGRATION} COMMIT`));
      await database.untilWaiting(1);
      await newer.query("COMMIT");
      expect(await waiting).toBeNull();
      await older.query(MIGRATION);
      expect(await older.rows(`${VERSION}, conclave_fencing.bypass()`)).toEqual([1000, false]);
    },
  );

  const schemas = [...recordedSchemas(), { version: "this commit", migration: MIGRATION }];

  describe.each(schemas)("the schema of $version", (released) => {
    test("equals a new one after the migration", async () => {
      await install(MIGRATION);
      const created = definitions();
      await (await install(released.migration)).query(MIGRATION);
      expect(definitions()).toBe(created);
    });

    // Fails if a function changes and the version stays. 0.8.0 ignores the version, so a higher
    // one must either keep its functions or exclude it here.
    test("does not replace the current one when the application is rolled back", async () => {
      const db = await install(MIGRATION);
      const before = definitions();
      await db.query(released.migration);
      expect(definitions()).toBe(before);
    });

    test("keeps its fences, requirements and open transactions through the migration", async () => {
      const db = await install(released.migration);
      const [previous, successor] = [await database.connect(), await database.connect()];
      await db.present("stored", 7);
      await previous.begin("READ COMMITTED", "open", 7);
      await previous.query("INSERT INTO entries VALUES (7)");
      const waiting = failureOf(successor.begin("READ COMMITTED", "open", 8));
      await database.untilWaiting(1);

      await db.query(MIGRATION);
      await database.untilWaiting(1);
      await previous.query("INSERT INTO entries VALUES (7); COMMIT");
      expect(await waiting).toBeNull();
      expect(await successor.rows("SELECT fence FROM entries")).toEqual(["7", "7"]);
      await successor.query("COMMIT");
      await expect(previous.present("open", 7)).rejects.toMatchObject(STALE);
      await expect(db.present("stored", 6)).rejects.toMatchObject(STALE);
      await expect(db.query("DELETE FROM entries")).rejects.toMatchObject(UNFENCED);
    });

    test.each(LEVELS)(
      "keeps holders apart at %s while both migrations are applied",
      async (level) => {
        const db = await install(released.migration);
        let isRunning = true;
        const holders = failureOf(checkOverlappingHolders(database.url, level)).finally(() => {
          isRunning = false;
        });
        const stored = () => db.rows("SELECT fence FROM conclave_fencing.fences");
        await expect.poll(stored, { timeout: 30_000, interval: 5 }).toHaveLength(1);
        do {
          for (const migration of [MIGRATION, released.migration])
            await db.query(`${migration} SELECT pg_sleep(0.02)`);
        } while (isRunning);
        expect(await holders).toBeNull();
      },
    );

    test("can be migrated by its owner after an administrator has migrated it", async () => {
      const owner = await install(released.migration);
      const root = await Connection.open(database.urlOf("postgres", "app"));
      await root.query(
        `ALTER DEFAULT PRIVILEGES REVOKE EXECUTE ON FUNCTIONS FROM PUBLIC; ${MIGRATION}`,
      );
      expect(await failureOf(owner.query(MIGRATION))).toBeNull();
      await root.query("REVOKE EXECUTE ON ALL FUNCTIONS IN SCHEMA conclave_fencing FROM PUBLIC");
      expect(await failureOf(owner.query(MIGRATION))).toBeNull();
    });

    test.each(releasedFencing())(
      "lets the SDK of $version and the current one reject each other's previous holders",
      async (partner) => {
        const db = await install(released.migration);
        await using server = await startTestServer();
        for (const names of [["one"], ["a", "b"]]) {
          let writeAsPrevious: (() => Promise<void>) | null = null;
          for (const { sdk, fencing } of [partner, current, partner]) {
            await using client = await sdk.connect(server.endpoint, {
              namespace: "shop/",
              timeout: "30s",
              session: { ttl: "2m" },
            });
            await using lock = await client.locks.acquire(names);
            const write = async () => {
              await db.query("ROLLBACK; BEGIN");
              await fencing.presentFence(lock, (query) => db.query(query));
              await db.query(`INSERT INTO entries VALUES (${lock.fence.revision}); COMMIT`);
            };
            await write();
            const stale = { code: "STALE_FENCE", highest: lock.fence.revision };
            if (writeAsPrevious) await expect(writeAsPrevious()).rejects.toMatchObject(stale);
            writeAsPrevious = write;
          }
        }
      },
    );
  });
});
