// @module-tag shutdown
// @module-tag needs/node
// @module-tag needs/servers

import type { Client } from "@conclave/client";
import { simulate } from "@conclave/testing";
import { expect, test } from "vitest";

const ONE_MEMBER = { members: 1, seed: 1 } as const;

/** Every kind of loop, each resolving with how it ended. */
async function loopsOf(client: Client) {
  const sources = {
    watch: client.watch("k/"),
    mirror: (await client.mirror("k/")).changes(),
    live: await client.live("k", ({ text }) => text, { fallback: "" }),
    service: await client.services.use("catalog"),
    registration: (await client.services.register("me", { addr: "a:1" })).changes(),
  };
  const ends: Record<string, string> = {};
  for (const [name, source] of Object.entries(sources)) {
    const loop = async () => {
      for await (const _ of source);
    };
    loop().then(
      () => Object.assign(ends, { [name]: "ended" }),
      ({ code }) => Object.assign(ends, { [name]: code }),
    );
  }
  return ends;
}

test("a shutdown drains, lets a holder finish, and then ends loops without an error", () =>
  simulate(ONE_MEMBER, async (sim) => {
    const [client, observer] = [sim.client(), sim.client()];
    const ends = await loopsOf(client);
    const view = await observer.services.use("me");
    const lock = await client.locks.acquire("job");
    const closing = client.close({ grace: "10s" });

    await sim.sleep("500ms");
    expect(view.endpoints).toMatchObject([{ status: "draining" }]);
    expect(lock.signal.aborted).toBe(false);
    await client.locks.request("late request", async () => {});
    await expect(client.services.register("me", { addr: "b:1" })).rejects.toMatchObject({
      code: "CLOSED",
    });

    await sim.sleep("5s");
    expect(view.endpoints).toEqual([]);
    expect(lock.signal.reason).toMatchObject({ code: "CLOSED" });
    await client.locks.request("ledger", async () => {});
    await lock.kv.put("state", "finished");
    expect(ends).toEqual({ registration: "ended" });

    await closing;
    expect(Object.values(ends)).toEqual(Array(5).fill("ended"));
    expect(await observer.kv.count("job/")).toBe(0);
  }));

test("a plain close ends loops over a value quietly, and loops over changes with CLOSED", () =>
  simulate(ONE_MEMBER, async (sim) => {
    const client = sim.client();
    const ends = await loopsOf(client);
    const ready = (await client.services.use("nobody")).ready().catch(({ code }) => code);
    await client.close();
    await sim.sleep(1);
    expect(ends).toEqual({
      watch: "CLOSED",
      mirror: "CLOSED",
      live: "ended",
      service: "ended",
      registration: "ended",
    });
    expect(await ready).toBe("CLOSED");
  }));

test("an outage does not make the drain longer", () =>
  simulate(ONE_MEMBER, async (sim) => {
    const client = sim.client({ session: { ttl: "1m" } });
    await client.services.register("me", { addr: "a:1" }, { drain: "2s" });
    const lock = await client.locks.acquire("job");
    sim.partition(client, "all");
    const closing = client.close({ grace: "1s" });
    await sim.sleep("2.1s");
    expect(lock.signal.reason).toMatchObject({ code: "CLOSED" });
    await closing;
  }));
