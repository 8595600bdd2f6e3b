// @module-tag leases
// @module-tag needs/node

import { Status } from "@conclave/base";
import { Lease } from "@conclave/wire";
import { expect, test } from "vitest";
import { connect } from "../../connect.ts";
import { LoopbackServer, streamHandler } from "../../testing/loopback-server.ts";

// etcd 3.5.13 and later: a leader that cannot confirm its leadership (`LeaseRenew` in etcdserver/v3_server.go).
test("a single renewal is retried until a leader responds", async () => {
  await using server = new LoopbackServer();
  let asked = 0;
  server.rpc.stream(Lease.LeaseKeepAlive.path, (stream) =>
    streamHandler({
      onMessage: () => {
        asked += 1;
        if (asked < 4) stream.end(Status.UNKNOWN, "not a primary lessor");
        else stream.send(Lease.LeaseKeepAlive.response.encode({ ID: 7n, TTL: 10 }));
      },
    }),
  );
  await using client = await connect(await server.start());
  expect(await client.leases.keepAliveOnce(7n)).toBe(10_000);
  expect(asked).toBe(4);
});
