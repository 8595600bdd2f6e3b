// @module-tag network
// @module-tag needs/servers

import type { ConclaveError, ConnectOptions } from "@conclave/client";
import { grpcTransport } from "@conclave/client/grpc-js";
import { expect, test } from "vitest";
import { clientsOf } from "../../support/client-support.ts";
import { describeEachServer } from "../../support/each-server.ts";
import { eventually } from "../../support/eventually.ts";

const TRANSPORTS: Record<string, ConnectOptions> = {
  "our transport": {},
  "grpc-js": { transport: grpcTransport() },
};
/** Each request is a race between the timers of the client and the server. */
const REQUESTS = 20;

const codeOf = (call: Promise<unknown>): Promise<string> =>
  call.then(
    () => "OK",
    (error: ConclaveError) => error.code,
  );

// etcd 3.5.30 resets the stream of a request at its deadline.
describeEachServer(
  "requests that reach their deadline on the server",
  (server) => {
    const clients = clientsOf(server);

    test.each(Object.entries(TRANSPORTS))(
      "count as an outage, which the wait for a lock outlasts (%s)",
      async (_name, transport) => {
        const leader = await server.deployment.leader();
        const followers = server.deployment.othersThan(leader);
        const options = { ...transport, timeout: "500ms", session: { ttl: "60s" } } as const;
        const client = await eventually(() => clients.connectTo([leader.endpoint], options));
        await client.locks.request("opens the session", () => {});
        const waits: Promise<string>[] = [];
        for (const follower of followers) await follower.signal("SIGSTOP");
        try {
          for (let nth = 0; nth < REQUESTS; nth += 1) {
            waits.push(codeOf(client.locks.acquire(`lock${nth}`)));
            const code = await codeOf(client.kv.put("key", "value", { timeout: "100ms" }));
            expect(code).not.toBe("CANCELLED");
          }
        } finally {
          for (const follower of followers) await follower.signal("SIGCONT");
        }
        expect(new Set(await Promise.all(waits))).toEqual(new Set(["OK"]));
      },
    );
  },
  { kinds: ["etcd"], sizes: [3] },
);
