// @module-tag barriers
// @module-tag needs/processes

import { setTimeout as sleep } from "node:timers/promises";
import { nextBelow, nextChance, seededPrng } from "@conclave/base";
import { testSeed } from "@conclave/base/testing";
import { type Client, ConclaveError } from "@conclave/client";
import { expect, test } from "vitest";
import { clientsOf } from "../../support/client-support.ts";
import { describeEachServer } from "../../support/each-server.ts";
import { eventually } from "../../support/eventually.ts";
import { playFaults } from "./play-faults.ts";

const CLIENTS = 5;
const PARTIES = 3;
const DURATION_MS = 3_000;
/** The test runs until this many generations have tripped. How long that takes depends on the seed. */
const TRIPS_MIN = 5;

describeEachServer(
  "SDK barriers under random faults",
  (server) => {
    const clients = clientsOf(server);

    test("a generation releases exactly its parties or none, and the parties inside leave together", async () => {
      const prng = seededPrng(testSeed());
      /** The last party to arrive, by generation. */
      const through = new Map<number, boolean[]>();
      /** The parties that are still inside, by generation. */
      const inside = new Map<number, number>();
      const codes = new Set<string>();
      let unknown = 0;
      const until = performance.now() + DURATION_MS;
      let hasFailed = false;
      const goesOn = () => !hasFailed && (performance.now() < until || through.size < TRIPS_MIN);

      const passOnce = async (client: Client) => {
        const limits = nextChance(prng, 0.15)
          ? { timeout: 1 + nextBelow(prng, 30) }
          : { timeout: "2s" as const };
        const phase = await client.barrier("b", { parties: PARTIES }).enter(limits);
        const { generation, isLast } = phase;
        through.getOrInsertComputed(generation, () => []).push(isLast);
        inside.set(generation, (inside.get(generation) ?? 0) + 1);
        if (nextChance(prng, 0.3)) await sleep(nextBelow(prng, 5));
        inside.set(generation, inside.get(generation)! - 1);
        await phase.leave({ timeout: "5s" });
        // A party that was released but has not been notified yet does not count as inside.
        if (through.get(generation)!.length === PARTIES) expect(inside.get(generation)).toBe(0);
      };
      const run = async (client: Client) => {
        while (goesOn()) {
          try {
            await passOnce(client);
          } catch (error) {
            if (error instanceof ConclaveError) {
              codes.add(error.code);
              if (error.outcome === "unknown") unknown += 1;
              continue;
            }
            hasFailed = true;
            throw error;
          }
        }
      };

      const rigs = [];
      for (let n = 0; n < CLIENTS; n += 1) rigs.push(await clients.connectFaulty());
      const stops = rigs.map(({ faults }) => playFaults(prng, faults));
      await Promise.all(rigs.map(({ client }) => run(client)));
      for (const stop of stops) stop();

      let missing = 0;
      for (const wereLast of through.values()) {
        expect(wereLast.length).toBeLessThanOrEqual(PARTIES);
        expect(wereLast.filter((wasLast) => wasLast).length).toBeLessThanOrEqual(1);
        missing += PARTIES - wereLast.length;
      }
      expect(missing, "let through without knowing it").toBeLessThanOrEqual(unknown);
      expect([...codes].filter((code) => !EXPECTED.has(code))).toEqual([]);
      const [first] = rigs;
      const barrier = first!.client.barrier("b", { parties: PARTIES });
      await eventually(() => barrier.remove());
    }, 60_000);
  },
  { sizes: [1] },
);

const EXPECTED = new Set(["BARRIER_BROKEN", "TIMEOUT", "UNAVAILABLE"]);
