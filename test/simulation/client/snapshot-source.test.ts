// @module-tag backup
// @module-tag needs/cpu

/** Which member makes a backup after the first one has refused, while others do not respond. */
import type { Client } from "@conclave/client";
import { type Simulation, simulate } from "@conclave/testing";
import { expect, test, vi } from "vitest";

// The bounds are in virtual time. Simulating them can take long on a busy machine.
vi.setConfig({ testTimeout: 120_000 });

const SEEDS = [1, 2, 3, 4, 5, 6];

/** Starts a backup whose first attempt goes to member 0. The `vanished` members respond no more. */
async function backUp(sim: Simulation, client: Client, vanished: readonly number[]) {
  using warnings = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
  const { transport } = client.context;
  const endpoint = transport.endpoints[0]!;
  const stream = transport.stream.bind(transport);
  vi.spyOn(transport, "stream").mockImplementationOnce((method, handler, options) =>
    stream(method, handler, { ...options, endpoint }),
  );
  for (const member of vanished) sim.partition(client, member);
  const startedMs = sim.nowMs;
  const chunks: Uint8Array[] = [];
  for await (const chunk of await client.admin.snapshot()) chunks.push(chunk);
  const hasWarned = warnings.mock.calls.some(([message]) => `${message}`.includes("may be old"));
  return { bytes: Buffer.concat(chunks), tookMs: sim.nowMs - startedMs, hasWarned };
}

test.each(SEEDS)(
  "the last member makes a backup within 5 s if the others vanish (seed %d)",
  (seed) =>
    simulate({ seed }, async (sim) => {
      const client = sim.client();
      await client.kv.put("key", "before the failure");
      await sim.sleep("1s");
      for (const peer of [1, 2]) sim.partition(0, peer);
      await sim.sleep((seed - 1) * 500);
      const { bytes, tookMs, hasWarned } = await backUp(sim, client, [1, 2]);
      expect(bytes.includes("before the failure")).toBe(true);
      expect(tookMs).toBeLessThan(5_000);
      expect(hasWarned).toBe(true);
    }),
);

test.each(SEEDS)("a backup finds the leader's side despite a vanished member (seed %d)", (seed) =>
  simulate({ seed }, async (sim) => {
    const client = sim.client();
    await client.kv.put("key", "before the failure");
    for (const peer of [1, 2]) sim.partition(0, peer);
    await sim.sleep("5s");
    await sim.client().kv.put("key", "after the failure");
    const { bytes, tookMs, hasWarned } = await backUp(sim, client, [1 + (seed % 2)]);
    expect(bytes.includes("after the failure")).toBe(true);
    expect(tookMs).toBeLessThan(3_000);
    expect(hasWarned).toBe(false);
  }),
);
