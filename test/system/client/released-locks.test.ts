// @module-tag shutdown
// @module-tag locks
// @module-tag needs/processes

import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { createClient } from "@conclave/client";
import { expect, test } from "vitest";
import { eventually } from "../../support/eventually.ts";
import { ProcessCluster } from "../../support/process-cluster.ts";
import { conclaveServer } from "../../support/tools.ts";

const RUNS = 100;

test.skipIf(!conclaveServer.present)(
  "a task that starts its next run under its lock does not keep its released locks in memory",
  async () => {
    setFlagsFromString("--expose-gc");
    await using cluster = await ProcessCluster.start();
    await using client = createClient(cluster.urls, { session: { ttl: "60s" } });
    const locks: WeakRef<object>[] = [];
    const keptCount = Promise.withResolvers<number>();
    const poll = (): void => {
      const request = client.locks.request("poll", (lock) => {
        if (locks.push(new WeakRef(lock)) < RUNS) return void setTimeout(poll, 1);
        runInNewContext("gc()");
        keptCount.resolve(locks.filter((each) => each.deref() !== undefined).length);
      });
      request.catch(keptCount.reject);
    };
    // This callback keeps async context on between the runs.
    const counting = client.locks.request("other", () => keptCount.promise);
    poll();
    expect(await counting).toBeLessThan(RUNS / 5);
  },
  120_000,
);

test.skipIf(!conclaveServer.present)(
  "the exit listener does not keep an abandoned client in memory",
  async () => {
    setFlagsFromString("--expose-gc");
    await using cluster = await ProcessCluster.start({ members: 1 });
    const abandon = async (): Promise<WeakRef<object>> => {
      const client = createClient(cluster.urls, { timeout: "20s" });
      const lock = await client.locks.acquire("a", { session: "own" });
      await lock.release();
      return new WeakRef(lock.context);
    };
    const context = await abandon();
    await eventually(() => {
      runInNewContext("gc()");
      expect(context.deref() === undefined).toBe(true);
    });
  },
  120_000,
);
