// @module-tag network
// @module-tag needs/cpu

/** Calls end at their timeout, or when their signal aborts, at whichever step the network fails. */
import { type Client, ConclaveError } from "@conclave/client";
import { type Simulation, simulate } from "@conclave/testing";
import { expect, test } from "vitest";
import { blockCalls, type Call, calls } from "../../support/limited-calls.ts";

const TIMEOUT_MS = 200;
const ABORT_MS = 120;
/** A wait that times out spends up to 500 ms finding out who blocks it, and simulated timers fire a few milliseconds late. */
const OVER_MS_MAX = 520;
/** The network fails this long after the call has started. */
const FAULT_AFTER_MS = [0, 1, 2, 4, 8];

const FAULTS: readonly ((sim: Simulation, client: Client) => void)[] = [
  (sim, client) => sim.partition(client, "all"),
  (sim, client) => sim.dropAcks(client),
];

const release: Call = async ({ locks }, name, limits) =>
  (await locks.acquire(name, limits)).release();

test.each([...calls, ["a release", release] as const])("%s ends in time", (_, call) =>
  simulate({ members: 1, seed: 1 }, async (sim) => {
    await blockCalls(sim.client());
    const late: string[] = [];
    for (const [round, afterMs] of [...FAULT_AFTER_MS, ...FAULT_AFTER_MS].entries()) {
      const client = sim.client({ timeout: TIMEOUT_MS });
      await client.session.open();
      const controller = new AbortController();
      const isAborted = round >= FAULT_AFTER_MS.length;
      if (isAborted) void sim.sleep(ABORT_MS).then(() => controller.abort());
      const fault = sim.sleep(afterMs).then(() => FAULTS[round % FAULTS.length]!(sim, client));
      const startMs = sim.nowMs;
      const limits = { timeout: TIMEOUT_MS, signal: controller.signal };
      await call(client, `name${round}`, limits).catch((error: unknown) => {
        if (error !== controller.signal.reason) expect(error).toBeInstanceOf(ConclaveError);
      });
      const overMs = sim.nowMs - startMs - (isAborted ? ABORT_MS : TIMEOUT_MS);
      if (overMs > OVER_MS_MAX) late.push(`round ${round}: ${overMs} ms`);
      await fault;
      sim.heal();
      await client.close();
    }
    expect(late).toEqual([]);
  }),
);
