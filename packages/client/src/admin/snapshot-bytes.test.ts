// @module-tag backup
// @module-tag needs/node

import { Status } from "@conclave/base";
import { Maintenance } from "@conclave/wire";
import * as EtcdErrors from "@conclave/wire/etcd-errors";
import { expect, test } from "vitest";
import { connect } from "../connect.ts";
import { grpcTransport } from "../grpc-js/index.ts";
import { LoopbackServer, streamHandler } from "../testing/loopback-server.ts";

const transports = [
  ["the SDK's transport", {}],
  ["grpc-js", { transport: grpcTransport() }],
] as const;

// grpc-go waits for the end of the request before it calls a method that takes one message
// (google.golang.org/grpc, `RecvMsg` in stream.go).
test.each(transports)(
  "a snapshot arrives from a server that waits for the end of the request, over %s",
  async (_, options) => {
    await using server = new LoopbackServer();
    server.rpc.stream(Maintenance.Snapshot.path, (stream) =>
      streamHandler({
        onHalfClose: () => {
          stream.send(Maintenance.Snapshot.response.encode({ blob: Buffer.from("store") }));
          stream.end(Status.OK);
        },
      }),
    );
    await using client = await connect(await server.start(), options);
    const signal = AbortSignal.timeout(30_000);
    const chunks: Uint8Array[] = [];
    for await (const chunk of await client.admin.snapshot({ signal })) chunks.push(chunk);
    expect(Buffer.concat(chunks).toString()).toBe("store");
  },
);

test("a snapshot does not require a leader", async () => {
  await using server = new LoopbackServer();
  let needsLeader: string | undefined;
  server.rpc.stream(Maintenance.Snapshot.path, (stream) => {
    needsLeader = stream.metadata.get("hasleader");
    stream.end(Status.OK);
    return streamHandler({});
  });
  await using client = await connect(await server.start());
  for await (const _ of await client.admin.snapshot());
  expect(needsLeader).toBeUndefined();
});

test("a snapshot whose token expired is retried with a new token", async () => {
  await using server = new LoopbackServer();
  server.rpc.stream(Maintenance.Snapshot.path, (stream) => {
    if (stream.metadata.get("token") === "2") stream.end(Status.OK);
    else stream.end(Status.UNAUTHENTICATED, EtcdErrors.invalidAuthToken.message);
    return streamHandler({});
  });
  let tokens = 0;
  const token = () => `${++tokens}`;
  await using client = await connect(await server.start(), { auth: { token } });
  for await (const _ of await client.admin.snapshot());
  expect(tokens).toBe(2);
});
