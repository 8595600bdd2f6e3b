// @module-tag shutdown
// @module-tag elections
// @module-tag needs/cpu

/** A leader steps down only for a preferred candidate that has proved itself. */
import { nextBelow, seededPrng } from "@conclave/base";
import { printReplayOnFailure, testSeeds } from "@conclave/base/testing";
import type { Client, LeadOptions, Term } from "@conclave/client";
import { type Simulation, simulate } from "@conclave/testing";
import { describe, expect, test } from "vitest";

/** Candidates of one election, and those of them whose body is working. */
class Candidates {
  readonly working = new Set<Client>();
  readonly #sim: Simulation;

  constructor(sim: Simulation) {
    this.#sim = sim;
  }

  start(priority: number, options: LeadOptions = {}, work = (term: Term) => term.until()): Client {
    const client = this.#sim.client();
    const body = async (term: Term) => {
      this.working.add(client);
      await work(term).finally(() => this.working.delete(client));
    };
    void client.election("e", { priority }).lead(body, options);
    return client;
  }

  crash(client: Client): void {
    this.#sim.crash(client);
    this.working.delete(client);
  }

  /** The whole seconds until this client works. */
  async secondsUntil(client: Client): Promise<number> {
    const startMs = this.#sim.nowMs;
    while (!this.working.has(client)) await this.#sim.advance(250);
    return Math.floor((this.#sim.nowMs - startMs) / 1_000);
  }
}

type Loop = (
  sim: Simulation,
  all: Candidates,
  lifeMs: number,
  isOver: () => boolean,
) => Promise<void>;

const LOOPS: Record<string, Loop> = {
  async crashes(sim, all, lifeMs, isOver) {
    while (!isOver()) {
      const client = all.start(10);
      await sim.sleep(lifeMs);
      all.crash(client);
    }
  },
  async "is paused"(sim, all, lifeMs, isOver) {
    const client = all.start(10);
    while (!isOver()) {
      await sim.sleep(lifeMs);
      all.working.delete(client);
      await sim.pause(client, "15s");
    }
  },
  async throws(_, all) {
    all.start(10, { onError: () => {} }, () => Promise.reject(new Error("no database")));
  },
};

describe.each(Object.entries(LOOPS))("while the preferred candidate %s in a loop", (_, loop) => {
  // Without priorities, the first healthy candidate would lead all the time.
  test.each(testSeeds(1, 1))("a leader works for 95 percent of ten minutes, seed %i", (seed) => {
    printReplayOnFailure(seed);
    return simulate({ members: 1, seed }, async (sim) => {
      const lifeMs = 500 + nextBelow(seededPrng(seed), [8_000, 40_000, 150_000][seed % 3]!);
      const all = new Candidates(sim);
      await all.secondsUntil(all.start(0));
      all.start(0);
      let [samples, led] = [0, 0];
      const looping = loop(sim, all, lifeMs, () => samples >= 1_200);
      for (; samples < 1_200; samples += 1) {
        await sim.sleep(500);
        if (all.working.size > 0) led += 1;
      }
      expect(led / samples, `with a life of ${lifeMs} ms`).toBeGreaterThanOrEqual(0.95);
      await looping;
    });
  });
});

test("the settling time grows after each short stay, whichever candidate leads in between", () =>
  simulate({ members: 1 }, async (sim) => {
    const all = new Candidates(sim);
    await all.secondsUntil(all.start(0));
    all.start(0);
    for (const settleSeconds of [10, 40, 160]) {
      const preferred = all.start(10);
      const seconds = await all.secondsUntil(preferred);
      expect(seconds).toBeGreaterThanOrEqual(settleSeconds);
      expect(seconds).toBeLessThan(settleSeconds + 6);
      all.crash(preferred);
      await sim.advance("11s");
    }
    const takeover = await sim.client().kv.get("conclave.transfer/e/takeover");
    expect(takeover?.text).toBe('{"priority":10,"settleFactor":32}');
    await sim.advance("21m");
    expect(await all.secondsUntil(all.start(10))).toBeLessThan(16);
  }));

test("graceful deploys do not lengthen the wait of a preferred candidate", () =>
  simulate({ members: 1 }, async (sim) => {
    const all = new Candidates(sim);
    await all.secondsUntil(all.start(0));
    for (let deploy = 0; deploy < 4; deploy += 1) {
      const stop = new AbortController();
      const preferred = all.start(10, { signal: stop.signal });
      expect(await all.secondsUntil(preferred)).toBeLessThan(16);
      await sim.advance("30s");
      if (deploy % 2 === 0) await preferred.close({ grace: "10s" });
      else stop.abort();
      await sim.advance("1s");
    }
  }));

test("a candidate that died long before its lease expires does not take over", () =>
  simulate({ members: 1 }, async (sim) => {
    const all = new Candidates(sim);
    const leader = all.start(0);
    await all.secondsUntil(leader);
    const dead = sim.client({ session: { ttl: "60s" } });
    void dead.election("e", { priority: 10 }).lead(() => {});
    await sim.advance("1s");
    sim.crash(dead);
    await sim.advance("50s");
    expect([...all.working]).toEqual([leader]);
  }));

test.each([{ onOverrun: "wait" as const }, { onOverrun: () => {} }])(
  "a preempted body that hangs is replaced after its grace period, with onOverrun $onOverrun",
  ({ onOverrun }) =>
    simulate({ members: 1 }, async (sim) => {
      const all = new Candidates(sim);
      await all.secondsUntil(
        all.start(0, { grace: "3s", settle: 0, onOverrun }, () => new Promise(() => {})),
      );
      expect(await all.secondsUntil(all.start(10))).toBe(3);
      expect(await sim.client().election("e").candidates()).toHaveLength(1);
    }),
);

test("a stopped body that exceeds its grace period keeps its term until it ends", () =>
  simulate({ members: 1 }, async (sim) => {
    const stop = new AbortController();
    const client = sim.client();
    const leading = client.election("e").lead(
      async (term) => {
        await term.until();
        await sim.sleep("5s");
        await term.kv.put("checkpoint", "42");
      },
      { signal: stop.signal, grace: "1s" },
    );
    await sim.advance("1s");
    const all = new Candidates(sim);
    const next = all.start(0);
    stop.abort();
    expect(await all.secondsUntil(next)).toBeGreaterThanOrEqual(5);
    await leading;
    expect((await client.kv.get("checkpoint"))?.text).toBe("42");
  }));
