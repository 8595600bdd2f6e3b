// @module-tag kv
// @module-tag docs
// @module-tag needs/node
// @module-tag needs/servers

import { readFileSync } from "node:fs";
import { expect, test, vi } from "vitest";
import { applyAll, batched, type Transfer } from "../../support/batched-transfers.ts";
import { clientsOf } from "../../support/client-support.ts";
import { describeEachServer } from "../../support/each-server.ts";

const textOf = (path: string): string => readFileSync(new URL(path, import.meta.url), "utf8");
const range = (length: number): number[] => Array.from({ length }, (_, at) => at);

test("the guide shows the recipe that is tested and measured", () => {
  const source = textOf("../../support/batched-transfers.ts");
  const recipe = source.slice(source.indexOf("export type")).replaceAll("export ", "");
  expect(textOf("../../../docs/guides/batch-transactions.md")).toContain(recipe);
});

describeEachServer(
  "the recipe for batches of transfers",
  (server) => {
    const clients = clientsOf(server);

    async function open(accounts: number) {
      const client = await clients.connect();
      await Promise.all(range(accounts).map((id) => client.kv.put(`account/${id}`, "100")));
      const commit = vi.fn(
        async (all: Transfer[]) => await client.transact((tx) => applyAll(tx, all)),
      );
      const balances = async () =>
        (await client.kv.getAll("account/")).items.map(({ text }) => text);
      return { client, commit, balances, transfer: batched(commit) };
    }

    test("a refused transfer changes nothing, and the others of its batch commit", async () => {
      const { client, commit, balances, transfer } = await open(2);
      await client.kv.put("account/2", "damaged");
      const first = transfer(0, 1, 60);
      const refused = [60, -1, 0.5, Number.NaN].map((cents) => transfer(0, 1, cents));
      refused.push(transfer(0, 0, 1), transfer(0, 2, 1), transfer(0, Number.NaN, 1));
      expect(await Promise.all([first, transfer(1, 0, 150)])).toEqual([true, true]);
      expect(await Promise.all(refused)).not.toContain(true);
      expect(await balances()).toEqual(["190", "10", "damaged"]);
      expect(commit).toHaveBeenCalledOnce();
    });

    test("transfers among distinct accounts stay within the size of a commit", async () => {
      const { commit, transfer } = await open(130);
      const results = await Promise.all(range(130).map((id) => transfer(id, 1_000 + id, 1)));
      expect(results).not.toContain(false);
      expect(commit.mock.calls.map(([all]) => all.length)).toEqual([60, 60, 10]);
    });

    test("conflicting batches report the results of their committed attempts", async () => {
      const banks = [await open(1), await open(0), await open(0)];
      const all = banks.flatMap(({ transfer }) => range(70).map(() => transfer(0, 1, 1)));
      expect((await Promise.all(all)).filter(Boolean)).toHaveLength(100);
      expect(await banks[0]!.balances()).toEqual(["0", "100"]);
    });

    test("a failed transaction rejects its own batch, and the next one runs", async () => {
      const { commit, transfer } = await open(1);
      commit.mockRejectedValueOnce(new Error("lost"));
      const results = await Promise.all(range(61).map(() => transfer(0, 1, 1).catch(String)));
      expect(results).toEqual([...range(60).map(() => "Error: lost"), true]);
    });
  },
  { sizes: [1] },
);

test("a transfer is rejected while 10,000 are waiting", async () => {
  const transfer = batched(async (all) => all.map(() => true));
  const waiting = range(10_000).map(() => transfer(0, 1, 1));
  await expect(transfer(0, 1, 1)).rejects.toThrow("too many transfers are waiting");
  await Promise.all(waiting);
});
