// @module-tag network
// @module-tag needs/node

import { once } from "node:events";
import { type AddressInfo, createServer, connect as dial, type Socket } from "node:net";
import { KV } from "@conclave/wire";
import { expect, test, vi } from "vitest";
import { connect } from "./connect.ts";
import { grpcTransport } from "./integrations/grpc-js/index.ts";
import { LoopbackServer } from "./testing/loopback-server.ts";

/** A relay whose connections can be dropped without notifying either end, as firewalls do. */
async function relayTo(endpoint: string) {
  const port = Number(endpoint.split(":")[1]);
  const pairs: Socket[][] = [];
  const relay = createServer((client) => {
    const server = dial(port, "127.0.0.1");
    for (const socket of [client, server]) socket.on("error", () => {});
    client.pipe(server);
    server.pipe(client);
    pairs.push([client, server]);
  });
  relay.listen(0, "127.0.0.1");
  await once(relay, "listening");
  return {
    endpoint: `127.0.0.1:${(relay.address() as AddressInfo).port}`,
    drop() {
      for (const [client, server] of pairs) {
        client!.unpipe();
        server!.unpipe();
        client!.resume();
      }
    },
    [Symbol.dispose]() {
      relay.close();
      for (const socket of pairs.flat()) socket.destroy();
    },
  };
}

test.each([
  ["the SDK's transport", {}],
  ["grpc-js", { transport: grpcTransport() }],
] as const)(
  "the first write after a long idle period uses a live connection, over %s",
  async (_, options) => {
    await using server = new LoopbackServer();
    let puts = 0;
    server.rpc.unary(KV.Put.path, (call) => {
      puts += 1;
      call.reply(KV.Put.response.encode({}));
    });
    using relay = await relayTo(await server.start());
    await using client = await connect(relay.endpoint, { ...options, timeout: "15s" });
    await client.kv.put("a", "1");
    relay.drop();
    const now = performance.now.bind(performance);
    const later = vi.spyOn(performance, "now").mockImplementation(() => now() + 60_000);
    try {
      await client.kv.put("a", "2");
      expect(puts).toBe(2);
    } finally {
      later.mockRestore();
    }
  },
);
