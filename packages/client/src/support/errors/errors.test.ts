// @module-tag basics
// @module-tag needs/node

import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { ERROR_CODES, LockLostError, SessionLostError, StallCause } from "./errors.ts";

const catalogue = readFileSync(
  new URL("../../../../../docs/reference/errors.md", import.meta.url),
  "utf8",
);

/** The names in the first column of a table below a heading. */
function firstColumn(heading: string): string[] {
  const section = catalogue.split(/^#+ /m).find((part) => part.startsWith(heading));
  return [...(section ?? "").matchAll(/^\| `([^`]+)` \|/gm)].map(([, name]) => name!);
}

test("docs/reference/errors.md explains every code, and no other, in order", () => {
  expect(firstColumn("SDK errors")).toEqual([...ERROR_CODES]);
  expect([...ERROR_CODES].sort()).toEqual([...ERROR_CODES]);
});

test("docs/reference/errors.md explains every loss reason", () => {
  const source = readFileSync(new URL("errors.ts", import.meta.url), "utf8");
  const union = /type LossReason =([^;]+);/.exec(source)?.[1] ?? "";
  const reasons = [...union.matchAll(/"([\w-]+)"/g)].map(([, reason]) => reason!);
  expect(reasons.length).toBeGreaterThan(0);
  expect(firstColumn("Loss reasons").sort()).toEqual(reasons.sort());
});

test.each([
  ["stolen", "{ steal: true }"],
  ["stalled", 'keepalive to "worker"'],
  ["max-hold", "maxHold"],
  ["expired", "session.ttl"],
] as const)("the error of a lock lost with reason %s includes a remedy", (reason, remedy) => {
  const { message } = new LockLostError("LOCK_LOST", "unknown", "k", reason);
  expect(message).toContain(`lock "k" was lost: ${reason}; `);
  expect(message).toContain(remedy);
});

test("the cause of a stall replaces the usual remedy", () => {
  const cause = new SessionLostError("stalled", { cause: new StallCause("raise stallLimit") });
  const { message } = new LockLostError("LOCK_LOST", "unknown", "job", "stalled", { cause });
  expect(message).toContain("stalled; raise stallLimit");
  expect(message).not.toContain("keepalive");
});
