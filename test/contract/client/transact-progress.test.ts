// @module-tag kv
// @module-tag needs/node
// @module-tag needs/servers

import type { Transaction } from "@conclave/client";
import { expect, test, vi } from "vitest";
import { clientsOf } from "../../support/client-support.ts";
import { describeEachServer } from "../../support/each-server.ts";
import { eventually } from "../../support/eventually.ts";
import { asOtherTask } from "../../support/other-task.ts";
import { tracedTransact } from "../../support/traced-transact.ts";

const LEVELS = ["serializable-snapshot", "repeatable-reads", "read-committed"] as const;

describeEachServer(
  "SDK transactions that wait",
  (server) => {
    const clients = clientsOf(server);

    test("a transaction waits for the turn of one that has read its key's range", async () => {
      const client = await clients.connect();
      const other = await clients.connect();
      const watches = vi.spyOn(other.context.hub, "open");
      let onTurn = (): void => {};
      const inserting = new Promise<void>((resolve) => {
        onTurn = resolve;
      }).then(() => tracedTransact(other, (tx) => tx.put("r/new", "")));
      const body = async (tx: Transaction): Promise<void> => {
        tx.put("count", `${(await tx.getAll({ prefix: "r/" })).length}`);
        const outpace = () =>
          Promise.all([1, 2, 3].map(() => asOtherTask(() => client.kv.put("r/old", ""))));
        if (tx.attempt < 4) return void (await outpace());
        onTurn();
        await eventually(() => expect(watches).toHaveBeenCalled());
      };
      const slow = await tracedTransact(client, body, { retry: { escalateAfter: 1 } });
      expect(slow.attempts).toBe(4);
      expect((await inserting).revision).toBeGreaterThan(slow.revision);
    });

    test.each([128, 1_000])("the largest transaction commits, with opsMax %i", async (opsMax) => {
      const client = await clients.connect();
      const keys = Array.from({ length: 127 }, (_, at) => `k/${at}`);
      const body = async (tx: Transaction): Promise<void> => {
        await tx.get(keys);
        for (const key of keys) tx.put(key, "");
      };
      expect(await tracedTransact(client, body, { opsMax })).toMatchObject({ attempts: 1 });
    });

    test.each(LEVELS)("tx.wait() sees a change between two reads, at %s", async (isolation) => {
      const client = await clients.connect();
      await client.kv.put("closed", "");
      const body = async (tx: Transaction): Promise<number> => {
        const isClosed = (await tx.get("closed")) !== null;
        if (tx.attempt === 1) await asOtherTask(() => client.kv.delete("closed"));
        const items = await tx.getAll({ prefix: "items/" });
        if (tx.attempt === 2) await asOtherTask(() => client.kv.put("items/1", ""));
        if (isClosed || items.length === 0) throw tx.wait();
        return items.length;
      };
      expect(await tracedTransact(client, body, { isolation })).toMatchObject({
        value: 1,
        attempts: 3,
      });
    });

    test("tx.wait() sees a deletion at the compacted revision", async () => {
      const client = await clients.connect();
      await client.kv.put("closed", "");
      const { attempts } = await tracedTransact(client, async (tx) => {
        if ((await tx.get("closed")) === null) return;
        await asOtherTask(async () =>
          client.kv.compact((await client.kv.delete("closed")).revision),
        );
        throw tx.wait();
      });
      expect(attempts).toBe(2);
    });

    test("tx.wait() without a read is an error", async () => {
      const client = await clients.connect();
      const waiting = client.transact((tx) => {
        throw tx.wait();
      });
      await expect(waiting).rejects.toThrow("the transaction has read nothing");
    });
  },
  { sizes: [1] },
);
