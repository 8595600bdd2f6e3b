// @module-tag network
// @module-tag needs/cpu

import type { Client, ConnectionState } from "@conclave/client";
import { type Simulation, simulate } from "@conclave/testing";
import { describe, expect, test, vi } from "vitest";
import { startProxy } from "./http2-proxy.ts";

// The bounds are in virtual time. Simulating them can take long on a busy machine.
vi.setConfig({ testTimeout: 120_000 });

const MEMBERS = [0, 1, 2];

function statesOf({ connection }: Client): ConnectionState[] {
  const states: ConnectionState[] = [];
  void (async () => {
    for await (const state of connection.changes()) states.push(state);
  })();
  return states;
}

const warningsOf = (sim: Simulation): string[] =>
  sim.history.lines.filter((line) => line.includes("has been disconnected"));

const OUTAGES = {
  "all members are killed": {
    cause: /m1:2379: connection refused; m2.*; m3/,
    begin: (sim) => MEMBERS.map((at) => sim.kill(at)),
    end: (sim) => Promise.all(MEMBERS.map((at) => sim.restart(at))),
  },
  "its packets are dropped": {
    cause: /m1:2379: no.* within/,
    begin: (sim, client) => sim.partition(client, "all"),
    end: (sim) => sim.heal(),
  },
  "the members have no leader": {
    cause: /m1:2379: etcdserver: no leader/,
    begin: (sim) => sim.partition("all", "all"),
    end: (sim) => sim.heal(),
  },
} satisfies Record<
  string,
  { cause: RegExp; begin(sim: Simulation, client: Client): unknown; end(sim: Simulation): unknown }
>;

test.each(Object.entries(OUTAGES))(
  "when %s, a worker is disconnected, warns once, and reports the end",
  (_, { cause, begin, end }) =>
    simulate({ seed: 2 }, async (sim) => {
      const client = sim.client();
      const states = statesOf(client);
      const onError = vi.fn();
      void client.election("billing").lead((term) => term.until(), { onError });
      await sim.sleep("2s");
      begin(sim, client);
      await sim.sleep("9s");
      expect([client.connection.state, warningsOf(sim)]).toEqual(["disconnected", []]);
      await sim.sleep("16s");
      expect(client.connection.cause?.message).toMatch(cause);
      expect(client.connection.elapsed).toBeGreaterThan(16_000);
      await end(sim);
      await sim.sleep("7s");
      expect(client.connection.cause).toBeNull();
      await client.close();
      expect(states).toEqual([
        "idle",
        "connecting",
        "connected",
        "disconnected",
        "connected",
        "closed",
      ]);
      expect(warningsOf(sim)).toEqual([expect.stringMatching(cause)]);
      expect(onError).not.toHaveBeenCalled();
    }),
);

// With about 3 % of the seeds, the state returns to "connected" for a second without a leader.
test.fails("a worker stays disconnected for as long as the members have no leader", () =>
  simulate({ seed: 1 }, async (sim) => {
    const client = sim.client();
    const states = statesOf(client);
    void client.election("billing").lead((term) => term.until());
    await sim.sleep("2s");
    sim.partition("all", "all");
    await sim.sleep("25s");
    expect(states).toEqual(["idle", "connecting", "connected", "disconnected"]);
  }));

test("a client that makes no more calls notices the end of an outage behind a proxy", () =>
  simulate({ seed: 1 }, async (sim) => {
    const client = sim.clientBehind(startProxy(sim, { choose: () => 0 }));
    await client.kv.get("key");
    sim.kill(0);
    await expect(client.kv.get("key", { timeout: "2s" })).rejects.toThrow();
    expect(client.connection.state).toBe("disconnected");
    await sim.restart(0);
    await sim.sleep("6s");
    expect(client.connection.state).toBe("connected");
  }));

test("a client stays connected through a rolling restart and a hung follower", () =>
  simulate({ seed: 1 }, async (sim) => {
    const client = sim.client();
    await client.locks.acquire("job");
    await client.mirror("flags/");
    const states = statesOf(client);
    for (const member of MEMBERS) {
      sim.kill(member);
      await sim.restart(member);
      await sim.sleep("2s");
    }
    sim.member((sim.leader! + 1) % 3).pause(8_000);
    await sim.sleep("8s");
    expect(states).toEqual(["connected"]);
  }));

describe.each([1, 3])(
  "a process that was frozen while its connections to %i members died",
  (members) => {
    test.each([
      ["acquires a lock", (client: Client) => client.locks.request("job", () => {})],
      ["writes", (client: Client) => client.kv.put("key", "x")],
    ])("%s within 2 s", (_, work) =>
      simulate({ seed: 1, members }, async (sim) => {
        const client = sim.client();
        await client.locks.request("job", () => sim.sleep("4s"));
        await sim.pause(client);
        sim.network.silence("client 1");
        await sim.sleep("12s");
        sim.resume(client);
        const sinceMs = sim.nowMs;
        await work(client);
        expect(sim.nowMs - sinceMs).toBeLessThan(2_000);
      }),
    );
  },
);

test("a member that returns without a majority does not end the outage", () =>
  simulate({ seed: 1 }, async (sim) => {
    const [worker, idle] = [sim.client(), sim.client()];
    void worker.election("billing").lead((term) => term.until());
    await Promise.all([idle.kv.get("key"), sim.sleep("2s")]);
    const states = [worker, idle].map(statesOf);
    for (const at of MEMBERS) sim.kill(at);
    await sim.sleep("12s");
    const first = sim.restart(0); // resolves once there is a leader
    await sim.sleep("25s");
    expect(states).toEqual(Array(2).fill(["connected", "disconnected"]));
    expect(warningsOf(sim)).toHaveLength(2);
    await Promise.all([first, sim.restart(1)]);
    await sim.sleep("8s");
    expect(states).toEqual(Array(2).fill(["connected", "disconnected", "connected"]));
  }));

test.each([
  { outage: "9s", warnings: 0 },
  { outage: "14s", warnings: 1 },
] as const)("packets that are dropped for $outage cause $warnings warnings", (row) =>
  simulate({ seed: 1 }, async (sim) => {
    const client = sim.client();
    void client.election("billing").lead((term) => term.until());
    await sim.sleep("2s");
    sim.partition(client, "all");
    await sim.sleep(row.outage);
    expect(warningsOf(sim)).toHaveLength(row.warnings);
  }),
);

test.each([
  ["hangs", (sim) => sim.member(0).pause(60_000)],
  ["is cut off", (sim, client) => sim.partition(client, "all")],
] satisfies [string, (sim: Simulation, client: Client) => unknown][])(
  "a client that only watches reports that its single member %s",
  (_, begin) =>
    simulate({ seed: 1, members: 1 }, async (sim) => {
      const client = sim.client();
      await client.mirror("flags/");
      await sim.sleep("1s");
      begin(sim, client);
      await sim.sleep("12s");
      expect([client.connection.state, warningsOf(sim)]).toEqual(["disconnected", []]);
      await sim.sleep("6s");
      expect(warningsOf(sim)).toHaveLength(1);
      await sim.sleep("10s");
      expect(client.connection.cause?.message).toMatch(/^m1:2379: no.* within \d+ ms$/);
    }),
);

test("a client that only watches stays connected if a firewall drops its connection", () =>
  simulate({ seed: 1, members: 1 }, async (sim) => {
    const client = sim.client();
    await client.mirror("flags/");
    await sim.sleep("1s");
    const states = statesOf(client);
    sim.network.silence("client 1");
    await sim.sleep("30s");
    expect([states, warningsOf(sim)]).toEqual([["connected"], []]);
  }));
