// @module-tag locks
// @module-tag needs/cpu

/** Correct programs that come close to an error, which must not reach them. */
import { type Client, ConclaveError, type Lock } from "@conclave/client";
import { type Simulation, simulate } from "@conclave/testing";
import { describe, expect, test, vi } from "vitest";

const inSimulation = (body: (sim: Simulation) => Promise<void>): Promise<void> =>
  simulate({ members: 1 }, body);

const many = <Item>(length: number, make: () => Item): Item[] => Array.from({ length }, make);

describe.each<[string, (client: Client) => Promise<() => Promise<unknown>>]>([
  ["a lock", (client) => client.locks.acquire("a").then((lock) => () => lock.release())],
  [
    "a term",
    (client) =>
      client
        .election("a")
        .campaign()
        .then((term) => () => term.resign()),
  ],
  ["a timed lock", (client) => client.locks.acquireFor("a", "5s").then((it) => () => it.release())],
])("the release of %s after an unseen loss", (_, acquire) => {
  // Vitest fails the run for an unhandled rejection.
  test("is no unhandled rejection, and rejects for a caller that awaits it later", async () => {
    await inSimulation(async (sim) => {
      const client = sim.client();
      const release = await acquire(client);
      await sim.pause(client, "30s");
      const released = release();
      await sim.sleep("1s");
      await expect(released).rejects.toMatchObject({ name: "LockLostError" });
    });
  });
});

describe("using without await", () => {
  const declare = (lock: Lock): void => {
    using _lock = lock as Lock & Disposable;
  };

  test("releases the lock", async () => {
    await inSimulation(async (sim) => {
      declare(await sim.client().locks.acquire("a"));
      await sim.client().locks.request("a", { timeout: "1s" }, () => {});
    });
  });

  test("throws a loss that the program has not seen", async () => {
    await inSimulation(async (sim) => {
      const client = sim.client();
      const lock = await client.locks.acquire("a");
      await sim.pause(client, "30s");
      expect(() => declare(lock)).toThrow(/"a" was lost: stalled/);
    });
  });

  test("leaves a phase, and names the right form", async () => {
    await inSimulation(async (sim) => {
      const enter = () => sim.client().barrier("b", { parties: 2 }).enter();
      const [phase, other] = await Promise.all([enter(), enter()]);
      expect(() => declare(phase as never)).toThrow(/await using/);
      await other.leave({ timeout: "1s" });
    });
  });
});

describe("isLeader", () => {
  test("is false while a transfer has no response, and true again after a refusal", async () => {
    await inSimulation(async (sim) => {
      const [election, other] = [sim.client().election("e"), sim.client().election("e")];
      const term = await election.campaign();
      const refused = term.transfer("e/nobody");
      expect(election.isLeader).toBe(false);
      await expect(refused).rejects.toMatchObject({ code: "FAILED_PRECONDITION" });
      expect(election.isLeader).toBe(true);
      const next = other.campaign();
      await sim.sleep("1s");
      const transferred = term.transfer((await election.candidates())[1]!);
      expect(election.isLeader).toBe(false);
      await Promise.all([transferred, next]);
      expect([election.isLeader, other.isLeader]).toEqual([false, true]);
    });
  });

  test("is true again once a transfer in doubt can no longer be applied", async () => {
    await inSimulation(async (sim) => {
      const client = sim.client({ session: { ttl: "1m" } });
      const election = client.election("e");
      const term = await election.campaign();
      void sim
        .client()
        .election("e")
        .campaign()
        .catch(() => {});
      await sim.sleep("1s");
      const { transport } = client.context;
      const call = transport.call.bind(transport);
      let isFull = true;
      let arrive: (() => Promise<unknown>) | undefined;
      using _spy = vi.spyOn(transport, "call").mockImplementation(async (method, ...rest) => {
        const isWrite = method.path.endsWith("/Txn") && rest[1] !== "read";
        if (isWrite && arrive !== undefined && isFull) {
          throw new ConclaveError("NO_SPACE", "not-applied", "database space exceeded");
        }
        if (!isWrite || arrive !== undefined) return await call(method, ...rest);
        arrive = () => call(method, rest[0], rest[1], {});
        sim.partition(client, "all");
        await sim.sleep("1s");
        throw new ConclaveError("TIMEOUT", "unknown", "no response");
      });
      const failed = term.transfer((await election.candidates())[1]!, { timeout: "1s" });
      await expect(failed).rejects.toMatchObject({ outcome: "unknown" });
      await sim.sleep("15s");
      expect(election.isLeader).toBe(false);
      sim.heal();
      await sim.sleep("15s");
      expect(election.isLeader).toBe(false);
      isFull = false;
      await sim.sleep("1m");
      expect([election.isLeader, term.lost.aborted]).toEqual([true, false]);
      expect(await arrive!()).toMatchObject({ succeeded: false });
    });
  });

  test.each([true, false])("shows a loss only of its own election: %s", async (isOwn) => {
    await inSimulation(async (sim) => {
      const client = sim.client();
      const term = await client.election("e").campaign();
      await sim.pause(client, "30s");
      await sim.sleep("1s");
      expect(client.election(isOwn ? "e" : "f").isLeader).toBe(false);
      const result = await term.resign().catch(({ code }) => code);
      expect(result).toBe(isOwn ? "already-lost" : "LEADERSHIP_LOST");
    });
  });
});

test("a leader that keeps proclaiming can transfer its term", async () => {
  await inSimulation(async (sim) => {
    const client = sim.client();
    const term = await client.election("e").campaign();
    const next = sim.client().election("e").campaign();
    await sim.sleep("1s");
    const successor = (await client.election("e").candidates())[1]!;
    sim.delay(client, "20ms");
    const proclaiming = (async () => {
      for (let count = 0; ; count += 1) await term.proclaim(`${count}`);
    })().catch((error: unknown) => error);
    await sim.sleep("210ms");
    await term.transfer(successor, { timeout: "1s" });
    expect((await next).key).toBe(successor.key);
    expect(await proclaiming).toMatchObject({ outcome: "not-applied" });
  });
});

test("a candidate waits for the locks of longer names", async () => {
  await inSimulation(async (sim) => {
    const client = sim.client();
    const locks = await Promise.all(
      ["billing/1", "billing/2"].map((it) => client.locks.acquire(it)),
    );
    const campaign = sim.client().election("billing").campaign();
    for (const lock of locks) await sim.sleep("1s").then(() => lock.release());
    await (await campaign).resign();
  });
});

test.each([
  { ranMs: 10, warnings: 1 },
  { ranMs: 2_000, warnings: 0 },
])("a leader that keeps returning after $ranMs ms warns $warnings times", async (row) => {
  using warn = vi.spyOn(process, "emitWarning").mockReturnValue();
  await inSimulation(async (sim) => {
    void sim
      .client()
      .election("relay")
      .lead(() => sim.sleep(row.ranMs));
    await sim.sleep("20s");
  });
  const expected = [expect.stringContaining("term.until()"), { code: "CONCLAVE_LEAD" }];
  expect(warn.mock.calls).toEqual(many(row.warnings, () => expected));
});

describe("a cycle through a semaphore", () => {
  const PERMIT = { permits: 1, of: 4 };

  /** Tasks that each take a permit, meet, and then run `inner`. */
  async function codesOf(sim: Simulation, inner: readonly ((client: Client) => unknown)[]) {
    const tasks = inner.map((work) => {
      const client = sim.client();
      return client.locks.request("pool", PERMIT, async () => {
        await sim.sleep("1s");
        await work(client);
      });
    });
    return (await Promise.allSettled(tasks)).flatMap((it) =>
      "reason" in it ? it.reason.code : [],
    );
  }

  const again = (sim: Simulation) => async (client: Client) =>
    await client.locks.request("pool", PERMIT, () => sim.sleep("20s"));

  test("is no deadlock while a task awaits more subtasks than there are permits", async () => {
    using warn = vi.spyOn(process, "emitWarning").mockReturnValue();
    await inSimulation(async (sim) => {
      const fanOut = async (client: Client) => await Promise.all(many(5, () => again(sim)(client)));
      expect(await codesOf(sim, [fanOut])).toEqual([]);
    });
    expect(warn.mock.calls.filter(([text]) => String(text).includes("deadlock"))).toEqual([]);
  });

  test("is no deadlock if all holders wait, but one of them for a lock that ends", async () => {
    await inSimulation(async (sim) => {
      const busy = sim.client().locks.request("other", () => sim.sleep("30s"));
      const other = async (client: Client) => await client.locks.request("other", () => {});
      expect(await codesOf(sim, [...many(3, () => again(sim)), other])).toEqual([]);
      await busy;
    });
  });

  test("is a deadlock if every holder needs another permit, and one request is refused", async () => {
    await inSimulation(async (sim) => {
      const codes = await codesOf(
        sim,
        many(4, () => again(sim)),
      );
      expect(codes).toEqual(["DEADLOCK"]);
    });
  });

  test("is a deadlock if the other holders could not free enough permits", async () => {
    await inSimulation(async (sim) => {
      const all = async (client: Client) =>
        await client.locks.request("pool", { permits: 4, of: 4 }, () => {});
      expect(await codesOf(sim, [all, () => sim.sleep("30s")])).toEqual(["DEADLOCK"]);
    });
  });
});
