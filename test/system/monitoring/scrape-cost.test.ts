import { connect, op } from "@conclave/client";
import { startServer } from "@conclave/server";
import { expect, onTestFinished, test } from "vitest";
import { scaled } from "../../support/scale.ts";

/** The most CPU time, over all threads, that one event loop turn may take during a scrape. */
const TURN_MS_MAX = 50;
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
  await using client = await connect(url);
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

  let isOver = false;
  let turnMsMax = 0;
  let before = process.cpuUsage();
  const onTurn = (): void => {
    const { user, system } = process.cpuUsage(before);
    turnMsMax = Math.max(turnMsMax, (user + system) / 1_000);
    before = process.cpuUsage();
    if (!isOver) setImmediate(onTurn);
  };
  onTestFinished(() => {
    isOver = true;
  });
  const scrape = async () => (await fetch(`${url}/metrics`)).text();
  await scrape(); // warm-up
  before = process.cpuUsage();
  setImmediate(onTurn);
  const held = new RegExp(`^conclave_locks_held ${LOCKS}$`, "m");
  await expect.poll(scrape, { timeout: 30_000, interval: 500 }).toMatch(held);
  isOver = true;
  expect(await scrape()).toMatch(new RegExp(`^conclave_locks_waiting ${LOCKS}$`, "m"));
  expect(turnMsMax).toBeLessThan(TURN_MS_MAX);
}, 180_000);
