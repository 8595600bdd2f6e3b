// @module-tag network
// @module-tag needs/cpu

/** Clients behind a proxy that speaks HTTP/2, and behind a load balancer with several addresses. */
import { nextBelow, seededPrng } from "@conclave/base";
import { testSeeds } from "@conclave/base/testing";
import { type Client, op } from "@conclave/client";
import { type Simulation, simulate } from "@conclave/testing";
import { KV } from "@conclave/wire";
import { describe, expect, test, vi } from "vitest";
import { startProxy } from "./http2-proxy.ts";

// The bounds are in virtual time. Simulating them can take long on a busy machine.
vi.setConfig({ testTimeout: 120_000 });

const MEMBERS = [0, 1, 2];
/** HAProxy's health checks take this long to fail. nginx has none. ms */
const CHECKS_MS = { nginx: Number.POSITIVE_INFINITY, HAProxy: 2_000 };

function inTurn(isUp: (member: number) => boolean = () => true): () => number {
  let calls = 0;
  const choose = (): number => (isUp(++calls % 3) ? calls % 3 : choose());
  return choose;
}

async function tookMs(sim: Simulation, work: () => Promise<unknown>): Promise<number> {
  const sinceMs = sim.nowMs;
  await work();
  return sim.nowMs - sinceMs;
}

describe.each(testSeeds(1, 1))("seed %i", (seed) => {
  describe.each(Object.entries(CHECKS_MS))("behind a proxy like %s", (_, checksMs) => {
    /** @returns the front, and a function that makes a member hang */
    function proxied(sim: Simulation, role: string) {
      const bad = (sim.leader! + (role === "leader" ? 0 : 1)) % 3;
      let removedAtMs = Number.POSITIVE_INFINITY;
      const front = startProxy(sim, {
        choose: inTurn((member) => member !== bad || sim.nowMs < removedAtMs),
      });
      const hang = (): void => {
        sim.member(bad).pause(60_000);
        removedAtMs = sim.nowMs + checksMs;
      };
      return { front, hang };
    }

    test.each(["follower", "leader"])(
      "a hung %s delays a read or a lock request by less than 3 s",
      (role) =>
        simulate({ seed }, async (sim) => {
          const { front, hang } = proxied(sim, role);
          const client = sim.clientBehind(front);
          await client.locks.request("warm", () => {});
          const { session } = client;
          hang();
          for (let turn = 0; turn < 12; turn += 1) {
            expect(await tookMs(sim, () => client.kv.get("key"))).toBeLessThan(3_000);
            const request = () => client.locks.request(`free/${turn}`, () => {});
            expect(await tookMs(sim, request)).toBeLessThan(3_000);
          }
          expect(session.state).not.toBe("lost");
        }),
    );

    test.each(["follower", "leader"])(
      "a hung %s delays waiters and mirrors by less than 10 s, and costs no session",
      (role) =>
        simulate({ seed }, async (sim) => {
          const { front, hang } = proxied(sim, role);
          const owner = sim.client();
          const waitIn = async (at: number) => {
            await sim.sleep(at * 1_100);
            const held = await owner.locks.acquire(`lock-${at}`);
            const [waiter, viewer] = [sim.clientBehind(front), sim.clientBehind(front)];
            const mirror = await viewer.mirror({ key: `flag-${at}` });
            return { held, mirror, granted: waiter.locks.acquire(`lock-${at}`) };
          };
          const rows = await Promise.all([0, 1, 2, 3, 4, 5].map(waitIn));
          await sim.sleep("1s");
          hang();
          const changed = sim.sleep("3s").then(async () => {
            await Promise.all(rows.map(({ held }) => held.release()));
            await Promise.all(rows.map((_, at) => owner.kv.put(`flag-${at}`, "on")));
          });
          const locks: { readonly signal: AbortSignal }[] = [];
          for (const { granted } of rows) void granted.then((lock) => locks.push(lock));
          await Promise.all([changed, sim.sleep("10s")]);
          expect(rows.map(({ mirror }) => mirror.size)).toEqual(rows.map(() => 1));
          expect(locks.map(({ signal }) => signal.aborted)).toEqual(rows.map(() => false));
        }),
    );
  });
});

test.each([false, true])(
  "behind a proxy, slow lock requests succeed (a member hangs: %s)",
  (hangs) =>
    simulate({ seed: 1 }, async (sim) => {
      const client = sim.clientBehind(startProxy(sim, { choose: inTurn() }));
      await client.session.open();
      for (const at of MEMBERS) sim.member(at).disk.troubles.slowMs = hangs ? 200 : 600;
      if (hangs) sim.member((sim.leader! + 1) % 3).pause(120_000);
      for (let turn = 0; turn < 3; turn += 1)
        await client.locks.request("job", { timeout: hangs ? "30s" : "10s" }, () => {});
    }),
);

test("a lock request takes less than 3 s although the proxy sends it to a hung member ten times", () =>
  simulate({ seed: 1 }, async (sim) => {
    const [bad, next] = [(sim.leader! + 1) % 3, inTurn()];
    let hits = Number.POSITIVE_INFINITY;
    const choose = (path: string) => (path === KV.Txn.path && hits++ < 10 ? bad : next());
    const client = sim.clientBehind(startProxy(sim, { choose }));
    await client.locks.request("warm", () => {});
    sim.member(bad).pause(60_000);
    hits = 0;
    expect(await tookMs(sim, () => client.locks.request("job", () => {}))).toBeLessThan(3_000);
    expect(hits).toBeGreaterThan(10);
  }));

test("a lock does not wait for a burst of writes through a proxy that allows few calls", () =>
  simulate({ seed: 1 }, async (sim) => {
    const client = sim.clientBehind(startProxy(sim, { choose: inTurn(), streamsMax: 16 }));
    await client.locks.request("warm", () => {});
    let applied = 0;
    const put = (at: number) => client.kv.put(`item/${at}`, "").then(() => (applied += 1));
    const writes = Promise.all(Array.from({ length: 400 }, (_, at) => put(at)));
    await client.locks.request("free", () => {});
    expect(applied).toBeLessThan(200);
    await writes;
  }));

test("large writes that follow a burst through such a proxy are still sent concurrently", () =>
  simulate({ seed: 1 }, async (sim) => {
    const next = inTurn();
    const counts = { sent: 0, applied: 0, inProgress: 0 };
    const choose = (path: string): number => {
      if (path !== KV.Put.path) return next();
      counts.sent += 1;
      counts.inProgress = counts.sent - counts.applied;
      return next();
    };
    const client = sim.clientBehind(startProxy(sim, { choose, streamsMax: 16 }));
    await client.locks.request("warm", () => {});
    const put = (value: string) => client.kv.put("key", value).then(() => (counts.applied += 1));
    const small = Array.from({ length: 100 }, () => put(""));
    const large = Array.from({ length: 8 }, () => put("v".repeat(200_000)));
    await Promise.all([...small, ...large]);
    // The count is from the moment at which the last write reached the proxy.
    expect(counts.inProgress).toBeGreaterThanOrEqual(large.length);
  }));

test("a later write does not wait for the large writes that followed a burst through a proxy", () =>
  simulate({ seed: 1 }, async (sim) => {
    const client = sim.clientBehind(startProxy(sim, { choose: inTurn(), streamsMax: 16 }));
    await client.locks.request("warm", () => {});
    let largeApplied = 0;
    const putLarge = () => client.kv.put("large", "v".repeat(1e6)).then(() => (largeApplied += 1));
    const small = Array.from({ length: 100 }, () => client.kv.put("small", ""));
    const large = Array.from({ length: 40 }, putLarge);
    await Promise.all(small);
    await client.kv.put("later", "");
    expect(largeApplied).toBeLessThan(large.length - 10);
    await Promise.all(large);
  }));

describe("when writes to a hung member fill the connection to a proxy", () => {
  const STREAMS_MAX = 32;

  /** Starts more writes than the client has credits. The proxy uses the hung member for `usedMs`. */
  async function startWrites(sim: Simulation, usedMs: number) {
    const bad = (sim.leader! + 1) % 3;
    const counts = { started: 10 * STREAMS_MAX, stuck: 0, applied: 0 };
    let removedAtMs = Number.POSITIVE_INFINITY;
    const next = inTurn((member) => member !== bad || sim.nowMs < removedAtMs);
    const choose = (path: string): number => {
      const member = next();
      if (member === bad && path === KV.Put.path) counts.stuck += 1;
      return member;
    };
    const client = sim.clientBehind(startProxy(sim, { choose, streamsMax: STREAMS_MAX }));
    const held = await client.locks.acquire("held");
    sim.member(bad).pause(12_000);
    removedAtMs = sim.nowMs + usedMs;
    const put = async (at: number): Promise<void> => {
      await client.kv.put(`item/${at}`, "", { timeout: "1m" });
      counts.applied += 1;
    };
    const writes = Promise.all(Array.from({ length: counts.started }, (_, at) => put(at)));
    return { client, held, counts, writes };
  }

  test("locks and reads continue, and the proxy has to keep only a bounded number of writes", () =>
    simulate({ seed: 1 }, async (sim) => {
      const { client, held, counts, writes } = await startWrites(sim, CHECKS_MS.nginx);
      const later = sim.sleep("11s");
      await sim.sleep(500);
      await client.locks.request("free", { timeout: "4s" }, () => client.kv.get("key"));
      await later;
      expect(counts.stuck).toBeLessThanOrEqual(STREAMS_MAX);
      await writes;
      expect(held.signal.aborted).toBe(false);
    }));

  test("the other writes continue if the proxy stops using the member", () =>
    simulate({ seed: 1 }, async (sim) => {
      const { counts, writes } = await startWrites(sim, 800);
      await sim.sleep("5s");
      expect(counts.stuck).toBeGreaterThan(STREAMS_MAX - 4);
      expect(counts.applied).toBe(counts.started - counts.stuck);
      await writes;
    }));

  test("they also continue if the proxy does so only after they have been held back", () =>
    simulate({ seed: 1 }, async (sim) => {
      const { counts, writes } = await startWrites(sim, 4_000);
      await sim.sleep("11s");
      expect(counts.stuck).toBeGreaterThan(STREAMS_MAX - 4);
      expect(counts.applied).toBe(counts.started - counts.stuck);
      await writes;
    }));
});

test("a few writes that an election strands behind a proxy hold back no later write", () =>
  simulate({ seed: 1 }, async (sim) => {
    const client = sim.clientBehind(startProxy(sim, { choose: inTurn(), streamsMax: 32 }));
    await client.locks.request("warm", () => {});
    sim.member(sim.leader!).pause(60_000);
    const put = (timeout: number) => client.kv.put("key", "", { timeout });
    void Promise.allSettled(MEMBERS.map(() => put(50_000)));
    await sim.sleep("5s");
    await client.kv.get("key");
    await sim.sleep("1s");
    const later = await Promise.allSettled(Array.from({ length: 12 }, () => put(1_000)));
    expect(later.filter(({ status }) => status === "fulfilled").length).toBeGreaterThanOrEqual(6);
  }));

test("writes that continue after an election do not add to a connection's worth of stranded ones", () =>
  simulate({ seed: 1 }, async (sim) => {
    const [leader, streamsMax] = [sim.leader!, 32];
    let stuck = 0;
    const next = inTurn();
    const choose = (path: string): number => {
      const member = next();
      if (member === leader && path === KV.Put.path) stuck += 1;
      return member;
    };
    const client = sim.clientBehind(startProxy(sim, { choose, streamsMax }));
    await client.locks.request("warm", () => {});
    sim.member(leader).pause(60_000);
    const put = () => client.kv.put("key", "", { timeout: "50s" });
    void Promise.allSettled(Array.from({ length: 10 * streamsMax }, put));
    await sim.sleep("11s");
    expect(stuck).toBeGreaterThan(streamsMax / 2);
    expect(stuck).toBeLessThanOrEqual(streamsMax);
  }));

describe("behind a proxy, a burst that is not awaited", () => {
  const STREAMS_MAX = 32;
  const keys = Array.from({ length: 3 * STREAMS_MAX }, (_, at) => `item/${at}`);

  async function holderWithPausedFollower(sim: Simulation) {
    const client = sim.clientBehind(startProxy(sim, { choose: inTurn(), streamsMax: STREAMS_MAX }));
    const held = await client.locks.acquire("held");
    sim.member((sim.leader! + 1) % 3).pause(2_500);
    return { client, held };
  }

  test("ends before the release of the lock that guards it", () =>
    simulate({ seed: 1 }, async (sim) => {
      const { client, held } = await holderWithPausedFollower(sim);
      const write = (key: string) => client.txn().if(held.guard).then(op.put(key, "")).commit();
      const [results] = await Promise.all([Promise.all(keys.map(write)), held.release()]);
      expect(results.filter(({ succeeded }) => succeeded)).toHaveLength(keys.length);
    }));

  test("ends before close, although its writes and reads take different queues", () =>
    simulate({ seed: 1 }, async (sim) => {
      const { client } = await holderWithPausedFollower(sim);
      const start = (key: string, at: number) =>
        at < 6 ? client.kv.put(key, "") : client.kv.get(key);
      const calls = Promise.allSettled(keys.map(start));
      await client.close();
      expect((await calls).filter(({ status }) => status === "rejected")).toEqual([]);
    }));
});

test("close gives up on a burst at a hung member, although a proxy answers other calls", () =>
  simulate({ seed: 1 }, async (sim) => {
    const client = sim.clientBehind(startProxy(sim, { choose: inTurn(), streamsMax: 32 }));
    await client.locks.acquire("held");
    sim.member((sim.leader! + 1) % 3).pause(60_000);
    const put = () => client.kv.put("key", "v".repeat(100_000), { timeout: "1m" });
    void Promise.allSettled(Array.from({ length: 6 }, put));
    const poll = async (): Promise<void> => {
      for (;;) await Promise.all([client.kv.get("other"), sim.sleep(500)]);
    };
    const polling = poll().catch(() => {});
    expect(await tookMs(sim, () => client.close())).toBeLessThan(8_000);
    await polling;
  }));

describe("when a pause of all members fills the connection to a proxy", () => {
  const STREAMS_MAX = 32;
  /** Too few to wait for a credit. */
  const keys = Array.from({ length: 3 * STREAMS_MAX }, (_, at) => `item/${at}`);

  async function holderInPause(sim: Simulation) {
    const client = sim.clientBehind(startProxy(sim, { choose: inTurn(), streamsMax: STREAMS_MAX }));
    const held = await client.locks.acquire("held");
    for (const member of MEMBERS) sim.member(member).pause(2_500);
    return { client, held };
  }

  test("a release waits for the guarded transactions that have not been sent", () =>
    simulate({ seed: 1 }, async (sim) => {
      const { client, held } = await holderInPause(sim);
      const write = (key: string) => client.txn().if(held.guard).then(op.put(key, "")).commit();
      const [results] = await Promise.all([Promise.all(keys.map(write)), held.release()]);
      expect(results.filter(({ succeeded }) => succeeded)).toHaveLength(keys.length);
    }));

  test("close waits for the writes that have not been sent", () =>
    simulate({ seed: 1 }, async (sim) => {
      const { client } = await holderInPause(sim);
      const writes = Promise.allSettled(keys.map((key) => client.kv.put(key, "")));
      await client.close();
      expect((await writes).filter(({ status }) => status === "rejected")).toEqual([]);
    }));
});

test.each(["release", "close"])(
  "%s does not wait for writes that a proxy has passed to a hung member",
  (step) =>
    simulate({ seed: 1 }, async (sim) => {
      const client = sim.clientBehind(startProxy(sim, { choose: inTurn(), streamsMax: 32 }));
      const held = await client.locks.acquire("held");
      sim.member((sim.leader! + 1) % 3).pause(12_000);
      const write = () =>
        client.txn().if(held.guard).then(op.put("key", "")).commit({ timeout: "1m" });
      const writes = Promise.allSettled(Array.from({ length: 50 }, write));
      const finish = () => (step === "release" ? held.release() : client.close());
      expect(await tookMs(sim, finish)).toBeLessThan(3_000);
      await writes;
    }),
);

test("behind a proxy, no write fails while a member has no leader", () =>
  simulate({ seed: 1 }, async (sim) => {
    const prng = seededPrng(1);
    const client = sim.clientBehind(startProxy(sim, { choose: () => nextBelow(prng, 3) }));
    for (const _ of MEMBERS) await client.kv.put("key", "x");
    sim.partition((sim.leader! + 1) % 3, "all");
    await sim.sleep("3s");
    for (let turn = 0; turn < 30; turn += 1) await client.kv.put("key", "x");
  }));

test.each([
  { members: "each member in turn", choose: inTurn() },
  { members: "one member", choose: () => 0 },
  { members: "members that refuse Status", choose: inTurn(), refusesStatus: true },
])(
  "an idle watch survives compaction behind a proxy that ends silent streams and uses $members",
  (row) =>
    simulate({ seed: 1 }, async (sim) => {
      const client = sim.clientBehind(startProxy(sim, { ...row, idleMs: 40_000 }));
      await client.session.open();
      const watch = client.watch("config");
      await watch.started();
      await client.kv.put("other", "1");
      const { revision } = await client.kv.put("other", "2");
      await sim.sleep("62s");
      await client.kv.compact(revision);
      await sim.sleep("40s");
      await client.kv.put("config", "changed");
      expect((await watch.next()).value?.text).toBe("changed");
    }),
);

describe("both addresses of a load balancer lead to one member", () => {
  /** The first connections to the name and to its two addresses reach a follower, and later ones each member in turn. */
  async function clientAtFollower(sim: Simulation): Promise<[Client, number]> {
    const bad = (sim.leader! + 1) % 3;
    const front = { published: () => [0, 1], choose: () => bad };
    const client = sim.clientBehind(front);
    for (const _ of [1, 2]) await Promise.all([client.kv.get("key"), sim.sleep("1s")]);
    let dials = 0;
    front.choose = () => (bad + dials++) % 3;
    return [client, bad];
  }

  test("a client leaves it when it has no leader", () =>
    simulate({ seed: 1 }, async (sim) => {
      const [client, bad] = await clientAtFollower(sim);
      sim.partition(bad, "all");
      await sim.sleep("3s");
      expect(await tookMs(sim, () => client.kv.get("key"))).toBeLessThan(2_000);
      for (const _ of MEMBERS) await client.kv.put("key", "x");
    }));

  test("a client leaves it when it hangs", () =>
    simulate({ seed: 1 }, async (sim) => {
      const [client, bad] = await clientAtFollower(sim);
      sim.member(bad).pause(60_000);
      expect(await tookMs(sim, () => client.kv.get("key"))).toBeLessThan(3_000);
    }));
});
