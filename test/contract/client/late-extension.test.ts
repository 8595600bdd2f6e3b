// @module-tag locks
// @module-tag adapters
// @module-tag needs/node
// @module-tag needs/servers

import { Redlock } from "@conclave/client/redlock";
import { expect, test } from "vitest";
import { FaultyCaller } from "../../../packages/client/src/testing/faulty-caller.ts";
import { clientsOf } from "../../support/client-support.ts";
import { describeEachServer } from "../../support/each-server.ts";

/** Can keep back the response to the write that follows the grant of a lease. */
class LateWrite extends FaultyCaller {
  /** Gets the function that delivers that response. */
  kept: PromiseWithResolvers<() => void> | null = null;
  #lastPath = "";

  override unary(...[path, request, options, callback]: Parameters<FaultyCaller["unary"]>): void {
    const kept = this.#lastPath.endsWith("/LeaseGrant") ? this.kept : null;
    this.#lastPath = path;
    super.unary(path, request, options, (...response) => {
      if (kept === null) callback(...response);
      else kept.resolve(() => callback(...response));
    });
  }
}

describeEachServer("a late response to an extension", (server) => {
  const clients = clientsOf(server);

  test("does not make close wait for a Redlock lock that has been released", async () => {
    const { client, caller } = await clients.connectThrough((inner) => new LateWrite(inner));
    const lock = await new Redlock([client]).acquire(["a"], 3_600_000);
    caller.kept = Promise.withResolvers();
    const extending = lock.extend(3_600_000);
    const deliver = await caller.kept.promise;
    await lock.release();
    deliver();
    await extending;
    await expect(client.close({ grace: "1h" })).resolves.toBeUndefined();
  });
});
