// @module-tag network
// @module-tag needs/cpu

/** Clients that reach three members through one endpoint, and clients whose connections go silent. */
import { nextBelow, seededPrng } from "@conclave/base";
import { testSeeds } from "@conclave/base/testing";
import type { Client } from "@conclave/client";
import { type Simulation, simulate } from "@conclave/testing";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { CallGuard } from "../../../packages/server/src/api/call-guard.ts";

// The bounds are in virtual time. Simulating them can take long on a busy machine.
vi.setConfig({ testTimeout: 120_000 });

const MEMBERS = [0, 1, 2];
/** Clients, whose renewals are spread evenly over the renewal cycle. Count. */
const PHASES = 9;
const CYCLE_MS = 3_333;
/** Longer than a default session survives without a renewal. ms */
const FAULT_MS = 8_000;

const FAULTS = {
  "is killed": (sim, member) => sim.kill(member),
  hangs: (sim, member) => sim.member(member).pause(60_000),
  vanishes: (sim, member, clients) => {
    for (const party of [...clients, "all" as const]) sim.partition(party, member);
  },
  "is cut off from its peers": (sim, member) => sim.partition(member, "all"),
  "is far from its peers": (sim, member) => {
    const slow = { delayMs: 3_000, lossProbability: 0 };
    for (const at of MEMBERS)
      sim.network.setWeather(sim.member(member).name, sim.member(at).name, slow);
  },
} satisfies Record<string, (sim: Simulation, member: number, clients: Client[]) => void>;

async function holders(sim: Simulation, open: () => Client) {
  const clients = Array.from({ length: PHASES }, open);
  const locks = await Promise.all(
    clients.map(async (client, at) => {
      await sim.sleep((at * CYCLE_MS) / PHASES);
      return client.locks.acquire(`lock-${at}`);
    }),
  );
  return { clients, lost: () => locks.flatMap(({ signal }, at) => (signal.aborted ? [at] : [])) };
}

/** A load balancer that starts with `first`, and then takes turns. It never notices a bad member. */
function roundRobin(first: number) {
  const balancer = { dials: 0, choose: () => (first + balancer.dials++) % MEMBERS.length };
  return balancer;
}

describe.each(testSeeds(1, 1))("behind a load balancer, seed %i", (seed) => {
  describe.each(["follower", "leader"])(
    "no lock is lost and writes succeed when the %s",
    (role) => {
      test.each(Object.entries(FAULTS))("%s", (_, fault) =>
        simulate({ seed }, async (sim) => {
          const bad = (sim.leader! + (role === "leader" ? 0 : 1)) % 3;
          const { clients, lost } = await holders(sim, () => sim.clientBehind(roundRobin(bad)));
          fault(sim, bad, clients);
          await sim.sleep(FAULT_MS);
          expect(lost()).toEqual([]);
          await Promise.all(clients.map((client) => client.kv.put("key", "x")));
        }),
      );
    },
  );

  test.each(Object.entries(FAULTS))(
    "no lock is lost when a follower %s, and the next two connections reach it again",
    (_, fault) =>
      simulate({ seed }, async (sim) => {
        const bad = (sim.leader! + 1) % 3;
        const { clients, lost } = await holders(sim, () => {
          let dials = 0;
          return sim.clientBehind({ choose: () => (dials++ < 3 ? bad : sim.leader!) });
        });
        fault(sim, bad, clients);
        await sim.sleep(FAULT_MS);
        expect(lost()).toEqual([]);
      }),
  );

  test("a client without a session leaves a member that has no leader, and no write fails", () =>
    simulate({ seed }, async (sim) => {
      const bad = (sim.leader! + 1) % 3;
      const client = sim.clientBehind(roundRobin(bad));
      await client.kv.put("key", "x");
      sim.partition(bad, "all");
      await sim.sleep("3s");
      await client.kv.put("key", "y");
    }));

  test("a read and a watch leave a hung member within 2 s", () =>
    simulate({ seed }, async (sim) => {
      const bad = (sim.leader! + 1) % 3;
      const client = sim.clientBehind(roundRobin(bad));
      const watch = client.watch("key");
      await watch.started();
      sim.member(bad).pause(60_000);
      const sinceMs = sim.nowMs;
      await client.kv.get("key");
      await client.kv.put("key", "x");
      await watch.next();
      expect(sim.nowMs - sinceMs).toBeLessThan(2_000);
    }));
});

describe("a single member gets few new connections", () => {
  test("and fails no write when it pauses for 4 s", () =>
    simulate({ members: 1, seed: 1 }, async (sim) => {
      const front = { dials: 0, choose: () => front.dials++ * 0 };
      const client = sim.clientBehind(front);
      await client.kv.put("key", "x");
      sim.member(0).pause(4_000);
      await client.kv.put("key", "y");
      expect(front.dials).toBeLessThanOrEqual(1 + 5);
    }));

  test("none, when it is slow but answers pings", () =>
    simulate({ members: 1, seed: 1 }, async (sim) => {
      const front = { dials: 0, choose: () => front.dials++ * 0 };
      const client = sim.clientBehind(front);
      sim.member(0).disk.troubles.slowMs = 2_000;
      for (let turn = 0; turn < 10; turn += 1) await client.kv.put("key", "x", { timeout: "30s" });
      expect(front.dials).toBe(1);
    }));

  test("while it has no leader for a minute", () =>
    simulate({ seed: 1 }, async (sim) => {
      const front = { dials: 0, choose: () => front.dials++ * 0 };
      await sim.clientBehind(front).watch("key").started();
      for (const member of [1, 2]) sim.kill(member);
      await sim.sleep("1m");
      expect(front.dials).toBeGreaterThan(1);
      expect(front.dials).toBeLessThan(25);
    }));
});

test("a slow cluster behind a load balancer keeps its sessions", () =>
  simulate({ seed: 1 }, async (sim) => {
    const prng = seededPrng(1);
    const { clients, lost } = await holders(sim, () =>
      sim.clientBehind({ choose: () => nextBelow(prng, 3) }),
    );
    for (const client of clients) sim.delay(client, "1500ms");
    await sim.sleep("20s");
    expect(lost()).toEqual([]);
  }));

test("no lock is lost behind a load balancer when a follower hangs in a very large fleet", () =>
  simulate({ seed: 1 }, async (sim) => {
    const bad = (sim.leader! + 1) % 3;
    const streams = vi.spyOn(CallGuard.prototype, "streamCount", "get").mockReturnValue(6_000);
    onTestFinished(() => streams.mockRestore());
    const front = { choose: () => bad };
    const { clients, lost } = await holders(sim, () => sim.clientBehind(front));
    // A client with one endpoint learns of the fleet when a renewal is very late.
    for (const client of clients) sim.delay(client, "1200ms");
    await sim.sleep("15s");
    for (const client of clients) sim.delay(client, 0);
    await sim.sleep("5s");
    expect(clients.map(({ context }) => context.transport.fleetSpreadMs)).not.toContain(0);
    expect(lost()).toEqual([]);
    front.choose = () => sim.leader!;
    FAULTS.hangs(sim, bad);
    await sim.sleep(FAULT_MS);
    expect(lost()).toEqual([]);
  }));

describe("behind a name with several addresses", () => {
  test.each(Object.entries(FAULTS))(
    "reads take under 1.5 s and no lock is lost when a follower %s",
    (_, fault) =>
      simulate({ seed: 1 }, async (sim) => {
        const { clients, lost } = await holders(sim, () =>
          sim.clientBehind({ published: () => MEMBERS }),
        );
        fault(sim, (sim.leader! + 1) % 3, clients);
        const sinceMs = sim.nowMs;
        await Promise.all(clients.flatMap((client) => MEMBERS.map(() => client.kv.get("key"))));
        expect(sim.nowMs - sinceMs).toBeLessThan(1_500);
        await sim.sleep(FAULT_MS);
        expect(lost()).toEqual([]);
      }),
  );

  test("a client follows the name, with its lock and its fast failover", () =>
    simulate({ members: 5, seed: 1 }, async (sim) => {
      let published = [0, 1];
      const client = sim.clientBehind(
        { published: () => published },
        { session: { fastFailover: true } },
      );
      const lock = await client.locks.acquire("job");
      published = [2, 3];
      for (const member of [0, 1]) sim.kill(member);
      await sim.sleep(FAULT_MS);
      await lock.verify();
      sim.crash(client);
      await sim.sleep("100ms");
      expect(await sim.client().kv.count("job/")).toBe(0);
    }));
});

test("when a firewall forgets a client's connections, reads succeed within 2 s and no lock is lost", () =>
  simulate({ seed: 1 }, async (sim) => {
    const { clients, lost } = await holders(sim, () => sim.client());
    for (let at = 1; at <= PHASES; at += 1) sim.network.silence(`client ${at}`);
    const sinceMs = sim.nowMs;
    await clients[0]!.kv.get("key");
    await Promise.all(MEMBERS.map(() => clients[0]!.kv.put("key", "x")));
    expect(sim.nowMs - sinceMs).toBeLessThan(2_000);
    await sim.sleep(FAULT_MS);
    expect(lost()).toEqual([]);
  }));

test("a read succeeds soon after an outage, although only the responses of the old connection resume", () =>
  simulate({ members: 1, seed: 1 }, async (sim) => {
    const [client, writer] = [sim.client(), sim.client()];
    await client.watch("key").started();
    const { name } = sim.member(0);
    // As in TCP's backoff, one late packet holds back all later requests.
    sim.network.setWeather("client 1", name, { delayMs: 30_000, lossProbability: 0 });
    sim.network.cut(name, "client 1");
    const read = client.kv.get("key", { timeout: "1m" });
    await sim.sleep("3s");
    await writer.kv.put("key", "x");
    sim.network.clearWeather();
    sim.network.heal();
    const sinceMs = sim.nowMs;
    await read;
    expect(sim.nowMs - sinceMs).toBeLessThan(1_000);
  }));
