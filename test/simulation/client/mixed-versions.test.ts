// @module-tag shutdown
// @module-tag compatibility
// @module-tag needs/cpu

/** A process has two versions of the SDK, and passes the client of one to the adapter of the other. */
import { Client, type Shard, type Term } from "@conclave/client";
import { Redlock } from "@conclave/client/redlock";
import { simulate } from "@conclave/testing";
import { Module } from "@nestjs/common";
import { NestFactory } from "@nestjs/core";
import { describe, expect, test } from "vitest";
import { PARTNER_RELEASES } from "../../support/releases.mjs";
import { CURRENT_NEST_SDK, type NestSdk, releasedNestSdk } from "./deploy-nest-host.ts";
import { releasedClient, releasedRedlock } from "./released-sdks.ts";

type Mixture = [title: string, adapter: typeof Redlock, client: typeof Client, version: string];

const mixtures = PARTNER_RELEASES.flatMap(({ version }): Mixture[] => [
  [`the Redlock of ${version} with the current client`, releasedRedlock(version), Client, version],
  [`the current Redlock with a client of ${version}`, Redlock, releasedClient(version), version],
]);

describe.each(mixtures)("%s", (_, adapterType, clientType, version) => {
  // If either part is of 1.1.0, a shutdown aborts signals and refuses other callers at once.
  const stopsAtOnce = version === "1.1.0";

  test("acquires, extends and releases, and a shutdown waits for that", () =>
    simulate({ members: 1 }, async (sim) => {
      const client = sim.clientOfType(clientType);
      const redlock = new adapterType([client]);
      const lock = await (await redlock.acquire(["a"], 60_000)).extend(60_000);
      const startedMs = sim.nowMs;
      const closing = client.close({ grace: "20s" });
      const other = redlock.acquire(["b"], 60_000);
      if (stopsAtOnce) await expect(other).rejects.toThrow();
      else await (await other).release();
      await sim.sleep("3s");
      await lock.release();
      await closing;
      expect(sim.nowMs - startedMs).toBeLessThan(4_000);
    }));

  test("finishes a section that began late in the grace period, and starts no other", () =>
    simulate({ members: 1 }, async (sim) => {
      const client = sim.clientOfType(clientType);
      const redlock = new adapterType([client]);
      const events: string[] = [];
      const section = async () => {
        await client.sleep("3s");
        await redlock.using(["ledger"], 5_000, async () => events.push("recorded"));
      };
      const running = redlock.using(["outer"], 5_000, async (signal) => {
        await client.sleep("10s");
        events.push(`aborted: ${signal.aborted}`);
        await redlock.using(["account"], 5_000, section);
        await redlock.using(["next"], 5_000, section).catch(() => events.push("refused"));
      });
      await sim.sleep("1s");
      await Promise.all([running, client.close({ grace: "10s" })]);
      expect(events).toEqual([`aborted: ${stopsAtOnce}`, "recorded", "refused"]);
    }));
});

type NestMixture = [title: string, adapter: NestSdk, client: typeof Client];

const nestMixtures = PARTNER_RELEASES.flatMap(({ version }): NestMixture[] => {
  const released = releasedNestSdk(version);
  return [
    [`the NestJS module of ${version} with the current client`, released, Client],
    [`the current NestJS module with a client of ${version}`, CURRENT_NEST_SDK, released.Client],
  ];
});

test.each(nestMixtures)("%s runs every decorator, and stops them", async (_, sdk, clientType) => {
  await using sim = await simulate({ members: 1 });
  const client = sim.clientOfType(clientType);
  const rival = sim.client();
  const events = new Set<string>();
  class Work {
    async lead(term: Term) {
      await term.until();
      events.add("led");
    }
    async own(shard: Shard) {
      await shard.until();
      events.add("owned");
    }
    async run() {
      events.add(await this.guarded());
    }
    async guarded() {
      const other = await rival.locks.try("ledger");
      return other === null ? "ran under the lock" : "ran without the lock";
    }
  }
  const decorators: Record<keyof Work, MethodDecorator> = {
    lead: sdk.OnLeader("relay"),
    own: sdk.OnShard("feeds", { count: 1, settle: 0 }),
    run: sdk.ClusterCron("* * * * * *", { name: "report", timezone: "UTC" }),
    guarded: sdk.Lock("ledger"),
  };
  for (const [key, decorate] of Object.entries(decorators)) {
    const method = Object.getOwnPropertyDescriptor(Work.prototype, key)!;
    Object.defineProperty(Work.prototype, key, decorate(Work.prototype, key, method) ?? method);
  }
  class App {}
  Module({ imports: [sdk.ConclaveModule.forRoot({ client })], providers: [Work] })(App);
  const app = await NestFactory.create(App, { logger: false });
  await sim.run(async () => {
    await app.init();
    await sim.sleep("5s");
    expect([...events]).toEqual(["ran under the lock"]);
    await app.close();
    expect([...events].sort()).toEqual(["led", "owned", "ran under the lock"]);
    expect((await client.locks.query()).held).toEqual([]);
  });
});
