import { once } from "node:events";
import { constants, createServer, type ServerHttp2Stream } from "node:http2";
import type { AddressInfo } from "node:net";
import { KV } from "@conclave/wire";
import { expect, test } from "vitest";
import { connect } from "./connect.ts";
import { grpcTransport } from "./grpc-js/index.ts";

const MESSAGE_PREFIX = Buffer.alloc(5);

function answerEmpty(stream: ServerHttp2Stream): void {
  stream.respond({ "content-type": "application/grpc" }, { waitForTrailers: true });
  stream.on("wantTrailers", () => stream.sendTrailers({ "grpc-status": "0" }));
  stream.end(MESSAGE_PREFIX);
}

test.each([
  ["the SDK's transport", {}],
  ["grpc-js", { transport: grpcTransport() }],
] as const)("a write whose stream is refused is sent again, over %s", async (_, options) => {
  const server = createServer();
  let refusals = 0;
  server.on("stream", (stream, { ":path": path }) => {
    stream.on("error", () => {});
    stream.resume();
    if (path === KV.Put.path && refusals < 3) {
      refusals += 1;
      stream.close(constants.NGHTTP2_REFUSED_STREAM);
    } else answerEmpty(stream);
  });
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  const endpoint = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  try {
    await using client = await connect(endpoint, options);
    await client.kv.put("a", "1");
    expect(refusals).toBe(3);
  } finally {
    server.close();
  }
});
