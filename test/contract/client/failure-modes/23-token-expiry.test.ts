// @module-tag auth
// @module-tag needs/node
// @module-tag slow
// @module-tag needs/servers

import { setTimeout as sleep } from "node:timers/promises";
import { connect, type Duration } from "@conclave/client";
import { afterAll, beforeAll, beforeEach, describe, expect, test } from "vitest";
import { ALLOWED_PREFIX, AuthServer, PASSWORD, USER } from "../../../support/auth-server.ts";
import { renewals } from "../../../support/client-support.ts";
import { serverKinds } from "../../../support/each-server.ts";
import { eventually } from "../../../support/eventually.ts";
import { conclaveServer, etcdServer, missingOf } from "../../../support/tools.ts";

const servers = serverKinds.map((kind) => {
  const missing = missingOf([kind === "etcd" ? etcdServer : conclaveServer]);
  return { kind, missing };
});
/** Signed tokens expire on a whole second, so they live up to one second less. */
const TOKEN_TTL_MS = 4_000;

describe.each(servers)(
  "failure mode 23, tokens of $kind that expire$missing",
  ({ kind, missing }) => {
    let server: AuthServer | undefined;
    beforeEach((context) => context.skip(missing !== ""));
    beforeAll(async () => {
      if (missing !== "") return;
      server = await AuthServer.start(kind, { tokens: "jwt", jwtTtl: `${TOKEN_TTL_MS}ms` });
    }, 60_000);
    afterAll(() => server?.[Symbol.asyncDispose]());

    async function signedIn(options: { readonly refresh?: Duration } = {}) {
      const seen = { signIns: 0 };
      const password = () => {
        seen.signIns += 1;
        return PASSWORD;
      };
      const auth = { username: USER, password, ...options };
      const client = await connect(server!.endpoints, {
        namespace: ALLOWED_PREFIX,
        auth,
        session: { ttl: "1h" },
      });
      return { client, seen };
    }

    test("a lock is renewed, watched and released across the expiry of its token", async () => {
      const { client, seen } = await signedIn();
      await using _ = client;
      const lock = await client.locks.acquire("job");
      const { revision } = await client.kv.put("first", "1");
      await using first = client.watch("first", { from: revision });
      await first.next();
      const { signIns } = seen;
      await sleep(TOKEN_TTL_MS + 100);
      // Refreshed, although no call was made.
      await eventually(() => expect(seen.signIns).toBeGreaterThan(signIns));
      client.session.renewNow();
      await renewals(client, 1);
      // Servers check a watch by the token that its stream was opened with.
      await using second = client.watch("first", { from: revision });
      expect((await second.next()).value?.text).toBe("1");
      lock.assert();
      expect(await lock.release()).toBe("released");
    });

    test("a watch that is opened after its token expired, and before the refresh, still works", async () => {
      const { client, seen } = await signedIn({ refresh: "1h" });
      await using _ = client;
      const { revision } = await client.kv.put("second", "1");
      await using first = client.watch("second", { from: revision });
      await first.next();
      await sleep(TOKEN_TTL_MS + 100);
      expect(seen.signIns).toBe(1);
      await using second = client.watch("second", { from: revision });
      expect((await second.next()).value?.text).toBe("1");
      // Conclave remembers the user of an open stream.
      expect(seen.signIns).toBe(kind === "etcd" ? 2 : 1);
    });

    test("a write whose token was just invalidated authenticates again and succeeds", async () => {
      const { client } = await signedIn();
      await using _ = client;
      await server!.changePassword(PASSWORD);
      await client.kv.put("k", "v");
    });
  },
);
