// @module-tag auth
// @module-tag http
// @module-tag needs/node

import { once } from "node:events";
import { get, type IncomingMessage } from "node:http";
import { Socket } from "node:net";
import { connect } from "@conclave/client";
import { expect, onTestFinished, test, vi } from "vitest";
import { freePorts } from "../../../../test/support/free-ports.ts";
import { startServer } from "../lifecycle/server.ts";
import { type Logger, silentLogger } from "../observe/logger.ts";
import { IN_MEMORY } from "../testing/running-member.ts";

test("the metrics name only the services and users that the caller may see", async () => {
  const metricsUrl = `http://127.0.0.1:${(await freePorts(1))[0]}`;
  const server = await startServer({
    ...IN_MEMORY,
    bcryptCost: 4,
    listenMetricsUrls: [metricsUrl],
  });
  onTestFinished(() => server.close());
  await using client = await connect(server.clientUrls, {
    auth: { username: "root", password: "secret" },
  });
  const { users } = client;
  for (const name of ["root", "north", "south"]) {
    await users.add(name, "secret");
    await users.addRole(name);
    await users.grantRole(name, name);
    if (name === "root") continue;
    await users.grantPermission(name, "read", { prefix: `${name}/` });
    await users.setLimits(name, { leases: 10 });
  }
  const { leaseId } = await client.leases.grant("5m");
  await client.kv.put("north/pay/a:1", '{"Op":0,"Addr":"a:1"}', { leaseId });
  const drained = '{"Op":0,"Addr":"b:1","Metadata":{"instance":"1","status":"draining"}}';
  await client.kv.put("south/mail/b:1", drained, { leaseId });
  await users.enableAuth();

  for (const url of [server.clientUrls[0]!, metricsUrl]) {
    const scrape = async (credentials?: string) => {
      const headers = credentials ? { authorization: `Basic ${btoa(credentials)}` } : {};
      return (await fetch(`${url}/metrics`, { headers })).text();
    };
    const namesIn = (text: string) => [...new Set(text.match(/"(north|south)[^"]*"/g))].sort();
    expect(namesIn(await scrape("root:secret"))).toEqual(
      ["north", "north/pay", "south", "south/mail"].map((name) => `"${name}"`),
    );
    expect(namesIn(await scrape("north:secret"))).toEqual(['"north"', '"north/pay"']);
    for (const text of [await scrape(), await scrape("root:wrong")]) {
      expect(text).not.toMatch(/north|south/);
      expect(text).toContain('conclave_service_instances{service_name="",status="up"} 0\n');
    }
  }
});

test.each([false, true])(
  "without users, another machine sees names only in a trusted network (trusted: %s)",
  async (trustNetwork) => {
    const server = await startServer({ ...IN_MEMORY, trustNetwork });
    onTestFinished(() => server.close());
    await using client = await connect(server.clientUrls);
    const { leaseId } = await client.leases.grant("5m");
    await client.kv.put("north/pay/a:1", '{"Op":0,"Addr":"a:1"}', { leaseId });
    // Tests listen only on loopback, so the member must see another address.
    const sockets = Socket.prototype as unknown as { _getpeername(): object };
    using _address = vi.spyOn(sockets, "_getpeername").mockReturnValue({ address: "192.0.2.1" });
    const text = await (await fetch(`${server.clientUrls[0]}/metrics`)).text();
    expect(text).toContain(`{service_name="${trustNetwork ? "north/pay" : ""}",status="up"} 1\n`);
    expect(text.includes("north")).toBe(trustNetwork);
  },
);

test("a possible web page of another site, and a forwarded request, see names only with credentials", async () => {
  const warnings: string[] = [];
  const warn = (message: string) => void warnings.push(message);
  const logger: Logger = { ...silentLogger, warn, with: () => logger };
  const server = await startServer({ ...IN_MEMORY, bcryptCost: 4 }, { logger });
  onTestFinished(() => server.close());
  const auth = { username: "root", password: "secret" };
  await using client = await connect(server.clientUrls, { auth });
  const { leaseId } = await client.leases.grant("5m");
  await client.kv.put("north/pay/a:1", '{"Op":0,"Addr":"a:1"}', { leaseId });
  const seesName = async (headers: Record<string, string>): Promise<boolean> => {
    const request = get(`${server.clientUrls[0]}/metrics`, { headers, agent: false });
    const [response] = (await once(request, "response")) as [IncomingMessage];
    expect(response.statusCode).toBe(200);
    return (await response.toArray()).join("").includes("north");
  };
  const page = { host: "page.example", "accept-encoding": "gzip" };
  const forwarded = { "x-forwarded-for": "192.0.2.1" };
  expect(await seesName({ ...page, host: "localhost" })).toBe(true);
  expect([await seesName(page), await seesName(forwarded)]).toEqual([false, false]);
  expect(warnings).toContainEqual(expect.stringContaining("--host-whitelist"));

  await client.users.add("root", "secret");
  await client.users.addRole("root");
  await client.users.grantRole("root", "root");
  await client.users.enableAuth();
  const authorization = `Basic ${btoa("root:secret")}`;
  expect(await seesName({ ...page, ...forwarded, authorization })).toBe(true);
});
