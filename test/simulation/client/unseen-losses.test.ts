// @module-tag locks
// @module-tag needs/cpu

/**
 * Every way to hold, to lose and to end: a loss is an error exactly if the program has not seen it.
 */
import { inspect } from "node:util";
import {
  type Client,
  type Lock,
  LockLostError,
  type Ownership,
  type TimedLock,
} from "@conclave/client";
import {
  fenceGate,
  memoryFenceStore,
  objectPrecondition,
  presentFence,
  sqlFence,
} from "@conclave/client/fencing";
import { Redlock, RedlockV4 } from "@conclave/client/redlock";
import { webLocks } from "@conclave/client/web-locks";
import { type Simulation, simulate } from "@conclave/testing";
import { describe, expect, test, vi } from "vitest";

interface Scene {
  readonly sim: Simulation;
  readonly client: Client;
  readonly other: Client;
}

/** The losses with which the program and the `close` of its client reject. */
async function errorsOf(program: (scene: Scene) => Promise<unknown>): Promise<string[]> {
  const errors: string[] = [];
  const collect = (error: unknown): void => {
    if (!(error instanceof LockLostError)) throw error;
    errors.push(error.message);
  };
  await simulate({ members: 1 }, async (sim) => {
    const [client, other] = [sim.client(), sim.client()];
    await program({ sim, client, other }).catch(collect);
    await sim.sleep("1s");
    await client.close().catch(collect);
  });
  return errors;
}

/** The warnings about lost sessions, which a simulation writes to its history. */
function warningsOf(program: (scene: Scene) => Promise<unknown>): Promise<string[]> {
  return simulate({ members: 1 }, async (sim) => {
    using note = vi.spyOn(sim.history, "note");
    const [client, other] = [sim.client(), sim.client()];
    await program({ sim, client, other });
    await sim.sleep("1s");
    await client.close().catch(() => {});
    return note.mock.calls.flatMap(
      ([text]) => /warns: (.*sessions? w.* lost.*)/.exec(text)?.[1] ?? [],
    );
  });
}

const lost = (reason: string) => [expect.stringMatching(`"a[^"]*" was lost: ${reason}`)];

const stall = ({ sim, client }: Scene) => sim.pause(client, "30s");
const remove = ({ other }: Scene) => other.kv.deleteAll("a/");
const untilAborted = ({ signal }: { readonly signal: AbortSignal }): Promise<void> =>
  new Promise((resolve) => signal.addEventListener("abort", () => resolve()));

const LOSSES: Record<string, readonly [string | null, (scene: Scene) => Promise<unknown>]> = {
  "no loss": [null, ({ sim }) => sim.sleep("15s")],
  "a stall": ["stalled", stall],
  "a deletion that it was notified of": [
    "deleted",
    (scene) => remove(scene).then(() => scene.sim.sleep("3s")),
  ],
  "a deletion at the last moment": ["deleted", remove],
};

const HOLDS: Record<string, (client: Client) => Promise<Lock | null>> = {
  acquire: ({ locks }) => locks.acquire("a"),
  try: ({ locks }) => locks.try("a"),
  "several names": ({ locks }) => locks.acquire(["a", "b"]),
  "a permit": ({ locks }) => locks.acquire("a", { permits: 1, of: 3 }),
  "a reader": ({ locks }) => locks.acquire("a", { mode: "shared" }),
  "an own session": ({ locks }) => locks.acquire("a", { session: "own" }),
  "a lock delay": ({ locks }) => locks.acquire("a", { delay: "2s" }),
  "a term": (client) => client.election("a").campaign(),
};

const ENDS: Record<string, (hold: Lock, client: Client) => unknown> = {
  release: (hold) => hold.release(),
  disposal: (hold) => hold[Symbol.asyncDispose](),
  close: (_, client) => client.close(),
  "a graceful close": (_, client) => client.close({ grace: "1s" }),
  "two releases": (hold) => Promise.all([hold.release(), hold.release()]),
};

describe.each(Object.entries(HOLDS))("%s", (_, take) => {
  test.each(Object.entries(LOSSES))("after %s, with every end", async (_, [reason, lose]) => {
    for (const [name, end] of Object.entries(ENDS)) {
      const errors = await errorsOf(async (scene) => {
        const hold = (await take(scene.client))!;
        await lose(scene);
        await end(hold, scene.client);
      });
      expect(errors, name).toEqual(reason === null ? [] : lost(reason));
    }
  });
});

type Work = (owned: Ownership | null) => Promise<void>;

/** Runs `work` in the first term or ownership, and then stops. */
function once(work: Work, start: (body: Work, signal: AbortSignal) => Promise<unknown>) {
  const stop = new AbortController();
  return start((owned) => work(owned).finally(() => stop.abort()), stop.signal);
}

/** Callbacks whose caller gets no error for a loss. */
const CALLBACKS: Record<string, (client: Client, work: Work) => Promise<unknown>> = {
  "a leader": (client, work) =>
    once(work, (body, signal) => client.election("a").lead(body, { signal })),
  "a shard": (client, work) =>
    once(work, (body, signal) =>
      client.shards("a", { count: 1 }).run(body, { signal, grace: "1m" }),
    ),
  "a once function": (client, work) =>
    client.once("a", (run) => (run.attempt === 1 ? work(run as never) : undefined)),
  "a scheduled run": async (client, work) => {
    await using schedule = client.schedule("a", "0 3 1 1 *", (run) =>
      run.attempt === 1 ? work(run as never) : undefined,
    );
    await schedule.runNow();
  },
};

test.each(Object.entries(CALLBACKS))("%s that misses a stall only warns", async (_, run) => {
  const program = (scene: Scene) => run(scene.client, async () => void (await stall(scene)));
  expect(await errorsOf(program)).toEqual([]);
  expect(await warningsOf(program)).toEqual([expect.stringMatching(/lost: stalled.*It held the/)]);
});

/** Callbacks whose caller gets an error for a loss, unless the callback throws its own. */
const REQUESTS: Record<string, (client: Client, work: () => Promise<unknown>) => Promise<unknown>> =
  {
    "a request": ({ locks }, work) => locks.request("a", work),
    "a nested request": ({ locks }, work) =>
      locks.request("a", { reentrant: true }, () => locks.request("a", { reentrant: true }, work)),
    "a retained lock": ({ locks }, work) => locks.request("a", { retain: "1m" }, work),
    "a release in the background": ({ locks }, work) =>
      locks.request("a", { releaseInBackground: true }, work),
  };

describe.each(Object.entries(REQUESTS))("%s", (_, request) => {
  test("rejects once with the loss", async () => {
    const program = (scene: Scene) =>
      expect(request(scene.client, () => stall(scene))).rejects.toThrow("was lost");
    expect(await errorsOf(program)).toEqual([]);
  });

  test("rejects only with the callback's own error", async () => {
    const fail = (scene: Scene) => stall(scene).then(() => Promise.reject(new Error("broken")));
    const program = (scene: Scene) =>
      expect(request(scene.client, () => fail(scene))).rejects.toThrow("broken");
    expect(await errorsOf(program)).toEqual([]);
  });

  test("is silent if the callback throws without a loss, or the client is closed", async () => {
    const program = async ({ client }: Scene) => {
      await expect(request(client, () => Promise.reject(new Error("broken")))).rejects.toThrow();
      await expect(request(client, () => client.close({ grace: 0 }))).rejects.toThrow("shutdown");
    };
    expect(await errorsOf(program)).toEqual([]);
  });
});

const stolen = async ({ other }: Scene, name = "a") =>
  (await other.locks.acquire(name, { steal: true })).release();

test.each<[string, (scene: Scene) => Promise<unknown>, unknown[]]>([
  [
    "a request finds the loss at its release",
    (scene) => expect(scene.client.locks.request("a", () => remove(scene))).rejects.toThrow("lost"),
    [],
  ],
  [
    "a release in the background finds the loss",
    (scene) => scene.client.locks.request("a", { releaseInBackground: true }, () => remove(scene)),
    [],
  ],
  [
    "a retained lock from acquire stalls",
    async (scene) => {
      await using _lock = await scene.client.locks.acquire("a", { retain: "1m" });
      await stall(scene);
    },
    lost("stalled"),
  ],
  [
    "a retained lock is lost between its uses",
    async (scene) => {
      await scene.client.locks.request("a", { retain: "1m" }, () => {});
      await stall(scene);
    },
    [],
  ],
  [
    "a lock exceeds its maxHold",
    async ({ client, sim }) => {
      await using _lock = await client.locks.acquire("a", { maxHold: "1s" });
      await sim.sleep("2s");
    },
    lost("max-hold"),
  ],
  [
    "a lock is stolen",
    async (scene) => {
      await using _lock = await scene.client.locks.acquire("a");
      await scene.sim.sleep("2s");
      await stolen(scene);
    },
    lost("stolen"),
  ],
  [
    "an inner request reports the loss of the session that the outer one shares",
    ({ client: { locks }, client, sim }) =>
      expect(
        locks.request("a", () => locks.request("b", () => sim.pause(client, "30s"))),
      ).rejects.toThrow('"b" was lost'),
    [],
  ],
  [
    "a resource has refused the fence",
    async (scene) => {
      const refused = Object.assign(new Error("refused"), { code: "STALE_FENCE" });
      const work = () => stall(scene).then(() => Promise.reject(refused));
      await expect(scene.client.locks.request("a", work)).rejects.toThrow("refused");
    },
    [],
  ],
  [
    "a lock is released after its client or its session was closed",
    async ({ client }) => {
      const session = client.session.fork();
      await using _first = await client.locks.acquire("a", { session });
      await using _second = await client.locks.acquire("b");
      await Promise.all([session.close(), _first.release()]);
      await client.close();
    },
    [],
  ],
  [
    "the session is lost during the release",
    async ({ client, sim }) => {
      const lock = await client.locks.acquire("a");
      sim.delay(client, "1m");
      expect(await lock.release()).toBe("unknown");
    },
    [],
  ],
  [
    "a term is transferred",
    async ({ client, other, sim }) => {
      await using term = await client.election("a").campaign();
      const next = other.election("a").campaign();
      await sim.sleep("2s");
      await term.transfer((await other.election("a").candidates())[1]!);
      await (await next).resign();
    },
    [],
  ],
  [
    "the SDK loses locks and terms of its own",
    async (scene) => {
      const { client, sim } = scene;
      client.queue("a").work(() => {});
      client.schedule("a", "* * * * * *", ({ signal }) => client.sleep(500, { signal }));
      void client.shards("a", { count: 2 }).run((shard) => shard.until());
      await client.queue("a").add(1);
      for (const _ of [1, 2, 3]) await sim.sleep(3_333).then(() => stall(scene));
    },
    [],
  ],
])("when %s", async (_, program, expected) => {
  expect(await errorsOf(program)).toEqual(expected);
});

const listen = (signal: AbortSignal): void => signal.addEventListener("abort", () => {});

const caught = async (call: () => unknown): Promise<void> =>
  await expect((async () => call())()).rejects.toThrow("lost");

test.each<[string, "before" | "after", boolean, (lock: Lock, client: Client) => unknown]>([
  ["a listener of signal", "before", true, (lock) => listen(lock.signal)],
  ["a listener of lost", "before", true, (lock) => listen(lock.lost)],
  ["until", "before", true, (lock) => void lock.until()],
  ["a listener of the session", "before", true, (_, client) => listen(client.session.signal)],
  ["aborted", "after", true, (lock) => lock.signal.aborted],
  ["the session's aborted", "after", true, (_, client) => client.session.signal.aborted],
  ["remaining", "after", true, (lock) => lock.remaining()],
  ["assert", "after", true, (lock) => caught(() => lock.assert())],
  ["the session's assert", "after", true, (_, client) => caught(() => client.session.assert())],
  ["verify", "after", true, (lock) => caught(() => lock.verify())],
  ["a guarded write", "after", true, (lock) => caught(() => lock.kv.put("b", ""))],
  ["tx.require", "after", true, (lock, c) => caught(() => c.transact((tx) => tx.require(lock)))],
  ["aborted", "before", false, (lock) => lock.signal.aborted],
  ["the session's aborted", "before", false, (_, client) => client.session.signal.aborted],
  ["a call with the signal", "before", false, ({ signal }, { kv }) => kv.get("b", { signal })],
  ["remaining", "before", false, (lock) => lock.remaining()],
  ["assert", "before", false, (lock) => lock.assert()],
  ["a guarded write", "before", false, (lock) => lock.kv.put("b", "")],
  ["contended", "before", false, (lock) => void lock.contended],
  ["the fence", "after", false, (lock) => lock.fence],
  ["printing", "after", false, (lock) => inspect(lock)],
])("whether %s %s a loss shows it: %s", async (_, when, isSeen, look) => {
  const errors = await errorsOf(async (scene) => {
    await using lock = await scene.client.locks.acquire("a");
    if (when === "before") await look(lock, scene.client);
    await stall(scene);
    if (when === "after") await look(lock, scene.client);
  });
  expect(errors).toEqual(isSeen ? [] : lost("stalled"));
});

test.each<[string, boolean, (lock: TimedLock, scene: Scene) => Promise<unknown>]>([
  ["it has not expired", false, async () => {}],
  ["it was released before", false, (lock) => lock.release()],
  ["it has expired", true, (_, { sim }) => sim.sleep("10s")],
  ["it was stolen", true, (_, scene) => stolen(scene)],
  ["remaining() was 0", false, (lock, { sim }) => sim.sleep("10s").then(() => lock.remaining())],
  ["extend has failed", false, (lock, s) => remove(s).then(() => caught(() => lock.extend("5s")))],
  ["verify has failed", false, (lock, s) => remove(s).then(() => caught(() => lock.verify()))],
])("whether the release of a timed lock rejects if %s: %s", async (_, rejects, use) => {
  const errors = await errorsOf(async (scene) => {
    const lock = await scene.client.locks.acquireFor("a", "5s");
    await use(lock, scene);
    await lock.release();
  });
  expect(errors).toEqual(rejects ? lost("expired") : []);
});

test("releasing an ended timed lock by its token is an error only after an overrun", () =>
  simulate({ members: 1 }, async (sim) => {
    const { locks } = sim.client();
    const [a, b] = [await locks.acquireFor("a", "5s"), await locks.acquireFor("b", "5s")];
    const [first, second] = [await locks.resume("a", a.token), await locks.resume("a", a.token)];
    expect([await first!.release(), await second!.release()]).toEqual(["released", "already-lost"]);
    const overrun = await locks.resume("b", b.token);
    await sim.sleep("10s");
    expect(await locks.fromToken("b", b.token).release()).toBe("already-lost");
    await expect(overrun!.release()).rejects.toThrow('"b" was lost: expired');
  }));

test.each<[string, (scene: Scene) => Promise<unknown>]>([
  ["Web Locks", (scene) => webLocks(scene.client).request("a", () => stall(scene))],
  [
    "Redlock's using",
    (scene) => new Redlock([scene.client]).using(["a"], 3_000, () => stall(scene)),
  ],
  [
    "Redlock's release",
    async (scene) => {
      const lock = await new Redlock([scene.client]).acquire(["a"], 3_000);
      await stall(scene).then(() => lock.release());
    },
  ],
  [
    "Redlock 4's unlock",
    async (scene) => {
      const lock = await new RedlockV4([scene.client]).lock("a", 3_000);
      await stall(scene).then(() => lock.unlock());
    },
  ],
])("%s rejects once after a loss", async (_, program) => {
  expect(await errorsOf((scene) => expect(program(scene)).rejects.toThrow())).toEqual([]);
});

test("a session's close rejects only for its own holds, after it has released them", () =>
  simulate({ members: 1 }, async (sim) => {
    const [client, other] = [sim.client(), sim.client()];
    const [session, intact] = [client.session.fork(), client.session.fork()];
    await Promise.all(["a", "b"].map((name) => client.locks.acquire(name, { session })));
    await client.locks.acquire("c", { session: intact });
    await other.kv.deleteAll("a/");
    await sim.sleep("3s");
    await intact.close();
    await expect(session.close()).rejects.toThrow('"a" was lost: deleted');
    expect(await other.kv.count("b/")).toBe(0);
    await client.close();
  }));

test("a client that its signal closes warns of an unseen loss", async () => {
  using warn = vi.spyOn(process, "emitWarning").mockReturnValue();
  await simulate({ members: 1 }, async (sim) => {
    const stop = new AbortController();
    await sim.client({ signal: stop.signal }).locks.acquire("a", { maxHold: "1s" });
    await sim.sleep("2s");
    stop.abort();
    await sim.sleep("1s");
  });
  expect(warn.mock.calls).toEqual([[...lost("max-hold"), { code: "CONCLAVE_SHUTDOWN" }]]);
});

test("a lost session warns once, and names what the program had on it", async () => {
  const warnings = await warningsOf(async (scene) => {
    const { client, sim } = scene;
    await client.locks.acquire("a");
    void client.election("b").lead((term) => term.until());
    void client.shards("c", { count: 1 }).run((shard) => shard.until());
    client.queue("d").work(() => {});
    await client.services.register("e", { addr: "a:1" });
    await sim.sleep("20s");
    await stall(scene);
  });
  const [cause, held] = warnings[0]!.split(". It held ");
  expect([warnings.length, cause]).toEqual([1, expect.stringMatching(/lost: stalled; .*blocked/)]);
  expect(held!.split(", ").sort()).toEqual([
    'a worker of the queue "d"',
    'the leadership "b"',
    'the lock "a"',
    expect.stringMatching(/^the registration ".*e\/a:1"$/),
    'the shards "0" of "c"',
  ]);
});

test.each<[string, number, (client: Client) => Promise<unknown>]>([
  ["a released lock", 0, (client) => client.locks.request("a", () => {})],
  ["a finished job", 0, (client) => client.once("a", () => {})],
  ["a committed transaction", 0, (client) => client.transact((tx) => tx.put("a", "1"))],
  ["a running job", 1, async (client) => void client.once("a", untilAborted).catch(() => {})],
  ["the program's use of the lease", 1, (client) => client.session.open()],
])("a session that is lost in a pause, after %s, warns %d times", async (_, count, use) => {
  const warnings = await warningsOf(async (scene) => {
    await use(scene.client);
    await scene.sim.sleep("1s");
    await stall(scene);
  });
  expect(warnings).toHaveLength(count);
});

test("a session that is closed does not warn", async () => {
  expect(await warningsOf(({ client }) => client.locks.acquire("a"))).toEqual([]);
});

test("a client names 100 lost sessions in a minute, and remembers 1,000 lost holds", async () => {
  const lose = (count: number, session: "own" | "shared") => async (scene: Scene) => {
    const take = (_: unknown, at: number) => scene.client.locks.acquire(`a${at}`, { session });
    await Promise.all(Array.from({ length: count }, take));
    await stall(scene);
  };
  const warnings = await warningsOf(lose(105, "own"));
  expect([warnings.length, warnings.at(-1)]).toEqual([101, expect.stringMatching(/^further/)]);
  const errors = await errorsOf(async (scene) => {
    await scene.client.locks.acquire("forgotten");
    await lose(1_000, "shared")(scene);
  });
  expect(errors).toEqual(lost("stalled"));
});

const NEWEST = Number.MAX_SAFE_INTEGER;

test.each<[string, (holder: Pick<Lock, "fence">) => unknown]>([
  [
    "a gate",
    async ({ fence }) => {
      const gate = fenceGate(memoryFenceStore());
      await gate.admit("a", NEWEST);
      await gate.admit("a", fence);
    },
  ],
  [
    "an object store",
    ({ fence }) => {
      const { metadata } = objectPrecondition("a", null, NEWEST);
      objectPrecondition("a", { version: "1", metadata }, fence);
    },
  ],
  [
    "a row",
    ({ fence }) =>
      sqlFence({ dialect: "postgres", table: "a", column: "b" }, fence).assertApplied(0),
  ],
  ["PostgreSQL", (holder) => presentFence(holder, () => Promise.reject({ code: "ZF001" }))],
])("a holder whose fence %s has rejected gets no second error", async (_, present) => {
  const errors = await errorsOf(async (scene) => {
    await using lock = await scene.client.locks.acquire("a");
    const timed = await scene.client.locks.acquireFor("b", "5s");
    await stall(scene);
    for (const holder of [lock, timed]) {
      await expect((async () => present(holder))()).rejects.toThrow("rejected fence");
    }
    await timed.release();
  });
  expect(errors).toEqual([]);
});

test("a session that is closed together with its client releases an unchecked lock", async () => {
  await simulate({ members: 1 }, async (sim) => {
    const client = sim.client();
    await client.locks.acquire("a");
    await Promise.all([client.session.close(), client.close()]);
    await sim.sleep("1s");
    expect(await sim.client().kv.count("a/")).toBe(0);
  });
});

test.each([300, 5_000])(
  "in an outage, close with an unchecked lock keeps to the client's timeout of %i ms",
  async (timeout) => {
    await simulate({ members: 1 }, async (sim) => {
      const client = sim.client({ timeout });
      await client.locks.acquire("a", { timeout: "10s" });
      sim.delay(client, "1m");
      const closing = client.close().then(() => "closed");
      expect(await Promise.race([closing, sim.sleep(timeout + 100)])).toBe("closed");
    });
  },
);

test("a second close of a session waits for the first one's check and revocation", () =>
  simulate({ members: 1 }, async (sim) => {
    const client = sim.client();
    const session = client.session.fork();
    await client.locks.acquire("stock", { session });
    void session.close();
    await session.close();
    expect(await client.kv.count("stock/")).toBe(0);
  }));

test("a close from a listener of the closing session also waits for the revocation", () =>
  simulate({ members: 1 }, async (sim) => {
    const client = sim.client();
    const session = client.session.fork();
    await client.locks.acquire("stock", { session });
    const closed = new Promise((resolve) => {
      session.signal.addEventListener("abort", () => resolve(session.close()));
    });
    void session.close();
    await closed;
    expect(await client.kv.count("stock/")).toBe(0);
  }));
