// @module-tag shutdown
// @module-tag compatibility
// @module-tag needs/cpu

/** `close({ grace })` waits only for the methods that say so, so every declared method is listed here. */
import { Client, op } from "@conclave/client";
import { Redlock } from "@conclave/client/redlock";
import { simulate } from "@conclave/testing";
import { expect, test, vi } from "vitest";
import { entriesOf, isAsynchronous, programWith, publicSymbolsIn } from "../../docs/public-api.ts";
import { releasedClient, releasedRedlock } from "./released-sdks.ts";

/** Of each message between the closing client and the member. */
const DELAY_MS = 100;

interface Program {
  readonly client: Client;
  /** In the same namespace. It stays open. */
  readonly other: Client;
  readonly redlock: Redlock;
}

type Call = () => Promise<unknown>;

/** Prepares an object, and returns a call of each of its methods. */
type Subject = (program: Program) => Promise<Record<string, Call>> | Record<string, Call>;

const scheduleOf = (client: Client) =>
  client.schedule("job", "0 3 1 1 *", () => {}, { timezone: "UTC" });

const SUBJECTS: Record<string, Subject> = {
  Client: ({ client }) => ({
    transact: () => client.transact(async (tx) => tx.put("a", `${await tx.get("a")}`)),
    once: () => client.once("job", () => 1),
    forgetOnce: () => client.forgetOnce("job"),
    removeSchedule: () => client.removeSchedule("job"),
    mirror: () => client.mirror({ prefix: "a" }),
    live: () => client.live("a", ({ text }) => text, { fallback: "" }),
    sleep: () => client.sleep(DELAY_MS),
  }),
  Kv: ({ client: { kv } }) => ({
    get: () => kv.get("a"),
    getAll: () => kv.getAll({ key: "a" }),
    count: () => kv.count({ key: "a" }),
    put: () => kv.put("a", ""),
    delete: () => kv.delete("a"),
    deleteAll: () => kv.deleteAll({ key: "a" }),
    compact: () => kv.compact(1).catch(({ code }) => expect(code).toBe("COMPACTED")),
  }),
  Txn: ({ client }) => ({ commit: () => client.txn().then(op.put("a", "")).commit() }),
  async Leases({ client: { leases } }) {
    const { leaseId } = await leases.grant("1m");
    return {
      grant: () => leases.grant("1m"),
      revoke: () => leases.revoke(leaseId),
      timeToLive: () => leases.timeToLive(leaseId),
      keepAliveOnce: () => leases.keepAliveOnce(leaseId),
      list: () => leases.list(),
    };
  },
  Session: ({ client }) => ({ open: () => client.session.open() }),
  async Locks({ client: { locks }, other }) {
    const { token } = await other.locks.acquireFor("seat", "1m");
    return {
      request: () => locks.request("a", () => {}),
      acquire: () => locks.acquire("a"),
      try: () => locks.try("a"),
      acquireFor: () => locks.acquireFor("a", "1m"),
      tryFor: () => locks.tryFor("a", "1m"),
      resume: () => locks.resume("seat", token),
      query: () => locks.query(),
    };
  },
  async TimedLock({ client }) {
    const lock = await client.locks.acquireFor("seat", "1m");
    return {
      extend: () => lock.extend("1m"),
      verify: () => lock.verify(),
      release: () => lock.release(),
    };
  },
  async GuardedKv({ client }) {
    const { kv } = await client.locks.acquireFor("seat", "1m");
    return {
      put: () => kv.put("a", ""),
      delete: () => kv.delete("a"),
      deleteAll: () => kv.deleteAll({ key: "a" }),
      commit: () => kv.commit([]),
    };
  },
  async Election({ client, other }) {
    const { token } = await other.election("relay").campaign();
    const election = client.election("relay");
    return {
      campaign: () => client.election("free").campaign(),
      resume: () => election.resume(token),
      leader: () => election.leader(),
      candidates: () => election.candidates(),
    };
  },
  async BarrierPhase({ client }) {
    const phase = await client.barrier("alone", { parties: 1 }).enter();
    return { leave: () => phase.leave() };
  },
  async Queue({ client }) {
    const queue = client.queue<number>("jobs");
    await queue.add(1, { id: "x" });
    return {
      add: () => queue.add(2),
      addAll: () => queue.addAll([2, 3]),
      remove: () => queue.remove("x"),
      delete: () => client.queue("empty").delete(),
      counts: () => queue.counts(),
      running: () => queue.running(),
      pause: () => queue.pause(),
      resume: () => queue.resume(),
    };
  },
  Schedule: ({ client }) => ({
    next: () => scheduleOf(client).next(),
    runs: () => scheduleOf(client).runs(),
    runNow: () => scheduleOf(client).runNow(),
  }),
  async Shards({ client, other }) {
    const served = other.shards("served", { count: 1 });
    served.run((shard) => shard.until(), { name: "worker", settle: 0 }).catch(() => {});
    await served.joined();
    const counted = client.shards("counted", { count: 2 });
    const named = client.shards("named", { ids: ["a"] });
    await Promise.all([counted.resize(3), named.setIds(["a", "b"])]);
    return {
      owners: () => client.shards("served").owners(),
      status: () => counted.status(),
      drain: () => client.shards("served").drain("worker"),
      undrain: () => client.shards("served").undrain("worker"),
      resize: () => counted.resize(4),
      setIds: () => named.setIds(["c"]),
      addIds: () => named.addIds(["c"]),
      removeIds: () => named.removeIds(["b"]),
    };
  },
  async Mirror({ client, other }) {
    const mirror = await client.mirror({ prefix: "a" });
    const { revision } = await other.kv.put("b", "");
    return { atLeast: () => mirror.atLeast(revision) };
  },
  Services: ({ client: { services } }) => ({
    register: () => services.register("api", { addr: "10.0.0.1:80" }),
    use: () => services.use("api"),
  }),
  async Registration({ client }) {
    const registration = await client.services.register("api", { addr: "10.0.0.1:80" });
    return { update: () => registration.update({ weight: 2 }) };
  },
  async Redlock({ redlock, other }) {
    const lock = await new Redlock([other]).acquire(["taken"], 60_000);
    return {
      acquire: () => redlock.acquire(["a"], 1_000),
      using: () => redlock.using(["a"], 1_000, async () => {}),
      extend: () => redlock.extend(lock, 60_000),
      release: () => redlock.release(lock),
    };
  },
};

/** The methods that need no entry above, by the reason. */
const OTHERS: Record<string, RegExp> = {
  "a facade tracks all its methods":
    /^(Admin|Users|Counter|Limiter|Barrier|CyclicBarrier|Latch|DeadLetters)\./,
  "a shutdown waits for the holder or the call that it belongs to":
    /^(Hold|Ownership|Term|Job|Transaction|Requirable)\./,
  "it runs or waits until it is stopped":
    /^(Watch\.|\w+\.(changes|timings)$|Election\.(lead|observe)$|Shards\.(run|joined|entities)$|ShardOwners\.waitFor|Client\.schedule)/,
  "it makes no request of the cluster": /^(Service|Entities)\./,
  "it closes something": /\.(close|stop|quit)$/,
  "it calls Redlock": /^(Lock|RedlockV4)\./,
};

function declaredMethods(): string[] {
  const entries = entriesOf("client").filter((file) => /(src.index|redlock)\.ts$/.test(file));
  return publicSymbolsIn(programWith(new Map(), undefined, entries), entries)
    .filter((symbol) => symbol.kind === "member" && isAsynchronous(symbol))
    .map(({ name }) => name);
}

/** Whether each call succeeds if `close` follows it after `afterMs`. */
async function successesOf(
  [clientType, redlockType]: readonly [typeof Client, typeof Redlock],
  afterMs: number,
): Promise<Map<string, boolean>> {
  const successes = new Map<string, boolean>();
  await simulate({ members: 1, seed: 1 }, async (sim) => {
    const prepare = async (subject: Subject, namespace: string) => {
      const client = sim.clientOfType(clientType, { namespace });
      const other = sim.client({ namespace });
      return {
        client,
        calls: await subject({ client, other, redlock: new redlockType([client]) }),
      };
    };
    const run = async (subject: Subject, type: string, method: string) => {
      const { client, calls } = await prepare(subject, `${type}.${method}/`);
      sim.delay(client, DELAY_MS);
      const succeeded = calls[method]!().then(
        () => true,
        () => false,
      );
      await sim.sleep(afterMs);
      await client.close({ grace: "5s" });
      successes.set(`${type}.${method}`, await succeeded);
    };
    const runAll = async ([type, subject]: [string, Subject]) => {
      const { calls } = await prepare(subject, `${type}/`);
      await Promise.all(Object.keys(calls).map((method) => run(subject, type, method)));
    };
    await Promise.all(Object.entries(SUBJECTS).map(runAll));
  });
  return successes;
}

const CURRENT = [Client, Redlock] as const;
const RELEASED = [releasedClient(), releasedRedlock()] as const;

test("every declared method is either called here, with valid arguments, or needs no tracking", async () => {
  using _warn = vi.spyOn(process, "emitWarning").mockReturnValue();
  const successes = await successesOf(CURRENT, 10_000);
  const declared = declaredMethods();
  const isOther = (name: string) => Object.values(OTHERS).some((pattern) => pattern.test(name));
  expect(declared).toContain("Kv.put");
  expect(declared.filter((name) => !successes.get(name) && !isOther(name))).toEqual([]);
}, 60_000);

// Before the first response, and during the second request.
test.each([1, 2.5 * DELAY_MS])(
  "a close after %d ms finishes every call that the last release finishes",
  { timeout: 60_000 },
  async (afterMs) => {
    using _warn = vi.spyOn(process, "emitWarning").mockReturnValue();
    const released = await successesOf(RELEASED, afterMs);
    const current = await successesOf(CURRENT, afterMs);
    const finished = [...released.keys()].filter((name) => released.get(name));
    expect(finished).toContain("Kv.put");
    expect(finished.filter((name) => !current.get(name))).toEqual([]);
  },
);
