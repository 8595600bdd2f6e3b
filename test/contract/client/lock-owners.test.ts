// @module-tag locks
// @module-tag needs/node
// @module-tag needs/servers

import { expect, test } from "vitest";
import { clientsOf } from "../../support/client-support.ts";
import { describeEachServer } from "../../support/each-server.ts";
import { eventually } from "../../support/eventually.ts";

describeEachServer("the owner of a timed lock", (server) => {
  const clients = clientsOf(server);

  test("extends and releases it from another process, and nobody else does", async () => {
    const [first, { locks }] = [await clients.connect(), await clients.connect()];
    const { fence } = await first.locks.acquireFor(["b", "a", "b"], "10s", { owner: "ada" });
    await first.close();
    expect(await locks.resume(["a", "b"], { owner: "bob" })).toBeNull();
    await expect(locks.resume("a", { owner: "ada" })).rejects.toThrow(/exactly these names/);
    const lock = (await locks.resume(["a", "b"], { owner: "ada" }))!;
    expect(lock.fence.revision).toBe(fence.revision);
    await lock.extend("1h");
    expect((await locks.resume(["a", "b"], { owner: "ada" }))?.remaining()).toBeGreaterThan(60_000);
    expect(await lock.release()).toBe("released");
    expect(await locks.resume(["a", "b"], { owner: "ada" })).toBeNull();
  });

  test("does not get it while it waits, nor affect the next holder", async () => {
    const [{ locks, kv }, other] = [await clients.connect(), await clients.connect()];
    await locks.acquireFor("a", "1m", { owner: "ada" });
    const waiting = other.locks.acquireFor("a", "1m", { owner: "bob" });
    await eventually(async () => expect(await kv.count("a/")).toBe(2));
    expect(await locks.resume("a", { owner: "bob" })).toBeNull();
    const [one, two] = await Promise.all([1, 2].map(() => locks.resume("a", { owner: "ada" })));
    await one!.release();
    const next = await waiting;
    expect(await two!.release()).toBe("already-lost");
    await expect(two!.extend("1m")).rejects.toMatchObject({ code: "LOCK_LOST" });
    await next.verify();
  });
});
