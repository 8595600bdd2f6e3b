// @module-tag locks
// @module-tag needs/processes

import { setTimeout as sleep } from "node:timers/promises";
import { nextBelow, nextChance, seededPrng } from "@conclave/base";
import { testSeed } from "@conclave/base/testing";
import { type Client, ConclaveError, type Lock } from "@conclave/client";
import { expect, test } from "vitest";
import { clientsOf } from "../../support/client-support.ts";
import { describeEachServer } from "../../support/each-server.ts";
import { eventually } from "../../support/eventually.ts";
import { playFaults } from "./play-faults.ts";

const CLIENTS = 4;
const DURATION_MS = 3_000;
/** The test runs until this many locks were acquired. How long that takes depends on the seed. */
const HOLDS_MIN = 20;
const TEST_TIMEOUT_MS = 60_000;

describeEachServer(
  "SDK locks under random faults",
  (server) => {
    const clients = clientsOf(server);

    // Invariants K1, K2 and K4; failure modes 7 and 8.
    test(
      "holders never overlap, fences increase, no waiter waits forever, and no entry is left behind",
      async () => {
        const prng = seededPrng(testSeed());
        const fences: number[] = [];
        let holder: Lock | null = null;
        const hold = async (lock: Lock) => {
          expect(holder, "two holders at once").toBeNull();
          holder = lock;
          fences.push(lock.fence.revision);
          await sleep(nextBelow(prng, 4));
          holder = null;
        };
        const until = performance.now() + DURATION_MS;
        let hasFailed = false; // Stop all tasks: closed clients reject immediately.
        const contend = async (client: Client) => {
          while (!hasFailed && (performance.now() < until || fences.length < HOLDS_MIN)) {
            const wait = nextChance(prng, 0.1) ? { timeout: 5 } : {};
            try {
              await client.locks.request("l", wait, hold);
            } catch (error) {
              // A fault may end an attempt, but only with an SDK error, and never inside the body.
              if (error instanceof ConclaveError) continue;
              hasFailed = true;
              throw error;
            }
          }
        };
        const rigs = [];
        for (let n = 0; n < CLIENTS; n += 1) rigs.push(await clients.connectFaulty());
        const stops = rigs.map(({ faults }) => playFaults(prng, faults));
        await Promise.all(rigs.map(({ client }) => contend(client)));
        for (const stop of stops) stop();
        expect([...fences].sort((a, b) => a - b)).toEqual(fences);
        expect(new Set(fences).size).toBe(fences.length);
        const [first] = rigs;
        await eventually(async () => expect(await first!.client.kv.count("l/")).toBe(0));
      },
      TEST_TIMEOUT_MS,
    );
  },
  { sizes: [1, 3] },
);
