// @module-tag rate-limits
// @module-tag needs/cpu

import { nextBelow, seededPrng } from "@conclave/base";
import { testSeeds } from "@conclave/base/testing";
import type { Client } from "@conclave/client";
import { simulate } from "@conclave/testing";
import { expect, test } from "vitest";
import { mostWithin } from "./most-within.ts";

const FAULTS = ["pause", "dropAcks", "partition", "delay", "kill", "none"] as const;

/** Processes that request permits continuously while they are paused, disconnected, slowed down and replaced. Each has its own clock. */
test.each(testSeeds(1, 3))(
  "a limit is fully used and never exceeded in any interval, under process faults: seed %i",
  (seed) =>
    simulate({ members: 1, seed, limit: "1h" }, async (sim) => {
      const prng = seededPrng(seed);
      const rate = 1 + nextBelow(prng, 20);
      // For periods of ten seconds or more, new processes derive the age of permits from leases.
      const perMs = (500 + nextBelow(prng, 4_000)) * (seed % 2 === 0 ? 20 : 1);
      const allowedAtMs: number[] = [];
      let isOver = false;
      const work = async (client: Client): Promise<void> => {
        const limiter = client.limiter("api", { rate, per: perMs, unavailable: "refuse" });
        while (!isOver) {
          const { allowed } = await limiter.take("ada");
          if (allowed) allowedAtMs.push(sim.nowMs);
          await sim.sleep(nextBelow(prng, Math.ceil((2 * perMs) / rate)), client);
        }
      };
      const clients = Array.from({ length: 4 }, () => sim.client());
      for (const client of clients) void work(client).catch(() => {});
      for (let round = 0; round < 5; round += 1) {
        const at = nextBelow(prng, clients.length);
        const client = clients[at]!;
        const fault = FAULTS[nextBelow(prng, FAULTS.length)];
        if (fault === "pause") await sim.pause(client, nextBelow(prng, 3 * perMs));
        if (fault === "dropAcks") sim.dropAcks(client);
        if (fault === "partition") sim.partition(client, "all");
        if (fault === "delay") sim.delay(client, nextBelow(prng, 300));
        if (fault === "kill") {
          await sim.pause(client);
          clients[at] = sim.client();
          void work(clients[at]).catch(() => {});
        }
        await sim.advance(2 * perMs);
        sim.heal();
        sim.delay(client, 0);
      }
      const quietFromMs = sim.nowMs + 3 * perMs;
      await sim.advance(8 * perMs);
      isOver = true;
      expect(mostWithin(allowedAtMs, perMs)).toBeLessThanOrEqual(rate);
      const used = allowedAtMs.filter((atMs) => atMs >= quietFromMs).length;
      expect(used / (5 * rate)).toBeGreaterThan(0.5);
    }),
  60_000,
);

test("a limit per 15 minutes does not block a customer for longer when all processes are replaced", () =>
  simulate({ members: 1, limit: "2h", seed: 1 }, async (sim) => {
    const limiterOf = (client: Client) =>
      client.limiter("logins", { rate: 5, per: "15m", exact: true });
    const [first, second] = [sim.client(), sim.client()];
    await limiterOf(first).take("ada", { count: 3 });
    await sim.advance("5m");
    await limiterOf(second).take("ada", { count: 2 });
    await sim.pause(first);
    await sim.pause(second);
    await sim.advance("5m");
    const third = limiterOf(sim.client());
    const { allowed, retryAfter } = await third.take("ada");
    expect(allowed).toBe(false);
    expect(retryAfter / 60_000).toBeGreaterThanOrEqual(5);
    expect(retryAfter / 60_000).toBeLessThan(5.1);
    await sim.advance(retryAfter);
    expect(await third.take("ada", { count: 3 })).toMatchObject({ allowed: true });
    const last = await third.take("ada");
    expect(last.retryAfter / 60_000).toBeGreaterThan(4.8);
    expect(last.retryAfter / 60_000).toBeLessThan(5.1);
  }));
