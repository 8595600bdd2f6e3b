// @module-tag shards
// @module-tag shutdown
// @module-tag needs/cpu

import { once } from "node:events";
import { expect } from "vitest";
import {
  type Doc,
  type Host,
  type HostOptions,
  IDS,
  idOf,
  outcomeOf,
  simulated,
  startHost,
  statesOf,
  whereIs,
} from "./entities-support.ts";

/** Shuts down as `closeOnSignals` does, with a request that lasts until `finishRequests`. */
function shutDown({ client }: Host) {
  const requests = Promise.withResolvers<void>();
  const afterDrain = () => {
    shutdown.isListening = false;
    return requests.promise;
  };
  const closed = client.close({ grace: "10s", afterDrain });
  const finishRequests = () => {
    requests.resolve();
    return closed;
  };
  const shutdown = { isListening: true, finishRequests };
  return shutdown;
}

simulated("the handover precedes the close of the port, and requests find its end", async (sim) => {
  const [a, b] = [await startHost(sim, "a"), await startHost(sim, "b")];
  const id = await idOf(a);
  await whereIs(a, id);
  using remote = await b.docs.find(id);
  const shutdown = shutDown(a);
  while (shutdown.isListening) await sim.advance(1);
  expect([remote.moved.aborted, statesOf(a)]).toEqual([true, ["closed"]]);
  expect(await whereIs(a, id)).toBe("b");
  await shutdown.finishRequests();
  await a.docs.stopped;
  await expect(a.docs.find(id)).rejects.toMatchObject({ code: "CLOSED" });
});

simulated("a place in use delays the close of the port by 1 s, and stays valid", async (sim) => {
  const [a] = [await startHost(sim, "a"), await startHost(sim, "b")];
  const held = await a.docs.find(await idOf(a));
  const shutdown = shutDown(a);
  await sim.advance(999);
  expect([shutdown.isListening, held.moved.aborted]).toEqual([true, true]);
  await sim.advance(2);
  expect(shutdown.isListening).toBe(false);
  const closed = shutdown.finishRequests();
  await sim.advance("5s");
  await held.local!.owner.kv.put("still", "protected");
  held.release();
  await closed;
  expect(statesOf(a)).toEqual(["closed"]);
});

simulated("no process is sent to a worker that is leaving, however long it takes", async (sim) => {
  const [a, b] = [await startHost(sim, "a"), await startHost(sim, "b")];
  const id = await idOf(a);
  const held = await a.docs.find(id);
  using earlier = await b.docs.find(id);
  const shutdown = shutDown(a);
  await sim.advance(100);
  const found = outcomeOf(whereIs(b, id));
  await sim.advance("5s");
  // A request that has been forwarded can still finish, so its caller is not told to stop.
  expect([shutdown.isListening, found, earlier.moved.aborted]).toEqual([false, {}, false]);
  held.release();
  await sim.advance("1s");
  expect([found, earlier.moved.aborted]).toEqual([{ value: "local" }, true]);
  await shutdown.finishRequests();
});

simulated("a request in progress finds a new process that has the name of its own", async (sim) => {
  const [old] = [await startHost(sim, "old", { name: "a" }), await startHost(sim, "b")];
  const shutdown = shutDown(old);
  const next = await startHost(sim, "next", { name: "a" });
  expect(await whereIs(old, await idOf(next))).toBe("next");
  await shutdown.finishRequests();
});

const WITHOUT_SUCCESSOR: Record<string, { own?: HostOptions; other?: HostOptions }> = {
  "a sole worker": {},
  "a worker beside one without capacity": { other: { capacity: 0 } },
  "a worker beside a drained one": { other: { name: "drained" } },
  "a worker whose shards are reserved": { own: { name: "a", rejoinDelay: "1m" }, other: {} },
};
for (const [title, { own, other }] of Object.entries(WITHOUT_SUCCESSOR)) {
  simulated(`${title} first finishes its requests, and then saves`, async (sim) => {
    const a = await startHost(sim, "a", { ...own, save: (doc) => doc.owner.kv.put("saved", "1") });
    if (other) await startHost(sim, "b", other);
    if (other?.name) await a.client.shards("docs").drain(other.name);
    await sim.advance("2s");
    const id = await idOf(a);
    const shutdown = shutDown(a);
    await sim.advance(1);
    expect(shutdown.isListening).toBe(false);
    await sim.advance("5s");
    expect(await whereIs(a, id)).toBe("local");
    await shutdown.finishRequests();
    expect([(await sim.client().kv.get("saved"))?.text, a.errors]).toEqual(["1", []]);
  });
}

simulated("a sole worker hands over to one that joins during its shutdown", async (sim) => {
  const a = await startHost(sim, "a");
  const shutdown = shutDown(a);
  await sim.advance("1s");
  await startHost(sim, "b", { settle: "1m" });
  expect(await whereIs(a, "x")).toBe("b");
  await shutdown.finishRequests();
});

for (const apartMs of [0, 2, 100]) {
  simulated(`workers that stop ${apartMs} ms apart all finish their requests`, async (sim) => {
    const store = sim.client();
    const counts = new Map<Doc, number>();
    const options: HostOptions = {
      settle: undefined,
      load: async (doc) => counts.set(doc, Number((await store.kv.get(doc.id))?.text ?? 0)),
      save: (doc) => doc.owner.kv.put(doc.id, `${counts.get(doc)}`),
    };
    const hosts: Host[] = [];
    for (const name of ["a", "b", "c"]) hosts.push(await startHost(sim, name, options));
    await sim.advance("30s");
    // All ports are closed, so a request can only wait until its id is local.
    const add = async ({ docs }: Host, id: string): Promise<void> => {
      for (;;) {
        using place = await docs.find(id);
        if (place.local) return void counts.set(place.local, counts.get(place.local)! + 1);
        await once(place.moved, "abort");
      }
    };
    const serve = async (host: Host, at: number): Promise<void> => {
      await sim.sleep(at * apartMs);
      const shutdown = shutDown(host);
      await sim.sleep("1500ms");
      await Promise.all(IDS.map((id) => add(host, id)));
      await shutdown.finishRequests();
      await host.docs.stopped;
    };
    const startMs = sim.nowMs;
    await Promise.all(hosts.map(serve));
    expect(sim.nowMs - startMs).toBeLessThan(5_000); // the default grace
    for (const id of IDS) expect((await store.kv.get(id))?.text).toBe("3");
    expect(hosts.flatMap(({ errors }) => errors)).toEqual([]);
    expect((await store.shards("docs").status()).workers).toEqual([]);
  });
}

simulated("a worker whose successor turns out to be dead finishes its requests", async (sim) => {
  const [a, b] = [await startHost(sim, "a"), await startHost(sim, "b")];
  const id = await idOf(a);
  await sim.pause(b.client);
  const shutdown = shutDown(a);
  await sim.advance("2s");
  expect(await whereIs(a, id)).toBe("local");
  await shutdown.finishRequests();
  sim.resume(b.client);
});

simulated("a drained worker does not join again for its requests", async (sim) => {
  const [a, b] = [await startHost(sim, "a", { name: "a" }), await startHost(sim, "b")];
  await b.client.shards("docs").drain("a");
  const shutdown = shutDown(a);
  await sim.advance("1s");
  await b.docs.close();
  await sim.advance("1s");
  await expect(a.docs.find("x", { timeout: "5s" })).rejects.toMatchObject({ code: "TIMEOUT" });
  await shutdown.finishRequests();
});

simulated("a copy that outlasts its grace does not disturb a later turn", async (sim) => {
  const load = ({ id }: Doc) => id === "slow" && sim.sleep("5s");
  const a = await startHost(sim, "a", { count: 1, grace: "1s", load });
  const held = await a.docs.find("x");
  const b = await startHost(sim, "b", { count: 1 });
  const shutdown = shutDown(a);
  await sim.advance("3s");
  await b.docs.close();
  const [slow, waiting] = [whereIs(a, "slow"), outcomeOf(whereIs(a, "x"))];
  await sim.advance("3s");
  expect(waiting).toEqual({});
  held.release();
  await sim.advance(1);
  expect([await whereIs(a, "y"), await slow]).toEqual(["local", "local"]);
  expect(waiting).toEqual({ value: "local" });
  await shutdown.finishRequests();
});

simulated("a shutdown rejects a find that waits for an owner, and a new worker", async (sim) => {
  const router = await startHost(sim, "router", { capacity: 0 });
  const waiting = outcomeOf(router.docs.find("x"));
  const shutdown = shutDown(router);
  const { client } = router;
  await expect(startHost(sim, "late", { client })).rejects.toMatchObject({ code: "CLOSED" });
  const startMs = sim.nowMs;
  await shutdown.finishRequests();
  expect(waiting.error).toMatchObject({ code: "CLOSED" });
  expect(sim.nowMs - startMs).toBeLessThan(1_000);
});

simulated("a close without a grace period still disposes of the entities", async (sim) => {
  const a = await startHost(sim, "a", { save: (doc) => doc.owner.kv.put("saved", "1") });
  await whereIs(a, "x");
  await a.client.close();
  expect([(await sim.client().kv.get("saved"))?.text, a.errors]).toEqual(["1", []]);
});

simulated("a worker of run keeps its shards until the requests have finished", async (sim) => {
  const [a] = [await startHost(sim, "a"), await startHost(sim, "b")];
  const feeds = a.client.shards("feeds", { count: 1 });
  void feeds.run((shard) => shard.until());
  await sim.advance("2s");
  void sim
    .client()
    .shards("feeds")
    .run((shard) => shard.until());
  const shutdown = shutDown(a);
  await sim.advance("5s");
  expect(feeds.owns("0")).toBe(true);
  await shutdown.finishRequests();
});
