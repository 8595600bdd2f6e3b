// @module-tag network
// @module-tag compatibility
// @module-tag needs/node

import { Status } from "@conclave/base";
import { Auth, KV, Watch } from "@conclave/wire";
import * as EtcdErrors from "@conclave/wire/etcd-errors";
import { expect, test } from "vitest";
import { connect } from "./connect.ts";
import { LoopbackServer, streamHandler } from "./testing/loopback-server.ts";

const DENIED = "rpc error: code = PermissionDenied desc = etcdserver: permission denied";

// `isWatchPermitted` in etcdserver/api/v3rpc/watch.go of 3.4.0 to 3.4.21.
test("a watch that an old etcd denies for an expired token is retried with a new token", async () => {
  await using server = new LoopbackServer();
  let issued = 0;
  let denied = 0;
  const isValid = (metadata: { get(name: string): string | undefined }) =>
    metadata.get("token") === "token.2";
  server.rpc.unary(Auth.Authenticate.path, (call) => {
    issued += 1;
    call.reply(Auth.Authenticate.response.encode({ token: `token.${issued}` }));
  });
  server.rpc.stream(Watch.Watch.path, (stream) =>
    streamHandler({
      onMessage: (message) => {
        const { createRequest } = Watch.Watch.request.decode(message);
        if (createRequest === null) return;
        const { watchId } = createRequest;
        const answer = { created: true, watchId, header: { revision: 5 } };
        const isPermitted = isValid(stream.metadata);
        if (!isPermitted) denied += 1;
        const cancelReason = isPermitted ? "" : DENIED;
        const response = { ...answer, canceled: !isPermitted, cancelReason };
        stream.send(Watch.Watch.response.encode(response));
      },
    }),
  );
  const auth = { username: "alice", password: "open-sesame" };
  await using client = await connect(await server.start(), { auth });
  server.onRange = (call) => {
    if (isValid(call.metadata)) call.reply(KV.Range.response.encode({}));
    else call.fail(Status.UNAUTHENTICATED, EtcdErrors.invalidAuthToken.message);
  };
  await using watch = client.watch("a");
  expect(await watch.started()).toBe(5);
  expect(denied).toBe(1);
});
