// @module-tag kv
// @module-tag needs/node

import { once } from "node:events";
import { connect } from "node:http2";
import { type AddressInfo, createServer } from "node:net";
import { text } from "node:stream/consumers";
import { Status } from "@conclave/base";
import {
  AlarmAction,
  AlarmType,
  Cluster,
  Health,
  KV,
  Lease,
  Maintenance,
  ServingStatus,
  type TxnRequestInit,
  Watch,
} from "@conclave/wire";
import * as EtcdErrors from "@conclave/wire/etcd-errors";
import { expect, onTestFinished, test } from "vitest";
import { bytes, runningMember } from "../testing/running-member.ts";

test("with a suspect state, keys and leases are neither served nor changed, but the member's status is served", async () => {
  const { call } = await runningMember();
  await call(Lease.LeaseGrant, { TTL: 60, ID: 1n });
  const doubt = { memberID: 0n, alarm: AlarmType.CORRUPT };
  await call(Maintenance.Alarm, { action: AlarmAction.ACTIVATE, ...doubt });
  const refused = { code: Status.DATA_LOSS, message: EtcdErrors.corrupt.message };
  const asked = [
    () => call(KV.Range, { key: bytes("a") }),
    () => call(KV.Put, { key: bytes("a") }),
    () => call(Lease.LeaseGrant, { TTL: 60, ID: 2n }),
    () => call(Lease.LeaseRevoke, { ID: 1n }),
    () => call(Lease.LeaseTimeToLive, { ID: 1n }),
    () => call(Lease.LeaseLeases, {}),
  ];
  for (const ask of asked) await expect(ask()).rejects.toMatchObject(refused);
  expect((await call(Cluster.MemberList, {})).members).toHaveLength(1);
  expect((await call(Maintenance.Status, {})).errors).toHaveLength(1);
  await call(Maintenance.Alarm, { action: AlarmAction.DEACTIVATE, ...doubt });
  const { leases } = await call(Lease.LeaseLeases, {});
  expect(leases.map(({ ID }) => ID)).toEqual([1n]);
});

test("the gRPC health check reports SERVING without a leader, because local reads work", async () => {
  const silent = createServer((socket) => socket.destroy());
  silent.listen(0, "127.0.0.1");
  await once(silent, "listening");
  onTestFinished(() => void silent.close());
  const { port } = silent.address() as AddressInfo;
  // Both names lead to the listener of this test.
  const [own, other] = [`http://localhost:${port}`, `http://127.0.0.1:${port}`];
  const { call } = await runningMember({
    name: "a",
    quotaBackendBytes: -1,
    initialAdvertisePeerUrls: [own],
    initialCluster: `a=${own},b=${other}`,
  });
  expect(await call(Health.Check, {})).toMatchObject({ status: ServingStatus.SERVING });
  const { errors, dbSizeQuota } = await call(Maintenance.Status, {});
  expect(errors[0]).toBe(EtcdErrors.noLeader.message);
  expect(dbSizeQuota).toBe(-1);
});

test("health checks are answered over HTTP/2 as over HTTP/1.1", async () => {
  const { server } = await runningMember();
  const [url = ""] = server.clientUrls;
  const session = connect(url);
  onTestFinished(() => session.destroy());
  for (const path of ["/health", "/livez?verbose", "/readyz", "/version", "/nothing"]) {
    const request = session.request({ ":path": path });
    // Node 26 discards a complete response that is not being read.
    const [[headers], body] = await Promise.all([once(request, "response"), text(request)]);
    const expected = await fetch(url + path);
    expect(headers[":status"]).toBe(expected.status);
    expect(headers["content-type"]).toBe(expected.headers.get("content-type"));
    expect(body).toBe(await expected.text());
  }
  const metrics = await text(session.request({ ":path": "/metrics" }));
  expect(metrics).toContain("# TYPE");
  const [refused] = await once(
    session.request({ ":path": "/health", ":method": "HEAD" }),
    "response",
  );
  expect(refused[":status"]).toBe(405);
});

test("nested transactions are executed at any depth that clients use", async () => {
  const { call } = await runningMember();
  let txn: TxnRequestInit = { success: [{ requestPut: { key: bytes("deep") } }] };
  for (let depth = 1; depth < 100; depth += 1) txn = { success: [{ requestTxn: txn }] };
  expect((await call(KV.Txn, txn)).succeeded).toBe(true);
  expect((await call(KV.Range, { key: bytes("deep") })).count).toBe(1);
});

test("a watch keeps the 64-bit ID that its client chose, and the other watches on its stream continue", async () => {
  const { channel, call } = await runningMember();
  const heard: string[] = [];
  const stream = channel.stream(
    Watch.Watch.path,
    {},
    {
      onMessage: (message) => heard.push(Buffer.from(message).toString("hex")),
      onEnd: ({ message }) => heard.push(message),
    },
  );
  const id = "8180808080808010"; // 2^53 + 1
  const created = `38${id}`;
  stream.send(Buffer.from(`0a0c0a016b${created}`, "hex")); // create, of the key "k"
  await expect.poll(() => heard).toHaveLength(1);
  await call(KV.Put, { key: bytes("k") });
  await expect.poll(() => heard).toHaveLength(2);
  stream.send(Buffer.from(`120908${id}`, "hex")); // cancel
  await expect.poll(() => heard).toHaveLength(3);
  for (const response of heard) expect(response).toContain(`10${id}`);
  stream.send(Buffer.from("0a030a016b", "hex"));
  await expect.poll(() => heard).toHaveLength(4);
});
