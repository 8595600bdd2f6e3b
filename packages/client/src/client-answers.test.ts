// @module-tag network
// @module-tag needs/node

import { KV } from "@conclave/wire";
import { expect, test } from "vitest";
import { connect } from "./connect.ts";
import { grpcTransport } from "./integrations/grpc-js/index.ts";
import { LoopbackServer } from "./testing/loopback-server.ts";

test("a deletion whose response is too large for the client has an unknown outcome", async () => {
  await using server = new LoopbackServer();
  const prevKvs = [{ value: new Uint8Array(5_000) }];
  server.rpc.unary(KV.DeleteRange.path, (call) =>
    call.reply(KV.DeleteRange.response.encode({ deleted: 1, prevKvs })),
  );
  const transport = grpcTransport({ channelOptions: { "grpc.max_receive_message_length": 1_000 } });
  await using client = await connect(await server.start(), { transport });
  await expect(client.kv.deleteAll({ key: "a" }, { previous: true })).rejects.toMatchObject({
    code: "TOO_LARGE",
    outcome: "unknown",
  });
});

test.each([
  { what: "the whole timeout", endpoints: 1, part: 1 },
  { what: "half the timeout", endpoints: 2, part: 1 / 2 },
])("an attempt of a read gets $what with $endpoints endpoint(s)", async (row) => {
  await using server = new LoopbackServer();
  const endpoint = await server.start();
  const endpoints = [endpoint, `http://${endpoint}`].slice(0, row.endpoints);
  await using client = await connect(endpoints, { timeout: "100s" });
  let leftMs = 0;
  server.onRange = (call) => {
    leftMs = call.deadlineMs - performance.now();
    call.reply(KV.Range.response.encode({}));
  };
  await client.kv.get("a");
  expect(Math.round(leftMs / 50_000) / 2).toBe(row.part);
});
