// @module-tag fencing
// @module-tag needs/node
// @module-tag slow
// @module-tag needs/servers

/** A holder's writes take effect in order and once, whatever happens to their requests and responses. */
import { type Client, compare, type GuardedKv, op } from "@conclave/client";
import { describe, expect, test } from "vitest";
import { clientsOf } from "../../support/client-support.ts";
import { describeEachServer } from "../../support/each-server.ts";
import { eventually } from "../../support/eventually.ts";
import { HeldCaller } from "./failure-modes/held-caller.ts";

const TXN = "/etcdserverpb.KV/Txn";
const FAULTS = ["drop-request", "drop-answer", "hold-request"] as const;

/** Resolves with the `kv` of a body that runs until its client closes. */
function kvOf(
  start: (body: (hold: { kv: GuardedKv; signal: AbortSignal }) => Promise<void>) => unknown,
): Promise<GuardedKv> {
  return new Promise((resolve) => {
    start(({ kv, signal }) => {
      resolve(kv);
      return new Promise((end) => signal.addEventListener("abort", () => end()));
    });
  });
}

const HOLDS: Readonly<Record<string, (client: Client) => Promise<GuardedKv>>> = {
  lock: async ({ locks }) => (await locks.acquire("job")).kv,
  "lock on several names": async ({ locks }) => (await locks.acquire(["a", "b"])).kv,
  "shared lock": async ({ locks }) => (await locks.acquire("job", { mode: "shared" })).kv,
  term: async (client) => (await client.election("job").campaign()).kv,
  shard: (client) => kvOf((body) => client.shards("job", { count: 1 }).run(body)),
  "queue job": async (client) => {
    await client.queue("job").add("work");
    return await kvOf((body) => client.queue("job").work(body));
  },
};

describeEachServer(
  "guarded writes",
  (server) => {
    const clients = clientsOf(server);

    describe.each(Object.entries(HOLDS))("of a %s", (_, hold) => {
      test.each(FAULTS)("are applied once and in order after %s", async (fault) => {
        const { client, faults } = await clients.connectFaulty();
        const kv = await hold(client);
        faults.failNext(TXN, fault);
        const { revision } = await kv.put("state", "1");
        expect(await client.kv.get("state")).toMatchObject({ modRevision: revision, version: 1 });
        await kv.put("state", "2");
        await faults.sendHeld();
        expect(await client.kv.get("state")).toMatchObject({ text: "2", version: 2 });
      });
    });

    test.each(FAULTS)("leave the later of two proclamations after %s", async (fault) => {
      const { client, faults } = await clients.connectFaulty();
      const election = client.election("job");
      const term = await election.campaign();
      faults.failNext(TXN, fault);
      await term.proclaim("first");
      expect((await election.leader())?.text).toBe("first");
      await term.proclaim("second");
      await faults.sendHeld();
      expect((await election.leader())?.text).toBe("second");
    });

    test.each(FAULTS)("return the same results after %s", async (fault) => {
      const { client, faults } = await clients.connectFaulty();
      const { kv } = await client.locks.acquire("job");
      const other = await clients.connect();
      for (const key of ["one", "old", "items/1", "items/2"]) await other.kv.put(key, key);
      await client.kv.get("one");
      faults.failNext(TXN, fault);
      expect(await kv.delete("one")).toMatchObject({ deleted: 1 });
      faults.failNext(TXN, fault);
      expect(await kv.delete("one")).toMatchObject({ deleted: 0 });
      faults.failNext(TXN, fault);
      const previous = { previous: true };
      const results = await kv.commit([
        op.put("old", "new", previous),
        op.deleteAll("items/", previous),
      ]);
      expect(results).toMatchObject([
        { previous: { text: "old" } },
        { deleted: 2, previous: [{ text: "items/1" }, { text: "items/2" }] },
      ]);
    });

    test("cost one request and one revision each, also between proclamations", async () => {
      const { client, faults } = await clients.connectFaulty();
      const term = await client.election("job").campaign();
      const before = faults.calls.get(TXN)!;
      await term.kv.put("state", "1");
      await term.proclaim("ready");
      await term.kv.put("state", "2");
      expect(faults.calls.get(TXN)).toBe(before + 3);
      expect(await client.kv.get(term.key)).toMatchObject({ version: 2 });
    });

    test("that are concurrent with a repeated write or a proclamation are applied once", async () => {
      const { client, faults } = await clients.connectFaulty();
      const term = await client.election("job").campaign();
      faults.failNext(TXN, "hold-request");
      const write = async (at: number) => {
        for (let round = 1; round <= 10; round += 1) await term.kv.put(`state/${at}`, `${round}`);
      };
      const proclaim = async () => {
        for (let round = 1; round <= 10; round += 1) await term.proclaim(`${round}`);
      };
      await Promise.all([write(0), write(1), write(2), proclaim()]);
      await faults.sendHeld();
      const { items } = await client.kv.getAll("state/");
      expect(items).toMatchObject(Array(3).fill({ text: "10", version: 10 }));
      expect((await client.election("job").leader())?.text).toBe("10");
    });

    test("to one key keep their order when they are repeated, although they are not awaited", async () => {
      const { client, faults } = await clients.connectFaulty();
      const { kv } = await client.locks.acquire("job");
      const put = (value: number) => kv.put("offset", `${value}`);
      faults.faultOf = (path) => (path === TXN ? "hold-request" : undefined);
      const lost = [1, 2, 3, 4, 5].map(put);
      faults.faultOf = () => undefined;
      await new Promise((resolve) => setImmediate(() => setImmediate(resolve)));
      const revisions = (await Promise.all([...lost, put(6)])).map(({ revision }) => revision);
      await faults.sendHeld();
      expect(revisions).toEqual([...revisions].sort((a, b) => a - b));
      expect(await client.kv.get("offset")).toMatchObject({ text: "6", version: 6 });
    });

    test("do not report success because the next holder wrote the same value", async () => {
      const { client, faults } = await clients.connectFaulty();
      const other = await clients.connect();
      const { kv } = await client.locks.acquire("job");
      faults.cutOffStreams();
      faults.faultOf = (path) => (path === TXN ? "drop-request" : undefined);
      const late = kv.put("state", "paid").catch((error) => error);
      await (await other.locks.acquire("job", { steal: true })).kv.put("state", "paid");
      faults.faultOf = () => undefined;
      expect(await late).toMatchObject({ code: "LOCK_LOST", outcome: "unknown" });
      faults.restoreStreams();
    });

    test("never return only some of the pairs that they deleted", async () => {
      const { client, faults } = await clients.connectFaulty();
      const { kv } = await client.locks.acquire("job");
      await (await clients.connect()).kv.put("inbox/1", "unseen");
      faults.failNext(TXN, "drop-answer");
      const draining = kv.deleteAll("inbox/", { previous: true });
      await expect(draining).rejects.toMatchObject({ outcome: "unknown" });
    });

    test("with a nested transaction are not repeated, and never follow a later write", async () => {
      const { client, faults } = await clients.connectFaulty();
      const { kv } = await client.locks.acquire("job");
      const nested = client.txn().if(compare("state").absent()).then(op.put("state", "late"));
      faults.failNext(TXN, "hold-request");
      await expect(kv.commit([nested.asOp()])).rejects.toMatchObject({ outcome: "unknown" });
      await kv.put("other", "1");
      expect(await faults.sendHeld()).toBe(1);
      expect(await client.kv.get("state")).toBeNull();
    });

    test("that are cancelled never follow a write that starts immediately afterwards", async () => {
      const { client, faults } = await clients.connectFaulty();
      const { kv } = await client.locks.acquire("job");
      const cancel = new AbortController();
      faults.failNext(TXN, "hold-request");
      const first = kv.put("state", "1", { signal: cancel.signal }).catch((error) => error);
      cancel.abort();
      await kv.put("state", "2");
      await faults.sendHeld();
      expect(await first).toMatchObject({ outcome: "unknown" });
      expect((await client.kv.get("state"))?.text).toBe("2");
    });

    test("are not repeated after the lock has passed to the next task of the client", async () => {
      const { client, faults } = await clients.connectFaulty();
      const first = await client.locks.acquire("job");
      const waiting = client.locks.acquire("job");
      await eventually(async () => expect(await client.kv.count("job/")).toBe(2));
      faults.failNext(TXN, "hold-request");
      const late = first.kv.put("state", "first").catch((error) => error);
      void first.release();
      await (await waiting).kv.put("state", "second");
      expect(await late).toMatchObject({ outcome: "unknown" });
      await faults.sendHeld();
      expect((await client.kv.get("state"))?.text).toBe("second");
    });

    test("report a loss, and not a rewritten key, once the lock is stolen", async () => {
      const wrap = (channel: ConstructorParameters<typeof HeldCaller>[0]) =>
        new HeldCaller(channel);
      const { client, caller } = await clients.connectThrough(wrap);
      const { kv } = await client.locks.acquire("job");
      caller.hold("requests", TXN);
      const late = kv.put("state", "late").catch((error) => error);
      await (await clients.connect()).locks.acquire("job", { steal: true });
      caller.letGo();
      expect(await late).toMatchObject({ code: "LOCK_LOST", outcome: "not-applied" });
      expect(await client.kv.get("state")).toBeNull();
    });

    test("never follow the writes that a job commits with its result", async () => {
      const { client, faults } = await clients.connectFaulty();
      let lockKey = "";
      await client.once("job", async (run) => {
        lockKey = run.lock.key;
        faults.failNext(TXN, "hold-request");
        await run.kv.commit([op.put("state", "late"), op.get("state")]).catch(() => {});
        run.commitWith(op.put("state", "final"));
      });
      const { modRevision: revision } = (await client.kv.get("state"))!;
      // The rewritten key had cancelled the request before the result was recorded.
      expect(await client.kv.get(lockKey, { revision })).toMatchObject({ version: 2 });
    });

    test("finish a job once if the response is lost and one of its keys is then overwritten", async () => {
      const { client, faults } = await clients.connectFaulty();
      const other = await clients.connect();
      const committed = Promise.withResolvers<unknown>();
      await client.queue("job").add("work");
      client.queue("job").work(async (job) => {
        faults.faultOf = (path) => {
          if (path !== TXN) return undefined;
          faults.faultOf = () => "drop-request";
          return "drop-answer";
        };
        const committing = job.kv.commit([op.put("last", "job"), job.done]);
        await eventually(async () => expect(await other.kv.get("last")).not.toBeNull());
        await other.kv.put("last", "other");
        faults.faultOf = () => undefined;
        await committing.then(committed.resolve, committed.reject);
      });
      await committed.promise;
      expect(await other.kv.get("last")).toMatchObject({ text: "other", version: 2 });
    });

    test.each(FAULTS)("`try` acquires a free lock, and no other, after %s", async (fault) => {
      const { client, faults } = await clients.connectFaulty();
      await (await clients.connect()).locks.acquire("taken");
      faults.failNext(TXN, fault);
      const lock = await client.locks.try("free");
      await lock!.verify();
      faults.failNext(TXN, fault);
      expect(await client.locks.try("taken")).toBeNull();
      await lock!.release();
      await faults.sendHeld();
      await eventually(async () => expect(await client.kv.count("free/")).toBe(0));
    });
  },
  { sizes: [1] },
);
