// @module-tag locks
// @module-tag needs/node
// @module-tag needs/servers
// @module-tag repeat/no-shortcuts

/** etcd 3.4 omits the deletions of the compacted revision from a watch that starts there. */
import { describe, expect, test } from "vitest";
import { aborted, clientsOf } from "../../support/client-support.ts";
import { describeEachServer } from "../../support/each-server.ts";
import { eventually } from "../../support/eventually.ts";

describeEachServer(
  "a deletion at the compacted revision, while the watches are interrupted",
  (server) => {
    const clients = clientsOf(server);
    type Faulty = Awaited<ReturnType<typeof clients.connectFaulty>>;

    async function deleteUnseen({ client, faults }: Faulty, key: string): Promise<void> {
      faults.cutOffStreams();
      const { revision } = await client.kv.delete(key);
      await client.kv.compact(revision);
      faults.restoreStreams();
    }

    describe.each<
      [string, (client: Faulty["client"]) => ReturnType<Faulty["client"]["locks"]["acquire"]>]
    >([
      ["lock", (client) => client.locks.acquire("job")],
      ["term", (client) => client.election("job").campaign()],
      ["permit", (client) => client.locks.acquire("job", { permits: 1, of: 1 })],
    ])("of a %s", (_, acquire) => {
      async function queue() {
        const held = await acquire(await clients.connect());
        const waiter = await clients.connectFaulty();
        const waiting = acquire(waiter.client).catch((error: unknown) => error);
        await eventually(async () => expect(await waiter.client.kv.count("job/")).toBe(2));
        const { items } = await waiter.client.kv.getAll("job/", { sort: { by: "create" } });
        return { held, waiter, waiting, key: items[1]!.keyText };
      }

      test("does not grant it to a waiter whose own key was deleted", async () => {
        const { held, waiter, waiting, key } = await queue();
        await deleteUnseen(waiter, key);
        await held.release();
        expect(await waiting).toMatchObject({ reason: "deleted" });
      });

      test("grants it to the waiter if the holder's key was deleted", async () => {
        const { held, waiter, waiting, key } = await queue();
        await deleteUnseen(waiter, held.key);
        expect(await waiting).toMatchObject({ key });
      });

      test("is noticed by the holder", async () => {
        const holder = await clients.connectFaulty();
        const held = await acquire(holder.client);
        await deleteUnseen(holder, held.key);
        await aborted(held.lost);
        expect(held.lost.reason).toMatchObject({ reason: "deleted" });
      });
    });

    test("is noticed by a mirror", async () => {
      const reader = await clients.connectFaulty();
      await reader.client.kv.put("flags/a", "1");
      const flags = await reader.client.mirror("flags/");
      await deleteUnseen(reader, "flags/a");
      await eventually(() => expect(flags.size).toBe(0));
    });

    test("is delivered to a watch, or fails it", async () => {
      const reader = await clients.connectFaulty();
      await reader.client.kv.put("k", "1");
      const watch = reader.client.watch("k");
      await watch.started();
      await deleteUnseen(reader, "k");
      const seen = await watch.next().then(
        ({ value }) => value?.type,
        ({ code }) => code,
      );
      expect(seen).toBe(server.kind === "etcd" ? "COMPACTED" : "delete");
    });
  },
  { sizes: [1], hasOwnServer: true },
);
