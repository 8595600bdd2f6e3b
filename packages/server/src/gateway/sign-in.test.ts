// @module-tag auth
// @module-tag http
// @module-tag needs/node

import { afterAll, beforeAll, expect, test } from "vitest";
import { type RunningServer, startServer } from "../lifecycle/server.ts";

let server: RunningServer;
let url: string;
let token: string;

const base64 = (text: string): string => Buffer.from(text).toString("base64");

async function post(path: string, body: object, authorization?: string) {
  const headers = authorization === undefined ? {} : { authorization };
  const init = { method: "POST", body: JSON.stringify(body), headers };
  const answer = await fetch(url + path, init);
  return { status: answer.status, body: (await answer.json()) as Record<string, unknown> };
}

beforeAll(async () => {
  server = await startServer({
    dataDirectory: { inMemory: true },
    listenClientUrls: ["http://127.0.0.1:0"],
    listenPeerUrls: ["http://127.0.0.1:0"],
  });
  url = server.clientUrls[0]!;
  for (const [path, body] of [
    ["user/add", { name: "root", password: "secret" }],
    ["role/add", { name: "root" }],
    ["user/grant", { user: "root", role: "root" }],
    ["enable", {}],
  ] as const) {
    expect(await post(`/v3/auth/${path}`, body)).toMatchObject({ status: 200 });
  }
  const { body } = await post("/v3/auth/authenticate", { name: "root", password: "secret" });
  token = String(body.token);
});
afterAll(() => server.close());

const put = { key: base64("a"), value: base64("1") };

test.each([
  ["a token", () => token],
  ["a token with its scheme", () => `Bearer ${token}`],
  ["name and password", () => `Basic ${base64("root:secret")}`],
])("%s signs in", async (_, authorization) => {
  expect(await post("/v3/kv/put", put, authorization())).toMatchObject({ status: 200 });
});

test("missing or wrong credentials are rejected as in etcd", async () => {
  expect(await post("/v3/kv/put", put)).toMatchObject({
    status: 400,
    body: { code: 3, error: "etcdserver: user name is empty" },
  });
  expect(await post("/v3/kv/put", put, "nobody")).toMatchObject({
    status: 401,
    body: { code: 16, error: "etcdserver: invalid auth token" },
  });
});

test.each(["root:wrong", "nobody:x"])(
  "%s gets the error for a wrong name or password",
  async (user) => {
    expect(await post("/v3/kv/put", put, `Basic ${base64(user)}`)).toMatchObject({
      status: 401,
      body: { code: 16, error: "etcdserver: authentication failed, invalid user ID or password" },
    });
  },
);

test("a stream is rejected without credentials, and served with them", async () => {
  const watch = { create_request: { key: put.key, start_revision: 1 } };
  const headers = { authorization: token };
  const refused = await fetch(`${url}/v3/watch`, { method: "POST", body: JSON.stringify(watch) });
  const reader = refused.body!.getReader();
  expect(Buffer.from((await reader.read()).value!).toString()).toContain("user name is empty");
  await reader.cancel();
  const init = { method: "POST", body: JSON.stringify(watch), headers };
  const served = (await fetch(`${url}/v3/watch`, init)).body!.getReader();
  expect(Buffer.from((await served.read()).value!).toString()).toContain('"created":true');
  await served.cancel();
});

test("a browser is prompted for a name and password", async () => {
  const asked = await fetch(`${url}/v3/text/keys/a`);
  expect([asked.status, asked.headers.get("www-authenticate")]).toEqual([
    401,
    'Basic realm="conclave", charset="UTF-8"',
  ]);
  const headers = { authorization: `Basic ${base64("root:secret")}` };
  await fetch(`${url}/v3/text/keys/a`, { method: "PUT", body: "1", headers });
  expect(await (await fetch(`${url}/v3/text/keys/a`, { headers })).text()).toBe("1");
  expect((await fetch(`${url}/v3/text/watch?key=a`)).status).toBe(401);
  expect((await fetch(`${url}/v3/text/keys/a?wait`)).status).toBe(401);
});

test("an event stream ends with a reason when read access is revoked", async () => {
  const range = { key: base64("port/"), range_end: base64("port0") };
  for (const [path, body] of [
    ["user/add", { name: "reader", password: "secret" }],
    ["role/add", { name: "ports" }],
    ["role/grant", { name: "ports", perm: { permType: "READ", ...range } }],
    ["user/grant", { user: "reader", role: "ports" }],
  ] as const) {
    expect(await post(`/v3/auth/${path}`, body, token)).toMatchObject({ status: 200 });
  }
  const headers = { authorization: `Basic ${base64("reader:secret")}` };
  const events = await fetch(`${url}/v3/text/watch?prefix=port/`, { headers });
  await post("/v3/auth/user/revoke", { name: "reader", role: "ports" }, token);
  expect(await events.text()).toMatch(
    /\n\nevent: ended\ndata: {"reason":"etcdserver: permission denied"}\n\n$/,
  );
});
