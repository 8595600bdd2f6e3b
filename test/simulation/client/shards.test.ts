// @module-tag shards
// @module-tag shutdown
// @module-tag needs/cpu

import { type Shard, shardOf } from "@conclave/client";
import { exclusiveShards, type Simulation, simulate } from "@conclave/testing";
import { WatchResponse } from "@conclave/wire";
import { describe, expect, test, vi } from "vitest";
import {
  checkSettled,
  idsOf,
  sizesOf,
  startWorker,
  type TestWorker,
  type TestWorkerOptions,
} from "./shards-support.ts";

const PREFIX = "conclave.shards/feeds/";

/** A test with one member, in virtual time. */
function simulated(title: string, body: (sim: Simulation) => Promise<void>): void {
  test(title, () => simulate({ members: 1 }, body));
}

/** Starts one worker for each set of options, which gets its share without a settling time. The first is the planner. */
async function fleet<const All extends readonly TestWorkerOptions[]>(
  sim: Simulation,
  count: number,
  ...all: All
): Promise<{ [At in keyof All]: TestWorker }> {
  const workers: TestWorker[] = [];
  for (const options of all) {
    workers.push(startWorker(sim.client(), { count }, { settle: 0, ...options }));
    if (workers.length === 1) await sim.advance(90);
  }
  await sim.advance("2s");
  return workers as { [At in keyof All]: TestWorker };
}

const interruptions = (workers: readonly TestWorker[]): number =>
  workers.flatMap(({ started }) => started).filter(({ signal }) => signal.aborted).length;

describe("balance", () => {
  simulated("a join and a leave interrupt only the shards that have to move", async (sim) => {
    const workers = await fleet(sim, 60, {}, {}, {});
    checkSettled(sim, 60, 3);
    const before = interruptions(workers);
    const [joiner] = await fleet(sim, 60, {});
    checkSettled(sim, 60, 4);
    expect(interruptions(workers) - before).toBe(15);
    expect(await joiner.stop()).toBeNull();
    await sim.advance("1s");
    checkSettled(sim, 60, 3);
    expect(interruptions(workers) - before).toBe(15);
    expect([...workers, joiner].flatMap(({ errors }) => errors)).toEqual([]);
  });

  simulated(
    "weights set the shares, and shards beyond all capacities stay unowned",
    async (sim) => {
      const workers = await fleet(sim, 20, { capacity: 8 }, { weight: 3 }, { capacity: 0 });
      expect(sizesOf(workers)).toEqual([5, 15, 0]);
      await workers[1].stop();
      await sim.advance("1s");
      expect(sizesOf(workers)).toEqual([8, 0, 0]);
      expect((await sim.client().shards("feeds").status()).unowned).toHaveLength(12);
    },
  );

  simulated("a worker stays within its capacity while it exchanges shards", async (sim) => {
    const client = sim.client();
    const body = (shard: Shard) => shard.until().then(() => sim.sleep("5s"));
    const worker = startWorker(client, { ids: ["a", "b"] }, { capacity: 2, body });
    await sim.advance("1s");
    await client.shards("feeds").setIds(["c", "d"]);
    await sim.advance("4s");
    expect(idsOf(worker)).toEqual(["a", "b"]);
    await sim.advance("2s");
    expect(idsOf(worker)).toEqual(["c", "d"]);
  });

  simulated("an idle group writes nothing, and a join writes only what moves", async (sim) => {
    await fleet(sim, 220, ...Array.from({ length: 10 }, () => ({})));
    const { changes } = sim.history;
    const settled = changes.length;
    await sim.advance("1m");
    expect(changes.length).toBe(settled);
    await fleet(sim, 220, {});
    // A registration, a candidacy, two responses, 11 assignments, and a release and a claim for each of 20 shards.
    expect(changes.length - settled).toBe(2 + 2 + 11 + 2 * 20);
  });

  simulated("more workers and shards than one transaction holds are planned", async (sim) => {
    const client = sim.client();
    const workers = Array.from({ length: 130 }, () => startWorker(client, { count: 260 }));
    await sim.advance("5s");
    expect(new Set(sizesOf(workers))).toEqual(new Set([2]));
    expect(workers.flatMap(({ errors }) => errors)).toEqual([]);
  });
});

test("a stage that reaches the cluster late does not replace a newer one", () =>
  simulate({ seed: 1, members: 3 }, async (sim) => {
    await fleet(sim, 10, {});
    const [joiner] = await fleet(sim, 10, { settle: "4s", name: "joiner" });
    // It reports its age when it has settled, and repeats that request on another member.
    await sim.advance("1950ms");
    sim.cut(joiner.client, sim.leader!);
    await sim.advance("10s");
    sim.heal();
    await sim.advance("5s");
    const reports = sim.history.changes
      .filter(({ key }) => key.startsWith(`${PREFIX}group/worker/joiner/`))
      .map(({ value }) => JSON.parse(value!))
      .map(({ stage, age }) => `${stage} ${age}`);
    expect(reports).toEqual(["new 0", "new 0.25", "new 1", "proven 1", "proven 4"]);
    checkSettled(sim, 10, 2);
  }));

test.each(["claim", "release"])("a %s that arrives after its retry has no effect", (late) =>
  simulate({ seed: 1, members: 3 }, async (sim) => {
    let end = Promise.withResolvers<void>();
    const [worker] = await fleet(sim, 1, { body: (it) => Promise.race([end.promise, it.until()]) });
    // The shard is released at once, and claimed again after a second.
    const restart = () => {
      end.resolve();
      end = Promise.withResolvers();
    };
    const holdRequests = () => sim.cut(worker.client, sim.leader!);
    if (late === "release") holdRequests();
    restart();
    await sim.advance(500);
    if (late === "claim") holdRequests();
    while (worker.started.length < 2) await sim.advance(100);
    if (late === "claim") restart();
    await sim.advance(500);
    sim.heal();
    await sim.advance("3s");
    const claims = sim.history.changes.filter(({ key, value }) => key.includes("/owner/") && value);
    expect(claims.map(({ revision }) => revision)).toEqual(
      worker.started.map(({ fence }) => fence.revision),
    );
    expect(worker.started).toHaveLength(late === "claim" ? 3 : 2);
    checkSettled(sim, 1, 1);
  }),
);

describe("handover", () => {
  simulated("a move waits for the body, whose checkpoint the next owner reads", async (sim) => {
    const client = sim.client();
    const [old] = await fleet(sim, 1, {
      body: async (shard) => {
        await shard.until();
        await sim.sleep("3s");
        expect(shard.lost.aborted).toBe(false);
        await shard.kv.put("checkpoint", "42");
      },
    });
    const read: unknown[] = [];
    const [next] = await fleet(sim, 1, {
      body: async (shard) => {
        read.push((await client.kv.get("checkpoint"))?.text);
        await shard.until();
      },
    });
    await old.stop();
    await sim.advance("1s");
    expect([read, old.errors]).toEqual([["42"], []]);
    expect(next.started[0]!.fence > old.started[0]!.fence).toBe(true);
    await expect(old.started[0]!.kv.put("checkpoint", "0")).rejects.toMatchObject({
      code: "CLOSED",
    });
    checkSettled(sim, 1, 1);
  });

  test.each([
    { who: "the planner", at: 0 },
    { who: "another worker", at: 1 },
  ])("a shard is unowned for less than 100 ms when $who stops", ({ at }) =>
    simulate({ members: 3 }, async (sim) => {
      const workers = await fleet(sim, 30, {}, {}, {});
      const { holds } = sim.history;
      const settled = holds.length;
      await workers[at]!.client.close({ grace: "5s" });
      await sim.advance("1s");
      checkSettled(sim, 30, 2);
      const gapsMs = holds
        .slice(settled)
        .filter(({ names }) => names[0]!.includes("/owner/"))
        .map(({ names, fromMs }) => {
          const previous = holds.slice(0, settled).findLast((hold) => hold.names[0] === names[0]);
          return fromMs - previous!.toMs;
        });
      expect(gapsMs).toHaveLength(10);
      expect(Math.max(...gapsMs)).toBeLessThan(100);
      expect(workers.flatMap(({ errors }) => errors)).toEqual([]);
      expect(await workers[at]!.ended).toBeNull();
    }),
  );

  simulated(
    "with fastFailover, the shards of a crashed planner move within a second",
    async (sim) => {
      const client = sim.client({ session: { fastFailover: true } });
      startWorker(client, { count: 6 });
      await sim.advance("1s");
      await fleet(sim, 6, {}, {});
      sim.crash(client);
      await sim.advance("1s");
      checkSettled(sim, 6, 2);
    },
  );

  simulated("a worker stops although the planner does not respond", async (sim) => {
    const [planner, worker] = await fleet(sim, 4, {}, {});
    await sim.pause(planner.client);
    const startMs = sim.nowMs;
    await worker.stop();
    expect(sim.nowMs - startMs).toBeLessThan(500);
    expect(await worker.client.kv.count(`${PREFIX}owner/`)).toBe(2);
  });

  simulated("a body that exceeds its grace period is reported and fenced off", async (sim) => {
    const [stuck] = await fleet(sim, 2, { grace: "5s", body: () => new Promise(() => {}) });
    const [next] = await fleet(sim, 2, {});
    expect(next.shards.size).toBe(0);
    await sim.advance("4s");
    const [id] = idsOf(next);
    expect(stuck.errors).toMatchObject([{ id, error: { code: "TIMEOUT" } }]);
    const shard = stuck.shards.get(id!)!;
    expect(shard.lost.aborted).toBe(true);
    await expect(shard.kv.put("late", "1")).rejects.toMatchObject({ code: "LOCK_LOST" });
    expect(await stuck.stop()).toBeNull();
    await sim.advance("1s");
    checkSettled(sim, 2, 1);
  });

  simulated(
    "a paused worker cannot write after its shards have moved, and rejoins",
    async (sim) => {
      const [paused, other] = await fleet(sim, 4, {}, {});
      const [shard] = paused.shards.values();
      await sim.pause(paused.client);
      await sim.advance("15s");
      expect(other.shards.size).toBe(4);
      expect((await other.client.txn().if(shard!.guard).commit()).succeeded).toBe(false);
      sim.resume(paused.client);
      expect(shard!.signal.reason).toMatchObject({ code: "LOCK_LOST", reason: "stalled" });
      expect(shard!.remaining()).toBe(0);
      await sim.advance("3s");
      checkSettled(sim, 4, 2);
    },
  );

  simulated(
    "a shard whose owner key is deleted is lost, and claimed with a new fence",
    async (sim) => {
      const [worker] = await fleet(sim, 2, {});
      const [first, second] = [worker.shards.get("0")!, worker.shards.get("1")!];
      await first.verify();
      await sim.client().kv.delete(`${PREFIX}owner/0`);
      await expect(first.verify()).rejects.toMatchObject({ code: "LOCK_LOST" });
      await sim.advance("1s");
      expect(first.lost.reason).toMatchObject({ code: "LOCK_LOST", reason: "deleted" });
      expect(worker.shards.get("0")!.fence > first.fence).toBe(true);
      expect(second.signal.aborted).toBe(false);
    },
  );

  simulated("an assignment from a second planner never makes a second owner", async (sim) => {
    const [planner, a, b] = await fleet(sim, 4, { capacity: 0 }, { name: "a" }, { name: "b" });
    await sim.pause(planner.client);
    const value = JSON.stringify({ count: 4, rejoinDelayMs: 0, shards: ["0", "1", "2", "3"] });
    await sim.client().kv.put(`${PREFIX}group/assignment/b`, value);
    await sim.advance("2s");
    expect(sizesOf([a, b])).toEqual([2, 2]);
    sim.resume(planner.client);
    await sim.advance("2s");
    checkSettled(sim, 4, 2);
  });

  simulated("an owner key that a restore brings back on a live lease is released", async (sim) => {
    const [other, worker] = await fleet(sim, 1, {}, { name: "w", capacity: 0 });
    await other.stop();
    // A restore that keeps the cluster id: the old key is back, and watches find their revision compacted.
    const leaseId = await worker.client.session.open();
    sim.dropAcks(worker.client);
    await other.client.kv.put(`${PREFIX}owner/0`, "w", { leaseId });
    await fleet(sim, 1, {});
    await sim.compact();
    sim.heal();
    await sim.advance("3s");
    expect(await worker.client.session.open()).toBe(leaseId);
    checkSettled(sim, 1, 1);
  });

  simulated("a compaction while the worker is disconnected interrupts no shard", async (sim) => {
    const [worker] = await fleet(sim, 3, {});
    const other = sim.client();
    sim.partition(worker.client, 0);
    for (const value of ["1", "2", "3"]) await other.kv.put("k", value);
    await sim.compact();
    await sim.advance("3s");
    sim.heal();
    await sim.advance("15s");
    expect([worker.shards.size, interruptions([worker])]).toEqual([3, 0]);
  });

  simulated("a claim whose response is lost leaves no key behind", async (sim) => {
    const operator = sim.client();
    const client = sim.client({ timeout: "1s", session: { ttl: "60s" } });
    const worker = startWorker(client, { ids: [] });
    await sim.advance("1s");
    sim.delay(client, 50);
    await operator.shards("feeds").setIds(["kept", "removed"]);
    await operator.watch(`${PREFIX}owner/`).next();
    sim.dropAcks(client);
    await operator.shards("feeds").setIds(["kept"]);
    await sim.advance("3s");
    expect(worker.started).toEqual([]);
    sim.heal();
    await sim.advance("10s");
    expect(idsOf(worker)).toEqual(["kept"]);
    expect(await operator.kv.count(`${PREFIX}owner/`)).toBe(1);
  });
});

describe("names", () => {
  const named = (name: string) => ({ name, rejoinDelay: "30s" }) as const;

  simulated("a rolling restart gives every worker its shards back", async (sim) => {
    const workers = [...(await fleet(sim, 10, named("w0"), named("w1"), named("w2")))];
    const before = workers.map(idsOf);
    for (const at of [0, 1, 2]) {
      const others = workers.filter((_, each) => each !== at);
      const interrupted = interruptions(others);
      await workers[at]!.client.close({ grace: "1s" });
      await sim.advance("20s");
      const { workers: listed, unowned } = await sim.client().shards("feeds").status();
      expect([listed[at]!.state, unowned.toSorted()]).toEqual(["away", before[at]]);
      [workers[at]] = await fleet(sim, 10, named(`w${at}`));
      expect(interruptions(others)).toBe(interrupted);
    }
    await sim.advance("1m");
    expect(workers.map(idsOf)).toEqual(before);
    expect(interruptions(workers)).toBe(0);
  });

  simulated("reserved shards move after the delay, even if the planner changes", async (sim) => {
    const [planner, gone, last] = await fleet(sim, 6, {}, named("gone"), {});
    await gone.stop();
    await sim.advance("20s");
    await planner.stop();
    await sim.advance("8s");
    expect(last.shards.size).toBe(4);
    await sim.advance("4s");
    checkSettled(sim, 6, 1);
  });

  simulated(
    "a process that replaces a crashed one gets its shards when the lease expires",
    async (sim) => {
      const [other, crashed] = await fleet(sim, 6, {}, { name: "w" });
      const interrupted = interruptions([other]);
      await sim.pause(crashed.client);
      const [replacement] = await fleet(sim, 6, { name: "w" });
      await sim.advance("12s");
      expect(idsOf(replacement)).toEqual(idsOf(crashed));
      expect([interruptions([other]), replacement.errors]).toEqual([interrupted, []]);
    },
  );

  simulated("a second process with the same name waits, and is told why", async (sim) => {
    const [first, second] = await fleet(sim, 2, { name: "w" }, { name: "w" });
    await sim.advance("1m");
    expect(sizesOf([first, second])).toEqual([2, 0]);
    expect(String(second.errors[0]?.error)).toContain('already has a running worker "w"');
  });

  simulated(
    "a drained worker owns nothing, also after a restart, until it is undrained",
    async (sim) => {
      const [other, first] = await fleet(sim, 6, {}, named("w/1"));
      const feeds = sim.client().shards("feeds");
      await feeds.drain("w/1");
      await sim.advance("1s");
      expect(sizesOf([other, first])).toEqual([6, 0]);
      await first.client.close();
      const [second] = await fleet(sim, 6, named("w/1"));
      expect(second.started).toEqual([]);
      expect((await feeds.status()).workers.at(-1)).toMatchObject({
        name: "w/1",
        state: "drained",
      });
      await feeds.undrain("w/1");
      await sim.advance("1s");
      checkSettled(sim, 6, 2);
      await expect(feeds.drain("typo")).rejects.toThrow('has no worker "typo"');
    },
  );

  simulated(
    "draining an absent worker ends its reservation, and a generated name leaves no mark",
    async (sim) => {
      const [other, gone] = await fleet(sim, 6, {}, named("w"));
      const feeds = sim.client().shards("feeds");
      await gone.stop();
      await feeds.drain("w");
      await sim.advance("1s");
      expect(other.shards.size).toBe(6);
      await feeds.drain((await feeds.status()).workers[0]!.name);
      await other.client.close();
      expect((await feeds.status()).workers.map(({ name }) => name)).toEqual(["w"]);
    },
  );
});

describe("failures", () => {
  const failOn = (id: string) => (shard: Shard) => {
    if (shard.id === id) throw new Error("no such feed");
    return shard.until();
  };

  simulated("a failing shard is reported, and moves after its retries", async (sim) => {
    const [bad] = await fleet(sim, 1, { name: "bad", retries: 4, body: failOn("0") });
    const [good] = await fleet(sim, 1, {});
    await sim.advance("5s");
    expect(idsOf(good)).toEqual(["0"]);
    expect(bad.errors).toMatchObject(
      Array(5).fill({ id: "0", error: { message: "no such feed" } }),
    );
    const { failing } = await good.client.shards("feeds").status();
    expect(failing).toEqual([{ id: "0", worker: "bad", error: "no such feed" }]);
    await sim.advance("6m");
    expect((await good.client.shards("feeds").status()).failing).toEqual([]);
    expect(good.started).toHaveLength(1);
  });

  simulated(
    "a shard that fails everywhere backs off, and runs once it is repaired",
    async (sim) => {
      let broken = "0";
      const body = (shard: Shard) => failOn(broken)(shard);
      const workers = await fleet(sim, 6, { body }, { body }, { body });
      await sim.advance("4m");
      const attempts = workers.map(({ errors }) => errors.length);
      expect(Math.min(...attempts)).toBe(4);
      expect(Math.max(...attempts)).toBeLessThan(25);
      broken = "";
      await sim.advance("31s");
      checkSettled(sim, 6, 3);
    },
  );

  simulated("a body that keeps timing out in a healthy cluster is reported", async (sim) => {
    const client = sim.client();
    await sim.client().locks.acquire("taken");
    const body = () => client.locks.acquire("taken", { timeout: "1s" });
    const worker = startWorker(client, { count: 1 }, { body });
    await sim.advance("3s");
    expect(worker.errors).toEqual([]);
    await sim.advance("30s");
    expect(worker.errors[0]).toMatchObject({ id: "0", error: { code: "TIMEOUT" } });
    expect((await client.shards("feeds").status()).failing).toMatchObject([{ id: "0" }]);
  });

  simulated("a body that returns starts again after a second", async (sim) => {
    const [worker] = await fleet(sim, 1, { body: () => sim.sleep(1) });
    await sim.advance("8s");
    expect([worker.started.length, worker.errors]).toEqual([10, []]);
  });

  simulated("a process does not restart a lost shard while its old body runs", async (sim) => {
    const body = (shard: Shard) => shard.until().then(() => sim.sleep("20s"));
    const [worker] = await fleet(sim, 1, { body });
    await sim.expire(worker.client);
    await sim.advance("19s");
    expect(worker.started).toHaveLength(1);
    await sim.advance("3s");
    expect(worker.started).toHaveLength(2);
  });

  simulated("invalid values under the prefix are reported or replaced", async (sim) => {
    const [worker] = await fleet(sim, 2, { name: "w" });
    await worker.client.kv.put(`${PREFIX}group/worker/x/1`, "{");
    await worker.client.kv.put(`${PREFIX}group/assignment/w`, "null");
    await worker.client.kv.put(`${PREFIX}group/assignment/%`, "");
    await sim.advance("1s");
    expect(worker.errors).toMatchObject([{ id: null, error: { code: "INVALID_VALUE" } }]);
    checkSettled(sim, 2, 1);
  });
});

describe("settling", () => {
  /** The seconds until a new worker with default options has its first shard, and until it has `share`. */
  async function join(sim: Simulation, count: number, share: number) {
    const worker = startWorker(sim.client(), { count });
    const startMs = sim.nowMs;
    const seconds: number[] = [];
    for (const size of [1, share]) {
      while (worker.shards.size < size) await sim.advance(250);
      seconds.push(Math.floor((sim.nowMs - startMs) / 1_000));
    }
    return { worker, seconds };
  }

  simulated(
    "a new worker gets one shard after a TTL, and its share when that one works",
    async (sim) => {
      await fleet(sim, 8, {});
      expect((await join(sim, 8, 4)).seconds).toEqual([10, 13]);
    },
  );

  simulated("new workers wait 40 s after short stays, until those are forgotten", async (sim) => {
    await fleet(sim, 8, {});
    const firsts: unknown[] = [];
    for (const pause of [0, 0, 0, "11m"] as const) {
      await sim.advance(pause);
      const { worker, seconds } = await join(sim, 8, 4);
      firsts.push(seconds[0]);
      sim.crash(worker.client);
      await sim.advance("11s");
    }
    expect(firsts).toEqual([10, 40, 40, 10]);
  });

  simulated("the status says why a worker has less than its share, and until when", async (sim) => {
    const [old] = await fleet(sim, 12, {}, {});
    const feeds = sim.client().shards("feeds");
    const shortfallOf = async (name: string, options: TestWorkerOptions = {}, afterMs = 1_000) => {
      const worker = startWorker(sim.client(), {}, { name, ...options });
      const startMs = Date.UTC(2026, 0, 1) + sim.nowMs;
      await sim.advance(afterMs);
      const { workers } = await feeds.status();
      const { reason, share, until } = workers.find((each) => each.name === name)!.shortfall!;
      return { worker, why: [reason, share, until && Math.round((+until - startMs) / 1_000)] };
    };
    expect((await shortfallOf("a")).why).toEqual(["settling", 4, 10]);
    await old.stop();
    const { worker, why } = await shortfallOf("b");
    expect(why).toEqual(["deploy", 4, 30]);
    sim.crash(worker.client);
    await sim.advance("45s");
    expect((await shortfallOf("c")).why).toEqual(["crash", 4, 40]);
    const body = () => Promise.reject(new Error("no"));
    expect((await shortfallOf("d", { body }, 50_000)).why).toEqual(["failing", 3, null]);
    const waiting = (await feeds.status()).workers.filter(({ shortfall }) => shortfall !== null);
    expect(waiting.map(({ name }) => name)).toEqual(["d"]);
  });

  simulated("a crash is forgotten after ten minutes, even if the planner changes", async (sim) => {
    const [planner, , victim] = await fleet(sim, 8, {}, {}, { settle: "10s" });
    sim.crash(victim.client);
    await sim.advance("8m");
    await planner.stop();
    await sim.advance("3m");
    expect((await join(sim, 8, 4)).seconds).toEqual([10, 13]);
  });

  simulated("a restarted worker waits longer than a new machine", async (sim) => {
    const [, ...victims] = await fleet(sim, 12, {}, { settle: "10s" }, { settle: "10s" });
    await sim.advance("3m");
    sim.crash(victims[0]!.client);
    await sim.advance("11s");
    expect((await join(sim, 12, 4)).seconds).toEqual([10, 13]);
    await sim.advance("30s");
    sim.crash(victims[1]!.client);
    expect((await join(sim, 12, 4)).seconds).toEqual([40, 43]);
  });

  test.each([
    { who: "every worker", cutOff: [0, 1], outages: 1 },
    { who: "every worker, repeatedly", cutOff: [0, 1], outages: 3 },
    { who: "one worker", cutOff: [1], outages: 1 },
  ])("a cluster that is unreachable for $who is not taken for a crash", ({ cutOff, outages }) =>
    simulate({ members: 1 }, async (sim) => {
      const workers = await fleet(sim, 12, { settle: "10s" }, { settle: "10s" });
      for (let outage = 0; outage < outages; outage += 1) {
        await sim.advance("20s");
        for (const at of cutOff) sim.partition(workers[at]!.client, "all");
        await sim.advance("15s");
        sim.heal();
      }
      await sim.advance("45s");
      expect((await join(sim, 12, 4)).seconds).toEqual([10, 13]);
    }),
  );

  simulated("a worker that returns from an outage does not excuse earlier crashes", async (sim) => {
    const [, cutOff, victim] = await fleet(sim, 12, {}, {}, { settle: "10s" });
    sim.crash(victim.client);
    await sim.advance("20s");
    sim.partition(cutOff.client, "all");
    await sim.advance("15s");
    sim.heal();
    await sim.advance("5s");
    expect((await join(sim, 12, 4)).seconds).toEqual([40, 43]);
  });

  simulated("the dead processes of a crash loop make no worker look overloaded", async (sim) => {
    const [victim] = await fleet(sim, 24, { settle: "10s" }, {}, {}, {});
    sim.crash(victim.client);
    await sim.advance("15s");
    // Each process settles, and stays registered until the next three have settled too.
    for (let life = 0; life < 5; life += 1) {
      const { client, started } = startWorker(sim.client(), {}, { settle: "1s" });
      await sim.advance("2s");
      expect(started).toHaveLength(0);
      sim.crash(client);
    }
  });

  simulated("an overloaded worker is relieved by settled workers, despite a crash", async (sim) => {
    const [old, victim] = await fleet(sim, 12, {}, { settle: "10s" });
    sim.crash(victim.client);
    await sim.advance("11s");
    const joiners = [1, 2].map(() => startWorker(sim.client(), {}));
    await sim.advance("9s");
    expect(old.shards.size).toBe(12);
    await sim.advance("5s");
    expect(Math.max(...sizesOf([old, ...joiners]))).toBeLessThanOrEqual(6);
  });

  simulated("a restarted planner does not take its shards back from a slow one", async (sim) => {
    const [victim, other] = await fleet(sim, 8, { name: "w", settle: "10s" }, {});
    await sim.advance("15s");
    sim.delay(other.client, 100);
    sim.crash(victim.client);
    const successor = startWorker(sim.client(), {}, { name: "w" });
    await sim.advance("15s");
    expect(sizesOf([other, successor])).toEqual([8, 0]);
  });

  simulated("a crash after an outage counts", async (sim) => {
    await fleet(sim, 8, {});
    sim.kill(0);
    await sim.advance("12s");
    await sim.restart(0);
    await sim.advance("20s");
    const { worker } = await join(sim, 8, 4);
    sim.crash(worker.client);
    await sim.advance("11s");
    expect((await join(sim, 8, 4)).seconds).toEqual([40, 43]);
  });

  simulated("a worker that is paused during its start has its share again at once", async (sim) => {
    const workers = [0, 1].map(() => startWorker(sim.client(), { count: 8 }));
    await sim.advance("1s");
    await sim.pause(workers[0]!.client, "30s");
    await sim.advance("5s");
    checkSettled(sim, 8, 2);
  });

  simulated("a worker has its share again 40 s after a pause", async (sim) => {
    const workers = [0, 1].map(() => startWorker(sim.client(), { count: 8 }));
    await sim.advance("11s");
    await sim.pause(workers[0]!.client, "30s");
    await sim.advance("35s");
    expect(sizesOf(workers)).toEqual([0, 8]);
    await sim.advance("10s");
    checkSettled(sim, 8, 2);
  });

  simulated("a registration has the last error, which causes no write itself", async (sim) => {
    let message = "first";
    const body = (shard: Shard) =>
      shard.id === "0" ? Promise.reject(new Error(message)) : shard.until();
    startWorker(sim.client(), { count: 3 }, { body, retries: 0, settle: "10s" });
    const feeds = sim.client().shards("feeds");
    await sim.advance("11s");
    message = "second";
    await sim.advance("28s");
    expect((await feeds.status()).failing).toMatchObject([{ id: "0", error: "first" }]);
    await sim.advance("2s"); // It reports its age.
    expect((await feeds.status()).failing).toMatchObject([{ id: "0", error: "second" }]);
  });

  test("the watch events of a start and a stop grow linearly with the workers", async () => {
    const eventsOf = (workers: number) =>
      simulate({ members: 1, seed: 1 }, async (sim) => {
        using decode = vi.spyOn(WatchResponse, "decode");
        const events = () =>
          decode.mock.results.reduce((sum, { value }) => sum + value.events.length, 0);
        const all = Array.from({ length: workers }, () => sim.client()).map((client) =>
          startWorker(client, { count: 2 * workers }),
        );
        await sim.advance("15s");
        checkSettled(sim, 2 * workers, workers);
        const start = events();
        await all.at(-1)!.stop();
        await sim.advance("1s");
        checkSettled(sim, 2 * workers, workers - 1);
        return { start, stop: events() - start };
      });
    const [few, many] = [await eventsOf(10), await eventsOf(50)];
    expect(Math.min(few.start, few.stop)).toBeGreaterThan(20);
    expect(many.start).toBeLessThan(5.5 * few.start);
    expect(many.stop).toBeLessThan(5.5 * few.stop);
  });

  simulated("shards without an owner go to a new worker at once", async (sim) => {
    const [old] = await fleet(sim, 8, {});
    const next = startWorker(sim.client(), {});
    await sim.advance("1s");
    await old.stop();
    await sim.advance(500);
    expect(next.shards.size).toBe(8);
  });

  simulated("a new worker whose bodies fail interrupts one shard at a time", async (sim) => {
    const [healthy] = await fleet(sim, 20, {});
    startWorker(sim.client(), {}, { body: () => Promise.reject(new Error("wrong password")) });
    for (let tick = 0; tick < 400; tick += 1) {
      await sim.advance(250);
      expect(healthy.shards.size).toBeGreaterThanOrEqual(19);
    }
  });

  simulated("a broken worker loses all its shards, however many fail", async (sim) => {
    const [, healthy] = await fleet(sim, 600, { body: () => Promise.reject(new Error("no")) }, {});
    await sim.advance("3s");
    expect(healthy.shards.size).toBe(600);
  });

  simulated("shards move while the planner is blocked, and none waits for it", async (sim) => {
    const blocked = sim.client({ session: { ttl: "5m" } });
    startWorker(blocked, { count: 12 });
    await sim.advance(90);
    const [stops, stays] = [startWorker(sim.client(), {}), startWorker(sim.client(), {})];
    await sim.advance("15s");
    await sim.pause(blocked);
    await stops.stop();
    await sim.advance("8s");
    expect(stays.shards.size).toBe(8);
    sim.resume(blocked);
    await sim.advance("3s");
    checkSettled(sim, 12, 2);
  });
});

describe("restarts", () => {
  const named = { name: "w", rejoinDelay: "30s" } as const;

  test.each([1, 2, 3, 4])("the rejoin delay passes while no worker runs, seed %i", (seed) =>
    simulate({ members: 1, seed }, async (sim) => {
      const workers = await fleet(sim, 6, named, { ...named, name: "b" }, { ...named, name: "c" });
      await Promise.all(workers.map((worker) => worker.stop()));
      await sim.advance("32s");
      await fleet(sim, 6, named);
      checkSettled(sim, 6, 1);
    }),
  );

  simulated("a reservation that has ended leaves no lease", async (sim) => {
    let [other, worker] = await fleet(sim, 4, {}, named);
    for (let restart = 0; restart < 3; restart += 1) {
      await worker.client.close({ grace: "1s" });
      [worker] = await fleet(sim, 4, named);
    }
    expect(await other.client.leases.list()).toHaveLength(2);
  });

  simulated(
    "a restarted worker starts no removed id, and nothing while it is drained",
    async (sim) => {
      const feeds = sim.client().shards("feeds");
      const runOnce = async () => {
        const worker = startWorker(sim.client(), { ids: [] }, named);
        await sim.advance("2s");
        await worker.stop();
        return worker.started.map(({ id }) => id);
      };
      await feeds.addIds(["acme", "globex"]);
      expect(await runOnce()).toEqual(["acme", "globex"]);
      await feeds.removeIds(["globex"]);
      expect(await runOnce()).toEqual(["acme"]);
      await feeds.drain("w");
      expect(await runOnce()).toEqual([]);
    },
  );

  simulated("released shards do not wait for a process with the same name", async (sim) => {
    const body = (shard: Shard) =>
      shard.until().then(() => (shard === slow ? sim.sleep("20s") : null));
    let slow: Shard | undefined;
    const [old, other] = await fleet(sim, 8, { name: "w", body }, {}, { name: "w" });
    [slow] = old.shards.values();
    void old.stop();
    await sim.advance("1s");
    expect(other.shards.size).toBe(7);
  });

  simulated("after an outage, shards do not wait for the leases of lost sessions", async (sim) => {
    await fleet(sim, 4, {}, {});
    sim.kill(0);
    await sim.advance("12s");
    await sim.restart(0);
    await sim.advance("6s");
    checkSettled(sim, 4, 2);
  });
});

describe("tenants", () => {
  simulated("concurrent additions and removals write the list a few times", async (sim) => {
    const groups = Array.from({ length: 10 }, () => sim.client().shards("feeds"));
    const ids = Array.from({ length: 100 }, (_, at) => `t${at}`);
    await groups[0]!.addIds(["old", "kept"]);
    const additions = ids.map((id, at) => groups[at % 10]!.addIds([id]));
    await Promise.all([...additions, groups[0]!.removeIds(["old", "unknown"])]);
    expect((await groups[0]!.status()).unowned.toSorted()).toEqual(["kept", ...ids].sort());
    const { kv } = sim.client();
    expect((await kv.get(`${PREFIX}group/ids`))!.version).toBeLessThan(12);
    expect(await kv.count(`${PREFIX}change/`)).toBe(0);
  });

  simulated("an addition that does not fit is refused, and others are not", async (sim) => {
    const feeds = sim.client().shards("feeds");
    const long = (prefix: string) =>
      Array.from({ length: 2_500 }, (_, at) => `${prefix}${at}`.padEnd(250));
    await feeds.addIds(long("a"));
    const results = await Promise.allSettled([feeds.addIds(long("b")), feeds.addIds(["small"])]);
    expect(results).toMatchObject([{ reason: { name: "RangeError" } }, { status: "fulfilled" }]);
    expect((await feeds.status()).total).toBe(2_501);
    expect(await sim.client().kv.count(`${PREFIX}change/`)).toBe(0);
  });

  simulated("a removal can wait until the bodies have ended", async (sim) => {
    const body = (shard: Shard) => shard.until().then(() => sim.sleep("5s"));
    const worker = startWorker(sim.client(), { ids: ["a", "b", "c", "d"] }, { body });
    await sim.advance("1s");
    const feeds = sim.client().shards("feeds");
    await feeds.removeIds(["a", "b"], { wait: true });
    expect(idsOf(worker)).toEqual(["c", "d"]);
    const impatient = feeds.removeIds(["c"], { wait: true, timeout: "1s" });
    await expect(impatient).rejects.toMatchObject({ code: "TIMEOUT" });
    await feeds.removeIds(["c"], { wait: true });
    expect(idsOf(worker)).toEqual(["d"]);
  });

  simulated("a router learns when the worker has joined, and who owns an id", async (sim) => {
    const client = sim.client();
    const feeds = client.shards("feeds");
    await using owners = await feeds.owners();
    await expect(feeds.joined({ timeout: "1s" })).rejects.toMatchObject({ code: "TIMEOUT" });
    await expect(owners.waitFor("a", { timeout: "1s" })).rejects.toMatchObject({ code: "TIMEOUT" });
    const worker = startWorker(client, { ids: ["a"] }, { name: "w" });
    await feeds.joined();
    expect((await feeds.status()).workers).toMatchObject([{ name: "w" }]);
    expect(await owners.waitFor("a")).toMatchObject({ worker: "w" });
    await sim.advance(50);
    expect([feeds.owns("a"), feeds.owns("b"), sim.client().shards("feeds").owns("a")]).toEqual([
      true,
      false,
      false,
    ]);
    await worker.stop();
    expect(feeds.owns("a")).toBe(false);
    const waiting = expect(owners.waitFor("b")).rejects.toMatchObject({ code: "CLOSED" });
    await owners.close();
    await waiting;
  });

  test.each([30, 3_000])(
    "six groups of one shard spread over workers that start %i ms apart",
    (gapMs) =>
      simulate({ members: 1 }, async (sim) => {
        const names = ["a", "b", "c", "d", "e", "f"];
        const clients = [sim.client(), sim.client(), sim.client()];
        for (const client of clients) {
          for (const name of names)
            void client.shards(name, { count: 1 }).run((shard) => shard.until());
          await sim.advance(gapMs);
        }
        await sim.advance("20s");
        const owned = (client: (typeof clients)[0]) =>
          names.filter((name) => client.shards(name).owns("0"));
        expect(clients.map((client) => owned(client).length)).toEqual([2, 2, 2]);
      }),
  );
});

describe("definition", () => {
  simulated("a worker that disagrees with the stored group is refused", async (sim) => {
    const client = sim.client();
    expect(String(await startWorker(client, {}).ended)).toContain("does not exist; pass { count }");
    await fleet(sim, 4, {});
    expect(await startWorker(client, { count: 8 }).ended).toMatchObject({
      code: "FAILED_PRECONDITION",
      message:
        'the shard group "feeds" has count 4, but this client has count 8; use count 4, omit count, or change the group with resize(8)',
    });
    expect(String(await startWorker(client, { ids: ["a"] }).ended)).toContain("a list of ids");
    await expect(client.shards("feeds", { count: 8 }).owners()).rejects.toThrow("has count 4");
    await expect(client.shards("feeds").setIds(["a"])).rejects.toThrow("has count 4");
    checkSettled(sim, 4, 1);
  });

  simulated(
    "after a resize, no shard starts until all of the old count have ended",
    async (sim) => {
      const body = (shard: Shard) => shard.until().then(() => sim.sleep("5s"));
      const [fixed] = await fleet(sim, 4, { body });
      const following = startWorker(sim.client(), {}, { settle: 0 });
      await sim.advance("7s");
      await sim.client().shards("feeds").resize(6);
      await sim.advance("4s");
      expect(sizesOf([fixed, following])).toEqual([2, 0]);
      await sim.advance("2s");
      expect(await fixed.ended).toMatchObject({ code: "FAILED_PRECONDITION" });
      expect([...following.shards.values()].map(({ count }) => count)).toEqual(Array(6).fill(6));
      expect(following.errors).toEqual([]);
      checkSettled(sim, 6, 1);
    },
  );

  simulated("ids change at run time, and concurrent changes are all kept", async (sim) => {
    const worker = startWorker(sim.client(), { ids: ["acme", "a/b", "old"] });
    await sim.advance("1s");
    const changes = [
      (ids: readonly string[]) => [...ids, "Zoë"],
      (ids: readonly string[]) => [...ids, "a"],
      (ids: readonly string[]) => ids.filter((id) => id !== "old"),
    ];
    await Promise.all(changes.map((change) => sim.client().shards("feeds").setIds(change)));
    await sim.advance("1s");
    expect(idsOf(worker)).toEqual(["Zoë", "a", "a/b", "acme"]);
    expect(interruptions([worker])).toBe(1);

    using warn = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
    startWorker(sim.client(), { ids: ["acme", "old"] });
    await sim.advance("1s");
    expect(warn.mock.calls[0]?.[0]).toContain('exists without the id "old"');
    startWorker(sim.client(), { ids: ["Zoë", "a/b", "acme"] });
    await sim.advance("1s");
    expect(warn.mock.calls[1]?.[0]).toContain('exists with the id "a"');
    startWorker(sim.client(), { ids: ["Zoë", "a", "a/b", "acme"] });
    await sim.advance("1s");
    expect(warn).toHaveBeenCalledTimes(2);
    sim.history.check(exclusiveShards("feeds"));
  });

  simulated("a worker warns when another client replaces the list that it has set", async (sim) => {
    using warn = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
    const client = sim.client();
    const feeds = client.shards("feeds");
    await feeds.setIds(["a"]);
    startWorker(client, {});
    await sim.advance("1s");
    await feeds.addIds(["b"]);
    await feeds.setIds(["a", "c"]);
    await sim.client().shards("feeds").setIds(["c", "a"]);
    await sim.advance("1s");
    expect(warn).not.toHaveBeenCalled();
    for (const ids of [["a"], ["b"]]) await sim.client().shards("feeds").setIds(ids);
    await sim.advance("1s");
    expect(warn.mock.calls).toMatchObject([[expect.stringContaining("another process"), {}]]);
  });

  simulated("any client looks up the owner of a key, and follows moves", async (sim) => {
    await using owners = await sim.client().shards("feeds", { count: 1 }).owners();
    expect(owners.get(owners.shardOf("acme"))).toBeNull();
    const [a, b] = await fleet(sim, 1, { name: "a", meta: { port: 1 } }, { name: "b" });
    const [first, second] = a.shards.size > 0 ? [a, b] : [b, a];
    const expected = ({ shards }: TestWorker, isA: boolean) => ({
      ...(isA ? { worker: "a", meta: { port: 1 } } : { worker: "b", meta: null }),
      fence: shards.get("0")!.fence,
    });
    expect(owners.get("0")).toEqual(expected(first, first === a));
    await first.stop();
    await sim.advance("1s");
    expect(owners.get("0")).toEqual(expected(second, second === a));
    await second.client.shards("feeds").resize(64);
    await sim.advance("1s");
    expect(owners.shardOf("acme")).toBe(shardOf("acme", 64));
  });

  simulated("invalid arguments are named", async (sim) => {
    const client = sim.client();
    expect(() => client.shards("feeds", { count: 0 })).toThrow("count must be an integer");
    expect(() => client.shards("feeds", { count: 1, ids: [] })).toThrow("not both");
    expect(() => client.shards("feeds", { ids: (() => []) as never })).toThrow("call setIds()");
    expect(() => client.shards("feeds", { ids: [""] })).toThrow("a shard id must be");
    expect(() => client.shards("feeds", { ids: ["x".repeat(257)] })).toThrow("at most 256 bytes");
    const many = Array.from({ length: 5_000 }, (_, at) => `${at}`.padEnd(250));
    expect(() => client.shards("feeds", { ids: many })).toThrow(
      "ids must be at most 1048576 bytes",
    );
    const run = (options: TestWorkerOptions) =>
      expect(client.shards("feeds", { count: 1 }).run(() => {}, options)).rejects;
    await run({ rejoinDelay: "1s" }).toThrow("rejoinDelay requires a name");
    await run({ weight: 0 }).toThrow("weight must be");
    await run({ capacity: -1 }).toThrow("capacity must be");
    await run({ meta: "x".repeat(20_000) }).toThrow("meta must be at most");
  });
});
