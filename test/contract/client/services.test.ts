// @module-tag discovery
// @module-tag shutdown
// @module-tag needs/node
// @module-tag needs/servers

import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { type Client, compare, type Endpoint, FOREVER, type Service } from "@conclave/client";
import { Lease } from "@conclave/wire";
import { afterEach, expect, test } from "vitest";
import { clientsOf, idle } from "../../support/client-support.ts";
import { describeEachServer } from "../../support/each-server.ts";
import { eventually } from "../../support/eventually.ts";

const ADDR = "10.0.0.1:80";
const addresses = (service: Service) => service.endpoints.map(({ addr }) => addr);

/** Deletes the keys of the service without the SDK's knowledge, as an operator might. */
const wipe = (client: Client) => client.kv.deleteAll("catalog/");

describeEachServer(
  "SDK services",
  (server) => {
    const clients = clientsOf(server);
    const httpServers: Server[] = [];
    afterEach(() => {
      for (const each of httpServers.splice(0)) each.close();
    });

    /** An HTTP server that responds with its name, or with `status`. */
    async function serve(name: string, status = 200): Promise<string> {
      const http = createServer((_, response) => response.writeHead(status).end(name));
      httpServers.push(http);
      await new Promise<void>((resolve) => http.listen(0, "127.0.0.1", resolve));
      return `127.0.0.1:${(http.address() as AddressInfo).port}`;
    }

    test("other clients see an instance as it was registered, until it is disposed of", async () => {
      const [client, other] = await Promise.all([clients.connect(), clients.connect()]);
      await using catalog = await other.services.use("catalog");
      expect(catalog.endpoints).toEqual([]);
      expect(() => catalog.pick()).toThrow(expect.objectContaining({ code: "NO_ENDPOINT" }));
      const instance = { addr: ADDR, weight: 2, zone: "a", meta: { version: 1 } };
      const me = await client.services.register("catalog", instance, { drain: 0 });
      expect(me.state).toBe("registered");
      await catalog.ready();
      const shown = { ...instance, status: "up", key: `catalog/${ADDR}` };
      expect(catalog.endpoints).toEqual([shown]);
      expect(catalog.pick()).toBe(catalog.endpoints[0]);
      await me.close();
      await eventually(() => expect(catalog.endpoints).toEqual([]));
      expect([me.state, await other.kv.count("catalog/")]).toEqual(["ended", 0]);
    });

    test("pick, call and fetch agree on a key, and a retry goes to its next instance", async () => {
      const { services } = await clients.connect();
      const names = new Map<string, string>();
      for (const name of ["a", "b", "c", "down"]) {
        const addr = await serve(name, name === "down" ? 503 : 200);
        names.set(addr, name);
        await services.register("catalog", { addr, meta: { up: name !== "down" } }, { drain: 0 });
      }
      await using working = await services.use("catalog", { where: { up: true } });
      await using all = await services.use("catalog");
      const keys = Array.from({ length: 200 }, (_, at) => `user-${at}`);
      const retried = keys.find(
        (key) => names.get(all.pick({ affinityKey: key }).addr) === "down",
      )!;
      for (const affinityKey of [retried, "", ...keys.slice(0, 8)]) {
        const { addr } = working.pick({ affinityKey });
        expect(await working.call((endpoint) => endpoint.addr, { affinityKey })).toBe(addr);
        expect(await (await all.fetch("/", { affinityKey })).text()).toBe(names.get(addr));
      }
      for (const affinityKey of [7, null, Buffer.from("a")] as never[]) {
        expect(() => all.pick({ affinityKey })).toThrow(/^affinityKey must be a string/);
        await expect(all.call(() => {}, { affinityKey })).rejects.toThrow(TypeError);
        await expect(all.fetch("/", { affinityKey })).rejects.toThrow(TypeError);
      }
    });

    test("an idle instance that answers 500 gets only its share, until calls succeed", async () => {
      const { services } = await clients.connect();
      await services.register("catalog", { addr: await serve("busy") }, { drain: 0 });
      await using catalog = await services.use("catalog");
      void catalog.call(() => new Promise(() => {}));
      const failing = await serve("failing", 500);
      await services.register("catalog", { addr: failing }, { drain: 0 });
      await eventually(() => expect(catalog.endpoints).toHaveLength(2));
      expect((await catalog.fetch("/")).status).toBe(500);
      const picks = Array.from({ length: 5_000 }, () => catalog.pick().addr);
      expect(picks.filter((addr) => addr === failing).length / 5_000).toBeCloseTo(0.5, 1);
      for (let n = 0; n < 100; n += 1) await catalog.call(() => {});
      const later = Array.from({ length: 100 }, () => catalog.pick().addr);
      expect(new Set(later)).toEqual(new Set([failing]));
    });

    test("a slow body makes its instance busier only if it is read inside call", async () => {
      const { services } = await clients.connect();
      const http = createServer((_, response) => response.write("first part"));
      httpServers.push(http);
      await new Promise<void>((resolve) => http.listen(0, "127.0.0.1", resolve));
      const slow = `127.0.0.1:${(http.address() as AddressInfo).port}`;
      await services.register("catalog", { addr: slow }, { drain: 0 });
      await using catalog = await services.use("catalog");
      const shareOfSlow = () =>
        Array.from({ length: 5_000 }, () => catalog.pick()).filter(({ addr }) => addr === slow)
          .length / 5_000;
      const response = await catalog.fetch("/");
      const other = await services.register("catalog", { addr: ADDR }, { drain: 0 });
      await eventually(() => expect(catalog.endpoints).toHaveLength(2));
      expect(shareOfSlow()).toBeCloseTo(0.5, 1);

      await other.close();
      await eventually(() => expect(catalog.endpoints).toHaveLength(1));
      const reading = catalog.call(() => response.text()).catch(() => {});
      await services.register("catalog", { addr: ADDR }, { drain: 0 });
      await eventually(() => expect(catalog.endpoints).toHaveLength(2));
      expect(shareOfSlow()).toBeLessThan(0.3);
      http.closeAllConnections();
      await reading;
    });

    test("a view with where follows only the instances whose metadata has these fields", async () => {
      const { services } = await clients.connect();
      const register = async (name: string, meta: Endpoint["meta"]) => {
        const addr = await serve(name);
        return await services.register("catalog", { addr, meta }, { drain: 0 });
      };
      const where = { version: "2", tenant: { id: 7, tags: ["a"] } };
      const matching = { ...structuredClone(where), more: true };
      for (const meta of [null, "2", ["2"], { version: "2" }, { ...where, version: 2 }])
        await register("other", meta);
      const first = await register("first", matching);
      await using catalog = await services.use("catalog", { where });
      where.tenant.id = 8; // The view has a copy.
      const called = async () => (await catalog.fetch("/")).text();
      expect([catalog.endpoints.length, await called()]).toEqual([1, "first"]);

      await first.update({ meta: { version: "3" } });
      await eventually(() => expect(catalog.endpoints).toEqual([]));
      const none = { code: "NO_ENDPOINT", message: expect.stringContaining('{"version":"2",') };
      await expect(called()).rejects.toMatchObject(none);
      await expect(catalog.call(() => {})).rejects.toMatchObject(none);
      await expect(catalog.ready({ timeout: 1 })).rejects.toMatchObject(none);
      await first.update({ meta: matching });
      await catalog.ready({ timeout: FOREVER });
      expect(await called()).toBe("first");
    });

    test("a where that would not restrict the view as intended is refused", async () => {
      const { services } = await clients.connect();
      for (const where of [{ tenant: undefined }, null, "v2", ["v2"], new Map(), () => true]) {
        const using = services.use("catalog", { where: where as never });
        await expect(using).rejects.toThrow(/^where(\.tenant)? must be/);
      }
    });

    test("closing the client removes its instances immediately, without draining", async () => {
      const [client, other] = await Promise.all([clients.connect(), clients.connect()]);
      const me = await client.services.register("catalog", { addr: ADDR }, { drain: "1h" });
      await client.close();
      expect(await other.kv.count("catalog/")).toBe(0);
      expect(me.state).toBe("ended");
    });

    test("other clients see an instance drain before it is removed, and pick another", async () => {
      const { client, clock } = await clients.connectSkipping();
      const other = await clients.connect();
      await using catalog = await other.services.use("catalog");
      const leaving = await client.services.register("catalog", { addr: ADDR }, { drain: "1m" });
      await using _staying = await other.services.register(
        "catalog",
        { addr: "b:1" },
        { drain: 0 },
      );
      const closing = leaving.close();
      await eventually(() => {
        expect(catalog.endpoints.map(({ status }) => status)).toEqual(["draining", "up"]);
      });
      for (let n = 0; n < 10; n += 1) expect(catalog.pick().addr).toBe("b:1");
      clock.advance(60_000);
      await closing;
      await eventually(() => expect(addresses(catalog)).toEqual(["b:1"]));
    });

    test("a registration whose key was deleted is recreated", async () => {
      const client = await clients.connect();
      await using me = await client.services.register("catalog", { addr: ADDR }, { drain: 0 });
      const states = me.changes();
      expect((await states.next()).value).toBe("registered");
      await wipe(client);
      await eventually(async () => expect(await client.kv.count("catalog/")).toBe(1));
      await eventually(() => expect([me.state, me.error]).toEqual(["registered", null]));
    });

    test("a registration whose session was lost moves to the next one", async () => {
      const client = await clients.connect();
      await using me = await client.services.register("catalog", { addr: ADDR }, { drain: 0 });
      const before = await client.kv.get(me.key);
      await client.leases.revoke(before!.leaseId);
      await eventually(async () => {
        const now = await client.kv.get(me.key);
        expect(now?.leaseId).toBeGreaterThan(0n);
        expect(now?.leaseId).not.toBe(before!.leaseId);
      }, 15_000);
      await eventually(() => expect(me.state).toBe("registered"));
    });

    test("a registration with a ttl has its own session, which ends with it", async () => {
      const client = await clients.connect();
      const options = { ttl: "30s", drain: 0 } as const;
      const me = await client.services.register("catalog", { addr: ADDR }, options);
      const { leaseId } = (await client.kv.get(me.key))!;
      expect((await client.leases.timeToLive(leaseId))?.grantedTtl).toBe(30_000);
      expect(client.session.state).toBe("idle");
      await me.close();
      expect(await client.leases.timeToLive(leaseId)).toBeNull();
    });

    test("another process's registration is not overwritten: register waits for it, and names its owner", async () => {
      const { client, faults, clock } = await clients.connectSkipping();
      const other = await clients.connect();
      await client.session.open();
      const first = await other.services.register("catalog", { addr: ADDR }, { drain: 0 });
      const value = (await client.kv.get(first.key))!.text;
      const refused = client.services.register("catalog", { addr: ADDR }, { timeout: "1m" });
      await idle(client, faults);
      clock.advance(60_000);
      await expect(refused).rejects.toMatchObject({ code: "ALREADY_EXISTS" });
      expect((await client.kv.get(first.key))!.text).toBe(value);
      const waiting = client.services.register("catalog", { addr: ADDR, weight: 7 }, { drain: 0 });
      await first.close();
      await using second = await waiting;
      expect((await client.kv.get(second.key))!.text).toContain('"weight":7');
    });

    test("a conflict is reported although the other process cannot be looked up in time", async () => {
      const { client, faults, clock } = await clients.connectSkipping();
      const other = await clients.connect();
      await using _first = await other.services.register("catalog", { addr: ADDR }, { drain: 0 });
      const refused = client.services.register("catalog", { addr: ADDR }, { timeout: "1m" });
      await new Promise<void>((onAsked) => {
        faults.faultOf = (path) => {
          if (path !== Lease.LeaseTimeToLive.path) return undefined;
          onAsked();
          return "hang";
        };
      });
      clock.advance(60_000);
      await expect(refused).rejects.toMatchObject({ code: "ALREADY_EXISTS" });
    });

    test("with replace, a crashed predecessor is taken over immediately", async () => {
      const client = await clients.connect();
      await client.kv.put(`catalog/${ADDR}`, '{"Op":0,"Addr":"10.0.0.1:80","Metadata":null}');
      const options = { replace: true, drain: 0, timeout: "10s" } as const;
      await using me = await client.services.register("catalog", { addr: ADDR }, options);
      expect(me.state).toBe("registered");
    });

    test("a key that another process overwrote is left alone until it is free", async () => {
      const client = await clients.connect();
      await using me = await client.services.register("catalog", { addr: ADDR }, { drain: 0 });
      await client.kv.put(me.key, '{"Op":0,"Addr":"other"}');
      await eventually(() => expect(me.state).toBe("blocked"));
      expect(me.error).toMatchObject({ code: "ALREADY_EXISTS" });
      await client.kv.delete(me.key);
      await eventually(() => expect(me.state).toBe("registered"));
    });

    test("an update is visible when it resolves, and does not disturb the registration", async () => {
      const client = await clients.connect();
      await using catalog = await client.services.use("catalog");
      await using me = await client.services.register("catalog", { addr: ADDR }, { drain: 0 });
      for (let weight = 1; weight <= 5; weight += 1) await me.update({ weight, meta: { weight } });
      const { version, text } = (await client.kv.get(me.key))!;
      expect([version, JSON.parse(text).Metadata.weight]).toEqual([6, 5]);
      await eventually(() => expect(catalog.endpoints[0]).toMatchObject({ weight: 5 }));
      await expect(me.update({ weight: -1 })).rejects.toThrow(RangeError);
    });

    test("an unhealthy instance is removed, or marked, and comes back when it is healthy", async () => {
      const client = await clients.connect();
      let healthy = false;
      const health = () => {
        if (!healthy) throw new Error("the disk is full");
        return true;
      };
      const options = { health, healthInterval: 20, drain: 0 } as const;
      await using removed = await client.services.register("catalog", { addr: "a:1" }, options);
      const marking = { ...options, whenUnhealthy: "mark" } as const;
      await using marked = await client.services.register("catalog", { addr: "b:1" }, marking);
      await using catalog = await client.services.use("catalog", { wait: "5s" });
      const shown = () => catalog.endpoints.map(({ addr, status }) => [addr, status]);
      expect(shown()).toEqual([["b:1", "unhealthy"]]);
      expect([removed.state, marked.state]).toEqual(["unhealthy", "unhealthy"]);
      expect(removed.error).toMatchObject({ message: "the disk is full" });
      healthy = true;
      await eventually(() =>
        expect(shown()).toEqual([
          ["a:1", "up"],
          ["b:1", "up"],
        ]),
      );
      healthy = false;
      await eventually(() => expect(shown()).toEqual([["b:1", "unhealthy"]]));
    });

    test("a health check that times out counts as unhealthy", async () => {
      const client = await clients.connect();
      const health = () => new Promise<boolean>(() => {});
      const options = { health, healthTimeout: 30, healthInterval: 20, drain: 0 };
      await using me = await client.services.register("catalog", { addr: ADDR }, options);
      expect(me.state).toBe("unhealthy");
      expect(me.error).toMatchObject({ code: "TIMEOUT" });
    });

    test("an aborted signal cancels the initial registration and leaves nothing behind", async () => {
      const client = await clients.connect();
      await client.kv.put(`catalog/${ADDR}`, '{"Op":0,"Addr":"other"}');
      const controller = new AbortController();
      const { signal } = controller;
      const waiting = client.services.register("catalog", { addr: ADDR }, { signal });
      setTimeout(() => controller.abort(), 50);
      await expect(waiting).rejects.toMatchObject({ code: "CANCELLED" });
      await client.kv.delete(`catalog/${ADDR}`);
      const { revision } = await client.kv.put("mark", "");
      await new Promise((resolve) => setTimeout(resolve, 200));
      expect((await client.kv.getAll("catalog/")).items).toEqual([]);
      expect((await client.kv.get("mark"))?.modRevision).toBe(revision);
    });

    test("a registration whose responses are lost is resolved by reading, and exists once", async () => {
      const { client, faults } = await clients.connectFaulty();
      faults.failNext("/etcdserverpb.KV/Txn", "drop-answer");
      const me = await client.services.register("catalog", { addr: ADDR }, { drain: 0 });
      expect(await client.kv.count("catalog/")).toBe(1);
      faults.failNext("/etcdserverpb.KV/Txn", "drop-answer");
      await me.close();
      await eventually(async () => expect(await client.kv.count("catalog/")).toBe(0));
    });

    test("entries of Go's naming package are endpoints, and invalid entries are skipped and reported", async () => {
      const client = await clients.connect();
      await client.kv.put("catalog/go", '{"Op":0,"Addr":"go:1","Metadata":null}');
      await client.kv.put(
        "catalog/weighed",
        '{"Op":0,"Addr":"go:2","Metadata":{"weight":3,"x":1}}',
      );
      await client.kv.put("catalog/old", '{"Addr":"go:3","Metadata":"primary"}');
      await client.kv.put("catalog/junk", "\u0000");
      await client.kv.put("catalog/list", "[]");
      await using catalog = await client.services.use("catalog");
      expect(catalog.endpoints.map(({ addr, weight, meta }) => [addr, weight, meta])).toEqual([
        ["go:1", 1, null],
        ["go:2", 3, { weight: 3, x: 1 }],
        ["go:3", 1, "primary"],
      ]);
      expect([...catalog.invalid.keys()].sort()).toEqual(["catalog/junk", "catalog/list"]);
    });

    test("a view yields snapshots as instances come and go, and ends when it is disposed of", async () => {
      const client = await clients.connect();
      const catalog = await client.services.use("catalog");
      const seen: string[][] = [];
      const reading = (async () => {
        for await (const endpoints of catalog) seen.push(endpoints.map(({ addr }) => addr));
      })();
      const a = await client.services.register("catalog", { addr: "a:1" }, { drain: 0 });
      await eventually(() => expect(seen.at(-1)).toEqual(["a:1"]));
      await using _b = await client.services.register("catalog", { addr: "b:1" }, { drain: 0 });
      await eventually(() => expect(seen.at(-1)).toEqual(["a:1", "b:1"]));
      await a.close();
      await eventually(() => expect(seen.at(-1)).toEqual(["b:1"]));
      await catalog[Symbol.asyncDispose]();
      await reading;
      expect(addresses(catalog)).toEqual(["b:1"]);
    });

    test("waiting for a first endpoint ends with NO_ENDPOINT", async () => {
      const client = await clients.connect();
      const waiting = client.services.use("catalog", { wait: 100 });
      await expect(waiting).rejects.toMatchObject({ code: "NO_ENDPOINT" });
    });

    test("fetch avoids a dead endpoint, and one that responds with 503", async () => {
      const { client } = await clients.connectTimeless({ session: { ttl: "10m" } });
      const ill = await serve("ill", 503);
      const well = await serve("well");
      for (const addr of ["127.0.0.1:1", ill, `http://${well}`]) {
        await client.services.register("catalog", { addr }, { drain: 0 });
      }
      await using catalog = await client.services.use("catalog", { balance: "round-robin" });
      for (let n = 0; n < 6; n += 1) {
        const answer = await catalog.fetch("/v1/items", { timeout: "5s" });
        expect(await answer.text()).toBe("well");
      }
      const posted = await catalog.fetch("/v1/items", {
        method: "POST",
        body: "x",
        timeout: FOREVER,
      });
      expect(await posted.text()).toBe("well"); // The others are avoided for now.
      await expect(catalog.fetch("http://elsewhere/")).rejects.toThrow(TypeError);
    });

    test.each<RequestInit>([{ method: "TRACE" }, { headers: { id: "a\nb" } }, { body: "x" }])(
      "fetch rejects the invalid options %j without counting an instance as failed",
      async (options) => {
        const client = await clients.connect();
        const preferred = await serve("preferred");
        await client.services.register("catalog", { addr: preferred }, { drain: 0 });
        const spare = { addr: await serve("spare"), weight: 0 };
        await client.services.register("catalog", spare, { drain: 0 });
        await using catalog = await client.services.use("catalog");
        await expect(catalog.fetch("/", options)).rejects.toThrow(TypeError);
        expect(catalog.pick().addr).toBe(preferred);
      },
    );

    test("a non-idempotent request is not sent twice, and the error says that it may have been served", async () => {
      const client = await clients.connect();
      const requests: string[] = [];
      const breaking = createServer((request) => {
        requests.push(request.method!);
        request.socket.destroy();
      });
      httpServers.push(breaking);
      await new Promise<void>((resolve) => breaking.listen(0, "127.0.0.1", resolve));
      const { port } = breaking.address() as AddressInfo;
      for (const host of ["127.0.0.1", "localhost"]) {
        await client.services.register("catalog", { addr: `${host}:${port}` }, { drain: 0 });
      }
      await using catalog = await client.services.use("catalog");
      const post = catalog.fetch("/", { method: "POST" });
      await expect(post).rejects.toMatchObject({ code: "UNAVAILABLE", outcome: "unknown" });
      expect(requests).toEqual(["POST"]);
      const get = catalog.fetch("/");
      await expect(get).rejects.toMatchObject({ code: "UNAVAILABLE", outcome: "not-applied" });
      expect(requests.length).toBeGreaterThanOrEqual(3);
    });

    test("fetch accepts a timeout and a signal", async () => {
      const client = await clients.connect();
      const silent = createServer(() => {});
      httpServers.push(silent);
      await new Promise<void>((resolve) => silent.listen(0, "127.0.0.1", resolve));
      const addr = `127.0.0.1:${(silent.address() as AddressInfo).port}`;
      await client.services.register("catalog", { addr }, { drain: 0 });
      await using catalog = await client.services.use("catalog");
      const late = catalog.fetch("/", { timeout: 100 });
      const message = expect.stringMatching(
        /^fetching \/\S* from "\S+" took .*; \S+ had not responded$/,
      );
      await expect(late).rejects.toMatchObject({
        code: "TIMEOUT",
        outcome: "not-applied",
        message,
      });
      const stop = new AbortController();
      silent.on("request", ({ method }) => method === "PUT" && stop.abort());
      const cancelled = catalog.fetch("/", { method: "PUT", signal: stop.signal });
      await expect(cancelled).rejects.toMatchObject({ code: "CANCELLED", outcome: "unknown" });
      silent.closeAllConnections();
    });

    test("a call that times out aborts its work, and the instance is avoided", async () => {
      const { client, clock } = await clients.connectTimeless();
      await client.kv.put("catalog/a:1", '{"Addr":"a:1"}');
      await client.kv.put("catalog/b:1", '{"Addr":"b:1","Metadata":{"weight":0}}');
      await using catalog = await client.services.use("catalog");
      const signals: AbortSignal[] = [];
      const hang = (_: Endpoint, signal: AbortSignal) => new Promise(() => signals.push(signal));
      const late = catalog.call(hang, { timeout: 100 }).catch((error: unknown) => error);
      await clock.advance(100);
      expect(await late).toMatchObject({ code: "TIMEOUT", outcome: "unknown" });
      expect([signals[0]?.aborted, catalog.pick().addr]).toEqual([true, "b:1"]);
    });

    test("invalid arguments are rejected immediately", async () => {
      const { services } = await clients.connect();
      await expect(services.register("catalog/", { addr: ADDR })).rejects.toThrow(TypeError);
      await expect(services.register("catalog", { addr: "" })).rejects.toThrow(TypeError);
      await expect(services.register("catalog", { addr: ADDR, weight: -1 })).rejects.toThrow(
        RangeError,
      );
      const balance = "sticky" as "random";
      await expect(services.use("catalog", { balance })).rejects.toThrow(TypeError);
    });
  },
  { sizes: [1] },
);

describeEachServer(
  "SDK services when a member dies",
  (server) => {
    const clients = clientsOf(server);

    test("a view keeps its last known endpoints while the cluster is unreachable", async () => {
      const client = await clients.connect({ retry: { retries: 0 } });
      await client.kv.put("catalog/go", '{"Op":0,"Addr":"go:1"}');
      await using catalog = await client.services.use("catalog");
      await eventually(() => expect(catalog.stale).toBe(false));
      const [member] = server.deployment.members;
      await member!.kill();
      await eventually(() => expect(catalog.stale).toBe(true), 15_000);
      expect(catalog.pick()).toMatchObject({ addr: "go:1" } satisfies Partial<Endpoint>);
      await member!.restart();
      await eventually(() => expect(catalog.stale).toBe(false), 15_000);
      const other = await clients.connect();
      await other.txn().if(compare("x").absent()).commit();
    });
  },
  { sizes: [1], hasOwnServer: true },
);
