// @module-tag network
// @module-tag needs/node

import { VirtualClock } from "@conclave/base";
import { expect, test } from "vitest";
import { ConclaveError, type ErrorCode } from "../../support/errors/errors.ts";
import { ActiveClock } from "../../support/runtime/active-clock.ts";
import { PATIENCE_MAX, Patience } from "./patience.ts";

const TIMEOUT_MS = 1_000;

/** @returns a function that makes a request, and resolves with its own timeout if it had one */
function requester(isDisconnected = false) {
  const clock = new VirtualClock();
  const activeClock = new ActiveClock(clock, TIMEOUT_MS);
  const patience = new Patience({ timeoutMs: TIMEOUT_MS, activeClock, isDisconnected });
  return async (end: ErrorCode | { readonly afterMs: number }): Promise<number | undefined> => {
    let given: number | undefined;
    const request = patience.run(undefined, async ({ timeoutMs }) => {
      given = timeoutMs;
      if (typeof end === "string") throw new ConclaveError(end, "not-applied", "failed");
      clock.advance(end.afterMs);
    });
    await request.catch(() => {});
    return given;
  };
}

test("only a timeout doubles the time, and only a quick response halves it", async () => {
  const request = requester();
  expect(await request("UNAVAILABLE")).toBeUndefined();
  expect(await request("TIMEOUT")).toBeUndefined();
  expect(await request("TIMEOUT")).toBe(2_000);
  expect(await request({ afterMs: 3_000 })).toBe(4_000);
  expect(await request({ afterMs: 10 })).toBe(4_000);
  expect(await request({ afterMs: 10 })).toBe(2_000);
  expect(await request({ afterMs: 10 })).toBeUndefined();
});

test("the timeouts during an outage do not add time", async () => {
  const request = requester(true);
  for (let count = 0; count < 5; count += 1) expect(await request("TIMEOUT")).toBeUndefined();
});

test("the time stops growing at its limit", async () => {
  const request = requester();
  for (let count = 0; count < 20; count += 1) await request("TIMEOUT");
  expect(await request("TIMEOUT")).toBe(PATIENCE_MAX * TIMEOUT_MS);
});
