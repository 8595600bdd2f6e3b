// @module-tag shards
// @module-tag needs/cpu

import { AsyncLocalStorage } from "node:async_hooks";
import { FOREVER, LockLostError, shardOf } from "@conclave/client";
import { describe, expect, onTestFinished, vi } from "vitest";
import {
  COUNT,
  type Doc,
  IDS,
  idOf,
  outcomeOf,
  simulated,
  startHost,
  statesOf,
  whereIs,
} from "./entities-support.ts";

const BROKEN = new Error("the database is down");
const fail = () => Promise.reject(BROKEN);

describe("opening", () => {
  simulated("all processes agree on one owner, and only it opens the id", async (sim) => {
    const [a, b] = [await startHost(sim, "a"), await startHost(sim, "b")];
    const router = await startHost(sim, "router", { capacity: 0 });
    for (const id of IDS) {
      const places = await Promise.all([a, b, router].map((host) => whereIs(host, id)));
      expect(places.join()).toBeOneOf(["local,a,a", "b,local,b"]);
    }
    expect([...a.copies, ...b.copies].map(({ id }) => id).sort()).toEqual(IDS.toSorted());
    expect(Math.min(a.copies.length, b.copies.length)).toBeGreaterThan(0);
    using here = await a.docs.find(a.copies[0]!.id);
    using there = await b.docs.find(a.copies[0]!.id);
    expect([here.fence, there.fence]).toEqual(Array(2).fill(a.copies[0]!.owner.fence));
  });

  simulated("concurrent calls share one open, even with an idle of 0", async (sim) => {
    const a = await startHost(sim, "a", { idle: 0, load: () => sim.sleep("1s") });
    const places = await Promise.all([a.docs.find("x"), a.docs.find("x"), a.docs.find("x")]);
    await sim.advance("1s");
    expect(places.every(({ local }) => local === a.copies[0])).toBe(true);
    expect(statesOf(a)).toEqual(["open"]);
    for (const { release } of places) release();
  });

  simulated(
    "a call that arrives while the entity closes gets a new one afterwards",
    async (sim) => {
      const a = await startHost(sim, "a", { idle: "1s", save: () => sim.sleep("2s") });
      await whereIs(a, "x");
      await sim.advance("2s");
      expect(statesOf(a)).toEqual(["closing"]);
      const found = await Promise.all([a.docs.find("x"), a.docs.find("x")]);
      expect(statesOf(a)).toEqual(["closed", "open"]);
      expect(found.every(({ local }) => local === a.copies[1])).toBe(true);
      for (const place of found) place.release();
    },
  );

  simulated("a failed open rejects its callers, and affects no other id", async (sim) => {
    let isBroken = true;
    const load = ({ id }: Doc) => id === "bad" && isBroken && sim.sleep("1s").then(fail);
    const a = await startHost(sim, "a", { count: 1, load });
    using good = await a.docs.find("good");
    const results = await Promise.allSettled([a.docs.find("bad"), a.docs.find("bad")]);
    expect(results).toEqual(Array(2).fill({ status: "rejected", reason: BROKEN }));
    expect([statesOf(a), good.moved.aborted, a.errors]).toEqual([["open", "closed"], false, []]);
    expect(a.copies[1]!.owner.lost.aborted).toBe(true);
    isBroken = false;
    expect(await whereIs(a, "bad")).toBe("local");
  });

  simulated("an open that outlasts its caller is kept, or its error is reported", async (sim) => {
    const load = ({ id }: Doc) => sim.sleep("2s").then(() => id === "bad" && fail());
    const a = await startHost(sim, "a", { idle: "5s", load });
    const signal = AbortSignal.abort();
    await expect(a.docs.find("none", { signal })).rejects.toMatchObject({ code: "CANCELLED" });
    const found = ["slow", "bad"].map((id) => outcomeOf(a.docs.find(id, { timeout: "1s" })));
    await sim.advance("3s");
    expect(found).toMatchObject(Array(2).fill({ error: { code: "TIMEOUT" } }));
    expect([statesOf(a), a.errors]).toEqual([["open", "closed"], [{ error: BROKEN, id: "bad" }]]);
    await sim.advance("5s");
    expect(statesOf(a)).toEqual(["closed", "closed"]);
  });

  simulated("an open that finds its own id times out, and opens no second copy", async (sim) => {
    const a = await startHost(sim, "a", { load: ({ id }) => find(id) });
    const find = (id: string): Promise<unknown> => a.docs.find(id, { timeout: "1s" });
    await expect(a.docs.find("x")).rejects.toMatchObject({ code: "TIMEOUT" });
    expect(statesOf(a)).toEqual(["closed"]);
  });

  simulated("open and the disposal do not run in the context of a caller", async (sim) => {
    const request = new AsyncLocalStorage<string>();
    const seen: unknown[] = [];
    const note = () => seen.push(request.getStore());
    const options = { idle: "1s", load: note, save: note };
    const a = await request.run("start", () => startHost(sim, "a", options));
    await request.run("request", () => whereIs(a, "x"));
    await sim.advance("2s");
    expect(seen).toEqual(["start", "start"]);
  });
});

describe("closing", () => {
  simulated("an entity closes 30 s after its last place is released, not before", async (sim) => {
    const a = await startHost(sim, "a");
    await whereIs(a, "x");
    const [first, second] = [await a.docs.find("x"), await a.docs.find("x")];
    first.release();
    first.release();
    await sim.advance("2m");
    second.release();
    await sim.advance("20s");
    await whereIs(a, "x");
    await sim.advance(29_999);
    expect(statesOf(a)).toEqual(["open"]);
    await sim.advance(2);
    expect(statesOf(a)).toEqual(["closed"]);
  });

  simulated("an entity with an idle of FOREVER stays until its worker stops", async (sim) => {
    const a = await startHost(sim, "a", { idle: FOREVER });
    await whereIs(a, "x");
    await sim.advance("5m");
    expect(statesOf(a)).toEqual(["open"]);
    await a.docs.close();
    expect(statesOf(a)).toEqual(["closed"]);
  });

  simulated("the owner lasts through the disposal, and then refuses writes", async (sim) => {
    const save = async ({ owner }: Doc) => {
      await owner.verify();
      await owner.kv.put("signals", `${owner.signal.aborted} ${owner.lost.aborted}`);
    };
    const a = await startHost(sim, "a", { count: 1, idle: "1s", save });
    using other = await a.docs.find("other");
    await whereIs(a, "x");
    await sim.advance("2s");
    expect((await a.client.kv.get("signals"))?.text).toBe("true false");
    const { owner } = a.copies[1]!;
    expect(owner.lost.reason).toMatchObject({ code: "CLOSED" });
    await expect(owner.kv.put("late", "")).rejects.toThrow('the entity "x" is closed');
    expect(other.local!.owner.signal.aborted).toBe(false);
    await other.local!.owner.kv.put("still", "open");
  });

  simulated("a failed disposal is reported, and the id opens again", async (sim) => {
    const a = await startHost(sim, "a", { idle: "1s", save: fail });
    await whereIs(a, "x");
    await sim.advance("2s");
    expect(a.errors).toEqual([{ error: BROKEN, id: "x" }]);
    expect([await whereIs(a, "x"), statesOf(a)]).toEqual(["local", ["closed", "open"]]);
  });

  simulated("without onError, a failed disposal is a warning that names the id", async (sim) => {
    const warned = vi.spyOn(process, "emitWarning").mockReturnValue();
    onTestFinished(() => warned.mockRestore());
    const a = await startHost(sim, "a", { save: fail, onError: undefined });
    await whereIs(a, "x");
    await a.docs.close();
    const message = expect.stringMatching(/^the entity "x" of "docs" failed to close: .*is down/);
    expect(warned.mock.calls).toEqual([[message, { code: "CONCLAVE_SHARDS" }]]);
  });
});

describe("moving", () => {
  simulated("a shard moves after its users and the last write, and callers wait", async (sim) => {
    const save = ({ owner }: Doc) => sim.sleep("1s").then(() => owner.kv.put("last", "write"));
    const a = await startHost(sim, "a", { count: 1, name: "a", save });
    const load = async () => expect((await b.client.kv.get("last"))?.text).toBe("write");
    const b = await startHost(sim, "b", { count: 1, load });
    const [held, remote] = [await a.docs.find("x"), await b.docs.find("x")];
    await b.client.shards("docs").drain("a");
    await sim.advance("1s");
    const waiting = outcomeOf(whereIs(a, "x"));
    await sim.advance("20s");
    const { signal, lost } = held.local!.owner;
    const aborted = [held.moved, signal, lost, remote.moved].map((each) => each.aborted);
    expect([aborted, statesOf(a), waiting]).toEqual([[true, true, false, false], ["open"], {}]);
    held.release();
    await sim.advance("2s");
    expect([remote.moved.aborted, waiting, a.errors]).toEqual([true, { value: "b" }, []]);
    expect(await whereIs(b, "x")).toBe("local");
  });

  for (const cause of ["open has not", "release every place", "its disposal has not"]) {
    simulated(`an entity that blocks a move for 30 s is reported: ${cause}`, async (sim) => {
      const hang = (step: string) => () => cause.startsWith(step) && sim.sleep("1m");
      const options = { count: 1, name: "a", load: hang("open"), save: hang("its disposal") };
      const a = await startHost(sim, "a", options);
      const found = outcomeOf(a.docs.find("x"));
      await sim.advance(1);
      if (cause !== "release every place") found.value?.release();
      await a.client.shards("docs").drain("a");
      await sim.advance("29s");
      expect(a.errors).toEqual([]);
      await sim.advance("1m");
      const error = { code: "TIMEOUT", message: expect.stringContaining(cause) };
      expect(a.errors).toMatchObject([{ id: "x", error }]);
      found.value?.release();
    });
  }

  simulated("callers of an open that a move interrupts get the next owner", async (sim) => {
    const load = ({ id, owner }: Doc) =>
      id === "slow" ? sim.sleep("5s") : a.client.sleep("1h", { signal: owner.signal });
    const a = await startHost(sim, "a", { count: 1, name: "a", load });
    const b = await startHost(sim, "b", { count: 1 });
    const found = Promise.all([whereIs(a, "slow"), whereIs(a, "aborting")]);
    await b.client.shards("docs").drain("a");
    expect(await found).toEqual(["b", "b"]);
    expect([statesOf(a), a.errors]).toEqual([["closed", "closed"], []]);
  });

  simulated("an open that finds another id with its signal does not block a move", async (sim) => {
    const load = async ({ id, owner }: Doc): Promise<void> => {
      if (id !== "child") return;
      await sim.sleep("1s");
      (await a.docs.find("parent", { signal: owner.signal })).release();
    };
    const a = await startHost(sim, "a", { count: 1, name: "a", load });
    const b = await startHost(sim, "b", { count: 1 });
    const found = outcomeOf(whereIs(a, "child"));
    await b.client.shards("docs").drain("a");
    await sim.advance("2s");
    expect([found, statesOf(a), a.errors]).toEqual([{ value: "b" }, ["closed"], []]);
  });

  simulated("a caller learns that a paused owner has lost its id, and so does it", async (sim) => {
    const save = ({ owner }: Doc) => owner.kv.put("late", "");
    const [a, b] = [await startHost(sim, "a", { save }), await startHost(sim, "b")];
    const id = await idOf(a);
    const [held, remote, released] = await Promise.all([a, b, b].map(({ docs }) => docs.find(id)));
    const { moved } = released!;
    released!.release();
    const onMoved = vi.fn();
    remote!.moved.addEventListener("abort", onMoved);
    await sim.pause(a.client);
    await sim.advance("15s");
    expect([onMoved.mock.calls.length, moved.aborted]).toEqual([1, false]);
    using next = await b.docs.find(id);
    expect([next.local?.state, next.fence > held!.fence]).toEqual(["open", true]);

    sim.resume(a.client);
    const found = outcomeOf(whereIs(a, id));
    expect(held!.moved.reason).toBeInstanceOf(LockLostError);
    expect(held!.local!.owner.lost.reason).toBeInstanceOf(LockLostError);
    await sim.advance("1s");
    expect([found, statesOf(a)]).toEqual([{ value: "b" }, ["open"]]);
    held!.release();
    await sim.advance("1s");
    expect(a.errors).toMatchObject([{ id, error: { code: "LOCK_LOST" } }]);
    expect(await b.client.kv.get("late")).toBeNull();
  });

  simulated("a process that is cut off returns no local place, and catches up", async (sim) => {
    const [a, b] = [await startHost(sim, "a"), await startHost(sim, "b")];
    const [own, other] = [await idOf(a), await idOf(b)];
    await whereIs(a, own);
    sim.partition(a.client, "all");
    await sim.advance("15s");
    await expect(a.docs.find(own, { timeout: "1s" })).rejects.toMatchObject({ code: "TIMEOUT" });
    using stale = await a.docs.find(other);
    await b.docs.close();
    expect([stale.meta, stale.moved.aborted]).toEqual(["b", false]);
    sim.heal();
    await sim.advance("30s");
    expect([stale.moved.aborted, await whereIs(a, other)]).toEqual([true, "local"]);
  });

  simulated("find waits for an owner, by default for 30 s", async (sim) => {
    const router = await startHost(sim, "router", { capacity: 0 });
    const first = outcomeOf(whereIs(router, "x"));
    await sim.advance("29s");
    const second = outcomeOf(whereIs(router, "x"));
    expect(first).toEqual({});
    await sim.advance("2s");
    const message = 'finding the entity "x" of "docs" took longer than 30000 ms';
    expect(first.error).toMatchObject({ code: "TIMEOUT", message });
    await startHost(sim, "a");
    expect(second).toEqual({ value: "a" });
  });

  simulated(
    "a copy that outlasts its grace keeps its id closed here after a resize",
    async (sim) => {
      const a = await startHost(sim, "a", { grace: "1s" });
      await a.docs.close();
      const b = await startHost(sim, "b", { count: null, grace: "1s" });
      const id = IDS.find((each) => shardOf(each, COUNT) !== shardOf(each, 7))!;
      const held = await b.docs.find(id);
      await b.client.shards("docs").resize(7);
      await sim.advance("10s");
      expect(b.client.shards("docs").owns(shardOf(id, 7))).toBe(true);
      expect(b.errors).toMatchObject([{ id: null, error: { code: "TIMEOUT" } }]);
      const waiting = outcomeOf(whereIs(b, id));
      await sim.advance("1s");
      expect([waiting, held.local!.owner.lost.aborted]).toEqual([{}, true]);
      held.release();
      await sim.advance(1);
      expect([waiting, statesOf(b)]).toEqual([{ value: "local" }, ["closed", "open"]]);
    },
  );

  simulated("ids are served again after the store was wiped", async (sim) => {
    const a = await startHost(sim, "a");
    await whereIs(a, "x");
    await sim.wipe();
    await sim.advance("30s");
    expect([await whereIs(a, "x"), statesOf(a)]).toEqual(["local", ["closed", "open"]]);
  });
});

describe("stopped", () => {
  simulated("rejects if a place is kept while another process has taken over", async (sim) => {
    const [a] = [await startHost(sim, "a"), await startHost(sim, "b")];
    const stopped = outcomeOf(a.docs.stopped);
    using _kept = await a.docs.find(await idOf(a));
    await sim.expire(a.client);
    await sim.advance("45s");
    expect(stopped.error).toMatchObject({ code: "TIMEOUT" });
  });

  simulated("rejects after a resize to another count, with the entities closed", async (sim) => {
    const a = await startHost(sim, "a");
    await whereIs(a, "x");
    const stopped = outcomeOf(a.docs.stopped);
    await a.client.shards("docs").resize(7);
    await sim.advance("2s");
    expect([stopped.error, statesOf(a)]).toMatchObject([
      { code: "FAILED_PRECONDITION" },
      ["closed"],
    ]);
  });

  simulated("resolves at the signal, after which find works until close", async (sim) => {
    const stop = new AbortController();
    const [a] = [await startHost(sim, "a", { signal: stop.signal }), await startHost(sim, "b")];
    const id = await idOf(a);
    stop.abort();
    await a.docs.stopped;
    await sim.advance("1s");
    using place = await a.docs.find(id);
    expect(place.meta).toBe("b");
    await a.docs.close();
    expect(place.moved.reason).toMatchObject({ code: "CLOSED" });
    await expect(a.docs.find(id)).rejects.toMatchObject({ code: "CLOSED" });
  });
});
