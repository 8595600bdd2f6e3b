// @module-tag discovery
// @module-tag needs/cpu

import type { Client, RegisterOptions } from "@conclave/client";
import { simulate } from "@conclave/testing";
import { describe, expect, onTestFinished, test, vi } from "vitest";

const ONE_MEMBER = { members: 1 };
const addr = "10.0.0.5:8080";
const KEY = `web/${addr}`;
const TRAEFIK = { publish: { traefik: true }, drain: 0 };

const keysOf = async (client: Client, prefix = "") =>
  (await client.kv.getAll({ prefix })).items.map(({ keyText }) => keyText);
const recordsOf = async (client: Client) =>
  (await client.kv.getAll("conclave.health/")).items.map((pair) => pair.json());

/** Collects the process warnings of this test. */
function warnings(): string[] {
  const messages: string[] = [];
  const spy = vi
    .spyOn(process, "emitWarning")
    .mockImplementation((message) => void messages.push(String(message)));
  onTestFinished(() => spy.mockRestore());
  return messages;
}

/** An instance that is checked once a second. `check.problem` is the error of its next checks. */
async function checkedInstance(client: Client, options: RegisterOptions = {}) {
  const check = { problem: null as string | null, reported: [] as string[] };
  const health = (): boolean => {
    if (check.problem !== null) throw new Error(check.problem);
    return true;
  };
  const onError = (error: unknown) => void check.reported.push((error as Error).message);
  const me = await client.services.register(
    "web",
    { addr },
    { health, healthInterval: "1s", onError, ...options },
  );
  return { me, check };
}

describe("health", () => {
  test("only consecutive results that reach a threshold change it", () =>
    simulate(ONE_MEMBER, async (sim) => {
      const client = sim.client();
      const { check } = await checkedInstance(client, { healthFailures: 3, healthSuccesses: 2 });
      await sim.sleep("500ms");
      let listed = "";
      for (const result of "--+--+---+-++-") {
        check.problem = result === "+" ? null : "down";
        await sim.sleep("1s");
        listed += (await client.kv.get(KEY)) === null ? "-" : "+";
      }
      expect(listed).toBe("++++++++----++");
    }));

  test("is reported and recorded with the latest reason and the first time, until the instance recovers or closes", () =>
    simulate(ONE_MEMBER, async (sim) => {
      const client = sim.client();
      const { me, check } = await checkedInstance(client);
      check.problem = "the disk is full";
      await sim.sleep("5s");
      const [first] = (await recordsOf(client)) as [object];
      expect(first).toMatchObject({ reason: "the disk is full", registration: { Addr: addr } });
      check.problem = "x".repeat(1_000);
      await sim.sleep("5s");
      expect(await recordsOf(client)).toEqual([{ ...first, reason: "x".repeat(256) }]);
      expect([check.reported, await keysOf(client, "web/")]).toEqual([
        ["the disk is full", check.problem],
        [],
      ]);
      check.problem = null;
      await sim.sleep("2s");
      expect([me.error, await keysOf(client)]).toEqual([null, [KEY]]);
      check.problem = "again";
      await sim.sleep("5s");
      await me.close();
      expect(await keysOf(client)).toEqual([]);
    }));

  test("a record returns after a deletion and after an outage, and ends with its process", () =>
    simulate(ONE_MEMBER, async (sim) => {
      const [client, other] = [sim.client(), sim.client()];
      await client.services.register("web", { addr }, { health: () => false });
      await sim.sleep("1s");
      expect((await other.kv.deleteAll("conclave.health/")).deleted).toBe(1);
      await sim.sleep("1s");
      expect(await recordsOf(other)).toHaveLength(1);
      sim.partition(client, "all");
      await sim.sleep("30s");
      expect(await recordsOf(other)).toHaveLength(0);
      sim.heal();
      await sim.sleep("30s");
      expect(await recordsOf(other)).toHaveLength(1);
      sim.crash(client);
      await sim.sleep("1s");
      expect(await recordsOf(other)).toHaveLength(0);
    }));

  test("an operator cannot make a marked instance look healthy", () =>
    simulate(ONE_MEMBER, async (sim) => {
      const client = sim.client();
      await client.services.register(
        "web",
        { addr },
        { health: () => false, whenUnhealthy: "mark" },
      );
      const { text } = (await client.kv.get(KEY))!;
      await client.kv.put(KEY, text.replace("unhealthy", "up"), { keepLease: true });
      await sim.sleep("1s");
      expect((await client.kv.get(KEY))?.text).toBe(text);
    }));
});

describe("close waits for as long as requests may arrive", () => {
  test.each([
    { when: "it was removed 2 s ago", sickMs: 3_000, fromMs: 7_000, toMs: 9_000 },
    { when: "it was removed long ago", sickMs: 60_000, fromMs: 0, toMs: 500 },
  ])("when $when", ({ sickMs, fromMs, toMs }) =>
    simulate(ONE_MEMBER, async (sim) => {
      const { me, check } = await checkedInstance(sim.client(), { drain: "10s" });
      check.problem = "down";
      await sim.sleep(sickMs);
      const startMs = sim.nowMs;
      await me.close();
      expect(sim.nowMs - startMs).toBeGreaterThanOrEqual(fromMs);
      expect(sim.nowMs - startMs).toBeLessThan(toMs);
    }),
  );

  test("when the cluster is unreachable, and proxies keep their last list", () =>
    simulate(ONE_MEMBER, async (sim) => {
      const client = sim.client();
      const { me, check } = await checkedInstance(client, { drain: "1m" });
      sim.partition(client, "all");
      check.problem = "down";
      await sim.sleep("2m");
      void me.close();
      await sim.sleep("59s");
      expect(me.state).toBe("healing");
    }));
});

describe("a registration that is closing", () => {
  test("is not listed again when its check recovers, because Go's resolver ignores the status", () =>
    simulate(ONE_MEMBER, async (sim) => {
      const client = sim.client();
      const { me, check } = await checkedInstance(client, { drain: "10s" });
      check.problem = "down";
      await sim.sleep("2s");
      void me.close();
      check.problem = null;
      await sim.sleep("3s");
      expect([me.state, await keysOf(client, "web/")]).toEqual(["unhealthy", []]);
    }));

  test("leaves the key to its successor after an outage", () =>
    simulate(ONE_MEMBER, async (sim) => {
      const [client, other] = [sim.client(), sim.client()];
      const options = { replace: true, drain: "1m" } as const;
      const me = await client.services.register("web", { addr }, options);
      sim.partition(client, "all");
      await sim.sleep("30s");
      await other.services.register("web", { addr }, options);
      const { modRevision } = (await other.kv.get(KEY))!;
      const closing = me.close();
      sim.heal();
      await closing;
      expect((await other.kv.get(KEY))?.modRevision).toBe(modRevision);
    }));
});

describe("a registration that would harm Traefik, or cannot be reached", () => {
  test.each([
    ["web", "Web"],
    ["Web-A", "web-a"],
    ["weB", "wEb"],
  ])("%s keeps its name, and %s is published when it has gone", (first, second) =>
    simulate(ONE_MEMBER, async (sim) => {
      const [client, warned] = [sim.client(), warnings()];
      const published = async () =>
        (await keysOf(client, "traefik/")).map((key) => key.split("/")[3]);
      const holder = await client.services.register(first, { addr }, TRAEFIK);
      const late = await client.services.register(second, { addr }, TRAEFIK);
      await holder.update({ zone: "a" });
      await sim.sleep("1m");
      expect([late.state, await published()]).toEqual(["registered", [first]]);
      expect(warned).toEqual([expect.stringContaining("is not published to Traefik")]);
      await holder.close();
      await sim.sleep("31s");
      expect(await published()).toEqual([second]);
    }),
  );

  test("a service named traefik is found, and stays out of Traefik's configuration", () =>
    simulate(ONE_MEMBER, async (sim) => {
      const client = sim.client();
      const addresses = ["10.0.0.5:80", "TLS-1:443", "http://10.0.0.5:81"];
      for (const addr of addresses) await client.services.register("traefik", { addr });
      expect(await keysOf(client)).toEqual([
        "traefik//TLS-1:443",
        "traefik//http://10.0.0.5:81",
        "traefik/10.0.0.5:80",
      ]);
      expect((await client.services.use("traefik")).endpoints.map(({ addr }) => addr)).toEqual(
        addresses,
      );
    }));

  test("a namespace with a leading slash needs another root key", () =>
    simulate(ONE_MEMBER, async (sim) => {
      const [client, warned] = [sim.client({ namespace: "/prod/" }), warnings()];
      await client.services.register("web", { addr }, TRAEFIK);
      expect(warned).toEqual([expect.stringContaining("set another root key")]);
      await client.services.register("api", { addr }, { publish: { traefik: { root: "prod" } } });
      expect(await keysOf(sim.client())).toEqual([
        `/prod/api/${addr}`,
        `/prod/${KEY}`,
        expect.stringMatching(/^prod\/http\/.*\/url$/),
      ]);
    }));

  test.each([
    ["0.0.0.0:80", "wildcard"],
    ["http://[::]:80", "wildcard"],
    [":::80", "wildcard"],
    [":80", "wildcard"],
    ["010.0.0.5:80", "means 8.0.0.5"],
    ["10.5:80", "means 10.0.0.5"],
    ["10.0.0.5:undefined", "lacks its host or its port"],
    ["undefined:80", "lacks its host or its port"],
    ["10.0.0.5:0", "lacks its host or its port"],
  ])("is refused at %s", (addr, message) =>
    simulate(ONE_MEMBER, async (sim) => {
      await expect(sim.client().services.register("web", { addr })).rejects.toThrow(message);
    }),
  );

  test("succeeds with a warning", () =>
    simulate(ONE_MEMBER, async (sim) => {
      const [client, warned] = [sim.client(), warnings()];
      for (const [service, addr, warning] of [
        ["web", "::1:8080", "brackets"],
        ["web", "http://fe80::1:8080/api", "brackets"],
        ["web", "web", null],
        ["web", "mongodb://a:1,b:2", null],
        ["web ", "a:1", "white space"],
        ["traefik/http", "a:1", "for its configuration"],
        ["web", "https://user@10.0.0.5/path", null],
        ["web", "[::1]:80", null],
        ["web", "unix:///run/web", null],
      ] as const) {
        await client.services.register(service, { addr });
        expect(warned.splice(0), addr).toEqual(
          warning === null ? [] : [expect.stringContaining(warning)],
        );
      }
    }));
});
