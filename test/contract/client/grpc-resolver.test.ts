// @module-tag discovery
// @module-tag needs/node
// @module-tag needs/servers

import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { registerGrpcResolver } from "@conclave/client/grpc-js";
import {
  type ChannelOptions,
  credentials,
  Client as GrpcClient,
  Server as GrpcServer,
  ServerCredentials,
} from "@grpc/grpc-js";
import { afterEach, expect, test } from "vitest";
import { clientsOf } from "../../support/client-support.ts";
import { describeEachServer } from "../../support/each-server.ts";
import { eventually } from "../../support/eventually.ts";

const bytes = (text: Buffer) => text;
type Answer = (error: { code: number } | null, value?: Buffer) => void;
const WHO = "/catalog.Catalog/Who";

describeEachServer(
  "The resolver for grpc-js",
  (server) => {
    const clients = clientsOf(server);
    const stops: (() => void)[] = [];
    afterEach(() => {
      for (const stop of stops.splice(0)) stop();
    });

    /** A gRPC server that responds with its name, or calls `instead`. */
    async function serve(name: string, instead?: (answer: Answer) => void): Promise<string> {
      const grpc = new GrpcServer();
      const who = {
        path: WHO,
        requestStream: false,
        responseStream: false,
        requestSerialize: bytes,
        requestDeserialize: bytes,
        responseSerialize: bytes,
        responseDeserialize: bytes,
      } as const;
      grpc.addService(
        { who },
        {
          who: (_: unknown, answer: Answer) =>
            instead ? instead(answer) : answer(null, Buffer.from(name)),
        },
      );
      const port = await new Promise<number>((resolve, reject) => {
        grpc.bindAsync("127.0.0.1:0", ServerCredentials.createInsecure(), (error, bound) =>
          error === null ? resolve(bound) : reject(error),
        );
      });
      stops.push(() => grpc.forceShutdown());
      return `127.0.0.1:${port}`;
    }

    function dial(target: string, options: ChannelOptions = {}, timeoutMs = 5_000) {
      const grpc = new GrpcClient(target, credentials.createInsecure(), options);
      stops.push(() => grpc.close());
      return (): Promise<string> =>
        new Promise((resolve, reject) => {
          const deadline = Date.now() + timeoutMs;
          grpc.makeUnaryRequest(WHO, bytes, bytes, Buffer.of(), { deadline }, (error, answer) =>
            error === null ? resolve(String(answer)) : reject(error),
          );
        });
    }

    async function namesOf(who: () => Promise<string>): Promise<string> {
      const names = new Set<string>();
      for (let n = 0; n < 12; n += 1) names.add(await who());
      return [...names].sort().join(" ");
    }

    test("calls to etcd:///catalog follow the instances as they come and go", async () => {
      const client = await clients.connect();
      registerGrpcResolver(client);
      const a = await client.services.register("catalog", { addr: await serve("a") }, { drain: 0 });
      const who = dial("etcd:///catalog");
      expect(await who()).toBe("a");
      const b = await client.services.register("catalog", { addr: await serve("b") }, { drain: 0 });
      await eventually(async () => expect(await namesOf(who)).toBe("a b"));
      await a.close();
      await eventually(async () => expect(await namesOf(who)).toBe("b"));
      await client.kv.put("catalog/go", `{"Op":0,"Addr":"${await serve("go")}","Metadata":null}`);
      await eventually(async () => expect(await namesOf(who)).toBe("b go"));
      await b.close();
      await eventually(async () => expect(await namesOf(who)).toBe("go"));
    });

    test("a proxy or a stand-in for a client resolves too", async () => {
      const client = await clients.connect();
      await client.services.register("catalog", { addr: await serve("a") }, { drain: 0 });
      for (const each of [new Proxy(client, {}), { services: client.services } as typeof client]) {
        registerGrpcResolver(each, { scheme: "wrapped" });
        expect(await dial("wrapped:///catalog")()).toBe("a");
      }
    });

    test("a scheme with where calls only the instances with that metadata", async () => {
      const client = await clients.connect();
      registerGrpcResolver(client, { scheme: "canary", where: { track: "canary" } });
      for (const track of ["stable", "canary"]) {
        const instance = { addr: await serve(track), meta: { track } };
        await client.services.register("catalog", instance, { drain: 0 });
      }
      expect(await namesOf(dial("canary:///catalog"))).toBe("canary");
    });

    test("without an instance a call fails as unavailable, and the first instance to register is found", async () => {
      const client = await clients.connect();
      registerGrpcResolver(client, { scheme: "registry", balance: "pick_first" });
      const who = dial("registry:///catalog", { "grpc.initial_reconnect_backoff_ms": 100 });
      await expect(who()).rejects.toMatchObject({
        code: 14,
        details: expect.stringContaining('no instance of "catalog" is registered'),
      });
      await client.services.register("catalog", { addr: await serve("a") }, { drain: 0 });
      await eventually(async () => expect(await who()).toBe("a"));
    });

    test.each(["round_robin", "pick_first", null] as const)(
      "with %s, the last instance gets no calls after it has deregistered, and a name may contain a slash",
      async (balance) => {
        const client = await clients.connect();
        registerGrpcResolver(client, { balance });
        const instance = { addr: await serve("a") };
        const last = await client.services.register("orders/v2", instance, { drain: 0 });
        const who = dial("etcd:///orders/v2");
        expect(await who()).toBe("a");
        await last.close();
        const details = 'no instance of "orders/v2" is registered';
        await eventually(() => expect(who()).rejects.toMatchObject({ code: 14, details }));
        await client.services.register("orders/v2", { addr: await serve("b") }, { drain: 0 });
        await eventually(async () => expect(await who()).toBe("b"));
      },
    );

    test.each(["round_robin", "pick_first", null] as const)(
      "with %s, the first calls of new channels follow the weights",
      async (balance) => {
        const client = await clients.connect();
        registerGrpcResolver(client, { balance });
        for (const [name, weight] of Object.entries({ a: 1, b: 1, heavy: 6 })) {
          await client.services.register(
            "catalog",
            { addr: await serve(name), weight },
            { drain: 0 },
          );
        }
        const counts: Record<string, number> = { a: 0, b: 0, heavy: 0 };
        for (let n = 0; n < 120; n += 1) {
          // As in a new process, no connection is open yet.
          counts[await dial("etcd:///catalog", { "grpc.use_local_subchannel_pool": 1 })()]! += 1;
          stops.pop()!();
        }
        // Chance alone fails these once in millions of runs.
        expect(counts.heavy).toBeGreaterThan(60);
        expect(Math.min(counts.a!, counts.b!)).toBeGreaterThan(0);
      },
      60_000,
    );

    test("an instance that never completes its connection does not hold up the first call", async () => {
      const client = await clients.connect();
      registerGrpcResolver(client);
      const silent = createServer((socket) => stops.push(() => socket.destroy()));
      await once(silent.listen(0, "127.0.0.1"), "listening");
      stops.push(() => silent.close());
      const { port } = silent.address() as AddressInfo;
      for (const addr of [`127.0.0.1:${port}`, await serve("a")]) {
        await client.services.register("catalog", { addr }, { drain: 0 });
      }
      expect(await dial("etcd:///catalog")()).toBe("a");
    });

    test("a channel keeps its own retry policy and timeout", async () => {
      const client = await clients.connect();
      registerGrpcResolver(client);
      let calls = 0;
      const flaky = await serve("", (answer) =>
        answer(++calls < 3 ? { code: 10 } : null, Buffer.from("third")),
      );
      await client.services.register("flaky", { addr: flaky }, { drain: 0 });
      await client.services.register("silent", { addr: await serve("", () => {}) }, { drain: 0 });
      const configured = (method: object) => ({
        "grpc.service_config": JSON.stringify({ methodConfig: [{ name: [{}], ...method }] }),
      });
      const backoff = { initialBackoff: "0.001s", maxBackoff: "0.001s", backoffMultiplier: 1 };
      const retryPolicy = { ...backoff, maxAttempts: 3, retryableStatusCodes: ["ABORTED"] };
      expect(await dial("etcd:///flaky", configured({ retryPolicy }))()).toBe("third");
      const silent = dial(
        "etcd:///silent",
        configured({ timeout: "0.05s" }),
        Number.POSITIVE_INFINITY,
      );
      await expect(silent()).rejects.toMatchObject({ code: 4 });
    });

    test("calls follow weights and the preferred zone, and avoid an instance that has failed", async () => {
      const client = await clients.connect();
      registerGrpcResolver(client, { prefer: { zone: "near" } });
      let isFailing = false;
      const heavy = await serve("", (answer) =>
        answer(isFailing ? { code: 4 } : null, Buffer.from("heavy")),
      );
      for (const instance of [
        { addr: heavy, zone: "near", weight: 3 },
        { addr: await serve("light"), zone: "near" },
        { addr: await serve("spare"), zone: "near", weight: 0 },
        { addr: await serve("far"), zone: "far" },
      ]) {
        await client.services.register("catalog", instance, { drain: 0 });
      }
      const who = dial("etcd:///catalog");
      const eightCalls = () =>
        Promise.all(Array.from({ length: 8 }, () => who().catch(() => "failed")));
      await eventually(async () =>
        expect((await eightCalls()).sort()).toEqual([...Array(6).fill("heavy"), "light", "light"]),
      );
      isFailing = true;
      await eventually(async () => expect(await eightCalls()).toEqual(Array(8).fill("light")));
    });
  },
  { sizes: [1] },
);
