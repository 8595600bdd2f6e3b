// @module-tag network
// @module-tag needs/processes

import { connect } from "@conclave/client";
import { KV } from "@conclave/wire";
import { describe, expect, test } from "vitest";
import { ALLOWED_PREFIX, AuthServer, PASSWORD, USER } from "../../support/auth-server.ts";
import { eventually } from "../../support/eventually.ts";
import { conclaveServer, etcdServer, missingOf } from "../../support/tools.ts";

describe.each([
  ["conclave", missingOf([conclaveServer])],
  ["etcd", missingOf([etcdServer])],
] as const)("on %s%s", (kind, missing) => {
  test.skipIf(missing !== "")(
    "the writes of an ordinary user go to the leader, and then to its successor",
    async () => {
      await using server = await AuthServer.start(kind, { tokens: "simple", members: 3 });
      const auth = { username: USER, password: PASSWORD };
      await using client = await connect(server.endpoints, { auth });
      const key = Buffer.from(`${ALLOWED_PREFIX}key`);
      const expectWritesAtLeader = async () => {
        const { leaderId } = await client.admin.status();
        for (let count = 0; count < 4; count += 1) {
          const { header } = await client.context.transport.call(KV.Put, { key }, "idempotent");
          expect(header?.memberId).toBe(leaderId);
        }
      };
      await eventually(expectWritesAtLeader, 40_000);
      for (const member of server.deployment.members) {
        await using direct = await connect(member.endpoint, { auth });
        const { id, leaderId } = await direct.admin.status();
        if (id !== leaderId) continue;
        await member.kill();
        break;
      }
      await eventually(expectWritesAtLeader, 40_000);
    },
    180_000,
  );
});
