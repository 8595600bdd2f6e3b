// @module-tag console
// @module-tag barriers
// @module-tag needs/processes

import { connect, op } from "@conclave/client";
import { expect, test, vi } from "vitest";
import { startConsole } from "../../../../test/support/open-console.ts";
import { NAMES_MAX } from "./feed/name-feed.ts";
import { OLDER_NAMES_MAX } from "./views/barriers.ts";

vi.setConfig({ testTimeout: 120_000 });

test("the list follows barriers and latches, and leaves out keys that only resemble them", async () => {
  const { server, client: root, read } = await startConsole();
  await using client = await connect(server.clientUrls, { namespace: "app/" });
  await client.barrier("gate").hold({ session: "shared" });
  await client.latch("warm", { count: 2 }).countDown({ by: "prices" });
  await root.kv.put("trace", "0123456789abcdef");
  await root.kv.put("stock", '{"count":3,"left":1,"by":[],"sku":7}');
  await root.election("vote").campaign({ value: '{"parties":3}' });
  expect((await read("barriers")).total).toBe(2);
  const barrier = client.barrier("load", { parties: 2 });
  const waiting = barrier.arriveAndWait();
  expect((await read("barriers", {}, ({ total }) => total === 3)).rows).toMatchObject([
    { name: "app/gate", kind: "held", holder: { pid: process.pid } },
    { name: "app/load", kind: "cyclic", arrived: 1, expected: 2, generation: 1 },
    { name: "app/warm", kind: "latch", arrived: 1, expected: 2 },
  ]);
  expect((await read("queues")).total).toBe(0);
  expect((await read("barriers", { prefix: "trace" })).rows).toMatchObject([{ kind: "key" }]);
  await Promise.all([waiting, barrier.arriveAndWait(), client.latch("warm").countDown()]);
  await client.barrier("gate").release();
  await read("barriers", {}, ({ total }) => total === 0);
});

test("a user sees only the barriers, locks and leases whose keys it may read", async () => {
  const { client, read, signInToRead } = await startConsole();
  for (const team of ["shop", "bank"]) {
    await client.barrier(`${team}/gate`).hold();
    await client.latch(`${team}/warm`, { count: 2 }).countDown({ by: "prices" });
    await client.barrier(`${team}/load`, { parties: 1 }).enter();
    await client.locks.tryFor(`${team}/order`, "1m");
  }
  await client.leases.grant("1m");
  await signInToRead("shop/");
  const { rows } = await read("barriers");
  expect(rows.map(({ name }) => name)).toEqual(["shop/gate", "shop/load", "shop/warm"]);
  for (const name of ["bank/gate", "bank/load", "bank/warm"]) {
    expect(await read("barrier", { name })).toMatchObject({ barriers: [], total: 0 });
    expect((await read("barriers", { prefix: name })).total).toBe(0);
  }
  expect((await read("leases")).rows).toMatchObject([
    { examples: [expect.stringContaining("shop/order")] },
  ]);
  expect((await read("queue", { name: "bank/order" })).isReadable).toBe(false);
  expect((await read("queue", { name: "shop/free" })).isReadable).toBe(true);
});

test("a user sees the leases without keys that count against its own limit", async () => {
  const { server, client, read, signInToRead } = await startConsole();
  await client.users.add("other", "password");
  await signInToRead("shop/");
  const as = (username: string) =>
    connect(server.clientUrls, { auth: { username, password: "password" } });
  await using root = await as("root");
  await using viewer = await as("viewer");
  await using other = await as("other");
  for (const name of ["viewer", "other"]) await root.users.setLimits(name, { leases: 5 });
  await other.leases.grant("5m");
  await viewer.leases.grant("10m");
  expect((await read("leases")).rows).toMatchObject([{ lease: { granted: 600 } }]);
});

test("the names of a latch are listed up to a limit, and its count stays exact", async () => {
  const { server, read } = await startConsole();
  await using client = await connect(server.clientUrls, { namespace: "app/" });
  const length = OLDER_NAMES_MAX + 200;
  const latch = client.latch("warm", { count: length + 1 });
  for (let from = 0; from < length; from += 40) {
    await Promise.all(
      Array.from({ length: 40 }, (_, at) => latch.countDown({ by: `p${from + at}` })),
    );
  }
  const view = await read("barrier", { name: "app/warm" });
  expect(view).toMatchObject({ barriers: [{ arrived: length }], total: OLDER_NAMES_MAX + 100 });
  expect((await read("barrier", { name: "app/warm", q: "p1234" })).total).toBe(1);
});

test("a list beyond the limit says that it is incomplete", async () => {
  const { client, read } = await startConsole();
  const put = (at: number) => op.put(`latch/${at}`, '{"count":2,"left":1,"by":[]}');
  for (let from = 0; from <= NAMES_MAX; from += 100) {
    await client
      .txn()
      .then(...Array.from({ length: 100 }, (_, at) => put(from + at)))
      .commit();
  }
  expect(await read("barriers")).toMatchObject({ state: "cut", total: NAMES_MAX });
});
