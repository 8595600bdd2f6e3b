// @module-tag limits
// @module-tag needs/cpu

/** A fleet in the simulator. Each client has a default session, a registration and a campaign. */

import { testSeed } from "@conclave/base/testing";
import type { Client, RetryOptions } from "@conclave/client";
import { Channel } from "@conclave/rpc";
import { mutualExclusion, type Simulation, simulate } from "@conclave/testing";
import { Cluster, Lease, Maintenance, Watch } from "@conclave/wire";
import { afterEach, describe, expect, test, vi } from "vitest";
import { aborted } from "../../support/client-support.ts";
import { scaled } from "../../support/scale.ts";

const SIZE = scaled(100);
const TIMEOUT_MS = 3_000 * SIZE;
const JOIN_MS = 5_000;
/** The longest backoffs of a connection and of a recipe, and the spread after them. */
const RECOVERY_MS = 12_000;
const WINDOW_MS = 100;

afterEach(() => vi.restoreAllMocks());

const probedMember = ({ context }: Client) =>
  context.transport.routes.subscription?.endpoint?.split(":")[0];

test(
  "a fleet keeps its sessions through a leader change and a rolling restart, and returns gradually after an outage",
  () =>
    simulate({ seed: testSeed(1) }, async (sim) => {
      const terms: number[] = [];
      const join = async (at: number) => {
        await sim.sleep((at * JOIN_MS) / SIZE);
        const client = sim.client();
        const registration = await client.services.register("fleet", { addr: `host-${at}:80` });
        void client.election("leader").lead(({ signal }) => {
          terms.push(sim.nowMs);
          return aborted(signal);
        });
        return { client, registration, session: client.session };
      };
      const fleet = await Promise.all(Array.from({ length: SIZE }, (_, at) => join(at)));
      const lostCount = () => fleet.filter(({ session }) => session.state === "lost").length;
      await sim.sleep("4s");

      await sim.changeLeader();
      for (const member of [0, 1, 2]) {
        sim.kill(member);
        await sim.sleep("2s");
        await sim.restart(member);
        await sim.sleep("3s");
      }
      await sim.sleep("7s");
      expect([lostCount(), terms.length]).toEqual([0, 1]);
      // Moving each binding to the next member would gather all of them, and the watches, on the first.
      const onSecond = fleet.filter(({ client }) => probedMember(client) === sim.member(1).name);
      expect(onSecond.length).toBeGreaterThan(SIZE / 10);

      for (const member of [0, 1, 2]) sim.kill(member);
      await sim.sleep("20s");
      expect(lostCount()).toBe(SIZE);
      const changesBefore = sim.history.changes.length;
      await Promise.all([0, 1, 2].map((member) => sim.restart(member)));
      const heldCount = () => fleet.filter(({ client }) => client.session.remaining() > 0).length;
      const held = [0];
      for (let ms = 0; ms < RECOVERY_MS; ms += WINDOW_MS) {
        await sim.sleep(WINDOW_MS);
        held.push(heldCount());
      }
      // The startup gate holds the clients that return during the election, and serves them at once.
      const [duringElection, ...later] = held.slice(1).map((count, at) => count - held[at]!);
      expect(duringElection).toBeLessThan(SIZE / 2);
      expect(Math.max(...later)).toBeLessThan(SIZE / 4);
      expect(fleet.every(({ registration }) => registration.state === "registered")).toBe(true);
      expect([await fleet[0]!.client.kv.count("leader/"), terms.length]).toEqual([SIZE, 2]);
      // For each client: the registration moves to the new lease, a new candidate appears, and the old one is deleted.
      expect(sim.history.changes.length - changesBefore).toBe(3 * SIZE);
      const deleted = sim.history.changes.filter(({ value }) => value === null);
      expect(deleted.filter(({ key }) => key.startsWith("fleet/"))).toEqual([]);
      sim.history.check(mutualExclusion("leader"));
    }),
  TIMEOUT_MS,
);

test("a client whose event loop is late reads the responses before it blames a member", () =>
  simulate({ seed: 1 }, async (sim) => {
    const client = sim.client();
    await client.locks.acquire("job");
    await sim.sleep("5s");
    sim.delay(client, "20ms");
    const dialer = vi.spyOn(sim.network, "dialer");
    const stream = vi.spyOn(client.context.transport, "stream");
    for (let turn = 0; turn < 10; turn += 1) {
      client.session.renewNow();
      await sim.sleep("1ms");
      await sim.pause(client, "2s");
      await sim.sleep("200ms");
    }
    expect(client.session.state).toBe("held");
    expect([dialer.mock.calls, stream.mock.calls]).toEqual([[], []]);
  }));

test("a connection that has been idle takes a stream at once, but no write until it has responded", () =>
  simulate({ seed: 1, members: 1 }, async (sim) => {
    const client = sim.client();
    await client.kv.get("connect");
    await sim.sleep("10s");
    sim.cut(client, 0);
    const handler = { onMessage: () => {}, onEnd: () => {} };
    const stream = client.context.transport.stream(Lease.LeaseKeepAlive, handler, { failover: {} });
    expect(stream.endpoint).not.toBeNull();
    await expect(client.kv.put("key", "value", { timeout: "1s" })).rejects.toMatchObject({
      outcome: "not-applied",
    });
  }));

test("a renewal that waits for its batch ends with its stream", () =>
  simulate({ seed: 1, members: 1 }, async (sim) => {
    const { transport } = sim.client().context;
    const { ID } = await transport.call(Lease.LeaseGrant, { TTL: 60 }, "once");
    const handler = { onMessage: () => {}, onEnd: () => {} };
    for (let at = 0; at < 100; at += 1) transport.stream(Watch.Watch, handler);
    const stream = transport.stream(Lease.LeaseKeepAlive, handler);
    const renew = vi.spyOn(sim.member(0).node!.leases, "renew");
    for (let count = 0; count < 3; count += 1) {
      await sim.sleep("3s");
      stream.send({ ID });
    }
    await sim.sleep("10ms");
    stream.cancel();
    await sim.sleep("1s");
    expect(renew).toHaveBeenCalledTimes(2);
  }));

describe("clients of members that have 1,400 streams each", () => {
  async function joinBusyCluster(sim: Simulation, count: number, retry: RetryOptions = {}) {
    const handler = { onMessage: () => {}, onEnd: () => {} };
    for (const other of [sim.client(), sim.client(), sim.client()]) {
      await other.kv.get("connect");
      await sim.sleep("1s");
      for (let at = 0; at < 1_400; at += 1) other.context.transport.stream(Watch.Watch, handler);
    }
    await sim.sleep("1s");
    const clients = Array.from({ length: count }, () =>
      sim.client({ retry, session: { fastFailover: true } }),
    );
    await Promise.all(clients.map((client, at) => client.locks.acquire(`jobs/${at}`)));
    await sim.sleep("4s");
    return clients;
  }

  /** Records unary calls from now on. @returns a function that lists the required endpoint of each call of a method */
  function recordCalls() {
    const { calls } = vi.spyOn(Channel.prototype, "unary").mock;
    return (method: { readonly path: string }) =>
      calls.filter(([path]) => path === method.path).map(([, , { endpoint }]) => endpoint);
  }

  test("probe one member while idle, in shared rounds", { timeout: 60_000 }, () =>
    simulate({ seed: 1 }, async (sim) => {
      const clients = await joinBusyCluster(sim, 150);
      const callsOf = recordCalls();
      const rounds = [0, 1, 2].map((at) =>
        vi.spyOn(sim.member(at).node!.consensus.raft, "readIndex"),
      );
      await sim.sleep("10s");
      // 1,400 streams and four for each client make an interval of 2.4 s.
      const probes = callsOf(Cluster.MemberList).length;
      expect(probes).toBeLessThanOrEqual(5 * clients.length);
      const roundCount = rounds.reduce((sum, { mock }) => sum + mock.calls.length, 0);
      expect(roundCount).toBeLessThan(probes / 2);
    }),
  );

  test("look for a new leader only if they keep writing", { timeout: 60_000 }, () =>
    simulate({ seed: 1 }, async (sim) => {
      const [client] = await joinBusyCluster(sim, 1);
      await sim.changeLeader();
      const callsOf = recordCalls();
      for (let count = 0; count < 5; count += 1) await client!.kv.put("key", "value");
      expect(callsOf(Maintenance.Status)).toEqual([]);
      for (let count = 0; count < 20; count += 1) await client!.kv.put("key", "value");
      expect(callsOf(Maintenance.Status)).toHaveLength(3);
    }),
  );

  test("replace an expired session at once, unless responses are slow", { timeout: 60_000 }, () =>
    simulate({ seed: 1 }, async (sim) => {
      const [prompt, ...slow] = await joinBusyCluster(sim, 11);
      const reopen = (client: Client) => client.context.sessions.usable().open();
      await Promise.all([prompt!, ...slow].map((client) => sim.pause(client)));
      await sim.sleep("8s");
      for (const client of slow) sim.delay(client, "600ms");
      for (const client of [prompt!, ...slow]) sim.resume(client);
      await sim.sleep("100ms");
      const startedMs = sim.nowMs;
      await reopen(prompt!);
      expect(sim.nowMs - startedMs).toBeLessThan(100);

      const callsOf = recordCalls();
      const reopened = Promise.all(slow.map(reopen));
      await sim.sleep("5s");
      expect(callsOf(Lease.LeaseGrant)).toEqual([]);
      // The wait is limited, even if the responses stay slow.
      await Promise.all([reopened, sim.sleep("40s")]);
      expect(slow.map(({ session }) => session.state)).toEqual(slow.map(() => "held"));
    }),
  );

  /** Pauses the clients until their sessions have expired. */
  async function expireSessions(sim: Simulation, clients: readonly Client[]): Promise<void> {
    await Promise.all(clients.map((client) => sim.pause(client)));
    await sim.sleep("8s");
    for (const client of clients) sim.resume(client);
    for (const { session, context } of clients)
      expect([session.state, context.transport.fleetSpreadMs > 0]).toEqual(["lost", true]);
  }

  test.for([
    { retries: 0, withinMs: 100 },
    { retries: 7, withinMs: 4_000 },
  ])(
    "fail to replace a session in an outage after $retries retries",
    { timeout: 60_000 },
    ({ retries, withinMs }) =>
      simulate({ seed: 1 }, async (sim) => {
        const [client] = await joinBusyCluster(sim, 1, { retries });
        await expireSessions(sim, [client!]);
        for (const member of [0, 1, 2]) sim.kill(member);
        await sim.sleep("1s");
        const startedMs = sim.nowMs;
        await expect(client!.context.sessions.usable().open()).rejects.toMatchObject({
          code: "UNAVAILABLE",
          outcome: "not-applied",
        });
        expect(sim.nowMs - startedMs).toBeLessThan(withinMs);
      }),
  );

  test("end a call on time while its session is held back", { timeout: 60_000 }, () =>
    simulate({ seed: 1 }, async (sim) => {
      const stop = new AbortController();
      const [timeout, { signal }] = ["5s" as const, stop];
      const calls: readonly (readonly [string, (client: Client) => Promise<unknown>])[] = [
        ["TIMEOUT", ({ locks }) => locks.acquire("a", { timeout })],
        ["TIMEOUT", ({ locks }) => locks.acquire("b", { timeout, session: "own" })],
        ["TIMEOUT", (client) => client.election("c").campaign({ timeout })],
        ["TIMEOUT", ({ services }) => services.register("d", { addr: "d:80" }, { timeout })],
        ["CANCELLED", ({ locks }) => locks.acquire("e", { signal })],
        ["CANCELLED", (client) => client.election("f").campaign({ signal })],
        ["CANCELLED", ({ services }) => services.register("g", { addr: "g:80" }, { signal })],
        ["CLOSED", ({ locks }) => locks.acquire("h")],
      ];
      const clients = await joinBusyCluster(sim, calls.length);
      for (const client of clients) sim.delay(client, "600ms");
      await expireSessions(sim, clients);
      const callsOf = recordCalls();
      const ends: unknown[] = [];
      for (const [at, [, call]] of calls.entries())
        call(clients[at]!).catch(({ code }) => (ends[at] = code));
      await sim.sleep(timeout);
      stop.abort();
      const closed = vi.fn();
      void clients.at(-1)!.close().catch(closed); // It has not looked at the lock that it lost.
      await sim.sleep("510ms"); // A wait that has timed out looks for the holder for 500 ms.
      expect(callsOf(Lease.LeaseGrant)).toEqual([]);
      expect(ends).toEqual(calls.map(([code]) => code));
      expect(closed).toHaveBeenCalled();
    }),
  );

  test("send a slow renewal only once", { timeout: 60_000 }, () =>
    simulate({ seed: 1 }, async (sim) => {
      const [client] = await joinBusyCluster(sim, 1);
      const { leases } = sim.member(sim.leader!).node!;
      const before = leases.renewals;
      sim.delay(client!, "600ms");
      await sim.sleep("20s");
      expect(client!.session.state).toBe("held");
      expect([5, 6, 7]).toContain(leases.renewals - before);
    }),
  );

  test(
    "open at most one connection to each member while all members stall",
    { timeout: 60_000 },
    () =>
      simulate({ seed: 1 }, async (sim) => {
        const clients = await joinBusyCluster(sim, 10);
        const dialer = vi.spyOn(sim.network, "dialer");
        for (const member of [0, 1, 2]) sim.member(member).pause(3_000);
        const reads = Promise.all(clients.map((client) => client.kv.get("any")));
        await sim.sleep("2900ms");
        const routes = dialer.mock.calls.map(([from, , to]) => `${from} > ${to}`);
        expect(routes.length).toBeGreaterThan(0);
        expect(routes).toEqual([...new Set(routes)]);
        await Promise.all([reads, sim.sleep("5s")]);
        expect(clients.filter(({ session }) => session.state === "lost")).toEqual([]);
      }),
  );

  test("spread their new bindings over two seconds", { timeout: 60_000 }, () =>
    simulate({ seed: 1 }, async (sim) => {
      const clients = await joinBusyCluster(sim, 40);
      const unbound = () =>
        clients.filter(({ session }) => session.failover.mode !== "fast").length;
      expect(unbound()).toBe(0);
      const dialer = vi.spyOn(sim.network, "dialer");
      const stopped = sim.member((sim.leader! + 1) % 3).name;
      sim.kill((sim.leader! + 1) % 3);
      await sim.sleep("300ms");
      const clientDials = dialer.mock.calls.filter(([, , , host]) => host === `${stopped}/client`);
      // Only the three clients that hold the other streams do not know that the members are busy.
      expect(new Set(clientDials.map(([from]) => from)).size).toBeLessThanOrEqual(3);
      expect(unbound()).toBeGreaterThan(0);
      await sim.sleep("2200ms");
      expect(unbound()).toBe(0);
    }),
  );
});
