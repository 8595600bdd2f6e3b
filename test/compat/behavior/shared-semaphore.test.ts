// @module-tag compatibility
// @module-tag locks
// @module-tag needs/cores

/** During a rolling deploy, the last release's SDK and the current one overload one semaphore. */
import { setTimeout as sleep } from "node:timers/promises";
import { type Client, type ConclaveError, connect } from "@conclave/client";
import { describe, expect, test } from "vitest";
import { ProcessCluster } from "../../support/process-cluster.ts";
import { LAST_RELEASE } from "../../support/releases.ts";
import { conclaveServer, etcdServer, missingOf } from "../../support/tools.ts";
import { releasedSdk } from "../golden/releases.ts";

const PERMIT = { permits: 1, of: 3 } as const;
const SECTION_MS = 50;
/** Four clients then offer over three times what the permits allow. */
const ARRIVAL_MS = 20;
const LOAD_MS = 8_000;

type Call = (client: Client, section: () => Promise<void>) => Promise<unknown>;

const request: Call = (client, section) =>
  client.locks.request("pool", { ...PERMIT, timeout: 250 }, section).catch((error) => {
    if ((error as ConclaveError).code !== "TIMEOUT") throw error;
  });

const attempt: Call = async (client, section) => {
  await using lock = await client.locks.try("pool", PERMIT);
  if (lock !== null) await section();
};

/** @returns the number of calls and of sections of each client, and the most concurrent holders */
async function overload(clients: readonly Client[], calls: readonly Call[]) {
  let holders = 0;
  let holdersMax = 0;
  const endMs = performance.now() + LOAD_MS;
  const counts = clients.map(async (client) => {
    let sections = 0;
    const section = async (): Promise<void> => {
      holders += 1;
      holdersMax = Math.max(holdersMax, holders);
      await sleep(SECTION_MS);
      holders -= 1;
      sections += 1;
    };
    const started: Promise<unknown>[] = [];
    for (; performance.now() < endMs; await sleep(ARRIVAL_MS)) {
      started.push(calls[started.length % calls.length]!(client, section));
    }
    await Promise.all(started);
    return { calls: started.length, sections };
  });
  return { counts: await Promise.all(counts), holdersMax };
}

describe.for([
  ["conclave", missingOf([conclaveServer])],
  ["etcd", missingOf([etcdServer])],
] as const)("on %s%s", { timeout: 120_000 }, ([kind, missing]) => {
  test.skipIf(missing !== "").for([
    { name: "requests", calls: [request] },
    { name: "tries", calls: [attempt] },
    { name: "requests and tries", calls: [request, attempt] },
  ])("$name of both SDKs share the permits, and leave no key", async ({ calls }) => {
    await using cluster = await ProcessCluster.start({ kind, members: 3 });
    const released = releasedSdk(LAST_RELEASE.version).sdk.connect;
    const sdks = [released, connect, released, connect];
    const clients = await Promise.all(sdks.map((each) => each(cluster.endpoints)));
    try {
      const { counts, holdersMax } = await overload(clients, calls);
      if (process.env.CONCLAVE_REPORT) console.log(counts);
      expect(holdersMax).toBe(PERMIT.of);
      for (const { calls, sections } of counts) {
        expect(sections).toBeGreaterThan(0);
        expect(sections).toBeLessThan(calls);
      }
      const queue = () => clients[1]!.locks.query("pool");
      await expect.poll(queue, { timeout: 5_000 }).toMatchObject({ held: [], pending: [] });
    } finally {
      await Promise.all(clients.map((client) => client.close({ grace: 0 })));
    }
  });
});
