// @module-tag network
// @module-tag needs/node

import dns from "node:dns";
import { isIP } from "node:net";
import { VirtualClock } from "@conclave/base";
import { expect, test, vi } from "vitest";
import { parseTarget } from "./dial.ts";
import { ENDPOINTS_PER_NAME_MAX, endpointsAt, FollowedName, systemResolve } from "./names.ts";

const answer = (...addresses: string[]) =>
  addresses.map((address) => ({ address, family: isIP(address) }));

test.each([
  { found: ["10.0.0.1"], endpoints: ["db:1"] },
  { found: ["::1", "127.0.0.1", "127.0.0.1"], endpoints: ["db:1"] },
  { found: ["10.0.0.2", "10.0.0.1"], endpoints: ["10.0.0.1 of db:1", "10.0.0.2 of db:1"] },
  {
    found: ["fd00::1", "10.0.0.2", "10.0.0.1"],
    endpoints: ["10.0.0.1/fd00::1 of db:1", "10.0.0.2 of db:1"],
  },
])("a name with the addresses $found stands for $endpoints", ({ found, endpoints }) => {
  expect(endpointsAt("db:1", answer(...found))).toEqual(endpoints);
});

test("addresses beyond the limit are ignored", () => {
  const many = answer(...Array.from({ length: 100 }, (_, at) => `10.0.0.${at}`));
  expect(endpointsAt("db:1", many)).toHaveLength(ENDPOINTS_PER_NAME_MAX);
});

test("the endpoint of an address keeps the name for TLS and for :authority", () => {
  expect(parseTarget("10.0.0.1/fd00::1 of https://db:1")).toMatchObject({
    address: { host: "db", port: 1 },
    resolved: ["10.0.0.1", "fd00::1"],
    authority: "db:1",
    tls: true,
  });
  expect(() => parseTarget("one of db:1")).toThrow(TypeError);
});

test("a name is looked up every 30 s, at most once per second on request, and keeps its addresses if that fails", async () => {
  const clock = new VirtualClock();
  const atMs: number[] = [];
  const resolve = async () => {
    if (atMs.push(clock.nowMs()) > 1) throw new Error("EAI_AGAIN");
    return answer("10.0.0.1", "10.0.0.2");
  };
  const name = new FollowedName("db:1", resolve, clock, () => {});
  for (let turn = 0; turn < 5; turn += 1) name.refresh();
  clock.advance(31_000);
  await new Promise(setImmediate);
  name.stop();
  clock.advance(60_000);
  expect(atMs).toEqual([0, 1_000, 31_000]);
  expect(name.endpoints).toHaveLength(2);
});

test("a lookup that has no answer yet is not repeated", async () => {
  const lookup = vi.spyOn(dns, "lookup");
  try {
    await Promise.all([systemResolve("localhost"), systemResolve("localhost")]);
    expect(lookup).toHaveBeenCalledTimes(1);
    await systemResolve("localhost");
    expect(lookup).toHaveBeenCalledTimes(2);
  } finally {
    lookup.mockRestore();
  }
});
