// @module-tag kv
// @module-tag needs/node

import { KV } from "@conclave/wire";
import { expect, test } from "vitest";
import { connect } from "../../../connect.ts";
import { LoopbackServer } from "../../../testing/loopback-server.ts";

test("a transaction splits its reads to fit the server's limit of operations", async () => {
  await using server = new LoopbackServer();
  const sizes: number[] = [];
  server.rpc.unary(KV.Txn.path, (call, message) => {
    const { success } = KV.Txn.request.decode(message);
    sizes.push(success.length);
    const responses = success.map(() => ({ responseRange: {} }));
    const answer = { header: { revision: 5 }, succeeded: true, responses };
    call.reply(KV.Txn.response.encode(answer));
  });
  await using client = await connect(await server.start());
  const keys = Array.from({ length: 120 }, (_, index) => `k/${index}`);
  const read = await client.transact((tx) => tx.get(keys), { opsMax: 50 });
  expect(read).toHaveLength(120);
  expect(sizes).toEqual([50, 50, 20]);
});
