// @module-tag locks
// @module-tag needs/cpu

/** The request with which a waiter leaves at its timeout, and which grants the lock if it is first. */
import { Client, type ConclaveError, type LockOptions } from "@conclave/client";
import { mutualExclusion, type Simulation, simulate } from "@conclave/testing";
import { describe, expect, test, vi } from "vitest";
import { HAS_SHORTCUTS } from "../../../support/client-support.ts";
import { releasedClient } from "../released-sdks.ts";

const RELEASED = releasedClient();
const TIMEOUT_MS = 1_000;
/** From the waiter to the member. Nothing else takes time. */
const DISTANCE_MS = 20;
const ROUND_TRIP_MS = 2 * DISTANCE_MS;
/** The member applies a write within this time. */
const MEMBER_MS = 3;
/** The longest that a `TIMEOUT` may be late. */
const LATE_MS_MAX = 500;

type Held = { release(): Promise<unknown> };
type Acquire = (client: Client, limits: Pick<LockOptions, "timeout" | "signal">) => Promise<Held>;

const lockWith =
  (options: LockOptions): Acquire =>
  (client, limits) =>
    client.locks.acquire("stock", { ...options, ...limits });

const KINDS: Readonly<Record<string, Acquire>> = {
  "an exclusive lock": lockWith({}),
  "a shared lock": lockWith({ mode: "shared" }),
  "a semaphore": lockWith({ permits: 1, of: 2 }),
  "a lock with a delay": lockWith({ delay: "5s" }),
  "a lock on its own session": lockWith({ session: "own" }),
  "a retained lock": (client, limits) => client.locks.acquire("stock", { retain: 1, ...limits }),
  "two names": (client, limits) => client.locks.acquire(["orders", "stock"], limits),
  "a campaign": (client, limits) => client.election("stock").campaign(limits),
  "a timed lock": (client, limits) => client.locks.acquireFor("stock", "10s", limits),
};

/** How a request has ended, and how long after its timeout. */
type Ending = { readonly lateMs: number } & (
  | { readonly held: Held; readonly error: null }
  | { readonly held: null; readonly error: ConclaveError }
);

/** A holder, and a distant waiter behind it. */
class Scene {
  readonly sim: Simulation;
  readonly holder: Client;
  readonly waiter: Client;
  readonly cancel = new AbortController();
  distanceMs = DISTANCE_MS;
  timeoutMs = TIMEOUT_MS;
  #deadlineMs = 0;

  constructor(sim: Simulation, type?: typeof Client) {
    this.sim = sim;
    this.holder = sim.client();
    this.waiter = type === undefined ? sim.client() : sim.clientOfType(type);
  }

  async wait(acquire: Acquire): Promise<Ending> {
    this.sim.delay(this.waiter, this.distanceMs);
    this.#deadlineMs = this.sim.nowMs + this.timeoutMs;
    const lateMs = () => this.sim.nowMs - this.#deadlineMs;
    const limits = { timeout: this.timeoutMs, signal: this.cancel.signal };
    return await acquire(this.waiter, limits).then(
      (held) => ({ held, error: null, lateMs: lateMs() }),
      (error: ConclaveError) => ({ held: null, error, lateMs: lateMs() }),
    );
  }

  /** Calls `act` this long after the timeout, which may be negative. */
  async at(lateMs: number, act: () => unknown): Promise<void> {
    await this.sim.sleep(this.#deadlineMs + lateMs - this.sim.nowMs);
    await act();
  }

  /** Releases the lock so late that the waiter cannot learn of it before its timeout. */
  async waitForLateRelease(acquire: Acquire, meanwhile?: () => Promise<void>): Promise<Ending> {
    const lock = await this.holder.locks.acquire("stock");
    const waiting = this.wait(acquire);
    const releasing = this.at(-DISTANCE_MS / 2, () => lock.release());
    return (await Promise.all([waiting, releasing, meanwhile?.()]))[0];
  }

  keyCount(): Promise<number> {
    return this.holder.kv.count({ prefix: "" });
  }
}

function inScene<Result>(
  body: (scene: Scene) => Promise<Result>,
  { type, members = 1 }: { readonly type?: typeof Client; readonly members?: number } = {},
): Promise<Result> {
  const options = { members, seed: 1, networkDelay: 0, diskDelay: 0 };
  return simulate(options, (sim) => body(new Scene(sim, type)));
}

describe.for(Object.entries(KINDS))("%s", ([kind, acquire]) => {
  // A timed lock then needs a lease, and moves its key there.
  const roundTrips = kind === "a timed lock" ? 3 : 1;

  test(`is granted ${roundTrips} round trips late if it is first at its timeout`, async () => {
    await inScene(async (scene) => {
      const { held, lateMs } = await scene.waitForLateRelease(acquire);
      expect(lateMs).toBeGreaterThan(0);
      expect(lateMs).toBeLessThanOrEqual(roundTrips * (ROUND_TRIP_MS + MEMBER_MS));
      expect(await scene.holder.locks.try("stock")).toBeNull();
      expect(await held?.release()).toBe("released");
      await scene.sim.sleep(100);
      expect(await scene.keyCount()).toBe(0);
    });
  });

  test.for(["lock", "term"])(
    "times out behind a %s as in the last release, and no later",
    async (of) => {
      const timeOut = async (scene: Scene) => {
        const { locks } = scene.holder;
        await (of === "lock"
          ? locks.acquire("stock", { label: "checkout" })
          : scene.holder.election("stock").campaign());
        const { error, lateMs } = await scene.wait(acquire);
        expect(await scene.keyCount()).toBe(1);
        await scene.waiter.close();
        expect(await scene.holder.leases.list()).toHaveLength(1);
        return { lateMs, error: { ...error, message: error?.message } };
      };
      const before = await inScene(timeOut, { type: RELEASED });
      const now = await inScene(timeOut, { type: Client });
      expect(now.error).toMatchObject({ code: "TIMEOUT", holder: { fence: 2 } });
      expect(now.error).toEqual(before.error);
      expect(now.lateMs).toBeLessThanOrEqual(before.lateMs + MEMBER_MS);
    },
  );

  test.for([1, DISTANCE_MS + 5, roundTrips * ROUND_TRIP_MS - 1])(
    "is not granted if its signal aborts %i ms after its timeout",
    (abortMs) =>
      inScene(async (scene) => {
        const abort = () => scene.at(abortMs, () => scene.cancel.abort());
        expect((await scene.waitForLateRelease(acquire, abort)).held).toBeNull();
        expect(await scene.keyCount()).toBe(0);
      }),
  );
});

test.for([90, 120])(
  "a timed lock that is %i ms away, too far for a late grant, times out as in the last release, and no later",
  async (distanceMs) => {
    const timeOut = async (scene: Scene) => {
      scene.distanceMs = distanceMs;
      scene.timeoutMs = 5_000; // Long enough to enter the queue.
      const { error, lateMs } = await scene.waitForLateRelease(KINDS["a timed lock"]!);
      expect(await scene.keyCount()).toBe(0);
      return { lateMs, error: { ...error, message: error?.message } };
    };
    const before = await inScene(timeOut, { type: RELEASED });
    const now = await inScene(timeOut, { type: Client });
    expect(now.error).toMatchObject({ code: "TIMEOUT", holder: { name: "stock" } });
    expect(now.error).toEqual(before.error);
    expect(now.lateMs).toBeLessThanOrEqual(before.lateMs + MEMBER_MS);
  },
);

test.for([110, 130, 150, 200, 300])(
  "a timed lock that is %i ms away, and is granted just before its timeout, fails no later than in the last release",
  async (distanceMs) => {
    for (const earlyMs of [10, 50, 250, 750, 1_300]) {
      const request = async (scene: Scene) => {
        scene.distanceMs = distanceMs;
        scene.timeoutMs = 8_000;
        const lock = await scene.holder.locks.acquire("stock");
        const waiting = scene.wait(KINDS["a timed lock"]!);
        await scene.at(-distanceMs - earlyMs, () => lock.release());
        return await waiting;
      };
      const before = await inScene(request, { type: RELEASED });
      const now = await inScene(request, { type: Client });
      const lateMsMax = now.held === null ? before.lateMs + MEMBER_MS : LATE_MS_MAX;
      expect(now.lateMs, `${earlyMs} ms before`).toBeLessThanOrEqual(lateMsMax);
      if (now.held !== null) continue;
      expect([now.error.code, before.error?.code]).toEqual(["TIMEOUT", "TIMEOUT"]);
      // Without shortcuts, the timeout can interrupt the confirming read, which changes the text.
      if (HAS_SHORTCUTS) expect(now.error.message).toBe(before.error?.message);
    }
  },
);

const FAULTS: Readonly<Record<string, (scene: Scene) => unknown>> = {
  "a lost response": async ({ sim, waiter }) => {
    sim.dropAcks(waiter);
    await sim.sleep(100);
    sim.heal();
  },
  "a partition": async ({ sim, waiter }) => {
    sim.partition(waiter, "all");
    await sim.sleep(2_000);
    sim.heal();
  },
  "a leader change": ({ sim }) => sim.changeLeader(),
  "the leader's crash": ({ sim }) => sim.kill(sim.leader!),
  "an expired session": ({ sim, waiter }) => sim.expire(waiter),
  "a pause beyond its session": ({ sim, waiter }) => sim.pause(waiter, "15s"),
  "a steal": async ({ holder }) => (await holder.locks.acquire("stock", { steal: true })).release(),
  "a close": ({ waiter }) => waiter.close(),
};

/** Before the request, on its way, and on the way of its response. */
const FAULT_TIMES_MS = [-1, DISTANCE_MS / 2, DISTANCE_MS + DISTANCE_MS / 2];

describe.for(["an exclusive lock", "a lock with a delay", "a timed lock"])("%s", (kind) => {
  test.for(Object.entries(FAULTS))("is held or leaves no key after %s", async ([name, fault]) => {
    for (const faultMs of FAULT_TIMES_MS) {
      const body = async (scene: Scene): Promise<void> => {
        const { sim, holder } = scene;
        const meanwhile = () => scene.at(faultMs, () => fault(scene));
        const { held, lateMs } = await scene.waitForLateRelease(KINDS[kind]!, meanwhile);
        // A timed lock has always waited for its cleanup and its diagnosis one after the other.
        const limitMs = (held === null && kind === "a timed lock" ? 2 : 1) * LATE_MS_MAX;
        if (name.startsWith("a pause")) expect(held).toBeNull();
        else expect(lateMs).toBeLessThanOrEqual(limitMs + MEMBER_MS);
        await held?.release().catch(() => {}); // A timed lock needs its client for that.
        await sim.sleep("30s"); // Outlasts a delay and a timed lock, but no live session.
        expect(await scene.keyCount(), `fault at ${faultMs} ms`).toBe(0);
        await holder.locks.request("stock", { timeout: "1s" }, () => {});
        if (name !== "a steal" && name !== "an expired session") {
          sim.history.check(mutualExclusion("stock"));
        }
      };
      await inScene(body, { members: name.includes("leader") ? 3 : 1 });
    }
  });
});

test("a waiter is not granted while the delay of a lost holder lasts", () =>
  inScene(async (scene) => {
    const lost = scene.sim.client();
    await lost.locks.acquire("stock", { delay: "5s" });
    const waiting = scene.wait(lockWith({}));
    await scene.at(-DISTANCE_MS / 2, () => scene.sim.expire(lost));
    expect((await waiting).error?.message).toContain("the lock delay of a holder that was lost");
  }));

test("a waiter is not granted ahead of an earlier one that does not know yet that it is first", () =>
  inScene(async (scene) => {
    const earlier = scene.sim.clientOfType(RELEASED);
    const lock = await scene.holder.locks.acquire("stock");
    const granted = earlier.locks.acquire("stock", { label: "earlier" });
    await scene.sim.sleep(50);
    await scene.sim.pause(earlier);
    const waiting = scene.wait(lockWith({}));
    await scene.at(-DISTANCE_MS / 2, () => lock.release());
    expect((await waiting).error?.holder?.label).toBe("earlier");
    scene.sim.resume(earlier);
    expect(await (await granted).release()).toBe("released");
  }));

test("a waiter for two names is not granted while one of them is held", () =>
  inScene(async (scene) => {
    await scene.holder.locks.acquire("orders");
    const { error } = await scene.waitForLateRelease(KINDS["two names"]!);
    expect(error?.holder?.name).toBe("orders");
    expect(await scene.keyCount()).toBe(1);
  }));

test("a waiter for a permit is granted beside a holder that leaves room for it", () =>
  inScene(async (scene) => {
    const [permit, locks] = [{ permits: 1, of: 2 }, scene.holder.locks];
    const first = await locks.acquire("stock", permit);
    await locks.acquire("stock", permit);
    const waiting = scene.wait(lockWith(permit));
    await scene.at(-DISTANCE_MS / 2, () => first.release());
    expect((await waiting).error).toBeNull();
    expect((await locks.query("stock")).held).toHaveLength(2);
  }));

test("a timeout names the holder although the member's disk takes longer than the error may", () =>
  inScene(async (scene) => {
    await scene.holder.locks.acquire("stock", { label: "checkout" });
    const waiting = scene.wait(lockWith({}));
    await scene.at(-100, () => {
      scene.sim.member(0).disk.troubles.slowMs = 800;
    });
    const { error, lateMs } = await waiting;
    expect(error?.holder?.label).toBe("checkout");
    expect(lateMs).toBeLessThanOrEqual(LATE_MS_MAX + MEMBER_MS);
  }));

/** @returns the requests that the waiters of one client send when they time out together */
function requestsOf(waiterCount: number, type: typeof Client): Promise<readonly unknown[]> {
  const body = async (scene: Scene) => {
    await scene.holder.locks.acquire("stock", { label: "checkout" });
    const waits = Array.from({ length: waiterCount }, () => scene.wait(lockWith({})));
    await scene.at(-1, () => {});
    const calls = vi.spyOn(scene.waiter.context.transport, "call");
    for (const { error } of await Promise.all(waits)) expect(error?.holder?.label).toBe("checkout");
    return calls.mock.calls.map(([, request]) => request);
  };
  return inScene(body, { type });
}

test("a waiter that times out sends one request", async () => {
  expect(await requestsOf(1, Client)).toHaveLength(1);
});

test.for([8, 100])(
  "%i waiters of a client that time out together make one last attempt, and no more requests than in the last release",
  async (count) => {
    const requests = await requestsOf(count, Client);
    expect(requests.length).toBeLessThanOrEqual((await requestsOf(count, RELEASED)).length);
    expect(requests.filter((each) => Object(each).success?.[0].requestTxn)).toHaveLength(1);
  },
);
