// @module-tag discovery
// @module-tag needs/node

import { expect, test } from "vitest";
import type { Endpoint } from "./endpoint.ts";
import { EndpointList } from "./endpoint-list.ts";

let comparisons = 0;
const endpoint = (addr: string): Endpoint => ({
  key: `s/${addr}`,
  get addr() {
    comparisons += 1;
    return addr;
  },
  weight: 1,
  zone: null,
  status: "up",
  meta: null,
});

const changed = (put: readonly string[], deleted: readonly string[] = []) => ({
  puts: new Map(put.map((addr) => [`s/${addr}`, endpoint(addr)])),
  deletes: new Set(deleted.map((addr) => `s/${addr}`)),
});

const addressesOf = (list: EndpointList) => list.inOrder().map(({ addr }) => addr);

test("endpoints are sorted by address, and a returned list never changes", () => {
  const list = new EndpointList();
  list.apply(changed(["d", "b", "c"]));
  const before = list.inOrder();
  list.apply(changed(["a", "e"], ["c"]));
  list.apply(changed(["c"], ["b"]));
  expect(addressesOf(list)).toEqual(["a", "c", "d", "e"]);
  expect(before.map(({ addr }) => addr)).toEqual(["b", "c", "d"]);
  expect(list.inOrder()).toBe(list.inOrder());
  expect(Object.isFrozen(list.inOrder())).toBe(true);
});

test("a change among thousands of endpoints costs nothing until the next read, and then one pass", () => {
  const list = new EndpointList();
  const addresses = Array.from({ length: 5_000 }, (_, at) => `${10_000 + at}`);
  list.apply(changed(addresses));
  list.inOrder();
  comparisons = 0;
  for (const addr of addresses.slice(0, 100)) list.apply(changed([`${addr}-new`], [addr]));
  expect(comparisons).toBe(0);
  expect(list.inOrder().length).toBe(addresses.length);
  expect(comparisons).toBeLessThan(4 * addresses.length);
});
