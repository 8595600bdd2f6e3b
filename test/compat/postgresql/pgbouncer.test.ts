// @module-tag fencing
// @module-tag needs/cores

import { testSeed } from "@conclave/base/testing";
import { describe, test } from "vitest";
import { missingOf, pgbouncer, postgresql } from "../../support/tools.ts";
import { Database, LEVELS } from "./database.ts";
import { checkOverlappingHolders } from "./overlapping-holders.ts";
import { startPgBouncer } from "./pgbouncer.ts";
import { checkRandomTransactions } from "./random-transactions.ts";

const missing = missingOf([postgresql, pgbouncer]);

describe.skipIf(missing !== "")(`fences through PgBouncer${missing}`, () => {
  const database = new Database();

  test.for(LEVELS)("overlapping holders take turns at %s", async (level, { onTestFinished }) => {
    const pooler = await startPgBouncer(database.url);
    onTestFinished(async () => await pooler[Symbol.asyncDispose]()); // after its connections have closed
    await checkOverlappingHolders(pooler.url, level);
  });

  test("random transactions keep the holders in order", async ({ onTestFinished }) => {
    const pooler = await startPgBouncer(database.url);
    onTestFinished(async () => await pooler[Symbol.asyncDispose]());
    // The pool's third connection is for nested transactions.
    await checkRandomTransactions(pooler.url, testSeed(1), 2);
  }, 120_000);
});
