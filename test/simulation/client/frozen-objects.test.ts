// @module-tag locks
// @module-tag needs/cpu

/** A program that freezes its options deeply also freezes the session or the lock in them. */
import { simulate } from "@conclave/testing";
import { expect, test } from "vitest";

test("a frozen session has a signal, and its close ends its locks", () =>
  simulate({ members: 1 }, async (sim) => {
    const client = sim.client();
    const session = client.session.fork();
    Object.freeze(session);
    const { signal } = session;
    await client.locks.acquire("stock", { session });
    await session.close();
    expect(signal.aborted).toBe(true);
    expect(await client.kv.count("stock/")).toBe(0);
  }));

test("a request whose callback has frozen the lock returns its result, and releases", () =>
  simulate({ members: 1 }, async (sim) => {
    const { locks, kv } = sim.client();
    expect(await locks.request("stock", (lock) => Object.freeze(lock).name)).toBe("stock");
    expect(await kv.count("stock/")).toBe(0);
  }));
