// @module-tag shards
// @module-tag adapters
// @module-tag needs/processes

import "reflect-metadata";
import type { Client, Shard } from "@conclave/client";
import { ConclaveModule, OnShard } from "@conclave/client/nestjs";
import { meterConclave } from "@conclave/client/prometheus";
import { simulate } from "@conclave/testing";
import { Module } from "@nestjs/common";
import { NestFactory } from "@nestjs/core";
import * as prometheus from "prom-client";
import { expect, onTestFinished, test } from "vitest";
import { startWorker } from "../../simulation/client/shards-support.ts";
import { clientsOf } from "../../support/client-support.ts";
import { describeEachServer } from "../../support/each-server.ts";

class Config {
  readonly settle = 0;
}

async function startApp(client: Client, options: Parameters<typeof OnShard>[1]) {
  class Feeds {
    readonly owned = new Set<string>();

    async follow(shard: Shard): Promise<void> {
      this.owned.add(shard.id);
      await shard.until();
      this.owned.delete(shard.id);
    }
  }
  const descriptor = Object.getOwnPropertyDescriptor(Feeds.prototype, "follow")!;
  OnShard("feeds", options)(Feeds.prototype, "follow", descriptor);
  class App {}
  Module({ imports: [ConclaveModule.forRoot({ client })], providers: [Feeds, Config] })(App);
  const settings = { logger: false, abortOnError: false } as const;
  const app = await NestFactory.createApplicationContext(App, settings);
  onTestFinished(() => app.close());
  return { app, owned: app.get(Feeds).owned };
}

describeEachServer(
  "@OnShard()",
  (server) => {
    const clients = clientsOf(server);

    test("spreads shards over applications, hands them over when one closes, and reports a resize", async () => {
      const client = await clients.connect();
      const errors: unknown[] = [];
      const onError = (error: unknown) => void errors.push(error);
      const useFactory = ({ settle }: Config) => ({ settle, count: 4, onError });
      const injected = { inject: [Config], useFactory };
      const [one, two] = [await startApp(client, { count: 4 }), await startApp(client, injected)];
      const sizes = () => [one.owned.size, two.owned.size];
      await expect.poll(sizes, { timeout: 30_000 }).toEqual([2, 2]);
      await expect(startApp(client, { count: 5 })).rejects.toThrow("has count 4");
      await expect(startApp(client, { weight: 0 })).rejects.toThrow("weight must be");
      await one.app.close();
      await expect.poll(sizes, { timeout: 30_000 }).toEqual([0, 4]);
      await client.shards("feeds").resize(8);
      await expect
        .poll(() => errors[0], { timeout: 30_000 })
        .toMatchObject({ code: "FAILED_PRECONDITION" });
    }, 90_000);
  },
  { kinds: ["conclave"], sizes: [1] },
);

test("Prometheus sees owned, unowned and failing shards", () =>
  simulate({ members: 1 }, async (sim) => {
    const client = sim.client();
    const register = new prometheus.Registry();
    onTestFinished(meterConclave(prometheus, { register, shards: [client.shards("feeds")] }));
    const body = (shard: Shard) => (shard.id === "0" ? Promise.reject("no") : shard.until());
    const worker = startWorker(client, { count: 5 }, { capacity: 4, body });
    await sim.advance("1m");
    const text = await register.metrics();
    expect(text).toContain('conclave_client_held{kind="shard"} 3');
    expect(text).toContain('conclave_client_shards{group="feeds",state="owned"} 3');
    expect(text).toContain('conclave_client_shards{group="feeds",state="unowned"} 2');
    expect(text).toContain('conclave_client_shards{group="feeds",state="failing"} 1');
    const ended = `{kind="shard",end="released"} ${worker.errors.length}`;
    expect(text).toContain(`conclave_client_hold_seconds_count${ended}`);
  }));
