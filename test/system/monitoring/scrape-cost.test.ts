// @module-tag monitoring
// @module-tag needs/processes

import { connect, op } from "@conclave/client";
import { startServer } from "@conclave/server";
import { expect, onTestFinished, test, vi } from "vitest";
import { scaled } from "../../support/scale.ts";

/** A scrape reads the clock for each entry that it examines. In this test, each read takes this long, so a slice of 2 ms has 200. */
const READ_MS = 0.01;
const READS_PER_TURN_MAX = 1_000;
const KEYS = scaled(100_000);
const LOCKS = 10_000;
const BATCH = 100;

test("scraping a member with very many keys and locks does not stall its event loop", async () => {
  await using server = await startServer({
    dataDirectory: { inMemory: true },
    listenClientUrls: ["http://127.0.0.1:0"],
    listenPeerUrls: ["http://127.0.0.1:0"],
  });
  const [url = ""] = server.clientUrls;
  await using client = await connect(url, { timeout: "60s" });
  const fill = async (count: number, keyOf: (at: number) => string, leaseId?: bigint) => {
    for (let at = 0; at < count; at += 20 * BATCH) {
      const batches = Array.from({ length: 20 }, (_, nth) => {
        const puts = Array.from({ length: BATCH }, (_, one) =>
          op.put(keyOf(at + nth * BATCH + one), "v", leaseId === undefined ? {} : { leaseId }),
        );
        return client
          .txn()
          .then(...puts)
          .commit();
      });
      await Promise.all(batches);
    }
  };
  await fill(KEYS, (at) => `key/${at}`);
  // Each lock has a holder and a waiter.
  for (const _ of ["held", "awaited"]) {
    const { leaseId } = await client.leases.grant("10m");
    await fill(LOCKS, (at) => `lock/${at}/${leaseId.toString(16)}`, leaseId);
  }

  const now = performance.now.bind(performance);
  let reads = 0;
  const clock = vi.spyOn(performance, "now").mockImplementation(() => now() + READ_MS * ++reads);
  let isOver = false;
  onTestFinished(() => {
    isOver = true;
    clock.mockRestore();
  });
  let readsBefore = 0;
  let readsPerTurnMax = 0;
  let cpuBefore = process.cpuUsage();
  let turnMsMax = 0;
  const onTurn = (): void => {
    readsPerTurnMax = Math.max(readsPerTurnMax, reads - readsBefore);
    readsBefore = reads;
    const { user, system } = process.cpuUsage(cpuBefore);
    turnMsMax = Math.max(turnMsMax, (user + system) / 1_000);
    cpuBefore = process.cpuUsage();
    if (!isOver) setImmediate(onTurn);
  };
  setImmediate(onTurn);
  const scrape = async () => (await fetch(`${url}/metrics`)).text();
  const held = new RegExp(`^conclave_locks_held ${LOCKS}$`, "m");
  await expect.poll(scrape, { timeout: 30_000, interval: 500 }).toMatch(held);
  isOver = true;
  expect(await scrape()).toMatch(new RegExp(`^conclave_locks_waiting ${LOCKS}$`, "m"));
  expect(reads).toBeGreaterThan(2 * LOCKS);
  expect(readsPerTurnMax).toBeLessThan(READS_PER_TURN_MAX);
  console.info(`The longest turn during a scrape took ${turnMsMax.toFixed(0)} ms of CPU time.`);
}, 180_000);
