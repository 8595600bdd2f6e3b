// @module-tag shutdown
// @module-tag needs/cpu

import { Client } from "@conclave/client";
import { afterEach, expect, test, vi } from "vitest";
import { closeDuringHang, HANGING_PROGRAMS } from "./deploy-during-hang.ts";

afterEach(() => vi.restoreAllMocks());

test("while the cluster hangs, a shutdown waits only for the program's work", {
  timeout: 300_000,
}, async () => {
  vi.spyOn(process, "emitWarning").mockReturnValue();
  const durationsMs = await closeDuringHang(Client);
  const seconds = Object.keys(HANGING_PROGRAMS).map((name, at) => [
    name,
    Math.round(durationsMs[at]! / 100) / 10,
  ]);
  // 3.5 s are left of the timeout of a call that began with the hang.
  expect(Object.fromEntries(seconds)).toEqual({
    "does nothing": 0,
    "has a mirror": 0,
    "has a schedule": 4.5,
    "has a queue worker": 3.5,
    "has a registration": 6,
    "owns a shard": 3.5,
    "waits for a lock": 5,
    "has given up a lock request": 3.5,
    "has given up a registration": 3.5,
    "has given up waiting for a mirror": 0,
    "has released a lock that it asked about": 3.5,
    "has started a put": 3.5,
    "has started a renewal": 3.5,
  });
});
