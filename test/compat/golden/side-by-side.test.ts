// @module-tag compatibility
// @module-tag needs/node
// @module-tag slow
// @module-tag repeat/full

/** A rolling deploy: the SDK of a release and the current one use the same names on one server. Each test runs in both directions. */
import { type Client, connect, type LockOptions } from "@conclave/client";
import { startTestServer, type TestServer } from "@conclave/testing";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from "vitest";
import { releasedSdks } from "./releases.ts";

const sdks = releasedSdks();
const directions = sdks.flatMap(({ version, sdk }) => [
  { title: `a runs ${version}, b the current SDK`, connectA: sdk.connect, connectB: connect },
  { title: `a runs the current SDK, b ${version}`, connectA: connect, connectB: sdk.connect },
]);

const poll = <Value>(read: () => Value) => expect.poll(read, { interval: 5, timeout: 15_000 });
const range = (length: number): number[] => Array.from({ length }, (_, at) => at);
const ascending = (numbers: readonly number[]): number[] => numbers.toSorted((x, y) => x - y);

/** Whether a call has settled. */
function tracked<Value>(promise: Promise<Value>): { promise: Promise<Value>; isSettled: boolean } {
  const call = { promise, isSettled: false };
  const settle = (): void => {
    call.isSettled = true;
  };
  promise.then(settle, settle);
  return call;
}

/** Keeps job handlers running until it is opened. */
function gate(): { opened: Promise<void>; open: () => void } {
  let open = (): void => {};
  const opened = new Promise<void>((resolve) => {
    open = resolve;
  });
  return { opened, open };
}

/** Ends a client's session on the server, as the expiry after a crash does. */
async function expire(client: Client, by: Client): Promise<void> {
  await by.leases.revoke(await client.session.open());
}

let server: TestServer;
let namespaces = 0;
beforeAll(async () => {
  server = await startTestServer({ logLevel: "fatal" });
});
afterAll(() => server.close());

test.each(sdks)("$version shares timed locks", async ({ sdk }) => {
  const options = { namespace: `${++namespaces}/` };
  await using released = await sdk.connect(server.endpoint, options);
  await using current = await connect(server.endpoint, options);
  const old = await released.locks.acquireFor("b", "10m");
  expect(await current.locks.tryFor(["a", "b"], "10m")).toBeNull();
  expect(await current.locks.fromToken(["b"], old.token).release()).toBe("released");
  const one = await current.locks.acquireFor(["b"], "10m");
  expect(await released.locks.fromToken("b", one.token).release()).toBe("released");

  const both = await current.locks.acquireFor(["a", "b"], "10m");
  for (const name of both.names) expect(await released.locks.tryFor(name, "10m")).toBeNull();
  const waiting = released.locks.acquireFor("b", "10m");
  await poll(async () => (await released.locks.query("b")).pending).toHaveLength(1);
  await both.release();
  await (await waiting).verify();
});

describe.each(directions)("$title", ({ connectA, connectB }) => {
  let a: Client;
  let b: Client;
  beforeEach(async () => {
    const options = { namespace: `${++namespaces}/`, session: { ttl: "60s" } } as const;
    [a, b] = await Promise.all([
      connectA(server.endpoint, options),
      connectB(server.endpoint, options),
    ]);
  });
  // Some tests end with a hold that they have made a client lose.
  afterEach(() => Promise.allSettled([a.close({ grace: 0 }), b.close({ grace: 0 })]));

  describe("locks", () => {
    test.each<{ held: LockOptions; wanted: LockOptions }>([
      { held: {}, wanted: {} },
      { held: {}, wanted: { mode: "shared" } },
      { held: { mode: "shared" }, wanted: {} },
      { held: { permits: 2, of: 3 }, wanted: { permits: 2, of: 3 } },
    ])("b waits for $wanted until a releases $held", async ({ held, wanted }) => {
      const first = await a.locks.acquire("job", { ...held, label: "first" });
      expect(await b.locks.try("job", wanted)).toBeNull();
      const second = tracked(b.locks.acquire("job", wanted));
      await poll(async () => (await a.locks.query("job")).pending).toHaveLength(1);
      expect((await b.locks.query("job")).held).toMatchObject([{ owner: { label: "first" } }]);
      expect(second.isSettled).toBe(false);
      await first.release();
      expect((await second.promise).fence.revision).toBeGreaterThan(first.fence.revision);
    });

    test("shared holds and permits that fit are granted together", async () => {
      await a.locks.acquire("read", { mode: "shared" });
      expect(await b.locks.try("read", { mode: "shared" })).not.toBeNull();
      await a.locks.acquire("pool", { permits: 2, of: 3 });
      expect(await b.locks.try("pool", { permits: 1, of: 3 })).not.toBeNull();
    });

    test("a lock on several names excludes b from each", async () => {
      await a.locks.acquire(["x", "y"]);
      expect([await b.locks.try("x"), await b.locks.try(["y", "z"])]).toEqual([null, null]);
    });

    test("a loses a lock that b steals", async () => {
      const stolen = await a.locks.acquire("job");
      await b.locks.acquire("job", { steal: true });
      await expect(stolen.kv.put("guarded", "late")).rejects.toMatchObject({ code: "LOCK_LOST" });
    });

    test("b observes the lock delay after a's session has ended", async () => {
      await a.locks.acquire("job", { delay: "1m" });
      await expire(a, b);
      expect(await b.locks.try("job")).toBeNull();
      expect((await b.locks.query("job")).held).toMatchObject([{ mode: "delay" }]);
    });

    test("concurrent read-modify-write sections lose no update", async () => {
      const fences: number[] = [];
      const increment = (client: Client) =>
        client.locks.request("job", async ({ fence }) => {
          fences.push(fence.revision);
          await client.kv.put("sum", String(Number((await client.kv.get("sum"))?.text ?? 0) + 1));
        });
      await Promise.all(range(20).map((at) => increment(at % 2 === 0 ? a : b)));
      expect((await a.kv.get("sum"))?.text).toBe("20");
      expect(fences).toEqual(ascending([...new Set(fences)]));
    });
  });

  describe("elections", () => {
    test.each(["resigns", "transfers", "expires"])("b leads only after a %s", async (ending) => {
      const [ofA, ofB] = [a.election("primary"), b.election("primary")];
      const term = await ofA.campaign({ value: "a" });
      const next = tracked(ofB.campaign({ value: "b" }));
      await poll(async () => (await ofA.candidates()).map(({ text }) => text)).toContain("b");
      await term.proclaim({ name: "a" });
      expect((await ofB.leader())?.json()).toEqual({ name: "a" });
      expect(next.isSettled).toBe(false);
      if (ending === "resigns") await term.resign();
      if (ending === "transfers") await term.transfer((await ofA.candidates()).at(-1)!);
      if (ending === "expires") await expire(a, b);
      expect((await next.promise).fence.revision).toBeGreaterThan(term.fence.revision);
      expect((await ofA.leader())?.text).toBe("b");
    });

    test("b resumes a term from a's token", async () => {
      const term = await a.election("primary").campaign({ value: "a" });
      const resumed = await b.election("primary").resume(term.token);
      expect(resumed?.fence.revision).toBe(term.fence.revision);
    });
  });

  describe("barriers and latches", () => {
    test("b waits until a releases a barrier", async () => {
      await a.barrier("gate").hold();
      const passed = tracked(b.barrier("gate").wait());
      expect(await b.barrier("gate").isHeld()).toBe(true);
      expect(passed.isSettled).toBe(false);
      await a.barrier("gate").release();
      await passed.promise;
    });

    test("a cyclic barrier trips once per round, when both have arrived", async () => {
      const [ofA, ofB] = [a.barrier("pair", { parties: 2 }), b.barrier("pair", { parties: 2 })];
      for (const generation of [1, 2, 3]) {
        const first = tracked(ofA.arriveAndWait());
        await poll(() => ofB.waiting()).toBe(1);
        expect(first.isSettled).toBe(false);
        expect(await ofB.arriveAndWait()).toMatchObject({ generation, isLast: true });
        expect(await first.promise).toMatchObject({ generation, isLast: false });
      }
    });

    test("a leaves a phase only when b does", async () => {
      const enter = (client: Client) => client.barrier("phase", { parties: 2 }).enter();
      const [ofA, ofB] = await Promise.all([enter(a), enter(b)]);
      const left = tracked(ofA.leave());
      await b.kv.put("work", "done");
      expect(left.isSettled).toBe(false);
      await Promise.all([ofB.leave(), left.promise]);
    });

    test("a latch counts both, and each name once", async () => {
      const [ofA, ofB] = [a.latch("ready", { count: 8 }), b.latch("ready", { count: 8 })];
      expect(await ofA.countDown({ by: "x" })).toBe(7);
      expect(await ofB.countDown({ by: "x" })).toBe(7);
      const opened = tracked(ofA.wait());
      await Promise.all(range(3).flatMap(() => [ofA.countDown(), ofB.countDown()]));
      expect([await ofA.left(), opened.isSettled]).toEqual([1, false]);
      expect(await ofB.countDown()).toBe(0);
      await opened.promise;
    });
  });

  describe("queues", () => {
    const EMPTY = { waiting: 0, delayed: 0, running: 0, dead: 0 };

    test("b runs a's jobs by priority, and both know their ids", async () => {
      const [ofA, ofB] = [a.queue<string>("mails"), b.queue<string>("mails")];
      await ofA.add("second", { id: "x", priority: 7 });
      await ofA.add("first", { priority: 1 });
      await ofA.add("removed", { id: "y", delay: "1h" });
      expect(await ofB.add("duplicate", { id: "x" })).toBe(false);
      expect(await ofB.counts()).toEqual({ ...EMPTY, waiting: 2, delayed: 1 });
      expect(await ofB.remove("y")).toBe(true);
      const ran: string[] = [];
      ofB.work(({ value }) => ran.push(value), { concurrency: 1 });
      await poll(() => ran).toEqual(["first", "second"]);
      await ofA.add("delayed", { delay: 20 });
      await a.txn().then(ofA.op("transactional")).commit();
      await poll(() => ran.slice(2).sort()).toEqual(["delayed", "transactional"]);
      await poll(() => ofA.counts()).toEqual(EMPTY);
    });

    test("workers of both share the jobs of both, and run each once", async () => {
      const queues = [a.queue<number>("mails"), b.queue<number>("mails")];
      const ran: number[] = [];
      const busy = new Set<unknown>();
      const both = gate();
      for (const queue of queues) {
        const handler = async ({ value }: { value: number }) => {
          ran.push(value);
          if (busy.add(queue).size === 2) both.open();
          await both.opened;
        };
        queue.work(handler, { concurrency: 2 });
      }
      await Promise.all(range(40).map((value) => queues[value % 2]!.add(value)));
      for (const queue of queues) await poll(() => queue.counts()).toEqual(EMPTY);
      expect(ascending(ran)).toEqual(range(40));
    });

    test("b takes over the job of a worker whose session has ended", async () => {
      const [ofA, ofB] = [a.queue<string>("mails"), b.queue<string>("mails")];
      await ofB.add("mail", { id: "x" });
      const stuck = gate();
      const worker = ofA.work(async (job) => {
        await job.report({ percent: 50 });
        await stuck.opened;
      });
      await poll(() => ofB.running()).toMatchObject([{ id: "x", progress: { percent: 50 } }]);
      const attempts: number[] = [];
      ofB.work(({ attempt }) => attempts.push(attempt), { backoff: 0 });
      const closed = worker.close(); // so that it does not take the job again
      await expire(a, b);
      await poll(() => attempts).toEqual([2]);
      stuck.open();
      await closed;
      await poll(() => ofA.counts()).toEqual(EMPTY);
    });

    test("b lists and retries a's dead letters, and obeys a's pause", async () => {
      const [ofA, ofB] = [a.queue<string>("mails"), b.queue<string>("mails")];
      await ofA.add("mail", { id: "x" });
      const worker = ofA.work(() => Promise.reject(new Error("bounced")), { retries: 0 });
      const letter = { id: "x", value: "mail", error: expect.stringContaining("bounced") };
      await poll(() => ofB.dead.list()).toMatchObject([letter]);
      await worker.close();
      await ofA.pause();
      const ran: string[] = [];
      ofB.work(({ value }) => ran.push(value));
      expect(await ofB.dead.retry(await ofB.dead.list())).toBe(1);
      expect([await ofA.counts(), ran]).toEqual([{ ...EMPTY, waiting: 1 }, []]);
      await ofA.resume();
      await poll(() => ran).toEqual(["mail"]);
    });
  });

  describe("once", () => {
    const LOCK = "conclave.jobs/lock/once/migrate";

    test("b waits for a's run and gets its result", async () => {
      const [started, finish] = [gate(), gate()];
      const first = a.once("migrate", async () => {
        started.open();
        await finish.opened;
        return { by: "a" };
      });
      await started.opened;
      const second = b.once("migrate", () => ({ by: "b" }));
      await poll(async () => (await a.locks.query(LOCK)).pending).toHaveLength(1);
      finish.open();
      expect(await Promise.all([first, second])).toEqual([{ by: "a" }, { by: "a" }]);
      expect(await b.forgetOnce("migrate")).toBe(true);
      expect(await a.once("migrate", () => "again")).toBe("again");
    });

    test("b runs the second attempt after a's session has ended", async () => {
      const [started, finish] = [gate(), gate()];
      const stop = new AbortController();
      const body = async () => {
        started.open();
        await finish.opened;
      };
      tracked(a.once("migrate", body, { signal: stop.signal }));
      await started.opened;
      const second = b.once("migrate", ({ attempt }) => attempt);
      await poll(async () => (await a.locks.query(LOCK)).pending).toHaveLength(1);
      await expire(a, b);
      expect(await second).toBe(2);
      stop.abort();
      finish.open();
    });
  });

  describe("schedules", () => {
    test("each scheduled time runs once, and b continues after a stops", async () => {
      const runs: { by: string; atMs: number }[] = [];
      const start = (client: Client, by: string) =>
        client.schedule("tick", "* * * * * *", ({ moment }) => {
          runs.push({ by, atMs: moment.getTime() });
          return by;
        });
      const [ofA, ofB] = [start(a, "a"), start(b, "b")];
      await poll(() => runs.length).toBeGreaterThan(0);
      await ofA.close();
      const before = runs.length;
      await poll(() => runs.length).toBeGreaterThan(before);
      await ofB.close();
      expect(runs.at(-1)?.by).toBe("b");
      expect(new Set(runs.map(({ atMs }) => atMs)).size).toBe(runs.length);
    });

    test("b reads a's runs, and runs what a requests", async () => {
      const start = (client: Client, by: string) =>
        client.schedule("report", "0 0 29 2 *", () => by);
      const ofA = start(a, "a");
      await ofA.runNow();
      await poll(() => ofA.runs()).toMatchObject([{ state: "done" }]);
      await ofA.close();
      const ofB = start(b, "b");
      expect(await ofB.runs()).toMatchObject([{ state: "done", isManual: true, result: '"a"' }]);
      await ofB.runNow();
      await poll(() => ofA.runs()).toMatchObject([{ result: '"b"' }, { result: '"a"' }]);
    });
  });

  describe("limiters", () => {
    test.each([true, false])("both draw on one budget (exact: %s)", async (exact) => {
      const options = { rate: 12, per: "1h", exact, timeout: "15s" } as const;
      const [ofA, ofB] = [a.limiter("api", options), b.limiter("api", options)];
      expect(await ofA.take("user", { count: 12 })).toMatchObject({ allowed: true });
      expect(await ofB.take("user")).toMatchObject({ allowed: false, remaining: 0 });
      const taken = await Promise.all(range(30).map((at) => (at % 2 === 0 ? ofA : ofB).take()));
      const allowed = taken.filter((each) => each.allowed).length;
      // Without `exact`, each may hold a tenth of the rate that it has not used yet.
      expect(allowed).toBeGreaterThanOrEqual(exact ? 12 : 8);
      expect(allowed).toBeLessThanOrEqual(12);
    });
  });

  describe("registrations", () => {
    test("b does not see a's unhealthy instance", async () => {
      const registration = await a.services.register(
        "api",
        { addr: "10.0.0.1:80" },
        { health: () => false },
      );
      await poll(() => b.kv.count({ prefix: "" })).toBe(connectA === connect ? 1 : 0);
      const service = await b.services.use("api");
      expect([registration.state, service.endpoints, service.invalid.size]).toEqual([
        "unhealthy",
        [],
        0,
      ]);
    });

    test("b sees a's instance of a service named traefik", async () => {
      await a.services.register("traefik", { addr: "http://10.0.0.1:80" }, { drain: 0 });
      expect((await b.services.use("traefik")).endpoints).toMatchObject([
        { addr: "http://10.0.0.1:80" },
      ]);
    });

    test("b follows a's instance, and does not take its address", async () => {
      const instance = { addr: "10.0.0.1:80", zone: "west", weight: 2, meta: { version: 1 } };
      const registration = await a.services.register("api", instance);
      const service = await b.services.use("api");
      await poll(() => service.endpoints).toMatchObject([{ ...instance, status: "up" }]);
      await registration.update({ weight: 3 });
      await poll(() => service.endpoints).toMatchObject([{ weight: 3 }]);
      const rival = tracked(b.services.register("api", { addr: instance.addr, zone: "east" }));
      await b.services.register("api", { addr: "10.0.0.2:80" });
      await poll(() => service.endpoints).toMatchObject([{ zone: "west" }, { zone: null }]);
      await registration.close();
      await rival.promise;
      await poll(() => service.endpoints).toMatchObject([{ zone: "east" }, { zone: null }]);
    });
  });

  test("transactions of both lose no update, with their locks and turns", async () => {
    const increment = (client: Client) =>
      client.transact(async (tx) => tx.put("n", `${Number(await tx.get("n")) + 1}`), {
        retry: { escalateAfter: 1 },
      });
    await Promise.all(range(20).map((at) => increment(at % 2 === 0 ? a : b)));
    expect((await a.kv.get("n"))?.text).toBe("20");
  });

  test("counters of both lose no update", async () => {
    const sums = await Promise.all(
      range(20).map((at) => (at % 2 === 0 ? a : b).counter("n").add()),
    );
    expect(ascending(sums)).toEqual(range(20).map((at) => at + 1));
  });
});

test.each(sdks)("a party of $version counts a restarted name once", async ({ sdk }) => {
  const options = { namespace: `${++namespaces}/`, session: { ttl: "60s" } } as const;
  await using earlier = await sdk.connect(server.endpoint, options);
  await using current = await connect(server.endpoint, options);
  const ofEarlier = earlier.barrier("trio", { parties: 3 });
  const arrive = (by: string) =>
    current.barrier("trio", { parties: 3 }).arriveAndWait({ step: 1, by });
  const broken = Promise.allSettled([ofEarlier.arriveAndWait(), arrive("a")]);
  await poll(() => ofEarlier.waiting()).toBe(2);
  const restarted = arrive("a");
  expect(await broken).toMatchObject(range(2).map(() => ({ reason: { code: "BARRIER_BROKEN" } })));
  const passed = await Promise.all([restarted, arrive("b"), ofEarlier.arriveAndWait()]);
  expect(passed.map(({ generation }) => generation)).toEqual([2, 2, 2]);
});
