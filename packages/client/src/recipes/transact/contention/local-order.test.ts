// @module-tag kv
// @module-tag needs/node

import { nextBelow, seededPrng, VirtualClock } from "@conclave/base";
import { testSeed } from "@conclave/base/testing";
import { expect, test } from "vitest";
import { LOCAL_PLACES_MAX, TURN_MS_MAX } from "./limits.ts";
import { LocalOrder, type Place } from "./local-order.ts";

function setUp() {
  const clock = new VirtualClock();
  const order = new LocalOrder({ runtime: { clock } });
  const join = (names: string, attemptMs = 100) => order.maybeJoin([...names], attemptMs)!;
  return { clock, order, join };
}

const runningOf = (places: readonly Place[]): number[] =>
  places.flatMap(({ state }, at) => (state === "running" ? [at] : []));

test("a place waits only for running places with a common name, and the oldest runs first", () => {
  const { order, join } = setUp();
  const places = ["a", "ab", "bc", "cd", "b", "a"].map((names) => join(names));
  expect(runningOf(places)).toEqual([0, 2]);
  const runningAfter = (at: number): number[] => {
    order.leave(places[at]!);
    return runningOf(places);
  };
  expect([2, 4, 0, 1, 3, 5].map(runningAfter)).toEqual([
    [0, 3, 4],
    [0, 3],
    [1, 3],
    [3, 5],
    [5],
    [],
  ]);
  expect(order.isTaken([..."abcd"])).toBe(false);
});

test("a place with several names runs although later places keep overlapping on them", () => {
  const { clock, order, join } = setUp();
  const narrow = [join("a"), join("b")];
  const wide = join("ab");
  for (let nth = 0; nth < 6 && wide.state === "waiting"; nth += 1) {
    clock.advance(1);
    narrow.push(join("ab"[nth % 2]!));
    order.leave(narrow.shift()!);
  }
  expect(wide.state).toBe("running");
});

test("the newest place takes the position of one whose caller has given up", () => {
  const { order, join } = setUp();
  const places = [..."aaaa"].map((name) => join(name));
  order.abandon(places[0]!);
  expect(runningOf(places)).toEqual([3]);
  order.leave(places[3]!);
  expect(runningOf(places)).toEqual([1]);
});

test.each([
  [100, 450],
  [4_000, 5_000],
])("a place whose attempt took %i ms delays the next for %i ms", (attemptMs, runMs) => {
  const { clock, join } = setUp();
  const places = [join("a", attemptMs), join("a")];
  clock.advance(runMs - 1);
  expect(runningOf(places)).toEqual([0]);
  clock.advance(1);
  expect(runningOf(places)).toEqual([1]);
});

test("random operations keep the invariants, and every place leaves in the end", () => {
  const { clock, order, join } = setUp();
  const prng = seededPrng(testSeed(1));
  const below = (bound: number): number => nextBelow(prng, bound);
  let places: Place[] = [];
  for (let step = 0; step < 10_000; step += 1) {
    places = places.filter(({ state }) => state !== "left");
    const place = places[below(20)];
    if (place === undefined) {
      places.push(join([..."abcdef"].filter(() => below(3) === 0).join("") || "a", below(100)));
      if (below(8) === 0) order.leaveIfSlow(places.at(-1)!, 9);
    } else if (below(1_000) === 0) order.clear();
    else if (below(16) === 0) order.abandon(place);
    else if (place.state === "running") order.leave(place);
    else clock.advance(below(20));
    order.assertInvariants();
  }
  clock.advance(places.length * TURN_MS_MAX);
  expect(order.isEmpty).toBe(true);
});

test("a transaction gets no place while the queues are full", () => {
  const { order, join } = setUp();
  const [first] = Array.from({ length: LOCAL_PLACES_MAX }, () => join("a"));
  expect(join("b")).toBeNull();
  order.leave(first!);
  expect(join("b").state).toBe("running");
});

test("places stop expiring when all bodies have become slower", () => {
  const { clock, order, join } = setUp();
  const places = [..."aaaa"].map((name) => join(name, 10));
  clock.advance(270);
  for (const at of [1, 2, 3]) {
    clock.advance(1_000);
    expect(runningOf(places)).toEqual([at]);
    order.leave(places[at]!);
  }
});

test("a place passes blocked ones only once it is among the first 128", () => {
  const { order, join } = setUp();
  join("a");
  const blocked = Array.from({ length: 128 }, () => join("ab"));
  const last = join("b");
  expect(last.state).toBe("waiting");
  order.leave(blocked[5]!);
  expect(last.state).toBe("running");
});

test("long queues keep their invariants while places leave and are abandoned", () => {
  const prng = seededPrng(testSeed(1));
  const { order, join } = setUp();
  const places = Array.from({ length: 500 }, () =>
    join(["ab", "bc", "ac", "c"][nextBelow(prng, 4)]!),
  );
  while (!order.isEmpty) {
    order.abandon(places[nextBelow(prng, places.length)]!);
    order.assertInvariants();
    for (const at of runningOf(places).slice(0, 1)) order.leave(places[at]!);
    order.assertInvariants();
  }
  expect(places.filter(({ state }) => state !== "left")).toEqual([]);
});
