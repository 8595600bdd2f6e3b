// @module-tag locks
// @module-tag needs/node

import { seededPrng } from "@conclave/base";
import { expect, test } from "vitest";
import type { Session } from "../../etcd/session/session.ts";
import { FREE_NONCES_MAX, returnNonce, takeNonce } from "./entry-nonces.ts";

const session = () => ({}) as Session;

test("a returned nonce is reused once, and only on its own session", () => {
  const prng = seededPrng(1);
  const [one, other] = [session(), session()];
  const first = takeNonce(one, prng);
  const second = takeNonce(one, prng);
  expect(second).not.toBe(first);
  returnNonce(one, first);
  expect(takeNonce(other, prng)).not.toBe(first);
  expect(takeNonce(one, prng)).toBe(first);
  expect([first, second]).not.toContain(takeNonce(one, prng));
});

test("beyond the limit, returned nonces are dropped and new ones are drawn", () => {
  const prng = seededPrng(1);
  const one = session();
  const taken = Array.from({ length: FREE_NONCES_MAX + 10 }, () => takeNonce(one, prng));
  for (const nonce of taken) returnNonce(one, nonce);
  const again = taken.map(() => takeNonce(one, prng));
  expect(again.filter((nonce) => taken.includes(nonce))).toHaveLength(FREE_NONCES_MAX);
  expect(new Set(again).size).toBe(again.length);
});
