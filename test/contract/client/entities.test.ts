// @module-tag shards
// @module-tag needs/node
// @module-tag needs/servers

import { setImmediate as nextTurn } from "node:timers/promises";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import type { EntitiesOptions } from "@conclave/client";
import { expect, expectTypeOf, test } from "vitest";
import { aborted, clientsOf } from "../../support/client-support.ts";
import { describeEachServer } from "../../support/each-server.ts";

const IDS = Array.from({ length: 1_000 }, (_, at) => `doc-${at}`);
const PATIENCE = { timeout: 30_000 };
const open = (id: string) => ({ id });

describeEachServer("entities", (server) => {
  const clients = clientsOf(server);

  test("an id moves with its last write, and a caller is notified", async () => {
    const start = async (name: string) => {
      const client = await clients.connect();
      return await client.shards("docs", { count: 1 }).entities({
        meta: { name },
        async open(id, owner) {
          const doc = { text: (await client.kv.get(id))?.text ?? "" };
          const save = async () => void (await owner.kv.put(id, doc.text));
          return Object.assign(doc, { [Symbol.asyncDispose]: save });
        },
      });
    };
    const first = await start("first");
    const here = await first.find("x");
    const second = await start("second");
    using there = await second.find("x");
    expect([there.local, there.meta, there.fence]).toEqual([
      undefined,
      { name: "first" },
      here.fence,
    ]);
    if (there.local) expectTypeOf(there.local.text).toEqualTypeOf<string>();
    else expectTypeOf(there.meta.name).toEqualTypeOf<string>();

    const closing = first.close();
    await aborted(here.moved);
    here.local!.text = "the last edit";
    here.release();
    await Promise.all([closing, aborted(there.moved)]);
    using moved = await second.find("x");
    expect([moved.local?.text, moved.fence > here.fence]).toEqual(["the last edit", true]);
  });

  test("ids cost no request, and closed ones leave nothing behind", async () => {
    // On a manual clock, the worker sends nothing by itself.
    const { client, faults, clock } = await clients.connectTimeless({ session: { ttl: "1h" } });
    const references: WeakRef<object>[] = [];
    const closed = new Set<string>();
    const shards = client.shards("docs", { count: 1 });
    const docs = await shards.entities({
      idle: 1,
      settle: 0,
      open(id, owner) {
        const doc = { id, [Symbol.dispose]: () => void closed.add(id) };
        for (const signal of [owner.signal, owner.lost]) signal.onabort = () => doc;
        references.push(new WeakRef(doc), new WeakRef(owner.kv));
        return doc;
      },
    });
    const isOwned = () => {
      clock.advance(50);
      return shards.owns("0") && faults.underWay === 0;
    };
    await expect.poll(isOwned, PATIENCE).toBe(true);
    const calls = new Map(faults.calls);
    const use = async (id: string) => {
      using place = await docs.find(id);
      place.moved.onabort = () => place;
    };
    for (const id of IDS) await use(id);
    expect(faults.calls).toEqual(calls);
    clock.advance(1);
    await nextTurn();
    expect([closed.size, faults.calls]).toEqual([IDS.length, calls]);

    setFlagsFromString("--expose-gc");
    await nextTurn();
    runInNewContext("gc")();
    expect(references.filter((each) => each.deref() !== undefined)).toHaveLength(0);
  });

  test("the start rejects for a group that does not fit, and leaves no worker", async () => {
    const client = await clients.connect();
    await client.shards("named").setIds(["a"]);
    await client.shards("counted").resize(4);
    for (const [shards, text] of [
      [client.shards("new", { ids: ["a"] }), "entities need a group with a count"],
      [client.shards("named"), "entities need a group with a count"],
      [client.shards("counted", { count: 5 }), "has count 4, but this client has count 5"],
      [client.shards("missing"), "does not exist"],
    ] as const) {
      const error = { code: "FAILED_PRECONDITION", message: expect.stringContaining(text) };
      await expect(shards.entities({ open })).rejects.toMatchObject(error);
      expect((await shards.status()).workers).toEqual([]);
    }
  });

  test("the start waits for a predecessor of the same name, until its signal aborts", async () => {
    const shards = (await clients.connect()).shards("docs", { count: 1 });
    const other = (await clients.connect()).shards("docs");
    const first = await shards.entities({ open, name: "a" });
    const signal = AbortSignal.timeout(100);
    const cancelled = other.entities({ open, name: "a", signal });
    await expect(cancelled).rejects.toMatchObject({ code: "CANCELLED" });
    const starting = other.entities({ open, name: "a" });
    await first.close();
    using place = await (await starting).find("x");
    expect(place.local).toEqual({ id: "x" });
  });

  test.each([
    [undefined, TypeError, "options must be { open, idle,"],
    [{}, TypeError, "open must be a function"],
    [{ open, idle: "soon" }, RangeError, "idle must be a number of milliseconds"],
    [{ open, idle: -1 }, RangeError, "idle must be a number of milliseconds"],
    [{ open, idel: 1 }, TypeError, "idel"],
    [{ open, weight: 0 }, RangeError, "weight must be"],
  ])("the options %o are refused", async (options, type, text) => {
    const shards = (await clients.connect()).shards("docs", { count: 1 });
    const starting = shards.entities(options as EntitiesOptions<object>);
    await expect(starting).rejects.toThrow(type);
    await expect(starting).rejects.toThrow(text);
  });

  test("find refuses an invalid id or option, and an open that returns nothing", async () => {
    const shards = (await clients.connect()).shards("docs", { count: 1 });
    const docs = await shards.entities({ open: async () => undefined as never });
    await expect(docs.find("")).rejects.toThrow("id must be a non-empty string");
    await expect(docs.find(undefined as never)).rejects.toThrow("id must be a non-empty string");
    await expect(docs.find("x", { timeout: "soon" })).rejects.toThrow(RangeError);
    await expect(docs.find("x", (() => {}) as never)).rejects.toThrow(TypeError);
    await expect(docs.find("x")).rejects.toThrow("the result of open must be an object");
  });
});
