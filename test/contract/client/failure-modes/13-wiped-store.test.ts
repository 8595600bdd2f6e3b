// @module-tag membership
// @module-tag needs/node
// @module-tag slow
// @module-tag needs/servers

import { rm } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { clientsOf } from "../../../support/client-support.ts";
import { describeEachServer, type ServerUnderTest } from "../../../support/each-server.ts";
import { eventually } from "../../../support/eventually.ts";

/** Restarts the member on an empty disk, as an operator might. */
async function wipe(server: ServerUnderTest): Promise<void> {
  const [member] = server.deployment.members;
  await member!.kill();
  await rm(join(member!.settings.dataDir, member!.name), { recursive: true });
  await member!.restart();
}

describeEachServer(
  "failure mode 13, the store that was wiped or restored",
  (server) => {
    const clients = clientsOf(server);

    test("a watch fails with a specific error instead of waiting for its revision to be reached again", async () => {
      const client = await clients.connect();
      for (let count = 0; count < 20; count += 1) await client.kv.put("k", `${count}`);
      await using changes = client.watch("k");
      await changes.started(); // etcd may process requests on two streams in either order
      await client.kv.put("k", "last");
      const events = changes[Symbol.asyncIterator]();
      await events.next();
      const next = events.next();
      const failed = expect(next).rejects.toMatchObject({ code: "REVISION_REGRESSED" });
      await wipe(server);
      await failed;
    });

    test("a mirror shows the new store, even if that has passed its revision before it reconnects", async () => {
      const { client, faults } = await clients.connectFaulty();
      const { revision } = await client.kv.put("flags/old", "1");
      await using flags = await client.mirror("flags/");
      await eventually(() => expect(flags.synced).toBe(true));
      faults.cutOffStreams();
      await wipe(server);
      const writer = await clients.connect();
      await eventually(() => writer.kv.put("flags/new", "1"));
      while ((await writer.kv.put("other", "1")).revision <= revision);
      faults.restoreStreams();
      await eventually(() => expect([...flags.keys()]).toEqual(["flags/new"]));
    });

    test("a lock is lost, because another client may have acquired it, and a mirror shows the new store", async () => {
      const client = await clients.connect({ session: { ttl: "60s" } });
      for (let count = 0; count < 20; count += 1) await client.kv.put("flags/old", `${count}`);
      await using flags = await client.mirror("flags/");
      const lock = await client.locks.acquire("job");
      await eventually(() => expect(flags.size).toBe(1));
      await wipe(server);
      await eventually(() => expect(lock.signal.aborted).toBe(true));
      expect(lock.signal.reason).toMatchObject({ code: "LOCK_LOST" });
      await eventually(() => expect(flags.size).toBe(0));
      await eventually(() => client.kv.put("flags/new", "1"));
      await eventually(() => expect([...flags.keys()]).toEqual(["flags/new"]));
    });
  },
  { sizes: [1], hasOwnServer: true },
);
