// @module-tag docs
// @module-tag needs/processes
// @module-tag ci

/** The short recipes of the guides, as written, do what their text says. */
import type { Service } from "@conclave/client";
import { simulate } from "@conclave/testing";
import { expect, test, vi } from "vitest";
import { programOf } from "./guide-program.ts";

const ONE_MEMBER = { members: 1, seed: 1 };

vi.setConfig({ testTimeout: 60_000 });

test("a cart of more than 32 items is locked through stripes, which exclude each of its items", async () => {
  const program = await programOf<(items: string[]) => string[]>(
    "lock-options.md",
    "stripesOf",
    (source) => `${source}return stripesOf;`,
  );
  await simulate(ONE_MEMBER, async (sim) => {
    const [a, b] = [sim.client(), sim.client()];
    const stripesOf = await program(a, {});
    const cart = Array.from({ length: 33 }, (_, at) => `sku/${at}`);
    await expect(a.locks.acquire(cart)).rejects.toThrow("at most 32 names");

    const lock = await a.locks.acquire(stripesOf(cart));
    for (const item of cart) expect(await b.locks.try(stripesOf([item]))).toBeNull();
    await lock.release();
    expect(await b.locks.try(stripesOf(cart))).not.toBeNull();
  });
});

test("a leader that is asked to step down does so once, and a single candidate leads again", async () => {
  const lead = await programOf("choose-the-leader.md", ".lead(", (source) =>
    source.replace(/console\.log.*/, "process.work(term.fence.revision);"),
  );
  const ask = await programOf("choose-the-leader.md", ".leader()");
  await simulate(ONE_MEMBER, async (sim) => {
    const terms = new Map<number, string>();
    const start = (name: string) =>
      lead(sim.client(), { work: (fence: number) => terms.set(fence, name) });
    const operator = sim.client();
    async function askAndWait(): Promise<string> {
      await ask(operator, {});
      await sim.advance("20s");
      return [...terms.values()].join("");
    }
    await start("a");
    await sim.advance("5s");
    expect(await askAndWait()).toBe("aa");
    await start("b");
    await sim.advance("5s");
    expect(await askAndWait()).toBe("aab");
    expect(await askAndWait()).toBe("aaba");
  });
});

test("calls go to the instances with the preferred metadata while one is up, and otherwise to the others", async () => {
  const program = await programOf<() => Service>(
    "register-and-discover.md",
    "const preferred",
    (source) => source.replace(/^console\.log.*/m, "return search;"),
  );
  await simulate(ONE_MEMBER, async (sim) => {
    const search = await program(sim.client(), {});
    await sim.client().services.register("search", { addr: "slow:80", meta: { disk: "hdd" } });
    async function calledAfter(duration: "1s" | "15s"): Promise<string[]> {
      await sim.advance(duration);
      return [...new Set(Array.from({ length: 20 }, () => search().pick().addr))];
    }
    expect(await calledAfter("1s")).toEqual(["slow:80"]);

    const fast = sim.client();
    const instance = { addr: "fast:80", meta: { disk: "ssd" } };
    const registration = await fast.services.register("search", instance, { drain: "5s" });
    expect(await calledAfter("1s")).toEqual(["fast:80"]);
    const closed = registration.close();
    expect(await calledAfter("1s")).toEqual(["slow:80"]);
    await closed;

    const unweighted = await fast.services.register("search", { ...instance, weight: 0 });
    expect(await calledAfter("1s")).toEqual(["slow:80"]);
    await unweighted.close();

    await fast.services.register("search", instance);
    sim.partition(fast, "all"); // its machine fails
    expect(await calledAfter("1s")).toEqual(["fast:80"]);
    expect(await calledAfter("15s")).toEqual(["slow:80"]);
  });
});

test("an error in the callback of call moves the instance's keys for a while, and a result does not", () =>
  simulate(ONE_MEMBER, async (sim) => {
    const client = sim.client();
    for (const addr of ["a:25", "b:25"]) await client.services.register("mail", { addr });
    const mail = await client.services.use("mail");
    const options = { affinityKey: "ada" };
    const { addr } = mail.pick(options);
    await mail.call(() => "unknown recipient", options);
    expect(mail.pick(options).addr).toBe(addr);
    const refuse = () => Promise.reject(new Error("unknown recipient"));
    await expect(mail.call(refuse, options)).rejects.toThrow("unknown recipient");
    expect(mail.pick(options).addr).not.toBe(addr);
    await sim.advance("1100ms");
    expect(mail.pick(options).addr).toBe(addr);
  }));

test("names that are escaped as advised neither nest nor collide", () =>
  simulate(ONE_MEMBER, async (sim) => {
    const client = sim.client();
    for (const id of ["a", "a/b", "a%2Fb", "a/", "", "/", "café #2"]) {
      const name = `order/${id.replace(/[%/]/g, encodeURIComponent)}`;
      expect(await client.locks.try(name), name).not.toBeNull();
    }
  }));

test("a leader whose callback throws warns, and stands again", async () => {
  const lead = await programOf("run-on-the-leader.md", "sending reminders", (source) =>
    source.replace(/^closeOnSignals.*/m, "").replace(/console\.log.*/, "process.fail();"),
  );
  using warn = vi.spyOn(process, "emitWarning").mockReturnValue();
  const fail = vi.fn(() => {
    throw new Error("broken");
  });
  await simulate(ONE_MEMBER, async (sim) => {
    await lead(sim.client(), { fail });
    await sim.advance("10s");
  });
  expect(fail.mock.calls.length).toBeGreaterThan(2);
  expect(warn).toHaveBeenCalledWith(expect.stringContaining("broken"), { code: "CONCLAVE_LEAD" });
});

test("the successor of a leader that follows a quiet prefix continues after a compaction", async () => {
  const lead = await programOf("run-on-the-leader.md", "watch.cursor", (source) =>
    source
      .replace(/console\.log.*/, "process.work(event.keyText);")
      .replace("setInterval(", "process.repeat(term.signal, "),
  );
  await simulate(ONE_MEMBER, async (sim) => {
    const [first, second, writer] = [sim.client(), sim.client(), sim.client()];
    const mailed: string[] = [];
    async function repeat(signal: AbortSignal, tick: () => void, ms: number): Promise<void> {
      while (await sim.sleep(ms).then(() => !signal.aborted)) tick();
    }
    const host = { work: (key: string) => mailed.push(key), repeat };
    await lead(first, host);
    await sim.advance("1s");
    await writer.kv.put("orders/1", "");
    for (const _ of [1, 2, 3]) await writer.kv.put("other", "");
    const { revision } = await writer.kv.put("other", "");
    await sim.advance("3m");
    await writer.kv.compact(revision);
    await first.close();
    await writer.kv.put("orders/2", "");
    await lead(second, host);
    await sim.advance("5s");
    expect(mailed).toEqual(["orders/1", "orders/2"]);
    await second.close();
  });
});
