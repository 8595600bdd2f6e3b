// @module-tag consensus
// @module-tag needs/node

import type { LookupAddress } from "node:dns";
import { VirtualClock } from "@conclave/base";
import { parseTarget } from "@conclave/rpc";
import { expect, test } from "vitest";
import { LOOKUP_PATIENCE_MS, rememberingAddresses } from "./known-addresses.ts";

function dialer() {
  const clock = new VirtualClock();
  const events: string[] = [];
  let lookup = Promise.withResolvers<readonly LookupAddress[]>();
  const dial = rememberingAddresses(
    ({ resolved }) => {
      events.push(`dial ${resolved}`);
      return () => {};
    },
    clock,
    () => lookup.promise,
  );
  const connect = () =>
    dial(parseTarget("http://peer:2380"), {
      onLink: () => {},
      onFailed: (reason) => events.push(reason),
    });
  const answer = async (found: string | Error): Promise<void> => {
    if (found instanceof Error) lookup.reject(found);
    else lookup.resolve([{ address: found, family: 4 }]);
    await lookup.promise.catch(() => {});
    lookup = Promise.withResolvers();
  };
  return { clock, events, connect, answer };
}

test("a slow lookup is awaited only the first time, and its answer serves the next attempt", async () => {
  const { clock, events, connect, answer } = dialer();
  for (const address of ["10.0.0.1", "10.0.0.2", "10.0.0.3"]) {
    connect();
    clock.advance(LOOKUP_PATIENCE_MS);
    await answer(address);
  }
  expect(events).toEqual(["dial 10.0.0.1", "dial 10.0.0.1", "dial 10.0.0.2"]);
});

test("a prompt answer or failure is used instead of the previous address", async () => {
  const { clock, events, connect, answer } = dialer();
  for (const found of ["10.0.0.1", "10.0.0.2", new Error("ENOTFOUND")]) {
    connect();
    await answer(found);
    clock.advance(LOOKUP_PATIENCE_MS);
  }
  expect(events).toEqual(["dial 10.0.0.1", "dial 10.0.0.2", "ENOTFOUND"]);
});

test("an attempt that is cancelled during its lookup does not connect", async () => {
  const { events, connect, answer } = dialer();
  connect()();
  await answer("10.0.0.1");
  expect(events).toEqual([]);
});
