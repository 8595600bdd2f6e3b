// @module-tag leases
// @module-tag limits
// @module-tag needs/cores

import * as current from "@conclave/client";
import { expect, test } from "vitest";
import { releasedSdk } from "../../compat/golden/releases.ts";
import { ProcessCluster } from "../../support/process-cluster.ts";

const JOBS = 400;
const released = releasedSdk("1.1.0");

test("queues of the current SDK and of 1.1.0 remember more ids than one lease may hold", {
  timeout: 180_000,
}, async () => {
  await using deployment = await ProcessCluster.start({
    kind: "conclave",
    flags: ["--max-request-keys=100"],
  });
  const options = { timeout: "120s" } as const;
  await using observer = await current.connect(deployment.endpoints, options);
  for (const [name, sdk] of [
    ["current", current],
    ["released", released.sdk],
  ] as const) {
    await using client = await sdk.connect(deployment.endpoints, options);
    const queue = client.queue<number>(name, { keep: "1h" });
    await Promise.all(Array.from({ length: JOBS }, (_, job) => queue.add(job, { id: `${job}` })));
    {
      await using _ = queue.work(() => {}, { concurrency: 16 });
      await expect
        .poll(
          async () => {
            const { items } = await observer.kv.getAll(`conclave.queue/${name}/id/`);
            return items.filter(({ leaseId }) => leaseId !== 0n).length;
          },
          { timeout: 120_000 },
        )
        .toBe(JOBS);
    }
    expect(await queue.add(0, { id: "0" })).toBe(false);
  }
  expect(await observer.queue("current").delete()).toBe(true);
  expect((await observer.kv.getAll("conclave.queue/current/")).count).toBe(0);
});
