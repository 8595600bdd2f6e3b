// @module-tag kv
// @module-tag needs/node
// @module-tag needs/servers

import { runInNewContext } from "node:vm";
import { type Client, compare, op } from "@conclave/client";
import { simulate } from "@conclave/testing";
import { expect, test } from "vitest";
import { z } from "zod";

const withClient = (body: (client: Client) => Promise<void>) =>
  simulate({ members: 1, seed: 1 }, (sim) => body(sim.client({ namespace: "n/" })));

test("a leading U+FEFF stays in keys and text, and parsers ignore it", () =>
  withClient(async (client) => {
    await client.kv.put("\uFEFFa", "\uFEFF5");
    const pair = await client.kv.get("\uFEFFa");
    expect([pair?.keyText, pair?.text, pair?.json()]).toEqual(["\uFEFFa", "\uFEFF5", 5]);
    expect((await client.live("\uFEFFa", z.number())).value).toBe(5);
    expect(await client.counter("\uFEFFa").add()).toBe(6);
  }));

test("a lone surrogate is refused in keys and names", () =>
  withClient(async (client) => {
    const cut = "a😀".slice(0, 2);
    const calls: (() => unknown)[] = [
      () => client.kv.put(cut, "v"),
      () => client.kv.getAll({ prefix: cut }),
      () => client.watch(cut),
      () => client.transact((tx) => tx.put(cut, "v")),
      () => client.counter(cut).add(),
      () => client.locks.acquire(cut),
      () => client.election(cut).campaign(),
      () => client.once(cut, () => 1),
      () => client.services.register("s", { addr: cut }),
    ];
    for (const call of calls) {
      await expect((async () => call())(), String(call)).rejects.toThrow(/lone surrogate at index/);
    }
    await client.kv.put("😀", "😀");
    expect((await client.kv.getAll({ prefix: "" })).items).toMatchObject([{ text: "😀" }]);
  }));

test("a lone surrogate in a text value is stored as U+FFFD", () =>
  withClient(async (client) => {
    const cut = "a😀".slice(0, 2);
    await client.kv.put("v/put", cut);
    await client.transact((tx) => tx.put("v/transact", cut));
    await client.txn().if(compare("v/put").value.eq(cut)).then(op.put("v/txn", cut)).commit();
    await client.locks.request("lock", ({ kv }) => kv.put("v/guarded", cut));
    await client.election("v/election").campaign({ value: cut });
    const { items } = await client.kv.getAll("v/");
    expect(items.map(({ text }) => text)).toEqual(Array(5).fill("a\uFFFD"));
  }));

test("bytes of another realm are accepted as keys, values and targets", () =>
  withClient(async (client) => {
    const bytes: Uint8Array = runInNewContext("Uint8Array.of(97)");
    const { revision } = await client.kv.put(bytes, bytes);
    expect((await client.kv.getAll({ key: bytes })).items).toMatchObject([
      { keyText: "a", text: "a" },
    ]);
    expect((await client.watch(bytes, { from: revision }).next()).value?.text).toBe("a");
    expect((await client.kv.deleteAll({ prefix: bytes })).deleted).toBe(1);
  }));

test("a small pair does not keep a large response in memory", () =>
  withClient(async (client) => {
    const sizes = [0, 2, 100, 5_000, 300_000];
    for (const [index, size] of sizes.entries())
      await client.kv.put(`k/${index}`, "x".repeat(size));
    const { items } = await client.kv.getAll("k/");
    expect(items.map(({ text }) => text)).toEqual(sizes.map((size) => "x".repeat(size)));
    for (const bytes of items.flatMap(({ key, value }) => [key, value])) {
      expect(bytes.buffer.byteLength).toBeLessThanOrEqual(
        Math.max(Buffer.poolSize, 2 * bytes.length),
      );
    }
  }));

test("a service does not include the instances of a service below it", () =>
  withClient(async (client) => {
    await client.services.register("orders", { addr: "http://a:1/api" });
    await client.services.register("orders/v2", { addr: "b:1" });
    await client.kv.put("orders/from/go", JSON.stringify({ Op: 0, Addr: "c:1" }));
    const addresses = async (name: string) =>
      (await client.services.use(name)).endpoints.map(({ addr }) => addr);
    expect(await addresses("orders")).toEqual(["c:1", "http://a:1/api"]);
    expect(await addresses("orders/v2")).toEqual(["b:1"]);
  }));
