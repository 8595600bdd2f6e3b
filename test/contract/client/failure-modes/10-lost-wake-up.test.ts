// @module-tag locks
// @module-tag needs/node
// @module-tag needs/servers
// @module-tag repeat/no-shortcuts

import { expect, test } from "vitest";
import { clientsOf } from "../../../support/client-support.ts";
import { describeEachServer } from "../../../support/each-server.ts";
import { eventually } from "../../../support/eventually.ts";
import { HeldCaller } from "./held-caller.ts";

const TXN = "/etcdserverpb.KV/Txn";

describeEachServer(
  "failure mode 10, the wake-up that is lost between read and watch",
  (server) => {
    const clients = clientsOf(server);

    // A waiter near the front watches the whole queue, and one further back the key before it.
    test.each([1, 5])(
      "%i predecessors that leave after a waiter's read, and before its watch, still wake it",
      async (count) => {
        const holder = await clients.connect();
        const { client, caller } = await clients.connectThrough(
          (channel) => new HeldCaller(channel),
        );
        const locks = await Promise.all(
          Array.from({ length: count }, () => holder.locks.acquire("job", { mode: "shared" })),
        );
        await client.session.open();
        caller.hold("answers", TXN); // The transaction that creates the entry also reads the queue.
        // At the end of a `timeout`, the last attempt would grant the lock without a wake-up.
        const waiting = client.locks.acquire("job", { signal: AbortSignal.timeout(10_000) });
        await eventually(() => expect(caller.heldCount).toBe(1));
        await Promise.all(locks.map((lock) => lock.release()));
        caller.letGo();
        await (await waiting).release();
      },
    );
  },
  { sizes: [1] },
);
