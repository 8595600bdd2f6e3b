// @module-tag locks
// @module-tag needs/node
// @module-tag needs/servers

import { expect, test } from "vitest";
import { clientsOf } from "../../../support/client-support.ts";
import { describeEachServer } from "../../../support/each-server.ts";

describeEachServer(
  "failure mode 17, the deadlock",
  (server) => {
    const clients = clientsOf(server);

    test("when two tasks nest two locks in opposite orders, one fails with the cycle and the other continues", async () => {
      const [a, b] = [await clients.connect(), await clients.connect()];
      const [first, second] = [await a.locks.acquire("x"), await b.locks.acquire("y")];
      const within = async (
        client: typeof a,
        name: string,
        held: typeof first,
      ): Promise<string> => {
        try {
          await (await client.locks.acquire(name, { within: held, timeout: "15s" })).release();
          return "went on";
        } catch (error) {
          return (error as { code: string }).code;
        } finally {
          await held.release();
        }
      };
      const outcomes = await Promise.all([within(a, "y", first), within(b, "x", second)]);
      expect(outcomes.sort()).toEqual(["DEADLOCK", "went on"]);
    });

    test("locking both names at once never deadlocks, in any order", async () => {
      const [a, b] = [await clients.connect(), await clients.connect()];
      const turns = Array.from({ length: 12 }, (_, turn) => {
        const names = turn % 2 === 0 ? ["x", "y"] : ["y", "x"];
        const client = turn % 3 === 0 ? a : b;
        return client.locks.request(names, { timeout: "15s" }, () => turn);
      });
      expect(await Promise.all(turns)).toEqual(turns.map((_, turn) => turn));
    });
  },
  { sizes: [1] },
);
