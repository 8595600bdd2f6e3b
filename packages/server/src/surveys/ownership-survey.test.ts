// @module-tag http
// @module-tag monitoring
// @module-tag needs/node

import { connect } from "@conclave/client";
import { expect, test } from "vitest";
import { startServer } from "../lifecycle/server.ts";

test("holders and waiters from any client are counted by their claims, as are leases that missed a renewal", async () => {
  await using server = await startServer({
    dataDirectory: { inMemory: true },
    listenClientUrls: ["http://127.0.0.1:0"],
    listenPeerUrls: ["http://127.0.0.1:0"],
  });
  const [url = ""] = server.clientUrls;
  await using client = await connect(url);
  await using _alone = await client.locks.acquire("alone");
  await using _reader = await client.locks.acquire("book", { mode: "shared" });
  await using _other = await client.locks.acquire("book", { mode: "shared" });
  const writer = client.locks.acquire("book");
  // Entries as etcdctl and the Go client create them, and a key that is not an entry.
  for (const _ of ["holder", "waiter"]) {
    const { leaseId } = await client.leases.grant("60s");
    await client.kv.put(`etcdctl/${leaseId.toString(16)}`, "", { leaseId });
    await client.kv.put("services/api/10.0.0.1", "", { leaseId });
  }
  const metric = async (name: string) => {
    const text = await (await fetch(`${url}/metrics`)).text();
    return Number(new RegExp(`^${name} (.*)$`, "m").exec(text)?.[1]);
  };
  await expect.poll(() => metric("conclave_locks_waiting")).toBe(2);
  expect(await metric("conclave_locks_held")).toBe(4);
  expect(await metric("conclave_lock_queue_waiting_max")).toBe(1);
  expect(await metric("conclave_leases_near_end")).toBe(0);
  await _reader.release();
  await _other.release();
  await (await writer).release();
  await expect.poll(() => metric("conclave_locks_held")).toBe(2);
});
