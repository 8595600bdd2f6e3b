import { seededPrng } from "@conclave/base";
import { expect, test } from "vitest";
import type { Session } from "../session/session.ts";
import { EntryNonces, FREE_NONCES_MAX } from "./entry-nonces.ts";

const session = () => ({}) as Session;

test("a returned nonce is reused once, and only on its own session", () => {
  const nonces = new EntryNonces({ runtime: { prng: seededPrng(1) } });
  const [one, other] = [session(), session()];
  const first = nonces.take(one);
  const second = nonces.take(one);
  expect(second).not.toBe(first);
  nonces.giveBack(one, first);
  expect(nonces.take(other)).not.toBe(first);
  expect(nonces.take(one)).toBe(first);
  expect([first, second]).not.toContain(nonces.take(one));
});

test("beyond the limit, returned nonces are dropped and new ones are drawn", () => {
  const nonces = new EntryNonces({ runtime: { prng: seededPrng(1) } });
  const one = session();
  const taken = Array.from({ length: FREE_NONCES_MAX + 10 }, () => nonces.take(one));
  for (const nonce of taken) nonces.giveBack(one, nonce);
  const again = taken.map(() => nonces.take(one));
  expect(again.filter((nonce) => taken.includes(nonce))).toHaveLength(FREE_NONCES_MAX);
  expect(new Set(again).size).toBe(again.length);
});
