// @module-tag limits
// @module-tag network
// @module-tag needs/cpu

import { readFileSync } from "node:fs";
import { testSeeds } from "@conclave/base/testing";
import type { Client } from "@conclave/client";
import { type Simulation, simulate } from "@conclave/testing";
import { describe, expect, test, vi } from "vitest";

// The bounds are in virtual time. Simulating them can take long on a busy machine.
vi.setConfig({ testTimeout: 120_000 });

const page = (name: string): string =>
  readFileSync(new URL(`../../../docs/${name}.md`, import.meta.url), "utf8");

const [, anyMoment, afterRenewal] =
  /an outage of (\d+) s at any moment, and of (\d+) s just after/.exec(page("concepts")) ?? [];
/** For the default TTL. ms */
const [ANY_MOMENT_MS, AFTER_RENEWAL_MS] = [Number(anyMoment) * 1_000, Number(afterRenewal) * 1_000];
/** Moments of the renewal cycle at which an outage begins. Count. */
const PHASES = 24;

type Outage = (sim: Simulation, clients: Client[], durationMs: number) => Promise<void>;

const OUTAGES: Record<string, Outage> = {
  "drops all packets": async (sim, clients, durationMs) => {
    for (const client of clients) sim.partition(client, "all");
    await sim.sleep(durationMs);
    sim.heal();
  },
  // The worst case of TCP's backoff: the next retransmission comes too late.
  "drops all packets, and those of the old connections for good": async (
    sim,
    clients,
    durationMs,
  ) => {
    await OUTAGES["drops all packets"]!(sim, clients, durationMs);
    sim.network.silence(sim.member(0).name);
  },
  "drops the responses and then resets the connections": async (sim, clients, durationMs) => {
    for (const client of clients) sim.dropAcks(client);
    await sim.sleep(durationMs);
    sim.heal();
  },
  "refuses connections": async (sim, _, durationMs) => {
    sim.kill(0);
    await sim.sleep(durationMs);
    await sim.restart(0);
  },
  hangs: async (sim, _, durationMs) => {
    sim.member(0).pause(durationMs);
    await sim.sleep(durationMs);
  },
};

/** Locks whose renewals are spread evenly over `spreadMs`. Each has been renewed; the last one just now. */
async function holders(sim: Simulation, spreadMs: number, open: (at: number) => Client) {
  const locks = await Promise.all(
    Array.from({ length: PHASES }, async (_, at) => {
      await sim.sleep((at * spreadMs) / PHASES);
      const client = open(at);
      const lock = await client.locks.acquire(`lock-${at}`);
      for await (const { renewals } of client.session.timings()) if (renewals > 0) break;
      return { client, lock };
    }),
  );
  return {
    clients: locks.map(({ client }) => client),
    lost: () => locks.flatMap(({ lock }, at) => (lock.signal.aborted ? [at] : [])),
  };
}

describe.each([
  { ttl: "10s", scale: 1 },
  { ttl: "30s", scale: 3 },
] as const)("a lock with a TTL of $ttl", ({ ttl, scale }) => {
  describe.each(Object.entries(OUTAGES))("and a server that %s", (_, outage) => {
    const lostAfter = (spreadMs: number, outageMs: number) =>
      simulate({ members: 1, seed: 1 }, async (sim) => {
        const { clients, lost } = await holders(sim, spreadMs, () =>
          sim.client({ session: { ttl } }),
        );
        await outage(sim, clients, outageMs * scale);
        await sim.sleep(7_000 * scale);
        return lost();
      });

    test("survives the guide's outage at every phase of the renewal cycle", async () => {
      expect(await lostAfter((10_000 * scale) / 3, ANY_MOMENT_MS)).toEqual([]);
    });

    test("survives the guide's longer outage right after a renewal", async () => {
      expect(await lostAfter(100, AFTER_RENEWAL_MS)).toEqual([]);
    });

    test("is lost in an outage that lasts beyond its deadline", async () => {
      expect(await lostAfter(100, 7_100)).toHaveLength(PHASES);
    });
  });
});

test.each(testSeeds(1, 3))(
  "a worker that is its own cluster keeps its session while the Raft leader is blocked, at every phase (seed %i)",
  (seed) =>
    simulate({ seed }, async (sim) => {
      const ttlSeconds = Number(
        /session: \{ ttl: "(\d+)s" \}/.exec(page("guides/workers-as-cluster"))?.[1],
      );
      const leader = sim.leader!;
      const { lost } = await holders(sim, (ttlSeconds * 1_000) / 3, (at) => {
        const client = sim.client({ session: { ttl: ttlSeconds * 1_000 } });
        // Each worker reaches only its own member.
        sim.partition(client, leader);
        sim.partition(client, (leader + 1 + (at % 2)) % 3);
        return client;
      });
      sim.member(leader).pause(ttlSeconds * 1_000);
      await sim.sleep(ttlSeconds * 1_000);
      expect(lost()).toEqual([]);
    }),
);

describe("a single client whose round trip is 1.2 s after an outage", () => {
  /** The time that it takes to replace the expired session, `idleMs` after the outage. */
  const replacementMs = (seed: number, idleMs: number) =>
    simulate({ seed, members: 1 }, async (sim) => {
      const client = sim.client();
      await client.session.open();
      sim.kill(0);
      await sim.sleep("8s");
      expect(client.session.state).toBe("lost");
      await sim.restart(0);
      await client.kv.get("connect", { timeout: "20s" });
      sim.delay(client, "600ms");
      await sim.sleep(idleMs);
      const startedMs = sim.nowMs;
      await client.context.sessions.usable().open();
      return sim.nowMs - startedMs;
    });

  test.each(testSeeds(1, 3))(
    "pauses for at most 3 s before its next session (seed %i)",
    async (seed) => {
      expect(await replacementMs(seed, 0)).toBeLessThan(3_000 + 3 * 1_300);
    },
  );

  test("does not pause if it needs that session only later", async () => {
    expect(await replacementMs(1, 20_000)).toBeLessThan(2 * 1_300);
  });
});

test("a second attempt to open a session waits for the cluster for the client's whole timeout", () =>
  simulate({ seed: 1, members: 1 }, async (sim) => {
    const { session } = sim.client({ timeout: "30s" });
    sim.kill(0);
    await expect(session.open()).rejects.toMatchObject({ code: "UNAVAILABLE" });
    await Promise.all([session.open(), sim.sleep("15s").then(() => sim.restart(0))]);
    expect(session.state).toBe("held");
  }));

test.for([1_500, 2_200, 2_500, 2_800, 4_000])(
  "a lock request takes another lease if its grant is confirmed %i ms late, with a TTL of 3 s",
  async (outageMs) => {
    await simulate({ members: 1, seed: outageMs }, async (sim) => {
      const client = sim.client({ session: { ttl: "3s" } });
      await client.kv.put("greeting", "hello");
      sim.dropAcks(client);
      const request = client.locks.request("report", () => "granted");
      await sim.sleep(outageMs);
      sim.heal();
      expect(await request).toBe("granted");
    });
  },
);
