// @module-tag leases
// @module-tag network
// @module-tag needs/node

import { expect, test } from "vitest";
import { connect } from "./connect.ts";
import type { Session } from "./etcd/session/session.ts";
import { TokenServer } from "./testing/token-server.ts";

const auth = { username: "alice", password: "open-sesame" };

/** @throws SessionLostError */
async function untilRenewed(server: TokenServer, times: number, session: Session): Promise<void> {
  const wanted = server.renewals + times;
  while (server.renewals < wanted) {
    await new Promise((resolve) => setTimeout(resolve, 10));
    session.assert();
  }
}

test.concurrent.each(["main", "worker"] as const)(
  "if renewals need a token, a session renewed by the %s thread stays alive and fetches one new token",
  async (keepalive) => {
    await using server = new TokenServer();
    const session = { ttl: "7s", margin: "1s", keepalive } as const;
    await using client = await connect(await server.start(), { auth, session });
    await client.session.open();
    await untilRenewed(server, 1, client.session);
    server.forgetTokens();
    await untilRenewed(server, 1, client.session);
    expect(client.session.state).toBe("held");
    expect(server.signIns).toBe(2);
  },
);
