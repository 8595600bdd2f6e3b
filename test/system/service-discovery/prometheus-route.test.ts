// @module-tag discovery
// @module-tag needs/processes

import { op } from "@conclave/client";
import { expect, test } from "vitest";
import { startRegistry } from "./support.ts";

const get = (url: string, query: string, init: RequestInit = {}) =>
  fetch(`${url}/discovery/prometheus?${query}`, init);
const targetsOf = async (response: Response) =>
  ((await response.json()) as { targets: string[] }[]).flatMap(({ targets }) => targets);

test("the instances of a service are target groups, and metadata sets only labels of its own", async () => {
  const { url, client } = await startRegistry();
  const meta = { a_b: "exact", "a-b": "other", "é\n": 'x"\n', __address__: "y", list: [1] };
  await client.services.register("web", { addr: "https://[::1]/api", zone: "a", weight: 2, meta });
  await client.services.register("web", { addr: "unix:///run/web" });
  await client.services.register("web/v2", { addr: "10.0.0.2:80" });
  await client.kv.put("web/junk", "{");
  const response = await get(url, "service=web");
  expect(response.headers.get("content-type")).toMatch(/^application\/json/);
  expect(await response.json()).toEqual([
    {
      targets: ["[::1]:443"],
      labels: {
        __scheme__: "https",
        __meta_conclave_namespace: "",
        __meta_conclave_service: "web",
        __meta_conclave_status: "up",
        __meta_conclave_weight: "2",
        __meta_conclave_zone: "a",
        __meta_conclave_metadata_a_b: "exact",
        __meta_conclave_metadata___: 'x"\n',
        __meta_conclave_metadata___address__: "y",
        __meta_conclave_metadata_list: "[1]",
      },
    },
  ]);
  expect(await targetsOf(await get(url, "service=web/v2&service=web"))).toEqual([
    "10.0.0.2:80",
    "[::1]:443",
  ]);
  expect(await targetsOf(await get(url, "service=none"))).toEqual([]);
  const head = await get(url, "service=web", { method: "HEAD" });
  expect([head.status, await head.text()]).toEqual([200, ""]);
});

test.each(["remove", "mark"] as const)(
  "an unhealthy instance (%s) is a target, with the reason and the time",
  async (whenUnhealthy) => {
    const { url, client } = await startRegistry();
    await client.services.register("web", { addr: "a:1" }, { health: () => false, whenUnhealthy });
    await client.services.register("web/v2", { addr: "b:1" }, { health: () => false });
    await expect.poll(() => client.kv.count("conclave.health/")).toBe(2);
    expect(await (await get(url, "service=web")).json()).toMatchObject([
      {
        targets: ["a:1"],
        labels: {
          __meta_conclave_status: "unhealthy",
          __meta_conclave_health_reason: "the health check returned false",
          __meta_conclave_health_since: expect.stringMatching(/^\d{4}-.*Z$/),
        },
      },
    ]);
  },
);

test("large values under a service are neither buffered nor listed, and health records are held only up to a limit", async () => {
  const { url, client } = await startRegistry();
  const meta = "x".repeat(1_000_000);
  const registration = (Addr: string) => ({ Op: 0, Addr, Metadata: meta });
  for (let at = 0; at < 6; at += 1) {
    const record = {
      Op: "unhealthy",
      reason: "",
      since: "",
      registration: registration(`b:${at + 1}`),
    };
    await client.kv.put(`web/report-${at}`, meta);
    await client.kv.put(`web/a:${at + 1}`, JSON.stringify(registration(`a:${at + 1}`)));
    await client.kv.put(`conclave.health/web/b:${at + 1}/id`, JSON.stringify(record));
  }
  const response = await get(url, "service=web");
  expect(response.headers.get("transfer-encoding")).toBe("chunked");
  expect((await targetsOf(response)).join(" ")).toBe("a:1 a:2 a:3 a:4 a:5 a:6 b:1 b:2 b:3 b:4");
});

test("a service with more instances than one page is listed completely", async () => {
  const { url, client } = await startRegistry();
  const addresses = Array.from({ length: 1_100 }, (_, at) => `10.0.0.1:${10_000 + at}`);
  for (let from = 0; from < addresses.length; from += 100) {
    const puts = addresses
      .slice(from, from + 100)
      .map((Addr) => op.put(`web/${Addr}`, JSON.stringify({ Addr })));
    await client
      .txn()
      .then(...puts)
      .commit();
  }
  expect(await targetsOf(await get(url, "service=web"))).toEqual(addresses);
});

test("a caller sees only the namespaces that it may read", { timeout: 60_000 }, async () => {
  const { url, client, newClient } = await startRegistry();
  await (await newClient({ namespace: "shop/" })).kv.put("web/a:1", '{"Addr":"a:1"}');
  await client.kv.put("web/b:1", '{"Addr":"b:1"}');
  for (const name of ["root", "shop"]) {
    await client.users.add(name, "secret");
    await client.users.addRole(name);
    await client.users.grantRole(name, name);
  }
  await client.users.grantPermission("shop", "read", "shop/");
  await client.users.enableAuth();
  const as = (password: string) => ({
    headers: { authorization: `Basic ${btoa(`shop:${password}`)}` },
  });
  expect(await targetsOf(await get(url, "service=web&namespace=shop/", as("secret")))).toEqual([
    "a:1",
  ]);
  expect((await get(url, "service=web", as("secret"))).status).toBe(403);
  expect((await get(url, "service=shop/web&service=web", as("secret"))).status).toBe(403);
  expect((await get(url, "service=web&namespace=shop/")).status).toBe(401);
  expect((await get(url, "service=web&namespace=shop/", as("wrong"))).status).toBe(401);
});

test("an invalid request is refused with the reason", async () => {
  const { url } = await startRegistry();
  for (const [query, reason] of [
    ["", "a service is missing"],
    ["service=", "a non-empty string"],
    ["service=web/", "does not end with a slash"],
    ["service=%ff", "UTF-8"],
    ["services=web", 'unknown parameter "services"'],
    ["service=web&namespace=a&namespace=b", "only one namespace"],
    [Array.from({ length: 101 }, (_, at) => `service=${at}`).join("&"), "at most 100 services"],
  ] as const) {
    const response = await get(url, query);
    expect([response.status, await response.text()]).toEqual([
      400,
      expect.stringContaining(reason),
    ]);
  }
  expect((await get(url, "service=web", { method: "POST" })).status).toBe(405);
});
