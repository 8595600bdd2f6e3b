// @module-tag locks
// @module-tag needs/node

import { once } from "node:events";
import { LockLostError } from "@conclave/client";
import { expect, test, vi } from "vitest";
import { clientsOf } from "../../support/client-support.ts";
import { describeEachServer } from "../../support/each-server.ts";

describeEachServer(
  "development checks",
  (server) => {
    const clients = clientsOf(server);
    const withEnvironment = async (set: Record<string, string>, act: () => Promise<void>) => {
      for (const [name, value] of Object.entries(set)) vi.stubEnv(name, value);
      await act().finally(() => vi.unstubAllEnvs());
    };

    test("CONCLAVE_CHAOS revokes the given share of locks and leaderships", async () => {
      await withEnvironment({ CONCLAVE_CHAOS: "lose-locks:100%" }, async () => {
        const client = await clients.connect();
        const { locks } = client;
        await expect(locks.request("short", () => {})).rejects.toThrow(LockLostError);
        const long = locks.request("long", async ({ signal }) => {
          await once(signal, "abort");
          throw signal.reason;
        });
        await expect(long).rejects.toMatchObject({ reason: "deleted" });
        const term = await client.election("led").campaign();
        await expect(term.resign()).rejects.toThrow(LockLostError);
      });
      await withEnvironment({ CONCLAVE_CHAOS: "lose-locks:0%" }, async () => {
        const { locks } = await clients.connect();
        expect(await locks.request("kept", () => "kept")).toBe("kept");
      });
    });

    test("CONCLAVE_CHAOS has no effect in production, and an invalid value is rejected", async () => {
      const production = { CONCLAVE_CHAOS: "lose-locks:100%", NODE_ENV: "production" };
      await withEnvironment(production, async () => {
        const { locks } = await clients.connect();
        expect(await locks.request("kept", () => "kept")).toBe("kept");
      });
      await withEnvironment({ CONCLAVE_CHAOS: "lose-lock" }, async () => {
        await expect(clients.connect()).rejects.toThrow(
          'CONCLAVE_CHAOS must be of the form "lose-locks:1%"; received "lose-lock"',
        );
      });
    });
  },
  { kinds: ["conclave"], sizes: [1] },
);
