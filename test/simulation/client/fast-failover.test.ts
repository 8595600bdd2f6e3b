// @module-tag locks
// @module-tag needs/cpu

import { nextBelow, seededPrng } from "@conclave/base";
import { testSeeds } from "@conclave/base/testing";
import type { Client } from "@conclave/client";
import type { ByteLink, RpcServer } from "@conclave/rpc";
import { mutualExclusion, type Simulation, simulate } from "@conclave/testing";
import { describe, expect, test } from "vitest";

const FAST = { session: { fastFailover: true } } as const;
/** With the default TTL of 10 s, renewed every third of it, a lease outlives its holder by more than this. */
const LEASE_MS_MIN = 6_000;

async function holderOf(sim: Simulation, options: Parameters<Simulation["client"]>[0] = FAST) {
  const client = sim.client(options);
  const lock = await client.locks.acquire("job");
  await sim.advance("1s");
  return { client, lock, name: sim.history.holds.at(-1)!.client };
}

/** Crashes a client while another waits for its lock, and returns how long the handover took. */
async function handoverMs(sim: Simulation, holder: Client, name = "job"): Promise<number> {
  const next = sim.client().locks.acquire(name);
  await sim.advance(200);
  const startMs = sim.nowMs;
  sim.crash(holder);
  await next;
  return sim.nowMs - startMs;
}

/** Puts a TCP proxy in front of the members, for the next client. A transparent one shows each end the other's address. */
function addProxy(sim: Simulation, isTransparent = false) {
  const { network } = sim;
  const dialer = network.dialer.bind(network);
  const backends: ByteLink[] = [];
  let proxied: string | undefined;
  const relay = (from: ByteLink, to: ByteLink): void => {
    const onClosed = () => to.destroy();
    from.start({ onBytes: (chunk) => to.write([chunk]), onWritten() {}, onClosed });
  };
  network.dialer = (process, machine, to, host, announcesClose) => {
    if (host.endsWith("/client")) proxied ??= process;
    if (process !== proxied) return dialer(process, machine, to, host, announcesClose);
    return (target, result) => {
      const acceptLink = (front: ByteLink): void => {
        dialer(
          "proxy",
          isTransparent ? machine : "proxy",
          to,
          host,
        )(target, {
          onFailed: () => front.destroy(),
          onLink: (back) => {
            backends.push(back);
            relay(front, back);
            relay(back, front);
          },
        });
      };
      network.listen(`proxy/${to}`, { acceptLink } as RpcServer);
      const place = isTransparent ? to : "proxy";
      return dialer(process, machine, place, `proxy/${to}`, announcesClose)(target, result);
    };
  };
  return {
    /** A proxy that preserves the addresses can pick the client's port by chance. */
    matchPorts: () => {
      isTransparent = true;
    },
    halfClose: () => {
      for (const back of backends) back.end();
    },
    /** Closes the members' side in order, as the exit of a proxy does. */
    restart: () => {
      for (const back of backends) back.end();
      network.kill("proxy");
      network.resetOf(proxied!);
    },
  };
}

describe("a crashed process", () => {
  test.each([1, 3])("loses its lock at once on %i members", (members) =>
    simulate({ members }, async (sim) => {
      const { client } = await holderOf(sim);
      expect(client.session.failover).toMatchObject({ mode: "fast", reason: "direct" });
      expect(await handoverMs(sim, client)).toBeLessThan(100);
    }),
  );

  test("keeps its lock without the option, but loses its registration", () =>
    simulate({}, async (sim) => {
      const { client } = await holderOf(sim, { namespace: "shop/" });
      const { key } = await client.services.register("api", { addr: "10.0.0.1:80" });
      expect(client.session.failover).toMatchObject({ mode: "lease", reason: "disabled" });
      sim.crash(client);
      await sim.advance(100);
      const other = sim.client({ namespace: "shop/" });
      expect(await other.kv.get(key)).toBeNull();
      await sim.advance("5s");
      expect(await other.locks.try("job")).toBeNull();
    }));

  test("keeps its registration with fastFailover: false", () =>
    simulate({}, async (sim) => {
      const client = sim.client({ session: { fastFailover: false } });
      const { key } = await client.services.register("api", { addr: "10.0.0.1:80" });
      sim.crash(client);
      await sim.advance("5s");
      expect(await sim.client().kv.get(key)).not.toBeNull();
    }));

  test("does not delete a registration that a successor has taken over", () =>
    simulate({}, async (sim) => {
      const [old, next] = [sim.client(), sim.client()];
      const instance = { addr: "10.0.0.1:80" };
      const { key } = await old.services.register("api", instance);
      await sim.pause(old);
      await next.services.register("api", instance, { replace: true });
      const before = await next.kv.get(key);
      sim.crash(old);
      await sim.advance("1s");
      expect((await next.kv.get(key))?.modRevision).toBe(before?.modRevision);
    }));

  test("loses a forked session that has the option, and keeps one that does not", () =>
    simulate({}, async (sim) => {
      const { client } = await holderOf(sim);
      await client.locks.acquire("own", { session: "own" });
      await client.locks.acquire("slow", { session: client.session.fork({ fastFailover: false }) });
      await client.session.close();
      expect(client.session.failover.reason).toBe("no-lease");
      expect(await handoverMs(sim, client, "own")).toBeLessThan(100);
      expect(await sim.client().locks.try("slow")).toBeNull();
    }));

  test("keeps others out for the lock's delay", () =>
    simulate({}, async (sim) => {
      const client = sim.client(FAST);
      await client.locks.acquire("job", { delay: "20s" });
      expect(await handoverMs(sim, client)).toBeGreaterThanOrEqual(20_000);
    }));

  test("is released after the election if the cluster has no leader", () =>
    simulate({}, async (sim) => {
      const clients = [0, 1, 2, 3, 4, 5].map(() => sim.client(FAST));
      await Promise.all(clients.map((client, at) => client.locks.acquire(`jobs/${at}`)));
      const leader = sim.leader!;
      for (const member of [0, 1, 2]) sim.partition(leader, member);
      for (const client of clients) sim.crash(client);
      await sim.advance("3s");
      sim.heal();
      await sim.advance("5s"); // A new leader extends every lease to more than its TTL.
      expect((await sim.client().kv.getAll("jobs/")).items).toEqual([]);
    }));
});

describe("a living holder", () => {
  type Fault = (sim: Simulation, holder: Client, name: string) => Promise<void> | void;
  const FAULTS: Readonly<Record<string, Fault>> = {
    "a pause": (sim, holder) => sim.pause(holder, "3s"),
    "a partition": async (sim, holder) => {
      sim.partition(holder, "all");
      await sim.advance("2s");
      sim.heal();
    },
    "reset connections": (sim, _, name) => sim.network.resetOf(name),
    "a move to another member while the old close is in flight": (sim, _, name) => {
      for (const member of ["m1", "m2", "m3"]) sim.network.resetLate(name, member, 2_000);
    },
    "the restart of every member": async (sim) => {
      for (const member of [0, 1, 2]) {
        sim.kill(member);
        await sim.restart(member);
      }
    },
    "a change of the leader": (sim) => sim.changeLeader(),
  };

  test("backs off while no member accepts its binding", () =>
    simulate({}, async (sim) => {
      await holderOf(sim, { session: { fastFailover: true, ttl: "60s" } });
      const dialer = sim.network.dialer.bind(sim.network);
      let attempts = 0;
      sim.network.dialer = (process, machine, to, host, isBinding) => {
        if (isBinding) attempts += 1;
        return dialer(process, machine, to, host, isBinding);
      };
      for (const member of [0, 1, 2]) sim.kill(member);
      await sim.advance("20s");
      // At most 14 rounds over three members. Without the backoff there are over 100 rounds.
      expect(attempts).toBeGreaterThan(3);
      expect(attempts).toBeLessThanOrEqual(42);
    }));

  test.each(Object.entries(FAULTS))("keeps its lock through %s, and is bound again", (_, fault) =>
    simulate({}, async (sim) => {
      const { client, lock, name } = await holderOf(sim);
      await fault(sim, client, name);
      await sim.advance("6s");
      await lock.verify();
      expect(client.session.failover.mode).toBe("fast");
      expect(await handoverMs(sim, client)).toBeLessThan(100);
    }),
  );

  test("is bound at another member within 1.5 s when its member hangs", () =>
    simulate({}, async (sim) => {
      const clients = Array.from({ length: 9 }, () => sim.client(FAST));
      await Promise.all(clients.map((client, at) => client.locks.acquire(`job-${at}`)));
      sim.member((sim.leader! + 1) % 3).pause(30_000);
      await sim.advance("1500ms");
      for (const client of clients) sim.crash(client);
      await sim.advance("100ms");
      const successor = sim.client();
      expect(await successor.kv.count({ prefix: "job-" })).toBe(0);
    }));

  test("keeps its lease until it expires when the SDK closes the connection", () =>
    simulate({}, async (sim) => {
      let isHung = false;
      const session = { fastFailover: true, renewWhile: () => !isHung };
      const { client, lock } = await holderOf(sim, { session });
      isHung = true;
      const lostMs = new Promise<number>((resolve) =>
        lock.signal.addEventListener("abort", () => resolve(sim.nowMs)),
      );
      await sim.client().locks.acquire("job");
      expect(client.session.state).toBe("lost");
      expect(sim.nowMs - (await lostMs)).toBeGreaterThan(2_900); // the margin
    }));

  test.each(["restart", "halfClose"] as const)("keeps its lock through a proxy's %s", (fault) =>
    simulate({}, async (sim) => {
      const proxy = addProxy(sim);
      const { client, lock } = await holderOf(sim);
      expect(client.session.failover).toMatchObject({ mode: "lease", reason: "proxy" });
      proxy[fault]();
      await sim.advance("5s");
      await lock.verify();
      expect(await handoverMs(sim, client)).toBeGreaterThan(LEASE_MS_MIN);
    }),
  );

  test("keeps its lock when a known proxy would later pass for a direct connection", () =>
    simulate({}, async (sim) => {
      const proxy = addProxy(sim);
      const { client, lock } = await holderOf(sim);
      proxy.matchPorts();
      await sim.advance("70s");
      const { failover } = client.session;
      proxy.restart();
      await sim.advance("5s");
      await lock.verify();
      expect(failover).toMatchObject({ mode: "lease", reason: "proxy" });
    }));

  test("keeps its lock when a transparent proxy closes one direction", () =>
    simulate({}, async (sim) => {
      const proxy = addProxy(sim, true);
      const { client, lock } = await holderOf(sim);
      expect(client.session.failover.mode).toBe("fast");
      proxy.halfClose();
      await sim.advance("5s");
      await lock.verify();
    }));

  test.each(testSeeds(1, 4))("never shares its lock under random faults, seed %i", (seed) =>
    simulate({ seed }, async (sim) => {
      const prng = seededPrng(seed);
      const faults = Object.values(FAULTS);
      for (let round = 0; round < 5; round += 1) {
        const { client, name } = await holderOf(sim);
        const next = sim.client(FAST);
        const turn = next.locks.acquire("job").catch(() => null);
        for (let count = 0; count < 3; count += 1) {
          await faults[nextBelow(prng, faults.length)]!(sim, client, name);
          await sim.advance(nextBelow(prng, 300));
        }
        sim.crash(client);
        await turn;
        await next.close();
      }
      sim.history.check(mutualExclusion("job"));
    }),
  );
});
