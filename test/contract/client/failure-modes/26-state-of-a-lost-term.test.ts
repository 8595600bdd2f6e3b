// @module-tag elections
// @module-tag needs/node
// @module-tag needs/servers

import { expect, test } from "vitest";
import { clientsOf } from "../../../support/client-support.ts";
import { describeEachServer } from "../../../support/each-server.ts";
import { eventually } from "../../../support/eventually.ts";

describeEachServer(
  "failure mode 26, state that is used after its term was lost",
  (server) => {
    const clients = clientsOf(server);

    test("a term's resources end with the term, even while its body still runs, and new ones are rejected", async () => {
      const [client, administrator] = [await clients.connect(), await clients.connect()];
      const term = await client.election("boss").campaign();
      const scope = await term.scope();
      const cache = scope.adopt(new Map([["price", 7]]), (entries) => entries.clear());
      await administrator.kv.delete(term.key);
      await eventually(() => expect(cache.size).toBe(0));
      expect(() => scope.defer(() => {})).toThrow(ReferenceError);
    });
  },
  { sizes: [1] },
);
