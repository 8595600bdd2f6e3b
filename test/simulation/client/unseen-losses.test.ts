// @module-tag locks
// @module-tag needs/cpu

/** Every way to hold, to lose and to end: a loss is reported exactly if the program has not seen it. */
import { inspect } from "node:util";
import { deferred } from "@conclave/base";
import type { Client, Lock, Ownership, TimedLock } from "@conclave/client";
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
import { afterEach, describe, expect, test, vi } from "vitest";

afterEach(() => vi.restoreAllMocks());

interface Scene {
  readonly sim: Simulation;
  readonly client: Client;
  readonly other: Client;
}

/** The warnings about unseen losses, up to the end of the program and its client. */
async function warningsOf(program: (scene: Scene) => Promise<unknown>): Promise<string[]> {
  const warn = vi.spyOn(process, "emitWarning").mockReturnValue();
  warn.mockClear();
  await simulate({ members: 1 }, async (sim) => {
    const [client, other] = [sim.client(), sim.client()];
    await program({ sim, client, other });
    await sim.sleep("1s");
    await client.close();
  });
  return warn.mock.calls
    .filter(([, options]) => Object(options).code === "CONCLAVE_UNSEEN_LOSS")
    .map(([message]) => String(message));
}

const lost = (reason: string, name = "a") => [
  expect.stringMatching(
    new RegExp(`"[^"]*${name}[^"]*" was lost: ${reason}.*did not notice.*\\. \\w+`),
  ),
];

const stall = ({ sim, client }: Scene) => sim.pause(client, "30s");
const remove = ({ other }: Scene) => other.kv.deleteAll("a/");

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
  "two releases and close": (hold, client) =>
    Promise.all([hold.release(), hold.release()]).then(() => client.close()),
};

describe.each(Object.entries(HOLDS))("%s", (_, take) => {
  test.each(Object.entries(LOSSES))("after %s, with every end", async (_, [reason, lose]) => {
    for (const [name, end] of Object.entries(ENDS)) {
      const warnings = await warningsOf(async (scene) => {
        const hold = (await take(scene.client))!;
        await lose(scene);
        await end(hold, scene.client);
      });
      expect(warnings, name).toEqual(reason === null ? [] : lost(reason));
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

describe.each(Object.entries(CALLBACKS))("%s", (_, run) => {
  test("warns of a stall that it has not seen", async () => {
    const program = (scene: Scene) => run(scene.client, async () => void (await stall(scene)));
    expect(await warningsOf(program)).toEqual(lost("stalled"));
  });

  test.each(["signal", "lost"] as const)("is silent if it has read %s", async (name) => {
    const program = (scene: Scene) =>
      run(scene.client, async (owned) => void (owned![name] && (await stall(scene))));
    expect(await warningsOf(program)).toEqual([]);
  });

  test("is silent without a loss", async () => {
    expect(await warningsOf(({ client, sim }) => run(client, () => sim.sleep("15s")))).toEqual([]);
  });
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
  test("is silent if it rejects with the loss", async () => {
    const program = (scene: Scene) =>
      expect(request(scene.client, () => stall(scene))).rejects.toThrow("was lost");
    expect(await warningsOf(program)).toEqual([]);
  });

  test("warns if the callback's own error hides the loss", async () => {
    const fail = (scene: Scene) => stall(scene).then(() => Promise.reject(new Error("broken")));
    const program = (scene: Scene) =>
      expect(request(scene.client, () => fail(scene))).rejects.toThrow("broken");
    expect(await warningsOf(program)).toEqual(lost("stalled"));
  });

  test("is silent if the callback throws without a loss, or the client is closed", async () => {
    const program = async ({ client }: Scene) => {
      await expect(request(client, () => Promise.reject(new Error("broken")))).rejects.toThrow();
      await expect(request(client, () => client.close())).rejects.toThrow("shutdown");
    };
    expect(await warningsOf(program)).toEqual([]);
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
    lost("deleted"),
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
  expect(await warningsOf(program)).toEqual(expected);
});

const caught = async (call: () => unknown): Promise<void> =>
  await expect((async () => call())()).rejects.toThrow("lost");

test.each<[string, "before" | "after", boolean, (lock: Lock, client: Client) => unknown]>([
  ["signal", "before", true, (lock) => lock.signal],
  ["lost", "before", true, (lock) => lock.lost],
  ["until", "before", true, (lock) => void lock.until()],
  ["the session's signal", "before", true, (_, client) => client.session.signal],
  ["signal", "after", true, (lock) => lock.signal],
  ["remaining", "after", true, (lock) => lock.remaining()],
  ["assert", "after", true, (lock) => caught(() => lock.assert())],
  ["the session's assert", "after", true, (_, client) => caught(() => client.session.assert())],
  ["verify", "after", true, (lock) => caught(() => lock.verify())],
  ["a guarded write", "after", true, (lock) => caught(() => lock.kv.put("b", ""))],
  ["tx.require", "after", true, (lock, c) => caught(() => c.transact((tx) => tx.require(lock)))],
  ["remaining", "before", false, (lock) => lock.remaining()],
  ["assert", "before", false, (lock) => lock.assert()],
  ["a guarded write", "before", false, (lock) => lock.kv.put("b", "")],
  ["contended", "before", false, (lock) => void lock.contended],
  ["the fence", "after", false, (lock) => lock.fence],
  ["printing", "after", false, (lock) => inspect(lock)],
])("whether %s %s a loss shows it: %s", async (_, when, isSeen, look) => {
  const warnings = await warningsOf(async (scene) => {
    await using lock = await scene.client.locks.acquire("a");
    if (when === "before") await look(lock, scene.client);
    await stall(scene);
    if (when === "after") await look(lock, scene.client);
  });
  expect(warnings).toEqual(isSeen ? [] : lost("stalled"));
});

test.each<[string, boolean, (lock: TimedLock, scene: Scene) => Promise<unknown>]>([
  ["it has not expired", false, async () => {}],
  ["it was released before", false, (lock) => lock.release()],
  ["it has expired", true, (_, { sim }) => sim.sleep("10s")],
  ["it was stolen", true, (_, scene) => stolen(scene)],
  ["remaining() was 0", false, (lock, { sim }) => sim.sleep("10s").then(() => lock.remaining())],
  ["extend has failed", false, (lock, s) => remove(s).then(() => caught(() => lock.extend("5s")))],
  ["verify has failed", false, (lock, s) => remove(s).then(() => caught(() => lock.verify()))],
])("whether the release of a timed lock warns if %s: %s", async (_, warns, use) => {
  const warnings = await warningsOf(async (scene) => {
    const lock = await scene.client.locks.acquireFor("a", "5s");
    await use(lock, scene);
    await lock.release();
  });
  expect(warnings).toEqual(warns ? lost("expired") : []);
});

test("a timed lock warns if it is released by its token too late, and not if it is left to expire", async () => {
  const warnings = await warningsOf(async ({ client: { locks }, sim }) => {
    const [{ token }] = [await locks.acquireFor("a", "5s"), await locks.acquireFor("b", "5s")];
    await sim.sleep("10s");
    await locks.fromToken("a", token).release();
  });
  expect(warnings).toEqual(lost("expired"));
});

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
])("%s rejects after a loss, and does not warn", async (_, program) => {
  expect(await warningsOf((scene) => expect(program(scene)).rejects.toThrow())).toEqual([]);
});

test("Web Locks warns if the callback's own error hides a loss", async () => {
  const program = ({ client, other }: Scene) => {
    const work = () => other.kv.deleteAll("web-locks/").then(() => Promise.reject("broken"));
    return expect(webLocks(client).request("a", work)).rejects.toBe("broken");
  };
  expect(await warningsOf(program)).toEqual(lost("deleted"));
});

test("a leader that never returns is reported when its client closes", async () => {
  const warnings = await warningsOf(async (scene) => {
    const started = deferred<void>();
    void scene.client.election("a").lead(() => new Promise(() => started.resolve()));
    await started.promise;
    await stall(scene);
  });
  expect(warnings).toEqual(lost("stalled"));
});

test("a client remembers 1,000 lost holds, and names 100 in a minute", async () => {
  const warnings = await warningsOf(async (scene) => {
    const take = (_: unknown, at: number) => scene.client.locks.acquire(`a${at}`);
    await Promise.all(Array.from({ length: 1_002 }, take));
    await stall(scene);
    await scene.sim.sleep("2m");
  });
  // Two are reported early, and the others by `close`.
  expect(warnings).toHaveLength(2 + 100 + 1);
  expect(warnings.at(-1)).toMatch(/^further holds/);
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
])("a holder whose fence %s has rejected gets no warning", async (_, present) => {
  const warnings = await warningsOf(async (scene) => {
    await using lock = await scene.client.locks.acquire("a");
    const timed = await scene.client.locks.acquireFor("b", "5s");
    await stall(scene);
    for (const holder of [lock, timed]) {
      await expect((async () => present(holder))()).rejects.toThrow("rejected fence");
    }
    await timed.release();
  });
  expect(warnings).toEqual([]);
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
