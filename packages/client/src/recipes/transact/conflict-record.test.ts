// @module-tag kv
// @module-tag needs/node
// @module-tag slow

import { once } from "node:events";
import { byteStringOf } from "@conclave/base";
import { expect, test, vi } from "vitest";
import { bytesFrom } from "../../etcd/kv/keys.ts";
import { ConclaveError } from "../../support/errors/errors.ts";
import { ConflictRecord } from "./conflict-record.ts";

const TIMEOUT = new ConclaveError("TIMEOUT", "not-applied", "it took too long");

function messageAfter(...keys: readonly (string | null)[]): string {
  const conflicts = new ConflictRecord();
  for (const key of keys) conflicts.add(key === null ? null : byteStringOf(bytesFrom(key)));
  return (conflicts.explain(TIMEOUT) as Error).message;
}

test.each([
  { why: "no conflict", keys: [], suffix: "on attempt 1" },
  { why: "one conflict", keys: ["n"], suffix: 'on attempt 2: other writers changed "n"' },
  {
    why: "different keys",
    keys: ["n", "m"],
    suffix: 'on attempt 3: other writers changed "n", "m"',
  },
  {
    why: "always the same key",
    keys: ["n", null, "n"],
    suffix: 'on attempt 4: key "n" changes on every attempt; is it written outside `tx`?',
  },
])("a timeout reports the attempts and the keys after $why", ({ keys, suffix }) => {
  expect(messageAfter(...keys)).toBe(`it took too long, ${suffix}`);
});

test("a transaction without a timeout warns after twenty unexplained conflicts over one key", async () => {
  vi.resetModules(); // The warning is emitted once per process.
  const conflicts = new (await import("./conflict-record.ts")).ConflictRecord();
  const warned = once(process, "warning");
  conflicts.postponeWarning();
  for (let count = 0; count < 21; count += 1) conflicts.add(byteStringOf(bytesFrom("n")));
  const [warning] = await warned;
  expect(warning).toMatchObject({ code: "CONCLAVE_TRANSACT_CONFLICTS" });
  expect(warning.message).toContain("21 conflicts");
  expect(warning.message).toContain('key "n" changes on every attempt');
});
