// @module-tag docs
// @module-tag locks
// @module-tag needs/node
// @module-tag needs/servers

import { once } from "node:events";
import type { AddressInfo } from "node:net";
import type { Express } from "express";
import { expect, test } from "vitest";
import { clientsOf } from "../support/client-support.ts";
import { describeEachServer } from "../support/each-server.ts";
import { programOf } from "./guide-program.ts";

describeEachServer("the locked route of Express", (server) => {
  const clients = clientsOf(server);

  test("loses none of several concurrent updates", async () => {
    const create = await programOf<Express>(
      "with-your-framework.md",
      "withAccountLock",
      (source) => `${source.replace('"5s"', '"10m"')}return app;`,
    );
    const client = await clients.connect();
    await using http = (await create(client, {})).listen(0, "127.0.0.1");
    await once(http, "listening");
    const url = `http://127.0.0.1:${(http.address() as AddressInfo).port}/accounts/ada/deposit`;
    const deposit = async () => (await fetch(url, { method: "POST" })).text();
    await Promise.all(Array.from({ length: 8 }, deposit));
    expect((await client.kv.get("balance/ada"))?.text).toBe("8");
  });
});
