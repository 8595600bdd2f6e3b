// @module-tag locks
// @module-tag needs/cpu

/** A request that gets its turn in its client just before its timeout. */
import {
  Client,
  type ConclaveError,
  type Lock,
  type LockName,
  type LockOptions,
} from "@conclave/client";
import { type Simulation, simulate } from "@conclave/testing";
import { describe, expect, test } from "vitest";
import { releasedClient } from "../released-sdks.ts";

const RELEASED = releasedClient();
const TIMEOUT_MS = 5_000;
/** The longest that a `TIMEOUT` may be late, and the time in which the member applies a write. */
const LATE_MS_MAX = 500 + 3;

type Kind = readonly [names: LockName, options: LockOptions];

const KINDS: Readonly<Record<string, Kind>> = {
  "a shared lock": ["stock", { mode: "shared" }],
  "a semaphore": ["stock", { permits: 1, of: 2 }],
  "two names": [["orders", "stock"], {}],
  "a lock with a delay": ["stock", { delay: "5s" }],
  "a lock on its own session": ["stock", { session: "own" }],
};

interface Scene {
  readonly sim: Simulation;
  readonly waiter: Client;
  readonly cancel: AbortController;
  /** The lock of the other client. */
  readonly taken: Promise<Lock> | null;
}

interface Plot {
  readonly type?: typeof Client;
  readonly distanceMs?: number;
  /** Whether another client has queued by then. */
  readonly isTaken?: boolean;
  /** Runs when the timeout ends. */
  readonly atTimeout?: (scene: Scene) => unknown;
}

/** Another task of the client releases the lock 2 ms before the timeout. */
function play([names, options]: Kind, plot: Plot = {}) {
  const { type = Client, distanceMs = 20, isTaken, atTimeout } = plot;
  return simulate({ members: 1, seed: 1, networkDelay: 0, diskDelay: 0 }, async (sim) => {
    const [waiter, other, cancel] = [sim.clientOfType(type), sim.client(), new AbortController()];
    const first = await waiter.locks.acquire(["invoices", "stock"]);
    const taken = isTaken ? other.locks.acquire("stock", { label: "checkout" }) : null;
    await sim.sleep(10);
    sim.delay(waiter, distanceMs);
    const deadlineMs = sim.nowMs + TIMEOUT_MS;
    let hasRun = false;
    let lateMs = Number.NaN;
    const limits = { timeout: TIMEOUT_MS, signal: cancel.signal };
    const onEnd = (): void => {
      if (!hasRun) lateMs = sim.nowMs - deadlineMs;
    };
    const request = waiter.locks.request(names, { ...options, ...limits }, () => {
      onEnd();
      hasRun = true;
    });
    const ended = request.then(
      () => null,
      (error: ConclaveError) => error,
    );
    void ended.then(onEnd);
    await sim.sleep(TIMEOUT_MS - 2);
    void first.release();
    await sim.sleep(3);
    const [error] = await Promise.all([ended, atTimeout?.({ sim, waiter, cancel, taken })]);
    const keyCount = await other.kv.count({ prefix: "" });
    await (await taken)?.release();
    await sim.sleep("4s"); // Too short for any lease to expire.
    expect(await other.kv.count({ prefix: "" })).toBe(0);
    return { error, hasRun, lateMs, keyCount };
  });
}

test("a lock with a delay runs no callback if its signal aborts while it waits after the timeout", async () => {
  // Its creation has taken 80 ms, and the holder releases 60 ms after that.
  const playWith = (isAborted: boolean) =>
    play(KINDS["a lock with a delay"]!, {
      isTaken: true,
      async atTimeout({ sim, waiter, cancel, taken }) {
        void waiter.locks.request("stock", () => {}); // Without a backlog, it would not wait.
        await sim.sleep(130);
        if (isAborted) cancel.abort();
        await sim.sleep(10);
        await (await taken)?.release();
      },
    });
  expect(await playWith(false)).toMatchObject({ error: null, hasRun: true });
  expect(await playWith(true)).toMatchObject({ error: { code: "TIMEOUT" }, hasRun: false });
});

describe.for(Object.entries(KINDS))("%s", ([, kind]) => {
  test("is not granted by a release after its creation, if no other task waits", async () => {
    const { error } = await play(kind, {
      isTaken: true,
      async atTimeout({ sim, taken }) {
        await sim.sleep(105); // The last attempt has reached the member, also with a new lease.
        await (await taken)?.release();
      },
    });
    expect(error).toMatchObject({ code: "TIMEOUT" });
  });

  test("is granted by a creation that answers after the timeout", async () => {
    const { error, hasRun, lateMs } = await play(kind);
    expect([error, hasRun]).toEqual([null, true]);
    expect(lateMs).toBeGreaterThan(0);
    expect(lateMs).toBeLessThan(100);
  });

  test.for([20, 100, 200])(
    "fails as in the last release, in time and without a key, if it is taken and %i ms away",
    async (distanceMs) => {
      const { error, lateMs, keyCount } = await play(kind, { distanceMs, isTaken: true });
      const before = await play(kind, { type: RELEASED, distanceMs, isTaken: true });
      expect(error?.code).toBe("TIMEOUT");
      expect(error?.holder?.name).toBe(before.error?.holder?.name);
      expect(lateMs).toBeLessThanOrEqual(LATE_MS_MAX);
      expect(keyCount).toBe(1);
    },
  );

  test.for([0, 30])("runs no callback if its signal aborts %i ms later", async (abortMs) => {
    const atTimeout = ({ sim, cancel }: Scene) => sim.sleep(abortMs).then(() => cancel.abort());
    const { error, hasRun } = await play(kind, { atTimeout });
    expect([error?.code, hasRun]).toEqual(["TIMEOUT", false]);
  });

  test("fails in time, and leaves no key, if the response is lost", async () => {
    const atTimeout = async ({ sim, waiter }: Scene) => {
      sim.dropAcks(waiter);
      await sim.sleep("1s");
      sim.heal();
    };
    const { error, lateMs } = await play(kind, { atTimeout });
    expect(error?.code).toBe("TIMEOUT");
    expect(lateMs).toBeLessThanOrEqual(LATE_MS_MAX);
  });

  test("runs no callback if its client is closed meanwhile", async () => {
    const { error, hasRun } = await play(kind, { atTimeout: ({ waiter }) => waiter.close() });
    expect([error?.code, hasRun]).toEqual(["TIMEOUT", false]);
  });
});
