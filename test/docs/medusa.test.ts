// @module-tag docs
// @module-tag locks
// @module-tag needs/node
// @module-tag needs/servers

/** Runs the provider of the guide against the rules of Medusa's locking interface. */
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
      source.replace(/const locking = (.*?;).*/s, "return $1"),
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

  test("execute excludes other jobs, and waits only for its timeout", async () => {
    const [here, there] = await twoProviders();
    const inner = () => there.execute("stock", async () => "ran", { timeout: 0.1 });
    await expect(here.execute("stock", inner)).rejects.toMatchObject({ code: "TIMEOUT" });
    expect(await there.execute("stock", async () => "ran")).toBe("ran");
  });
});
