// @module-tag limits
// @module-tag needs/processes

import { join } from "node:path";
import { KV, Lease, Maintenance } from "@conclave/wire";
import { expect, onTestFinished, test } from "vitest";
import { freePorts } from "../../../../test/support/free-ports.ts";
import { temporaryDirectory } from "../storage/testing/directory-run.ts";
import { blockPool } from "../testing/blocked-pool.ts";
import { bytes, clientOf, IN_MEMORY, text } from "../testing/running-member.ts";
import { startServer } from "./server.ts";

test("embedded members commit, read, renew and elect while the application blocks Node's thread pool", async () => {
  const directory = await temporaryDirectory();
  const peerUrls = (await freePorts(3)).map((port) => `http://127.0.0.1:${port}`);
  const servers = await Promise.all(
    peerUrls.map((url, at) =>
      startServer({
        name: `m${at}`,
        dataDirectory: join(directory, `m${at}`),
        initialCluster: peerUrls.map((each, nth) => `m${nth}=${each}`).join(),
        listenPeerUrls: [url],
        listenClientUrls: ["http://127.0.0.1:0"],
      }),
    ),
  );
  onTestFinished(async () => void (await Promise.all(servers.map((server) => server.close()))));
  await Promise.all(servers.map((server) => server.ready));
  const calls = servers.map((server) => clientOf(server).call);
  const statuses = await Promise.all(calls.map((call) => call(Maintenance.Status, {})));
  const leader = statuses.findIndex(({ header, leader }) => header?.memberId === leader);

  await using _ = blockPool(directory);
  const targetID = statuses[(leader + 1) % 3]!.header!.memberId;
  await calls[leader]!(Maintenance.MoveLeader, { targetID });
  for (const [at, call] of calls.entries()) {
    const { ID } = await call(Lease.LeaseGrant, { TTL: 60 });
    await call(KV.Put, { key: bytes("key"), value: bytes(`${at}`), lease: ID });
    expect((await call(Lease.LeaseKeepAlive, { ID })).TTL).toBe(60);
    expect(text((await call(KV.Range, { key: bytes("key") })).kvs[0]!.value)).toBe(`${at}`);
  }
}, 120_000);

test("an embedded member commits during a large compaction while the pool is blocked", async () => {
  const directory = await temporaryDirectory();
  const server = await startServer({ ...IN_MEMORY, dataDirectory: join(directory, "member") });
  onTestFinished(() => server.close());
  await server.ready;
  const { call } = clientOf(server);
  // Deleting these 200,000 records takes more than the 16 MiB that may wait for LevelDB.
  const success = Array.from({ length: 125 }, (_, at) => ({ requestPut: { key: bytes(`${at}`) } }));
  for (let round = 0; round < 40; round += 1)
    await Promise.all(Array.from({ length: 40 }, () => call(KV.Txn, { success })));
  const { header } = await call(KV.Range, { key: bytes("0") });
  // This waits until the store has written everything.
  await call(Maintenance.HashKV, {}, { timeoutMs: 60_000 });

  await using _ = blockPool(directory);
  await call(KV.Compact, { revision: header!.revision });
  // The compaction can delete 500 records per turn of the event loop, and each put takes a turn.
  for (let put = 1; put <= 400; put += 1) {
    const response = await call(KV.Put, { key: bytes("key") });
    expect(response.header!.revision).toBe(header!.revision + put);
  }
}, 120_000);
