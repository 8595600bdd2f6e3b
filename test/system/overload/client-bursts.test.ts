// @module-tag limits
// @module-tag needs/cores

/** One client starts more requests at once than can wait for a connection, with each transport. */
import { type Client, createClient } from "@conclave/client";
import { grpcTransport } from "@conclave/client/grpc-js";
import { describe, expect, test } from "vitest";
import { ProcessCluster } from "../../support/process-cluster.ts";
import { isFull } from "./sizes.ts";

const CALLS = isFull ? 200_000 : 12_000;
const LARGE_CALLS = isFull ? 600 : 40;
const MEGABYTE = Buffer.alloc(1_000_000);

const BURSTS: readonly {
  readonly count: number;
  start(client: Client, at: number): Promise<unknown>;
}[] = [
  { count: CALLS, start: (client, at) => client.kv.get(`key-${at}`) },
  { count: LARGE_CALLS, start: (client) => client.kv.put("large", MEGABYTE) },
  {
    count: CALLS,
    start: (client, at) => client.locks.request(`order-${at}`, () => {}),
  },
];

describe.each([
  { name: "the built-in transport", options: {} },
  { name: "grpc-js", options: { transport: grpcTransport() } },
])("with $name", ({ options }) => {
  test("every request of a burst succeeds, and a release passes them", {
    timeout: 900_000,
  }, async () => {
    await using deployment = await ProcessCluster.start({ kind: "conclave" });
    // The limits are long, because the test must not depend on the speed of the machine.
    const limits = { timeout: "10m", session: { ttl: "10m" } } as const;
    await using client = createClient(deployment.endpoints, { ...options, ...limits });
    for (const { count, start } of BURSTS) {
      // The first burst begins before the client has a connection.
      await Promise.all(Array.from({ length: count }, (_, at) => start(client, at)));
    }
    const lock = await client.locks.acquire("billing");
    let answered = 0;
    const put = () => client.kv.put("key", "value").then(() => (answered += 1));
    const burst = Promise.all(Array.from({ length: CALLS }, put));
    await lock.release();
    const answeredBefore = answered;
    await burst;
    expect(answeredBefore).toBeLessThan(CALLS / 2);
  });
});
