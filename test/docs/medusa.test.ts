// @module-tag docs
// @module-tag locks
// @module-tag needs/node
// @module-tag needs/servers

/** Runs the provider of the guide against the rules of Medusa's locking interface. */
import { setImmediate } from "node:timers/promises";
import { expect, test } from "vitest";
import { clientsOf } from "../support/client-support.ts";
import { describeEachServer } from "../support/each-server.ts";
import { programOf } from "./guide-program.ts";

type Keys = string | string[];
type Args = { ownerId?: string; expire?: number; awaitQueue?: boolean };

interface Provider {
  execute<T>(keys: Keys, job: () => Promise<T>, args?: { timeout: number }): Promise<T>;
  acquire(keys: Keys, args?: Args): Promise<void>;
  release(keys: Keys, args?: Args): Promise<boolean>;
  releaseAll(args?: Args): Promise<void>;
}

const [ADA, BOB] = [{ ownerId: "ada" }, { ownerId: "bob" }];

describeEachServer("the locking provider for Medusa", (server) => {
  const clients = clientsOf(server);
  const twoProviders = async (): Promise<[Provider, Provider]> => {
    const create = await programOf<Provider>("medusa-locking.md", "class ", (source) =>
      source
        .replace("createClient(options.endpoints)", "client")
        .replace(/export default .*/s, "return new ConclaveLockingProvider({}, {});"),
    );
    return [await create(await clients.connect(), {}), await create(await clients.connect(), {})];
  };

  test("an owner acquires its key again, and releases it in another process", async () => {
    const [here, there] = await twoProviders();
    await here.acquire(["cart", "cart"], ADA);
    await there.acquire("cart", { ...ADA, expire: 60 });
    await expect(there.acquire("cart", BOB)).rejects.toThrow("Failed to acquire");
    const waiting = here.acquire("cart", { ...BOB, awaitQueue: true });
    expect([await there.release("cart", BOB), await there.release("cart")]).toEqual([false, false]);
    expect(await there.release("cart", ADA)).toBe(true);
    await waiting;
  });

  test("a lock without an owner is acquired once, and released by anyone", async () => {
    const [here, there] = await twoProviders();
    await here.acquire("cart");
    await expect(there.acquire("cart")).rejects.toThrow("Failed to acquire");
    expect(await there.release("cart", BOB)).toBe(true);
  });

  test("a failed acquire keeps no key, and releaseAll frees those of one owner", async () => {
    const [here, there] = await twoProviders();
    await here.acquire(["b", "b/c"], ADA);
    await expect(there.acquire(["a", "b"], BOB)).rejects.toThrow("Failed to acquire");
    await here.acquire("a", { ownerId: "eve" });
    await there.releaseAll(ADA);
    await there.acquire(["b", "b/c"], BOB);
    await expect(there.acquire("a", BOB)).rejects.toThrow("Failed to acquire");
  });

  test("execute takes any number of keys, and callers that share some do not deadlock", async () => {
    const [here, there] = await twoProviders();
    const items = Array.from({ length: 40 }, (_, at) => `item${at}`);
    let sold = 0;
    const sell = async () => {
      const before = sold;
      await here.execute([], () => setImmediate());
      sold = before + 1;
    };
    const carts = [items, ["item9", "item0"], items.toReversed(), ["item9"]];
    const patient = { timeout: 600 };
    await Promise.all(
      carts.map((keys, at) => (at % 2 ? there : here).execute(keys, sell, patient)),
    );
    expect(sold).toBe(carts.length);
  });

  test("execute excludes other jobs, and waits only for its timeout", async () => {
    const [here, there] = await twoProviders();
    const inner = () => there.execute("stock", async () => "ran", { timeout: 0.1 });
    await expect(here.execute("stock", inner)).rejects.toMatchObject({ code: "TIMEOUT" });
    expect(await there.execute("stock", async () => "ran")).toBe("ran");
  });
});
