// @module-tag docs
// @module-tag needs/processes
// @module-tag ci

/** Calls the API with every option that its types declare, each set to `undefined`. */
import { type Client, connect } from "@conclave/client";
import { grpcTransport } from "@conclave/client/grpc-js";
import { nodeCronCoordinator } from "@conclave/client/node-cron";
import { expressRateLimitStore } from "@conclave/client/rate-limit";
import { webLocks } from "@conclave/client/web-locks";
import { simulate, startTestServer, type TestServer } from "@conclave/testing";
import ts from "typescript";
import { afterAll, beforeAll, expect, test } from "vitest";
import { programWith, publicSymbolsIn } from "./public-api.ts";

const program = programWith(new Map());
const symbols = publicSymbolsIn(program);

/** The optional properties of some exported types. */
function unset(...types: string[]): Record<never, undefined> {
  const names = types.flatMap((type) => {
    const [declaration] = symbols.find(({ name }) => name === type)!.declarations;
    const properties = program.getTypeChecker().getTypeAtLocation(declaration!).getProperties();
    return properties.filter(({ flags }) => flags & ts.SymbolFlags.Optional);
  });
  expect(names.length).toBeGreaterThan(0);
  return Object.fromEntries(names.map(({ name }) => [name, undefined]));
}

let server: TestServer;
beforeAll(async () => {
  server = await startTestServer(unset("TestServerOptions"));
}, 120_000);
afterAll(() => server.close());

type Call = (client: Client, options: typeof unset) => Promise<unknown>;

/** The results must not depend on revisions or on the time. */
const CALLS: Readonly<Record<string, Call>> = {
  async connect(_, of) {
    const nested = { retry: of("RetryOptions"), session: of("SessionOptions") };
    const transport = grpcTransport(of("GrpcTransportOptions"));
    const ttls = [];
    for (const options of [of("ConnectOptions"), nested, { transport }]) {
      const client = await connect(server.endpoint, options);
      await using fork = client.session.fork(of("SessionOptions"));
      ttls.push(client.session.ttlMs, fork.ttlMs);
      await client.close(of("CloseOptions"));
    }
    return ttls;
  },
  async kv({ kv }, of) {
    for (const key of ["a/2", "a/1"]) await kv.put(key, key, of("PutOptions", "CallOptions"));
    const { items } = await kv.getAll("a/", of("RangeOptions", "CallOptions"));
    const one = await kv.get("a/1", of("ReadOptions", "CallOptions"));
    const { previous } = await kv.delete("a/1", of("DeleteOptions", "CallOptions"));
    return [items.map(({ text }) => text), one?.text, previous];
  },
  async "watch, mirror and live"(client, of) {
    await client.kv.put("a", "1");
    await using watch = client.watch("a", { ...of("WatchOptions"), from: 1 });
    await using mirror = await client.mirror({ key: "a" }, undefined, of("MirrorOptions"));
    await using live = await client.live("a", ({ text }) => text, of("LiveOptions"));
    return [(await watch.next()).done, mirror.size, live.value];
  },
  async locks({ locks }, of) {
    const timed = await locks.acquireFor("b", "1m", of("TimedLockOptions"));
    return await locks.request("a", of("RequestOptions"), async () => {
      const { held } = await locks.query("", of("LockQueryOptions"));
      return [timed.name, held.map(({ mode }) => mode), await locks.try("a", of("LockOptions"))];
    });
  },
  async elections(client, of) {
    const election = client.election("a", of("ElectionOptions"));
    await (await election.campaign(of("CampaignOptions"))).resign();
    const led = Promise.withResolvers<string>();
    void election.lead((term) => {
      led.resolve("led");
      return term.until();
    }, of("LeadOptions"));
    return await led.promise;
  },
  async transact(client, of) {
    const results = [];
    for (const options of [of("TransactOptions"), { retry: of("TransactRetryOptions") }]) {
      results.push(await client.transact((tx) => tx.get("a"), options));
    }
    return results;
  },
  async barriers(client, of) {
    await client.barrier("a", { parties: 1 }).arriveAndWait(of("ArriveOptions"));
    await client.barrier("b").hold(of("HoldBarrierOptions"));
    return await client.latch("c", { count: 2 }).countDown(of("CountDownOptions"));
  },
  async jobs(client, of) {
    await using schedule = client.schedule("b", "0 0 1 1 *", () => {}, of("ScheduleOptions"));
    return [
      await schedule.runs(of("RunsOptions")),
      await client.once("a", () => 7, of("OnceOptions")),
    ];
  },
  async queues(client, of) {
    const queue = client.queue("a", of("QueueOptions"));
    await queue.add(7, of("AddOptions", "CallOptions"));
    const started = Promise.withResolvers<unknown>();
    await using _worker = queue.work(({ value }) => started.resolve(value), of("WorkOptions"));
    return await started.promise;
  },
  async limiter(client, of) {
    const limiter = client.limiter("a", { ...of("LimiterOptions"), rate: 5, per: "1h" });
    return (await limiter.take("ada", of("TakeOptions"))).remaining;
  },
  async shards(client, of) {
    const started = Promise.withResolvers<unknown>();
    const shards = client.shards("a", { ...of("ShardsOptions"), count: 1 });
    void shards.run((shard) => {
      started.resolve(shard.id);
      return shard.until();
    }, of("ShardRunOptions"));
    return await started.promise;
  },
  async entities(client, of) {
    const options = { ...of("EntitiesOptions"), open: (id: string) => ({ id }) };
    await using entities = await client.shards("a", { count: 1 }).entities(options);
    using place = await entities.find("b", of("CallOptions"));
    return place.local;
  },
  async discovery({ services }, of) {
    const instance = { ...of("Instance"), addr: new URL(server.endpoint).host };
    const options = { ...of("RegisterOptions"), drain: 0, publish: of("PublishOptions") };
    await using _registration = await services.register("a", instance, options);
    await using service = await services.use("a", of("UseOptions"));
    const { status } = await service.fetch("/version", of("FetchOptions"));
    return [service.pick(of("PickOptions")), status];
  },
  async adapters(client, of) {
    const locks = webLocks(client, of("WebLocksOptions"));
    return [
      await locks.request("a", of("WebLockOptions"), (lock) => lock?.mode),
      await nodeCronCoordinator(client, of("NodeCronOptions")).shouldRun("a", 1_000),
      expressRateLimitStore(client, of("RateLimitStoreOptions")).prefix,
    ];
  },
  simulate: (_, of) =>
    simulate({ ...of("SimulateOptions"), seed: 1 }, (sim) =>
      sim.client(of("SimulatedClientOptions")).kv.count({ key: "a" }),
    ),
};

test.each(Object.entries(CALLS))(
  "an undefined option is the same as none: %s",
  async (title, call) => {
    const results: unknown[] = [];
    for (const of of [() => ({}), unset]) {
      await using client = await connect(server.endpoint, {
        namespace: `${title}/${results.length}/`,
      });
      results.push(await call(client, of));
    }
    expect(results[1]).toEqual(results[0]);
  },
  60_000,
);
