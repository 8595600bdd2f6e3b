// @module-tag console
// @module-tag needs/node

import type { ByteString } from "@conclave/base";
import { expect, test } from "vitest";
import { ALL_TERMS_MAX, type Candidate, TERMS_MAX, TermHistory } from "./term-history.ts";

const at = (ms: number) => ({ ms, isExact: true });

function candidate(name: string, fence: number): Candidate {
  return { key: `${name}/${fence}` as ByteString, lease: 1n, fence, value: "", process: null };
}

/** A term that begins at `ms`, and ends a millisecond later. */
function lead(history: TermHistory, name: string, ms: number): void {
  const leader = candidate(name, ms);
  history.add(leader, at(ms));
  history.remove(leader, "resigned", at(ms + 1), ms + 1);
}

const electionOf = (history: TermHistory, name: string) =>
  history.elections.get(`${name}/` as ByteString);

test("a candidate that leaves in the same revision as the leader has no term", () => {
  const history = new TermHistory(0);
  const [first, second, third] = [candidate("e", 1), candidate("e", 2), candidate("e", 3)];
  for (const each of [first, second, third]) history.add(each, at(each.fence));
  for (const each of [first, second]) history.remove(each, "resigned", at(50), 4);
  expect(electionOf(history, "e")).toMatchObject({
    ended: [{ candidate: first, start: at(1), end: at(50) }],
    current: { candidate: third, start: at(50) },
  });
});

test("a busy election forgets its own oldest terms, and says so", () => {
  const history = new TermHistory(0);
  lead(history, "quiet", 5);
  for (let term = 1; term <= TERMS_MAX + 1; term += 1) lead(history, "busy", 10 * term);
  expect(electionOf(history, "busy")?.ended).toHaveLength(TERMS_MAX);
  expect(electionOf(history, "busy")?.knownSinceMs).toBe(11);
  expect(electionOf(history, "quiet")).toMatchObject({ ended: { length: 1 }, knownSinceMs: 0 });
});

test("many elections make the member forget the oldest, and say so", () => {
  const history = new TermHistory(0);
  for (let term = 1; term <= ALL_TERMS_MAX + 1; term += 1) lead(history, `e${term}`, 10 * term);
  expect(history.elections.size).toBe(ALL_TERMS_MAX);
  expect([electionOf(history, "e1"), history.knownSinceMs]).toEqual([undefined, 11]);
});
