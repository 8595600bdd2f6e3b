// @module-tag kv
// @module-tag needs/node

import { VirtualClock } from "@conclave/base";
import { expect, test } from "vitest";
import { LOCAL_PLACES_MAX } from "./limits.ts";
import { LocalOrder } from "./local-order.ts";

const newOrder = (): LocalOrder => new LocalOrder({ runtime: { clock: new VirtualClock() } });

test("a place is first when all earlier places with a common name have left", () => {
  const order = newOrder();
  const places = ["a", "b", "ab", "ab", "b", "c"].map((names) => order.maybeJoin([...names])!);
  const firstAfterLeaving = (at: number): number[] => {
    order.leave(places[at]!);
    return places.flatMap(({ state }, index) => (state === "first" ? [index] : []));
  };
  expect([0, 3, 1, 2, 5, 4].map(firstAfterLeaving)).toEqual([
    [1, 5],
    [1, 5],
    [2, 5],
    [4, 5],
    [4],
    [],
  ]);
  expect(order.hasAny(["a", "b", "c"])).toBe(false);
});

test("a transaction gets no place while the queues are full", () => {
  const order = newOrder();
  const [first] = Array.from({ length: LOCAL_PLACES_MAX }, () => order.maybeJoin(["a"]));
  expect(order.maybeJoin(["b"])).toBeNull();
  order.leave(first!);
  expect(order.maybeJoin(["b"])?.state).toBe("first");
});
