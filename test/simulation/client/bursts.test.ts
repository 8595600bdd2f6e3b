// @module-tag limits
// @module-tag needs/cpu

/** More requests at once than a client has credits: what waits, and what passes the queues. */
import { type Client, type Lock, op, type Shard } from "@conclave/client";
import { type Simulation, simulate } from "@conclave/testing";
import { describe, expect, test } from "vitest";
import { BURST_CREDITS, CREDITS } from "../../../packages/client/src/etcd/transport/admission.ts";

const inSimulation = (body: (sim: Simulation) => Promise<void>): Promise<void> =>
  simulate({ members: 1, seed: 1, limit: "1h" }, body);

const times = <Result>(count: number, start: (at: number) => Result): Result[] =>
  Array.from({ length: count }, (_, at) => start(at));

/** More than {@link withFewLockCredits} leaves. */
const MORE_THAN_CREDITS = 20;

/** Takes most credits for good, so that a few requests are a burst. */
function withFewLockCredits(client: Client): Client {
  const { lockRequests } = client.context.transport.admission;
  expect(lockRequests.maybeEnter(CREDITS.lockRequests - 4)).toBe(true);
  return client;
}

test("sessions, releases and extensions work while ordinary calls find no credit", () =>
  inSimulation(async (sim) => {
    const [client, other] = [sim.client(), sim.client()];
    const lock = await client.locks.acquire("a", { session: "own" });
    const timed = await client.locks.acquireFor("b", "1m");
    const term = await client.election("c").campaign();
    const calls = client.context.transport.admission.queueFor(1, false);
    expect(calls.maybeEnter(CREDITS.calls)).toBe(true);
    const waiting = client.kv.get("key", { timeout: "30s" }).catch(({ code }) => code);
    await timed.extend("2m");
    await sim.sleep("20s");
    expect([await lock.release(), await timed.release()]).toEqual(["released", "released"]);
    await term.resign();
    expect((await other.locks.query()).held).toEqual([]);
    expect(await waiting).toBe("TIMEOUT");
    expect(client.session.signal.aborted).toBe(false);
  }));

/** Takes most credits for good, so that a few calls are a burst. */
function leaveFewCredits(client: Client): void {
  const calls = client.context.transport.admission.queueFor(1, false);
  expect(calls.maybeEnter(CREDITS.calls - 4)).toBe(true);
}

test("a burst succeeds although it takes longer than the timeout option of its client", () =>
  inSimulation(async (sim) => {
    const client = sim.client({ timeout: "1s" });
    leaveFewCredits(client);
    sim.member(0).disk.troubles.slowMs = 100;
    const sinceMs = sim.nowMs;
    await Promise.all(times(200, (at) => client.kv.put(`k/${at}`, "")));
    expect(sim.nowMs - sinceMs).toBeGreaterThan(2_000);
  }));

test.each(["its own address", "a load balancer"])(
  "writes that wait on a hung leader behind %s hold back no other call",
  (front) =>
    simulate({ seed: 1 }, async (sim) => {
      const leader = sim.leader!;
      let dials = 0;
      const balancer = { choose: () => (leader + dials++) % 3 };
      const client = front === "a load balancer" ? sim.clientBehind(balancer) : sim.client();
      for (let turn = 0; turn < 5; turn += 1) await client.locks.request("warm", () => {});
      leaveFewCredits(client);
      sim.member(leader).pause(60_000);
      const put = (at: number) => client.kv.put(`k/${at}`, "", { timeout: "1m" });
      void Promise.allSettled(times(MORE_THAN_CREDITS, put));
      await client.locks.request("free", { timeout: "4s" }, () => client.kv.put("key", "x"));
      expect((await client.kv.get("key"))?.text).toBe("x");
    }),
);

test("large writes that wait on a hung leader hold back no call once it has a successor", () =>
  simulate({ seed: 1 }, async (sim) => {
    const client = sim.client();
    for (let turn = 0; turn < 5; turn += 1) await client.locks.request("warm", () => {});
    const largeCalls = client.context.transport.admission.queueFor(CREDITS.calls, false);
    expect(largeCalls.maybeEnter(CREDITS.calls - 8)).toBe(true);
    const value = "x".repeat(30_000);
    sim.member(sim.leader!).pause(60_000);
    void client.kv.put("stranded", value, { timeout: "1m" }).catch(() => {});
    await client.kv.put("key", value, { timeout: "4s" });
    expect((await client.kv.get("key"))?.text).toBe(value);
  }));

type Guarding = Pick<Lock, "kv" | "guard">;
/** Runs `body` under a hold, and releases the hold as soon as it returns. */
type UnderHold = (
  client: Client,
  body: (hold: Guarding) => void,
  sim: Simulation,
) => Promise<unknown>;

const HOLDS: Readonly<Record<string, UnderHold>> = {
  "a lock": (client, body) => client.locks.request("a", body),
  "a retained lock": (client, body) => client.locks.request("a", { retain: "1s" }, body),
  async "a timed lock"(client, body) {
    const lock = await client.locks.acquireFor("a", "1m");
    body(lock);
    await lock.release();
  },
  async "a leadership"(client, body) {
    await using term = await client.election("a").campaign();
    body(term);
  },
  // A worker that leaves first rewrites its registration, which waits behind the writes and keeps
  // the release behind them too. This worker therefore stays until the shard has moved.
  async "a shard that moves to another worker"(client, body, sim) {
    const stop = new AbortController();
    const { signal } = stop;
    const other = sim.client().shards("a", { count: 1 });
    const own = async (shard: Shard): Promise<void> => {
      await shard.until();
      await sim.sleep("1s");
      body(shard);
    };
    const first = client.shards("a", { count: 1 }).run(own, { name: "first", signal });
    await sim.sleep("5s");
    const second = other.run(() => stop.abort(), { signal });
    await Promise.all([other.drain("first"), first, second]);
  },
};

/** Each resolves with whether the write was applied. */
const GUARDED_WRITES: Readonly<
  Record<string, (client: Client, hold: Guarding, key: string) => Promise<boolean>>
> = {
  "writes through its kv": (_, { kv }, key) =>
    kv.put(key, "").then(
      () => true,
      () => false,
    ),
  async "transactions with its guard"(client, { guard }, key) {
    return (await client.txn().if(guard).then(op.put(key, "")).commit()).succeeded;
  },
};

describe.each(Object.entries(HOLDS))("the release of %s", (_, underHold) => {
  test.each(Object.entries(GUARDED_WRITES))("follows %s that wait for a credit", (_, write) =>
    inSimulation(async (sim) => {
      const client = sim.client();
      let writes: Promise<boolean>[] = [];
      const startWrites = (hold: Guarding): void => {
        leaveFewCredits(client);
        writes = times(MORE_THAN_CREDITS, (at) => write(client, hold, `k/${at}`));
      };
      await underHold(client, startWrites, sim);
      expect(await Promise.all(writes)).toEqual(times(MORE_THAN_CREDITS, () => true));
      const other = sim.client();
      await other.locks.acquire("a", { timeout: "1s" }); // Rejects if the name is still held.
      expect((await other.kv.getAll("k/")).items).toHaveLength(MORE_THAN_CREDITS);
    }),
  );
});

test("a release passes the transactions that another lock guards", () =>
  inSimulation(async (sim) => {
    const client = sim.client();
    const [busy, idle] = [await client.locks.acquire("a"), await client.locks.acquire("b")];
    const calls = client.context.transport.admission.queueFor(1, false);
    expect(calls.maybeEnter(CREDITS.calls)).toBe(true);
    const guarded = client.txn().if(busy.guard).then(op.put("k", "")).commit();
    // Releases of the same turn would share a request.
    const busyReleased = busy.release();
    expect(await idle.release()).toBe("released");
    calls.leave(CREDITS.calls);
    expect((await guarded).succeeded).toBe(true);
    expect(await busyReleased).toBe("released");
  }));

test("the release of a shard passes the transactions that another shard guards", () =>
  inSimulation(async (sim) => {
    const client = sim.client();
    const calls = client.context.transport.admission.queueFor(1, false);
    const [stop, finish] = [new AbortController(), new AbortController()];
    const owned = new Map<string, Shard>();
    const own = async (shard: Shard): Promise<void> => {
      owned.set(shard.id, shard);
      await client.sleep("10m", { signal: finish.signal }).catch(() => {});
    };
    const running = client.shards("a", { count: 2 }).run(own, { signal: stop.signal });
    await sim.sleep("1m");
    expect(calls.maybeEnter(CREDITS.calls)).toBe(true);
    const guarded = owned.get("0")!.kv.put("k", "");
    finish.abort();
    await sim.sleep("500ms");
    const isOwned = async ({ guard }: Shard) =>
      (await sim.client().txn().if(guard).commit()).succeeded;
    expect([await isOwned(owned.get("0")!), await isOwned(owned.get("1")!)]).toEqual([true, false]);
    calls.leave(CREDITS.calls);
    stop.abort();
    await Promise.all([guarded, running]);
    expect(await isOwned(owned.get("0")!)).toBe(false);
  }));

test("a release passes the write that announces a wait for deadlock detection", () =>
  inSimulation(async (sim) => {
    const [client, other] = [sim.client(), sim.client()];
    await other.locks.acquire("b");
    const lock = await client.locks.acquire("a");
    const nested = client.locks.acquire("b", { within: lock }).catch(() => {});
    await sim.sleep("100ms");
    const calls = client.context.transport.admission.queueFor(1, false);
    expect(calls.maybeEnter(CREDITS.calls)).toBe(true);
    while (!calls.hasWaiters) await sim.sleep("100ms");
    // The announcement reads the entry, and then finds no credit for its write.
    const limits = { signal: undefined, timeoutMs: Number.POSITIVE_INFINITY, isExtended: false };
    const retaken = calls.wait(CREDITS.calls, limits);
    calls.leave(CREDITS.calls);
    await retaken;
    await sim.sleep("100ms");
    expect(calls.hasWaiters).toBe(true);
    void lock.release();
    const next = await other.locks.acquire("a", { timeout: "1s" });
    expect(next.fence.revision).toBeGreaterThan(lock.fence.revision);
    expect(calls.hasWaiters).toBe(true);
    calls.leave(CREDITS.calls);
    await client.close();
    await nested;
  }));

test("close sends the calls that wait for a credit", () =>
  inSimulation(async (sim) => {
    const client = sim.client();
    await client.kv.get("key");
    const calls = client.context.transport.admission.queueFor(1, false);
    expect(calls.maybeEnter(CREDITS.calls - 4)).toBe(true);
    const puts = Promise.allSettled(times(MORE_THAN_CREDITS, (at) => client.kv.put(`k/${at}`, "")));
    calls.leave(CREDITS.calls - 4);
    await client.close();
    expect(new Set((await puts).map(({ status }) => status))).toEqual(new Set(["fulfilled"]));
  }));

test("a release does not wait for guarded transactions that a hung leader has received", () =>
  simulate({ seed: 1 }, async (sim) => {
    const client = sim.client();
    for (let turn = 0; turn < 5; turn += 1) await client.locks.request("warm", () => {});
    const lock = await client.locks.acquire("a");
    sim.member(sim.leader!).pause(60_000);
    const write = () => client.txn().if(lock.guard).then(op.put("k", "")).commit({ timeout: "1m" });
    void Promise.allSettled(times(BURST_CREDITS + 1, write));
    const sinceMs = sim.nowMs;
    expect(await lock.release()).toBe("released");
    expect(sim.nowMs - sinceMs).toBeLessThan(4_000);
  }));

describe("when a burst is stranded on a paused leader, close", () => {
  async function strandBurst(sim: Simulation, pauseMs: number) {
    const client = sim.client();
    for (let turn = 0; turn < 5; turn += 1) await client.locks.request("warm", () => {});
    await client.locks.acquire("a");
    sim.member(sim.leader!).pause(pauseMs);
    const put = (at: number) => client.kv.put(`k/${at}`, "", { timeout: "1m" });
    return { client, puts: Promise.allSettled(times(BURST_CREDITS + 1, put)) };
  }

  test("waits for its responses", () =>
    simulate({ seed: 1 }, async (sim) => {
      const { client, puts } = await strandBurst(sim, 4_000);
      await client.close();
      expect(new Set((await puts).map(({ status }) => status))).toEqual(new Set(["fulfilled"]));
    }));

  test("gives up after the client's timeout, and releases its locks", () =>
    simulate({ seed: 1 }, async (sim) => {
      const { client } = await strandBurst(sim, 60_000);
      const sinceMs = sim.nowMs;
      await client.close();
      expect(sim.nowMs - sinceMs).toBeLessThan(7_000);
      expect((await sim.client().locks.query()).held).toEqual([]);
    }));
});

test("close gives up on calls that find no credit", () =>
  inSimulation(async (sim) => {
    const [client, other] = [sim.client(), sim.client()];
    await client.locks.acquire("a");
    const calls = client.context.transport.admission.queueFor(1, false);
    expect(calls.maybeEnter(CREDITS.calls)).toBe(true);
    const waiting = client.kv.get("key", { timeout: "2h" }).catch(({ code }) => code);
    await client.close();
    expect((await other.locks.query()).held).toEqual([]);
    calls.leave(CREDITS.calls);
    expect(await waiting).toBe("CLOSED");
  }));

type Request = (client: Client, at: number) => Promise<unknown>;

test.each<{ what: string; request: Request }>([
  { what: "at the server", request: (client, at) => client.locks.acquire(`order-${at}`) },
  { what: "in the client", request: (client) => client.locks.acquire("order-0") },
  {
    what: "for a timed lock",
    request: (client, at) => client.locks.acquireFor(`order-${at}`, "1m"),
  },
])("lock requests that wait $what hold back no other request", ({ request }) =>
  inSimulation(async (sim) => {
    const [holder, client] = [sim.client(), withFewLockCredits(sim.client())];
    await Promise.all(times(MORE_THAN_CREDITS, (at) => holder.locks.acquire(`order-${at}`)));
    const waiting = Promise.allSettled(times(MORE_THAN_CREDITS, (at) => request(client, at)));
    expect(await client.locks.request("free", { timeout: "10s" }, () => "ran")).toBe("ran");
    await client.close();
    const ends = (await waiting).map((end) => end.status === "rejected" && end.reason.code);
    expect(new Set(ends)).toEqual(new Set(["CLOSED"]));
  }),
);

test("behind a burst of lock requests in an outage, each request keeps its own limits", () =>
  inSimulation(async (sim) => {
    const client = withFewLockCredits(sim.client());
    sim.partition(client, "all");
    const burst = times(MORE_THAN_CREDITS, (at) => client.locks.request(`order-${at}`, () => at));
    const controller = new AbortController();
    const ends: string[] = [];
    const note = (what: string, request: Promise<unknown>) =>
      request.catch(({ code, outcome }) => ends.push(`${what} ${code} ${outcome}`));
    void note("timeout", client.locks.acquire("x", { timeout: "2s" }));
    void note("timed", client.locks.acquireFor("x", "1m", { timeout: "3s" }));
    void note("try", client.locks.try("x"));
    void note("signal", client.locks.acquire("x", { signal: controller.signal }));
    controller.abort();
    await sim.sleep("5.1s");
    expect(ends).toEqual([
      "signal CANCELLED not-applied",
      "timeout TIMEOUT not-applied",
      "timed TIMEOUT not-applied",
      "try TIMEOUT not-applied",
    ]);
    sim.heal();
    expect(await Promise.all(burst)).toEqual(times(MORE_THAN_CREDITS, (at) => at));
  }));

test("the wait for a credit counts toward the timeout of a lock request", () =>
  inSimulation(async (sim) => {
    const [holder, client] = [sim.client(), sim.client()];
    await holder.locks.acquire("x");
    const { lockRequests } = client.context.transport.admission;
    expect(lockRequests.maybeEnter(CREDITS.lockRequests)).toBe(true);
    let message = "";
    void client.locks.acquire("x", { timeout: "3s" }).catch((error) => (message = error.message));
    await sim.sleep("2s");
    lockRequests.leave(CREDITS.lockRequests);
    await sim.sleep("1.5s");
    expect(message).toMatch(/took longer than 3000 ms/);
  }));
