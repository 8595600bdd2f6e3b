// @module-tag locks
// @module-tag needs/node

import { utf8ByteString } from "@conclave/base";
import { testSeed } from "@conclave/base/testing";
import { type Claim, claimOf, EXCLUSIVE, whichWait } from "@conclave/wire";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import {
  blocks,
  claimFields,
  disagreement,
  obstacles,
  type SeenEntry,
  waitersIn,
} from "./order.ts";

const shared: Claim = { kind: "shared" };
const permits = (count: number, of = 3): Claim => ({ kind: "permits", permits: count, of });

/** A queue of claims, with keys a, b, c… in request order. */
const queueOf = (...claims: Claim[]): SeenEntry[] =>
  claims.map((claim, at) => ({
    key: utf8ByteString(String.fromCharCode(97 + at)),
    createRevision: at + 1,
    claim,
  }));

/** The keys that the last of these claims waits for. */
function waitsFor(...claims: Claim[]): string[] {
  const queue = queueOf(...claims);
  return obstacles(claims.at(-1)!, queue.slice(0, -1)).map(({ key }) => key);
}

describe("the order of a queue", () => {
  test("an exclusive claim waits for all earlier entries by watching the last one", () => {
    expect(waitsFor(EXCLUSIVE)).toEqual([]);
    expect(waitsFor(shared, permits(1), EXCLUSIVE, EXCLUSIVE)).toEqual(["c"]);
  });

  test("a shared claim waits for earlier writers, but not for readers", () => {
    expect(waitsFor(shared, shared, shared)).toEqual([]);
    expect(waitsFor(shared, EXCLUSIVE, shared, shared)).toEqual(["b"]);
    expect(waitsFor(EXCLUSIVE, shared, EXCLUSIVE, shared)).toEqual(["c"]);
  });

  test("permits are granted in request order, up to the limit", () => {
    expect(waitsFor(permits(1), permits(2))).toEqual([]);
    expect(waitsFor(permits(2), permits(2))).toEqual(["a"]);
    expect(waitsFor(permits(1), permits(1), permits(2))).toEqual(["a", "b"]);
    expect(waitsFor(permits(1), permits(3), permits(1))).toEqual(["b"]);
  });

  test("an earlier exclusive claim, such as another client's, blocks all permits", () => {
    expect(waitsFor(EXCLUSIVE, permits(1))).toEqual(["a"]);
  });

  test("a claim with another limit, or a shared claim among permits, is a conflict", () => {
    expect(disagreement(permits(1, 5), queueOf(permits(1, 3)))).toMatch("out of 3, not out of 5");
    expect(disagreement(shared, queueOf(permits(1)))).toMatch("permits");
    expect(disagreement(permits(1), queueOf(EXCLUSIVE, permits(2)))).toBeNull();
    expect(disagreement(EXCLUSIVE, queueOf(shared))).toBeNull();
  });
});

describe("the value of an entry", () => {
  test("stores the claim", () => {
    for (const claim of [EXCLUSIVE, shared, permits(2, 7)]) {
      expect(claimOf(JSON.stringify({ host: "h", ...claimFields(claim) }))).toEqual(claim);
    }
  });

  test.each([
    "",
    "anything",
    "{",
    "[]",
    "null",
    '{"mode":"read"}',
    '{"permits":0,"of":3}',
    '{"permits":4,"of":3}',
    '{"permits":1}',
    '{"permits":1.5,"of":3}',
  ])("is an exclusive claim if it is none of ours: %j", (value) => {
    expect(claimOf(value)).toEqual(EXCLUSIVE);
  });
});

const anyReadWrite = fc.array(fc.constantFrom<Claim>(EXCLUSIVE, shared), { maxLength: 12 });
const anyPermits = fc.array(
  fc.oneof(
    fc.integer({ min: 1, max: 4 }).map((count) => permits(count, 4)),
    fc.constant(EXCLUSIVE),
  ),
  { maxLength: 12 },
);

/** Runs a queue until it is empty: granted claims leave, in an order that `picks` chooses. */
function play(
  claims: readonly Claim[],
  picks: readonly number[],
  look: (held: SeenEntry[]) => void,
) {
  let queue = queueOf(...claims);
  const granted: string[] = [];
  for (let round = 0; queue.length > 0; round++) {
    const held = queue.filter(({ claim }, at) => obstacles(claim, queue.slice(0, at)).length === 0);
    look(held);
    for (const { key } of held) if (!granted.includes(key)) granted.push(key);
    const leaving = held[(picks[round] ?? 0) % held.length]!;
    queue = queue.filter((place) => place !== leaving);
  }
  return granted;
}

describe("for any claims", () => {
  const picks = fc.array(fc.nat(20), { maxLength: 12 });

  test("one pass over a queue finds the waiters and their obstacles", async () => {
    const anyClaims = fc.array(
      fc.oneof(...[EXCLUSIVE, shared, permits(1), permits(2)].map((claim) => fc.constant(claim))),
    );
    await fc.assert(
      fc.property(anyClaims, (claims) => {
        const queue = queueOf(...claims);
        const waits = claims.map((claim, at) => obstacles(claim, queue.slice(0, at)));
        expect(whichWait(claims)).toEqual(waits.map(({ length }) => length > 0));
        for (const [at, obstaclesOfOne] of waits.entries()) {
          expect(obstaclesOfOne.every(({ claim }) => blocks(claim, claims[at]!))).toBe(true);
        }
      }),
      { seed: testSeed() },
    );
  });

  test("an entry that waits in the newest part of a queue also waits in the whole queue", async () => {
    await fc.assert(
      fc.property(anyPermits, fc.nat(12), (claims, from) => {
        const queue = queueOf(...claims);
        const waiters = waitersIn(queue);
        expect(waitersIn(queue.slice(from)).every((place) => waiters.includes(place))).toBe(true);
      }),
      { seed: testSeed() },
    );
  });

  test("a writer holds alone, and claims are granted in request order", async () => {
    await fc.assert(
      fc.property(anyReadWrite, picks, (claims, order) => {
        const granted = play(claims, order, (held) => {
          expect(held.length).toBeGreaterThan(0);
          if (held.some(({ claim }) => claim.kind === "exclusive")) expect(held.length).toBe(1);
        });
        expect(granted).toEqual(queueOf(...claims).map(({ key }) => key));
      }),
      { seed: testSeed() },
    );
  });

  test("the limit on permits is never exceeded, and claims are granted in request order", async () => {
    await fc.assert(
      fc.property(anyPermits, picks, (claims, order) => {
        const granted = play(claims, order, (held) => {
          expect(held.length).toBeGreaterThan(0);
          const taken = held.reduce(
            (sum, { claim }) => sum + (claim.kind === "permits" ? claim.permits : 4),
            0,
          );
          expect(taken).toBeLessThanOrEqual(4);
        });
        expect(granted).toEqual(queueOf(...claims).map(({ key }) => key));
      }),
      { seed: testSeed() },
    );
  });
});
