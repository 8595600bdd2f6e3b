// @module-tag basics
// @module-tag needs/node

import { expect, test, vi } from "vitest";
import { ONCE, type Once, warn } from "./warn.ts";

/** The positions of the calls that emit a warning. */
function emitted(...calls: readonly (Once | undefined)[]): readonly number[] {
  using emit = vi.spyOn(process, "emitWarning").mockReturnValue();
  for (const [at, once] of calls.entries()) warn("CONCLAVE_HOLD", String(at), once);
  return emit.mock.calls.map(([message]) => Number(message));
}

test("a warning is repeated unless it is limited", () => {
  expect(emitted(undefined, undefined, ONCE, ONCE, undefined)).toEqual([0, 1, 2, 4]);
});

test("each owner, topic and key has its own warning", () => {
  const owner = {};
  const distinct = [{ owner }, { owner: {} }, { owner, topic: "a" }, { owner, key: "a" }];
  expect(emitted(...distinct, ...distinct)).toEqual([0, 1, 2, 3]);
});

test("a topic that has reached its limit of keys does not silence another", () => {
  const calls = ["a", "b", "c"].map((key) => ({ topic: "full", key, keysMax: 2 }));
  expect(emitted(...calls, { topic: "other", key: "c", keysMax: 2 })).toEqual([0, 1, 3]);
});
